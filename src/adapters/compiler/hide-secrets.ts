/**
 * A server shows the files of the published policy in the folder `.live/`. This file replaces the values of secrets in
 * those copies with a placeholder (SC-8).
 */
import { isMap, isNode, isScalar, isSeq, parseDocument } from "yaml";
import type { SourceFile } from "../../core/policy/policy.ts";
import { hiddenText, maskOf } from "../../core/policy/secrets.ts";
import { secretsFolder, sharedFolderOf } from "../../core/policy/validity.ts";

/** A secret is also hidden where its value appears elsewhere, unless it is so short that this may be chance. */
const shortestCopy = 6;
/** A piece of a longer secret is hidden too, if it has this many characters. */
const copiedPiece = 24;

/** A value below `secrets`, and its position in its file. */
interface Written {
  readonly name: string;
  readonly value: string;
  readonly from: number;
  readonly to: number;
}

interface ReadFile extends SourceFile {
  readonly secrets: readonly Written[];
}

export function hideSecrets(files: readonly SourceFile[]): readonly SourceFile[] {
  const all = files.map(read);
  const values = all.flatMap(({ secrets }) => secrets.map(({ value }) => value));
  const mask = maskOf(
    values.filter(({ length }) => length >= shortestCopy),
    copiedPiece,
  );
  const hide = ({ path, text, secrets }: ReadFile): SourceFile => {
    // Of a file of secrets/ only the names are shown, since its comments may hold earlier values.
    if (sharedFolderOf(path) === secretsFolder)
      return { path, text: secrets.map(({ name }) => `${name}: ${hiddenText}\n`).join("") };
    let shown = "";
    let end = 0;
    for (const { from, to } of secrets) {
      shown += `${mask(text.slice(end, from))}${hiddenText}`;
      end = to;
    }
    return { path, text: `${shown}${mask(text.slice(end))}` };
  };
  return all.map(hide);
}

function read({ path, text }: SourceFile): ReadFile {
  // A file without the word `secrets` need not be parsed, unless it has escapes, with which a key could spell it.
  const isAllSecret = sharedFolderOf(path) === secretsFolder;
  if (!isAllSecret && !/secrets|\\[xuU]/u.test(text)) return { path, text, secrets: [] };
  const lines = text.includes("\n") ? text : text.replaceAll("\r", "\n");
  const { contents, errors } = parseDocument(lines, { uniqueKeys: false, prettyErrors: false, logLevel: "silent" });
  // A file that cannot be parsed is hidden wholly, because it is not known where its secrets end.
  if (errors.length > 0) return { path, text: `${hiddenText}\n`, secrets: [] };
  const owners = isSeq(contents) ? contents.items : [contents];
  const sections = isAllSecret ? [contents] : owners.map((owner) => (isMap(owner) ? owner.get("secrets", true) : null));
  return { path, text, secrets: sections.flatMap((section) => secretsIn(section, text)) };
}

/** `section`: the secrets of a configcrate, of a line of the policy, or of a file of secrets/. */
function secretsIn(section: unknown, text: string): Written[] {
  if (!isMap(section)) return [];
  return section.items.flatMap(({ key, value }) => {
    if (!isNode(value)) return [];
    const [from = 0, to = 0] = value.range ?? [];
    const written = text.slice(from, to).trimEnd();
    return {
      name: String(isScalar(key) ? key.value : ""),
      value: isScalar(value) && typeof value.value === "string" ? value.value : written,
      from,
      to: from + written.length,
    };
  });
}
