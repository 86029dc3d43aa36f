/**
 * A scenario being run: the world with its bolts by name, and the invites, copies of disks, marks and answers that
 * later steps refer to.
 */
import { required } from "../../src/core/kernel/assert.ts";
import { toHex } from "../../src/core/kernel/hex.ts";
import type { BoltId, RowId } from "../../src/core/kernel/id.ts";
import type { Secret } from "../../src/core/kernel/verified.ts";
import { openSecret } from "../../src/core/driver/keys.ts";
import type { AdminAnswer, AdminRequest } from "../../src/core/protocol/admin.ts";
import { Checker } from "../invariants/checker.ts";
import type { PairCheck } from "../invariants/copies.ts";
import type { StoredCopies } from "../../src/adapters/store/stored-copies.ts";
import { Model } from "../promises/model.ts";
import type { KeptImage } from "../world/disk.ts";
import type { AgentDisk, SimEnvoy } from "../world/envoy.ts";
import type { SimProcess } from "../world/process.ts";
import { wordOf } from "../world/order-words.ts";
import { orderIn } from "../world/orders.ts";
import type { SimWorld } from "../world/world.ts";
import { DryRuns } from "./dry-runs.ts";
import { EventLog, type LogEntry } from "./event-log.ts";
import type { Scenario } from "../scenario/grammar.ts";
import { LoadWatch, needsLoadWatch } from "../scenario/load-watch.ts";
import type { HeldInvite } from "../scenario/steps/operator.ts";
import { CheckInCounter } from "./check-in-counter.ts";
import { Strikes } from "./strikes.ts";
import { Reach } from "../figures/reach.ts";
import { FigureWatch } from "../figures/watch.ts";
import { ConvergenceWatch } from "./convergence.ts";
import { answerText, holdersOf, isOnSecondDisk, unconfirmedBy } from "../world/confirmations.ts";

/** The answer to an operator; `no process` when the bolt was down. */
export type OperatorAnswer = AdminAnswer | { readonly type: "no process" };

/** An order that was refused, or that found its bolt down. */
export interface RefusedOrder {
  readonly atUs: number;
  readonly bolt: string;
  readonly order: string;
  readonly code: string;
  /** The id of the step that got this refusal as its answer. */
  step: string | null;
}

interface PendingRequest {
  readonly what: string;
  readonly process: SimProcess;
  readonly epoch: number;
}

export class ScenarioRun {
  readonly scenario: Scenario;
  readonly world: SimWorld;
  readonly checker: Checker;
  readonly model: Model;
  readonly convergence: ConvergenceWatch;
  readonly figures: FigureWatch;
  /** Undefined in a scenario in which work takes no time. */
  readonly load: LoadWatch | undefined;
  readonly dryRuns = new DryRuns();
  readonly invites = new Map<string, HeldInvite>();
  /** Agents by hostname. */
  readonly envoys = new Map<string, SimEnvoy>();
  /** The machines that have come by themselves, such as those of a cloud. */
  readonly enrolledByFaults = new WeakSet<SimEnvoy>();
  /** Copies of bolts' disks, by the name that the fault `keep-image` gave them. */
  readonly images = new Map<string, KeptImage>();
  /** The copies that a standby kept, under the name of the image of its disk. */
  readonly copyImages = new Map<string, StoredCopies>();
  readonly pairs: PairCheck[] = [];
  /** Copies of agents' disks, by name. */
  readonly agentImages = new Map<string, ReadonlyMap<SimEnvoy, AgentDisk>>();
  /** The rows that the step `mark` has remembered, by name, for the cut of a later removal. */
  readonly bookmarks = new Map<string, RowId>();
  /** Answers by step id. */
  readonly answers = new Map<string, string>();
  /** The steps whose last order other bolts have not confirmed. */
  readonly unconfirmed = new Set<string>();
  readonly refusedOrders: RefusedOrder[] = [];
  /** The last answer to a join, by server. */
  readonly joinAnswers = new Map<string, string>();
  readonly noteCounts = new Map<string, number>();
  readonly eventLog = new EventLog();
  readonly strikes = new Strikes();
  readonly checkIns = new CheckInCounter<SimProcess>();
  /** Number of evidence entries, by bolt. */
  readonly evidenceCounts = new Map<SimProcess, number>();
  recovery: { readonly publicKey: BoltId; readonly seed: Secret } | null = null;
  /** The end of the last fault, µs. */
  healedUs = 0;
  /** What the steps of each feature keep between them, by the function that made it. */
  readonly stepStates = new Map<() => unknown, unknown>();
  readonly #byName = new Map<string, SimProcess>();
  readonly #pending = new Map<number, PendingRequest>();
  #nextRequest = 1;

