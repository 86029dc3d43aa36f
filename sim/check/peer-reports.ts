/**
 * Oracle I19: what `spanner status` says about the other bolts is true. Its marks always follow from its figures. Once
 * the world has been calm for a while, the figures are those of the other machine.
 */
import type { BoltReport, StatusReport } from "../../src/core/protocol/status.ts";
import type { SimProcess } from "../world/process.ts";
import type { SimWorld } from "../world/world.ts";
import type { Finding } from "./roster-checks.ts";

/** The longest wait before a stream is dialed again or the wall clock is read, with some to spare. */
const recoveryUs = 40_000_000;
/** The shortest and the longest interval that a bolt believes of another, ms. */
const intervalRangeMs = [1_000, 3_600_000] as const;

/** Judges the status of a member, after `calmUs` without faults. */
export function reportFindings(process: SimProcess, world: SimWorld, calmUs: number): Finding[] {
  const status = process.status();
  if (status?.phase !== "member") return [];
  const reports = status.bolts.filter(({ id }) => id !== process.id);
  const wrong = reports.flatMap((report) => {
    const machines = world.processes.filter(({ id }) => id === report.id);
    const [peer] = machines;
    const flaws = markFlaws(report, process, machines);
    if (peer !== undefined && machines.length === 1) flaws.push(...calmFlaws(report, process, peer, world, calmUs));
    else if (isCloneObvious(process, machines, world, calmUs) && !report.marks.includes("duplicate"))
      flaws.push("without the mark duplicate, although two servers run with its key");
    return flaws.map((flaw) => `shows ${report.name} ${flaw}`);
  });
  return [...wrong, ...summaryFlaws(status, reports, process)].map((text) => ["I19", text]);
}

function markFlaws(report: BoltReport, { config }: SimProcess, machines: readonly SimProcess[]): string[] {
  const { marks, ageMs, intervalMs, staleAfterMs, linkUp } = report;
  // A bolt that has not been heard since the start is stale, whatever age the disk remembers.
  const isHeard = report.heardBy !== "none";
  const isCloned = machines.length > 1;
  const isBelieved = intervalMs !== null && intervalRangeMs[0] <= intervalMs && intervalMs <= intervalRangeMs[1];
  const limitMs = config.staleAfterUs === null ? (isBelieved ? 3 * intervalMs : null) : config.staleAfterUs / 1_000;
  return broken({
    "with another limit of its age than the settings give": limitMs !== null && staleAfterMs !== limitMs,
    "as stale before its time": isHeard && ageMs !== null && ageMs < staleAfterMs && marks.includes("stale"),
    "as fresh after its time": ageMs !== null && ageMs > staleAfterMs && !marks.includes("stale"),
    "as never heard, with a heartbeat": ageMs !== null && marks.includes("never heard"),
    "as fresh, without a heartbeat": ageMs === null && !marks.includes("never heard") && !marks.includes("stale"),
    "with a mark that contradicts its link": marks.includes("link down") === linkUp,
    "as a duplicate, although one server has its key": marks.includes("duplicate") && !isCloned,
    "as forked, although its disk was never replaced":
      marks.includes("forked") && !isCloned && machines.every(({ disk }) => disk.restores === 0),
  });
}

function calmFlaws(report: BoltReport, own: SimProcess, peer: SimProcess, world: SimWorld, calmUs: number): string[] {
  const { tier1Us, addresses } = peer.config;
  if (calmUs < recoveryUs + 4 * Math.max(tier1Us, own.config.tier1Us)) return [];
  if (!peer.isUp()) return broken({ "as linked, although it is off": report.linkUp === true });
  const theirs = peer.status();
  // A bolt that has just joined, or that knows only an old address, may have no stream yet.
  if (theirs?.phase !== "member" || world.streams.linkedForUs(own, peer.id) < 4 * tier1Us + 2_000_000) return [];
  const { nowUs } = world.loop;
  const { minUs, spanUs } = world.conditions.link(peer.index, own.index);
  const transitMs = 10 + (minUs + spanUs) / 1_000;
  if (transitMs > 1_000 || theirs.bolts.every(({ id }) => id !== own.id)) return [];
  const ageMs = report.ageMs ?? Infinity;
  const skewMs = peer.clock.wallMs(nowUs) - own.clock.wallMs(nowUs);
  const reachesGroup = peer.config.multicast && world.multicast.isOneSegment(own.index, peer.index);
  // A tenth is jitter, and each of the two clocks may drift by a tenth.
  return broken({
    "as not linked": report.linkUp !== true,
    "older than one interval": ageMs > (1.35 * tier1Us) / 1_000 + transitMs,
    "with another interval than it has": report.intervalMs !== tier1Us / 1_000,
    "with a wrong skew of its clock": Math.abs((report.skewMs ?? Infinity) - skewMs) > transitMs + 0.25 * ageMs,
    "as heard on a path that it does not use": report.heardBy === "multicast" && !reachesGroup,
    "as heard by multicast, which it says does not work":
      sharesGroup(own, peer, world) && own.status()?.multicastWorks !== true,
    "with other addresses than it has": report.addresses.grpc.join() !== addresses.grpc.join(),
    "as stopping": report.marks.includes("stopping"),
    "with a disk that has failed": report.marks.includes("disk failed") && theirs.storeFailed === null,
  });
}

function summaryFlaws(status: StatusReport, reports: readonly BoltReport[], { config }: SimProcess): string[] {
  const hearsNobody = reports.every(({ marks }) => marks.includes("stale") || marks.includes("never heard"));
  return broken({
    "is wrong about being isolated": status.isolated !== (reports.length > 0 && hearsNobody),
    "says that multicast works, although it is off": !config.multicast && status.multicastWorks === true,
  });
}

/** Whether a bolt has heard two servers with one key and equal clocks for long enough to notice (GS-14). */
function isCloneObvious(own: SimProcess, machines: readonly SimProcess[], world: SimWorld, calmUs: number): boolean {
  const { nowUs } = world.loop;
  const heard = machines.filter((one) => {
    const isInStep = one.clock.wallMs(nowUs) === own.clock.wallMs(nowUs);
    return isInStep && sharesGroup(own, one, world) && one.status()?.phase === "member";
  });
  return heard.length > 1 && heard.every(({ config }) => calmUs > 10_000_000 + 8 * config.tier1Us);
}

function sharesGroup(one: SimProcess, other: SimProcess, { multicast }: SimWorld): boolean {
  return one.config.multicast && other.config.multicast && multicast.isOneSegment(one.index, other.index);
}

/** The texts whose condition is true. */
function broken(conditions: Readonly<Record<string, boolean>>): string[] {
  return Object.keys(conditions).filter((text) => conditions[text] === true);
}
