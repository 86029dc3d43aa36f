/**
 * Checks that a restored bolt that reaches its peers gets back the machines that its backup lacks, from their copies of
 * its fleet (I21). Agents wait meanwhile (PL-21). Machines that run would soon hide a loss by checking in, so this is
 * judged as soon as the first is served.
 */
import type { FleetKey, FleetRow } from "../../src/core/fleet-model/fleet-row.ts";
import type { Bolt } from "../../src/core/bolt/bolt.ts";
import type { SimEnvoy } from "../world/envoy.ts";
import { shareKey, type SimProcess } from "../world/process.ts";
import type { SimWorld } from "../world/world.ts";
import { isEphemeral } from "../../src/core/pattern/ephemeral.ts";
import type { Oracle, Stage } from "./oracle.ts";
import { Starts } from "./starts.ts";
import type { Input } from "../../src/core/bolt/machine.ts";
import { staleIntervals } from "../world/calm.ts";

/** A restored bolt that has not been judged yet. */
interface Recovery {
  /** The machines that its backup lacks, and that all its peers have in their copies of its fleet. */
  forgotten: readonly FleetKey[];
  /** The machines that are in all those copies now. */
  readonly inCopies: () => readonly FleetKey[];
  /** When agents stop waiting, even if the fleet has not come. */
  readonly staleUs: number;
  readonly startedUs: number;
}

export class Recoveries implements Oracle {
  readonly #stage: Stage;
  readonly #starts = new Starts();
  readonly #open = new Map<SimProcess, Recovery>();

  constructor(stage: Stage) {
    this.#stage = stage;
  }

  onInput(server: SimProcess, input: Input): void {
    if (input.type === "start") this.#onStart(server);
  }

  #onStart(process: SimProcess): void {
    const { judges, world } = this.#stage;
    const { config } = process;
    this.#open.delete(process);
    // A peer that goes back to a backup in the same moment has lost its copy before anybody could ask for it.
    for (const recovery of this.#open.values()) {
      const held = new Set(recovery.inCopies().map(({ envoy }) => envoy));
      recovery.forgotten = recovery.forgotten.filter(({ envoy }) => held.has(envoy));
    }
    const restart = this.#starts.note(process, world.loop.nowUs);
    if (restart?.isRestored !== true) return;
    const { bolt, before } = restart;
    if (!judges("I21 a restored bolt starts undisturbed", !isDisturbed(world, world.loop.nowUs))) return;
    const inCopies = (): FleetRow[] => knownToPeers(process, bolt, before.bolt, world);
    const forgotten = inCopies().filter(
      ({ envoy, hostname }) => bolt.ledger.get(envoy) === undefined && bolt.ledger.holderOf(hostname) === undefined,
    );
    const staleUs = world.loop.nowUs + (config.staleAfterUs ?? staleIntervals * config.tier1Us);
    if (forgotten.length > 0) this.#open.set(process, { forgotten, inCopies, staleUs, startedUs: world.loop.nowUs });
  }

  /** Judges a bolt when it first serves a forgotten hostname. By then it must have stored all that it got back. */
  onServing({ hostname }: SimEnvoy, by: SimProcess): void {
    if (this.#open.get(by)?.forgotten.some((one) => one.hostname === hostname) === true) this.#judge(by);
  }

  /** Judges the bolts whose wait is over. */
  check(): void {
    if (this.#open.size === 0) return;
    const { judges, world } = this.#stage;
    if (!judges("I21 a recovery stays undisturbed", !isDisturbed(world, world.loop.nowUs))) this.#open.clear();
    for (const [server, { staleUs }] of this.#open) if (world.loop.nowUs >= staleUs) this.#judge(server);
  }

  #judge(process: SimProcess): void {
    const { judges, world } = this.#stage;
    const recovery = this.#open.get(process);
    const ledger = process.bolt()?.ledger;
    this.#open.delete(process);
    if (ledger === undefined || recovery === undefined) return;
    if (!judges("I21 a recovery stays undisturbed", !isDisturbed(world, recovery.startedUs))) return;
    // It may learn at once, from its copy or by multicast, that its peers count as dead, and then waits for none.
    const view = process.bolt()?.roster.view();
    const hasPeer = view?.members.some(({ id }) => id !== process.id && !view.fenced.has(id)) === true;
    if (!judges("I21 a restored bolt has a living peer", hasPeer)) return;
    // It may have got an ephemeral machine back, which has signed off since.
    const left = world.envoys.filter(({ departures }) => departures.signedOffUs(process.id) >= recovery.startedUs);
    const lost = recovery.forgotten.find(
      ({ envoy }) => ledger.recordOrRemoval(envoy) === undefined && !left.some(({ id }) => id === envoy),
    );
    if (lost !== undefined)
      this.#stage.fail("I21", process, `was restored, and has not got ${lost.hostname} back from its peers`);
  }
}

/**
 * The machines of a restored bolt that are in every running peer's copy of its fleet. A peer that was removed after the
 * backup counts too. The list is empty unless the bolt can expect to get them back: no server has a clone, the bolt
 * knows where to find a peer, and each copy is of `former`, the bolt as it ran before the restore.
 */
function knownToPeers(process: SimProcess, bolt: Bolt, former: Bolt, { processes }: SimWorld): FleetRow[] {
  const { id } = process;
  const others = processes.filter((other) => other !== process);
  const { genesis, members, fenced } = bolt.roster.view();
  const peers = others.flatMap((other) => {
    const view = other.bolt()?.roster.view();
    return view?.genesis === genesis && [...view.members, ...members].some((one) => one.id === other.id) ? other : [];
  });
  // A server whose host is not its name has moved, so the address in a backup may be outdated.
  const isFindable = (peer: SimProcess): boolean =>
    members.some((one) => one.id === peer.id) && !fenced.has(peer.id) && peer.host === peer.name;
  const hasTwins = shareKey(processes);
  if (hasTwins || process.host !== process.name || !peers.some(isFindable)) return [];
  const trees = peers.map((peer) => {
    const isMember = peer.bolt()?.roster.view().byId.get(id)?.standing.status === "member";
    const copy = isMember ? peer.bolt()?.replicaOf(id) : undefined;
    return copy?.version.incarnation === former.fleetRows?.version.incarnation ? copy?.tree : undefined;
  });
  // The copies may lag, and still have a machine that had left the bolt before the restore.
  const isEverywhere = (row: FleetRow): boolean =>
    [...trees, former.fleetRows?.tree].every((tree) => (tree?.get(row)?.placedBy ?? "nobody") !== "nobody");
  // A dead ephemeral machine is not taken back.
  const isDead = (row: FleetRow): boolean =>
    isEphemeral(row) && trees.some((tree) => tree?.get(row)?.reachability === "offline");
  return [...(trees[0]?.rows() ?? [])].filter((row) => isEverywhere(row) && !isDead(row));
}

/** Whether a server or link was disturbed after that moment, or a server still waits for its disk. */
function isDisturbed({ calm, processes }: SimWorld, afterUs: number): boolean {
  const isWaiting = processes.some((one) => Boolean(one.outline()?.storeFailed ?? one.outline()?.isStalled));
  return isWaiting || !calm.isClear({ fromUs: afterUs + 1, toUs: Infinity }, "links");
}
