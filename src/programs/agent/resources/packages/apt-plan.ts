/**
 * Installing or removing one package can make apt remove others. This file simulates the change first, and refuses it
 * if a package would go that must stay (RS-25).
 */
import type { PackageResource } from "../../../../core/policy/resource.ts";
import { Refused } from "../../../../adapters/os/refused.ts";
import { requireSuccess } from "../commands/program-result.ts";
import type { ProgramResult } from "../commands/program.ts";
import { replacedBy, type PackageVersion } from "./package-relations.ts";
import type { ResourceContext } from "../context.ts";
import { requireRemovable, type PackagePlan } from "./package-manager.ts";

const queryTimeoutS = 120;
/** Enough for one line for each package of a distribution. */
const outputBytesMax = 4_194_304;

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
  const matches = (listed: string, other: string): boolean => matchesName(listed, other, architecture);
  await requireRemovable(
    change.resource,
    { by: "Apt", others, matches, replacedAmong: (some) => replacedBy(installs, some, ctx), next },
    ctx,
  );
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
