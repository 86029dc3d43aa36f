/**
 * The engine of `vigo`: brings a machine to the state that its catalog describes (see also resources/context.ts). A
 * resource that changes notifies others, which then owe a refresh, such as a service's restart, until it is done.
 *
 *   fill in the machine's own variables -> put back files whose check was cut off -> remove cron jobs that left long
 *   ago -> take a version back, if the guard says so -> for each resource, in order:
 *     a dependency failed or was skipped  -> skipped
 *     its condition on a path is false    -> left out (path-conditions.ts)
 *     a notifier failed or was skipped    -> no refresh, which stays owed
 *     another resource would undo it      -> failed; nothing is touched (undoing.ts)
 *     a dry run                           -> dry-run/forecast.ts; nothing is touched
 *     check -> as wanted                  -> ok
 *           -> differs                    -> save its notifications as pending -> change it -> changed
 *           -> an error                   -> failed, and the run goes on
 *   -> load changed unit files, and store the order of the kernel's settings (follow-ups.ts)
 *   -> fail the repositories that apt cannot read (resources/packages/apt-sources.ts)
 */
import { existsSync } from "node:fs";
import { setImmediate } from "node:timers/promises";
import type { DryRunResult } from "../../core/fleet-model/dry-run.ts";
import { dependsOnText, runLimits, type AppliedRun, type ResourceOutcome } from "../../core/fleet-model/run.ts";
import { escapeUnsafe } from "../../core/kernel/text.ts";
import type { EnvoyVariable } from "../../core/policy/fill.ts";
import { hidePrivateKeys } from "../../core/policy/private-keys.ts";
import { resourceId, pathOrName, type Resource } from "../../core/policy/resource.ts";
import { ApplyReport, cutBytes, type Verdict } from "./apply-report.ts";
import { fillOrStop } from "./apply-values.ts";
import { carryChanges } from "./carried-changes.ts";
import { Forecast } from "./dry-run/forecast.ts";
import { FollowUps } from "./follow-ups.ts";
import { Keeping, type KeepingOptions } from "./keeping.ts";
import { KeptState } from "./kept-state.ts";
import { sweepJobs, type JobOptions } from "./left-jobs.ts";
import { takeBack, type UndoingRun } from "./taking-back.ts";
import { withHealthLast } from "./resources/commands/health.ts";
import { Undoing, type UndoingOptions } from "./undoing.ts";
import { Accounts } from "./resources/accounts/accounts.ts";
import { Apt } from "./resources/packages/apt.ts";
import { PackageBatches } from "./resources/packages/package-batches.ts";
import { earlyEndOf, GaveWay, hasGivenWay, LongJob, StillRunning } from "./resources/commands/program-result.ts";
import { changeResource, checkResource, isRefreshable } from "./resources/behaviors.ts";
import { PendingRefreshes, type RefreshStore } from "./resources/pending-refreshes.ts";
import { FileTree } from "./resources/files/file-tree.ts";
import { createProgramRunner, type RunProgram } from "./resources/commands/program.ts";
import { daemonReloadId, UnitFiles } from "./resources/services/unit-files.ts";
import { hasEntry, isInEffect, type CheckResult, type ResourceContext } from "./resources/context.ts";
import { refusalOf, refusalLine } from "./resources/resource-refusal.ts";
import { SourceCache, type Download } from "./resources/files/source-cache.ts";
import { UncheckedFiles } from "./resources/files/unchecked-files.ts";
import { sourcesIn } from "../../core/policy/file-source.ts";
import { RunSecrets } from "./run-secrets.ts";
import { leftOutOf } from "../../core/policy/conditions/left-out.ts";
import { Dnf } from "./resources/packages/dnf.ts";
import { labelOwn, restoreLabels, unlabeled } from "./resources/files/labels.ts";
import { PathConditions } from "./path-conditions.ts";
import { makeParents, parentRights } from "./resources/files/parent-folders.ts";
import { Fetches } from "./resources/downloads/fetches.ts";
import { isStrictMark } from "../../core/policy/strict-mark.ts";
import { lackedFact } from "./resources/unknown-fact.ts";

