/**
 * Follows when servers get other addresses, and when the other bolts learn of that. This tells a machine that could not
 * know from one that was not told, which is the premise of the limitation `all-addresses-changed`.
 */
import type { SimEnvoy } from "../world/envoy.ts";
import type { SimProcess } from "../world/process.ts";
import type { SimWorld } from "../world/world.ts";
import type { Disturbance } from "../world/calm.ts";

/** The time in which a bolt signs a new fallback list, and that in which an agent gets and stores one. */
const signingUs = 2_000_000;
const storingUs = 15_000_000;

interface Moves {
  host: string;
  /** When it got the address that it has. */
  sinceUs: number;
  /** When it gave up each of its earlier addresses. */
  readonly leftUs: Map<string, number>;
  addresses: readonly string[];
  /** Since when each bolt has known its present address. */
  readonly knownUs: Map<SimProcess, number>;
}

export class Addresses {
  readonly #moves = new Map<SimProcess, Moves>();

  /** Call it about once a second. */
  look({ processes, loop }: SimWorld): void {
    for (const server of processes) {
      const { host, config } = server;
      const present = { host, sinceUs: loop.nowUs, addresses: config.addresses.grpc };
      const moves = this.#moves.get(server);
      if (moves === undefined) this.#moves.set(server, { ...present, leftUs: new Map(), knownUs: new Map() });
      else if (moves.host !== host) {
        for (const address of moves.addresses) moves.leftUs.set(address, loop.nowUs);
        Object.assign(moves, present).knownUs.clear();
      } else if (moves.leftUs.size > 0) {
        for (const other of processes) {
          const known = other.bolt()?.roster.profile(server.id)?.message.addresses.grpc ?? [];
          if (!known.some((address) => moves.addresses.includes(address))) moves.knownUs.delete(other);
          else if (!moves.knownUs.has(other)) moves.knownUs.set(other, loop.nowUs);
        }
      }
    }
  }

  /** Whether each of these servers has left the address that the agent knows, and nobody could tell it a new one. */
  haveAllChanged(envoy: SimEnvoy, healthy: readonly SimProcess[], world: SimWorld): boolean {
    const { saved } = envoy;
    if (saved === null || saved.fallback === null) return false;
    const { endpoints } = saved.fallback.message;
    const known = [saved.assignment.message, ...endpoints].flatMap(({ addresses }) => addresses);
    const members = healthy.filter((one) => one.isServing() && !this.#isOutOfTouch(one, healthy));
    const hasMoved = ({ id, config }: SimProcess): boolean =>
      endpoints.some(({ bolt, addresses }) => bolt === id && addresses.length > 0) &&
      !config.addresses.grpc.some((at) => known.includes(at));
    if (members.length === 0 || !members.every(hasMoved)) return false;
    const moves = members.flatMap((one) => this.#moves.get(one) ?? []);
    return !wasAnswered(envoy, moves, world) && !hadTimeToAsk(known, moves, world);
  }

  /** Whether a server was removed without learning of that, and knows the new address of no other. */
  #isOutOfTouch(server: SimProcess, healthy: readonly SimProcess[]): boolean {
    const isRemoved = healthy.some(
      (one) => one.bolt()?.roster.view().byId.get(server.id)?.standing.status === "removed",
    );
    return isRemoved && ![...this.#moves.values()].some(({ knownUs }) => knownUs.has(server));
  }
}

/** Whether the bolt that served it last knew a new address then, and no fault can have lost the answer. */
function wasAnswered({ servedMs, servedPlacement }: SimEnvoy, moves: readonly Moves[], world: SimWorld): boolean {
  const by = servedPlacement === null ? undefined : world.byId(servedPlacement.owner);
  if (by === undefined || servedMs === null) return false;
  const servedUs = 1_000 * servedMs;
  const span = { fromUs: servedUs - signingUs, toUs: servedUs + storingUs };
  // Once the answer has left, a restart of a server takes nothing away.
  const mayLoseIt = ({ cause, fromUs }: Disturbance): boolean =>
    fromUs <= servedUs || !/^(?:move|restart)$/u.test(cause);
  const knewOne = moves.some(({ knownUs }) => (knownUs.get(by) ?? Infinity) < span.fromUs);
  return knewOne && world.calm.isClear(span, "running", mayLoseIt);
}

/** Whether one bolt kept an address that the agent knows for a long, calm time after another had got its new one. */
function hadTimeToAsk(known: readonly string[], moves: readonly Moves[], { calm }: SimWorld): boolean {
  const fromUs = Math.min(...moves.map(({ sinceUs }) => sinceUs)) + 1;
  const lastUs = Math.max(...moves.flatMap(({ leftUs }) => known.flatMap((address) => leftUs.get(address) ?? [])));
  const toUs = fromUs + calm.settlingUs("fleet");
  return toUs < lastUs && calm.isClear({ fromUs, toUs }, "fleet");
}
