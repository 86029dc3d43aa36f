/**
 * The `package` resource: checks whether a Debian package is installed or absent as the policy says, and changes that
 * with apt. Each change is simulated first, so that package-plan.ts can refuse one that would remove packages that must
 * stay. "Lists" are the package indexes that `apt-get update` fetches.
 */
import type { PackageResource } from "../../../../core/policy/resource.ts";
import { Refused } from "../../../../adapters/os/refused.ts";
import { isWhole, keepFiles } from "./apt.ts";
import { requireSuccess, resultText, withOutput } from "../commands/program-result.ts";
import { withMarks } from "./package-marks.ts";
import {
  guardOptions,
  otherRemovals,
  planOf,
  requireAsPlanned,
  type PackageChange,
  type PackagePlan,
} from "./package-plan.ts";
import type { ProgramResult } from "../commands/program.ts";
import { Unforeseeable, withLastWords } from "../resource-refusal.ts";
import { ok, type CheckResult, type ResourceContext } from "../context.ts";
import { packageName } from "../../../../core/policy/kinds/system.ts";

const queryTimeoutS = 60;

/** Apt is told not to wait for locks, since it waits for only some of them. `Apt.change` does the waiting. */
const apt = ["-q", "-y", "-o", "DPkg::Lock::Timeout=0"] as const;
/** Unneeded packages stay, also where the machine's apt is configured to remove them. */
const keepOthers = ["-o", "APT::Get::AutomaticRemove=false"] as const;

const needsRepair = "dpkg has left it half done, and a run finishes that first";
const needsNewLists = "no list of packages has it yet; a run fetches them, and installs it if a source offers it";

/** A package in dpkg's database; `broken`: an earlier change stopped half way. */
interface InstalledPackage {
  readonly state: "installed" | "absent" | "broken";
  readonly version: string;
  readonly isHeld: boolean;
  /**
   * Its names for apt. They have the architecture where several are installed, since a plain name means the native one.
   */
  readonly names: readonly string[];
}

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

/** `isOwed` means that a change of this package was begun, and no run has seen it end. */
export async function checkPackage(
  resource: PackageResource,
  ctx: ResourceContext,
  isOwed = false,
): Promise<CheckResult> {
  const { name } = resource;
  requireName(resource);
  if (ctx.tree.root !== null) {
    const message = "Packages belong to the whole machine; they cannot be managed with --root.";
    throw new Refused({ code: "PACKAGE_IN_ROOT", message, value: name });
  }
  const current = await installed(resource, ctx);
  const isVirtual = current.state === "absent" && (await isProvided(resource, ctx));
  const check = await (isVirtual ? checkVirtual : checkVersion)(resource, current, ctx);
  const marks = { isHeld: current.isHeld, automatic: await automaticOf(resource, current, ctx) };
  return withMarks(check.type === "ok" && isOwed ? await checkRest(name, ctx) : check, resource, marks, ctx);
}

/** For a dry run: what is left to do for a package that an earlier change installs or removes along with another. */
export async function checkSettledPackage(resource: PackageResource, ctx: ResourceContext): Promise<CheckResult> {
  if (resource.ensure === "absent") return ok;
  const current = await installed(resource, ctx);
  const automatic = current.state === "absent" ? [resource.name] : await automaticOf(resource, current, ctx);
  return withMarks(ok, resource, { isHeld: false, automatic }, ctx);
}

/** An agent that is not root can still find a package as wanted, so it leaves the mark alone. */
async function automaticOf(
  { ensure }: PackageResource,
  { names }: InstalledPackage,
  ctx: ResourceContext,
): Promise<readonly string[]> {
  return ensure === "present" && names.length > 0 && process.geteuid?.() === 0 ? ctx.apt.automaticAmong(names) : [];
}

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

/** Whether the name is in no list, and an installed package provides it. A version or hold needs a real package. */
async function isProvided(
  { name, ensure, version, hold }: PackageResource,
  { apt }: ResourceContext,
): Promise<boolean> {
  if (ensure === "absent" || version !== null || hold === true) return false;
  return (await apt.isProvided(name)) && !(await apt.offers(name));
}

