/**
 * Fetches the bytes of a policy by their digest, several pages at once: from its author, otherwise from any linked bolt.
 * After a break the next bolt is asked for the rest. Only the whole can be checked, so after a wrong page it is asked
 * from the first page on (PO-9).
 *
 *   idle --a policy is missing--> fetching --last page, right digest--> storing --on disk--> idle
 *                                   | no answer, not held, wrong bytes: the next bolt
 *                                   v none left: idle, again after a pause; older ones meanwhile
 */
import { concat } from "../../../kernel/bytes.ts";
import type { BoltId } from "../../../kernel/id.ts";
import { after, micros, ofMs, toMs, type Micros } from "../../../kernel/time.ts";
import { newWindow, notePart, windowSize, partsMax } from "../../../kernel/transfer.ts";
import { policyDigest } from "../../../policy/live.ts";
import { policyLimits } from "../../../policy/policy.ts";
import type { LoadPage } from "../../../protocol/durable.ts";
import type { Stage } from "../../../roster/rollout-rows.ts";
import { isStandalone } from "../../../roster/view.ts";
import type { CallOutcome, World } from "../../context.ts";
import type { PolicyWorld } from "../world.ts";
import { isDone, ordersOf } from "../rollout-acts.ts";
import type { PolicyVersion } from "./history.ts";
import { newlyPast, pastWrite, upToFounding } from "./past-versions.ts";
import { historyWrite } from "./publish.ts";
import { wantedTrees } from "./rivals.ts";
import type { PolicyRoom, PolicyContext, PolicyFetch } from "./state.ts";
import { learnFiles } from "./kept-files.ts";
import { readsFirst } from "./large.ts";
import { learnSigning } from "./authors.ts";
import { firstBaseWrites } from "./stacks-base.ts";

const pauseMs = 2_000;
/** The most bolts that are asked before a pause. */
const sourcesMax = 8;

/** Starts the next fetch when a policy is missing and none is being fetched. */
export function fetchMissing(room: PolicyRoom, accepted: readonly PolicyVersion[], ctx: PolicyContext): void {
  if (room.retryAt === null) room.unavailable.clear();
  else if (room.unavailable.size === 0) return;
  if (room.fetch !== null || ctx.world.storeFailed !== null) return;
  const publishing = new Set([...room.publishing.values()].map(({ tree }) => tree));
  const lacking = wantedTrees(room, accepted, ctx.world).filter(
    (one) => !room.held.has(one) && !room.storing.has(one) && !publishing.has(one) && !room.unavailable.has(one),
  );
  const [tree] = lacking;
  if (tree === undefined && room.retryAt === null) room.broken = null;
  if (tree === undefined) return;
  const [from, ...others] = withCopies(sources(tree, accepted, ctx), ctx.world);
  // Without a bolt to ask, the older ones never get their turn, and one of them may be the base of a rollout.
  if (from === undefined) return scheduleRetry(room, lacking, ctx);
  const parts = room.broken?.tree === tree ? room.broken.parts : [];
  room.broken = null;
  beginFetch(room, { tree, from, others, parts }, ctx);
}

/** The author of a policy, then the other linked bolts in random order. */
export function sources(tree: string, accepted: readonly PolicyVersion[], ctx: PolicyContext): readonly BoltId[] {
  const authors = new Set(accepted.filter((one) => one.tree === tree).map(({ author }) => author));
  const linked = [...ctx.world.links].filter((bolt) => isMember(ctx.world, bolt)).sort();
  const others = linked.filter((bolt) => !authors.has(bolt));
  for (let at = others.length - 1; at > 0; at--) {
    const other = ctx.random.below(at + 1);
    const a = others[at];
    const b = others[other];
    if (a !== undefined && b !== undefined) [others[at], others[other]] = [b, a];
  }
  return [...linked.filter((bolt) => authors.has(bolt)), ...others].slice(0, sourcesMax);
}

/**
 * A standby can also read a policy from its copy of a primary's database. This adds those primaries to the bolts to
 * ask. Unlinked ones come first. Linked ones come again at the end, in case they go away during the fetch.
 */
function withCopies(linked: readonly BoltId[], world: World): readonly BoltId[] {
  const copied = copiedBolts(world);
  return [
    ...copied.filter((bolt) => !world.links.has(bolt)),
    ...linked,
    ...copied.filter((bolt) => linked.includes(bolt)),
  ];
}

function copiedBolts({ copy }: World): readonly BoltId[] {
  return copy?.kept.flatMap(({ primary, whole }) => (whole === null ? [] : [primary])) ?? [];
}

function isMember(world: World, bolt: BoltId): boolean {
  return world.roster.view().byId.get(bolt)?.standing.status === "member";
}

