/**
 * Collects the outcomes of a run and cuts them to the size limit of its report (RS-102). All outcomes are counted. If
 * not all fit, failures are kept first, then changes, and long details are cut before short ones. Tests of
 * health rank right after the first failure, because the machine's guard judges a version by the listed ones.
 */
import type { DryRunResult } from "../../core/fleet-model/dry-run.ts";
import { runLimits, type ResourceOutcome, type ResourceResult, type RunCounts } from "../../core/fleet-model/run.ts";
import { cutMarker, withFewerLines } from "./resources/commands/program-output.ts";
import type { Refusal } from "../../core/kernel/refusal.ts";

/** Bytes that a report reserves for its numbers, its error, and the lengths of texts. */
const headBytes = 2_048;
const eachBytes = 8;

/** The result of one resource in a run or a dry run. */
export interface Verdict {
  readonly result: DryRunResult;
  readonly detail: string;
  /** The resource was not applied, as when a later one would undo it (undoing.ts). Its dependents are still applied. */
  readonly isHeld?: true;
  /** The cause of a failure. Unlike in `detail`, secrets are not hidden in it. */
  readonly refusal?: Refusal;
}

/**
 * How a result appears in the list of outcomes; null if it is only counted. The list has no `ok`, so a resource that is
 * ok with a remark is listed as skipped.
 */
export function listedAs<R extends DryRunResult>(
  result: R | "ok",
  detail: string,
): Exclude<R, "ok"> | "skipped" | null {
  if (result !== "ok") return result as Exclude<R, "ok">;
  return detail === "" ? null : "skipped";
}

export class ApplyReport {
  readonly #counts: Record<ResourceResult, number> = { ok: 0, changed: 0, failed: 0, skipped: 0 };
  readonly #outcomes: ResourceOutcome[] = [];
  readonly #places = new Map<string, number>();
  /** The ids of the resources that are ok without a remark. */
  readonly #plain = new Set<string>();

  add(id: string, result: ResourceResult, detail: string): void {
    this.#counts[result]++;
    const listed = listedAs(result, detail);
    if (listed === null) return void this.#plain.add(id);
    this.#places.set(id, this.#outcomes.length);
    this.#outcomes.push({ id: cutBytes(id, runLimits.idBytes), result: listed, detail });
  }

  /** Turns a resource that was ok or changed into a failure. */
  fail(id: string, detail: string): void {
    const at = this.#places.get(id) ?? this.#outcomes.length;
    const was = this.#outcomes[at]?.result ?? "ok";
    if (was === "failed" || was === "skipped") return;
    this.#counts[was]--;
    this.#counts.failed++;
    this.#places.set(id, at);
    this.#outcomes[at] = { id: cutBytes(id, runLimits.idBytes), result: "failed", detail };
  }

  /** Appends a text to the detail of a changed resource. */
  remark(id: string, text: string): void {
    const at = this.#places.get(id) ?? this.#outcomes.length;
    const outcome = this.#outcomes[at];
    if (outcome?.result === "changed") this.#outcomes[at] = { ...outcome, detail: `${outcome.detail}; ${text}` };
  }

  /** Adds a change by an earlier run. A resource that this run has failed or skipped is then listed twice. */
  addEarlierChange(id: string, detail: string): void {
    const at = this.#places.get(id) ?? this.#outcomes.length;
    const outcome = this.#outcomes[at];
    if (outcome?.result === "changed") {
      this.#outcomes[at] = { ...outcome, detail: cutBytes(`${detail}; then ${outcome.detail}`, runLimits.detailBytes) };
      return;
    }
    if (outcome === undefined && this.#plain.delete(id)) this.#counts.ok--;
    if (this.#counts.changed < runLimits.resources) this.add(id, "changed", detail);
  }

  /** All changes, also those that do not fit into a report. */
  changes(): readonly Pick<ResourceOutcome, "id" | "detail">[] {
    return this.#outcomes.flatMap(({ id, result, detail }) => (result === "changed" ? { id, detail } : []));
  }

  counts(): RunCounts {
    return { ...this.#counts };
  }

  /** The outcomes that fit, in the order in which they were added. */
  outcomes(): readonly ResourceOutcome[] {
    const kept = this.#kept();
    const all = this.#outcomes.filter((outcome) => kept.has(outcome));
    const ids = all.reduce((sum, { id }) => sum + Buffer.byteLength(id) + eachBytes, 0);
    const limit = fairShare(
      all.map(({ detail }) => Buffer.byteLength(detail)),
      runLimits.bytes - headBytes - ids,
    );
    return all.map(({ id, result, detail }) => {
      return { id, result, detail: cutBytes(result === "failed" ? withFewerLines(detail, limit) : detail, limit) };
    });
  }

  #kept(): ReadonlySet<ResourceOutcome> {
    const kept = new Set<ResourceOutcome>();
    // Ids get at most half of the room, so that each outcome keeps some detail.
    let left = (runLimits.bytes - headBytes) / 2;
    const ranked = ["failed", "changed", "skipped"].flatMap((one) =>
      this.#outcomes.filter(({ result }) => result === one),
    );
    const health = ranked.filter(({ id }) => id.startsWith("health "));
    for (const outcome of new Set([...ranked.slice(0, 1), ...health, ...ranked])) {
      left -= Buffer.byteLength(outcome.id) + eachBytes;
      if (left < 0 || kept.size === runLimits.outcomes) break;
      kept.add(outcome);
    }
    return kept;
  }
}

/** The limit to cut all lengths to so that their sum fits: short ones leave their rest to long ones. */
export function fairShare(lengths: readonly number[], total: number, most: number = runLimits.detailBytes): number {
  let left = total;
  const sorted = [...lengths].sort((a, b) => a - b);
  for (const [at, length] of sorted.entries()) {
    const share = Math.floor(left / (sorted.length - at));
    if (length > share) return Math.min(share, most);
    left -= length;
  }
  return most;
}

/** The text, or its beginning and dots, in at most so many bytes of UTF-8; never half a character. */
export function cutBytes(text: string, limit: number): string {
  const bytes = Buffer.from(text, "utf8");
  if (bytes.length <= limit) return bytes.toString("utf8");
  let end = Math.max(0, limit - cutMarker.length);
  while (end > 0 && ((bytes[end] ?? 0) & 0xc0) === 0x80) end--;
  return `${bytes.toString("utf8", 0, end)}${cutMarker}`;
}
