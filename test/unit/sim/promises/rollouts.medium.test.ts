/** The judges of rollouts are shown bolts that say and give wrong things (SM-9). */
import { expect, test } from "vitest";
import { policySaying } from "../../../../sim/scenario/publish.ts";
import type { ScenarioRun } from "../../../../sim/play/scenario-run.ts";
import type { Verdict } from "../../../../sim/play/play.ts";
import { appliedRun } from "../../../../sim/world/machine.ts";
import type { Served } from "../../../../src/core/fleet-model/agent.ts";
import { required } from "../../../../src/core/kernel/assert.ts";
import type { Hostname } from "../../../../src/core/pattern/hostname.ts";
import { LivePolicy } from "../../../../src/core/policy/live.ts";
import type { HaltReport, RolloutBrief } from "../../../../src/core/protocol/rollouts.ts";
import { playLines } from "../../../support/play-lines.ts";

type Tamper = (run: ScenarioRun) => void;

const first = "web1.b1.example.com" as Hostname;
const second = "web2.b1.example.com" as Hostname;
const plan = `plan: {waves: [{match: [${first}]}, rest], bake: 60s}`;

/** A standalone server with two machines. The first gets version 2 at 60 s, and bakes it for a minute. */
function played(tamper: Tamper, atS: number, publish = plan, settle = "40s", ...steps: string[]): Verdict {
  const lines = [
    "name: rollouts",
    "bolts: {count: 1, tier1: 5s, checkin: 10s, each: {b1: {standalone: true}}}",
    `settle: ${settle}`,
    "steps:",
    ...[
      '{at: 1s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}',
      "{at: 2s, do: publish, on: b1, says: old}",
      `{at: 60s, do: publish, on: b1, says: new, ${publish}}`,
      ...steps,
    ].map((step) => `  - ${step}`),
  ];
  return playLines(lines, { onCheck: (atUs, run) => (atUs === atS * 1e6 ? tamper(run) : undefined) });
}

function violations(...args: Parameters<typeof played>): string {
  return played(...args)
    .violations.map(({ oracle, text }) => `${oracle} ${text}`)
    .join("\n");
}

const running: RolloutBrief = {
  version: 2,
  base: 1,
  state: "running",
  wave: 1,
  waveCount: 2,
  startedMs: 0,
  halts: [],
  heldBy: [],
  unfitCanaries: [],
};

/** From now on the server shows this rollout, whatever it does. */
function showing(brief: Partial<RolloutBrief>): Tamper {
  return (run) => {
    const server = run.bolt("b1");
    const status = server.status.bind(server);
    server.status = () => ({ ...required(status(), "it is down"), rollout: { ...running, ...brief } });
  };
}

function halting(why: HaltReport["why"], ...hostnames: Hostname[]): Tamper {
  const halt = { why, bolt: "b1", wallMs: 0, wave: 1, hostnames, machines: hostnames.length, detail: "" };
  return showing({ state: "halted", halts: [halt] });
}

/** The server gives a machine the catalog of a version, which the machine runs. */
function giving(hostname: Hostname, version: number, says: string): Tamper {
  return (run) => {
    const envoy = required(run.envoys.get(hostname), "it has not enrolled");
    const catalog = required(new LivePolicy(policySaying(says), version, "").catalogFor(hostname), "no line matches");
    const reply: Served = {
      type: "policy",
      version,
      catalog,
      nextMs: 1e4,
      spreadMs: 0,
      fallback: null,
      wantsRun: false,
      push: 0,
    };
    const held = required(envoy.placement(), "it has no bolt");
    const proofs = { receipt: null, assignment: null, adoptionRequest: null };
    const request = {
      type: "check-in",
      hostname,
      held,
      ...proofs,
      fingerprint: "",
      reported: 0,
      fallback: 0,
      push: 0,
    } as const;
    run.world.onBoltReply?.(envoy, run.bolt("b1"), request, reply);
    const result = { counts: { ok: 3, changed: 0, failed: 0, skipped: 0 }, outcomes: [], error: null };
    run.world.onRun?.(envoy, appliedRun(result, catalog, version, "interval", { startedMs: 0, tookMs: 0 }));
  };
}

