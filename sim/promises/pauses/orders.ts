/**
 * What operators know of their freezes and holds from the answers that they got, and so what a bolt must and may do.
 */
import type { AdminAnswer } from "../../../src/core/protocol/admin.ts";
import type { PauseReport } from "../../../src/core/protocol/pauses.ts";
import type { SimProcess } from "../../world/process.ts";
import type { SentRequest } from "../../invariants/oracle.ts";
import { isDryRun, outcomeOf, type History } from "../history.ts";
import type { Scene } from "../judge.ts";
import { isMatch } from "../policy/catalog-twin.ts";

/** Clocks are read in whole milliseconds, and an answer takes some time. */
const slackMs = 1_000;

/** A confirmed order. */
export interface Confirmed {
  readonly sent: SentRequest;
  readonly answeredUs: number;
  /** The servers that are not declared dead or named as missing, each with its spanner at that time. */
  readonly heard: ReadonlyMap<SimProcess, string | null>;
}

export interface Begun extends Confirmed {
  readonly pause: PauseReport;
  readonly ends: Confirmed[];
}

function mayHaveActed(sent: SentRequest): boolean {
  return !isDryRun(sent.request) && outcomeOf(sent) !== "refused";
}

/** The orders that may have frozen or held the machine of this name. */
export function ordersFor({ requests }: History, hostname: string, type: "freeze" | "hold"): SentRequest[] {
  const isFor = ({ request }: SentRequest): boolean =>
    request.type === "freeze" ? isMatch(request.pattern, hostname) : "envoy" in request && request.envoy === hostname;
  return requests.filter((sent) => sent.request.type === type && mayHaveActed(sent) && isFor(sent));
}

export class Orders {
  readonly begun = new Map<string, Begun>();
  /** The kinds of the pauses, by id, that a server has named when its clock was trusted. Others have taken their places. */
  readonly renewed = new Map<string, string>();
  readonly #scene: Scene;
  /** The orders that end pauses, and those that remove bolts. */
  readonly #ends: SentRequest[] = [];
  readonly #removals: SentRequest[] = [];
  /** The bolts that each open order's server had as members. */
  readonly #members = new Map<SentRequest, ReadonlySet<string>>();

  constructor(scene: Scene) {
    this.#scene = scene;
  }

  onRequest(sent: SentRequest): void {
    const { type } = sent.request;
    if (isDryRun(sent.request)) return;
    if (type.startsWith("remove")) this.#removals.push(sent);
    if (type === "unfreeze" || type === "release") this.#ends.push(sent);
    if (["freeze", "unfreeze", "hold", "release"].includes(type)) this.#members.set(sent, this.#membersOf(sent.to));
  }

  #membersOf(server: SimProcess): ReadonlySet<string> {
    const bolts = server.status()?.bolts ?? [];
    return new Set(
      bolts.flatMap(({ id, marks }) => (marks.includes("orphaned") || marks.includes("fenced") ? [] : id)),
    );
  }

  onAnswer(sent: SentRequest, answer: AdminAnswer): void {
    if (answer.type === "made-in-future") for (const { id, kind } of answer.made) this.renewed.set(id, kind);
    const before = this.#members.get(sent);
    this.#members.delete(sent);
    if (before === undefined || answer.type !== "pause-ordered") return;
    const { loop, processes } = this.#scene.world;
    const after = this.#membersOf(sent.to);
    const hasHeard = (one: SimProcess): boolean =>
      one === sent.to ||
      (before.has(one.id) &&
        after.has(one.id) &&
        one.genesis() === sent.to.genesis() &&
        !answer.missing.some(({ bolt }) => bolt === one.id));
    const heard = new Map(processes.filter(hasHeard).map((one) => [one, one.genesis()]));
    const confirmed = { sent, answeredUs: loop.nowUs, heard };
    for (const pause of answer.pauses) {
      if ("reason" in sent.request) this.begun.set(pause.id, { ...confirmed, pause, ends: [] });
      else this.begun.get(pause.id)?.ends.push(confirmed);
    }
  }

  /** The pauses of a machine that this server has to follow now. */
  binding(server: SimProcess, machine: { readonly id: string; readonly hostname: string }): Begun[] {
    const isFor = ({ kind, machines, envoy }: PauseReport): boolean =>
      kind === "freeze" ? isMatch(machines, machine.hostname) : envoy === machine.id;
    return [...this.begun.values()].filter((one) => isFor(one.pause) && this.binds(server, one));
  }

  binds(server: SimProcess, begun: Begun): boolean {
    const { untilMs } = begun.pause;
    const isDue = untilMs !== null && (this.hasWrongClock(server) || server.wallMs() > untilMs - slackMs);
    return !isDue && !this.mayBeEnded(begun) && this.#stillKnows(server, begun);
  }

  /** Whether an order that may have ended it was given anywhere. */
  mayBeEnded({ pause, sent }: Begun): boolean {
    if (this.renewed.has(pause.id)) return true;
    const type = pause.kind === "freeze" ? "unfreeze" : "release";
    return this.#ends.some((end) =>
      end.answer?.type === "pause-ordered"
        ? end.answer.pauses.some(({ id }) => id === pause.id)
        : end.request.type === type && end.sentUs >= sent.sentUs && mayHaveActed(end),
    );
  }

  /** Why this server must not follow the pause any more; null if it may. */
  whyOver(server: SimProcess, { pause, ends }: Begun): string | null {
    const isPast = pause.untilMs !== null && !this.hasWrongClock(server) && server.wallMs() > pause.untilMs + slackMs;
    if (isPast) return "after its time";
    return ends.some((end) => this.#stillKnows(server, end)) ? "after it was ended" : null;
  }

  /** Whether its clock was ever wrong, so that nobody knows when a time is up there. */
  hasWrongClock(server: SimProcess): boolean {
    return this.#scene.struck.excuses("clock", [server]);
  }

  /** A restore, a second server with its key, another spanner, or a cut may have taken an order from a server. */
  #stillKnows(server: SimProcess, { sent, heard }: Confirmed): boolean {
    const { history, world } = this.#scene;
    if (!heard.has(server) || world.processes.some((one) => one !== server && one.id === server.id)) return false;
    if (history.hasRewoundSince(sent.sentUs, [server])) return false;
    const wasAlone = server === sent.to && heard.get(server) === null;
    return wasAlone || (heard.get(server) === server.genesis() && !this.#removals.some(mayHaveActed));
  }
}
