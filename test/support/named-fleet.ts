/** Real servers and agents on the hosts of a `Lan`, with the default addresses and `hostname: auto`. */
import type { ChildProcessWithoutNullStreams } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import type { Finding } from "../../src/adapters/status/finding.ts";
import type { StatusJson } from "../../src/adapters/status/status-json.ts";
import { required } from "../../src/core/kernel/assert.ts";
import type { Host } from "./named-hosts.ts";
import { Site, startOn } from "./namespace-site.ts";
import { programs, type Ended } from "./run-program.ts";

/** Keys of server.yaml by section, which replace or add to those that `HostServer` writes. */
export type Settings = Readonly<Record<string, Readonly<Record<string, unknown>>>>;

/** The settings of a first installation on a host with IPv6. */
export const onBothFamilies = { grpc_listen: "[::]:1530", api_listen: "[::]:8443" };

/** A standalone server, unless the settings have a section `spanner`. `foundSpanner` starts and joins bolts. */
export class HostServer extends Site {
  readonly host: Host;

  constructor(host: Host, settings: Settings = {}) {
    super(host.name, host, host.folder);
    this.host = host;
    this.configure(settings);
  }

  /** Writes server.yaml anew. A bolt serves `*.NAME.example.com`. */
  configure({ server, spanner, ...others }: Settings): void {
    const bolt = { mode: "spanner", spanner_id: "named-hosts", patterns: [`*.${this.host.fullName}`] };
    const file = {
      server: { data_dir: "data", ...server },
      ...(spanner && { spanner: { ...bolt, snapshot: { tier1_interval: "1s" }, ...spanner } }),
      checkin: { interval: "2s" },
      log: { format: "json" },
      ...others,
    };
    writeFileSync(this.config, JSON.stringify(file, null, 2));
  }

  /** Starts it, and waits until it is ready. */
  async up(): Promise<void> {
    const from = this.log().length;
    this.start();
    const news = (): string => this.log().slice(from);
    await expect.poll(() => news().includes('"msg":"ready"') || this.process?.exitCode !== null).toBe(true);
    expect(news()).toContain('"msg":"ready"');
  }

  async down(): Promise<void> {
    await stop(required(this.process, "the server was started"));
  }

  async restart(): Promise<void> {
    await this.down();
    await this.up();
  }

  /** As `cli`, whatever the exit code. */
  ask(...args: string[]): Promise<Ended> {
    return this.host.run(process.execPath, programs.vigocli, "--config", this.config, ...args);
  }

  async askStatus(): Promise<StatusJson> {
    return JSON.parse((await this.ask("spanner", "status", "-o", "json")).out) as StatusJson;
  }

  async isLinkedTo(other: HostServer): Promise<boolean> {
    return (await this.askStatus()).bolts.some(({ name, linkUp }) => name === other.name && linkUp);
  }

  /** The warnings and failures of `doctor`. */
  async troubles(): Promise<Finding[]> {
    const { findings } = JSON.parse((await this.ask("doctor", "-o", "json")).out) as { findings: Finding[] };
    return findings.filter(({ result }) => result !== "ok");
  }

  /** Publishes a policy by which every machine has this text in the file /says. */
  publish(text: string): void {
    const stacks = join(this.folder, "data", "stacks");
    mkdirSync(join(stacks, "configcrates"), { recursive: true });
    writeFileSync(join(stacks, "envoys.vgo"), '- match: "*"\n  crates: [base]\n');
    writeFileSync(join(stacks, "configcrates", "base.vgo"), `resources:\n  - file: /says\n    content: "${text}"\n`);
    this.cli("config", "publish", "--yes", "--message", text);
  }

  /** A token for the machines that `owner` serves. */
  token(owner: HostServer = this): string {
    return this.cli("envoys", "token", "create", `*.${owner.host.fullName}`, "--count", "50").trim();
  }
}

/** An agent that is confined to a folder of its host. */
export class HostAgent {
  readonly host: Host;
  readonly root: string;
  #process: ChildProcessWithoutNullStreams | null = null;

  constructor(host: Host) {
    this.host = host;
    this.root = join(host.folder, "root");
    mkdirSync(this.root);
  }

  /** Runs a command of `vigo` to its end, whatever the exit code. */
  ask(...args: string[]): Promise<Ended> {
    return this.host.run(process.execPath, programs.vigo, ...args, "--root", this.root);
  }

  /** Enrolls as NAME.SERVER.example.com. */
  enroll(server: HostServer, token = server.token(), ...options: string[]): Promise<Ended> {
    return this.ask("enroll", "--token", token, "--hostname", `${this.host.name}.${server.host.fullName}`, ...options);
  }

  start(): void {
    this.#process = startOn(this.host, "vigo", "run", "--root", this.root);
    for (const stream of [this.#process.stdout, this.#process.stderr]) stream.resume();
  }

  async stop(): Promise<void> {
    await stop(required(this.#process, "the agent was started"));
  }

  /** The text that `HostServer.publish` has brought here; null before that. */
  says(): string | null {
    const path = join(this.root, "says");
    return existsSync(path) ? readFileSync(path, "utf8") : null;
  }
}

async function stop(child: ChildProcessWithoutNullStreams): Promise<void> {
  if (child.kill("SIGTERM")) await once(child, "close");
}
