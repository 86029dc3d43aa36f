/** Reports of rollouts on the wire. */
import { expect, test } from "vitest";
import { signDraft } from "../../../../src/core/driver/drafts.ts";
import { Malformed } from "../../../../src/core/kernel/bytes.ts";
import { decodeReport, encodeReport, type Report } from "../../../../src/core/protocol/rollout-reports.ts";
import { madeUpId } from "../../../../src/core/rooms/policy/rollout-acts.ts";
import { shortKey } from "../../../../src/core/roster/rollout-rows.ts";
import { decodeFrame, encodeFrame } from "../../../../src/core/wire/frames.ts";
import { hostOf } from "../../../support/harness-agents.ts";
import { envoyOf, keyOf, signerOf, toySignatures } from "../../../support/toy-signatures.ts";
import { missingReasons } from "../../../../src/core/protocol/rollouts.ts";

const report: Report = {
  bolt: keyOf("west"),
  incarnation: 3,
  number: 4,
  of: madeUpId("row"),
  passed: 2,
  settled: 1,
  keeping: 9,
  waves: [{ given: 8, applied: 7, healthy: 6, failed: 5, silent: 4, off: 3, failingBefore: 2, troubled: 1 }],
  canaries: [{ at: 1, state: "baking" }],
  gone: [shortKey(keyOf("east"))],
  overdue: [hostOf("d")],
  asked: [envoyOf("a")],
  baking: [shortKey(envoyOf("b"))],
  judged: [shortKey(envoyOf("c"))],
};

test.each([
  { isFrozen: true },
  { ignoresOrder: true },
  { troubledKeys: [{ wave: 0, key: shortKey(envoyOf("e")) }] },
  { isFrozen: true, ignoresOrder: true, troubledKeys: [{ wave: 0, key: shortKey(envoyOf("e")) }] },
] as const)("a report keeps its optional parts: %j", (parts) => {
  expect(decodeReport(encodeReport({ ...report, ...parts }))).toEqual({ ...report, ...parts });
});

test("a report comes back from its bytes, and passes the wire only if the bolt that it names has signed it", () => {
  const payload = encodeReport(report);
  expect(decodeReport(payload)).toEqual(report);
  const isRead = ["west", "east"].map((name) => {
    const signed = signDraft({ type: "rollout-report", payload }, signerOf(keyOf(name)), toySignatures);
    const reports = signed.type === "rollout-report" ? [signed.report] : [];
    const request = { type: "rollout-reports", reports, wanted: [] } as const;
    return !(decodeFrame(encodeFrame({ type: "request", request }), toySignatures) instanceof Malformed);
  });
  expect(isRead).toEqual([true, false]);
});

test("the machines that a rollout has left out pass the wire with each reason", () => {
  const first = missingReasons.map((why) => ({ hostname: hostOf("a"), why }));
  for (const list of [null, { machines: 0, first: [] }, { machines: 20, first }]) {
    const frame = { type: "reply", reply: { type: "rollout-missing", list } } as const;
    expect(decodeFrame(encodeFrame(frame), toySignatures)).toEqual(frame);
  }
});
