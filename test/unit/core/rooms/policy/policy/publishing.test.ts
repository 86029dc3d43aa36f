/** The policy of a bolt: what it serves, fetches, keeps and refuses. */
import { expect, test } from "vitest";
import type { AdminAnswer } from "../../../../../../src/core/protocol/admin.ts";
import { required } from "../../../../../../src/core/kernel/assert.ts";
import { encodePolicy } from "../../../../../../src/core/policy/codec.ts";
import { policyDigest } from "../../../../../../src/core/policy/live.ts";
import { publishingLimits } from "../../../../../../src/core/rooms/policy/policy/state.ts";
import type { SignedRow } from "../../../../../../src/core/roster/row.ts";
import type { PeerReply, PeerRequest } from "../../../../../../src/core/protocol/peer.ts";
import type { BoltConfig } from "../../../../../../src/core/rooms/context.ts";
import type { HarnessBolt, HarnessCall } from "../../../../../support/harness-bolt.ts";
import { Harness } from "../../../../../support/harness.ts";
import { keyOf } from "../../../../../support/toy-signatures.ts";

type PageRequest = Extract<PeerRequest, { type: "policy-page" }>;
interface Stage {
  readonly harness: Harness;
  readonly bolt: HarnessBolt;
  /** Questions for pages that nobody has answered, the oldest first. */
  readonly asked: HarnessCall[];
}

const first = somePolicy("first");
const second = somePolicy("second");
const third = somePolicy("third");

const variables = [["a", "x".repeat(4_096)]] as const;
const service = { kind: "service", name: "{{a}}x", running: true, enabled: null, dependsOn: [], notify: [] } as const;
/** Longer than what may be served, once its variable is filled in. */
const beyond = encodePolicy({ lines: [], crates: [{ name: "a", variables, resources: [service] }], sources: [] });

/** A policy that says this, and is so many bytes longer. */
function somePolicy(says: string, lengthBytes = 0): Uint8Array {
  const text = says + "x".repeat(lengthBytes);
  return encodePolicy({ lines: [], crates: [], sources: [{ path: "envoys.vgo", text }] });
}

function page(bytes: Uint8Array | null, length = bytes?.length ?? 0): PeerReply {
  return { type: "policy-page", bytes, length };
}

/** Bolt b of a spanner that a founded and that has c as well; a test answers for those. */
function boltB(config: Partial<BoltConfig> = {}, isMember = true): Stage {
  const harness = new Harness("a", "b", "c");
  const asked: HarnessCall[] = [];
  for (const other of [keyOf("a"), keyOf("c")]) {
    harness.responders.set(other, (call) => void (call.request.type === "policy-page" && asked.push(call)));
  }
  const bolt = harness.bolt("b", config, isMember ? harness.script.rows : []);
  link(bolt, "a", "c");
  return { harness, bolt, asked };
}

function link(bolt: HarnessBolt, ...others: readonly string[]): void {
  for (const other of others) bolt.linked(keyOf(other), true);
}

/** A POLICY row of another bolt becomes known. */
function hear({ harness, bolt }: Stage, author: string, bytes: Uint8Array, version = 1): SignedRow {
  const row = harness.script.write(author, { kind: "policy", version, tree: policyDigest(bytes), comment: "" });
  bolt.receiveRows([row]);
  harness.settle();
  return row;
}

/** The oldest question for a page is answered, or ends without an answer; once it is asked. */
function answer({ harness, asked }: Stage, reply: PeerReply | null): PageRequest & { readonly to: unknown } {
  for (let waitedS = 0; asked.length === 0 && waitedS < 120; waitedS++) harness.run(1_000);
  const call = required(asked.shift(), "nobody is asked for a page");
  call.end(reply === null ? { ok: false, why: "late", perhapsDone: true } : { ok: true, reply });
  harness.settle();
  return { ...(call.request as PageRequest), to: call.to };
}

/** Another bolt publishes this, and is asked for it. */
function take(stage: Stage, author: string, bytes: Uint8Array, version = 1): SignedRow {
  const row = hear(stage, author, bytes, version);
  answer(stage, page(bytes));
  return row;
}

const heldBy = ({ disk }: HarnessBolt): string[] => disk.saved().policies.map(({ digest }) => digest);
const publish = (bolt: HarnessBolt, policy: Uint8Array, dryRun = false): AdminAnswer =>
  bolt.execute({ type: "config-publish", policy, comment: "motd", dryRun });

