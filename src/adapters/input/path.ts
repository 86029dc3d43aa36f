/** Finds mistakes in paths that people type: spellings that name another place than their writer means. */
import { isPrintable } from "../../core/kernel/text.ts";

const mistakes: readonly (readonly [RegExp, string])[] = [
  [/\ufffd/u, "The path has bytes that are not UTF-8; type it anew, or rename the file."],
  [/^~/u, "No shell has replaced ~ with your home folder; write the whole path, such as /home/NAME/vigo."],
  [/\$[A-Za-z_{(]|%[A-Z_]{3,}%/u, "No shell has replaced this variable with its value; write the whole path."],
  [/^["'`\p{Pi}\p{Pf}„‚]|["'`\p{Pi}\p{Pf}]$/u, "These quotes count as part of the path; write it without them."],
  [/^\s|\s$/u, "The path begins or ends with a blank; write it without."],
  [/^(?:file:\/|[a-z]+:\/\/)/iu, "This is a URL; write the path alone, such as /srv/vigo."],
  [/^(?:[A-Za-z]:[\\/]|\.{0,2}\\)/u, "This is a path of Windows; write one of this machine, such as /srv/vigo."],
];

/** A sentence with the cause and the right spelling; undefined for a path that means what it seems to. */
export function lintPath(path: string): string | undefined {
  const found = mistakes.find(([form]) => form.test(path))?.[1];
  return found ?? (isPrintable(path) ? undefined : "The path holds an invisible character; type it anew.");
}
