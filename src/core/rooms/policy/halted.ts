/**
 * A new version begins without the halts of the one before, so an unrelated publish could take a halted change to all
 * machines. This file says which publishes must not have such a change (WV-118); withdrawn-check.ts compares them.
 *
 * A machine's halt lets a publish in waves pass: that may be the fix, and else the machine halts it again. No machine
 * would repeat an operator's halt, and a silent one would only count as off.
 */
import { Malformed } from "../../kernel/bytes.ts";
import type { World } from "../context.ts";
import { ordersOf, type RecordedHalt } from "../rollout-acts.ts";
import { isRestaged } from "./staging.ts";
import type { HaltedVersion, PolicyRoom, PublishRequest } from "./state.ts";

/** The halted version whose changes this publish must not have; null without one. */
export function haltedFor(room: PolicyRoom, tree: string, request: PublishRequest, world: World): HaltedVersion | null {
  const staged = world.rollout?.staged;
  if (staged === undefined || !heedsHalts(request)) return null;
  const halts = haltsIn(world);
  if (halts.length === 0 || (tree === staged.candidate.tree && !isRestaged(request, world))) return null;
  const policy = room.cache.read(tree, request.bytes);
  const hasWaves = !(policy instanceof Malformed) && policy.plan !== undefined && request.staging !== "now";
  if (hasWaves && wouldRecur(halts)) return null;
  return { version: staged.candidate, base: staged.base?.tree ?? null };
}

/** Whether the machines of these halts can halt the next version. A silent one that has failed since is back. */
function wouldRecur(halts: readonly RecordedHalt[]): boolean {
  const heard = new Set(
    halts.flatMap(({ act }) => (act.why === "silent" ? [] : act.machines.map(({ envoy }) => envoy))),
  );
  return halts.every(({ act }) => act.why !== "order" && act.machines.every(({ envoy }) => heard.has(envoy)));
}

/** A release without a folder is a proposal that has got its signatures, perhaps from before the halt. */
function heedsHalts({ stacks, sent, rollback, pastHalt }: PublishRequest): boolean {
  if (stacks !== undefined) return stacks === "checked";
  return sent === "release" && rollback === undefined && pastHalt !== true;
}

/** Differs whenever the halts do in a way that `haltedFor` looks at. */
export function haltsMoment(world: World): string {
  const halts = haltsIn(world);
  return `${halts.length > 0} ${wouldRecur(halts)}`;
}

function haltsIn(world: World): readonly RecordedHalt[] {
  return world.rollout === null ? [] : ordersOf(world.rollout.staged.candidate, world).halts;
}