test("PO-7 the last row is served once its bytes are here, and until then the one before it", () => {
  const stage = boltB();
  const { machine } = stage.bolt;
  const row = hear(stage, "a", first);
  expect(machine.policy).toBeNull();
  answer(stage, page(first));
  expect(machine.policy).toMatchObject({ version: 1, row: row.message.id, digest: policyDigest(first) });
  hear(stage, "c", second, 2);
  expect(machine.policy?.version).toBe(1);
  expect(answer(stage, page(second)).to).toEqual({ bolt: keyOf("c") });
  expect(machine.policy?.version).toBe(2);
  hear(stage, "a", first, 3);
  expect(machine.policy).toMatchObject({ version: 3, digest: policyDigest(first) });
  expect(stage.asked).toEqual([]);
});

test("PO-8 only policies of accepted bolts are applied and fetched, and the last of them stays", () => {
  const stage = boltB({ policyAccept: ["a"] });
  const { bolt, asked } = stage;
  take(stage, "a", first);
  hear(stage, "c", second, 2);
  expect(asked).toEqual([]);
  expect(bolt.machine.policy?.version).toBe(1);
  expect(bolt.execute({ type: "config-history" })).toMatchObject({
    versions: [
      { isLive: true, isHeld: true },
      { isLive: false, isHeld: false },
    ],
  });
  publish(bolt, third);
  asked.length = 0;
  expect(bolt.machine.policy?.version).toBe(3);
  bolt.config = { ...bolt.config, policyAccept: [keyOf("c").slice(0, 20), "nobody"] };
  bolt.restart();
  link(bolt, "a", "c");
  hear(stage, "c", first, 4);
  expect({ version: bolt.machine.policy?.version, asked }).toEqual({ version: 3, asked: [] });
});

test("PO-9 bytes come in pages, and wrong ones cost only the bolt that sent them its turn", () => {
  const stage = boltB();
  const long = somePolicy("long", 150_000);
  hear(stage, "a", long);
  const begun = answer(stage, page(long.slice(0, publishingLimits.pageBytes), long.length));
  expect(begun).toMatchObject({ to: { bolt: keyOf("a") }, from: 0 });
  const forged = long.with(publishingLimits.pageBytes + 7, 255);
  for (const from of [1, 2].map((count) => count * publishingLimits.pageBytes))
    answer(stage, page(forged.slice(from, from + publishingLimits.pageBytes), long.length));
  const anew = answer(stage, page(long.slice(0, 100_000), long.length));
  expect(anew).toMatchObject({ to: { bolt: keyOf("c") }, from: 0 });
  expect(answer(stage, null).from).toBe(100_000);
  expect(stage.asked).toEqual([]);
  // What came before the break may be the wrong part, so the bolt that goes on from there gets a second turn.
  const turns = [page(new Uint8Array(0), 5), page(new Uint8Array(0), 5), page(null)].map((wrong) =>
    answer(stage, wrong),
  );
  expect(turns.map(({ from }) => from)).toEqual([100_000, 0, 0]);
  answer(stage, page(long));
  expect(stage.bolt.machine.policy?.digest).toBe(policyDigest(long));
  expect(heldBy(stage.bolt)).toEqual([policyDigest(long)]);
});

test("TR-111 several pages are asked for at once, may come in any order, and are not fetched again after a break", () => {
  const stage = boltB();
  const long = somePolicy("long", 40_000);
  const given: number[] = [];
  const give = (): void => {
    const { from } = required(stage.asked[0], "nobody is asked for a page").request as PageRequest;
    given.push(answer(stage, page(long.slice(from, from + 1_000), long.length)).from);
  };
  hear(stage, "a", long);
  for (let count = 0; count < 10; count++) give();
  expect(stage.asked.length).toBeGreaterThan(10);
  for (const call of stage.asked.splice(0)) call.end({ ok: false, why: "unreachable", perhapsDone: true });
  stage.harness.settle();
  expect(stage.asked).toMatchObject([{ to: { bolt: keyOf("c") }, request: { from: 10_000 } }]);
  while (stage.asked.length > 0) {
    stage.asked.reverse();
    give();
  }
  expect(stage.bolt.machine.policy?.digest).toBe(policyDigest(long));
  expect(given).toHaveLength(Math.ceil(long.length / 1_000));
});

