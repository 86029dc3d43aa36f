/**
 * Marks envoys whose key is used by two machines, as after a disk was cloned. The owner's transport notices that the
 * two keep taking the connection from each other, and the owner notifies the linked bolts again and again while that
 * lasts. So nothing is stored, and a mark expires by itself.
 */
import { compareKeys } from "../../../../fleet-model/fleet-row.ts";
import type { EnvoyId } from "../../../../kernel/id.ts";
import { after, earliest, ofMs, toMs, type Micros } from "../../../../kernel/time.ts";
import { duplicateLimits, type DuplicateEnvoy, type DuplicateNotice } from "../../../../protocol/duplicates.ts";
import type { World } from "../../../context.ts";
import type { EnvoysContext, EnvoysRoom } from "../state.ts";

/** A mark lasts so many check-in intervals. Each of the two machines takes over the connection once in an interval. */
const lastsIntervals = 3;
const timeout = ofMs(5_000);

export class Duplicates {
  readonly #room: EnvoysRoom;

  constructor(room: EnvoysRoom) {
    this.#room = room;
  }

  /** Takes a duplicate that the transport saw. Peers are notified at most twice in an interval, whatever agents do. */
  onSeen(envoy: EnvoyId, addresses: readonly string[], ctx: EnvoysContext): void {
    const { now, config, roster, links } = ctx.world;
    const hostname = this.#room.served.get(envoy)?.hostname;
    const before = this.#room.duplicates.get(envoy);
    if (hostname === undefined || (before !== undefined && now - before.since < config.checkinUs / 2)) return;
    const notice = { envoy, hostname, addresses, lastsMs: Math.round(lastsIntervals * toMs(config.checkinUs)) };
    if (!keepDuplicate(this.#room, notice, ctx.world)) return;
    for (const { id } of roster.view().members) {
      if (links.has(id)) ctx.call({ bolt: id }, { type: "duplicate", ...notice }, timeout, null);
    }
  }

  /** When the next mark expires. */
  dueAt(): Micros | undefined {
    const { duplicates } = this.#room;
    if (duplicates.size === 0) return undefined;
    let at: Micros | undefined;
    for (const { until } of duplicates.values()) at = earliest(at, until);
    return at;
  }

  dropExpired(now: Micros): void {
    const { duplicates } = this.#room;
    for (const [envoy, { until }] of duplicates) if (until <= now) duplicates.delete(envoy);
  }

  /** The marks that have not expired, sorted by hostname. */
  current({ now }: World): readonly DuplicateEnvoy[] {
    const known = [...this.#room.duplicates.values()];
    return known.flatMap(({ duplicate, until }) => (until > now ? [duplicate] : [])).sort(compareKeys);
  }
}

/** Sets or renews a mark; returns false when there is no room for it. */
export function keepDuplicate(
  { duplicates }: EnvoysRoom,
  { envoy, hostname, addresses, lastsMs }: DuplicateNotice,
  { now, wallMs }: World,
): boolean {
  if (duplicates.size >= duplicateLimits.kept && !duplicates.has(envoy)) return false;
  const duplicate = { envoy, hostname, addresses, seenMs: wallMs };
  duplicates.set(envoy, { duplicate, since: now, until: after(now, ofMs(lastsMs)) });
  return true;
}
