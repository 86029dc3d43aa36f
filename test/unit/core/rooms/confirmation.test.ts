/** Whom an order waits for, for how long, and what its answer says. */
import { expect, test } from "vitest";
import { required } from "../../../../src/core/kernel/assert.ts";
import { encodePolicy } from "../../../../src/core/policy/codec.ts";
import type { AdminAnswer, AdminRequest } from "../../../../src/core/protocol/admin.ts";
import type { BoltConfig } from "../../../../src/core/rooms/context.ts";
import { a } from "../../../support/apply-catalog.ts";
import { testFile } from "../../../support/file-sources.ts";
import type { HarnessBolt } from "../../../support/harness-bolt.ts";
import { Harness } from "../../../support/harness.ts";
import { keyOf } from "../../../support/toy-signatures.ts";

const pin = { type: "pin", hostname: "x.example.com", to: "a", dryRun: false } as const;
const freeze = { type: "freeze", pattern: "*", forMs: null, by: "ann", reason: "x", dryRun: false } as const;
const token = { type: "token-create", pattern: "*", count: 1, ttlMs: 600_000, dryRun: false } as const;
const file = testFile("page", 200_000);
const nothing = encodePolicy({ lines: [], crates: [], sources: [] });
const publishingNothing = { type: "config-publish", policy: nothing, comment: "", dryRun: false } as const;

function linked(names: string, configs: Record<string, Partial<BoltConfig>> = {}, before?: (harness: Harness) => void) {
  const harness = new Harness(...names);
  before?.(harness);
  const [own, ...others] = [...names].map((name) => harness.bolt(name, configs[name]));
  harness.link();
  harness.run(3_000);
  return { harness, own: required(own, "no bolt"), other: required(others[0] ?? own, "no bolt"), others };
}

function publishing(bolt: HarnessBolt): AdminRequest {
  bolt.disk.files.stacks.set(file.source.path, file.bytes);
  const crates = [{ name: "web", variables: [], resources: [a("file", { source: file.source })] }];
  const policy = encodePolicy({ lines: [{ match: "*", crates: ["web"], variables: [] }], crates, sources: [] });
  return { type: "config-publish", policy, comment: "", dryRun: false };
}

/** Stops at the moment of the answer. `lacking` has the name and the reason of each bolt that has not confirmed. */
function order(harness: Harness, bolt: HarnessBolt, request: AdminRequest) {
  const began = harness.now;
  const told = bolt.ask(request);
  while (told.answer === null && harness.now - began < 100e6) {
    const next = harness.pending.find(({ at }) => at <= harness.now);
    if (next === undefined) harness.run(1);
    else harness.perform(next);
  }
  const answer = told.answer as AdminAnswer;
  const lacking = "unconfirmed" in answer ? answer.unconfirmed.map(({ name, why }) => `${name} ${why}`) : [];
  return { answer, lacking, ms: (harness.now - began) / 1_000 };
}

const hang = (harness: Harness, ...names: string[]): void =>
  names.forEach((name) => harness.responders.set(keyOf(name), () => undefined));

test("BO-101 at the answer to a publish, another disk has its row, its content and its file", () => {
  const { harness, own, other } = linked("ab");
  expect(order(harness, own, publishing(own))).toMatchObject({ answer: { version: 1 }, lacking: [] });
  const { disk } = other;
  const { rows, policies } = disk.image().saved();
  expect([rows.some(({ message }) => message.body.kind === "policy"), policies.length]).toEqual([true, 1]);
  expect([...disk.files.held.keys()]).toEqual([file.source.digest]);
});

test("BO-101 at the answer to a new token, another disk has its note", () => {
  const { harness, own, other } = linked("ab");
  expect(order(harness, own, token).lacking).toEqual([]);
  expect([...other.disk.image().saved().settings.values()].join()).toContain(
    own.machine.image().rooms.envoys.tokens[0]?.id,
  );
});

