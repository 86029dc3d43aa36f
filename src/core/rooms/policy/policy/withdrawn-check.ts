/**
 * After a rollback, the stacks/ folder may still contain the faulty change. Before a publish from that folder goes on,
 * this file checks whether it would bring back a change that a rollback has withdrawn, and finds out who ordered that
 * rollback (PO-30). The check takes several steps, each waiting for a load or a reply, so check-ins go on in between.
 *
 * Older software did not mark every rollback. So if this bolt has published the same bytes twice, its journal is read
 * first, to see whether that was a rollback.
 *
 * Then, for each withdrawn version, the check loads the rollback, the version, and the source files that were edited
 * since, and compares them (policy/returning.ts). At the first version with a returning change, the journal of the bolt
 * that rolled back is asked for the operator's name. The publish then resumes with that finding, or with none.
 *
 * A halted version is compared in the same way, and first, with its base in the place of the rollback (halted.ts).
 * Last come the versions that the publish must not undo (going-back.ts). Each is in the place of a rollback that has
 * withdrawn the version before it, and all that returns of these is collected.
 */
import { required } from "../../../kernel/assert.ts";
import { Malformed } from "../../../kernel/bytes.ts";
import { ofMs } from "../../../kernel/time.ts";
import { atOnce, followedBy, type Sliced } from "../../../kernel/slices.ts";
import { packed, unpacked } from "../../../kernel/packed.ts";
import { decodeInSlices, encodePolicy } from "../../../policy/codec.ts";
import { originOfSecret } from "../../../policy/crate-notes.ts";
import { formerSecrets, mayHaveSecrets, newSecrets } from "../../../policy/former-secrets.ts";
import { policyLimits, type Policy } from "../../../policy/policy.ts";
import { lazyMaskOf, shownName } from "../../../policy/secrecy.ts";
import { filesToCompare, returningChanges } from "../../../policy/returning.ts";
import type { LoadPage } from "../../../protocol/durable.ts";
import { entryOf, fieldText } from "../../../protocol/journal-chain.ts";
import type { JournalEntry, JournalQuery } from "../../../protocol/journal.ts";
import type { FileOutcome } from "../../../protocol/files.ts";
import type { PeerReply } from "../../../protocol/peer.ts";
import type { Elsewhere } from "../../../protocol/policy.ts";
import type { CallId, World } from "../../context.ts";
import type { PolicyWorld } from "../world.ts";
import { keyOf } from "../rollout-acts.ts";
import { namedMax, settledPolicy, successionsFor } from "./going-back.ts";
import { haltedFor, haltsMoment } from "./halted.ts";
import { keptPolicies, type PolicyVersion } from "./history.ts";
import { isLargeWithServed } from "./large.ts";
import type { PolicyCache } from "./policy-cache.ts";
import { recentVersions, targetOf, withdrawalsIn } from "./rollbacks.ts";
import { elsewhereOf } from "./stacks-base.ts";
import type {
  HaltedVersion,
  PolicyContext,
  PolicyContinuation,
  PolicyRoom,
  PublishRequest,
  Returning,
  Undone,
  Withdrawal,
  WithdrawnCheck,
} from "./state.ts";

const nameTimeout = ofMs(2_000);

/** The load, reply or result that a check has waited for; null when a bolt has not replied. */
export type CheckInput = LoadPage | PeerReply | FileOutcome | Extract<PolicyContinuation, { type: "returning" }> | null;

/** After each step a check either waits for a load or a reply, or it is over. */
type Progress = "waiting" | "over";

/** Whether a publish has yet to be compared with withdrawn versions. */
export function needsWithdrawnCheck(
  room: PolicyRoom,
  tree: string,
  request: PublishRequest,
  world: PolicyWorld,
): boolean {
  const versions = versionsToCheck(room, tree, request, world);
  const isNeeded =
    firstRepeat(versions, world) !== undefined ||
    barredIn(versions, request, world).length > 0 ||
    haltedFor(room, tree, request, world) !== null ||
    successionsFor(room, tree, request, world).length > 0;
  return isNeeded && request.checked?.at !== momentOf(room, request, world);
}

/** The versions among which withdrawn ones are looked for. The newest policy itself brings nothing back. */
function versionsToCheck(
  room: PolicyRoom,
  tree: string,
  { stacks }: PublishRequest,
  world: World,
): readonly PolicyVersion[] {
  const versions = stacks === "checked" ? recentVersions(room, world) : [];
  return versions.at(-1)?.tree === tree ? [] : versions;
}

