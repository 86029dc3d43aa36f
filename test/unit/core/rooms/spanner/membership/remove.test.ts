/** Removal by an elder or the recovery key. */
import { expect, test } from "vitest";
import { required } from "../../../../../../src/core/kernel/assert.ts";
import type { RowId } from "../../../../../../src/core/kernel/id.ts";
import type { HarnessBolt } from "../../../../../support/harness-bolt.ts";
import { Harness } from "../../../../../support/harness.ts";
import { codeOf, invite, joinRequest, loseMessage, spanner } from "../../../../../support/harness-membership.ts";
import { keyOf, secretOf } from "../../../../../support/toy-signatures.ts";

const remove = (bolt: string) => ({ type: "remove", bolt, cut: null, recovery: null, dryRun: false }) as const;
const recovery = { publicKey: keyOf("recovery"), seed: secretOf(keyOf("recovery")) };
const admissionOf = (bolt: HarnessBolt, at: HarnessBolt): RowId =>
  required(at.roster.view().byId.get(bolt.id), "no such member").admittedBy;

test("AD-16 an elder removes with a cut of all heads, also of rows only another member holds", () => {
  const harness = new Harness();
  const [east, west, north] = spanner(harness, "east", "west", "north");
  const { bundle } = invite(north);
  harness.gossip(north, west);
  expect(east.roster.get(bundle.mint)).toBeUndefined();
  const answer = east.execute(remove("north"));
  expect(answer).toMatchObject({ type: "removed", by: east.id, cut: [bundle.mint], notAsked: [] });
  expect(east.roster.view().counts(bundle.mint)).toBe(true);
  harness.gossip();
  expect(north.phase).toBe("removed");
});

test("AD-16 an empty log is cut at the ADMIT", () => {
  const [east, west] = spanner(new Harness(), "east", "west", "north");
  const admit = admissionOf(west, east);
  expect(east.execute(remove("west"))).toMatchObject({ cut: [admit] });
});

test("AD-16 bolts that could not be asked are named, linked or not", () => {
  const harness = new Harness();
  const [east, west, north] = spanner(harness, "east", "west", "north", "south");
  harness.setLink(east, north, false);
  harness.cut(east, west);
  expect(east.execute(remove("south"))).toMatchObject({ type: "removed", notAsked: ["north", "west"] });
});

test("AD-16 a relayed removal names the bolts that the elder could not ask", () => {
  const harness = new Harness();
  const [east, , north, south] = spanner(harness, "east", "west", "north", "south");
  harness.setLink(east, north, false);
  expect(south.execute(remove("west"))).toMatchObject({ type: "removed", by: east.id, notAsked: ["north"] });
});

test("AD-16 the target itself is not asked", () => {
  const [east, west] = spanner(new Harness(), "east", "west", "north");
  expect(codeOf(east.execute(remove("north")))).toBe("removed");
  expect(east.sent.filter(({ type }) => type === "heads").map(({ to }) => to)).toEqual([west.id]);
});

test("AD-16 T11 a cut of the operator's own undoes what came after: admissions beyond it are orphaned", () => {
  const harness = new Harness();
  const [east, west] = spanner(harness, "east", "west");
  const kept = invite(west).bundle.mint;
  const undone = invite(west).bundle.mint;
  harness.gossip();
  expect(codeOf(east.execute({ ...remove("west"), cut: [kept] }))).toBe("removed");
  expect([kept, undone].map((mint) => east.roster.view().counts(mint))).toEqual([true, false]);
});

test("an operator's cut must be rows of the target: CUT_INVALID", () => {
  const [east] = spanner(new Harness(), "east", "west");
  const foreign = required(east.roster.view().genesis, "no genesis");
  for (const cut of [[], [foreign], [keyOf("nothing") as string as RowId]]) {
    expect(codeOf(east.execute({ ...remove("west"), cut }))).toBe("CUT_INVALID");
  }
});

test("a cut of more rows than a row can name is refused", () => {
  const [east, west] = spanner(new Harness(), "east", "west");
  const { admittedBy } = required(east.roster.view().byId.get(west.id), "west is no member");
  const cutOf = (length: number): RowId[] => Array.from({ length }, () => admittedBy);
  expect(codeOf(east.execute({ ...remove("west"), cut: cutOf(65) }))).toBe("CUT_INVALID");
  expect(codeOf(east.execute({ ...remove("west"), cut: cutOf(64) }))).toBe("removed");
});

