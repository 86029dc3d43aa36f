/** Loads the library a second time, with its code changed in memory. That code is one file, also once installed. */
import { readFileSync } from "node:fs";
import { dirname } from "node:path";
import { fileURLToPath } from "node:url";
import { z } from "zod";
import { sanitizeForTerminal } from "../../src/core/kernel/text.ts";
import { anySpacing } from "../mutants/catalog.ts";
import { argument, simError } from "./misuse.ts";
import type { Edit } from "./surface.ts";

const editSchema = z
  .strictObject({ replace: z.string().trim().min(1).max(2_000), with: z.string() })
  .refine((edit) => edit.replace !== edit.with.trim(), { error: "This edit changes nothing." });
const editsSchema = z.array(editSchema).min(1);

/** Resolves with the changed counterparts of `functions`. */
export async function changedLibrary<Functions extends object>(
  given: unknown,
  functions: Functions,
): Promise<Functions> {
  const edits = argument("edits", editsSchema, given);
  const url = new URL("./main.js", import.meta.url);
  const file = fileURLToPath(url);
  const code = edits.reduce((text, edit) => edited(text, edit, file), readFileSync(file, "utf8"));
  // The copy finds the files beside the original, and stacks name it by this URL instead of its whole text.
  const placed = code.replaceAll(/\bimport\.meta\b/gu, () => `(${JSON.stringify({ url, dirname: dirname(file) })})`);
  const bytes = Buffer.from(`${placed}\n//# sourceURL=${url.href}?planted\n`);
  try {
    const changed = (await import(`data:text/javascript;base64,${bytes.toString("base64")}`)) as object;
    // It is the same module, so it has the same functions.
    return Object.fromEntries(Object.entries(changed).filter(([name]) => name in functions)) as Functions;
  } catch (caught) {
    const message = `The changed code cannot be loaded: ${sanitizeForTerminal(String(caught), 300)}.`;
    throw simError({ code: "MUTANT_INVALID", message, next: "write JavaScript that fits into its place" });
  }
}

/**
 * The bundler keeps names apart by numbers, as in `version6`, which change from build to build. So a name in `replace`
 * also matches with a number, and then gets that number in `with`.
 */
export function edited(code: string, edit: Edit, file: string): string {
  // Names are at the odd places.
  const pieces = edit.replace.split(/([A-Za-z_]\w*)/u);
  const pattern = pieces.map((piece, at) => (at % 2 === 0 ? anySpacing(piece).source : String.raw`(${piece}\d*)`));
  const found = [...code.matchAll(new RegExp(pattern.join(""), "gu"))];
  const [match] = found;
  if (match === undefined || found.length > 1) {
    const message = `"${sanitizeForTerminal(edit.replace, 200)}" has to occur once, and occurs ${found.length} times.`;
    const lines = found.slice(0, 5).map(({ index }) => code.slice(0, index).split("\n").length);
    const next =
      lines.length === 0
        ? "look for the text in"
        : `add more of the text around it; see the lines ${lines.join(", ")} of`;
    throw simError({ code: "MUTANT_INVALID", message, next: `${next} ${file}` });
  }
  const [whole, ...names] = match;
  const numbered = new Map(names.map((name, at) => [pieces[2 * at + 1], name] as const).filter(([a, b]) => a !== b));
  // Members and keys have no numbers.
  const text = edit.with.replaceAll(/(?<![^.]\.)\b[A-Za-z_]\w*\b(?!:)/gu, (name) => numbered.get(name) ?? name);
  return code.slice(0, match.index) + text + code.slice(match.index + whole.length);
}
