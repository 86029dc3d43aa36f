/**
 * Checks orders about members (P2, P6, P8). An order is refused when the manual bars it, and for no untrue reason. A
 * confirmed one has its row and its effect. No bolt is admitted, removed, fenced or pinned without an order.
 *
 * An order takes time, and nobody knows at which moment it was decided. So its bars are worked out at its beginning and
 * at its end, and only those count that are the same both times.
 */
import type { RowId } from "../../../src/core/kernel/id.ts";
import type { AdminAnswer, AdminRequest } from "../../../src/core/protocol/admin.ts";
import type { Row } from "../../../src/core/roster/row.ts";
import { shareKey, type SimProcess } from "../../world/process.ts";
import { mayHaveForgotten } from "../enrollment/ground-truth.ts";
import type { Audit, PromiseId, SentRequest } from "../../invariants/oracle.ts";
import { isDryRun } from "../history.ts";
import type { Judge, Scene } from "../judge.ts";
import { barsOf, joinBars, type Bars } from "./bars.ts";
import { asksFor, mayHaveHappened, missingEffects, rowIn } from "./effects.ts";
import { isValidPattern, sharedHostname } from "./globs.ts";
import { hasClaimed } from "./owners.ts";
import type { BoltView, BoltViews } from "./bolt-views.ts";

/** The requests that are judged here: those that a bolt decides alone, and those in which others have a say. */
const decidedBy: Partial<Record<AdminRequest["type"], "one" | "several">> = {
  init: "one",
  consent: "one",
  invite: "one",
  "invite-show": "one",
  "invite-revoke": "one",
  reconfigure: "one",
  "route-explain": "one",
  pin: "one",
  "bolt-show": "one",
  repoint: "one",
  leave: "one",
  "remove-signed": "one",
  promote: "one",
  "recovery-replace": "one",
  join: "several",
  remove: "several",
  takeover: "several",
  return: "several",
  drain: "several",
  reassign: "several",
};

/** The orders that a bolt refuses once it has left or was removed. */
const forMembers: readonly AdminRequest["type"][] = [
  "invite",
  "invite-revoke",
  "pin",
  "leave",
  "takeover",
  "drain",
  "reassign",
  "recovery-replace",
];

/** An order that takes longer has waited for a timeout, in which much may have changed and changed back. */
const quickUs = 1_000_000;

export class OrdersJudge implements Judge {
  readonly #scene: Scene;
  readonly #views: BoltViews;
  readonly #begun = new Map<SentRequest, { readonly all: readonly BoltView[]; readonly bars: Bars }>();

  constructor(scene: Scene, views: BoltViews) {
    this.#scene = scene;
    this.#views = views;
  }

  onRequest(sent: SentRequest): void {
    const { request } = sent;
    // The other orders about a drain are barred only by the drain itself, which has its own judge.
    if (decidedBy[request.type] === undefined || (request.type === "drain" && request.request.type !== "start")) return;
    const all = this.#look(sent);
    // A paused server takes in all that it has missed before it gets to the order.
    const isSlow = all.some(({ server }) => server.isSlow());
    this.#begun.set(sent, { all, bars: isSlow ? {} : this.#bars(sent, all) });
  }

