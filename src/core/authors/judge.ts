/**
 * The checks of an agent on a signed policy: which list of authors it trusts (list.ts), and whether a catalog is the
 * one that they signed for this machine in a release (release.ts). The bolt that sends them is not trusted (AU-2, AU-4,
 * AU-7).
 */
import { sha256 } from "../kernel/digest.ts";
import type { Hostname } from "../pattern/hostname.ts";
import { LineTable } from "../policy/line-table.ts";
import type { SignedText, Signing } from "../policy/signing.ts";
import { follows, parseLists, shortfall, signersOf, type AuthorList } from "./list.ts";
import { isOlder, parseHead, parseLines, saltedHash, type Position } from "./release.ts";

/** The list that a machine trusts, and the oldest release under that list which it still accepts. */
export interface Trust extends Position {
  /** Null while only its hash is known, from a pin. */
  readonly terms: AuthorList | null;
}

/** Whether the machine demands signatures. */
export function isOn(trust: Trust | null): boolean {
  return trust !== null && trust.terms?.need !== 0;
}

/**
 * Moves the trust along the offered lists, as long as each is a signed successor of the trusted one. Returns `held`
 * itself when nothing changes. While authors are off, the last list is taken if its own authors have signed it (AU-16).
 */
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

/**
 * Whether authors are turned off by the trusted list, or by a later one among those offered. That matters because the
 * list after such a one needs no signature of an earlier author, so anybody can make it.
 */
export function passesOff(held: Trust, offered: readonly SignedText[]): boolean {
  const lists = parseLists(offered);
  const from = held.terms ?? lists.find(({ hash }) => hash === held.list);
  return !isOn(held) || lists.some(({ need, number }) => need === 0 && number >= (from?.number ?? 0));
}

export interface Offered {
  readonly signing: Signing | undefined;
  /** Null: the bolt says that no line is for this machine. */
  readonly catalog: Uint8Array | null;
  /** The hostname that the machine itself has stored, not one that the bolt names. */
  readonly hostname: Hostname;
}

export interface Approval extends Position {
  readonly signers: readonly string[];
}

/** Returns the release that approves this catalog for this machine, or else words that describe what was offered. */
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
