/** The network of a real run: all machines are on loopback, or each is in a network namespace of its own. */
import { required } from "../../../src/core/kernel/assert.ts";
import { freePort } from "../../../src/programs/trial/trial.ts";
import type { RealNetwork } from "../../report/verdict-text.ts";
import type { Scenario } from "../../scenario/grammar.ts";
import { segmentRules, segmentsOf } from "../../scenario/segments.ts";
import { boltNames } from "../../scenario/load.ts";
import { hasBandwidth } from "../../scenario/network-forms.ts";
import { LinkConditions, type LinkState } from "../../world/link-conditions.ts";
import { Network } from "../network/network.ts";
import type { CommandLine } from "./programs.ts";

export interface ServerAddress {
  readonly host: string;
  readonly grpc: number;
  readonly api: number;
  readonly multicastPort: number;
}

export const multicastGroup = "224.0.0.45";
export const usualPorts = { grpc: 1_530, api: 8_443, multicastPort: 1_534 };

/** All servers of a scenario, with those that faults start later. */
export function serverNames(scenario: Scenario): string[] {
  const clones = scenario.steps.flatMap((step) =>
    "fault" in step && (step.fault === "clone" || step.fault === "thief") ? step.as : [],
  );
  return [...boltNames(scenario), ...clones];
}

/**
 * Servers are numbered from 0. The agents beside a server share its link conditions, but have a host of their own, so
 * they stay connected when it loses power.
 */
export class Site {
  readonly conditions: LinkConditions;
  readonly #network: Network | null;
  readonly #addresses: ServerAddress[];
  readonly #powerless = new Set<number>();

  private constructor(scenario: Scenario, network: Network | null, addresses: ServerAddress[]) {
    this.conditions = new LinkConditions(scenario.network.latency.min, scenario.network.latency.max);
    for (const rule of segmentRules(scenario)) this.conditions.addPermanent(rule);
    this.#network = network;
    this.#addresses = addresses;
  }

  static async open(scenario: Scenario, on: RealNetwork, seed: number): Promise<Site> {
    const known = segmentsOf(scenario);
    const segments = serverNames(scenario).map((_, server) => known[server] ?? 0);
    if (on === "loopback") return new Site(scenario, null, await loopbackAddresses(segments));
    const hasLines = hasBandwidth(scenario.network);
    const network = await Network.open({
      hosts: 2 * segments.length,
      seed,
      segments: [...segments, ...segments],
      hasLines,
    });
    const addresses = segments.map((_, server) => ({ host: network.address(server), ...usualPorts }));
    const site = new Site(scenario, network, addresses);
    await site.applyConditions();
    return site;
  }

  /** The network of namespaces, for the faults that loopback cannot play. */
  get network(): Network {
    return required(this.#network, "a fault of the network is played on loopback");
  }

  address(server: number): ServerAddress {
    return required(this.#addresses[server], "the site has no such server");
  }

  /** Wraps a command line so that it runs in the network namespace of a server. On loopback it is unchanged. */
  onServer(server: number, line: CommandLine): CommandLine {
    return this.#network?.command(server, ...line) ?? line;
  }

  /** The same for the namespace of the agents beside a server. */
  besideServer(server: number, line: CommandLine): CommandLine {
    return this.onServer(this.#addresses.length + server, line);
  }

  /**
   * Cuts or restores all links of a server, since without power not even its kernel answers. On loopback it does
   * nothing.
   */
  async setPower(server: number, isOn: boolean): Promise<void> {
    if (isOn !== this.#powerless.has(server)) return;
    if (isOn) this.#powerless.delete(server);
    else this.#powerless.add(server);
    await this.applyConditions();
  }

  /** Gives a server this address, or a new one. */
  async move(server: number, host?: string): Promise<void> {
    this.#addresses[server] = { ...this.address(server), host: await this.network.move(server, host) };
  }

  async applyConditions(): Promise<void> {
    await this.#network?.apply({ link: (from, to) => this.#link(from, to) });
  }

  async close(): Promise<void> {
    await this.#network?.close();
  }

  /** The link between two hosts. With n servers, host i is server i, and host n + i has the agents beside it. */
  #link(from: number, to: number): LinkState {
    const sender = from % this.#addresses.length;
    const receiver = to % this.#addresses.length;
    const link = sender === receiver ? clearLink : this.conditions.link(sender, receiver);
    const isDead = this.#powerless.has(from) || this.#powerless.has(to);
    return isDead ? { ...link, cutsMulticast: true, cutsStreams: true } : link;
  }
}

const clearLink = new LinkConditions(0, 0).link(0, 0);

/** On loopback, each multicast segment is a different port of the same group. */
async function loopbackAddresses(segments: readonly number[]): Promise<ServerAddress[]> {
  const multicastPorts: number[] = [];
  const addresses: ServerAddress[] = [];
  for (const segment of segments) {
    const multicastPort = (multicastPorts[segment] ??= await freePort());
    addresses.push({ host: "127.0.0.1", grpc: await freePort(), api: await freePort(), multicastPort });
  }
  return addresses;
}
