/**
 * The package manager of the Debian family: dpkg tells what is installed, and apt changes that. "Lists" are the package
 * indexes that `apt-get update` fetches.
 */
import type { PackageResource } from "../../../../core/policy/resource.ts";
import { Refused } from "../../../../adapters/os/refused.ts";
import { isWhole, keepFiles } from "./apt.ts";
import { requireSuccess, resultText, withOutput } from "../commands/program-result.ts";
import { guardOptions, planOf, requireAsPlanned, type PackageChange } from "./apt-plan.ts";
import {
  isAsWanted,
  notInstalled,
  removalLines,
  requireRoot,
  unknownPackage,
  type Batch,
  type Differing,
  type Foreseen,
  type InstalledPackage,
  type PackageManager,
  type PackagePlan,
} from "./package-manager.ts";
import type { ProgramResult } from "../commands/program.ts";
import { Unforeseeable, withLastWords } from "../resource-refusal.ts";
import { ok, type CheckResult, type ResourceContext } from "../context.ts";
import { debianName } from "../../../../core/policy/kinds/needs.ts";

const queryTimeoutS = 60;

/** Apt is told not to wait for locks, since it waits for only some of them. `Apt.change` does the waiting. */
const apt = ["-q", "-y", "-o", "DPkg::Lock::Timeout=0"] as const;
/** Unneeded packages stay, also where the machine's apt is configured to remove them. */
const keepOthers = ["-o", "APT::Get::AutomaticRemove=false"] as const;

const needsRepair = "dpkg has left it half done, and a run finishes that first";
const needsNewLists = "no list of packages has it yet; a run fetches them, and installs it if a source offers it";

/** A package as it is installed for one architecture. */
interface Instance extends InstalledPackage {
  /** The architecture whose programs it is of use to, or `all`. */
  readonly serves: string;
}

/** A change that was made. */
interface AppliedChange {
  readonly plan: PackagePlan;
  /** Other packages, which dpkg could finish neither before the change nor with it. */
  readonly stuck: readonly string[];
}

export const aptPackages: PackageManager = {
  requireSound: requireName,
  installed,
  isVersion: (wanted, had) => wanted === had,
  checkProvided: async (resource, ctx) =>
    (await ctx.apt.isProvided(resource.name)) && !(await ctx.apt.offers(resource.name))
      ? checkVirtual(resource, ctx)
      : null,
  checkRest,
  foresee,
  caveatAfter,
  mayShare: async (resource, ctx) =>
    (await ctx.apt.offers(packageArg(resource))) ||
    ((await ctx.apt.fetchLists()) && ctx.apt.offers(packageArg(resource))),
  change: changeAll,
  automaticAmong: (names, ctx) => ctx.apt.automaticAmong(names),
  mark: async (verb, names, subject, ctx) => {
    const result = await ctx.apt.change(["apt-mark", verb, ...names]);
    const next = verb === "manual" ? "apt-mark showauto" : "apt-mark showhold";
    requireSuccess(result, "PACKAGE_FAILED", `apt-mark ${verb} failed`, subject, next);
  },
};

/**
 * Checks for work that an interrupted change has left: dpkg runs triggers and other packages after this one (AG-22).
 */
async function checkRest(name: string, { apt }: ResourceContext): Promise<CheckResult> {
  if (!(await apt.hasOldWork())) return ok;
  requireRoot(name);
  return {
    type: "differs",
    summary: "resumed an interrupted dpkg",
    apply: async () => void (await apt.finishOldWork()),
  };
}

/**
 * A virtual package is satisfied by its provider, unless a list that is not fetched yet has a real one of that
 * name.
 */
async function checkVirtual(resource: PackageResource, ctx: ResourceContext): Promise<CheckResult> {
  const { apt } = ctx;
  if (!(await apt.lacksLists())) return ok;
  requireRoot(resource.name);
  let summary = "fetched the lists of packages; an installed package provides it";
  return {
    type: "differs",
    summary,
    get preview(): string {
      throw new Unforeseeable(needsNewLists);
    },
    apply: async () => {
      await apt.fetchLists();
      if (!(await apt.offers(resource.name))) return requireFetched(resource.name, ctx);
      summary = ["installed", ...(await changeAll([{ resource, current: notInstalled }], null, ctx))].join("; ");
    },
    finalSummary: () => summary,
  };
}

