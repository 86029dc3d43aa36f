/**
 * Real bolts and agents in distant regions. Each host has a line of its own to the middle of the network, so two hosts
 * are as far apart as their two lines together. Agents on the host of their bolt reach it without a line.
 */
import { randomBytes } from "node:crypto";
import { appendFileSync, existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { stringify } from "yaml";
import { makeFolder, saveFile, secretFileMode, secretFolderMode } from "../../../src/adapters/os/files.ts";
import { eventually, expectAnswer, trialLicenses } from "../../../src/programs/trial/trial.ts";
import { repeated } from "../../bench/figure.ts";
import { LinkConditions } from "../../world/link-conditions.ts";
import { Network } from "../network/network.ts";
import { HostedBolt, HostedProgram, runOn, timeoutMs, type BoltSite } from "./hosted-bolt.ts";
import { programFile } from "../../../src/programs/trial/program-file.ts";
import { eachOf, scratchFolder, writeText } from "./setup.ts";

export interface LineTerms {
  readonly roundTripMs: number;
  readonly mbitPerS: number;
  /** In each direction. */
  readonly lossPercent?: number;
  readonly queueMs?: number;
}

/** Source files by name, with their sizes. A name keeps its bytes from one version to the next. */
export type Files = Readonly<Record<string, number>>;

export interface Machine {
  readonly hostname: string;
  readonly root: string;
  readonly agent: HostedProgram;
}

const plainPort = 8_000;
const plainServer = `require("http").createServer((asked, answer) => answer.end(Buffer.alloc(+asked.url.slice(1)))).listen(${plainPort}, () => console.log("ready"))`;

export class Regions {
  readonly #site: BoltSite;
  readonly #lines = new Map<number, LineTerms | "cut">();
  /** A program on each host that has one. */
  readonly #residents = new Map<number, HostedProgram>();

  private constructor(site: BoltSite) {
    this.#site = site;
  }

  /** Multicast reaches no other host. Closing ends all programs. */
  static async open(hosts: number, folder = scratchFolder()): Promise<Regions> {
    const network = await Network.open({ hosts, seed: 1, segments: repeated(hosts, (host) => host), hasLines: true });
    return new Regions({ network, folder, license: trialLicenses(folder) });
  }

  close(): Promise<void> {
    return this.#site.network.close();
  }

  address(host: number): string {
    return this.#site.network.address(host);
  }

  /** Null takes the line away, so that the host is as near as can be. */
  async setLine(host: number, terms: LineTerms | "cut" | null): Promise<void> {
    if (terms === null) this.#lines.delete(host);
    else this.#lines.set(host, terms);
    const conditions = new LinkConditions(0, 0);
    for (const [end, line] of this.#lines) addLine(conditions, end, line);
    await this.#site.network.apply(conditions);
  }

  async startBolt(host: number, sponsor?: HostedBolt, settings: object = {}): Promise<HostedBolt> {
    const bolt = await HostedBolt.start(this.#site, host, sponsor, settings);
    this.#residents.set(host, bolt.program);
    const isLinked = async (): Promise<boolean> => (await bolt.status()).bolts.every(({ linkUp }) => linkUp !== false);
    await bolt.program.until(isLinked);
    return bolt;
  }

  /** Starts agents of this bolt on a host, and waits until each has applied a policy. */
  async startMachines(bolt: HostedBolt, host: number, count: number): Promise<Machine[]> {
    const pattern = `*.${bolt.name}.example.com`;
    const { token } = expectAnswer(await bolt.client.ask("token-create", { pattern, count }), "voucher");
    const machines: Machine[] = [];
    await eachOf(
      repeated(count, (at) => `m${host}-${at}.${bolt.name}.example.com`),
      4,
      async (hostname) => {
        const root = join(this.#site.folder, hostname);
        makeFolder(join(root, ".vigo"), secretFolderMode);
        saveFile(
          join(root, ".vigo", "enroll.conf"),
          Buffer.from(stringify({ token, hostname }, { lineWidth: 0 })),
          secretFileMode,
        );
        const agent = this.#start(host, [programFile("agent"), "run", "--root", root]);
        machines.push({ hostname, root, agent });
        await agent.until(() => Promise.resolve(existsSync(join(root, "motd"))));
      },
    );
    return machines;
  }

  /** Adds sections to the server.yaml of a running bolt, and has it reloaded. */
  addSettings({ configFile, program }: HostedBolt, settings: object): void {
    appendFileSync(configFile, stringify(settings));
    program.process.kill("SIGHUP");
  }

  /** Runs a program on a host, and returns what it prints. Rejects unless it succeeds. */
  run(host: number, program: string, ...args: string[]): Promise<string> {
    return runOn(this.#site.network, host, program, args, { HOME: this.#site.folder });
  }

  cli(host: number, ...args: string[]): Promise<string> {
    return this.run(host, process.execPath, programFile("cli"), ...args);
  }

  /** Starts a plain HTTP server on `from`. The result downloads so many bytes from it with curl. */
  async plainDownloads(from: number, to: number): Promise<(bytes: number) => Promise<unknown>> {
    const server = this.#start(from, ["-e", plainServer]);
    await server.until(() => Promise.resolve(server.log.includes("ready")));
    const url = `http://${this.address(from)}:${plainPort}`;
    return (bytes) => this.run(to, "curl", "-fsS", "-o", "/dev/null", `${url}/${bytes}`);
  }

  /** All that has crossed the line to this host, with the headers of its packets. */
  receivedBytes(host: number): number {
    const devices = readFileSync(`/proc/${this.#residents.get(host)?.process.pid}/net/dev`, "utf8");
    return Number(/eth0: *(\d+)/u.exec(devices)?.[1]);
  }

  #start(host: number, args: readonly string[]): HostedProgram {
    const program = new HostedProgram(this.#site.network.command(host, process.execPath, args));
    if (!this.#residents.has(host)) this.#residents.set(host, program);
    return program;
  }
}

function addLine(conditions: LinkConditions, host: number, terms: LineTerms | "cut"): void {
  const here = new Set([host]);
  for (const [way, ends] of Object.entries({ from: { from: here, to: null }, to: { from: null, to: here } })) {
    if (terms === "cut") {
      conditions.add({ ...ends, effect: { type: "cut", carries: "all" } });
      continue;
    }
    const { roundTripMs, mbitPerS, lossPercent = 0, queueMs = 300 } = terms;
    const line = { name: `${way} ${host}`, bytesPerS: mbitPerS * 125_000, queueUs: 1_000 * queueMs };
    conditions.addPermanent({ ...ends, effect: { type: "line", line } });
    conditions.add({ ...ends, effect: { type: "delay", minUs: 500 * roundTripMs, maxUs: 500 * roundTripMs } });
    conditions.add({
      ...ends,
      effect: { type: "loss", perMillion: 10_000 * lossPercent, burst: 0, multicastOnly: false },
    });
  }
}

/** Writes a policy that gives every machine these files, and this text as /motd. Returns the folder. */
export function writeStacks(folder: string, files: Files, text = "one"): string {
  makeFolder(join(folder, "files"), secretFolderMode);
  const resources = Object.entries(files).map(([name, size]) => {
    const path = join(folder, "files", name);
    if (!existsSync(path)) saveFile(path, randomBytes(size), secretFileMode);
    return { file: `/${name}`, source: `files/${name}`, mode: "0644" };
  });
  writeText(join(folder, "envoys.vgo"), stringify([{ match: "*", crates: ["base"] }]));
  writeText(
    join(folder, "configcrates", "base.vgo"),
    stringify({ resources: [...resources, { file: "/motd", content: text }] }),
  );
  return folder;
}

export async function publish(
  bolt: HostedBolt,
  files: Files,
  text?: string,
  staging: "now" | "staged" = "now",
): Promise<void> {
  writeStacks(join(bolt.dataDir, "stacks"), files, text);
  expectAnswer(await bolt.client.ask("config-publish", { force: true, staging }), "published");
}

/** Whether the bolt has stored a file of each of these sizes. */
export function holds({ dataDir }: HostedBolt, files: Files): boolean {
  const folder = join(dataDir, "db", "files");
  const names = existsSync(folder) ? readdirSync(folder).filter((name) => !name.startsWith(".")) : [];
  const sizes = new Set(names.map((name) => statSync(join(folder, name), { throwIfNoEntry: false })?.size));
  return Object.values(files).every((size) => sizes.has(size));
}

export function has({ root }: Machine, files: Files): boolean {
  return Object.keys(files).every((name) => existsSync(join(root, name)));
}

export function hasFailed({ agent }: Machine): boolean {
  return agent.log.includes("SOURCE_");
}

/** Waits until it is so, and returns how many seconds that took. */
export async function secondsUntil(
  what: string,
  isSo: () => boolean | Promise<boolean>,
  everyMs = 20,
): Promise<number> {
  const beganMs = performance.now();
  await eventually(
    async () => await isSo(),
    timeoutMs,
    () => `${what} within ${timeoutMs / 1_000} s`,
    everyMs,
  );
  return (performance.now() - beganMs) / 1_000;
}

export async function secondsOf(work: () => Promise<unknown>): Promise<number> {
  const beganMs = performance.now();
  await work();
  return (performance.now() - beganMs) / 1_000;
}
