/** `config explain`: what the policy that this bolt serves gives one hostname, enrolled or not. */
import { explain, nothingExplained } from "../../policy/explanation.ts";
import type { NamedMachine } from "../../protocol/policy.ts";
import type { CallId } from "../context.ts";
import { baseLoading } from "./refusals.ts";
import type { PolicyContext, PolicyRoom } from "./state.ts";
import { countingVersions } from "./versions.ts";

export function answerExplanation(room: PolicyRoom, call: CallId, machine: NamedMachine, ctx: PolicyContext): void {
  const { world } = ctx;
  const { policy, waitsFor, isLoading } = world.versionFor(machine.hostname);
  if (isLoading) return ctx.refuse(call, baseLoading);
  const newest = countingVersions(room, world).at(-1);
  const explanation = policy === null ? nothingExplained : explain(policy, machine.hostname);
  ctx.respond(call, {
    type: "policy-explained",
    machine,
    version: policy?.version ?? null,
    unseen: newest === undefined || newest.tree === world.policy?.digest ? null : newest.version,
    ...(waitsFor && { waitsFor }),
    isMatched: explanation.line !== null,
    ...explanation,
  });
}
