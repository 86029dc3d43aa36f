/** What a simulated agent does beside its core, as `vigo` does: it fetches source files, and makes dry runs. */
import { Downloads, type DownloadPorts, type PartialFile } from "../../src/core/agent/downloads.ts";
import type { AgentReply, AgentRequest } from "../../src/core/fleet-model/agent.ts";
import type { DryRunCatalog, DryRunReport } from "../../src/core/fleet-model/dry-run.ts";
import { transferLimits } from "../../src/core/kernel/transfer.ts";
import type { Hostname } from "../../src/core/pattern/hostname.ts";
import type { FileSource } from "../../src/core/policy/resource.ts";

/** Sends a request to one bolt. The reply is null when none comes in time. */
export type Ask = (request: AgentRequest, done: (reply: AgentReply | null) => void) => void;

export interface Download {
  readonly hostname: Hostname;
  /** The bolts to ask, its own first. */
  readonly bolts: Ask[];
  /** The digests of the files that the machine has. */
  readonly held: Set<string>;
  /** The memory of the agent's process, with what its last run has left unfinished. */
  readonly memory: { unfinished: PartialFile | null };
  after(delayUs: number, action: () => void): void;
  nowMs(): number;
  /** Whether the run was told to end early. */
  isCancelled(): boolean;
  /** Called when a bolt has answered. */
  onAnswer?(): void;
  readonly agent?: DownloadPorts["agent"];
}

/** How often a download looks whether its run was told to end, µs. */
const cancelUs = 500_000;

/** The ports of the agent's own download on simulated bolts. */
export function downloadPorts(
  agent: Pick<Download, "hostname" | "bolts" | "after" | "nowMs" | "onAnswer" | "agent">,
): DownloadPorts {
  const { hostname } = agent;
  return {
    bolts: agent.bolts.map((ask) => ({ digest, from }, done) => {
      const askedMs = agent.nowMs();
      ask({ type: "file-part", hostname, digest, from }, (reply) => {
        const isLate = agent.nowMs() - askedMs >= transferLimits.stallMs;
        if (reply !== null) agent.onAnswer?.();
        done(reply ?? { type: "silent", why: "no answer", isLate });
      });
    }),
    nowMs: () => agent.nowMs(),
    ...(agent.agent && { agent: agent.agent }),
    after: (delayMs, action) => agent.after(1_000 * delayMs, action),
  };
}

/** Fetches the files one after another, and adds those that have come to `held`. */
export function fetchFiles(download: Download, files: readonly FileSource[], done: () => void): void {
  const { held, memory } = download;
  const downloads = new Downloads(downloadPorts(download), memory.unfinished);
  const left = [...files];
  let isOver = false;
  const fetchNext = (): void => {
    const file = left.shift();
    isOver = file === undefined;
    if (file === undefined) {
      memory.unfinished = downloads.unfinished();
      return done();
    }
    if (held.has(file.digest)) return fetchNext();
    downloads.fetch(file, left, ({ type }) => {
      if (type === "whole") held.add(file.digest);
      if (type === "cancelled") left.length = 0;
      fetchNext();
    });
  };
  const watchRun = (): void => {
    if (isOver) return;
    if (download.isCancelled()) downloads.cancel();
    else download.after(cancelUs, watchRun);
  };
  fetchNext();
  watchRun();
}

/** Fetches the catalog of a job that a bolt has pushed, looks at it, and reports. */
export function makeDryRun(ask: Ask, job: number, look: (given: DryRunCatalog) => DryRunReport): void {
  ask({ type: "dry-run", question: { type: "job", job } }, (given) => {
    const report = given?.type === "dry-run" ? look(given) : null;
    ask({ type: "dry-run", question: { type: "result", job, report } }, () => undefined);
  });
}
