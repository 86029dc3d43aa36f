/** What a machine believes of the lists, the release and the catalog that a bolt sends (AU-2, AU-4, AU-7). */
import { sha256 } from "../kernel/digest.ts";
import type { Hostname } from "../pattern/hostname.ts";
import { LineTable } from "../policy/line-table.ts";
import type { SignedText, Signing } from "../policy/signing.ts";
import { follows, parseLists, shortfall, signersOf, type AuthorList } from "./list.ts";
import { isOlder, parseHead, parseLines, saltedHash, type Position } from "./release.ts";

/** The list that a machine holds, and the oldest release that it takes under it. */
export interface Trust extends Position {
  /** Null while only its hash is known, from a pin. */
  readonly terms: AuthorList | null;
}

export function isOn(trust: Trust | null): boolean {
  return trust !== null && trust.terms?.need !== 0;
}

/** As far as signed steps lead; the same object when that is nowhere. Without authors any list is taken (AU-16). */
export function followLists(held: Trust | null, offered: readonly SignedText[]): Trust | null {
  const lists = parseLists(offered);
  const under = (terms: AuthorList): Trust => ({ list: terms.hash, number: 0, id: "", terms });
  let trust = held;
  for (const list of lists) {
    if (trust === null) break;
    if (trust.terms === null) trust = list.hash === trust.list ? { ...trust, terms: list } : trust;
    else if (follows(list, trust.terms)) trust = under(list);
  }
  const last = lists.at(-1);
  if (isOn(trust) || last === undefined || last.hash === trust?.list) return trust;
  return shortfall(last, "vigo-authors", last) === 0 ? under(last) : trust;
}

/** Whether the list held, or one after it, turns authors off. Anybody can sign the next one then. */
export function passesOff(held: Trust, offered: readonly SignedText[]): boolean {
  const lists = parseLists(offered);
  const from = held.terms ?? lists.find(({ hash }) => hash === held.list);
  return !isOn(held) || lists.some(({ need, number }) => need === 0 && number >= (from?.number ?? 0));
}

export interface Offered {
  readonly signing: Signing | undefined;
  /** Null: the bolt says that no line is for this machine. */
  readonly catalog: Uint8Array | null;
  /** As the machine itself has it. */
  readonly hostname: Hostname;
}

export interface Approval extends Position {
  readonly signers: readonly string[];
}

/** The release that gives this catalog to this machine; else what was offered, in words. */
export function judgeCatalog(
  trust: Trust,
  { signing, catalog, hostname }: Offered,
  namespace: "vigo-release" | "vigo-dry-run" = "vigo-release",
): Approval | string {
  if (signing === undefined || signing.release === null) return "a policy that no author signed";
  const { release, salt } = signing;
  const head = parseHead(release.bytes);
  if (head === null) return "a release that cannot be read";
  if (trust.terms === null || head.list !== trust.list) return "a release under another list of authors";
  if (isOlder(head, trust)) return "an older release than this machine knows of";
  const signers = signersOf(release, namespace, trust.terms);
  if (signers.length < trust.terms.need) return `a release with ${signers.length} of ${trust.terms.need} signatures`;
  const lines = parseLines(release.bytes);
  if (lines === null) return "a release that cannot be read";
  // A dry run names its machine also when no line is for it.
  const bytes = catalog ?? (namespace === "vigo-dry-run" ? new Uint8Array(0) : null);
  const hash = bytes === null ? undefined : saltedHash(salt, sha256(bytes));
  if (new LineTable(lines).find(hostname)?.hash !== hash) return `another policy than was signed for ${hostname}`;
  return { list: head.list, number: head.number, id: head.id, signers };
}
