/** The agent of an ephemeral machine: the name that it asks for, and how it signs off. */
import { expect, test } from "vitest";
import { firstPlacement, handedTo } from "../../../../src/core/fleet-model/placement.ts";
import { ephemeralName } from "../../../../src/core/pattern/ephemeral.ts";
import type { Hostname } from "../../../../src/core/pattern/hostname.ts";
import {
  AgentBench,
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
} from "../../../support/agent-bench.ts";
import { unsigned } from "../../../support/verified.ts";

const first = firstPlacement(east);
const work = { policy: { version: 1, catalog: catalog("1") }, queue: [], last: null };
const leaving = (): AgentBench => new AgentBench({ saved: savedAt(first), work, isLeaving: true });

test("a token with {id} decides the name, and the agent takes no other", () => {
  const pattern = "40817265-{id}.web.example.com";
  const hostname = ephemeralName(pattern, envoy) as Hostname;
  const naming = unsigned({ ...token.message, pattern }, east, bytes);
  const bench = new AgentBench({
    enrollment: { hostname: "web1.example.com", token: naming, endpoints: [door(east)] },
  });
  expect(bench.next().request).toMatchObject({ type: "enroll", hostname });
  bench.answer({ type: "enrolled", assignment: assignment(east, first), fallback });
  expect(bench.place).toBeNull();
  bench.next();
  bench.answer({ type: "enrolled", assignment: assignment(east, first, { hostname }), fallback });
  expect(bench.place?.receipt.message.hostname).toBe(hostname);
});

test("an agent that signs off asks at once, waits and moves as told, runs nothing, and ends at the answer", () => {
  const bench = leaving();
  bench.pass(0);
  bench.answer({ type: "wait", retryMs: 30_000, refusal: { code: "BUSY", message: "" } });
  bench.pass(40_000);
  bench.answer({ type: "placed", assignment: assignment(east, handedTo(first, west)), isPushed: true });
  expect(bench.agent.hasEnded()).toBe(false);
  bench.answer({ type: "left" });
  bench.agent.onPush();
  bench.pass(3_600_000);
  expect(bench.sent).toMatchObject(
    [east, east, west].map((to) => ({ door: { bolt: to }, request: { isLeaving: true } })),
  );
  expect([bench.agent.hasEnded(), bench.applied, bench.work]).toEqual([true, [], work]);
});

test("a bolt that serves it instead ends the attempt, and its policy is not taken", () => {
  const bench = leaving();
  bench.respond = bolt("2");
  bench.pass(3_600_000);
  expect([bench.sent.length, bench.agent.hasEnded(), bench.applied, bench.work]).toEqual([1, true, [], work]);
});

test("no bolt can end an agent that has not asked to leave", () => {
  const bench = new AgentBench({ saved: savedAt(first) });
  expect(bench.next().request).not.toHaveProperty("isLeaving");
  bench.answer({ type: "left" });
  bench.next();
  expect(bench.sent).toHaveLength(2);
});
