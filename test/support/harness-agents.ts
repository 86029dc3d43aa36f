/** Requests of agents to a bolt of a harness, as if the bolt had placed them. */
import type { AgentReply, AgentRequest, CheckIn } from "../../src/core/fleet-model/agent.ts";
import { firstPlacement, handedTo } from "../../src/core/fleet-model/placement.ts";
import type { Run } from "../../src/core/fleet-model/run.ts";
import { required } from "../../src/core/kernel/assert.ts";
import type { EnvoyId } from "../../src/core/kernel/id.ts";
import type { Hostname } from "../../src/core/pattern/hostname.ts";
import type { Write } from "../../src/core/protocol/durable.ts";
import { signAssignment, signReceipt } from "../../src/core/wire/statements.ts";
import type { HarnessBolt } from "./harness-bolt.ts";
import { Harness } from "./harness.ts";
import { envoyOf, keyOf, signerOf } from "./toy-signatures.ts";

export function hostOf(name: string): Hostname {
  return `${name}.example.com` as Hostname;
}

/** The fields of an agent that its owner has served: it sends neither statement again. */
export const withoutStatements = { receipt: null, assignment: null } as const;

/** A check-in with the receipt of its placement and the assignment for it. */
export function checkInOf(bolt: HarnessBolt, name: string, over: Partial<CheckIn> = {}): CheckIn {
  const { held = firstPlacement(bolt.id) } = over;
  const genesis = required(bolt.roster.view().genesis, "a bolt without a spanner places nobody");
  const taken = { genesis, envoy: envoyOf(name), hostname: hostOf(name), placement: held };
  const said = { ...taken, issuer: bolt.id, addresses: [], tlsPin: "" };
  return {
    type: "check-in",
    hostname: hostOf(name),
    held,
    adoptionRequest: null,
    receipt: signReceipt(taken, signerOf(keyOf(name))),
    assignment: signAssignment(said, signerOf(bolt.id)),
    fingerprint: "",
    reported: 0,
    fallback: 0,
    push: 0,
    ...over,
  };
}

export function checkIn(bolt: HarnessBolt, name: string, over: Partial<CheckIn> = {}): AgentReply {
  return bolt.askAsAgent(envoyOf(name), checkInOf(bolt, name, over));
}

export function reportOf(bolt: HarnessBolt, name: string, run: Run, held = firstPlacement(bolt.id)): AgentRequest {
  return { type: "report", hostname: hostOf(name), held, run };
}

/** A bolt that has handed `count` envoys over, evenly to `targets`, whose replies the harness gives. */
export function boltAfterHandOvers(
  count: number,
  targets: readonly string[],
  hasCome: (envoy: EnvoyId) => boolean = () => true,
): { readonly harness: Harness; readonly bolt: HarnessBolt } {
  const harness = new Harness("north", ...targets);
  const bolt = harness.bolt("north");
  bolt.crash();
  const writes = Array.from({ length: count }, (_, at): Write => {
    const target = required(targets[at % targets.length], "an envoy is sent to nobody");
    const state = { type: "moved", to: handedTo(firstPlacement(bolt.id), keyOf(target)), agent: "underway" } as const;
    const envoy = envoyOf(`web${at}`);
    const hostname = hostOf(`web${at}`);
    return { type: "envoy", record: { envoy, hostname, placedBy: "drain", token: null, state }, assignment: null };
  });
  bolt.write(writes);
  bolt.boot();
  for (const target of targets.map(keyOf)) {
    bolt.linked(target, true);
    harness.responders.set(target, ({ request, end }) => {
      if (request.type !== "arrived") return;
      const envoys = request.envoys.map(({ envoy }) => envoy).filter(hasCome);
      end({ ok: true, reply: { type: "arrived", envoys, listed: [] } });
    });
  }
  return { harness, bolt };
}
