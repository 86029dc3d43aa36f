/** `vigosim real` itself: what it finds, what it refuses, and what it leaves behind. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, existsSync, mkdirSync, readFileSync, readdirSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import type { RunReport } from "../../sim/report/verdict-text.ts";
import { programs } from "../support/run-program.ts";
import { tempFolder } from "../support/temp-folder.ts";

const pair = `name: a pair
settle: 6s
bolts: {count: 2, tier1: 1s, checkin: 1s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
`;

/** Starts it on one scenario; its temporary files go to `tmp`. */
function start(scenario: string, args: readonly string[], vigosim: string = programs.vigosim) {
  const folder = tempFolder();
  const file = join(folder, "scenario.yaml");
  const tmp = join(folder, "tmp");
  writeFileSync(file, scenario);
  mkdirSync(tmp);
  const env = { ...process.env, TMPDIR: tmp, VIGO_SERVER: "127.0.0.1:1" };
  const child = spawn(process.execPath, [vigosim, "real", file, ...args], { env, cwd: folder });
  onTestFinished(() => void child.kill());
  let out = "";
  let err = "";
  child.stdout.on("data", (text) => (out += text));
  child.stderr.on("data", (text) => (err += text));
  const ended = once(child, "close").then(([code]) => ({ code: code as number | null, out, err }));
  return { child, folder, tmp, ended };
}

function violationsIn({ out, err }: { out: string; err: string }): string[][] {
  expect(out, err).not.toBe("");
  const { runs } = JSON.parse(out) as { runs: RunReport[] };
  return runs.map(({ violations }) => violations.map(({ oracle, text }) => `${oracle}: ${text}`));
}

test("the figures of real servers stand beside the simulated ones", async () => {
  const faults = `  - {at: 4s, do: publish, on: b1, says: first}
  - {at: 6s, fault: isolate, bolts: b2, until: 14s}
  - {at: 8s, do: publish, on: b1, says: second}
`;
  const { out, err } = await start(pair + faults, ["-o", "json"]).ended;
  const [simulated, real] = (JSON.parse(out) as { runs: RunReport[] }).runs;
  const counts = {
    write_spread: { count: 1, never: 0 },
    heal: { count: 1, never: 0 },
    link_down: { count: 2, never: 0 },
    stale: { count: 2, never: 0 },
  };
  expect(simulated?.figures, err).toMatchObject(counts);
  expect(real?.figures).toMatchObject(counts);
  expect(real?.comparison?.find(({ figure }) => figure === "heal")).toMatchObject({
    simulated: simulated?.figures?.heal.worst_ms,
    real: real?.figures?.heal.worst_ms,
  });
});

/** The vigosim of a copy of all built programs, in which one text is replaced wherever it is. */
function withBug(text: RegExp, replacement: string): string {
  const built = dirname(dirname(programs.vigosim));
  const copy = tempFolder();
  cpSync(built, join(copy, "run"), { recursive: true });
  for (const name of ["node_modules", "package.json"]) symlinkSync(join(built, "..", "..", name), join(copy, name));
  const shared = join(copy, "run", "shared");
  const files = [join(copy, "run", "sim", "program.cjs"), ...readdirSync(shared).map((name) => join(shared, name))];
  const changed = files.filter((file) => text.test(readFileSync(file, "utf8")));
  expect(changed.join()).toContain("server-");
  for (const file of changed) writeFileSync(file, readFileSync(file, "utf8").replace(text, replacement));
  return join(copy, "run", "sim", "main.js");
}

/** The ids of the processes whose command line has all these texts. */
function processesWith(...texts: readonly string[]): number[] {
  return readdirSync("/proc").flatMap((pid) => {
    try {
      const line = readFileSync(`/proc/${pid}/cmdline`, "utf8");
      return /^\d+$/u.test(pid) && texts.every((text) => line.includes(text)) ? Number(pid) : [];
    } catch {
      return [];
    }
  });
}

const removal = `${pair}  - {at: 3s, do: remove, on: b1, bolt: b2}
expect:
  - {at: 2500ms, expect: {on: b1, multicast: works}}
  - {finally: {bolt: b2, is: removed}}
`;

test("RW-8 a scenario that passes is reported for both worlds in every form, and leaves nothing", async () => {
  const { child, folder, tmp, ended } = start(removal, [
    "--grace",
    "5m",
    "--junit",
    "runs.xml",
    "--report",
    "runs.html",
  ]);
  // The simulated result comes while the real run still has its folder.
  await once(child.stdout, "data");
  await expect.poll(() => readdirSync(tmp)).not.toEqual([]);
  const { code, out, err } = await ended;
  expect(code).toBe(0);
  expect(readdirSync(tmp)).toEqual([]);
  expect(err).toMatch(/^(?:a pair: .* of at most .* played on loopback\n)+$/u);
  expect(readFileSync(join(folder, "runs.html"), "utf8")).not.toMatch(/ [0-9a-f]{64}\b/u);
  expect(out).toMatch(/^pass {2}a pair .* simulated.*\npass {2}a pair .*real on loopback.*\n2 passed, 0 failed\n$/u);
  expect(readFileSync(join(folder, "runs.xml"), "utf8")).toContain('name="seed 1 on loopback"');
  expect(readFileSync(join(folder, "runs.html"), "utf8")).toMatch(/real on loopback[^]*remove: removed/u);
});

