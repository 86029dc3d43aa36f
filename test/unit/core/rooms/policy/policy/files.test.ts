/** The files of policies among bolts: stored, fetched, kept, and given to agents. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { Bolt } from "../../../../../../src/core/bolt/bolt.ts";
import type { AgentReply, AgentRequest } from "../../../../../../src/core/fleet-model/agent.ts";
import { encodePolicy } from "../../../../../../src/core/policy/codec.ts";
import { fileLimits } from "../../../../../../src/core/policy/file-source.ts";
import type { AdminAnswer, AdminRequest } from "../../../../../../src/core/protocol/admin.ts";
import { unwrittenPartsMax } from "../../../../../../src/core/rooms/policy/policy/fetch-files.ts";
import { keptPolicies } from "../../../../../../src/core/rooms/policy/policy/history.ts";
import { initialFiles } from "../../../../../../src/core/rooms/policy/policy/kept-files.ts";
import { PolicyCache } from "../../../../../../src/core/rooms/policy/policy/policy-cache.ts";
import { PolicyPublishing } from "../../../../../../src/core/rooms/policy/policy/policy.ts";
import { micros } from "../../../../../../src/core/kernel/time.ts";
import { readsMax } from "../../../../../../src/core/rooms/policy/policy/serve-files.ts";
import { a } from "../../../../../support/apply-catalog.ts";
import { checkIn, checkInOf, hostOf } from "../../../../../support/harness-agents.ts";
import type { Harness } from "../../../../../support/harness.ts";
import type { HarnessBolt, PendingEvent } from "../../../../../support/harness-bolt.ts";
import { settled } from "../../../../../support/harness-gossip.ts";
import { testFile, type TestFile } from "../../../../../support/file-sources.ts";
import { envoyOf, keyOf } from "../../../../../support/toy-signatures.ts";

const long = testFile("long", 2 * fileLimits.partBytes);
const short = testFile("short", 9);
const empty = testFile("empty", "");

/** Of a policy that gives these files to web*, and none to others. */
function requestOf(bolt: HarnessBolt, files: readonly TestFile[], dryRun = false): AdminRequest {
  bolt.disk.files.stacks.clear();
  for (const { source, bytes } of files) bolt.disk.files.stacks.set(source.path, bytes);
  const resources = files.map(({ source }) => a("file", { path: `/${source.path}`, source }));
  const lines = [{ match: "web*", crates: ["web"], variables: [] }];
  const policy = encodePolicy({ lines, crates: [{ name: "web", variables: [], resources }], sources: [] });
  return { type: "config-publish", policy, comment: "", dryRun };
}

const publish = (bolt: HarnessBolt, ...files: TestFile[]): AdminAnswer => bolt.execute(requestOf(bolt, files));
const rollBack = (bolt: HarnessBolt, version: string): AdminAnswer =>
  bolt.execute({ type: "config-rollback", version, comment: "", dryRun: false });
const heldBy = ({ disk }: HarnessBolt): string[] => [...disk.files.held.keys()].sort();
const digests = (...files: TestFile[]): string[] => files.map(({ source }) => source.digest).sort();
const refused = (code: string): object => ({ type: "refused", refusal: { code } });
const partOf = (name: string, { source: { digest } }: TestFile): AgentRequest => {
  return { type: "file-part", hostname: hostOf(name), digest, from: 0 };
};
const ask = (bolt: HarnessBolt, name: string, file: TestFile, as = name): AgentReply =>
  bolt.askAsAgent(envoyOf(name), partOf(as, file));

test("FI-3 a dry run, a file that has changed and a full disk store and publish nothing", () => {
  const { first } = settled(2);
  expect(first.execute(requestOf(first, [long], true))).toMatchObject({ type: "published" });
  expect(publish(first, long, { ...short, bytes: long.bytes })).toMatchObject(refused("SOURCE_CHANGED"));
  first.breakDisk("full");
  expect(publish(first, long)).toMatchObject(refused("STORAGE_READONLY"));
  expect(heldBy(first)).toEqual([]);
  expect(first.machine.policy).toBe(null);
  first.disk.fault = "none";
  expect(publish(first, long)).toMatchObject({ version: 1 });
});

