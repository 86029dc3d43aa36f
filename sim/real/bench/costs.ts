/**
 * Measures what the simulator lets work cost (sim/world/costs.ts): the processor time of a real server for each kind of
 * work. All but the connection itself is done on connections that are open already.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { envoyTlsOf } from "../../../src/adapters/crypto/envoy-certificate.ts";
import { backlogLimits } from "../../../src/core/driver/work-queue.ts";
import { required } from "../../../src/core/kernel/assert.ts";
import type { BoltId } from "../../../src/core/kernel/id.ts";
import { writeTrialStacks } from "../../../src/programs/trial/trial-policy.ts";
import { eventually, expectAnswer, foundTrial, type TrialServer } from "../../../src/programs/trial/trial.ts";
import { AgentConnection } from "../../../transports/grpc/agent-connection.ts";
import { preparedTls } from "../../../transports/grpc/client.ts";
import { repeated, type Report } from "../../bench/figure.ts";
import { connectAs, doorOf, keyOf, LoadAgent } from "./load-agent.ts";
import { connectsAtOnce, eachOf, enrollmentToken, prepareServers, restart, restMs, usageOf } from "./setup.ts";

/** Cheap work is done so many times by each agent. */
const rounds = 8;
/** So many connections are opened before their first requests; the server closes those that stay silent for long. */
const batch = 100;

/** One agent's part in a round. It returns false if the server has not done the work. */
type Work = (number: number, round: number) => Promise<unknown>;

export async function benchCosts(report: Report, { agents: count }: { agents: number }): Promise<void> {
  const [east, second] = await prepareServers({ names: ["east", "west"], nodes: count, interval: "1s" });
  const west = required(second, "there is no second server");
  for (const server of [east, west]) await restart(server);
  await foundTrial([east, west]);
  const token = await enrollmentToken(east, count);
  const { issuer } = token.message;
  const agents: LoadAgent[] = [];
  const agent = (number: number): LoadAgent => required(agents[number], "an agent is not enrolled");
  const checkIn: Work = async (number) => (await agent(number).checkIn("stream")) === "served";
  const costUs = (server: TrialServer, times: number, work: Work): Promise<number> =>
    meanUs(server, count, times, work);

  const enrollmentUs = await firstRequestUs(east, issuer, count, async (number, connection) => {
    agents[number] = await LoadAgent.enrollOn(connection, number, token);
  });
  await eachOf(agents, connectsAtOnce, (one) => one.arrive());
  const connectionUs = await costUs(east, 1, async (number) => {
    agent(number).moveTo(await connectAs(number, east, issuer));
    await agent(number).arrive();
  });
  report("cost_connection_us", connectionUs, "us");
  report("cost_abandoned_connection_us", await abandonedUs(east, issuer), "us");
  report("cost_enrollment_us", enrollmentUs, "us");
  report("cost_report_us", await costUs(east, rounds, (number, round) => agent(number).report(round + 1)), "us");
  const checkinUs = await costUs(east, rounds, checkIn);
  report("cost_checkin_us", checkinUs, "us");
  writeTrialStacks(east.dataDir);
  expectAnswer(await east.ask("config-publish", {}), "published");
  report("cost_catalog_us", (await costUs(east, 1, checkIn)) - checkinUs, "us");

  await east.end("SIGKILL");
  const isFenced = async (): Promise<boolean> => (await west.ask("takeover", { bolt: issuer })).answer === "fenced";
  await eventually(isFenced, 60_000, () => "the dead server was not fenced");
  const adopter = expectAnswer(await west.ask("status", {}), "status").status.self as BoltId;
  const adoptionUs = await firstRequestUs(west, adopter, count, async (number, connection) => {
    agent(number).moveTo(connection);
    if (!(await agent(number).askAdoption())) throw new Error("an agent was not adopted");
  });
  report("cost_adoption_us", adoptionUs, "us");
}

/** The server's processor time for one piece of the work, once it has come to rest from the work before. */
async function meanUs(server: TrialServer, count: number, times: number, work: Work): Promise<number> {
  await sleep(restMs);
  const beforeMs = usageOf(server).cpuMs;
  const numbers = repeated(count, (number) => number);
  for (let round = 0; round < times; round++) {
    await eachOf(numbers, connectsAtOnce, async (number) => {
      if ((await work(number, round)) === false) throw new Error("the server has refused work that is measured");
    });
  }
  return (1_000 * (usageOf(server).cpuMs - beforeMs)) / (times * count);
}

/** The time for a connection whose agent has given up while it waited in the backlog of a suspended server. */
async function abandonedUs(server: TrialServer, bolt: BoltId): Promise<number> {
  const ignore = (): void => undefined;
  const tls = preparedTls(envoyTlsOf(keyOf(0)));
  const options = { endpoint: doorOf(server, bolt), tls, connectMs: restMs, onPush: ignore, onDown: ignore };
  await sleep(restMs);
  server.signal("SIGSTOP");
  const beforeMs = usageOf(server).cpuMs;
  await Promise.all(repeated(backlogLimits.waitingMax, () => AgentConnection.connect(options)));
  server.signal("SIGCONT");
  // Connections are accepted in their order, so this one is open when all before it are done.
  (await connectAs(0, server, bolt)).close();
  return (1_000 * (usageOf(server).cpuMs - beforeMs)) / backlogLimits.waitingMax;
}

/** The server's processor time for the first request on a new connection, without that connection. */
async function firstRequestUs(
  server: TrialServer,
  bolt: BoltId,
  count: number,
  ask: (number: number, connection: AgentConnection) => Promise<void>,
): Promise<number> {
  let spentMs = 0;
  for (let from = 0; from < count; from += batch) {
    const opened = await Promise.all(
      repeated(Math.min(batch, count - from), (at) => connectAs(from + at, server, bolt)),
    );
    const beforeMs = usageOf(server).cpuMs;
    await eachOf([...opened.entries()], connectsAtOnce, ([at, connection]) => ask(from + at, connection));
    spentMs += usageOf(server).cpuMs - beforeMs;
  }
  return (1_000 * spentMs) / count;
}
