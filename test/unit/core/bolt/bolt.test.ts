/** A whole bolt, fed by hand and in a small simulated world. */
import { expect, test } from "vitest";
import { Bolt } from "../../../../src/core/bolt/bolt.ts";
import type { Boot, Effect, Input } from "../../../../src/core/bolt/machine.ts";
import { pendingLimits } from "../../../../src/core/bolt/pending.ts";
import { Bug, required } from "../../../../src/core/kernel/assert.ts";
import { micros, ofMs } from "../../../../src/core/kernel/time.ts";
import { sha256 } from "../../../../src/core/kernel/digest.ts";
import { toHex } from "../../../../src/core/kernel/hex.ts";
import { encodePolicy } from "../../../../src/core/policy/codec.ts";
import type { SignedProfile } from "../../../../src/core/roster/profile.ts";
import { memberLimit, type SignedRow } from "../../../../src/core/roster/row.ts";
import type { AdminRequest } from "../../../../src/core/protocol/admin.ts";
import { recordedText } from "../../../../src/core/wire/recorded.ts";
import { signProfile, signRow } from "../../../../src/core/wire/rows.ts";
import { loadScenario } from "../../../../sim/scenario/load.ts";
import { play, type Verdict } from "../../../../sim/play/play.ts";
import type { SimProcess } from "../../../../sim/world/process.ts";
import { makeProfile, RosterScript } from "../../../support/roster-builder.ts";
import { harnessConfig } from "../../../support/bolt-config.ts";
import { keyOf, toySignatures } from "../../../support/toy-signatures.ts";

const boot = (settings: ReadonlyMap<string, string> = new Map()): Boot => ({
  seed: 7,
  key: keyOf("east"),
  config: harnessConfig("east"),
  saved: { rows: [], profiles: [], highWater: [], settings, envoys: [], health: [], presence: [], policies: [] },
  wallMs: 1_000_000,
});

function started(settings?: ReadonlyMap<string, string>): { readonly bolt: Bolt; readonly effects: readonly Effect[] } {
  const given = boot(settings);
  const bolt = Bolt.create(given, micros(0));
  return { bolt, effects: bolt.step({ type: "start", boot: given }, micros(1)) };
}

const admin = (call: number, request: Extract<Input, { type: "request" }>["request"]): Input => ({
  type: "request",
  call,
  from: { type: "admin", user: "test" },
  request,
  timeout: ofMs(1_000),
});

function tell(...lines: string[]): Verdict {
  const loaded = loadScenario(`${lines.join("\n")}\n`, "test.yaml");
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
  return play(loaded.scenario, { seed: 1, inBytes: false, realCrypto: false, keepRecords: 0 });
}

const two = [
  "name: two",
  'bolts: {count: 2, also: [b3], patterns: "*.{name}.example.com", tier1: 5s}',
  "steps:",
  "  - {at: 0s, do: found, on: b1}",
  "  - {at: 1s, do: admit, bolts: [b2], by: b1}",
];

test("an outcome nobody waits for is a broken invariant", () => {
  const { bolt } = started();
  expect(() => bolt.step({ type: "stored", ticket: 4_711, signed: [] }, micros(2))).toThrow(Bug);
  expect(() =>
    bolt.step({ type: "reply", call: 4_711, outcome: { ok: false, why: "late", perhapsDone: true } }, micros(3)),
  ).toThrow(Bug);
});

test("BO-2 an invite is acknowledged only when its row is on disk", () => {
  const verdict = tell(
    ...two,
    "  - {at: 19s, fault: disk-slow, bolt: b1, by: 5s, until: 40s}",
    "  - {at: 20s, do: invite, on: b1, as: slow, ttl: 1h, id: asked}",
    "expect:",
    "  - {at: 24s, expect: {answer: asked, is: ['']}}",
    "  - {finally: {answer: asked, is: [invited]}}",
    "settle: 30s",
  );
  expect(verdict.violations).toEqual([]);
});

