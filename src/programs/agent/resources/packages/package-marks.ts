/**
 * The marks that `apt-mark` sets on a package. One that is held, by the field `hold`, is not upgraded or removed by apt.
 * One that the policy lists is marked as manually installed, or `apt autoremove` would take it once nothing needs it.
 */
import type { PackageResource } from "../../../../core/policy/resource.ts";
import type { CheckResult, ResourceContext } from "../context.ts";
import { requireSuccess, StillRunning } from "../commands/program-result.ts";

interface Marks {
  readonly isHeld: boolean;
  /** The names under which apt has it as automatically installed. */
  readonly automatic: readonly string[];
}

/**
 * Extends the check of a package by its marks. If the package itself has to change, the hold is lifted for that change,
 * and put back should the change fail.
 */
export function withMarks(
  check: CheckResult,
  { name, hold }: PackageResource,
  { isHeld, automatic }: Marks,
  ctx: ResourceContext,
): CheckResult {
  const mark = async (verb: "hold" | "unhold" | "manual", names: readonly string[] = [name]): Promise<void> => {
    if (names.length === 0) return;
    const result = await ctx.apt.change(["apt-mark", verb, ...names]);
    const next = verb === "manual" ? "apt-mark showauto" : "apt-mark showhold";
    requireSuccess(result, "PACKAGE_FAILED", `apt-mark ${verb} failed`, name, next);
  };
  const changesHold = hold === !isHeld;
  const told = [
    ...(changesHold ? [isHeld ? "taken off hold" : "put on hold"] : []),
    ...(automatic.length > 0 ? ["marked as manually installed"] : []),
  ];
  if (check.type === "ok") {
    if (told.length === 0) return check;
    const apply = async (): Promise<void> => {
      await mark("manual", automatic);
      if (changesHold) await mark(isHeld ? "unhold" : "hold");
    };
    return { type: "differs", summary: told.join("; "), isQuiet: !changesHold, apply };
  }
  const liftsHold = isHeld && hold !== undefined;
  return {
    type: "differs",
    summary: [check.summary, ...told].join("; "),
    packages: check.packages,
    get preview() {
      return check.preview ?? "";
    },
    finalSummary: () => [check.finalSummary?.() ?? check.summary, ...told].join("; "),
    apply: async () => {
      if (liftsHold) await mark("unhold");
      try {
        await check.apply();
      } catch (caught) {
        if (liftsHold && !(caught instanceof StillRunning)) await mark("hold");
        throw caught;
      }
      if (hold === true) await mark("hold");
      await mark("manual", automatic);
    },
  };
}
