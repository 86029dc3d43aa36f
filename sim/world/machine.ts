/**
 * The machine under a simulated agent, reduced to the last applied state of each resource. A fault may edit resources
 * or make them fail, and a state may do harm; dependents of a failed resource are skipped, as on a real machine.
 */
import { memoized } from "../../src/core/kernel/collections.ts";
import type { GuardOrder } from "../../src/core/agent/machine.ts";
import type { DryRunReport } from "../../src/core/fleet-model/dry-run.ts";
import {
  dependsOnText,
  runLimits,
  unsavedId,
  type AppliedRun,
  type ResourceOutcome,
  type Run,
  type RunTrigger,
} from "../../src/core/fleet-model/run.ts";
import { Malformed } from "../../src/core/kernel/bytes.ts";
import { utf8Length } from "../../src/core/kernel/utf8.ts";
import { decodeCatalog } from "../../src/core/policy/codec.ts";
import { sourcesIn } from "../../src/core/policy/file-source.ts";
import { irreversibleKinds } from "../../src/core/policy/irreversible.ts";
import { catalogFingerprint, type Catalog } from "../../src/core/policy/live.ts";
import { resourceId, type FileSource, type Resource } from "../../src/core/policy/resource.ts";
import { sampleFacts, type Facts } from "../../src/core/policy/facts.ts";
import { HarmLog, type Flake, type HarmKind, type Harms, type Suffered } from "./harms.ts";
import { mayFailToRender, printsUnknown, renderedFor } from "./rendering.ts";
import {
  selectResources,
  type Exists,
  hasConditions,
  isWanted,
  type Known,
} from "../../src/core/policy/conditions/selection.ts";
import { envoyValues } from "../../src/core/policy/fill.ts";
import { sortResources } from "../../src/core/policy/order.ts";
import { assertionOf } from "../../src/core/policy/assertion.ts";
import { isAbsent } from "../../src/core/policy/merge.ts";
import { pathOf } from "../../src/core/policy/subject.ts";
import { isStrictMark, withoutMark } from "../../src/core/policy/strict-mark.ts";

/** The parts of a resource that a simulated machine uses. */
interface SimResource {
  readonly id: string;
  /** The desired state as text. */
  readonly wanted: string;
  readonly resource: Resource;
  readonly source: FileSource | undefined;
  /** Whether its catalog has the mark. */
  readonly isStrict: boolean;
}

/** What a machine has once this resource is applied: all its fields, by name. */
export const stateOf = memoized((resource: Resource): string =>
  JSON.stringify(Object.entries(resource).toSorted(([a], [b]) => (a < b ? -1 : 1))),
);

function simResourcesOf(catalog: readonly Resource[], isStrict = catalog.some(isStrictMark)): SimResource[] {
  return withoutMark(catalog).map((resource) => ({
    id: resourceId(resource),
    wanted: stateOf(resource),
    resource,
    source: sourcesIn([resource])[0],
    isStrict,
  }));
}

/** A simulated machine has no disk. It has the paths that its catalog makes without asking for one, and their folders. */
export function pathsMadeBy(declared: readonly Resource[], known: Known): Exists {
  return (path) =>
    declared.some((one) => {
      const made = one.kind === "command" ? one.creates : pathOf(one);
      return `${made ?? ""}/`.startsWith(path.replace(/\/?$/u, "/")) && !isAbsent(one) && isWanted(one, known) === true;
    });
}

/** A cache of decoded catalogs by fingerprint: thousands of agents apply the same few. */
export class Catalogs {
  readonly #read = new Map<string, readonly SimResource[] | null>();
  /** The catalogs that have conditions, each with what it gives for every outcome of these that a machine has had. */
  readonly #conditional = new Map<string, Map<string, readonly SimResource[] | null>>();

  /** The resources of a catalog whose conditions hold on a machine; null when it cannot be decoded or decided. */
  resources({ fingerprint, bytes }: Catalog, hostname: string, facts: Facts): readonly SimResource[] | null {
    if (!this.#read.has(fingerprint)) {
      const decoded = decodeCatalog(bytes);
      this.#read.set(fingerprint, decoded instanceof Malformed ? null : simResourcesOf(decoded));
      if (!(decoded instanceof Malformed) && hasConditions(decoded)) this.#conditional.set(fingerprint, new Map());
    }
    const all = this.#read.get(fingerprint) ?? null;
    const byOutcome = this.#conditional.get(fingerprint);
    if (all === null || byOutcome === undefined) return all;
    const values = new Map<string, string>(Object.entries(envoyValues(hostname, facts)));
    const known: Known = (name) => values.get(name);
    const declared = all.map(({ resource }) => resource);
    const exists = pathsMadeBy(declared, known);
    const outcome = declared.map((one) => isWanted(one, known, exists)).join();
    if (!byOutcome.has(outcome)) {
      const sorted = sortResources(selectResources(declared, known, exists));
      byOutcome.set(
        outcome,
        sorted.ok && !hasConditions(sorted.resources) && sorted.resources.every((one) => assertionOf(one) === undefined)
          ? simResourcesOf(sorted.resources, all[0]?.isStrict)
          : null,
      );
    }
    return byOutcome.get(outcome) ?? null;
  }
}

