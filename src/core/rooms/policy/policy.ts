/**
 * The policy room: publishes policies, and holds and serves the live one. The rows alone decide which one is live; its
 * bytes are fetched by their digest, stored, and then served (docs/rules/POLICY.md).
 *
 *   a POLICY row counts --bytes held--> loading --valid--> served (the fact `policy`)
 *                        \-- not held --> fetch.ts --on disk--^
 *
 * A version that names files is served once they are here too, or were asked for in vain (docs/rules/FILES.md).
 */
import type { DryRunQuestion } from "../../fleet-model/dry-run.ts";
import { Bug, assertNever } from "../../kernel/assert.ts";
import { Malformed } from "../../kernel/bytes.ts";
import { clonePlain } from "../../kernel/collections.ts";
import type { EnvoyId } from "../../kernel/id.ts";
import type { Deadline, Micros } from "../../kernel/time.ts";
import { sooner } from "../../kernel/time.ts";
import { LivePolicy } from "../../policy/live.ts";
import { policyLimits } from "../../policy/policy.ts";
import type { AdminRequest } from "../../protocol/admin.ts";
import type { LoadPage, SavedState, Signed, StoreFailure, Write } from "../../protocol/durable.ts";
import type { PeerRequest } from "../../protocol/peer.ts";
import type { CallId, CallOutcome, Fact, World } from "../context.ts";
import type { PeerCaller, Room } from "../room.ts";
import { failedWrite } from "../storage.ts";
import { onCensusPage } from "./census.ts";
import { compare, onComparedLoaded } from "./compare.ts";
import { givePublished, onVersionLoaded } from "./dry-run-catalog.ts";
import * as jobs from "./dry-run-jobs.ts";
import { publishFirst, noteReplaced, onPage, fetchMissing, saveServedPolicy } from "./fetch.ts";
import { saveIndex } from "./file-index.ts";
import { PolicyCache } from "./policy-cache.ts";
import { onReader } from "./left-behind.ts";
import type { PolicyVersion } from "./history.ts";
import { acceptedOf, historyOf, newestServable, treesToHold } from "./history.ts";
import {
  historyAnswer,
  onImported,
  onRollbackLoaded,
  onPublishFailed,
  onPublished,
  publish,
  rollBack,
  savedHistory,
} from "./publish.ts";
import * as refusals from "./refusals.ts";
import type { FileContinuation, PolicyRoom, PolicyContinuation, PolicyState, PolicyContext } from "./state.ts";
import { publishingLimits } from "./state.ts";
import { fetchFiles, onFilePart, onPartWritten } from "./fetch-files.ts";
import { beginRound, initialFiles, isAwaitingFiles, keepFiles } from "./kept-files.ts";
import { givePart, giveToAgent, onPartRead } from "./serve-files.ts";
import type { FileOutcome, FilePartRequest } from "../../protocol/files.ts";
import type { Hostname } from "../../pattern/hostname.ts";

const requests: ReadonlySet<AdminRequest["type"]> = new Set([
  ...(["config-publish", "config-rollback", "config-history", "config-diff"] as const),
]);

export class PolicyPublishing implements Room<PolicyContinuation, PolicyState> {
  readonly #room: PolicyRoom;

