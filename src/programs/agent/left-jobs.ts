/**
 * Removes cron jobs an hour after they left the policy, so that a mistake can be undone. Only jobs that
 * this agent has recorded are removed. The hour is measured in uptime, because the wall clock may jump.
 *
 *   in the catalog --not any more--> waiting --an hour--> removed, and forgotten
 *         ^------------- back -----------'
 */
import type { ResourceOutcome } from "../../core/fleet-model/run.ts";
import type { Resource } from "../../core/policy/resource.ts";
import { pathOf } from "../../core/policy/subject.ts";
import { cronHeading, jobName } from "./resources/services/cron.ts";
import { readEntry, removeEntry, statusOf } from "./resources/files/entry.ts";
import { FileTree, MissingFolder } from "./resources/files/file-tree.ts";
import { refusalLine, refusalOf } from "./resources/resource-refusal.ts";
import { RunNotes } from "./run-notes.ts";
import { cronPath } from "../../core/policy/kinds/system.ts";
import { bootId } from "../../adapters/os/boot-id.ts";

const graceMs = 3_600_000;

/** A moment by the machine's uptime, which restarts at each boot and cannot be set. */
export interface Uptime {
  readonly boot: string;
  readonly ms: number;
}

/** A job that has left the policy also records how long it had waited, and at which uptime. */
interface Job extends Partial<Uptime> {
  readonly name: string;
  readonly waitedMs?: number;
}

export interface JobOptions {
  readonly root: string | null;
  readonly stateFolder: string | null;
  readonly dryRun: boolean;
  /** By default the uptime of this machine. */
  readonly uptime?: () => Uptime;
}

/** Records the jobs of a catalog before any is written, and removes those whose hour is over. */
export function sweepJobs(catalog: readonly Resource[], options: JobOptions): readonly ResourceOutcome[] {
  if (options.stateFolder === null) return [];
  const notes = new RunNotes<Job>(options.stateFolder, "jobs", isJob);
  const jobs: Job[] = [];
  for (const one of catalog) if (one.kind === "cron" && one.ensure === "present") jobs.push({ name: one.name });
  const names = new Set(jobs.map(({ name }) => name));
  const left = notes.entries.filter(({ name }) => !names.has(name));
  const outcomes: ResourceOutcome[] = [];
  if (left.length > 0) {
    const now = (options.uptime ?? uptime)();
    const managed = new Set(catalog.map(pathOf));
    for (const job of left.filter((one) => !managed.has(cronPath(one)))) {
      const waitedMs = waitedUntil(now, job);
      const outcome = waitedMs < graceMs ? foretell(job, graceMs - waitedMs, options) : remove(job, options);
      if (outcome !== null) outcomes.push(outcome);
      if (waitedMs < graceMs || outcome?.result === "failed") jobs.push({ name: job.name, waitedMs, ...now });
    }
  }
  if (!options.dryRun) notes.save(jobs);
  return outcomes;
}

/** How long the job has been out of the policy, in uptime. After a reboot, the whole new uptime is added. */
function waitedUntil(now: Uptime, { waitedMs, boot, ms = 0 }: Job): number {
  if (waitedMs === undefined) return 0;
  return waitedMs + (boot === now.boot ? Math.max(0, now.ms - ms) : now.ms);
}

/** For a job whose hour is not over: in a dry run, the outcome that announces its removal; otherwise null. */
function foretell(job: Job, leftMs: number, options: JobOptions): ResourceOutcome | null {
  const removal = options.dryRun ? remove(job, options) : null;
  if (removal?.result !== "changed") return null;
  const detail = `not in this policy: it stays for now, and would be removed after ${Math.ceil(leftMs / 60_000)} min`;
  return { id: removal.id, result: "skipped", detail };
}

/** Returns null if the job is gone already, or somebody has put a file of their own in its place. */
function remove(job: Job, { root, stateFolder, dryRun }: JobOptions): ResourceOutcome | null {
  const id = `cron ${job.name}`;
  const path = cronPath(job);
  const heading = cronHeading(job);
  try {
    return FileTree.open(root, stateFolder).within(path, (location) => {
      if (statusOf(location)?.isFile() !== true) return null;
      if (!readEntry(location, heading.length).bytes.toString("utf8").startsWith(heading)) return null;
      if (!dryRun) removeEntry(location, "file");
      return { id, result: "changed", detail: "removed, it left the policy over an hour ago" };
    });
  } catch (caught) {
    if (caught instanceof MissingFolder) return null;
    return { id, result: "failed", detail: refusalLine(refusalOf(path, caught)) };
  }
}

function isJob({ name, waitedMs = 0, ms = 0 }: Partial<Record<keyof Job, unknown>>): boolean {
  return typeof name === "string" && jobName.test(name) && typeof waitedMs === "number" && typeof ms === "number";
}

function uptime(): Uptime {
  const ms = Number(process.hrtime.bigint() / 1_000_000n);
  // Without a boot id all boots look like one, which can only make the hour longer.
  return { boot: bootId() ?? "", ms };
}
