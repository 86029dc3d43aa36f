/**
 * What a bolt notes in a watch in any of its phases, each with the case that requires it. Functions that take `pages` may
 * change what is stored, and mark the watch's page for the next write.
 */
import type { Condition } from "../../../fleet-model/rollout.ts";
import type { RowId } from "../../../kernel/id.ts";
import type { Micros } from "../../../kernel/time.ts";
import type { Hostname } from "../../../pattern/hostname.ts";
import { troubleOf, type Baseline, type Past, type Watch } from "./watch-state.ts";

export type Changing = { -readonly [Name in keyof Watch]: Watch[Name] };

export interface Pages {
  readonly dirtyPages: Set<number>;
}

export function touch({ dirtyPages }: Pages, { page }: Watch): void {
  dirtyPages.add(page);
}

export function remember<Name extends keyof Past>(pages: Pages, watch: Changing, name: Name, value: Past[Name]): void {
  if (watch.past[name] === value) return;
  watch.past = { ...watch.past, [name]: value };
  touch(pages, watch);
}

/** The write has ended that the machine's check-in waits for (WV-114). */
export function markSaved(watch: Changing): void {
  watch.isSaved = true;
}

/** The wave follows from the catalog and the candidate, and either has changed. */
export function putInWave(watch: Changing, wave: number | null): void {
  watch.wave = wave;
}

/** The machine had the candidate's catalog from an earlier version, and has now run the one that it was given since. */
export function leaveCatalog(pages: Pages, watch: Changing): void {
  watch.shown = watch.given;
  watch.wave = null;
  touch(pages, watch);
}

/** The bolt learns how the machine did on the base. A full disk there must not count against the candidate (WV-108). */
export function learnBase(pages: Pages, watch: Changing, before: Condition, baseline: Baseline | null): void {
  if (watch.before !== before || watch.baseline !== baseline) touch(pages, watch);
  watch.before = before;
  watch.baseline = before === "failing" ? baseline : null;
}

/** A machine that has enrolled during the rollout gets the candidate. A wave that waited for each would never pass. */
export function markNewcomer(watch: Changing): void {
  watch.isNewcomer = true;
}

/** Another candidate replaces the last one. It has its own resumes and canaries, and to it no present machine is new. */
export function followSuccessor(pages: Pages, watch: Changing): void {
  if (troubleOf(watch) !== null || watch.resumesUsed > 0 || watch.isNewcomer || watch.standsFor !== null)
    touch(pages, watch);
  watch.resumesUsed = 0;
  watch.isNewcomer = false;
  watch.standsFor = null;
}

/** The first run of the catalog is known, from its report or, after a restart of the bolt, from the record. */
export function beginBake(watch: Changing, now: Micros): void {
  watch.appliedAt ??= now;
}

/** The machine has reached a bolt on the catalog, so a later revert may be due to an outage and earns a retry. */
export function markReached(pages: Pages, watch: Changing): void {
  remember(pages, watch, "hasReached", true);
}

/** The machine has run well for a while. If doubt lasted as long as a bake of hours, noise would always be over its budget. */
export function endDoubt(pages: Pages, watch: Changing): void {
  remember(pages, watch, "isInDoubt", false);
}

/** The machine takes the place of a lost canary. It is awaited like that one, even if it is its replacement. */
export function standIn(pages: Pages, watch: Changing, lost: Hostname, wave: number): void {
  watch.standsFor = lost;
  watch.wave = wave;
  watch.isNewcomer = false;
  touch(pages, watch);
}

/** The machine halts a candidate, so it gets the next one first (WV-125). */
export function markHurt(pages: Pages, watch: Changing, candidate: RowId): void {
  if (watch.hurtBy === null) touch(pages, watch);
  watch.hurtBy ??= candidate;
}

/** A catalog has harmed the machine although no run failed, as when a service keeps dying. It needs the fix all the same. */
export function markHarmed(pages: Pages, watch: Changing, fingerprint: string): void {
  if (watch.harmedBy !== fingerprint) touch(pages, watch);
  watch.harmedBy = fingerprint;
}

/** A second merge has come before anybody could miss a machine that the first may have cut off. */
export function markUnheard(watch: Changing, replaced: RowId): void {
  watch.unheardOn = replaced;
}

/** A machine whose run hangs would hold its wave unnoticed, so the status names one that is awaited for long (WV-119). */
export function markAwaited(watch: Changing, isAwaited: boolean, now: Micros): void {
  watch.awaitedSince = isAwaited ? (watch.awaitedSince ?? now) : null;
}

/** Its download makes progress, so the time in which its run has to end begins again. */
export function markAwaitedAnew(watch: Changing, now: Micros): void {
  if (watch.awaitedSince !== null) watch.awaitedSince = now;
}

/** The bolt asks a watched or waiting machine to check in. It does so once in an interval at most. */
export function markPushed(machine: { pushedAt: Micros | null }, now: Micros): void {
  machine.pushedAt = now;
}
