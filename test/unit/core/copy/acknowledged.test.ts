/** What a primary has acknowledged counts at its standby, also when gossip never brought it. */
import { expect, test } from "vitest";
import { StoredCopies } from "../../../../src/adapters/store/stored-copies.ts";
import { positionAfter, positionWrite } from "../../../../src/core/copy/history.ts";
import type { AgentReply, AgentRequest } from "../../../../src/core/fleet-model/agent.ts";
import { encodePolicy } from "../../../../src/core/policy/codec.ts";
import type { AdminAnswer, AdminRequest } from "../../../../src/core/protocol/admin.ts";
import { noPeers } from "../../../../src/core/protocol/pair.ts";
import type { PeerReply } from "../../../../src/core/protocol/peer.ts";
import { a } from "../../../support/apply-catalog.ts";
import { hostOf } from "../../../support/harness-agents.ts";
import type { HarnessBolt } from "../../../support/harness-bolt.ts";
import { codeOf } from "../../../support/harness-membership.ts";
import { Harness } from "../../../support/harness.ts";
import { testFile, type TestFile } from "../../../support/file-sources.ts";
import { envoyOf } from "../../../support/toy-signatures.ts";

const promote = { type: "promote", bolt: null, withoutCopy: false, dryRun: false } as const;
const createToken = { type: "token-create", pattern: "*", count: 1, ttlMs: 600_000, dryRun: false } as const;
const file = testFile("page", 200_000);

class HarnessPair {
  readonly harness = new Harness("a", "b");
  readonly primary = this.harness.bolt("a", { peers: { ...noPeers, standby: "b" } });
  readonly standby = this.harness.bolt("b", { peers: { ...noPeers, standbyOf: ["a"] } });

  constructor() {
    this.harness.settle();
    this.harness.link();
    this.harness.run(40_000);
    this.setSync(true);
  }

  setSync(isSynchronous: boolean): void {
    const sending = {
      standby: this.standby.id,
      isLinked: true,
      problem: null,
      isSynchronous,
      asynchronousSinceMs: null,
      position: 1,
      acknowledged: 1,
      behindSince: null,
      waitingWrites: 0,
      stalledSinceMs: null,
    };
    const status = { sending: { ...sending, state: "following" }, kept: [] } as const;
    this.primary.machine.step({ type: "copy", status }, this.harness.now);
  }

  /** Stops at the moment of the answer. */
  order(request: AdminRequest): string {
    const told = this.primary.ask(request);
    for (let steps = 0; told.answer === null && steps < 1_000; steps++) {
      if (this.harness.pending.length === 0) this.harness.run(100);
      else this.harness.pending.shift()?.perform();
    }
    return told.answer === null ? "no answer" : codeOf(told.answer);
  }

  /** The standby starts with a copy of all that the primary had synced. */
  losePrimary(): void {
    this.primary.crash(0);
    const copy = this.primary.disk.image().copy();
    copy.apply([positionWrite(positionAfter(null, new Uint8Array(0), "00".repeat(8), 1))]);
    const copies = new StoredCopies();
    copies.whole.set(this.primary.id, copy);
    const later = (perform: () => void): void =>
      void this.harness.pending.push({ type: "copy", bolt: this.standby, at: this.harness.soon(), perform });
    this.standby.morePorts = {
      copies: {
        perform: (bolt, operation, done) => later(() => done(copies.perform(bolt, operation))),
        contact: () => null,
        remember: () => undefined,
        restart: () => undefined,
      },
    };
    this.standby.restart();
    this.harness.run(4_000);
  }
}

function publishing(bolt: HarnessBolt, hasFile = true): AdminRequest {
  bolt.disk.files.stacks.set(file.source.path, file.bytes);
  const crates = [{ name: "web", variables: [], resources: [a("file", hasFile ? { source: file.source } : {})] }];
  const policy = encodePolicy({ lines: [{ match: "*", crates: ["web"], variables: [] }], crates, sources: [] });
  return { type: "config-publish", policy, comment: "", dryRun: false };
}

test("SB-38 a publish, a pin and a revocation that only the copy has count at the standby", () => {
  const pair = new HarnessPair();
  const { primary, standby } = pair;
  standby.crash();
  pair.order(publishing(primary, false));
  pair.order({ type: "pin", hostname: hostOf("pinned"), to: "b", dryRun: false });
  pair.order(createToken);
  const token = primary.machine.image().rooms.envoys.tokens[0]?.id ?? "";
  expect(pair.order({ type: "token-revoke", token, terms: null, dryRun: false })).toBe("token-revoked");
  pair.losePrimary();
  expect(standby.machine.policy?.version).toBe(1);
  expect(standby.roster.routing().route(hostOf("pinned"))?.owner.name).toBe("b");
  expect(standby.roster.profile(primary.id)?.message.revoked).toEqual([token]);
  expect(standby.execute(promote).type).toBe("promoted");
});

test("SB-39 a publish is answered when the standby holds its files", () => {
  const pair = new HarnessPair();
  expect(pair.order(publishing(pair.primary))).toBe("published");
  expect([...pair.standby.disk.files.held.keys()]).toEqual([file.source.digest]);
});

test("SB-39 a publish whose files do not arrive says so, also when repeated, until sync is none", () => {
  const pair = new HarnessPair();
  pair.harness.cut(pair.standby, pair.primary);
  const request = publishing(pair.primary);
  expect(pair.order(request)).toBe("STANDBY_AWAITED");
  expect(pair.order(request)).toBe("STANDBY_AWAITED");
  const told = pair.primary.ask(request);
  pair.harness.run(1_000);
  pair.setSync(false);
  pair.harness.run(31_000);
  expect(told.answer).toMatchObject({ type: "published", version: 1, unconfirmed: [{ name: "b" }] });
});

