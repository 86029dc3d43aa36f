/** What became of the bolt of a machine that nobody serves, in words for the terminal, the checks and the pages. */
import type { Unserved } from "../../core/protocol/unserved.ts";
import { countText } from "./amount-text.ts";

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

/** A bolt that is out. Its replacement may have the same name. */
export function formerText(name: string): string {
  return `the former server ${name}`;
}

/** For a sentence, such as "the former west, which was removed". */
export function fateText(name: string, why: Unserved): string {
  return `${why === "removed" || why === "left" ? formerText(name) : `server ${name}`}, which ${fates[why]}`;
}

/** What the removal of a bolt leaves behind. */
export function waitingText(waiting: number | null): string {
  if (waiting === null) return "not known: this server has no list of its machines";
  if (waiting === 0) return "no machines, according to that bolt's last heartbeat";
  return `${countText(waiting, "machine")} without a server; for a list, run vigocli envoys expected`;
}
