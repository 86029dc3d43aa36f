/**
 * The policy room: publishes policies, and holds and serves the live one (test/rules/POLICY.md). A POLICY row of the
 * roster names a version by the digest of its bytes, which the code calls `tree`. The rows alone decide which version
 * is live; a bolt that lacks the bytes fetches them from other bolts (fetch.ts), stores them, and then serves them.
 *
 * A version that names source files is served once those are on this disk too, or no bolt could supply them. With
 * signed policies, authors.ts has the last word on which version is served.
 *
 * This file routes requests and outcomes to the other files of the room. After each change, `#update` works out what to
 * serve, fetch and delete.
 */
import type { DryRunQuestion } from "../../../fleet-model/dry-run.ts";
import type { BaseLack } from "../../../fleet-model/rollout.ts";
import { Bug, required } from "../../../kernel/assert.ts";
import { Malformed } from "../../../kernel/bytes.ts";
import { clonePlain } from "../../../kernel/collections.ts";
import type { EnvoyId } from "../../../kernel/id.ts";
import { sooner, type Deadline } from "../../../kernel/time.ts";
import { unpacked } from "../../../kernel/packed.ts";
import { LivePolicy } from "../../../policy/live.ts";
import { policyLimits } from "../../../policy/policy.ts";
import type { LoadPage, SavedState, Write } from "../../../protocol/durable.ts";
import type { PeerRequest } from "../../../protocol/peer.ts";
import type { SignedRow } from "../../../roster/row.ts";
import type { CallId, World } from "../../context.ts";
import type { PolicyWorld } from "../world.ts";
import type { Room, Handlers, OutcomeHandlers } from "../../room.ts";
import { failedWrite } from "../../storage.ts";
import { followRollout, onBaseLoaded } from "./base.ts";
import { baseLackOf } from "./base-lack.ts";
import { readsFirst } from "./large.ts";
import { takeCensusPage } from "./census.ts";
import { compare, onChangesFound, onComparedFile, onComparedLoaded } from "./compare.ts";
import { answerCrates, answerExplanation } from "./explain.ts";
import { givePublished, onVersionLoaded } from "./dry-run-catalog.ts";
import * as jobs from "./dry-run-jobs.ts";
import {
  publishFirst,
  noteReplaced,
  onCopiedPolicy,
  onPage,
  fetchMissing,
  saveServedPolicy,
  storeFetched,
} from "./fetch.ts";
import { saveIndex } from "./file-index.ts";
import { PolicyCache } from "./policy-cache.ts";
import { takeReader } from "./left-behind.ts";
import { acceptedOf, historyOf, keptPolicies, newestServable, treesToHold, type PolicyVersion } from "./history.ts";
import { keepOf } from "../../../protocol/kept-versions.ts";
import {
  abortRollout,
  beginPublish,
  refuse,
  onChecking,
  onComputed,
  onImported,
  onRollbackLoaded,
  onPublishFailed,
  onPublished,
  publish,
  rollBack,
  savedHistory,
} from "./publish.ts";
import { keptHistory, savedPast } from "./past-versions.ts";
import * as refusals from "./refusals.ts";
import {
  publishingLimits,
  type FileContinuation,
  type KeptRead,
  type PolicyRoom,
  type PolicyState,
  type PolicyContext,
  type PolicyContinuations,
  type ReadContinuation,
} from "./state.ts";
import { askAhead, awaitLinks, fetchFiles, onFilePart, onPartWritten, resumeFetches } from "./fetch-files.ts";
import { beginRound, initialFiles, isAwaitingFiles, keepFiles, missingFiles } from "./kept-files.ts";
import { givePart, giveToAgent, onPartRead } from "./serve-files.ts";
import type { FileOutcome, FilePartRequest } from "../../../protocol/files.ts";
import type { Hostname } from "../../../pattern/hostname.ts";
import type { VersionReport } from "../../../protocol/policy.ts";
import type { StatusReport } from "../../../protocol/status.ts";
import { barringConflict, wantedTrees } from "./rivals.ts";
import { answerHistory, fetchingOf, historyAnswer, keptReports, withVersionTrouble } from "./versions.ts";
import { limitOf } from "../../../protocol/tiny-limits.ts";
import { followAuthors, initialAuthors, mayServe, resetAuthors, answerAuthors } from "./authors.ts";
import { exportVersion, notePull, onExportLoaded } from "./export.ts";
import { checkFiles, onVerified } from "./check-files.ts";
import { noteForgotten, noteForgottenSince, savedBase, saveRestoredBase } from "./stacks-base.ts";
import { passedRollback, servedVersions, serveLive, withdrawnNumbers } from "./rollbacks.ts";
import { splitComment } from "../../../protocol/version-comment.ts";
import { followFreezes, frozenVersion, onFrozenLoaded, savedFrozen } from "./frozen.ts";
import type { FrozenLack } from "../../../protocol/pauses.ts";
import type { PolicyEvent } from "../events.ts";
import type { Appended } from "../../spanner/events.ts";
import { archived, archiveUnused, onArchived, onLoadedForArchive, savedArchive } from "./archive.ts";
import type { AwaitedBy, SelfCheck } from "../../self-check.ts";
import { checkPolicy } from "./self-check.ts";
import { followConflict, onSideLoaded, onSidesCompared, rivalsReport } from "./conflict.ts";
import type { RivalsReport } from "../../../protocol/rivals.ts";

