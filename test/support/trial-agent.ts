/** A real agent of one test, ended with it at the latest; and what `vigo status` says of it. */
import { join } from "node:path";
import { expect, onTestFinished } from "vitest";
import { StateDir } from "../../src/programs/agent/state-dir.ts";
import { statusText, type AgentStatus } from "../../src/programs/agent/status.ts";
import { eventually, expectAnswer, type TrialServer } from "../../src/programs/trial/trial.ts";
import { TrialMachine } from "../../src/programs/trial/trial-agent.ts";
import { waitTimeoutMs } from "./timeouts.ts";
import { runProgram, type Ended } from "./run-program.ts";
import { readAgentStatus } from "./verb-schemas.ts";
import { tempFolder } from "./temp-folder.ts";

export class TrialAgent extends TrialMachine {
  constructor(hostname: string, root: string = join(tempFolder(), "root")) {
    super(hostname, root);
  }

  vigo(...args: string[]): Promise<Ended> {
    return runProgram("vigo", [...args, "--root", this.root]);
  }

  enroll(token: string, ...args: string[]): Promise<Ended> {
    return this.vigo("enroll", "--token", token, "--hostname", this.hostname, ...args);
  }

  /** As the command says it, without a process of its own. */
  status(): AgentStatus {
    return readAgentStatus(statusText(new StateDir(this.state, () => undefined), "json", this.root));
  }

  override start(command: readonly string[] = ["run"]): void {
    super.start(command);
    onTestFinished(() => this.signal("SIGKILL"));
  }

  /** The number of times its log contains the text. */
  logCount(text: string): number {
    return this.log().split(text).length - 1;
  }

  waitForLog(text: string, times = 1): Promise<void> {
    const holds = (): Promise<boolean> => Promise.resolve(this.logCount(text) >= times);
    return eventually(holds, waitTimeoutMs, () => `the agent does not say ${text}:\n${this.log()}`);
  }
}

/** A token for a hostname or pattern, made by this bolt. */
export async function tokenOf(server: TrialServer, pattern: string, count = 1): Promise<string> {
  const made = expectAnswer(await server.ask("token-create", { pattern, count }), "voucher");
  return made.token ?? "";
}

/** A counter of a server's metrics; 0 when it is not there. */
export async function metricOf(server: TrialServer, line: string): Promise<number> {
  const text = await server.client().get("/metrics");
  const found = text.split("\n").find((one) => one.startsWith(`${line} `));
  return Number(found?.slice(line.length + 1) ?? 0);
}

export async function enrolledAgent(at: TrialServer, hostname: string): Promise<TrialAgent> {
  const agent = new TrialAgent(hostname);
  await agent.enrollHere(await tokenOf(at, hostname), waitTimeoutMs);
  return agent;
}

/** Waits until so many agents are connected. */
export async function expectStreams(at: TrialServer, count: number): Promise<void> {
  await expect.poll(() => metricOf(at, "vigo_agent_streams")).toBe(count);
}
