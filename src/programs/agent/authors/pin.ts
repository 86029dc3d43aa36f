/**
 * With `--authors PIN`, root tells the agent whose policies to take (AU-16). A pin names a list of authors, and the
 * number of the oldest release that is accepted. This file parses pins, and saves them in the state directory.
 */
import { Refused } from "../../../adapters/os/refused.ts";
import { parsePin, pinInvalid, type Pin } from "../../../core/authors/release.ts";
import { isOn } from "../../../core/authors/judge.ts";
import type { StateDir } from "../state-dir.ts";
import { loadAuthors, saveAuthors } from "./saved.ts";

export function pinOf(text: string): Pin {
  const pin = parsePin(text.trim().toLowerCase());
  if (pin === null) throw new Refused(pinInvalid(text));
  return pin;
}

/**
 * Saves a pin. A pin of the list that the machine already trusts marks that list as pinned, and may raise the release
 * number but never lowers it. Any other pin replaces what was saved. The caller has locked the directory.
 */
export function savePin({ folder }: StateDir, pin: Pin): void {
  const saved = loadAuthors(folder);
  if (saved !== null && saved !== "lost" && saved.trust.list === pin.list) {
    const raised = { trust: { ...saved.trust, ...pin, id: "" }, policy: null };
    return saveAuthors(folder, { ...saved, ...(pin.number > saved.trust.number ? raised : {}), isPinned: true });
  }
  saveAuthors(folder, { trust: { ...pin, id: "", terms: null }, isPinned: true, policy: null, dryRuns: [] });
}

/**
 * Saves the pin of `vigo enroll`, but refuses to replace another list: an old command line must not bring back removed
 * authors.
 */
export function pinAtEnrollment(state: StateDir, pin: Pin | undefined): void {
  if (pin === undefined) return;
  const saved = loadAuthors(state.folder);
  const trust = saved === "lost" ? null : (saved?.trust ?? null);
  if (trust === null || trust.terms === null || !isOn(trust) || trust.list === pin.list) return savePin(state, pin);
  const message = "This machine holds another list of authors; nothing was changed.";
  const next =
    "to keep the list that `vigo authors` shows, omit --authors. " +
    "To replace it, first run vigo authors reset --authors PIN";
  throw new Refused({ code: "AUTHORS_DIFFER", message, value: trust.list, next });
}
