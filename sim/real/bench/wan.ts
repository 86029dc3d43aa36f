/**
 * Measures real bolts and agents on slow, distant and lossy lines. Where curl is the peer, it downloads as many bytes over
 * an equal line. Each trial has a network of its own.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { expectAnswer } from "../../../src/programs/trial/trial.ts";
import { medianOf, repeated, type Report } from "../../bench/figure.ts";
import { missingOn, thisSystem } from "../network/preflight.ts";
import type { HostedBolt } from "./hosted-bolt.ts";
import {
  has,
  hasFailed,
  holds,
  publish,
  Regions,
  secondsOf,
  secondsUntil,
  type Files,
  type LineTerms,
} from "./regions.ts";
import { restMs, usageOf } from "./setup.ts";

interface WanSizes {
  /** The number of the one trial to run; 0 for all. */
  readonly trial: number;
  readonly runs: number;
}

type Trial = (report: Report, regions: Regions, sizes: WanSizes) => Promise<void>;

const mebibyte = 1_048_576;
const ocean: LineTerms = { roundTripMs: 200, mbitPerS: 20 };
const trials: readonly Trial[] = [
  acrossAnOcean,
  withLoss,
  withABreak,
  withAStandby,
  inABranchOffice,
  withAHalt,
  inMemory,
];

export async function benchWan(report: Report, sizes: WanSizes): Promise<void> {
  const [missing] = missingOn(thisSystem(), { curl: "curl" });
  if (missing !== undefined) throw new Error(`it needs ${missing.what} (${missing.remedy})`);
  for (const trial of trials.filter((_, at) => sizes.trial === 0 || sizes.trial === at + 1)) {
    const regions = await Regions.open(4);
    try {
      await trial(report, regions, sizes);
    } finally {
      await regions.close();
    }
  }
}

function reportBeside(report: Report, name: string, seconds: readonly number[], curlSeconds: readonly number[]): void {
  report(`${name}_s`, medianOf(seconds), "s");
  report(`${name}_curl_s`, medianOf(curlSeconds), "s");
  report(`${name}_to_curl`, medianOf(seconds) / medianOf(curlSeconds), "x");
}

async function startPair(regions: Regions, settings: object = {}): Promise<[HostedBolt, HostedBolt]> {
  const near = await regions.startBolt(0, undefined, settings);
  return [near, await regions.startBolt(1, near, settings)];
}

/** The seconds from the start of a publish until the other bolt has its files. */
async function timeFetch(near: HostedBolt, far: HostedBolt, files: Files): Promise<number> {
  const published = publish(near, files);
  const [seconds] = await Promise.all([secondsUntil("the files have not arrived", () => holds(far, files)), published]);
  return seconds;
}

/** A publish is answered only once another bolt has its files, and some trials act before that. */
async function beginPublish(...terms: Parameters<typeof publish>): Promise<void> {
  const [bolt] = terms;
  const { rows } = await bolt.status();
  const isStored = async (): Promise<boolean> => (await bolt.status()).rows > rows;
  await Promise.race([publish(...terms), secondsUntil("the version is not stored", isStored)]);
}

async function push(bolt: HostedBolt): Promise<void> {
  expectAnswer(await bolt.client.ask("bolt-push", { bolt: bolt.name }), "pushed");
}

/** 6 MiB to a bolt, and to a machine. The first run of the bolts includes the opening of their bulk connection. */
async function acrossAnOcean(report: Report, regions: Regions, { runs }: WanSizes): Promise<void> {
  const [near, far] = await startPair(regions);
  await publish(near, {});
  const machines = await regions.startMachines(near, 2, 1);
  for (const host of [1, 2, 3]) await regions.setLine(host, ocean);
  const curl = await regions.plainDownloads(0, 3);
  const taken: Record<"bolt" | "agent" | "curl", number[]> = { bolt: [], agent: [], curl: [] };
  for (let run = 0; run < runs; run++) {
    const files = { [`big${run}`]: 6 * mebibyte + run };
    await sleep(restMs);
    taken.bolt.push(await timeFetch(near, far, files));
    const arrival = secondsUntil("the machine lacks the file", () => machines.every((one) => has(one, files)));
    await push(near);
    taken.agent.push(await arrival);
    taken.curl.push(await secondsOf(() => curl(6 * mebibyte)));
  }
  report("ocean_bolt_first_s", taken.bolt[0] ?? NaN, "s");
  reportBeside(report, "ocean_bolt", taken.bolt, taken.curl);
  reportBeside(report, "ocean_agent", taken.agent, taken.curl);
}

async function withLoss(report: Report, regions: Regions): Promise<void> {
  const [near, far] = await startPair(regions);
  for (const host of [1, 3]) await regions.setLine(host, { roundTripMs: 600, mbitPerS: 5, lossPercent: 0.5 });
  const curl = await regions.plainDownloads(0, 3);
  const [seconds, curlSeconds] = await Promise.all([
    timeFetch(near, far, { big: 8 * mebibyte }),
    secondsOf(() => curl(8 * mebibyte)),
  ]);
  reportBeside(report, "lossy", [seconds], [curlSeconds]);
  report("lossy_breaks", await breaksAt(far), "breaks");
}

async function breaksAt(bolt: HostedBolt): Promise<number> {
  const { bolts } = await bolt.status();
  return bolts.reduce((sum, { linkBreaks }) => sum + (linkBreaks?.silent ?? 0) + (linkBreaks?.closed ?? 0), 0);
}

