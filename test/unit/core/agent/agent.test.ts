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
  AgentBench,
  same,
  lost,
  east,
  west,
  north,
} from "../../../support/agent-bench.ts";

test("EV-1 a new agent asks its doors in turn and takes only its own assignment", () => {
  const bench = new AgentBench();
  expect(bench.next().door.bolt).toBe(east);
  bench.end(lost);
  expect(bench.next().door.bolt).toBe(west);
  const other = assignment(west, firstPlacement(west), { envoy: "f".repeat(64) as EnvoyId });
  bench.answer({ type: "enrolled", assignment: other, fallback });
  expect(bench.agent.saved()).toBeNull();
  const foreign = assignment(west, firstPlacement(west), { genesis: "1".repeat(64) as RowId });
  bench.next();
  bench.answer({ type: "enrolled", assignment: foreign, fallback });
  expect(bench.agent.saved()).toBeNull();
  bench.next();
  bench.answer({ type: "enrolled", assignment: assignment(west, firstPlacement(west)), fallback });
  expect(bench.agent.saved()?.receipt.message.placement).toEqual(firstPlacement(west));
  expect(bench.next().request).toMatchObject({ type: "check-in", held: firstPlacement(west) });
});

test("a new agent that is told when to come back comes then, to the next door", () => {
  const bench = new AgentBench();
  for (const bolt of [east, west, east]) {
    expect(bench.next().door.bolt).toBe(bolt);
    bench.answer({ type: "wait", retryMs: 30_000, refusal: { code: "OWNER_UNAVAILABLE", message: "" } });
  }
  const [first = 0, second = 0, third = 0] = bench.sentAt;
  for (const gap of [second - first, third - second]) expect(Math.abs(gap - 30_000_000)).toBeLessThanOrEqual(3_000_000);
});