  constructor(scenario: Scenario, world: SimWorld) {
    this.scenario = scenario;
    this.world = world;
    this.checker = new Checker(scenario, world);
    this.load = needsLoadWatch(scenario)
      ? new LoadWatch(scenario, world, () => this.checker.onLoadSample())
      : undefined;
    this.model = new Model(this.checker);
    const reach = new Reach(world);
    this.convergence = new ConvergenceWatch(world, reach, this.model.history.events);
    const hasHadFault = (): boolean => this.strikes.hasBegun();
    this.figures = new FigureWatch({ world, reach, hasHadFault, heals: () => this.convergence.heals() });
  }

  add(name: string, process: SimProcess): void {
    this.#byName.set(name, process);
    this.load?.onServer(process);
  }

  bolt(name: string): SimProcess {
    return required(this.#byName.get(name), `the scenario has no server ${name}`);
  }

  /** The bolt of this name; undefined before it exists. */
  find(name: string): SimProcess | undefined {
    return this.#byName.get(name);
  }

  pairOf({ id }: SimProcess): PairCheck | undefined {
    return this.pairs.find(({ primary }) => primary.id === id);
  }

  bolts(names: readonly string[]): SimProcess[] {
    return names.map((name) => this.bolt(name));
  }

  /**
   * Sends an operator's request. `onAnswer` is called once, also when no process runs, but never when the process dies.
   */
  ask(process: SimProcess, request: AdminRequest, onAnswer: (answer: OperatorAnswer) => void): void {
    this.dryRuns.ask(request, onAnswer, (sent, onItsAnswer) => this.#send(process, sent, onItsAnswer));
  }

  #send(process: SimProcess, request: AdminRequest, onAnswer: (answer: OperatorAnswer) => void): void {
    const order = wordOf(request.type);
    if (!process.isUp()) {
      this.#refused(process.name, order, "no process");
      return onAnswer({ type: "no process" });
    }
    // An order to reseed replaces the standby's copy, which the oracle of the pair has to permit. It is permitted
    // before the answer, which under `sync: one` may come only after the new copy is whole. A refusal withdraws the
    // permission.
    const withdraw =
      request.type === "peer-reseed" && !request.dryRun ? this.pairOf(process)?.allowReseed() : undefined;
    const number = this.#nextRequest++;
    this.#pending.set(number, { what: `${order} on ${process.name}`, process, epoch: process.epoch() });
    const tellModel = this.model.onRequest(process, request);
    const tellFate = orderIn(request)?.dryRun === false ? this.figures.lostOrders.onOrder(process, order) : null;
    this.world.ask(process, request, (answer) => {
      tellFate?.(answer);
      tellModel(answer);
      this.#pending.delete(number);
      this.#passToChecker(process, request, answer);
      if (answer.type === "refused" || rostersDiffer(answer)) {
        withdraw?.();
        this.#refused(process.name, order, codeOf(answer));
      } else this.log("answer", process.name, answerText(order, codeOf(answer), unconfirmedBy(answer)));
      onAnswer(answer);
    });
  }

  /** Records an answer under the id of its step. If it is the refusal that was just logged, links that to the step. */
  recordAnswer(step: string | undefined, word: string, isUnconfirmed = false): void {
    if (step === undefined) return;
    this.answers.set(step, word);
    this.unconfirmed[isUnconfirmed ? "add" : "delete"](step);
    const last = this.refusedOrders.at(-1);
    if (last?.atUs === this.world.loop.nowUs && last.code === word) last.step ??= step;
  }

  /** Adds an entry to the log. */
  log(type: LogEntry["type"], bolt: string, text: string): void {
    const { loop } = this.world;
    this.eventLog.add({ atUs: loop.nowUs, event: loop.event(), type, bolt, text });
  }

  /** The unanswered requests of processes that still run, and are neither paused nor among `except`. */
  pending(except: readonly SimProcess[] = []): string[] {
    return this.#unanswered().flatMap(({ process, what }) =>
      process.isPaused() || except.includes(process) ? [] : what,
    );
  }

