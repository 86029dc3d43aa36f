/**
 * A new version begins without the halts of the one before, so an unrelated publish could take a halted change to all
 * machines. This file says which publishes must not have such a change (WV-118); withdrawn-check.ts compares them.
 *
 * A machine's halt lets a publish in waves pass: that may be the fix, and else the machine halts it again before any
 * other gets it (WV-125). No machine would repeat an operator's halt, and nobody waits for one that cannot try the version.
 * Once the machines of a halt are gone, a publish in waves must lack the changes that they got, and may have the others.
 */
import type { FleetRow } from "../../../fleet-model/fleet-row.ts";
import { Malformed } from "../../../kernel/bytes.ts";
import type { Hostname } from "../../../pattern/hostname.ts";
import type { HaltedMachine } from "../../../roster/rollout-rows.ts";
import { peersInService } from "../../who-counts.ts";
import type { PolicyWorld } from "../world.ts";
import { ordersOf, type RecordedHalt } from "../rollout-acts.ts";
import { isRestaged } from "./staging.ts";
import type { HaltedVersion, PolicyRoom, PublishRequest } from "./state.ts";
import { listedBy } from "./census.ts";
import { movedRowsOf } from "../../../fleet-model/fleet-tree.ts";

/** The halted version whose changes this publish must not have; null without one. */
export function haltedFor(
  room: PolicyRoom,
  tree: string,
  request: PublishRequest,
  world: PolicyWorld,
): HaltedVersion | null {
  const staged = world.rollout?.staged;
  if (staged === undefined || !isChecked(request)) return null;
  const halts = haltsIn(world);
  if (halts.length === 0 || (tree === staged.candidate.tree && !isRestaged(request, world))) return null;
  const policy = room.cache.read(tree, request.bytes);
  const hasWaves = !(policy instanceof Malformed) && policy.plan !== undefined && request.staging !== "now";
  if (hasWaves && wouldRecur(halts, request, world)) return null;
  return { version: staged.candidate, base: staged.base?.tree ?? null, victims: hasWaves ? victimsOf(halts) : [] };
}

/** None if an operator has halted, who may have meant any change. */
function victimsOf(halts: readonly RecordedHalt[]): readonly Hostname[] {
  if (halts.some(({ act }) => act.why === "order" || act.machines.length === 0)) return [];
  return halts.flatMap(({ act }) => act.machines.map(({ hostname }) => hostname));
}

/**
 * Whether the machines of these halts can halt the next version. A silent one that has failed since is back, and no machine
 * has its first boot twice.
 */
function wouldRecur(halts: readonly RecordedHalt[], request: PublishRequest, world: PolicyWorld): boolean {
  const heard = new Set(
    halts.flatMap(({ act }) => (act.why === "silent" ? [] : act.machines.map(({ envoy }) => envoy))),
  );
  return halts.every(
    ({ act, cause }) =>
      act.why !== "order" &&
      cause !== "first-boot" &&
      act.machines.every(({ envoy }) => heard.has(envoy)) &&
      canOneTry(act.machines, request, world),
  );
}

/** Whether one of these machines is online and neither frozen nor held, at a bolt that would take part in the rollout. */
function canOneTry(
  machines: readonly HaltedMachine[],
  { census, takers }: PublishRequest,
  world: PolicyWorld,
): boolean {
  // Copies of fleets may be out of date. A publish in waves asks the other bolts, and then comes here again.
  if (takers === undefined && peersInService(world).length > 0) return true;
  const pauses = world.pauses();
  const canTry = (row: FleetRow | undefined): boolean => row?.reachability === "online" && !pauses.isPaused(row);
  return listedBy(census, world).some(({ bolt, tree }) => {
    if (tree === null || (bolt !== world.self && takers?.includes(bolt) !== true)) return false;
    return machines.some((machine) => canTry(tree.get(machine) ?? movedRowsOf(tree).get(machine.envoy)));
  });
}

/** Whether a publish is not forced. A release without a folder is a proposal that has got its signatures, perhaps long after. */
export function isChecked({ stacks, sent, rollback, pastHalt }: PublishRequest): boolean {
  if (stacks !== undefined) return stacks === "checked";
  return sent === "release" && rollback === undefined && pastHalt !== true;
}

/** Differs whenever the halts do in a way that `haltedFor` looks at. */
export function haltsMoment(request: PublishRequest, world: PolicyWorld): string {
  const halts = haltsIn(world);
  return `${halts.length > 0} ${wouldRecur(halts, request, world)} ${victimsOf(halts).join()}`;
}

function haltsIn(world: PolicyWorld): readonly RecordedHalt[] {
  return world.rollout === null ? [] : ordersOf(world.rollout.staged.candidate, world).halts;
}