test("BO-3 T28 a clock set back revives nothing, not even after a restart", () => {
  const { bolt, effects } = started(new Map([["wall-floor", "5000000"]]));
  expect(effects.some((effect) => effect.type === "store")).toBe(false);
  const floors = bolt
    .step({ type: "wall", wallMs: 5_060_000 }, micros(2))
    .flatMap((effect) => (effect.type === "store" ? effect.writes : []));
  expect(floors).toEqual([{ type: "setting", name: "wall-floor", value: "5060000" }]);
  expect(bolt.step({ type: "wall", wallMs: 1 }, micros(3))).toEqual([]);
  const verdict = tell(
    ...two,
    "  - {at: 20s, do: invite, on: b1, as: short, ttl: 1m}",
    "  - {at: 100s, fault: clock-jump, bolt: b1, by: -1h}",
    "  - {at: 101s, do: join, bolt: b3, via: b1, with: short}",
    "expect:",
    "  - {finally: {bolt: b3, refused: [TOKEN_EXPIRED]}}",
    "settle: 30s",
  );
  expect(verdict.violations).toEqual([]);
});

test("BO-4 a bolt restored from a backup draws an incarnation above all it ever showed", () => {
  const verdict = tell(
    ...two,
    "  - {at: 20s, fault: keep-image, bolt: b1, as: old}",
    "  - {at: 30s, do: claim, bolt: b1, patterns: ['*.first.example.com']}",
    "  - {at: 40s, fault: old-image, bolt: b1, image: old}",
    "  - {at: 41s, do: claim, bolt: b1, patterns: ['*.second.example.com']}",
    "settle: 60s",
  );
  expect(verdict.violations.filter(({ oracle }) => oracle === "I5")).toEqual([]);
  const [b1, b2] = verdict.run.world.processes;
  const rows = b2?.bolt()?.roster.ofAuthor(b1?.id ?? keyOf("none")) ?? [];
  const names = rows.map(({ message }) => `${message.incarnation} ${message.seq}`);
  expect(new Set(names).size).toBe(names.length);
});

test("BO-5 a bolt that dies keeps what it merged, and asks again for what only waited", () => {
  const verdict = tell(
    ...two,
    "  - {at: 20s, do: claim, bolt: b1, patterns: ['*.one.example.com']}",
    "  - {at: 21s, fault: power-cut, bolt: b2, until: 25s}",
    "expect:",
    "  - {within: 30s after heal, expect: {that: all rosters equal}}",
    "settle: 60s",
  );
  expect(verdict.violations).toEqual([]);
});

test("BO-6 a machine restored from its image has the same future", () => {
  const verdict = tell(...two, "settle: 30s");
  const process = verdict.run.world.processes[0];
  const original = process?.bolt();
  if (original === null || original === undefined) throw new Error("b1 runs");
  const copy = Bolt.restore(original.image());
  const now = (at: number): ReturnType<typeof micros> => micros(60_000_000 + at * 1_000_000);
  const inputs: Input[] = [
    { type: "due" },
    admin(9_001, { admin: { type: "status" } }),
    admin(9_002, { admin: { type: "invite", ttlMs: 60_000, bound: null, dryRun: false } }),
    { type: "link", peer: keyOf("nobody"), up: false, why: "test" },
    { type: "due" },
    admin(9_003, { admin: { type: "route-explain", hostname: "a.b2.example.com" } }),
  ];
  for (const [at, input] of inputs.entries()) {
    expect(recordedText(copy.step(input, now(at)))).toBe(recordedText(original.step(input, now(at))));
    expect(copy.deadline()).toEqual(original.deadline());
  }
});

test("a stopping bolt refuses new requests and ends within its grace", () => {
  const { bolt } = started();
  bolt.step({ type: "stop", grace: ofMs(100) }, micros(10));
  const refused = bolt.step(admin(1, { admin: { type: "status" } }), micros(20));
  const isStopped = (effects: readonly Effect[]): boolean => effects.some((effect) => effect.type === "stopped");
  const late = bolt.step({ type: "due" }, micros(200_000));
  expect(isStopped(refused) || isStopped(late) || bolt.deadline() === undefined).toBe(true);
  expect(bolt.step({ type: "due" }, micros(300_000))).toEqual([]);
  expect(bolt.deadline()).toBeUndefined();
});

test("route explain names the owner and why, and refuses what is no hostname", () => {
  const verdict = tell(...two, "settle: 30s");
  const bolt = verdict.run.world.processes[1]?.bolt();
  if (bolt === null || bolt === undefined) throw new Error("b2 runs");
  const at = micros(90_000_000);
  const answerTo = (call: number, hostname: string): unknown =>
    bolt
      .step(admin(call, { admin: { type: "route-explain", hostname } }), at)
      .flatMap((effect) => (effect.type === "respond" ? [effect.answer] : []))[0];
  expect(answerTo(1, "web.b1.example.com")).toMatchObject({
    type: "route",
    route: { ownerName: "b1", pattern: "*.b1.example.com", others: [] },
  });
  expect(answerTo(2, "web.nowhere.org")).toMatchObject({ route: { owner: null, nearest: [{}, {}] } });
  expect(answerTo(3, "not a name")).toMatchObject({ refusal: { code: "HOSTNAME_INVALID" } });
});

