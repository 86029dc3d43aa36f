/**
 * Installing or removing one package can make apt remove others. This file simulates the change first, and refuses it
 * if a package would go that must stay (RS-25). A package may be removed only when the policy says so, by `ensure:
 * absent` or `may_remove`, or when a package that is being installed declares that it replaces it.
 */
import type { PackageResource } from "../../../../core/policy/resource.ts";
import { Refused } from "../../../../adapters/os/refused.ts";
import { requireSuccess } from "../commands/program-result.ts";
import type { ProgramResult } from "../commands/program.ts";
import { replacedBy, type PackageVersion } from "./package-relations.ts";
import type { ResourceContext } from "../context.ts";

const queryTimeoutS = 120;
/** Enough for one line for each package of a distribution. */
const outputBytesMax = 4_194_304;

export interface PackagePlan {
  readonly installs: readonly PackageVersion[];
  /** Removals beside the package of the resource. */
  readonly others: readonly PackageVersion[];
  /** All removals, each as `name:architecture`. */
  readonly removed: readonly string[];
}

/** Arguments of apt-get that change one package. */
export interface PackageChange {
  readonly resource: PackageResource;
  readonly options: readonly string[];
  /** As an operator would type it: `remove nginx`. */
  readonly args: readonly [string, ...string[]];
}

/** Simulates the change. Throws `Refused`: PACKAGE_FAILED, and PACKAGE_REMOVES for packages that must stay. */
export async function planOf(change: PackageChange, ctx: ResourceContext): Promise<PackagePlan> {
  const { name, ensure } = change.resource;
  const result = await simulate(change, ctx);
  const isHeld = "output" in result && /^E: Held packages/mu.test(result.output);
  const next = isHeld ? "apt-mark showhold" : nextOf(change);
  const output = requireSuccess(result, "PACKAGE_FAILED", "apt-get cannot do it", name, next);
  const removals = [...output.matchAll(/^(?:Remv|Purg) (\S+) \[([^\]\s]+)\]/gmu)].map(packageVersionIn);
  const installs = [...output.matchAll(/^Inst (\S+) (?:\[[^\]]*\] )?\((\S+) /gmu)].map(packageVersionIn);
  // Of a package that was removed before, a purge takes the configuration files. Apt gives it no version.
  const rests = [...output.matchAll(/^Purg (\S+)(?: \[\])? *$/gmu)].map(packageVersionIn);
  if (removals.length + rests.length === 0) return { installs, others: [], removed: [] };
  const architecture = await ctx.apt.architecture();
  const others = removals.filter((one) => ensure === "present" || !matchesName(name, one.name, architecture));
  await requireRemovable(change, others, installs, architecture, ctx);
  return {
    installs,
    others,
    removed: [...removals, ...rests].flatMap((one) => withArchitecture(one.name, architecture)),
  };
}

async function simulate({ options, args }: PackageChange, ctx: ResourceContext): Promise<ProgramResult> {
  const ask = (): Promise<ProgramResult> =>
    ctx.run(["apt-get", "-s", ...options, ...args], { timeoutS: queryTimeoutS, outputBytesMax });
  const result = await ask();
  if (result.type !== "exit" || result.code === 0) return result;
  // Another apt may be half way through. `check` changes nothing either, but takes the lock and so waits for it.
  await ctx.apt.change(["apt-get", "-q", "check"]);
  return ask();
}

/** A line for each removal beside the package of the resource. */
export function otherRemovals(plan: PackagePlan | null): string[] {
  return (plan?.others ?? []).map(({ name, version }) => `also removes ${name} ${version}`);
}

const unplanned = "not foreseen: ";

/**
 * Options that keep the real apt-get from removing more than was simulated, should the machine have changed since. Once
 * everything is downloaded and dpkg is locked, apt passes its actions to this script, which fails at a removal that is
 * not in the plan. Apt then does nothing.
 */
export function guardOptions({ removed }: PackagePlan): string[] {
  const checkName = `case ' ${removed.join(" ")} ' in *" $name:$arch "*) ;; *) bad=1; echo "${unplanned}$name" ;; esac`;
  const checkLine = `case "$rest" in *' **REMOVE**') ${checkName} ;; esac`;
  const script = `while read -r name _ arch rest; do ${checkLine}; done; [ -z "$bad" ]`;
  // This option sets the protocol version for the first word of the script.
  return ["-o", `DPkg::Pre-Install-Pkgs::=${script}`, "-o", "DPkg::Tools::Options::while::Version=3"];
}

/** Throws `Refused` (PACKAGE_REMOVES) when the guard script stopped apt. */
export function requireAsPlanned(change: PackageChange, result: ProgramResult): void {
  if (result.type !== "exit" || result.code === 0) return;
  const names = result.output
    .split("\n")
    .flatMap((line) => (line.startsWith(unplanned) ? [line.slice(unplanned.length)] : []));
  if (names.length === 0) return;
  const message =
    `Packages changed meanwhile, and apt would now also remove ${names.join(", ")}; nothing was changed. ` +
    "The next run tries again.";
  throw new Refused({ code: "PACKAGE_REMOVES", message, value: change.resource.name, next: nextOf(change) });
}

async function requireRemovable(
  change: PackageChange,
  others: readonly PackageVersion[],
  installs: readonly PackageVersion[],
  architecture: string,
  ctx: ResourceContext,
): Promise<void> {
  const isInPolicy = (ensure: string, { name }: PackageVersion): boolean =>
    ctx.catalog.some(
      (one) =>
        one !== change.resource &&
        one.kind === "package" &&
        one.ensure === ensure &&
        matchesName(one.name, name, architecture),
    );
  const refuse = (packages: readonly PackageVersion[], why: string): never => {
    const message = `Apt would also remove packages ${why}`;
    const details = packages.map(({ name, version }) => `${name} ${version}`);
    throw new Refused({ code: "PACKAGE_REMOVES", message, value: change.resource.name, next: nextOf(change), details });
  };
  // A replaced package must stay too if the policy wants it, or the two would replace each other in turn.
  const wanted = others.filter((one) => isInPolicy("present", one));
  if (wanted.length > 0) {
    refuse(wanted, "that the policy wants on this machine; nothing was changed. Resolve the conflict in the policy.");
  }
  const { mayRemove = [] } = change.resource;
  const isAllowed = ({ name }: PackageVersion): boolean =>
    mayRemove.some((listed) => matchesName(listed, name, architecture));
  const unlisted = others.filter((one) => !isInPolicy("absent", one) && !isAllowed(one));
  if (unlisted.length === 0) return;
  const replaced = await replacedBy(installs, unlisted, ctx);
  const left = unlisted.filter((one) => !replaced.has(one));
  if (left.length === 0) return;
  refuse(left, "that the policy does not take away; nothing was changed. Name those that may go in `may_remove`.");
}

/** Whether a name in a policy matches the package: a name without an architecture matches all. */
function matchesName(listed: string, name: string, native: string): boolean {
  const [plain = "", architecture] = listed.split(":");
  if (architecture === undefined) return name.split(":")[0] === plain;
  return withArchitecture(name, native).includes(listed);
}

function withArchitecture(name: string, architecture: string): string[] {
  return name.includes(":") ? [name] : [`${name}:${architecture}`, `${name}:all`];
}

function packageVersionIn([, name = "", version = ""]: RegExpMatchArray): PackageVersion {
  return { name, version };
}

function nextOf({ args }: PackageChange): string {
  return ["apt-get", "-s", ...args].join(" ");
}
