/**
 * The journal room: lists and verifies the journals of all bolts, and is a witness and a keeper of some. The bolt itself writes the
 * entries (bolt/journal-writer.ts). Rules: test/rules/JOURNAL.md.
 */
import { clonePlain, compareText } from "../../../kernel/collections.ts";
import type { Deadline } from "../../../kernel/time.ts";
import type { LoadPage } from "../../../protocol/durable.ts";
import type { JournalHead } from "../../../protocol/journal.ts";
import type { PeerReply } from "../../../protocol/peer.ts";
import type { Handlers, OutcomeHandlers, Room } from "../../room.ts";
import { failedWrite } from "../../storage.ts";
import { dueOffers, handOn, handOnNext, offerReplicas, onOffered, takeOffer } from "./handing-on.ts";
import * as keeping from "./keeping.ts";
import { listEntries, onPagesRead, readPages, takePage } from "./listing.ts";
import { savedReplicas, replicaById } from "./replicas.ts";
import { answerSignInsEnded, endSignInsElsewhere, endSignInsHere } from "./sign-outs.ts";
import { readReplica } from "./sources.ts";
import type { JournalContext, JournalContinuations, JournalState } from "./state.ts";
import { answerVerdicts, checkPage, readChains, verifyJournals } from "./verifying.ts";
import {
  followAsStandIn,
  followIfDisplaced,
  onFollowed,
  onHead,
  onTold,
  savedTestimonies,
  tellHead,
  tellSoon,
  testimoniesReply,
  untoldWitnesses,
} from "./witnesses.ts";
import type { World } from "../../context.ts";
import type { SpannerEvent } from "../events.ts";
import { alarmedNames, savedAlarms } from "./alarms.ts";
import { fieldsOf, without, type SelfCheck } from "../../self-check.ts";

type Outcomes = OutcomeHandlers<JournalContinuations>;

export class Journal implements Room<JournalContinuations, JournalState> {
  readonly #state: JournalState;
  readonly #head: () => JournalHead;

  /** `head` returns the newest entry on this bolt's disk. */
  constructor(state: JournalState, head: () => JournalHead) {
    this.#state = clonePlain(state);
    this.#head = head;
  }

  static initial(settings: ReadonlyMap<string, string>): JournalState {
    return {
      testimonies: savedTestimonies(settings),
      alarms: savedAlarms(settings),
      following: new Map(),
      told: new Map(),
      tellAt: null,
      replicas: savedReplicas(settings),
      fillings: new Map(),
      copiesRead: new Map(),
      offered: new Map(),
    };
  }