  /** Whether a process that still runs has an unanswered request, paused or not. */
  hasUnanswered(): boolean {
    return this.#unanswered().length > 0;
  }

  addSecret(label: string, secret: Secret): void {
    this.checker.facts.addSecret(label, toHex(openSecret(secret)));
  }

  #unanswered(): PendingRequest[] {
    return [...this.#pending.values()].filter(({ process, epoch }) => process.isUp() && process.epoch() === epoch);
  }

  #refused(bolt: string, order: string, code: string): void {
    this.refusedOrders.push({ atUs: this.world.loop.nowUs, bolt, order, code, step: null });
    this.log("refusal", bolt, `${order}: ${code}`);
  }

  /** Registers acknowledged rows (I2) and secrets (I10) with the checker. */
  #passToChecker(by: SimProcess, request: AdminRequest, answer: AdminAnswer): void {
    this.checker.onText(by, JSON.stringify(answer));
    const genesis = by.bolt()?.roster.view().genesis ?? null;
    const { processes } = this.world;
    const promise = (what: string, row: RowId | null, admits: BoltId | null): void => {
      // A dry run may name the row of an earlier order, but waits for no other bolt.
      if (row === null || ("dryRun" in answer && answer.dryRun)) return;
      const holders = isOnSecondDisk(answer, by, processes) ? holdersOf(row, by, processes) : null;
      this.checker.facts.acknowledge({ what: `${what} on ${by.name}`, by, genesis, row, admits, holders });
    };
    switch (answer.type) {
      case "founded":
        if (answer.recoverySeed !== null) this.addSecret("recovery key", answer.recoverySeed);
        return promise("the GENESIS", answer.genesis, null);
      case "invited":
        if (answer.tokenSeed !== null) this.addSecret("token key", answer.tokenSeed);
        return promise("the invite", answer.bundle?.mint ?? null, null);
      case "joined":
        return promise("the admission", answer.admit, answer.bolt);
      case "promoted":
      case "fenced":
        return promise("the takeover", answer.row, null);
      case "returned":
        return promise("the return", answer.row, null);
      case "pinned":
        return promise("the pin", answer.row, null);
      case "published":
        return promise("the policy", answer.row, null);
      case "reassigned":
        if (request.type === "reassign" && !answer.dryRun)
          this.checker.facts.acknowledgeMove(by, { ...answer, from: request.from });
        return;
      case "taken-out":
        if (answer.dryRun) return;
        for (const envoy of this.world.envoys.filter(({ id }) => id === answer.envoy)) {
          envoy.removedPlacement = envoy.placement();
          envoy.isRemovalConfirmed = isOnSecondDisk(answer, by, processes);
        }
        return;
      case "removed":
        return promise("the removal", answer.row, null);
      case "left":
        return promise("the departure", answer.row, null);
      default:
        return;
    }
  }
}

/** The code of a refusal, or the kind of answer. */
export function codeOf(answer: OperatorAnswer): string {
  if (answer.type === "refused") return answer.refusal.code;
  if (rostersDiffer(answer)) return "ROSTERS_DIFFER";
  return answer.type === "no process" ? "no process" : wordOf(answer.type);
}

/**
 * Whether `verify` found different rosters. That counts as a refusal, because vigocli ends with an error then.
 */
function rostersDiffer(answer: OperatorAnswer): boolean {
  return answer.type === "verify" && !answer.equal;
}
