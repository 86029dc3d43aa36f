/** CLAIM: changed patterns become a row, at start and on reload. */
import { expect, test } from "vitest";
import type { BoltConfig } from "../../../../../../src/core/rooms/context.ts";
import { Roster } from "../../../../../../src/core/roster/roster.ts";
import type { HarnessBolt } from "../../../../../support/harness-bolt.ts";
import { Harness } from "../../../../../support/harness.ts";
import { codeOf, found, invite, reload, spanner } from "../../../../../support/harness-membership.ts";
import { hostname } from "../../../../../support/patterns.ts";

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

/** The owner of a name at a bolt that has got the first rows only, for each number of rows. */
function ownersRowByRow(bolt: HarnessBolt): (string | undefined)[] {
  const roster = Roster.create();
  return bolt.roster.ofAuthor(bolt.id).map((row) => {
    roster.merge([row]);
    return roster.routing().route(hostname("mail1"))?.pattern?.text;
  });
}

test("VI-26 a change between * and the rest leaves no gap, wherever the rows are cut off", () => {
  const east = found(new Harness(), "east");
  east.execute(reload(["*"]));
  east.execute(reload([], { takesRest: true }));
  east.execute(reload(["*"]));
  expect(ownersRowByRow(east).slice(1)).toEqual(["*", "*", "(the rest)", "*", "*"]);
});

test("VI-26 a founder has the rest by the time that it answers", () => {
  const east = new Harness().bolt("east", { takesRest: true });
  const answer = east.execute({ type: "init", dryRun: false });
  expect(answer).toMatchObject({ type: "founded", genesis: east.roster.view().genesis });
  expect(east.roster.ofAuthor(east.id).map(({ message }) => message.body.kind)).toEqual(["genesis", "rest"]);
});

test("VI-26 a second bolt is refused the rest, with all its other new settings", () => {
  const harness = new Harness();
  const [east, west] = spanner(harness, "east", "west");
  east.execute(reload([], { takesRest: true }));
  harness.gossip();
  expect(west.execute(reload(["db*"], { takesRest: true }))).toMatchObject({
    refusal: { code: "PATTERN_OVERLAP", message: "Only one bolt can take the rest, and east has it." },
  });
  expect(patternsOf(west)).toEqual(west.config.patterns);
  expect(west.execute({ type: "route-explain", hostname: "db1" })).toMatchObject({
    route: { ownerName: "east", pattern: "(the rest)", because: "No pattern matches it, and east takes the rest." },
  });
});
