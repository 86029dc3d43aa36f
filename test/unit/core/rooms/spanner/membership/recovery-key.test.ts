/** Replacing the recovery key of a running spanner. */
import { expect, test } from "vitest";
import type { RowId } from "../../../../../../src/core/kernel/id.ts";
import type { AdminRequest } from "../../../../../../src/core/protocol/admin.ts";
import type { HarnessBolt } from "../../../../../support/harness-bolt.ts";
import { Harness } from "../../../../../support/harness.ts";
import { keyOf } from "../../../../../support/toy-signatures.ts";

function outcome(bolt: HarnessBolt, request: AdminRequest): string {
  const answer = bolt.execute(request);
  return answer.type === "refused" ? answer.refusal.code : answer.type;
}

function replace({ script }: Harness, bolt: HarnessBolt, key = "second"): string {
  const keys = { genesis: script.genesis, by: bolt.id, former: script.recoveryKey, key: keyOf(key) };
  return outcome(bolt, { type: "recovery-replace", ...keys, cut: [], consent: null, dryRun: false });
}

test("the oldest bolt replaces a lost key, which can then only remove that bolt as of before", () => {
  const harness = new Harness("a", "b");
  const a = harness.bolt("a");
  const b = harness.bolt("b");
  harness.link();
  const tries = [replace(harness, b), replace(harness, a, "b"), replace(harness, a), replace(harness, a, "third")];
  expect(tries).toEqual(["NOT_THE_OLDEST", "KEY_REJECTED", "recovery-replaced", "KEY_REJECTED"]);
  harness.gossip();
  expect(b.notes.map(({ what }) => what)).toContain("recovery-replaced");
  const draft = (key: string, bolt: string, cut: RowId[] | null = null): string =>
    outcome(b, { type: "remove", bolt, cut, recovery: { publicKey: keyOf(key), seed: null }, dryRun: false });
  expect(draft("recovery", "a")).toBe("KEY_REJECTED");
  expect(draft("recovery", "b")).toBe("KEY_REJECTED");
  expect(draft("second", "a")).toBe("removal-draft");
  expect(outcome(b, { type: "remove-signed", row: harness.script.recover("a"), dryRun: false })).toBe("removed");
  expect(b.execute({ type: "recovery-show" })).toMatchObject({ key: keyOf("recovery"), oldest: { name: "b" } });
});

test("KE-13 not beside a member that is silent", () => {
  const harness = new Harness("a", "b");
  const a = harness.bolt("a");
  expect(replace(harness, a)).toBe("NO_ANSWER");
  a.linked(keyOf("b"), true);
  const view = { ...a.status(), level: 6 };
  harness.responders.set(keyOf("b"), ({ end }) => end({ ok: true, reply: { type: "peer-view", view } }));
  expect(replace(harness, a)).toBe("recovery-replaced");
});