/** The detail of a resource that a stop of the agent has kept from its turn. */
export const agentStopsText = "the agent stops";

export interface ApplyOptions extends Pick<JobOptions, "uptime"> {
  /** The folder that stands for `/`; null: the whole machine. */
  readonly root: string | null;
  /** The folder of the agent's own state (RS-20). */
  readonly stateFolder: string | null;
  readonly dryRun: boolean;
  /** The results of this dry run leave the machine, so they quote only files that everybody may read (DY-11). */
  readonly isRemote?: boolean;
  /** The machine's own variables. */
  readonly values: Readonly<Record<EnvoyVariable, string>>;
  /** Keeps pending refreshes across a crash. */
  readonly refreshes: RefreshStore;
  /** Aborts when the agent is asked to end; the run may go on for a while. */
  readonly shutdown: AbortSignal | null;
  /** Ends the run early: the program under way is ended, what is left is skipped. */
  readonly cancel: AbortSignal | null;
  /** Ends the run before its next resource; the one under way is finished, and refreshes stay owed. */
  readonly withdrawn?: AbortSignal;
  /** Gets the steps that end this very agent, to be taken once the run is reported. */
  readonly defer: (step: DeferredStep) => void;
  /** Fetches the files that resources name by `source`; a dry run fetches none. */
  readonly download?: Download;
  /** The downloads from URLs that a run which gave way has left. */
  readonly fetches?: Fetches;
  /** Follows a download from a URL; null at its end. */
  readonly onFetching?: ResourceContext["downloads"]["onFetching"];
  /** Without this option, resources that undo each other are not detected. */
  readonly undoing?: UndoingOptions;
  /** What the run does for the machine's guard. Without this option, what earlier runs have kept is not touched. */
  readonly guard?:
    | ({ readonly type: "keep" } & KeepingOptions)
    | { readonly type: "undo"; readonly key: string; readonly isOwnCatalog?: boolean }
    | null;
  /** Runs programs; by default those of this machine. */
  readonly run?: RunProgram;
  /** Whether those include a running systemd; by default that is found as in sd_booted(3). */
  readonly hasSystemd?: boolean;
  /** Whether SELinux is on, enforcing or not; by default the kernel tells, and a `root` has none. */
  readonly hasSelinux?: boolean;
  /** Called after each resource, with details that are not cut to the size of a run. A repository may fail later. */
  readonly onResult?: (id: string, result: DryRunResult, detail: string) => void;
  readonly local?: LocalRun;
}

/** A run of `vigo apply`. Its catalog may be any part of a policy, so nothing counts as having left the policy. */
export interface LocalRun {
  /** The agent's state, which is protected like that of this run. */
  readonly agentState: string;
  readonly sources: NonNullable<ResourceContext["sources"]["cache"]>;
  readonly onShell: ResourceContext["onShell"];
  /** Decides whether and how a resource is tried. What it throws ends the run. */
  readonly around: (resource: Resource, step: LocalStep) => Promise<Verdict>;
}

/** In a dry run, both steps only plan their change. */
export interface LocalStep {
  readonly ctx: ResourceContext;
  readonly attempt: (resource: Resource) => Promise<Verdict>;
  readonly makeFolder: (path: string) => void;
}

/** Has systemd restart or stop this very agent, without waiting for it. Throws `Refused` when systemd refuses. */
export type DeferredStep = () => Promise<void>;

/** The part of a run that the machine decides. */
export type ApplyResult = Pick<AppliedRun, "counts" | "outcomes" | "error">;

/** A long catalog must not block the rest of this process for longer. */
const sliceMs = 20;

/**
 * Applies the resources of a catalog, or previews the changes in a dry run. Errors of the machine are part of the
 * result, and never thrown (RS-5). Calls in one process must not overlap.
 */
export async function apply(resources: readonly Resource[], options: ApplyOptions): Promise<ApplyResult> {
  const report = new ApplyReport();
  const { stateFolder, dryRun, local, withdrawn, fetches = new Fetches() } = options;
  const error = await applyInto(report, resources, { ...options, fetches });
  if (!hasGivenWay(withdrawn)) fetches.keepOnly([]);
  if (stateFolder !== null && !dryRun && local === undefined)
    carryChanges(report, stateFolder, hasGivenWay(withdrawn) && error === null && report.counts().failed === 0);
  return { counts: report.counts(), outcomes: report.outcomes(), error };
}

