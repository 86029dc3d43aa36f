/**
 * Makes changed unit files and drop-ins take effect. Systemd has to load them (`daemon-reload`), and a notified service
 * has to restart even if it would rather reload. Both are owed as pending refreshes, and so outlast a crash.
 *
 * Systemd's own `NeedDaemonReload` is not enough. Any `daemon-reload` clears it, and it misses a file that is put back
 * with its old time, a file in /etc that overrides a package's, and on Debian 12 a unit's first drop-in.
 */
import { existsSync, realpathSync } from "node:fs";
import { resourceId, type Resource, type ServiceResource } from "../../../../core/policy/resource.ts";
import { withCause, type PendingRefreshes } from "../pending-refreshes.ts";
import { isAnyStale, noteStillStale } from "./stale-units.ts";
import { systemctl, type Runner } from "./systemctl.ts";
import type { Unit } from "./systemd-unit.ts";

/** The id of the pending `daemon-reload`. No resource has it. */
export const daemonReloadId = "systemd daemon-reload";

const unitFolder = /^\/(?:etc|run|(?:usr\/(?:local\/)?)?lib)\/systemd\/system(?:\.control)?\//u;
/** The cause of a refresh for which systemd has seen a changed file, without saying which. */
const someUnitFile = "unit";
/** The unit of systemd itself, which has no file. */
const manager = "init.scope";

interface Machine extends Runner {
  readonly catalog: readonly Resource[];
  readonly tree: { readonly root: string | null };
  readonly hasSystemd: boolean;
}

export class UnitFiles {
  readonly #machine: Machine;
  readonly #refreshes: PendingRefreshes;
  /** Whether this run may give orders to systemd. */
  readonly #isInCharge: boolean;
  /** The units that were found stale since the last `daemon-reload`. */
  readonly #stale = new Set<string>();

  constructor(machine: Machine, refreshes: PendingRefreshes) {
    this.#machine = machine;
    this.#refreshes = refreshes;
    this.#isInCharge = machine.hasSystemd && machine.tree.root === null && process.geteuid?.() === 0;
  }

  /** The refreshes that a change of these entries leaves pending. `others` may be notified beside the catalog. */
  owedBy(entries: readonly { readonly path: string }[], others: readonly Resource[] = []): readonly string[] {
    if (!this.#isInCharge) return [];
    // A unit file may lie anywhere, with a link to it in a folder of systemd.
    const paths = entries.map(({ path }) => path).filter((path) => unitFolder.test(path) || path.endsWith(".service"));
    if (paths.length === 0) return [];
    const services = [...this.#machine.catalog, ...others].filter(isReloading).map(resourceId);
    return [daemonReloadId, ...services.flatMap((id) => paths.map((path) => withCause(id, path)))];
  }

  /** Whether this run is still to have systemd load its units. */
  get isLoadOwed(): boolean {
    return this.#isInCharge && this.#refreshes.has(daemonReloadId);
  }

  oweLoad(): void {
    if (this.#isInCharge) this.#refreshes.add([daemonReloadId]);
  }

  /** Whether the unit, or the job that it starts, has changed on the disk, and nothing is going to load it. */
  async needsLoad({ id, isStale, triggers }: Unit): Promise<boolean> {
    return this.#isInCharge && (await this.#isStale(isStale ? [id, ...triggers] : triggers)) && !this.isLoadOwed;
  }

  /** Whether the unit's own file or one of its drop-ins is among the changes that its pending refresh is for. */
  async hasChanged(service: ServiceResource, unit: Unit): Promise<boolean> {
    const causes = this.#refreshes.causesOf(resourceId(service));
    if (causes.some((cause) => cause === someUnitFile || isFileOf(unit, cause))) return true;
    return unit.isStale && this.#isStaleByItself(unit.id);
  }

  /** Runs `daemon-reload`. Throws `Refused` (SERVICE_FAILED), with `name` as its value. */
  async load(name: string = manager): Promise<void> {
    // A command or package may have changed the unit of a service whose turn has not come.
    for (const service of this.#machine.catalog.filter(isReloading)) {
      const id = resourceId(service);
      if (this.#refreshes.has(id) && (await this.#isStaleByItself(service.name)))
        this.#refreshes.add([withCause(id, someUnitFile)]);
    }
    await systemctl(["daemon-reload"], name, this.#machine);
    this.#refreshes.remove(daemonReloadId);
    await noteStillStale([...this.#stale], this.#machine);
    this.#stale.clear();
  }

  /** On Debian 13, systemd calls all units stale once any was enabled without a reload. */
  async #isStaleByItself(name: string): Promise<boolean> {
    return (await this.#isStale([name])) && !(await this.#isStale([manager]));
  }

  async #isStale(names: readonly string[]): Promise<boolean> {
    const isStale = await isAnyStale(names, this.#machine);
    if (isStale) for (const name of names) this.#stale.add(name);
    return isStale;
  }
}

function isReloading(resource: Resource): resource is ServiceResource {
  return resource.kind === "service" && resource.reload === true;
}

/** By systemd.unit(5), a-b@c.service also takes the files of a-b@.service, and drop-ins of a-.service and of service. */
function isFileOf({ names, file }: Unit, path: string): boolean {
  if (existsSync(file) && existsSync(path) && realpathSync(file) === realpathSync(path)) return true;
  const owner = path.replace(unitFolder, "").replace(/\.d\/[^/]+\.conf$/u, "");
  return names.some((name) => {
    const type = name.slice(name.lastIndexOf(".") + 1);
    const prefixes = [...name.matchAll(/(?<!@.*)[-@]/gu)].map(({ index }) => `${name.slice(0, index + 1)}.${type}`);
    return [name, type, ...prefixes].includes(owner);
  });
}
