/**
 * The code that a simulated server or agent runs. It is that of this checkout, unless the scenario mixes releases:
 * sim/releases then puts the code of an earlier one behind the same interface.
 */
import { runChecks, type CheckInputs } from "../../src/adapters/checks/checks.ts";
import type { Finding } from "../../src/adapters/status/finding.ts";
import { Gate, type GateHost, type SavedAuthors } from "../../src/core/agent/authors-gate.ts";
import type { AgentBoot } from "../../src/core/agent/machine.ts";
import { Bolt } from "../../src/core/bolt/bolt.ts";
import type { Boot } from "../../src/core/bolt/machine.ts";
import { AgentDriver, type AgentPorts } from "../../src/core/driver/agent-driver.ts";
import { Codec } from "../../src/core/driver/codec.ts";
import { Driver, type DriverParts } from "../../src/core/driver/driver.ts";
import type { Micros } from "../../src/core/kernel/time.ts";
import type { SavedState } from "../../src/core/protocol/durable.ts";
import type { StatusReport } from "../../src/core/protocol/status.ts";
import { decodeAgentReply, sealAgentRequest } from "../../src/core/wire/agent-frames.ts";
import type { Signer, Verifier } from "../../src/core/wire/signatures.ts";
import type { ReleaseName } from "./release-names.ts";

/** The two state files of an agent. */
export type AgentFiles = Pick<AgentBoot, "saved" | "work">;

export interface Build {
  readonly release: ReleaseName;
  /** What it finds in a database at its start. */
  readDatabase(saved: SavedState): SavedState;
  createBolt(boot: Boot, now: Micros): Bolt;
  createCodec(verifier: Verifier, spannerId: string): Codec;
  createDriver(parts: DriverParts): Driver;
  runChecks(status: StatusReport, inputs: CheckInputs): Finding[];
  /** What its agent finds on a machine whose files the other release has written. */
  readAgentFiles(machine: AgentFiles): AgentFiles;
  createAgent(boot: AgentBoot, signer: Signer, ports: AgentPorts): AgentDriver;
  createGate(saved: SavedAuthors | null, host: GateHost): Gate;
  readonly encodeAgentRequest: typeof sealAgentRequest;
  readonly decodeAgentReply: typeof decodeAgentReply;
}

export const thisBuild: Build = {
  release: "current",
  readDatabase: (saved) => saved,
  createBolt: (boot, now) => Bolt.create(boot, now),
  createCodec: (verifier, spannerId) => new Codec(verifier, spannerId),
  createDriver: (parts) => new Driver(parts),
  runChecks,
  readAgentFiles: ({ saved, work }) => ({ saved, work }),
  createAgent: (boot, signer, ports) => new AgentDriver(boot, signer, ports),
  createGate: (saved, host) => new Gate(saved, host),
  encodeAgentRequest: sealAgentRequest,
  decodeAgentReply,
};
