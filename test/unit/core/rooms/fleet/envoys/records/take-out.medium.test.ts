/** Envoys that an operator takes out of the fleet, between simulated bolts and agents. */
import { expect, test } from "vitest";
import type { Verdict } from "../../../../../../../sim/play/play.ts";
import { askSim, enrollAnew, listOf, local, ownersOf, advance } from "../../../../../../support/sim-fleet.ts";
import { required } from "../../../../../../../src/core/kernel/assert.ts";
import { playLines } from "../../../../../../support/play-lines.ts";

const name = "web1.b1.example.com";
const three = [
  "name: three",
  "bolts: {count: 3, tier1: 5s, checkin: 5s}",
  "steps:",
  "  - {at: 0s, do: found, on: b1}",
  "  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}",
  `  - {at: 30s, do: enroll, on: b2, hostname: ${name}}`,
];
const out = (at: string, on: string, id: string, more = ""): string =>
  `  - {at: ${at}, do: take-out, on: ${on}, envoy: ${name}, id: ${id}${more}}`;
const moved = `  - {at: 50s, do: reassign, on: b1, envoy: ${name}, from: b1, to: b3}`;
const another = (at: string): string => `  - {at: ${at}, do: enroll, on: b2, hostname: ${name}}`;

const codes = ({ run }: Verdict, ...ids: string[]): (string | undefined)[] => ids.map((id) => run.answers.get(id));
const heldAt = ({ run }: Verdict, bolt: string): number | undefined => run.bolt(bolt).bolt()?.ledger.held();

test("PL-19 PL-6 an envoy is taken out at a third bolt, and its agent's receipt does not bring it back", () => {
  const restart = "  - {at: 80s, fault: restart, bolt: b1}";
  const again = [out("90s", "b3", "again"), `  - {at: 91s, do: take-out, on: b3, envoy: nobody.example.com, id: none}`];
  const unknown = "expect: [{finally: {answer: none, is: [ENVOY_UNKNOWN]}}]";
  const verdict = playLines([...three, out("60s", "b3", "out"), restart, ...again, unknown, "settle: 60s"]);
  expect(verdict.violations).toEqual([]);
  expect(codes(verdict, "out", "again", "none")).toEqual(["taken-out", "ENVOY_REMOVED", "ENVOY_UNKNOWN"]);
  expect(ownersOf(verdict)).toEqual([""]);
  expect(heldAt(verdict, "b1")).toBe(0);
  expect(verdict.run.bolt("b1").bolt()?.counters().envoys).toBe(0);
});

test("a machine that only a silent bolt knows is not called unknown", () => {
  const crash = "  - {at: 29s, fault: partition, groups: [[b1, b3], [b2]], until: 60s}";
  const refused = "expect: [{at: 59s, expect: {answer: out, is: [OWNER_UNAVAILABLE]}}]";
  expect(playLines([...three, crash, out("45s", "b1", "out"), refused, "settle: 60s"]).violations).toEqual([]);
});

test("EN-4 T32 a hostname is kept for an envoy that moved; once it is out another key comes in", () => {
  const verdict = playLines([...three, moved, another("70s"), out("100s", "b2", "out"), "settle: 120s"]);
  expect(verdict.violations).toEqual([]);
  const before = playLines([...three, moved, another("70s"), "settle: 60s"]);
  expect(ownersOf(before)).toEqual(["b3", ""]);
  expect(codes(verdict, "out")).toEqual(["taken-out"]);
  expect(ownersOf(verdict)).toEqual(["", "b1"]);
});

test("a bolt that is down learns of a removal by itself, also the serving one", () => {
  const crash = (bolt: string): string => `  - {at: 65s, fault: crash, bolt: ${bolt}, until: 90s}`;
  const without = playLines([...three, moved, crash("b3"), out("80s", "b2", "out"), "settle: 60s"]);
  expect(without.violations).toEqual([]);
  expect(codes(without, "out")).toEqual(["taken-out"]);
  expect([...without.run.unconfirmed]).toEqual(["out"]);
  expect(ownersOf(without)).toEqual([""]);
  const late = [out("80s", "b2", "out"), another("95s"), "settle: 120s"];
  const rest = playLines([...three, moved, crash("b1"), ...late]);
  expect(rest.violations).toEqual([]);
  expect(codes(rest, "out")).toEqual(["taken-out"]);
  expect(ownersOf(rest)).toEqual(["", "b1"]);
});