test("paused, stopping and full servers, failing and cloned agents are as simulated", async () => {
  const scenario = `${pair}  - {at: 2s, do: publish, on: b1, says: first}
  - {at: 2s, do: enroll, on: b1, hostname: web.b1.example.com}
  - {at: 5s, fault: resource-fails, envoys: "*", resource: directory /srv/scenario, until: 9s}
  - {at: 5s, fault: resource-fails, envoys: "*", resource: file /srv/scenario/page, until: 9s}
  - {at: 6s, do: edit, envoys: "*"}
  - {at: 10s, fault: agent-clone, envoys: "*", until: 13s}
  - {at: 10s, fault: pause, bolt: b2, until: 13s}
  - {at: 11s, do: claim, bolt: b2, patterns: ["*.other.example.com"], id: claimed}
  - {at: 15s, fault: stop, bolt: b2}
  - {at: 15500ms, do: start, bolts: b2}
  - {at: 18s, do: rename, on: b1, envoys: "*", to: app.b1.example.com}
  - {at: 22s, fault: disk-full, bolt: b2, until: 24s}
  - {at: 23s, do: publish, on: b2, says: first}
expect:
  - {sometimes: {bolt: b2, is: unadmitted}}
  - {at: 8s, expect: {on: b1, counts: {converged: 0, noData: 0}}}
  - {finally: {answer: claimed, is: [reconfigured]}}
  - {finally: {envoy: app.b1.example.com, status: converged}}
`;
  const ended = await start(scenario.replace("settle: 6s", "settle: 90s"), ["--grace", "5m", "-o", "json"]).ended;
  expect(violationsIn(ended)).toEqual([[], []]);
});

test("a clock, a crash loop, a new address, a wiped disk and a clone show as simulated", async () => {
  const scenario = `name: machines
settle: 60s
bolts: {count: 2, tier1: 1s, checkin: 1s, license_ends: 100d}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 3s, fault: clock-jump, bolt: b1, by: 400d}
  - {at: 4s, fault: crash-loop, bolt: b1, every: 1s, until: 6s}
  - {at: 7s, fault: power-cut, bolt: b2, until: 9s}
  - {at: 9s, do: start, bolts: b2}
  - {at: 10s, fault: move, bolts: b2}
  - {at: 13s, fault: clone, bolt: b2, as: twin}
  - {at: 20s, fault: wipe, bolt: twin}
expect:
  - {at: 2s, expect: {on: b1, license: within}}
  - {at: 12s, expect: {on: b1, license: blocked}}
  - {at: 12s, expect: {on: b2, license: within}}
  - {at: 19s, expect: {on: b1, sees: b2, marked: [duplicate]}}
  - {at: 20500ms, expect: {on: b1, license: blocked}}
`;
  expect(violationsIn(await start(scenario, ["--grace", "5m", "-o", "json"]).ended)).toEqual([[], []]);
});

test("a query that a member refuses fails the run, and what was on a small disk is kept", async () => {
  const vigosim = withBug(/\(\{ type: "evidence", \.\.\.input \}\)/u, '({ type: "evidence", ...input, bolt: "zz" })');
  const scenario = `${pair}  - {at: 2s, fault: disk-full, bolt: b2, until: 3s}
expect: [{at: 4s, expect: {on: b1, evidence: false}}]
`;
  const ended = await start(scenario, ["--grace", "0s", "-o", "json"], vigosim).ended;
  expect(violationsIn(ended)).toEqual([[], expect.arrayContaining(["bug: does not answer evidence"])]);
  const { runs } = JSON.parse(ended.out) as { runs: RunReport[] };
  expect(readdirSync(join(runs[1]?.folder ?? "", "servers", "b2", "data"))).toContain("db");
});

test("what must never come about is watched while an expectation has its grace", async () => {
  // A bolt that is paused before its first beacon never becomes stale.
  const scenario = `${pair}  - {at: 3s, fault: pause, bolt: b2, until: 3200ms}
expect:
  - {at: 2500ms, expect: {on: b1, sees: b2, not: [never heard]}}
  - {at: 3100ms, expect: {on: b1, sees: b2, marked: [stale]}}
  - {never: {on: b1, sees: b2, marked: [stale]}}
`;
  const [, real] = violationsIn(await start(scenario, ["--grace", "5m", "-o", "json"]).ended);
  expect(real).toEqual(["expect: came about: on b1, sees b2, marked stale"]);
});