test("BO-9 more requests at once than it can hold are told BUSY", () => {
  const { bolt } = started();
  const codes = new Set<string>();
  for (let call = 1; call <= 5_000; call++) {
    const asked = { peer: { type: "peer-view" } } as const;
    const from = { type: "anonymous", source: "test" } as const;
    for (const effect of bolt.step({ type: "request", call, from, request: asked, timeout: ofMs(1) }, micros(10))) {
      if (effect.type === "respond" && "refusal" in effect.answer) codes.add(effect.answer.refusal.code);
    }
  }
  expect([...codes]).toEqual(["NOT_A_MEMBER"]);
  const script = new RosterScript();
  script.found("east");
  const member = Bolt.create({ ...boot(), saved: { ...boot().saved, rows: script.rows } }, micros(0));
  member.step({ type: "start", boot: boot() }, micros(1));
  const invite = { admin: { type: "invite", ttlMs: 60_000, bound: null, dryRun: false } } as const;
  const told = Array.from({ length: pendingLimits.open + 2 }, (_, at) =>
    member.step(admin(10_000 + at, invite), micros(30)),
  )
    .flat()
    .flatMap((effect) => (effect.type === "respond" && "refusal" in effect.answer ? [effect.answer.refusal.code] : []));
  expect(told).toEqual(["BUSY", "BUSY"]);
});

test("status counts the invites that can still be used, not those that a restart made void", () => {
  const open = (...more: string[]): (number | undefined)[] => {
    const { run } = tell(
      "name: open invites",
      "bolts: {count: 2, tier1: 5s}",
      "steps:",
      "  - {at: 0s, do: found, on: b1}",
      "  - {at: 1s, do: admit, bolts: [b2], by: b1}",
      "  - {at: 10s, do: invite, on: b1, as: one}",
      ...more,
      "settle: 60s",
    );
    return ["b1", "b2"].map((name) => run.bolt(name).status()?.openInvites);
  };
  expect(open()).toEqual([1, 1]);
  expect(open("  - {at: 20s, fault: restart, bolt: b1}")).toEqual([0, 0]);
});

test("BO-4 two jumps asked for in one step lead upwards", () => {
  for (let seed = 0; seed < 16; seed++) {
    const script = new RosterScript();
    script.found("east");
    const founding = [...script.rows];
    script.join("east", "west");
    const given = { ...boot(), seed, key: keyOf("west"), config: harnessConfig("west") };
    const bolt = Bolt.create({ ...given, saved: { ...given.saved, rows: founding } }, micros(0));
    bolt.step({ type: "start", boot: given }, micros(1));
    const profile = makeProfile("west", script.genesis, { incarnation: 2 ** 40 });
    const asked = { peer: { type: "offer", rows: script.rows, profiles: [profile] } } as const;
    const from = { type: "bolt", bolt: keyOf("east") } as const;
    const stores = bolt
      .step({ type: "request", call: 1, from, request: asked, timeout: ofMs(1_000) }, micros(10))
      .flatMap((effect) => (effect.type === "store" ? [effect.ticket] : []));
    for (const ticket of stores) bolt.step({ type: "stored", ticket, signed: [] }, micros(20));
    const { ownIncarnations: lived } = bolt.image().world;
    expect(lived.length).toBeGreaterThan(1);
    expect([...lived].sort((a, b) => a - b)).toEqual(lived);
  }
});

