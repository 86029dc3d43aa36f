/** A real agent whose bolts are all servers of this test, with real keys, and send whatever they can put together. */
import { readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { AgentReply, AgentRequest } from "../../src/core/fleet-model/agent.ts";
import { required } from "../../src/core/kernel/assert.ts";
import { readOrThrow } from "../../src/core/kernel/bytes.ts";
import type { EnvoyId, RowId } from "../../src/core/kernel/id.ts";
import { Random } from "../../src/core/kernel/random.ts";
import { decodeAgentRequest, encodeAgentReply } from "../../src/core/wire/agent-frames.ts";
import { signAssignment, signEnrollmentToken } from "../../src/core/wire/statements.ts";
import { encodeToken } from "../../src/core/wire/token-text.ts";
import { AgentPort } from "../support/agent-port.ts";
import { db1, offerOf, released, web1 } from "../support/authors.ts";
import { held, secondList, served, today, wrongOffers } from "../support/hostile-bolt.ts";
import { waitTimeoutMs } from "../support/timeouts.ts";
import { newSigner, signatures } from "../support/peer-ends.ts";
import { TrialAgent } from "../support/trial-agent.ts";

/** Wrong answers of each of the two bolts, about ten a second. */
const rounds = Number(process.env["VIGO_HOSTILE_ANSWERS"] ?? 30);
const random = new Random({ seed: 1, counter: 0 });
const offers = wrongOffers();
const wrong = Object.values(offers);
/** Without the newer release: with its own catalog that is no wrong answer. */
const signings = wrong.filter((one) => one !== offers["an old catalog with a new release"]);
const any = <T>(items: readonly T[]): T => required(items[random.below(items.length)], "there is none");

/** The one bolt of a spanner of its own. */
async function hostileBolt(digit: string) {
  const signer = newSigner();
  const port = await AgentPort.open({ self: signer });
  const genesis = digit.repeat(64) as RowId;
  const { addresses, tlsPin } = port.endpoint;
  const terms = { genesis, issuer: signer.id, nonce: new Uint8Array(16), pattern: "*", count: 1, expiresMs: 2 ** 45 };
  const token = encodeToken({
    token: signEnrollmentToken(terms, signer),
    endpoints: [port.endpoint],
  });
  const bolt = { token, answers: 0, honest: served(offerOf(held)) as AgentReply | null };
  const answerTo = (request: AgentRequest, envoy: EnvoyId): AgentReply => {
    const placement = { fence: 0, generation: 1 + bolt.answers, owner: signer.id };
    const assign = (hostname = web1) =>
      signAssignment({ genesis, issuer: signer.id, envoy, hostname, placement, addresses, tlsPin }, signer);
    if (request.type === "enroll") return { type: "enrolled", assignment: assign(), fallback: null };
    if (request.type === "report") return { type: "noted", last: request.run.number };
    if (bolt.honest !== null) return bolt.honest;
    const orders: readonly AgentReply[] = [
      served(offerOf(held, db1)),
      { type: "placed", assignment: assign(db1), isPushed: true },
      { type: "placed", assignment: assign(), isPushed: true },
      { type: "refused", refusal: { code: "ENVOY_REMOVED", message: "Out." } },
      { type: "show" },
    ];
    const at = bolt.answers++ % 100;
    return orders[at] ?? served(wrong[at - orders.length] ?? { ...any(signings), catalog: any(wrong).catalog });
  };
  port.respondWith(({ bytes, envoy, answer }) => {
    const reply = answerTo(readOrThrow(decodeAgentRequest(bytes, signatures)), envoy);
    answer(
      encodeAgentReply(reply.type === "policy" ? { ...reply, nextMs: 1, spreadMs: 1, push: 1 } : reply),
      reply.type,
    );
  });
  return bolt;
}

const timeout = waitTimeoutMs + 200 * rounds;

test(
  "AU-2 AU-16 T13 hostile bolts change no byte, through moves, a removal and another spanner",
  { timeout: 3 * timeout },
  async () => {
    const first = await hostileBolt("a");
    const second = await hostileBolt("b");
    const agent = new TrialAgent(web1);
    const path = join(agent.root, "motd");
    const motd = (): readonly unknown[] => [readFileSync(path, "utf8"), statSync(path).ctimeMs];
    expect((await agent.enroll(first.token, "--authors", `${secondList.hash}:50`)).code).toBe(0);
    agent.start();
    await agent.waitForLog("applied");
    const before = motd();
    first.honest = second.honest = null;
    await expect.poll(() => first.answers, { timeout }).toBeGreaterThan(rounds);
    await agent.end();
    expect((await agent.vigo("enroll", "--again", "--token", second.token)).code).toBe(0);
    agent.start();
    await expect.poll(() => second.answers, { timeout }).toBeGreaterThan(rounds);
    expect(before[0]).toBe("web 50");
    expect(motd()).toEqual(before);
    expect(agent.status().hostname).toEqual(web1);
    expect(agent.log()).toContain("POLICY_NOT_SIGNED");
    second.honest = served(offerOf(released(51, today)));
    await expect.poll(() => motd()[0], { timeout }).toBe("web 51");
  },
);
