/**
 * Finds the rows in the last fleets of gone bolts whose envoys no other fleet has taken over. The result is a function
 * of the fleets alone. It is needed for every status, and the last fleets are kept for good, so this cache looks only at
 * the chunks that have changed since it was last asked.
 */
import { isServedRow, type FleetRow } from "../../../fleet-model/fleet-row.ts";
import { FleetTree, type Chunk, type RowChange } from "../../../fleet-model/fleet-tree.ts";
import { append } from "../../../kernel/collections.ts";
import type { BoltId, EnvoyId } from "../../../kernel/id.ts";
import { hasDeparted, type RosterView } from "../../../roster/view.ts";
import { compareByPlacement, type SourcedRow } from "../merging.ts";

export type Fleets = ReadonlyMap<BoltId, FleetTree>;

export class WaitingRows {
  #gone: Fleets = new Map();
  /** The standings that the counts were made by. */
  #standings = "";
  /** The highest row of each envoy in the last fleets, unless that says that the envoy was removed. */
  readonly #highest = new Map<EnvoyId, SourcedRow>();
  /** For each of these envoys that is taken over, the number of rows in other fleets that say so. */
  readonly #takers = new Map<EnvoyId, number>();
  #others: Fleets = new Map();
  readonly #waiting = new Map<BoltId, FleetTree>();

  /** The waiting rows of each gone bolt. `others` are the fleets of all other bolts. */
  find(gone: Fleets, others: Fleets, view: RosterView): Fleets {
    const standings = `${[...view.fenced.keys()].join()} ${[...gone.keys()].filter((bolt) => hasDeparted(view, bolt)).join()}`;
    const isSame = gone.size === this.#gone.size && [...gone].every(([bolt, tree]) => this.#gone.get(bolt) === tree);
    if (!isSame || standings !== this.#standings) this.#begin(gone, standings);
    if (this.#highest.size === 0) return this.#waiting;
    const touched = new Set<EnvoyId>();
    for (const bolt of new Set([...this.#others.keys(), ...others.keys()])) {
      const { chunks: before } = this.#others.get(bolt) ?? FleetTree.empty;
      const { chunks: now } = others.get(bolt) ?? FleetTree.empty;
      if (before === now) continue;
      this.#count(bolt, without(now, before), 1, view, touched);
      this.#count(bolt, without(before, now), -1, view, touched);
    }
    this.#others = others;
    this.#update(touched);
    return this.#waiting;
  }

  /** The row of this envoy that waited when `find` was last called. */
  rowOf(envoy: EnvoyId): SourcedRow | undefined {
    return this.#takers.has(envoy) ? undefined : this.#highest.get(envoy);
  }

  #begin(gone: Fleets, standings: string): void {
    [this.#gone, this.#standings, this.#others] = [gone, standings, new Map<BoltId, FleetTree>()];
    for (const map of [this.#highest, this.#takers, this.#waiting]) map.clear();
    for (const [bolt, tree] of gone) {
      for (const row of tree.rows()) {
        const best = this.#highest.get(row.envoy);
        if (best === undefined || compareByPlacement({ row, bolt }, best) > 0)
          this.#highest.set(row.envoy, { row, bolt });
      }
    }
    for (const [envoy, { row }] of this.#highest) if (!isServedRow(row)) this.#highest.delete(envoy);
    for (const [bolt, tree] of gone) {
      const outdated = [...tree.rows()].filter((row) => this.#highest.get(row.envoy)?.row !== row);
      this.#waiting.set(bolt, tree.with(outdated.map((before) => ({ before, after: null }))));
    }
  }

  #count(bolt: BoltId, chunks: readonly Chunk[], by: 1 | -1, view: RosterView, touched: Set<EnvoyId>): void {
    for (const { rows } of chunks) {
      for (const row of rows) {
        const last = this.#highest.get(row.envoy);
        if (last === undefined || !takesOver({ row, bolt }, last, view)) continue;
        const count = (this.#takers.get(row.envoy) ?? 0) + by;
        if (count === 0) this.#takers.delete(row.envoy);
        else this.#takers.set(row.envoy, count);
        if (count === Math.max(by, 0)) touched.add(row.envoy);
      }
    }
  }

  #update(touched: ReadonlySet<EnvoyId>): void {
    const changes = new Map<BoltId, RowChange[]>();
    for (const envoy of touched) {
      const last = this.#highest.get(envoy);
      if (last === undefined) continue;
      const after: FleetRow | null = this.#takers.has(envoy) ? null : last.row;
      append(changes, last.bolt, { before: last.row, after });
    }
    for (const [bolt, some] of changes)
      this.#waiting.set(bolt, (this.#waiting.get(bolt) ?? FleetTree.empty).with(some));
  }
}

/**
 * Whether a row of another fleet ends the wait of an envoy. A higher placement does. The key of a former member may have
 * been stolen, and signed any placement, so against its rows any row of an active bolt that serves the envoy will do.
 */
export function takesOver(other: SourcedRow, last: SourcedRow, view: RosterView): boolean {
  if (compareByPlacement(other, last) > 0) return true;
  return isServedRow(other.row) && hasDeparted(view, last.bolt) && !view.fenced.has(other.bolt);
}

function without(chunks: readonly Chunk[], others: readonly Chunk[]): readonly Chunk[] {
  const known = new Set(others);
  return chunks.filter((chunk) => !known.has(chunk));
}
