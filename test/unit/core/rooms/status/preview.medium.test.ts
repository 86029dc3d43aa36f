/** What simulated bolts say that a change of servers would cost, and what their checks say of the present. */
import { expect, test } from "vitest";
import type { Verdict } from "../../../../../sim/play/play.ts";
import { checksOf } from "../../../../../sim/world/doctor.ts";
import { previewChecks } from "../../../../../src/adapters/checks/preview-checks.ts";
import { previewWarnings, type ChangeWarning } from "../../../../../src/adapters/wording/preview-text.ts";
import type { PreviewRequest, ServerChange } from "../../../../../src/core/protocol/server-changes.ts";
import { claimTexts } from "../../../../../src/core/roster/rest.ts";
import { rowLimits } from "../../../../../src/core/roster/row.ts";
import { playLines } from "../../../../support/play-lines.ts";
import { askSim } from "../../../../support/sim-fleet.ts";

const found = "at: 0s, do: found, on: b1";
const admit = (at: string, bolts: string): string => `at: ${at}, do: admit, bolts: [${bolts}], by: b1`;
const enroll = (hostname: string): string => `at: 5s, do: enroll, on: b1, hostname: ${hostname}`;
const token = (at: string, on: string, hostnames: string, as = "t"): string =>
  `at: ${at}, do: make-token, on: ${on}, as: ${as}, hostnames: "${hostnames}", uses: 5, ttl: 30d`;
const group = "{id}.b1.example.com";

function played(steps: readonly string[], bolts = "count: 3"): Verdict {
  const head = ["name: a preview", `bolts: {${bolts}, tier1: 2s, checkin: 5s}`, "settle: 30s", "steps:"];
  return playLines([...head, ...steps.map((step) => `  - {${step}}`)]);
}

/** By subject, what the warnings name. A token is named by its pattern. */
function costs(verdict: Verdict, on: string, change: ServerChange, more: Partial<PreviewRequest> = {}): object {
  const list = askSim(verdict, on, { type: "token-list" });
  const listed = list.type === "token-list" ? list.tokens : [];
  const answer = askSim(verdict, on, { type: "preview", change, bolt: null, patterns: null, listed, ...more });
  if (answer.type !== "preview") return answer;
  const named: Record<string, string[]> = {};
  for (const { about, names, says } of previewWarnings(answer.preview)) {
    const said = /token \w+ for (?:the group )?(\S+)|(\d+ machines?) will/u.exec(says);
    (named[about] ??= []).push(...(said === null ? names : [said[1] ?? said[2] ?? ""]));
  }
  return named;
}

function warned({ run }: Verdict, on: string): string[] {
  return checksOf(run.bolt(on)).flatMap(({ check }) => (previewChecks.includes(check) ? check : []));
}

test("GR-7 other patterns name the machines and groups that they leave out, and no others", () => {
  const verdict = played([
    found,
    admit("1s", "b2, b3"),
    ...["web1", "db1", "db2"].map((name) => enroll(`${name}.b1.example.com`)),
    "at: 9s, do: pin, on: b1, hostname: db2.b1.example.com, to: b2",
    token("10s", "b3", group),
  ]);
  const narrowed = (...patterns: string[]): object => costs(verdict, "b1", "reload", { patterns });
  expect(narrowed("web*.b1.example.com")).toEqual({ owners: [group, "db1.b1.example.com"] });
  expect(narrowed("[a-z]*.b1.example.com", "*[0-8].b1.example.com")).toEqual({ owners: [group] });
  expect(narrowed("[a-z]*.b1.example.com", "[0-9]*.b1.example.com")).toEqual({});
  expect(["b1", "b2", "b3"].flatMap((bolt) => warned(verdict, bolt))).toEqual([]);
});

test("GR-7 patterns that no bolt may have get no preview", () => {
  const verdict = played([found], "count: 1");
  const many = Array.from({ length: rowLimits.patterns }, (_, at) => `web${at}.*`);
  const narrowed = (patterns: string[]): object => costs(verdict, "b1", "reload", { patterns });
  const refused = { type: "refused", refusal: { code: "CLAIM_INVALID" } };
  expect(narrowed([...claimTexts({ patterns: many, takesRest: true })])).toEqual({});
  expect(narrowed([...many, "db*"])).toMatchObject(refused);
  expect(narrowed(["web[1"])).toMatchObject(refused);
});

