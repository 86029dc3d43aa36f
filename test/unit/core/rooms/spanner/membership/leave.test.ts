/** Leaving, with and without a successor. */
import { expect, test } from "vitest";
import { required } from "../../../../../../src/core/kernel/assert.ts";
import type { BoltId } from "../../../../../../src/core/kernel/id.ts";
import { Harness } from "../../../../../support/harness.ts";
import { codeOf, found, leaveTo, reload, spanner } from "../../../../../support/harness-membership.ts";
import { keyOf } from "../../../../../support/toy-signatures.ts";

const leave = { type: "leave", successor: null, dryRun: false } as const;

test("a member leaves for good", () => {
  const harness = new Harness();
  const [, west] = spanner(harness, "east", "west");
  const box = west.ask(leave);
  harness.settle();
  expect(box.answer).toMatchObject({ type: "left", journalKeptBy: ["east"], dryRun: false });
  expect(west.phase).toBe("left");
  expect(codeOf(west.execute(leave))).toBe("NOT_A_MEMBER");
  west.restart();
  expect(west.phase).toBe("left");
});

test("the last member may leave, too", () => {
  expect(codeOf(found(new Harness(), "east").execute(leave))).toBe("left");
});

test("AD-1 a dry run of leave changes nothing", () => {
  const east = found(new Harness(), "east");
  expect(east.execute({ ...leave, dryRun: true })).toMatchObject({ type: "left", row: null });
  expect(east.phase).toBe("member");
});

test("a full disk keeps the member a member: STORAGE_READONLY", () => {
  const east = found(new Harness(), "east");
  east.breakDisk("full");
  expect(codeOf(east.execute(leave))).toBe("STORAGE_READONLY");
  expect(east.phase).toBe("member");
});

test("a successor was never admitted: ALREADY_MEMBER, KEY_REJECTED", () => {
  const [east, west] = spanner(new Harness(), "east", "west");
  const consent = new Uint8Array(64);
  const codeFor = (key: BoltId): string => codeOf(west.execute({ ...leave, successor: { key, consent } }));
  expect(codeFor(east.id)).toBe("ALREADY_MEMBER");
  expect(codeFor(west.id)).toBe("ALREADY_MEMBER");
  expect(codeFor(keyOf("recovery"))).toBe("KEY_REJECTED");
});

test("the successor takes over name, place and patterns", () => {
  const harness = new Harness();
  const [east, west, north] = spanner(harness, "east", "west", "north");
  const heir = harness.bolt("heir");
  leaveTo(west, heir);
  const { members } = west.roster.view();
  expect(members.map(({ id }) => id)).toEqual([east.id, heir.id, north.id]);
  expect(members[1]).toMatchObject({ name: "west", patterns: [{ pattern: "*.west.example.com" }] });
});

test("a successor keeps inherited patterns through starts and reloads, until its file changes", () => {
  const harness = new Harness();
  const [, west] = spanner(harness, "east", "west", "north");
  const heir = harness.bolt("heir");
  leaveTo(west, heir);
  heir.crash();
  heir.write(west.rows().map((row) => ({ type: "row", row })));
  const patterns = (): string[] => {
    return required(heir.roster.view().byId.get(heir.id), "not taken").patterns.map(({ pattern }) => pattern);
  };
  heir.boot();
  harness.settle();
  heir.restart();
  harness.settle();
  expect(patterns()).toEqual(["*.west.example.com"]);
  expect(heir.execute(reload(heir.config.patterns))).toMatchObject({ claimed: false });
  expect(patterns()).toEqual(["*.west.example.com"]);
  expect(heir.execute(reload(["*.new.example"]))).toMatchObject({ claimed: true });
  expect(patterns()).toEqual(["*.new.example"]);
});

test("GR-10 a successor gives up what it has inherited once its host tells of an edit", () => {
  const harness = new Harness();
  const [, west] = spanner(harness, "east", "west");
  const heir = harness.bolt("heir");
  leaveTo(west, heir);
  heir.crash();
  heir.write(west.rows().map((row) => ({ type: "row", row })));
  heir.boot();
  harness.settle();
  expect(heir.execute(reload(heir.config.patterns, { isClaimEdited: false }))).toMatchObject({ claimed: false });
  expect(heir.execute(reload(heir.config.patterns, { isClaimEdited: true }))).toMatchObject({ claimed: true });
});

test("only a server that was never a member consents", () => {
  const harness = new Harness();
  const east = found(harness, "east");
  const genesis = required(east.roster.view().genesis, "no genesis");
  expect(codeOf(east.execute({ type: "consent", genesis, leaver: keyOf("west") }))).toBe("ALREADY_MEMBER");
  const one = harness.bolt("one");
  expect(codeOf(one.execute({ type: "consent", genesis, leaver: one.id }))).toBe("KEY_REJECTED");
});
