/** CLAIM: changed patterns become a row, at start and on reload. */
import { expect, test } from "vitest";
import type { BoltConfig } from "../../../../../src/core/rooms/context.ts";
import type { HarnessBolt } from "../../../../support/harness-bolt.ts";
import { Harness } from "../../../../support/harness.ts";
import { codeOf, found, invite, reload, spanner } from "../../../../support/harness-membership.ts";

const patternsOf = (bolt: HarnessBolt): string[] =>
  bolt.roster
    .view()
    .byId.get(bolt.id)
    ?.patterns.map(({ pattern }) => pattern) ?? [];
/** The settings that apply. */
const settingsOf = (bolt: HarnessBolt): BoltConfig => bolt.machine.image().world.config;

test("a reload with another certificate is told in the PROFILE and in invites", () => {
  const east = found(new Harness(), "east");
  const tlsPin = "1".repeat(64);
  expect(east.roster.profile(east.id)?.message.tlsPin).not.toBe(tlsPin);
  east.execute(reload(east.config.patterns, { tlsPin }));
  expect(east.roster.profile(east.id)?.message.tlsPin).toBe(tlsPin);
  expect(invite(east).bundle.pin).toBe(tlsPin);
});

test("a reload with other patterns claims them, then applies", () => {
  const east = found(new Harness(), "east");
  expect(east.execute(reload(["*.new.example"]))).toEqual({ type: "reconfigured", claimed: true, dryRun: false });
  expect(patternsOf(east)).toEqual(["*.new.example"]);
  expect(settingsOf(east).patterns).toEqual(["*.new.example"]);
});

test("a reload with the same patterns writes no row", () => {
  const east = found(new Harness(), "east");
  const rows = east.rows().length;
  expect(east.execute(reload(east.config.patterns))).toMatchObject({ claimed: false });
  expect(east.rows()).toHaveLength(rows);
});

test("T7 a reload with an overlapping pattern is refused whole: PATTERN_OVERLAP", () => {
  const [east, west] = spanner(new Harness(), "east", "west");
  const wanted = reload([...west.config.patterns, "a.east.example.com"], { license: Uint8Array.of(1) });
  expect(codeOf(west.execute(wanted))).toBe("PATTERN_OVERLAP");
  expect(patternsOf(west)).toEqual(west.config.patterns);
  expect(settingsOf(west).license).toHaveLength(0);
  expect(patternsOf(east)).toEqual(east.config.patterns);
});

test("a pattern that stands in a row is kept although it is contested", () => {
  const harness = new Harness();
  const [east, west] = spanner(harness, "east", "west");
  for (const bolt of [east, west]) bolt.execute(reload([...bolt.config.patterns, "*.both.example"]));
  harness.gossip();
  expect(west.execute(reload(["*.both.example", "*.more.example"]))).toMatchObject({ claimed: true });
  expect(patternsOf(west)).toEqual(["*.both.example", "*.more.example"]);
});

test("patterns changed while the server was down are claimed at its start", () => {
  const harness = new Harness();
  const east = found(harness, "east");
  east.config = { ...east.config, patterns: ["*.later.example"] };
  east.restart();
  harness.settle();
  expect(patternsOf(east)).toEqual(["*.later.example"]);
});

test("an overlap at start is noted, and the old claim stands", () => {
  const harness = new Harness();
  const [east, west] = spanner(harness, "east", "west");
  const before = patternsOf(west);
  west.config = { ...west.config, patterns: east.config.patterns };
  west.restart();
  harness.settle();
  expect(patternsOf(west)).toEqual(before);
  const detail = expect.stringMatching(/^PATTERN_OVERLAP/) as string;
  expect(west.notes).toContainEqual({ what: "claim-refused", detail });
  expect(west.phase).toBe("member");
});

test("a malformed pattern is refused: CLAIM_INVALID", () => {
  expect(codeOf(found(new Harness(), "east").execute(reload(["UPPER_CASE"])))).toBe("CLAIM_INVALID");
});

test("a server outside any spanner takes settings without a claim", () => {
  const one = new Harness().bolt("one");
  expect(one.execute(reload(["*.one.example", "*.more.example"]))).toMatchObject({ claimed: false });
  expect(settingsOf(one).patterns).toHaveLength(2);
});

test("AD-1 a dry run of a reload says whether it would claim", () => {
  const east = found(new Harness(), "east");
  const answer = east.execute({ ...reload(["*.new.example"]), dryRun: true });
  expect(answer).toEqual({ type: "reconfigured", claimed: true, dryRun: true });
  expect(patternsOf(east)).toEqual(east.config.patterns);
  expect(settingsOf(east).patterns).toEqual(east.config.patterns);
});

test("a changed license is registered in the profile", () => {
  const east = found(new Harness(), "east");
  const license = Uint8Array.of(1, 2, 3);
  east.execute(reload(east.config.patterns, { license }));
  expect(east.roster.profile(east.id)?.message).toMatchObject({ seq: 2, license });
});

test("AD-4 of two reloads in a row the later one wins, also where it takes the patterns back", () => {
  const harness = new Harness();
  const east = found(harness, "east");
  const before = east.config.patterns;
  const boxes = [east.ask(reload(["*.new.example"])), east.ask(reload(before))];
  harness.settle();
  expect(boxes.map(({ answer }) => codeOf(answer))).toEqual(["reconfigured", "reconfigured"]);
  expect(patternsOf(east)).toEqual(before);
  expect(settingsOf(east).patterns).toEqual(before);
});
