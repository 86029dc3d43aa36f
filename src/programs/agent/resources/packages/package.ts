/**
 * The `package` resource: checks whether a package is installed or absent as the policy says, and changes that with the
 * machine's package manager. Each change is simulated first, so that one can be refused that would remove packages that
 * must stay.
 */
import { Refused } from "../../../../adapters/os/refused.ts";
import type { PackageResource } from "../../../../core/policy/resource.ts";
import { ok, type CheckResult, type ResourceContext } from "../context.ts";
import { aptPackages } from "./apt-packages.ts";
import { dnfPackages } from "./dnf-packages.ts";
import {
  isAsWanted,
  removalLines,
  requireRoot,
  type Differing,
  type InstalledPackage,
  type PackageManager,
} from "./package-manager.ts";
import { withMarks } from "./package-marks.ts";

/** It goes by the family, since either system can have the other's tools installed. */
export function managerOf({ family }: ResourceContext): PackageManager {
  return family === "redhat" ? dnfPackages : aptPackages;
}

/** `isOwed` means that a change of this package was begun, and no run has seen it end. */
export async function checkPackage(
  resource: PackageResource,
  ctx: ResourceContext,
  isOwed = false,
): Promise<CheckResult> {
  const { name, ensure, version, hold } = resource;
  const manager = managerOf(ctx);
  manager.requireSound(resource, ctx);
  if (ctx.tree.root !== null) {
    const message = "Packages belong to the whole machine; they cannot be managed with --root.";
    throw new Refused({ code: "PACKAGE_IN_ROOT", message, value: name });
  }
  const current = await manager.installed(resource, ctx);
  // A version or a hold needs a real package.
  const mayBeProvided = current.state === "absent" && ensure === "present" && version === null && hold !== true;
  const provided = mayBeProvided ? await manager.checkProvided(resource, ctx) : null;
  const check = provided ?? (await checkVersion(resource, current, ctx));
  const marks = { manager, isHeld: current.isHeld, automatic: await automaticOf(resource, current, ctx) };
  return withMarks(check.type === "ok" && isOwed ? await manager.checkRest(name, ctx) : check, resource, marks, ctx);
}

/** For a dry run: what is left to do for a package that an earlier change installs or removes along with another. */
export async function checkSettledPackage(resource: PackageResource, ctx: ResourceContext): Promise<CheckResult> {
  if (resource.ensure === "absent") return ok;
  const manager = managerOf(ctx);
  const current = await manager.installed(resource, ctx);
  const automatic = current.state === "absent" ? [resource.name] : await automaticOf(resource, current, ctx);
  return withMarks(ok, resource, { manager, isHeld: false, automatic }, ctx);
}

/** An agent that is not root can still find a package as wanted, so it leaves the mark alone. */
async function automaticOf(
  { ensure }: PackageResource,
  { names }: InstalledPackage,
  ctx: ResourceContext,
): Promise<readonly string[]> {
  return ensure === "present" && names.length > 0 && process.geteuid?.() === 0
    ? managerOf(ctx).automaticAmong(names, ctx)
    : [];
}

/** Checks a package by its own name. If it differs, the result has the simulated change and a way to apply it. */
async function checkVersion(
  resource: PackageResource,
  current: InstalledPackage,
  ctx: ResourceContext,
): Promise<CheckResult> {
  if (isAsWanted(resource, current)) return ok;
  requireRoot(resource.name);
  const manager = managerOf(ctx);
  const foreseen = await manager.foresee({ resource, current }, ctx);
  if (foreseen === null) return ok;
  const summary = changeText(resource, current);
  const plan = foreseen instanceof Error ? null : foreseen;
  let remarks: readonly string[] = [];
  return {
    type: "differs",
    summary,
    packages: plan ?? undefined,
    get preview() {
      if (foreseen instanceof Error) throw foreseen;
      return removalLines(foreseen.others).join("\n");
    },
    apply: async () => {
      remarks = await manager.change([{ resource, current }], plan, ctx);
    },
    finalSummary: () => [summary, ...remarks].join("; "),
  };
}

function changeText({ ensure, version, purge }: PackageResource, current: InstalledPackage): string {
  if (ensure === "present") return arrowTo(version ?? "installed", current);
  return `${purge === true ? "purged" : "removed"}, it was ${current.version}`;
}

function arrowTo(wanted: string, { state, version }: InstalledPackage): string {
  if (state === "absent") return wanted;
  return `${version}${state === "broken" ? " (broken)" : ""} -> ${wanted}`;
}

/** A package that differs, and that can be changed in one call with others. */
export interface BatchedChange extends Differing {
  readonly summary: string;
}

/** Null for a package that is as wanted, or that needs care of its own: one that is held, broken or in no list. */
export async function batchedChangeOf(resource: PackageResource, ctx: ResourceContext): Promise<BatchedChange | null> {
  const manager = managerOf(ctx);
  manager.requireSound(resource, ctx);
  const current = await manager.installed(resource, ctx);
  if (isAsWanted(resource, current) || current.isHeld || current.state === "broken") return null;
  if (resource.ensure === "present" && !(await manager.mayShare(resource, ctx))) return null;
  return { resource, current, summary: changeText(resource, current) };
}

/** Makes all changes in one call. Returns the summary of the first, which names the other packages that went. */
export async function applyBatch(
  first: BatchedChange,
  others: readonly BatchedChange[],
  ctx: ResourceContext,
): Promise<string> {
  return [first.summary, ...(await managerOf(ctx).change([first, ...others], null, ctx))].join("; ");
}
