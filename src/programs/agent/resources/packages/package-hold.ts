/** The hold of a package, which keeps upgrades by others away from it. */
import type { PackageResource } from "../../../../core/policy/resource.ts";
import type { CheckResult, ResourceContext } from "../context.ts";
import { requireSuccess, StillRunning } from "../commands/program-result.ts";

/** The check of a package with its hold, which is lifted for the time of a change that the resource asks for. */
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
