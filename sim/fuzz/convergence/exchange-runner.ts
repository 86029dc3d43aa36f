/**
 * Runs an exchange between two rosters as between two bolts, over reliable calls, and counts the messages. Sizes are
 * upper bounds of those on the wire.
 */
import { Bug } from "../../../src/core/kernel/assert.ts";
import {
  answerFetch,
  answerReconcile,
  exchangeLimits,
  fetchPastKnown,
  planAfterReconcile,
  profileBytes,
  rowBytes,
  type FetchRequest,
  type OfferPage,
  type ReconcilePlan,
  type ReconcileRequest,
  type ReconcileReply,
} from "../../../src/core/roster/exchange.ts";
import type { SignedProfile } from "../../../src/core/roster/profile.ts";
import type { Roster } from "../../../src/core/roster/roster.ts";
import type { SignedRow } from "../../../src/core/roster/row.ts";
import { headsBytes, vectorOf } from "../../../src/core/roster/vector.ts";

/** The traffic of one exchange, in bytes. */
export interface Traffic {
  /** Vectors, heads, locators and ids. */
  naming: number;
  /** Rows and profiles, repeats included. */
  content: number;
  rows: number;
  /** The number of fetches, and of offered profiles that the responder had in that state or a newer one. */
  fetches: number;
  staleOffers: number;
  largest: number;
}

const idBytes = 34;

/** One exchange, from the first `reconcile` to the last `offer`. Throws when it does not end. */
export function exchange(asker: Roster, responder: Roster, limitBytes: number = exchangeLimits.pageBytes): Traffic {
  const moved: Traffic = { naming: 0, content: 0, rows: 0, fetches: 0, staleOffers: 0, largest: 0 };
  let request: ReconcileRequest | undefined = { vector: vectorOf(asker), digest: asker.digest() };
  for (let rounds = 0; request !== undefined; rounds++) {
    if (rounds > 1_000) throw new Bug("an exchange does not end");
    note(moved, { naming: vectorSize(request) });
    const reply = answerReconcile(responder, request, limitBytes);
    note(moved, {
      naming: sum([...reply.behind, ...reply.ahead], headsBytes) + reply.missingProfiles.length * idBytes,
      ...reply,
    });
    take(asker, reply);
    request = finish(asker, responder, { reply, askedDigest: request.digest }, limitBytes, moved);
  }
  return moved;
}

function finish(
  asker: Roster,
  responder: Roster,
  { reply, askedDigest }: { readonly reply: ReconcileReply; readonly askedDigest: string },
  limitBytes: number,
  moved: Traffic,
): ReconcileRequest | undefined {
  const planNow = (): ReconcilePlan => planAfterReconcile(asker, reply, askedDigest);
  let plan = planNow();
  for (let size = -1; plan.fetch !== undefined && size !== asker.size(); plan = planNow()) {
    size = asker.size();
    for (let fetch: FetchRequest | undefined = plan.fetch; fetch !== undefined;) {
      note(moved, { naming: fetchSize(fetch) });
      moved.fetches++;
      const fetched = answerFetch(responder, fetch, limitBytes);
      note(moved, { rows: fetched.rows });
      fetch = fetchPastKnown(asker, fetch, fetched);
      asker.merge(fetched.rows);
    }
  }
  for (const page of plan.offer) {
    note(moved, page);
    for (const profile of page.profiles)
      if (responder.profile(profile.message.origin) !== undefined && !responder.isNewProfile(profile))
        moved.staleOffers++;
    take(responder, page);
  }
  return plan.next;
}

function take(roster: Roster, { rows, profiles }: OfferPage): void {
  roster.merge(rows);
  for (const profile of profiles) roster.mergeProfile(profile);
}

function note(
  moved: Traffic,
  message: { naming?: number; rows?: readonly SignedRow[]; profiles?: readonly SignedProfile[] },
): void {
  const content = sum(message.rows ?? [], rowBytes) + sum(message.profiles ?? [], profileBytes);
  moved.naming += message.naming ?? 0;
  moved.content += content;
  moved.rows += message.rows?.length ?? 0;
  moved.largest = Math.max(moved.largest, content + (message.naming ?? 0));
}

function vectorSize({ vector }: ReconcileRequest): number {
  return sum(vector.heads, headsBytes) + vector.profiles.length * 46;
}

function fetchSize({ ids, locator }: FetchRequest): number {
  return ids.length * idBytes + sum(locator, (each) => headsBytes({ author: each.author, heads: each.ids }));
}

function sum<T>(items: readonly T[], size: (item: T) => number): number {
  return items.reduce((total, item) => total + size(item), 0);
}
