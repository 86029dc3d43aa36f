/** The diff of a publish, which an operator reads before confirming it. */
import { isUtf8 } from "node:buffer";
import type { FileReader } from "../../../adapters/config/stacks-pull.ts";
import { shortId } from "../../../adapters/wording/amount-text.ts";
import { sha256Hex } from "../../../core/kernel/digest.ts";
import { escapeUnsafe } from "../../../core/kernel/text.ts";
import type { ChangedText } from "../../../core/policy/changed-texts.ts";
import { hidePrivateKeys, holdsPrivateKey } from "../../../core/policy/private-keys.ts";
import { resourceLimits } from "../../../core/policy/resource-limits.ts";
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
    const { what, of, name } = change;
    // An older server leaves private keys in its texts.
    const shown = async (side: string): Promise<string> =>
      of === "file" && side !== "" ? fileText(change, side, readFile) : hidePrivateKeys(side);
    // A removed text is only named and not shown: it may be a password that this change moves into a secret.
    const [before, after] = what === "removed" ? ["", ""] : [await shown(change.before), await shown(change.after)];
    const patch = structuredPatch("", "", before, after, "", "", { context: 2, maxEditLength: editsMax });
    const whole = (sign: string, side: string): string[] => (side.match(/[^\n]+/gu) ?? []).map((line) => sign + line);
    const lines = patch?.hunks.flatMap((hunk, at) => (at === 0 ? hunk.lines : [" ...", ...hunk.lines]));
    text += `  ${escapeUnsafe(`${what} ${of} ${name}`)}\n`;
    for (const line of lines ?? [...whole("-", before), ...whole("+", after)])
      text += `    ${line.charAt(0)} ${escapeUnsafe(line.slice(1).replaceAll("\t", "\\t"))}\n`;
  }
  return text;
}

/** The content of a file, or only its size and digest if it is private, large or binary. `named` is "DIGEST SIZE". */
async function fileText({ name: path, isPrivate }: ChangedText, named: string, readFile: FileReader): Promise<string> {
  const [digest = "", size = ""] = named.split(" ");
  const isShown = isPrivate !== true && Number(size) <= resourceLimits.contentBytes;
  const bytes = isShown ? await readFile({ path, digest }) : null;
  const measures = `${size} bytes, SHA-256 ${shortId(digest)}`;
  if (bytes !== null && holdsPrivateKey(bytes)) return `${measures}, with a private key\n`;
  if (bytes === null || bytes.includes(0) || !isUtf8(bytes)) return `${measures}\n`;
  return Buffer.from(bytes).toString("utf8");
}
