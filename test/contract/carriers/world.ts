/** What the contract of carriers needs of a world: bolts reduced to their network, agents, and time that passes. */
import type { AgentOutcome, EnrollmentSettings } from "../../../src/core/agent/machine.ts";
import type { PeerAddress } from "../../../src/core/bolt/machine.ts";
import type { NetPort } from "../../../src/core/driver/ports.ts";
import type { EnvoyId } from "../../../src/core/kernel/id.ts";
import type { JoinAddress } from "../../../src/core/rooms/context.ts";
import type { Signer } from "../../../src/core/wire/signatures.ts";
import type { Arrivals } from "../../../src/programs/server/net.ts";

/** A machine whose key and addresses outlast its processes. */
export interface Host {
  readonly signer: Signer;
  readonly address: PeerAddress & { readonly tlsPin: string };
  readonly joinPort: JoinAddress;
  /** Starts a process, with `arrivals` in the place of its driver. */
  start(arrivals: Arrivals): Promise<NetPort>;
  /** Ends the process; its machine resets the connections. */
  kill(): void;
}

/** What a carrier tells the core of an agent. */
export type AgentNews =
  | { readonly type: "reply"; readonly outcome: AgentOutcome }
  | { readonly type: "pushed" | "disconnected" };

/** The core of an agent, which enrolls at once and then checks in. */
export interface RunningAgent {
  readonly id: EnvoyId;
  readonly news: readonly AgentNews[];
  kill(): void;
}

/** It ends with the test that made it. */
export interface World {
  /** A machine with a new key, or with that of `original`. */
  addHost(original?: Host): Promise<Host>;
  /** `hasShortTimeout`: it does not wait long for an answer. */
  addAgent(enrollment: EnrollmentSettings, hasShortTimeout: boolean): RunningAgent;
  /** From now on no connection carries anything, not even its end. */
  cut(): void;
  heal(): void;
  /** Lets time pass until it is so; rejects when it never will be. `meanwhile` is called now and then. */
  until(what: string, isSo: () => boolean, meanwhile?: () => void): Promise<void>;
}
