/** What a bolt does with machines that are ahead of it, and with versions that were published side by side. */
import { expect, test } from "vitest";
import { runChecks } from "../../../../../../src/adapters/checks/checks.ts";
import type { AgentReply, CheckIn } from "../../../../../../src/core/fleet-model/agent.ts";
import { Writer } from "../../../../../../src/core/kernel/bytes.ts";
import { toHex } from "../../../../../../src/core/kernel/hex.ts";
import { ofMs } from "../../../../../../src/core/kernel/time.ts";
import { policyDigest } from "../../../../../../src/core/policy/live.ts";
import type { BoltConfig } from "../../../../../../src/core/rooms/context.ts";
import type { SignedRow } from "../../../../../../src/core/roster/row.ts";
import { policyContaining } from "../../../../../../sim/scenario/publish.ts";
import { counts } from "../../../../../support/agent-harness.ts";
import { checkIn, reportOf } from "../../../../../support/harness-agents.ts";
import type { HarnessBolt } from "../../../../../support/harness-bolt.ts";
import { Harness } from "../../../../../support/harness.ts";
import { envoyOf } from "../../../../../support/toy-signatures.ts";

type Shown = Pick<CheckIn, "fingerprint" | "mark">;

function publish(bolt: HarnessBolt, says: string): unknown {
  return bolt.execute({ type: "config-publish", policy: policyContaining(says), comment: says, dryRun: false });
}

/** What a new machine shows once this bolt has served it. */
function givenBy(bolt: HarnessBolt): Required<Shown> {
  const reply = checkIn(bolt, "new", { mark: "" });
  if (reply.type !== "policy") throw new Error(`a new machine was answered with ${reply.type}`);
  return { fingerprint: reply.catalog?.fingerprint ?? "", mark: reply.mark ?? "" };
}

/** A bolt of a spanner of two, which has given up waiting for the other. */
function alone(name: string, config: Partial<BoltConfig> = {}): HarnessBolt {
  const harness = new Harness("west", "east");
  const bolt = harness.bolt(name, { staleAfterUs: ofMs(1_000), ...config });
  harness.run(5_000);
  return bolt;
}

/** West has published one version, and east three. */
function apart(config: Partial<BoltConfig> = {}): { east: HarnessBolt; west: HarnessBolt } {
  const east = alone("east");
  const west = alone("west", config);
  publish(west, "own");
  for (const says of ["one", "two", "three"]) publish(east, says);
  return { east, west };
}

function warningsAt(bolt: HarnessBolt): string[] {
  const findings = runChecks(bolt.status(), {}).filter(({ check }) => check.startsWith("policy "));
  return findings.map(({ check, says }) => `${check}: ${says}`);
}

function fence(bolt: HarnessBolt, target: HarnessBolt): void {
  bolt.receiveRows([bolt.forge({ kind: "takeover", target: target.id })]);
}

test("PO-103 a machine keeps a version that its bolt lacks, until a publish there, even of the same bytes", () => {
  const { east, west } = apart();
  const shown = givenBy(east);
  expect(checkIn(west, "web", shown)).toMatchObject({ type: "same" });
  expect(checkIn(west, "web", shown)).not.toHaveProperty("mark");
  expect(warningsAt(west)).toEqual([
    "policy of machines: 1 machine (web.example.com) keeps version 3, which this server cannot serve; it serves version 1",
  ]);
  expect(publish(west, "own")).toMatchObject({ isNew: true, version: 4 });
  expect(warningsAt(west)).toEqual([]);
  expect(checkIn(west, "web", shown)).toMatchObject({ type: "policy", version: 4 });
  expect(publish(west, "own")).toMatchObject({ isNew: false });
  west.receiveRows(east.rows());
  expect(west.roster.view().policies.at(-1)).toMatchObject({ version: 4, author: west.id });
});

/** A stamp with the spanner and author of a real one, and a row that nobody wrote. */
function madeUp({ mark: stamp }: Required<Shown>, row: number, version: number): Required<Shown> {
  const writer = new Writer().hex(stamp.slice(0, 12)).varint(version).byte(1);
  writer.hex(row.toString(16).padStart(64, "0")).hex(stamp.slice(-14, -2)).varint(0);
  return { fingerprint: "ee".repeat(32), mark: toHex(writer.finish()) };
}

test("PO-103 one publish replaces more made-up versions than it can name, but none that may have followed it", () => {
  const { east, west } = apart();
  const real = givenBy(east);
  const stamps = Array.from({ length: 100 }, (_, at) => madeUp(real, at, at % 2 === 0 ? 50 + at : 1e9));
  const replies = (): Set<string> => new Set(stamps.map((shown, at) => checkIn(west, `web${at}`, shown).type));
  expect(replies()).toEqual(new Set(["same"]));
  expect(publish(west, "fix")).toMatchObject({ version: 149 });
  expect(replies()).toEqual(new Set(["policy"]));
  expect(checkIn(west, "later", madeUp(real, 500, 150)).type).toBe("same");
});

test("PO-103 a machine that shows one made-up version after another counts with the last one only", () => {
  const { east, west } = apart();
  const real = givenBy(east);
  for (let at = 0; at < 70; at++) checkIn(west, "liar", madeUp(real, at, at < 69 ? 5_000 : 2));
  checkIn(west, "web", real);
  expect(publish(west, "fix")).toMatchObject({ version: 4 });
  expect(checkIn(west, "web", real).type).toBe("policy");
});

