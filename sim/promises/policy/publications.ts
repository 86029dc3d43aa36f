/**
 * The publishes and rollbacks of a run, and which of them replace which. Judges share this record.
 *
 * One publication replaces another if its bolt served the other when it was ordered, or had confirmed the other. It
 * also replaces what a bolt wrote unseen after a takeover had fenced that bolt. Any other two were made side by side,
 * and either may win.
 */
import type { Served } from "../../../src/core/fleet-model/agent.ts";
import { Malformed } from "../../../src/core/kernel/bytes.ts";
import { decodePolicy, encodePolicy } from "../../../src/core/policy/codec.ts";
import { policyDigest } from "../../../src/core/policy/live.ts";
import type { Policy } from "../../../src/core/policy/policy.ts";
import type { AdminAnswer, AdminRequest } from "../../../src/core/protocol/admin.ts";
import type { Published } from "../../../src/core/protocol/policy.ts";
import type { ServedPolicy } from "../../../src/core/protocol/status.ts";
import type { SimProcess } from "../../world/process.ts";
import type { SentRequest } from "../../invariants/oracle.ts";
import { outcomeOf } from "../history.ts";
import type { Judge, Scene } from "../judge.ts";
import { defaultPlan } from "../../../src/core/policy/plan.ts";

/** Every bolt keeps so many versions. */
export const keptVersions = 20;
/** The time in which the row of a version reaches every bolt when there are no faults. */
const spreadUs = 3_000_000;

export interface Publication {
  readonly sent: SentRequest;
  /** The digest of its bytes; null for a rollback without an answer. */
  tree: string | null;
  /** Null until it is confirmed as a new version. */
  answer: Published | null;
  readonly isSigned: boolean;
  /** The spanner that its bolt was in. */
  readonly genesis: string | null;
  /** What its bolt served or had confirmed when it was ordered, and all that those follow. */
  readonly follows: ReadonlySet<Publication>;
  /** The bolts that its bolt showed as fenced when it was ordered. */
  readonly fenced: readonly string[];
  /** Whether its bolt warned of machines that were ahead. */
  readonly wasWarned: boolean;
  /** Its number is above the first of these, and at most the second. */
  readonly numbers: readonly [above: number, most: number];
}

export class Publications implements Judge {
  readonly all: Publication[] = [];
  readonly #scene: Scene;
  readonly #contents = new Map<string, Policy>();
  /** The trees that were seen under each version number. */
  readonly #numbered = new Map<number, Set<string>>();
  /** The versions that answers and statuses have named. */
  readonly #seen = new Map<string, ServedPolicy>();
  readonly #removals: { readonly sent: SentRequest; readonly mayUndo: (one: Publication) => boolean }[] = [];
  /** For each order to freeze, what its bolt served at the order and at the answer: a digest, or the number of a base. */
  readonly #frozen = new Map<SentRequest, (string | number | null)[]>();

  /** What a server served when it got a request about policies; absent when it could not take the request at once. */
  readonly servedBefore = new WeakMap<SentRequest, ServedPolicy | null>();

  constructor(scene: Scene) {
    this.#scene = scene;
  }