/** A policy with one resource for each of the files. */
function publishingAll(bolt: HarnessBolt, files: readonly TestFile[], text = ""): AdminRequest {
  for (const { source, bytes } of files) bolt.disk.files.stacks.set(source.path, bytes);
  const resources = files.map(({ source }, at) => ({ ...a("file", { source, path: `/srv/${at}` }), id: `web/${at}` }));
  const lines = [{ match: "*", crates: ["web"], variables: [["text", text] as const] }];
  const policy = encodePolicy({ lines, crates: [{ name: "web", variables: [], resources }], sources: [] });
  return { type: "config-publish", policy, comment: "", dryRun: false };
}

/** The answer to an order, and the simulated seconds until it. */
function timed(
  { harness, primary }: HarnessPair,
  request: AdminRequest,
  each?: () => void,
): [AdminAnswer | null, number] {
  const told = primary.ask(request);
  let tenths = 0;
  for (; told.answer === null && tenths < 6_000; tenths++) {
    harness.run(100);
    each?.();
  }
  return [told.answer, tenths / 10];
}

const smallFiles = (count: number): TestFile[] => Array.from({ length: count }, (_, at) => testFile(`${at}`, 2_000));

test("SB-39 a standby checks 1,500 unchanged files within 7 round trips", () => {
  const pair = new HarnessPair();
  const files = smallFiles(1_500);
  timed(pair, publishingAll(pair.primary, files));
  pair.harness.wayUs = 100_000;
  const [answer, seconds] = timed(pair, publishingAll(pair.primary, files, "changed"));
  expect(answer).toMatchObject({ type: "published", version: 2 });
  // This includes the work of both disks, where each operation takes half a round trip, and the wait for rivals.
  expect(Math.round(seconds / 0.2)).toBeLessThanOrEqual(7);
});

test("SB-39 a standby fetches what its disk has lost first", () => {
  const pair = new HarnessPair();
  const files = smallFiles(60);
  timed(pair, publishingAll(pair.primary, files));
  const { held } = pair.standby.disk.files;
  for (const { source } of files.slice(0, 40)) held.delete(source.digest);
  expect(pair.order(publishingAll(pair.primary, files, "changed"))).toBe("published");
  expect(held.size).toBe(60);
});

/** The primary gives one part of a file every five seconds, while `gives` says so. It does not see the requests. */
function trickle({ harness, primary, standby }: HarnessPair, large: TestFile, gives: () => boolean): () => void {
  const asked: (() => void)[] = [];
  harness.responders.set(primary.id, ({ request, end }) => {
    const answer = (reply: PeerReply): void => end({ ok: true, reply });
    if (request.type !== "file-part") return primary.serve({ type: "bolt", bolt: standby.id }, request, answer);
    asked.push(() => answer({ type: "file-part", bytes: large.bytes.slice(request.from, request.from + 61_440) }));
  });
  let tenths = 0;
  return () => (++tenths % 50 === 0 && gives() ? asked.shift()?.() : undefined);
}

test("SB-39 TR-111 a publish waits as long as the standby's fetch goes on, and no longer", () => {
  const large = testFile("large", 20 * 61_440);
  const going = new HarnessPair();
  const stalled = new HarnessPair();
  const [answer, seconds] = timed(
    going,
    publishingAll(going.primary, [large]),
    trickle(going, large, () => true),
  );
  expect([answer?.type, seconds >= 100]).toEqual(["published", true]);
  let parts = 10;
  const [refused] = timed(
    stalled,
    publishingAll(stalled.primary, [large]),
    trickle(stalled, large, () => parts-- > 0),
  );
  const message: unknown = expect.stringContaining("lacks a file");
  expect(refused).toMatchObject({ refusal: { code: "STANDBY_AWAITED", value: "files/large", message } });
});

test("SB-39 a standby that does not answer is not said to lack a file", () => {
  const pair = new HarnessPair();
  pair.harness.cut(pair.primary, pair.standby);
  const [answer] = timed(pair, publishing(pair.primary));
  const message: unknown = expect.stringContaining("it does not answer");
  expect(answer).toMatchObject({ refusal: { code: "STANDBY_AWAITED", message } });
});

test("SB-35 a token that is spent in the copy lets nobody in while a restarted standby opens that", () => {
  const pair = new HarnessPair();
  const { harness, primary, standby } = pair;
  const made = primary.execute(createToken);
  if (made.type !== "token-created" || made.token === null) throw new Error("no token");
  const { token } = made;
  const enroll = (name: string): AgentRequest => ({ type: "enroll", token, hostname: hostOf(name), again: false });
  primary.askAsAgent(envoyOf("a-web"), enroll("a-web"));
  pair.losePrimary();
  standby.execute(promote);
  standby.restart();
  const opening = harness.until(({ type }) => type === "copy");
  harness.run(2_000);
  const replies: AgentReply[] = [];
  standby.sendAsAgent(envoyOf("a-other"), enroll("a-other"), (reply) => replies.push(reply));
  opening.perform();
  harness.run(1_100);
  expect(replies).toMatchObject([{ type: "wait", refusal: { code: "BUSY" } }]);
  expect(JSON.stringify(standby.askAsAgent(envoyOf("a-other"), enroll("a-other")))).toContain("spent");
});
