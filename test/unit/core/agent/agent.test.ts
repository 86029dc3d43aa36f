/** Whom an agent asks, when, and whom it believes. */
import { expect, test } from "vitest";
import { intervalDefault } from "../../../../src/core/agent/delays.ts";
import { firstPlacement, handedTo } from "../../../../src/core/fleet-model/placement.ts";
import type { AgentReply } from "../../../../src/core/fleet-model/agent.ts";
import type { SignedFallback } from "../../../../src/core/fleet-model/statement.ts";
import { required } from "../../../../src/core/kernel/assert.ts";
import type { EnvoyId, RowId } from "../../../../src/core/kernel/id.ts";
import type { Hostname } from "../../../../src/core/pattern/hostname.ts";
import { micros, type Micros } from "../../../../src/core/kernel/time.ts";
import { unsigned } from "../../../support/verified.ts";
import {
  envoy,
  bytes,
  door,
  fallback,
  assignment,
  savedAt,
  AgentHarness,
  same,
  lost,
  east,
  west,
  north,
} from "../../../support/agent-harness.ts";

test("EV-1 a new agent asks its doors in turn and takes only its own assignment", () => {
  const harness = new AgentHarness();
  expect(harness.next().door.bolt).toBe(east);
  harness.end(lost);
  expect(harness.next().door.bolt).toBe(west);
  const other = assignment(west, firstPlacement(west), { envoy: "f".repeat(64) as EnvoyId });
  harness.answer({ type: "enrolled", assignment: other, fallback });
  expect(harness.agent.saved()).toBeNull();
  const foreign = assignment(west, firstPlacement(west), { genesis: "1".repeat(64) as RowId });
  harness.next();
  harness.answer({ type: "enrolled", assignment: foreign, fallback });
  expect(harness.agent.saved()).toBeNull();
  harness.next();
  harness.answer({ type: "enrolled", assignment: assignment(west, firstPlacement(west)), fallback });
  expect(harness.agent.saved()?.receipt.message.placement).toEqual(firstPlacement(west));
  expect(harness.next().request).toMatchObject({ type: "check-in", held: firstPlacement(west) });
});

test("EV-1 a new agent that gets no answer asks each door before it pauses", () => {
  const harness = new AgentHarness();
  for (const bolt of [east, west, east, west, east, west]) {
    expect(harness.next().door.bolt).toBe(bolt);
    harness.end(lost);
  }
  const pauses = harness.sentAt.slice(1).map((moment, at) => moment > required(harness.sentAt[at], "before"));
  expect(pauses).toEqual([false, true, false, true, false]);
});

test("a new agent that is told when to come back comes then, to the next door", () => {
  const harness = new AgentHarness();
  for (const bolt of [east, west, east]) {
    expect(harness.next().door.bolt).toBe(bolt);
    harness.answer({ type: "wait", retryMs: 30_000, refusal: { code: "OWNER_UNAVAILABLE", message: "" } });
  }
  const [first = 0, second = 0, third = 0] = harness.sentAt;
  for (const gap of [second - first, third - second]) expect(Math.abs(gap - 30_000_000)).toBeLessThanOrEqual(3_000_000);
});

test("EV-13 it checks in as often as told, give or take a tenth, and a herd spreads over the first interval", () => {
  const harness = new AgentHarness({ saved: savedAt(firstPlacement(east)) });
  for (let round = 0; round < 50; round++) {
    harness.next();
    harness.answer(same);
  }
  const gaps = harness.sentAt.slice(2).map((moment, at) => moment - required(harness.sentAt[at + 1], "before"));
  expect(Math.min(...gaps)).toBeGreaterThanOrEqual(54_000_000);
  expect(Math.max(...gaps)).toBeLessThanOrEqual(66_000_000);
  // They ask sooner than that, too, and keep their usual time.
  const starts = Array.from({ length: 300 }, (_, seed) => {
    const started = new AgentHarness({ saved: savedAt(firstPlacement(east)), seed });
    started.next();
    started.answer({ ...same, nextMs: 300_000 });
    return required(started.agent.deadline(), "rests");
  });
  for (let tenth = 1; tenth < 10; tenth++) {
    const within = starts.filter((at) => at >= tenth * 30_000_000 && at < (tenth + 1) * 30_000_000);
    expect(within.length).toBeGreaterThan(10);
  }
});