  onAnswer(sent: SentRequest, answer: AdminAnswer): void {
    const begun = this.#begun.get(sent);
    if (begun === undefined) return;
    this.#begun.delete(sent);
    const all = this.#look(sent);
    // Each server as it is now, but with the rows that it had before, if it has got only that of this order since.
    const steady = all.flatMap((now) => {
      const before = begun.all.find(({ server }) => server === now.server);
      if (before === undefined || !hasGotOnly(sent, answer, before, now)) return [];
      return { ...now, list: before.list, status: { ...now.status, phase: before.status.phase } };
    });
    if (this.#scene.world.loop.nowUs - sent.sentUs < quickUs)
      this.#judgeBars(sent, answer, begun.bars, this.#bars(sent, steady));
    if (answer.type === "refused" || isDryRun(sent.request)) return;
    const { request } = sent;
    if (
      request.type === "remove" &&
      answer.type === "removed" &&
      (request.cut ?? answer.cut).join() !== answer.cut.join()
    )
      this.#scene.fail("P2", sent.to, "has removed a bolt with another cut than was ordered", "safety");
    if (answer.type === "joined") this.#judgeRevocation(sent, answer.sponsor, answer.admit, begun.all);
    const isHere = ({ server }: BoltView): boolean => server === sent.to;
    const before = begun.all.find(isHere);
    const now = all.find(isHere);
    const row = rowIn(answer);
    const wrong =
      now === undefined || row === null || now.list.rows.has(row) ? [] : ["has confirmed an order whose row it lacks"];
    if (before !== undefined && now !== undefined) {
      if (steady.some(isHere)) wrong.push(...missingEffects(sent, answer, before, now));
      // Of two servers with one key only one is asked, and a disk may be replaced before the question arrives.
      const sure = begun.all.filter((one) => isHere(one) || !mayHaveForgotten(this.#scene, one.server, sent.sentUs));
      wrong.push(...lostByCut(sent, answer, sure, now));
    }
    for (const text of wrong) this.#scene.fail("P2", sent.to, text, "safety");
  }

  audit({ members, quietUs }: Audit): void {
    for (const view of this.#views.ofAll())
      if (members.includes(view.server) && quietUs > quickUs) this.#judgeConfigured(view);
    const orders = this.#scene.history.requests.filter(mayHaveHappened);
    const refused = this.#scene.history.requests.filter((sent) => !isDryRun(sent.request) && !orders.includes(sent));
    const seen = new Set<string>();
    for (const list of this.#views.lists()) {
      for (const row of list.rows.values()) {
        if (seen.has(row.id)) continue;
        // A bolt may learn of its removal while it writes a row. It rightly refuses the order then, as the row is void.
        const isVoid = !list.isMember(row.origin) && !list.counts(row.id);
        if (isVoid && refused.some((sent) => asksFor(sent, row, list))) continue;
        seen.add(row.id);
        if (row.body.kind === "genesis" || orders.some((sent) => asksFor(sent, row, list))) continue;
        const text = `a row of the kind ${row.body.kind} was written without an order, or against a refusal`;
        this.#scene.fail("P2", this.#scene.world.byId(row.origin) ?? null, text, "safety");
      }
    }
  }

  /** A join that begins after a confirmed revocation admits nobody anew. */
  #judgeRevocation(
    { request, sentUs, to }: SentRequest,
    sponsor: string | null,
    admit: RowId | null,
    before: readonly BoltView[],
  ): void {
    const known = before.flatMap(({ server, list }) => (server.id === sponsor ? list : []));
    const isNew = known.length > 0 && known.every(({ seats }) => !seats.has(to.id));
    if (request.type !== "join" || admit === null || !isNew) return;
    const { mint } = request.bundle;
    const revoked = this.#scene.history.requests.find(
      ({ answer, answeredUs }) =>
        answer?.type === "revoked" && !answer.dryRun && answer.invite.id === mint && (answeredUs ?? Infinity) < sentUs,
    )?.answer;
    // An earlier try of this join may still have been on its way to the disk.
    const isFirst = !this.#scene.history.requests.some(
      (one) => one.to === to && one.sentUs < sentUs && one.request.type === "join" && mayHaveHappened(one),
    );
    if (revoked?.type !== "revoked" || !isFirst) return;
    const hasHeard = known.every((list) => list.counting("revoke").some(({ body }) => body.mint === mint));
    const isUnheard = revoked.invite.mode === "key-bound" && !hasHeard;
    if (this.#scene.judges("P6 the revocation of an invite was heard", !isUnheard, "invite-revocation-unheard", [to]))
      this.#scene.fail("P6", to, "has joined by an invite whose revocation was confirmed", "safety");
  }

  #look({ to, request }: SentRequest): BoltView[] {
    if (decidedBy[request.type] === "several") return this.#views.ofAll();
    const view = this.#views.of(to);
    return view === null ? [] : [view];
  }

  #bars(sent: SentRequest, all: readonly BoltView[]): Bars {
    const { request, to } = sent;
    const scene = this.#scene;
    if (shareKey(scene.world.processes)) return {};
    const here = all.find(({ server }) => server === to);
    if (request.type !== "join") {
      if (here?.status.phase === "removed" || here?.status.phase === "left")
        return { NOT_A_MEMBER: forMembers.includes(request.type) || undefined };
      const isMember =
        here?.status.phase === "member" || (here?.status.phase === "standalone" && request.type === "promote");
      return here !== undefined && isMember ? barsOf(request, { scene, here, all }) : {};
    }
    // A join is judged where a server without rows asks only the minter, or one member with the same rows.
    const asked = all.find(({ server }) => server.config.addresses.api.join() === request.from.join());
    const minter = all.find(({ server }) => server.id === request.bundle.minter);
    const isBound = asked?.list.all("mint").some(({ id, body }) => id === request.bundle.mint && body.bound !== null);
    const decider = isBound === true ? asked : minter;
    if (here !== undefined || request.dryRun || asked === undefined || decider?.list !== asked.list) return {};
    if (decider.status.phase !== "member" || to.config.mode !== "spanner" || !this.#runsAsConfigured(to)) return {};
    return joinBars(
      request,
      { id: to.id, name: to.config.name, patterns: to.config.patterns },
      { scene, here: decider, all },
    );
  }

  /** A bolt claims the patterns of its server.yaml, also those that were changed while it was off, unless it may not. */
  #judgeConfigured({ server, list }: BoltView): void {
    const own = list.seats.get(server.id);
    const { patterns, takesRest } = server.config;
    if (own === undefined || hasClaimed(own, server.config)) return;
    const { history, world } = this.#scene;
    const mayDiffer =
      list.rows.get(own.admittedBy)?.body.kind === "leave" ||
      !this.#runsAsConfigured(server) ||
      history.hasRewoundSince(0, [server]) ||
      world.processes.some((other) => other !== server && other.id === server.id);
    const rivals = this.#views
      .lists()
      .flatMap(({ members }) => members.flatMap(({ id, claims }) => (id === server.id ? [] : claims)));
    const isFree = (one: string): boolean =>
      isValidPattern(one) && rivals.every(({ pattern }) => sharedHostname(one, pattern) === null);
    const isRestBarred = this.#views.lists().some((one) => one.all("rest").some(({ origin }) => origin !== server.id));
    const mayClaim = patterns.every(isFree) && !(takesRest === true && isRestBarred);
    if (mayClaim && this.#scene.judges("P2 a bolt's claims follow its server.yaml", !mayDiffer))
      this.#scene.fail("P2", server, "does not claim the patterns of its server.yaml");
  }

  /** A reload that was refused leaves server.yaml other than the settings in use. */
  #runsAsConfigured(server: SimProcess): boolean {
    const last = this.#scene.history.requests.findLast(
      (one) =>
        one.to === server && one.epoch === server.epoch() && one.request.type === "reconfigure" && !one.request.dryRun,
    );
    return last === undefined || last.answer?.type === "reconfigured";
  }

  #judgeBars({ request, to }: SentRequest, answer: AdminAnswer, first: Bars, last: Bars): void {
    const lastly = new Map(Object.entries(last));
    for (const [code, isBarred] of Object.entries(first)) {
      if (isBarred === undefined || isBarred !== lastly.get(code)) continue;
      // The dry run of an order for another bolt does not ask that bolt.
      const isAccepted = answer.type !== "refused" && !(isDryRun(request) && request.type === "reassign");
      if (isBarred && isAccepted)
        this.#scene.fail(promiseOf(request, code), to, `accepts ${request.type} in spite of ${code}`, "safety");
      if (!isBarred && answer.type === "refused" && answer.refusal.code === code)
        this.#scene.fail(promiseOf(request, code), to, `refuses ${request.type} with ${code}, which is not true`);
    }
  }
}

