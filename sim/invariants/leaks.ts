/** Finds leaks: state in a bolt, on its disk or in its copies that still names a forgotten machine. */
import type { SavedState } from "../../src/core/protocol/durable.ts";
import type { SimEnvoy } from "../world/envoy.ts";
import type { SimProcess } from "../world/process.ts";
import { isRemembered } from "../../src/core/rooms/fleet/envoys/records/ledger.ts";

/** The first place that has the machine, in words; null if none has. */
export function traceAt(server: SimProcess, { id }: SimEnvoy, running: readonly SimProcess[]): string | null {
  const bolt = server.bolt();
  const isIn = (rows: Iterable<{ readonly envoy: string }> = []): boolean =>
    [...rows].some(({ envoy }) => envoy === id);
  const isStored = ({ envoys, health, presence, settings }: SavedState): boolean =>
    [envoys.map(({ record }) => record), health, presence].some((rows) => isIn(rows)) ||
    [...settings.keys()].some((name) => name.includes(id));
  if (bolt === null) return null;
  if (bolt.ledger.get(id) !== undefined || bolt.served.get(id) !== undefined) return "on record";
  if (isStored(server.disk.saved())) return "on its disk";
  for (const other of running) {
    const fleet = other === server ? bolt.fleetRows : bolt.replicaOf(other.id);
    if (isIn(fleet?.tree.rows())) return `in the fleet of ${other.name}`;
    const copy = server.copies.stored.whole.get(other.id)?.saved();
    // The copy of a restored primary stands still until an operator decides.
    if (copy !== undefined && other.disk.restores === 0 && isStored(copy)) return `in its copy of ${other.name}`;
  }
  return null;
}

export function isOnRecord(server: SimProcess, { id }: SimEnvoy): boolean {
  return server.bolt()?.ledger.get(id) !== undefined;
}

/** Whether a server has the machine only from a peer's copy of its fleet. */
export function isTakenBack(server: SimProcess, { id }: SimEnvoy): boolean {
  return isRemembered(server.bolt()?.ledger.get(id));
}

/** These outlast a machine on purpose, and have bounds: who has vanished, waited to be admitted, or was upgraded. */
const lasting = /^rooms\.(?:envoys\.ephemeral\.losses|envoys\.unconfirmed|upgrades)/u;

/** The first collection in the bolt's state that has an entry for one of the machines; null if none has. */
export function memoryOf(server: SimProcess, envoys: readonly SimEnvoy[]): string | null {
  const ids = new Set<unknown>(envoys.map(({ id }) => id));
  const isEntry = (entry: unknown): boolean => ids.has(Array.isArray(entry) ? entry[0] : entry);
  const search = (value: unknown, path: string): string[] => {
    if (typeof value !== "object" || value === null || ArrayBuffer.isView(value) || lasting.test(path)) return [];
    if (value instanceof Map || value instanceof Set || Array.isArray(value))
      return Array.from<unknown>(value).some(isEntry) ? [path] : [];
    return Object.entries(value).flatMap(([name, part]) => search(part, `${path}.${name}`));
  };
  return search(server.bolt()?.image().rooms, "rooms")[0] ?? null;
}
