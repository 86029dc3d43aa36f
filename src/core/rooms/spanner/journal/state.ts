/**
 * The state of the journal room, its continuations, and the functions that its files share. A testimony is what a
 * witness knows of another bolt's journal: the last head that it accepted, and any break that it found.
 */
import type { BoltId } from "../../../kernel/id.ts";
import { done, type Outcome } from "../../../kernel/refusal.ts";
import type { Micros } from "../../../kernel/time.ts";
import type {
  JournalHead,
  JournalListRequest,
  JournalPage,
  JournalVerdict,
  KeepJournal,
  Testimony,
  JournalReplica,
} from "../../../protocol/journal.ts";
import type { EndSignIns } from "../../../protocol/sign-ins.ts";
import { findBolt, nameOf, ownName } from "../../../roster/names.ts";
import type { Leave } from "../../../roster/row.ts";
import type { CallId, World } from "../../context.ts";
import type { MemberReply } from "../../gather.ts";
import { formerBolts } from "../keepers.ts";
import type { SpannerContext } from "../world.ts";
import type { OwnReplica, Replicas } from "./replicas.ts";

export interface JournalState {
  readonly testimonies: Map<BoltId, Testimony>;
  readonly alarms: Set<BoltId>;
  /** The bolts whose new entries are being read. The value is true if the bolt has sent another head meanwhile. */
  readonly following: Map<BoltId, boolean>;
  /** The last entry number sent to each peer on its current stream. */
  readonly told: Map<BoltId, number>;
  tellAt: Micros | null;
  readonly replicas: Replicas;
  /** The bolts whose replicas are being filled. */
  readonly fillings: Map<BoltId, Filling>;
  /** For each primary, the state of its copy when the journal was last read from it. */
  readonly copiesRead: Map<BoltId, string>;
  /** For each peer, up to which entry the journals of gone bolts were offered to it on its current stream. */
  readonly offered: Map<BoltId, Map<BoltId, number>>;
}

/**
 * Where entries for a replica come from: their bolt, the copy of its database here, or the replica of another keeper.
 */
export type Origin =
  | { readonly type: "bolt" }
  | { readonly type: "copy"; readonly asOfMs: number }
  | { readonly type: "keeper"; readonly keeper: BoltId; readonly replica: number; readonly asOfMs: number };

export interface Filling {
  readonly origin: Origin;
  isFirstPage: boolean;
  readonly next: Origin[];
  /** The peers that wait until the replica has an entry. */
  readonly callers: { readonly call: CallId; readonly seq: number }[];
}

/** Entries for a replica. A copy does not say its `head`. */
export type PulledPage = Pick<JournalPage, "records" | "more"> & { readonly head?: JournalHead };

/** The journal of `bolt` at `server`: its own, or one of its replicas. */
export interface Source {
  readonly bolt: BoltId;
  readonly server: BoltId;
  readonly replica: JournalReplica | null;
}

/** What the servers have said that they witness and keep. */
export interface Survey {
  readonly replies: ReadonlyMap<BoltId, MemberReply>;
  /** These two are by the bolt whose journal they are about. */
  readonly replicas: ReadonlyMap<BoltId, readonly Source[]>;
  readonly testimonies: ReadonlyMap<BoltId, readonly (Testimony & { readonly by: BoltId })[]>;
}

/** A question about the journals of `bolts`, which is in its second round. */
interface Reading {
  readonly bolts: readonly BoltId[];
  readonly survey: Survey;
  /** For each server the sources that are not read yet, beginning with the one that it is being asked for. */
  readonly unread: Map<BoltId, readonly Source[]>;
}

/** A request with the keys of the bolts that it is `about`. A name may have passed from one bolt to another. */
export type Search = Omit<JournalListRequest, "about"> & { readonly about?: readonly BoltId[] };

export interface ListQuestion {
  readonly request: Search;
  readonly bolts: readonly BoltId[];
  /** The last entry number listed of each source, by the prefix of its bolt's key; of its head if it is superseded. */
  readonly positions: ReadonlyMap<string, number>;
  /** Set when the pages are read a second time, without the servers that failed in the first. */
  readonly isRepeated?: true;
}

export interface Listing extends ListQuestion, Reading {
  readonly type: "list";
  readonly pages: { readonly source: Source; readonly answered: MemberReply }[];
}

/** A bolt that leaves offers its journal, and then each of `others`. `keepers` are those that have taken its own. */
export interface HandingOn {
  readonly type: "handing-on";
  readonly successor: Leave["successor"];
  readonly others: readonly KeepJournal[];
  readonly keepers: string[];
}

/** How far the chain of one bolt has been read. */
export interface ChainCheck {
  readonly source: Source;
  /** The last reply of its server; null until the reading has ended. */
  ended: MemberReply | null;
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

export interface Verification extends Reading {
  readonly type: "chains";
  readonly sinceMs: number;
  /** Every member that may be a witness has answered. */
  readonly hasAllTestimonies: boolean;
  /** Whether the operator has named the bolt. */
  readonly isNamed: boolean;
  readonly checks: ReadonlyMap<BoltId, ChainCheck>;
}

export interface JournalContinuations {
  readonly store:
    | {
        readonly type: "replicated";
        readonly bolt: BoltId;
        readonly replicas: readonly OwnReplica[];
        readonly more: boolean;
      }
    | { readonly type: "leaving"; readonly call: CallId; readonly successor: Leave["successor"] };
  readonly load:
    | { readonly type: "own"; readonly call: CallId; readonly replica: number | null }
    | { readonly type: "peer"; readonly call: CallId; readonly replica: number | null }
    | { readonly type: "pulled"; readonly bolt: BoltId }
    | { readonly type: "superseded"; readonly bolt: BoltId; readonly replica: number; readonly page: PulledPage };
  readonly call:
    | { readonly type: "told"; readonly bolt: BoltId }
    | { readonly type: "followed"; readonly bolt: BoltId }
    | { readonly type: "pulled"; readonly bolt: BoltId }
    | { readonly type: "offered"; readonly to: BoltId; readonly bolt: BoltId };
  readonly gather:
    | ({ readonly type: "survey" } & ListQuestion)
    | Listing
    | ({ readonly type: "testimonies" } & Pick<Verification, "bolts" | "sinceMs" | "isNamed">)
    | Verification
    | EndSignIns
    | HandingOn;
}

export type JournalContext = SpannerContext<JournalContinuations>;

/**
 * The named bolt and the former ones that had its name, or all bolts that are or were members. A server outside of a
 * spanner still has its own journal.
 */
export function chosenBolts(text: string | null, world: World): Outcome<readonly BoltId[]> {
  const { self, roster, phase } = world;
  const own = self === null ? [] : [self];
  const isOut = phase === "left" || phase === "removed";
  const former = isOut ? [] : formerBolts(world);
  if (text === null) {
    const members = isOut ? [] : roster.view().members;
    return done([...new Set([...members.map(({ id }) => id), ...own, ...former])]);
  }
  const wanted = text.toLowerCase();
  const namesakes = former.filter((id) => nameOf(world, id) === wanted || id === wanted);
  if (text === ownName(world) || text === self) return done([...new Set([...own, ...namesakes])]);
  const found = findBolt(roster.view(), text);
  if (found.ok) return done([...new Set([found.value.id, ...namesakes])]);
  return namesakes.length > 0 ? done(namesakes) : found;
}

export function boltName(world: World, bolt: BoltId): string {
  return bolt === world.self ? ownName(world) : nameOf(world, bolt);
}