/**
 * A virtual package is satisfied by its provider, unless a list that is not fetched yet has a real one of that
 * name.
 */
async function checkVirtual(
  resource: PackageResource,
  current: InstalledPackage,
  ctx: ResourceContext,
): Promise<CheckResult> {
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
      summary = summaryOf("installed", await applyChange(changeOf(resource, current), null, ctx));
    },
    finalSummary: () => summary,
  };
}

/** Checks a real (not virtual) package. If it differs, the result has the simulated change and a way to apply it. */
async function checkVersion(
  resource: PackageResource,
  current: InstalledPackage,
  ctx: ResourceContext,
): Promise<CheckResult> {
  const { name, ensure, hold } = resource;
  if (isAsWanted(resource, current)) return ok;
  requireRoot(name);
  const change = changeOf(resource, current);
  // If the resource sets `hold`, the package's hold is lifted before the real change. The simulation runs while the
  // hold is still in place, so it alone is allowed to change held packages.
  const lifted = hold !== undefined && current.isHeld ? ["--allow-change-held-packages"] : [];
  const foreseen = await foresee({ ...change, options: [...change.options, ...lifted] }, current, ctx);
  const summary = changeText(resource, current);
  const plan = foreseen instanceof Refused ? null : foreseen;
  let finalSummary = summary;
  return {
    type: "differs",
    summary,
    packages: plan ?? undefined,
    get preview() {
      if (foreseen === null) throw new Unforeseeable(current.state === "broken" ? needsRepair : needsNewLists);
      if (foreseen instanceof Refused && ensure === "present" && isForWantOfPackages(foreseen)) {
        throw new Unforeseeable(
          `a run fetches the lists of packages anew; with these, ${withLastWords(foreseen.refusal)}`,
        );
      }
      if (foreseen instanceof Refused) throw foreseen;
      return otherRemovals(foreseen).join("\n");
    },
    apply: async () => {
      finalSummary = summaryOf(summary, await applyChange(change, plan, ctx));
      if (current.state === "broken") await requireWhole(resource, ctx);
    },
    finalSummary: () => finalSummary,
  };
}

function changeText({ ensure, version, purge }: PackageResource, current: InstalledPackage): string {
  if (ensure === "present") return arrowTo(version ?? "installed", current);
  return `${purge === true ? "purged" : "removed"}, it was ${current.version}`;
}

/** A package that differs, and that can be changed in one call of apt with others. */
export interface BatchedChange extends PackageChange {
  readonly summary: string;
}

/** Null for a package that is as wanted, or that needs care of its own: one that is held, broken or in no list. */
export async function batchedChangeOf(resource: PackageResource, ctx: ResourceContext): Promise<BatchedChange | null> {
  requireName(resource);
  const current = await installed(resource, ctx);
  if (isAsWanted(resource, current) || current.isHeld || current.state === "broken") return null;
  const isOffered = (): Promise<boolean> => ctx.apt.offers(packageArg(resource));
  if (resource.ensure === "present" && !(await isOffered()) && !((await ctx.apt.fetchLists()) && (await isOffered())))
    return null;
  return { ...changeOf(resource, current), summary: changeText(resource, current) };
}

/** Makes all changes in one call of apt. Returns the summary of the first, which names the other packages that went. */
export async function applyBatch(
  first: BatchedChange,
  others: readonly BatchedChange[],
  ctx: ResourceContext,
): Promise<string> {
  const names = others.flatMap(({ args }) => args.slice(1).filter((word) => !word.startsWith("-")));
  const mayDowngrade = others.some(({ resource }) => resource.version !== null);
  const options = [...first.options, ...(mayDowngrade ? ["--allow-downgrades"] : [])];
  const { plan, stuck } = await applyChange({ ...first, options, args: [...first.args, ...names] }, null, ctx);
  const rest = plan.others.filter(({ name }) => !names.some((own) => own === name || own.startsWith(`${name}:`)));
  return summaryOf(first.summary, { plan: { ...plan, others: rest }, stuck });
}