test("GR-7 every bolt warns of a machine without an owner, until it has one or is removed", () => {
  const steps = [
    found,
    admit("1s", "b2, b3"),
    enroll("db1.b1.example.com"),
    "at: 9s, do: claim, bolt: b1, patterns: [x]",
  ];
  const verdict = played(steps);
  expect([warned(verdict, "b1"), warned(verdict, "b3")]).toEqual([["owners"], ["owners"]]);
  expect(costs(verdict, "b1", "reload", { patterns: ["y"] })).toEqual({});
  askSim(verdict, "b1", { type: "take-out", kind: "remove", envoy: "db1.b1.example.com", dryRun: false });
  askSim(verdict, "b1", { type: "status" });
  expect(warned(verdict, "b1")).toEqual([]);
  expect(warned(played([...steps, "at: 20s, do: claim, bolt: b2, patterns: [db*.b1.example.com]"]), "b1")).toEqual([]);
});

function warnings(verdict: Verdict, on: string, change: ServerChange, bolt: string): ChangeWarning[] {
  const answer = askSim(verdict, on, { type: "preview", change, bolt, patterns: null, listed: [] });
  return answer.type === "preview" ? previewWarnings(answer.preview) : [];
}

test("GR-7 a drain or takeover that leaves no stand-in warns once, and does not advise to claim the names", () => {
  const steps = [
    found,
    admit("1s", "b2, b3"),
    enroll("db1.b3.example.com"),
    enroll("db1.b2.example.com"),
    "at: 20s, do: drain, on: b3, bolt: b3",
  ];
  const verdict = played(steps, "count: 3, each: {b2: {accept: [b3]}, b3: {accept: [b2]}}");
  const next: unknown = expect.not.stringContaining("--patterns");
  for (const change of ["drain", "takeover"] as const) {
    expect(warnings(verdict, "b1", change, "b2")).toMatchObject([
      { about: "owners", names: ["*.b2.example.com", "db1.b3.example.com"], next },
    ]);
  }
});

test("GR-7 every bolt warns that a synchronous primary will wait for its drained standby", () => {
  const steps = [found, admit("1s", "b2, b3")];
  const pair = "count: 3, each: {b2: {peers: {standby: b3, sync: one}}}";
  const verdict = played(steps, pair);
  const next: unknown = expect.stringContaining("set peers.sync to none in server.yaml of b2");
  for (const on of ["b1", "b2", "b3"])
    expect(warnings(verdict, on, "drain", "b3")).toMatchObject([{ about: "sync", names: ["b2"], next }]);
  expect(warnings(verdict, "b1", "drain", "b2")).toEqual([]);
  expect(
    warnings(played([...steps, "at: 20s, do: set-sync, bolt: b2, sync: none"], pair), "b1", "drain", "b3"),
  ).toEqual([]);
});

test("GR-7 a drain and a successor spare all names, and a leave spares none", () => {
  const steps = [
    found,
    admit("1s", "b2, b3"),
    enroll("db1.b1.example.com"),
    "at: 9s, do: pin, on: b1, hostname: x.b2.example.com, to: b1",
    token("10s", "b1", group),
  ];
  const leaving = {
    owners: ["*.b1.example.com", group, "db1.b1.example.com"],
    "enrollment-tokens": [group],
    pins: ["x.b2.example.com"],
  };
  const verdict = played(steps);
  expect(costs(verdict, "b2", "drain", { bolt: "b1" })).toEqual({});
  expect(costs(verdict, "b1", "hand-on")).toEqual({ "enrollment-tokens": [group] });
  expect(costs(verdict, "b2", "remove", { bolt: "b1" })).toEqual(leaving);
  expect(costs(verdict, "b2", "remove", { bolt: "b9" })).toMatchObject({ refusal: { code: "BOLT_UNKNOWN" } });
  const drain = "at: 20s, do: drain, on: b1, bolt: b1";
  const drained = played([...steps, drain]);
  expect([costs(drained, "b1", "leave"), warned(drained, "b2")]).toEqual([leaving, []]);
  const merged = played([...steps, drain, 'at: 30s, do: claim, bolt: b2, patterns: ["*.b[12].example.com"]']);
  expect(costs(merged, "b1", "leave")).toEqual({ ...leaving, owners: undefined });
});