type RunOptions = ApplyOptions & { readonly fetches: Fetches };

/** Returns the error that has ended the run, or null. */
async function applyInto(
  report: ApplyReport,
  resources: readonly Resource[],
  options: RunOptions,
): Promise<string | null> {
  let tree: FileTree | undefined;
  try {
    const refreshes = PendingRefreshes.load(options.refreshes, options.dryRun);
    tree = FileTree.open(options.root, options.stateFolder, options.local?.agentState);
    const { filled, stop } = fillOrStop(resources, options.values);
    const ordered = withHealthLast(filled);
    const isPolicy = stop === null && !isPlaceholder(ordered, options);
    const run = new ApplyRun(
      { ...options, isStrict: resources.some(isStrictMark) },
      tree,
      refreshes,
      ordered,
      isPolicy,
    );
    const tell = (id: string, { result, detail }: Verdict): void => {
      // The id of a `line` resource contains its text, which may be a key.
      const shown = result === "ok" ? id : hidePrivateKeys(id);
      report.add(shown, result === "unknown" ? "changed" : result, detail);
      options.onResult?.(shown, result, detail);
    };
    const isWhole = options.local === undefined && isPolicy;
    // An id with an unknown fact is not the one that earlier runs have noted, which has therefore not left the policy.
    const hasAllIds =
      isWhole && !ordered.some((one) => lackedFact(one) !== undefined && resourceId(one).includes("{{"));
    for (const outcome of [...run.putBack(), ...(hasAllIds ? sweepJobs(ordered, options) : [])])
      tell(outcome.id, outcome);
    const values = new Map<string, string>(options.dryRun ? Object.entries(options.values) : []);
    // `vigo apply` lists them itself, from the whole policy.
    for (const { id, why } of options.dryRun && isWhole ? leftOutOf(resources, (name) => values.get(name)) : [])
      tell(id, { result: "skipped", detail: why });
    await run.guard(tell);
    let sliceEnd = 0;
    for (const resource of run.conditions.turns) {
      const id = resourceId(resource);
      const verdict = await (run.conditions.has(resource) ? run.applyIfWanted(id, resource) : run.apply(id, resource));
      if (verdict !== null) tell(id, verdict);
      if (performance.now() < sliceEnd) continue;
      tree.release();
      await setImmediate();
      sliceEnd = performance.now() + sliceMs;
    }
    for (const outcome of await run.followUp()) tell(outcome.id, outcome);
    for (const { id, detail } of await run.brokenRepositories()) {
      report.fail(id, detail);
      options.onResult?.(id, "failed", detail);
    }
    // A failed assertion must not keep the changes of another version from being taken back.
    if (stop !== null) throw stop;
    run.finish(report);
    if (hasAllIds) refreshes.keepOnly([...ordered.map(resourceId), daemonReloadId]);
    return null;
  } catch (caught) {
    return cutBytes(refusalLine(refusalOf(options.root ?? "/", caught)), runLimits.errorBytes);
  } finally {
    tree?.release();
  }
}

/** A guard without a signed catalog to go back to applies an empty one. Nothing has left the policy then. */
function isPlaceholder(catalog: readonly Resource[], { guard }: ApplyOptions): boolean {
  return catalog.length === 0 && guard?.type === "undo" && guard.isOwnCatalog === true;
}

class ApplyRun {
  readonly conditions: PathConditions;
  readonly #options: ApplyOptions;
  readonly #tree: FileTree;
  readonly #refreshes: PendingRefreshes;
  readonly #ctx: ResourceContext;
  readonly #forecast: Forecast | null;
  readonly #results = new Map<string, DryRunResult>();
  /** Why a resource must not be refreshed now, by its id: one of its notifiers failed or was skipped. */
  readonly #unready = new Map<string, string>();
  readonly #undoing: Undoing | null;
  readonly #batches: PackageBatches;
  readonly #followUps: FollowUps;
  #keeping: Keeping | null = null;

