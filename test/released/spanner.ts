/**
 * The stored spanner of a release, served by the programs of any build in a network of its own: it has fixed ports, and
 * licences bound to the machine that it was made on, so its servers get new ones of the same authority.
 */
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { gunzipSync } from "node:zlib";

const here = import.meta.dirname;
const root = join(here, "..", "..");
const maxBuffer = 1 << 26;

/** The stored tokens, invites and licences expire, so the clock of the programs is set back to when they were valid. */
const storyMs = Date.parse("2026-12-27T00:00:00Z");
const clock = `const { now } = Date; Date.now = () => now() + ${storyMs - Date.now()};`;
const env = { ...process.env, NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(clock)}` };

/** The folder that holds what the first release gave. */
export const released: string = join(here, "91571c5");

/** The file of each program. */
export type Programs = Readonly<Record<"vigosrv" | "vigocli" | "vigo" | "vigolicense", string>>;

/** What one step of the story was answered. */
export interface Answer {
  readonly exit?: number;
  readonly status?: number;
  readonly type?: string | null;
  readonly json: unknown;
  readonly series?: readonly string[];
}

/** A folder for one test, removed at its end by `dispose`. */
export class Workshop implements Disposable {
  readonly folder: string = mkdtempSync(join(tmpdir(), "vigo-released-"));
  readonly #namespace = `vr${process.pid % 100_000}`;
  #hasNetwork = false;

  /** The released programs, unpacked where they find the packages that have native code. */
  releasedPrograms(): Programs {
    const folder = join(this.folder, "programs");
    unpack("programs.tar.gz", folder);
    symlinkSync(join(root, "node_modules"), join(folder, "node_modules"));
    const file = (main: string): string => join(folder, "run", "src", main);
    return {
      vigosrv: file("server/main.js"),
      vigocli: file("cli/main.js"),
      vigo: file("agent/main.js"),
      vigolicense: file("server/license-main.js"),
    };
  }

  /** A function or class of the release, by the name it had: from a copy of its file that also exports it. */
  async releasedPart<T>(programs: Programs, name: string): Promise<T> {
    const shared = join(dirname(programs.vigo), "..", "..", "shared");
    const made = new RegExp(`^(?:async )?(?:function|class) ${name}\\b|^var ${name} = class\\b`, "mu");
    const files = readdirSync(shared).map((file) => join(shared, file));
    const file = files.find((one) => made.test(readFileSync(one, "utf8")));
    if (file === undefined) throw new Error(`the release has no ${name}`);
    const copy = file.replace(/\.js$/u, `-${name}.js`);
    writeFileSync(copy, `${readFileSync(file, "utf8")}\nexport { ${name} as recorded };\n`);
    return ((await import(pathToFileURL(copy).href)) as { readonly recorded: T }).recorded;
  }

  /** Plays the story with these programs on a fresh copy of the stored data. */
  play(programs: Programs): readonly Answer[] {
    const dir = join(this.folder, `store-${Math.random().toString(36).slice(2)}`);
    unpack("store.tar.gz", dir);
    makeSouth(dir);
    for (const name of ["east", "west", "south"]) this.#prepare(dir, name, programs);
    return JSON.parse(
      this.inside(process.execPath, join(here, "play.mjs"), dir, JSON.stringify(programs)),
    ) as readonly Answer[];
  }

  /** Runs a program in the network of this folder. */
  inside(...command: readonly string[]): string {
    if (!this.#hasNetwork) this.#makeNetwork();
    return run("ip", "netns", "exec", this.#namespace, ...command);
  }

  [Symbol.dispose](): void {
    if (this.#hasNetwork) run("ip", "netns", "delete", this.#namespace);
    rmSync(this.folder, { recursive: true, force: true });
  }

  #makeNetwork(): void {
    const name = this.#namespace;
    run("ip", "netns", "add", name);
    this.#hasNetwork = true;
    run("ip", "-n", name, "link", "set", "lo", "up");
    run(
      ..."ip -n NAME link add eth0 address 02:00:00:00:77:01 type veth peer name eth1".replace("NAME", name).split(" "),
    );
    for (const link of ["eth0", "eth1"]) run("ip", "-n", name, "link", "set", link, "up");
    run("ip", "-n", name, "addr", "add", "10.99.0.1/24", "dev", "eth0");
  }

  #prepare(dir: string, name: string, programs: Programs): void {
    const config = join(dir, name, "server.yaml");
    const yaml = readFileSync(config, "utf8").replaceAll("@DIR@", dir);
    // Answers name the marks of bolts, and on a busy machine a server can stand still for three of its intervals.
    writeFileSync(config, yaml.replace(/^spanner:\n/mu, "$&  freshness: {stale_after: 2m}\n"));
    const vigocli = (...words: string[]): string =>
      this.inside(process.execPath, programs.vigocli, "--config", config, "license", ...words);
    const fingerprint = join(dir, name, "new.fp");
    const licence = join(dir, name, "new.lic");
    writeFileSync(fingerprint, vigocli("fingerprint"));
    const terms = `--customer Fixture --tier commercial --nodes 100 --expires 3000d --id ${name}-2`.split(" ");
    const files = ["--authority", join(dir, "authority.key"), "--fingerprint", fingerprint, "--out", licence];
    run(process.execPath, programs.vigolicense, "issue", ...terms, ...files);
    vigocli("install", licence);
  }
}

/** A server that has not started yet, beside the stored ones. */
function makeSouth(dir: string): void {
  mkdirSync(join(dir, "south", "data", "license"), { recursive: true, mode: 0o700 });
  const yaml = readFileSync(join(dir, "west", "server.yaml"), "utf8");
  writeFileSync(join(dir, "south", "server.yaml"), yaml.replaceAll("west", "south").replaceAll("2511", "2512"));
  writeFileSync(join(dir, "south/data/license/authority.pub"), readFileSync(join(dir, "authority.pub")));
}

function unpack(archive: string, folder: string): void {
  mkdirSync(folder, { recursive: true });
  execFileSync("tar", ["-x", "-C", folder], { input: gunzipSync(readFileSync(join(released, archive))) });
}

function run(...[program = "", ...args]: readonly string[]): string {
  return execFileSync(program, args, { encoding: "utf8", stdio: ["ignore", "pipe", "pipe"], maxBuffer, env });
}
