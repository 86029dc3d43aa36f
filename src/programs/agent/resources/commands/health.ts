/** The `health` resource: a command that changes nothing, and has to succeed. A service may need a moment for that. */
import { setTimeout } from "node:timers/promises";
import { resourceId, type Resource, type ResourceOf } from "../../../../core/policy/resource.ts";
import { ok, type CheckResult, type ResourceContext } from "../context.ts";
import { runInFolder } from "./command.ts";
import { requireEnded, resultText, rolledBackText, StillRunning, withOutput } from "./program-result.ts";

const pauseMs = 1_000;

export async function checkHealth(resource: ResourceOf<"health">, ctx: ResourceContext): Promise<CheckResult> {
  for (let left = resource.tries - 1; ; left--) {
    const result = await runInFolder(resource.run, { ...resource, cwd: null }, ctx);
    // A test that the end of the agent has cut off says nothing of the machine.
    if (result.type === "canceled") throw new StillRunning(resultText(result));
    requireEnded(result);
    if (result.type === "exit" && result.code === 0) return ok;
    const message = `The health check ${resultText(result)}.`;
    if (left === 0) throw withOutput({ code: "HEALTH_FAILED", message }, result);
    await setTimeout(pauseMs);
    // The rollback waits for this run, and a test that has tries left has not failed.
    if (ctx.withdrawn?.aborted === true) throw new StillRunning(rolledBackText);
  }
}

/** The resources in the order of a run. A test of health that nothing depends on comes last, after every restart. */
export function withHealthLast(resources: readonly Resource[]): readonly Resource[] {
  if (!resources.some(({ kind }) => kind === "health")) return resources;
  const needed = new Set(resources.flatMap(({ dependsOn }) => dependsOn));
  const isLast = (one: Resource): boolean => one.kind === "health" && !needed.has(resourceId(one));
  return [...resources.filter((one) => !isLast(one)), ...resources.filter(isLast)];
}