test("BO-101 a healthy order takes one round trip and the writes of the other disk longer than on a lone server", () => {
  const [lone, pair] = ["a", "ab"].map((names) => {
    const { harness, own } = linked(names);
    harness.wayUs = 100_000;
    return order(harness, own, pin).ms;
  });
  expect(Number(pair) - Number(lone)).toBeLessThan(500);
});

test("BO-101 a member that hangs does not delay an order that another has stored", () => {
  const { harness, own } = linked("abc");
  hang(harness, "b");
  expect(order(harness, own, pin)).toMatchObject({ lacking: [], ms: 0 });
});

test("BO-101 further members are asked when the first three cannot store the order", () => {
  const { harness, own, others } = linked("abcde");
  for (const { id } of others.slice(0, 3))
    harness.responders.set(id, ({ end }) =>
      end({ ok: true, reply: { type: "refused", refusal: { code: "STORAGE_READONLY", message: "" }, row: null } }),
    );
  expect(order(harness, own, pin)).toMatchObject({ lacking: [], ms: 0 });
});

test("BO-102 BO-103 a freeze is in force at once, and names a member that hangs after three seconds", () => {
  const { harness, own } = linked("abc");
  hang(harness, "c");
  const told = own.ask(freeze);
  harness.run(1);
  expect([told.answer, own.execute({ type: "pauses" })]).toMatchObject([null, { pauses: [{ kind: "freeze" }] }]);
  harness.run(3_000);
  expect(told.answer).toMatchObject({ unconfirmed: [{ name: "c", why: "unreachable" }] });
});

test("BO-103 a publish whose transfer stalls stays in force, and names the file", () => {
  const { harness, own, other } = linked("ab");
  harness.cut(other, own);
  const { answer, ms } = order(harness, own, publishing(own));
  const detail: unknown = expect.stringContaining("files/page");
  expect(answer).toMatchObject({ type: "published", unconfirmed: [{ detail }] });
  expect([Math.round(ms / 1_000), own.machine.policy?.version]).toEqual([30, 1]);
});

test("BO-101 a member that does not accept this bolt's policies is not waited for", () => {
  const { harness, own } = linked("ab", { b: { policyAccept: [] } });
  const { lacking, ms } = order(harness, own, publishing(own));
  expect([lacking, ms < 1_000]).toEqual([[], true]);
});

test("BO-102 a member that is declared dead is not waited for, and neither is one that is being removed", () => {
  const { harness, own, others } = linked("abc", {}, ({ script }) =>
    script.write("a", { kind: "takeover", target: keyOf("b") }),
  );
  for (const other of others) other.crash();
  expect(order(harness, own, freeze).lacking).toEqual(["c unreachable"]);
  expect(order(harness, own, { type: "remove", bolt: "c", cut: null, recovery: null, dryRun: false })).toMatchObject({
    answer: { type: "removed" },
    lacking: [],
  });
  expect(order(harness, own, pin).lacking).toEqual([]);
});

test("BO-101 the disk of a bolt that is declared dead confirms nothing, although it runs", () => {
  const { harness, own, other } = linked("abc", {}, ({ script }) =>
    script.write("a", { kind: "takeover", target: keyOf("c") }),
  );
  other.crash();
  expect(order(harness, own, pin).lacking).toEqual(["b unreachable"]);
});

test("BO-101 a member whose stream is busy is asked again", () => {
  const { harness, own, other } = linked("ab");
  harness.responders.set(other.id, ({ end }) => {
    harness.responders.delete(other.id);
    end({ ok: true, reply: { type: "refused", refusal: { code: "PEER_BUSY", message: "" }, row: null } });
  });
  expect(order(harness, own, pin).lacking).toEqual([]);
});

test("BO-102 an unfreeze names the member that stays frozen because it does not accept this bolt's orders", () => {
  const { harness, own, other } = linked("abc", { c: { policyAccept: ["a"] } });
  order(harness, own, freeze);
  const unfreeze = { type: "unfreeze", which: null, all: true, dryRun: false } as const;
  expect(order(harness, other, unfreeze).lacking).toEqual(["c behind"]);
});