/** The line breaks when half of a file has crossed, and eight machines behind it check in often. */
async function withABreak(report: Report, regions: Regions): Promise<void> {
  const [near, far] = await startPair(regions, { checkin: { interval: "5s" } });
  await publish(near, {});
  const machines = await regions.startMachines(far, 1, 8);
  const files = { big: 6 * mebibyte };
  const line = { roundTripMs: 200, mbitPerS: 10 };
  await regions.setLine(1, line);
  const before = regions.receivedBytes(1);
  await beginPublish(near, files);
  await secondsUntil("half the file has not crossed", () => regions.receivedBytes(1) - before > files.big / 2);
  await regions.setLine(1, "cut");
  await secondsUntil("the link has not broken", async () => (await breaksAt(far)) > 0, 100);
  await regions.setLine(1, line);
  await secondsUntil("machines lack the file", () => machines.every((one) => has(one, files)), 100);
  report("break_crossings", (regions.receivedBytes(1) - before) / files.big, "x");
  report("break_failed_machines", machines.filter(hasFailed).length, "machines");
}

/** One line of text changes in a policy with 150 files. */
async function withAStandby(report: Report, regions: Regions, { runs }: WanSizes): Promise<void> {
  const primary = await regions.startBolt(0);
  const standby = await regions.startBolt(1, primary, { peers: { standby_of: [primary.name] } });
  const files = Object.fromEntries(repeated(150, (at) => [`conf${at}`, 2_000 + at]));
  await timeFetch(primary, standby, files);
  regions.addSettings(primary, { peers: { standby: standby.name, sync: "one" } });
  const isFollowing = async (): Promise<boolean> => (await primary.status()).pair?.sending?.state === "following";
  await secondsUntil("the standby does not follow", isFollowing, 100);
  for (const [name, line] of Object.entries({ near: null, far: ocean })) {
    await regions.setLine(1, line);
    const taken: number[] = [];
    for (let run = 0; run < runs; run++) taken.push(await secondsOf(() => publish(primary, files, `${name} ${run}`)));
    report(`standby_${name}_publish_s`, medianOf(taken), "s");
  }
}

/** Forty machines share a line, and get 1 MiB each. */
async function inABranchOffice(report: Report, regions: Regions): Promise<void> {
  const bolt = await regions.startBolt(0);
  await publish(bolt, {});
  const machines = await regions.startMachines(bolt, 1, 40);
  for (const host of [1, 3]) await regions.setLine(host, { roundTripMs: 80, mbitPerS: 2, queueMs: 1_000 });
  const curl = await regions.plainDownloads(0, 3);
  const files = { big: mebibyte };
  await publish(bolt, files);
  const [seconds, curlSeconds] = await Promise.all([
    secondsUntil("machines lack the file", () => machines.every((one) => has(one, files) || hasFailed(one)), 200),
    secondsOf(() => Promise.all(machines.map(() => curl(files.big)))),
    push(bolt),
  ]);
  reportBeside(report, "branch", [seconds], [curlSeconds]);
  report("branch_failed_machines", machines.filter(hasFailed).length, "machines");
}

/** The line's own delay is 100 ms, and up to 300 ms in its queue. The one machine is off, so the rollout stays. */
async function withAHalt(report: Report, regions: Regions, { runs }: WanSizes): Promise<void> {
  const [near, far] = await startPair(regions);
  await publish(near, {});
  for (const { agent } of await regions.startMachines(near, 0, 1)) await agent.kill();
  await regions.setLine(1, { roundTripMs: 200, mbitPerS: 1 });
  const files = { big: 15 * mebibyte };
  await beginPublish(near, files, "two", "staged");
  const rowsAt = async (bolt: HostedBolt): Promise<number> => (await bolt.status()).rows;
  const taken: number[] = [];
  for (let run = 0; run < 2 * runs; run++) {
    await sleep(restMs);
    const before = await rowsAt(far);
    const arrival = secondsUntil("the order has not arrived", async () => (await rowsAt(far)) > before);
    expectAnswer(await near.client.ask(run % 2 === 0 ? "rollout-halt" : "rollout-resume", {}), "rollout-ordered");
    taken.push(await arrival);
  }
  if (holds(far, files)) throw new Error("the transfer has ended before the last halt");
  report("halt_on_full_line_s_p50", medianOf(taken), "s");
  report("halt_on_full_line_s_max", Math.max(...taken), "s");
}

/** 192 MiB go to a bolt as fast as they can. The figure is how far each server's memory rises above what it had before. */
async function inMemory(report: Report, regions: Regions): Promise<void> {
  const [near, far] = await startPair(regions);
  const files = Object.fromEntries(repeated(12, (at) => [`big${at}`, 16 * mebibyte - at]));
  await regions.setLine(1, "cut");
  await publish(near, files);
  await sleep(restMs);
  const ends = Object.entries({ sender: near, receiver: far }).map(([name, { program }]) => {
    const { rssKb } = usageOf(program.process);
    return { name, program, beforeKb: rssKb, mostKb: rssKb };
  });
  await regions.setLine(1, null);
  await secondsUntil("the files have not arrived", () => {
    for (const end of ends) end.mostKb = Math.max(end.mostKb, usageOf(end.program.process).rssKb);
    return holds(far, files);
  });
  for (const { name, beforeKb, mostKb } of ends) report(`transfer_${name}_rss_mb`, (mostKb - beforeKb) / 1_024, "MiB");
}
