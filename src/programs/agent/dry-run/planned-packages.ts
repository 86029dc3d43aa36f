/**
 * Tracks, during a dry run, the packages that would have been installed and removed along with those of the policy.
 */
import type { PackageResource } from "../../../core/policy/resource.ts";
import { Unforeseeable } from "../resources/resource-refusal.ts";
import type { PackageEffects, ResourceContext } from "../resources/context.ts";
import { batchOf } from "../resources/packages/package-batches.ts";
import { managerOf } from "../resources/packages/package.ts";

export class PlannedPackages {
  /** Version null: removed. `by`: the package of the policy that brings this about. */
  readonly #changed = new Map<string, { readonly version: string | null; readonly by: string }>();
  /** The changes so far. */
  readonly #asked: PackageResource[] = [];

  /** Whether an earlier change leaves it as it should be. Throws `Unforeseeable` when one leaves it otherwise. */
  isSettled(resource: PackageResource, ctx: ResourceContext): boolean {
    const { name, ensure, version, purge } = resource;
    const changed = this.#changed.get(name);
    // A run reports each package of a batch as changed, whichever of them apt would have brought along.
    if (changed === undefined || batchOf(resource, ctx.catalog).some((one) => one.name === changed.by)) return false;
    // A package that goes along with another leaves its configuration files.
    if (purge === true && changed.version === null) return false;
    const had = changed.version;
    if (ensure === "absent" ? had === null : had !== null && managerOf(ctx).isVersion(version ?? had, had)) return true;
    const what = changed.version === null ? "removes it" : `brings version ${changed.version} of it`;
    throw new Unforeseeable(`package ${changed.by} comes first and ${what}`);
  }

  /** Records a change, which was simulated alone. Returns a caveat if it cannot be combined with the earlier ones. */
  async plan(resource: PackageResource, plan: PackageEffects, ctx: ResourceContext): Promise<string | null> {
    const { name } = resource;
    const caveat = this.#asked.length === 0 ? null : await managerOf(ctx).caveatAfter(this.#asked, resource, ctx);
    if (caveat !== null) return caveat;
    this.#asked.push(resource);
    for (const other of plan.others) this.#changed.set(other.name, { version: null, by: name });
    for (const other of plan.installs) this.#changed.set(other.name, { version: other.version, by: name });
    return null;
  }
}
