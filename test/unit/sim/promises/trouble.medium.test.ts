/** The judges of P1, P10 and upgrades report a server that does not tell the truth. */
import { expect, test } from "vitest";
import type { ScenarioRun } from "../../../../sim/play/scenario-run.ts";
import type { CheckInputs } from "../../../../src/adapters/checks/checks.ts";
import type { AdminAnswer } from "../../../../src/core/protocol/admin.ts";
import type { BoltReport, StatusReport } from "../../../../src/core/protocol/status.ts";
import { playLines } from "../../../support/play-lines.ts";

/** Plays two bolts with two machines and these steps. `falsify` is called before the first of them. */
function violationsOf(steps: readonly string[], falsify: (run: ScenarioRun) => void): string {
  const lines = [
    "name: trouble",
    "bolts: {count: 2, tier1: 5s, checkin: 10s}",
    "settle: 3m",
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    "  - {at: 1s, do: admit, bolts: b2, by: b1}",
    '  - {at: 5s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}',
    "  - {at: 10s, do: verify, on: b1}",
    ...steps.map((step) => `  - {${step}}`),
  ];
  const { violations } = playLines(lines, { onEvent: ({ at }, run) => (at === 10_000_000 ? falsify(run) : undefined) });
  return violations.map(({ oracle, text }) => `${oracle} ${text}`).join("\n");
}

const answering =
  (change: (answer: AdminAnswer) => AdminAnswer) =>
  ({ world }: ScenarioRun): void => {
    const ask = world.ask.bind(world);
    world.ask = (server, request, onAnswer) => ask(server, request, (answer) => onAnswer(change(answer)));
  };

const showing =
  (change: (status: StatusReport) => StatusReport, names = ["b1"]) =>
  (run: ScenarioRun): void => {
    for (const server of names.map((name) => run.bolt(name))) {
      const status = server.status.bind(server);
      server.status = () => {
        const real = status();
        return real && change(real);
      };
    }
  };

const showingBolts = (change: (bolt: BoltReport) => Partial<BoltReport>): ((run: ScenarioRun) => void) =>
  showing((status) => ({ ...status, bolts: status.bolts.map((bolt) => ({ ...bolt, ...change(bolt) })) }));

const checking =
  (facts: CheckInputs) =>
  (run: ScenarioRun): void => {
    const server = run.bolt("b1");
    const real = server.checkInputs.bind(server);
    server.checkInputs = () => ({ ...real(), ...facts });
  };

const move = "at: 20s, do: reassign, on: b2, envoy: web1.b1.example.com, from: b1, to: b2";

function groupWithToken(ttl: string): string[] {
  return [
    `at: 11s, do: make-token, on: b2, as: group, hostnames: "{id}.b1.example.com", ttl: ${ttl}`,
    'at: 12s, do: enroll-with, enrollment_token: group, hostname: "{id}"',
    "at: 150s, do: doctor, on: b1",
  ];
}

test("SM-9 P1 a dry run that is carried out is reported", () => {
  const pin = "at: 20s, do: pin, on: b1, hostname: a.example.com, to: b2, dry_run: true";
  const found = violationsOf([pin], ({ world }) => {
    const ask = world.ask.bind(world);
    world.ask = (server, request, onAnswer) => {
      if (request.type !== "pin") return ask(server, request, onAnswer);
      ask(server, Object.assign(request, { dryRun: false }), onAnswer);
      Object.assign(request, { dryRun: true });
    };
  });
  expect(found).toContain("P1 the order pin of 20s was a dry run, and led to a signed pin row at b1");
});

test("SM-9 P1 a refusal of an order that another bolt has carried out is reported, and so is its dry run", () => {
  const refusal = { type: "refused", refusal: { code: "PLACEMENT_CHANGED", message: "No." }, row: null } as const;
  const refuse = answering((answer) => (answer.type === "reassigned" && !answer.dryRun ? refusal : answer));
  expect(violationsOf([move], refuse)).toContain(
    "was refused with PLACEMENT_CHANGED, and led to a signed assignment at b1",
  );
  const flatter = answering((answer) => (answer.type === "pinned" && answer.dryRun ? refusal : answer));
  const pin = "at: 22s, do: pin, on: b1, hostname: a.example.com, to: b2, dry_run: first";
  expect(violationsOf([pin], flatter)).toContain("otherwise than its dry run: pinned after");
});

test("SM-9 P1 a removal that asks nobody and leaves more machines waiting than its dry run said is reported", () => {
  const remove = "at: 22s, do: remove, on: b1, bolt: b2, dry_run: first";
  const miscount = answering((answer) =>
    answer.type === "removed" && answer.dryRun ? { ...answer, waiting: 7 } : answer,
  );
  expect(violationsOf([remove], miscount)).toContain("otherwise than its dry run: in removed.waiting");
});