async function changeAll(batch: Batch, foreseen: PackagePlan | null, ctx: ResourceContext): Promise<readonly string[]> {
  const [{ resource, current }, ...others] = batch;
  const first = changeOf(resource, current);
  const names = others.flatMap((one) => (resource.ensure === "absent" ? one.current.names : packageArg(one.resource)));
  const mayDowngrade = others.some((one) => one.resource.version !== null);
  const options = [...first.options, ...(mayDowngrade ? ["--allow-downgrades"] : [])];
  const { plan, stuck } = await applyChange({ resource, options, args: [...first.args, ...names] }, foreseen, ctx);
  if (current.state === "broken") await requireWhole(resource, ctx);
  const rest = plan.others.filter(({ name }) => !names.some((own) => own === name || own.startsWith(`${name}:`)));
  return [...removalLines(rest), ...(stuck.length === 0 ? [] : [`dpkg cannot finish ${stuck.join(", ")}`])];
}

async function caveatAfter(
  earlier: readonly PackageResource[],
  next: PackageResource,
  { run }: ResourceContext,
): Promise<string | null> {
  const asked = [...earlier, next].map((one) => (one.ensure === "absent" ? `${one.name}-` : packageArg(one)));
  const options = ["-s", "-q", "--no-install-recommends", "--allow-downgrades"];
  const result = await run(["apt-get", ...options, "install", ...asked], { timeoutS: 2 * queryTimeoutS });
  if (result.type === "exit" && result.code === 0) return null;
  return `apt cannot resolve it together with the earlier packages (${asked.slice(0, -1).join(" ")}), so it may fail`;
}

/** Apt says of a package with half of its files that it is the newest version already. */
async function requireWhole(resource: PackageResource, ctx: ResourceContext): Promise<void> {
  if ((await installed(resource, ctx)).state !== "broken") return;
  const { name } = resource;
  const message = "Dpkg has left the package half installed, and apt could not install it again.";
  throw new Refused({ code: "PACKAGE_FAILED", message, value: name, next: `apt-get install --reinstall ${name}` });
}

function changeOf(resource: PackageResource, current: InstalledPackage): PackageChange {
  const { ensure, version } = resource;
  const options = [...apt, ...keepFiles, ...keepOthers];
  if (ensure === "absent")
    return { resource, options, args: [resource.purge === true ? "purge" : "remove", ...current.names] };
  const downgrade = version === null ? [] : ["--allow-downgrades"];
  return {
    resource,
    options: [...options, ...downgrade],
    args: ["install", "--no-install-recommends", packageArg(resource)],
  };
}

function packageArg({ name, version }: PackageResource): string {
  return version === null ? name : `${name}=${version}`;
}

/** Asks dpkg for the state of the package, and merges the answers if it is installed for several architectures. */
async function installed({ name, ensure, purge }: PackageResource, ctx: ResourceContext): Promise<InstalledPackage> {
  // eslint-disable-next-line no-template-curly-in-string -- dpkg-query fills these in
  const format = "${db:Status-Status} ${Version} ${binary:Package} ${Architecture} ${db:Status-Want} ${Multi-Arch}\\n";
  const [plainName = "", wanted] = name.split(":");
  const result = await ctx.run(["dpkg-query", "-W", "-f", format, "--", plainName], { timeoutS: queryTimeoutS });
  if (result.type === "not-started") {
    const message =
      "This machine has no dpkg and apt; packages can be managed in the Debian and Red Hat families only.";
    throw new Refused({ code: "NO_APT", message, value: name });
  }
  if (result.type === "exit" && result.code === 1) return notInstalled;
  const output = requireSuccess(result, "PACKAGE_FAILED", "dpkg-query did not answer", name, "dpkg --audit");
  const all = output.split("\n").flatMap((line): Instance[] => {
    const [status = "", version = "", fullName = "", architecture = "", selection, multiArch] = line.split(" ");
    const isRest = status === "config-files";
    if (status === "" || status === "not-installed" || (isRest && purge !== true)) return [];
    // To dpkg a package for all architectures has none of the names `package:architecture`, but to apt it does.
    if (wanted !== undefined && architecture !== wanted && architecture !== "all") return [];
    const serves = multiArch === "foreign" ? "all" : architecture;
    return [
      {
        state: isWhole(status) || isRest ? "installed" : "broken",
        version,
        isHeld: selection === "hold",
        names: [fullName],
        serves,
      },
    ];
  });
  const states = ensure === "present" && wanted === undefined ? await meantBy(plainName, all, ctx) : all;
  // A library may be installed for two architectures; one broken package counts for all.
  const first = states.find(({ state }) => state === "broken") ?? states[0] ?? notInstalled;
  return { ...first, names: states.flatMap(({ names }) => names) };
}

