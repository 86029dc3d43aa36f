/**
 * Concludes from the record of machines, and from the orders of operators, what a bolt may think of each key: whether
 * it may be asking to enroll, may be enrolled, or was taken out. It tells the answers that let a machine in anew.
 */
import { mayHaveEnrolled, type AgentReply } from "../../../src/core/fleet-model/agent.ts";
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
import type { SentRequest } from "../../invariants/oracle.ts";
import { isDryRun, outcomeOf } from "../history.ts";
import type { Scene } from "../judge.ts";
import type { Enroll, KeyHistory } from "../machines/key-history.ts";
import type { Knowledge, News } from "./news.ts";

/** A reply within this time after the first request answers that request, and no later one. */
const atOnceUs = 5_000_000;

export const idOf: (token: SignedEnrollmentToken) => string = memoized(enrollmentTokenId);

export interface Removal {
  readonly order: SentRequest;
  readonly news: News;
}

export interface Applicant {
  readonly envoy: SimEnvoy;
  readonly key: KeyHistory;
  /** Since when it may have been asking for what it has not got; null while it asks for nothing. */
  askingSinceUs: number | null;
  /** The last moment at which a bolt has enrolled it, or may have. */
  mayHaveEnrolledUs: number;
  /** The last removal that was confirmed or seen, unless it has enrolled since. */
  removal: Removal | null;
}

/** A bolt has let a machine in, or given it another hostname, and has not merely repeated an earlier answer. */
export interface Admission {
  readonly machine: Applicant;
  readonly request: Enroll;
  readonly assignment: Assignment;
  /** The bolt that has decided; null if the machine may have been handed on since. */
  readonly owner: SimProcess | null;
  /** It was decided between this moment and now. */
  readonly sinceUs: number;
}

export class Applicants {
  readonly #scene: Scene;
  readonly #knowledge: Knowledge;
  readonly #byKey = new Map<KeyHistory, Applicant>();
  readonly #takeOuts: SentRequest[] = [];
  readonly #undoings: SentRequest[] = [];

  constructor(scene: Scene, knowledge: Knowledge) {
    this.#knowledge = knowledge;
    this.#scene = scene;
  }

  get(id: EnvoyId): Applicant | undefined {
    const key = this.#scene.machines.keys.get(id);
    return key && this.#of(key);
  }

  all(): Applicant[] {
    return [...this.#scene.machines.keys.values()].map((key) => this.#of(key));
  }

  onEvent(event: ScenarioEvent): void {
    const asksAnew = "do" in event && ["rename", "rename-with", "enroll-again"].includes(event.do);
    if (!asksAnew || !("envoys" in event) || typeof event.envoys !== "string") return;
    for (const machine of this.all())
      if (matchesText(event.envoys, machine.envoy.hostname)) machine.askingSinceUs ??= this.#scene.world.loop.nowUs;
  }

  onRequest(sent: SentRequest): void {
    if (sent.request.type === "take-out" && !isDryRun(sent.request)) this.#takeOuts.push(sent);
    if (sent.request.type === "removals-undo" && !isDryRun(sent.request)) this.#undoings.push(sent);
  }

  /** The orders that have taken the machine out, or may have. */
  takeOutsOf(machine: Applicant): SentRequest[] {
    return this.#takeOuts.filter((sent) => {
      if (sent.answer?.type === "taken-out") return sent.answer.envoy === machine.envoy.id;
      return (
        outcomeOf(sent) === "uncertain" && sent.request.type === "take-out" && isNamed(machine, sent.request.envoy)
      );
    });
  }

  /** Whether the machine has asked for a hostname other than this one, or may be asking. */
  mayBeRenamed({ key, envoy }: Applicant): boolean {
    return key.asked.size > 1 || envoy.askedNames.length > 0;
  }

  /** Whether no earlier request with this key can have succeeded. An agent knows nothing of those of its clone. */
  isFirstTry(machine: Applicant, request: Enroll): boolean {
    return !request.again && !machine.key.hasClone;
  }

  /** Notes the reply to a request to enroll, and gives the admission if it is one. */
  onReply(machine: Applicant, request: Enroll, reply: AgentReply): Admission | null {
    const { world } = this.#scene;
    const { nowUs } = world.loop;
    const { removal, askingSinceUs } = machine;
    const isUncertain = "refusal" in reply && mayHaveEnrolled(reply.refusal);
    if (reply.type !== "enrolled" && !isUncertain && this.isFirstTry(machine, request)) machine.askingSinceUs = nowUs;
    if (reply.type !== "enrolled" && !isUncertain) return null;
    if (request.renames === undefined) {
      machine.mayHaveEnrolledUs = nowUs;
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
    const isNew = wasOut || machine.key.lastAnswer?.isNewName === true;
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

  #of(key: KeyHistory): Applicant {
    let machine = this.#byKey.get(key);
    machine ??= { envoy: key.original, key, askingSinceUs: key.bornUs, mayHaveEnrolledUs: -1, removal: null };
    this.#byKey.set(key, machine);
    return machine;
  }

  /** Whether a cut may have let the machine in again, which takes no token and no free seat. */
  #mayBeUndone({ envoy: { id } }: Applicant): boolean {
    return this.#undoings.some((sent) => {
      const { answer } = sent;
      if (answer?.type !== "removals-undone") return outcomeOf(sent) === "uncertain";
      return answer.count > answer.envoys.length || answer.envoys.some(({ envoy }) => envoy === id);
    });
  }
}

/** Whether an operator may mean the machine by this text: a hostname, a short name, or the beginning of a key. */
export function isNamed({ envoy, key }: Applicant, text: string): boolean {
  const wanted = text.toLowerCase();
  const names = [...key.asked, ...envoy.askedNames];
  return envoy.id.startsWith(wanted) || names.some((name) => `${name}.`.startsWith(`${wanted}.`));
}
