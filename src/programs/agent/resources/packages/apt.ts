/**
 * Apt and dpkg of the machine for the time of one run: waits for other programs that change packages,
 * finishes what dpkg left half done, and fetches the lists of packages again where that may help.
 */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { systemCode } from "../../../../adapters/os/refused.ts";
import { requireEnded, requireSuccess } from "../commands/program-result.ts";
import type { ProgramOptions, ProgramResult, RunProgram } from "../commands/program.ts";
import { PackageLock, type LockWait } from "./package-lock.ts";

const queryTimeoutS = 60;
/** Enough for the names of all packages of a distribution. */
const outputBytesMax = 4_194_304;
/** Long, because killing dpkg leaves packages half installed. */
const changeTimeoutS = 3_600;

/** Options that make dpkg keep configuration files that were changed. */
export const keepFiles = ["-o", "Dpkg::Options::=--force-confdef", "-o", "Dpkg::Options::=--force-confold"] as const;
const repair = [
  "apt-get",
  "-q",
  "-y",
  ...keepFiles,
  "--no-remove",
  "--no-install-recommends",
  "-f",
  "install",
] as const;
/** An environment in which apt and dpkg ask no questions. */
const unattended: ProgramOptions = {
  timeoutS: changeTimeoutS,
  env: { DEBIAN_FRONTEND: "noninteractive", HOME: "/root" },
  isChange: true,
};

type Words = readonly [string, ...string[]];

/** A package in the database of dpkg. */
interface PackageState {
  readonly name: string;
  readonly version: string;
  readonly state: string;
  /** Somebody has asked for its removal. */
  readonly isGoing: boolean;
  readonly needsUnpacking: boolean;
}

export class Apt {
  readonly #lock: PackageLock;
  readonly #run: RunProgram;
  /** The settings of apt that this run has fetched the lists with. */
  #fetchedWith: string | null = null;
  #fetchFailure: ProgramResult | null = null;
  #architecture: string | null = null;
  #marksFile: string | undefined;

  constructor(run: RunProgram, wait: LockWait = {}) {
    this.#run = run;
    this.#lock = new PackageLock(wait, 1);
  }

  /** How fetching the lists ended in this run, if it failed; else null. */
  get fetchFailure(): ProgramResult | null {
    return this.#fetchFailure;
  }

  /**
   * Runs a program that changes packages, again and again while another one holds a lock that it needs. Throws
   * `Refused` (PACKAGE_LOCKED) when the run has waited long enough, or its version is withdrawn.
   */
  async change(words: Words): Promise<ProgramResult> {
    for (;;) {
      const result = await this.#run(words, unattended);
      const lock = lockIn(result);
      if (lock === null) return result;
      await this.#lock.wait(lock, words[0] === "apt-mark" && words[1] === "hold");
    }
  }

