/** Words commander's usage errors like all other refusals. */
import { refusalText } from "./refusal-text.ts";

/** A usage error of commander as a refusal on one line; for its `outputError`. */
export function usageText(said: string, program: string): string {
  return refusalText({ code: "BAD_USAGE", message: usageMessage(said), next: `${program} --help` });
}

/** One sentence out of `error: unknown option '--bogus'` and the line with a guess that may follow. */
export function usageMessage(said: string): string {
  const text = said
    .trim()
    .replace(/^error: /u, "")
    .replaceAll("\n", " ");
  return `${text.slice(0, 1).toUpperCase()}${text.slice(1)}`;
}
