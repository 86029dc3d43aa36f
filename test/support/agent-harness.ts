/**
 * An agent with its real driver: the test sets the clock, the disk and the machine, and gives the bolts' answers one by
 * one (`answer`, `end`) or by a function (`respond`).
 */
import type { AgentReply, AgentRequest } from "../../src/core/fleet-model/agent.ts";
import { firstPlacement, type Placement } from "../../src/core/fleet-model/placement.ts";
import type { AppliedRun } from "../../src/core/fleet-model/run.ts";
import type {
  Assignment,
  BoltEndpoint,
  AdoptionRequest,
  SignedAssignment,
  SignedFallback,
  SignedEnrollmentToken,
} from "../../src/core/fleet-model/statement.ts";
import type {
  AgentBoot,
  AgentOutcome,
  RefusedPolicy,
  SavedEnrollment,
  SavedWork,
} from "../../src/core/agent/machine.ts";
import { AgentDriver, type AgentPorts, type ApplyRequest } from "../../src/core/driver/agent-driver.ts";
import { required } from "../../src/core/kernel/assert.ts";
import type { BoltId, EnvoyId, RowId } from "../../src/core/kernel/id.ts";
import { after, micros, ofMs, type Micros } from "../../src/core/kernel/time.ts";
import type { Hostname } from "../../src/core/pattern/hostname.ts";
import { encodeCatalog } from "../../src/core/policy/codec.ts";
import type { Catalog } from "../../src/core/policy/live.ts";
import type { Signer } from "../../src/core/wire/signatures.ts";
import { runOf } from "./durable-writes.ts";
import { unsigned } from "./verified.ts";

const genesis = "0".repeat(64) as RowId;
export const envoy = "e".repeat(64) as EnvoyId;
const hostname = "web1.example.com" as Hostname;
export const [east, west, north] = ["a", "b", "c"].map((digit) => digit.repeat(64)) as [BoltId, BoltId, BoltId];
export const bytes = new Uint8Array(0);
const signer: Signer = { id: envoy as string as BoltId, sign: () => new Uint8Array(64) };
export const token: SignedEnrollmentToken = unsigned(
  { genesis, issuer: east, nonce: new Uint8Array(16), pattern: "*", count: 9, expiresMs: 9 },
  east,
  bytes,
);
export const door = (bolt: BoltId): { bolt: BoltId; addresses: string[]; tlsPin: string } => ({
  bolt,
  addresses: [`${bolt.slice(0, 2)}:1530`],
  tlsPin: "",
});
export const fallback: SignedFallback = unsigned(
  { genesis, issuer: east, rank: 1, endpoints: [door(east), door(west), door(north)] },
  east,
  bytes,
);

export function assignment(issuer: BoltId, placement: Placement, over: Partial<Assignment> = {}): SignedAssignment {
  const said = { genesis, issuer, envoy, hostname, placement, addresses: ["x:1530"], tlsPin: "", ...over };
  return unsigned(said, issuer, bytes);
}

export function savedAt(placement: Placement): SavedEnrollment {
  const receipt = unsigned({ genesis, envoy, hostname, placement }, envoy, bytes);
  return { assignment: assignment(placement.owner, placement), receipt, fallback, isRemoved: false };
}

export interface SentRequest {
  readonly door: BoltEndpoint;
  readonly request: AgentRequest;
  /** As it was signed into the request. */
  readonly adoption: AdoptionRequest | null;
}

export class AgentHarness implements AgentPorts {
  agent: AgentDriver;
  clock: Micros = micros(0);
  readonly #boot: Partial<AgentBoot>;
  #wakeAt: Micros | undefined;

  /** The content of its disk. */
  place: SavedEnrollment | null;
  work: SavedWork | null;
  unfinished: number;
  refused: RefusedPolicy | null = null;
  /** Its disk takes no place. */
  isFull = false;

  sent: SentRequest[] = [];
  readonly sentAt: Micros[] = [];
  /** Answers each request at once, or never when it returns null; without it the test answers. */
  respond: ((request: AgentRequest) => AgentReply | null) | null = null;

  /** Runs begun, each with the count that was on disk by then. */
  applied: (ApplyRequest & { readonly unfinished: number })[] = [];
  readonly begunAt: Micros[] = [];
  /** The result of a run. */
  outcome: Partial<AppliedRun> = {};
  /** The duration of a run. */
  runMs = 0;
  /** Each run ends the agent, which is started again. */
  crashesInRuns = false;
  isOnce: boolean;

  /** The calls of the driver to its ports, in order. */
  steps: string[] = [];

  /** Without a place it wants in, at the bolts east and west. */
  constructor(boot: Partial<AgentBoot> = {}) {
    this.#boot = boot;
    this.place = boot.saved ?? null;
    this.work = boot.work ?? null;
    this.unfinished = boot.unfinished ?? 0;
    this.isOnce = boot.isOnce ?? false;
    this.agent = this.#start(true);
  }