/** The result of applying a catalog. */
export type ApplyResult = Pick<Run, "counts" | "outcomes" | "error">;

/** A state that no policy has. */
const edited = { wanted: "edited by hand", resource: null } as const;

type State = SimResource | typeof edited;

interface Host {
  readonly hostname: string;
  facts?(): Facts;
}

export class SimMachine {
  readonly #applied = new Map<string, State>();
  /** The digests of the source files that its agent has fetched; made at the first one. */
  files: Set<string> | undefined;
  /** The fingerprint of the catalog of its last run; null before the first. */
  fingerprint: string | null = null;
  /** The facts with which its last run has filled in the resources. */
  facts: Facts = sampleFacts;
  /** Whether a run has taken a version back. */
  hasUndone = false;
  /** Whether a resource has failed in its last run. */
  isFailing = false;
  /** The resources that a fault breaks, each with what to call at its first failure. */
  readonly #broken = new Map<string, (() => void) | undefined>();
  /** The flakes that its last run has drawn. */
  #flakes: readonly Flake[] = noFlakes;
  /** The resources whose template failed, or that lacked a fact, in its last run; made at the first one. */
  #unrendered: Set<string> | undefined;
  /** The catalog that the machine matches, with the result of applying it again; null when resources may differ. */
  #settled: { readonly fingerprint: string; readonly result: ApplyResult } | null = null;
  readonly #host: Host;
  readonly #harms: Harms;
  /** Made at its first use in a world with harms. */
  #harmLog: HarmLog | undefined;

  /** What the runs of a guard have replaced, and the states that its earlier catalog has too; undefined without one. */
  #kept:
    | { readonly key: string; readonly before: ReadonlySet<string>; readonly states: Map<string, State | undefined> }
    | undefined;

  constructor(host: Host, harms: Harms) {
    this.#host = host;
    this.#harms = harms;
  }

  /** The ids of all resources that were ever applied or edited. */
  ids(): string[] {
    return [...this.#applied.keys()];
  }

  /** The state of a resource; undefined if it was never applied. */
  stateOf(id: string): string | undefined {
    return this.#applied.get(id)?.wanted;
  }

  /** A resource as the catalog had it that put it there; null after an edit, and undefined if it was never applied. */
  resource(id: string): Resource | null | undefined {
    return this.#applied.get(id)?.resource;
  }

  /** Whether a resource cannot be applied, so that it keeps the state that it had. */
  isBroken(id: string): boolean {
    return this.#broken.has(id) || this.#unrendered?.has(id) === true || this.#flakeOf(id) !== undefined;
  }

  #flakeOf(id: string): Flake | undefined {
    return this.#flakes.find(({ resource }) => resource === id);
  }

  /** What the machine suffers at this moment. */
  harms(): readonly Suffered[] {
    return this.#harmLog?.current() ?? noHarms;
  }

  /** Every harmful state that it has had, in their order. */
  harmLog(): readonly Suffered[] {
    return this.#harmLog?.entries ?? noHarms;
  }

  /** Whether it suffers such a harm; with `id`, one that shows in this resource. */
  suffers(kind: HarmKind, id?: string): boolean {
    return this.harms().some((one) => one.kind === kind && (id === undefined || one.shownIn === id));
  }