test("T45 a bolt that names no time to come back is not asked without a pause", () => {
  const harness = new AgentHarness({ saved: savedAt(firstPlacement(east)) });
  const busy: AgentReply = { type: "wait", retryMs: 0, refusal: { code: "BUSY", message: "" } };
  for (const reply of [{ ...same, nextMs: 0 }, busy, busy, same]) {
    harness.next();
    harness.answer(reply);
  }
  const pauses = harness.sentAt.slice(1).map((moment, at) => moment - required(harness.sentAt[at], "before"));
  expect(Math.min(...pauses)).toBeGreaterThanOrEqual(90_000);
});

test("the receipt is shown until the owner has served, and when it asks", () => {
  const harness = new AgentHarness({ saved: savedAt(firstPlacement(east)) });
  expect(harness.next().request).toMatchObject({ receipt: { message: { envoy } }, adoptionRequest: null });
  harness.answer(same);
  expect(harness.next().request).toMatchObject({ receipt: null });
  harness.answer({ type: "show" });
  expect(harness.sent.at(-1)?.request).toMatchObject({ receipt: { message: { envoy } } });
});

test("EV-4 PL-9 an owner that does not answer: later each time, then one of the fallback list with it", () => {
  const harness = new AgentHarness({ saved: savedAt(firstPlacement(east)), interval: intervalDefault });
  const whom: string[] = [];
  for (let round = 0; round < 9; round++) {
    const { door: asked, adoption } = harness.next();
    whom.push(asked.bolt.slice(0, 1));
    expect(adoption?.adopter ?? east).toBe(asked.bolt);
    harness.end(lost);
  }
  expect(whom.join("")).toBe("aaabacaba");
  const toOwner = harness.sentAt.filter((_, at) => whom[at] === "a");
  const gaps = toOwner.slice(1, 6).map((moment, at) => moment - required(toOwner[at], "before"));
  expect([...gaps].sort((a, b) => a - b)).toEqual(gaps);
  harness.next();
  const adopted = { fence: 1, generation: 0, owner: west };
  harness.answer({ type: "placed", assignment: assignment(west, adopted), isPushed: false });
  expect(harness.agent.saved()?.receipt.message.placement).toEqual(adopted);
});

test("PL-26 PL-9 an owner that says that it is out: one of the fallback list is asked at once, and believed", () => {
  const harness = new AgentHarness({ saved: savedAt(firstPlacement(east)) });
  const gone: AgentReply = { type: "wait", retryMs: 30_000, refusal: { code: "BOLT_GONE", message: "" } };
  const busy: AgentReply = { type: "wait", retryMs: 60_000, refusal: { code: "OWNER_ELSEWHERE", message: "" } };
  const whom: string[] = [];
  for (const reply of [busy, busy]) {
    expect(harness.next()).toMatchObject({ door: { bolt: east }, adoption: null });
    harness.answer(gone);
    const { door: asked, adoption } = required(harness.sent.at(-1), "it asks");
    expect(adoption?.adopter).toBe(asked.bolt);
    whom.push(asked.bolt.slice(0, 1));
    harness.answer(reply);
  }
  expect(whom).toEqual(["b", "c"]);
  harness.next();
  harness.answer(gone);
  const adopted = { fence: 1, generation: 0, owner: west };
  harness.answer({ type: "placed", assignment: assignment(west, adopted), isPushed: false });
  expect(harness.agent.saved()?.receipt.message.placement).toEqual(adopted);
});

test("an agent whose owner waits for its standby asks others now and then, and its owner as often as before", () => {
  const harness = new AgentHarness({ saved: savedAt(firstPlacement(east)), interval: intervalDefault });
  const waiting: AgentReply = { type: "wait", retryMs: 2_000, refusal: { code: "STANDBY_AWAITED", message: "" } };
  const elsewhere: AgentReply = { type: "wait", retryMs: 300_000, refusal: { code: "OWNER_ELSEWHERE", message: "" } };
  for (const end of [() => harness.end(lost), () => harness.answer(elsewhere)]) {
    for (let round = 0; round < 15; round++) {
      expect(harness.next()).toMatchObject({ door: { bolt: east }, adoption: null });
      harness.answer(waiting);
    }
    expect(harness.sent.at(-1)?.adoption).not.toBeNull();
    end();
    expect(required(harness.agent.deadline(), "it rests") - harness.clock).toBeLessThan(5_000_000);
  }
});

const takenOut = { type: "refused", refusal: { code: "ENVOY_REMOVED", message: "It was taken out." } } as const;