  handlers(ctx: JournalContext): Handlers<JournalContinuations, SpannerEvent> {
    const state = this.#state;
    const tell = (): void => tellHead(state, this.#head(), ctx);
    return {
      ...this.#outcomeHandlers(ctx),
      due: () => {
        tell();
        offerReplicas(state, ctx);
      },
      stop: tell,
      admin: {
        "end-sign-ins": (request, call) => endSignInsElsewhere(call, request, ctx),
        "journal-list": (request, call) => listEntries(call, request, testimoniesReply(state), ctx),
        "journal-verify": (request, call) => verifyJournals(call, request, testimoniesReply(state), ctx),
      },
      member: {
        "end-sign-ins": (request, call) => endSignInsHere(call, request, ctx),
        journal: (query, call) => ctx.load(query, { type: "peer", call, replica: null }),
        "journal-head": ({ head }, call, from) => {
          onHead(state, from, head, ctx);
          keeping.keepWitnessed(state, from, null, ctx);
          ctx.respond(call, { type: "accepted" });
        },
        testimonies: (_, call) => ctx.respond(call, testimoniesReply(state)),
        "kept-entries": (request, call) => readReplica(state, call, request, ctx),
        "keep-journal": (request, call, from) => takeOffer(state, call, from, request, ctx),
      },
      events: {
        journaled: () => tellSoon(state, ctx.world),
        // A witness that leaves the spanner takes its testimony along, so the next member steps in.
        merged: ({ rows }) => {
          if (state.tellAt === null && untoldWitnesses(state, this.#head(), ctx.world).length > 0)
            tellSoon(state, ctx.world);
          if (rows.length === 0) return;
          followIfDisplaced(state, rows, ctx);
          for (const bolt of state.testimonies.keys()) keeping.keepWitnessed(state, bolt, null, ctx);
          this.#offerSoon(ctx.world);
        },
        linked: ({ bolt }) => {
          state.told.delete(bolt);
          state.offered.delete(bolt);
          if (this.#head().seq > 0) tellSoon(state, ctx.world);
          this.#offerSoon(ctx.world);
        },
        untold: ({ bolt }) => followAsStandIn(state, bolt, ctx),
        "primary-away": () => keeping.keepFromCopies(state, ctx),
        leaving: ({ call, successor }) => ctx.store([], [], { type: "leaving", forCall: call, call, successor }),
      },
    };
  }

  #outcomeHandlers(ctx: JournalContext): Outcomes["store"] & Outcomes["load"] & Outcomes["call"] & Outcomes["gather"] {
    const state = this.#state;
    return {
      stored: {
        replicated: (replicated) => {
          keeping.onReplicated(state, replicated, ctx);
          this.#offerSoon(ctx.world);
        },
        leaving: (leaving) => handOn(state, leaving, this.#head(), ctx),
      },
      notStored: {
        replicated: ({ bolt }) => keeping.endFilling(state, bolt, ctx),
        leaving: ({ call }, why) => ctx.refuse(call, failedWrite(why)),
      },
      loaded: {
        own: ({ call, replica }, page) => ctx.addReply(call, this.#replyOf(page, replica)),
        peer: ({ call, replica }, page) => ctx.respond(call, this.#replyOf(page, replica)),
        pulled: ({ bolt }, page) => {
          keeping.onCopyRead(state, bolt, page, ctx);
          this.#offerSoon(ctx.world);
        },
        superseded: (compared, page) => keeping.onSupersededRead(state, compared, page, ctx),
      },
      replied: {
        told: ({ bolt }, outcome) => onTold(state, bolt, outcome, ctx.world),
        followed: ({ bolt }, outcome) => {
          onFollowed(state, bolt, outcome, ctx);
          keeping.keepWitnessed(
            state,
            bolt,
            outcome.ok && outcome.reply.type === "journal" ? outcome.reply : null,
            ctx,
          );
        },
        pulled: ({ bolt }, outcome) => {
          keeping.onPulled(state, bolt, outcome, ctx);
          this.#offerSoon(ctx.world);
        },
        offered: (offered, outcome) => onOffered(state, offered, outcome, ctx.world),
      },
      followUp: {
        list: (listing, call, reply) => takePage(state, call, listing, reply, ctx),
        chains: (verification, call, reply) => checkPage(state, call, verification, reply, ctx),
        "handing-on": (handing, call, reply, round) => handOnNext(call, handing, reply, round, ctx),
      },
      gathered: {
        "end-sign-ins": (request, call, replies) => answerSignInsEnded(call, request, replies, ctx),
        survey: (question, call, replies) => readPages(state, call, question, replies, ctx),
        list: (listing, call) => onPagesRead(state, call, listing, ctx),
        testimonies: (asked, call, replies) => readChains(state, call, asked, replies, ctx),
        chains: (verification, call) => answerVerdicts(state, call, verification, ctx),
        "handing-on": ({ successor, keepers }, call) =>
          ctx.emit({ type: "journal-handed-on", call, successor, keepers: keepers.toSorted(compareText) }),
      },
    };
  }

  #offerSoon(world: World): void {
    if (dueOffers(this.#state, world).length > 0) tellSoon(this.#state, world);
  }

  /** The names of the bolts whose journals were found broken. */
  broken(world: World): string[] {
    return alarmedNames(this.#state, world);
  }

  deadline(): Deadline | undefined {
    const at = this.#state.tellAt;
    return at === null ? undefined : { at, why: "tell the head of the journal" };
  }

  selfCheck(): SelfCheck<JournalState> {
    // A replica takes its place before its first write, and its time rises without one.
    const filled = ({ replicas }: JournalState): unknown =>
      without(
        "asOfMs",
        [...replicas].filter(([, { head }]) => head.seq > 0),
      );
    return {
      stored: (atStart) => ({ replicas: [filled(this.#state), filled(atStart)] }),
      written: (atStart) => fieldsOf(this.#state, atStart, "testimonies", "alarms"),
      underWay: { following: this.#state.following },
    };
  }

  image(): JournalState {
    return clonePlain(this.#state);
  }

  /** Leaves out entries beyond the head: they come from a failed commit, and a restart may undo them. */
  #replyOf(page: LoadPage, replica: number | null): PeerReply {
    const head = replica === null ? this.#head() : replicaById(this.#state.replicas, replica)?.head;
    if (head === undefined) return { type: "refused", refusal: keeping.notKept, row: null };
    const { records, more } = page.type === "journal" ? page : { records: [], more: false };
    return { type: "journal", records: records.filter(({ seq }) => seq <= head.seq), more, head };
  }
}
