/** The judges of lists, runs and journals notice answers that were falsified on their way to the operator (SM-9). */
import { expect, test } from "vitest";
import type { Hostname } from "../../../../src/core/pattern/hostname.ts";
import type { AdminAnswer } from "../../../../src/core/protocol/admin.ts";
import { playLines } from "../../../support/play-lines.ts";

const lines = [
  "name: reads",
  "bolts: {count: 2, tier1: 5s, checkin: 10s}",
  "steps:",
  "  - {at: 0s, do: found, on: b1}",
  "  - {at: 1s, do: admit, bolts: b2, by: b1}",
  '  - {at: 5s, do: enroll, on: [b1, b2], envoys: 2, hostname: "web{n}.{name}.example.com"}',
  "  - {at: 10s, do: publish, on: b1, says: one}",
  '  - {at: 10s, fault: resource-fails, envoys: "web1.*", resource: file /etc/scenario}',
  "  - {at: 11s, do: order-as, on: b1, bolt: b2, role: viewer, order: activate}",
  "  - {at: 12s, do: read-journal, on: b1, pages: 1}",
  "  - {at: 20s, do: publish, on: b1, says: two}",
  "settle: 2m",
];

type Of<Type> = Extract<AdminAnswer, { type: Type }>;

function findings<Type extends AdminAnswer["type"]>(
  type: Type,
  falsify: (answer: Of<Type>) => AdminAnswer,
  played = lines,
): string {
  const isMeant = (answer: AdminAnswer): answer is Of<Type> => answer.type === type;
  const { violations } = playLines(played, {
    onEvent: ({ at }, { world }) => {
      if (at > 0) return;
      const ask = world.ask.bind(world);
      world.ask = (server, request, give) =>
        ask(server, request, (answer) => give(isMeant(answer) ? falsify(answer) : answer));
    },
  });
  return violations.map(({ oracle, text }) => `${oracle} ${text}`).join("\n");
}

test("true answers pass", () => {
  expect(findings("envoys", (answer) => answer)).toBe("");
});

test("SM-9: P5 finds a machine that is left out, a wrong count, and a bolt that is not named", () => {
  expect(findings("envoys", (one) => ({ ...one, envoys: one.envoys.slice(1) }))).toContain("P5 a list of envoys lacks");
  expect(findings("envoy-counts", (one) => ({ ...one, total: 5 }))).toContain("P5 counts 5 envoys");
  expect(findings("envoys", (one) => ({ ...one, bolts: one.bolts.slice(1) }))).toContain("leaves out a bolt");
});

test("SM-9: P4 finds a wrong status, a lost run, a changed run and hidden failures", () => {
  expect(findings("envoy", (one) => ({ ...one, envoy: { ...one.envoy, status: "no-data" } }))).toContain("as no-data");
  expect(findings("runs", (one) => ({ ...one, runs: one.runs.slice(1) }))).toContain("P4 a list of runs lacks");
  expect(findings("run", (one) => ({ ...one, run: { ...one.run, tookMs: 7 } }))).toContain("otherwise than it was");
  expect(findings("run-failures", (one) => ({ ...one, failures: [], failing: 0 }))).toContain("0 envoys fail");
});

test("SM-9: P4 finds a publish that is silent about a machine that cannot apply it", () => {
  const played = [
    ...lines.slice(0, 6),
    '  - {at: 10s, do: set-facts, envoys: "web1.*", facts: {system: alpine, family: alpine}}',
    '  - {at: 200s, do: publish-crates, on: b1, says: one, lines: [{match: "*", crates: [base, web]}]}',
    "settle: 1m",
  ];
  expect(findings("published", (one) => one, played)).toBe("");
  expect(findings("published", (one) => ({ ...one, unable: [] }), played)).toContain("what it cannot do");
});

