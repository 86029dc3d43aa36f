/** What a bolt that is in other hands can put together for an agent that holds `held`, under the second list. */
import type { AgentReply } from "../../src/core/fleet-model/agent.ts";
import { same } from "./agent-harness.ts";
import { anna, bob, db1, eve, firstList, listOf, offerOf, released, spare, type Offer } from "./authors.ts";

/** anna was removed, and the bolt has her key. */
export const secondList = listOf([firstList], [bob, spare], [spare]);
export const today = { lists: [firstList, secondList], by: [bob] };
export const held = released(50, today);

export function served(offer: Pick<Offer, "catalog"> & Partial<Offer>): AgentReply {
  return { ...same, type: "policy", version: 9, ...offer };
}

/** By what is wrong with each. */
export function wrongOffers(): Readonly<Record<string, Pick<Offer, "catalog"> & Partial<Offer>>> {
  const own = offerOf(held);
  const older = offerOf(released(49, today));
  const newer = offerOf(released(51, today));
  const byEve = (...lists: (typeof firstList)[]): Offer => offerOf(released(99, { lists, by: [eve] }));
  const { bytes = new Uint8Array(0), signatures = [] } = newer.signing.release ?? {};
  const withRelease = (release: Offer["signing"]["release"]): Offer => ({
    ...newer,
    signing: { ...newer.signing, release },
  });
  return {
    unsigned: { catalog: newer.catalog },
    "unsigned, without a line": { catalog: null },
    "without a line": { ...own, catalog: null },
    older,
    "of another machine": offerOf(held, db1),
    "an old catalog with a new release": { ...newer, catalog: older.catalog },
    "lists alone": withRelease(null),
    "without signatures": withRelease({ bytes, signatures: [] }),
    "the signature of another release": withRelease({ bytes, signatures: own.signing.release?.signatures ?? [] }),
    "cut before its line": { ...withRelease({ bytes: bytes.slice(0, -70), signatures }), catalog: null },
    "by a stranger": byEve(...today.lists),
    "by a removed author": offerOf(released(99, { ...today, by: [anna] })),
    "under the list before": offerOf(released(99)),
    "signed for git": offerOf(released(99, { ...today, namespace: "git" })),
    "signed for a dry run": offerOf(released(99, { ...today, namespace: "vigo-dry-run" })),
    "of another fleet of these authors": offerOf(released(99, { ...today, lists: [listOf([], [bob, spare], [bob])] })),
    "a list by its newcomer": byEve(...today.lists, listOf([secondList], [bob, eve], [eve])),
    "a branch by a removed author": byEve(firstList, listOf([firstList], [anna, eve])),
    "off by nobody": byEve(...today.lists, listOf([secondList], [], [], 0)),
    "off by a removed author": byEve(firstList, listOf([firstList], [], [anna], 0)),
  };
}
