/**
 * Checks --verb and --result against the words that journal entries can have, so that a typo in a filter does not look
 * like "nobody did that".
 */
import { closestWord } from "../../../core/kernel/text.ts";
import { noteTexts } from "../../../core/rooms/context.ts";
import { routes } from "../../admin-api/gen/routes.ts";
import { badUsage } from "../session.ts";

/** The verbs of entries that servers write outside of REST verbs and the notes of rooms. */
const ofServers = [
  "sign-in",
  "sign-out",
  "authenticate",
  "reload",
  "backup-create",
  "started",
  "stopping",
  "license-switched",
  "check-ok",
  "check-warning",
  "check-failed",
  "entries-skipped",
  "entry-damaged",
];

/** Call this only when the filter matched nothing, because a newer server may know more words. */
export function requireKnownWords({ verb, result }: { readonly verb?: string; readonly result?: string }): void {
  const known = [...Object.keys(routes), ...Object.values(noteTexts), ...ofServers];
  if (verb !== undefined && !known.includes(verb)) {
    const longer = known.filter((one) => one.endsWith(`-${verb}`));
    const near = longer.length > 0 ? longer.join(" or ") : closestWord(verb, known);
    const hint = near === undefined ? "" : ` Did you mean ${near}?`;
    throw badUsage(`No order or event has this name.${hint}`, verb, "the same without --verb; see the column VERB");
  }
  if (result !== undefined && !/^(?:done|partial|[A-Z][A-Z\d_]*)$/u.test(result))
    throw badUsage("A result is done, partial, or a code in capitals.", result, "--result FORBIDDEN, for example");
}
