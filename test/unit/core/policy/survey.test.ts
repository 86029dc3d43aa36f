/** What a staged publish says of a change to a folder: its canaries, what has none, and what has no undo. */
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { readStacksFolder } from "../../../../src/adapters/compiler/folder.ts";
import { problemText } from "../../../../src/adapters/yaml/problem.ts";
import type { FleetRow } from "../../../../src/core/fleet-model/fleet-row.ts";
import { readOrThrow } from "../../../../src/core/kernel/bytes.ts";
import { atOnce } from "../../../../src/core/kernel/slices.ts";
import { decodePolicy } from "../../../../src/core/policy/codec.ts";
import { LivePolicy } from "../../../../src/core/policy/live.ts";
import { defaultPlan, type WaveMachines } from "../../../../src/core/policy/plan.ts";
import type { Policy } from "../../../../src/core/policy/policy.ts";
import { survey } from "../../../../src/core/rooms/policy/policy/staging.ts";
import type { Survey } from "../../../../src/core/rooms/policy/policy/state.ts";
import { tempFolder } from "../../../support/temp-folder.ts";
import { noEarlierRollouts } from "../../../../src/core/rooms/policy/policy/canary-ranks.ts";

const line = (match: string, variables = "", crates = "web"): string =>
  `- {match: "${match}", crates: [${crates}], variables: {${variables}}}`;

/** `resources` are those of the crate `web`. */
function policyOf(resources: string, lines: readonly string[], more: Readonly<Record<string, string>> = {}): Policy {
  const folder = tempFolder();
  const files = { "configcrates/web.vgo": `resources: [${resources}]`, "envoys.vgo": lines.join("\n"), ...more };
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  const result = readStacksFolder(folder, "s");
  return result.ok ? readOrThrow(decodePolicy(result.bytes)) : expect.fail(result.problems.map(problemText).join());
}

/** Each letter is a machine. Canaries are preferred in the order of `online`. */
function surveyed(before: Policy, after: Policy, online: string, off = ""): Survey {
  const rows = Array.from(online + off, (hostname) => {
    const reachability = off.includes(hostname) ? "offline" : "online";
    return { envoy: hostname, hostname, status: "converged", reachability } as FleetRow;
  });
  const waves: WaveMachines[] = [
    { type: "canaries", count: 1 },
    ...Array.from(online, (one) => ({ type: "match", patterns: [one] }) as const),
    { type: "rest" },
  ];
  return atOnce(
    survey({ ...defaultPlan, waves: waves.map((machines) => ({ machines, bakeMs: null })) }, after, {
      base: new LivePolicy(before, 1, ""),
      bolts: [{ isTaker: true, parts: [rows] }],
      earlier: noEarlierRollouts,
      tooOld: new Set(),
      pauses: { isPaused: () => false },
      checkinMs: 1_000,
    }),
  );
}

type Version = (text: "old" | "new") => Policy;

function canariesOf(version: Version, online: string): string {
  const { chosen, unwitnessed } = surveyed(version("old"), version("new"), online).canaries;
  expect(unwitnessed).toEqual([]);
  return chosen.map(({ hostname }) => hostname).join("");
}

const motd = (text: string): string => `{file: /motd, content: "${text}"}`;
const site = '{file: /site, content: "{{ name }}", when: tls}';
const db = { "configcrates/db.vgo": "resources: [{package: postgresql}]" };

