/**
 * This bolt's own fleet as other bolts see it: a row for each of its envoys. Changes are noted as they come and applied
 * when the fleet is read, so that many of them make one version. Its agent table changes with it. Also counts the
 * envoys by status.
 */
import {
  entryKeyOf,
  entryOf,
  isStillTrue,
  keepingOnly,
  withEntries,
  type AgentEntry,
  type AgentState,
  type AgentTable,
} from "../../../../fleet-model/agent-table.ts";
import { FleetHistory, type HistoryImage } from "../../../../fleet-model/fleet-history.ts";
import type { FleetRow } from "../../../../fleet-model/fleet-row.ts";
import { FleetTree, type RowChange } from "../../../../fleet-model/fleet-tree.ts";
import type { PackedFacts } from "../../../../fleet-model/packed-facts.ts";
import type { Health } from "../../../../fleet-model/run.ts";
import type { EnvoyId } from "../../../../kernel/id.ts";
import type { Micros } from "../../../../kernel/time.ts";
import { countEnvoy, noEnvoys, type Counters, type FleetHead, type Sums } from "../../../../protocol/fleet.ts";

/** The own fleet as plain state. */
export interface OwnFleetState {
  /** Null until it is read for the first time. */
  readonly history: HistoryImage | null;
  /** Envoys whose row may have changed since. */
  readonly dirty: ReadonlySet<EnvoyId>;
  readonly agents: AgentTable;
}

/** What this process has heard of an agent. Its facts are null if it can tell none, and undefined if it has not yet. */
export interface HeardAgent extends Omit<AgentState, "facts"> {
  readonly facts: PackedFacts | null | undefined;
}

/** The sources that the fleet is updated from. */
export interface OwnFleetSource {
  readonly incarnation: number;
  readonly now: Micros;
  /** The current row of an envoy; null when it has none. */
  readonly rowOf: (envoy: EnvoyId) => FleetRow | null;
  /** Undefined when the envoy has no row. */
  readonly agentOf: (envoy: EnvoyId) => HeardAgent | undefined;
}

export class OwnFleet {
  #history: FleetHistory | null;
  readonly #dirty: Set<EnvoyId>;
  readonly #rows = new Map<EnvoyId, FleetRow>();
  #agents: AgentTable;

  constructor(image: OwnFleetState) {
    this.#agents = image.agents;
    this.#history = image.history === null ? null : new FleetHistory(image.history);
    this.#dirty = new Set(image.dirty);
    for (const row of this.#history?.tree.rows() ?? []) this.#rows.set(row.envoy, row);
  }

  /** Notes that the row of an envoy may have changed. */
  markDirty(envoy: EnvoyId): void {
    this.#dirty.add(envoy);
  }

  /** The current fleet. Applies the noted changes, so it may be called only while the room handles an input. */
  upToDate(source: OwnFleetSource): FleetHistory {
    const { incarnation, now } = source;
    const { serial } = this.#agents;
    if (this.#dirty.size > 0) this.#followAgents(source);
    const changes = this.#takeChanges(source);
    const history = this.#history;
    if (history === null) {
      const tree = FleetTree.empty.with(changes);
      this.#history = FleetHistory.begin({ incarnation, version: tree.size === 0 ? 0 : 1 }, tree);
      return this.#history;
    }
    const { version } = history;
    if (changes.length > 0 || this.#agents.serial > serial)
      history.advance({ incarnation, version: version.version + 1 }, changes, now);
    else if (version.incarnation !== incarnation) history.advance({ incarnation, version: version.version }, [], now);
    return history;
  }

  /** The envoys whose rows may have changed since the fleet was last read. */
  unread(): ReadonlySet<EnvoyId> {
    return this.#dirty;
  }

  lastRowOf(envoy: EnvoyId): FleetRow | undefined {
    return this.#rows.get(envoy);
  }

  /** The fleet as it was last read; null before. */
  last(): FleetHistory | null {
    return this.#history;
  }

  image(): OwnFleetState {
    return { history: this.#history?.image() ?? null, dirty: new Set(this.#dirty), agents: this.#agents };
  }

  /** The agent table as of the last reading of the fleet. */
  agents(): AgentTable {
    return this.#agents;
  }

  /** An agent that has not checked in since the start keeps what the table has of it from the disk. */
  #followAgents({ agentOf }: OwnFleetSource): void {
    const entries: AgentEntry[] = [];
    const gone = new Set<string>();
    let { serial } = this.#agents;
    for (const envoy of this.#dirty) {
      const before = entryOf(this.#agents, envoy);
      const heard = agentOf(envoy);
      if (heard === undefined) {
        if (before !== undefined) gone.add(before.key);
        continue;
      }
      const { agent = before?.agent, facts = before?.facts, withinMs, move } = heard;
      const seenMs = heard.agent === undefined ? Math.max(heard.seenMs, before?.seenMs ?? 0) : heard.seenMs;
      const state = { key: entryKeyOf(envoy), serial: serial + 1, agent, seenMs, withinMs, facts: facts ?? undefined };
      const entry = move === undefined ? state : { ...state, move };
      if (before !== undefined && isStillTrue(before, entry)) continue;
      entries.push(entry);
      serial++;
    }
    const kept = gone.size === 0 ? this.#agents : keepingOnly(this.#agents, (key) => !gone.has(key));
    this.#agents = withEntries(kept, entries, serial);
  }

  #takeChanges({ rowOf }: OwnFleetSource): readonly RowChange[] {
    if (this.#dirty.size === 0) return [];
    const changes: RowChange[] = [];
    for (const envoy of this.#dirty) {
      const before = this.#rows.get(envoy) ?? null;
      const after = rowOf(envoy);
      if (before?.digest === after?.digest) continue;
      if (after === null) this.#rows.delete(envoy);
      else this.#rows.set(envoy, after);
      // Rows are ordered by hostname, so another hostname makes another row.
      if (before !== null && after !== null && before.hostname !== after.hostname) {
        changes.push({ before, after: null }, { before: null, after });
      } else changes.push({ before, after });
    }
    this.#dirty.clear();
    return changes;
  }
}

/** The version and root of a fleet, as beacons carry them. */
export function headOf({ version, tree }: FleetHistory): FleetHead {
  return { version: version.version, root: tree.root() };
}

/** Numbers of envoys by status, kept up with each change and never counted again from scratch. */
export class StatusCounts {
  readonly #counts: Sums = { ...noEnvoys };
  #snapshot: Counters | null = null;

  /** `by`: 1 for an envoy with this status, -1 for one that no longer has it. */
  add(
    { health, isOffline }: { readonly health: Pick<Health, "status" | "drift">; readonly isOffline: boolean },
    by: 1 | -1,
  ): void {
    countEnvoy(this.#counts, health, isOffline, by);
    this.#snapshot = null;
  }

  /** The same object until a count changes. */
  counters(): Counters {
    return (this.#snapshot ??= { ...this.#counts });
  }
}
