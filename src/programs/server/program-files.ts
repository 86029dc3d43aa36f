/** Gives a bolt the agents that /bootstrap serves, for upgrades over the agents' own connections. */
import { fileLimits } from "../../core/policy/file-source.ts";
import type { FileOperation, FileOutcome } from "../../core/protocol/files.ts";
import type { AgentFile } from "../admin-api/bootstrap/agent-files.ts";

export async function performOnPrograms(
  files: readonly AgentFile[],
  operation: Extract<FileOperation, { type: "find-program" | "read-program" }>,
): Promise<FileOutcome> {
  if (operation.type === "find-program") {
    const file = files.find(({ kind }) => kind === operation.kind);
    return file ? { type: "done", program: { digest: file.sha256, size: file.size } } : { type: "missing" };
  }
  const file = files.find(({ sha256, size }) => sha256 === operation.digest && operation.from < size);
  return file ? { type: "done", bytes: await file.read(operation.from, fileLimits.partBytes) } : { type: "missing" };
}