test("a younger bolt has the oldest linked elder do it", () => {
  const [east, west, north] = spanner(new Harness(), "east", "west", "north");
  expect(north.execute(remove("west"))).toMatchObject({ type: "removed", by: east.id, target: west.id });
  expect(east.roster.view().byId.get(west.id)?.standing.status).toBe("removed");
});

test("an unreachable elder is passed over for the next", () => {
  const harness = new Harness();
  const [east, west, north, south] = spanner(harness, "east", "west", "north", "south");
  harness.cut(south, east);
  expect(south.execute(remove("north"))).toMatchObject({ type: "removed", by: west.id, target: north.id });
});

test("an elder whose disk takes no writes is passed over for the next", () => {
  const [east, west, north, south] = spanner(new Harness(), "east", "west", "north", "south");
  east.breakDisk("full");
  expect(south.execute(remove("north"))).toMatchObject({ type: "removed", by: west.id, target: north.id });
});

test("nobody older is linked: REMOVE_NEEDS_ELDER with the recovery line", () => {
  const [, west] = spanner(new Harness(), "east", "west");
  const next = "run the same command with --recovery-key-file FILE";
  const message = "No member is older than east, so only the recovery key can remove it.";
  expect(west.execute(remove("east"))).toMatchObject({ refusal: { code: "REMOVE_NEEDS_ELDER", message, next } });
});

test("an elder refuses strangers, and targets that are not younger than itself", () => {
  const [east, west, north] = spanner(new Harness(), "east", "west", "north");
  const ask = (to: HarnessBolt, from: string, target: HarnessBolt): string =>
    codeOf(to.askAsPeer({ type: "bolt", bolt: keyOf(from) }, { type: "remove", target: target.id, cut: null }));
  expect(ask(east, "stranger", west)).toBe("NOT_A_MEMBER");
  expect(ask(west, "north", east)).toBe("REMOVE_NEEDS_ELDER");
  expect(ask(north, "east", west)).toBe("REMOVE_NEEDS_ELDER");
  expect(ask(west, "east", north)).toBe("removed");
});

test("the answer of an elder lost on its way: REMOVE_UNCERTAIN", () => {
  const harness = new Harness();
  const [, west, north] = spanner(harness, "east", "west", "north");
  const box = north.ask(remove("west"));
  loseMessage(harness, "request", "remove");
  expect(codeOf(box.answer)).toBe("REMOVE_UNCERTAIN");
  expect(west.phase).toBe("member");
});

test("the recovery key removes the founder itself, in a log of its own", () => {
  const [east, west] = spanner(new Harness(), "east", "west", "north");
  const answer = west.execute({ ...remove("east"), recovery });
  expect(answer).toMatchObject({ type: "removed", by: keyOf("recovery"), target: east.id });
  expect(west.roster.view().byId.get(east.id)?.standing.status).toBe("removed");
  expect(codeOf(west.execute({ ...remove("north"), recovery }))).toBe("removed");
  expect(west.roster.view().alarms).toEqual([]);
});

test("another key is not the recovery key: KEY_REJECTED", () => {
  const [, west] = spanner(new Harness(), "east", "west");
  const other = { publicKey: keyOf("other"), seed: secretOf(keyOf("other")) };
  expect(codeOf(west.execute({ ...remove("east"), recovery: other }))).toBe("KEY_REJECTED");
});

test("refusals of remove: itself, unknown, removed before", () => {
  const harness = new Harness();
  const [east] = spanner(harness, "east", "west");
  expect(codeOf(east.execute(remove("east")))).toBe("REMOVE_SELF");
  expect(codeOf(east.execute(remove("nobody")))).toBe("BOLT_UNKNOWN");
  east.execute(remove("west"));
  const row = { message: { body: { kind: "remove" } } };
  expect(east.execute(remove("west"))).toMatchObject({ refusal: { code: "REMOVED" }, row });
  expect(codeOf(harness.bolt("one").execute(remove("east")))).toBe("NOT_A_MEMBER");
});

test("AD-1 a dry run of remove shows who would do it and with what cut", () => {
  const [east, west, north] = spanner(new Harness(), "east", "west", "north");
  const rows = east.rows().length;
  const planned = { type: "removed", by: east.id, row: null, dryRun: true };
  const cut = [admissionOf(north, east)];
  expect(east.execute({ ...remove("north"), dryRun: true })).toMatchObject({ ...planned, cut });
  expect(north.execute({ ...remove("west"), dryRun: true })).toEqual(east.execute({ ...remove("west"), dryRun: true }));
  expect(east.rows()).toHaveLength(rows);
  expect(west.phase).toBe("member");
});

