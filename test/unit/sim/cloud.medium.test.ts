/** The simulated cloud, and the harms that need one. */
import { expect, test } from "vitest";
import { benchCloudHarms } from "../../../sim/bench/cloud-harms.ts";
import { fateOf } from "../../../sim/play/cloud.ts";
import { playUntil } from "../../../sim/play/play.ts";
import type { ScenarioRun } from "../../../sim/play/scenario-run.ts";
import { loadScenario, type LoadedScenario } from "../../../sim/scenario/load.ts";
import type { SimEnvoy } from "../../../sim/world/envoy.ts";

const minuteUs = 60_000_000;
const group = (more = ""): string => `{at: 1m, until: 2h, fault: cloud-group, enrollment_token: web, size: 4, ${more}}`;
const resize = (fields: string): string => `{fault: cloud-resize, enrollment_token: web, ${fields}}`;
const harmful = (harm: string): string => `{at: 5m, do: publish, on: b1, says: bad, harm: {${harm}}}`;

function loaded(steps: readonly string[]): LoadedScenario {
  const first = [
    "{at: 1s, do: publish, on: b1, says: good}",
    "{at: 2s, do: enroll, on: b1, envoys: 1, hostname: db}",
    '{at: 3s, do: make-token, on: b1, as: web, hostnames: "{id}.web.example.com", uses: 500}',
  ];
  const bolts = "{count: 1, each: {b1: {standalone: true}}}";
  return loadScenario(`{name: cloud, bolts: ${bolts}, steps: [${[...first, ...steps].join(", ")}]}`, "cloud.yaml");
}

function played(...steps: string[]): ScenarioRun {
  const read = loaded(steps);
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  return playUntil(read.scenario, { seed: 1, inBytes: false, realCrypto: false, keepRecords: 0 }, 0);
}

/** Plays until the middle of that minute, and gives the running machines of the group. */
function runningAt({ world }: ScenarioRun, minute: number): SimEnvoy[] {
  world.run((minute + 0.5) * minuteUs);
  return world.envoys.filter((envoy) => envoy.isEphemeral && envoy.isUp());
}

const hasSignedOff = ({ departures }: SimEnvoy): boolean => departures.signedOffUs() > 0;

test("a group follows its wanted size, and replaces what has gone until the fault ends", () => {
  const crashes = ["20m", "121m"].map((at) => `{at: ${at}, fault: agent-crash, envoys: "*"}`);
  const run = played(group(), resize("at: 5m, size: 6"), resize("at: 10m, until: 14m, size: 2"), ...crashes);
  const sizes = [1, 6, 7, 12, 14, 21, 22, 130].map((minute) => runningAt(run, minute).length);
  expect(sizes).toEqual([4, 4, 6, 4, 2, 0, 2, 0]);
  expect(run.world.envoys.filter(hasSignedOff)).toHaveLength(4);
});

test("machines are replaced and killed at about their rates, and only the former sign off", () => {
  const run = played(group("lifetime: 12m, killed: 250%/h, boot: 0s"));
  expect(runningAt(run, 120)).toHaveLength(4);
  const having = (fate: string) => run.world.envoys.filter(({ hostname }) => fateOf(run, hostname) === fate);
  expect(Math.abs(having("replaced").length - 40)).toBeLessThan(13);
  expect(Math.abs(having("killed").length - 20)).toBeLessThan(9);
  expect(run.world.envoys.filter(hasSignedOff).length).toBe(having("replaced").length);
});

test.each([
  ["does: gets-replaced, after: 10m", true],
  ["does: gets-replaced, after: 10m, signs_off: false", false],
  ["does: fails", true],
  ["does: cuts-off", false],
])("the cloud replaces its machines, and no others, because of a version that %s", (harm, signsOff) => {
  const run = played(group("unhealthy: 10m"), harmful(harm));
  const first = runningAt(run, 14);
  expect(runningAt(run, 25).filter((envoy) => !first.includes(envoy))).toHaveLength(4);
  expect(first.map(hasSignedOff)).toEqual(Array(4).fill(signsOff));
  expect(run.envoys.get("db")?.isUp()).toBe(true);
});

test("a harm of the first boot strikes only a new machine, until that has run another version", () => {
  const later = ["{at: 30m, do: publish, on: b1, says: good}", "{at: 40m, do: publish, on: b1, says: bad}"];
  const run = played(group(), harmful("does: fails, first_boot: true"), resize("at: 12m, size: 5"), ...later);
  const failingAt = (minute: number) => runningAt(run, minute).flatMap((one, at) => (one.machine.isFailing ? at : []));
  expect([13, 14, 29, 39, 50].map(failingAt)).toEqual([[], [4], [4], [], []]);
});

test.each([
  [resize("at: 5m, size: 1"), "no group yet"],
  [`${group()}, {at: 4s, do: make-token, on: b1, as: web, hostnames: "*"}`, "put {id}"],
  [group("killed: 5%"), "such as 6/h"],
  [group("killed: 100%/ms"), "are played"],
  [harmful("does: fails, signs_off: false"), "take this out"],
])("%s is refused", (step, text) => {
  const read = loaded([step]);
  expect(read.ok ? "" : read.problems[0]?.message).toContain(text);
});

test("the bench tries the kind that is named, and says what has stopped it", () => {
  const lines: string[] = [];
  benchCloudHarms((...figure) => lines.push(figure.join(" ")), { seed: 1, bolts: 1, spot: 0, tries: 3, always: 1 });
  expect(lines).toEqual([expect.stringMatching(/^bad_always_1 1 machines harmed, stopped, failed in wave 1/u)]);
});
