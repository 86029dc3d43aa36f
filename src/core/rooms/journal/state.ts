/**
 * The state of the journal room, its continuations, and the functions that its files share. A testimony is what a
 * witness knows of another bolt's journal: the last head that it accepted, and any break that it found.
 */
import type { BoltId } from "../../kernel/id.ts";
import { done, type Outcome } from "../../kernel/refusal.ts";
import type { Micros } from "../../kernel/time.ts";
import type {
  JournalHead,
  JournalListRequest,
  JournalQuery,
  JournalVerdict,
  Testimony,
} from "../../protocol/journal.ts";
import type { PeerReply } from "../../protocol/peer.ts";
import { findBolt, nameOf, ownName } from "../../roster/names.ts";
import type { CallId, RoomContext, World } from "../context.ts";

export interface JournalState {
  readonly testimonies: Map<BoltId, Testimony>;
  readonly alarms: Set<BoltId>;
  /** The bolts whose new entries are being read. The value is true if the bolt has sent another head meanwhile. */
  readonly following: Map<BoltId, boolean>;
  /** The last entry number sent to each peer on its current stream; null if the peer keeps no journal. */
  readonly told: Map<BoltId, number | null>;
  tellAt: Micros | null;
}

export interface Listing {
  readonly type: "list";
  readonly request: JournalListRequest;
  /** The last entry number listed for each bolt, by the prefix of its key. */
  readonly positions: ReadonlyMap<string, number>;
}

/** How far the chain of one bolt has been read. */
export interface ChainCheck {
  /** The journal's head when its first page was read. The check ends there. */
  head: JournalHead | null;
  last: { readonly seq: number; readonly hash: string | null };
  entries: number;
  readonly testimonies: readonly (Testimony & { readonly witness: string })[];
  readonly witnesses: JournalVerdict["witnesses"][number][];
  readonly breaks: JournalVerdict["breaks"][number][];
  /** A fault that has no time yet; it gets that of the next valid entry. */
  undated: Pick<JournalVerdict["breaks"][number], "fault" | "seq"> | null;
}

export interface Verification {
  readonly type: "chains";
  readonly sinceMs: number;
  /** Every member that may be a witness has answered. */
  readonly hasAllTestimonies: boolean;
  readonly checks: ReadonlyMap<BoltId, ChainCheck>;
}

export interface JournalContinuations {
  readonly load: { readonly type: "own"; readonly call: CallId } | { readonly type: "peer"; readonly call: CallId };
  readonly call:
    { readonly type: "told"; readonly bolt: BoltId } | { readonly type: "followed"; readonly bolt: BoltId };
  readonly gather:
    | Listing
    | Verification
    | { readonly type: "testimonies"; readonly bolts: readonly BoltId[]; readonly sinceMs: number };
}

export type JournalContext = RoomContext<JournalContinuations>;

/** The named bolt, or all members. A server outside of a spanner still has its own journal. */
export function chosenBolts(text: string | null, world: World): Outcome<readonly BoltId[]> {
  const { self, roster, phase } = world;
  const own = self === null ? [] : [self];
  if (text === null) {
    const members = phase === "left" || phase === "removed" ? [] : roster.view().members;
    return done([...new Set([...members.map(({ id }) => id), ...own])]);
  }
  if (text === ownName(world)) return done(own);
  const found = findBolt(roster.view(), text);
  return found.ok ? done([found.value.id]) : found;
}

/** Asks these bolts, this one too if it is among them, for a page each. */
export function askForPages(
  call: CallId,
  { bolts, request }: { readonly bolts: readonly BoltId[]; readonly request: (bolt: BoltId) => JournalQuery },
  continuation: Listing | Verification,
  ctx: JournalContext,
): void {
  const { self } = ctx.world;
  const kind = continuation.type === "list" ? "journal" : "chains";
  const isStarted = ctx.gather(call, { kind, bolts, request }, continuation);
  if (isStarted && self !== null && bolts.includes(self)) ctx.load(request(self), { type: "own", call });
}

export function boltName(world: World, bolt: BoltId): string {
  return bolt === world.self ? ownName(world) : nameOf(world, bolt);
}

/** Whether the reply comes from a release without journals, which refuses the request as unknown. */
export function keepsNoJournal(reply: PeerReply | null): boolean {
  return reply?.type === "refused" && reply.refusal.code === "REQUEST_INVALID";
}
