/**
 * Reading or comparing a large policy takes up to seconds, and so does looking at every machine of a large fleet. No
 * check-in may wait for that, so such work goes to the driver, in slices (PO-110). This file says what counts as large.
 * For all else the same work is done within the step.
 */
import { followedBy } from "../../../kernel/slices.ts";
import { limitOf } from "../../../protocol/tiny-limits.ts";
import type { World } from "../../context.ts";
import type { PolicyWorld } from "../world.ts";
import type { PolicyContext, PolicyRoom, ReadContinuation } from "./state.ts";

const smallMax = { bytes: 131_072, machines: 2_000 } as const;

/** Whether one of these encoded policies is large. */
export function isLarge(world: World, ...policies: readonly Uint8Array[]): boolean {
  return policies.some(({ length }) => length > limitOf(world.config, "policy-page", smallMax.bytes));
}

/** The same for work that also looks at the policies which are served. */
export function isLargeWithServed(world: PolicyWorld, ...policies: readonly Uint8Array[]): boolean {
  const served = [world.policy, world.rollout?.base].flatMap((one) => (one ? [one.bytes()] : []));
  return isLarge(world, ...policies, ...served);
}

export function hasLargeFleet(world: PolicyWorld): boolean {
  return world.machines.fleets().reduce((sum, { tree }) => sum + (tree?.size ?? 0), 0) > smallMax.machines;
}

/** Has a large policy read into the cache, after which `computed.read` follows. Returns false for a small one. */
export function readsFirst(
  { cache }: PolicyRoom,
  tree: string,
  bytes: Uint8Array | null,
  next: ReadContinuation,
  ctx: PolicyContext,
): boolean {
  if (bytes === null || !isLarge(ctx.world, bytes)) return false;
  ctx.compute(followedBy(cache.readInSlices(tree, bytes), () => ({ type: "read", bytes, next }) as const));
  return true;
}