test("GR-7 the rest catches what another bolt gives up, and is named when its own bolt goes", () => {
  const rest = "at: 3s, do: claim, bolt: b2, patterns: [], take_rest: true";
  const verdict = played(
    [found, admit("1s", "b2"), rest, enroll("db1.b1.example.com"), enroll("x.example.org")],
    "count: 2",
  );
  expect([costs(verdict, "b1", "reload", { patterns: [] }), costs(verdict, "b1", "leave")]).toEqual([{}, {}]);
  for (const change of ["drain", "takeover"] as const) expect(costs(verdict, "b1", change, { bolt: "b2" })).toEqual({});
  expect(costs(verdict, "b1", "remove", { bolt: "b2" })).toEqual({ owners: ["(the rest)", "x.example.org"] });
  expect(costs(verdict, "b2", "reload", { patterns: ["y"] })).toEqual({ owners: ["x.example.org"] });
  expect([costs(verdict, "b2", "reload", { patterns: ["y", "(the rest)"] }), warned(verdict, "b2")]).toEqual([{}, []]);
});

const ran = [found, admit("1s", "b2"), "at: 2s, do: publish, on: b1, says: one", enroll("db1.b1.example.com")];

test("GR-7 a bolt that goes for good names the machines whose runs it has, until a drain has moved them", () => {
  const runs = { runs: ["db1.b1.example.com"] };
  const verdict = played(ran, "count: 2");
  expect(costs(verdict, "b1", "hand-on")).toEqual(runs);
  expect(costs(verdict, "b2", "remove", { bolt: "b1" })).toMatchObject(runs);
  expect(costs(verdict, "b1", "drain")).not.toHaveProperty("runs");
  expect(costs(verdict, "b2", "hand-on")).toEqual({});
  expect(costs(played([...ran, "at: 20s, do: drain, on: b1, bolt: b1"], "count: 2"), "b1", "hand-on")).toEqual({});
  expect(costs(played(ran, "count: 2, each: {b1: {peers: {standby: b2}}}"), "b1", "hand-on")).toEqual({});
});