test("SM-9: P4 and P5 find a wrong policy state, an unknown agent, a false warning and an old copy after an order", () => {
  const lagging = (one: Of<"envoys">): AdminAnswer => {
    const envoys = one.envoys.map((row) => ({ ...row, policyState: "pending" as const }));
    return { ...one, envoys, agents: undefined };
  };
  expect(findings("envoys", lagging)).toMatch(/^(?=.*as pending, and it is applied)(?=.*knows nothing of the agent)/su);
  const unmatched = { count: 1, losing: 0, hostnames: ["web1.b1.example.com" as Hostname] };
  expect(findings("published", (one) => ({ ...one, unmatched }))).toContain("a machine that has a line");
  const later = [
    ...lines.slice(0, 6),
    "  - {at: 130s, do: publish, on: b1, says: one}",
    "  - {at: 135s, do: count-envoys, on: b1}",
    "settle: 5s",
  ];
  const aged = (one: Of<"envoy-counts">): AdminAnswer => ({
    ...one,
    bolts: one.bolts.map((bolt) => ({ ...bolt, ageMs: 3_000 })),
  });
  expect(findings("envoy-counts", aged, later)).toContain("from an old copy of b2 after an order");
});

test("SM-9: P4 finds a failure that is dated late, a failing machine left out, a wrong trend, and a false gap", () => {
  const late = (one: Of<"run-failures">): AdminAnswer => {
    return { ...one, failures: one.failures.map((failure) => ({ ...failure, sinceMs: failure.sinceMs + 60_000 })) };
  };
  expect(findings("run-failures", late)).toContain("P4 runs failures dates a failure");
  const unasked = (one: Of<"run-failing">): AdminAnswer => ({ ...one, envoys: [], total: 9 });
  expect(findings("run-failing", unasked)).toContain("P4 runs failing has 0 of 9");
  const flat = (one: Of<"run-trend">): AdminAnswer => {
    return { ...one, steps: one.steps.map((step) => ({ ...step, failing: 0, runs: 0 })) };
  };
  expect(findings("run-trend", flat)).toMatch(/says that 0 envoys fail.*counts 0 runs/su);
  expect(findings("runs", (one) => ({ ...one, gaps: [{ from: 1, to: 1 }] }))).toContain("as missing that are not");
});

test("SM-9: P9 finds a skipped entry, a false alarm, and an answer that the journal does not have", () => {
  expect(findings("journal-entries", (one) => ({ ...one, entries: one.entries.slice(1) }))).toContain("P9 a list");
  const alarmed = (one: Of<"journal-verified">): AdminAnswer => {
    const journals = one.journals.slice(0, 1).map((journal) => ({ ...journal, state: "broken" as const }));
    return { ...one, journals: [...journals, ...one.journals.slice(1)] };
  };
  expect(findings("journal-verified", alarmed)).toMatch(/doctor says otherwise.*which nobody touched/su);
  const busy = (one: Of<"refused">): AdminAnswer => ({ ...one, refusal: { code: "BUSY", message: "" } });
  expect(findings("refused", busy)).toContain("P9 its journal lacks activate by some-viewer");
});

test("SM-9: P9 finds that the orders of a removed bolt are left out", () => {
  const removed = [
    ...lines.slice(0, 5),
    "  - {at: 20s, do: publish, on: b2, says: one}",
    "  - {at: 30s, do: remove, on: b1, bolt: b2}",
    "settle: 30s",
  ];
  const ownOnly = (one: Of<"journal-entries">): AdminAnswer => {
    return { ...one, entries: one.entries.filter(({ boltName }) => boltName === "b1") };
  };
  expect(findings("journal-entries", ownOnly, removed)).toContain("lacks an order that b1 has witnessed of b2");
});

test("SM-9: P9 finds a watch that repeats entries", () => {
  expect(findings("journal-entries", (one) => ({ ...one, follow: "f" }))).toContain("a watch skips or repeats");
});

test("SM-9: P5 finds a refusal for silent bolts while all answer", () => {
  const refusal = { code: "ANSWERS_MISSING", message: "" } as const;
  expect(findings("run", () => ({ type: "refused", refusal, row: null }))).toContain("lacks answers while all is well");
});

const withDeadBolt = [
  "name: a dead bolt",
  "bolts: {count: 2, tier1: 2s, checkin: 10s}",
  "steps:",
  "  - {at: 0s, do: found, on: b1}",
  "  - {at: 1s, do: admit, bolts: b2, by: b1}",
  '  - {at: 5s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}',
  "  - {at: 20s, fault: power-cut, bolt: b2, until: 55s}",
  '  - {at: 20s, fault: agent-crash, envoys: "*"}',
  "  - {at: 40s, do: takeover, on: b1, bolt: b2}",
  "  - {at: 45s, do: count-envoys, on: b1}",
  "  - {at: 45s, do: read-envoys, on: b1, offset: 0}",
  "  - {at: 46s, do: take-out, on: b1, envoy: web1.b2.example.com}",
  "  - {at: 47s, do: read-envoys, on: b1}",
  "settle: 10s",
];

