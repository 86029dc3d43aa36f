/** The agent's driver: one input at a time, its effects in order, and what is on disk around a run. */
import { expect, test } from "vitest";
import { AgentBench, bolt, counts, east, savedAt, servedAgent } from "../../../support/agent-bench.ts";
import { firstPlacement } from "../../../../src/core/fleet-model/placement.ts";

test("HO-1 HO-2 an agent's effects are performed in order, and what comes meanwhile waits", () => {
  const bench = servedAgent();
  bench.respond = bolt("1");
  bench.outcome = counts(1);
  bench.pass(0);
  expect(bench.steps).toEqual([
    "check-in",
    "(due)",
    // The policy is on disk before it is applied, and word of the run before that begins.
    "work",
    "unfinished 1",
    "apply",
    "unfinished 0",
    "(reply)",
    "work",
    "report",
    "(applied)",
    "work",
    "(reply)",
  ]);
});

test("HO-2 of an agent that dies while an effect is performed no later one is performed", () => {
  const bench = servedAgent();
  bench.respond = bolt("1");
  bench.saveWork = () => bench.agent.die();
  bench.pass(0);
  expect(bench.steps).toEqual(["check-in", "(due)"]);
});

test("EV-15 a run that has the agent itself restarted stays on disk as unfinished", () => {
  const bench = servedAgent();
  bench.respond = bolt("1");
  let isOver = false;
  bench.apply = () => (isOver = true);
  bench.pass(0);
  expect([isOver, bench.unfinished]).toEqual([true, 1]);
});

test("PL-9 an agent signs its request to be adopted into the check-in with that bolt, and into no other", () => {
  const bench = new AgentBench({ saved: savedAt(firstPlacement(east)), isOnce: true });
  expect(bench.next().request).toMatchObject({ type: "check-in", adoptionRequest: null });
  bench.end({ ok: false, why: "late" });
  const { door, request } = bench.sent[1] ?? {};
  expect(request).toMatchObject({
    adoptionRequest: { message: { adopter: door?.bolt }, signer: bench.place?.receipt.signer },
  });
});
