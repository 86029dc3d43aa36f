/**
 * A machine that systemd runs: a real systemd as the first process of namespaces of its own, with no unit files but
 * those that a test writes. It shares the file system except /run, /etc/systemd and where distributions put their
 * units, and a control group of its own; everything goes with the test. Needs root, systemd and cgroup v2.
 */
import { execFileSync, spawn, spawnSync, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, readdirSync, rmdirSync } from "node:fs";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import type { Resource } from "../../src/core/policy/resource.ts";
import { waitTimeoutMs } from "./timeouts.ts";
import { scriptArguments } from "./joined-code.ts";

const systemd = "/lib/systemd/systemd";

/** Whether this machine can run one. Says loudly when not. */
export const canRunSystemd: boolean = tryUnshare();

export class SystemdMachine {
  /** Ends all its processes at once, without a word to any. */
  readonly switchOff: () => Promise<void>;
  readonly #first: number;

  private constructor(first: number, switchOff: () => Promise<void>) {
    this.#first = first;
    this.switchOff = switchOff;
  }

  /**
   * Resolves when systemd has started everything that it wants to. `mounts`: a script for other file systems.
   * `network`: the name of a network namespace, instead of this machine's.
   */
  static async start(mounts: string = sharedMounts, network?: string): Promise<SystemdMachine> {
    const group = mkdtempSync(join(groups() ?? "", "vigo-test-"));
    const words = "--cgroup --pid --fork --mount --uts --ipc";
    const inNetwork = network === undefined ? "" : `nsenter --net=/run/netns/${network}`;
    const enter = `echo $$ > ${group}/cgroup.procs; exec ${inNetwork} unshare ${words} sh -c "$0"`;
    const outer = spawn("sh", ["-c", enter, `${mounts}${begin}`], { stdio: ["ignore", "ignore", "pipe"] });
    let said = "";
    outer.stderr.setEncoding("utf8").on("data", (text: string) => (said += text));
    const until = Date.now() + waitTimeoutMs;
    let ended: Promise<void> | undefined;
    const switchOff = (): Promise<void> => (ended ??= end(outer, group));
    onTestFinished(switchOff);
    for (;;) {
      const first = Number(childOf(outer));
      if (first > 0 && ["running", "degraded"].includes(stateOf(first))) return new SystemdMachine(first, switchOff);
      if (Date.now() > until || outer.exitCode !== null) throw new Error(`systemd does not start: ${said}`);
      await new Promise((resolve) => setTimeout(resolve, 100));
    }
  }

  /** The words of a command that runs the words after them on the machine. */
  get entrance(): readonly string[] {
    return ["nsenter", ...inside(this.#first)];
  }

  /** The output of a program on the machine. */
  ask(...words: string[]): string {
    return execFileSync("nsenter", [...inside(this.#first), ...words], { encoding: "utf8" }).trim();
  }

  /**
   * Applies the resources there, by a process of its own; gives `result: detail` of each, or the run's error.
   * `changeS`: how long a program that changes the machine is waited for at most.
   */
  apply(resources: readonly Resource[], dryRun = false, changeS = 3_600, guard?: "keep" | "undo"): string[] {
    const support = new URL("./apply-catalog.ts", import.meta.url).href;
    const programs = new URL("../../src/programs/agent/resources/commands/program.ts", import.meta.url).href;
    const program = `const { applyIn } = await import(${JSON.stringify(support)});
      const [resources, dryRun] = JSON.parse(process.argv[1]);
      const real = (await import(${JSON.stringify(programs)})).createProgramRunner(null);
      const run = (words, how) =>
        real(words, how.isChange ? { ...how, timeoutS: Math.min(how.timeoutS, ${changeS}) } : how);
      const told = [];
      const onResult = (_id, result, detail) => void told.push(detail === "" ? result : result + ": " + detail);
      const type = ${JSON.stringify(guard ?? null)};
      const guarded = type && { stateFolder: "/run/vigo-state", guard: { type, key: "k", before: () => [] } };
      const { error } = await applyIn(null, resources, { dryRun, onResult, run, ...guarded });
      console.log(JSON.stringify(error === null ? told : [...told, error]));`;
    const node = [process.execPath, ...scriptArguments(program)];
    return JSON.parse(this.ask(...node, JSON.stringify([resources, dryRun]))) as string[];
  }
}

/** Mounts what the machine has for itself. */
export const sharedMounts = `
  set -e
  mount --make-rprivate /
  umount -l /sys/fs/cgroup
  mount -t cgroup2 none /sys/fs/cgroup
  mount -t proc proc /proc
  mount -t tmpfs none /run
  mount -t tmpfs none /etc/systemd
  mkdir -p /run/lock /run/empty /etc/systemd/system
  mount --bind /run/empty /lib/systemd/system
`;

/** Becomes the first process of the machine. */
const begin = `
  for name in sysinit basic default multi-user shutdown; do
    printf '[Unit]\\nDefaultDependencies=no\\n' > /etc/systemd/system/$name.target
  done
  printf 'Wants=multi-user.target\\n' >> /etc/systemd/system/default.target
  exec env -i container=vigo-test PATH="$PATH" SYSTEMD_LOG_TARGET=console SYSTEMD_LOG_LEVEL=err \\
    SYSTEMD_GENERATOR_PATH=/run/empty ${systemd} --system --unit=default.target --show-status=0
`;

function inside(first: number): string[] {
  return ["-t", String(first), "-p", "-m", "-C", "-i", "-u", "-n", "--"];
}

function stateOf(first: number): string {
  const asked = spawnSync("nsenter", [...inside(first), "systemctl", "is-system-running"], { encoding: "utf8" });
  return asked.stdout.trim();
}

function childOf({ pid }: ChildProcess): string {
  const path = `/proc/${pid}/task/${pid}/children`;
  return existsSync(path) ? readFileSync(path, "utf8").trim() : "";
}

/** With their first process all processes of the machine end. */
async function end(outer: ChildProcess, group: string): Promise<void> {
  const first = Number(childOf(outer));
  if (first > 0) process.kill(first, "SIGKILL");
  else outer.kill("SIGKILL");
  if (outer.exitCode === null && outer.signalCode === null) await once(outer, "exit");
  removeGroups(group);
}

function removeGroups(group: string): void {
  for (const entry of readdirSync(group, { withFileTypes: true })) {
    if (entry.isDirectory()) removeGroups(join(group, entry.name));
  }
  rmdirSync(group);
}

/** The mount point of cgroup v2. */
function groups(): string | undefined {
  const mounts = readFileSync("/proc/self/mounts", "utf8").split("\n");
  return mounts.map((line) => line.split(" ")).find(([, , type]) => type === "cgroup2")?.[1];
}

function tryUnshare(): boolean {
  try {
    if (!existsSync(systemd) || groups() === undefined) throw new Error("no systemd, or no cgroup v2");
    execFileSync("unshare", ["--cgroup", "--pid", "--fork", "--mount", "--uts", "--ipc", "true"], { stdio: "pipe" });
    return true;
  } catch {
    process.stderr.write("\n*** SKIPPED: systemd cannot be run here, services were NOT tested ***\n\n");
    return false;
  }
}
