/**
 * Measures the time from the order to halt a rollout until every bolt knows of it. Each bolt is a real server with its own
 * process and database. The moment is taken from their logs, because asking them all meanwhile would slow them down.
 * Afterwards each has to confirm the halt over its API.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { required } from "../../../src/core/kernel/assert.ts";
import { writeTrialStacks } from "../../../src/programs/trial/trial-policy.ts";
import { eventually, expectAnswer, foundTrial, type TrialServer } from "../../../src/programs/trial/trial.ts";
import { quantileOf, repeated, type Report } from "../../bench/figure.ts";
import { LoadAgent } from "./load-agent.ts";
import { eachOf, enrollmentToken, prepareServers, restart } from "./setup.ts";

const timeoutMs = 120_000;
const askEveryMs = 20;
const readEveryMs = 200;
/** A server logs ten halts a minute at most. The pause also keeps flood protection out of the figures. */
const betweenMs = 6_000;

export async function benchHalt(report: Report, { bolts, halts }: { bolts: number; halts: number }): Promise<void> {
  const names = repeated(bolts, (at) => (at === 0 ? "east" : `bolt${at}`));
  const servers = await prepareServers({ names, multicast: "on" });
  const [east] = servers;
  await eachOf(servers, 2, restart);
  await foundTrial(servers);
  await allLinked(servers);
  // This agent becomes the canary and never applies the version, so the rollout stays in its first wave.
  await LoadAgent.enroll(0, east, await enrollmentToken(east, 1));
  writeTrialStacks(east.dataDir);
  expectAnswer(await east.ask("config-publish", { staging: "staged" }), "published");
  await allSay(servers, "running");
  const tookMs: number[] = [];
  const answeredMs: number[] = [];
  for (let round = 0; round < halts; round++) {
    const server = required(servers[round % bolts], "a server is missing");
    await sleep(betweenMs);
    const beganMs = Date.now();
    expectAnswer(await server.ask("rollout-halt", {}), "rollout-ordered");
    answeredMs.push(Date.now() - beganMs);
    tookMs.push((await lastHaltMs(servers, beganMs)) - beganMs);
    await allSay(servers, "halted");
    expectAnswer(await server.ask("rollout-resume", {}), "rollout-ordered");
    await allSay(servers, "running");
  }
  report(`halt_to_${bolts}_ms_p50`, quantileOf(tookMs, 0.5), "ms");
  report(`halt_to_${bolts}_ms_max`, quantileOf(tookMs, 1), "ms");
  report("halt_answered_ms_p50", quantileOf(answeredMs, 0.5), "ms");
}

/** Waits until every server has logged a halt since that moment, and returns when the last one did. */
async function lastHaltMs(servers: readonly TrialServer[], sinceMs: number): Promise<number> {
  for (const server of servers) {
    const hasLogged = (): Promise<boolean> => Promise.resolve(loggedHaltMs(server) >= sinceMs);
    await eventually(hasLogged, timeoutMs, () => `${server.name} has logged no halt`, readEveryMs);
  }
  return Math.max(...servers.map(loggedHaltMs));
}

/** The time of the newest halt in the whole lines of a server's log; 0 without one. */
function loggedHaltMs(server: TrialServer): number {
  const lines = server.log().split("\n").slice(0, -1);
  const line = lines.findLast((one) => one.includes('"rollout-halted"'));
  return line === undefined ? 0 : Date.parse((JSON.parse(line) as { time: string }).time);
}

async function allLinked(servers: readonly TrialServer[]): Promise<void> {
  for (const server of servers) {
    const isLinked = async (): Promise<boolean> => {
      const { bolts } = expectAnswer(await server.ask("status", {}), "status").status;
      return bolts.filter(({ linkUp }) => linkUp === true).length === servers.length - 1;
    };
    await eventually(isLinked, timeoutMs, () => `${server.name} has no stream to some bolts`);
  }
}

async function allSay(servers: readonly TrialServer[], state: "running" | "halted"): Promise<void> {
  const says = (server: TrialServer): Promise<void> =>
    eventually(
      async () => expectAnswer(await server.ask("rollout-status", {}), "rollout").rollout?.state === state,
      timeoutMs,
      () => `the rollout is not ${state} at ${server.name}`,
      askEveryMs,
    );
  await Promise.all(servers.map(says));
}
