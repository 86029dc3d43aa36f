/** Diffs in the terminal: that of a publish, which an operator reads before confirming it, and that of a version. */
import type { FileReader } from "../../../adapters/compiler/pull.ts";
import { countText } from "../../../adapters/wording/amount-text.ts";
import { changeName } from "../../../adapters/wording/publish-text.ts";
import { sha256Hex } from "../../../core/kernel/digest.ts";
import { escapeUnsafe } from "../../../core/kernel/text.ts";
import { fileText, type ChangedText } from "../../../core/policy/changed-texts.ts";
import { resourceLimits } from "../../../core/policy/resource-limits.ts";
import type { LineDiff } from "../../admin-api/questions/line-diffs.ts";
import { bytesOfHex } from "../../admin-api/words.ts";
import type { Session } from "../session.ts";

/** With more changed lines than this, both texts are shown whole instead of a diff. */
const editsMax = 2_000;

/** Reads the files of policies from the server. A file that does not match its digest counts as missing. */
export function serverReader(session: Session): FileReader {
  return async ({ path, digest }) => {
    const { bytes: hex } = await session.ask("config-file", { path, digest });
    const bytes = hex === null ? null : bytesOfHex(hex);
    return bytes !== null && sha256Hex(bytes) === digest ? bytes : null;
  };
}

/** The changes as a diff. Long lines are not shortened, because the change may be at their end. */
export async function diffText(changes: readonly ChangedText[], readFile: FileReader): Promise<string> {
  const { structuredPatch } = await import("diff");
  let text = "";
  // `what` says how a part of the policy changed, and `of` which kind of part it is. For a file, `before` and `after`
  // hold only its digest and size, so the content is fetched.
  for (const change of changes) {
    const { what, of } = change;
    const name = changeName(change);
    const shown = async (side: string): Promise<string> =>
      of === "file" && side !== "" ? contentOf(change, side, readFile) : side;
    // A removed text is only named and not shown: it may be a password that this change moves into a secret.
    const [before, after] = what === "removed" ? ["", ""] : [await shown(change.before), await shown(change.after)];
    const patch = structuredPatch("", "", before, after, "", "", { context: 2, maxEditLength: editsMax });
    const whole = (sign: string, side: string): string[] => (side.match(/[^\n]+/gu) ?? []).map((line) => sign + line);
    const lines = patch?.hunks.flatMap((hunk, at) => (at === 0 ? hunk.lines : ["@", ...hunk.lines]));
    text += linesShown({ what, of, name, lines: lines ?? [...whole("-", before), ...whole("+", after)], more: 0 });
  }
  return text;
}

/** One change with its lines, each of which begins with its sign. */
export function linesShown(diff: LineDiff): string {
  const { what, of, lines, more } = diff;
  const lineText = (line: string): string =>
    line === "@" ? "      ...\n" : `    ${line.charAt(0)} ${escapeUnsafe(line.slice(1).replaceAll("\t", "\\t"))}\n`;
  const rest =
    more === 0 ? "" : `      (${countText(more, "line")} more; vigocli config pull VERSION --stacks DIR has all)\n`;
  return `  ${escapeUnsafe(`${what} ${of} ${changeName(diff)}`)}\n${lines.map(lineText).join("")}${rest}`;
}

/** A file is read unless it is private or large. `named` is "DIGEST SIZE". */
async function contentOf({ name: path, isPrivate }: ChangedText, named: string, readFile: FileReader): Promise<string> {
  const [digest = "", size = ""] = named.split(" ");
  const isShown = isPrivate !== true && Number(size) <= resourceLimits.contentBytes;
  return fileText(named, isShown ? await readFile({ path, digest }) : null);
}
