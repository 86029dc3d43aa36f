/** The agent of an ephemeral machine: the name that it asks for, and how it signs off. */
import { expect, test } from "vitest";
import { firstPlacement, handedTo } from "../../../../src/core/fleet-model/placement.ts";
import { ephemeralName } from "../../../../src/core/pattern/ephemeral.ts";
import type { Hostname } from "../../../../src/core/pattern/hostname.ts";
import {
  AgentHarness,
  assignment,
  bolt,
  bytes,
  catalog,
  door,
  east,
  envoy,
  fallback,
  savedAt,
  token,
  west,
} from "../../../support/agent-harness.ts";
import { unsigned } from "../../../support/verified.ts";

const first = firstPlacement(east);
const work = { policy: { version: 1, catalog: catalog("1") }, queue: [], last: null };
const leaving = (): AgentHarness => new AgentHarness({ saved: savedAt(first), work, isLeaving: true });

test("a token with {id} decides the name, and the agent takes no other", () => {
  const pattern = "40817265-{id}.web.example.com";
  const hostname = ephemeralName(pattern, envoy) as Hostname;
  const naming = unsigned({ ...token.message, pattern }, east, bytes);
  const harness = new AgentHarness({
    enrollment: { hostname: "web1.example.com", token: naming, endpoints: [door(east)] },
  });
  expect(harness.next().request).toMatchObject({ type: "enroll", hostname });
  harness.answer({ type: "enrolled", assignment: assignment(east, first), fallback });
  expect(harness.place).toBeNull();
  harness.next();
  harness.answer({ type: "enrolled", assignment: assignment(east, first, { hostname }), fallback });
  expect(harness.place?.receipt.message.hostname).toBe(hostname);
});

test("an agent that signs off asks at once, waits and moves as told, runs nothing, and ends at the answer", () => {
  const harness = leaving();
  harness.pass(0);
  harness.answer({ type: "wait", retryMs: 30_000, refusal: { code: "BUSY", message: "" } });
  harness.pass(40_000);
  harness.answer({ type: "placed", assignment: assignment(east, handedTo(first, west)), isPushed: true });
  expect(harness.agent.hasEnded()).toBe(false);
  harness.answer({ type: "left" });
  harness.agent.onPush();
  harness.pass(3_600_000);
  expect(harness.sent).toMatchObject(
    [east, east, west].map((to) => ({ door: { bolt: to }, request: { isLeaving: true } })),
  );
  expect({ hasEnded: harness.agent.hasEnded(), applied: harness.applied, work: harness.work }).toEqual({
    hasEnded: true,
    applied: [],
    work,
  });
});

test("a bolt that serves it instead ends the attempt, and its policy is not taken", () => {
  const harness = leaving();
  harness.respond = bolt("2");
  harness.pass(3_600_000);
  expect({
    sent: harness.sent.length,
    hasEnded: harness.agent.hasEnded(),
    applied: harness.applied,
    work: harness.work,
  }).toEqual({ sent: 1, hasEnded: true, applied: [], work });
});

test("no bolt can end an agent that has not asked to leave", () => {
  const harness = new AgentHarness({ saved: savedAt(first) });
  expect(harness.next().request).not.toHaveProperty("isLeaving");
  harness.answer({ type: "left" });
  harness.next();
  expect(harness.sent).toHaveLength(2);
});