  /** `isPolicy` is false for an empty catalog that stands in for one which is not applied. */
  constructor(
    options: RunOptions & Pick<ResourceContext, "isStrict">,
    tree: FileTree,
    refreshes: PendingRefreshes,
    catalog: readonly Resource[],
    isPolicy: boolean,
  ) {
    this.#options = options;
    this.#tree = tree;
    this.#refreshes = refreshes;
    const run = options.run ?? createProgramRunner(options.cancel, options.shutdown);
    const cache = options.stateFolder === null ? null : new SourceCache(options.stateFolder);
    if (!options.dryRun && isPolicy) cache?.keepOnly(sourcesIn(catalog));
    const sources = {
      cache: options.local?.sources ?? cache,
      download: options.dryRun ? null : (options.download ?? null),
    };
    const secrets = new RunSecrets(catalog, options.stateFolder);
    if (!options.dryRun) secrets.save();
    const unchecked = new UncheckedFiles(tree, options.stateFolder);
    const accounts = new Accounts(run, options);
    const { fetches, onFetching } = options;
    fetches.keepOnly(catalog);
    const downloads = { folder: options.stateFolder, cancel: options.cancel, fetches, onFetching };
    const { hasSystemd = existsSync("/run/systemd/system"), withdrawn, isStrict } = options;
    const apt = new Apt(run, { withdrawn });
    const values = new Map<string, string>(Object.entries(options.values));
    this.conditions = new PathConditions(
      catalog,
      (name) => values.get(name),
      (path) => hasEntry(path, { tree }),
    );
    const { hasSelinux = tree.root === null && existsSync("/sys/fs/selinux/enforce") } = options;
    const system = { hasSystemd, hasSelinux, family: options.values["envoy.family"], dnf: new Dnf(run, options) };
    const machine = {
      tree,
      run,
      ...system,
      isStrict,
      catalog: this.conditions.catalog,
      onShell: options.local?.onShell,
    };
    const units = new UnitFiles(machine, refreshes);
    // Such a command has asked systemd itself, so its step is empty.
    const onEndsAgent = (): void => options.defer(() => Promise.resolve());
    this.#ctx = { ...machine, onEndsAgent, units, accounts, apt, sources, downloads, secrets, unchecked, withdrawn };
    this.#batches = new PackageBatches(this.#ctx, {
      mayGoEarly: async (one) =>
        !this.conditions.has(one) &&
        lackedFact(one) === undefined &&
        one.dependsOn.every((id) => this.#results.has(id)) &&
        (this.#skipped(one) ?? (await this.#held(resourceId(one)))) === null,
      owe: (one) => void refreshes.add([resourceId(one), ...this.#muted(resourceId(one), one).notify]),
    });
    this.#forecast = options.dryRun ? new Forecast(this.#ctx, refreshes, options.isRemote === true) : null;
    this.#followUps = new FollowUps(this.#forecast?.ctx ?? this.#ctx, options.dryRun);
    this.#undoing = options.undoing === undefined ? null : new Undoing(options.undoing, this.#ctx);
  }

  /** Restores files that an earlier run replaced, but whose `check` program never finished. */
  putBack(): readonly ResourceOutcome[] {
    const forecast = this.#forecast;
    return this.#ctx.unchecked.putBackAll(forecast === null ? undefined : (change) => forecast.assume(change));
  }

  /** Takes a version back if that is ordered or was begun, and has the changes of this run kept if that is ordered. */
  async guard(report: UndoingRun["report"]): Promise<void> {
    const { guard, stateFolder, cancel, withdrawn } = this.#options;
    if (guard === undefined || stateFolder === null) return;
    const kept = new KeptState(stateFolder);
    const key = kept.key();
    const isOrdered = guard?.type === "undo" && guard.key === key;
    const isCanceled = (): boolean => cancel?.aborted === true || withdrawn?.aborted === true;
    if (isOrdered || (key !== null && kept.isUndoing())) {
      const apply: UndoingRun["apply"] = (one, mayRefresh) => this.apply(resourceId(one), one, mayRefresh);
      const isGuarded = guard?.type === "keep";
      if ([...kept.notes().values()].some(({ id }) => id.startsWith("sysctl "))) this.#followUps.onSettingsChanged();
      await takeBack(kept, { ctx: this.#ctx, refreshes: this.#refreshes, isGuarded, apply, report, isCanceled });
      // What has failed there does not keep the resources of this catalog from being applied.
      this.#results.clear();
      this.#unready.clear();
    } else if (key !== null && key !== guard?.key) kept.discard();
    if (guard?.type === "keep") this.#keeping = new Keeping(kept, guard, this.#ctx);
  }

  /** A run that the agent's end has cut off leaves these steps to the next. */
  async followUp(): Promise<readonly ResourceOutcome[]> {
    this.#tree.release();
    return this.#options.cancel?.aborted === true ? [] : this.#followUps.finish();
  }

  finish(report: ApplyReport): void {
    // After a cancel, programs were cut off, so their results say nothing about the state of the machine.
    if (this.#options.dryRun || this.#options.cancel?.aborted === true) return;
    this.#ctx.secrets.save();
    this.#refreshes.add(this.#undoing?.finish(report) ?? []);
  }

  /** The repositories that have had their turn without a failure, and that apt cannot read now. */
  async brokenRepositories(): Promise<readonly ResourceOutcome[]> {
    const { dryRun, cancel, withdrawn } = this.#options;
    const { catalog } = this.#ctx;
    const isCut = cancel?.aborted === true || withdrawn?.aborted === true;
    if (isCut || this.#tree.root !== null || !catalog.some(({ kind }) => kind === "apt_repository")) return [];
    const having = (...results: (DryRunResult | undefined)[]): readonly Resource[] =>
      catalog.filter((one) => results.includes(this.#results.get(resourceId(one))));
    const { unreadableAmong } = await import("./resources/packages/apt-sources.ts");
    return unreadableAmong(having("ok", "changed"), dryRun ? having("changed", "unknown") : [], this.#ctx);
  }

  /** Decides the condition of a resource, and applies it if that holds. Only a dry run reports one that is left out. */
  async applyIfWanted(id: string, turn: Resource): Promise<Verdict | null> {
    // What has failed may have been meant to make the path.
    const skipped = this.#skipped(turn);
    if (skipped !== null) return this.#record(id, turn, skipped);
    const { conditions } = this;
    const exists = (path: string): boolean => hasEntry(path, this.#forecast?.ctx ?? this.#ctx);
    let resource: Resource | null;
    try {
      resource = conditions.decide(turn, exists, () => this.#undoing?.onCatalogChanged());
      const unknown = this.#forecast?.caveatOfCondition(turn, resource, (sure) => conditions.isCertain(turn, sure));
      if (unknown !== undefined) return this.#record(id, turn, unknown);
    } catch (caught) {
      return this.#record(id, turn, this.#failed(turn, caught));
    }
    if (resource !== null) return this.apply(id, resource);
    this.#results.set(id, "ok");
    if (!this.#unready.has(id)) this.#refreshes.remove(id);
    return this.#options.dryRun ? { result: "skipped", detail: conditions.whyLeftOut(turn, exists) } : null;
  }

  /** Applies one resource, and records the result for the resources that depend on it or that it notifies. */
  async apply(id: string, resource: Resource, mayRefresh = true): Promise<Verdict> {
    const unready = isRefreshable(resource) ? this.#unready.get(id) : undefined;
    const verdict =
      this.#skipped(resource) ??
      (await this.#held(id)) ??
      (await (mayRefresh ? this.#applyOne(id, resource, unready) : this.#try(id, resource, false)));
    return this.#record(id, resource, verdict, unready);
  }

  #record(id: string, resource: Resource, verdict: Verdict, unready?: string): Verdict {
    // A held resource is reported as failed, but does not make the resources that depend on it be skipped.
    const result = verdict.isHeld === true ? "ok" : verdict.result;
    this.#results.set(id, result);
    if (resource.kind === "sysctl" && result === "changed") this.#followUps.onSettingsChanged();
    // A command whose refresh is delayed delays those that it notifies, as in unit file -> daemon-reload -> service.
    const passed = resource.kind === "command" ? unready : undefined;
    const cause = passed ?? (result === "failed" ? `${id} failed` : result === "skipped" ? `${id} was skipped` : null);
    for (const other of resource.notify)
      if (cause !== null && !this.#unready.has(other)) this.#unready.set(other, cause);
    const { secrets } = this.#ctx;
    if (verdict.result === "ok" || verdict.result === "changed") secrets.onApplied(resource);
    return verdict.detail === "" ? verdict : { ...verdict, detail: secrets.hide(verdict.detail) };
  }

  /**
   * Applies or previews a resource. If `unready` gives a reason, an owed refresh is put off; a service is still
   * started, stopped and enabled as the policy says.
   */
  async #applyOne(id: string, resource: Resource, unready: string | undefined): Promise<Verdict> {
    const mayRefresh = unready === undefined;
    const attempt = (one: Resource): Promise<Verdict> =>
      this.#forecast?.foresee(id, this.#muted(id, one), mayRefresh) ?? this.#try(id, one, mayRefresh);
    const verdict = await (this.#options.local?.around(resource, this.#localStep(attempt)) ?? attempt(resource));
    if (mayRefresh || !this.#refreshes.has(id)) return verdict;
    const waits = escapeUnsafe(`its refresh is postponed, since ${unready}`);
    if (verdict.result === "ok") return { result: "skipped", detail: waits };
    return verdict.result === "changed" ? { ...verdict, detail: `${verdict.detail}; ${waits}` } : verdict;
  }

  #localStep(attempt: LocalStep["attempt"]): LocalStep {
    const makeFolder = (path: string): void => {
      if (this.#forecast === null) makeParents([path], this.#ctx);
      else this.#forecast.assume({ kind: "directory", path, rights: parentRights });
    };
    return { ctx: this.#ctx, attempt, makeFolder };
  }

  #skipped({ dependsOn }: Resource): Verdict | null {
    if (this.#options.cancel?.aborted === true) return { result: "skipped", detail: agentStopsText };
    const { withdrawn } = this.#options;
    if (withdrawn?.aborted === true) return { result: "skipped", detail: earlyEndOf(withdrawn).message };
    for (const id of dependsOn) {
      const result = this.#results.get(id);
      if (result === "failed") return { result: "skipped", detail: `${dependsOnText} ${id}, which failed` };
      if (result === "skipped") return { result: "skipped", detail: `${dependsOnText} ${id}, which was skipped` };
    }
    return null;
  }

  /** Fails a resource without touching it if a later resource is known to undo it in every run; else null. */
  async #held(id: string): Promise<Verdict | null> {
    const detail = (await this.#undoing?.hold(id)) ?? null;
    return detail === null ? null : { result: "failed", detail, isHeld: true };
  }

  /** Checks the resource, and changes it if it differs. Errors become the verdict. */
  async #try(id: string, resource: Resource, mayRefresh: boolean): Promise<Verdict> {
    // A folder stays open only between resources with a path, because other kinds run programs even for a check.
    if ("path" in resource) this.#tree.hold();
    else this.#tree.release();
    await this.#followUps.before(resource);
    try {
      if ("path" in resource) this.#ctx.unchecked.requireSettled(resource.path);
      const alone = await checkResource(resource, this.#ctx, mayRefresh && this.#refreshes.has(id));
      const check = resource.kind === "package" ? this.#batches.checkOf(resource, alone) : alone;
      if (check.type === "ok") {
        // A command or package that has notified an idle service may have changed its unit.
        if (resource.kind === "service" && mayRefresh && this.#refreshes.has(id)) this.#ctx.units.oweLoad();
        if (this.#ctx.hasSelinux && this.#refreshes.has(id)) await labelOwn(resource, this.#ctx);
        if (mayRefresh) this.#refreshes.remove(id);
        return { result: "ok", detail: check.remark ?? "" };
      }
      this.#tree.release();
      return await this.#change(id, resource, check, mayRefresh);
    } catch (caught) {
      if (caught instanceof StillRunning) return { result: "skipped", detail: caught.message };
      return this.#failed(resource, caught);
    }
  }

  /** Makes the change. The refreshes that it causes are saved first, so that a crash cannot lose them. */
  async #change(
    id: string,
    resource: Resource,
    check: CheckResult & { type: "differs" },
    mayRefresh: boolean,
  ): Promise<Verdict> {
    const { summary, deferred, finalSummary } = check;
    const fresh = unlabeled(check.leaves?.filter(({ kind }) => kind !== "absent") ?? [], this.#ctx);
    const isUnpacked = this.#ctx.hasSelinux && resource.kind === "archive";
    const owesLabel = isUnpacked || (this.#ctx.hasSelinux && this.#refreshes.has(id));
    const change = async (): Promise<void> => {
      await changeResource(resource, check.apply, this.#ctx);
      await restoreLabels(fresh, false, this.#ctx);
      if (owesLabel) await labelOwn(resource, this.#ctx);
    };
    const remark = this.#keeping?.keep(id, resource, check) ?? null;
    const notified = isInEffect(check) ? [] : this.#muted(id, resource).notify;
    const added = this.#refreshes.add([...notified, ...this.#ctx.units.owedBy(check.leaves ?? [])]);
    // Dpkg may have work left when the package already looks as wanted, so the change is recorded until it ends
    // (AG-22). The same holds for an entry that has no label yet.
    if (resource.kind === "package" || isUnpacked || fresh.length > 0) this.#refreshes.add([id]);
    try {
      await (this.#undoing === null ? change() : this.#undoing.watch(id, change));
    } catch (caught) {
      if (caught instanceof LongJob && mayRefresh) this.#refreshes.remove(id);
      // A mount that is still running may yet succeed.
      if (!(caught instanceof StillRunning) || check.mountChange === undefined) this.#keeping?.forgetUnchanged();
      if (caught instanceof GaveWay) this.#refreshes.withdraw(added);
      // Otherwise its notifications stay pending: the next run finds it changed.
      if (caught instanceof StillRunning) return { result: "skipped", detail: caught.message };
      const verdict = this.#failed(resource, caught);
      // It may have changed before it failed. Its notifications are dropped only if it still differs.
      if (this.#options.cancel?.aborted !== true && !(await this.#isAsWanted(id, resource)))
        this.#refreshes.withdraw(added);
      return verdict;
    }
    if (deferred !== undefined) this.#options.defer(() => this.#runDeferred(id, deferred));
    else if (mayRefresh) this.#refreshes.remove(id);
    return { result: "changed", detail: `${finalSummary?.() ?? summary}${remark === null ? "" : `; ${remark}`}` };
  }

  /** The resource without its notifications, while another one keeps undoing it. */
  #muted(id: string, resource: Resource): Resource {
    return this.#undoing?.withholds(id, resource.notify) === true ? { ...resource, notify: [] } : resource;
  }

  /** Restarts or stops the agent itself. The owed refresh is removed first, or the next process would repeat it. */
  async #runDeferred(id: string, deferred: DeferredStep): Promise<void> {
    const wasPending = this.#refreshes.has(id);
    this.#refreshes.remove(id);
    try {
      await deferred();
    } catch (caught) {
      // Systemd may stop the agent before `systemctl` has answered. Its next start is then the restart that was owed.
      if (this.#options.shutdown?.aborted === true) return;
      if (wasPending) this.#refreshes.add([id]);
      throw caught;
    }
  }

  async #isAsWanted(id: string, resource: Resource): Promise<boolean> {
    // A package counts as changed even if dpkg has work left (RS-3).
    const isOwed = resource.kind !== "package" && this.#refreshes.has(id);
    try {
      return isInEffect(await checkResource(resource, this.#ctx, isOwed));
    } catch (caught) {
      this.#failed(resource, caught);
      return false;
    }
  }

  #failed(resource: Resource, caught: unknown): Verdict {
    const refusal = refusalOf(pathOrName(resource), caught);
    return { result: "failed", detail: refusalLine(refusal), refusal };
  }
}
