/** What the `package` resource (package.ts) asks of apt and of dnf, and the rules that hold for both. */
import { Refused } from "../../../../adapters/os/refused.ts";
import type { PackageResource } from "../../../../core/policy/resource.ts";
import type { CheckResult, ResourceContext } from "../context.ts";
import type { Unforeseeable } from "../resource-refusal.ts";
import type { PackageVersion } from "./package-relations.ts";

/** A package in the machine's database; `broken`: an earlier change stopped half way. */
export interface InstalledPackage {
  readonly state: "installed" | "absent" | "broken";
  /** Written as the resource writes it, if it is that version. */
  readonly version: string;
  readonly isHeld: boolean;
  /** Its names for the package manager, with the architecture where that matters. */
  readonly names: readonly string[];
}

export const notInstalled: InstalledPackage = { state: "absent", version: "", isHeld: false, names: [] };

/** A package that is not as wanted. */
export interface Differing {
  readonly resource: PackageResource;
  readonly current: InstalledPackage;
}

/** The packages of one call. They agree in `ensure` and `purge`. */
export type Batch = readonly [Differing, ...Differing[]];

export interface PackagePlan {
  readonly installs: readonly PackageVersion[];
  /** Removals beside the package of the resource. */
  readonly others: readonly PackageVersion[];
  /** All removals, in the form in which the real call is held to them. */
  readonly removed: readonly string[];
}

/** A plan, or what a dry run says instead of one. A run may still cure that, by new lists or a repair. */
export type Foreseen = PackagePlan | Refused | Unforeseeable;

export type Mark = "hold" | "unhold" | "manual";

export interface PackageManager {
  /** Throws `Refused` for a resource that fails whatever is installed. */
  readonly requireSound: (resource: PackageResource, ctx: ResourceContext) => void;
  readonly installed: (resource: PackageResource, ctx: ResourceContext) => Promise<InstalledPackage>;
  readonly isVersion: (wanted: string, had: string) => boolean;
  /** The check of a name that an installed package provides; null if none does. */
  readonly checkProvided: (resource: PackageResource, ctx: ResourceContext) => Promise<CheckResult | null>;
  /** Checks for what an interrupted change has left, although its package looks as wanted (AG-22). */
  readonly checkRest: (name: string, ctx: ResourceContext) => Promise<CheckResult>;
  /** Simulates the change; null if there is nothing to do. Throws `Refused` if packages would go that must stay. */
  readonly foresee: (change: Differing, ctx: ResourceContext) => Promise<Foreseen | null>;
  /** For a dry run: a caveat if this change cannot be combined with the earlier ones. */
  readonly caveatAfter: (
    earlier: readonly PackageResource[],
    next: PackageResource,
    ctx: ResourceContext,
  ) => Promise<string | null>;
  /** Whether the installation of this package may share a call with others. */
  readonly mayShare: (resource: PackageResource, ctx: ResourceContext) => Promise<boolean>;
  /** Makes the changes in one call, and returns remarks for the summary. */
  readonly change: (batch: Batch, foreseen: PackagePlan | null, ctx: ResourceContext) => Promise<readonly string[]>;
  /** Those of these installed packages that came only as dependencies. */
  readonly automaticAmong: (names: readonly string[], ctx: ResourceContext) => Promise<readonly string[]>;
  readonly mark: (mark: Mark, names: readonly string[], subject: string, ctx: ResourceContext) => Promise<void>;
}

export function isAsWanted({ ensure, version }: PackageResource, current: InstalledPackage): boolean {
  if (ensure === "absent") return current.state === "absent";
  return current.state === "installed" && (version === null || version === current.version);
}

export function removalLines(others: readonly PackageVersion[]): string[] {
  return others.map(({ name, version }) => `also removes ${name} ${version}`);
}

/** The packages that a simulated change would take along. */
interface Removals {
  readonly by: "Apt" | "Dnf";
  readonly others: readonly PackageVersion[];
  /** Whether a name in the policy means a package of the plan. */
  readonly matches: (listed: string, name: string) => boolean;
  /** Those that a new package declares that it replaces. */
  readonly replacedAmong: (some: readonly PackageVersion[]) => Promise<ReadonlySet<PackageVersion>>;
  readonly next: string;
}

/**
 * Throws `Refused` (PACKAGE_REMOVES) if a package would go that must stay (RS-25). One may be removed only when the
 * policy says so, by `ensure: absent` or `may_remove`, or when a package that is being installed replaces it.
 */
export async function requireRemovable(
  resource: PackageResource,
  { by, others, matches, replacedAmong, next }: Removals,
  { catalog }: ResourceContext,
): Promise<void> {
  const isInPolicy = (ensure: string, { name }: PackageVersion): boolean =>
    catalog.some(
      (one) => one !== resource && one.kind === "package" && one.ensure === ensure && matches(one.name, name),
    );
  const refuse = (packages: readonly PackageVersion[], why: string): never => {
    const message = `${by} would also remove packages ${why}`;
    const details = packages.map(({ name, version }) => `${name} ${version}`);
    throw new Refused({ code: "PACKAGE_REMOVES", message, value: resource.name, next, details });
  };
  // A replaced package must stay too if the policy wants it, or the two would replace each other in turn.
  const wanted = others.filter((one) => isInPolicy("present", one));
  if (wanted.length > 0) {
    refuse(wanted, "that the policy wants on this machine; nothing was changed. Resolve the conflict in the policy.");
  }
  const { mayRemove = [] } = resource;
  const isAllowed = ({ name }: PackageVersion): boolean => mayRemove.some((listed) => matches(listed, name));
  const unlisted = others.filter((one) => !isInPolicy("absent", one) && !isAllowed(one));
  if (unlisted.length === 0) return;
  const replaced = await replacedAmong(unlisted);
  const left = unlisted.filter((one) => !replaced.has(one));
  if (left.length === 0) return;
  refuse(left, "that the policy does not take away; nothing was changed. Name those that may go in `may_remove`.");
}

export function unknownPackage(value: string, next: string): Refused {
  const message = "No package source of this machine offers this package; check the name, the version and the sources.";
  return new Refused({ code: "PACKAGE_UNKNOWN", message, value, next });
}

export function requireRoot(name: string): void {
  if (process.geteuid?.() === 0) return;
  const message = "Only root changes packages; run vigo as root.";
  throw new Refused({ code: "NEEDS_ROOT", message, value: name });
}