test("T52 an agent that was taken out asks nobody to adopt it when its owner dies, full disk or not", () => {
  for (const isFull of [false, true]) {
    const moved = assignment(east, firstPlacement(east), { addresses: ["old:1530"] });
    const harness = new AgentHarness({ saved: { ...savedAt(firstPlacement(east)), assignment: moved } });
    harness.isFull = isFull;
    const { door } = harness.next();
    const questions = harness.sent.length;
    harness.answer(takenOut);
    // Told once is enough: it rests, and knocks where its owner is by now.
    expect({ sent: harness.sent.length, isRemoved: harness.agent.saved()?.isRemoved }).toEqual({
      sent: questions,
      isRemoved: true,
    });
    expect(harness.next().door).toEqual(door);
    harness.answer(takenOut);
    for (let round = 0; round < 9; round++) {
      expect(harness.next()).toMatchObject({ door: { bolt: east }, adoption: null });
      harness.end(lost);
    }
  }
});

test("an agent that was taken out and is served all the same turns to others again when its owner dies", () => {
  const harness = new AgentHarness({ saved: { ...savedAt(firstPlacement(east)), isRemoved: true } });
  harness.next();
  harness.answer(same);
  expect(harness.agent.saved()?.isRemoved).toBe(false);
  for (let round = 0; round < 3; round++) {
    harness.next();
    harness.end(lost);
  }
  expect(harness.sent.at(-1)).toMatchObject({ door: { bolt: west }, adoption: { adopter: west } });
});

test("whatever it is told, also a newer list each time, it leaves a tenth of a second", () => {
  const harness = new AgentHarness({ saved: savedAt(firstPlacement(east)) });
  for (let rank = 2; rank < 50; rank++) {
    harness.next();
    harness.answer({ ...same, nextMs: 0, fallback: unsigned({ ...fallback.message, rank }, east, bytes) });
  }
  const gaps = harness.sentAt.slice(1).map((at, before) => at - required(harness.sentAt[before], "a question before"));
  expect(harness.sent.length).toBe(48);
  expect(Math.min(...gaps) >= 100_000).toBe(true);
});

test("PL-26 without another bolt to turn to an agent asks one that is out less and less often", () => {
  const harness = new AgentHarness({
    saved: { ...savedAt(firstPlacement(east)), fallback: null },
    interval: intervalDefault,
  });
  for (let round = 0; round < 12; round++) {
    expect(harness.next()).toMatchObject({ door: { bolt: east }, adoption: null });
    harness.answer({ type: "wait", retryMs: 30_000, refusal: { code: "BOLT_GONE", message: "" } });
  }
  expect(required(harness.agent.deadline(), "it rests") - harness.clock).toBeGreaterThan(99_000_000);
});

test("an owner that moved is found again by the word of another bolt, and then by its own", () => {
  const harness = new AgentHarness({ saved: savedAt(firstPlacement(east)) });
  const refusal = { code: "OWNER_ELSEWHERE", message: "" } as const;
  const ownerAt = { addresses: ["moved:1530"], tlsPin: "ab" };
  for (let round = 0; round < 3; round++) {
    expect(harness.next().door.addresses).not.toEqual(ownerAt.addresses);
    harness.end(lost);
  }
  harness.answer({ type: "wait", retryMs: 300_000, refusal, ownerAt });
  const pleadedAt = harness.clock;
  expect(harness.next()).toMatchObject({ door: { bolt: east, ...ownerAt }, adoption: null });
  expect(harness.clock - pleadedAt).toBeLessThan(10_000_000);
  const own = unsigned(
    { ...fallback.message, rank: 2, endpoints: [{ bolt: east, ...ownerAt }, door(west)] },
    east,
    bytes,
  );
  harness.answer({ ...same, fallback: own });
  harness.answer(same);
  const restarted = new AgentHarness({ saved: harness.agent.saved() });
  expect(restarted.next().door).toEqual({ bolt: east, ...ownerAt });
  restarted.end(lost);
  expect(restarted.next().door.addresses).toEqual(["x:1530"]);
});

test("another bolt that says what the agent knows, or tells of ever other doors, does not make it hurry", () => {
  const harness = new AgentHarness({ saved: savedAt(firstPlacement(east)), interval: intervalDefault });
  const refusal = { code: "OWNER_ELSEWHERE", message: "" } as const;
  const pleas: Micros[] = [];
  for (let round = 0; round < 60; round++) {
    const { adoption } = harness.next();
    if (adoption === null) harness.end(lost);
    if (harness.sent.at(-1)?.adoption === null) continue;
    pleas.push(harness.clock);
    const ownerAt = round % 2 === 0 ? door(east) : { addresses: [`lie${round}:1530`], tlsPin: "" };
    harness.answer({ type: "wait", retryMs: 300_000, refusal, ownerAt });
  }
  const last = pleas.slice(-10);
  expect(required(last.at(-1), "it pleads") - required(last[0], "it pleads")).toBeGreaterThan(9 * 200_000_000);
});

