/** For `config explain` and inventories: what the policy that this bolt serves gives a hostname, enrolled or not. */
import { explain, nothingExplained } from "../../../policy/explanation.ts";
import { versionNotHere, type NamedMachine } from "../../../protocol/policy.ts";
import type { CallId } from "../../context.ts";
import { baseLoading } from "./refusals.ts";
import type { PolicyContext, PolicyRoom } from "./state.ts";
import { countingVersions } from "./versions.ts";
import type { VersionFor } from "../../../fleet-model/rollout.ts";
import type { ListedFleet } from "../../../protocol/machines.ts";
import type { PausesView } from "../../../protocol/pauses.ts";
import type { PolicyWorld } from "../world.ts";
import type { Hostname } from "../../../pattern/hostname.ts";

export function answerExplanation(room: PolicyRoom, call: CallId, machine: NamedMachine, ctx: PolicyContext): void {
  const { world } = ctx;
  const { policy, waitsFor, withheld, isLoading } = versionGiven(
    machine,
    world.machines.fleets(),
    world.pauses(),
    world,
  );
  if (isLoading) return ctx.refuse(call, baseLoading);
  const newest = countingVersions(room, world).at(-1);
  const explanation = policy === null ? nothingExplained : explain(policy, machine.hostname);
  ctx.respond(call, {
    type: "policy-explained",
    machine,
    version: policy?.version ?? null,
    unseen: newest === undefined || newest.tree === world.policy?.digest ? null : newest.version,
    ...(waitsFor && { waitsFor }),
    ...(withheld !== undefined && { withheld }),
    isMatched: explanation.line !== null,
    ...explanation,
  });
}

/**
 * The version that is due, unless the machine has that of its freeze or would get it. A paused machine may have yet
 * another, which this bolt need not keep. `withheld` is the version that is due, if a pause keeps it from the machine.
 */
function versionGiven(
  { hostname, envoy }: Pick<NamedMachine, "hostname" | "envoy">,
  fleets: readonly ListedFleet[],
  pauses: PausesView,
  world: PolicyWorld,
): VersionFor & { readonly withheld?: number } {
  const due = world.versionFor(hostname, fleets);
  const isPaused = pauses.freezesOf(hostname).length > 0 || (envoy !== null && pauses.isHeld(envoy));
  if (due.policy === null || !isPaused) return due;
  const frozen = pauses.frozenFor(hostname);
  const [row] = fleets.flatMap(({ tree }) => [...(tree?.named(hostname) ?? [])]);
  const has = row?.fingerprint || frozen?.fingerprintFor(hostname);
  const policy = frozen !== null && frozen.fingerprintFor(hostname) === has ? frozen : due.policy;
  const hasDue = policy.digest === due.policy.digest && policy.fingerprintFor(hostname) === has;
  return hasDue ? due : { ...due, policy, withheld: due.policy.version };
}

/** Refuses while this bolt has no policy although one is published, since all machines would seem to have no crates. */
export function answerCrates(room: PolicyRoom, call: CallId, hostnames: readonly Hostname[], ctx: PolicyContext): void {
  const { world } = ctx;
  const unseen = world.policy === null ? countingVersions(room, world).at(-1) : undefined;
  if (unseen !== undefined) return ctx.refuse(call, versionNotHere(unseen.version));
  const crates: (readonly string[])[] = [];
  const fleets = world.machines.fleets();
  const pauses = world.pauses();
  for (const hostname of hostnames) {
    const { policy, isLoading } = versionGiven({ hostname, envoy: null }, fleets, pauses, world);
    if (isLoading) return ctx.refuse(call, baseLoading);
    crates.push(policy?.lineFor(hostname)?.crates ?? []);
  }
  ctx.respond(call, { type: "policy-crates", crates });
}
