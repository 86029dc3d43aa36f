/** Faults at a rate, and harms that strike only some runs or machines. */
import { expect, test } from "vitest";
import { playUntil } from "../../../sim/play/play.ts";
import type { ScenarioRun } from "../../../sim/play/scenario-run.ts";
import { eventText } from "../../../sim/scenario/event-text.ts";
import { loadScenario, type LoadedScenario } from "../../../sim/scenario/load.ts";

const hourUs = 3_600_000_000;
const day = "at: 10m, until: 70m";
const reboots = `{${day}, fault: machines-reboot, rate: 400%/h, takes: 10s..1m}`;

function loaded(steps: readonly string[]): LoadedScenario {
  const first = [
    '{at: 2s, do: enroll, on: b1, envoys: 10, hostname: "web{n}"}',
    "{at: 1s, do: publish, on: b1, says: a}",
  ];
  const bolts = "{count: 1, each: {b1: {standalone: true}}}";
  return loadScenario(`{name: day, bolts: ${bolts}, steps: [${[...first, ...steps].join(", ")}]}`, "day.yaml");
}

function played(steps: readonly string[], untilUs = 1.2 * hourUs, seed = 1): ScenarioRun {
  const read = loaded(steps);
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  return playUntil(read.scenario, { seed, inBytes: false, realCrypto: false, keepRecords: 0 }, untilUs);
}

const struck = ({ strikes }: ScenarioRun): number[] => strikes.counts().map((count) => count.struck);

function eventsOf({ model }: ScenarioRun, kind: string): string[] {
  return model.history.events.map(eventText).filter((text) => text.startsWith(kind));
}

/** Plays on, and gives the runs of each machine as a line, with x for a failed one. */
function runsOf({ world }: ScenarioRun): string {
  const lines = new Map<string, string>();
  world.onRun = ({ hostname }, { counts }) =>
    void lines.set(hostname, `${lines.get(hostname) ?? ""}${counts.failed > 0 ? "x" : "."}`);
  world.run(1.5 * hourUs);
  return [...lines.values()].join("\n");
}

test("machines reboot at about their rate, as the seed says, and are all back at the end", () => {
  const run = played([reboots]);
  const crashes = eventsOf(run, "agent-crash");
  expect(struck(run)).toEqual([crashes.length]);
  expect(Math.abs(crashes.length - 40)).toBeLessThan(15);
  expect(run.world.calm.had("machine")).toBe(true);
  expect(run.world.envoys.every((envoy) => envoy.isUp())).toBe(true);
  const flakes = `{${day}, fault: resource-flakes, resource: file /etc/scenario, share: 5%}`;
  expect(eventsOf(played([flakes, reboots]), "agent-crash")).toEqual(crashes);
  expect(eventsOf(played([reboots], undefined, 2), "agent-crash")).not.toEqual(crashes);
});

test("new machines get unused names, and retired ones are removed once their server is back", () => {
  const run = played([
    `{${day}, fault: machines-arrive, rate: 12/h, on: b1, hostname: "web{n}"}`,
    `{${day}, fault: machines-retire, rate: 12/h}`,
    "{at: 30m, until: 50m, fault: stop, bolt: b1}",
  ]);
  const [arrived = 0, retired = 0] = struck(run);
  expect(Math.min(arrived, retired)).toBeGreaterThan(2);
  expect(run.refusedOrders).toEqual([]);
  expect(run.bolt("b1").status()?.bolts[0]?.counters.envoys).toBe(10 + arrived - retired);
});

test("a flake fails one run of a machine that it names, and none after its end", () => {
  const run = played([`{${day}, fault: resource-flakes, envoys: web1*, resource: file /etc/scenario, share: 30%}`], 0);
  const runs = runsOf(run);
  expect(struck(run)).toEqual([runs.match(/x/gu)?.length]);
  expect(runs.match(/x.*\.{3}$/gmu)).toHaveLength(2);
  expect(runs).toContain(".x.");
});

const harmful = (harm: string): string => `{at: 10m, do: publish, on: b1, says: b, harm: {${harm}}}`;

test("a harm may fail only some runs, or only some machines", () => {
  expect(runsOf(played([harmful("does: fails, runs: 50%")], 0)).match(/x\.+x.*/gu)).toHaveLength(10);
  const lines = runsOf(played([harmful("does: fails, machines: 50%")], 0)).split("\n");
  expect(new Set(lines.map((line) => line.slice(-8)))).toEqual(new Set(["xxxxxxxx", "........"]));
});

test("a machine that a version has powered off starts only after an edit", () => {
  const steps = [
    harmful("does: powers-off, after: 1m"),
    "{at: 20m, do: publish, on: b1, says: c}",
    "{at: 21m, do: edit, envoys: web2}",
    '{at: 22m, fault: agent-restart, envoys: "*"}',
  ];
  expect(played(steps).world.envoys.flatMap((one) => (one.isUp() ? one.hostname : []))).toEqual(["web2"]);
});

test.each([
  [`{${day}, fault: machines-reboot, rate: 5%}`, "rate", "such as 6/h"],
  [`{${day}, fault: machines-reboot, rate: 1/0s}`, "rate", "such as 6/h"],
  [`{${day}, fault: machines-go-off, rate: 100%/ms}`, "rate", "at most 100000"],
  [`{${day}, fault: machines-retire, rate: 1/h, envoys: db*}`, "envoys", "envoy"],
  [`{${day}, fault: machines-arrive, rate: 1%/d, on: b1, hostname: "n{n}"}`, "rate", "a number above 0"],
  [`{${day}, fault: machines-arrive, rate: 1/h, on: b1, hostname: new}`, "hostname", "put {n}"],
  [`{${day}, fault: resource-flakes, resource: file /x, share: 1%}`, "resource", "resource"],
  [harmful("does: cuts-off, runs: 5%"), "harm.runs", "take runs out"],
])("%s is refused", (step, field, words) => {
  expect(loaded([step])).toHaveProperty("problems.0.path", `steps[2].${field}`);
  expect(loaded([step])).toHaveProperty("problems.0.message", expect.stringContaining(words));
});