test.each<[string, string[], (run: ScenarioRun) => void]>([
  ["takes b2 for stale after", [], showingBolts(() => ({ staleAfterMs: 180_000 }))],
  [
    "marks b2 [link down] with a heartbeat",
    ["at: 20s, fault: crash, bolt: b2, until: 90s"],
    showingBolts(({ marks }) => ({ marks: marks.filter((mark) => mark !== "stale") })),
  ],
  [
    "shows the clock of b2 0 ms ahead",
    ["at: 20s, fault: clock-jump, bolt: b2, by: 1m"],
    showingBolts(() => ({ skewMs: 0 })),
  ],
  [
    "a write has failed, and the check disk is ok",
    ["at: 20s, fault: disk-full, bolt: b1, until: 60s", "at: 21s, do: publish, on: b1, says: one"],
    showing((status) => ({ ...status, storeFailed: null })),
  ],
  [
    "the disk of b2 hangs, and the check disk of b2 is ok",
    [
      "at: 11s, fault: disk-slow, bolt: b2, by: 40s, until: 13s",
      "at: 12s, do: invite, on: b2, as: late",
      "at: 45s, do: doctor, on: b1",
    ],
    showingBolts(() => ({ disk: [] })),
  ],
  ["nothing is wrong, and the check disk of b2 says", [], showingBolts(() => ({ disk: ["hung"] }))],
  [
    "machines are offline, and the check fleet is ok",
    ["at: 20s, fault: agent-crash, envoys: web1.b1.example.com"],
    checking({ offlineShare: 0.5 }),
  ],
  [
    "the token for db* ends soon, and the check enrollment tokens is ok",
    [
      'at: 20s, do: make-token, on: b1, as: db, hostnames: "db*", uses: 9, ttl: 30d',
      "at: 30s, fault: clock-jump, bolt: b1, by: 25d",
      "at: 30s, fault: clock-jump, bolt: b2, by: 25d",
    ],
    checking({ enrollmentTokens: [] }),
  ],
  ["does not warn of the group {id}.b1.example.com", groupWithToken("1m"), checking({ groups: [] })],
  [
    "warns of the group {id}.b1.example.com, which has a token that will last",
    groupWithToken("1d"),
    checking({ groups: [{ group: "{id}.b1.example.com", machines: 1, token: null }] }),
  ],
  [
    "says complete: true",
    ["at: 20s, fault: crash, bolt: b2, until: 60s", "at: 30s, do: all-views, on: b1"],
    answering((answer) => (answer.type === "all-views" ? { ...answer, complete: true } : answer)),
  ],
])("SM-9 P10 is reported of a server that %s", (text, steps, falsify) => {
  expect(violationsOf(steps, falsify)).toContain(`P10 ${text}`);
});

test("SM-9 P10 a primary that hides waiting writes, and a standby that hides the age of its copy, are reported", () => {
  const lines = [
    "name: pair",
    "bolts: {count: 2, tier1: 5s, each: {b1: {peers: {standby: b2, sync: one}}}}",
    "settle: 1m",
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    "  - {at: 1s, do: admit, bolts: b2, by: b1}",
    "  - {at: 10s, fault: crash, bolt: b2, until: 50s}",
    "  - {at: 11s, do: publish, on: b1, says: one}",
    "  - {at: 60s, fault: crash, bolt: b1, until: 120s}",
  ];
  const flatter = ({ pair, ...status }: StatusReport): StatusReport => {
    if (pair === undefined) return status;
    const primaries = pair.primaries.map((one) => ({ ...one, copy: one.copy && { ...one.copy, ageMs: 0 } }));
    return {
      ...status,
      pair: { ...pair, primaries, sending: pair.sending && { ...pair.sending, stalledSinceMs: null } },
    };
  };
  const { violations } = playLines(lines, {
    onEvent: ({ at }, run) => (at === 10_000_000 ? showing(flatter, ["b1", "b2"])(run) : undefined),
  });
  const found = violations.map(({ text }) => text).join("\n");
  expect(found).toContain("does not say that a write has waited for the standby");
  expect(found).toContain("shows the copy of b1");
});

test("SM-9 an upgrade that failed and is reported as done is reported", () => {
  const steps = [
    "at: 11s, do: install-servers, bolts: b1, version: 0.3.0",
    'at: 12s, do: install-agents, envoys: "*", version: 0.2.0, upgrade: fails',
    'at: 40s, do: upgrade, on: b2, envoys: "*"',
  ];
  expect(violationsOf(steps, () => undefined)).toBe("");
  const boast = answering((answer) => {
    if (answer.type !== "upgrades") return answer;
    return { ...answer, upgrades: answer.upgrades.map((one) => ({ ...one, state: "upgraded" })) };
  });
  expect(violationsOf(steps, boast)).toContain("reports web1.b1.example.com as upgraded, and it said: its trial");
});

test("P10 damage that a server does not show is reported", () => {
  const hidden = ({ world }: ScenarioRun): void => {
    for (const server of world.processes) {
      const real = server.checkInputs.bind(server);
      server.checkInputs = () => {
        const { disk: _, ...others } = real();
        return others;
      };
    }
  };
  const steps = [
    "at: 20s, fault: disk-rot, bolt: b2",
    "at: 21s, do: check-database, on: b2",
    "at: 22s, do: publish, on: b1, says: one",
    "at: 25s, fault: disk-lose-tail, bolt: b1, last: 5s",
  ];
  const found = violationsOf(steps, hidden);
  expect(found).toContain("P10 its database has rotted, and the check database is ok");
  expect(found).toContain("P10 its disk has lost acknowledged writes, and the check acknowledged writes is ok");
});

test("SM-9 P10 a warning of a drain that has just begun is reported", () => {
  const found = violationsOf(["at: 20s, do: drain, on: b1, bolt: b2, to: b1"], checking({ nowMs: Date.UTC(2027, 0) }));
  expect(found).toContain("P10 nothing is wrong, and the check drain of b2 says");
});
