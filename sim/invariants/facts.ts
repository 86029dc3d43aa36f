/** The facts of a run that several invariants rest on: what bolts have confirmed, and which of them may have lost it. */
import type { Placement } from "../../src/core/fleet-model/placement.ts";
import { fromHex } from "../../src/core/kernel/hex.ts";
import type { BoltId, EnvoyId, RowId } from "../../src/core/kernel/id.ts";
import { hasDeparted } from "../../src/core/roster/view.ts";
import type { SimProcess } from "../world/process.ts";
import type { Side } from "../world/sides.ts";
import type { SimWorld } from "../world/world.ts";
import type { Holders } from "../world/confirmations.ts";

/** A row that a bolt acknowledged to its operator. */
interface Acknowledged {
  readonly what: string;
  readonly by: SimProcess;
  readonly genesis: RowId | null;
  readonly row: RowId;
  /** The key that the row admits; null for other rows. */
  readonly admits: BoltId | null;
  /** As of the answer; null unless that said that a second disk has the row. */
  readonly holders: Holders | null;
}

export interface Confirmed extends Acknowledged {
  readonly atUs: number;
  /** The other members at that time. */
  readonly peers: readonly BoltId[];
}

/** A hand-over that was acknowledged to an operator. */
interface HandOver {
  readonly envoy: EnvoyId;
  readonly placement: Placement;
  /** The bolt that gives the envoy away, as the operator's order names it. Scenarios name it by its key. */
  readonly from?: string | null;
}

export class Facts {
  readonly confirmed: Confirmed[] = [];
  /** The last acknowledged hand-over of each envoy, with the bolt that acknowledged it. */
  readonly handOvers = new Map<EnvoyId, HandOver & { readonly by: SimProcess; readonly atUs: number }>();
  readonly secrets: { readonly label: string; readonly forms: readonly string[] }[] = [];
  /** When each server was last restored or cloned. It may have forgotten what it acknowledged before. */
  readonly restoredUs = new Map<SimProcess, number>();
  /** The bolts whose LEAVE was on the disk of another one when that was restored. */
  readonly forgottenLeavers = new Set<BoltId>();
  /** The servers that were removed at some time, even if the removal was undone. */
  readonly everRemoved = new Set<SimProcess>();
  readonly everFenced = new Set<BoltId>();
  readonly #world: SimWorld;

  constructor(world: SimWorld) {
    this.#world = world;
  }

  acknowledge(acknowledged: Acknowledged): void {
    const { by } = acknowledged;
    const peers = (by.bolt()?.roster.view().members ?? []).flatMap(({ id }) => (id === by.id ? [] : id));
    this.confirmed.push({ ...acknowledged, atUs: this.#world.loop.nowUs, peers });
  }

  acknowledgeMove(by: SimProcess, move: HandOver): void {
    this.handOvers.set(move.envoy, { ...move, by, atUs: this.#world.loop.nowUs });
  }

  addSecret(label: string, hex: string): void {
    this.secrets.push({ label, forms: secretForms(hex) });
  }

  /** Notes that the disk of a server was restored, or that its key was cloned. */
  noteRestore(server: SimProcess): void {
    this.restoredUs.set(server, this.#world.loop.nowUs);
    for (const leaver of leaversOn(server)) if (leaver !== server.id) this.forgottenLeavers.add(leaver);
  }

  /** The bolts that were fenced or removed at some time. */
  everOut(): ReadonlySet<BoltId> {
    return new Set([...this.everFenced, ...Array.from(this.everRemoved, ({ id }) => id)]);
  }

  hasClone(server: SimProcess): boolean {
    return this.#world.processes.some((other) => other !== server && other.id === server.id);
  }

  mayHaveForgotten(server: SimProcess, sinceUs: number): boolean {
    return (this.restoredUs.get(server) ?? -1) >= sinceUs || this.hasClone(server);
  }

  /** Whether an order has to outlast its bolt, because no other disk that had it at the answer has been lost since. */
  mustOutlast({ holders, atUs }: Confirmed, side: Side): boolean {
    const isLost = ([one, restores]: readonly [SimProcess, number]): boolean =>
      this.#isAway(one, side) || one.disk.restores > restores || this.mayHaveForgotten(one, atUs);
    return holders !== null && ![...holders].some(isLost);
  }

  #isAway(one: SimProcess, { servers }: Side): boolean {
    const hasLeft = servers.some((other) => {
      const view = other.bolt()?.roster.view();
      return view !== undefined && hasDeparted(view, one.id);
    });
    return !servers.includes(one) || isGone(one) || hasLeft;
  }

  /**
   * Whether faults explain that no member of this side has what a server had: that server is lost to them, and either it
   * had no calm moment to pass it on, or so are all that it has passed it on to.
   */
  mayHaveKeptToItself(by: SimProcess, atUs: number | undefined, side: Side): boolean {
    const { processes, calm } = this.#world;
    const isLost = (one: SimProcess): boolean =>
      this.#isAway(one, side) || one.disk.restores > 0 || this.restoredUs.has(one);
    if (!isLost(by)) return false;
    if (atUs === undefined || !calm.hadTimeToSpread(atUs)) return true;
    const peers = this.confirmed.find((one) => one.by === by && one.atUs === atUs)?.peers ?? [];
    return processes.every((one) => !peers.includes(one.id) || isLost(one) || one.config.policyAccept !== null);
  }
}

/** The servers that say that they are members. */
export function membersAmong(servers: readonly SimProcess[]): SimProcess[] {
  return servers.filter((server) => server.status()?.phase === "member");
}

/** The bolts whose LEAVE is on the disk of this server. */
export function leaversOn({ disk }: SimProcess): BoltId[] {
  return disk.saved().rows.flatMap(({ message }) => (message.body.kind === "leave" ? [message.origin] : []));
}

/** Whether the bolt left, was removed or lost its admission, so that no other informs it of its former envoys. */
export function isGone(server: SimProcess): boolean {
  const phase = server.status()?.phase;
  return phase === "removed" || phase === "left" || phase === "orphaned";
}

/** Whether each of two bolts has all members that the other knows as departed, so that no bolt dials the other side. */
export function areSevered(a: SimProcess, b: SimProcess): boolean {
  const ours = a.bolt()?.roster.view();
  const theirs = b.bolt()?.roster.view();
  if (ours === undefined || theirs === undefined) return false;
  return (
    ours.members.every(({ id }) => hasDeparted(theirs, id)) && theirs.members.every(({ id }) => hasDeparted(ours, id))
  );
}

/** The forms of secret bytes in a text: hex, and base64 of either alphabet at each of its three alignments. */
function secretForms(hex: string): string[] {
  const aligned = [0, 1, 2].map((offset) => {
    const text = fromHex("00".repeat(offset) + hex).toBase64();
    return text.slice(offset === 0 ? 0 : 4, -4);
  });
  return [hex, hex.toUpperCase(), ...aligned, ...aligned.map((text) => text.replaceAll("+", "-").replaceAll("/", "_"))];
}