test("EV-13 it checks in as often as told, give or take a tenth, and a herd spreads over the first interval", () => {
  const bench = new AgentBench({ saved: savedAt(firstPlacement(east)) });
  for (let round = 0; round < 50; round++) {
    bench.next();
    bench.answer(same);
  }
  const gaps = bench.sentAt.slice(2).map((moment, at) => moment - required(bench.sentAt[at + 1], "before"));
  expect(Math.min(...gaps)).toBeGreaterThanOrEqual(54_000_000);
  expect(Math.max(...gaps)).toBeLessThanOrEqual(66_000_000);
  // They ask sooner than that, too, and keep their usual time.
  const starts = Array.from({ length: 300 }, (_, seed) => {
    const started = new AgentBench({ saved: savedAt(firstPlacement(east)), seed });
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
  const bench = new AgentBench({ saved: savedAt(firstPlacement(east)) });
  const busy: AgentReply = { type: "wait", retryMs: 0, refusal: { code: "BUSY", message: "" } };
  for (const reply of [{ ...same, nextMs: 0 }, busy, busy, same]) {
    bench.next();
    bench.answer(reply);
  }
  const pauses = bench.sentAt.slice(1).map((moment, at) => moment - required(bench.sentAt[at], "before"));
  expect(Math.min(...pauses)).toBeGreaterThanOrEqual(90_000);
});

test("the receipt is shown until the owner has served, and when it asks", () => {
  const bench = new AgentBench({ saved: savedAt(firstPlacement(east)) });
  expect(bench.next().request).toMatchObject({ receipt: { message: { envoy } }, adoptionRequest: null });
  bench.answer(same);
  expect(bench.next().request).toMatchObject({ receipt: null });
  bench.answer({ type: "show" });
  expect(bench.sent.at(-1)?.request).toMatchObject({ receipt: { message: { envoy } } });
});

test("EV-4 PL-9 an owner that does not answer: later each time, then one of the fallback list with it", () => {
  const bench = new AgentBench({ saved: savedAt(firstPlacement(east)), interval: intervalDefault });
  const whom: string[] = [];
  for (let round = 0; round < 9; round++) {
    const { door: asked, adoption } = bench.next();
    whom.push(asked.bolt.slice(0, 1));
    expect(adoption?.adopter ?? east).toBe(asked.bolt);
    bench.end(lost);
  }
  expect(whom.join("")).toBe("aaabacaba");
  const toOwner = bench.sentAt.filter((_, at) => whom[at] === "a");
  const gaps = toOwner.slice(1, 6).map((moment, at) => moment - required(toOwner[at], "before"));
  expect([...gaps].sort((a, b) => a - b)).toEqual(gaps);
  bench.next();
  const adopted = { fence: 1, generation: 0, owner: west };
  bench.answer({ type: "placed", assignment: assignment(west, adopted), isPushed: false });
  expect(bench.agent.saved()?.receipt.message.placement).toEqual(adopted);
});

test("PL-26 PL-9 an owner that says that it is out: one of the fallback list is asked at once, and believed", () => {
  const bench = new AgentBench({ saved: savedAt(firstPlacement(east)) });
  const gone: AgentReply = { type: "wait", retryMs: 30_000, refusal: { code: "BOLT_GONE", message: "" } };
  const busy: AgentReply = { type: "wait", retryMs: 60_000, refusal: { code: "OWNER_ELSEWHERE", message: "" } };
  const whom: string[] = [];
  for (const reply of [busy, busy]) {
    expect(bench.next()).toMatchObject({ door: { bolt: east }, adoption: null });
    bench.answer(gone);
    const { door: asked, adoption } = required(bench.sent.at(-1), "it asks");
    expect(adoption?.adopter).toBe(asked.bolt);
    whom.push(asked.bolt.slice(0, 1));
    bench.answer(reply);
  }
  expect(whom).toEqual(["b", "c"]);
  bench.next();
  bench.answer(gone);
  const adopted = { fence: 1, generation: 0, owner: west };
  bench.answer({ type: "placed", assignment: assignment(west, adopted), isPushed: false });
  expect(bench.agent.saved()?.receipt.message.placement).toEqual(adopted);
});

test("an agent whose owner waits for its standby asks others now and then, and its owner as often as before", () => {
  const bench = new AgentBench({ saved: savedAt(firstPlacement(east)), interval: intervalDefault });
  const waiting: AgentReply = { type: "wait", retryMs: 2_000, refusal: { code: "STANDBY_AWAITED", message: "" } };
  const elsewhere: AgentReply = { type: "wait", retryMs: 300_000, refusal: { code: "OWNER_ELSEWHERE", message: "" } };
  for (const end of [() => bench.end(lost), () => bench.answer(elsewhere)]) {
    for (let round = 0; round < 15; round++) {
      expect(bench.next()).toMatchObject({ door: { bolt: east }, adoption: null });
      bench.answer(waiting);
    }
    expect(bench.sent.at(-1)?.adoption).not.toBeNull();
    end();
    expect(required(bench.agent.deadline(), "it rests") - bench.clock).toBeLessThan(5_000_000);
  }
});

const takenOut = { type: "refused", refusal: { code: "ENVOY_REMOVED", message: "It was taken out." } } as const;

test("T52 an agent that was taken out asks nobody to adopt it when its owner dies, full disk or not", () => {
  for (const isFull of [false, true]) {
    const moved = assignment(east, firstPlacement(east), { addresses: ["old:1530"] });
    const bench = new AgentBench({ saved: { ...savedAt(firstPlacement(east)), assignment: moved } });
    bench.isFull = isFull;
    const { door } = bench.next();
    const questions = bench.sent.length;
    bench.answer(takenOut);
    // Told once is enough: it rests, and knocks where its owner is by now.
    expect([bench.sent.length, bench.agent.saved()?.isRemoved]).toEqual([questions, true]);
    expect(bench.next().door).toEqual(door);
    bench.answer(takenOut);
    for (let round = 0; round < 9; round++) {
      expect(bench.next()).toMatchObject({ door: { bolt: east }, adoption: null });
      bench.end(lost);
    }
  }
});

test("an agent that was taken out and is served all the same turns to others again when its owner dies", () => {
  const bench = new AgentBench({ saved: { ...savedAt(firstPlacement(east)), isRemoved: true } });
  bench.next();
  bench.answer(same);
  expect(bench.agent.saved()?.isRemoved).toBe(false);
  for (let round = 0; round < 3; round++) {
    bench.next();
    bench.end(lost);
  }
  expect(bench.sent.at(-1)).toMatchObject({ door: { bolt: west }, adoption: { adopter: west } });
});

test("whatever it is told, also a newer list each time, it leaves a tenth of a second", () => {
  const bench = new AgentBench({ saved: savedAt(firstPlacement(east)) });
  for (let rank = 2; rank < 50; rank++) {
    bench.next();
    bench.answer({ ...same, nextMs: 0, fallback: unsigned({ ...fallback.message, rank }, east, bytes) });
  }
  const gaps = bench.sentAt.slice(1).map((at, before) => at - required(bench.sentAt[before], "a question before"));
  expect([bench.sent.length, Math.min(...gaps) >= 100_000]).toEqual([48, true]);
});

test("PL-26 without another bolt to turn to an agent asks one that is out less and less often", () => {
  const bench = new AgentBench({
    saved: { ...savedAt(firstPlacement(east)), fallback: null },
    interval: intervalDefault,
  });
  for (let round = 0; round < 12; round++) {
    expect(bench.next()).toMatchObject({ door: { bolt: east }, adoption: null });
    bench.answer({ type: "wait", retryMs: 30_000, refusal: { code: "BOLT_GONE", message: "" } });
  }
  expect(required(bench.agent.deadline(), "it rests") - bench.clock).toBeGreaterThan(99_000_000);
});

test("an owner that moved is found again by the word of another bolt, and then by its own", () => {
  const bench = new AgentBench({ saved: savedAt(firstPlacement(east)) });
  const refusal = { code: "OWNER_ELSEWHERE", message: "" } as const;
  const ownerAt = { addresses: ["moved:1530"], tlsPin: "ab" };
  for (let round = 0; round < 3; round++) {
    expect(bench.next().door.addresses).not.toEqual(ownerAt.addresses);
    bench.end(lost);
  }
  bench.answer({ type: "wait", retryMs: 300_000, refusal, ownerAt });
  const pleadedAt = bench.clock;
  expect(bench.next()).toMatchObject({ door: { bolt: east, ...ownerAt }, adoption: null });
  expect(bench.clock - pleadedAt).toBeLessThan(10_000_000);
  const own = unsigned(
    { ...fallback.message, rank: 2, endpoints: [{ bolt: east, ...ownerAt }, door(west)] },
    east,
    bytes,
  );
  bench.answer({ ...same, fallback: own });
  bench.answer(same);
  const restarted = new AgentBench({ saved: bench.agent.saved() });
  expect(restarted.next().door).toEqual({ bolt: east, ...ownerAt });
  restarted.end(lost);
  expect(restarted.next().door.addresses).toEqual(["x:1530"]);
});

test("another bolt that says what the agent knows, or tells of ever other doors, does not make it hurry", () => {
  const bench = new AgentBench({ saved: savedAt(firstPlacement(east)), interval: intervalDefault });
  const refusal = { code: "OWNER_ELSEWHERE", message: "" } as const;
  const pleas: Micros[] = [];
  for (let round = 0; round < 60; round++) {
    const { adoption } = bench.next();
    if (adoption === null) bench.end(lost);
    if (bench.sent.at(-1)?.adoption === null) continue;
    pleas.push(bench.clock);
    const ownerAt = round % 2 === 0 ? door(east) : { addresses: [`lie${round}:1530`], tlsPin: "" };
    bench.answer({ type: "wait", retryMs: 300_000, refusal, ownerAt });
  }
  const last = pleas.slice(-10);
  expect(required(last.at(-1), "it pleads") - required(last[0], "it pleads")).toBeGreaterThan(9 * 200_000_000);
});

test("PL-8 PL-9 T34 a lower triple, or the word of a stranger, changes nothing", () => {
  const held = handedTo(firstPlacement(east), east);
  const bench = new AgentBench({ saved: savedAt(held) });
  for (const said of [
    assignment(east, firstPlacement(west)),
    assignment(west, handedTo(held, west)),
    assignment(east, handedTo(held, west), { envoy: "f".repeat(64) as EnvoyId }),
  ]) {
    bench.next();
    bench.answer({ type: "placed", assignment: said, isPushed: false });
    expect(bench.agent.saved()?.receipt.message.placement).toEqual(held);
  }
});

test("EV-16 no bolt gives an agent another hostname, neither its owner nor the one that enrolls it", () => {
  const other = { hostname: "db1.example.com" as Hostname };
  const held = firstPlacement(east);
  const bench = new AgentBench({ saved: savedAt(held) });
  const renamed = assignment(east, handedTo(held, west), other);
  bench.next();
  bench.answer({ type: "placed", assignment: renamed, isPushed: false });
  expect(bench.agent.saved()?.receipt.message).toMatchObject({ hostname: "web1.example.com", placement: held });
  const newcomer = new AgentBench();
  newcomer.next();
  newcomer.answer({ type: "enrolled", assignment: assignment(east, held, other), fallback });
  expect(newcomer.agent.saved()).toBeNull();
});

test("EV-13 a lost line is opened again within the span told, later each time, and usual times stay", () => {
  const bench = new AgentBench({ saved: savedAt(firstPlacement(east)), spreadMs: 10_000 });
  bench.next();
  bench.answer({ ...same, nextMs: 600_000 });
  const usual = required(bench.agent.deadline(), "it rests");
  const lostAt = bench.clock;
  bench.agent.onDisconnected();
  for (let tries = 0; tries < 3; tries++) {
    expect(bench.next().door.bolt).toBe(east);
    expect(bench.clock - lostAt).toBeLessThan(10_000_000 * 2 ** (tries + 1));
    bench.end(lost);
  }
  bench.next();
  bench.answer({ ...same, nextMs: 600_000 });
  expect(bench.clock).toBeLessThan(usual);
  expect(bench.agent.deadline()).toBe(usual);
  bench.next();
  bench.end(lost);
  expect(required(bench.agent.deadline(), "it rests") - bench.clock).toBeLessThan(3_000_000);
});

test("EV-13 a thousand agents that lose their lines at once come spread, and so do their next check-ins", () => {
  const usual: Micros[] = [];
  const early = Array.from({ length: 1_000 }, (_, seed) => {
    const bench = new AgentBench({ saved: savedAt(firstPlacement(east)), seed });
    bench.next();
    bench.answer({ ...same, nextMs: 300_000 });
    bench.clock = micros(400_000_000);
    bench.agent.onDisconnected();
    bench.next();
    const at = bench.clock;
    bench.answer({ ...same, nextMs: 300_000 });
    usual.push(required(bench.agent.deadline(), "it rests"));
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
  const bench = new AgentBench({ saved: savedAt(placement) });
  bench.next();
  for (let hop = 0; hop < 4; hop++) {
    const next = handedTo(placement, hop % 2 === 0 ? west : east);
    bench.answer({ type: "placed", assignment: assignment(placement.owner, next), isPushed: false });
    placement = next;
  }
  expect(bench.sent).toHaveLength(4);
  expect(required(bench.agent.deadline(), "it rests") - bench.clock).toBeGreaterThan(100_000_000);
});

test("AG-19 T52 with a full disk it stays with its place and its list, and takes what comes when there is room", () => {
  const placement = firstPlacement(east);
  const bench = new AgentBench({ saved: savedAt(placement) });
  bench.isFull = true;
  const newer = unsigned({ ...fallback.message, rank: 2 }, east, bytes);
  for (const isFull of [true, false]) {
    bench.isFull = isFull;
    expect(bench.next().request).toMatchObject({ type: "check-in", held: placement, fallback: 1 });
    bench.answer({ ...same, fallback: newer });
    expect(bench.agent.saved()?.fallback?.message.rank).toBe(isFull ? 1 : 2);
  }
  bench.answer(same);
  const there = handedTo(placement, west);
  for (const isFull of [true, true, true, false]) {
    bench.isFull = isFull;
    expect(bench.next().door.bolt).toBe(east);
    bench.answer({ type: "placed", assignment: assignment(east, there), isPushed: false });
    expect(bench.agent.saved()?.receipt.message.placement).toEqual(isFull ? placement : there);
  }
  // At once: redirects that it could not follow are none in a row.
  expect(bench.sent.at(-1)?.door.bolt).toBe(west);
});

test("what its owner says of its own door counts more than what another bolt said before", () => {
  const bench = new AgentBench({ saved: savedAt(firstPlacement(east)) });
  const listAt = (rank: number, address: string): SignedFallback =>
    unsigned(
      { ...fallback.message, rank, endpoints: [{ ...door(east), addresses: [address] }, door(west)] },
      east,
      bytes,
    );
  for (let round = 0; round < 3; round++) {
    bench.next();
    bench.end(lost);
  }
  const refusal = { code: "OWNER_ELSEWHERE", message: "" } as const;
  bench.answer({ type: "wait", retryMs: 1_000, refusal, ownerAt: { addresses: ["two:1530"], tlsPin: "" } });
  for (const [at, address] of ["two:1530", "three:1530"].entries()) {
    bench.next();
    bench.answer({ ...same, fallback: listAt(at + 2, address) });
    expect(bench.next().door.addresses).toEqual([address]);
  }
});

test("in a hurry an agent whose owner is gone asks all others in a row, and is done when none takes it", () => {
  const bench = new AgentBench({ saved: savedAt(firstPlacement(east)), isOnce: true });
  bench.next();
  for (const bolt of [west, north]) {
    bench.end(lost);
    expect(bench.sent.at(-1)).toMatchObject({ door: { bolt }, adoption: { adopter: bolt } });
  }
  expect(bench.agent.isSettled()).toBe(false);
  bench.end(lost);
  expect([bench.agent.isSettled(), bench.sent.length, new Set(bench.sentAt).size]).toEqual([true, 3, 1]);
  // Not the last chance: it begins anew.
  expect(bench.next().door.bolt).toBe(east);
  bench.end(lost);
  expect(bench.sent.at(-1)?.door.bolt).toBe(west);
});

test("in a hurry it goes on to the next when told to wait, and to its owner's new door at once", () => {
  const bench = new AgentBench({ saved: savedAt(firstPlacement(east)), isOnce: true });
  const refusal = { code: "OWNER_ELSEWHERE", message: "" } as const;
  bench.next();
  bench.end(lost);
  expect(bench.sent.at(-1)?.door.bolt).toBe(west);
  bench.answer({ type: "wait", retryMs: 300_000, refusal });
  expect(bench.sent.at(-1)?.door.bolt).toBe(north);
  const ownerAt = { addresses: ["moved:1530"], tlsPin: "ab" };
  bench.answer({ type: "wait", retryMs: 300_000, refusal, ownerAt });
  expect(bench.sent.at(-1)).toMatchObject({ door: { bolt: east, ...ownerAt }, adoption: null });
  expect([bench.agent.isSettled(), new Set(bench.sentAt).size]).toEqual([false, 1]);
  bench.end(lost);
  expect(bench.agent.isSettled()).toBe(true);
});
