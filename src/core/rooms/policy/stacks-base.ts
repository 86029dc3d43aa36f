/**
 * Which versions of other bolts this server knew at its last publish or pull. A later one is not in its stacks/, and a
 * publish from there would undo it (PO-27).
 */
import { encodePolicy, unsigned } from "../../policy/codec.ts";
import { policyDigest } from "../../policy/live.ts";
import type { Policy } from "../../policy/policy.ts";
import type { SavedState, Write } from "../../protocol/durable.ts";
import type { Elsewhere } from "../../protocol/policy.ts";
import { nameOf } from "../../roster/names.ts";
import type { World } from "../context.ts";
import type { PolicyVersion } from "./history.ts";
import type { PolicyContext, PolicyRoom, StacksBase } from "./state.ts";

const setting = "stacks-base";

/** Null: its policies were stored by a release that did not remember this. */
export function savedBase({ policies, settings }: Pick<SavedState, "policies" | "settings">): StacksBase | null {
  const text = settings.get(setting);
  // Only this file writes it, into a checksummed record.
  if (text !== undefined) return JSON.parse(text) as StacksBase;
  return policies.length === 0 ? { rows: [], body: null } : null;
}

export function baseWrite({ rows, body }: StacksBase): Write {
  return { type: "setting", name: setting, value: JSON.stringify({ rows, body }) };
}

/** The base of stacks/ that say what `policy` says, and were made with all known versions in sight. */
export function baseOf(policy: Policy, { roster }: World): StacksBase {
  const last = new Map(roster.view().policies.map(({ author, row }) => [author, row]));
  return { rows: [...last.values()], body: signedBody(policy) };
}

export function saveBase(room: PolicyRoom, base: StacksBase, ctx: PolicyContext): void {
  if (JSON.stringify(base) === JSON.stringify(room.base)) return;
  room.base = base;
  if (ctx.world.storeFailed === null) ctx.store([baseWrite(base)], [], null);
}

function signedBody(policy: Policy): string | null {
  return policy.signing === undefined ? null : policyDigest(encodePolicy(unsigned(policy)));
}

/** The newest such version among those that count; null without one. */
export function publishedElsewhere(
  base: StacksBase | null,
  counting: readonly PolicyVersion[],
  world: World,
): Elsewhere | null {
  if (base === null) return null;
  const known = new Set([world.self]);
  for (const one of world.roster.view().policies.toReversed()) {
    if (base.rows.includes(one.row)) known.add(one.author);
    if (known.has(one.author) || !counting.includes(one)) continue;
    // Other authors may only have signed what came from here.
    if (base.body !== null && world.policy !== null && base.body === signedBody(world.policy.policy)) return null;
    return { version: one.version, bolt: nameOf(world, one.author), comment: one.comment };
  }
  return null;
}