const nothing: Tamper = () => undefined;
const failing = `${plan}, harm: {does: fails}`;

test("a rollout in which nothing is wrong passes, and one of a bad version says how far that got", () => {
  expect(violations(nothing, 0, plan, "4m")).toBe("");
  const { ok, run } = played(nothing, 0, failing);
  expect({ ok, reaches: run.checker.reaches() }).toEqual({ ok: true, reaches: [{ harms: "all", harmed: 1, of: 2 }] });
});

test("SM-9 a machine must not get a version before its wave, and a wave must not open before the bake's end", () => {
  expect(violations(giving(second, 2, "new"), 80)).toContain(`R1 gives version 2 to ${second} of wave 2`);
  expect(violations(showing({ wave: 2 }), 80)).toMatch(/R1 opens wave 2 .* has had it for only/u);
});

test("SM-9 a machine that returns while the last wave is open at its bolt has to bake", () => {
  const off = `{at: 20s, fault: agent-crash, envoys: ${second}, until: 100s}`;
  const found = violations(showing({ wave: 2 }), 150, "plan: {waves: [rest], bake: 60s}", "1m", off);
  expect(found).toMatch(/R1 finishes .* web2.* has had it for only/u);
});

test("SM-9 a machine that a version harms has to halt it, and the halt has to stand", () => {
  expect(violations(showing({}), 80, failing)).toMatch(/R1 ends the halt .* without a resume/u);
  expect(violations(showing({}), 59, failing, "3m")).toContain(`${first} is early and has failed its first run`);
});

test("SM-9 a rollout that nothing holds has to go on", () => {
  expect(violations(showing({}), 61, plan, "8m")).toContain(
    "R2 version 2 stands still in wave 1, and nothing holds it",
  );
});

test("SM-9 a halt needs a true cause", () => {
  expect(violations(halting("failed", first), 80)).toMatch(/R3 .* which has not failed/u);
  expect(violations(halting("silent", first), 80)).toMatch(/R3 .* which was never silent/u);
  expect(violations(halting("order"), 80)).toMatch(/R3 .* that nobody ordered/u);
  const sick = `{at: 5s, fault: resource-fails, envoys: ${first}, resource: file /srv/scenario/page}`;
  expect(violations(halting("failed", first), 62, plan, "40s", sick)).toMatch(/R3 .* which was failing before/u);
});

test("SM-9 a machine must not go back from the candidate to the base", () => {
  expect(violations(giving(first, 1, "old"), 80)).toContain(`R4 ${first} goes back from version 2`);
});

test("SM-9 a publish with --now must have no waves", () => {
  expect(violations(showing({}), 80, `${plan}, now: true`)).toContain("R5 has waves for version 2");
});

test("SM-9 the status and the preview have to count the machines as they are", () => {
  const miscounting: Tamper = ({
    model,
    world: {
      processes: [server],
    },
  }) => {
    const bolt = required(server, "there is no server");
    const status = required(bolt.bolt()?.rolloutStatus(), "there is no rollout");
    const waves = status.waves.map((wave) => ({ ...wave, applied: 1 }));
    model.onRequest(bolt, { type: "rollout-status" })({ type: "rollout", rollout: { ...status, waves } });
    const { request, answer } = required(
      model.history.requests.findLast((one) => one.request.type === "config-publish"),
      "nothing was published",
    );
    if (answer?.type === "published" && answer.rollout !== undefined)
      model.onRequest(bolt, request)({ ...answer, rollout: { ...answer.rollout, unchanged: 1 } });
  };
  const found = violations(miscounting, 100);
  expect(found).toContain("counts 2 machines as applied");
  expect(found).toContain("miscounts the unchanged machines");
});
