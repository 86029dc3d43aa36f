/** A machine for tests of users and groups: the real useradd and its kin, and the agent's engine, on a copy of /etc. */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { chmodSync } from "node:fs";
import { expect, onTestFinished } from "vitest";
import type { Resource } from "../../src/core/policy/resource.ts";
import type { ApplyJob, Told } from "./accounts-child.ts";
import { tempFolder } from "./temp-folder.ts";
import { joinedFile } from "./joined-code.ts";

export interface AccountsMachine {
  readonly folder: string;
  readonly home: string;
  /** The process of the agent's engine. */
  readonly pid: number | undefined;
  /** The results, as `changed` or `failed KEYS_UNSAFE`. */
  readonly apply: (resources: readonly Resource[], dryRun?: boolean) => Promise<string[]>;
  /** The same, after a dry run that has to foretell them. */
  readonly run: (...resources: readonly Resource[]) => Promise<string[]>;
  /** The results of a run with what it tells of each. */
  readonly details: (...resources: readonly Resource[]) => Promise<readonly Told[]>;
  /** A run whose changes are kept, or one that takes them back. */
  readonly guarded: (guard: "keep" | "undo", ...resources: readonly Resource[]) => Promise<readonly Told[]>;
  /** Runs a script in `folder`. */
  readonly sh: (script: string) => string;
  /** Starts a process of this user, and returns what ends it. */
  readonly occupy: (user: string) => Promise<() => Promise<void>>;
}

/** Its /etc, /var/log and /usr/local/sbin are its own; `folder` is seen by the test too. `own`: further namespaces. */
export async function accountsMachine(...own: readonly "--net"[]): Promise<AccountsMachine> {
  const layers = tempFolder();
  const folder = tempFolder();
  const stateFolder = tempFolder();
  chmodSync(folder, 0o755);
  const script = `mount -t tmpfs tmpfs "$0"; cd "$0"; mkdir up work
    mount -t overlay overlay -o lowerdir=/etc,upperdir=up,workdir=work /etc
    for own in /var/log /usr/local/sbin; do mount -t tmpfs -o mode=755 tmpfs $own; done; exec "$@"`;
  const program = joinedFile(new URL("./accounts-child.ts", import.meta.url));
  const words = ["--mount", ...own, "--propagation=private", "sh", "-ec", script, layers, process.execPath, program];
  const agent = spawn("unshare", words, { stdio: ["ignore", "inherit", "inherit", "ipc"] });
  onTestFinished(() => void agent.kill());
  const ended = once(agent, "exit");
  const next = async (): Promise<unknown> => (await Promise.race([once(agent, "message"), ended]))[0];
  expect(await next()).toBe("ready");
  const enter = ["--mount", ...own, `--target=${agent.pid}`];
  const order = async (
    resources: readonly Resource[],
    dryRun: boolean,
    guard?: ApplyJob["guard"],
  ): Promise<readonly Told[]> => {
    agent.send({ resources, dryRun, stateFolder, ...(guard && { guard }) } satisfies ApplyJob);
    return (await next()) as readonly Told[];
  };
  const details: AccountsMachine["details"] = (...resources) => order(resources, false);
  const apply: AccountsMachine["apply"] = async (resources, dryRun = false) => {
    const told = await order(resources, dryRun);
    return told.map(({ result, detail }) => (result === "failed" ? `failed ${detail.split(":")[0]}` : result));
  };
  const sh = (text: string): string =>
    execFileSync("nsenter", [...enter, "sh", "-ec", `cd "$0"; ${text}`, folder], { encoding: "utf8" }).trim();
  const run: AccountsMachine["run"] = async (...resources) => {
    const state = (): string => sh(`cat /etc/passwd /etc/shadow /etc/group; ls -lRA --full-time . ${stateFolder}`);
    const before = state();
    const foretold = await apply(resources, true);
    expect(state()).toBe(before);
    expect(await apply(resources)).toEqual(foretold);
    return foretold;
  };
  const occupy: AccountsMachine["occupy"] = async (user) => {
    const held = spawn("nsenter", [...enter, "setpriv", `--reuid=${user}`, "sh", "-c", "echo; read -r _"]);
    onTestFinished(() => void held.kill());
    await once(held.stdout, "data");
    return async () => {
      held.kill();
      await once(held, "exit");
    };
  };
  const guarded: AccountsMachine["guarded"] = (guard, ...resources) => order(resources, false, guard);
  return { folder, pid: agent.pid, guarded, home: `${folder}/alice`, apply, run, details, sh, occupy };
}

export function keyOf(letter: string): string {
  return `ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIA${letter.repeat(42)} ${letter}@laptop`;
}
