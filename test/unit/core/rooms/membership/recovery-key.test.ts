/** Replacing the recovery key of a running spanner. */
import { expect, test } from "vitest";
import type { RowId } from "../../../../../src/core/kernel/id.ts";
import type { AdminRequest } from "../../../../../src/core/protocol/admin.ts";
import type { PeerReply } from "../../../../../src/core/protocol/peer.ts";
import { signJoin } from "../../../../../src/core/wire/join.ts";
import type { BenchBolt } from "../../../../support/bench-bolt.ts";
import { Bench } from "../../../../support/bench.ts";
import { keyOf, signerOf } from "../../../../support/toy-signatures.ts";

function outcome(bolt: BenchBolt, request: AdminRequest): string {
  const answer = bolt.execute(request);
  return answer.type === "refused" ? answer.refusal.code : answer.type;
}

function replace({ script }: Bench, bolt: BenchBolt, key = "second"): string {
  const keys = { genesis: script.genesis, by: bolt.id, former: script.recoveryKey, key: keyOf(key) };
  return outcome(bolt, { type: "recovery-replace", ...keys, cut: [], consent: null, dryRun: false });
}

test("the oldest bolt replaces a lost key, which can then only remove that bolt as of before", () => {
  const bench = new Bench("a", "b");
  const a = bench.bolt("a");
  const b = bench.bolt("b");
  bench.link();
  const tries = [replace(bench, b), replace(bench, a, "b"), replace(bench, a), replace(bench, a, "third")];
  expect(tries).toEqual(["NOT_THE_OLDEST", "KEY_REJECTED", "recovery-replaced", "KEY_REJECTED"]);
  bench.gossip();
  expect(b.notes.map(({ what }) => what)).toContain("recovery-replaced");
  const draft = (key: string, bolt: string, cut: RowId[] | null = null): string =>
    outcome(b, { type: "remove", bolt, cut, recovery: { publicKey: keyOf(key), seed: null }, dryRun: false });
  expect([draft("recovery", "a"), draft("recovery", "b")]).toEqual(["KEY_REJECTED", "KEY_REJECTED"]);
  expect(draft("second", "a")).toBe("removal-draft");
  expect(outcome(b, { type: "remove-signed", row: bench.script.recover("a"), dryRun: false })).toBe("removed");
  expect(b.execute({ type: "recovery-show" })).toMatchObject({ key: keyOf("recovery"), oldest: { name: "b" } });
});

test("KE-13 not beside a member that is silent or older, and no older server joins afterwards", () => {
  const bench = new Bench("a", "b");
  const a = bench.bolt("a");
  const claim = { genesis: bench.script.genesis, mint: bench.script.genesis, tokenKey: keyOf("t"), key: keyOf("c") };
  const details = { name: "c", patterns: [], addresses: { grpc: [], api: [] } };
  const proof = signJoin({ ...claim, ...details }, signerOf(claim.key), signerOf(claim.tokenKey));
  const join = (told = {}): PeerReply =>
    a.askAsPeer({ type: "anonymous", source: "c" }, { type: "join", proof, page: 0, ...told });
  const tooOld = { refusal: { code: "BOLT_TOO_OLD" } };
  expect(join()).not.toMatchObject(tooOld);
  expect(replace(bench, a)).toBe("NO_ANSWER");
  a.linked(keyOf("b"), true);
  const outcomes = [1, 3, 4].map((level) => {
    const view = { ...a.status(), level };
    bench.responders.set(keyOf("b"), ({ end }) => end({ ok: true, reply: { type: "peer-view", view } }));
    return replace(bench, a);
  });
  expect(outcomes).toEqual(["BOLTS_BEHIND", "BOLTS_BEHIND", "recovery-replaced"]);
  expect(join()).toMatchObject(tooOld);
  expect(join({ level: 4 })).not.toMatchObject(tooOld);
});
