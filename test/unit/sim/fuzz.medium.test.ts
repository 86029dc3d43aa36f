/** Random scenarios: fair, the same for the same seed, and small once they have failed. */
import { expect, test } from "vitest";
import { connectMs } from "../../../src/core/agent/delays.ts";
import {
  generateScenario,
  scenarioText,
  loadGenerated,
  type GeneratedScenario,
} from "../../../sim/fuzz/generated-scenario.ts";
import { topics } from "../../../sim/fuzz/topics.ts";
import type { EventGroup } from "../../../sim/fuzz/event-group.ts";
import { shrink, failureKeyOf } from "../../../sim/fuzz/shrink.ts";
import { agentsStartedBy } from "../../../sim/scenario/bounds.ts";
import { faultForms } from "../../../sim/scenario/fault-forms.ts";
import { loadScenario } from "../../../sim/scenario/load.ts";

const seeds = Array.from({ length: 4 }, (_, seed) => seed);

test("SM-2 each seed gives one valid scenario of each topic, and another seed another one", () => {
  for (const about of topics) {
    const texts = seeds.map((seed) => scenarioText(generateScenario(about, seed)));
    expect(seeds.map((seed) => scenarioText(generateScenario(about, seed)))).toEqual(texts);
    expect(new Set(texts).size).toBe(seeds.length);
    for (const [seed, text] of texts.entries()) {
      const loaded = loadScenario(text, "fuzz.yaml");
      // A random operator also freezes patterns that match no machine, and a harmful version may change no line.
      const warnings = loaded.ok
        ? loaded.warnings.filter(({ message }) => /(?:none is frozen|may harm nobody)\.$/u.test(message))
        : [];
      expect(loaded).toEqual({ ok: true, warnings, scenario: loadGenerated(generateScenario(about, seed)) });
    }
  }
});

const drawn = Array.from({ length: 400 }, (_, seed) => generateScenario("all", seed));
const many = drawn.map(loadGenerated);

test("a fault that begins in the time for faults ends before the last repairs", () => {
  for (const [seed, { steps }] of many.entries()) {
    const endUs = 1_000 * (drawn[seed]?.faultsMs[1] ?? 0);
    const repairedUs = steps.findLast((step) => "do" in step && step.do === "repair")?.at ?? 0;
    const late = steps.filter((step) => step.at < endUs && "until" in step && (step.until ?? 0) >= repairedUs);
    expect(late).toEqual([]);
  }
});

test("seeds draw every fault, every shape of world, and runs in bytes", () => {
  const ofTopics = (["damage", "load", "days", "cloud", "convergence"] as const).flatMap((topic) =>
    Array.from({ length: 100 }, (_, seed) => loadGenerated(generateScenario(topic, seed))),
  );
  const steps = [...many, ...ofTopics].flatMap((one) => one.steps);
  const kinds = new Set<string>(steps.map((one) => ("do" in one ? one.do : one.fault)));
  const wanted = [...faultForms.map(({ shape }) => shape.fault.value), "grow", "promote", "leave", "follow-advice"];
  expect(wanted.filter((kind) => !kinds.has(kind))).toEqual([]);
  const shapes = many.map(({ bolts: { each } }) => `${each["b1"]?.standalone === true} ${each["b1"]?.peers?.standby}`);
  expect(new Set(shapes)).toEqual(new Set(["false undefined", "true undefined", "false b2", "true b2"]));
  expect(new Set(many.map(({ bytes }) => bytes))).toEqual(new Set([true, undefined]));
});

test("the handshakes of all agents take a bolt at most two rounds, however often their enrollment is ordered", () => {
  const loads = Array.from({ length: 200 }, (_, seed) => loadGenerated(generateScenario("load", seed)));
  for (const { bolts, steps } of loads) {
    const agents = steps.reduce((sum, step) => sum + agentsStartedBy(step), 0);
    const roundUs = 1_000 * connectMs + (2 * bolts.checkin) / 3;
    expect(agents * (bolts.costs?.connection ?? 0)).toBeLessThanOrEqual(2 * roundUs);
  }
});

test("shrinking leaves the events and settings that a failure needs, and the repairs of their group", async () => {
  const needed = { atMs: 61_000, event: { fault: "restart", bolt: "b2" } } as const;
  const repair = { atMs: 900_000, event: { do: "rebalance", on: "b1" } } as const;
  const group: EventGroup = [needed, { atMs: 62_000, event: { fault: "restart", bolt: "b3" } }, repair];
  const whole = generateScenario("policy", 3);
  const generated: GeneratedScenario = {
    ...whole,
    servers: 5,
    settings: [...whole.settings, { nodes: 7 }],
    runSettings: [{ bytes: true }],
    eventGroups: [...whole.eventGroups, group],
  };
  const small = await shrink(generated, (smaller) =>
    Promise.resolve(smaller.eventGroups.flat().includes(needed) && loadGenerated(smaller).bolts.nodes === 7),
  );
  expect(small).toMatchObject({
    eventGroups: [[needed, repair]],
    settings: [{ nodes: 7 }],
    runSettings: [],
    servers: 2,
  });
});

test("failures are the same when only names, keys and numbers differ", () => {
  const failureKey = (oracle: string, text: string): string | null => failureKeyOf([{ oracle, text }]);
  expect(failureKey("I1", "web1.b2.example.com is served by b1, b3")).toBe(
    failureKey("I1", "web7.b1.example.com is served by b2"),
  );
  expect(failureKey("I2", "lacks the invite on b2 (08e7cb8b3712)")).toBe(
    failureKey("I2", "lacks the invite on b1 (aacb8b371244)"),
  );
  expect(failureKey("I1", "web1.b2.example.com is served by nobody")).not.toBe(
    failureKey("I1", "web1.b2.example.com is served by b1"),
  );
  expect(failureKeyOf([])).toBeNull();
});
