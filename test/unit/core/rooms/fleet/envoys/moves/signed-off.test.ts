/** An ephemeral machine that is handed over although it has signed off. */
import { expect, test } from "vitest";
import { required } from "../../../../../../../src/core/kernel/assert.ts";
import { ofMs } from "../../../../../../../src/core/kernel/time.ts";
import { ephemeralName } from "../../../../../../../src/core/pattern/ephemeral.ts";
import { signReceipt } from "../../../../../../../src/core/wire/statements.ts";
import { checkInOf } from "../../../../../../support/harness-agents.ts";
import { settled } from "../../../../../../support/harness-gossip.ts";
import { envoyOf, keyOf, signerOf } from "../../../../../../support/toy-signatures.ts";

test("EP-103 the target forgets a machine that has signed off at the source, which is served if it comes back", () => {
  const { harness, first, second } = settled(3, { checkinUs: ofMs(1_000) });
  const made = first.execute({
    type: "token-create",
    pattern: "b0-{id}.web",
    count: 1,
    ttlMs: 86_400_000,
    dryRun: false,
  });
  const token = required(made.type === "token-created" ? made.token : null, "no token");
  const envoy = envoyOf("a");
  const name = ephemeralName(token.message.pattern, envoy);
  const enrolled = first.askAsAgent(envoy, { type: "enroll", hostname: name, token, again: false });
  const assignment = required(enrolled.type === "enrolled" ? enrolled.assignment : null, "not enrolled");
  const { genesis, hostname, placement } = assignment.message;
  const receipt = signReceipt({ genesis, envoy, hostname, placement }, signerOf(keyOf("a")));
  const checkIn = checkInOf(first, "a", { hostname, held: placement, assignment, receipt });
  expect(first.askAsAgent(envoy, checkIn).type).toBe("same");

  const reassign = first.ask({ type: "reassign", envoy, from: first.id, to: second.id, dryRun: false });
  expect(first.askAsAgent(envoy, { ...checkIn, isLeaving: true }).type).toBe("left");
  harness.run(4_000);
  expect(reassign.answer).toMatchObject({ type: "reassigned" });
  expect([first, second].map(({ disk }) => disk.saved().envoys.length)).toEqual([0, 0]);

  for (const bolt of [first, second]) expect(bolt.status().moving).toBeUndefined();
  expect(first.askAsAgent(envoy, checkIn).type).toBe("same");
});
