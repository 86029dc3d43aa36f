/**
 * Hosts that find each other by name, on a network that leads nowhere. Each has its own hostname, /etc/hosts,
 * /etc/resolv.conf and firewall, and asks a real dnsmasq. Needs root, iproute2, dnsmasq and nftables.
 */
import { execFileSync, spawn, type ChildProcess } from "node:child_process";
import { appendFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished } from "vitest";
import { required } from "../../src/core/kernel/assert.ts";
import { Network, type Families, type NamespaceHost } from "./namespaces.ts";
import { runCommand, type Ended } from "./run-program.ts";
import { tempFolder } from "./temp-folder.ts";

/** Runs its arguments with the files of the folder `$0`. `ip netns exec` has already made the mounts private. */
const enter = `for name in hosts resolv.conf nsswitch.conf; do mount --bind "$0/$name" /etc/$name; done
  hostname -F "$0/hostname"
  unset https_proxy HTTPS_PROXY http_proxy HTTP_PROXY all_proxy ALL_PROXY RES_OPTIONS LOCALDOMAIN
  export HOME="$0" XDG_CONFIG_HOME="$0/config"
  exec "$@"`;

export class Host implements NamespaceHost {
  readonly name: string;
  /** NAME.example.com */
  readonly fullName: string;
  readonly namespace: string;
  readonly address: string;
  readonly addresses: readonly string[];
  readonly entrance: readonly [string, ...string[]];
  /** For files of this host. */
  readonly folder = tempFolder();

  constructor(name: string, machine: NamespaceHost) {
    this.name = name;
    this.fullName = `${name}.example.com`;
    this.namespace = machine.namespace;
    this.address = machine.address;
    this.addresses = machine.addresses;
    this.entrance = [...machine.entrance, "unshare", "--uts", "sh", "-ec", enter, this.folder];
    this.write("hostname", name);
    this.write("hosts", "127.0.0.1 localhost", "::1 localhost");
    this.write("resolv.conf");
    this.write("nsswitch.conf", "passwd: files", "group: files", "hosts: files dns");
  }

  get ipv6(): string {
    return required(
      this.addresses.find((address) => address.includes(":")),
      `${this.name} has no IPv6 address`,
    );
  }

  /** Replaces a file of /etc. Programs that run see the change, except for the hostname. */
  write(file: "hostname" | "hosts" | "resolv.conf" | "nsswitch.conf", ...lines: string[]): void {
    writeFileSync(join(this.folder, file), lines.map((line) => `${line}\n`).join(""));
  }

  /** Adds lines to /etc/hosts. */
  addHosts(...lines: string[]): void {
    appendFileSync(join(this.folder, "hosts"), lines.map((line) => `${line}\n`).join(""));
  }

  /** Adds the line to /etc/hosts that Debian's installer writes, by which a host knows its full name without DNS. */
  addOwnName(): void {
    this.addHosts(`127.0.1.1 ${this.fullName} ${this.name}`);
  }

  /** Asks these name servers in this order. `lines`: more of resolv.conf, such as `search example.com`. */
  resolveBy(servers: readonly Host[], ...lines: string[]): void {
    const hasIpv4 = !this.address.includes(":");
    this.write("resolv.conf", ...lines, ...servers.map((one) => `nameserver ${hasIpv4 ? one.address : one.ipv6}`));
  }

  /** Runs a command there to its end, whatever its exit code. */
  run(...command: string[]): Promise<Ended> {
    const [first, ...words] = this.entrance;
    return runCommand(first, [...words, ...command]);
  }

  /** Runs a script there, which has to succeed. */
  sh(script: string): string {
    const [first, ...words] = this.entrance;
    return execFileSync(first, [...words, "sh", "-ec", script], { encoding: "utf8", stdio: "pipe" }).trim();
  }

  /** Silently drops the incoming packets that match, such as `tcp dport 1530`. */
  drop(match: string): void {
    this.sh(`nft 'add table inet wall; add chain inet wall in { type filter hook input priority 0; }
      add rule inet wall in ${match} drop'`);
  }

  /** Takes all of `drop` back. */
  dropNothing(): void {
    this.sh("nft delete table inet wall");
  }
}

export class Lan {
  readonly network = new Network(0);
  readonly #zone = join(tempFolder(), "zone");
  readonly #records = new Map<string, readonly string[]>();
  readonly #servers: { readonly host: Host; readonly process: ChildProcess; readings: () => number }[] = [];

  /** A host that asks all name servers so far and has no search domain. Its name is not yet in DNS. */
  host(name: string, families: Families = "ipv4"): Host {
    const host = new Host(name, this.network.add(families));
    host.resolveBy(this.#servers.map((server) => server.host));
    return host;
  }

  /** As `host`, with its full name in its own /etc/hosts, and in DNS with all its addresses. */
  async namedHost(name: string, families: Families = "ipv4"): Promise<Host> {
    const host = this.host(name, families);
    host.addOwnName();
    await this.record(host.fullName, ...host.addresses);
    return host;
  }

  /** A further host, on which dnsmasq answers for the records, and with NXDOMAIN for every other name. */
  async nameServer(): Promise<Host> {
    const host = this.host(`ns${this.#servers.length + 1}`, "both");
    const [first, ...words] = host.entrance;
    const options = "-k -C /dev/null -u root -g root --pid-file= --no-resolv --no-hosts --local=/#/ --log-facility=-";
    appendFileSync(this.#zone, "");
    const process = spawn(first, [...words, "dnsmasq", ...options.split(" "), `--addn-hosts=${this.#zone}`]);
    onTestFinished(() => void process.kill("SIGKILL"));
    let log = "";
    process.stderr.setEncoding("utf8").on("data", (text: string) => (log += text));
    const read = `read ${this.#zone}`;
    await expect.poll(() => log, { interval: 20 }).toContain(read);
    this.#servers.push({ host, process, readings: () => log.split(read).length });
    return host;
  }

  /** Gives a name these addresses at all name servers; with none, the name is removed. */
  async record(name: string, ...addresses: string[]): Promise<void> {
    this.#records.set(name, addresses);
    const lines = [...this.#records].flatMap(([one, all]) => all.map((address) => `${address} ${one}\n`));
    writeFileSync(this.#zone, lines.join(""));
    for (const { process, readings } of this.#servers) {
      const before = readings();
      process.kill("SIGHUP");
      await expect.poll(readings, { interval: 20 }).toBeGreaterThan(before);
    }
  }
}
