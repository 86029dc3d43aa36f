/**
 * A known limitation excuses a harm only where its premise holds, and the verdict then names it. Each test brings the
 * harm about by tampering, without the fault that would explain it. promises/policy.test.ts does so for `push-lost`.
 */
import { expect, test } from "vitest";
import { junitOfRuns } from "../../../sim/cli/junit.ts";
import type { PlayOptions, Verdict } from "../../../sim/play/play.ts";
import type { ScenarioRun } from "../../../sim/play/scenario-run.ts";
import { reportPage } from "../../../sim/report/page.ts";
import { linesOf, repeatCommand, reportOf, summaryOf } from "../../../sim/report/verdict-text.ts";
import type { SimEnvoy } from "../../../sim/world/envoy.ts";
import { messageType } from "../../../sim/world/message-types.ts";
import { required } from "../../../src/core/kernel/assert.ts";
import { playLines } from "../../support/play-lines.ts";

type Tamper = (run: ScenarioRun, second: number) => void;

const web = "web.b1.example.com";
const enroll = `{at: 10s, do: enroll, on: b1, hostname: ${web}}`;
const machineOf = (run: ScenarioRun): SimEnvoy => required(run.world.envoys[0], "no machine has enrolled");

/** b1 and b2 are members, and spare never starts. `tamper` is called each second. */
function played(steps: readonly string[], tamper: Tamper = () => undefined, more: Partial<PlayOptions> = {}): Verdict {
  const lines = [
    "name: premise",
    "bolts: {count: 2, also: [late, spare], tier1: 5s, checkin: 10s, multicast: false, each: {spare: {down: true}}}",
    "settle: 4m",
    "steps:",
    ...["{at: 0s, do: found, on: b1}", "{at: 1s, do: admit, bolts: b2, by: b1}", ...steps].map((step) => `  - ${step}`),
  ];
  return playLines(lines, { onCheck: (atUs, run) => tamper(run, atUs / 1e6), ...more });
}

const found = ({ violations }: Verdict): string => violations.map(({ oracle, text }) => `${oracle} ${text}`).join("\n");
const cited = ({ limitations = [] }: Verdict): string[] => limitations.map(({ id }) => id);

/** From now on the streams lose such messages, and no fault is on record. */
function swallow({ world: { streams } }: ScenarioRun, types: RegExp): void {
  const { send, call } = { send: streams.send.bind(streams), call: streams.call.bind(streams) };
  streams.send = (from, to, packet) => (types.test(messageType(packet.message)) ? undefined : send(from, to, packet));
  streams.call = (from, to, packet, ...rest) =>
    call(from, types.test(messageType(packet.message)) ? from.id : to, packet, ...rest);
}

test("SM-9 order-not-passed-on excuses only an order that had no time to spread", () => {
  const lostAt = (second: number): Verdict =>
    played(
      ["{at: 100s, fault: keep-image, bolt: b2, as: old}", `{at: ${second}s, fault: old-image, bolt: b2, image: old}`],
      (run, now) => {
        const by = run.bolt("b2");
        const row = "f".repeat(64) as never;
        if (now === 200)
          run.checker.facts.acknowledge({
            what: "a pin",
            by,
            genesis: by.genesis() as never,
            row,
            admits: null,
            holders: null,
          });
      },
    );
  expect(found(lostAt(260))).toContain("I2 lacks a pin");
  expect([found(lostAt(201)), cited(lostAt(201))]).toEqual(["", expect.arrayContaining(["order-not-passed-on"])]);
});

test("SM-9 version-out-of-reach does not excuse content that running bolts have dropped", () => {
  const verdict = played(["{at: 200s, do: publish, on: b1, says: new}"], ({ world }) => {
    for (const server of world.processes) server.holdsPolicy = () => false;
  });
  expect(found(verdict)).toContain("I17 lacks the content of policy 1, which no fault has kept from it");
  expect(cited(verdict)).toEqual([]);
});

test("SM-9 machine-ahead does not excuse a machine with an earlier version, whatever its bolt says", () => {
  const steps = [enroll, "{at: 20s, do: publish, on: b1, says: old}", "{at: 60s, do: publish, on: b1, says: new}"];
  let old: SimEnvoy["work"] = null;
  const verdict = played(steps, (run, second) => {
    if (second === 59) old = machineOf(run).work;
    if (second !== 300) return;
    const b1 = run.bolt("b1");
    const status = b1.status.bind(b1);
    b1.status = () => ({ ...status(), ahead: { machines: 1, version: 3, hostnames: [web] } }) as never;
    machineOf(run).work = { ...old, mark: "" } as never;
  });
  expect(found(verdict)).toContain(`I17 has not given ${web} its newest catalog`);
  expect(cited(verdict)).not.toContain("machine-ahead");
});

test("SM-9 removal-unheard does not excuse a revocation that fails to spread without a split", () => {
  const verdict = played(
    [
      '{at: 10s, do: make-token, on: b1, as: web, hostnames: "*.example.com"}',
      "{at: 200s, do: revoke-token, on: b1, enrollment_token: web}",
      "{at: 300s, do: enroll-with, enrollment_token: web, hostname: web.b2.example.com, via: b2}",
    ],
    (run, second) => (second === 199 ? swallow(run, /remov|revo|reconcile|fetch|offer/u) : undefined),
  );
  expect(found(verdict)).toMatch(/P2 does not get the revocation .* from b1/u);
});

