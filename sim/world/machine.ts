/**
 * The machine under a simulated agent, reduced to the last applied state of each resource. A fault may edit resources
 * or make them fail; dependents of a failed resource are skipped, as on a real machine.
 */
import type { AppliedRun, ResourceOutcome, Run, RunTrigger } from "../../src/core/fleet-model/run.ts";
import { Malformed } from "../../src/core/kernel/bytes.ts";
import { decodeCatalog } from "../../src/core/policy/codec.ts";
import type { Catalog } from "../../src/core/policy/live.ts";
import { resourceId, type Resource } from "../../src/core/policy/resource.ts";

/** The parts of a resource that a simulated machine uses. */
interface SimResource {
  readonly id: string;
  /** The desired state as text. */
  readonly wanted: string;
  readonly dependsOn: readonly string[];
}

/** What a machine has once this resource is applied: all its fields, by name. */
export function stateOf(resource: Resource): string {
  return JSON.stringify(Object.entries(resource).toSorted(([a], [b]) => (a < b ? -1 : 1)));
}

/** A cache of decoded catalogs by fingerprint: thousands of agents apply the same few. */
export class Catalogs {
  readonly #read = new Map<string, readonly SimResource[] | null>();

  /** The resources of a catalog; null when it cannot be decoded. */
  resources({ fingerprint, bytes }: Catalog): readonly SimResource[] | null {
    const known = this.#read.get(fingerprint);
    if (known !== undefined) return known;
    const decoded = decodeCatalog(bytes);
    const resources =
      decoded instanceof Malformed
        ? null
        : decoded.map((resource) => ({
            id: resourceId(resource),
            wanted: stateOf(resource),
            dependsOn: resource.dependsOn,
          }));
    this.#read.set(fingerprint, resources);
    return resources;
  }
}

/** The result of applying a catalog. */
export type ApplyResult = Pick<Run, "counts" | "outcomes" | "error">;

export class SimMachine {
  readonly #applied = new Map<string, string>();
  readonly #broken = new Set<string>();
  /** The catalog that the machine matches, with the result of applying it again; null when resources may differ. */
  #settled: { readonly fingerprint: string; readonly result: ApplyResult } | null = null;

  /** The state of a resource; undefined if it was never applied. */
  stateOf(id: string): string | undefined {
    return this.#applied.get(id);
  }

  isBroken(id: string): boolean {
    return this.#broken.has(id);
  }

  /** Edits a managed resource by hand, or all of them. */
  edit(id: string | null): void {
    for (const known of id === null ? [...this.#applied.keys()] : [id]) this.#applied.set(known, "edited by hand");
    this.#settled = null;
  }

  /** Makes a resource fail from now on. */
  breakResource(id: string): void {
    this.#broken.add(id);
    this.#settled = null;
  }

  repairResource(id: string): void {
    this.#broken.delete(id);
    this.#settled = null;
  }

  /** Applies a catalog. Returns the same object as before when there is again nothing to do. */
  apply(catalog: Catalog, catalogs: Catalogs): ApplyResult {
    if (this.#settled?.fingerprint === catalog.fingerprint) return this.#settled.result;
    const resources = catalogs.resources(catalog);
    if (resources === null) return { counts: nothing, outcomes: [], error: "the catalog cannot be read" };
    const outcomes: ResourceOutcome[] = [];
    const counts = { ...nothing };
    const failed = new Set<string>();
    for (const resource of resources) {
      const result = this.#applyResource(resource, failed);
      counts[result]++;
      if (result === "failed" || result === "skipped") failed.add(resource.id);
      if (result !== "ok") outcomes.push({ id: resource.id, result, detail: details[result] });
    }
    const result = { counts, outcomes, error: null };
    this.#settled = counts.changed === 0 ? { fingerprint: catalog.fingerprint, result } : null;
    return result;
  }

  #applyResource(
    { id, wanted, dependsOn }: SimResource,
    failed: ReadonlySet<string>,
  ): "ok" | ResourceOutcome["result"] {
    if (dependsOn.some((other) => failed.has(other))) return "skipped";
    if (this.#broken.has(id)) return "failed";
    if (this.#applied.get(id) === wanted) return "ok";
    this.#applied.set(id, wanted);
    return "changed";
  }
}

/** The run as reported to the agent. */
export function appliedRun(
  { counts, outcomes, error }: ApplyResult,
  { fingerprint }: Catalog,
  version: number,
  trigger: RunTrigger,
  { startedMs, tookMs }: Pick<Run, "startedMs" | "tookMs">,
): AppliedRun {
  return { counts, outcomes, error, startedMs, tookMs, fingerprint, policyVersion: version, trigger };
}

const nothing = { ok: 0, changed: 0, failed: 0, skipped: 0 };
const details = { changed: "made as wanted", failed: "no space left on device", skipped: "what it needs failed" };
