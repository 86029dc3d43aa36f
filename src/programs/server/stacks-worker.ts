/** The thread that works on the YAML of a policy: a large one takes seconds, and the server's loop must not wait. */
import "../../adapters/crypto/install-sha256.ts";
import { parentPort, workerData } from "node:worker_threads";
import { isUnchanged, printOf, type StacksPrint } from "../../adapters/compiler/sources.ts";
import { required } from "../../core/kernel/assert.ts";
import { problemText, warningText } from "../../adapters/yaml/problem.ts";
import type { StacksJob, StacksResult } from "./stacks-thread.ts";
import { unsafeStacks } from "../../adapters/compiler/writers.ts";

async function read(folder: string, known: StacksPrint | null): Promise<StacksResult> {
  const unsafe = unsafeStacks(folder, { uid: process.geteuid?.() ?? 0, gid: process.getegid?.() ?? 0 });
  if (unsafe !== null) return { unsafe };
  if (known !== null && isUnchanged(folder, known)) return { isUnchanged: true };
  const { readStacksFolder } = await import("../../adapters/compiler/folder.ts");
  const answer = readStacksFolder(folder);
  if (!answer.ok) return { problems: answer.problems.map(problemText) };
  const { bytes, policy, warnings, planFile } = answer;
  return { bytes, print: printOf(policy), warnings: warnings.map(warningText), planFile };
}

const job = workerData as StacksJob;
const result =
  "folder" in job
    ? await read(job.folder, job.known)
    : (await import("../../adapters/compiler/hide-secrets.ts")).hideSecrets(job.sources);
required(parentPort, "the stacks worker runs outside a worker thread").postMessage(result);