  /** Edits a managed resource by hand, or all of them. */
  edit(id: string | null): void {
    for (const known of id === null ? [...this.#applied.keys()] : [id]) this.#put(known, edited, []);
  }

  /** Makes a resource fail from now on. */
  breakResource(id: string, onStrike?: () => void): void {
    this.#broken.set(id, onStrike);
    this.#settled = null;
  }

  repairResource(id: string): void {
    this.#broken.delete(id);
    this.#settled = null;
  }

  /** The source files of a catalog that the agent has yet to fetch. */
  lackedFiles(catalog: Catalog, catalogs: Catalogs): readonly FileSource[] {
    this.#followFacts();
    if (this.#settled?.fingerprint === catalog.fingerprint) return noFiles;
    return (this.#resourcesOf(catalog, catalogs) ?? []).flatMap(({ source }) => (this.#lacks(source) ? source : []));
  }

  /** The result of a run that a rollback has ended while it waited for its files. */
  leaveUnapplied(catalog: Catalog, catalogs: Catalogs): ApplyResult {
    const skipped = (this.#resourcesOf(catalog, catalogs) ?? []).map(({ id }) => ({ id, ...outcomeOf.rolledBack }));
    const outcomes = fitting([{ id: "policy", ...outcomeOf.withdrawn }, ...skipped]);
    return { counts: { ...nothing, failed: 1, skipped: skipped.length }, outcomes, error: null };
  }

  /** What a run of a catalog would change. */
  lookAt(bytes: Uint8Array | null, catalogs: Catalogs): DryRunReport {
    const resources = (bytes && this.#resourcesOf({ bytes, fingerprint: catalogFingerprint(bytes) }, catalogs)) ?? [];
    const differing = resources.filter(({ id, wanted }) => this.stateOf(id) !== wanted);
    const counts = { ...nothing, unknown: 0, ok: resources.length - differing.length, changed: differing.length };
    const outcomes = differing.slice(0, listedMax).map(({ id }) => ({ id, result: "changed", detail: "" }) as const);
    return { counts, outcomes, error: null };
  }

  #resourcesOf(catalog: Catalog, catalogs: Catalogs): readonly SimResource[] | null {
    return catalogs.resources(catalog, this.#host.hostname, this.#host.facts?.() ?? this.facts);
  }

  #lacks(source: FileSource | undefined): source is FileSource {
    return source !== undefined && this.files?.has(source.digest) !== true;
  }

  /** Begins a run for the agent's guard: puts back or drops what was kept, and has the changes that follow kept. */
  guard(order: GuardOrder | undefined, catalogs: Catalogs): void {
    const kept = this.#kept?.key === order?.key ? this.#kept : undefined;
    this.#kept = undefined;
    this.hasUndone ||= order?.type === "undo";
    if (order?.type === "undo") for (const [id, state] of kept?.states ?? []) this.#put(id, state, []);
    if (order?.type !== "keep") return;
    const before = new Set(this.#resourcesOf(order.before, catalogs)?.map(({ wanted }) => wanted));
    this.#kept = kept ?? { key: order.key, before, states: new Map() };
  }

  /** Applies a catalog. Returns the same object as before when there is again nothing to do. */
  apply(catalog: Catalog, catalogs: Catalogs): ApplyResult {
    this.#followFacts();
    const { flakes } = this.#harms;
    this.#flakes = flakes.size === 0 ? noFlakes : [...flakes].filter((one) => one.draw(this.#host.hostname));
    if (this.#settled?.fingerprint === catalog.fingerprint && this.#flakes.length === 0) return this.#settled.result;
    const resources = this.#resourcesOf(catalog, catalogs);
    if (resources === null) return refusedRun("the catalog cannot be read");
    const outcomes: ResourceOutcome[] = [];
    const counts = { ...nothing };
    const failed = new Set<string>();
    this.#unrendered = undefined;
    this.#logOfHarms()?.onRun(resources, this.#host.hostname, this.facts);
    this.fingerprint = catalog.fingerprint;
    for (const resource of resources) {
      const outcome = this.#applyResource(resource, resources, failed);
      counts[outcome?.result ?? "ok"]++;
      if (outcome === null) continue;
      if (outcome.result !== "changed") failed.add(resource.id);
      outcomes.push({ id: resource.id, result: outcome.result, detail: outcome.detail });
    }
    if (this.#breaks(unsavedId)) {
      counts.failed++;
      outcomes.push({ id: unsavedId, ...outcomeOf.broken });
    }
    const result = { counts, outcomes: fitting(outcomes), error: null };
    this.isFailing = counts.failed > 0;
    const isSettled =
      counts.changed === 0 &&
      this.#flakes.length === 0 &&
      this.#harmLog?.hasPlaced() !== true &&
      !resources.some(({ source }) => this.#lacks(source));
    this.#settled = isSettled ? { fingerprint: catalog.fingerprint, result } : null;
    return result;
  }

  /** A resource that other facts make different has to be applied again, as after an edit. */
  #followFacts(): void {
    const { hostname } = this.#host;
    const ownFacts = this.#host.facts?.() ?? this.facts;
    if (ownFacts === this.facts) return;
    for (const [id, { resource }] of this.#applied) {
      if (resource === null) continue;
      const [before, after] = [this.facts, ownFacts].map((facts) =>
        JSON.stringify(renderedFor(resource, hostname, facts)),
      );
      if (before !== after) this.edit(id);
    }
    this.facts = ownFacts;
    this.#settled = null;
  }

  /** Null when the resource is as wanted. */
  #applyResource(one: SimResource, catalog: readonly SimResource[], failed: ReadonlySet<string>): Outcome | null {
    const { id, wanted, resource, source } = one;
    if (resource.dependsOn.some((other) => failed.has(other))) return outcomeOf.skipped;
    if (this.#breaks(id) || this.#lacks(source)) return outcomeOf.broken;
    const flake = this.#flakeOf(id);
    flake?.onFailure();
    if (flake !== undefined) return outcomeOf.flaked;
    const differs = this.stateOf(id) !== wanted;
    if (differs && this.#broken.has(unsavedId)) return outcomeOf.broken;
    const lacksFact = one.isStrict && printsUnknown(resource, this.#host.hostname, this.facts);
    if (
      lacksFact ||
      (differs && mayFailToRender(resource) && renderedFor(resource, this.#host.hostname, this.facts) === null)
    ) {
      (this.#unrendered ??= new Set()).add(id);
      return lacksFact ? outcomeOf.lacksFact : outcomeOf.unrendered;
    }
    const kept = differs && !irreversibleKinds.has(resource.kind) ? this.#kept : undefined;
    if (kept?.before.has(wanted) === false && !kept.states.has(id)) kept.states.set(id, this.#applied.get(id));
    if (differs) this.#put(id, one, catalog);
    this.#harmLog?.onApplying(id, this.#host.hostname);
    if (this.suffers("fails", id)) return outcomeOf.harmed;
    if (this.suffers("restarts", id)) return outcomeOf.restarted;
    return differs ? outcomeOf.changed : null;
  }

  #breaks(id: string): boolean {
    if (!this.#broken.has(id)) return false;
    this.#broken.get(id)?.();
    this.#broken.set(id, undefined);
    return true;
  }

  #put(id: string, state: State | undefined, catalog: readonly SimResource[]): void {
    if (state === undefined) this.#applied.delete(id);
    else this.#applied.set(id, state);
    this.#settled = null;
    this.#logOfHarms()?.onPut(id, state?.resource ?? null, this.#host.hostname, this.facts, catalog);
  }

  #logOfHarms(): HarmLog | undefined {
    if (this.#harms.all.length > 0) this.#harmLog ??= new HarmLog(this.#harms, this.fingerprint === null);
    return this.#harmLog;
  }
}

/** The outcomes that fit into a report. As on a real machine, failures are the last to be left out. */
function fitting(outcomes: readonly ResourceOutcome[]): readonly ResourceOutcome[] {
  const lengthOf = ({ id, detail }: ResourceOutcome): number => utf8Length(id) + detail.length;
  if (outcomes.length <= surelyFitting) return outcomes;
  const kept = new Set<ResourceOutcome>();
  let left = runLimits.bytes / 2;
  for (const one of ["failed", "changed", "skipped"].flatMap((word) =>
    outcomes.filter(({ result }) => result === word),
  ))
    if (kept.size < runLimits.outcomes && (left -= lengthOf(one)) >= 0) kept.add(one);
  return outcomes.filter((one) => kept.has(one));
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
/** The result of a run that has ended before its first resource. */
export const emptyRun: ApplyResult = { counts: nothing, outcomes: [], error: null };
const noFlakes: readonly Flake[] = [];
const noHarms: readonly Suffered[] = [];
/** So many outcomes fit into a report, however long their ids are. */
const surelyFitting = 64;

type Outcome = Omit<ResourceOutcome, "id">;
const outcomeOf = {
  changed: { result: "changed", detail: "made as wanted" },
  // A real agent says this of a service that it finds stopped.
  restarted: { result: "changed", detail: "start" },
  broken: { result: "failed", detail: "no space left on device" },
  flaked: { result: "failed", detail: "connection timed out" },
  harmed: { result: "failed", detail: "does not work as this version has it" },
  lacksFact: { result: "failed", detail: "FACT_UNKNOWN: This needs a fact that is unknown on this machine." },
  unrendered: { result: "failed", detail: "TEMPLATE_FAILED: The file stays, as its template fails on this machine." },
  withdrawn: { result: "failed", detail: "POLICY_WITHDRAWN: This version was rolled back during the run." },
  rolledBack: { result: "skipped", detail: "this version was rolled back" },
  skipped: { result: "skipped", detail: `${dependsOnText} a resource that failed` },
} as const satisfies Record<string, Outcome>;