test("FI-3 a crash at any step of a publish leaves the version with its files, or neither", () => {
  for (let steps = 0, isStored = false; !isStored; steps++) {
    const { harness, first } = settled(2);
    first.ask(requestOf(first, [short]));
    for (let step = 0; step < steps; step++) harness.pending.shift()?.perform();
    isStored = first.roster.view().policies.length > 0;
    first.crash(0);
    first.boot();
    harness.run(100);
    expect(first.machine.policy !== null).toEqual(isStored);
    expect(heldBy(first)).toEqual(isStored ? digests(short) : []);
  }
});

test("FI-3 a publish keeps its files when another version goes live while they are stored", () => {
  for (let steps = 0, isLive = false; !isLive; steps++) {
    const { harness, first } = settled(2);
    const told = first.ask(requestOf(first, [short]));
    const lastReply = harness.until((next) => next.type === "reply" && next.reply.type === "old-agents");
    const crates = [{ name: "other", variables: [], resources: [a("file")] }];
    const policy = encodePolicy({ lines: [{ match: "*", crates: ["other"], variables: [] }], crates, sources: [] });
    first.ask({ type: "config-publish", policy, comment: "", dryRun: false });
    for (let step = 0; step < steps; step++) harness.pending.shift()?.perform();
    isLive = first.machine.policy !== null;
    lastReply.perform();
    harness.run(100);
    expect(told.answer?.type).toBe("published");
    expect(heldBy(first)).toEqual(digests(short));
  }
});

test("a start knows the files of large policies without their bytes, and a policy is read once", () => {
  const { harness, first, second } = settled(2);
  const many = Array.from({ length: 20 }, (_, at) => testFile(`${at}${"x".repeat(2_000)}`, 8));
  publish(first, ...many, long);
  publish(first, short, ...many);
  harness.run(2_000);
  for (const bolt of [first, second]) {
    const { policies, settings } = bolt.disk.saved();
    const { named } = initialFiles({ policies, settings: new Map() }, []);
    const blank = policies.map((one) => ({ ...one, bytes: new Uint8Array() }));
    expect(named.size).toBe(2);
    expect(initialFiles({ policies: blank, settings }, []).named).toEqual(named);
    bolt.restart();
    harness.settle();
    expect(heldBy(bolt)).toEqual(digests(...many, long, short));
    const cache = new PolicyCache();
    for (const { digest, bytes } of policies) expect(cache.read(digest, bytes)).toBe(cache.read(digest, bytes));
  }
});

test("a file that is asked for again later does not put off the end of a dry run", () => {
  const state = PolicyPublishing.initial({ policies: [], settings: new Map() }, []);
  const on = { asker: keyOf("east"), envoy: envoyOf("web1"), hostname: hostOf("web1") };
  state.dryRuns.jobs.set(1, { ...on, parts: [], received: 0, call: null, until: micros(1) });
  state.files.retryAt = micros(2);
  expect(new PolicyPublishing(state).deadline()?.at).toBe(1);
});

test("a bolt that was off gets the files of all versions with their publisher gone, and can go back", () => {
  const { harness, first, second, last } = settled(3);
  last.crash();
  publish(first, long, empty);
  publish(first, short);
  harness.run(2_000);
  first.crash();
  last.boot();
  harness.link();
  harness.run(10_000);
  expect(heldBy(last)).toEqual(digests(long, short, empty));
  expect(rollBack(last, "1")).toMatchObject({ version: 3 });
  harness.run(2_000);
  expect(second.machine.policy?.version).toBe(3);
});

test("a version waits for files that are on their way", () => {
  const { harness, first, second } = settled(2);
  first.ask(requestOf(first, [long]));
  const part = harness.until((next) => next.type === "reply" && next.reply.type === "file-part");
  harness.run(1_000);
  expect(second.machine.policy).toBeNull();
  expect(Bolt.restore(second.machine.image()).image()).toEqual(second.machine.image());
  part.perform();
  harness.settle();
  expect(second.machine.policy?.version).toBe(1);
  expect(heldBy(second)).toEqual(digests(long));
});

