/** What became of the bolt of a machine that nobody serves, in words for the terminal, the checks and the pages. */
import type { Unserved } from "../../core/protocol/unserved.ts";

/** For a column, such as "bolt removed". */
export function unservedText(why: Unserved): string {
  return `bolt ${why}`;
}

const fates: Readonly<Record<Unserved, string>> = {
  silent: "is silent",
  dead: "was declared dead",
  removed: "was removed",
  left: "has left",
};

/** For a sentence, such as "west, which was removed". */
export function fateText(name: string, why: Unserved): string {
  return `${name}, which ${fates[why]}`;
}
