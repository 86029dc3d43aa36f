/** The carriers of vigosim, wired as in every scenario. */
import type { AgentInput } from "../../../src/core/agent/machine.ts";
import { Driver } from "../../../src/core/driver/driver.ts";
import { SimWorld, pinOf } from "../../../sim/world/world.ts";
import type { SimProcess } from "../../../sim/world/process.ts";
import { harnessConfig } from "../../support/bolt-config.ts";
import { signatures } from "../../support/peer-ends.ts";
import type { AgentNews, Host, World } from "./world.ts";

const timeoutUs = 600_000_000;
/** Delays differ so much that messages would overtake each other if they could. */
const latencyUs = { min: 200, max: 5_000 };

export function simulatedWorld(inBytes: boolean): World {
  const world = new SimWorld({ seed: 1, signatures, inBytes, keepRecords: 0, latencyUs, watch: null });
  const addMachine = (original?: Host): SimProcess => {
    const name = `b${world.processes.length}`;
    const config = { ...harnessConfig(name), tlsPin: pinOf(name) };
    return world.addBolt(name, config, 0, original === undefined ? null : world.byId(original.signer.id));
  };
  const siteOfAgents = addMachine();
  return {
    addHost: (original) => Promise.resolve(hostOf(addMachine(original))),
    addAgent: (enrollment) => {
      const envoy = world.addEnvoy(enrollment, siteOfAgents);
      const news: AgentNews[] = [];
      const onStep = (input: AgentInput): void => {
        if (input.type === "reply" || input.type === "pushed" || input.type === "disconnected") news.push(input);
      };
      Object.assign(envoy, { onStep });
      return { id: envoy.id, news, kill: () => envoy.crash() };
    },
    cut: () => {
      world.conditions.add({ from: null, to: null, effect: { type: "cut", carries: "streams" } });
      world.conditionsChanged();
    },
    heal: () => {
      world.conditions.clear();
      world.conditionsChanged();
    },
    until: (what, isSo, meanwhile) => {
      const endUs = world.loop.nowUs + timeoutUs;
      // Once is enough: nothing is lost here.
      meanwhile?.();
      while (!isSo()) if (!world.loop.next(endUs)) return Promise.reject(new Error(`${what}: never`));
      return Promise.resolve();
    },
  };
}

function hostOf(process: SimProcess): Host {
  const { addresses, tlsPin, caCertificate } = process.config;
  return {
    signer: process.signer,
    address: { bolt: process.id, grpc: addresses.grpc, tlsPin, caCertificate },
    joinPort: { url: addresses.api[0] ?? "", pin: tlsPin, linkLocal: false },
    start: (arrivals) =>
      new Promise((resolve) => {
        process.start((parts) => {
          resolve(parts.ports.net);
          return Object.assign(new Driver(parts), arrivals, { start: ignore, onWall: ignore });
        });
      }),
    kill: () => process.crash(false),
  };
}

function ignore(): void {
  // The bolt is never started: the test speaks in its place.
}