test("nobody is linked: asked again after a pause, and at once when a row comes", () => {
  const stage = boltB();
  const { bolt, asked } = stage;
  for (const other of ["a", "c"]) bolt.linked(keyOf(other), false);
  hear(stage, "a", first);
  expect(asked).toEqual([]);
  link(bolt, "c");
  hear(stage, "a", second, 2);
  expect(asked).toMatchObject([{ to: { bolt: keyOf("c") }, request: { tree: policyDigest(second) } }]);
  answer(stage, page(second));
  expect(answer(stage, page(first)).tree).toBe(policyDigest(first));
  expect(bolt.machine.policy?.version).toBe(2);
});

test("PO-6 T42 what must not be served is stored for others, and the one before it stays", () => {
  const stage = boltB();
  const { bolt } = stage;
  take(stage, "a", first);
  const evil = encodePolicy({ lines: [], crates: [], sources: [{ path: "../../etc/cron.d/x", text: "" }] });
  for (const bad of [evil, beyond, Uint8Array.of(1, 2, 3)]) {
    take(stage, "c", bad, 2);
    expect(bolt.machine.policy?.version).toBe(1);
    expect(heldBy(bolt)).toContain(policyDigest(bad));
  }
  expect(bolt.execute({ type: "config-history" })).toMatchObject({
    versions: [
      { isLive: true, refusedFor: null },
      { isLive: false, refusedFor: "../../etc/cron.d/x is no path of a policy" },
      ...[2, 3].map(() => ({ isLive: false, refusedFor: expect.any(String) as unknown })),
    ],
  });
  expect(publish(bolt, evil, true)).toMatchObject({ type: "refused", refusal: { code: "POLICY_INVALID" } });
});

test("what a version changed is told against what was served before it, while both are held", () => {
  const stage = boltB();
  const { bolt } = stage;
  const withCrate = (name: string, running: boolean): Uint8Array => {
    const resources = [{ ...service, name: "ssh", running }];
    return encodePolicy({ lines: [], crates: [{ name, variables: [], resources }], sources: [] });
  };
  const versions = [withCrate("a", true), beyond, withCrate("a", false), withCrate("b", false)];
  for (const [at, bytes] of versions.entries()) take(stage, "a", bytes, at + 1);
  const diff = (version: string): AdminAnswer => bolt.execute({ type: "config-diff", version });
  const crate = { of: "crate", name: "a" };
  const resource = { of: "resource", name: "a: service ssh" };
  const told = (what: string): object[] => [crate, resource].map((one) => ({ what, ...one }));
  expect(diff("1")).toMatchObject({ version: { version: 1 }, before: null, changes: told("added"), more: 0 });
  expect(diff("3")).toMatchObject({ version: { authorName: "a" }, before: 1, changes: told("changed") });
  const others = ["b", "b: service ssh"].map((name) => expect.objectContaining({ what: "added", name }) as unknown);
  expect(diff("4")).toMatchObject({ before: 3, changes: [...others, ...told("removed")] });
  expect(diff("9")).toMatchObject({ refusal: { code: "VERSION_UNKNOWN" } });
  for (let at = 5; at < 26; at++) take(stage, "a", somePolicy(String(at)), at);
  expect(diff("4")).toMatchObject({ refusal: { code: "VERSION_GONE" } });
  expect(diff("6")).toMatchObject({ refusal: { code: "VERSION_GONE" } });
  expect(diff("25")).toMatchObject({ before: 24, changes: [] });
});

test("everything is new in the first version of a spanner whose founder had published others before", () => {
  const stage = boltB();
  const resources = [{ ...service, name: "ssh" }];
  take(stage, "a", encodePolicy({ lines: [], crates: [{ name: "a", variables: [], resources }], sources: [] }), 3);
  const told = stage.bolt.execute({ type: "config-diff", version: "3" });
  expect(told).toMatchObject({ type: "policy-changes", before: null, changes: [{ what: "added" }, { what: "added" }] });
  take(stage, "a", second, 4);
  expect(stage.bolt.execute({ type: "config-diff", version: "4" })).toMatchObject({ before: 3 });
  expect(stage.bolt.execute({ type: "config-diff", version: "3" })).toMatchObject({ before: null });
});

test("PO-17 a start names the live version that is beyond what it may serve, why, and what is served instead", () => {
  const stage = boltB();
  const { bolt } = stage;
  for (const [at, bytes] of [first, beyond].entries()) take(stage, "a", bytes, at + 1);
  bolt.notes.length = 0;
  bolt.restart();
  stage.harness.settle();
  const note = bolt.notes.find(({ what }) => what === "policy-refused");
  expect(note?.detail).toMatch(/^version 2: a text .* 4096; version 1 is served until it is mended in stacks/u);
});

