/** The orders that an honest bolt can be given in an exploration, as the steps of a history. */
import type { RowId } from "../../../src/core/kernel/id.ts";
import type { Roster } from "../../../src/core/roster/roster.ts";
import { draftVouch } from "../../../src/core/roster/vouch.ts";
import { keyOfName } from "../convergence/bodies.ts";
import { grow } from "../convergence/histories.ts";
import { idsOf } from "../convergence/readings.ts";
import { recoveryNames, type RowStep, type Step } from "../convergence/steps.ts";

export const exploredBolts = ["a", "b", "c"] as const;
export type ExploredBolt = (typeof exploredBolts)[number];

/** Every history begins with three members that hold the same rows, among them an open invite for the key of `d`. */
export const openingSteps: readonly Step[] = [
  { by: "a", do: "invite", as: "invite-b" },
  { by: "a", do: "admit", bolt: "b", invite: "invite-b", as: "admit-b" },
  { by: "a", do: "invite", as: "invite-c" },
  { by: "a", do: "admit", bolt: "c", invite: "invite-c", as: "admit-c" },
  { by: "a", do: "invite", for: "d", as: "invite-d" },
  { by: "a", do: "tell", bolt: "b" },
  { by: "a", do: "tell", bolt: "c" },
];

export const opening = grow(openingSteps);
const invite = opening.rowOf("invite-d").id;

/** A bolt, its roster, and how often the recovery key was replaced at any bolt, which decides the name of the next. */
interface Place {
  readonly by: ExploredBolt;
  readonly roster: Roster;
  readonly replaced: number;
}

interface OrderKind {
  readonly text: string;
  /** The steps name rows by their ids. */
  readonly stepsAt: (place: Place) => RowStep[];
}

export const orderKinds = {
  admit: {
    text: "admits d with the open invite",
    stepsAt: ({ by, roster }) => {
      const view = roster.view();
      return view.counts(invite) && !view.consumedTokens.has(invite) ? [{ by, do: "admit", bolt: "d", invite }] : [];
    },
  },
  leave: { text: "leaves", stepsAt: ({ by }) => [{ by, do: "leave" }] },
  remove: {
    text: "removes a younger bolt, with every cut",
    stepsAt: (place) =>
      exploredBolts.slice(exploredBolts.indexOf(place.by) + 1).flatMap((bolt) => removals(place, bolt)),
  },
  recover: {
    text: "removes another bolt with the recovery key, with every cut",
    stepsAt: (place) => {
      const signer = recoveryNameIn(place.roster);
      // The log of a recovery key forks in good faith, and the roster says which branch is continued.
      const key = keyOfName(signer);
      const after = place.roster.index.heads(key).length > 1 ? place.roster.nextHeader(key, 1, 0).prev : null;
      return othersOf(place.by)
        .flatMap((bolt) => removals(place, bolt))
        .map((step) => ({ ...step, signer, ...(after !== null && { after }) }));
    },
  },
  replace: {
    text: "replaces the recovery key, with and without the former one",
    stepsAt: ({ by, roster, replaced }) => {
      const key = recoveryNames[replaced + 1];
      if (key === undefined || roster.view().members[0]?.id !== keyOfName(by)) return [];
      const former = recoveryNameIn(roster);
      const cut = [...roster.index.headIds(keyOfName(former))];
      const step = { by, do: "replace-recovery", former, key, cut } as const;
      return [step, { ...step, consent: true }];
    },
  },
  vouch: {
    text: "vouches for a row that would not be passed on",
    stepsAt: ({ by, roster }) => {
      const seen = draftVouch(roster, keyOfName(by), 1, 0)?.header.seen ?? null;
      return seen === null ? [] : [{ by, do: "vouch", seen }];
    },
  },
  rekey: { text: "leaves, and names e its successor", stepsAt: ({ by }) => [{ by, do: "leave", successor: "e" }] },
  revoke: {
    text: "revokes the open invite",
    stepsAt: ({ by, roster }) =>
      by === "a" && roster.view().invites.get(invite)?.revoked === null ? [{ by, do: "revoke", invite }] : [],
  },
  pin: { text: "pins a hostname to itself", stepsAt: ({ by }) => [{ by, do: "pin", hostname: "p0-1", bolt: by }] },
  claim: { text: "claims a pattern", stepsAt: ({ by }) => [{ by, do: "claim", patterns: ["p1-*"] }] },
  takeover: {
    text: "takes another bolt for dead",
    stepsAt: ({ by }) => othersOf(by).map((bolt) => ({ by, do: "takeover", bolt })),
  },
  publish: {
    text: "publishes the next version",
    stepsAt: ({ by, roster }) => {
      const version = 1 + Math.max(0, ...roster.view().policies.map((policy) => policy.version));
      return [{ by, do: "publish", version, content: by }];
    },
  },
} as const satisfies Record<string, OrderKind>;

export type OrderName = keyof typeof orderKinds;
export const orderNames = Object.keys(orderKinds) as OrderName[];
export const membershipOrders: readonly OrderName[] = ["admit", "leave", "remove", "recover", "replace", "vouch"];

export function othersOf(bolt: ExploredBolt): ExploredBolt[] {
  return exploredBolts.filter((other) => other !== bolt);
}

/** A cut keeps the opening, and any number of the bolt's later rows. */
function removals({ by, roster }: Place, bolt: ExploredBolt): Extract<RowStep, { do: "remove" }>[] {
  const first: RowId = bolt === "a" ? invite : opening.rowOf(`admit-${bolt}`).id;
  const later = idsOf(roster.ofAuthor(keyOfName(bolt))).filter((id) => !opening.holdings.a.has(id));
  return [first, ...later].map((last) => ({ by, do: "remove", bolt, cut: [last] }));
}

function recoveryNameIn(roster: Roster): (typeof recoveryNames)[number] {
  return recoveryNames.find((name) => keyOfName(name) === roster.view().recoveryKey) ?? "recovery";
}
