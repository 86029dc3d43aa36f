/** For `config explain` and inventories: what the policy that this bolt serves gives a hostname, enrolled or not. */
import { explain, nothingExplained } from "../../policy/explanation.ts";
import { versionNotHere, type NamedMachine } from "../../protocol/policy.ts";
import type { CallId } from "../context.ts";
import { baseLoading } from "./refusals.ts";
import type { PolicyContext, PolicyRoom } from "./state.ts";
import { countingVersions } from "./versions.ts";
import type { Hostname } from "../../pattern/hostname.ts";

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

/** Refuses while this bolt has no policy although one is published, since all machines would seem to have no crates. */
export function answerCrates(room: PolicyRoom, call: CallId, hostnames: readonly Hostname[], ctx: PolicyContext): void {
  const { world } = ctx;
  const unseen = world.policy === null ? countingVersions(room, world).at(-1) : undefined;
  if (unseen !== undefined) return ctx.refuse(call, versionNotHere(unseen.version));
  const crates: (readonly string[])[] = [];
  const fleets = world.machines.fleets();
  for (const hostname of hostnames) {
    const { policy, isLoading } = world.versionFor(hostname, fleets);
    if (isLoading) return ctx.refuse(call, baseLoading);
    crates.push(policy?.lineFor(hostname)?.crates ?? []);
  }
  ctx.respond(call, { type: "policy-crates", crates });
}