function barredIn(versions: readonly PolicyVersion[], { reinstates = [] }: PublishRequest, world: World): Withdrawal[] {
  return withdrawalsIn(versions, world).filter(({ version }) => !reinstates.includes(version.version));
}

/** Puts the publish aside; `onCheckStep` returns its request when the check is over. */
export function startWithdrawnCheck(
  room: PolicyRoom,
  call: CallId,
  tree: string,
  request: PublishRequest,
  ctx: PolicyContext,
): void {
  const versions = versionsToCheck(room, tree, request, ctx.world);
  const suspect = firstRepeat(versions, ctx.world);
  const halted = haltedFor(room, tree, request, ctx.world);
  const successions = successionsFor(room, tree, request, ctx.world);
  const left = [...successions, ...barredIn(versions, request, ctx.world), ...(halted === null ? [] : [halted])];
  const at = momentOf(room, request, ctx.world);
  const check = { request, tree, at, left, halted, policies: [], unread: [], read: [], found: null, undone: [] };
  room.withdrawnChecks.set(call, check);
  if (suspect === undefined) loadNext(call, check, ctx);
  else ctx.load(entriesSince(suspect, fieldText("verb", "config-rollback")), { type: "withdrawn", call });
}

/** The oldest version that may be a rollback although it is not marked as one. */
function firstRepeat(versions: readonly PolicyVersion[], world: World): PolicyVersion | undefined {
  return versions.find((one) => earlierTwin(one, versions, world) !== undefined);
}

/** The withdrawn changes that this publish would bring back; null also when another version came after the check. */
export function returningOf(room: PolicyRoom, request: PublishRequest, world: PolicyWorld): Elsewhere | null {
  const { checked } = request;
  return checked?.at === momentOf(room, request, world) ? checked.found : null;
}

/** What this publish would take back although git cannot tell; nothing if another version came after the check. */
export function undoneOf(room: PolicyRoom, request: PublishRequest, world: PolicyWorld): readonly Undone[] {
  const { checked } = request;
  return checked?.at === momentOf(room, request, world) ? checked.undone : [];
}

/** Identifies the newest version, the served one and its halts. The result of a check holds while all stay the same. */
function momentOf(room: PolicyRoom, request: PublishRequest, world: PolicyWorld): string {
  const newest = recentVersions(room, world).at(-1);
  return `${newest?.version} ${newest?.row} ${world.policy?.digest} ${haltsMoment(request, world)}`;
}

/**
 * The earlier version with the same bytes as `one`, if this bolt published `one` and it is not known as a rollback.
 * Stored by 0.1.0: rollbacks with a comment and no mark, which only the journal can tell from a publish.
 */
function earlierTwin(one: PolicyVersion, versions: readonly PolicyVersion[], world: World): PolicyVersion | undefined {
  if (targetOf(one) !== undefined || !isOwn(one, world)) return undefined;
  return versions.findLast(({ version, tree }) => version < one.version && tree === one.tree);
}

function isOwn({ author }: PolicyVersion, { self }: World): boolean {
  return author === null || author === self;
}

/** The query for the journal's successful orders that contain `piece`, from the time of this version on. */
function entriesSince({ wallMs }: PolicyVersion, piece: string): JournalQuery {
  const containing = [piece, fieldText("result", "done")];
  const span = { after: null, sinceMs: Math.floor(wallMs), beforeMs: null };
  return { type: "journal", isForward: true, ...span, containing, limit: keptPolicies };
}

/** The journal entry of the order that made a version. Both are made in one step, so they have the same time. */
function entryFor(version: PolicyVersion, page: CheckInput): JournalEntry | undefined {
  const entries = page?.type === "journal" ? page.records.flatMap((record) => entryOf(record) ?? []) : [];
  return entries.find(({ wallMs, detail }) => wallMs === Math.floor(version.wallMs) && detail.endsWith(version.tree));
}

/** Takes what was loaded or replied. Returns the request of the publish when the check is over, and null before. */
export function onCheckStep(
  room: PolicyRoom,
  call: CallId,
  page: CheckInput,
  ctx: PolicyContext,
): PublishRequest | null {
  const check = required(room.withdrawnChecks.get(call), "a withdrawn version was loaded for no publish");
  const progress = check.found === null ? compareNext(room, call, check, page, ctx) : takeName(check, page);
  if (progress === "waiting") return null;
  room.withdrawnChecks.delete(call);
  return { ...check.request, checked: { at: check.at, found: check.found, undone: check.undone } };
}