  onRequest(sent: SentRequest): void {
    const { request, to } = sent;
    this.#noteRemoval(sent);
    this.#noteFreeze(sent);
    if (!request.type.startsWith("config-") && request.type !== "authors" && !isPublishing(request)) return;
    const status = to.status();
    if (status !== null && !to.isSlow()) this.servedBefore.set(sent, status.policy);
    if (status?.policy) this.#number(status.policy);
    if (!isPublishing(request) || request.dryRun) return;
    const tree = request.type === "config-publish" ? this.#learn(bytesOf(request)) : null;
    const own = this.all.filter((one) => one.sent.to === to && one.answer !== null && this.#isKept(one));
    const follows = new Set([...own.flatMap(withPast), ...this.#surelyBehind(status?.policy ?? null)]);
    const fenced = status?.bolts.flatMap(({ id, marks }) => (marks.includes("fenced") ? id : [])) ?? [];
    const isSigned = "sent" in request && request.sent !== undefined;
    const wasWarned = status?.ahead !== undefined;
    const highest = Math.max(status?.ahead?.version ?? 0, ...this.#numbered.keys());
    const unanswered = this.all.filter(({ answer }) => answer === null).length;
    const numbers = [status?.policy?.version ?? 0, highest + unanswered + 1] as const;
    this.all.push({ sent, tree, answer: null, isSigned, genesis: to.genesis(), follows, fenced, wasWarned, numbers });
  }

  onAnswer(sent: SentRequest, answer: AdminAnswer): void {
    this.#noteFreeze(sent);
    const one = this.all.findLast((other) => other.sent === sent);
    if (one === undefined || outcomeOf(sent) === "uncertain") return;
    if (answer.type !== "published" || !answer.isNew) return void this.all.splice(this.all.indexOf(one), 1);
    // A bolt adds the lists of authors who have turned signing off, which changes the digest and nothing else.
    const content = this.contentOf(one.tree);
    if (content !== null && !this.#contents.has(answer.tree)) this.#contents.set(answer.tree, content);
    one.tree = answer.tree;
    one.answer = answer;
    this.#number(answer);
  }

  #noteFreeze(sent: SentRequest): void {
    const status = sent.request.type === "freeze" ? sent.to.status() : null;
    if (status === null) return;
    const { policy, rollout } = status;
    if (policy !== null) this.#number(policy);
    this.#frozen.set(sent, [...(this.#frozen.get(sent) ?? []), rollout ? rollout.base : (policy?.tree ?? null)]);
  }

  /** The digests that an order to freeze may have named; null for none, and undefined for an unknown one. */
  frozenBy(sent: SentRequest): (string | null | undefined)[] {
    return (this.#frozen.get(sent) ?? [undefined]).flatMap((one): (string | null | undefined)[] => {
      if (typeof one !== "number") return [one];
      return this.contentsNumbered(one).includes(undefined) ? [undefined] : [...this.treesNumbered(one)];
    });
  }

  mayBeFrozen(tree: string): boolean {
    return [...this.#frozen.keys()].some((sent) =>
      this.frozenBy(sent).some((one) => one === undefined || one === tree),
    );
  }

  /** Null when the operator cannot know it. */
  contentOf(tree: string | null): Policy | null {
    return this.#contents.get(tree ?? "") ?? null;
  }

  treesNumbered(version: number): ReadonlySet<string> {
    return this.#numbered.get(version) ?? new Set();
  }

  /** What a version of this number may contain; undefined stands for what the operator cannot know. */
  contentsNumbered(version: number): (Policy | undefined)[] {
    const contents = Array.from(this.treesNumbered(version), (tree) => this.contentOf(tree) ?? undefined);
    const mayBeOther = this.all.some(
      ({ answer, tree, numbers: [above, most] }) =>
        answer === null && above < version && version <= most && !this.treesNumbered(version).has(tree ?? ""),
    );
    return contents.length === 0 || mayBeOther ? [...contents, undefined] : contents;
  }

  /** Whether a served version has a plan, and may have been published without `--now`. */
  mayBeStaged(served: ServedPolicy): boolean {
    const content = this.contentOf(served.tree);
    const isImmediate = ({ sent: { request } }: Publication): boolean =>
      request.type === "rollout-abort" || ("staging" in request && request.staging === "now");
    const behind = this.behind(served);
    return (content === null || content.plan !== undefined) && (behind.length === 0 || !behind.every(isImmediate));
  }

  /**
   * The version of a bolt's answer to a machine: the one that it serves, or perhaps the base of a rollout or a frozen
   * one. Null if it serves none, or no answer or status has named that other one.
   */
  givenBy(server: SimProcess, reply: Served): ServedPolicy | null {
    const served = server.outline()?.policy ?? null;
    const isMeant = ({ row, version }: ServedPolicy): boolean =>
      (reply.type === "same" || reply.version === version) && (row === null || reply.mark?.includes(row) !== false);
    const isFrozen = reply.pauses?.pauses.some(({ kind }) => kind === "freeze") === true;
    if (served === null || isMeant(served)) return served;
    const rollout = server.status()?.rollout;
    if (rollout === undefined && !isFrozen) return served;
    const bases = [...this.#seen.values()].filter(
      (one) => (one.version === rollout?.base || (isFrozen && this.mayBeFrozen(one.tree))) && isMeant(one),
    );
    // Without a stamp, an answer does not tell two versions of one number apart.
    const isUnclear = reply.type === "policy" && reply.mark === undefined && bases.length > 1;
    return isUnclear ? null : (bases.at(-1) ?? null);
  }

  /** What the base of a bolt's rollout may contain, with null for none or an unknown one. Null where it shows no rollout. */
  basesAt(server: SimProcess): (Policy | null)[] | null {
    const base = server.status()?.rollout?.base;
    if (base === undefined) return null;
    return base === null ? [null] : this.contentsNumbered(base).map((one) => one ?? null);
  }

  /** Whether the bolt says that it lacks its rollout's base, and some version of that number is at none of the `peers`. */
  isBaseLost(server: SimProcess, peers: readonly SimProcess[]): boolean {
    const { base = null, lacksBase = false } = server.status()?.rollout ?? {};
    const isHeld = (digest: string): boolean => peers.some((one) => one.holdsPolicy(digest));
    return lacksBase && base !== null && ![...this.treesNumbered(base)].every(isHeld);
  }

  /**
   * What machines may have in the end while a bolt shows a rollout: its base, then the candidate, and the candidates
   * lost versions and rivals that the base has not replaced. Null where the bolt shows none.
   */
  keptAt(server: SimProcess): (Policy | null)[] | null {
    const { policy: served, rollout } = server.status() ?? {};
    if (!served || rollout === undefined) return null;
    const bases = [...this.#seen.values()].filter(({ version }) => version === rollout.base);
    // A bolt cannot tell that a version which it lacks is older than the base, so a machine keeps that until its turn.
    const isLost = ({ sent }: Publication): boolean =>
      this.#scene.history.hasForgotten(sent.to, sent.answeredUs ?? sent.sentUs);
    const isOpen = (one: Publication): boolean =>
      bases.length === 0
        ? one.answer === null || one.answer.rollout !== undefined || isLost(one)
        : bases.some((base) => !this.replace(this.behind(base), [one]));
    const listOf = (one: Policy | null): string => String(one?.signing?.lists.at(-1)?.bytes);
    // Machines that have seen the candidate's list of authors would refuse a base under another, so none gets that.
    const given = this.basesAt(server)?.map((one) =>
      listOf(one) === listOf(this.contentOf(served.tree)) ? one : null,
    );
    return [...(given ?? []), ...[served, ...this.all.filter(isOpen)].map(({ tree }) => this.contentOf(tree))];
  }

  /** Whether each version number stands for one version that an answer has told of. */
  areAllKnown(): boolean {
    const { history, judges } = this.#scene;
    const isKnown = ({ answer, sent }: Publication): boolean =>
      answer !== null && !history.hasRewoundSince(sent.sentUs, [sent.to]);
    return judges("P2 all versions are known", this.all.every(isKnown) && !history.requests.some(isTakeover));
  }

  /** Whether each publication follows the one before it, and has the next number. */
  areInOneLine(): boolean {
    return this.all.every(({ follows, answer }, at) => follows.size >= at && (answer?.version ?? at + 1) === at + 1);
  }

  /** Whether an author has ever sent a policy. */
  hasAuthors(): boolean {
    return this.all.some(({ isSigned }) => isSigned);
  }

  /**
   * The publications that a served version may be. There are several when its row is in no answer: an answer may be
   * lost, and bolts publish the same bytes again when they found a spanner or settle a takeover.
   */
  behind(served: ServedPolicy): readonly Publication[] {
    const { row, tree } = served;
    const named = row === null ? undefined : this.all.find(({ answer }) => answer?.row === row);
    if (named !== undefined) return [named];
    this.#number(served);
    const alike = this.all.filter((one) => one.tree === tree);
    const isUnknown = alike.length === 0;
    if (isUnknown && !this.hasAuthors()) return [];
    const open = this.all.filter((one) => one.answer === null && (isUnknown ? !one.isSigned : one.tree === null));
    const numbered = alike.filter(({ answer }) => answer === null || answer.version === served.version);
    return [...(row === null && numbered.length > 0 ? numbered : alike), ...open];
  }

  /** Whether each of `later` replaces each of `earlier`. */
  replace(later: readonly Publication[], earlier: readonly Publication[]): boolean {
    const replacesAll = (one: Publication): boolean =>
      earlier.every((other) => one.follows.has(other) || this.#isFencedOut(other, one));
    return later.length > 0 && earlier.length > 0 && later.every(replacesAll);
  }

  /** Whether an operator has ordered that this publication need not stay: by a cut, or by a reset of the authors. */
  mayBeVoid(one: Publication): boolean {
    const isLaterReset = (other: SentRequest): boolean =>
      other.request.type === "authors-reset" && other.sentUs >= one.sent.sentUs && outcomeOf(other) !== "refused";
    return this.mayBeCut(one) || this.#scene.history.requests.some(isLaterReset);
  }

  /** Whether the removal of a bolt may have taken this publication out of the history. */
  mayBeCut(one: Publication): boolean {
    return this.#removals.some(({ sent, mayUndo }) => outcomeOf(sent) !== "refused" && mayUndo(one));
  }

  /** Whether a removal may have taken this served version out of the history. */
  mayBeUndone(served: ServedPolicy): boolean {
    return this.behind(served).some((one) => this.mayBeCut(one));
  }

  /** Whether every order to publish had been answered some time ago, and all members serve one version. */
  isSettled(except?: SentRequest): boolean {
    const { loop, processes } = this.#scene.world;
    const isOver = ({ sent }: Publication): boolean =>
      sent === except || (sent.answeredUs ?? sent.sentUs) < loop.nowUs - spreadUs;
    if (!this.all.every(isOver) || !this.#scene.world.calm.holdsSince(loop.nowUs, "fleet")) return false;
    const outlines = processes.flatMap((server) => server.outline() ?? []).filter(({ phase }) => phase === "member");
    return new Set(outlines.map(({ policy }) => policy?.row ?? policy?.tree)).size <= 1;
  }

  /**
   * A removal undoes those versions of its bolt that the remover lacks. A cut that the operator chooses may undo any
   * version, also of bolts that the removed one has admitted.
   */
  #noteRemoval(sent: SentRequest): void {
    const { request, to } = sent;
    if ((request.type !== "remove" && request.type !== "remove-signed") || request.dryRun) return;
    const isChosen = request.type === "remove-signed" || request.cut !== null;
    const known = new Set(isChosen ? [] : this.#surelyBehind(to.status()?.policy ?? null));
    const mayUndo = (one: Publication): boolean =>
      isChosen || (!known.has(one) && [one.sent.to.id, one.sent.to.name].includes(request.bolt));
    this.#removals.push({ sent, mayUndo });
  }

  /** Whether `old` was written by a bolt that `fresh` found fenced, without knowing of `fresh` and before a return. */
  #isFencedOut(old: Publication, fresh: Publication): boolean {
    const { sent, answer } = old;
    // Signed versions are ordered by their releases, and bolts that have fenced each other by their rows.
    if (answer === null || fresh.isSigned || old.isSigned || !fresh.fenced.includes(sent.to.id)) return false;
    if (old.follows.has(fresh) || this.#mayBeFenced(fresh.sent.to)) return false;
    const answeredUs = sent.answeredUs ?? Infinity;
    // A bolt that knows of a version gives its own a higher number.
    if (answeredUs >= fresh.sent.sentUs && answer.version > (fresh.answer?.version ?? 0)) return false;
    return !this.#scene.history.requests.some(
      (other) => other.request.type === "return" && other.sentUs <= answeredUs && other.sentUs >= this.#fencedUs(fresh),
    );
  }

  /** A moment before the takeover that this publication knew of. */
  #fencedUs({ sent }: Publication): number {
    const { requests } = this.#scene.history;
    return requests.find((one) => isTakeover(one) && one.sentUs <= sent.sentUs)?.sentUs ?? 0;
  }

  #mayBeFenced(server: SimProcess): boolean {
    return this.#scene.history.requests.some((one) => {
      const { request, to } = one;
      if (!isTakeover(one) || to === server) return false;
      const bolt = request.type === "takeover" || request.type === "promote" ? request.bolt : null;
      return bolt === null ? server.config.peers?.standby === to.name : [server.id, server.name].includes(bolt);
    });
  }

  #surelyBehind(served: ServedPolicy | null): readonly Publication[] {
    const [first, ...others] = served === null ? [] : this.behind(served);
    if (first === undefined) return [];
    return withPast(first).filter((one) => others.every((other) => other === one || other.follows.has(one)));
  }

