/** What a license file says, and what the manual concludes from it (docs/operating/licenses.md). */
import { parseWallText } from "../../../src/core/kernel/time.ts";
import { memoized } from "../../../src/core/kernel/collections.ts";
import { decodeUtf8 } from "../../../src/core/kernel/utf8.ts";
import type { LicenseStage } from "../../../src/core/protocol/license.ts";

export interface Terms {
  readonly nodes: number;
  /** Null for the free tier, which has no end and no grace. */
  readonly expiresMs: number | null;
}

export const dayMs = 86_400_000;
export const graceMs: number = 14 * dayMs;
export const freeTier: Terms = { nodes: 100, expiresMs: null };

export const termsOf: (file: Uint8Array) => Terms = memoized((file) => {
  const [, nodes, expires] = /^nodes: (\d+)\n.*\nexpires: (.*)\n/mu.exec(decodeUtf8(file) ?? "") ?? [];
  return expires === undefined ? freeTier : { nodes: Number(nodes), expiresMs: parseWallText(expires) ?? null };
});

/** The limit with its grace of a tenth. */
export function mostSeats({ nodes, expiresMs }: Terms): number {
  return expiresMs === null ? nodes : nodes + Math.floor(nodes / 10);
}

/** The stage while the days of grace are not over. */
export function stageOf(terms: Terms, seats: number, nowMs: number): LicenseStage {
  const leftMs = (terms.expiresMs ?? Infinity) - nowMs;
  if (leftMs <= 0 || seats >= mostSeats(terms)) return "blocked";
  if (seats >= terms.nodes) return "grace";
  return leftMs <= 30 * dayMs || seats * 10 >= terms.nodes * 9 ? "warning" : "within";
}
