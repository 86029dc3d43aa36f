/** Real servers, each on a machine of a test's own network. */
import { execFileSync, spawn, type ChildProcessWithoutNullStreams } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { createEd25519 } from "../../src/adapters/crypto/ed25519.ts";
import { installLicense } from "../../src/adapters/license/license-files.ts";
import type { StatusReport } from "../../src/core/protocol/status.ts";
import { eventually } from "../../src/programs/trial/trial.ts";
import { issueLicense, makeAuthority } from "../../src/adapters/license/license-work.ts";
import type { NamespaceHost } from "./namespaces.ts";
import { waitTimeoutMs } from "./timeouts.ts";
import { programs } from "./run-program.ts";

type Program = keyof typeof programs;

function inside({ entrance }: NamespaceHost, program: Program, args: readonly string[]): [string, string[]] {
  const [first, ...words] = entrance;
  return [first, [...words, process.execPath, programs[program], ...args]];
}

/** Runs a program on a machine to its end, and returns its output. */
export function runOn(machine: NamespaceHost, program: Program, ...args: string[]): string {
  return execFileSync(...inside(machine, program, args), { encoding: "utf8", stdio: "pipe" });
}

/** Starts a program on a machine; it ends with the test. */
export function startOn(machine: NamespaceHost, program: Program, ...args: string[]): ChildProcessWithoutNullStreams {
  const child = spawn(...inside(machine, program, args));
  onTestFinished(() => void child.kill("SIGKILL"));
  return child;
}

/** One server in its namespace, steered by vigocli in the same namespace. */
export class Site {
  readonly name: string;
  readonly machine: NamespaceHost;
  readonly folder: string;
  /** The server that was started last. */
  process: ChildProcessWithoutNullStreams | null = null;
  #log = "";
  #told = "";

  /** `snapshot`: that section of server.yaml. */
  constructor(name: string, machine: NamespaceHost, folder: string, snapshot = "{}") {
    this.name = name;
    this.machine = machine;
    this.folder = join(folder, name);
    mkdirSync(this.folder, { mode: 0o700 });
    writeFileSync(this.config, this.#yaml(snapshot));
  }

  get config(): string {
    return join(this.folder, "server.yaml");
  }

  cli(...args: string[]): string {
    return runOn(this.machine, "vigocli", "--config", this.config, ...args);
  }

  start(): void {
    const server = startOn(this.machine, "vigosrv", "--config", this.config);
    this.process = server;
    for (const stream of [server.stdout, server.stderr]) {
      stream.setEncoding("utf8").on("data", (text: string) => (this.#log += text));
    }
  }

  /** Runs vigocli beside a server that is up; it tells the status whenever that changes. */
  watch(): void {
    const watching = startOn(
      this.machine,
      "vigocli",
      "--config",
      this.config,
      "spanner",
      "status",
      "--watch",
      "-o",
      "json",
    );
    watching.stdout.setEncoding("utf8").on("data", (text: string) => (this.#told += text));
  }

  log(): string {
    return this.#log;
  }

  /** As told last; null before that. */
  get status(): StatusReport | null {
    const last = this.#told.split(/(?<=^\}\n)/mu).findLast((text) => text.endsWith("\n}\n"));
    return last === undefined ? null : (JSON.parse(last) as StatusReport);
  }

  #yaml(snapshot: string): string {
    return `server:
  grpc_listen: "${this.machine.address}:1530"
  api_listen: "${this.machine.address}:8443"
  hostname: ${this.machine.address}
  data_dir: data
spanner:
  mode: spanner
  spanner_id: three-sites
  name: ${this.name}
  patterns: ["*.${this.name}.example.com"]
  snapshot: ${snapshot}
  transport: {multicast: on, interface: eth0}
log: {format: json}
`;
  }
}

/** Licenses and starts these servers, and makes one spanner of them. */
export async function foundSpanner(sites: readonly [Site, ...Site[]], folder: string): Promise<void> {
  await startLicensed(sites, folder);
  const [first, ...others] = sites;
  first.cli("spanner", "init", "--yes");
  for (const site of others) {
    const code = first.cli("spanner", "bolt", "invite").trim();
    site.cli("spanner", "bolt", "join", "--code", code, "--yes");
  }
}

/** Starts the servers with licenses of one authority, whose key goes into `folder`. */
export async function startLicensed(sites: readonly Site[], folder: string): Promise<void> {
  const tools = { signatures: createEd25519(), nowMs: Date.now() };
  const authority = join(folder, "authority.key");
  const publicText = makeAuthority(authority, tools);
  for (const site of sites) {
    const fingerprint = site.cli("license", "fingerprint").trim();
    const terms = { customer: "test", tier: "commercial", nodes: "10", expires: "365d", fingerprint };
    installLicense(join(site.folder, "data"), issueLicense({ authority, ...terms }, tools).license);
    writeFileSync(join(site.folder, "data", "license", "authority.pub"), publicText);
    site.start();
  }
  const logs = (): string => sites.map((site) => site.log()).join("\n");
  const isReady = (): boolean => sites.every((site) => site.log().includes('"msg":"ready"'));
  await eventually(() => Promise.resolve(isReady()), waitTimeoutMs, logs);
}
