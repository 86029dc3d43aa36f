/** The checks of a running server, and that log, metrics, status, doctor and the overview say the same of them. */
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { isClaimEdited } from "../../../../src/adapters/config/claim-record.ts";
import { loadLastSeen } from "../../../../src/adapters/config/last-seen.ts";
import { createEd25519 } from "../../../../src/adapters/crypto/ed25519.ts";
import { endOf } from "../../../../src/adapters/crypto/tls-findings.ts";
import { createTlsKey, dayMs, keyPem } from "../../../../src/adapters/crypto/tls-key.ts";
import { createLoggers } from "../../../../src/adapters/os/log.ts";
import { checkName } from "../../../../src/adapters/status/check-names.ts";
import { problemsOf, type Finding } from "../../../../src/adapters/status/finding.ts";
import type { StatusJson } from "../../../../src/adapters/status/status-json.ts";
import { lintFindings } from "../../../../src/adapters/checks/lint-checks.ts";
import { noEnvoys } from "../../../../src/core/protocol/fleet.ts";
import type { BoltReport, StatusReport } from "../../../../src/core/protocol/status.ts";
import type { BoltId } from "../../../../src/core/kernel/id.ts";
import { FindingLog } from "../../../../src/programs/server/finding-log.ts";
import { Metrics } from "../../../../src/programs/server/metrics.ts";
import { Monitor } from "../../../../src/programs/server/monitor.ts";
import { PeerLinks } from "../../../../src/adapters/checks/peer-links.ts";
import { renewTls } from "../../../../src/programs/server/reload.ts";
import { openConfiguredTls } from "../../../../src/programs/server/server-context.ts";
import { readConfig } from "../../../../src/programs/trial/trial.ts";
import { noticesOf } from "../../../../src/programs/web/attention.ts";
import { hangs } from "../../../../src/core/driver/redial.ts";
import { boltReport, east, run, runAt, standingBy, statusReport, west } from "../../../support/cli-world.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

const well = (changes: Partial<BoltReport>): BoltReport =>
  boltReport({ counters: { ...noEnvoys, envoys: 12, converged: 12 }, ...changes });
const own = well({ id: east, name: "east-1", marks: ["this bolt"], patterns: ["*.east.example.com"] });
const beside = (...peers: Partial<BoltReport>[]): Partial<StatusReport> => ({ bolts: [own, ...peers.map(well)] });
const license = (stage: StatusReport["licence"]["stage"]): Partial<StatusReport> => ({
  licence: { ...statusReport().licence, stage, why: "Nodes are counted." },
});

/** The monitor of east-1, with a clock that the test moves. */
async function server(pattern = "*.east.example.com", multicast = "auto", hasInherited = false) {
  const folder = tempFolder();
  const text = `server: {data_dir: ., hostname: east-1.example.com}\nspanner:\n  mode: spanner\n  spanner_id: a\n`;
  writeFileSync(
    join(folder, "server.yaml"),
    `${text}  patterns: ["${pattern}"]\n  transport: {multicast: "${multicast}"}\n`,
  );
  const config = readConfig(join(folder, "server.yaml"));
  const clock = { ms: Date.UTC(2026, 2, 2) };
  const links = new PeerLinks();
  const tls = await openConfiguredTls(config, clock.ms);
  const lines: string[] = [];
  const logs = createLoggers({ level: "info", format: "pretty", destination: { write: (line) => lines.push(line) } });
  const events: string[] = [];
  let last: Monitor | undefined;
  onTestFinished(() => last?.settled());
  const start = async (): Promise<Monitor> => {
    await last?.settled();
    last = new Monitor({
      config,
      tls,
      log: logs.of("bolt"),
      clockMs: () => clock.ms,
      hasInherited: () => hasInherited,
      onEvent: (verb) => events.push(verb),
      inputs: (status) => links.inputs(status, clock.ms),
    });
    return last;
  };
  const monitor = await start();
  const problems = (changes: Partial<StatusReport> = {}, by = monitor): string[] =>
    problemsOf(by.check(statusReport({ ...beside({}), ...changes })).findings).map(
      ({ check, result, says, next }) => `${check} ${result}: ${says}; ${next}`,
    );
  return { folder, config, tls, clock, links, lines, events, logs, start, monitor, problems };
}