  /** Whether a package is half installed, a trigger has not run, or dpkg has not processed its journal. */
  async hasOldWork(): Promise<boolean> {
    if ((await this.#states()).some(({ state }) => /^(?:half-|unpacked|triggers-)/u.test(state))) return true;
    const status = await this.#path("Dir::State::status/f");
    return status !== undefined && namesIn(join(dirname(status), "updates")).some((name) => /^\d+$/u.test(name));
  }

  /** The packages that are half done. */
  async unfinished(): Promise<readonly string[]> {
    return (await this.#states()).filter(({ state }) => /^(?:half-|unpacked)/u.test(state)).map(({ name }) => name);
  }

  /**
   * Finishes what dpkg was interrupted in, of whatever package, because apt refuses all work before. Returns whether
   * there was anything to do. What cannot be finished is left to apt, which names it if it is in the way.
   */
  async finishOldWork(): Promise<boolean> {
    const result = await this.change(["dpkg", "--force-confdef", "--force-confold", "--configure", "-a"]);
    requireEnded(result);
    const wasTorn = await this.#finishTorn();
    if (result.type === "exit" && result.code === 0) return wasTorn || result.output.trim() !== "";
    // Packages may lack what they depend on, which only apt can bring.
    requireEnded(await this.change(repair));
    return true;
  }

  /**
   * Packages of which only some files are there: dpkg cannot configure them, and apt takes them for installed. Their
   * removal is finished, or they are unpacked again (AG-22). Returns whether there were any.
   */
  async #finishTorn(): Promise<boolean> {
    const torn = (await this.#states()).filter(
      ({ needsUnpacking, state }) => needsUnpacking || state === "half-installed",
    );
    const going = torn.filter(({ isGoing, needsUnpacking }) => isGoing && !needsUnpacking);
    if (going.length > 0) requireEnded(await this.change(["dpkg", "--remove", ...going.map(({ name }) => name)]));
    const coming = torn.filter((one) => !going.includes(one));
    if (coming.length > 0 && !(await this.#reinstall(coming)) && (await this.fetchLists()))
      await this.#reinstall(coming);
    return torn.length > 0;
  }

  /**
   * Reinstalls each package in its current version, if a source still offers that. Returns whether all are whole again.
   */
  async #reinstall(packages: readonly PackageState[]): Promise<boolean> {
    const offered: string[] = [];
    for (const { name, version } of packages) {
      const versions = (await this.#ask(["apt-cache", "madison", name]))
        .split("\n")
        .map((line) => line.split("|")[1]?.trim());
      offered.push(versions.includes(version) ? `${name}=${version}` : name);
    }
    const result = await this.change([...repair, "--reinstall", ...offered]);
    requireEnded(result);
    return result.type === "exit" && result.code === 0;
  }

  /** Fetches the lists, unless this run has done so with the same sources, keys and other settings of apt. */
  async fetchLists(): Promise<boolean> {
    const settings = await this.#settings();
    if (this.#fetchedWith === settings) return false;
    // Without this mode apt counts it as a success when no source answers.
    const result = await this.change(["apt-get", "-q", "-o", "APT::Update::Error-Mode=any", "update"]);
    requireEnded(result);
    this.#fetchedWith = settings;
    this.#fetchFailure = result.type === "exit" && result.code === 0 ? null : result;
    return true;
  }

  /** Whether the machine has no list of some source yet, as after the source was added. */
  async lacksLists(): Promise<boolean> {
    const names = namesIn((await this.#path("Dir::State::Lists/d")) ?? "");
    // 'http://...' deb.debian.org_debian_dists_bookworm_InRelease 0
    const sources = (await this.#ask(["apt-get", "--print-uris", "update"])).matchAll(/^'.*' (\S+_)InRelease /gmu);
    return [...sources].some(([, source = ""]) => !names.some((name) => name.startsWith(source)));
  }

  /** Whether a list has the package, or this version of it: `nginx=1.22.1-9`. */
  async offers(name: string): Promise<boolean> {
    return /^Package: /mu.test(await this.#ask(["apt-cache", "show", "--no-all-versions", name]));
  }

  /** The machine's native architecture. Throws `Refused` (PACKAGE_FAILED). */
  async architecture(): Promise<string> {
    if (this.#architecture !== null) return this.#architecture;
    const result = await this.#run(["dpkg", "--print-architecture"], { timeoutS: queryTimeoutS });
    const message = "dpkg --print-architecture failed";
    const next = "dpkg --audit; dmesg | tail";
    this.#architecture = requireSuccess(result, "PACKAGE_FAILED", message, "dpkg", next).trim();
    return this.#architecture;
  }

  /**
   * Those of these installed packages that are marked as automatically installed. Apt's file is read, because
   * `apt-mark showauto` would load all lists of packages for each resource of each run.
   */
  async automaticAmong(names: readonly string[]): Promise<readonly string[]> {
    this.#marksFile ??= await this.#path("Dir::State::extended_states/f");
    const file = this.#marksFile ?? "";
    const marks = existsSync(file) ? readFileSync(file, "utf8").split("\n\n") : [];
    const automatic: string[] = [];
    for (const name of names) {
      // Apt records a package for all architectures under the native one.
      const [plainName, architecture = await this.architecture()] = name.split(":");
      const lines = [`Package: ${plainName}`, `Architecture: ${architecture}`, "Auto-Installed: 1"];
      if (marks.some((mark) => lines.every((line) => `\n${mark}\n`.includes(`\n${line}\n`)))) automatic.push(name);
    }
    return automatic;
  }

  /** The packages that provide a virtual one. */
  async providersOf(name: string): Promise<readonly string[]> {
    const shown = await this.#ask(["apt-cache", "showpkg", name]);
    // Apt takes a name that it does not know for a pattern.
    if (!shown.startsWith(`Package: ${name}\n`)) return [];
    const [, providers = ""] = shown.split(/^Reverse Provides: *$/mu);
    return [...new Set([...providers.matchAll(/^(\S+) /gmu)].map(([, provider = ""]) => provider))];
  }

  /** Whether an installed package provides this name. */
  async isProvided(name: string): Promise<boolean> {
    // eslint-disable-next-line no-template-curly-in-string -- dpkg-query fills these in
    const lines = await this.#ask(["dpkg-query", "-W", "-f", "${db:Status-Status}, ${Provides}\\n"]);
    return lines.split("\n").some((line) => {
      const [state = "", ...provided] = line.split(", ");
      return isWhole(state) && provided.some((one) => one.split(" ")[0] === name);
    });
  }

  async #states(): Promise<readonly PackageState[]> {
    // eslint-disable-next-line no-template-curly-in-string -- dpkg-query fills these in
    const lines = await this.#ask(["dpkg-query", "-W", "-f", "${Status} ${binary:Package} ${Version}\\n"]);
    return lines.split("\n").map((line) => {
      const [want, flag, state = "", name = "", version = ""] = line.split(" ");
      return {
        name,
        version,
        state,
        isGoing: want === "deinstall" || want === "purge",
        needsUnpacking: flag === "reinstreq",
      };
    });
  }

  /** All that decides which lists there are: a new source, a key or a proxy changes it. */
  #settings(): Promise<string> {
    const files = `find -L "$etc" /usr/share/keyrings -type f -printf '%p %i %s %T@\\n'`;
    return this.#ask(["sh", "-c", `eval "$(apt-config shell etc Dir::Etc/d)"; ${files} 2>/dev/null | sort`]);
  }

  async #path(setting: string): Promise<string | undefined> {
    return /^path='(.*)'$/mu.exec(await this.#ask(["apt-config", "shell", "path", setting]))?.[1];
  }

  async #ask(words: Words): Promise<string> {
    const result = await this.#run(words, { timeoutS: queryTimeoutS, outputBytesMax });
    return result.type === "exit" ? result.output : "";
  }
}

/** Whether a package in this state of dpkg is installed and set up. */
export function isWhole(state: string): boolean {
  return state === "installed" || state.startsWith("triggers-");
}

/** What apt or dpkg said of a lock that kept it from beginning; null when it did begin, or failed otherwise. */
function lockIn(result: ProgramResult): string | null {
  if (result.type !== "exit" || result.code === 0) return null;
  // A package's script may have failed on the lock, which the apt that runs it holds. Waiting would not help then.
  if (/^E: Sub-process |^Errors were encountered/mu.test(result.output)) return null;
  const line = /^(?:E: Could not get lock .*|dpkg: error: .*\block.*by another process.*)$/mu.exec(result.output);
  return line?.[0] ?? null;
}

function namesIn(folder: string): readonly string[] {
  try {
    return readdirSync(folder);
  } catch (caught) {
    if (systemCode(caught) === undefined) throw caught;
    return [];
  }
}
