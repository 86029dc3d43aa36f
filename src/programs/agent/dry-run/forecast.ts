/**
 * Predicts in a dry run what each resource would do (DY-1). The resource gets the check of a real run, against the
 * machine as earlier resources would have left it. Its change is then recorded in memory instead of made. If an earlier
 * command, package or service might alter the outcome, that is a caveat (caveats.ts), and the verdict is `unknown`.
 *
 *   check --ok, differs, fails--> anything earlier that only a run shows, and that bears on it? --no--> as checked
 *                                                                                               --yes-> unknown
 */
import { escapeUnsafe } from "../../../core/kernel/text.ts";
import { resourceId, pathOrName, type Resource } from "../../../core/policy/resource.ts";
import type { Verdict } from "../apply-report.ts";
import { checkResource } from "../resources/behaviors.ts";
import {
  hasEntry,
  isInEffect,
  type CheckResult,
  type EntryChange,
  type ResourceContext,
} from "../resources/context.ts";
import { MissingFolder } from "../resources/files/file-tree.ts";
import { parentRights } from "../resources/files/parent-folders.ts";
import { checkSettledPackage } from "../resources/packages/package.ts";
import type { PendingRefreshes } from "../resources/pending-refreshes.ts";
import { StillRunning } from "../resources/commands/program-result.ts";
import { Unforeseeable, refusalLine, refusalOf } from "../resources/resource-refusal.ts";
import { lackedFact } from "../resources/unknown-fact.ts";
import { Caveats, mayDo } from "./caveats.ts";
import { PlannedPackages } from "./planned-packages.ts";
import { PlannedTree } from "./planned-tree.ts";
import type { Exists } from "../../../core/policy/conditions/selection.ts";

const asWanted: Verdict = { result: "ok", detail: "" };
const withheld = "its lines are shown on the machine only, as not everybody there may read them";
const secret = "its lines are not shown, as a secret may be among them";

export class Forecast {
  /** The machine as the resources so far would have left it. */
  readonly ctx: ResourceContext;
  readonly #tree: PlannedTree;
  readonly #caveats: Caveats;
  readonly #packages = new PlannedPackages();
  readonly #refreshes: PendingRefreshes;
  /**
   * The resources that are notified only if a resource with an unknown result changes, each with the id of that
   * notifier.
   */
  readonly #perhapsNotified = new Map<string, string>();
  readonly #isRemote: boolean;