test("PL-8 PL-9 T34 a lower triple, or the word of a stranger, changes nothing", () => {
  const held = handedTo(firstPlacement(east), east);
  const harness = new AgentHarness({ saved: savedAt(held) });
  for (const said of [
    assignment(east, firstPlacement(west)),
    assignment(west, handedTo(held, west)),
    assignment(east, handedTo(held, west), { envoy: "f".repeat(64) as EnvoyId }),
  ]) {
    harness.next();
    harness.answer({ type: "placed", assignment: said, isPushed: false });
    expect(harness.agent.saved()?.receipt.message.placement).toEqual(held);
  }
});

test("EV-16 no bolt gives an agent another hostname, neither its owner nor the one that enrolls it", () => {
  const other = { hostname: "db1.example.com" as Hostname };
  const held = firstPlacement(east);
  const harness = new AgentHarness({ saved: savedAt(held) });
  const renamed = assignment(east, handedTo(held, west), other);
  harness.next();
  harness.answer({ type: "placed", assignment: renamed, isPushed: false });
  expect(harness.agent.saved()?.receipt.message).toMatchObject({ hostname: "web1.example.com", placement: held });
  const newcomer = new AgentHarness();
  newcomer.next();
  newcomer.answer({ type: "enrolled", assignment: assignment(east, held, other), fallback });
  expect(newcomer.agent.saved()).toBeNull();
});

test("EV-13 a lost line is opened again within the span told, later each time, and usual times stay", () => {
  const harness = new AgentHarness({ saved: { ...savedAt(firstPlacement(east)), fallback: null }, spreadMs: 10_000 });
  harness.next();
  harness.answer({ ...same, nextMs: 600_000 });
  const usual = required(harness.agent.deadline(), "it rests");
  const lostAt = harness.clock;
  harness.agent.onDisconnected();
  for (let tries = 0; tries < 3; tries++) {
    expect(harness.next().door.bolt).toBe(east);
    expect(harness.clock - lostAt).toBeLessThan(10_000_000 * 2 ** (tries + 1));
    harness.end(lost);
  }
  harness.next();
  harness.answer({ ...same, nextMs: 600_000 });
  expect(harness.clock).toBeLessThan(usual);
  expect(harness.agent.deadline()).toBe(usual);
  harness.next();
  harness.end(lost);
  expect(required(harness.agent.deadline(), "it rests") - harness.clock).toBeLessThan(3_000_000);
});

test("EV-13 agents that call while their bolt is still down are back within the span all the same", () => {
  const back = Array.from({ length: 200 }, (_, seed) => {
    const harness = new AgentHarness({ saved: savedAt(firstPlacement(east)), spreadMs: 40_000, seed });
    harness.next();
    harness.answer({ ...same, nextMs: 600_000 });
    const lostAt = harness.clock;
    harness.agent.onDisconnected();
    for (harness.next(); harness.clock < lostAt + 13_000_000; harness.next()) harness.end(lost);
    return harness.clock - lostAt;
  });
  expect(Math.max(...back)).toBeLessThan(40_100_000);
});

test("EV-13 a thousand agents that lose their lines at once come spread, and so do their next check-ins", () => {
  const usual: Micros[] = [];
  const early = Array.from({ length: 1_000 }, (_, seed) => {
    const harness = new AgentHarness({ saved: savedAt(firstPlacement(east)), seed });
    harness.next();
    harness.answer({ ...same, nextMs: 300_000 });
    harness.clock = micros(400_000_000);
    harness.agent.onDisconnected();
    harness.next();
    const at = harness.clock;
    harness.answer({ ...same, nextMs: 300_000 });
    usual.push(required(harness.agent.deadline(), "it rests"));
    return at - 400_000_000;
  });
  const busiest = (moments: readonly number[]): number => {
    const seconds = new Map<number, number>();
    for (const at of moments) {
      const second = Math.floor(at / 1_000_000);
      seconds.set(second, (seconds.get(second) ?? 0) + 1);
    }
    return Math.max(...seconds.values());
  };
  expect(Math.max(...early)).toBeLessThan(11_000_000);
  expect(busiest(early)).toBeLessThan(150);
  expect(busiest(usual)).toBeLessThan(20);
});

