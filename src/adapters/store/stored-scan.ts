/**
 * Turns stored state back into the writes that would make it, each with a key, and cuts them into pages. A standby's
 * copy is made of these.
 */
import { encodeRun } from "../../core/fleet-model/run-codec.ts";
import { compareText, sorted } from "../../core/kernel/collections.ts";
import type { CopiedTable, ScanQuery } from "../../core/protocol/copy.ts";
import type { CopiedWrite, SavedState, ScanPage } from "../../core/protocol/durable.ts";

export type KeyedWrites = readonly (readonly [key: string, write: CopiedWrite])[];

/** The writes for each of the tables that a start loads. */
export function savedWrites(
  saved: SavedState,
): Record<Exclude<CopiedTable, "evidence" | "journal" | "runs">, KeyedWrites> {
  return {
    rows: saved.rows.map((row) => [row.message.id, { type: "row", row }]),
    profiles: saved.profiles.map((profile) => [profile.message.origin, { type: "profile", profile }]),
    "high-water": saved.highWater.map((mark) => [mark.author, { type: "high-water", ...mark }]),
    settings: [...saved.settings].map(([name, value]) => [name, { type: "setting", name, value }]),
    envoys: saved.envoys.map((one) => [one.record.envoy, { type: "envoy", ...one }]),
    health: saved.health.map((one) => [one.envoy, { type: "health", ...one }]),
    presence: saved.presence.map((one) => [one.envoy, { type: "presence", ...one }]),
    policies: saved.policies.map((one) => [one.digest, { type: "policy", ...one }]),
  };
}

/** A key that sorts as the number does. */
export function numberKey(number: number): string {
  return String(number).padStart(16, "0");
}

export function selectScan(all: KeyedWrites, query: ScanQuery): ScanPage {
  const following = all.filter(([key]) => key > query.after);
  const inOrder = sorted(following, ([a], [b]) => compareText(a, b));
  const { found, last, ...cut } = takePage(inOrder, query, ([, write]) =>
    write.type === "setting" ? write.value.length : write.type === "past-run" ? encodeRun(write.run).length : 0,
  );
  return { type: "scan", writes: found.map(([, write]) => write), next: last?.[0] ?? null, ...cut };
}

/** Takes records until the page is full, and `last` is then the one that has filled it. */
export function takePage<T>(
  records: Iterable<T>,
  { limit, bytesMax }: ScanQuery,
  bytesOf: (record: T) => number,
): { readonly found: readonly T[]; readonly last?: T; readonly limit?: number } {
  const found: T[] = [];
  let bytes = 0;
  for (const last of records) {
    if (found.push(last) === limit) return { found, last };
    if (bytesMax !== undefined && (bytes += bytesOf(last)) > bytesMax) return { found, last, limit: found.length };
  }
  return { found };
}