const large = testFile("large", 12 * fileLimits.partBytes - 7);
const isPart = (next: PendingEvent): boolean => next.type === "reply" && next.reply.type === "file-part";

/** Lets so many parts arrive and be written, and returns the replies that are under way behind them. */
function passParts(harness: Harness, count: number): PendingEvent[] {
  for (let part = 0; part < count; part++) harness.until(isPart).perform();
  const others = (): PendingEvent | undefined => harness.pending.find((next) => !isPart(next));
  for (let next = others(); next !== undefined; next = others()) harness.perform(next);
  return harness.pending.splice(0);
}

function breakLink(harness: Harness, one: HarnessBolt, other: HarnessBolt, lost: readonly PendingEvent[]): void {
  harness.setLink(one, other, false);
  for (const next of lost)
    if (next.type === "reply") next.call.end({ ok: false, why: "unreachable", perhapsDone: true });
}

const fetchedBy = (bolt: HarnessBolt): number => bolt.machine.image().rooms.policy.files.fetchedBytes;
const lackOf = (bolt: HarnessBolt): object | undefined => {
  const answer = bolt.execute({ type: "config-history" });
  return answer.type === "policy-history" ? answer.versions.at(-1)?.lacks : undefined;
};

test.each([
  ["150 small files", Array.from({ length: 150 }, (_, at) => testFile(`small${at}`, 900))],
  ["a file of 100 parts", [testFile("huge", 100 * fileLimits.partBytes)]],
])("FI-11 a few round trips bring %s, in whatever order the replies come", (_, files) => {
  const { harness, first, second } = settled(2);
  first.ask(requestOf(first, files));
  let roundTrips = 0;
  for (let replies = passParts(harness, 1); replies.length > 0; replies = passParts(harness, 0), roundTrips++)
    for (const reply of replies.reverse()) reply.perform();
  expect(heldBy(second)).toEqual(digests(...files));
  expect(roundTrips).toBeLessThan(7);
});

test("FI-11 a disk that is slower than the line holds the fetch back", () => {
  const { harness, first, second } = settled(2);
  const files = Array.from({ length: 2 * unwrittenPartsMax }, (_, at) => testFile(`small${at}`, 9));
  first.ask(requestOf(first, files));
  harness.until(isPart).perform();
  const others = () => harness.pending.find((next) => next.type !== "sync" || next.bolt !== second);
  for (let next = others(); next !== undefined; next = others()) harness.perform(next);
  expect(fetchedBy(second)).toBe(9 * unwrittenPartsMax);
  harness.settle();
  expect(heldBy(second)).toEqual(digests(...files));
});

test("FI-11 after a break the version waits, and the fetch goes on from the disk once the link is back", () => {
  const { harness, first, second } = settled(2);
  first.ask(requestOf(first, [large]));
  breakLink(harness, first, second, passParts(harness, 4));
  harness.run(25_000);
  expect(second.machine.policy).toBeNull();
  expect(lackOf(second)).toMatchObject({
    why: null,
    heldBytes: 4 * fileLimits.partBytes,
    totalBytes: large.source.size,
  });
  harness.link();
  harness.settle();
  expect(second.machine.policy?.version).toBe(1);
  expect(fetchedBy(second)).toBe(large.source.size);
});

test("FI-11 a long break makes a file unavailable and keeps its parts; agents wait again when more come", () => {
  const { harness, first, second } = settled(2);
  checkIn(second, "web1");
  first.ask(requestOf(first, [large, short]));
  breakLink(harness, first, second, passParts(harness, 4));
  harness.run(31_000);
  expect(second.machine.policy?.version).toBe(1);
  expect(ask(second, "web1", large)).toMatchObject(refused("SOURCE_UNAVAILABLE"));
  harness.link();
  const replies = passParts(harness, 1);
  for (const file of [large, short])
    expect(ask(second, "web1", file)).toMatchObject({ type: "wait", fetchedBytes: 5 * fileLimits.partBytes });
  harness.pending.push(...replies);
  harness.settle();
  expect(heldBy(second)).toEqual(digests(large, short));
  expect(fetchedBy(second)).toBe(large.source.size + short.source.size);
});