/** Adds to the finding the name of the operator who ordered the rollback, if the page of the journal has it. */
function takeName(check: WithdrawnCheck, page: CheckInput): Progress {
  const last = required(check.left.at(-1), "a person was asked for without a rollback");
  const by = "rollback" in last ? entryFor(last.rollback, page)?.actor?.name : undefined;
  if (by !== undefined && check.found?.withdrew !== undefined)
    check.found = { ...check.found, withdrew: { ...check.found.withdrew, by } };
  return "over";
}

/** Takes a file, a policy or a page of the journal, and compares once all that one withdrawal needs is loaded. */
function compareNext(
  room: PolicyRoom,
  call: CallId,
  check: WithdrawnCheck,
  page: CheckInput,
  ctx: PolicyContext,
): Progress {
  if (page?.type === "returning") return takeReturning(call, check, unpacked(page.returning), ctx);
  const file = check.unread.pop();
  if (file !== undefined) {
    if (page?.type === "done" && page.bytes !== undefined) check.read.push({ digest: file.digest, bytes: page.bytes });
  } else if (page?.type === "policy") {
    // Without its base, all of a halted version counts as its changes, like a first version.
    const isBase = check.policies.length === 0 && "base" in (check.left.at(-1) ?? {});
    if (page.bytes === null && !isBase) return goOn(call, check, ctx);
    check.policies.push(page.bytes ?? emptyPolicy());
  } else {
    const withdrawals = barredIn(
      withJournaled(recentVersions(room, ctx.world), page, ctx.world),
      check.request,
      ctx.world,
    );
    const successions = check.left.filter((one) => "successor" in one);
    check.left = [...successions, ...withdrawals, ...(check.halted === null ? [] : [check.halted])];
  }
  if (check.policies.length < 2 || check.unread.length > 0) return loadNext(call, check, ctx);
  const { world } = ctx;
  // Until this bolt serves the rollback, what it serves is the withdrawn version itself.
  const isServed = recentVersions(room, world).at(-1)?.tree === world.policy?.digest;
  const last = check.left.at(-1) ?? {};
  // A halted version is live too, and yet most machines lack its changes.
  const served = isServed && "rollback" in last ? (world.policy?.policy ?? null) : null;
  const live = "successor" in last ? settledPolicy(room, world) : served;
  const work = returningIn(check, room.cache, live, file !== undefined);
  if (!isLargeWithServed(world, check.request.bytes, ...check.policies))
    return takeReturning(call, check, atOnce(work), ctx);
  ctx.compute(followedBy(packed(work), (returning) => ({ type: "returning", call, returning }) as const));
  return "waiting";
}

function takeReturning(
  call: CallId,
  check: WithdrawnCheck,
  { unread, changes, secrets = [] }: Returning,
  ctx: PolicyContext,
): Progress {
  check.unread = unread;
  if (unread.length > 0) return loadNext(call, check, ctx);
  const last = required(check.left.at(-1), "a publish was compared with no version");
  if ("successor" in last) check.undone.push({ version: last.successor.version, secrets, changes });
  else if (changes.length > 0) return askName(call, check, last, changes, ctx);
  return goOn(call, check, ctx);
}

/** Goes on to the next withdrawal. The version that was loaded last may be the first that this one needs. */
function goOn(call: CallId, check: WithdrawnCheck, ctx: PolicyContext): Progress {
  const loaded = check.left.at(-1)?.version.tree;
  check.left.pop();
  const next = check.left.at(-1);
  check.policies = next !== undefined && keptBy(next) === loaded ? check.policies.slice(1) : [];
  check.read = [];
  return loadNext(call, check, ctx);
}

/** Marks those versions as rollbacks that only the journal shows to be such. */
function withJournaled(versions: readonly PolicyVersion[], page: CheckInput, world: World): PolicyVersion[] {
  return versions.map((one) => {
    const twin = earlierTwin(one, versions, world);
    if (twin === undefined || entryFor(one, page) === undefined) return one;
    return { ...one, rollback: { to: twin.version, push: false } };
  });
}

function emptyPolicy(): Uint8Array {
  return encodePolicy({ lines: [], crates: [], sources: [] });
}