  #isKept({ sent }: Publication): boolean {
    return !this.#scene.history.hasRewoundSince(sent.sentUs, [sent.to]);
  }

  #learn(bytes: Uint8Array): string {
    const tree = policyDigest(bytes);
    const content = decodePolicy(bytes);
    if (!(content instanceof Malformed)) this.#contents.set(tree, content);
    return tree;
  }

  #number(served: ServedPolicy): void {
    const { version, tree } = served;
    this.#seen.set(keyOf(served), served);
    this.#numbered.set(version, new Set([...this.treesNumbered(version), tree]));
  }
}

/** Tells versions apart. Concurrent publishes share a number, and a standalone server has no rows. */
export function keyOf({ row, version, tree }: ServedPolicy): string {
  return row ?? `${version} ${tree}`;
}

type Publishing = Extract<AdminRequest, { type: "config-publish" | "config-rollback" | "rollout-abort" }>;

/** Whether a request asks for a new version. */
export function isPublishing(request: AdminRequest): request is Publishing {
  return request.type === "config-publish" || request.type === "config-rollback" || request.type === "rollout-abort";
}

/** The bytes that a publish makes live: `--staged` gives an unsigned policy without a plan the default one. */
export function bytesOf({ policy, staging }: Extract<Publishing, { type: "config-publish" }>): Uint8Array {
  const content = staging === "staged" ? decodePolicy(policy) : null;
  if (content === null || content instanceof Malformed || content.signing || content.plan) return policy;
  return encodePolicy({ ...content, plan: defaultPlan });
}

function withPast(one: Publication): Publication[] {
  return [one, ...one.follows];
}

function isTakeover(sent: SentRequest): boolean {
  return (sent.request.type === "takeover" || sent.request.type === "promote") && outcomeOf(sent) !== "refused";
}

/** Names publications in the text of a violation. */
export function described(publications: readonly Publication[]): string {
  const [first] = publications;
  if (first === undefined) return "nothing";
  const { sent, answer } = first;
  const what = answer === null ? "a version" : `version ${answer.version}`;
  return `${what} (ordered at ${sent.to.name} at ${sent.sentUs / 1e6}s)`;
}