/** Asks for one page, which shows how long the policy and the pages of that bolt are. */
function beginFetch(
  room: PolicyRoom,
  begun: Pick<PolicyFetch, "tree" | "from" | "others" | "parts">,
  ctx: PolicyContext,
): void {
  const { tree, from, others } = begun;
  const parts = [...begun.parts];
  const receivedBytes = parts.reduce((sum, { length }) => sum + length, 0);
  const number = ++room.fetches;
  const fresh = { early: new Map<number, Uint8Array>(), pages: null, window: newWindow() };
  room.fetch = { tree, number, from, others, parts, receivedBytes, isResumed: receivedBytes > 0, ...fresh };
  if (ctx.world.links.has(from) || !copiedBolts(ctx.world).includes(from))
    return requestPage(room.fetch, receivedBytes, ctx);
  const rest = { digest: tree, from: receivedBytes, limit: policyLimits.bytes };
  ctx.load({ type: "policy", copyOf: from, ...rest }, { type: "copied-policy", number });
}

function requestPage({ from, tree, number }: PolicyFetch, at: number, ctx: PolicyContext): void {
  const continuation = { type: "fetch", number, at, askedMs: toMs(ctx.world.now) } as const;
  ctx.transfer(from, { type: "policy-page", tree, from: at }, continuation);
}

export function onCopiedPolicy(room: PolicyRoom, page: LoadPage, number: number, ctx: PolicyContext): void {
  const { bytes, length } = page.type === "policy" ? page : { bytes: null, length: 0 };
  const asked = { number, at: room.fetch?.receivedBytes ?? 0, askedMs: toMs(ctx.world.now) };
  onPage(room, { ok: true, reply: { type: "policy-page", bytes, length } }, asked, ctx);
}

/** Takes the outcome of the request for the page that begins `at` this byte. */
export function onPage(
  room: PolicyRoom,
  outcome: CallOutcome,
  { number, at, askedMs }: { readonly number: number; readonly at: number; readonly askedMs: number },
  ctx: PolicyContext,
): void {
  const { fetch } = room;
  if (fetch?.number !== number) return;
  const reply = outcome.ok && outcome.reply.type === "policy-page" ? outcome.reply : null;
  const bytes = reply?.bytes ?? null;
  if (reply === null || bytes === null) return fetchFromNext(room, fetch, ctx);
  const pages = (fetch.pages ??= { length: reply.length, pageBytes: bytes.length, askedBytes: at + bytes.length });
  const isPossible = bytes.length > 0 && bytes.length === Math.min(pages.pageBytes, pages.length - at);
  if (!isPossible || reply.length !== pages.length || pages.length > policyLimits.bytes)
    return onWrongBytes(room, fetch, ctx);
  fetch.early.set(at, bytes);
  for (let next = fetch.early.get(fetch.receivedBytes); next; next = fetch.early.get(fetch.receivedBytes)) {
    fetch.early.delete(fetch.receivedBytes);
    fetch.parts.push(next);
    fetch.receivedBytes += next.length;
  }
  if (fetch.receivedBytes === pages.length) return onWhole(room, fetch, ctx);
  const nowMs = toMs(ctx.world.now);
  notePart(fetch.window, askedMs, nowMs);
  const aheadBytes = pages.pageBytes * windowSize(fetch.window, nowMs, partsMax);
  const upTo = Math.min(pages.length, fetch.receivedBytes + aheadBytes);
  for (; pages.askedBytes < upTo; pages.askedBytes += pages.pageBytes) requestPage(fetch, pages.askedBytes, ctx);
}

/** What came before a break may be the wrong part, so then the same bolt is asked for all. */
function onWrongBytes(room: PolicyRoom, fetch: PolicyFetch, ctx: PolicyContext): void {
  if (fetch.isResumed) beginFetch(room, { ...fetch, parts: [] }, ctx);
  else fetchFromNext(room, { ...fetch, parts: [] }, ctx);
}

function onWhole(room: PolicyRoom, fetch: PolicyFetch, ctx: PolicyContext): void {
  const bytes = concat(...fetch.parts);
  if (policyDigest(bytes) !== fetch.tree) return onWrongBytes(room, fetch, ctx);
  room.fetch = null;
  room.failures = 0;
  room.missing.delete(fetch.tree);
  room.storing.add(fetch.tree);
  const { tree } = fetch;
  if (!readsFirst(room, tree, bytes, { type: "fetched", tree }, ctx)) storeFetched(room, tree, bytes, ctx);
}

export function storeFetched(room: PolicyRoom, tree: string, bytes: Uint8Array, ctx: PolicyContext): void {
  learnFiles(room, tree, bytes);
  learnSigning(room, tree, bytes);
  const writes = [{ type: "policy", digest: tree, bytes }, ...firstBaseWrites(room)] as const;
  ctx.store(writes, [], { type: "fetched", tree, length: bytes.length });
}

