/**
 * A fleet with its changes of the last minutes: a bolt with an older version gets only the difference, and each of
 * these versions can be read again. Kept by the author of a fleet, and by each bolt with a copy for the steps it took.
 */
import type { Micros } from "../kernel/time.ts";
import { sorted } from "../kernel/collections.ts";
import { compareKeys, type FleetKey, type FleetRow } from "./fleet-row.ts";
import { FleetTree, type RowChange } from "./fleet-tree.ts";

/** Version of one author's fleet; the higher incarnation, then the higher version, is newer. */
export interface FleetVersion {
  readonly incarnation: number;
  readonly version: number;
}

export function compareFleetVersions(a: FleetVersion, b: FleetVersion): number {
  return a.incarnation - b.incarnation || a.version - b.version;
}

/** The changes from one version to the next that was held. */
export interface HistoryStep {
  readonly from: number;
  readonly to: number;
  readonly at: Micros;
  readonly changes: readonly RowChange[];
}

/** The rows to set and to remove to get from one version to another. */
export interface Delta {
  readonly rows: readonly FleetRow[];
  readonly removed: readonly FleetKey[];
}

/** A history as plain state. */
export interface HistoryImage {
  readonly version: FleetVersion;
  readonly rows: readonly FleetRow[];
  readonly steps: readonly HistoryStep[];
}

export const historyLimits = {
  /** Maximum age of the held changes, µs. */
  windowUs: 600_000_000,
  /** Maximum number of the held changes. */
  changes: 20_000,
} as const;

export class FleetHistory {
  #version: FleetVersion;
  #tree: FleetTree;
  #steps: HistoryStep[];
  #changes = 0;

  constructor(image: HistoryImage) {
    this.#version = image.version;
    this.#tree = FleetTree.of(image.rows);
    this.#steps = [...image.steps];
    for (const { changes } of this.#steps) this.#changes += changes.length;
  }

  /** A fleet without known changes. */
  static begin(version: FleetVersion, tree: FleetTree): FleetHistory {
    const history = new FleetHistory({ version, rows: [], steps: [] });
    history.#tree = tree;
    return history;
  }

  get version(): FleetVersion {
    return this.#version;
  }

  /** The rows of the current version. */
  get tree(): FleetTree {
    return this.#tree;
  }

  /** Applies the changes to the next version; another incarnation drops the past. `tree`: the result, if known. */
  advance(next: FleetVersion, changes: readonly RowChange[], at: Micros, tree?: FleetTree): void {
    const { incarnation, version } = this.#version;
    if (next.incarnation === incarnation) this.#steps.push({ from: version, to: next.version, at, changes });
    else this.#steps = [];
    this.#changes = this.#steps.length === 0 ? 0 : this.#changes + changes.length;
    this.#version = next;
    this.#tree = tree ?? this.#tree.with(changes);
    this.prune(at);
  }

  /** Whether the tree of a version is kept. */
  has(version: FleetVersion): boolean {
    return compareFleetVersions(version, this.#version) === 0 || this.#after(version)?.[0]?.from === version.version;
  }

  /** The tree of a version; null when that is no longer kept. */
  treeAt(version: FleetVersion): FleetTree | null {
    if (compareFleetVersions(version, this.#version) === 0) return this.#tree;
    const later = this.#after(version);
    if (later === null || later[0]?.from !== version.version) return null;
    // To go back, the first later change of each row is reversed: its `before` is the row in the wanted version.
    const first = new Map<string, RowChange>();
    for (const { changes } of later) {
      for (const { before, after } of changes) {
        const name = nameOf(before ?? after);
        if (!first.has(name)) first.set(name, { before: before ?? after, after: before });
      }
    }
    return this.#tree.with(first.values());
  }

  /** The difference between two versions; null when either is no longer kept. */
  deltaBetween(from: FleetVersion, to: FleetVersion): Delta | null {
    const tree = this.treeAt(to);
    const later = compareFleetVersions(from, this.#version) === 0 ? [] : this.#after(from);
    if (tree === null || later === null || compareFleetVersions(from, to) > 0) return null;
    const keys = new Map<string, FleetKey>();
    for (const { from: begun, changes } of later) {
      if (begun >= to.version) break;
      for (const { before, after } of changes) {
        const key = before ?? after;
        if (key !== null) keys.set(nameOf(key), key);
      }
    }
    const rows: FleetRow[] = [];
    const removed: FleetKey[] = [];
    for (const { hostname, envoy } of sorted(keys.values(), compareKeys)) {
      const row = tree.get({ hostname, envoy });
      if (row === undefined) removed.push({ hostname, envoy });
      else rows.push(row);
    }
    return { rows, removed };
  }

  /** The tree of a version if any of its rows has changed since; null if none has, or it is no longer kept. */
  changedSince(version: FleetVersion): FleetTree | null {
    const later = compareFleetVersions(version, this.#version) === 0 ? null : this.#after(version);
    const hasChanged = later?.some(({ changes }) => changes.some(({ before }) => before !== null)) ?? false;
    return hasChanged ? this.treeAt(version) : null;
  }

  /** Drops changes older than the window, and the oldest when there are too many. */
  prune(now: Micros): void {
    let drop = 0;
    for (const { at, changes } of this.#steps) {
      if (now - at <= historyLimits.windowUs && this.#changes <= historyLimits.changes) break;
      this.#changes -= changes.length;
      drop++;
    }
    if (drop > 0) this.#steps = this.#steps.slice(drop);
  }

  image(): HistoryImage {
    return { version: this.#version, rows: [...this.#tree.rows()], steps: [...this.#steps] };
  }

  /** The steps after a version; null when some are no longer kept. */
  #after(version: FleetVersion): readonly HistoryStep[] | null {
    const oldest = this.#steps[0]?.from ?? Infinity;
    const isKnown = version.incarnation === this.#version.incarnation && version.version >= oldest;
    if (!isKnown || version.version >= this.#version.version) return null;
    return this.#steps.filter(({ to }) => to > version.version);
  }
}

function nameOf(key: FleetKey | null): string {
  return key === null ? "" : `${key.hostname} ${key.envoy}`;
}