test("SM-9 invite-revocation-unheard excuses a join only if a fault may have kept the revocation away", () => {
  const steps = [
    "{at: 10s, do: invite, on: b1, as: ticket, for: late}",
    "{at: 200s, do: revoke, on: b1, invite: ticket}",
    "{at: 260s, do: join, bolt: late, with: ticket, via: b2}",
  ];
  const calm = played(steps, (run, second) =>
    second === 199 ? swallow(run, /row|reconcile|fetch|offer/u) : undefined,
  );
  expect(found(calm)).toContain("I3 admitted late by an invite that b1 had revoked long before");
  const split = played([...steps, "{at: 190s, fault: partition, groups: [[b1], [b2, late]], until: 280s}"]);
  expect([found(split), cited(split)]).toEqual(["", ["invite-revocation-unheard"]]);
});

test("SM-9 counted-twice does not excuse a bolt that counts a machine which has moved without a failover", () => {
  const verdict = played([enroll, `{at: 100s, fault: agent-crash, envoys: ${web}}`], (run, second) => {
    if (second !== 340) return;
    const held = required(machineOf(run).placement(), "it has no placement");
    machineOf(run).placement = () => ({ ...held, owner: run.bolt("b2").id, generation: held.generation + 1 });
  });
  expect(found(verdict)).toContain(`I8 counts ${web}, which is not there`);
});

const moves = (second: number): string[] => [
  `{at: ${second + 30}s, do: repair}`,
  enroll,
  "{at: 100s, fault: move, bolts: b2}",
  `{at: ${second}s, fault: move, bolts: b1}`,
];

test.each([
  ["was answered by a bolt that knew a new address", 140],
  ["had minutes to ask", 400],
])("SM-9 all-addresses-changed does not excuse a machine that %s", (_, second) => {
  const verdict = played(moves(second), (run, now) => {
    if (now < 90) return;
    const machine = machineOf(run);
    const dropList: SimEnvoy["forge"] = (reply) => ({ ...reply, fallback: null });
    Object.defineProperty(machine, "forge", { get: () => dropList, set: () => undefined, configurable: true });
    if (second === 400) machine.servedMs = 90_000;
  });
  expect(found(verdict)).toContain(`I1 ${web}`);
  expect(cited(verdict)).toEqual([]);
});

test("all-addresses-changed is named although the run ends before the machine's next check-in", () => {
  const { limitations } = playLines([
    "name: all move",
    "bolts: {count: 2}",
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    "  - {at: 1s, do: admit, bolts: b2, by: b1}",
    `  - ${enroll}`,
    "  - {at: 10m, fault: move, bolts: [b1, b2]}",
  ]);
  expect(limitations).toMatchObject([{ id: "all-addresses-changed", machines: [web] }]);
});

test("SM-9 dead-machine-keeps-place is not excused by a server that is down and never had the machine", () => {
  const verdict = played(
    [
      '{at: 8s, do: make-token, on: b1, as: web, hostnames: "{id}.web.b1.example.com"}',
      '{at: 10s, do: enroll-with, enrollment_token: web, hostname: "{id}"}',
      '{at: 60s, fault: agent-crash, envoys: "*"}',
      '{at: 100s, do: enroll-with, enrollment_token: web, hostname: "{id}"}',
    ],
    (run, second) => {
      const [, newcomer] = run.world.envoys;
      const refusal = { code: "VOUCHER_REFUSED", message: "The token has as many machines as it allows at once." };
      if (newcomer !== undefined && second % 10 === 0)
        run.world.onBoltReply?.(
          newcomer,
          run.bolt("b1"),
          { type: "enroll", token: newcomer.enrollment.token, hostname: newcomer.hostname } as never,
          { type: "refused", refusal } as never,
        );
    },
  );
  expect(found(verdict)).toContain("O2 keeps a new machine out of a group that has room");
});

test("SM-9 outage-blamed-on-version does not excuse a machine whose bolt was in reach", () => {
  const verdict = played(
    [
      enroll,
      "{at: 20s, do: publish, on: b1, says: old}",
      "{at: 60s, do: publish, on: b1, says: harmless, plan: {waves: [{canaries: 1}, rest], bake: 60s, guard: 40s}}",
    ],
    (run, second) => {
      if (second < 20) return;
      const machine = machineOf(run);
      machine.isCutOff = () => second >= 75 && second < 200 && machine.work?.guard?.phase !== "trying";
    },
  );
  expect(found(verdict)).toMatch(/R3 .* for an outage, although b1 was in reach/u);
  expect(cited(verdict)).toEqual([]);
});

test("a pass names the limitation and its machines in text, JSON, JUnit and the report, and an option fails it", () => {
  const headline = "Agents lose their servers if all of these change their addresses at once.";
  const report = reportOf("moves.yaml", played(moves(100)), 1);
  expect(report).toMatchObject({
    ok: true,
    warnings: [],
    limitations: [{ id: "all-addresses-changed", headline, bolts: [], machines: [web] }],
  });
  const line = `known limitation all-addresses-changed: ${headline} It concerns ${web}.`;
  const mode = { bytes: false, realCrypto: false, failOnLimitations: true };
  expect(linesOf(report, "")).toMatch(/^pass .* with 1 known limitation/u);
  expect(linesOf(report, "")).toContain(`${line} More: vigosim explain all-addresses-changed`);
  expect(junitOfRuns([report])).toContain(`<property name="known-limitation" value="${line}"/>`);
  expect(reportPage([{ report, timeline: null }], mode)).toContain(line);
  expect(summaryOf([report, report])).toContain("2 runs relied on the known limitation all-addresses-changed");
  expect(played(moves(100), undefined, { isStrict: true }).ok).toBe(true);
  expect(found(played(moves(100), undefined, { failsOnLimitations: true }))).toBe(
    "limitation the run relies on the known limitation all-addresses-changed",
  );
  expect(repeatCommand(report, mode)).toBe("vigosim run moves.yaml --seed 1 --fail-on-limitations");
});