test("a publish counts the machines that have not shown their version since the start", () => {
  const harness = new Harness("west");
  const west = harness.bolt("west");
  publish(west, "own");
  const shown = givenBy(west);
  west.restart();
  expect(publish(west, "own")).toMatchObject({ isNew: false, unheard: 1 });
  expect(publish(west, "next")).toMatchObject({ isNew: true, unheard: 1 });
  checkIn(west, "new", shown);
  expect(publish(west, "last")).not.toHaveProperty("unheard");
});

test("a rollback to the live version is taken while machines are ahead of it", () => {
  const { east, west } = apart();
  const rollback = { type: "config-rollback", version: "1", comment: "", dryRun: false } as const;
  expect(west.execute(rollback)).toMatchObject({ type: "refused" });
  checkIn(west, "web", givenBy(east));
  expect(west.execute(rollback)).toMatchObject({ version: 4, rollback: { to: 1 } });
  expect(checkIn(west, "web", givenBy(east))).toMatchObject({ type: "policy", version: 4 });
});

test("a machine whose catalog stays gets the stamp of the new version, and an older agent gets none", () => {
  const { west } = apart();
  const shown = givenBy(west);
  expect(checkIn(west, "web", shown)).not.toHaveProperty("mark");
  publish(west, "other");
  publish(west, "own");
  expect(checkIn(west, "web", shown)).toMatchObject({ type: "same", mark: givenBy(west).mark });
  expect(checkIn(west, "old", { fingerprint: shown.fingerprint })).not.toHaveProperty("mark");
});

test.each([
  ["its bytes have not arrived", {}, "same"],
  ["PO-8 its bolt is not accepted", { policyAccept: [] }, "policy"],
])("a machine shows a later version, and %s", (_, config, type) => {
  const { east, west } = apart(config);
  west.receiveRows(east.rows());
  expect(checkIn(west, "web", givenBy(east)).type).toBe(type);
});

test("a version beyond a cut is replaced on machines, and is no rival", () => {
  const { east, west } = apart();
  const admit = west.roster.view().byId.get(east.id)?.admittedBy;
  west.receiveRows(east.rows());
  west.receiveRows([west.forge({ kind: "remove", target: east.id, cut: admit === undefined ? [] : [admit] })]);
  expect(checkIn(west, "web", givenBy(east))).toMatchObject({ type: "policy", version: 1 });
  expect(warningsAt(west)).toEqual([]);
});

test.each(["00", "ff".repeat(50)])(
  "a mark that is damaged or of another spanner holds no machine back: %s",
  (stamp) => {
    const { east, west } = apart();
    expect(checkIn(west, "web", { ...givenBy(east), mark: stamp }).type).toBe("policy");
  },
);

test("PO-103 a fix does not replace what the fenced bolt may have published after it", () => {
  const { east, west } = apart();
  const unaware = givenBy(east);
  fence(west, east);
  publish(west, "fix");
  east.receiveRows(west.rows());
  // It publishes only once it has nobody to ask for a second opinion.
  fence(east, west);
  publish(east, "aware");
  expect(checkIn(west, "web", unaware).type).toBe("policy");
  expect(checkIn(west, "db", givenBy(east)).type).toBe("same");
});

test("PO-103 after a takeover an older agent is asked for its last run, and keeps a version with a higher number", () => {
  const { east, west } = apart();
  const { fingerprint } = givenBy(east);
  const ask = (name: string): AgentReply => checkIn(west, name, { fingerprint, reported: 7 });
  const report = (name: string, policyVersion: number): void => {
    const times = { startedMs: 1, tookMs: 1 };
    const run = { number: 7, policyVersion, fingerprint, trigger: "policy", outcomes: [], error: null } as const;
    west.askAsAgent(envoyOf(name), reportOf(west, name, { ...run, ...times, ...counts(0) }));
  };
  expect(ask("before").type).toBe("policy");
  fence(west, east);
  for (const name of ["later", "earlier"]) expect(ask(name)).toMatchObject({ type: "same", wantsRun: true });
  expect(warningsAt(west)).toEqual([]);
  report("later", 3);
  report("earlier", 1);
  expect(ask("later").type).toBe("same");
  expect(ask("earlier").type).toBe("policy");
  expect(warningsAt(west)).toHaveLength(1);
  publish(west, "fix");
  expect(ask("later")).toMatchObject({ type: "policy", version: 4 });
});

test("PO-102 the check names the live version and its rival, unless the bolt does not accept that or it says the same", () => {
  const { east, west } = apart();
  east.receiveRows(west.rows());
  expect(warningsAt(east)).toEqual([
    'policy conflict: version 3 of east ("three") is live, but was published without knowledge of version 1 of west ("own"), whose changes it may lack',
  ]);
  const choosy = apart({ policyAccept: [] });
  choosy.west.receiveRows(choosy.east.rows());
  expect(warningsAt(choosy.west)).toEqual([]);
  const alike = apart();
  publish(alike.east, "own");
  alike.east.receiveRows(alike.west.rows());
  expect(warningsAt(alike.east)).toEqual([]);
});

test("a publish after a restatement that a crash has cut in half is a version of its own", () => {
  const { west } = apart();
  const [first] = west.roster.view().policies;
  const tree = policyDigest(policyContaining("next"));
  const half: SignedRow[] =
    first === undefined ? [] : [west.forge({ kind: "restatement", row: first.row, version: 1, tree })];
  west.receiveRows(half);
  publish(west, "next");
  expect(west.machine.policy).toMatchObject({ version: 2, digest: tree });
});
