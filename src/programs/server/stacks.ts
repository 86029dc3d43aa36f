/** Reads and checks the policy in this server's stacks/ in a thread of its own. */
import { join } from "node:path";
import { required } from "../../core/kernel/assert.ts";
import { done, refused, type Refusal } from "../../core/kernel/refusal.ts";
import type { Warned } from "../admin-api/server-parts.ts";
import { inThread, threadTimeoutMs, type ReadStacks } from "./stacks-thread.ts";

/** The folder below the data directory where operators edit the policy. */
export const stacksFolder = "stacks";

/** How long the result of a dry run is kept for the publish that its operator may confirm. */
const keptMs = 600_000;

export class OwnStacks {
  readonly #folder: string;
  #ofDryRun: ReadStacks | null = null;
  #expiry: NodeJS.Timeout | undefined;

  constructor(dataDir: string) {
    this.#folder = join(dataDir, stacksFolder);
  }

  /** The bytes to publish, or every problem. Files that are still those of the last dry run are not checked again. */
  async read(isDryRun: boolean): Promise<Warned<Uint8Array>> {
    const folder = this.#folder;
    const known = isDryRun ? null : this.#ofDryRun;
    const result = await inThread({ folder, known: known?.print ?? null });
    if (result === null) return refused(tooMuch(folder));
    if ("unsafe" in result) return refused(result.unsafe);
    if ("problems" in result) return refused(invalid(folder, result.problems));
    const read = "bytes" in result ? result : required(known, "a folder is unchanged since no dry run");
    this.#keep(isDryRun ? read : null);
    return { ...done(read.bytes), warnings: read.warnings, planFile: read.planFile };
  }

  #keep(read: ReadStacks | null): void {
    clearTimeout(this.#expiry);
    this.#ofDryRun = read;
    if (read !== null) this.#expiry = setTimeout(() => this.#keep(null), keptMs).unref();
  }
}

function invalid(folder: string, problems: readonly string[]): Refusal {
  const message = `${problems.length} ${problems.length === 1 ? "problem" : "problems"} found; nothing was published.`;
  const next = "correct the files, then run vigocli config validate";
  return { code: "CONFIG_INVALID", message, value: folder, next, details: problems };
}

/** The refusal after a timeout. Equal lines are checked once, so it takes thousands of large, different ones. */
function tooMuch(folder: string): Refusal {
  const message = `These files take longer than ${threadTimeoutMs / 1_000} s to check; nothing was published.`;
  const next = "publish at a bolt that is less busy, or have fewer lines that use variables in names and paths";
  return { code: "CONFIG_INVALID", message, value: folder, next };
}
