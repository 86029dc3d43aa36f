/** The package manager of the Red Hat family: rpm tells what is installed, and dnf changes that. */
import { Refused } from "../../../../adapters/os/refused.ts";
import { rpmName } from "../../../../core/policy/kinds/needs.ts";
import type { PackageResource } from "../../../../core/policy/resource.ts";
import { requireSuccess } from "../commands/program-result.ts";
import type { ProgramResult } from "../commands/program.ts";
import { ok, type CheckResult, type ResourceContext } from "../context.ts";
import { Unforeseeable, withLastWords } from "../resource-refusal.ts";
import { argsOf, outputOf, planOf, secondArchitecture, specOf, splitName } from "./dnf-plan.ts";
import { offline } from "./dnf.ts";
import {
  notInstalled,
  removalLines,
  type Batch,
  type Differing,
  type Foreseen,
  type InstalledPackage,
  type PackageManager,
  type PackagePlan,
} from "./package-manager.ts";

const markCommands = { hold: ["versionlock", "add"], unhold: ["versionlock", "delete"], manual: ["mark", "install"] };

export const dnfPackages: PackageManager = {
  requireSound,
  installed,
  isVersion,
  checkProvided: async (resource, ctx) => ((await providersOf(resource, ctx)).length > 0 ? ok : null),
  checkRest,
  foresee,
  caveatAfter: async (earlier, next, { dnf }) => {
    const commands = [...earlier, next].map((one) =>
      one.ensure === "absent" ? `remove ${one.name}` : `install ${specOf(one)}`,
    );
    // After a conflict, the shell of dnf says that there is nothing to do.
    if (/^Transaction Summary$/mu.test(outputOf(await dnf.simulateAll(commands)))) return null;
    return `dnf cannot resolve it together with the earlier packages (${earlier.map(specOf).join(" ")}), so it may fail`;
  },
  // Dnf would upgrade or replace an installed provider.
  mayShare: async (resource, ctx) => resource.version !== null || (await providersOf(resource, ctx)).length === 0,
  change,
  automaticAmong: async (names, { dnf }) => {
    const lines = (await dnf.tell(["repoquery", "--installed", "--queryformat=%{name}.%{arch} %{reason}"])).split("\n");
    return names.filter((name) => lines.includes(`${name} dependency`) || lines.includes(`${name} weak-dependency`));
  },
  mark: async (mark, names, subject, { dnf }) => {
    // A hold is for all architectures.
    const args = [...markCommands[mark], ...names.map((name) => (mark === "manual" ? name : splitName(name)[0]))];
    requireSuccess(await dnf.change([offline, ...args]), "PACKAGE_FAILED", `dnf ${args.join(" ")} failed`, subject);
  },
};

/** Keeps options, patterns, groups and files away from dnf. */
function requireSound(resource: PackageResource, { dnf }: ResourceContext): void {
  const { name, version } = resource;
  const failure = dnf.failures.get(name);
  dnf.failures.delete(name);
  if (failure !== undefined) throw failure;
  const value = specOf(resource);
  if (rpmName.test(name) && /^(?:\d+:)?[\w.+~^]+(?:-[\w.+~^]+)?$/u.test(version ?? "0") && !value.endsWith(".rpm"))
    return;
  const message = "The package name and version must be valid for rpm, as in glibc.i686 and 1:2.34-100.el9.";
  throw new Refused({ code: "PACKAGE_NAME", message, value });
}

/** A version is `EPOCH:VERSION-RELEASE`. As to dnf, an epoch or a release that is not asked for may be any. */
function isVersion(wanted: string, had: string): boolean {
  const partsOf = (text: string): readonly (string | undefined)[] =>
    /^(?:(\d+):)?([^-]*)(?:-(.*))?$/u.exec(text)?.slice(1) ?? [text];
  const own = partsOf(had);
  return partsOf(wanted).every((part, at) => part === undefined || part === (own[at] ?? "0"));
}

type Instance = Readonly<Record<"name" | "architecture" | "version", string>>;

/** The installed packages that have or provide the name, in the architectures that the resource means. */
async function providersOf(resource: PackageResource, { dnf }: ResourceContext): Promise<readonly Instance[]> {
  const [plain, wanted] = splitName(resource.name);
  return (await dnf.query("%{NAME} %{ARCH} %{EVR}", ["--whatprovides", plain])).flatMap((line) => {
    const [name = "", architecture = "", version = ""] = line.split(" ");
    const isUsual = resource.ensure === "absent" || architecture !== secondArchitecture;
    return (wanted === undefined ? isUsual : architecture === wanted) ? { name, architecture, version } : [];
  });
}

async function installed(resource: PackageResource, ctx: ResourceContext): Promise<InstalledPackage> {
  const [plain] = splitName(resource.name);
  const own = (await providersOf(resource, ctx)).filter(({ name }) => name === plain);
  const held = await ctx.dnf.held();
  if (held === null && resource.hold === true) {
    const message =
      "Dnf holds packages by a plug-in; put `package: python3-dnf-plugin-versionlock` before this resource.";
    throw new Refused({ code: "PACKAGE_FAILED", message, value: resource.name });
  }
  const isHeld = held?.includes(plain) === true;
  const last = own.at(-1);
  if (last === undefined) return { ...notInstalled, isHeld };
  // Several versions of a kernel are installed side by side.
  const wanted = resource.version;
  const version = wanted !== null && own.some((one) => isVersion(wanted, one.version)) ? wanted : last.version;
  return { state: "installed", version, isHeld, names: [...new Set(own.map((one) => `${plain}.${one.architecture}`))] };
}

