/** A design review from files alone: one fleet, experiments that extend it, questions to its bolts, and a comparison. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import type { RunReport } from "../../sim/report/verdict-text.ts";
import type { SweepResults } from "../../sim/sweep/results.ts";
import { runProgram } from "../support/run-program.ts";
import { tempFolder } from "../support/temp-folder.ts";

const files = {
  "fleet/server.yaml": `spanner: {mode: spanner, spanner_id: shop, name: fra, patterns: ["*.fra.example.com"], snapshot: {tier1_interval: 4s}}
checkin: {interval: 10s}
log: {level: debug}
`,
  "fleet/fleet.yaml": `name: the fleet
bolts: {count: 2, each: {b1: {config: server.yaml}}}
settle: 90s
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: enroll, on: b1, envoys: 4, hostname: "m{n}.fra.example.com", off: 25%}
  # The machine that is off knows only b1, so a drain waits for it.
  - {at: 18s, do: admit, bolts: all, by: b1}
`,
  "drain.yaml": `name: a drain
extends: fleet/fleet.yaml
steps:
  - {at: 30s, do: drain, on: b2, bolt: b1}
  - {at: 60s, fault: agent-restart, envoys: "*"}
`,
  "late.yaml": `name: a late machine
extends: fleet/fleet.yaml
steps:
  - {at: 30s, do: drain, on: b2, bolt: b1}
  - {at: 90s, fault: agent-restart, envoys: "*"}
`,
  "death.yaml": `name: a death
extends: fleet/fleet.yaml
steps:
  - {at: 30s, fault: power-cut, bolt: b1}
  - {at: 30s, id: takeover, when: {on: b2, sees: b1, marked: [stale, link down]}, do: takeover, on: b2, bolt: b1}
expect:
  - {at: 35s, expect: {answer: takeover, is: [""]}}
  - {finally: {answer: takeover, is: [fenced]}}
`,
};

function written(more: Record<string, string> = {}) {
  const folder = tempFolder();
  for (const [name, text] of Object.entries({ ...files, ...more })) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  const vigosim = (...args: string[]) =>
    runProgram(
      "vigosim",
      args.map((word) => (/\.yaml$|^out$/u.test(word) ? join(folder, word) : word)),
    );
  return { folder, vigosim };
}

test("an experiment has the settings, steps and machines of the fleet that it extends", async () => {
  const { code, out, err } = await written().vigosim("run", "drain.yaml", "-o", "json");
  expect(code, out).toBe(0);
  expect(err).toMatch(/server\.yaml:1:1: The simulator does not model log\.level\./u);
  const { figures } = (JSON.parse(out) as { runs: RunReport[] }).runs[0] ?? {};
  expect([Math.floor((figures?.drain?.worst_ms ?? 0) / 15_000), figures?.machines_moved]).toEqual([2, 4]);
});

test("a step waits for its state, and fails the run if that never comes", async () => {
  const never = files["death.yaml"].replace("power-cut, bolt: b1", "agent-restart, envoys: '*'").split("expect:")[0];
  const { vigosim } = written({ "never.yaml": never ?? "" });
  expect(await vigosim("run", "death.yaml")).toMatchObject({ code: 0 });
  expect(await vigosim("run", "never.yaml")).toMatchObject({
    code: 1,
    out: expect.stringContaining('"never began"') as string,
  });
});

test("a file in another folder keeps its folders of stacks, and the states that name them", async () => {
  const { vigosim } = written({
    "fleet/v1/envoys.vgo": '- {match: "*", crates: [base]}\n',
    "fleet/v1/configcrates/base.vgo": "resources:\n  - {file: /etc/motd, content: one}\n",
    "fleet/policy.yaml": `name: a policy
extends: fleet.yaml
steps:
  - {at: 10s, do: publish, on: b1, stacks: v1}
  - {at: 20s, when: {on: b2, gives: v1}, do: publish-crates, on: b1, says: two, lines: [], stacks: forced}
expect:
  - {sometimes: {version: v1, at_least: 1}}
`,
    "other.yaml": "name: other\nextends: fleet/policy.yaml\n",
  });
  const { code, err } = await vigosim("validate", "other.yaml");
  expect(code, err).toBe(0);
});

test("a shrunk experiment stands alone", async () => {
  const { folder, vigosim } = written({
    "wrong.yaml": `${files["drain.yaml"]}expect:\n  - {never: {on: b2, sees: b1, marked: [draining]}}\n`,
  });
  expect((await vigosim("shrink", "wrong.yaml")).code).toBe(0);
  const alone = written({
    "alone.yaml": readFileSync(join(folder, "wrong.shrunk.yaml"), "utf8"),
    "fleet/fleet.yaml": "",
  });
  expect(await alone.vigosim("run", "alone.yaml")).toMatchObject({
    code: 1,
    out: expect.stringContaining("draining") as string,
  });
});

test.each([
  ["extends: wrong.yaml", /wrong\.yaml:2:10 .* in a circle/u],
  ["extends: gone.yaml", /wrong\.yaml:2:10 .* There is no file .*gone\.yaml/u],
  ["extends: fleet/server.yaml", /server\.yaml:1:1 [^]*wrong\.yaml:2:10 .* problems above/u],
  [
    "extends: drain.yaml\nbolts: {each: {b2: {config: drain.yaml}}}",
    /drain\.yaml:1:1 [^]*wrong\.yaml:3:\d+ .* problems above/u,
  ],
  ["extends: drain.yaml\nbolts: 5", /wrong\.yaml:3:\d+ .* bolts: /u],
  ["extends: drain.yaml\nsteps:\n  - {at: 1s, do: drain, on: b9, bolt: b1}", /wrong\.yaml:4:\d+ .* steps\[0\]\.on/u],
  [
    "extends: drain.yaml\nsteps:\n  - {at: 1s, when: {on: b9, rollout: halted}, do: found, on: b1}",
    /steps\[0\]\.when\.on/u,
  ],
])("a mistake is named with its place: %s", async (text, message) => {
  const { vigosim } = written({ "wrong.yaml": `name: wrong\n${text}\n` });
  expect(await vigosim("validate", "wrong.yaml")).toMatchObject({
    code: 2,
    err: expect.stringMatching(message) as string,
  });
});

test("bolts answer as vigocli would, and an earlier question changes no later answer", async () => {
  const { vigosim } = written();
  const ask = (until: string, ...more: string[]) =>
    vigosim(
      "run",
      "drain.yaml",
      "--until",
      until,
      "--show",
      "b1,b2",
      "--ask",
      "drain-status b1,envoys list,rollout status,doctor",
      ...more,
    );
  const { out } = await ask("50s");
  expect(out).toMatch(/^== 50s at b2: drain-status b1\n[^=]*not arrived: +m4\.fra\.example\.com\n/mu);
  expect(out).toMatch(/^m4\.fra\.example\.com +b2 .* offline .*moving/mu);
  expect(out).toMatch(/No rollout among[^]*^drain of b1 +ok +draining/mu);
  const answersAt = async (until: string) =>
    (JSON.parse((await ask(until, "-o", "json")).out) as { answers: unknown[] }).answers;
  const [alone, both] = await Promise.all([answersAt("80s"), answersAt("50s,80s")]);
  expect(alone[0]).toMatchObject({ at_ms: 80_000, bolt: "b1", answer: { state: "drained" } });
  expect(both.slice(8)).toEqual(alone);
  expect(await vigosim("run", "drain.yaml", "--until", "9s", "--show", "b1", "--ask", "reboot")).toMatchObject({
    code: 2,
  });
});

test("a sweep of two files shows their difference on the same seeds", async () => {
  const { folder, vigosim } = written();
  const args = [
    "sweep",
    "drain.yaml",
    "late.yaml",
    "--seeds",
    "1..2",
    "--figures",
    "drain",
    "--jobs",
    "1",
    "--out",
    "out",
  ];
  const { code, out } = await vigosim(...args);
  expect(code, out).toBe(0);
  expect(out).toMatch(/late\.yaml +2 .* \+[23]\d\.\d s \(\+.* to \+.*\)$/mu);
  const { points } = JSON.parse(readFileSync(join(folder, "out", "sweep.json"), "utf8")) as SweepResults;
  expect(points[1]?.figures.drain_time).toMatchObject({
    difference: { seeds: 2 },
    replay: expect.stringContaining("late.yaml") as string,
  });
  expect(readFileSync(join(folder, "out", "sweep.html"), "utf8")).toContain(">difference<");
});