/** Restarts the second bolt in the middle of its fetch. No link is up afterwards. */
function restartInFetch(count: number): ReturnType<typeof settled> {
  const bolts = settled(count);
  const { harness, first, second } = bolts;
  for (const bolt of harness.bolts.values()) if (bolt !== first && bolt !== second) bolt.crash();
  first.ask(requestOf(first, [large]));
  passParts(harness, 4);
  second.crash();
  second.boot();
  return bolts;
}

test("FI-11 a bolt that is restarted in a fetch waits for its links, also if the first has no copy", () => {
  const { harness, first, second, last } = restartInFetch(3);
  last.boot();
  harness.run(5_000);
  harness.setLink(second, last, true);
  harness.run(5_000);
  expect(second.machine.policy).toBeNull();
  expect(lackOf(second)).toMatchObject({ why: null });
  harness.setLink(first, second, true);
  harness.settle();
  expect(second.machine.policy?.version).toBe(1);
  expect(heldBy(second)).toEqual(digests(large));
});

test.each(["is away", "has no copy"])("FI-11 a restarted bolt serves without a file if its peer %s", (how) => {
  const { harness, first, second } = restartInFetch(2);
  first.disk.files.held.clear();
  expect(second.machine.policy).toBeNull();
  if (how === "is away") harness.run(33_000);
  else harness.link();
  harness.settle();
  expect(second.machine.policy?.version).toBe(1);
  expect(lackOf(second)).toMatchObject({ why: "no bolt that it reaches has a sound copy" });
});

test("FI-11 a restart serves the version that was served before it, with or without its files", () => {
  const { harness, first, second } = settled(2);
  publish(first, short);
  harness.run(1_000);
  first.ask(requestOf(first, [large]));
  passParts(harness, 4);
  for (const version of [1, 2]) {
    second.crash();
    second.boot();
    harness.settle();
    expect(second.machine.policy?.version).toBe(version);
    harness.run(33_000);
  }
});

test.each(["BUSY", "STANDBY_AWAITED"] as const)("FI-11 a bolt that answers %s is waited for", (code) => {
  const { harness, first, second } = settled(2);
  first.ask(requestOf(first, [large]));
  const reply = { type: "refused", refusal: { code, message: "Not now." }, row: null } as const;
  for (const next of passParts(harness, 4)) if (next.type === "reply") next.call.end({ ok: true, reply });
  harness.settle();
  expect(second.machine.policy).toBeNull();
  expect(lackOf(second)).toMatchObject({ why: null });
  harness.run(3_000);
  expect(heldBy(second)).toEqual(digests(large));
});

test("FI-11 a file of which no part has come is asked for as soon as a link is up", () => {
  const { harness, second } = restartInFetch(2);
  harness.run(60_000);
  harness.link();
  harness.settle();
  expect(heldBy(second)).toEqual(digests(large));
});

test("FI-11 a request that fails on a new link is soon repeated, however long the link was down", () => {
  const { harness, first, second } = settled(2);
  first.ask(requestOf(first, [large]));
  breakLink(harness, first, second, passParts(harness, 4));
  harness.run(60_000);
  harness.cut(second, first);
  harness.link();
  harness.run(100);
  harness.cuts.clear();
  harness.run(4_000);
  expect(heldBy(second)).toEqual(digests(large));
});

test("FI-11 the files of a rollout's base go before those of a version that is only kept", () => {
  const { harness, first, second } = settled(2);
  checkIn(first, "web1");
  second.crash();
  publish(first, long);
  first.execute({ ...requestOf(first, [large]), staging: "staged" } as AdminRequest);
  first.execute({ ...requestOf(first, [short]), staging: "staged" } as AdminRequest);
  second.boot();
  harness.link();
  harness.gossip();
  while (!heldBy(second).includes(long.source.digest)) harness.until(() => true).perform();
  expect(heldBy(second)).toEqual(digests(long, short));
  harness.settle();
  expect(heldBy(second)).toEqual(digests(long, short, large));
});