/**
 * Picks the installed instances that a name without `:architecture` refers to. To apt that is the package of the
 * machine's own architecture, unless the package is offered for other architectures only.
 */
async function meantBy(name: string, all: readonly Instance[], { apt }: ResourceContext): Promise<readonly Instance[]> {
  if (all.every(({ serves }) => serves === "all")) return all;
  const native = await apt.architecture();
  const own = all.filter(({ serves }) => serves === "all" || serves === native);
  return own.length > 0 || (await apt.offers(`${name}:${native}`)) || (await apt.lacksLists()) ? own : all;
}

async function foresee({ resource, current }: Differing, ctx: ResourceContext): Promise<Foreseen> {
  const isInstall = resource.ensure === "present";
  const unknown = new Unforeseeable(current.state === "broken" ? needsRepair : needsNewLists);
  if (isInstall && !(await ctx.apt.offers(packageArg(resource))))
    return (await virtualRefusal(resource.name, ctx)) ?? unknown;
  const change = changeOf(resource, current);
  // If the resource sets `hold`, the package's hold is lifted before the real change. The simulation runs while the
  // hold is still in place, so it alone is allowed to change held packages.
  const lifted = resource.hold !== undefined && current.isHeld ? ["--allow-change-held-packages"] : [];
  try {
    return await planOf({ ...change, options: [...change.options, ...lifted] }, ctx);
  } catch (caught) {
    if (!(caught instanceof Refused)) throw caught;
    if (current.state === "broken") return unknown;
    if (caught.refusal.code !== "PACKAGE_FAILED") throw caught;
    if (!isInstall || !isForWantOfPackages(caught)) return caught;
    return new Unforeseeable(`a run fetches the lists of packages anew; with these, ${withLastWords(caught.refusal)}`);
  }
}

/**
 * Finishes what an interrupted dpkg has left, and makes the change. `foreseen` is the plan from the check; it is made
 * again if dpkg's state or the lists have changed since. The lists are fetched when a source has none yet, the package
 * is in none, or apt fails in a way that outdated lists explain.
 */
async function applyChange(
  change: PackageChange,
  foreseen: PackagePlan | null,
  ctx: ResourceContext,
): Promise<AppliedChange> {
  const { resource } = change;
  const isInstall = resource.ensure === "present";
  const hadOldWork = await ctx.apt.finishOldWork();
  const stuckBefore = hadOldWork ? await ctx.apt.unfinished() : [];
  let plan = hadOldWork ? null : foreseen;
  const fetchAgain = async (): Promise<boolean> => {
    if (!isInstall || !(await ctx.apt.fetchLists())) return false;
    await requireOffered(resource, ctx);
    return true;
  };
  if (isInstall && (await needsLists(resource, ctx)) && (await fetchAgain())) plan = null;
  if (isInstall && plan === null) await requireOffered(resource, ctx);
  try {
    plan ??= await planOf(change, ctx);
  } catch (caught) {
    if (!isForWantOfPackages(caught) || !(await fetchAgain())) throw caught;
    plan = await planOf(change, ctx);
  }
  let result = await applyPlan(change, plan, ctx);
  if (isFetchFailure(result) && (await fetchAgain())) {
    plan = await planOf(change, ctx);
    result = await applyPlan(change, plan, ctx);
  }
  requireAsPlanned(change, result);
  if (stuckBefore.length > 0 && result.type === "exit" && result.code !== 0) {
    // With every change apt also retries other, unfinished packages, and exits with their failure. The change has still
    // succeeded if only packages that were stuck before are stuck, and ours is as wanted.
    const stuck = await ctx.apt.unfinished();
    const isTheirs = stuck.length > 0 && stuck.every((name) => stuckBefore.includes(name));
    if (isTheirs && isAsWanted(resource, await installed(resource, ctx))) return { plan, stuck };
  }
  const message = isFetchFailure(result) ? "The package could not be downloaded from its source" : "apt-get failed";
  requireSuccess(result, "PACKAGE_FAILED", message, resource.name, nextStep(result));
  return { plan, stuck: [] };
}

