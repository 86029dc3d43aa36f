/**
 * Adds holds to an agent: it begins no run while one is in force, and shows them to its bolt once the last run has ended.
 * Of a freeze it only keeps what its bolt says, for people. Ends are by the monotonic clock, so no wrong clock moves them
 * while the agent runs.
 *
 * A hold that a bolt has told ends with its time, or when a bolt names it as released. One that says nothing of it may not
 * have heard of it.
 */
import { isServed } from "../fleet-model/agent.ts";
import type { ToldPauses } from "../fleet-model/pauses.ts";
import { cover } from "../kernel/coverage.ts";
import { ofMs, toMs, type Micros } from "../kernel/time.ts";
import { byClock, fromMessage, isInForce, longest, type Pause } from "../roster/pause-rows.ts";
import { Agent } from "./agent.ts";
import type { AgentBoot, AgentEffect, AgentInput } from "./machine.ts";
import { invariant } from "../kernel/assert.ts";

/** Pauses as on an agent's disk: their ends are counted from `wallMs`. */
export interface SavedPauses {
  readonly wallMs: number;
  readonly pauses: readonly Pause[];
  /** A run from before a hold was still under way. */
  readonly isRunning: boolean;
}

/** Those that are in force, with their ends counted from now. A clock that was set back adds nothing to them. */
export function pausesLeft(saved: SavedPauses | null, wallMs: number): readonly Pause[] {
  return saved === null ? none : leftAt(saved.pauses, Math.max(0, wallMs - saved.wallMs));
}

const none: readonly Pause[] = [];
/** After the last hold, runs wait so long at most for the version that the bolt has kept back. */
const answerWaitMs = 10_000;

export class PausingAgent extends Agent {
  readonly #isOnce: boolean;
  /**
   * Set only by `#take`, which keeps the pause of runs in step. If a step leaves it `none`, it leaves `#saved` and
   * `#shown` empty.
   */
  #pauses = none;
  /** The ids and `isRunning` of the last "save-pauses". The time left is no part of it, or every step would write. */
  #saved = "";
  /** The ids of the holds that its bolt was last shown, or is about to be. */
  #shown = "";
  /**
   * Set from the end of the last hold until a later check-in is served, or `untilMs`. A run before that would undo
   * manual work. `isAsked`: a check-in has been sent since the hold ended.
   */
  #awaited: { readonly untilMs: number; isAsked: boolean } | null = null;

  constructor(boot: AgentBoot, now: Micros) {
    super(boot, now);
    this.#isOnce = boot.isOnce;
    if (boot.pauses === undefined) return;
    this.#take(boot.pauses.flatMap((one) => (one.kind === "own-hold" ? [] : fromMessage(one, toMs(now)))));
    this.#saved = idsOf(boot.pauses);
    this.#shown = idsOf(this.#pauses.filter(isHold));
  }

