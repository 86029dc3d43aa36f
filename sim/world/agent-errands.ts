/** What a simulated agent does beside its core, as `vigo` does: it fetches source files, and makes dry runs. */
import type { AgentReply, AgentRequest } from "../../src/core/fleet-model/agent.ts";
import type { DryRunCatalog, DryRunReport } from "../../src/core/fleet-model/dry-run.ts";
import { concat } from "../../src/core/kernel/bytes.ts";
import { sha256Hex } from "../../src/core/kernel/digest.ts";
import type { Hostname } from "../../src/core/pattern/hostname.ts";
import type { FileSource } from "../../src/core/policy/resource.ts";

/** Sends a request to one bolt. The reply is null when none comes in time. */
export type Ask = (request: AgentRequest, done: (reply: AgentReply | null) => void) => void;

export interface Download {
  readonly hostname: Hostname;
  /** The bolts to ask, its own first. One that fails is not asked again in this run. */
  readonly bolts: Ask[];
  /** The digests of the files that the machine has. */
  readonly held: Set<string>;
  after(delayUs: number, action: () => void): void;
}

/** How often a bolt may ask the agent to wait for one part. */
const waitsMax = 3;

/** Fetches the files one after another, each from the first bolt that gives all of it with the right digest. */
export function fetchFiles(download: Download, files: readonly FileSource[], done: () => void): void {
  const [file, ...others] = files;
  const [ask] = download.bolts;
  if (file === undefined || ask === undefined) return done();
  const end = (isWhole: boolean): void => {
    if (isWhole) download.held.add(file.digest);
    else download.bolts.shift();
    fetchFiles(download, isWhole ? others : files, done);
  };
  const fetchRest = (bytes: Uint8Array, waits: number): void => {
    if (bytes.length >= file.size) return end(sha256Hex(bytes) === file.digest);
    ask({ type: "file-part", hostname: download.hostname, digest: file.digest, from: bytes.length }, (reply) => {
      if (reply?.type === "file-part" && reply.bytes.length > 0) fetchRest(concat(bytes, reply.bytes), 0);
      else if (reply?.type !== "wait" || waits === waitsMax) end(false);
      else download.after(1_000 * reply.retryMs, () => fetchRest(bytes, waits + 1));
    });
  };
  fetchRest(new Uint8Array(0), 0);
}

/** Fetches the catalog of a job that a bolt has pushed, looks at it, and reports. */
export function makeDryRun(ask: Ask, job: number, look: (given: DryRunCatalog) => DryRunReport): void {
  ask({ type: "dry-run", question: { type: "job", job } }, (given) => {
    const report = given?.type === "dry-run" ? look(given) : null;
    ask({ type: "dry-run", question: { type: "result", job, report } }, () => undefined);
  });
}
