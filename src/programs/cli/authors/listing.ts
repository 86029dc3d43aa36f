/**
 * `authors list` shows the authors, and how many machines check their signatures. With --out it also writes the files
 * that `ssh-keygen -Y verify` needs to check the live release.
 */
import { join, resolve } from "node:path";
import { keyFingerprint } from "../../../adapters/os/authorized-key.ts";
import { makeFolder, openFileMode, saveFile } from "../../../adapters/os/files.ts";
import { countText } from "../../../adapters/wording/amount-text.ts";
import type { Column, HeadingLine } from "../../../adapters/terminal/listing.ts";
import { parseLists, signersOf, type AuthorList } from "../../../core/authors/list.ts";
import { pinText } from "../../../core/authors/release.ts";
import type { SignedText } from "../../../core/policy/signing.ts";
import type { Session } from "../session.ts";
import { askAuthors, warnOfNewPin } from "./live.ts";
import { countMachines, groupText, type MachineCounts } from "./machines.ts";
import { armored } from "./ssh-keygen.ts";

interface AuthorRow {
  readonly name: string;
  readonly key: string;
  readonly fingerprint: string;
  /** The newest version in the history that this author has signed. */
  readonly lastSigned: number | null;
}

export interface AuthorsOutput {
  readonly isOn: boolean;
  /** The number of the list of authors, which rises with each change. */
  readonly list: number | null;
  readonly need: number;
  readonly pin: string | null;
  readonly authors: readonly AuthorRow[];
  /** Versions that wait for a signature. */
  readonly waiting: readonly number[];
  /** Versions whose list of authors conflicts with the live one, until `authors merge`. */
  readonly beside: readonly number[];
  readonly machines: MachineCounts;
}

const columns: readonly Column<AuthorRow>[] = [
  { name: "AUTHOR", of: ({ name }) => name },
  { name: "KEY", of: ({ key, fingerprint }) => `${key.split(" ")[0] ?? ""} ${fingerprint}` },
  {
    name: "LAST SIGNED",
    of: ({ lastSigned }) => (lastSigned === null ? "-" : `version ${lastSigned}`),
    sortKey: ({ lastSigned }) => lastSigned,
  },
];

export async function showAuthors(session: Session, { out }: { readonly out?: string }): Promise<void> {
  const { isOn, signing, position } = await askAuthors(session);
  const { versions } = await session.ask("config-history", {});
  const { missing, ...machines } = await countMachines(session, position);
  const list = parseLists(signing?.lists ?? []).at(-1);
  const rows = (list?.authors ?? []).map(({ name, key }) => {
    const lastSigned = versions.findLast(({ signatures }) => signatures?.by.includes(name) === true)?.version ?? null;
    return { name, key, fingerprint: keyFingerprint(key) ?? "", lastSigned };
  });
  const inState = (state: string): number[] =>
    versions.flatMap(({ signatures, version }) => (signatures?.state === state ? version : []));
  const pin = position?.isOn === true ? pinText(position) : null;
  const facts = {
    isOn,
    list: list?.number ?? null,
    need: list?.need ?? 0,
    pin,
    waiting: inState("waiting"),
    beside: inState("beside"),
    machines,
  };
  const json = (authors: readonly AuthorRow[]): AuthorsOutput => ({ ...facts, authors });
  session.show({ rows, columns, nameOf: ({ name }) => name, json, heading: headingOf(json(rows), missing) });
  if (pin !== null) await warnOfNewPin(session);
  const release = signing?.release ?? null;
  if (out !== undefined && list !== undefined && release !== null) writeRelease(session, out, release, list);
}

function headingOf(
  { isOn, list, need, pin, waiting, beside, machines }: AuthorsOutput,
  missing: readonly string[],
): HeadingLine[] {
  const without = isOn ? "on, but no release of them has reached this bolt" : "off; vigocli authors init turns them on";
  const counts = [
    `${machines.checking.count} check signatures`,
    groupText(machines.behind, "behind"),
    groupText(machines.tooOld, "too old"),
    groupText(machines.otherList, "with another list"),
    groupText(machines.unknown, "not heard"),
  ];
  return [
    ["authors", pin === null ? without : `list ${list ?? 0}, ${countText(need, "signature")} needed`],
    ...(pin === null ? [] : [["pin", pin] as const]),
    ["machines", counts.join(", ")],
    ...missing.map((name) => ["warning", `${name} did not answer, so the counts may lack its machines`] as const),
    ...waiting.map((version) => ["waiting", `for an author: vigocli config publish ${version}`] as const),
    ...beside
      .slice(-1)
      .map((version) => ["beside it", `the list of version ${version}: vigocli authors merge`] as const),
  ];
}

function writeRelease(session: Session, out: string, { bytes, signatures }: SignedText, list: AuthorList): void {
  const folder = resolve(session.host.workingFolder, out);
  const write = (name: string, content: Uint8Array): void => saveFile(join(folder, name), content, openFileMode);
  makeFolder(folder, 0o755);
  write("release", bytes);
  write("allowed_signers", Buffer.from(list.authors.map(({ name, key }) => `${name} ${key}\n`).join("")));
  for (const signature of signatures) {
    for (const name of signersOf({ bytes, signatures: [signature] }, "vigo-release", list)) {
      write(`${name}.sig`, Buffer.from(armored(signature)));
      session.note(
        `In ${folder}: ssh-keygen -Y verify -f allowed_signers -n vigo-release -I ${name} -s ${name}.sig < release`,
      );
    }
  }
}