  constructor(state: PolicyState) {
    this.#room = {
      ...state,
      cache: new PolicyCache(),
      held: new Map(state.held),
      unservable: new Map(state.unservable),
      publishing: new Map(clonePlain(state.publishing)),
      censuses: new Map(clonePlain(state.censuses)),
      readers: new Map(clonePlain(state.readers)),
      dryRuns: clonePlain(state.dryRuns),
      storing: new Set(state.storing),
      files: clonePlain(state.files),
    };
  }

  /** The state at a start. */
  static initial(
    { policies, settings }: Pick<SavedState, "policies" | "settings">,
    files: readonly string[],
  ): PolicyState {
    return {
      held: new Map(policies.map(({ digest, bytes }) => [digest, bytes.length])),
      unservable: new Map(),
      standaloneHistory: savedHistory(settings),
      isPublishingFirst: false,
      publishing: new Map(),
      censuses: new Map(),
      readers: new Map(),
      dryRuns: { orders: new Map(), jobs: new Map(), loads: 0 },
      fetch: null,
      fetches: 0,
      storing: new Set(),
      loading: null,
      retryAt: null,
      failures: 0,
      files: initialFiles({ policies, settings }, files),
    };
  }

  start(ctx: PolicyContext): void {
    this.#update(ctx);
  }

  handlesAdmin(request: AdminRequest): boolean {
    return requests.has(request.type);
  }

  onAdmin(call: CallId, request: AdminRequest, ctx: PolicyContext): void {
    switch (request.type) {
      case "config-publish": {
        const { policy, comment, dryRun, leaveBehind = false } = request;
        return publish(this.#room, call, { bytes: policy, comment, dryRun, leaveBehind, on: request.on }, ctx);
      }
      case "config-rollback":
        return rollBack(this.#room, call, request, ctx);
      case "config-history":
        return ctx.respond(call, historyAnswer(this.#room, ctx.world));
      case "config-diff":
        return compare(this.#room, call, request.version, ctx);
      default:
        throw new Bug(`unexpected request for the policy room: ${request.type}`);
    }
  }

  onDryRun(call: CallId, envoy: EnvoyId, question: DryRunQuestion, ctx: PolicyContext): void {
    if (question.type === "published") givePublished(this.#room, call, envoy, question, ctx);
    else jobs.onJobQuestion(this.#room.dryRuns, call, envoy, question, ctx);
  }

  handlesPeer(request: PeerRequest): boolean {
    return request.type === "policy-page" || request.type === "dry-run" || request.type === "file-part";
  }

  onPeer(call: CallId, from: PeerCaller, request: PeerRequest, _timeout: Micros, ctx: PolicyContext): void {
    if (from.type !== "bolt" || ctx.world.roster.view().byId.get(from.bolt)?.standing.status !== "member") {
      return ctx.respond(call, { type: "refused", refusal: refusals.notKept, row: null });
    }
    if (request.type === "file-part") {
      return givePart(this.#room.files, { call, digest: request.digest, isAgent: false }, request.from, ctx);
    }
    if (request.type === "dry-run") return jobs.takePage(this.#room.dryRuns, call, from.bolt, request, ctx);
    if (request.type !== "policy-page") throw new Bug(`unexpected request for the policy room: ${request.type}`);
    const { policy } = ctx.world;
    if (policy?.digest === request.tree) {
      const bytes = policy.bytes();
      const page = bytes.slice(request.from, request.from + publishingLimits.pageBytes);
      return ctx.respond(call, { type: "policy-page", bytes: page, length: bytes.length });
    }
    if (!this.#room.held.has(request.tree)) {
      return ctx.respond(call, { type: "policy-page", bytes: null, length: 0 });
    }
    const { tree: digest, from: first } = request;
    ctx.load({ type: "policy", digest, from: first, limit: publishingLimits.pageBytes }, { type: "page", call });
  }

  /** `hostname`: under which the fleet knows the agent that asks; null when it does not. */
  onAgentFile(call: CallId, hostname: Hostname | null, request: FilePartRequest, ctx: PolicyContext): void {
    giveToAgent(this.#room.files, call, hostname, request, ctx);
  }

  onFileDone(outcome: FileOutcome, continuation: FileContinuation, ctx: PolicyContext): void {
    const { files } = this.#room;
    if (continuation.step === "imported") onImported(this.#room, continuation.call, outcome, ctx);
    if (continuation.step === "written") onPartWritten(files, outcome, ctx);
    if (continuation.step === "read") onPartRead(files, outcome, continuation, ctx);
    const isRoutine = continuation.step === "read" ? outcome.type === "done" : files.fetch !== null;
    if (!isRoutine || continuation.step === "imported") this.#update(ctx);
  }

  onLoaded(page: LoadPage, continuation: PolicyContinuation, ctx: PolicyContext): void {
    if (page.type !== "policy") throw new Bug("another page was loaded than a policy");
    switch (continuation.type) {
      case "serve":
        return this.#onServedLoaded(page.bytes, continuation.version, ctx);
      case "page":
        return ctx.respond(continuation.call, { type: "policy-page", bytes: page.bytes, length: page.length });
      case "rollback":
        return onRollbackLoaded(this.#room, page, continuation, ctx);
      case "compare":
        return onComparedLoaded(this.#room, page, continuation, ctx);
      case "dry-run-version":
        return onVersionLoaded(this.#room, page.bytes, continuation, ctx);
      case "dry-run-page":
      case "dry-run-push":
      case "file":
      case "fetch":
      case "reader":
      case "census":
      case "fetched":
      case "standalone":
      case "deleted":
      case "saved":
        throw new Bug(`unexpected page for ${continuation.type}`);
      default:
        return assertNever(continuation);
    }
  }

  onStored(_signed: readonly Signed[], continuation: PolicyContinuation, ctx: PolicyContext): void {
    switch (continuation.type) {
      case "fetched":
        this.#room.storing.delete(continuation.tree);
        this.#room.held.set(continuation.tree, continuation.length);
        return this.#update(ctx);
      case "standalone":
        this.#room.standaloneHistory = [...this.#room.standaloneHistory, continuation.version];
        onPublished(this.#room, continuation.call, continuation.version, ctx);
        return this.#update(ctx);
      case "deleted":
      case "saved":
        return;
      case "file":
      case "serve":
      case "page":
      case "rollback":
      case "dry-run-version":
      case "dry-run-page":
      case "dry-run-push":
      case "compare":
      case "fetch":
      case "reader":
      case "census":
        throw new Bug(`unexpected write for ${continuation.type}`);
      default:
        return assertNever(continuation);
    }
  }

  onStoreFailed(why: StoreFailure, continuation: PolicyContinuation, ctx: PolicyContext): void {
    if (continuation.type === "fetched") this.#room.storing.delete(continuation.tree);
    if (continuation.type === "standalone") onPublishFailed(this.#room, continuation.call, failedWrite(why), ctx);
  }

  onReply(outcome: CallOutcome, continuation: PolicyContinuation, ctx: PolicyContext): void {
    if (continuation.type === "file") {
      onFilePart(this.#room.files, outcome, ctx);
      return this.#room.files.fetch === null ? this.#update(ctx) : undefined;
    }
    if (continuation.type === "census") {
      const request = onCensusPage(this.#room, outcome, continuation, ctx);
      return request === null ? undefined : publish(this.#room, continuation.call, request, ctx);
    }
    const { dryRuns } = this.#room;
    if (continuation.type === "dry-run-page") return jobs.onPageReply(dryRuns, continuation.call, outcome, ctx);
    if (continuation.type === "dry-run-push") return jobs.onJobPushed(dryRuns, continuation.job, outcome.ok, ctx);
    if (continuation.type === "reader") {
      const readers = onReader(this.#room, outcome, continuation, ctx);
      return readers === null ? undefined : publish(this.#room, continuation.call, readers.request, ctx, readers);
    }
    if (continuation.type !== "fetch") throw new Bug(`unexpected reply for ${continuation.type}`);
    onPage(this.#room, outcome, continuation.number, ctx);
    this.#update(ctx);
  }

  onDrawn(): void {
    throw new Bug("unexpected key for the policy room");
  }

  onFact(fact: Fact, ctx: PolicyContext): void {
    switch (fact.type) {
      case "merged":
        if (fact.rows.length === 0) return;
        this.#room.retryAt = null;
        this.#room.failures = 0;
        return this.#update(ctx);
      case "phase":
      case "policy":
        return this.#update(ctx);
      case "published":
        if (fact.call === null) {
          this.#room.isPublishingFirst = false;
          // Retried at the next event: at once it would fail again.
          return fact.outcome.ok ? this.#update(ctx) : undefined;
        }
        if (fact.outcome.ok) onPublished(this.#room, fact.call, fact.outcome.value, ctx);
        else onPublishFailed(this.#room, fact.call, fact.outcome.refusal, ctx);
        return this.#update(ctx);
      case "publish":
      case "settings":
      case "service":
      case "served-elsewhere":
      case "renamed":
      case "arrived":
      case "dead-bolts":
      case "revoked":
      case "jump":
      case "own-row":
      case "past-beacon":
      case "past-fleet":
      case "missing-rows":
        return;
      default:
        return assertNever(fact);
    }
  }

  onDue(ctx: PolicyContext): void {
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

  image(): PolicyState {
    const { cache: _cache, ...state } = this.#room;
    return clonePlain(state);
  }

  /** Updates the served policy, the held bytes and the fetch after any change. */
  #update(ctx: PolicyContext): void {
    const room = this.#room;
    const accepted = acceptedOf(ctx.world, historyOf(ctx.world, room.standaloneHistory));
    const isServable = (tree: string): boolean => room.held.has(tree) && !room.unservable.has(tree);
    const best = newestServable(accepted, isServable);
    this.#deleteUnused(accepted, best, ctx);
    keepFiles(room, accepted, ctx);
    fetchFiles(room.files, accepted, ctx);
    if (best === undefined || !isAwaitingFiles(room.files, best.tree)) this.#serveNewest(best, ctx);
    fetchMissing(room, accepted, ctx);
    publishFirst(room, ctx);
    saveServedPolicy(room, ctx);
    saveIndex(room, ctx);
  }

  /** Serves this version after loading its bytes. */
  #serveNewest(best: PolicyVersion | undefined, ctx: PolicyContext): void {
    const { policy } = ctx.world;
    if (best === undefined || this.#room.loading !== null || isServed(best, ctx.world)) return;
    if (policy?.digest === best.tree) {
      const live = new LivePolicy(policy.policy, best.version, best.tree, best.row);
      return ctx.offer({ type: "policy", live });
    }
    this.#room.loading = best.tree;
    const query = { type: "policy", digest: best.tree, from: 0, limit: policyLimits.bytes } as const;
    ctx.load(query, { type: "serve", version: best });
  }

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
    noteReplaced(version, ctx);
    ctx.note({ what: "policy-live", detail: `version ${version.version}` });
    ctx.offer({ type: "policy", live: new LivePolicy(policy, version.version, version.tree, version.row, bytes) });
  }

  /** Deletes the bytes of policies that are too old for a rollback; none while the history is empty. */
  #deleteUnused(accepted: readonly PolicyVersion[], best: PolicyVersion | undefined, ctx: PolicyContext): void {
    const room = this.#room;
    if (accepted.length === 0 || ctx.world.storeFailed !== null) return;
    const kept = new Set([...treesToHold(accepted), best?.tree, ctx.world.policy?.digest, room.loading]);
    for (const { tree } of room.publishing.values()) kept.add(tree);
    const dropped = [...room.held.keys()].filter((tree) => !kept.has(tree));
    if (dropped.length === 0) return;
    for (const tree of dropped) {
      room.held.delete(tree);
      room.unservable.delete(tree);
    }
    const writes = dropped.map((digest): Write => ({ type: "policy", digest, bytes: null }));
    ctx.store(writes, [], { type: "deleted" });
  }
}

function isServed(best: PolicyVersion, { policy }: World): boolean {
  return policy?.digest === best.tree && policy.row === best.row && policy.version === best.version;
}
