/**
 * Turns stored state back into the writes that would make it, each with a key, and cuts them into pages. A standby's
 * copy is made of these.
 */
import { compareText, sorted } from "../../core/kernel/collections.ts";
import type { CopiedTable, ScanQuery } from "../../core/protocol/copy.ts";
import type { CopiedWrite, LoadPage, SavedState } from "../../core/protocol/durable.ts";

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

export function selectScan(all: KeyedWrites, { after, limit }: ScanQuery): LoadPage {
  const following = all.filter(([key]) => key > after);
  const found = sorted(following, ([a], [b]) => compareText(a, b)).slice(0, limit);
  return { type: "scan", writes: found.map(([, write]) => write), next: found[limit - 1]?.[0] ?? null };
}