/** What the leave of b1 says of a token for two machines, after these machines have used it. */
function renewals(hostnames: string, ...machines: string[]): string[] {
  const verdict = played(
    [
      found,
      admit("1s", "b2"),
      "at: 2s, do: claim, bolt: b2, patterns: [], take_rest: true",
      `at: 4s, do: make-token, on: b1, as: t, hostnames: "${hostnames}", uses: 2, ttl: 30d`,
      ...machines.map((name) => `at: 8s, do: enroll-with, enrollment_token: t, hostname: ${name}.example.com`),
    ],
    "count: 2",
  );
  const list = askSim(verdict, "b1", { type: "token-list" });
  const listed = list.type === "token-list" ? list.tokens : [];
  expect(listed).toMatchObject([{ used: machines.length }]);
  const answer = askSim(verdict, "b1", { type: "preview", change: "hand-on", bolt: null, patterns: null, listed });
  const warnings = answer.type === "preview" ? previewWarnings(answer.preview) : [];
  return warnings.flatMap(({ next }) => /token renew \w+(.*)`/u.exec(next)?.[1] ?? []);
}

test("EN-2 a token is judged and renewed by its uses at all bolts", () => {
  expect(renewals("*.example.com")).toEqual([""]);
  expect(renewals("*.example.com", "b")).toEqual([" --count 1"]);
  expect(renewals("*.example.com", "a.b1", "b")).toEqual([]);
  expect(renewals("*.b1.example.com", "a.b1")).toEqual([" --count 1"]);
  expect(renewals("*.b1.example.com", "a.b1", "b.b1")).toEqual([]);
});

test("GR-7 a bolt with a standby is drained at no cost", () => {
  const bolts = "count: 2, each: {b1: {peers: {standby: b2}}}";
  expect(costs(played([found, admit("1s", "b2"), enroll("db1.b1.example.com")], bolts), "b1", "drain")).toEqual({});
});

test("GR-8 all bolts remember that a token names only the founder, also after restarts and without that bolt", () => {
  const steps = [found, token("2s", "b1", group), token("2s", "b1", "db*", "u"), admit("10s", "b2, b3")];
  const restarts = ["b1", "b2"].map((bolt) => `at: 30s, fault: restart, bolt: ${bolt}`);
  const verdict = played([...steps, ...restarts]);
  expect(costs(verdict, "b1", "none")).toEqual({ "token-addresses": [group, "db*"] });
  expect(costs(verdict, "b3", "drain", { bolt: "b1" })).toMatchObject({ "token-addresses": [group, "db*"] });
  expect(costs(verdict, "b3", "drain", { bolt: "b2" })).toEqual({});
  const dead = played([...steps, "at: 25s, fault: crash, bolt: b1", ...restarts.slice(1)]);
  expect(costs(dead, "b2", "takeover", { bolt: "b1" })).toMatchObject({ "token-addresses": [group, "db*"] });
  expect(warned(dead, "b2")).toEqual(["token addresses"]);
  const renewed = played([
    ...steps,
    token("30s", "b2", group, "v"),
    "at: 31s, do: revoke-token, on: b2, enrollment_token: u",
  ]);
  expect(["b1", "b2", "b3"].flatMap((bolt) => warned(renewed, bolt))).toEqual([]);
});

const machines = ["off", "late", "on"].map((name) => enroll(`${name}.b1.example.com`));
const offBeforeJoin = [found, ...machines, "at: 20s, fault: agent-crash, envoys: off*", admit("30s", "b2")];
const stranded = { "machine-addresses": ["off.b1.example.com"] };

test("GR-9 a machine that was off before the second bolt joined is named, and one that went off later is not", () => {
  const steps = [...offBeforeJoin, "at: 50s, fault: agent-crash, envoys: late*"];
  const verdict = played(steps, "count: 2");
  expect(costs(verdict, "b1", "drain")).toMatchObject(stranded);
  expect(costs(verdict, "b2", "remove", { bolt: "b1" })).toMatchObject(stranded);
  expect([costs(verdict, "b2", "leave"), warned(verdict, "b1")]).toEqual([{ owners: ["*.b2.example.com"] }, []]);
  const drained = played(
    [...steps, "at: 70s, do: drain, on: b1, bolt: b1", "at: 80s, fault: restart, bolt: b1"],
    "count: 2",
  );
  expect(costs(drained, "b1", "leave")).toMatchObject(stranded);
  expect([warned(drained, "b1"), warned(drained, "b2")]).toEqual([["machine addresses"], ["machine addresses"]]);
});

test("GR-9 an agent learns of a new bolt at its first check-in after the join", () => {
  const steps = [found, enroll("off.b1.example.com"), "at: 20s, fault: agent-crash, envoys: off*", admit("30s", "b2")];
  const { run } = played(steps, "count: 2");
  const [agent] = run.world.envoys;
  const sizes = (): number | undefined => agent?.saved?.fallback?.message.endpoints.length;
  const seen = (): number => run.bolt("b1").bolt()?.counters().offline ?? 0;
  expect([sizes(), seen()]).toEqual([1, 1]);
  agent?.start();
  while (seen() > 0) run.world.run(run.world.loop.nowUs + 100_000);
  run.world.run(run.world.loop.nowUs + 500_000);
  expect(sizes()).toBe(2);
});

test("GR-7 a join names all kept versions, also beyond the first page of the history", () => {
  const publishes = Array.from({ length: 210 }, (_, at) => `at: ${at + 1}s, do: publish, on: b1, says: v${at}`);
  const verdict = played(publishes, "count: 1, each: {b1: {standalone: true, keep: 205}}");
  expect(costs(verdict, "b1", "join")).toEqual({ versions: Array.from({ length: 205 }, (_, at) => `${210 - at}`) });
});

test("GR-7 founding ends tokens, and a join also ends versions and changes the machines that are not frozen", () => {
  const steps = [
    ...["a.b1.example.com", "b.b1.example.com", "c.example.org"].map(enroll),
    token("6s", "b1", "db*"),
    ...["7s", "8s"].map((at) => `at: ${at}, do: publish, on: b1, says: at ${at}`),
    "at: 15s, do: freeze, on: b1, pattern: a*",
  ];
  const bolts = "count: 1, each: {b1: {standalone: true}}";
  const alone = played(steps, bolts);
  const ending = { "enrollment-tokens": ["db*"] };
  expect(costs(alone, "b1", "prepare", { patterns: ["*.org"] })).toEqual({
    ...ending,
    owners: ["a.b1.example.com", "b.b1.example.com"],
  });
  expect([costs(alone, "b1", "init"), costs(alone, "b1", "reload", { patterns: [] })]).toEqual([ending, {}]);
  const grown = played([...steps, "at: 20s, do: grow, bolt: b1"], bolts);
  const founding = { ...ending, owners: ["c.example.org"] };
  expect(costs(grown, "b1", "init")).toEqual(founding);
  expect(costs(grown, "b1", "join")).toEqual({ ...founding, versions: ["2", "1"], policy: ["2 machines"] });
  const founded = played(
    [...steps, "at: 20s, do: grow, bolt: b1", "at: 25s, do: found, on: b1", admit("30s", "b2")],
    bolts.replace("1,", "2,"),
  );
  expect([costs(founded, "b1", "hand-on"), costs(founded, "b2", "hand-on")]).toEqual([
    { versions: ["1"], runs: ["a.b1.example.com", "b.b1.example.com", "c.example.org"] },
    {},
  ]);
  expect(costs(founded, "b1", "join")).toEqual({});
});
