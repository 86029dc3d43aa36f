/** The agent's driver: one input at a time, its effects in order, and what is on disk around a run. */
import { expect, test } from "vitest";
import { AgentHarness, bolt, counts, east, savedAt, servedAgent } from "../../../support/agent-harness.ts";
import { firstPlacement } from "../../../../src/core/fleet-model/placement.ts";

test("HO-1 HO-2 an agent's effects are performed in order, and what comes meanwhile waits", () => {
  const harness = servedAgent();
  harness.respond = bolt("1");
  harness.outcome = counts(1);
  harness.pass(0);
  expect(harness.steps).toEqual([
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
  const harness = servedAgent();
  harness.respond = bolt("1");
  harness.saveWork = () => harness.agent.die();
  harness.pass(0);
  expect(harness.steps).toEqual(["check-in", "(due)"]);
});

test("EV-15 a run that has the agent itself restarted stays on disk as unfinished", () => {
  const harness = servedAgent();
  harness.respond = bolt("1");
  let isOver = false;
  harness.apply = () => (isOver = true);
  harness.pass(0);
  expect({ isOver, unfinished: harness.unfinished }).toEqual({ isOver: true, unfinished: 1 });
});

test("PL-9 an agent signs its request to be adopted into the check-in with that bolt, and into no other", () => {
  const harness = new AgentHarness({ saved: savedAt(firstPlacement(east)), isOnce: true });
  expect(harness.next().request).toMatchObject({ type: "check-in", adoptionRequest: null });
  harness.end({ ok: false, why: "late" });
  const { door, request } = harness.sent[1] ?? {};
  expect(request).toMatchObject({
    adoptionRequest: { message: { adopter: door?.bolt }, signer: harness.place?.receipt.signer },
  });
});