test("BO-101 an order just after a start waits a moment for the first link", () => {
  const { harness, own } = linked("ab");
  own.restart();
  const told = own.ask(pin);
  harness.run(500);
  harness.link();
  harness.run(500);
  expect(told.answer?.type).toBe("pinned");
  expect(told.answer).not.toHaveProperty("unconfirmed");
});

test("BO-103 a bolt that stops answers the orders that wait", () => {
  const { harness, own } = linked("ab");
  hang(harness, "b");
  const told = own.ask(pin);
  harness.run(1);
  own.driver.stop(1_000_000 as never);
  harness.run(1);
  expect(told.answer).toMatchObject({ type: "pinned", unconfirmed: [{ name: "b" }] });
});

const comeBack = { type: "return", bolt: "a", dryRun: false } as const;
const deadAmong = (names: string) =>
  linked(names, {}, ({ script }) => script.write("b", { kind: "takeover", target: keyOf("a") }));

test.each([
  { lacks: "nothing", buckets: [], digest: null, code: undefined },
  { lacks: "a removal", buckets: [{ bucket: 1, digest: "ab".repeat(16) }], digest: null, code: "BOLT_CUT_OFF" },
  { lacks: "a row", buckets: [], digest: "cd".repeat(16), code: "BOLT_CUT_OFF" },
])("BO-104 a dead bolt publishes and returns only after a second opinion: it lacks $lacks", (peer) => {
  const { harness, own, other } = deadAmong("ab");
  const digest = peer.digest ?? own.machine.roster.digest().slice(0, 32);
  const view = { phase: "member", digest, rows: 0, isolated: false, policy: null, level: 99, bolts: [] } as const;
  harness.responders.set(other.id, ({ request, end }) => {
    if (request.type === "removal-digests") end({ ok: true, reply: { ...request, ...peer, isChecked: true } });
    if (request.type === "peer-view") end({ ok: true, reply: { type: "peer-view", view } });
  });
  for (const request of [{ ...publishing(own), dryRun: true }, comeBack]) {
    const { answer } = order(harness, own, request);
    expect(answer.type === "refused" ? answer.refusal.code : undefined).toBe(peer.code);
  }
});

test("BO-104 a dead bolt needs no second opinion once it has declared the others dead", () => {
  const { harness, own, other } = deadAmong("ab");
  other.crash();
  expect(order(harness, own, comeBack).answer).toMatchObject({ refusal: { code: "BOLT_CUT_OFF", value: "b" } });
  harness.run(100_000);
  expect(order(harness, own, { type: "takeover", bolt: "b", dryRun: false }).answer.type).toBe("fenced");
  expect(order(harness, own, comeBack).answer.type).toBe("returned");
});

test("BO-102 a rollback names each bolt that lacks it with its machines, and waits once more when it is repeated", () => {
  const { harness, own } = linked("abc");
  order(harness, own, publishing(own));
  order(harness, own, publishingNothing);
  harness.setLink(own, harness.byName("c"), false);
  const back = { type: "config-rollback", version: "1", comment: "", dryRun: false } as const;
  for (const isNew of [true, false])
    expect(order(harness, own, back).answer).toMatchObject({ isNew, unconfirmed: [{ name: "c", machines: 0 }] });
  harness.link();
  harness.run(3_000);
  expect(order(harness, own, back)).toMatchObject({ answer: { version: 3 }, lacking: [] });
});

test("BO-105 a publish waits three seconds for the rows of a silent bolt, and is confirmed without them", () => {
  const { harness, own } = linked("abc");
  hang(harness, "c");
  const { lacking, ms } = order(harness, own, publishingNothing);
  expect([lacking, Math.floor(ms / 1_000)]).toEqual([[], 3]);
});