  /**
   * Updates `#pauses` before `super.step`, so that the input which brings a hold starts no run. Saves and shows them
   * after it, when it is known whether a run is under way. For example:
   *
   *   1. A hold comes during a run. It is saved with `isRunning`, and not shown.
   *   2. The run ends. `holds` now differs from `#shown`, so the agent checks in with them.
   *   3. The hold ends (`isReleased`). `#awaited` keeps runs paused, and the agent checks in again.
   *   4. The reply brings the version that the bolt has kept back. `#awaited` is cleared, and runs go on.
   */
  override step(input: AgentInput, now: Micros): readonly AgentEffect[] {
    const reply = input.type === "reply" && input.outcome.ok ? input.outcome.reply : null;
    const served = isServed(reply) ? reply : null;
    if (this.#pauses === none && this.#awaited === null && input.type !== "hold" && served?.pauses === undefined) {
      // Nearly every step ends here, where nothing is saved or shown, so neither may be owed.
      invariant(this.#saved === "" && this.#shown === "", "the end of a pause was not saved or shown");
      return super.step(input, now);
    }
    const nowMs = toMs(now);
    const wasHeld = this.#pauses.some(isHold);
    // With `--once` no further check-in follows one that has failed.
    const hasOutcome = served !== null || (this.#isOnce && input.type === "reply" && reply === null);
    // Without `isAsked`, the reply is to a check-in that still showed the hold, and may lack the new version.
    if (this.#awaited !== null && ((hasOutcome && this.#awaited.isAsked) || nowMs >= this.#awaited.untilMs))
      this.#awaited = null;
    if (served !== null) this.#take(afterAnswer(this.#pauses, served.pauses, nowMs));
    if (input.type === "hold") {
      // This input replaces or ends only the machine's own hold. What a bolt has ordered stays.
      const others = this.#pauses.filter(({ kind }) => kind !== "own-hold");
      this.#take(input.hold === null ? others : [fromMessage(input.hold, nowMs), ...others]);
    }
    const inForce = this.#pauses.filter((one) => isInForce(one, nowMs));
    const isReleased = wasHeld && !inForce.some(isHold);
    if (isReleased) this.#awaited = { untilMs: Math.ceil(nowMs) + answerWaitMs, isAsked: false };
    this.#take(inForce.length === 0 ? none : inForce);
    const effects = super.step(input, now);
    const pauses = leftAt(this.#pauses, nowMs);
    const isRunning = this.isApplying() && pauses.some(isHold);
    if (isRunning) cover("a hold met a run");
    // A hold that is shown tells the operator that the agent leaves the machine alone, which is untrue during a run.
    const holds = isRunning ? [] : pauses.filter(isHold);
    // "pushed" makes the agent check in now, or after its current request. `isReleased` needs that even for a hold that
    // was never shown, since `#awaited` waits for the reply.
    const checkIn = idsOf(holds) === this.#shown && !isReleased ? [] : super.step({ type: "pushed" }, now);
    const saved = `${idsOf(pauses)}${isRunning ? " running" : ""}`;
    const save = saved === this.#saved ? [] : [{ type: "save-pauses", pauses, isRunning } as const];
    this.#shown = idsOf(holds);
    this.#saved = saved;
    if (this.#awaited !== null)
      this.#awaited.isAsked ||= [...effects, ...checkIn].some(
        (one) => one.type === "send" && one.request.type === "check-in",
      );
    return [...save, ...effects, ...checkIn].map((effect) => withHolds(effect, holds));
  }

  #take(pauses: readonly Pause[]): void {
    this.#pauses = pauses;
    const hold = longest(pauses.filter(isHold));
    this.pauseRuns(ofMs(hold?.untilMs ?? this.#awaited?.untilMs ?? 0), hold !== undefined);
  }
}

function afterAnswer(before: readonly Pause[], told: ToldPauses | undefined, nowMs: number): readonly Pause[] {
  const isReleased = ({ id, kind }: Pause): boolean => kind === "hold" && told?.released.includes(id) === true;
  const kept = before.filter((one) => isInForce(one, nowMs) && !isReleased(one));
  const named = (told?.pauses ?? []).map((one) => kept.find(({ id }) => id === one.id) ?? fromMessage(one, nowMs));
  const lastOf = (all: readonly Pause[], kind: Pause["kind"]): Pause | undefined =>
    longest(all.filter((one) => one.kind === kind));
  const pauses = [lastOf(kept, "own-hold"), lastOf([...kept, ...named], "hold"), lastOf(named, "freeze")];
  return pauses.filter((one) => one !== undefined);
}

function withHolds(effect: AgentEffect, holds: readonly Pause[]): AgentEffect {
  if (holds.length === 0 || effect.type !== "send" || effect.request.type !== "check-in") return effect;
  return { ...effect, request: { ...effect.request, holds } };
}

function leftAt(pauses: readonly Pause[], nowMs: number): readonly Pause[] {
  return pauses.filter((one) => isInForce(one, nowMs)).map((one) => byClock(one, nowMs, 0));
}

export function isHold({ kind }: Pause): boolean {
  return kind !== "freeze";
}

function idsOf(pauses: readonly Pause[]): string {
  return pauses.map(({ id }) => id).join();
}
