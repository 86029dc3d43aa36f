/**
 * Trial servers on this machine's loopback: real processes with data directories, licenses and ports of their own. For
 * `npm start` and for end-to-end tests.
 */
import { spawn, type ChildProcess } from "node:child_process";
import { randomInt } from "node:crypto";
import { createServer, type Server } from "node:net";
import { hostname } from "node:os";
import { dirname, join } from "node:path";
import { createWriteStream, readFileSync, writeFileSync } from "node:fs";
import { AdminClient } from "../admin-api/client.ts";
import type { AnswerJson, VerbInput, VerbName } from "../admin-api/verbs.ts";
import { loadServerConfig } from "../../adapters/config/find-config.ts";
import type { ServerConfig } from "../../adapters/config/server-config.ts";
import { createEd25519 } from "../../adapters/crypto/ed25519.ts";
import { wallMs } from "../../adapters/os/clock.ts";
import { loadText, makeFolder, openFileMode, saveFile, secretFolderMode } from "../../adapters/os/files.ts";
import { installLicense } from "../../adapters/license/license-files.ts";
import { pinOf } from "../../adapters/crypto/pin.ts";
import { issueLicense, makeAuthority, type IssueOptions } from "../../adapters/license/license-work.ts";
import { fingerprintOf, openConfiguredTls } from "../server/server-context.ts";
import { loadUserText } from "../../adapters/os/user-text.ts";
import { programFile } from "./program-file.ts";

/** How trial servers are made. */
export interface TrialOptions {
  readonly folder: string;
  /** Their names; each owns `*.NAME.example.com`. */
  readonly names: readonly string[];
  readonly interval: string;
  readonly multicast: "on" | "off";
  /** A multicast port that only these servers use. */
  readonly multicastPort: number;
  readonly spannerId?: string;
  /** How often agents are told to check in; 2s unless given. */
  readonly checkin?: string;
  /** The envoys that each license allows; 1,000 unless given. */
  readonly nodes?: number;
  /** Sets `policy.remote_publish`. */
  readonly remotePublish?: true;
}

const configBytes = 65_536;
/** Ample, because other work on the machine can make a start slow; the wait ends as soon as the server is ready. */
const startMs = 300_000;
/**
 * Trial servers get ports from `first` on. So that two test processes never choose the same one, a process reserves a
 * port by listening, for as long as it lives, on a second port `count` above it: its mark.
 */
const trialPorts = { first: 20_000, count: 6_000 };
const mainFile = programFile("server");

/** One server: its files, and its process while it runs. */
export class TrialServer {
  readonly name: string;
  readonly folder: string;
  readonly configFile: string;
  readonly apiPort: number;
  readonly grpcPort: number;
  #process: ChildProcess | null = null;

  constructor(name: string, folder: string, ports: { readonly api: number; readonly grpc: number }) {
    this.name = name;
    this.folder = folder;
    this.configFile = join(folder, "server.yaml");
    this.apiPort = ports.api;
    this.grpcPort = ports.grpc;
  }

  get url(): string {
    return `https://127.0.0.1:${this.apiPort}`;
  }

  get dataDir(): string {
    return join(this.folder, "data");
  }

  get logFile(): string {
    return join(this.folder, "vigosrv.log");
  }

  get pid(): number | undefined {
    return this.#process?.pid;
  }

  /** Starts the process; its log goes into the folder. `program` is the compiled vigosrv. */
  start(args: readonly string[] = [], program: string = mainFile): void {
    const child = spawn(process.execPath, [program, "--config", this.configFile, ...args], {
      stdio: ["ignore", "pipe", "pipe"],
    });
    const log = createWriteStream(this.logFile, { flags: "a" });
    child.stdout.pipe(log, { end: false });
    child.stderr.pipe(log, { end: false });
    this.#process = child;
  }

  /** The log so far. */
  log(): string {
    return loadText(this.logFile, 16 * 1_024 * 1_024) ?? "";
  }