test("a machine that was installed anew comes in with the token it had, once its old key was replaced", () => {
  const verdict = playLines([...three, "settle: 20s"]);
  const { world } = verdict.run;
  const [first] = world.envoys;
  if (first === undefined) throw new Error("nobody enrolled");
  const anew = world.addEnvoy(first.enrollment, verdict.run.bolt("b2"));
  world.run(world.loop.nowUs + 20_000_000);
  expect(anew.saved).toBeNull();
  for (const kind of ["remove", "replace"] as const) {
    const told: string[] = [];
    const request = { type: "take-out", envoy: first.id, kind, dryRun: kind === "remove" } as const;
    world.ask(verdict.run.bolt("b3"), request, ({ type: answer }) => told.push(answer));
    world.run(world.loop.nowUs + 60_000_000);
    expect(told).toEqual(["taken-out"]);
    expect(anew.saved === null).toEqual(kind === "remove");
  }
  expect(ownersOf(verdict)).toEqual(["", "b1"]);
});

const gone = (at: string, on: string, id: string): string => out(at, on, id).replace(name, "web1.b3.example.com");

test("PL-19 who belonged to a dead bolt is out everywhere, adopted or gone as well", () => {
  for (const isGone of [false, true]) {
    const verdict = playLines([
      "name: out of a dead bolt",
      "bolts: {count: 3, tier1: 5s, tier2: 10s, checkin: 5s, license_mode: aggregate}",
      "steps:",
      "  - {at: 0s, do: found, on: b1}",
      "  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}",
      '  - {at: 30s, do: enroll, on: b3, envoys: 2, hostname: "web{n}.b3.example.com", beside: b1}',
      ...(isGone ? ["  - {at: 60s, fault: agent-crash, envoys: web1.b3.example.com}"] : []),
      "  - {at: 65s, fault: power-cut, bolt: b3}",
      "  - {at: 90s, do: takeover, on: b1, bolt: b3}",
      gone("150s", "b2", "out"),
      gone("160s", "b1", "again"),
      "settle: 40s",
    ]);
    expect(codes(verdict, "out", "again")).toEqual(["taken-out", "ENVOY_REMOVED"]);
    for (const on of ["b1", "b2"]) {
      expect(listOf(verdict, on, { readPreference: local }).envoys.map(({ hostname }) => hostname)).toEqual([
        "web2.b3.example.com",
      ]);
      expect(askSim(verdict, on, { type: "licence" })).toMatchObject({ licence: { counted: 1 } });
    }
  }
});

/** b3 is dead, and so was its only machine when it was taken out at b2. */
const outOfDead = [
  "name: out of a dead bolt",
  "bolts: {count: 4, tier1: 5s, tier2: 10s, checkin: 5s, license_mode: aggregate}",
  "steps:",
  "  - {at: 0s, do: found, on: b1}",
  "  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}",
  "  - {at: 30s, do: enroll, on: b1, hostname: web1.b3.example.com}",
  "  - {at: 60s, fault: agent-crash, envoys: web1.b3.example.com}",
  "  - {at: 65s, fault: power-cut, bolt: b3}",
  "  - {at: 90s, do: takeover, on: b1, bolt: b3}",
  "  - {at: 110s, fault: keep-image, bolt: b2, as: before}",
  gone("120s", "b2", "out"),
];

test("PL-19 PL-21 who was taken out of a dead bolt stays out when the bolt that remembers it is put back", () => {
  const verdict = playLines([...outOfDead, "  - {at: 200s, fault: old-image, bolt: b2, image: before}", "settle: 2m"]);
  expect(listOf(verdict, "b1", { readPreference: local }).envoys).toEqual([]);
});

