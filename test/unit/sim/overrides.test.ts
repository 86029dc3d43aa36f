/** The names and values of `--set`, and the step that admits however many bolts there are. */
import { expect, test } from "vitest";
import { loadScenario, scenarioContent } from "../../../sim/scenario/load.ts";
import { overridden } from "../../../sim/scenario/overrides.ts";

const content = scenarioContent(`name: base
bolts: {count: 3}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: all, by: b1}
  - {at: 10s, fault: loss, share: 5%}
  - {at: 15s, fault: loss, share: 5%}
  - {at: 20s, fault: delay, by: 1ms}
  - {at: 30s, do: publish, id: first, on: b1, says: x}`);

const set = (...overrides: string[]): unknown => overridden(content, "base.yaml", overrides);
const withSteps = (steps: Record<number, object>): object => ({
  steps: Array.from({ length: 6 }, (_, at) => steps[at] ?? {}),
});

test.each<[string, object]>([
  ["tier1=5s", { bolts: { tier1: 5_000_000, count: 3 } }],
  ["multicast=false", { bolts: { multicast: false } }],
  ["patterns=*.x.org", { bolts: { patterns: ["*.x.org"] } }],
  ["patterns=[a.org, b.org]", { bolts: { patterns: ["a.org", "b.org"] } }],
  ["latency=1ms..2ms", { network: { latency: { min: 1_000, max: 2_000 } } }],
  ["bolts.each.b2.tier1=1s", { bolts: { each: { b2: { tier1: 1_000_000 } } } }],
  ["bolts=4", withSteps({ 1: { bolts: ["b2", "b3", "b4"] } })],
  ["loss=20%", withSteps({ 2: { share: 200_000 }, 3: { share: 200_000 } })],
  ["steps[2].share=20%", withSteps({ 2: { share: 200_000 }, 3: { share: 50_000 } })],
  ["steps.3.burst=2", withSteps({ 2: { burst: 0 }, 3: { burst: 2 } })],
  ["delay=7ms", withSteps({ 4: { by: { min: 7_000 } } })],
  ["first.says='7'", withSteps({ 5: { says: "7" } })],
  ["publish.on=b2", withSteps({ 5: { on: "b2" } })],
])("--set %s changes what it names", (override, scenario) => {
  expect(set(override)).toMatchObject({ scenario });
});

test.each<[string[], RegExp]>([
  [["teir1=5s"], /no setting, step or fault teir1\. Did you mean tier1\?/u],
  [["partition.until=5s"], /has no fault partition/u],
  [["publish=x"], /does not say which is meant/u],
  [["loss=0.05"], /With loss=0\.05 .* at steps\[2\]\.share: A share is a number followed by %/u],
  [["bolts.teir1=5s"], /Did you mean tier1\?/u],
  [["steps[6].at=1s"], /counted from 0 to 5/u],
  [["name.first=x"], /name is a single value/u],
  [["a..b=1"], /not the name of a setting/u],
  [["patterns=[a"], /not valid YAML/u],
  [["bolts=4", "count=5"], /Both bolts and count set bolts\.count/u],
  [["bolts=1", "publish.on=b2"], /With bolts=1 and publish\.on=b2 .* at steps\[5\]\.on/u],
])("--set %j is refused with its cause", (overrides, message) => {
  expect(set(...overrides)).toMatchObject({
    code: "SETTING_INVALID",
    message: expect.stringMatching(message) as string,
  });
});

test("a server that is named all is still admitted alone", () => {
  const text = "name: x\nbolts: {count: 3, also: all}\nsteps: [{at: 1s, do: admit, bolts: all, by: b1}]";
  expect(loadScenario(text, "x.yaml")).toMatchObject({ scenario: { steps: [{ bolts: ["all"] }] } });
});

test("the line that 0.6.0 printed to play a run again still names its step", () => {
  const saved = scenarioContent("name: a\nbolts: {count: 1}\nsteps: [{at: 1s, do: enrol, on: b1, hostname: 'a{n}'}]");
  expect(overridden(saved, "a.yaml", ["enrol.envoys=2"])).toMatchObject({ scenario: { steps: [{ envoys: 2 }] } });
});

test("a setting that single bolts have for themselves is named, because it stays as it is", () => {
  const own = { ...content, bolts: { count: 3, each: { b2: { tier1: "4s" }, b3: { keep: 30 } } } };
  expect(overridden(own, "base.yaml", ["tier1=5s"])).toMatchObject({
    warnings: [{ message: expect.stringMatching(/b2 keeps its own tier1.*bolts\.each\.b2\.tier1/u) as string }],
  });
  expect(overridden(own, "base.yaml", ["tier1=5s", "bolts.each.b2.tier1=5s"])).toMatchObject({ warnings: [] });
});
