/** The theme `authors` of random scenarios: signed policies, changes of the list, and bolts that forge offers. */
import { signings, type Signed } from "../../scenario/author.ts";
import { forgeries } from "../../scenario/forged-offers.ts";
import { authorKeys, authorOf } from "../../world/authors.ts";
import {
  asked,
  drawRecipe,
  inTurn,
  publishedCrates,
  rolledBackBy,
  someBolt,
  someMachines,
  triedVersion,
} from "../config-events.ts";
import {
  momentAfter,
  momentText,
  type EventGenerator,
  type EventInput,
  type GeneratorContext,
} from "../event-group.ts";
import type { Theme } from "../theme.ts";

function drawSigned({ random }: GeneratorContext, percentEnough: number): Signed {
  return random.percent(percentEnough) ? "enough" : random.pick(signings.slice(1));
}

/** A list has one author more than it needs. */
function listed(context: GeneratorContext): Extract<EventInput, { do: "set-authors" }> {
  const { random } = context;
  const drawn = authorKeys.filter(() => random.percent(75));
  const keys = new Set(drawn.map(authorOf)).size < 2 ? [...authorKeys] : drawn;
  const need = Math.min(random.pick([1, 2, 2, 3]), new Set(keys.map(authorOf)).size - 1);
  return { do: "set-authors", on: someBolt(context), keys, need };
}

const changedList: EventGenerator = (context) =>
  inTurn(context, { ...listed(context), old: drawSigned(context, 75), new: drawSigned(context, 85) });

const turnedOff: EventGenerator = (context) => {
  if (!context.random.percent(40)) return null;
  return inTurn(context, { do: "set-authors", on: someBolt(context), keys: [], need: 0, old: drawSigned(context, 70) });
};

const tooFew: EventGenerator = (context) =>
  inTurn(context, {
    do: "publish-crates",
    on: someBolt(context),
    ...drawRecipe(context),
    signed: drawSigned(context, 0),
  });

const unsigned: EventGenerator = (context) => {
  const on = someBolt(context);
  const says = `at ${momentText(context.nowMs)}`;
  return inTurn(
    context,
    context.random.pick<EventInput>([
      { do: "publish", on, says },
      { do: "rollback", on, version: "1" },
    ]),
  );
};

const proposed: EventGenerator = (context) => {
  const signed = drawSigned(context, 10);
  const proposal: EventInput = context.random.percent(70)
    ? { do: "publish-crates", on: someBolt(context), ...drawRecipe(context), signed, propose: true }
    : { ...listed(context), old: signed, propose: true };
  const signing: EventInput[] = context.random.percent(70) ? [{ do: "sign-proposal", on: someBolt(context) }] : [];
  return inTurn(context, proposal, ...signing);
};

const replayed: EventGenerator = (context) =>
  inTurn(context, { do: "replay-release", on: someBolt(context), version: context.random.between(1, 5) });

const forged: EventGenerator = (context) => {
  const forge = (): EventInput => ({
    do: "forge-policy",
    envoys: someMachines(context),
    offer: context.random.pick(forgeries),
  });
  return inTurn(context, forge(), { do: "push", on: someBolt(context), envoys: "*" }, forge());
};

/** Two bolts change the list at once, and authors merge the two. */
const branched: EventGenerator = (context) => {
  const { actors, random, nowMs } = context;
  const one = random.pick(actors.members());
  const other = random.pick(actors.others(one));
  return [
    ...[one, other].map(({ name }) => ({ atMs: nowMs, event: { ...listed(context), on: name } })),
    { atMs: momentAfter(context, 2_000, 20_000), event: { do: "merge-authors", on: one.name } },
  ];
};

/** All keys are lost: a new list begins, and most bolts and machines are reset. */
const begunAnew: EventGenerator = (context) => {
  const { actors, random } = context;
  if (!random.percent(30)) return null;
  const bolts = actors
    .members()
    .slice(0, 5)
    .filter(() => random.percent(85));
  const resets = bolts.map(({ name }): EventInput => ({ do: "reset-authors", on: name }));
  return inTurn(context, { ...listed(context), anew: true }, ...resets, { do: "pin-authors", envoys: "*" });
};

const pinned: EventGenerator = (context) => inTurn(context, { do: "pin-authors", envoys: someMachines(context) });

const tried: EventGenerator = (context) => {
  const first = {
    do: "try-policy",
    on: someBolt(context),
    envoys: someMachines(context),
    ...drawRecipe(context),
  } as const;
  return inTurn(context, { ...first, signed: drawSigned(context, 65) }, { ...first, again: true });
};

export const authorsTheme: Theme = (context) => {
  const { random, nowMs } = context;
  const on = someBolt(context);
  const onMs = random.percent(80) ? nowMs - 15_000 : momentAfter(context, 0, 60_000);
  return {
    groups: [
      [{ atMs: nowMs - 20_000, event: { do: "publish", on, says: "before the authors" } }],
      [{ atMs: onMs, event: { ...listed(context), on } }],
    ],
    events: [
      publishedCrates,
      publishedCrates,
      forged,
      forged,
      forged,
      rolledBackBy,
      asked,
      triedVersion,
      changedList,
      turnedOff,
      tooFew,
      unsigned,
      proposed,
      replayed,
      branched,
      begunAnew,
      pinned,
      tried,
    ],
  };
};