  /** Waits until it serves; throws with its log when it ends instead. */
  async ready(): Promise<void> {
    const isUp = async (): Promise<boolean> => {
      if (this.#process === null || this.#process.exitCode !== null)
        throw new Error(`${this.name} ended:\n${this.log()}`);
      try {
        return (await this.client(10_000).get("/readyz")).includes('"ready":true');
      } catch {
        return false;
      }
    };
    await eventually(isUp, startMs, () => `${this.name} does not serve:\n${this.log()}`);
  }

  /** The exit code, the signal that ended it, or null while it runs. */
  get exitCode(): number | string | null {
    return this.#process?.exitCode ?? this.#process?.signalCode ?? null;
  }

  /** The pin of its certificate. */
  pin(): string {
    return pinOf(readFileSync(join(this.dataDir, "tls", "cert"), "utf8"));
  }

  client(timeoutMs = 120_000): AdminClient {
    const pin = this.pin();
    const token = readFileSync(join(this.dataDir, "secrets", "admin.token"), "utf8").trim();
    return new AdminClient({ server: this.url, trust: { pin }, token, timeoutMs });
  }

  ask<Name extends VerbName>(name: Name, input: VerbInput<Name>): Promise<AnswerJson> {
    return this.client().ask(name, input);
  }

  /** Ends the process; resolves with its exit code, or the signal that ended it. */
  end(signal: "SIGTERM" | "SIGKILL" | "SIGINT" = "SIGTERM"): Promise<number | string> {
    const child = this.#process;
    if (child === null) return Promise.resolve(0);
    if (child.exitCode !== null || child.signalCode !== null) {
      return Promise.resolve(child.exitCode ?? child.signalCode ?? 0);
    }
    return new Promise((resolve) => {
      child.once("exit", (code, by) => resolve(code ?? by ?? 0));
      child.kill(signal);
    });
  }

  signal(signal: NodeJS.Signals): void {
    this.#process?.kill(signal);
  }
}

/** Makes folders, configs, TLS and licenses; starts nothing. */
export async function prepareTrial(options: TrialOptions): Promise<TrialServer[]> {
  makeFolder(options.folder, secretFolderMode);
  const license = trialLicenses(options.folder);
  const servers: TrialServer[] = [];
  for (const name of options.names) {
    const folder = join(options.folder, name);
    makeFolder(folder, secretFolderMode);
    const server = new TrialServer(name, folder, { api: await freePort(), grpc: await freePort() });
    writeFileSync(server.configFile, configText(server, options));
    await license(readConfig(server.configFile), { nodes: String(options.nodes ?? 1_000), expires: "365d" });
    servers.push(server);
  }
  return servers;
}

export type Licenser = (config: ServerConfig, terms: Pick<IssueOptions, "nodes" | "expires">) => Promise<void>;

/** Makes an authority in the folder. The result gives a server its TLS and a commercial license of that authority. */
export function trialLicenses(folder: string): Licenser {
  const tools = { signatures: createEd25519(), nowMs: wallMs() };
  const authority = join(folder, "authority.key");
  const authorityText = makeAuthority(authority, tools);
  return async (config, terms) => {
    const { caPem } = await openConfiguredTls(config);
    const fingerprint = fingerprintOf(caPem) ?? "any";
    const options = { authority, customer: "trial", tier: "commercial", fingerprint, ...terms };
    installLicense(config.dataDir, issueLicense(options, tools).license);
    saveFile(join(config.dataDir, "license", "authority.pub"), Buffer.from(authorityText), openFileMode);
  };
}

function configText(server: TrialServer, options: TrialOptions): string {
  const multicast = `multicast: ${options.multicast === "on" ? "on" : "off"}, multicast_port: ${options.multicastPort}`;
  return `server:
  grpc_listen: "127.0.0.1:${server.grpcPort}"
  api_listen: "127.0.0.1:${server.apiPort}"
  hostname: 127.0.0.1
  data_dir: data
spanner:
  mode: spanner
  spanner_id: ${options.spannerId ?? "trial"}
  name: ${server.name}
  patterns: ["*.${server.name}.example.com"]
  snapshot: {tier1_interval: ${options.interval}, tier2_interval: 10s}
  transport: {${multicast}, interface: 127.0.0.1}
checkin: {interval: ${options.checkin ?? "2s"}}
log: {level: info, format: json}
${options.remotePublish === true ? "policy: {remote_publish: true}\n" : ""}`;
}

/** The settings of a trial server. */
export function readConfig(file: string): ServerConfig {
  const readText = (path: string): string | undefined => loadUserText(path, configBytes);
  const sources = { option: file, environment: {}, workingFolder: dirname(file), hostname: hostname(), readText };
  const read = loadServerConfig(sources);
  if (!read.ok) throw new Error(`the trial's own config is wrong: ${read.problems[0]?.message ?? ""}`);
  return read.config;
}

/** Founds on the first and lets the others join one after the other. */
export async function foundTrial(servers: readonly TrialServer[]): Promise<void> {
  const [founder, ...others] = servers;
  if (founder === undefined) return;
  expectAnswer(await founder.ask("init", {}), "founded");
  for (const server of others) {
    const invited = expectAnswer(await founder.ask("invite", {}), "invited");
    expectAnswer(await server.ask("join", { code: invited.code ?? "" }), "joined");
  }
}

/** Whether every server has a fresh heartbeat of every other. */
export async function seeEachOther(servers: readonly TrialServer[]): Promise<boolean> {
  for (const server of servers) {
    const { status } = expectAnswer(await server.ask("status", {}), "status");
    const others = status.bolts.filter(({ id }) => id !== status.self);
    const isWhole = others.length === servers.length - 1;
    if (!isWhole || others.some(({ marks }) => marks.includes("stale") || marks.includes("never heard"))) return false;
  }
  return true;
}

/** The answer of the kind wanted; throws with what came instead. */
export function expectAnswer<Kind extends AnswerJson["answer"]>(
  answer: AnswerJson,
  kind: Kind,
): Extract<AnswerJson, { readonly answer: Kind }> {
  if (answer.answer !== kind) throw new Error(`${kind} was expected, but: ${JSON.stringify(answer)}`);
  return answer as Extract<AnswerJson, { readonly answer: Kind }>;
}

/** Polls until the condition is true; throws `why()` after the timeout. */
export async function eventually(
  holds: () => Promise<boolean>,
  timeoutMs: number,
  why: () => string,
  everyMs = 100,
): Promise<void> {
  const endMs = performance.now() + timeoutMs;
  while (!(await holds())) {
    if (performance.now() > endMs) throw new Error(why());
    await new Promise((resolve) => setTimeout(resolve, everyMs));
  }
}

/**
 * A port of 127.0.0.1 that nobody listens on, and that nobody else is given while this process lives. It lies below
 * those that systems choose for outgoing connections, so none of these takes it while a server is restarted.
 */
export async function freePort(): Promise<number> {
  for (let tries = 0; tries < 1_000; tries++) {
    const port = trialPorts.first + randomInt(trialPorts.count);
    const mark = await listening(port + trialPorts.count);
    if (mark === null) continue;
    const probe = await listening(port);
    if (probe === null) {
      mark.close();
      continue;
    }
    await new Promise((resolve) => probe.close(resolve));
    return port;
  }
  throw new Error(`no free port from ${trialPorts.first} on`);
}

/** A listener that keeps no process alive; null where another one listens. */
function listening(port: number): Promise<Server | null> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once("error", () => resolve(null));
    server.listen(port, "127.0.0.1", () => resolve(server.unref()));
  });
}
