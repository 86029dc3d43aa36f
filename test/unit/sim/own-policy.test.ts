/** One's own stacks in scenarios: what machines get, harmful versions, sites, and mistakes in all of these. */
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { openScenarios } from "../../../sim/host/files.ts";
import { checkPlayable } from "../../../sim/real/testbed/playable.ts";
import { replayedTimeline, recordHistory } from "../../../sim/report/record-history.ts";
import type { Scenario } from "../../../sim/scenario/grammar.ts";
import { loadScenario, type LoadedScenario, type ScenarioCheck } from "../../../sim/scenario/load.ts";
import { play, type Verdict } from "../../../sim/play/play.ts";
import { problemText } from "../../../src/adapters/yaml/problem.ts";
import { tempFolder } from "../../support/temp-folder.ts";

const options = { seed: 1, inBytes: true, realCrypto: false, keepRecords: 0 };
const secret = "tr0ub4dor-and-three";
const web1 = "web1.b1.example.com";

const crateOf = (...resources: string[]): string =>
  `variables: {ports: [80, 443]}\nsecrets: {password: ${secret}}\nresources:\n${resources.map((one) => `  - ${one}\n`).join("")}`;
const page = (text: string): string =>
  `{file: /etc/page, template: true, content: "${text} {{ envoy.hostname }} {{ ports | join: ',' }}", mode: "0644"}`;
const pass = '{file: /etc/pass, template: true, content: "{{ password | base64_encode }}", mode: "0600"}';
const plan = "{file: /etc/net.yaml, source: files/net.yaml}";
const service = "{service: nginx, running: true, depends_on: [file /etc/page]}";

/** The folders of all tests, each with one crate. */
const crates = {
  v1: crateOf(page("one"), pass, plan, service),
  v2: crateOf(page("two"), pass, plan, "{service: nginx.service, running: true}", "{package: tzdata}"),
  reverted: crateOf(page("one"), pass, plan, service),
  bare: crateOf(pass),
  byRelease: crateOf(page("release {{ envoy.release }}")),
  large: crateOf(pass, ...Array.from({ length: 250 }, (_, at) => `{directory: /srv/${at}}`)),
  wrong: crateOf(pass, "{file: /etc/x, contnet: x}"),
};

function folderWithStacks(): string {
  const folder = tempFolder();
  for (const [name, crate] of Object.entries(crates)) {
    const files = {
      "envoys.d/all.vgo": "- {match: '*', crates: [web]}",
      "configcrates/web.vgo": crate,
      "files/net.yaml": "dhcp: yes",
    };
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(join(folder, name, path)), { recursive: true });
      writeFileSync(join(folder, name, path), text);
    }
  }
  return folder;
}

/** Its own steps begin in line 7. */
function textOf(steps: readonly string[], expectations: readonly string[] = []): string {
  const first = [
    '{at: 1s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}',
    "{at: 2s, do: publish, on: b1, stacks: v1}",
  ];
  const top = ["name: own", "bolts: {count: 1, checkin: 10s, each: {b1: {standalone: true}}}", "settle: 80s", "steps:"];
  return [...top, ...[...first, ...steps].map((one) => `- ${one}`), `expect: [${expectations.join(", ")}]`].join("\n");
}

function load(steps: readonly string[], expectations: readonly string[] = [], check?: ScenarioCheck): LoadedScenario {
  return loadScenario(textOf(steps, expectations), join(folderWithStacks(), "own.yaml"), check);
}

function scenarioOf(steps: readonly string[], expectations: readonly string[]): Scenario {
  const loaded = load(steps, expectations);
  if (!loaded.ok) throw new Error(loaded.problems.map(problemText).join("\n"));
  return loaded.scenario;
}

function played(steps: readonly string[], expectations: readonly string[]): Verdict {
  return play(scenarioOf(steps, expectations), options);
}

const failuresOf = ({ violations }: Verdict): string[] => violations.map(({ text }) => text);
const at = (seconds: number, state: string): string => `{at: ${seconds}s, expect: ${state}}`;