test.each([
  ["sound", large.bytes, 0],
  ["wrong", new Uint8Array(large.source.size), large.source.size],
])("FI-11 another bolt completes a file whose first parts are %s", (_, bytes, wasted) => {
  const { harness, first, second, last } = settled(3);
  last.crash();
  publish(first, large);
  harness.run(1_000);
  first.disk.files.held.set(large.source.digest, bytes);
  last.boot();
  harness.link();
  harness.gossip();
  breakLink(harness, first, last, passParts(harness, 4));
  harness.settle();
  expect(heldBy(last)).toEqual(heldBy(second));
  expect(fetchedBy(last)).toBe(large.source.size + wasted);
});

test("FI-11 a file of an earlier version yields to that of the newest, and then goes on", () => {
  const { harness, first, second } = settled(2);
  first.ask(requestOf(first, [large]));
  const replies = passParts(harness, 1);
  publish(first, short);
  harness.run(1_000);
  harness.pending.push(...replies);
  while (second.machine.policy === null) harness.pending.shift()?.perform();
  expect(heldBy(second)).toEqual(digests(short));
  harness.settle();
  expect(fetchedBy(second)).toBe(large.source.size + short.source.size);
});

test.each(["first", "second"] as const)("FI-11 a rollback at the %s bolt does not wait for a file", (name) => {
  const bolts = settled(2);
  const { harness, first, second } = bolts;
  publish(first, short);
  harness.run(1_000);
  first.ask(requestOf(first, [large]));
  passParts(harness, 1);
  expect(rollBack(bolts[name], "1")).toMatchObject({ version: 3, isNew: true });
  harness.run(1_000);
  expect([first, second].map(({ machine }) => machine.policy?.version)).toEqual([3, 3]);
  expect(heldBy(second)).toEqual(digests(short));
});

test("FI-11 a rollback does not wait for the file of a version that has followed it", () => {
  const { harness, first, second } = settled(2);
  publish(first, short);
  harness.run(1_000);
  second.crash();
  publish(first);
  publish(first, empty);
  rollBack(first, "2");
  publish(first, large);
  second.boot();
  harness.link();
  harness.gossip();
  passParts(harness, 1);
  expect(second.machine.policy?.version).toBe(4);
});

test("PO-9 wrong bytes are not taken: the version is served without that file, which comes later", () => {
  const { harness, first, second, last } = settled(3);
  first.disk.files.held.set(long.source.digest, new Uint8Array(long.source.size));
  publish(first, long, short);
  harness.run(1_000);
  expect(second.machine.policy?.version).toBe(1);
  expect(heldBy(second)).toEqual(digests(short));
  const lacks = { files: 1, first: "files/long", why: "no bolt that it reaches has a sound copy" };
  expect(second.execute({ type: "config-history" })).toMatchObject({ versions: [{ isHeld: false, lacks }] });
  checkIn(second, "web1");
  expect(ask(second, "web1", long)).toMatchObject(refused("SOURCE_UNAVAILABLE"));
  expect(publish(last, long, short)).toMatchObject({ isNew: false });
  harness.run(10_000);
  expect(heldBy(second)).toEqual(digests(long, short));
});

test("after publishes, crashes and cut links at any moment, all bolts serve one version with its files", async () => {
  const step = fc.record({
    what: fc.constantFrom("publish", "publish", "crash", "cut", "link"),
    on: fc.constantFrom("b0", "b1", "b2"),
    files: fc.subarray([long, short, empty]),
    ms: fc.nat({ max: 30 }),
  });
  const converges = fc.property(fc.array(step, { minLength: 6, maxLength: 14 }), (steps) => {
    const { harness, first } = settled(3);
    const bolts = [...harness.bolts.values()];
    harness.wayUs = 1_000;
    for (const { what, on, files, ms } of steps) {
      const bolt = harness.byName(on);
      if (what === "publish") bolt.ask(requestOf(bolt, files));
      if (what === "crash") bolt.restart();
      if (what === "cut" && bolt !== first) harness.setLink(first, bolt, false);
      if (what === "link") harness.link();
      harness.run(ms);
    }
    harness.link();
    harness.run(30_000);
    for (const bolt of bolts) {
      expect(bolt.machine.policy?.row).toEqual(first.machine.policy?.row);
      expect(heldBy(bolt)).toEqual(heldBy(first));
      expect(JSON.stringify(bolt.execute({ type: "config-history" }))).not.toContain('"isHeld":false');
    }
  });
  await fc.assert(converges, { numRuns: 20 });
});

