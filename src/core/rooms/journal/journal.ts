/**
 * The journal room: lists and verifies the journals of all bolts, and is a witness of some. The bolt itself writes the
 * entries (bolt/journal-writer.ts). Rules: docs/rules/JOURNAL.md.
 */
import { clonePlain } from "../../kernel/collections.ts";
import type { Deadline } from "../../kernel/time.ts";
import type { LoadPage } from "../../protocol/durable.ts";
import type { JournalHead } from "../../protocol/journal.ts";
import type { PeerReply } from "../../protocol/peer.ts";
import type { Handlers, Room } from "../room.ts";
import { answerList, listEntries } from "./listing.ts";
import type { JournalContext, JournalContinuations, JournalState } from "./state.ts";
import { answerVerdicts, checkPage, readChains, verifyJournals } from "./verifying.ts";
import {
  followAsStandIn,
  onFollowed,
  onHead,
  onTold,
  savedTestimonies,
  tellHead,
  tellSoon,
  testimoniesReply,
  untoldWitnesses,
} from "./witnesses.ts";
import type { World } from "../context.ts";
import { alarmedNames, savedAlarms } from "./alarms.ts";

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
    };
  }

  handlers(ctx: JournalContext): Handlers<JournalContinuations> {
    const state = this.#state;
    const tell = (): void => tellHead(state, this.#head(), ctx);
    return {
      due: tell,
      stop: tell,
      admin: {
        "journal-list": (request, call) => listEntries(call, request, ctx),
        "journal-verify": (request, call) => verifyJournals(call, request, testimoniesReply(state), ctx),
      },
      member: {
        journal: (query, call) => ctx.load(query, { type: "peer", call }),
        "journal-head": ({ head }, call, from) => {
          onHead(state, from, head, ctx);
          ctx.respond(call, { type: "accepted" });
        },
        testimonies: (_, call) => ctx.respond(call, testimoniesReply(state)),
      },
      loaded: {
        own: ({ call }, page) => ctx.addReply(call, this.#replyOf(page)),
        peer: ({ call }, page) => ctx.respond(call, this.#replyOf(page)),
      },
      replied: {
        told: ({ bolt }, outcome) => onTold(state, bolt, outcome, ctx.world),
        followed: ({ bolt }, outcome) => onFollowed(state, bolt, outcome, ctx),
      },
      followUp: { chains: (verification, call, reply) => checkPage(call, verification, reply, ctx) },
      gathered: {
        list: (listing, call, replies) => answerList(call, listing, replies, ctx),
        testimonies: (asked, call, replies) => readChains(call, asked, replies, ctx),
        chains: (verification, call, replies) => answerVerdicts(state, call, verification, replies, ctx),
      },
      facts: {
        journaled: () => tellSoon(state, ctx.world),
        // A witness that leaves the spanner takes its testimony along, so the next member steps in.
        merged: () => {
          if (state.tellAt === null && untoldWitnesses(state, this.#head(), ctx.world).length > 0)
            tellSoon(state, ctx.world);
        },
        linked: ({ bolt }) => {
          state.told.delete(bolt);
          followAsStandIn(state, bolt, ctx);
          if (this.#head().seq > 0) tellSoon(state, ctx.world);
        },
      },
    };
  }

  /** The names of the bolts whose journals were found broken. */
  broken(world: World): string[] {
    return alarmedNames(this.#state, world);
  }

  deadline(): Deadline | undefined {
    const at = this.#state.tellAt;
    return at === null ? undefined : { at, why: "tell the head of the journal" };
  }

  image(): JournalState {
    return clonePlain(this.#state);
  }

  /** Leaves out entries beyond the head: they come from a failed commit, and a restart may undo them. */
  #replyOf(page: LoadPage): PeerReply {
    const head = this.#head();
    const { records, more } = page.type === "journal" ? page : { records: [], more: false };
    return { type: "journal", records: records.filter(({ seq }) => seq <= head.seq), more, head };
  }
}
