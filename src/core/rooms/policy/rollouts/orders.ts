/** Takes the orders of operators to halt, to resume, and to go on without a bolt. A bolt that is cut off takes all but a skip. */
import { done, refused, type Outcome, type Refusal } from "../../../kernel/refusal.ts";
import { noRollout, type RolloutRequest } from "../../../protocol/rollouts.ts";
import { findBolt } from "../../../roster/names.ts";
import { rolloutRowLimits, type Act } from "../../../roster/rollout-rows.ts";
import type { CallId } from "../../context.ts";
import { whyNoWaves } from "../cut-off.ts";
import { whyNoWrites } from "../../storage.ts";
import { writeAct } from "./acts.ts";
import { quotable } from "./suspects.ts";
import type { Scene } from "./rollout.ts";
import type { RolloutsContext } from "./state.ts";
import { presentWave, statusOf } from "./status.ts";
import { offerOf } from "../../confirming.ts";

type Order = Extract<RolloutRequest, { type: "rollout-halt" | "rollout-resume" | "rollout-skip" }>;

/**
 * The order is answered here if nothing is to be written, and else once its act is on disk. `unserved` is a version with
 * waves that has not reached this bolt yet.
 */
export function takeOrder(
  scene: Scene | null,
  call: CallId,
  order: Order,
  ctx: RolloutsContext,
  unserved?: number,
): void {
  const candidate = scene?.rollout.version.version ?? null;
  if (unserved !== undefined && (order.version ?? candidate ?? unserved) === unserved && candidate !== unserved)
    return ctx.refuse(call, notServedYet(unserved));
  if (scene === null || (order.version ?? candidate) !== candidate)
    return ctx.refuse(call, noRollout(order.version, candidate));
  const acts = actsFor(scene, order);
  if (!acts.ok) return ctx.refuse(call, acts.refusal);
  const isNew = acts.value.length > 0;
  const noWrites = isNew ? whyNoAct(scene) : null;
  if (noWrites !== null) return ctx.refuse(call, noWrites);
  const { dryRun } = order;
  const answer = { type: "rollout-ordered", rollout: statusOf(scene), isNew, dryRun } as const;
  if (dryRun) return ctx.respond(call, answer);
  const needs = order.type === "rollout-halt" ? "all" : "one";
  const halt = needs === "all" ? scene.orders.halts.find(({ cause }) => cause === "order") : undefined;
  if (!isNew) return ctx.confirm(call, answer, { needs, requests: offerOf(scene.world, halt?.id) });
  scene.room.state.ordered.set(call, { rollout: answer.rollout, needs });
  for (const [at, act] of acts.value.entries()) writeAct(scene, act, at === acts.value.length - 1 ? call : null, ctx);
}

/** A dry run has to be refused like the row that the order would write. */
function whyNoAct({ rollout, world }: Scene): Refusal | null {
  if (rollout.version.row === null || world.phase === "member") return whyNoWrites(world);
  const message = `This server is in the phase "${world.phase}"; only a member of a spanner can control a rollout.`;
  return { code: "NOT_A_MEMBER", message, next: "run the command on another bolt" };
}

function actsFor(scene: Scene, order: Order): Outcome<readonly Act[]> {
  const { orders, world } = scene;
  switch (order.type) {
    case "rollout-halt": {
      // A halt for silence may lapse, and one for a restore lacks the operator's reason. An order is written beside both.
      if (orders.halts.some(({ cause }) => cause === "order")) return done([]);
      return done([
        { type: "halt", why: "order", wave: presentWave(scene), machines: [], detail: quotable(order.reason) },
      ]);
    }
    case "rollout-resume": {
      const ids = orders.halts.map(({ id }) => id);
      const { names } = rolloutRowLimits;
      const length = Math.ceil(ids.length / names);
      return done(
        Array.from({ length }, (_, at) => ({ type: "resume", halts: ids.slice(at * names, (at + 1) * names) })),
      );
    }
    case "rollout-skip": {
      const found = findBolt(world.roster.view(), order.bolt);
      if (!found.ok) return found;
      const bolt = found.value.id;
      if (bolt === world.self) return refused(skipsItself);
      // A bolt that was only left out at the publish is awaited again once it reports.
      if (orders.skipped.has(bolt)) return done([]);
      const cutOff = whyNoWaves(order, world);
      return cutOff === null ? done([{ type: "skip", bolt }]) : refused(cutOff);
    }
  }
}

function notServedYet(version: number): Refusal {
  const message = `This bolt does not serve version ${version} yet, so it takes no part in its rollout.`;
  return { code: "ROLLOUT_NONE", message, next: "run the command on another bolt" };
}

const skipsItself = {
  code: "BAD_USAGE",
  message: "A bolt cannot exclude itself from a rollout.",
  next: "run the command on another bolt",
} as const;
