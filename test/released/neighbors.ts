/** What the tests share that run the programs of a release beside today's. */
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { loadText } from "../../src/adapters/os/files.ts";
import { TrialMachine } from "../../src/programs/trial/trial-agent.ts";
import { writeTrialStacks } from "../../src/programs/trial/trial-policy.ts";
import type { TrialServer } from "../../src/programs/trial/trial.ts";
import { tempFolder } from "../support/temp-folder.ts";
import { tokenOf } from "../support/trial-agent.ts";
import type { Programs } from "./releases.ts";

/** Starts the server from these programs, whether or not it was running. */
export async function restart(server: TrialServer, { vigosrv }: Programs): Promise<void> {
  await server.end();
  server.start([], vigosrv);
  await server.ready();
}

/** What a program prints; throws if it fails. */
export function node(...args: readonly string[]): string {
  return execFileSync(process.execPath, args, { encoding: "utf8", stdio: "pipe" });
}

/** Enrolls the machine NAME.SERVER.example.com, whose agent then runs until the test ends. */
export async function startAgent(
  at: TrialServer,
  name: string,
  vigo: string,
  enroll = "enroll",
): Promise<TrialMachine> {
  const machine = new TrialMachine(`${name}.${at.name}.example.com`, tempFolder());
  const { hostname, root } = machine;
  node(vigo, enroll, "--token", await tokenOf(at, hostname), "--hostname", hostname, "--root", root);
  machine.start(["run"], vigo);
  onTestFinished(() => machine.signal("SIGKILL"));
  return machine;
}

/** Writes the server's stacks/, with which machines say the word. Every release reads it, unless `more` needs a later. */
export function stacksSaying({ dataDir }: TrialServer, word: string, more = ""): string {
  const stacks = writeTrialStacks(dataDir, 1);
  const resources = `[{directory: /etc}, {file: /says, content: ${word}}, ${more}]`;
  writeFileSync(join(stacks, "configcrates", "welcome.vgo"), `resources: ${resources}\n`);
  return stacks;
}

export function said({ root }: TrialMachine, file = "says"): string | undefined {
  return loadText(join(root, file), 100);
}