test.each<[string, string, Version]>([
  [
    "a value under a condition",
    "web: when tls",
    (text) =>
      policyOf(`${motd("{{ name }}")}, ${site}`, [
        line("a", `tls: no, name: ${text}`),
        line("*", `tls: yes, name: ${text}`),
      ]),
  ],
  [
    "a condition that comes true",
    "web: when stage == 'new' and tls",
    (text) =>
      policyOf(`${motd("{{ stage }}")}, {package: certbot, when: "stage == 'new' and tls"}`, [
        line("a", `tls: no, stage: ${text}`),
        line("*", `tls: yes, stage: ${text}`),
      ]),
  ],
  [
    "an edit under each",
    "web: user ann",
    (text) =>
      policyOf(`${motd(text)}, {user: "{{ item }}", each: "{{ team }}", shell: /bin/${text}}`, [
        line("a", "team: []"),
        line("*", "team: [ann]"),
      ]),
  ],
  [
    "the source of another line",
    "web: file /site",
    (text) =>
      policyOf('{file: /site, source: "files/{{ role }}"}', [line("a", "role: x"), line("*", "role: y")], {
        "files/x": `x ${text}`,
        "files/y": `y ${text}`,
      }),
  ],
  [
    "a value that gives way to a default",
    "web: file /site",
    (text) =>
      policyOf(`${motd(text)}, {file: /site, content: "{{ port | default: 80 }}"}`, [
        line("a"),
        line("*", text === "old" ? "port: 81" : ""),
      ]),
  ],
  [
    "another order of crates",
    "the list of crates",
    (text) => policyOf(motd(text), [line("a"), line("*", "", text === "old" ? "web, db" : "db, web")], db),
  ],
])("R3 %s, which the first canary lacks, gets its own or is listed", (_, name, version) => {
  expect(canariesOf(version, "abc")).toBe("ab");
  expect(surveyed(version("old"), version("new"), "a", "b").canaries.unwitnessed).toEqual([name]);
});

test("R3 a machine is no canary for a value that its conditions leave unused", () => {
  const version: Version = (text) =>
    policyOf(`${motd(text)}, ${site}`, [
      line("a", `tls: no, name: ${text}1`),
      line("b", `tls: yes, name: ${text}2`),
      line("c", `tls: yes, name: ${text}1`),
    ]);
  expect(canariesOf(version, "abc")).toBe("abc");
  expect(canariesOf(version, "cba")).toBe("cb");
});

test("resources that differ on each machine share one canary", () => {
  const lines = [line("a", "own: []"), ...Array.from("bcdefghijk", (one) => line(one, `own: [${one}]`))];
  const version: Version = (text) =>
    policyOf(`${motd(text)}, {file: "/{{ item }}", each: "{{ own }}", content: ${text}}`, lines);
  expect(canariesOf(version, "abcdefghijk")).toBe("ab");
});

test("the changes without a canary that are not named are counted", () => {
  const names = Array.from({ length: 60 }, (_, at) => `v${at}`);
  const version: Version = (text) =>
    policyOf(motd(names.map((name) => `{{ ${name} }}`).join()), [
      line("*", names.map((name) => `${name}: ${text}`).join(", ")),
    ]);
  const { unwitnessed } = surveyed(version("old"), version("new"), "", "a").canaries;
  expect(unwitnessed.slice(-2)).toEqual(["web: v52", "each of 11 more changes"]);
});

const usual = "port: 80, team: [ann]";

test.each([
  [line("a", usual), ["db: package postgresql"]],
  [line("a", "port: 81, team: [ann]", "web, db"), ["web: command open"]],
  [line("a", "port: 80, team: []", "web, db"), ["web: user ann"]],
])("no undo has what a machine gains when another line takes it from %s", (own, named) => {
  const resources = '{command: open, run: "open {{ port }}", creates: /x}, {user: "{{ item }}", each: "{{ team }}"}';
  const lines = [own.replace('"a"', '"a*"'), line("*a", usual, "web, db")];
  const before = policyOf(resources, lines, db);
  for (const next of [lines.slice(1), lines.toReversed()]) {
    const { irreversible } = surveyed(before, policyOf(resources, next, db), "a");
    expect(irreversible.resources.map((name) => name.replace(/ \(for .*/u, ""))).toEqual(named);
  }
});

test("no undo lacks what the machines of a new line have already", () => {
  const resources = `{package: nginx}, ${motd("{{ port }}")}`;
  const all = line("*", "port: 80");
  const after = policyOf(resources, [line("a", "port: 81"), all]);
  expect(surveyed(policyOf(resources, [all]), after, "ab").irreversible.resources).toEqual([]);
});
