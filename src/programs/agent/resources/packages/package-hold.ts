/**
 * The `hold` field of a `package` resource. A held package (`apt-mark hold`) is not upgraded or removed by apt.
 */
import type { PackageResource } from "../../../../core/policy/resource.ts";
import type { CheckResult, ResourceContext } from "../context.ts";
import { requireSuccess, StillRunning } from "../commands/program-result.ts";

/**
 * Extends the check of a package by setting or lifting its hold. If the package itself has to change, the hold is
 * lifted for that change, and put back should the change fail.
 */
export function withHold(
  check: CheckResult,
  { name, hold }: PackageResource,
  isHeld: boolean,
  ctx: ResourceContext,
): CheckResult {
  if (hold === undefined || (check.type === "ok" && hold === isHeld)) return check;
  const mark = async (verb: "hold" | "unhold"): Promise<void> => {
    const result = await ctx.apt.change(["apt-mark", verb, name]);
    requireSuccess(result, "PACKAGE_FAILED", `apt-mark ${verb} failed`, name, "apt-mark showhold");
  };
  const told = hold ? "put on hold" : "taken off hold";
  if (check.type === "ok") return { type: "differs", summary: told, apply: () => mark(hold ? "hold" : "unhold") };
  const more = hold === isHeld ? "" : `; ${told}`;
  return {
    type: "differs",
    summary: `${check.summary}${more}`,
    packages: check.packages,
    get preview() {
      return check.preview ?? "";
    },
    finalSummary: () => `${check.finalSummary?.() ?? check.summary}${more}`,
    apply: async () => {
      if (isHeld) await mark("unhold");
      try {
        await check.apply();
      } catch (caught) {
        if (isHeld && !(caught instanceof StillRunning)) await mark("hold");
        throw caught;
      }
      if (hold) await mark("hold");
    },
  };
}
