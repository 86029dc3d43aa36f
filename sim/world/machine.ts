/**
 * The machine under a simulated agent, reduced to the last applied state of each resource. A fault may edit resources
 * or make them fail; dependents of a failed resource are skipped, as on a real machine.
 */
import type { DryRunReport } from "../../src/core/fleet-model/dry-run.ts";
import type { AppliedRun, ResourceOutcome, Run, RunTrigger } from "../../src/core/fleet-model/run.ts";
import { Malformed } from "../../src/core/kernel/bytes.ts";
import { decodeCatalog } from "../../src/core/policy/codec.ts";
import { sourcesIn } from "../../src/core/policy/file-source.ts";
import { catalogFingerprint, type Catalog } from "../../src/core/policy/live.ts";
import { resourceId, type FileSource, type Resource } from "../../src/core/policy/resource.ts";

/** The parts of a resource that a simulated machine uses. */
interface SimResource {
  readonly id: string;
  /** The desired state as text. */
  readonly wanted: string;
  readonly dependsOn: readonly string[];
  readonly source: FileSource | undefined;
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
            source: sourcesIn([resource])[0],
          }));
    this.#read.set(fingerprint, resources);
    return resources;
  }
}

/** The result of applying a catalog. */
export type ApplyResult = Pick<Run, "counts" | "outcomes" | "error">;

export class SimMachine {
  readonly #applied = new Map<string, string>();
  /** The digests of the source files that its agent has fetched; made at the first one. */
  files: Set<string> | undefined;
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

  /** The source files of a catalog that the agent has yet to fetch. */
  lackedFiles(catalog: Catalog, catalogs: Catalogs): readonly FileSource[] {
    if (this.#settled?.fingerprint === catalog.fingerprint) return noFiles;
    return (catalogs.resources(catalog) ?? []).flatMap(({ source }) => (this.#lacks(source) ? source : []));
  }

  /** What a run of a catalog would change. */
  lookAt(bytes: Uint8Array | null, catalogs: Catalogs): DryRunReport {
    const resources = (bytes && catalogs.resources({ bytes, fingerprint: catalogFingerprint(bytes) })) ?? [];
    const differing = resources.filter(({ id, wanted }) => this.#applied.get(id) !== wanted);
    const counts = { ...nothing, unknown: 0, ok: resources.length - differing.length, changed: differing.length };
    const outcomes = differing.slice(0, listedMax).map(({ id }) => ({ id, result: "changed", detail: "" }) as const);
    return { counts, outcomes, error: null };
  }

  #lacks(source: FileSource | undefined): source is FileSource {
    return source !== undefined && this.files?.has(source.digest) !== true;
  }

  /** Applies a catalog. Returns the same object as before when there is again nothing to do. */
  apply(catalog: Catalog, catalogs: Catalogs): ApplyResult {
    if (this.#settled?.fingerprint === catalog.fingerprint) return this.#settled.result;
    const resources = catalogs.resources(catalog);
    if (resources === null) return refusedRun("the catalog cannot be read");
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
    const isSettled = counts.changed === 0 && !resources.some(({ source }) => this.#lacks(source));
    this.#settled = isSettled ? { fingerprint: catalog.fingerprint, result } : null;
    return result;
  }

  #applyResource(
    { id, wanted, dependsOn, source }: SimResource,
    failed: ReadonlySet<string>,
  ): "ok" | ResourceOutcome["result"] {
    if (dependsOn.some((other) => failed.has(other))) return "skipped";
    if (this.#broken.has(id) || this.#lacks(source)) return "failed";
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

/** The result of a run that may apply nothing, for this reason. */
export function refusedRun(error: string): ApplyResult {
  return { counts: nothing, outcomes: [], error };
}

/** A dry run lists so many resources, and only counts the others. */
const listedMax = 5;
const noFiles: readonly FileSource[] = [];
const nothing = { ok: 0, changed: 0, failed: 0, skipped: 0 };
const details = { changed: "made as wanted", failed: "no space left on device", skipped: "what it needs failed" };