type Outcomes = OutcomeHandlers<PolicyContinuations>;

export class PolicyPublishing implements Room<PolicyContinuations, PolicyState> {
  readonly #room: PolicyRoom;

  constructor(state: PolicyState) {
    this.#room = {
      cache: new PolicyCache(),
      ...state,
      held: new Map(state.held),
      unservable: new Map(state.unservable),
      publishing: new Map(clonePlain(state.publishing)),
      censuses: new Map(clonePlain(state.censuses)),
      readers: new Map(clonePlain(state.readers)),
      computing: new Map(clonePlain(state.computing)),
      withdrawnChecks: new Map(clonePlain(state.withdrawnChecks)),
      dryRuns: clonePlain(state.dryRuns),
      fetch: clonePlain(state.fetch),
      storing: new Set(state.storing),
      unavailable: new Set(state.unavailable),
      missing: new Set(state.missing),
      files: clonePlain(state.files),
      archive: { ...state.archive },
      frozen: clonePlain(state.frozen),
      authors: clonePlain(state.authors),
    };
  }

  /** The state at a start. */
  static initial(
    { policies, settings }: Pick<SavedState, "policies" | "settings">,
    files: readonly string[],
  ): PolicyState {
    return {
      held: new Map(policies.map(({ digest, bytes }) => [digest, bytes.length])),
      standaloneHistory: savedHistory(settings),
      pastVersions: savedPast(settings),
      firstPublishedAlone: null,
      isWritingUnasked: false,
      publishing: new Map(),
      censuses: new Map(),
      readers: new Map(),
      computing: new Map(),
      withdrawnChecks: new Map(),
      dryRuns: { orders: new Map(), jobs: new Map(), loads: 0 },
      fetch: null,
      fetches: 0,
      broken: null,
      storing: new Set(),
      loading: null,
      isLoadingBase: false,
      undoneRollout: null,
      frozen: savedFrozen(settings),
      sides: null,
      retryAt: null,
      failures: 0,
      unavailable: new Set(),
      missing: new Set(),
      ...initialAuthors({ policies, settings }),
      base: savedBase({ policies, settings }),
      files: initialFiles({ policies, settings }, files),
      archive: savedArchive(settings),
    };
  }

  handlers(ctx: PolicyContext): Handlers<PolicyContinuations, PolicyEvent> {
    const room = this.#room;
    const update = (): void => this.#update(ctx);
    return {
      ...this.#diskHandlers(ctx),
      ...this.#replyHandlers(ctx),
      start: () => {
        saveRestoredBase(room, ctx);
        awaitLinks(room.files, ctx.world);
        update();
      },
      due: () => this.#onDue(ctx),
      computed: {
        read: ({ bytes, next }) => this.#onRead(bytes, next, ctx),
        prepared: ({ call, bytes }) => onComputed(room, call, { bytes }, ctx),
        reported: ({ call, reported }) => onComputed(room, call, { reported }, ctx),
        returning: (result) => onChecking(room, result.call, result, ctx),
        sides: (compared) => onSidesCompared(room, compared),
        changes: ({ comparison, found }) => onChangesFound(room, unpacked(found), comparison, ctx),
      },
      admin: {
        "config-publish": ({ type: _type, policy: bytes, ...options }, call) =>
          beginPublish(room, call, { ...options, bytes }, ctx),
        "config-export": ({ version }, call) => exportVersion(room, call, version, ctx),
        "config-pull": (request, call) => notePull(room, call, request, ctx),
        authors: (_, call) => answerAuthors(room.authors, call, ctx),
        "authors-reset": (request, call) => resetAuthors(room, call, request, ctx),
        "config-rollback": (request, call) => rollBack(room, call, request, ctx),
        "rollout-abort": (request, call) => abortRollout(room, call, request, ctx),
        "config-history": ({ cursor }, call) => answerHistory(room, call, cursor, ctx),
        "config-diff": (request, call) => compare(room, call, request, ctx),
        "config-crates": ({ hostnames }, call) => answerCrates(room, call, hostnames, ctx),
        "config-explain": ({ machine }, call) => answerExplanation(room, call, machine, ctx),
      },
      strangerRefusal: refusals.notKept,
      member: {
        "policy-page": (request, call, bolt) => {
          ctx.emit({ type: "part-asked", bolt, digest: request.tree, from: request.from });
          this.#givePage(call, request, ctx);
        },
        "file-part": ({ digest, from }, call, bolt) => {
          ctx.emit({ type: "part-asked", bolt, digest, from });
          givePart(room.files, { call, digest, isAgent: false }, from, ctx);
        },
        "check-files": ({ digests }, call) => checkFiles(room.files, { call, digests }, ctx),
        "dry-run": (page, call, from) => jobs.takePage(room.dryRuns, call, from, page, ctx),
      },
      events: {
        merged: ({ rows }) => {
          if (rows.length === 0) return;
          noteForgotten(room, rows, ctx);
          room.retryAt = null;
          room.failures = 0;
          update();
        },
        "primary-away": () => {
          if (room.retryAt === null) return;
          room.retryAt = null;
          update();
        },
        linked: () => (resumeFetches(room.files, ctx.world) ? update() : undefined),
        phase: update,
        policy: update,
        acted: ({ refusal }) => (refusal === null ? update() : undefined),
        appended: (event) => {
          if (event.kind === "policy") this.#onPublished(event, ctx);
          else if (event.kind === "rollout" && event.outcome.ok) update();
        },
      },
    };
  }

  #diskHandlers(ctx: PolicyContext): Outcomes["load"] & Outcomes["store"] & Outcomes["file"] {
    const room = this.#room;
    const read = (tree: string, page: LoadPage, next: ReadContinuation): void => {
      const { bytes } = policyPage(page);
      if (!readsFirst(room, tree, bytes, next, ctx)) this.#onRead(bytes, next, ctx);
    };
    const readKept = (next: KeptRead, page: LoadPage): void => {
      const { bytes } = policyPage(page);
      if (bytes !== null || archived(room, next.tree) === undefined) this.#onKeptRead(bytes, next, ctx);
      else ctx.file({ type: "read-whole", digest: next.tree }, { type: "file", step: "from-archive", next });
    };
    return {
      loaded: {
        "copied-policy": ({ number }, page) => {
          onCopiedPolicy(room, page, number, ctx);
          this.#update(ctx);
        },
        serve: (next, page) => read(next.version.tree, page, next),
        base: (next, page) => read(next.tree, page, next),
        frozen: (next, page) => read(next.tree, page, next),
        sides: (loading, page) => onSideLoaded(room, policyPage(page).bytes, loading, ctx),
        page: ({ call }, page) => {
          const { bytes, length } = policyPage(page);
          ctx.respond(call, { type: "policy-page", bytes, length });
        },
        rollback: readKept,
        withdrawn: ({ call }, page) => onChecking(room, call, page, ctx),
        export: readKept,
        compare: readKept,
        archive: ({ tree }, page) => onLoadedForArchive(room, tree, policyPage(page).bytes, ctx),
        "dry-run-version": (next, page) => read(next.of.tree, page, next),
      },
      stored: {
        pulled: ({ call, base, answer }) => {
          room.base = base;
          noteForgottenSince(room, base, ctx);
          ctx.respond(call, answer);
        },
        "authors-reset": ({ call, held }) => {
          room.authors.held = held;
          this.#update(ctx);
          answerAuthors(room.authors, call, ctx);
        },
        fetched: ({ tree, length }) => {
          room.storing.delete(tree);
          room.held.set(tree, length);
          this.#update(ctx);
        },
        standalone: ({ call, version, past }) => {
          room.standaloneHistory = [...room.standaloneHistory, version].slice(-keepOf(ctx.world.config));
          room.pastVersions = [...room.pastVersions, ...past];
          room.firstPublishedAlone ??= version.version;
          onPublished(room, call, { ...version, ...splitComment(version.comment) }, ctx);
          this.#update(ctx);
        },
      },
      notStored: {
        pulled: ({ call }, why) => refuse(call, failedWrite(why), ctx),
        "authors-reset": ({ call }, why) => refuse(call, failedWrite(why), ctx),
        fetched: ({ tree }) => void room.storing.delete(tree),
        standalone: ({ call }, why) => onPublishFailed(room, call, failedWrite(why), ctx),
      },
      fileDone: { file: (continuation, outcome) => this.#onFileDone(outcome, continuation, ctx) },
    };
  }

  #replyHandlers(ctx: PolicyContext): Outcomes["call"] & Outcomes["gather"] {
    const room = this.#room;
    return {
      replied: {
        withdrawn: ({ call }, outcome) => onChecking(room, call, outcome.ok ? outcome.reply : null, ctx),
        "file-part": (asked, outcome) => this.#fetchOn(onFilePart(room.files, asked, outcome, ctx), ctx),
        "dry-run-page": ({ call }, outcome) => jobs.onPageReply(room.dryRuns, call, outcome, ctx),
        "dry-run-push": ({ job }, outcome) => jobs.onJobPushed(room.dryRuns, job, outcome.ok, ctx),
        fetch: (asked, outcome) => {
          onPage(room, outcome, asked, ctx);
          this.#update(ctx);
        },
      },
      followUp: {
        census: (_, call, reply, page) => takeCensusPage(room, call, reply, page, ctx),
        readers: ({ from }, call, reply) => takeReader(room, call, from, reply, ctx),
      },
      gathered: {
        census: (_, call) => {
          const request = required(room.censuses.get(call), "machines were counted for no publish");
          room.censuses.delete(call);
          publish(room, call, request, ctx);
        },
        readers: (_, call) => {
          const readers = required(room.readers.get(call), "readers were asked for no publish");
          room.readers.delete(call);
          const { request, takers } = readers;
          publish(room, call, { ...request, ...(takers && { takers }) }, ctx, readers);
        },
      },
    };
  }

  /** Goes on with the bytes of a policy. A large one is in the cache by now. */
  #onRead(bytes: Uint8Array | null, next: ReadContinuation, ctx: PolicyContext): void {
    if (next.type === "serve") this.#onServedLoaded(bytes, next.version, ctx);
    else if (next.type === "base") onBaseLoaded(this.#room, bytes, next.tree, ctx);
    else if (next.type === "dry-run-version") onVersionLoaded(this.#room, bytes, next, ctx);
    else if (next.type === "frozen") {
      onFrozenLoaded(this.#room, bytes, next.tree);
      this.#update(ctx);
    } else storeFetched(this.#room, next.tree, required(bytes, "a fetched policy has no bytes"), ctx);
  }

  #onKeptRead(bytes: Uint8Array | null, next: KeptRead, ctx: PolicyContext): void {
    if (next.type === "rollback") onRollbackLoaded(this.#room, bytes, next, ctx);
    else if (next.type === "export") onExportLoaded(bytes, next, ctx);
    else onComparedLoaded(this.#room, bytes, next.comparison, ctx);
  }

  /** A policy that the disk has lost or damaged leaves the archive. */
  #onArchiveRead(outcome: FileOutcome, next: KeptRead, ctx: PolicyContext): void {
    const { call } = next.type === "compare" ? next.comparison : next;
    if (outcome.type === "failed") return refuse(call, refusals.archiveUnreadable(outcome.why), ctx);
    if (outcome.type === "done") return this.#onKeptRead(outcome.bytes ?? null, next, ctx);
    this.#room.files.held.delete(next.tree);
    this.#onKeptRead(null, next, ctx);
    this.#update(ctx);
  }

  /** Called with rows from other bolts, before their write is requested. */
  beforeRows(rows: readonly SignedRow[], ctx: PolicyContext): void {
    noteForgotten(this.#room, rows, ctx);
  }

  /** Answers an agent that asks for a catalog to try in a dry run, or that reports the result of one. */
  onDryRun(call: CallId, envoy: EnvoyId, question: DryRunQuestion, ctx: PolicyContext): void {
    if (question.type === "published") givePublished(this.#room, call, envoy, question, ctx);
    else jobs.onJobQuestion(this.#room.dryRuns, call, envoy, question, ctx);
  }

  /** Gives a peer one page of a policy's bytes: from memory if it is the served policy, and else from disk. */
  #givePage(call: CallId, request: Extract<PeerRequest, { type: "policy-page" }>, ctx: PolicyContext): void {
    const { policy } = ctx.world;
    if (policy?.digest === request.tree) {
      const bytes = policy.bytes();
      const page = bytes.slice(
        request.from,
        request.from + limitOf(ctx.world.config, "policy-page", publishingLimits.pageBytes),
      );
      return ctx.respond(call, { type: "policy-page", bytes: page, length: bytes.length });
    }
    if (!this.#room.held.has(request.tree)) {
      return ctx.respond(call, { type: "policy-page", bytes: null, length: 0 });
    }
    const { tree: digest, from: first } = request;
    ctx.load(
      {
        type: "policy",
        digest,
        from: first,
        limit: limitOf(ctx.world.config, "policy-page", publishingLimits.pageBytes),
      },
      { type: "page", call },
    );
  }

  /** `hostname` is the agent's name in the fleet; null for an agent that is not in it. */
  onAgentFile(call: CallId, hostname: Hostname | null, request: FilePartRequest, ctx: PolicyContext): void {
    giveToAgent(this.#room, call, hostname, request, ctx);
  }

  #onFileDone(outcome: FileOutcome, continuation: FileContinuation, ctx: PolicyContext): void {
    const { files } = this.#room;
    if (continuation.step === "compared") return onChecking(this.#room, continuation.call, outcome, ctx);
    if (continuation.step === "verified")
      return onVerified(files, continuation, outcome, ctx) ? this.#update(ctx) : undefined;
    if (continuation.step === "diffed") return onComparedFile(this.#room, outcome, continuation.comparison, ctx);
    if (continuation.step === "from-archive") return this.#onArchiveRead(outcome, continuation.next, ctx);
    if (continuation.step === "archived") {
      onArchived(this.#room, continuation.tree, outcome, ctx);
      return this.#update(ctx);
    }
    if (continuation.step === "imported") onImported(this.#room, continuation.call, outcome, ctx);
    if (continuation.step === "written") return this.#fetchOn(onPartWritten(files, continuation, outcome, ctx), ctx);
    if (continuation.step === "read") onPartRead(files, outcome, continuation, ctx);
    // A part that was read changes nothing about what can be served.
    if (continuation.step !== "read" || outcome.type !== "done") this.#update(ctx);
  }

  /** Most parts of a large file only make room for the next, which needs no whole update. */
  #fetchOn(isRoutine: boolean, ctx: PolicyContext): void {
    if (!isRoutine || askAhead(this.#room.files, ctx) !== null) this.#update(ctx);
  }

  /**
   * The membership room has written a POLICY row, or failed to. `call` is null for the first row, which a
   * bolt writes by itself (`publishFirst`).
   */
  #onPublished({ call, outcome }: Appended, ctx: PolicyContext): void {
    if (call === null) {
      this.#room.isWritingUnasked = false;
      // It is retried at the next event; at once it would only fail again.
      if (!outcome.ok) return;
    } else if (outcome.ok) {
      const { id, body } = outcome.value.message;
      onPublished(this.#room, call, { row: id, version: body.kind === "policy" ? body.version : 0 }, ctx);
    } else onPublishFailed(this.#room, call, outcome.refusal, ctx);
    this.#update(ctx);
  }

  #onDue(ctx: PolicyContext): void {
    jobs.onJobsDue(this.#room.dryRuns, ctx);
    if (this.#room.files.retryAt !== null) beginRound(this.#room.files);
    this.#room.retryAt = null;
    this.#update(ctx);
  }

  deadline(): Deadline | undefined {
    const { retryAt, files } = this.#room;
    const round = files.retryAt === null ? undefined : { at: files.retryAt, why: "fetch files" };
    const retry = retryAt === null ? undefined : { at: retryAt, why: "fetch a policy" };
    return sooner(sooner(retry, round), jobs.jobsDeadline(this.#room.dryRuns));
  }

  /** Adds to a status what this room has to say. */
  complete(status: StatusReport, world: PolicyWorld): StatusReport {
    const fetching = fetchingOf(this.#room, world);
    return withVersionTrouble(fetching === null ? status : { ...status, fetching }, this.#room, world);
  }

  conflict(world: PolicyWorld): RivalsReport | null {
    return barringConflict(this.#room, world) && rivalsReport(this.#room, world);
  }

  isFetchingFiles(world: World): boolean {
    return fetchingOf(this.#room, world) !== null;
  }

  versions(world: PolicyWorld): readonly VersionReport[] {
    return historyAnswer(this.#room, world).versions;
  }

  kept(world: PolicyWorld): readonly VersionReport[] {
    return keptReports(this.#room, world);
  }

  recent(world: World): readonly PolicyVersion[] {
    return servedVersions(this.#room, world).slice(-keptPolicies);
  }

  withdrawn(world: World): readonly number[] {
    return withdrawnNumbers(this.#room, world);
  }

  history(world: World): readonly PolicyVersion[] {
    return historyOf(world, this.#room.standaloneHistory);
  }

  lacksFile(tree: string): boolean {
    return missingFiles(this.#room.files, tree).length > 0;
  }

  baseLack(world: PolicyWorld): BaseLack | null {
    return baseLackOf(this.#room, world.rollout?.staged.base ?? null, world);
  }

  frozenVersion(tree: string, world: PolicyWorld): LivePolicy | FrozenLack {
    return frozenVersion(this.#room, tree, world);
  }

  firstPublishedAlone(): number | null {
    return this.#room.firstPublishedAlone;
  }

  isLoading(): boolean {
    return this.#room.loading !== null;
  }

  isBarred(tree: string): boolean {
    const { held, unservable, authors } = this.#room;
    return held.has(tree) && !unservable.has(tree) && !mayServe(authors, tree);
  }

  selfCheck(awaited: AwaitedBy<PolicyContinuations>): SelfCheck<PolicyState> {
    return checkPolicy(this.#room, awaited);
  }

  image(): PolicyState {
    const { cache: _cache, ...state } = this.#room;
    return clonePlain(state);
  }

  /**
   * Runs after any change. Finds `best`, the newest version whose bytes are here and may be served, and serves it. Also
   * deletes the policies and files that are too old, and fetches those that are missing.
   */
  #update(ctx: PolicyContext): void {
    const room = this.#room;
    const accepted = acceptedOf(ctx.world, historyOf(ctx.world, room.standaloneHistory));
    if (room.authors.versions.size > 0)
      followAuthors(
        room.authors,
        accepted.filter(({ tree }) => room.held.has(tree)),
        ctx,
      );
    // The base has to be known before anything is deleted. The event that tells it causes the next update.
    if (followRollout(room, ctx)) return;
    const isServable = (tree: string): boolean =>
      room.held.has(tree) && !room.unservable.has(tree) && mayServe(room.authors, tree);
    const best = newestServable(accepted, isServable);
    followFreezes(room, ctx);
    followConflict(room, ctx);
    saveServedPolicy(room, ctx);
    const history = keptHistory(room, ctx.world);
    this.#deleteUnused(accepted, history, best, ctx);
    keepFiles(room, history, ctx);
    fetchFiles(room.files, accepted, ctx);
    const isReady = (tree: string): boolean => isServable(tree) && !isAwaitingFiles(room.files, tree);
    this.#serveNewest(
      best === undefined || isReady(best.tree) ? best : passedRollback(accepted, isReady, ctx.world),
      ctx,
    );
    fetchMissing(room, accepted, ctx);
    publishFirst(room, ctx);
    saveIndex(room, ctx);
  }

  /** Serves this version after loading its bytes. */
  #serveNewest(best: PolicyVersion | undefined, ctx: PolicyContext): void {
    const { policy } = ctx.world;
    if (best === undefined || this.#room.loading !== null || isServed(best, ctx.world)) return;
    if (policy?.digest === best.tree) {
      const live = new LivePolicy(policy.policy, best.version, best.tree, best.row, policy.bytes());
      return serveLive(this.#room, live, ctx);
    }
    this.#room.loading = best.tree;
    const query = { type: "policy", digest: best.tree, from: 0, limit: policyLimits.bytes } as const;
    ctx.load(query, { type: "serve", version: best });
  }

  /** Serves a version whose bytes were loaded. An invalid one is marked and logged, and the next best is tried. */
  #onServedLoaded(bytes: Uint8Array | null, version: PolicyVersion, ctx: PolicyContext): void {
    const room = this.#room;
    room.loading = null;
    const policy = bytes === null ? new Malformed("it is not on disk any more") : room.cache.read(version.tree, bytes);
    if (bytes === null) room.held.delete(version.tree);
    if (policy instanceof Malformed) {
      room.unservable.set(version.tree, policy.message);
      const served = ctx.world.policy === null ? "nothing" : `version ${ctx.world.policy.version}`;
      const says = `${policy.message}; ${served} is served until it is mended in stacks/ and published anew`;
      ctx.note({ what: "policy-refused", detail: `version ${version.version}: ${says}` });
      return this.#update(ctx);
    }
    if (!mayServe(room.authors, version.tree)) return this.#update(ctx);
    noteReplaced(version, ctx);
    ctx.note({ what: "policy-live", detail: `version ${version.version}` });
    serveLive(room, new LivePolicy(policy, version.version, version.tree, version.row, bytes), ctx);
  }

  /** Archives or deletes the policies that are too old for the database; none while the history is empty. */
  #deleteUnused(
    accepted: readonly PolicyVersion[],
    history: readonly PolicyVersion[],
    best: PolicyVersion | undefined,
    ctx: PolicyContext,
  ): void {
    const room = this.#room;
    if (accepted.length === 0 || ctx.world.storeFailed !== null) return;
    const kept = new Set([
      ...wantedTrees(room, accepted, ctx.world),
      ...treesToHold(history),
      best?.tree,
      ctx.world.policy?.digest,
      room.loading,
    ]);
    for (const { tree } of room.publishing.values()) kept.add(tree);
    const unused = [...room.held.keys()].filter((tree) => !kept.has(tree));
    const dropped = archiveUnused(room, unused, history, ctx);
    if (dropped.length === 0) return;
    for (const tree of dropped) {
      room.held.delete(tree);
      room.unservable.delete(tree);
      room.authors.versions.delete(tree);
    }
    const writes = dropped.map((digest): Write => ({ type: "policy", digest, bytes: null }));
    ctx.store(writes, [], null);
  }
}

function isServed(best: PolicyVersion, { policy }: PolicyWorld): boolean {
  return policy?.digest === best.tree && policy.row === best.row && policy.version === best.version;
}

function policyPage(page: LoadPage): Extract<LoadPage, { type: "policy" }> {
  if (page.type !== "policy") throw new Bug("another page was loaded than a policy");
  return page;
}