/** Dnf cannot resume a transaction. One that was cut off leaves the old version of a package beside the new one. */
async function checkRest(name: string, { dnf }: ResourceContext): Promise<CheckResult> {
  const lines = (await dnf.tell(["check", "--duplicates"])).split("\n");
  const details = lines.filter(
    (line) => line.startsWith(`${splitName(name)[0]}-`) && line.includes(" is a duplicate "),
  );
  if (details.length === 0) return ok;
  const message = "An interrupted dnf has left two versions of the package installed.";
  throw new Refused({ code: "PACKAGE_FAILED", message, value: name, next: "dnf remove --duplicates", details });
}

async function foresee({ resource, current }: Differing, ctx: ResourceContext): Promise<Foreseen | null> {
  const { name, ensure, version, hold } = resource;
  if (current.isHeld && current.state === "installed" && hold === undefined) {
    const message = "The package is held; set `hold` to true or false to let the policy change it.";
    throw new Refused({ code: "PACKAGE_FAILED", message, value: name, next: "dnf versionlock list" });
  }
  // The hold is lifted only for the real change.
  const lifted = current.isHeld && hold !== undefined ? ["--disableplugin=versionlock"] : [];
  const plan = await planOf([{ resource, current }], lifted, ctx);
  if (plan instanceof Refused) {
    if (!ctx.dnf.isDry || ensure === "absent") throw plan;
    return new Unforeseeable(`a run fetches the lists of packages anew; with these, ${withLastWords(plan.refusal)}`);
  }
  if (ensure === "absent") return requireRemoving(plan, name);
  if (
    (version !== null || hold === true) &&
    !plan.installs.some((one) => splitName(one.name)[0] === splitName(name)[0])
  ) {
    const message = "Another package provides or replaces this name; for `version` or `hold`, name that package.";
    throw new Refused({ code: "PACKAGE_VIRTUAL", message, value: name, next: `dnf provides '${name}'` });
  }
  // An installed package may have replaced this one without providing its name.
  return plan.installs.length === 0 ? null : plan;
}

/** Dnf ends with 0 if its settings hide the package that it was to remove. */
function requireRemoving(plan: PackagePlan, name: string): PackagePlan {
  if (plan.removed.length > 0) return plan;
  const message = "Dnf would not remove the package, which its settings may exclude.";
  throw new Refused({ code: "PACKAGE_FAILED", message, value: name, next: "grep -r exclude /etc/dnf/dnf.conf" });
}

async function change(batch: Batch, foreseen: PackagePlan | null, ctx: ResourceContext): Promise<readonly string[]> {
  const [{ resource }] = batch;
  const planWith = async (...options: string[]): Promise<PackagePlan> => {
    const made = await planOf(batch, options, ctx);
    if (made instanceof Refused) throw made;
    return made;
  };
  let plan = foreseen ?? (await planWith());
  const saved = resource.purge === true ? await savedSettings(batch, ctx) : [];
  let result = await ctx.dnf.change(argsOf(batch), plan.removed);
  if (isFetchFailure(result) && ctx.dnf.takeRefresh()) {
    plan = await planWith("--refresh");
    result = await ctx.dnf.change(argsOf(batch), plan.removed);
  }
  const output = requireSuccess(result, "PACKAGE_FAILED", "dnf failed", resource.name, "tail /var/log/dnf.log");
  if (saved.length > 0) {
    const purged = await ctx.run(["rm", "-f", "--", ...saved], { timeoutS: 60 });
    requireSuccess(purged, "PACKAGE_FAILED", "The package is removed, but rm failed on its settings", resource.name);
  }
  const remarks = noteFailedScripts(output, batch, ctx);
  if (batch.length === 1) requireSound(resource, ctx);
  return [...removalLines(plan.others), ...remarks];
}

function isFetchFailure(result: ProgramResult): boolean {
  return /^Error: Error downloading packages|^Error opening .*\.rpm/mu.test(outputOf(result));
}

/** Rpm removes configuration files by itself, but keeps those that were edited under these names. */
async function savedSettings(batch: Batch, { dnf }: ResourceContext): Promise<readonly string[]> {
  const files = await dnf.query(
    "%{FILEFLAGS:fflags} %{FILENAMES}",
    batch.flatMap(({ current }) => current.names),
  );
  return files.flatMap((line) => /^\w*c\w* (\/.*)$/u.exec(line)?.[1] ?? []).map((path) => `${path}.rpmsave`);
}

/**
 * Dnf ends with 0 although a script has failed. One that sets a package up fails the resource of that package, or the
 * first for a dependency. The others are returned as remarks.
 */
function noteFailedScripts(output: string, batch: Batch, { dnf }: ResourceContext): readonly string[] {
  const remarks = new Set<string>();
  for (const [, script, name = ""] of output.matchAll(/^Error in (\S+) scriptlet in rpm package (\S+)/gmu)) {
    if (script !== "POSTIN" && script !== "POSTTRANS") {
      remarks.add(`a script of ${name} failed`);
      continue;
    }
    const value = (batch.find((one) => splitName(one.resource.name)[0] === name) ?? batch[0]).resource.name;
    const message = `The script that sets up ${name} failed, but rpm and later runs count the package as installed.`;
    const next = `tail /var/log/dnf.rpm.log; dnf reinstall ${name}`;
    dnf.failures.set(value, new Refused({ code: "PACKAGE_FAILED", message, value, next }));
  }
  return [...remarks];
}
