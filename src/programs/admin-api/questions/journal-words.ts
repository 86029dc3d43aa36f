/** The words that a search of the journals knows, for the terminal, the pages and the server alike. */
import { closestWord } from "../../../core/kernel/text.ts";
import { verbGroups } from "../../../core/protocol/journal-search.ts";
import { noteTexts, unwrittenNotes } from "../../../core/rooms/context.ts";
import { routes } from "../gen/routes.ts";

/** Orders and events that servers write outside of REST verbs and the notes of rooms. */
const ordersOfServers = ["sign-in", "sign-out", "authenticate", "reload", "backup-create"];
const eventsOfServers = [
  "started",
  "stopping",
  "restored",
  "license-switched",
  "check-ok",
  "check-warning",
  "check-failed",
  "entries-skipped",
  "entry-damaged",
];

const changing = Object.entries(routes).flatMap(([name, { onlyReads }]) => (onlyReads ? [] : name));

/** The words to choose from, sorted. */
export const orderWords = [...new Set([...changing, "config-file", ...verbGroups.keys(), ...ordersOfServers])].sort();
export const eventWords = [...Object.values(noteTexts), ...eventsOfServers]
  .filter((word) => !isOnlyLogged(word))
  .sort();

/** Whether this is an event that goes to the server's log, and to no journal. */
export function isOnlyLogged(word: string): boolean {
  return [...unwrittenNotes].some((what) => noteTexts[what] === word);
}

/** Why nothing can have this verb; null if something can. A question has an entry when its role was too low. */
export function whyNoVerb(verb: string): string | null {
  const known = [...new Set([...Object.keys(routes), ...orderWords, ...eventWords])];
  if (known.includes(verb) || isOnlyLogged(verb)) return null;
  const longer = known.filter((one) => one.endsWith(`-${verb}`));
  const near = longer.length > 0 ? longer.join(" or ") : closestWord(verb, known);
  return `No order or event has this name.${near === undefined ? "" : ` Did you mean ${near}?`}`;
}

export function whyNoResult(result: string): string | null {
  return /^(?:done|partial|[A-Z][A-Z\d_]*)$/u.test(result) ? null : "A result is done, partial, or a code in capitals.";
}