function scrape(monitor: Monitor, status: StatusJson): Promise<string> {
  const metrics = new Metrics();
  metrics.observe({
    monitor,
    status: () => status,
    drops: () => new Map(),
    agentAnswers: () => ({}),
    livePages: () => 0,
    pagesUrl: () => null,
    diskFigures: () => undefined,
    agents: () => ({ streams: 0, waiting: 0, refused: new Map() }),
    signatures: () => ({ fast: 0, slow: 0, deferred: 0 }),
  });
  return metrics.text();
}

const like = (...forms: RegExp[]): unknown[] => forms.map((form): unknown => expect.stringMatching(form));

test("doctor, status, log, metrics and the overview have the same problems", async () => {
  const { monitor, lines } = await server("db*.west.example.com");
  const peer = {
    name: "frankfurt-am-main-dc2-rack17",
    skewMs: 90_000,
    counters: { ...noEnvoys, envoys: 9, converged: 4, degraded: 3, failed: 2, offline: 7 },
  };
  const report = statusReport({ ...license("blocked"), ...beside(peer) });
  const status = { ...report, ...monitor.check(report) };
  const shown = async (line: string): Promise<string> => (await runAt(line, () => ({ answer: "status", status }))).out;
  const doctor = await shown("doctor -o json");
  const table = await shown("spanner status");
  const text = await scrape(monitor, status);
  const problems = problemsOf(status.findings);
  expect(problems.map(({ check }) => check)).toEqual([
    "licence",
    "patterns",
    `clock of ${peer.name}`,
    "fleet",
    "convergence",
  ]);
  const { findings } = JSON.parse(doctor) as { findings: Finding[] };
  expect(problemsOf(findings)).toEqual(problems);
  // RL-2: a newer check does not take the position of a released one.
  expect(findings.slice(-2).map(({ check }) => check)).toEqual(["convergence", "backup"]);
  expect(noticesOf(status).map(({ title }) => title)).toEqual(problems.map(({ title }) => title));
  for (const { check, result, says } of problems) {
    expect(table.replace(/\s+/gu, " ")).toContain(`${result}: ${checkName(check)}: ${says}`);
    expect(lines.filter((line) => line.includes(says))).toHaveLength(1);
    expect(text).toContain(`vigo_check_result{check="${check}"} ${result === "failed" ? 2 : 1}`);
  }
  expect(text.match(/^# TYPE \w+_total gauge$/gmu)).toBeNull();
  expect(table).toContain(east);
  expect(table).toMatch(/ENVOYS +CONVERGED +DEGRADED +FAILED\n.*\nfrankfurt.* 9 +4 +3 +2$/mu);
  expect(table.split("\n").filter((line) => line.length > 100)).toEqual([]);
});

test("each stage of the license is logged once, again at a start, and so is its end", async () => {
  const { problems, lines, start } = await server();
  for (const stage of ["within", "warning", "warning", "grace", "blocked", "blocked"] as const)
    problems(license(stage));
  problems(license("blocked"), await start());
  problems();
  expect(lines).toEqual(
    like(
      /^\d{4}-.* warn .*nearly used up/u,
      /warn .*grace.*result=warning/u,
      /used up.*result=failed/u,
      /used up/u,
      /info .*ok again/u,
    ),
  );
});

test("more machines are logged, fewer are not; a certificate is logged every day", async () => {
  const { logs, lines } = await server();
  const log = new FindingLog(logs.of("bolt"));
  const certificate: Finding = { check: "certificate", result: "warning", says: "ends", next: "" };
  for (const [nowMs, count] of [
    [0, 1],
    [1_000, 2],
    [10_000, 3],
    [30_000, 1],
    [50_000, 2],
    [dayMs, 2],
  ] as const) {
    log.follow([certificate, { ...certificate, check: "fleet", says: String(count), count }], nowMs);
  }
  expect(lines).toEqual(like(/ends/u, /fleet: 1/u, /fleet: 3/u, /fleet: 2/u, /ends/u));
});

test("the journal hears once of envoys that fail across restarts, and of the end once all are heard", async () => {
  const { problems, events, start } = await server();
  const failing = beside({ counters: { ...noEnvoys, envoys: 2, failed: 1 } });
  problems(failing);
  const restarted = await start();
  problems(beside({ ageMs: null, incarnation: null, counters: noEnvoys }), restarted);
  problems(failing, restarted);
  expect(events).toEqual(["check-warning"]);
  problems({}, await start());
  problems({}, await start());
  expect(events).toEqual(["check-warning", "check-ok"]);
});

test("no check and no report of a backup waits for the disk, and the newest state is saved", async () => {
  const { problems, monitor, folder } = await server();
  const saved = (): boolean[] => ["last-seen.json", "backups.json"].map((name) => existsSync(join(folder, name)));
  problems();
  monitor.onBackup({ failure: null, isRegular: false });
  expect(saved()).toEqual([false, false]);
  // The first content is under way by now.
  await Promise.resolve();
  for (const pattern of ["a.example.com", "b.example.com"]) problems(beside({ patterns: [pattern] }));
  await monitor.settled();
  expect(saved()).toEqual([true, true]);
  expect(loadLastSeen(folder).claims?.others).toMatchObject([{ patterns: ["b.example.com"] }]);
});

test("the ends of certificate and CA warn and then fail, and so do files that are not in use", async () => {
  const { problems, clock, tls, config } = await server();
  const at = (ms: number): string[] => ((clock.ms = ms), problems());
  expect(at(endOf(tls.certPem) - 29 * dayMs)).toEqual(like(/^certificate warning: expires at 2028/u));
  expect(at(endOf(tls.caPem) - dayMs)).toEqual(like(/^certificate failed: expired/u, /^CA certificate warning/u));
  expect(at(endOf(tls.certPem) - 31 * dayMs)).toEqual([]);
  await openConfiguredTls({ ...config, tlsSans: ["other.example.com"] }, clock.ms);
  expect(problems()).toEqual(like(/^certificate warning: .* not in use/u));
  writeFileSync(config.tls.keyFile, `${keyPem(createTlsKey())}\n`);
  expect(problems()).toEqual(like(/^certificate failed: TLS_MISMATCH/u));
});

test("SY-8 a running server renews its certificate and its own CA under their keys", async () => {
  const { problems, clock, tls, config, monitor, logs } = await server();
  const running = {
    setTls: monitor.setTls.bind(monitor),
    wallMs: () => clock.ms,
    applyClockTrust: () => undefined,
    ask: () => Promise.reject(new Error("no setting changes")),
  };
  const options = {
    running,
    monitor,
    logs,
    ctx: { config, machine: { fingerprints: () => [] } },
    signatures: createEd25519(),
  };
  let active = {
    config,
    tls,
    license: { id: null, expiresMs: null, switchedMs: null, isAwaited: false },
  } as Parameters<typeof renewTls>[1];
  for (const pem of [tls.certPem, tls.caPem]) {
    clock.ms = endOf(pem) - dayMs;
    active = await renewTls(options, active, clock.ms);
    expect({ problems: problems(), pin: active.tls.pin, caPin: active.tls.caPin }).toEqual({
      problems: [],
      pin: tls.pin,
      caPin: tls.caPin,
    });
  }
});

test("peers get time after a start; then a silent one is named with the cause, and isolation alone", async () => {
  const { problems, links, clock } = await server();
  const cut = { ...beside({ marks: ["stale", "link down"], linkUp: false }), isolated: true, multicastWorks: false };
  expect(problems(cut)).toEqual([]);
  links.onTrouble(west, "west-1:1530: it does not answer", clock.ms);
  expect(problems(cut)).toEqual(like(/^isolation failed/u, /^peer west-1 failed: .*does not answer.*repoint/u));
  for (const isUp of [true, false, true]) links.onLink(west, isUp, hangs.stream, clock.ms);
  expect(problems()).toEqual([]);
  for (const isUp of [false, true]) links.onLink(west, isUp, hangs.stream, clock.ms);
  expect(problems()).toEqual(like(/^peer west-1 failed: .*MTU/u));
  clock.ms += 60_000;
  expect(problems()).toEqual([]);
});

test("a link that breaks again and again is named until it holds, and one to a restarted peer is not", async () => {
  const { problems, links, clock } = await server();
  const breaks = (why: string, before: string, after: string): void => {
    clock.ms += 100_000;
    links.onLink(west, false, why, clock.ms, before);
    links.onLink(west, true, "dialled", clock.ms, after);
  };
  for (const life of [1, 2, 3]) breaks("the peer ended the stream", `${life}`, `${life + 1}`);
  breaks(hangs.stream, "4", "4");
  breaks(hangs.stream, "4", "4");
  expect(problems()).toEqual([]);
  breaks("read ECONNRESET", "4", "4");
  expect(problems()).toEqual(like(/^link to west-1 warning: .*broke 3 times within 15 min \(read ECONNRESET\)/u));
  expect(links.breaksOf(west)).toEqual({ silent: 2, closed: 4 });
  clock.ms += 180_000;
  expect(problems()).toEqual([]);
});

test("a drain is forgotten after an hour, restarts between or not, or when the drained bolt is back", async () => {
  const { problems, clock, start } = await server();
  const drained = { marks: ["draining"], counters: noEnvoys, awaited: 0 } as const;
  const forgotten = like(/^drain of west-1 warning: drained since 2026-03-02T00:00:00Z.* activate west-1$/u);
  expect(problems(beside(drained))).toEqual([]);
  expect(problems(beside({ ...drained, incarnation: 2 }))).toEqual(forgotten);
  clock.ms += 3_600_000;
  const restarted = await start();
  expect(problems(beside(drained), restarted)).toEqual(forgotten);
  expect(problems({}, restarted)).toEqual([]);
  expect(problems(beside(drained), restarted)).toEqual([]);
});

test("the clock that differs from most is named, also when it is this server's", async () => {
  const { problems } = await server();
  const north = { id: "ab".repeat(32) as BoltId, name: "north", skewMs: -600_000 };
  expect(problems(beside({}, north))).toEqual(like(/^clock of north warning: is 10 min behind/u));
  expect(problems(beside({ skewMs: -600_100 }, north))).toEqual(like(/^clock warning: is 10 min ahead/u));
});

test("GR-10 any difference between server.yaml and the claim in force warns, once a start has had its time", async () => {
  const { problems, clock } = await server();
  const taking = { bolts: [{ ...own, takesRest: true, version: "0.5.0" }] };
  expect(problems(taking)).toEqual([]);
  clock.ms += 5_000;
  expect(problems(taking)).toEqual(
    like(/^patterns warning: .* in force is \*.east.example.com, \(the rest\); to claim/u),
  );
  expect(problems()).toEqual([]);
});

test("GR-10 a succession is recorded, a refused edit can be undone, and one that came into force cannot", async () => {
  const { problems, folder, config, monitor } = await server("*.old.example.com", "auto", true);
  mkdirSync(join(folder, "bolt"), { recursive: true });
  expect(problems()).toEqual(like(/^patterns warning: .*through a succession/u));
  const edited = { ...config, patterns: ["x"] };
  expect([isClaimEdited(folder, config), isClaimEdited(folder, edited)]).toEqual([false, true]);
  monitor.onReloaded(edited, { code: "PATTERN_OVERLAP", message: "They overlap." });
  problems();
  expect(isClaimEdited(folder, config)).toBe(false);
  monitor.onReloaded(edited, null);
  expect(isClaimEdited(folder, config)).toBe(true);
});

test("refused patterns stay an error until claimed, and are found while the server is down", async () => {
  const { problems, lines, folder, monitor } = await server("db*.west.example.com");
  expect(problems()).toEqual(
    like(/^patterns failed: .*of west-1 both match "db.west.example.com".*Still in use: \*.east/u),
  );
  expect({ lines, standingPatterns: monitor.standingPatterns() }).toEqual({
    lines: like(/ error /u),
    standingPatterns: own.patterns,
  });
  await monitor.settled();
  const validate = (): ReturnType<typeof run> => run("config validate", undefined, { workingFolder: folder });
  expect((await validate()).err).toMatch(/^server.yaml:5:14 PATTERN_OVERLAP .*route explain db.west.example.com/mu);
  writeFileSync(join(folder, "last-seen.json"), "{");
  expect((await validate()).code).toBe(0);
  expect(problems(beside({ patterns: [] }))).toEqual(like(/no longer overlap/u));
  expect(problems({ bolts: [{ ...own, patterns: ["db*.west.example.com"] }] })).toEqual([]);
});

test("backups warn once they are set up: when there is none, when the last is old, and when it failed", async () => {
  const { problems, monitor, clock, folder, start } = await server();
  const after = async (hours: number): Promise<string[]> => {
    await monitor.settled();
    clock.ms += hours * 3_600_000;
    return problems({}, await start());
  };
  monitor.onBackup({ failure: "BACKUP_FAILED: No room.", isRegular: false });
  expect(problems()).toEqual(like(/^backup warning: no successful backup is recorded; the attempt at 2026.* No room/u));
  expect(await after(37)).toEqual([]);
  rmSync(join(folder, "backups.json"));
  writeFileSync(join(folder, "backup.pass"), "");
  expect(await after(0)).toEqual(
    like(/^backup warning: no successful backup is recorded.* `systemctl start vigosrv-backup/u),
  );
  monitor.onBackup({ failure: null, isRegular: true });
  // The timer does nothing without its passphrase, and that must not end the check.
  rmSync(join(folder, "backup.pass"));
  expect(await after(36)).toEqual([]);
  expect(await after(1)).toEqual(
    like(/^backup warning: the last successful backup was made at 2026-03-03T13.* every 36 h/u),
  );
  monitor.onBackup({ failure: null, isRegular: true });
  expect(await after(-37)).toEqual(like(/^backup warning: the last successful/u));
});

test("a reload applies the thresholds of server.yaml, unless it is refused", async () => {
  const { problems, monitor, folder } = await server();
  const file = join(folder, "server.yaml");
  const text = readFileSync(file, "utf8");
  const reloaded = (checks: string, isRefused = false): string[] => {
    writeFileSync(file, `${text}checks: {${checks}}\n`);
    monitor.onReloaded(readConfig(file), isRefused ? { code: "RELOAD_REFUSED", message: "No." } : null);
    return problems(beside({ counters: { ...noEnvoys, envoys: 88, offline: 2 } })).map(
      (one) => one.split(" ")[0] ?? "",
    );
  };
  expect(reloaded("")).toEqual([]);
  expect(reloaded("offline_share: 0%", true)).toEqual(["reload"]);
  expect(reloaded("offline_share: 1.5%, backup_age: 8d")).toEqual(["fleet", "backup"]);
  monitor.onBackup({ failure: "BACKUP_FAILED: No room.", isRegular: true });
  expect(reloaded("backup_age: off")).toEqual([]);
});

test("the failed disk of a peer, and an accepted name that two members have, are findings", async () => {
  const { problems } = await server();
  expect(problems(beside({ marks: ["disk failed"] }))).toEqual(like(/^peer \S+ failed: its disk takes no writes/u));
  const twins = statusReport(beside({ name: "east-1" }));
  expect(lintFindings(twins, { accept: ["East-1"] })).toMatchObject([{ title: "policy.accept is ambiguous" }]);
});

test("AC-2 the event of a failed check, which viewers read, does not quote the policy", async () => {
  const { logs, lines } = await server();
  const details: string[] = [];
  const log = new FindingLog(logs.of("bolt"), (_verb, detail) => details.push(detail));
  log.follow([{ check: "policy", result: "failed", title: "A file is missing", says: "files/payroll", next: "" }], 0);
  expect({ details, lines }).toEqual({ details: ["A file is missing"], lines: like(/payroll/u) });
});

test("an orphan is told how to come back, and its peer is not sent to the network", async () => {
  const { problems, links, clock } = await server();
  expect(problems({ phase: "orphaned", bolts: [] }).join()).toContain("bolt invite --for KEY");
  links.onLink(west, true, "", clock.ms);
  const silent = { ...beside({ marks: ["stale"], linkUp: true }), isolated: true };
  problems(silent);
  clock.ms += 600_000;
  expect(problems(silent)[0]).toMatch(/^isolation failed.*doctor on west-1/u);
});

test("the problem of a bolt that is removed does not end as a recovery", async () => {
  const { problems, lines, clock } = await server();
  problems();
  clock.ms += 600_000;
  problems(beside({ marks: ["stale"] }, { id: "c".repeat(64) as BoltId, name: "north-1" }));
  problems(beside());
  expect(lines.filter((line) => line.includes("west-1")).at(-1)).toContain("is no longer checked");
});

test.each<[string, Partial<StatusReport>]>([
  ["disk of west-1", beside({ disk: ["damaged"] })],
  ["clock of west-1", beside({ skewMs: 90_000 })],
  ["peer west-1", beside({ marks: ["disk failed"] })],
  ["multicast", { multicastWorks: false }],
])("the problem of %s does not end because the other bolt falls silent", async (check, trouble) => {
  const { problems, lines, clock } = await server();
  problems();
  clock.ms += 600_000;
  problems(trouble);
  if (check === "peer west-1") problems(beside({ marks: ["link down"], linkUp: false }));
  problems({ ...beside({ marks: ["stale", "link down"], linkUp: false }), isolated: true, multicastWorks: false });
  expect(lines.join()).not.toContain("ok again");
  problems();
  expect(lines.join()).toContain(`${check} is ok again`);
});

test.for([
  ["auto", false],
  ["on", true],
] as const)("with multicast: %s, a network that never had it is a problem: %s", async ([use, isProblem]) => {
  const { problems, clock, lines } = await server(undefined, use);
  problems({ multicastWorks: false });
  clock.ms += 600_000;
  expect(problems({ multicastWorks: false })).toEqual(isProblem ? like(/^multicast warning/u) : []);
  expect(lines.join().includes("multicast")).toBe(isProblem);
});

test("multicast that broke is a problem, also after a restart, until the bolts that it came from are gone", async () => {
  const { problems, clock, lines, start } = await server();
  const far = { id: "f".repeat(64) as BoltReport["id"], name: "far", heardBy: "stream" } as const;
  problems(beside({}, far));
  clock.ms += 600_000;
  const restarted = await start();
  expect(problems({ multicastWorks: false }, restarted)).toEqual(like(/^multicast warning/u));
  expect(problems({ ...beside(far), multicastWorks: false }, restarted)).toEqual([]);
  expect(lines.join()).toContain("multicast is ok again");
});

test("the stored counts of a bolt that was not heard since the start end no warning", async () => {
  const { problems, events, start } = await server();
  problems(beside({ counters: { ...noEnvoys, envoys: 2, failed: 1 } }));
  problems(beside({ marks: ["stale"], incarnation: null }), await start());
  expect(events).toEqual(["check-warning"]);
});

test("the missing copy of a primary that is removed does not end as a recovery", async () => {
  const { problems, lines } = await server();
  problems(standingBy);
  problems(beside());
  expect(lines.at(-1)).toContain("copy of west-1 is no longer checked");
});

test("doctor does not vouch for the clock of a silent bolt", async () => {
  const { monitor } = await server();
  const report = statusReport(beside({ marks: ["stale"], skewMs: 600_000 }));
  const status = { ...report, ...monitor.check(report) };
  expect((await runAt("doctor", () => ({ answer: "status", status }))).out).toMatch(
    /^clock of west-1 +ok +not known/mu,
  );
});

test("the metric of a check has the worse result of two bolts with one name", async () => {
  const { monitor } = await server();
  const report = statusReport(beside({ disk: ["damaged"] }, { id: "c".repeat(64) as BoltId, disk: ["low-space"] }));
  const text = await scrape(monitor, { ...report, ...monitor.check(report) });
  expect(text.split("\n")).toContain('vigo_check_result{check="disk of west-1"} 2');
});
