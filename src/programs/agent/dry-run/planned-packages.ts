/**
 * Tracks, during a dry run, the packages that apt would have installed and removed along with those of the policy.
 */
import type { PackageResource, Resource } from "../../../core/policy/resource.ts";
import { Unforeseeable } from "../resources/resource-refusal.ts";
import type { PackageEffects } from "../resources/context.ts";
import { batchOf } from "../resources/packages/package-batches.ts";
import type { RunProgram } from "../resources/commands/program.ts";

const timeoutS = 120;

export class PlannedPackages {
  /** Version null: removed. `by`: the package of the policy that brings this about. */
  readonly #changed = new Map<string, { readonly version: string | null; readonly by: string }>();
  /** The changes so far, as arguments of `apt-get install`. */
  readonly #asked: string[] = [];

  /** Whether an earlier change leaves it as it should be. Throws `Unforeseeable` when one leaves it otherwise. */
  isSettled(resource: PackageResource, catalog: readonly Resource[]): boolean {
    const { name, ensure, version, purge } = resource;
    const changed = this.#changed.get(name);
    // A run reports each package of a batch as changed, whichever of them apt would have brought along.
    if (changed === undefined || batchOf(resource, catalog).some((one) => one.name === changed.by)) return false;
    // A package that goes along with another leaves its configuration files.
    if (purge === true && changed.version === null) return false;
    const isThere = changed.version !== null;
    if (ensure === "absent" ? !isThere : isThere && (version ?? changed.version) === changed.version) return true;
    const what = changed.version === null ? "removes it" : `brings version ${changed.version} of it`;
    throw new Unforeseeable(`package ${changed.by} comes first and ${what}`);
  }

  /**
   * Records a change. Apt has simulated it alone; this returns a doubt if apt cannot combine it with the earlier
   * changes.
   */
  async plan(
    { name, ensure, version }: PackageResource,
    plan: PackageEffects,
    run: RunProgram,
  ): Promise<string | null> {
    const asked = ensure === "absent" ? `${name}-` : version === null ? name : `${name}=${version}`;
    if (this.#asked.length > 0) {
      const options = ["-s", "-q", "--no-install-recommends", "--allow-downgrades"];
      const result = await run(["apt-get", ...options, "install", ...this.#asked, asked], { timeoutS });
      if (result.type !== "exit" || result.code !== 0) {
        return `apt cannot resolve it together with the earlier packages (${this.#asked.join(" ")}), so it may fail`;
      }
    }
    this.#asked.push(asked);
    for (const other of plan.others) this.#changed.set(other.name, { version: null, by: name });
    for (const other of plan.installs) this.#changed.set(other.name, { version: other.version, by: name });
    return null;
  }
}