function isAsWanted({ ensure, version }: PackageResource, current: InstalledPackage): boolean {
  if (ensure === "absent") return current.state === "absent";
  return current.state === "installed" && (version === null || version === current.version);
}

function summaryOf(summary: string, { plan, stuck }: AppliedChange): string {
  const remarks = stuck.length === 0 ? [] : [`dpkg cannot finish ${stuck.join(", ")}`];
  return [summary, ...otherRemovals(plan), ...remarks].join("; ");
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

function arrowTo(wanted: string, { state, version }: InstalledPackage): string {
  if (state === "absent") return wanted;
  return `${version}${state === "broken" ? " (broken)" : ""} -> ${wanted}`;
}

/** Asks dpkg for the state of the package, and merges the answers if it is installed for several architectures. */
async function installed({ name, ensure, purge }: PackageResource, ctx: ResourceContext): Promise<InstalledPackage> {
  // eslint-disable-next-line no-template-curly-in-string -- dpkg-query fills these in
  const format = "${db:Status-Status} ${Version} ${binary:Package} ${Architecture} ${db:Status-Want} ${Multi-Arch}\\n";
  const [plainName = "", wanted] = name.split(":");
  const result = await ctx.run(["dpkg-query", "-W", "-f", format, "--", plainName], { timeoutS: queryTimeoutS });
  if (result.type === "not-started") {
    const message = "This machine has no dpkg and apt; packages can be managed on Debian and its derivatives only.";
    throw new Refused({ code: "NO_APT", message, value: name });
  }
  const absent: InstalledPackage = { state: "absent", version: "", isHeld: false, names: [] };
  if (result.type === "exit" && result.code === 1) return absent;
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
  const first = states.find(({ state }) => state === "broken") ?? states[0] ?? absent;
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

/**
 * Simulates the change and returns its plan. Returns null if apt first needs new lists or a repair. A failure that a
 * real run may still cure by those means is returned as a refusal. Throws `Refused` if the change would remove packages
 * that must stay.
 */
async function foresee(
  change: PackageChange,
  current: InstalledPackage,
  ctx: ResourceContext,
): Promise<PackagePlan | Refused | null> {
  const { resource } = change;
  if (resource.ensure === "present" && !(await ctx.apt.offers(packageArg(resource))))
    return virtualRefusal(resource.name, ctx);
  try {
    return await planOf(change, ctx);
  } catch (caught) {
    if (!(caught instanceof Refused)) throw caught;
    if (current.state === "broken") return null;
    if (caught.refusal.code === "PACKAGE_FAILED") return caught;
    throw caught;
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
  const message = "No package source of this machine offers this package; check the name, the version and the sources.";
  throw new Refused({ code: "PACKAGE_UNKNOWN", message, value, next: `apt-cache policy ${name}` });
}

/** For a package that is in no list: throws `Refused` if fetching the lists failed, which may be the real cause. */
function requireFetched(value: string, { apt }: ResourceContext): void {
  if (apt.fetchFailure === null) return;
  const message = `It is in no list of packages, and not all lists could be fetched: apt-get ${resultText(apt.fetchFailure)}.`;
  throw withOutput({ code: "PACKAGE_SOURCES", message, value, next: "apt-get update" }, apt.fetchFailure);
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
  if (packageName.test(name) && (version === null || /^[A-Za-z0-9][A-Za-z0-9.+:~-]*$/.test(version))) return;
  const message = "The package name and version must be valid for Debian.";
  throw new Refused({ code: "PACKAGE_NAME", message, value: version === null ? name : `${name}=${version}` });
}

function requireRoot(name: string): void {
  if (process.geteuid?.() === 0) return;
  const message = "Only root changes packages; run vigo as root.";
  throw new Refused({ code: "NEEDS_ROOT", message, value: name });
}