test("BO-9 at the most members a spanner has, whatever asks all of them beyond its bounds is told BUSY", () => {
  const script = new RosterScript();
  script.found("east");
  for (let at = 1; at < memberLimit; at++) script.join("east", `m${at}`);
  const bolt = Bolt.create({ ...boot(), saved: { ...boot().saved, rows: script.rows } }, micros(0));
  bolt.step({ type: "start", boot: boot() }, micros(1));
  for (let at = 1; at < memberLimit; at++)
    bolt.step({ type: "link", peer: keyOf(`m${at}`), up: true, why: "test" }, micros(2));
  const codes = (request: AdminRequest, first: number, count = 20): string[] =>
    Array.from({ length: count }, (_, at) => bolt.step(admin(first + at, { admin: request }), micros(10 + first + at)))
      .flat()
      .flatMap((effect) =>
        effect.type === "respond" && "refusal" in effect.answer ? [effect.answer.refusal.code] : [],
      );
  const removal = { type: "remove", bolt: "m7", cut: null, recovery: null, dryRun: false } as const;
  expect(codes(removal, 1)).toEqual(Array.from({ length: 4 }, () => "BUSY"));
  expect(codes({ type: "verify" }, 100)).toEqual(Array.from({ length: 12 }, () => "BUSY"));
  const push = { type: "push", bolt: null, choice: { type: "all" }, dryRun: false } as const;
  const demand = { source: "fanout", maxAgeMs: null, fresh: false } as const;
  for (const [at, request] of [{ type: "expected" } as const, push].entries()) {
    expect(codes(request, 200 + 100 * at, 6)).toEqual(Array.from({ length: 2 }, () => "BUSY"));
  }
  expect(codes({ type: "envoy-show", envoy: "web1", readPreference: demand }, 400, 40)).toEqual(
    Array.from({ length: 32 }, () => "BUSY"),
  );
  expect(codes({ type: "run-show", envoy: "web1", number: null }, 500, 40)).toHaveLength(32);
  expect(bolt.load().calls).toBeLessThan(pendingLimits.calls);
});

/** Another member says this to a bolt. */
function offerTo(
  process: SimProcess,
  from: SimProcess,
  rows: readonly SignedRow[],
  profiles: readonly SignedProfile[],
): void {
  const request = { type: "offer", rows, profiles } as const;
  process.run((driver) =>
    driver.onRequest({ type: "bolt", bolt: from.id }, { message: { type: "request", request } }, ofMs(1_000), () => 0),
  );
}

test("BO-4 T11 T19 what a thief signs at the end of all numbers neither ends a bolt nor keeps it from starting", () => {
  const { world } = tell(...two, "settle: 30s").run;
  const [b1, b2] = world.processes;
  const profile = b2?.bolt()?.roster.profile(b2.id)?.message;
  const last = b2?.bolt()?.roster.ofAuthor(b2.id).at(-1)?.message;
  if (b1 === undefined || b2 === undefined || profile === undefined) throw new Error("b2 is a member");
  expect(last).toBeUndefined();
  const incarnation = Number.MAX_SAFE_INTEGER;
  const stolen = signProfile({ ...profile, incarnation, tlsPin: "00".repeat(32) }, b2.signer);
  const head = required(b2.bolt(), "it runs").roster.nextHeader(b2.id, incarnation, 0);
  const row = signRow(
    { header: head, body: { kind: "claim", patterns: ["*.thief.example.com"] } },
    b2.signer,
    toySignatures,
  );
  offerTo(b2, b1, [row], [stolen]);
  const seconds = (more: number): void => world.run(world.loop.nowUs + more * 1_000_000);
  seconds(10);
  b2.crash(false);
  b2.start();
  seconds(30);
  expect(world.bugs.map(({ bug }) => bug.message)).toEqual([]);
  expect(b2.status()?.phase).toBe("member");
  expect(b2.bolt()?.roster.profile(b2.id)?.message.incarnation).toBe(incarnation);
});

test("T13 a member that publishes the last of all versions keeps nobody from publishing after it", async () => {
  const { world } = tell(...two, "settle: 30s").run;
  const [b1, b2] = world.processes;
  if (b1 === undefined || b2 === undefined) throw new Error("both are members");
  const head = required(b1.bolt(), "it runs").roster.nextHeader(b1.id, 1, 0);
  const last = { kind: "policy", version: Number.MAX_SAFE_INTEGER, tree: "ab".repeat(32), comment: "" } as const;
  offerTo(b2, b1, [signRow({ header: head, body: last }, b1.signer, toySignatures)], []);
  world.run(world.loop.nowUs + 1_000_000);
  const policy = encodePolicy({ lines: [], crates: [], sources: [] });
  const answer = new Promise((resolve) => {
    world.ask(b2, { type: "config-publish", policy, comment: "after it", dryRun: false }, resolve);
  });
  world.run(world.loop.nowUs + 1_000_000);
  expect(world.bugs).toEqual([]);
  expect(await answer).toMatchObject({ type: "published", isNew: true });
  expect(b2.status()?.policy?.tree).toBe(toHex(sha256(policy)));
});
