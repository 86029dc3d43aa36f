/**
 * What is known of each machine from the replies that its agent got: which hostnames it asked for and was given, with
 * which tokens, and which orders may have taken it out.
 */
import { mayHaveEnrolled, type AgentReply, type AgentRequest } from "../../../src/core/fleet-model/agent.ts";
import {
  enrollmentTokenId,
  type Assignment,
  type SignedEnrollmentToken,
} from "../../../src/core/fleet-model/statement.ts";
import { memoized } from "../../../src/core/kernel/collections.ts";
import type { EnvoyId } from "../../../src/core/kernel/id.ts";
import { matchesText } from "../../../src/core/pattern/glob.ts";
import type { ScenarioEvent } from "../../scenario/grammar.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import type { SimProcess } from "../../world/process.ts";
import { isDryRun, outcomeOf, type SentRequest } from "../history.ts";
import type { Scene } from "../judge.ts";
import type { Knowledge, News } from "./news.ts";

/** Only the first machines of a large world are followed. */
const machinesMax = 2_000;
/** A reply within this time after the first request answers that request, and no later one. */
const atOnceUs = 5_000_000;

export type Enroll = Extract<AgentRequest, { type: "enroll" }>;

export const idOf: (token: SignedEnrollmentToken) => string = memoized(enrollmentTokenId);

export interface Removal {
  readonly order: SentRequest;
  readonly news: News;
}

export interface EnrollingMachine {
  readonly envoy: SimEnvoy;
  /** Since when it may have been asking for what it has not got; null while it asks for nothing. */
  askingSinceUs: number | null;
  /** Whether another machine has had its key. */
  isCloned: boolean;
  /** The hostnames that it has asked for, and those of them that a bolt has given it. */
  readonly asked: Set<string>;
  readonly given: Set<string>;
  /** The last moment at which a bolt has enrolled it, or may have. */
  enrolledUs: number;
  /** The last removal that was confirmed or seen, unless it has enrolled since. */
  removal: Removal | null;
  /** The last reply to a request to enroll. */
  last: { readonly request: Enroll; readonly reply: AgentReply; readonly atUs: number } | null;
}

/** A bolt has let a machine in, or given it another hostname, and has not merely repeated an earlier answer. */
export interface Admission {
  readonly machine: EnrollingMachine;
  readonly request: Enroll;
  readonly assignment: Assignment;
  /** The bolt that has decided; null if the machine may have been handed on since. */
  readonly owner: SimProcess | null;
  /** It was decided between this moment and now. */
  readonly sinceUs: number;
}

export class Machines {
  readonly #scene: Scene;
  readonly #knowledge: Knowledge;
  readonly #byKey = new Map<EnvoyId, EnrollingMachine>();
  readonly #takeOuts: SentRequest[] = [];
  readonly #undoings: SentRequest[] = [];
  /** The machines that were made since this moment are not entered yet. */
  #enteredUs = 0;

  constructor(scene: Scene, knowledge: Knowledge) {
    this.#knowledge = knowledge;
    this.#scene = scene;
  }

  get(key: EnvoyId): EnrollingMachine | undefined {
    return this.#byKey.get(key);
  }