test("a server that cannot start on its full disk starts when there is room", async () => {
  // The checks between crash and start take what room the process has left.
  const scenario = `${pair}  - {at: 2s, fault: disk-full, bolt: b2, until: 8s}
  - {at: 3s, fault: crash, bolt: b2, until: 5500ms}
`;
  const args = ["--grace", "2m", "--report", "runs.html", "-o", "json"];
  const { folder, ended } = start(scenario.replace("settle: 6s", "settle: 90s"), args);
  expect(violationsIn(await ended)).toEqual([[], []]);
  expect(readFileSync(join(folder, "runs.html"), "utf8")).toContain("cannot start on its full disk");
});

test("a bug in the core fails in both worlds", async () => {
  // The bundler numbers a name that two files use.
  const vigosim = withBug(/if \(!isOlder\d* && !recoveryRowCounts\(/u, "if (!recoveryRowCounts(");
  const ended = await start(removal, ["--grace", "5s", "-o", "json"], vigosim).ended;
  const failure: unknown = expect.arrayContaining([
    expect.stringContaining("does not hold at the end: bolt b2, is removed"),
  ]);
  expect(ended.code).toBe(1);
  expect(violationsIn(ended)).toEqual([failure, failure]);
});

test("a bug in a carrier fails in the real world alone, whose logs are kept", async () => {
  const vigosim = withBug(/sender\.send\((bytes\d*), port,/u, "sender.send($1.subarray(1), port,");
  const ended = await start(removal, ["--grace", "5s", "-o", "json"], vigosim).ended;
  const failure: unknown = expect.arrayContaining([
    expect.stringContaining("expect: does not hold then: on b1, multicast works"),
  ]);
  expect(ended.code).toBe(1);
  expect(violationsIn(ended)).toEqual([[], failure]);
  const { runs } = JSON.parse(ended.out) as { runs: RunReport[] };
  expect(existsSync(join(runs[1]?.folder ?? "", "servers", "b1", "vigosrv.log"))).toBe(true);
});

test("a server that dies by itself is a violation, and so is the end that differs for it", async () => {
  const { tmp, ended } = start(`${pair}  - {at: 5s, do: verify, on: b1}\n`, ["--grace", "0s", "-o", "json"]);
  await expect.poll(() => processesWith(tmp, "server/main.js", "/servers/b2/").length).toBe(1);
  for (const pid of processesWith(tmp, "server/main.js", "/servers/b2/")) process.kill(pid, "SIGKILL");
  const [simulated, real] = violationsIn(await ended);
  expect(simulated).toEqual([]);
  expect(real?.[0]).toContain("bug: vigosrv ended by itself with SIGKILL");
  expect(real).toContain("differs: the phase of b2: down; in the simulator: member");
});

test.each([
  ["SIGINT", "netns"],
  ["SIGHUP", "loopback"],
  ["SIGKILL", "loopback"],
] as const)("RW-7 after %s on %s no process is left, though one was paused", async (signal, on) => {
  const faults = `  - {at: 2s, fault: disk-full, bolt: b1}
  - {at: 2s, fault: pause, bolt: b2}
  - {at: 20m, fault: heal}
`;
  const { child, tmp, ended } = start(pair + faults, ["--on", on]);
  const isPaused = (pid: number): boolean => readFileSync(`/proc/${pid}/status`, "utf8").includes("T (stopped)");
  await expect.poll(() => processesWith(tmp, "server/main.js").some(isPaused)).toBe(true);
  child.kill(signal);
  await ended;
  await expect.poll(() => processesWith(tmp)).toEqual([]);
  expect(readFileSync("/proc/mounts", "utf8")).not.toContain(tmp);
  expect(child.signalCode).toBe(signal);
  if (signal !== "SIGKILL") expect(readdirSync(tmp)).toEqual([]);
});

test("a file that cannot be played starts nothing; in a folder it is left out", async () => {
  const { folder, tmp, ended } = start(`${pair}  - {at: 2s, fault: disk-fsync, bolt: b1}\n`, []);
  expect(await ended).toEqual({
    code: 2,
    out: "",
    err: expect.stringContaining(":7:21 SCENARIO_UNPLAYABLE") as string,
  });
  expect(readdirSync(tmp)).toEqual([]);
  const { code, out, err } = await start(pair, [folder, "--check"]).ended;
  expect({ code, out, err }).toEqual({
    code: 0,
    out: expect.stringMatching(/^\S+ can be played on loopback\n$/u) as unknown,
    err: expect.stringMatching(/^Left out: /u) as unknown,
  });
});