function promiseOf({ type }: AdminRequest, code: string): PromiseId {
  if (["PATTERN_OVERLAP", "CLAIM_INVALID", "HOSTNAME_INVALID"].includes(code)) return "P8";
  return type === "join" || type.startsWith("invite") ? "P6" : "P2";
}

/** Whether the only new row of a server, if any, is the one by which this order was carried out. */
function hasGotOnly(sent: SentRequest, answer: AdminAnswer, before: BoltView, now: BoltView): boolean {
  if (before.list === now.list) return true;
  const added = [...now.list.rows.values()].filter(({ id }) => !before.list.rows.has(id));
  const isOrdered = (row: Row): boolean => {
    if (answer.type === "reconfigured") return answer.claimed && row.body.kind === "claim" && row.origin === sent.to.id;
    return answer.type === "revoked" ? row.body.kind === "revoke" : row.id === rowIn(answer);
  };
  return now.list.rows.size === before.list.rows.size + added.length && added.length <= 1 && added.every(isOrdered);
}

/** AD-16: without a cut, a removal keeps all that the members held who were asked. */
function lostByCut(
  { request, to }: SentRequest,
  answer: AdminAnswer,
  before: readonly BoltView[],
  now: BoltView,
): string[] {
  if (request.type !== "remove" || request.cut !== null || answer.type !== "removed") return [];
  const own = before.find(({ server }) => server === to);
  const isWrittenHere = answer.by === to.id || request.recovery !== null;
  const asked = before.filter(({ server }) => {
    const seat = own?.list.seats.get(server.id);
    if (server.id === answer.target || seat?.standing !== "member") return false;
    return isWrittenHere && now.list.isMember(server.id) && !answer.notAsked.includes(seat.name);
  });
  const isKept = ({ id, origin }: Row): boolean => origin !== answer.target || now.list.isWithin(id, answer.cut);
  const loser = asked.find(({ list }) => ![...list.rows.values()].every(isKept));
  return loser === undefined ? [] : [`has cut off rows of a removed bolt that ${loser.server.name} held`];
}
