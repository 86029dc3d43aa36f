/**
 * Network namespaces of a test's own: one per machine, joined by a bridge in one more, so that a cable can be pulled.
 * Needs root and iproute2; everything is removed by name when the test ends.
 */
import { execFileSync } from "node:child_process";
import { threadId } from "node:worker_threads";
import { onTestFinished } from "vitest";

/** The versions of IP that a machine has addresses of. */
export type Families = "ipv4" | "ipv6" | "both";

export interface NamespaceHost {
  readonly namespace: string;
  /** Its IPv4 address, unless it has only IPv6. */
  readonly address: string;
  readonly addresses: readonly string[];
  /** The words of a command that runs the words after them on the machine. */
  readonly entrance: readonly [string, ...string[]];
}

export class Network {
  readonly #tag = `v${process.pid % 100_000}t${threadId}`;
  readonly #bridge = `${this.#tag}b`;
  readonly #machines: NamespaceHost[] = [];

  constructor(count: number, families: Families = "ipv4") {
    onTestFinished(() => this.#remove());
    ip("netns", "add", this.#bridge);
    ip("-n", this.#bridge, "link", "add", "br0", "type", "bridge", "mcast_snooping", "0");
    ip("-n", this.#bridge, "link", "set", "br0", "up");
    for (let made = 0; made < count; made++) this.add(families);
  }

  get machines(): readonly NamespaceHost[] {
    return this.#machines;
  }

  /** The Nth machine has 10.77.0.N, 2001:db8::N or both. */
  add(families: Families): NamespaceHost {
    const number = this.#machines.length + 1;
    const four = `10.77.0.${number}`;
    const six = `2001:db8::${number}`;
    const addresses = { ipv4: [four], ipv6: [six], both: [four, six] }[families];
    const namespace = `${this.#tag}n${number - 1}`;
    const entrance = ["ip", "netns", "exec", namespace] as const;
    const machine = { namespace, address: families === "ipv6" ? six : four, addresses, entrance };
    this.#machines.push(machine);
    ip("netns", "add", namespace);
    ip("-n", namespace, "link", "set", "lo", "up");
    this.#connect(machine);
    return machine;
  }

  /** Pulls the cable of a machine, or plugs it in again. */
  plug(machine: NamespaceHost, isPlugged: boolean): void {
    ip("-n", this.#bridge, "link", "set", this.#portOf(machine), isPlugged ? "up" : "down");
  }

  /** Deletes the interface of a machine and makes it anew with the same addresses, as a restart of networking may. */
  remake(machine: NamespaceHost): void {
    ip("-n", this.#bridge, "link", "delete", this.#portOf(machine));
    this.#connect(machine);
  }

  #portOf({ namespace }: NamespaceHost): string {
    return `port${this.#machines.findIndex((one) => one.namespace === namespace)}`;
  }

  #connect(machine: NamespaceHost): void {
    const { namespace, addresses } = machine;
    const port = this.#portOf(machine);
    ip("-n", this.#bridge, "link", "add", port, "type", "veth", "peer", "name", "eth0", "netns", namespace);
    ip("-n", this.#bridge, "link", "set", port, "master", "br0", "up");
    ip("-n", namespace, "link", "set", "eth0", "up");
    for (const address of addresses) {
      const [family, ...words] = address.includes(":") ? ["-6", `${address}/64`, "nodad"] : ["-4", `${address}/24`];
      ip("-n", namespace, "addr", "add", ...words, "dev", "eth0");
      ip("-n", namespace, family, "route", "add", "default", "dev", "eth0");
    }
  }

  #remove(): void {
    for (const namespace of [...this.#machines.map((machine) => machine.namespace), this.#bridge]) {
      try {
        ip("netns", "delete", namespace);
      } catch {
        // It was never made, because an earlier step failed.
      }
    }
  }
}

function ip(...args: string[]): void {
  execFileSync("ip", args, { stdio: "pipe" });
}
