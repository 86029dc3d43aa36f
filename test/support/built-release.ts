/** Releases of this checkout, compressed little, and a shell on the machines that they are installed on. */
import { cpSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { onTestFinished } from "vitest";
import { runTool } from "../../src/packaging/build.ts";
import { makeRelease, type ReleaseOptions } from "../../src/packaging/release.ts";
import type { SystemdMachine } from "./systemd-machine.ts";
import { tempFolder } from "./temp-folder.ts";

export const downloads: string = resolve(".build/downloads");
export const ownProcessor: "x64" | "arm64" = process.arch === "arm64" ? "arm64" : "x64";

/** Unless told otherwise, the packages for this machine. */
export function buildRelease(out: string, options: Partial<ReleaseOptions> = {}): Promise<void> {
  const places = { checkout: resolve("."), run: resolve(".build/run"), cache: downloads, out };
  const little = { quick: true, processors: [ownProcessor], parts: ["deb"] } as const;
  return makeRelease({ ...places, ...little, onStep: () => undefined, ...options });
}

/** Until the test ends, gpg has a home of its own with one new key for each owner. Returns the first owner. */
export function trialKey(owner = "Trial <trial@example.com>", ...others: readonly string[]): string {
  const before = process.env["GNUPGHOME"];
  process.env["GNUPGHOME"] = tempFolder();
  onTestFinished(() => {
    runTool(["gpgconf", "--kill", "gpg-agent"]);
    if (before === undefined) delete process.env["GNUPGHOME"];
    else process.env["GNUPGHOME"] = before;
  });
  for (const one of [owner, ...others])
    runTool(["gpg", "--batch", "--passphrase", "", "--quick-generate-key", one, "ed25519", "sign", "never"]);
  return owner;
}

/** The folder of a copy of the built programs that calls itself a later version. */
export function laterPrograms(): string {
  const run = tempFolder();
  cpSync(".build/run", run, { recursive: true });
  const version = readFileSync(join(run, "VERSION"), "utf8").trim();
  for (const name of readdirSync(run, { recursive: true, encoding: "utf8" })) {
    if (!/(?:\.c?js|VERSION)$/u.test(name)) continue;
    writeFileSync(join(run, name), readFileSync(join(run, name), "utf8").replaceAll(version, `${version}.1`));
  }
  return run;
}

export function versionIn(release: string): string {
  return /vigo-(\S+)-script/u.exec(readFileSync(join(release, "SHA256SUMS"), "utf8"))?.[1] ?? "";
}

/** Runs lines as root, and gives all that they print. Throws with that when one fails. */
export type RootShell = (lines: string) => string;

export function shellOf(machine: SystemdMachine): RootShell {
  const environment = ["HOME=/root", "PATH=/usr/local/bin:/usr/sbin:/usr/bin", "DEBIAN_FRONTEND=noninteractive"];
  const told = 'cd; said=$(sh -ec "$0" 2>&1) || { echo "$said" >&2; exit 1; }; printf %s "$said"';
  return (lines) => machine.ask("env", "-i", ...environment, "sh", "-c", told, lines);
}

/** The line for a new machine as the server tells it, with a token. */
export function bootstrapLine(server: RootShell, hostname: string): string {
  const said = server(`vigocli envoys token create ${hostname} > token`);
  return /curl .*/u.exec(said)?.[0].replace("TEXT", server("cat token")) ?? "false";
}

/** Prints the program of each agent that runs. */
export const runningAgents =
  "for p in $(grep -lasP 'run\\x00--log-format' /proc/[0-9]*/cmdline); do readlink $(dirname $p)/exe; done";