  /** The process dies, and another one starts from its disk. */
  restart(): void {
    this.agent.die();
    this.agent = this.#start(false);
  }

  #start(isNew: boolean): AgentDriver {
    const { place: saved, work, unfinished, isOnce } = this;
    const enrollment = saved === null ? { hostname, token, endpoints: [door(east), door(west)] } : null;
    const known = { seed: 1, envoy, isNew, interval: null, spreadMs: null, enrollment };
    const boot = { ...known, ...this.#boot, saved, work, unfinished, isOnce };
    const agent = new AgentDriver(boot, signer, this);
    agent.start();
    return agent;
  }

  /** Lets the next question come, and gives it back. */
  next(): SentRequest {
    if (this.#wakeAt !== undefined) {
      this.clock = this.#wakeAt;
      this.agent.onDue();
    }
    return required(this.sent.at(-1), "the agent sent no request");
  }

  /** Time passes; the agent is woken when it wants to be. */
  pass(ms: number): void {
    const until = micros(this.clock + ofMs(ms));
    for (let woken = 0; woken < 10_000; woken++) {
      if (this.#wakeAt === undefined || this.#wakeAt > until) break;
      if (this.#wakeAt > this.clock) this.clock = this.#wakeAt;
      this.agent.onDue();
    }
    this.clock = until;
  }

  answer(reply: AgentReply): void {
    this.end({ ok: true, reply });
  }

  end(outcome: AgentOutcome): void {
    this.agent.onReply(outcome);
  }

  requests(): readonly AgentRequest[] {
    return this.sent.map(({ request }) => request);
  }

  /** Numbers of the runs told. */
  reports(): readonly number[] {
    return this.requests().flatMap((request) => (request.type === "report" ? [request.run.number] : []));
  }

  now(): Micros {
    return this.clock;
  }

  wake(at: Micros | undefined): void {
    this.#wakeAt = at;
  }

  send(door: BoltEndpoint, request: AgentRequest): void {
    this.steps.push(request.type);
    const adoption = request.type === "check-in" ? (request.adoptionRequest?.message ?? null) : null;
    this.sent.push({ door, request, adoption });
    this.sentAt.push(this.clock);
    if (this.respond === null) return;
    const reply = this.respond(request);
    this.end(reply === null ? { ok: false, why: "late" } : { ok: true, reply });
  }

  saveEnrollment(place: SavedEnrollment): void {
    this.steps.push("place");
    if (this.isFull) return this.agent.onSaveFailed();
    this.place = place;
    this.agent.onSaved(place);
  }

  saveWork(work: SavedWork): void {
    this.steps.push("work");
    this.work = work;
  }

  saveUnfinished(count: number): void {
    this.steps.push(`unfinished ${count}`);
    this.unfinished = count;
  }

  apply({ catalog, version, trigger }: ApplyRequest): void {
    this.steps.push("apply");
    this.applied.push({ catalog, version, trigger, unfinished: this.unfinished });
    this.begunAt.push(this.clock);
    if (this.crashesInRuns) return this.restart();
    const { number: _number, ...run } = runOf(1, { fingerprint: catalog.fingerprint });
    this.clock = after(this.clock, ofMs(this.runMs));
    this.agent.onApplied({ ...run, trigger, ...this.outcome }, false);
  }

  onPolicyRefused(refused: RefusedPolicy | null): void {
    this.refused = refused;
  }

  note(what: string): void {
    this.steps.push(what);
  }

  onStep({ type }: { readonly type: string }): void {
    this.steps.push(`(${type})`);
  }
}

export const intervalMs = 60_000;
export const same: Extract<AgentReply, { type: "same" }> = {
  type: "same",
  nextMs: intervalMs,
  spreadMs: 10_000,
  fallback: null,
  wantsRun: false,
  push: 0,
};
export const lost: AgentOutcome = { ok: false, why: "unreachable" };
export const catalog = (digit: string): Catalog => ({ fingerprint: digit.repeat(32), bytes: encodeCatalog([]) });

/** An agent in a isOnce with a place at east, which answers at once and has nothing new unless told otherwise. */
export function servedAgent(work: SavedWork | null = null): AgentHarness {
  const saved = { ...savedAt(firstPlacement(east)), fallback: null };
  const harness = new AgentHarness({ saved, work, isOnce: true, interval: ofMs(intervalMs) });
  harness.respond = () => same;
  return harness;
}

/** A bolt that has this catalog and takes every run. */
export function bolt(digit: string): (request: AgentRequest) => AgentReply {
  return (request) => {
    if (request.type === "report") return { type: "noted", last: request.run.number };
    if (request.type === "check-in" && request.fingerprint === digit.repeat(32)) return same;
    return { ...same, type: "policy", version: 1, catalog: catalog(digit) };
  };
}

export const counts = (changed: number, failed = 0): Pick<AppliedRun, "counts"> => ({
  counts: { ok: 1, changed, failed, skipped: 0 },
});