test("EV-5 T33 after more than three redirects in a row it stays for an interval", () => {
  let placement = firstPlacement(east);
  const harness = new AgentHarness({ saved: savedAt(placement) });
  harness.next();
  for (let hop = 0; hop < 4; hop++) {
    const next = handedTo(placement, hop % 2 === 0 ? west : east);
    harness.answer({ type: "placed", assignment: assignment(placement.owner, next), isPushed: false });
    placement = next;
  }
  expect(harness.sent).toHaveLength(4);
  expect(required(harness.agent.deadline(), "it rests") - harness.clock).toBeGreaterThan(100_000_000);
});

test("AG-19 T52 with a full disk it stays with its place and its list, and takes what comes when there is room", () => {
  const placement = firstPlacement(east);
  const harness = new AgentHarness({ saved: savedAt(placement) });
  harness.isFull = true;
  const newer = unsigned({ ...fallback.message, rank: 2 }, east, bytes);
  for (const isFull of [true, false]) {
    harness.isFull = isFull;
    expect(harness.next().request).toMatchObject({ type: "check-in", held: placement, fallback: 1 });
    harness.answer({ ...same, fallback: newer });
    expect(harness.agent.saved()?.fallback?.message.rank).toBe(isFull ? 1 : 2);
  }
  harness.answer(same);
  const there = handedTo(placement, west);
  for (const isFull of [true, true, true, false]) {
    harness.isFull = isFull;
    expect(harness.next().door.bolt).toBe(east);
    harness.answer({ type: "placed", assignment: assignment(east, there), isPushed: false });
    expect(harness.agent.saved()?.receipt.message.placement).toEqual(isFull ? placement : there);
  }
  // At once: redirects that it could not follow are none in a row.
  expect(harness.sent.at(-1)?.door.bolt).toBe(west);
});

test("what its owner says of its own door counts more than what another bolt said before", () => {
  const harness = new AgentHarness({ saved: savedAt(firstPlacement(east)) });
  const listAt = (rank: number, address: string): SignedFallback =>
    unsigned(
      { ...fallback.message, rank, endpoints: [{ ...door(east), addresses: [address] }, door(west)] },
      east,
      bytes,
    );
  for (let round = 0; round < 3; round++) {
    harness.next();
    harness.end(lost);
  }
  const refusal = { code: "OWNER_ELSEWHERE", message: "" } as const;
  harness.answer({ type: "wait", retryMs: 1_000, refusal, ownerAt: { addresses: ["two:1530"], tlsPin: "" } });
  for (const [at, address] of ["two:1530", "three:1530"].entries()) {
    harness.next();
    harness.answer({ ...same, fallback: listAt(at + 2, address) });
    expect(harness.next().door.addresses).toEqual([address]);
  }
});

test("in a hurry an agent whose owner is gone asks all others in a row, and is done when none takes it", () => {
  const harness = new AgentHarness({ saved: savedAt(firstPlacement(east)), isOnce: true });
  harness.next();
  for (const bolt of [west, north]) {
    harness.end(lost);
    expect(harness.sent.at(-1)).toMatchObject({ door: { bolt }, adoption: { adopter: bolt } });
  }
  expect(harness.agent.isSettled()).toBe(false);
  harness.end(lost);
  expect(harness.agent.isSettled()).toBe(true);
  expect(harness.sent.length).toBe(3);
  expect(new Set(harness.sentAt).size).toBe(1);
  // Not the last chance: it begins anew.
  expect(harness.next().door.bolt).toBe(east);
  harness.end(lost);
  expect(harness.sent.at(-1)?.door.bolt).toBe(west);
});

test("in a hurry it goes on to the next when told to wait, and to its owner's new door at once", () => {
  const harness = new AgentHarness({ saved: savedAt(firstPlacement(east)), isOnce: true });
  const refusal = { code: "OWNER_ELSEWHERE", message: "" } as const;
  harness.next();
  harness.end(lost);
  expect(harness.sent.at(-1)?.door.bolt).toBe(west);
  harness.answer({ type: "wait", retryMs: 300_000, refusal });
  expect(harness.sent.at(-1)?.door.bolt).toBe(north);
  const ownerAt = { addresses: ["moved:1530"], tlsPin: "ab" };
  harness.answer({ type: "wait", retryMs: 300_000, refusal, ownerAt });
  expect(harness.sent.at(-1)).toMatchObject({ door: { bolt: east, ...ownerAt }, adoption: null });
  expect(harness.agent.isSettled()).toBe(false);
  expect(new Set(harness.sentAt).size).toBe(1);
  harness.end(lost);
  expect(harness.agent.isSettled()).toBe(true);
});