test("a start serves the newest policy it holds, and fetches the newer one", () => {
  const stage = boltB();
  const { bolt } = stage;
  take(stage, "a", first);
  const row = take(stage, "a", second, 2);
  hear(stage, "a", third, 3);
  bolt.restart();
  expect(bolt.machine.policy?.image()).toMatchObject({ version: 2, row: row.message.id, bytes: second });
  link(bolt, "a");
  // What was asked in its life before is nobody's any more.
  stage.asked.length = 0;
  expect(answer(stage, page(third)).tree).toBe(policyDigest(third));
  expect(bolt.machine.policy?.version).toBe(3);
});

test("the last 20 can be published again, older ones are dropped", () => {
  const stage = boltB();
  const { bolt } = stage;
  const all = Array.from({ length: 23 }, (_, at) => somePolicy(`policy ${at}`));
  for (const [at, bytes] of all.entries()) take(stage, "a", bytes, at + 1);
  expect(heldBy(bolt).sort()).toEqual(all.slice(3).map(policyDigest).sort());
  const back = (version: string): unknown =>
    bolt.execute({ type: "config-rollback", version, comment: "", dryRun: true });
  expect(back("4")).toMatchObject({ type: "published", version: 24, tree: policyDigest(required(all[3], "made")) });
  expect(back("3")).toMatchObject({ refusal: { code: "VERSION_GONE" } });
  expect(back("23")).toMatchObject({ refusal: { code: "VERSION_IS_LIVE" } });
  expect(back("99")).toMatchObject({ refusal: { code: "VERSION_UNKNOWN" } });
  take(stage, "c", first, 23);
  expect(back("23")).toMatchObject({ refusal: { code: "VERSION_AMBIGUOUS" } });
});

test("PO-10 an order goes to the writer of rows with its bytes, and is answered by what became of it", () => {
  const { harness, bolt } = boltB();
  const told = bolt.ask({ type: "config-publish", policy: first, comment: "motd", dryRun: false });
  expect(told.answer).toBeNull();
  const dry = bolt.ask({ type: "config-publish", policy: first, comment: "motd", dryRun: true });
  expect(dry.answer).toMatchObject({ type: "published", version: 1, row: null, isNew: true, dryRun: true });
  harness.run(31_000);
  bolt.restart();
  const row = bolt.rows().at(-1)?.message;
  expect(row?.body).toMatchObject({ kind: "policy", version: 1, tree: policyDigest(first), comment: "motd" });
  expect(told.answer).toMatchObject({ type: "published", version: 1, row: row?.id, isNew: true });
  expect(heldBy(bolt)).toEqual([policyDigest(first)]);
  bolt.execute({ type: "leave", successor: null, dryRun: false });
  expect(publish(bolt, first)).toMatchObject({ refusal: { code: "NOT_A_MEMBER" } });
});

test("a live version that is not here yet is named, because what of it would go cannot be told", () => {
  const stage = boltB();
  hear(stage, "a", first);
  expect(publish(stage.bolt, second, true)).toMatchObject({ type: "published", unseen: 1 });
  answer(stage, page(first));
  expect(publish(stage.bolt, second, true)).toMatchObject({ type: "published", unseen: null });
});

test("a server alone publishes to itself, and keeps that history", () => {
  const stage = boltB({ mode: "standalone" }, false);
  const { bolt } = stage;
  expect(publish(bolt, first)).toMatchObject({ type: "published", version: 1, row: null, isNew: true });
  expect(bolt.machine.policy).toMatchObject({ version: 1, row: null });
  expect(publish(bolt, first)).toMatchObject({ version: 1, isNew: false });
  expect(publish(bolt, second)).toMatchObject({ version: 2 });
  bolt.crash();
  bolt.write([{ type: "reset" }, ...stage.harness.script.rows.map((row) => ({ type: "row", row }) as const)]);
  bolt.config = { ...bolt.config, mode: "spanner" };
  bolt.boot();
  expect(bolt.machine.policy?.image()).toMatchObject({ version: 2, row: null, bytes: second });
  link(bolt, "c");
  take(stage, "c", third, 3);
  expect(bolt.machine.policy).toMatchObject({ version: 3 });
});
