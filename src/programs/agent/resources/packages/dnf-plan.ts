/** Simulates a change with dnf, reads the table that it prints, and refuses removals that are not allowed (RS-25). */
import type { Refused } from "../../../../adapters/os/refused.ts";
import { quoted } from "../../../../core/kernel/text.ts";
import type { PackageResource } from "../../../../core/policy/resource.ts";
import { resultText, withOutput } from "../commands/program-result.ts";
import type { ProgramResult } from "../commands/program.ts";
import type { ResourceContext } from "../context.ts";
import { requireRemovable, unknownPackage, type Batch, type PackagePlan } from "./package-manager.ts";
import type { PackageVersion } from "./package-relations.ts";

/** The only architecture that is installed beside a machine's own. */
export const secondArchitecture = "i686";

/** The parts of `glibc.i686`. Other dots belong to the name, as in `python3.11`. */
export function splitName(name: string): readonly [plain: string, architecture: string | undefined] {
  const [, plain = name, architecture] = /^(.+)\.(noarch|x86_64|i686|aarch64|ppc64le|s390x)$/u.exec(name) ?? [];
  return [plain, architecture];
}

/** The argument by which dnf finds the package: `NAME-VERSION.ARCHITECTURE`, as far as the resource gives those. */
export function specOf({ name, version }: PackageResource): string {
  if (version === null) return name;
  const [plain, architecture] = splitName(name);
  if (architecture === undefined) return `${name}-${version}`;
  // Dnf sees an architecture only after a release.
  return `${plain}-${version}${version.includes("-") ? "" : "-*"}.${architecture}`;
}

export function argsOf(batch: Batch): readonly string[] {
  return batch[0].resource.ensure === "absent"
    ? ["remove", ...batch.flatMap(({ current }) => current.names)]
    : ["install", ...batch.map(({ resource }) => specOf(resource))];
}

export function outputOf(result: ProgramResult): string {
  return result.type === "exit" ? result.output : "";
}

/** Whether a simulation has come to a plan, which may be empty. */
function isResolved(result: ProgramResult): boolean {
  return /^(?:Transaction Summary$[^]*Operation aborted\.|Nothing to do\.)$/mu.test(outputOf(result));
}

/** The plan, or why dnf finds none. Throws `Refused` (PACKAGE_REMOVES) for packages that must stay. */
export async function planOf(
  batch: Batch,
  options: readonly string[],
  ctx: ResourceContext,
): Promise<PackagePlan | Refused> {
  const [{ resource }] = batch;
  const args = ["--allowerasing", ...argsOf(batch)];
  const next = `dnf --assumeno ${args.map((word) => quoted(word)).join(" ")}`;
  let result = await ctx.dnf.simulate([...options, ...args]);
  if (!isResolved(result) && resource.ensure === "present" && ctx.dnf.takeRefresh())
    result = await ctx.dnf.simulate(["--refresh", ...options, ...args]);
  if (!isResolved(result)) return refusalFor(result, resource, next);
  const { installs, removals, replaced } = tableIn(outputOf(result));
  const going = [...removals, ...replaced];
  // A new kernel pushes out the oldest of its name.
  const isOwn = ({ name }: PackageVersion): boolean =>
    resource.ensure === "absent"
      ? batch.some((one) => matches(one.resource.name, name))
      : installs.some((one) => one.name === name);
  const others = going.filter((one) => !isOwn(one));
  const replacedAmong = (): Promise<ReadonlySet<PackageVersion>> => Promise.resolve(new Set(replaced));
  await requireRemovable(resource, { by: "Dnf", others, matches, replacedAmong, next }, ctx);
  return { installs, others, removed: going.map(({ name }) => splitName(name)[0]) };
}

/** Whether a name in a policy means a package of the plan. One without an architecture means all. */
function matches(listed: string, name: string): boolean {
  const [plain, architecture] = splitName(listed);
  return architecture === undefined ? plain === splitName(name)[0] : shownName(plain, architecture) === name;
}

function shownName(plain: string, architecture: string): string {
  return architecture === secondArchitecture ? `${plain}.${architecture}` : plain;
}

/** A row has name, architecture, version, repository and size. After a long cell it goes on in the next line. */
function tableIn(output: string): Record<"installs" | "removals" | "replaced", readonly PackageVersion[]> {
  const packagesIn = (text: string, row: RegExp): PackageVersion[] =>
    [...text.matchAll(row)].map(([, name = "", architecture = "", version = ""]) => ({
      name: shownName(name, architecture),
      version,
    }));
  const below = (heading: RegExp): PackageVersion[] =>
    output
      .split(/^(?=\S)/mu)
      .filter((section) => heading.test(section))
      .flatMap((section) => packagesIn(section, /^ (\S+)\s+(\w+)\s+(\S+-\S+)\s/gmu));
  // Several new packages may replace the same old one.
  const replaced = packagesIn(output, /^ +replacing +(\S+)\.(\w+) (\S+)$/gmu);
  return {
    installs: below(/^(?:Installing|Upgrading|Downgrading|Reinstalling).*:\n/u),
    removals: below(/^Removing.*:\n/u),
    replaced: [...new Map(replaced.map((one) => [one.name, one])).values()],
  };
}

function refusalFor(result: ProgramResult, resource: PackageResource, next: string): Refused {
  const output = outputOf(result);
  const value = specOf(resource);
  const isUnknown = /^No match for argument/mu.test(output);
  if (/^Error: Failed to download metadata/mu.test(output) || (isUnknown && /^Ignoring repositories/mu.test(output))) {
    const message = `Not all lists of packages could be fetched: dnf ${resultText(result)}.`;
    return withOutput({ code: "PACKAGE_SOURCES", message, value, next: "dnf makecache --refresh" }, result);
  }
  if (output.includes("filtered out by exclude filtering")) {
    const message =
      "The settings of dnf exclude the package; take it out of `exclude`, and keep its version with `hold`.";
    return withOutput(
      { code: "PACKAGE_FAILED", message, value, next: "grep -r exclude /etc/dnf/dnf.conf /etc/yum.repos.d" },
      result,
    );
  }
  if (isUnknown) return unknownPackage(value, `dnf list --showduplicates ${quoted(resource.name)}`);
  return withOutput(
    { code: "PACKAGE_FAILED", message: `dnf cannot do it: it ${resultText(result)}.`, value, next },
    result,
  );
}
