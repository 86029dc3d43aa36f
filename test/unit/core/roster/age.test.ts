/** What a long history costs, counted in rows that are looked up, and what happens at the limits on rows. */
import { expect, onTestFinished, test } from "vitest";
import type { BoltId, RowId } from "../../../../src/core/kernel/id.ts";
import { presentationOf } from "../../../../src/core/rooms/spanner/gossip/exchange.ts";
import { gossipLimits } from "../../../../src/core/rooms/spanner/gossip/state.ts";
import { admittedPage, joinPagesMax } from "../../../../src/core/rooms/spanner/membership/answers.ts";
import { rowBytes } from "../../../../src/core/roster/exchange.ts";
import { Roster } from "../../../../src/core/roster/roster.ts";
import { RowIndex } from "../../../../src/core/roster/row-index.ts";
import { joinBytesMax, type Preface, type RowDraft } from "../../../../src/core/roster/row.ts";
import { runAt, statusAnswer } from "../../../support/cli-world.ts";
import { start } from "../../../support/harness-gossip.ts";
import { codeOf, founderWithInvite, invite, joinRequest } from "../../../support/harness-membership.ts";
import { Harness } from "../../../support/harness.ts";
import { makeRow } from "../../../support/roster-builder.ts";
import { keyOf } from "../../../support/toy-signatures.ts";
import { unsigned } from "../../../support/verified.ts";

const east = keyOf("east");
const west = keyOf("west");
const tree = "0".repeat(64);

function twoBolts(harness = new Harness("east", "west")): Roster {
  return Roster.restore({ rows: harness.script.rows, waiting: [], profiles: [] });
}

function write(roster: Roster, author: BoltId, body: RowDraft["body"]): RowId {
  const row = makeRow(roster.nextHeader(author, 1, 0), body);
  roster.merge([row]);
  return row.message.id;
}

function publish(roster: Roster, author: BoltId, count: number, fenced: Preface["fenced"] = []): void {
  for (let left = count; left > 0; left--) {
    if (fenced.length > 0) write(roster, author, { kind: "preface", tree, fenced, known: [], shown: [] });
    write(roster, author, { kind: "policy", version: roster.size(), tree, comment: "" });
  }
}

/** Adds rows that count as so many bytes. */
function swell(roster: Roster, author: BoltId, totalBytes: number): void {
  const bytes = new Uint8Array(16_000);
  for (let added = 0; added < totalBytes; added += bytes.length) {
    const { message } = makeRow(roster.nextHeader(author, 1, 0), { kind: "rollback", to: 1, tree, push: false });
    roster.merge([unsigned(message, author, bytes)]);
  }
}

/** How often the work calls these methods of any index. */
function callsIn(work: () => unknown, names: readonly (keyof RowIndex)[] = ["get", "prevOf", "returnsOf"]): number {
  let calls = 0;
  const methods = Object.getOwnPropertyDescriptors(RowIndex.prototype);
  onTestFinished(() => void Object.defineProperties(RowIndex.prototype, methods));
  for (const name of names) {
    Reflect.set(RowIndex.prototype, name, function (this: RowIndex, ...given: unknown[]): unknown {
      calls++;
      return (methods[name].value as (...all: unknown[]) => unknown).apply(this, given);
    });
  }
  work();
  return calls;
}

test.each([
  ["one failover", 1, true],
  ["fifty failovers", 50, true],
  ["a failover after which the dead bolt publishes without a return", 1, false],
])("ordering the versions stays linear after %s", (_, failovers, returns) => {
  const roster = twoBolts();
  publish(roster, east, 500);
  for (let left = failovers; left > 0; left--) {
    const takeover = write(roster, west, { kind: "takeover", target: east });
    publish(roster, west, 50 / failovers, [{ bolt: east, takeover }]);
    if (returns) write(roster, east, { kind: "return", takeovers: [takeover] });
    publish(roster, east, 1_000 / failovers);
  }
  expect(callsIn(() => expect(roster.view().policies).toHaveLength(1_550))).toBeLessThan(15 * roster.size());
});

test("a new row does not cost a walk through the log of a removed bolt", () => {
  const roster = twoBolts();
  publish(roster, west, 500);
  write(roster, east, { kind: "remove", target: west, cut: roster.index.headIds(west) });
  const look = (): unknown => [roster.digest(), roster.view().undone];
  look();
  publish(roster, east, 1);
  expect(callsIn(look, ["get", "isAncestorByPrev"])).toBeLessThan(10);
});