/** The digest of the policy that is to stay. */
function keptBy(one: WithdrawnCheck["left"][number]): string | null {
  return "base" in one ? one.base : "rollback" in one ? one.rollback.tree : one.successor.tree;
}

function loadNext(call: CallId, { left, policies, unread }: WithdrawnCheck, ctx: PolicyContext): Progress {
  const next = left.at(-1);
  const file = unread.at(-1);
  if (next === undefined) return "over";
  const kept = keptBy(next);
  if (kept === null && policies.length === 0) policies.push(emptyPolicy());
  const digest = kept !== null && policies.length === 0 ? kept : next.version.tree;
  if (file !== undefined) ctx.file({ type: "read-source", file }, { type: "file", step: "compared", call });
  else ctx.load({ type: "policy", digest, from: 0, limit: policyLimits.bytes }, { type: "withdrawn", call });
  return "waiting";
}

/** Nothing returns of a policy that this bolt cannot read. The check does not change while it waits for this. */
function* returningIn(
  check: WithdrawnCheck,
  cache: PolicyCache,
  live: Policy | null,
  hasFiles: boolean,
): Sliced<Returning> {
  const nothing = { unread: [], changes: [] };
  const last = required(check.left.at(-1), "a publish is compared with no version");
  const next = yield* cache.readInSlices(check.tree, check.request.bytes);
  if (next instanceof Malformed) return nothing;
  const isOnlySecrets = "successor" in last && !last.isUncommitted;
  const earlier = required(check.policies.at(-1), "a version is compared before it is loaded");
  if (isOnlySecrets && !(yield* mayHaveSecrets(earlier, yield* newSecrets(live, next)))) return nothing;
  const read: (Policy | Malformed)[] = [];
  for (const bytes of check.policies) read.push(yield* decodeInSlices(bytes));
  const [kept, withdrawn] = read.filter((one): one is Policy => !(one instanceof Malformed));
  if (kept === undefined || withdrawn === undefined) return nothing;
  const compared = { kept, withdrawn, next, live, victims: "victims" in last ? last.victims : undefined };
  const secrets = "successor" in last ? yield* formerSecrets(compared) : [];
  if (isOnlySecrets) return { ...nothing, secrets };
  const unread = hasFiles ? [] : filesToCompare(compared);
  if (unread.length > 0) return { unread, changes: [] };
  const files = new Map(check.read.map(({ digest, bytes }) => [digest, bytes]));
  // A secret is named once, and not among the changes that belong into a commit.
  const former = new Set(secrets);
  const isSecret = (change: string): boolean =>
    former.has(originOfSecret(/: variable (\S+)$/u.exec(change)?.[1] ?? ""));
  const changes = (yield* returningChanges(compared, files)).filter((change) => !isSecret(change));
  const mask = lazyMaskOf([kept, withdrawn, next, live]);
  return { unread, secrets, changes: changes.map((name, at) => (at < namedMax ? shownName(name, mask) : "")) };
}

/** Records the returning changes, and asks the journal of the bolt that rolled back who gave the order. */
function askName(
  call: CallId,
  check: WithdrawnCheck,
  last: Withdrawal | HaltedVersion,
  changes: readonly string[],
  ctx: PolicyContext,
): Progress {
  const { world } = ctx;
  const named = {
    changes: changes.slice(0, namedMax),
    more: Math.max(0, changes.length - namedMax),
  };
  if (!("rollback" in last)) {
    check.found = { ...elsewhereOf(last.version, world), halted: named };
    return "over";
  }
  const { version, rollback } = last;
  // In a bolt that was made from an image, each withdrawal has its own copy of the rollback.
  const earlier = check.left
    .slice(0, -1)
    .flatMap((one) => ("rollback" in one && keyOf(one.rollback) === keyOf(rollback) ? one.version.version : []));
  const withdrew = { version: version.version, ...(earlier.length > 0 && { earlier }), by: null, ...named };
  check.found = { ...elsewhereOf(rollback, world), withdrew };
  const query = { ...entriesSince(rollback, rollback.tree), beforeMs: Math.floor(rollback.wallMs) + 1 };
  const { author } = rollback;
  if (author === null || author === world.self) ctx.load(query, { type: "withdrawn", call });
  else if (world.links.has(author)) ctx.call({ bolt: author }, query, nameTimeout, { type: "withdrawn", call });
  else return "over";
  return "waiting";
}