test("machines get rendered templates and files, and the judges find nothing in changes of a folder", () => {
  const steps = ["{at: 200s, do: publish, on: b1, stacks: v2}", "{at: 230s, do: publish, on: b1, stacks: large}"];
  const verdict = played(steps, [
    at(30, `{envoy: ${web1}, has: file /etc/page, content: "one ${web1} 80,443", fields: {mode: 644}}`),
    at(30, "{has: file /etc/net.yaml, contains: dhcp}"),
    at(30, "{lacks: package tzdata}"),
    at(30, "{version: 1}"),
    at(225, "{version: v1, exactly: 0}"),
    at(225, "{on: b1, gives: v2}"),
    "{finally: {on: b1, counts: {converged: 2}}}",
    "{finally: {has: directory /srv/249}}",
  ]);
  expect(failuresOf(verdict)).toEqual([]);
});

test("a count that is too high names a machine that it has counted", () => {
  const verdict = play(scenarioOf([], [at(30, "{has: file /etc/page, at_most: 1}")]), options);
  expect(failuresOf(verdict)).toEqual([expect.stringContaining(`it held for 2 of 2 machines; ${web1} is one of them`)]);
});

test("a state that does not hold says what a machine has, and no report has a secret", () => {
  const wrong = [
    at(30, "{has: file /etc/page, contains: two}"),
    at(30, `{envoy: ${web1}, has: service nginx, fields: {running: false}}`),
    at(30, `{envoy: ${web1}, has: file /etc/pass, content: ${secret}}`),
  ];
  const scenario = scenarioOf([], wrong);
  const verdict = play(scenario, options);
  expect(failuresOf(verdict)).toEqual([
    expect.stringContaining(`it held for 0 of 2 machines; ${web1} has "one ${web1} 80,443"`),
    expect.stringContaining("has as running true"),
    expect.stringContaining("not shown because it has secrets"),
  ]);
  const traced = recordHistory(scenario, { ...options, keepRecords: 100_000 }, verdict);
  const report = JSON.stringify([
    verdict.violations,
    traced.history,
    replayedTimeline(scenario, options, verdict, wrong.join()),
  ]);
  expect([secret, btoa(secret)].filter((one) => report.includes(one))).toEqual([]);
});

test("a harm begins after its delay, on its machines, and lasts while its state is there", () => {
  const harm = "{does: fails, contains: two, after: 30s, envoys: 'web1.*'}";
  const steps = [
    `{at: 20s, do: publish, on: b1, stacks: v2, harm: ${harm}}`,
    "{at: 90s, do: publish, on: b1, stacks: bare}",
    "{at: 120s, do: rollback, on: b1, version: 1}",
  ];
  const verdict = played(steps, [
    at(45, "{harmed: false}"),
    at(85, "{on: b1, counts: {degraded: 1, converged: 1}}"),
    at(115, "{harmed: fails, exactly: 1}"),
    at(130, "{harmed: false}"),
  ]);
  expect(failuresOf(verdict)).toEqual([]);
  const [entry, ...others] = verdict.run.envoys.get(web1)?.machine.harmLog() ?? [];
  expect(entry?.resource).toBe("file /etc/page");
  expect((entry?.sinceUs ?? 0) - (entry?.placedUs ?? 0)).toEqual(30e6);
  expect(others).toEqual([]);
});

test("a machine that is cut off hears of no rollback, and one whose service stops diverges", () => {
  const harms = "[{does: cuts-off, envoys: 'web1.*'}, {does: restarts, envoys: 'web2.*'}]";
  const steps = [
    `{at: 20s, do: publish, on: b1, says: bad, harm: ${harms}}`,
    "{at: 90s, do: publish, on: b1, says: good}",
  ];
  const verdict = played(steps, [
    at(85, "{envoy: web2.b1.example.com, status: converged, drift: diverged}"),
    at(120, "{version: good, exactly: 1}"),
    `{finally: {envoy: ${web1}, offline: true}}`,
    "{finally: {harmed: true, exactly: 1}}",
  ]);
  expect(failuresOf(verdict)).toEqual([]);
});

test.each([
  "fault: isolate, bolts: shop",
  "fault: one-way, from: shop, to: b1",
  "fault: loss, from: shop, share: 100%",
])("%s strikes the machines of a site, and no others", (fault) => {
  const steps = [
    "{at: 1s, do: enroll-hosts, on: b1, hostnames: [till.b1.example.com], site: shop}",
    `{at: 20s, ${fault}, until: 70s}`,
  ];
  const offline = [at(69, "{on: b1, counts: {envoys: 3, offline: 1}}"), at(140, "{on: b1, counts: {offline: 0}}")];
  expect(failuresOf(played(steps, offline))).toEqual([]);
});

