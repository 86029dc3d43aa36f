/** Describes a rollout plan before it is published: writes it as text for a diff, and checks how it fits the fleet. */
import { sliceEnds, type Sliced } from "../kernel/slices.ts";
import type { Hostname } from "../pattern/hostname.ts";
import { LineTable } from "./line-table.ts";
import type { Tolerance, Plan, WaveMachines } from "./plan.ts";

export interface PlanFit {
  /** The check-in interval of the bolt. */
  readonly checkinMs: number;
  /** The patterns of waves that are the first match of no known machine. Empty while there are no machines. */
  readonly idlePatterns: readonly string[];
}

export function* planFit({ waves }: Plan, checkinMs: number, hostnames: readonly Hostname[]): Sliced<PlanFit> {
  const patterns = waves.flatMap(({ machines }) => (machines.type === "match" ? machines.patterns : []));
  const table = new LineTable(patterns.map((match) => ({ match })));
  const idle = new Set(hostnames.length === 0 ? [] : patterns);
  const isEnd = sliceEnds();
  for (const hostname of hostnames) {
    if (isEnd()) yield;
    if (idle.size === 0) break;
    idle.delete(table.find(hostname)?.match ?? "");
  }
  return { checkinMs, idlePatterns: [...idle] };
}

/** The plan as rollout.vgo would say it. */
export function planText({ waves, bakeMs, tolerate, guardMs }: Plan): string {
  const lines = [
    "waves:",
    ...waves.flatMap((wave) => [
      `  - ${selectorText(wave.machines)}`,
      ...(wave.bakeMs === null ? [] : [`    bake: ${spanText(wave.bakeMs)}`]),
    ]),
    ...(bakeMs === 0 ? [] : [`bake: ${spanText(bakeMs)}`]),
    ...Object.entries(writtenTolerance(tolerate)).map(([key, value]) => `${key}: ${value}`),
    ...(guardMs === undefined ? [] : [`guard: ${spanText(guardMs)}`]),
  ];
  return lines.map((line) => `${line}\n`).join("");
}

/** The keys of rollout.vgo that say this. */
export function writtenTolerance({
  unit,
  amount,
  hasBudgets,
}: Tolerance): Readonly<Record<string, string | number | true>> {
  const tolerate = unit === "machines" ? amount : percentText(amount);
  if (hasBudgets === undefined) return { tolerate };
  return amount === 0 ? {} : { tolerate, budgets: true };
}

function selectorText(machines: WaveMachines): string {
  if (machines.type === "canaries") return `canaries: ${machines.count}`;
  if (machines.type === "match") return `match: ${JSON.stringify(machines.patterns)}`;
  return machines.type === "share" ? `share: ${percentText(machines.basisPoints)}` : "rest";
}

export function percentText(basisPoints: number): string {
  return `${basisPoints / 100}%`;
}

const spanUnits = [
  [86_400_000, "d"],
  [3_600_000, "h"],
  [60_000, "m"],
  [1_000, "s"],
] as const;

/** A duration exactly, in its largest whole unit: `90s`, `10m`. */
export function spanText(ms: number): string {
  const [size, unit] = spanUnits.find(([one]) => ms % one === 0) ?? [1, "ms"];
  return `${ms / size}${unit}`;
}
