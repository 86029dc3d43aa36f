/** Hosts in network namespaces, joined by a switch that applies the simulator's link conditions to real frames. */
import { Refused } from "../../../src/adapters/os/refused.ts";
import { required } from "../../../src/core/kernel/assert.ts";
import type { LinkConditions } from "../../world/link-conditions.ts";
import { networkRefusal, programPath } from "./preflight.ts";
import { SwitchProcess } from "./switch-process.ts";

export interface NetworkOptions {
  readonly hosts: number;
  readonly seed: number | string;
  /** The segment of each host. Multicast stays within a segment. */
  readonly segments?: readonly number[];
  /** Whether links will have a bandwidth. */
  readonly hasLines?: boolean;
}

interface Noise {
  readonly to: readonly number[];
  readonly group: string;
  readonly port: number;
  readonly count: number;
  readonly bytes: number;
}

interface Host {
  readonly namespacePath: string;
  address: string;
}

/** Hosts count from 0. A promise resolves when its change is in force, and rejects with `Refused`. */
export class Network {
  readonly #switch: SwitchProcess;
  readonly #hosts: readonly Host[];
  #addressesUsed: number;

  private constructor(process: SwitchProcess, namespacePaths: readonly string[]) {
    this.#switch = process;
    this.#hosts = namespacePaths.map((namespacePath, host) => ({ namespacePath, address: nthAddress(host) }));
    this.#addressesUsed = namespacePaths.length;
  }

  static async open({ hosts: length, seed, segments = [], hasLines = false }: NetworkOptions): Promise<Network> {
    const refusal = networkRefusal(length);
    if (refusal !== null) throw new Refused(refusal);
    const process = new SwitchProcess(programPath("python3"));
    const hosts = Array.from({ length }, (_, host) => ({ address: nthAddress(host), segment: segments[host] ?? 0 }));
    return new Network(
      process,
      (await process.ask("open", { ip: programPath("ip"), seed, hosts, has_lines: hasLines })) as string[],
    );
  }

  /** The address of the host's interface eth0. */
  address(host: number): string {
    return this.#host(host).address;
  }

  /** The arguments of `spawn` for a program in a host. The child's pid is the program's. */
  command(host: number, file: string, args: readonly string[]): [string, string[]] {
    this.#switch.assertRunning();
    return [programPath("nsenter"), [`--net=${this.#host(host).namespacePath}`, "--", file, ...args]];
  }

  /** Opens a port on 127.0.0.1 that leads to this TCP port at the host's address, whatever the conditions. */
  async forward(host: number, port: number): Promise<number> {
    return (await this.#switch.ask("forward", { host, port })) as number;
  }

  /** Applies the present state of these link conditions to the switch. */
  async apply(conditions: Pick<LinkConditions, "link">): Promise<void> {
    const hosts = [...this.#hosts.keys()];
    await this.#switch.ask("apply", { states: hosts.map((from) => hosts.map((to) => conditions.link(from, to))) });
  }

  /** Replaces the address of a host by a new one, or by one that no host has any more. */
  async move(host: number, address: string = nthAddress(this.#addressesUsed++)): Promise<string> {
    await this.#switch.ask("move", { host, address });
    this.#host(host).address = address;
    return address;
  }

  /** Keeps what the host multicasts from now on, for `replay`. */
  async capture(host: number): Promise<void> {
    await this.#switch.ask("capture", { host });
  }

  async replay(host: number, to: readonly number[]): Promise<void> {
    await this.#switch.ask("replay", { host, to });
  }

  async noise({ to, group, port, count, bytes }: Noise): Promise<void> {
    await this.#switch.ask("noise", { to, group, port, count, size: bytes });
  }

  /** Kills what still runs in the hosts, and removes them. */
  close(): Promise<void> {
    return this.#switch.close();
  }

  #host(host: number): Host {
    return required(this.#hosts[host], `the network has no host ${host}`);
  }
}

function nthAddress(number: number): string {
  return `10.77.${Math.floor(number / 250)}.${(number % 250) + 1}`;
}
