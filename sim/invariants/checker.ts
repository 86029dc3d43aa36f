/** Shows the events of a run to its oracles, and keeps what they report: violations, counts and known limitations. */
import type { Effect, Input } from "../../src/core/bolt/machine.ts";
import type { Micros } from "../../src/core/kernel/time.ts";
import type { AdminAnswer, AdminRequest } from "../../src/core/protocol/admin.ts";
import type { Scenario, ScenarioEvent } from "../scenario/grammar.ts";
import { fullLine } from "../world/calm.ts";
import type { SimEnvoy } from "../world/envoy.ts";
import { namerOf } from "../world/names.ts";
import type { SimProcess } from "../world/process.ts";
import type { Side } from "../world/sides.ts";
import type { SimWorld } from "../world/world.ts";
import { invariantsOf } from "./all.ts";
import { Excuses, type Concerned } from "./excuses.ts";
import { Facts, membersAmong } from "./facts.ts";
import type { LimitationId } from "./limitations/all.ts";
import type { Audit, Oracle, Reach, Round, SentRequest, Stage } from "./oracle.ts";
import { Violations, type Concern, type Violation } from "./violation.ts";

/** Every so many periodic checks, one is thorough. */
const thoroughEvery = 50;
/** How long the audit waits for an answer. */
const answerWithinUs = 60_000_000;

export class Checker {
  readonly stage: Stage;
  readonly facts: Facts;
  /** The known limitations that this run has met. */
  readonly excused = new Excuses();
  /** For each precondition, how often its check was judged and skipped. */
  readonly assertions = new Map<string, { judged: number; skipped: number }>();
  /** Sees every violation, also those that the list does not keep. */
  onViolation: ((violation: Violation) => void) | null = null;
  /** The precondition of all checks in a run that mixes releases or piles up disasters. It asks `judges` like any other. */
  precondition: ((oracle: string, concern: Concern | undefined) => boolean) | null = null;
  readonly #world: SimWorld;
  readonly #violations = new Violations();
  readonly #invariants: readonly Oracle[];
  #oracles: readonly Oracle[] = [];
  #frequent = byFrequentEvent([]);
  /** Whether a bolt has done anything since the last round, by its index. */
  readonly #hasStepped: boolean[] = [];
  #rounds = 0;