function fetchFromNext(room: PolicyRoom, { tree, others, parts }: PolicyFetch, ctx: PolicyContext): void {
  const [from, ...left] = others;
  if (from !== undefined) return beginFetch(room, { tree, from, others: left, parts }, ctx);
  room.fetch = null;
  room.broken = parts.length === 0 ? null : { tree, parts };
  // Older versions are not fetched at the first failure: one lost answer should not make a superseded version live.
  if (room.failures > 0 || room.retryAt !== null) room.unavailable.add(tree);
  scheduleRetry(room, [tree], ctx);
}

function scheduleRetry(room: PolicyRoom, trees: readonly string[], ctx: PolicyContext): void {
  for (const tree of trees) if (room.failures > 1) room.missing.add(tree);
  room.retryAt ??= retryTime(room.failures++, ctx);
}

/** Exponential backoff with jitter. */
export function retryTime(failures: number, ctx: PolicyContext): Micros {
  const doubled = ofMs(pauseMs * 2 ** Math.min(failures, 10));
  const span = Math.min(doubled, Math.max(ofMs(pauseMs), ctx.world.config.tier1Us));
  return after(ctx.world.now, micros(span + ctx.random.below(span)));
}

/** The founder of a spanner publishes its served policy as the first POLICY row, before any operator can (PO-14). */
export function publishFirst(room: PolicyRoom, ctx: PolicyContext): void {
  const { world } = ctx;
  const { policy } = world;
  if (policy === null || policy.row !== null || room.isWritingUnasked || !isFounder(world)) return;
  // Rows that a cut has undone count here, or the founder would put its name under the version of a thief.
  if (world.storeFailed !== null || world.roster.index.policies().length > 0) return;
  room.isWritingUnasked = true;
  const { digest: tree, version } = policy;
  const comment = room.standaloneHistory.findLast((one) => one.tree === tree)?.comment ?? "";
  const body = { kind: "policy", version, tree, comment } as const;
  const writes = [{ type: "policy", digest: tree, bytes: policy.bytes() } as const];
  ctx.emit({ type: "append", call: null, body, before: stageCarriedOver(world), writes });
}

/** The machines of a halt for which a STAGE row has room beside its canaries. */
const carriedMax = 16;

/**
 * A rollout that is under way at the founding begins anew in the spanner. One of its halts goes with it, an operator's
 * or else one that cannot lapse; the troubles of other machines are found again.
 */
function stageCarriedOver(world: PolicyWorld): readonly Stage[] {
  if (world.rollout === null) return [];
  const { candidate } = world.rollout.staged;
  const halts = ordersOf(candidate, world).halts.map(({ act }) => act);
  const halt = halts.find(({ why }) => why === "order") ?? halts.find(({ why }) => why !== "silent") ?? halts[0];
  return [{ ...candidate.stage, halt: halt ? { ...halt, machines: halt.machines.slice(0, carriedMax) } : null }];
}

function isFounder({ phase, self, roster }: World): boolean {
  const view = roster.view();
  return phase === "member" && view.founder === self && !isStandalone(view);
}

/**
 * Saves the served policy in this server's own history, so that the server can go on serving it after it has moved to
 * another spanner that has no policy (PO-14). What a founder had in that history before becomes its past.
 */
export function saveServedPolicy(room: PolicyRoom, ctx: PolicyContext): void {
  const { policy, roster, storeFailed, wallMs } = ctx.world;
  if (policy === null || storeFailed !== null || room.standaloneHistory.at(-1)?.tree === policy.digest) return;
  const published = roster.view().policies.find(({ row }) => row === policy.row);
  // A candidate is left out, because it would be served to all machines there.
  if (published === undefined || !isDone(published, ctx.world)) return;
  const { version, tree, comment } = published;
  const past = newlyPast(room, upToFounding(room, ctx.world), ctx.world);
  room.pastVersions = [...room.pastVersions, ...past];
  room.standaloneHistory = [{ row: null, author: null, version, tree, comment, wallMs }];
  ctx.store([historyWrite(room.standaloneHistory), ...past.map(pastWrite)], [], null);
}

/** Logs that the policy of the spanner replaces the one of this server, which no operator here ordered. */
export function noteReplaced(next: PolicyVersion, ctx: PolicyContext): void {
  const { policy, roster } = ctx.world;
  const isOfHere = roster.view().policies.some(({ row }) => row === policy?.row);
  if (policy === null || next.row === null || isOfHere) return;
  ctx.note({ what: "policy-replaced", detail: `version ${policy.version} of this server, by that of the spanner` });
}