  all(): EnrollingMachine[] {
    this.enter();
    return [...this.#byKey.values()];
  }

  /** Whether some machines are not followed. */
  isSample(): boolean {
    return this.#scene.world.envoys.length > machinesMax;
  }

  /** Enters the machines that have started since the last call. */
  enter(): void {
    const { envoys, loop } = this.#scene.world;
    for (let at = Math.min(envoys.length, machinesMax) - 1; at >= 0; at--) {
      const envoy = envoys[at];
      if (envoy === undefined) break;
      const known = this.#byKey.get(envoy.id);
      if (known?.envoy === envoy) break;
      if (known !== undefined) {
        known.isCloned = true;
        continue;
      }
      const names = { asked: new Set([envoy.enrollment.hostname.toLowerCase()]), given: new Set<string>() };
      this.#byKey.set(envoy.id, {
        envoy,
        askingSinceUs: this.#enteredUs,
        isCloned: false,
        ...names,
        enrolledUs: -1,
        removal: null,
        last: null,
      });
    }
    this.#enteredUs = loop.nowUs;
  }

  onEvent(event: ScenarioEvent): void {
    this.enter();
    const asksAnew = "do" in event && ["rename", "rename-with", "enrol-again"].includes(event.do);
    if (!asksAnew || !("envoys" in event) || typeof event.envoys !== "string") return;
    for (const machine of this.#byKey.values())
      if (matchesText(event.envoys, machine.envoy.hostname)) machine.askingSinceUs ??= this.#enteredUs;
  }

  onRequest(sent: SentRequest): void {
    if (sent.request.type === "take-out" && !isDryRun(sent.request)) this.#takeOuts.push(sent);
    if (sent.request.type === "removals-undo" && !isDryRun(sent.request)) this.#undoings.push(sent);
  }

  /** The orders that have taken the machine out, or may have. */
  takeOutsOf(machine: EnrollingMachine): SentRequest[] {
    return this.#takeOuts.filter((sent) => {
      if (sent.answer?.type === "taken-out") return sent.answer.envoy === machine.envoy.id;
      return (
        outcomeOf(sent) === "uncertain" && sent.request.type === "take-out" && isNamed(machine, sent.request.envoy)
      );
    });
  }

  /** Whether the machine has asked for a hostname other than this one, or may be asking. */
  mayBeRenamed({ asked, envoy }: EnrollingMachine): boolean {
    return asked.size > 1 || envoy.askedNames.length > 0;
  }

  /** Whether no earlier request with this key can have succeeded. An agent knows nothing of those of its clone. */
  isFirstTry(machine: EnrollingMachine, request: Enroll): boolean {
    this.enter();
    return !request.again && !machine.isCloned;
  }

  /** Notes the reply to a request to enroll, and gives the admission if it is one. */
  onReply(machine: EnrollingMachine, request: Enroll, reply: AgentReply): Admission | null {
    const { world } = this.#scene;
    const { nowUs } = world.loop;
    const { removal, askingSinceUs } = machine;
    machine.asked.add(request.hostname.toLowerCase());
    machine.last = { request, reply, atUs: nowUs };
    const isUncertain = "refusal" in reply && mayHaveEnrolled(reply.refusal);
    if (reply.type !== "enrolled" && !isUncertain && this.isFirstTry(machine, request)) machine.askingSinceUs = nowUs;
    if (reply.type !== "enrolled" && !isUncertain) return null;
    if (request.renames === undefined) {
      machine.enrolledUs = nowUs;
      machine.removal = null;
    }
    if (reply.type !== "enrolled") return null;
    const { message: assignment } = reply.assignment;
    const issuer = world.byId(assignment.issuer);
    const sinceUs = askingSinceUs ?? removal?.order.answeredUs ?? 0;
    const wasOut =
      issuer !== undefined &&
      removal !== null &&
      this.#knowledge.binds(issuer, removal.news, sinceUs) &&
      !this.#mayBeUndone(machine);
    const isNew = wasOut || !machine.given.has(assignment.hostname);
    machine.given.add(assignment.hostname);
    // The key is on record under a name that another request, with another token, has asked for.
    const isOtherName = assignment.hostname !== request.hostname.toLowerCase();
    if (isOtherName && this.mayBeRenamed(machine)) return null;
    machine.askingSinceUs = null;
    if (!isNew) return null;
    const isFirstReply = !request.again || nowUs - sinceUs < atOnceUs || assignment.placement.generation === 1;
    // Of two servers with one key, each names its own address.
    const twins = world.processes.filter(({ id }) => id === assignment.placement.owner);
    const named = twins.find(({ config }) => config.addresses.grpc[0] === assignment.addresses[0]);
    const owner = isFirstReply ? (named ?? world.byId(assignment.placement.owner) ?? null) : null;
    return { machine, request, assignment, owner, sinceUs };
  }

  /** Whether a cut may have let the machine in again, which takes no token and no free seat. */
  #mayBeUndone({ envoy: { id } }: EnrollingMachine): boolean {
    return this.#undoings.some((sent) => {
      const { answer } = sent;
      if (answer?.type !== "removals-undone") return outcomeOf(sent) === "uncertain";
      return answer.count > answer.envoys.length || answer.envoys.some(({ envoy }) => envoy === id);
    });
  }
}

/** Whether an operator may mean the machine by this text: a hostname, a short name, or the beginning of a key. */
export function isNamed({ envoy, asked }: EnrollingMachine, text: string): boolean {
  const wanted = text.toLowerCase();
  const names = [...asked, ...envoy.askedNames];
  return envoy.id.startsWith(wanted) || names.some((name) => `${name}.`.startsWith(`${wanted}.`));
}