  constructor(scenario: Scenario, world: SimWorld) {
    this.#world = world;
    this.stage = {
      scenario,
      world,
      fail: (oracle, server, text, concern) => this.fail(oracle, server?.name ?? "", text, concern),
      judges: (assertion, isDue, limitation, concerned) => this.judges(assertion, isDue, limitation, concerned),
    };
    this.facts = new Facts(world);
    this.#invariants = invariantsOf(this.stage, this.facts);
    this.add(this.#invariants);
    this.#listenTo(world);
  }

  /** Adds oracles, which see each event after the others or before them. */
  add(oracles: readonly Oracle[], place: "first" | "last" = "last"): void {
    this.#oracles = place === "first" ? [...oracles, ...this.#oracles] : [...this.#oracles, ...oracles];
    this.#frequent = byFrequentEvent(this.#oracles);
  }

  #listenTo(world: SimWorld): void {
    world.onStep = (touched) => {
      for (const server of touched) {
        this.#hasStepped[server.index] = true;
        for (const oracle of this.#frequent.onTouched) oracle.onTouched?.(server);
      }
    };
    world.onServed = (envoy, by) => {
      if (!repeatsLastCheckIn(envoy, by)) for (const oracle of this.#frequent.onServing) oracle.onServing?.(envoy, by);
    };
    world.onBoltReply = (envoy, by, request, reply) => {
      for (const oracle of this.#frequent.onBoltReply) oracle.onBoltReply?.(envoy, by, request, reply);
    };
    world.onAgent = (envoy, act, message) => {
      for (const oracle of this.#frequent.onAgent) oracle.onAgent?.(envoy, act, message);
    };
    world.onRun = (envoy, run) => {
      for (const oracle of this.#frequent.onRun) oracle.onRun?.(envoy, run);
    };
    world.onPlaceSaved = (envoy) => {
      for (const oracle of this.#frequent.onPlaceSaved) oracle.onPlaceSaved?.(envoy);
    };
  }

  onInput(server: SimProcess, input: Input, effects: readonly Effect[], now: Micros): void {
    for (const oracle of this.#frequent.onInput) oracle.onInput?.(server, input, effects, now);
  }

  onEvent(event: ScenarioEvent): void {
    for (const oracle of this.#oracles) oracle.onEvent?.(event);
  }

  onRequest(sent: SentRequest): void {
    for (const oracle of this.#oracles) oracle.onRequest?.(sent);
  }

  onAnswer(sent: SentRequest, answer: AdminAnswer): void {
    for (const oracle of this.#oracles) oracle.onAnswer?.(sent, answer);
  }

  onText(server: SimProcess, text: string): void {
    for (const oracle of this.#frequent.onText) oracle.onText?.(server, text);
  }

  onAgentRestored(envoy: SimEnvoy): void {
    for (const oracle of this.#oracles) oracle.onAgentRestored?.(envoy);
  }

  onLoadSample(): void {
    for (const oracle of this.#oracles) oracle.onLoadSample?.();
  }

  /** The periodic check. */
  check(): void {
    const round = this.#beginRound();
    for (const oracle of this.#frequent.check) oracle.check?.(round);
  }

  #beginRound(): Round {
    const { calm, lines, processes } = this.#world;
    calm.look();
    if (lines.isFull()) calm.disturb(fullLine);
    const isThorough = this.#rounds++ % thoroughEvery === 0;
    const inTurn = isThorough ? processes[Math.floor(this.#rounds / thoroughEvery) % processes.length] : undefined;
    const active = processes.filter(
      (one) => one.bolt() !== null && (isThorough || this.#hasStepped[one.index] !== false),
    );
    for (const { index } of active) this.#hasStepped[index] = false;
    return { isThorough, inTurn, active };
  }

  /** Judges the end of a scenario. The invariants get one more round, so that they have seen the last events. */
  finish(sides: readonly Side[], pending: readonly string[], quietUs = 0, hasClones = false): readonly Violation[] {
    const round = this.#beginRound();
    for (const oracle of this.#invariants) oracle.check?.(round);
    for (const oracle of this.#oracles) oracle.atEnd?.({ sides, pending, quietUs, hasClones });
    this.reportBugs();
    return this.violations();
  }

  /** Lets the oracles ask questions of their own. Simulated time passes meanwhile. */
  audit(running: readonly SimProcess[], quietUs: number): void {
    const members = membersAmong(running);
    const audit: Audit = { running, members, quietUs, ask: (server, request) => this.#ask(server, request) };
    for (const oracle of this.#oracles) oracle.audit?.(audit);
  }

  #ask(server: SimProcess, request: AdminRequest): AdminAnswer | null {
    const world = this.#world;
    const untilUs = world.loop.nowUs + answerWithinUs;
    const answers: AdminAnswer[] = [];
    world.ask(server, request, (answer) => answers.push(answer));
    while (answers.length === 0 && world.loop.next(untilUs));
    return answers[0] ?? null;
  }

  reaches(): Reach[] {
    return this.#oracles.flatMap((oracle) => oracle.reaches?.() ?? []);
  }

  /** The one way to let a check off: see `Judges` in oracle.ts. */
  judges(assertion: string, isDue: boolean, limitation?: LimitationId, concerned: readonly Concerned[] = []): boolean {
    let counts = this.assertions.get(assertion);
    if (counts === undefined) this.assertions.set(assertion, (counts = { judged: 0, skipped: 0 }));
    counts[isDue ? "judged" : "skipped"]++;
    if (!isDue && limitation !== undefined) this.excused.add(limitation, concerned);
    return isDue;
  }

  fail(oracle: string, bolt: string, text: string, concern?: Concern): void {
    if (this.precondition?.(oracle, concern) === false) return;
    const { loop } = this.#world;
    this.#keep({ oracle, atUs: loop.nowUs, event: loop.event(), bolt, text });
  }

  /** Reports the failed assertions of bolts. */
  reportBugs(): void {
    for (const { process, bug, atUs, event } of this.#world.bugs)
      this.#keep({ oracle: "bug", atUs, event, bolt: process.name, text: bug.message });
  }

  violations(): readonly Violation[] {
    return this.#violations.list();
  }

  #keep(violation: Violation): void {
    this.onViolation?.(violation);
    this.#violations.add(violation, namerOf(this.#world));
  }
}

/** For each event that is frequent, the oracles that listen to it. */
function byFrequentEvent(oracles: readonly Oracle[]) {
  const having = (member: keyof Oracle): readonly Oracle[] => oracles.filter((oracle) => oracle[member] !== undefined);
  return {
    onInput: having("onInput"),
    onTouched: having("onTouched"),
    onText: having("onText"),
    onServing: having("onServing"),
    onBoltReply: having("onBoltReply"),
    onAgent: having("onAgent"),
    onRun: having("onRun"),
    onPlaceSaved: having("onPlaceSaved"),
    check: having("check"),
  };
}

/** Whether this check-in has the same bolt, placement and disk as the last one. */
function repeatsLastCheckIn({ id, saved, servedBy, servedPlacement, servedSaved }: SimEnvoy, by: SimProcess): boolean {
  const bolt = by.bolt();
  return servedBy === bolt && servedSaved === saved && servedPlacement === bolt?.served.get(id)?.placement;
}
