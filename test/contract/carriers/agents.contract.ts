/** Between the core of an agent and a bolt (RW-48, RW-49). */
import { describe, expect, test } from "vitest";
import type { EnrollmentSettings } from "../../../src/core/agent/machine.ts";
import type { AgentReply } from "../../../src/core/fleet-model/agent.ts";
import type { BoltEndpoint } from "../../../src/core/fleet-model/statement.ts";
import type { Hostname } from "../../../src/core/pattern/hostname.ts";
import { signAssignment, signEnrollmentToken } from "../../../src/core/wire/statements.ts";
import { envoyIdOfName } from "../../support/durable-writes.ts";
import { genesis } from "../../support/peer-ends.ts";
import { CarriedBolt, brief, ended, entry } from "./carried-bolt.ts";
import type { RunningAgent, World } from "./world.ts";

const hostname = "web1.east.example.com" as Hostname;
/** The agent does not ask again by itself while a test runs. */
const hourMs = 3_600_000;
const same: AgentReply = { type: "same", nextMs: hourMs, spreadMs: hourMs, fallback: null, wantsRun: false, push: 0 };

export function agentsContract(newWorld: () => World): void {
  describe("agents", () => {
    test("TR-19 questions arrive under the key of their agent, and each gets its answer", async () => {
      const world = newWorld();
      const { bolt, agent } = await servedAgent(world);
      expect(bolt.questions).toMatchObject([
        { envoy: agent.id, request: { type: "enroll", hostname } },
        { envoy: agent.id, request: { type: "check-in", hostname, held: { owner: bolt.id } } },
      ]);
      expect(agent.news).toMatchObject([{ outcome: { reply: { type: "enrolled" } } }, { outcome: { reply: same } }]);
    });

    test("another bolt under a wrong pin, a dead process and a missing answer each end a question", async () => {
      const world = newWorld();
      const bolt = await CarriedBolt.start(world);
      const dead = await world.addHost();
      const whyOf = async (changes: Partial<BoltEndpoint>, hasShortTimeout: boolean): Promise<unknown> => {
        const agent = world.addAgent(enrollmentAt(bolt, changes), hasShortTimeout);
        const news = await entry(world, agent.news, 0);
        agent.kill();
        return news.type === "reply" && !news.outcome.ok ? news.outcome.why : news;
      };
      expect(await whyOf({ bolt: dead.signer.id, tlsPin: dead.address.tlsPin }, false)).toBe("wrong-identity");
      expect(await whyOf({ bolt: dead.signer.id, tlsPin: "" }, false)).toBe("wrong-identity");
      expect(await whyOf({ addresses: dead.address.grpc }, false)).toBe("unreachable");
      expect(bolt.questions).toEqual([]);
      expect(await whyOf({}, true)).toBe("late");
    });

    test("an agent asks the right bolt although its pin is out of date", async () => {
      const world = newWorld();
      const bolt = await CarriedBolt.start(world);
      world.addAgent(enrollmentAt(bolt, { tlsPin: "ab".repeat(32) }), false);
      expect(await entry(world, bolt.questions, 0)).toMatchObject({ request: { type: "enroll" } });
    });

    test("an agent passes over an address at which no process runs", async () => {
      const world = newWorld();
      const bolt = await CarriedBolt.start(world);
      const dead = await world.addHost();
      const addresses = [...dead.address.grpc, ...bolt.host.address.grpc];
      const agent = world.addAgent(enrollmentAt(bolt, { addresses }), false);
      await world.until("it asks or fails", () => bolt.questions.length + agent.news.length > 0);
      expect({ questions: bolt.questions.length, news: agent.news }).toEqual({ questions: 1, news: [] });
    });

    test("RW-48 a push is delivered when the agent has acknowledged it, and only then", async () => {
      const world = newWorld();
      const { bolt, agent } = await servedAgent(world);
      const delivered = await ended(world, bolt.push(agent.id));
      expect(await entry(world, agent.news, 2)).toEqual({ type: "pushed" });
      (await entry(world, bolt.questions, 2)).answer(same);
      await entry(world, agent.news, 3);
      const toUnknown = await ended(world, bolt.push(envoyIdOfName("unknown")));
      world.cut();
      const onCutWay = await ended(world, bolt.push(agent.id, brief));
      expect({ delivered, toUnknown, onCutWay }).toEqual({ delivered: [true], toUnknown: [false], onCutWay: [false] });
    });

    test("RW-49 a bolt is told when an agent that it serves dies, and pushes to it fail", async () => {
      const world = newWorld();
      const { bolt, agent } = await servedAgent(world);
      agent.kill();
      await ended(world, bolt.vanished);
      expect(await ended(world, bolt.push(agent.id))).toEqual([false]);
      expect(bolt.vanished).toEqual([agent.id]);
    });

    test("RW-49 an agent is told when the bolt that serves it dies", async () => {
      const world = newWorld();
      const { bolt, agent } = await servedAgent(world);
      bolt.host.kill();
      expect(await entry(world, agent.news, 2)).toEqual({ type: "disconnected" });
    });
  });
}

function enrollmentAt({ id, host }: CarriedBolt, changes: Partial<BoltEndpoint> = {}): EnrollmentSettings {
  const token = { genesis, issuer: id, nonce: new Uint8Array(16), pattern: "*", count: 1, expiresMs: 1 };
  const endpoint = { bolt: id, addresses: host.address.grpc, tlsPin: host.address.tlsPin, ...changes };
  return { hostname, token: signEnrollmentToken(token, host.signer), endpoints: [endpoint] };
}

/** An agent that has enrolled and checked in, and keeps its stream. */
async function servedAgent(world: World): Promise<{ readonly bolt: CarriedBolt; readonly agent: RunningAgent }> {
  const bolt = await CarriedBolt.start(world);
  const agent = world.addAgent(enrollmentAt(bolt), false);
  const { grpc: addresses, tlsPin } = bolt.host.address;
  const placement = { fence: 0, generation: 1, owner: bolt.id };
  const placed = { genesis, issuer: bolt.id, envoy: agent.id, hostname, placement, addresses, tlsPin };
  const assignment = signAssignment(placed, bolt.host.signer);
  (await entry(world, bolt.questions, 0)).answer({ type: "enrolled", assignment, fallback: null });
  (await entry(world, bolt.questions, 1)).answer(same);
  await entry(world, agent.news, 1);
  return { bolt, agent };
}
