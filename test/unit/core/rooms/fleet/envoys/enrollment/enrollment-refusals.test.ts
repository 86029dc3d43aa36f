/** Replies to an agent when the owner of its hostname does not enroll it now. */
import { expect, test } from "vitest";
import type { AgentReply } from "../../../../../../../src/core/fleet-model/agent.ts";
import type { SignedEnrollmentToken, EnrollmentToken } from "../../../../../../../src/core/fleet-model/statement.ts";
import type { RowId } from "../../../../../../../src/core/kernel/id.ts";
import type { Refusal } from "../../../../../../../src/core/kernel/refusal.ts";
import type { PeerReply } from "../../../../../../../src/core/protocol/peer.ts";
import { gatherLimits } from "../../../../../../../src/core/rooms/gather.ts";
import { signEnrollmentToken } from "../../../../../../../src/core/wire/statements.ts";
import { hostOf } from "../../../../../../support/harness-agents.ts";
import type { HarnessBolt } from "../../../../../../support/harness-bolt.ts";
import { Harness } from "../../../../../../support/harness.ts";
import { envoyOf, keyOf, signerOf } from "../../../../../../support/toy-signatures.ts";

/** A bolt with a linked peer that owns the hostnames of west, and replies to enrollments so, or not at all. */
function besideWest(reply: PeerReply | null = null): { readonly harness: Harness; readonly bolt: HarnessBolt } {
  const harness = new Harness("north", "west");
  const bolt = harness.bolt("north");
  bolt.linked(keyOf("west"), true);
  harness.responders.set(keyOf("west"), ({ request, end }) => {
    if (request.type === "enroll" && reply !== null) end({ ok: true, reply });
  });
  return { harness, bolt };
}

function enrollmentTokenOf({ script, wallMs }: Harness, over: Partial<EnrollmentToken> = {}): SignedEnrollmentToken {
  const terms = { genesis: script.genesis, issuer: keyOf("north"), nonce: new Uint8Array(16), pattern: "*", count: 1 };
  const token = { ...terms, expiresMs: wallMs + 60_000, ...over };
  return signEnrollmentToken(token, signerOf(token.issuer));
}

/** The replies to the agent until the bolt waits for an effect. */
function enroll(bolt: HarnessBolt, name: string, token: SignedEnrollmentToken, again = false): readonly AgentReply[] {
  const told: AgentReply[] = [];
  bolt.sendAsAgent(envoyOf(name), { type: "enroll", hostname: hostOf(name), token, again }, (reply) =>
    told.push(reply),
  );
  return told;
}

test("EN-5 what passes by itself is waited for, what does not ends the enrollment", () => {
  const toldAfter = (refusal: Refusal): readonly AgentReply[] => {
    const { harness, bolt } = besideWest({ type: "refused", refusal, row: null });
    const told = enroll(bolt, "west-1", enrollmentTokenOf(harness));
    harness.settle();
    return told;
  };
  const young: Refusal = { code: "NOT_A_MEMBER", message: "Not heard of yet.", retryAfterS: 2 };
  expect(toldAfter(young)).toEqual([{ type: "wait", retryMs: 2_000, refusal: young }]);
  const held: Refusal = { code: "IDENTITY_CONFLICT", message: "Another key has it." };
  expect(toldAfter(held)).toEqual([{ type: "refused", refusal: held }]);
});

test("EN-5 a token of a bolt that nobody has heard of is waited for, one of another spanner is refused", () => {
  const { harness, bolt } = besideWest();
  const told = (genesis: RowId): readonly AgentReply[] =>
    enroll(bolt, "north-1", enrollmentTokenOf(harness, { genesis, issuer: keyOf("young") }), true);
  expect(told(harness.script.genesis)).toMatchObject([{ type: "wait", refusal: { code: "VOUCHER_UNHEARD" } }]);
  expect(told("0".repeat(64) as RowId)).toMatchObject([{ type: "refused", refusal: { code: "VOUCHER_REFUSED" } }]);
});

test("T5 agents that want in leave half of the questions to all bolts to operators", () => {
  const { harness, bolt } = besideWest();
  const token = enrollmentTokenOf(harness);
  const agents = Array.from({ length: 100 }, (_, at) => enroll(bolt, `north-${at}`, token, true));
  const operators = Array.from({ length: 100 }, () => bolt.ask({ type: "expected" }));
  const waiting = [agents.filter((told) => told.length === 0), operators.filter(({ answer }) => answer === null)];
  expect(waiting.map(({ length }) => length)).toEqual([
    gatherLimits.records.questions / 2,
    gatherLimits.records.questions / 2,
  ]);
});

test("EN-5 an owner that is asked itself has the agent wait for the same", () => {
  const { harness, bolt } = besideWest();
  const token = enrollmentTokenOf(harness);
  enroll(bolt, "north-1", token);
  const busy = { type: "wait", retryMs: 5_000, refusal: { code: "BUSY" } };
  expect(enroll(bolt, "north-1", token)).toMatchObject([busy]);
  expect(enroll(bolt, "north-2", token)).toMatchObject([{ type: "refused", refusal: { code: "VOUCHER_REFUSED" } }]);
});