function applyPlan(change: PackageChange, plan: PackagePlan, ctx: ResourceContext): Promise<ProgramResult> {
  return ctx.apt.change(["apt-get", ...change.options, ...guardOptions(plan), ...change.args]);
}

async function needsLists(resource: PackageResource, { apt }: ResourceContext): Promise<boolean> {
  return !(await apt.offers(packageArg(resource))) || (await apt.lacksLists());
}

/**
 * Throws `Refused` when no list has the package: apt would take its name for a pattern, and might install other
 * packages.
 */
async function requireOffered(resource: PackageResource, ctx: ResourceContext): Promise<void> {
  const { apt } = ctx;
  const name = resource.name;
  const value = packageArg(resource);
  if (await apt.offers(value)) return;
  const virtual = await virtualRefusal(name, ctx);
  if (virtual !== null) throw virtual;
  requireFetched(value, ctx);
  throw unknownPackage(value, `apt-cache policy ${name}`);
}

/** For a package that is in no list: throws `Refused` if fetching the lists failed, which may be the real cause. */
function requireFetched(value: string, { apt }: ResourceContext): void {
  if (apt.fetchFailure === null) return;
  const message = `It is in no list of packages, and not all lists could be fetched: apt-get ${resultText(apt.fetchFailure)}.`;
  const isRenamed =
    apt.fetchFailure.type === "exit" && /^E: .* changed its '\w+' value/mu.test(apt.fetchFailure.output);
  const next = isRenamed
    ? "if the vendor has announced this change, apt-get update --allow-releaseinfo-change"
    : "apt-get update";
  throw withOutput({ code: "PACKAGE_SOURCES", message, value, next }, apt.fetchFailure);
}

async function virtualRefusal(name: string, { apt }: ResourceContext): Promise<Refused | null> {
  const providers = (await apt.offers(name)) ? [] : await apt.providersOf(name);
  if (providers.length === 0) return null;
  const message = `This is a virtual package; in the policy, name one that provides it: ${providers.join(", ")}.`;
  return new Refused({ code: "PACKAGE_VIRTUAL", message, value: name, next: `apt-cache showpkg ${name}` });
}

/** Whether apt failed to resolve dependencies with the current lists, which newer lists may cure. */
function isForWantOfPackages(caught: unknown): boolean {
  if (!(caught instanceof Refused) || caught.refusal.code !== "PACKAGE_FAILED") return false;
  return /unmet dependencies|E: Unable to|no installation candidate|was not found/iu.test(
    withLastWords(caught.refusal),
  );
}

/** Whether a download failed, as with `404 Not Found` when the source has replaced the version that the lists name. */
function isFetchFailure(result: ProgramResult): boolean {
  return result.type === "exit" && result.code !== 0 && /^E: (?:Failed to|Unable to) fetch /mu.test(result.output);
}

function nextStep(result: ProgramResult): string {
  if (isFetchFailure(result)) return "apt-get update";
  const output = "output" in result ? result.output : "";
  return /No space left|enough free space/u.test(output) ? "df -h /var /usr" : "dpkg --audit";
}

/** Keeps options, patterns and `name-` (which removes a package) away from apt. */
function requireName({ name, version }: PackageResource): void {
  if (debianName.test(name) && (version === null || /^[A-Za-z0-9][A-Za-z0-9.+:~-]*$/.test(version))) return;
  const message = "The package name and version must be valid for Debian.";
  throw new Refused({ code: "PACKAGE_NAME", message, value: version === null ? name : `${name}=${version}` });
}
