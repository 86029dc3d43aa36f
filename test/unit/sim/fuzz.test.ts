/** Random scenarios: fair, the same for the same seed, and small once they have failed. */
import { expect, test } from "vitest";
import {
  generateScenario,
  scenarioText,
  loadGenerated,
  topics,
  type GeneratedScenario,
} from "../../../sim/fuzz/generated-scenario.ts";
import type { EventGroup } from "../../../sim/fuzz/event-group.ts";
import { shrink, failureKeyOf } from "../../../sim/fuzz/shrink.ts";
import { loadScenario } from "../../../sim/scenario/load.ts";
import { play } from "../../../sim/scenario/play.ts";

const seeds = Array.from({ length: 60 }, (_, seed) => seed);

test("SM-2 each seed gives one valid scenario of each topic, and another seed another one", () => {
  for (const about of topics) {
    const texts = seeds.map((seed) => scenarioText(generateScenario(about, seed)));
    expect(seeds.map((seed) => scenarioText(generateScenario(about, seed)))).toEqual(texts);
    expect(new Set(texts).size).toBe(seeds.length);
    for (const [seed, text] of texts.entries())
      expect(loadScenario(text, "fuzz.yaml")).toEqual({
        ok: true,
        warnings: [],
        scenario: loadGenerated(generateScenario(about, seed)),
      });
  }
});

test("only who is gone for good stays off, and every other fault ends before things are put in order", () => {
  for (const seed of seeds) {
    const { steps } = loadGenerated(generateScenario("all", seed));
    const gone = new Set(
      steps.flatMap((step) => ("do" in step && (step.do === "remove" || step.do === "leave") ? [step.bolt] : [])),
    );
    const endless = ["restart", "wipe", "keep-image", "old-image", "clock-jump", "agent-restart"];
    endless.push("agent-keep-image", "agent-old-image");
    for (const step of steps) {
      if ("do" in step || endless.includes(step.fault) || ("until" in step && step.until !== undefined)) continue;
      expect([step.fault, gone.has("bolt" in step ? step.bolt : "")]).toEqual([step.fault, true]);
    }
  }
});

test("what scenarios of all topics are made for happens in some of them", () => {
  const steps = seeds.flatMap((seed) => loadGenerated(generateScenario("all", seed)).steps);
  const kinds = new Set(steps.map((step) => ("do" in step ? step.do : step.fault)));
  const wanted = ["admit", "join", "remove", "leave", "drain", "reassign", "takeover", "return", "take-out", "publish"];
  wanted.push("wipe", "old-image", "partition", "crash", "crash-at-effect", "agent-old-image", "compare-answers");
  expect(wanted.filter((kind) => !kinds.has(kind as never))).toEqual([]);
});

/** b2 is off for good, and nobody says that its envoys may be adopted: not fair, and sure to fail. */
const unfair: EventGroup = [{ atMs: 70_000, event: { fault: "power-cut", bolt: "b2" } }];

test("of a scenario that failed only what it takes is left, and its file fails in the same way", async () => {
  const whole: GeneratedScenario = { ...generateScenario("policy", 3), seed: 3 };
  const generated: GeneratedScenario = { ...whole, eventGroups: [...whole.eventGroups, unfair] };
  const options = { seed: generated.seed, inBytes: false, realCrypto: false, keepRecords: 0 };
  const failureKey = failureKeyOf(play(loadGenerated(generated), options).violations);
  expect(failureKey).toBe("I1 HOST is served by nobody");
  const small = await shrink(generated, (smaller) =>
    Promise.resolve(failureKeyOf(play(loadGenerated(smaller), options).violations) === failureKey),
  );
  expect(small.eventGroups).toHaveLength(2);
  expect(small.eventGroups).toContainEqual(unfair);
  expect(small.servers).toBe(2);
  const loaded = loadScenario(scenarioText(small), "fuzz.yaml");
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
  expect(failureKeyOf(play(loaded.scenario, { ...options, seed: loaded.scenario.seed }).violations)).toBe(failureKey);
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
