/**
 * The marks of a package. One that is held, by the field `hold`, is not upgraded by others.
 * One that the policy lists is marked as manually installed, or `autoremove` would take it once nothing needs it.
 */
import type { PackageResource } from "../../../../core/policy/resource.ts";
import type { CheckResult, ResourceContext } from "../context.ts";
import { StillRunning } from "../commands/program-result.ts";
import type { Mark, PackageManager } from "./package-manager.ts";

interface Marks {
  readonly manager: PackageManager;
  readonly isHeld: boolean;
  /** The names under which it counts as automatically installed. */
  readonly automatic: readonly string[];
}

/**
 * Extends the check of a package by its marks. If the package itself has to change, the hold is lifted for that change,
 * and put back should the change fail.
 */
export function withMarks(
  check: CheckResult,
  { name, hold }: PackageResource,
  { manager, isHeld, automatic }: Marks,
  ctx: ResourceContext,
): CheckResult {
  const mark = async (verb: Mark, names: readonly string[] = [name]): Promise<void> => {
    if (names.length > 0) await manager.mark(verb, names, name, ctx);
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