  /** `isRemote`: the verdicts leave the machine. */
  constructor(ctx: ResourceContext, refreshes: PendingRefreshes, isRemote: boolean) {
    this.#tree = new PlannedTree(ctx.tree);
    this.ctx = { ...ctx, tree: this.#tree };
    this.#caveats = new Caveats(this.#tree);
    this.#refreshes = refreshes;
    this.#isRemote = isRemote;
  }

  /** Plans a change that the run makes outside of any resource. */
  assume(change: EntryChange): void {
    this.#tree.plan(change, null);
  }

  /** To be called in the order of the run. `mayRefresh`: false while its refresh has to wait. */
  async foresee(id: string, resource: Resource, mayRefresh: boolean): Promise<Verdict> {
    // Discards a caveat that is left over from the previous resource.
    this.#tree.takeCaveat();
    try {
      return await this.#judge(id, resource, mayRefresh);
    } catch (caught) {
      if (caught instanceof Unforeseeable) return this.#unknown(id, resource, caught.message, null);
      if (caught instanceof StillRunning) return { result: "skipped", detail: caught.message };
      const refusal = refusalOf(pathOrName(resource), caught);
      const detail = refusalLine(refusal, true);
      const caveat = this.#caveats.ofFailure(resource, refusal.code);
      return caveat === null ? { result: "failed", detail, refusal } : this.#unknown(id, resource, caveat, detail);
    }
  }

  /**
   * The verdict for a resource whose condition hangs on a path that only a run shows; else undefined. `chosen` is what
   * the condition gives so far, and `isCertain` whether these answers decide it.
   */
  caveatOfCondition(
    turn: Resource,
    chosen: Resource | null,
    isCertain: (exists: Exists) => boolean,
  ): Verdict | undefined {
    const caveats: string[] = [];
    const exists: Exists = (path) => {
      this.#tree.takeCaveat();
      const isThere = hasEntry(path, this.ctx);
      const caveat = this.#tree.takeCaveat() ?? this.#caveats.ofExistence(turn, this.#tree.shown(path), isThere);
      if (caveat !== null) caveats.push(caveat);
      return caveat === null ? isThere : undefined;
    };
    if (isCertain(exists)) return undefined;
    this.#caveats.addUndecided(turn);
    const seen = chosen === null ? "its condition does not hold" : "its condition holds";
    return this.#unknown(resourceId(turn), turn, [...new Set(caveats)].join("; "), seen);
  }

  /** Checks the resource, records what its change would leave for the later ones, and words the verdict. */
  async #judge(id: string, resource: Resource, mayRefresh: boolean): Promise<Verdict> {
    const notifier = this.#refreshes.has(id) ? undefined : this.#perhapsNotified.get(id);
    const isRefreshed = mayRefresh && (this.#refreshes.has(id) || notifier !== undefined);
    const waitsForRefresh = resource.kind === "command" && resource.refreshOnly;
    if (waitsForRefresh && !isRefreshed && lackedFact(resource) === undefined) return asWanted;
    const check = await this.#check(resource, isRefreshed);
    let caveat = this.#tree.takeCaveat() ?? this.#caveats.ofCheck(resource, check.type === "differs");
    if (check.type === "ok") {
      if (check.lacksUnit === true) caveat ??= this.#caveats.ofFailure(resource, "SERVICE_UNKNOWN");
      if (caveat === null) return { result: "ok", detail: check.remark ?? "" };
      return this.#unknown(id, resource, caveat, check.remark ?? "nothing to do");
    }
    const { summary, preview = "", leaves = [], packages } = check;
    check.pretend?.();
    if (isInEffect(check) && caveat === null) return { result: "changed", detail: summary };
    if (waitsForRefresh || (resource.kind === "service" && /restart|reload/u.test(summary))) {
      caveat ??= mayDo(notifier, "notify it");
    }
    if (resource.kind === "package" && packages !== undefined) {
      caveat ??= await this.#packages.plan(resource, packages, this.ctx);
    }
    const isWithheld = this.#isRemote && leaves.some(({ path }) => this.#tree.isPrivate(path));
    const lines = this.ctx.secrets.areInFileOf(resource) ? secret : isWithheld ? withheld : preview;
    const detail = preview === "" ? summary : `${summary}\n${lines}`;
    this.#refreshes.add(this.ctx.units.owedBy(leaves));
    for (const change of leaves) this.#tree.plan(change, caveat);
    this.#caveats.add(resource, check);
    if (caveat !== null) return this.#unknown(id, resource, caveat, detail);
    this.#refreshes.add(resource.notify);
    return { result: "changed", detail };
  }

  /**
   * Checks a resource. If an earlier one may create a missing folder, that folder is assumed, so that the rest can be
   * shown.
   */
  async #check(resource: Resource, isRefreshed: boolean): Promise<CheckResult> {
    if (resource.kind === "package" && resource.hold !== true && this.#packages.isSettled(resource, this.ctx))
      return checkSettledPackage(resource, this.ctx);
    for (const assumed = new Set<string>(); ;) {
      try {
        const check = await checkResource(resource, this.ctx, isRefreshed);
        if (resource.kind === "command" && check.type === "differs") this.#tree.requireFolder(resource.cwd ?? "/");
        return check;
      } catch (caught) {
        const path = caught instanceof MissingFolder ? caught.folder : null;
        const caveat = path === null || assumed.has(path) ? null : this.#caveats.ofMissingFolder(resource, path);
        if (path === null || caveat === null) throw caught;
        assumed.add(path);
        this.#tree.plan({ kind: "directory", path, rights: parentRights }, caveat);
      }
    }
  }

  /** The verdict for a resource with a caveat. `seen` is what its check found all the same, if anything. */
  #unknown(id: string, resource: Resource, caveat: string, seen: string | null): Verdict {
    this.#caveats.add(resource);
    for (const other of resource.notify) this.#perhapsNotified.set(other, id);
    const why = escapeUnsafe(caveat);
    return { result: "unknown", detail: seen === null ? why : `${why}\npredicted from the current state: ${seen}` };
  }
}
