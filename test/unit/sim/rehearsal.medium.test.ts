/** A rehearsal plays a plan on a spanner, as a good and as a bad version. */
import { cpSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { shippedFolder } from "../../../sim/host/files.ts";
import { caseText, type Case, type Stage } from "../../../sim/rehearsal/cases.ts";
import { playCase, type PlayedCase } from "../../../sim/rehearsal/outcome.ts";
import { notesOnCases, rehearsalText } from "../../../sim/rehearsal/text.ts";
import { readFolder } from "../../../sim/scenario/folders.ts";
import { loadScenario } from "../../../sim/scenario/load.ts";
import { tempFolder } from "../../support/temp-folder.ts";

const spanner = `
name: ours
bolts: {count: 2, tier1: 10s, checkin: 20s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 2s, do: admit, bolts: b2, by: b1}
  - {at: 10s, do: enroll, on: [b1, b2], envoys: 3, hostname: "web{n}.{name}.example.com"}
  - {at: 10s, do: enroll-hosts, on: b2, hostnames: [db.b2.example.com, pinned.example.net]}
`;

/** Version 2 changes the six web servers, those of b1 first. */
function stageOf(version: string): Stage {
  const stacks = tempFolder();
  cpSync(join(shippedFolder(), "stacks", version), stacks, { recursive: true });
  writeFileSync(join(stacks, "rollout.vgo"), 'waves: [{match: ["*.b1.example.com"]}, rest]\nbake: 1m\n');
  const loaded = loadScenario(spanner, "ours.yaml");
  const read = readFolder(stacks);
  if (!loaded.ok || "problems" in read) throw new Error(JSON.stringify([loaded, read]));
  const base = join(shippedFolder(), "stacks", "v1");
  const written = parse(spanner) as Stage["written"];
  const plan = read.folder.policy.plan ?? null;
  return { file: "ours.yaml", written, spanner: loaded.scenario, stacks, base, plan, afterUs: 0, envoys: "*", seed: 1 };
}

function played(one: Case, envoys = "*"): PlayedCase {
  const outcome = playCase({ ...stageOf("v2"), envoys }, one);
  if (!outcome.ok) throw new Error(outcome.refusal.message);
  return outcome.value;
}

test("a good version passes its waves one after the other, each after its bake", () => {
  const good = played({ version: "good", cut: null });
  expect(good).toMatchObject({ state: "finished", machines: 8, changed: 6, reached: 6, harmed: 0 });
  const [first = 0, second = 0] = good.waves.map(({ passedAfterMs }) => passedAfterMs ?? 0);
  expect(first > 60_000).toBe(true);
  expect(second > first + 60_000).toBe(true);
  expect(good.afterMs).toEqual(second);
  const text = rehearsalText({ spanner: "ours", seed: 1, checkinMs: 20_000, notes: [], cases: [good] });
  expect(text).toMatch(/^1 +3 in \*\.b1\.example\.com +1m +\dm/mu);
});

test("a bad version is halted in the first wave that it harms", () => {
  const early = played({ version: "cuts-off", cut: null });
  expect(early.state).toBe("halted");
  expect(early.wave).toBe(1);
  expect(early.harmed === early.reached).toBe(true);
  expect(early.reached <= 3).toBe(true);
  const late = played({ version: "fails", cut: null }, "*.b2.example.com");
  expect(late.state).toBe("halted");
  expect(late.wave).toBe(2);
  expect(late.reached - late.harmed).toBe(3);
});

test("a bolt that is cut off before the publish is left out, and one that is cut off later holds the rollout", () => {
  const before = played({ version: "good", cut: { bolt: "b2", when: "before" } });
  expect(before).toMatchObject({ state: "finished", changed: 6, reached: 3, leftOut: ["b2"] });
  const during = played({ version: "good", cut: { bolt: "b2", when: "during" } });
  expect(during).toMatchObject({ state: "held", reached: 3, afterMs: null, waitingFor: ["b2"] });
});

test("a version that changes nothing is refused", () => {
  expect(playCase(stageOf("v1"), { version: "good", cut: null })).toMatchObject({ refusal: { code: "USAGE_INVALID" } });
});

test("a rehearsal says that no harm was simulated, and that machines have no bolt", () => {
  const cases = [played({ version: "fails", cut: null }, "db*")];
  const text = rehearsalText({ spanner: "ours", seed: 1, checkinMs: 20_000, notes: notesOnCases(cases), cases });
  expect(text).toMatch(/^at worst: unknown$/mu);
  expect(text).toContain("No harm was simulated");
  expect(text).toContain("leave out 1 machine that no bolt has enrolled");
});

test("a written case finds its folders, also if the spanner has stacks_in", () => {
  const stage = stageOf("v2");
  const out = tempFolder();
  const steps = [...stage.written.steps, { at: "10s", do: "publish", on: "b1", stacks: "v1" }];
  const place = { stacks_in: "stacks" };
  const file = join(shippedFolder(), "ours.yaml");
  const placed = {
    ...stage,
    file,
    written: { ...stage.written, ...place, steps },
    spanner: { ...stage.spanner, ...place },
  };
  const ending = { settleUs: 0, expect: [], pathOf: (folder: string) => relative(out, folder) };
  expect(loadScenario(caseText(placed, { version: "good", cut: null }, ending), join(out, "good.yaml")).ok).toBe(true);
});