test("SM-9: P5 finds a copy that is called young, a count below its list, and a removed machine of a dead bolt", () => {
  const young = (one: Of<"envoys">): AdminAnswer => ({
    ...one,
    bolts: one.bolts.map((bolt) => ({ ...bolt, ageMs: 0 })),
  });
  expect(findings("envoys", young, withDeadBolt)).toContain("younger than it is");
  expect(findings("envoy-counts", (one) => ({ ...one, total: 1 }), withDeadBolt)).toContain("and lists 2");
  let first: AdminAnswer | undefined;
  expect(findings("envoys", (one) => (first ??= one), withDeadBolt)).toContain("the bolt that removed it");
});

test("SM-9: P4 finds that the runs of a hostname are not those of the machine that has replaced another", () => {
  const replaced = [
    ...withDeadBolt.slice(0, -5),
    "  - {at: 41s, do: publish, on: b1, says: one}",
    "  - {at: 42s, do: pin, on: b1, hostname: web1.b2.example.com, to: b1}",
    "  - {at: 42s, do: take-out, on: b1, envoy: web1.b2.example.com, replace: true}",
    "  - {at: 43s, do: enroll, on: b1, hostname: web1.b2.example.com}",
    "  - {at: 50s, do: show-run, on: b1, machine: web1.b2.example.com}",
    "settle: 30s",
  ];
  const refusal = { code: "ANSWERS_MISSING", message: "" } as const;
  expect(findings("run", () => ({ type: "refused", refusal, row: null }), replaced)).toContain(
    "P4 answers ANSWERS_MISS",
  );
});

test("SM-9: P4 lets runs expire early only at a bolt whose clock is ahead like that of one of its machines", () => {
  const withJumpAt = (bolt: string): string[] => [
    ...lines.slice(0, 7),
    "  - {at: 20s, do: make-token, on: b1, as: ahead, hostnames: ahead.b1.example.com}",
    "  - {at: 21s, do: enroll-with, enrollment_token: ahead, hostname: ahead.b1.example.com, clock: 40d}",
    `  - {at: 30s, fault: clock-jump, bolt: ${bolt}, by: 40d}`,
    '  - {at: 31s, do: edit, envoys: "*"}',
    "  - {at: 60s, do: read-runs, on: b1, of: b1}",
    "settle: 10s",
  ];
  const withoutRunsOfB1 = (one: Of<"runs">): AdminAnswer => ({
    ...one,
    runs: one.runs.filter(({ boltName }) => boltName !== "b1"),
  });
  expect(findings("runs", withoutRunsOfB1, withJumpAt("b1"))).not.toContain("P4");
  expect(findings("runs", withoutRunsOfB1, withJumpAt("b2"))).toContain("P4 a list of runs lacks");
});

test("SM-9: P5 and P10 find a machine of a removed bolt that is not shown as such", () => {
  const lost = [
    ...lines.slice(0, 6),
    '  - {at: 40s, fault: agent-crash, envoys: "web1.b2.*"}',
    "  - {at: 41s, do: remove, on: b1, bolt: b2}",
    "settle: 60s",
  ];
  expect(findings("envoys", (one) => one, lost)).toBe("");
  expect(findings("expected", (one) => ({ ...one, envoys: [] }), lost)).toMatch(/expects none.*does not expect web1/su);
  const unmarked = (one: Of<"envoys">): AdminAnswer => ({
    ...one,
    envoys: one.envoys.map(({ unserved: _, ...row }) => row),
  });
  expect(findings("envoys", unmarked, lost)).toContain("at a bolt that is gone as served");
});

test("SM-9: P9 finds a bolt that is wrongly said to have ended sign-ins, and one that is not named", () => {
  const played = [...lines.slice(0, 5), "  - {at: 10s, do: end-sign-ins, on: b1}", "settle: 10s"];
  expect(findings("sign-ins-ended", (one) => one, played)).toBe("");
  expect(findings("sign-ins-ended", (one) => ({ ...one, endedAt: ["b2", "b3"] }), played)).toContain("has not ended");
  expect(findings("sign-ins-ended", (one) => ({ ...one, endedAt: [] }), played)).toContain("does not name a bolt");
});
