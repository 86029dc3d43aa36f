/** Dnf 4 and rpm of the machine for the time of one run: calls them, and waits for other programs that change packages. */
import { Refused } from "../../../../adapters/os/refused.ts";
import { requireSuccess } from "../commands/program-result.ts";
import type { ProgramOptions, ProgramResult, RunProgram } from "../commands/program.ts";
import { PackageLock, type LockWait } from "./package-lock.ts";

/** A question may have to fetch the lists of all repositories first. */
const asking: ProgramOptions = { timeoutS: 900, outputBytesMax: 4_194_304, cwd: "/", env: { HOME: "/root" } };
/** The time is long, because killing dnf leaves packages half installed. */
const changing: ProgramOptions = { ...asking, timeoutS: 3_600, isChange: true };
/** Each try starts Python. */
const lockPauseS = 3;

/** Whatever dnf.conf says, dnf prints its plan, skips no package, and neither adds nor removes more than it has to. */
const dnf = [
  "dnf",
  "--color=never",
  "--debuglevel=2",
  "--setopt=exit_on_lock=True",
  "--setopt=strict=True",
  "--setopt=install_weak_deps=False",
  "--setopt=clean_requirements_on_remove=False",
] as const;

/** For a command about installed packages, which should not depend on the network. */
export const offline = "--disablerepo=*";

/** With `repo_gpgcheck`, dnf asks before it trusts the `gpgkey` for a list, and `--assumeno` declines that too. */
const declinedKey = /^Importing GPG key /mu;

export class Dnf {
  /** A dry run fetches no lists. */
  readonly isDry: boolean;
  /** The failures of a shared call that their resources have yet to report, by the names of those. */
  readonly failures = new Map<string, Refused>();
  readonly #run: RunProgram;
  readonly #lock: PackageLock;
  #isUsable = false;
  #hasRefreshed = false;
  /** Answers about installed packages, which hold until the next change. */
  readonly #answers = new Map<string, string>();

  constructor(run: RunProgram, options: LockWait & { readonly dryRun: boolean }) {
    this.#run = run;
    this.#lock = new PackageLock(options, lockPauseS);
    this.isDry = options.dryRun;
  }

  /** Whether lists that dnf takes for current may be fetched again. That is so once in a run. */
  takeRefresh(): boolean {
    const isAllowed = !this.isDry && !this.#hasRefreshed;
    this.#hasRefreshed = true;
    return isAllowed;
  }

  /** Has dnf print what it would do. It ends with 1 then, as it does for a failure. */
  async simulate(args: readonly string[]): Promise<ProgramResult> {
    const ask = (...words: string[]): Promise<ProgramResult> =>
      this.#unlocked(() => this.#run([...dnf, ...words], asking));
    const result = await ask("--assumeno", ...(this.isDry ? ["--cacheonly"] : []), ...args);
    if (this.isDry || result.type !== "exit" || !declinedKey.test(result.output)) return result;
    await ask("--assumeyes", "--refresh", "makecache");
    return ask("--assumeno", ...args);
  }

  /** The same for several commands as one transaction, with the lists that are there. */
  simulateAll(commands: readonly string[]): Promise<ProgramResult> {
    const shell = [...dnf, "--assumeno", "--cacheonly", "--allowerasing", "shell", "/dev/stdin"];
    return this.#unlocked(() =>
      this.#run(["sh", "-c", 'echo "$0" | "$@"', [...commands, "run"].join("\n"), ...shell], asking),
    );
  }

  /**
   * Makes a change. If packages are to be `removed`, all others are protected, so that dnf takes no more than was
   * simulated, should another program have installed something since.
   */
  change(args: readonly string[], removed: readonly string[] = []): Promise<ProgramResult> {
    this.#answers.clear();
    return this.#unlocked(async () => {
      const all = removed.length === 0 ? [] : await this.query("%{NAME}", ["--all"]);
      const kept = all.filter((name) => !removed.includes(name)).join(",");
      const guard = removed.length === 0 ? [] : ["--allowerasing", `--setopt=protected_packages=${kept}`];
      return this.#run([...dnf, "--assumeyes", ...guard, ...args], changing);
    }, args.join(" ").includes("versionlock add"));
  }

  /** What dnf says about the installed packages. It waits for no lock, so the answer may be an error's text. */
  async tell(args: readonly string[]): Promise<string> {
    const known = this.#answers.get(args.join(" "));
    if (known !== undefined) return known;
    const result = await this.#run([...dnf, "--noplugins", offline, ...args], asking);
    const output = result.type === "exit" ? result.output : "";
    this.#answers.set(args.join(" "), output);
    return output;
  }

  /** A line of this format for each package that rpm selects. Throws `Refused`. */
  async query(format: string, selection: readonly string[]): Promise<readonly string[]> {
    // The mark tells answers from warnings, and the brackets repeat the format for a tag with several values.
    const line = format.includes("FILE") ? `[> ${format}\\n]` : `> ${format}\\n`;
    const result = await this.#run(["rpm", "--query", "--queryformat", line, ...selection], asking);
    if (result.type === "not-started") throw lacksDnf("rpm");
    // Rpm also says that no package provides a name when it cannot open its database.
    if (result.type === "exit" && /^no package provides /mu.test(result.output) && !/^error: /mu.test(result.output))
      return [];
    const output = requireSuccess(
      result,
      "PACKAGE_FAILED",
      "rpm did not answer",
      selection.at(-1) ?? "",
      "rpmdb --verifydb",
    );
    return output.split("\n").flatMap((one) => (one.startsWith("> ") ? one.slice(2) : []));
  }

  /** The names that the plug-in versionlock holds; null without that plug-in. */
  async held(): Promise<readonly string[] | null> {
    const result = await this.#run(["cat", "/etc/dnf/plugins/versionlock.list"], asking);
    if (result.type !== "exit" || result.code !== 0) return null;
    return [...result.output.matchAll(/^(?:\d+:)?(\w\S*)-[^\s-]+-[^\s-]+$/gmu)].map(([, name = ""]) => name);
  }

  async #unlocked(call: () => Promise<ProgramResult>, isForHold = false): Promise<ProgramResult> {
    await this.#requireUsable();
    for (;;) {
      const result = await call();
      const lock = lockIn(result);
      if (lock === undefined) return result;
      await this.#lock.wait(lock, isForHold);
    }
  }

  /** Dnf 5 and microdnf go by the same name, but have other options and print other plans. */
  async #requireUsable(): Promise<void> {
    if (this.#isUsable) return;
    const result = await this.#run(["sh", "-c", 'readlink -e "$(command -v dnf)" || echo none'], asking);
    const path = requireSuccess(result, "PACKAGE_FAILED", "dnf could not be looked for", "dnf").trim();
    if (!/\/dnf(?:-3|4)?$/u.test(path)) throw lacksDnf(path === "none" ? "dnf" : path);
    this.#isUsable = true;
  }
}

function lacksDnf(value: string): Refused {
  const message = "Packages of the Red Hat family need rpm and dnf 4; use a `command` with yum 3, microdnf or dnf 5.";
  return new Refused({ code: "NO_APT", message, value, next: "dnf --version" });
}

/** What dnf or rpm said of a lock that kept it from beginning. A package's script that meets the lock waits in vain. */
function lockIn(result: ProgramResult): string | undefined {
  if (result.type !== "exit" || result.code === 0 || result.output.includes("Running scriptlet")) return undefined;
  return /^.*(?:already locked by \d+|transaction lock .*temporarily unavailable).*$/mu.exec(result.output)?.[0];
}
