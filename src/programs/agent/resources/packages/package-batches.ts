/**
 * Packages that stand next to each other and say `together`, as those of a list do, share one transaction. Each stays a
 * resource with an outcome of its own. The first that differs changes the others too, and they report it at their turn.
 * If that call fails, each is tried alone, so that one wrong name or conflict fails one resource and says which.
 */
import { Refused } from "../../../../adapters/os/refused.ts";
import type { PackageResource, Resource } from "../../../../core/policy/resource.ts";
import type { CheckResult, ResourceContext } from "../context.ts";
import { applyBatch, batchedChangeOf, checkPackage, type BatchedChange } from "./package.ts";

/** What the run knows of a package whose turn has not come. */
export interface Turns {
  /** Whether all that it depends on has been applied, and nothing keeps it from being changed. */
  readonly mayGoEarly: (resource: PackageResource) => Promise<boolean>;
  /** Records that it is about to change, so that a crash loses none of its notifications. */
  readonly owe: (resource: PackageResource) => void;
}

/** The packages that may share a call with this one, itself included, in their order; none if it goes alone. */
export function batchOf(resource: PackageResource, catalog: readonly Resource[]): readonly PackageResource[] {
  const fits = (one: Resource | undefined): one is PackageResource =>
    one?.kind === "package" && one.together === true && one.ensure === resource.ensure && one.purge === resource.purge;
  if (!fits(resource)) return [];
  let start = catalog.indexOf(resource);
  let end = start;
  while (fits(catalog[start - 1])) start--;
  while (fits(catalog[end])) end++;
  return catalog.slice(start, end).filter(fits);
}

export class PackageBatches {
  readonly #ctx: ResourceContext;
  readonly #turns: Turns;
  /** The packages that were in a call with others, with what it was to do to them. */
  readonly #tried = new Map<PackageResource, string>();

  constructor(ctx: ResourceContext, turns: Turns) {
    this.#ctx = ctx;
    this.#turns = turns;
  }

  /** The check of a package as part of its batch. `alone` is its own check. */
  checkOf(resource: PackageResource, alone: CheckResult): CheckResult {
    const made = this.#tried.get(resource);
    if (alone.type === "ok")
      return made === undefined ? alone : { type: "differs", summary: made, apply: () => undefined };
    if (resource.together !== true) return alone;
    if (made !== undefined) {
      // Marks are set after the call that installed the package.
      const isMade = alone.finalSummary === undefined;
      return isMade ? { ...alone, summary: `${made}; ${alone.summary}`, isQuiet: false } : alone;
    }
    if (alone.isQuiet === true) return alone;
    let summary = alone.summary;
    const apply = async (): Promise<void> => {
      const shared = await this.#changeFrom(resource);
      const rest = shared === null ? alone : await checkPackage(resource, this.#ctx);
      if (rest.type === "differs") await rest.apply();
      const own = rest.type === "differs" ? (rest.finalSummary?.() ?? rest.summary) : "";
      summary = [shared ?? "", own].filter((part) => part !== "").join("; ") || summary;
    };
    return { type: "differs", summary, apply, finalSummary: () => summary };
  }

  /**
   * Changes a package together with those after it. Returns its summary, which is empty if the call has failed, or null
   * if there was no call.
   */
  async #changeFrom(resource: PackageResource): Promise<string | null> {
    const batch = batchOf(resource, this.#ctx.catalog);
    const after = batch.slice(batch.indexOf(resource) + 1);
    const first = after.length === 0 ? null : await this.#changeOf(resource);
    if (first === null) return null;
    const others: BatchedChange[] = [];
    for (const one of after) {
      const change = !this.#tried.has(one) && (await this.#turns.mayGoEarly(one)) ? await this.#changeOf(one) : null;
      if (change !== null) others.push(change);
    }
    if (others.length === 0) return null;
    for (const other of others) {
      this.#turns.owe(other.resource);
      this.#tried.set(other.resource, other.summary);
    }
    return (await unlessRefused(applyBatch(first, others, this.#ctx))) ?? "";
  }

  #changeOf(resource: PackageResource): Promise<BatchedChange | null> {
    return unlessRefused(batchedChangeOf(resource, this.#ctx));
  }
}

/** Null for a refusal, which the package that causes it meets again when it is tried alone. */
async function unlessRefused<T>(step: Promise<T>): Promise<T | null> {
  try {
    return await step;
  } catch (caught) {
    if (caught instanceof Refused) return null;
    throw caught;
  }
}
