/** Runs a job on the YAML of a policy in a thread of its own (stacks-worker.ts). */
import { Worker } from "node:worker_threads";
import type { StacksPrint } from "../../adapters/compiler/sources.ts";
import type { PlanFile } from "../../adapters/compiler/rollout.ts";
import { collectLateInNewThreads } from "../../adapters/os/garbage-collector.ts";
import type { Refusal } from "../../core/kernel/refusal.ts";
import type { SourceFile } from "../../core/policy/policy.ts";

/** A folder is not checked again if it still fits the `known` print. */
interface ReadJob {
  readonly folder: string;
  readonly known: StacksPrint | null;
}
/** The result is these files without their secrets. */
interface HideJob {
  readonly sources: readonly SourceFile[];
}
export type StacksJob = ReadJob | HideJob;

export interface ReadStacks {
  readonly bytes: Uint8Array;
  readonly print: StacksPrint;
  readonly warnings: readonly string[];
  readonly planFile: PlanFile | undefined;
}

export type StacksResult =
  | ReadStacks
  | { readonly isUnchanged: true }
  | { readonly problems: readonly string[] }
  | { readonly unsafe: Refusal };

export const threadTimeoutMs = 180_000;
/** With the usual 16 MiB, collecting garbage would take a third of the time. */
const resourceLimits = { maxYoungGenerationSizeMb: 96 };

/** Null when the job takes too long. */
export function inThread(job: ReadJob): Promise<StacksResult | null>;
export function inThread(job: HideJob): Promise<readonly SourceFile[] | null>;
export function inThread(job: StacksJob): Promise<unknown> {
  collectLateInNewThreads();
  return new Promise((resolve, reject) => {
    const thread = new Worker(threadUrl(), { workerData: job, resourceLimits });
    const timer = setTimeout(() => {
      resolve(null);
      void thread.terminate();
    }, threadTimeoutMs);
    thread.once("message", resolve);
    thread.once("error", reject);
    thread.once("exit", () => {
      clearTimeout(timer);
      reject(new Error("the thread that reads stacks/ ended"));
    });
  });
}

/** The thread's program lies beside this one, compiled or not. */
function threadUrl(): URL {
  return import.meta.url.endsWith(".ts")
    ? new URL("./stacks-worker.ts", import.meta.url)
    : new URL("./stacks-worker.js", import.meta.url);
}
