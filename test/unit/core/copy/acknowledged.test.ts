/** What a primary has acknowledged counts at its standby, also when gossip never brought it. */
import { expect, test } from "vitest";
import { StoredCopies } from "../../../../src/adapters/store/stored-copies.ts";
import { positionAfter, positionWrite } from "../../../../src/core/copy/history.ts";
import type { AgentReply, AgentRequest } from "../../../../src/core/fleet-model/agent.ts";
import { encodePolicy } from "../../../../src/core/policy/codec.ts";
import type { AdminRequest } from "../../../../src/core/protocol/admin.ts";
import { noPeers } from "../../../../src/core/protocol/pair.ts";
import { a } from "../../../support/apply-catalog.ts";
import { hostOf } from "../../../support/harness-agents.ts";
import type { HarnessBolt } from "../../../support/harness-bolt.ts";
import { codeOf } from "../../../support/harness-membership.ts";
import { Harness } from "../../../support/harness.ts";
import { testFile } from "../../../support/file-sources.ts";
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
  pair.harness.run(300);
  expect(told.answer).toMatchObject({ type: "published", version: 1 });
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
  expect(JSON.stringify(standby.askAsAgent(envoyOf("a-other"), enroll("a-other")))).toContain("uses are spent");
});