test.each([
  ["{at: 9s, do: publish, on: b1, stacks: wrong}", "", "wrong/configcrates/web.vgo:5:"],
  [
    "{at: 9s, do: publish, on: b1, stacks: v9}",
    "",
    "own.yaml:7:41 SCENARIO_INVALID steps[2].stacks: There is no folder",
  ],
  ["{at: 9s, do: publish, on: b1}", "", "A publish needs stacks"],
  ["{at: 9s, do: publish, on: b1, stacks: v2, harm: {does: breaks}}", "", "fails, cuts-off, restarts"],
  [
    "{at: 9s, do: publish, on: b1, stacks: v2, harm: {does: fails, resource: file /etc/pag}}",
    "",
    "mean file /etc/page",
  ],
  ["{at: 9s, do: publish, on: b1, says: x, harm: {does: fails, envoys: 'db*'}}", "", "There is no envoy"],
  ["{at: 9s, do: enroll, on: b1, hostname: x.b1.example.com, site: b1}", "", "Another server has this name"],
  ["{at: 9s, fault: isolate, bolts: shop}", "", "There is no bolt"],
  ["{at: 9s, do: edit, envoys: '*'}", "{has: service ngnix}", "Did you mean service nginx"],
  ["{at: 9s, do: edit, envoys: '*'}", "{has: service nginx, fields: {runing: true}}", "Did you mean running"],
  ["{at: 9s, do: edit, envoys: '*'}", "{version: v2}", "There is no policy"],
])("%s %s is refused with its place", (step, state, problem) => {
  const loaded = load([step], state === "" ? [] : [at(9, state)]);
  expect(loaded.ok ? "" : loaded.problems.map(problemText).join("\n")).toContain(problem);
});

test("a text that is in no resource gets a warning", () => {
  const loaded = load(["{at: 9s, do: publish, on: b1, stacks: v2, harm: {does: fails, contains: three}}"]);
  expect(loaded.ok && loaded.warnings.map(({ path }) => path)).toContain("steps[2].harm.contains");
});

test("real processes get no service, harm or state that they cannot show", () => {
  const steps = [
    "{at: 8s, do: publish, on: b1, stacks: bare}",
    "{at: 9s, do: publish, on: b1, says: x, harm: {does: fails}}",
  ];
  const states = [at(9, "{has: file /etc/pass}"), at(9, "{version: 1}")];
  const loaded = load(steps, states, (scenario, complain) => checkPlayable(scenario, undefined, complain));
  expect(loaded.ok || loaded.problems.map(({ path }) => path)).toEqual(["steps[3].do", "steps[1].stacks", "expect[1]"]);
});

test("a YAML file that a policy gives to machines is not taken for a scenario", () => {
  const folder = folderWithStacks();
  writeFileSync(join(folder, "own.yaml"), textOf([]));
  expect(openScenarios([folder])).toMatchObject({ files: [{ file: join(folder, "own.yaml") }], problems: [] });
});

test("a version is known by its folder, also if an earlier folder has the same files", () => {
  const steps = ["{at: 30s, do: publish, on: b1, stacks: v2}", "{at: 60s, do: publish, on: b1, stacks: reverted}"];
  expect(failuresOf(played(steps, [at(55, "{version: reverted, exactly: 0}"), at(90, "{version: reverted}")]))).toEqual(
    [],
  );
});

test.each([
  ["after a dry run of its version", "do: publish, on: b1, stacks: v2, dry_run: true", "v2, harm: {does: fails}"],
  [
    "in a text that facts fill in",
    "do: set-facts, envoys: '*', facts: {release: '13'}",
    "byRelease, harm: {does: fails, contains: release 13}",
  ],
])("a harm strikes %s", (_, first, stacks) => {
  const steps = [`{at: 20s, ${first}}`, `{at: 40s, do: publish, on: b1, stacks: ${stacks}}`];
  expect(failuresOf(played(steps, [at(70, "{harmed: true}")]))).toEqual([]);
});

test("a bolt gives a folder that has the same files as an earlier one", () => {
  const steps = ["{at: 20s, do: publish, on: b1, stacks: v2}", "{at: 40s, do: publish, on: b1, stacks: reverted}"];
  expect(failuresOf(played(steps, [at(70, "{on: b1, gives: reverted}")]))).toEqual([]);
});
