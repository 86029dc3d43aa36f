/** The checksum at the end of messages on streams. */
import { expect, test } from "vitest";
import type { AgentReply, AgentRequest } from "../../../../src/core/fleet-model/agent.ts";
import { Malformed } from "../../../../src/core/kernel/bytes.ts";
import type { Hostname } from "../../../../src/core/pattern/hostname.ts";
import {
  decodeAgentReply,
  encodeAgentRequest,
  replySealer,
  sealAgentReply,
  sealAgentRequest,
} from "../../../../src/core/wire/agent-frames.ts";
import type { Frame } from "../../../../src/core/wire/frame.ts";
import { decodeFrame, encodeFrame, sealFrame } from "../../../../src/core/wire/frames.ts";
import { isDamaged, sealed } from "../../../../src/core/wire/seal.ts";
import { toySignatures } from "../../../support/toy-signatures.ts";

const frame: Frame = { type: "request", request: { type: "journal-head", head: { seq: 7, hash: "ab".repeat(32) } } };
const reply: AgentReply = { type: "wait", retryMs: 1_000, refusal: { code: "BUSY", message: "Not now." } };
const request: AgentRequest = {
  type: "dry-run",
  question: { type: "published", hostname: "web1.example.com" as Hostname, version: null },
};

function withEachBitFlipped(bytes: Uint8Array): Uint8Array[] {
  return Array.from({ length: 8 * bytes.length }, (_, bit) =>
    bytes.map((byte, at) => (at === bit >> 3 ? byte ^ (1 << (bit & 7)) : byte)),
  );
}

test.each([
  ["frame", frame, sealFrame(frame), decodeFrame],
  ["reply to an agent", reply, sealAgentReply(reply), decodeAgentReply],
] as const)("no flipped bit turns a sealed %s into another", (_, message, bytes, decode) => {
  expect(decode(bytes, toySignatures)).toEqual(message);
  const read = withEachBitFlipped(bytes).map((one) => decode(one, toySignatures));
  for (const one of read.filter((found) => !(found instanceof Malformed))) expect(one).toEqual(message);
});

test("the bytes of a reply are used again only for an equal one, and only while they are whole", () => {
  const same = { type: "same", nextMs: 9, spreadMs: 1, fallback: null, wantsRun: false, push: 0 } as const;
  const seal = replySealer();
  const kept = seal(same);
  expect(seal({ ...same })).toBe(kept);
  kept.fill(0, 0, 1);
  for (const one of [same, { ...same, hasStandby: true }, same, { ...same, push: 1 }, reply] as const)
    expect(seal(one)).toEqual(sealAgentReply(one));
});

test("every flipped bit in the request of an agent is found", () => {
  const bytes = sealAgentRequest(request);
  const flipped = withEachBitFlipped(bytes).slice(0, 8 * encodeAgentRequest(request).length);
  expect(isDamaged(bytes)).toBe(false);
  expect(flipped.every(isDamaged)).toBe(true);
});

test("a message without a seal is read, and one at its limit gets none", () => {
  const bytes = encodeFrame(frame);
  expect(decodeFrame(bytes, toySignatures)).toEqual(frame);
  expect(sealed(bytes, bytes.length + 14)).toEqual(bytes);
});