test("a file goes from every bolt with the last kept version that names it", () => {
  const { harness, first, second } = settled(2);
  const files = Array.from({ length: keptPolicies + 1 }, (_, at) => testFile(`v${at}`, 8));
  for (const file of files) {
    publish(first, file, short);
    harness.run(1_000);
  }
  second.restart();
  harness.settle();
  for (const bolt of [first, second]) expect(heldBy(bolt)).toEqual(digests(...files.slice(1), short));
});

test("the oldest versions give way at 256 MiB, and the publish says which", () => {
  const { first, second } = settled(2);
  second.crash();
  // The core goes by the sizes that a policy tells.
  const half = (name: string): TestFile[] =>
    Array.from({ length: 8 }, (_, at) => {
      const { source, bytes } = testFile(`${name}${at}`, 8);
      return { source: { ...source, size: fileLimits.bytes }, bytes };
    });
  publish(first, ...half("a"));
  expect(publish(first, ...half("b"))).not.toHaveProperty("displaced");
  expect(first.execute(requestOf(first, [short], true))).toMatchObject({ displaced: [1] });
  expect(publish(first, short)).toMatchObject({ displaced: [1] });
  expect(heldBy(first)).toEqual(digests(...half("b"), short));
  expect(rollBack(first, "1")).toMatchObject(refused("VERSION_GONE"));
  expect(rollBack(first, "2")).toMatchObject({ version: 4 });
});

test("FI-6 any bolt gives an envoy the files of its own catalog, and nobody else any", () => {
  const { harness, first, second } = settled(2);
  publish(first, long);
  publish(first, short);
  for (const name of ["web1", "db1"]) checkIn(first, name);
  harness.run(45_000);
  for (const bolt of [first, second]) {
    expect(ask(bolt, "web1", short)).toEqual({ type: "file-part", bytes: short.bytes });
    const others = [ask(bolt, "web1", long), ask(bolt, "db1", short), ask(bolt, "db1", short, "web1")];
    for (const reply of [...others, ask(bolt, "web2", short)]) expect(reply).toMatchObject(refused("SOURCE_REFUSED"));
  }
  const request = { type: "file-part", digest: short.source.digest, from: 0 } as const;
  expect(first.askAsPeer({ type: "bolt", bolt: keyOf("stranger") }, request).type).toBe("refused");
  first.execute({ type: "take-out", envoy: hostOf("web1"), kind: "remove", dryRun: false });
  harness.run(45_000);
  for (const bolt of [first, second]) expect(ask(bolt, "web1", short)).toMatchObject(refused("SOURCE_REFUSED"));
});

test("FI-7 while the disk is busy with parts, more are put off and a check-in is answered at once", () => {
  const { first } = settled(2);
  publish(first, short);
  checkIn(first, "web1");
  const replies: string[] = [];
  const send = (request: AgentRequest): void =>
    first.sendAsAgent(envoyOf("web1"), request, ({ type }) => replies.push(type));
  for (let count = 0; count <= readsMax; count++) send(partOf("web1", short));
  send(checkInOf(first, "web1"));
  expect(replies).toEqual(["wait", "same"]);
});

test("a file that the disk has lost is fetched anew while the agent waits", () => {
  const { harness, first } = settled(2);
  publish(first, short);
  checkIn(first, "web1");
  harness.run(1_000);
  first.disk.files.held.clear();
  expect(ask(first, "web1", short).type).toBe("wait");
  expect(ask(first, "web1", short).type).toBe("file-part");
});