test("a push does not know who was taken out of a dead bolt", () => {
  const verdict = playLines([...outOfDead, "settle: 20s"]);
  const choice = { type: "names", names: ["web1.b3.example.com"] } as const;
  expect(askSim(verdict, "b1", { type: "push", bolt: null, choice, dryRun: false }, 40)).toMatchObject({
    report: { counts: { unreachable: 0 }, unknown: choice.names },
  });
});

test("who was taken out of a dead bolt and is in again counts, also when its new bolt dies", () => {
  const pin = "  - {at: 125s, do: pin, on: b4, hostname: web1.b3.example.com, to: b1}";
  const verdict = playLines([...outOfDead, pin, "settle: 20s"]);
  const envoy = required(verdict.run.world.envoys[0], "it");
  enrollAnew(verdict, envoy, "b1");
  advance(verdict, 60);
  expect(ownersOf(verdict)).toEqual(["b1"]);
  envoy.crash();
  verdict.run.bolt("b1").crash(false);
  advance(verdict, 60);
  askSim(verdict, "b4", { type: "takeover", bolt: verdict.run.bolt("b1").id, dryRun: false });
  advance(verdict, 30);
  expect(listOf(verdict, "b4", { readPreference: local }).envoys.map(({ boltName }) => boltName)).toEqual(["b1"]);
  expect(askSim(verdict, "b4", { type: "licence" })).toMatchObject({ licence: { counted: 1 } });
});

test("PL-19 who was off when it was taken out of a dead bolt is told so by every bolt when it is on again", () => {
  const verdict = playLines([...outOfDead, "settle: 20s"]);
  const { world } = verdict.run;
  const [envoy] = world.envoys;
  envoy?.start();
  world.run(world.loop.nowUs + 300_000_000);
  expect(ownersOf(verdict)).toEqual([""]);
  expect(envoy?.refusal).toBe("ENVOY_REMOVED");
});

test("PL-19 who was taken out of a dead bolt stays out when bolts restart, all at once or one by one", () => {
  const restarts = [["b1", "b2", "b4"], ["b4"], ["b1"], ["b2"]];
  for (const isOff of [true, false]) {
    const verdict = playLines([...outOfDead, "settle: 40s"]);
    const { world } = verdict.run;
    const [envoy] = world.envoys;
    if (!isOff) envoy?.start();
    advance(verdict, 120);
    for (const bolts of restarts) {
      for (const name of bolts) verdict.run.bolt(name).crash(false);
      advance(verdict, 3);
      for (const name of bolts) verdict.run.bolt(name).start();
      advance(verdict, 60);
    }
    envoy?.start();
    advance(verdict, 300);
    expect([isOff, ownersOf(verdict), envoy?.refusal]).toEqual([isOff, [""], "ENVOY_REMOVED"]);
  }
});

test("a machine named in hex digits is not mistaken for the key of another one", () => {
  const story = (name: string): readonly string[] => [
    "name: three",
    "bolts: {count: 3, tier1: 5s, checkin: 5s, each: {b1: {patterns: ['*.b1.example.com', '????']}}}",
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    "  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}",
    '  - {at: 30s, do: enroll, on: b1, hostname: "precious.b3.example.com"}',
    `  - {at: 40s, do: enroll, on: b1, hostname: "${name}"}`,
    "settle: 30s",
  ];
  const name = (playLines(story("zzzz")).run.world.envoys[0]?.id ?? "").slice(0, 4);
  const verdict = playLines(story(name));
  const [precious] = verdict.run.world.envoys;
  expect(precious?.id.slice(0, 4)).toBe(name);
  const out = { type: "take-out", envoy: name, kind: "remove", dryRun: false } as const;
  expect(askSim(verdict, "b2", { type: "reassign", envoy: name, from: "b3", to: "b2", dryRun: false })).toMatchObject({
    refusal: { code: "PLACEMENT_CHANGED" },
  });
  expect(askSim(verdict, "b2", out)).toMatchObject({ type: "taken-out", hostname: name });
  expect(askSim(verdict, "b2", out)).toMatchObject({ type: "refused" });
  expect(ownersOf(verdict)).toEqual(["b3", ""]);
});
