/** Shows the judges of enrollments a true run, and then one wrong reply or answer (SM-9). */
import { describe, expect, it } from "vitest";
import type { AgentReply, AgentRequest } from "../../../../src/core/fleet-model/agent.ts";
import { required } from "../../../../src/core/kernel/assert.ts";
import type { ErrorCode } from "../../../../src/core/kernel/errors/catalog.ts";
import type { AdminAnswer, AdminRequest } from "../../../../src/core/protocol/admin.ts";
import { loadScenario } from "../../../../sim/scenario/load.ts";
import { playUntil } from "../../../../sim/play/play.ts";
import type { ScenarioRun } from "../../../../sim/play/scenario-run.ts";

/** A bolt that has web1 on the token `t`, and these further steps; then `late` asks with that token. */
function played(steps: readonly string[], token = "hostnames: '*', uses: 2", late = "late", bolts = ""): ScenarioRun {
  const text = `name: test
bolts: {count: 1, checkin: 5s${bolts}}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: make-token, on: b1, as: t, ${token}}
  - {at: 2s, do: enroll-with, enrollment_token: t, hostname: web1.b1.example.com}
${steps.map((step) => `  - {at: 20s, ${step}}\n`).join("")}
  - {at: 90s, do: enroll-with, enrollment_token: t, hostname: ${late}.b1.example.com}`;
  const loaded = loadScenario(text, "test.yaml");
  const scenario = required(loaded.ok ? loaded.scenario : undefined, JSON.stringify(loaded));
  const run = playUntil(scenario, { seed: 1, inBytes: false, realCrypto: false, keepRecords: 0 }, 91_000_000);
  expect(run.checker.violations()).toEqual([]);
  return run;
}

const found = ({ checker }: ScenarioRun): string[] =>
  checker.violations().map(({ oracle, text }) => `${oracle} ${text}`);

/** Lets b1 seem to give this reply to the first or the last machine. */
function reply(run: ScenarioRun, at: 0 | -1, type: "enroll" | "check-in", answer: "yes" | ErrorCode): string[] {
  const first = required(run.world.envoys[0]?.saved, "web1 is enrolled").assignment;
  const envoy = required(run.world.envoys.at(at), "there are machines");
  const { hostname, token } = envoy.enrollment;
  // The judges read only these fields.
  const request = { type, hostname, token, again: false, held: first.message.placement } as AgentRequest;
  const assignment = { ...first, message: { ...first.message, envoy: envoy.id, hostname } };
  const yes = (type === "enroll" ? { type: "enrolled", assignment } : { type: "same" }) as AgentReply;
  const no: AgentReply = { type: "refused", refusal: { code: answer === "yes" ? "BUSY" : answer, message: "No." } };
  run.world.onBoltReply?.(envoy, run.bolt("b1"), request, answer === "yes" ? yes : no);
  return found(run);
}

/** Asks b1, and shows the judges a changed answer. */
function answer(run: ScenarioRun, request: AdminRequest, change: (real: AdminAnswer) => AdminAnswer): string[] {
  const tell = run.model.onRequest(run.bolt("b1"), request);
  run.world.ask(run.bolt("b1"), request, (real) => tell(change(real)));
  run.world.run(92_000_000);
  return found(run);
}

describe("SM-9: the judges of enrollments", () => {
  it.each([
    ["whose uses are spent", [], "hostnames: '*'"],
    ["for other hostnames", [], "hostnames: 'web*', uses: 2"],
    ["that has expired", [], "hostnames: '*', uses: 2, ttl: 1m"],
    ["that was revoked", ["do: revoke-token, on: b1, enrollment_token: t"], undefined],
  ])("find an admission with a token %s", (what, steps, token) => {
    expect(reply(played(steps, token), -1, "enroll", "yes")).toEqual([
      `P6 lets late.b1.example.com in with a token ${what}`,
    ]);
  });

  it.each([
    ["VOUCHER_REFUSED", "a good token"],
    ["VOUCHER_EXPIRED", "a good token"],
    ["IDENTITY_CONFLICT", "which no other machine has"],
    ["LICENSE_LIMIT", "without a reason"],
  ] as const)("find the refusal %s without its reason", (code, text) => {
    const run = played([], undefined, "late", ", patterns: 'web*'");
    expect(reply(run, -1, "enroll", code)).toEqual([expect.stringContaining(text)]);
  });

  it("find a removed machine that is served, and an enrolled one that is turned away", () => {
    const run = played(["do: take-out, on: b1, envoy: web1.b1.example.com"]);
    expect(reply(run, 0, "check-in", "yes")).toEqual([
      "P2 serves web1.b1.example.com, which an operator has taken out",
    ]);
    expect(reply(played([]), 0, "check-in", "ENVOY_REMOVED")).toEqual([
      expect.stringContaining("nobody has taken out"),
    ]);
  });

  it("find a hostname that is given twice", () => {
    const run = played([], undefined, "web1");
    expect(reply(run, -1, "enroll", "yes")).toEqual(["P6 gives web1.b1.example.com to a second key"]);
  });

  it("find an admission after the end of a license, and one beyond its seats", () => {
    const ended = played([], undefined, "late", ", license_ends: 1m");
    expect(reply(ended, -1, "enroll", "yes")).toEqual([expect.stringContaining("its license has ended")]);
    const full = played([], undefined, "late", ", nodes: 1");
    reply(full, -1, "enroll", "yes");
    for (const at of [0, -1] as const) reply(full, at, "check-in", "yes");
    full.checker.audit([], 0);
    expect(found(full)).toEqual([expect.stringContaining("as with 1 seats taken, and 2 were")]);
  });

  it("find a grace that begins anew although the license has stayed full", () => {
    const steps = ["do: enroll, on: b1, envoys: 9, hostname: 'db{n}.b1.example.com'"];
    const run = played(steps, "hostnames: 'web*', uses: 1", "late", ", nodes: 10");
    const server = run.bolt("b1");
    run.checker.check();
    const real = required(server.license(), "b1 runs");
    server.license = () => ({ ...real, blockedAtMs: (real.blockedAtMs ?? 0) + 1 });
    run.checker.check();
    expect(found(run)).toContain("P6 moves the end of its grace, and was never below 90%");
  });

  it("find a list that lacks a token, and a wrong stage of a license", () => {
    const emptied = (real: AdminAnswer): AdminAnswer => (real.type === "token-list" ? { ...real, tokens: [] } : real);
    expect(answer(played([]), { type: "token-list" }, emptied)).toEqual(["P6 lists not all open tokens"]);
    const blocked = (real: AdminAnswer): AdminAnswer =>
      real.type === "licence" ? { ...real, licence: { ...real.licence, stage: "blocked" } } : real;
    expect(answer(played([]), { type: "licence" }, blocked)).toEqual([
      expect.stringContaining("blocked in place of within"),
    ]);
  });
});