test("crossed removals: the elder's counts, and the younger is removed", () => {
  const harness = new Harness();
  const [east, west, north] = spanner(harness, "east", "west", "north");
  expect(codeOf(west.execute(remove("north")))).toBe("removed");
  harness.gossip(west, north);
  expect(north.phase).toBe("removed");
  expect(codeOf(east.execute({ ...remove("west"), cut: [admissionOf(west, west)] }))).toBe("removed");
  harness.gossip();
  expect(west.phase).toBe("removed");
  expect(north.phase).toBe("member");
});

test("AD-25 a removal by an elder is acknowledged when its row is here too, with its cut", () => {
  const harness = new Harness();
  const [east, west, north] = spanner(harness, "east", "west", "north");
  // The REMOVE stands on a row that north has not heard of either.
  const { bundle } = invite(west);
  harness.gossip(east, west);
  const answer = north.execute(remove("west"));
  expect(answer).toMatchObject({ type: "removed", by: east.id, cut: [bundle.mint] });
  const row = answer.type === "removed" ? required(answer.row, "no row was written") : required(null, codeOf(answer));
  expect(north.rows().map(({ message }) => message.id)).toContain(row);
  expect(north.roster.view().byId.get(west.id)?.standing).toMatchObject({ status: "removed", row });
});

test("AD-25 the row of an elder that cannot be had: REMOVE_UNCERTAIN", () => {
  for (const hinder of ["disk", "link"]) {
    const harness = new Harness();
    const [east, , north] = spanner(harness, "east", "west", "north");
    const box = north.ask(remove("west"));
    const reply = harness.until((next) => next.type === "reply" && next.reply.type === "removed");
    if (hinder === "disk") north.breakDisk("full");
    else harness.cut(north, east);
    reply.perform();
    harness.settle();
    expect(codeOf(box.answer)).toBe("REMOVE_UNCERTAIN");
  }
});

test("AD-25 another bolt is back when its RETURN is here too, else it is RETURN_UNCERTAIN", () => {
  const harness = new Harness();
  const [east, west] = spanner(harness, "east", "west");
  const back = { type: "return", bolt: "west", dryRun: false } as const;
  const fence = (): void => {
    west.crash();
    harness.run(120_000);
    expect(codeOf(east.execute({ type: "takeover", bolt: "west", dryRun: false }))).toBe("fenced");
    west.boot();
    harness.gossip();
    harness.link();
  };
  fence();
  expect(east.execute(back)).toMatchObject({ type: "returned", bolt: west.id });
  expect(east.roster.view().fenced.has(west.id)).toBe(false);
  fence();
  const box = east.ask(back);
  loseMessage(harness, "request", "return");
  expect(codeOf(box.answer)).toBe("RETURN_UNCERTAIN");
});

test.each([
  ["east", ["west", "north", "south"]],
  ["west", ["north", "south"]],
  ["north", []],
] as const)("a dry run foretells what a cut at the admission of %s undoes", (last, names) => {
  const harness = new Harness();
  const [east, west, north] = spanner(harness, "east", "west", "north");
  harness.bolt("south").execute(joinRequest(invite(north), north));
  invite(east);
  harness.gossip();
  const order = { ...remove("east"), recovery, cut: [admissionOf({ east, west, north }[last], west)] };
  const bolts = names.map((name) => ({
    name,
    isThisServer: name === "west",
    keptBy: admissionOf(name === "west" ? west : north, west),
  }));
  const answer = west.execute({ ...order, dryRun: true });
  const undoes = answer.type === "removed" ? answer.preview : undefined;
  west.execute(order);
  const { members, undone } = west.roster.view();
  expect(undoes).toMatchObject({ bolts, membersLeft: members.length });
  expect(new Set(undoes?.statements.map(({ row }) => row))).toEqual(new Set(undone.map(({ row }) => row)));
});

test("a bolt that the thief has removed counts as a member after the cut", () => {
  const harness = new Harness();
  const [east, west] = spanner(harness, "east", "west", "rogue");
  east.execute(remove("west"));
  harness.gossip();
  const answer = west.execute({ ...remove("east"), recovery, cut: [admissionOf(west, west)], dryRun: true });
  expect(answer).toMatchObject({ preview: { bolts: [{ name: "rogue" }], membersLeft: 1 } });
});

test("an invite for an orphan that is still listed here says how to go on", () => {
  const [east, west] = spanner(new Harness(), "east", "west");
  const bound = { key: west.id, name: "west", patterns: [] };
  expect(JSON.stringify(east.execute({ type: "invite", ttlMs: 3_600_000, bound, dryRun: false }))).toContain(
    "bolt remove west",
  );
});