test("two joins at once walk the roster once each", () => {
  const roster = twoBolts();
  swell(roster, east, 2_000_000);
  const admits = [east, west].map((author) => write(roster, author, { kind: "claim", patterns: [] }));
  const readAll = (): void => {
    for (let page = 0; page < 40; page++)
      for (const admit of admits) expect(admittedPage(roster, admit, page)).toMatchObject({ admit, pages: 42 });
  };
  expect(callsIn(readAll)).toBeLessThanOrEqual(4 * roster.size());
});

test("a start indexes each row once", () => {
  const bolt = start(new Harness("east", "west"), "east");
  expect(callsIn(() => bolt.restart(), ["add"])).toBe(bolt.roster.size());
});

test("T25 half of what a join takes raises the alarm, and more than all of it spends no invite", async () => {
  const { harness, east: member } = founderWithInvite();
  swell(member.roster, member.id, 0.49 * joinBytesMax);
  expect(member.status().alarms).toEqual([]);
  swell(member.roster, member.id, 0.01 * joinBytesMax);
  const { out } = await runAt("spanner status", () => statusAnswer({ alarms: member.status().alarms }));
  expect(out).toContain("61 MiB, and no bolt can join beyond 120 MiB");
  swell(member.roster, member.id, 0.5 * joinBytesMax);
  const ticket = invite(member);
  expect(codeOf(harness.bolt("one").execute(joinRequest(ticket, member)))).toBe("ROSTER_TOO_LARGE");
  expect(member.roster.view().consumedTokens.size).toBe(0);
});

test("a joiner takes the pages of the largest roster, shows its progress, and says why it takes no more", () => {
  const roster = twoBolts();
  swell(roster, east, joinBytesMax);
  const largest = admittedPage(roster, write(roster, east, { kind: "claim", patterns: [] }), 0);
  if (largest.type !== "admitted") throw new Error(largest.type);
  const { harness, ticket } = founderWithInvite();
  const joiner = harness.bolt("one");
  const joinWith = (pages: number) => {
    harness.responders.set("https://old.example", ({ request, end }) => {
      if (request.type === "join" && request.page === 0) end({ ok: true, reply: { ...largest, rows: [], pages } });
    });
    const box = joiner.ask({ ...joinRequest(ticket), from: ["https://old.example"] });
    harness.run(10);
    return box.answer;
  };
  expect(joinWith(joinPagesMax + 1)).toMatchObject({ refusal: { code: "ROSTER_TOO_LARGE" } });
  expect(joinWith(largest.pages)).toBeNull();
  expect(joiner.status().joinProgress).toEqual({ received: 1, pages: largest.pages });
});

test("GS-15 a presentation is cut to the bytes that a member takes", () => {
  const roster = twoBolts();
  swell(roster, east, 1.1 * gossipLimits.presentedBytes);
  const last = write(roster, east, { kind: "claim", patterns: [] });
  const rows = presentationOf(roster, last);
  expect(rows.at(-1)?.message.id).toBe(last);
  const spareBytes = rows.reduce((left: number, row) => left - rowBytes(row), gossipLimits.presentedBytes);
  expect(spareBytes).toBeGreaterThanOrEqual(0);
  expect(spareBytes).toBeLessThan(17_000);
});

test.each([
  { missed: 0, isLearnt: true },
  { missed: 9_000, isLearnt: false },
])("GS-15 a new bolt of an old spanner meets a member that has missed $missed rows", ({ missed, isLearnt }) => {
  const harness = new Harness("east", "west");
  let seen = harness.script.lastOf("east");
  for (let at = 0; at < gossipLimits.presentedRows; at++)
    seen = harness.script.write("east", { kind: "rollback", to: 1, tree, push: false }, { seen }).message.id;
  harness.script.join("east", "late");
  const member = start(harness, "west", { multicast: false }, harness.script.rows.slice(0, -2 - missed));
  const late = start(harness, "late", { multicast: false });
  harness.link(late, member);
  harness.run(3_000);
  expect(member.roster.view().byId.has(late.id)).toBe(isLearnt);
  expect(member.notes.some(({ what }) => what === "far-behind")).toBe(!isLearnt);
  // One presentation has about 80 pages, and the next waits for a backoff.
  expect(late.count("present-ancestry")).toBeLessThan(300);
});
