/**
 * Keeps `bolt/member.json` in step with the roster of a running server. That file, the member marker, lets a server
 * that has lost its database know which spanner it belonged to (AD-28).
 */
import { saveMemberMarker, type MemberMarker } from "../../adapters/config/member-marker.ts";
import type { Log } from "../../adapters/os/log.ts";
import { Refused } from "../../adapters/os/refused.ts";
import type { Bolt } from "../../core/bolt/bolt.ts";
import { boltIdOf } from "../../core/kernel/id.ts";
import { belongingIn } from "../../core/rooms/spanner/membership/lost-database.ts";
import type { ServerContext } from "./server-context.ts";

const othersMax = 16;

export class MarkerKeeper {
  readonly #ctx: ServerContext;
  readonly #log: Log;
  #written: string;
  #hasWarned = false;

  constructor(ctx: ServerContext, log: Log) {
    this.#ctx = ctx;
    this.#log = log;
    this.#written = JSON.stringify(ctx.marker);
  }

  /** Writes the file when it has to change. A write that fails is tried again at the next call. */
  follow(bolt: Bolt): void {
    const marker = this.#markOf(bolt);
    const text = JSON.stringify(marker);
    if (marker === null || text === this.#written) return;
    try {
      saveMemberMarker(this.#ctx.config.dataDir, marker);
      this.#written = text;
    } catch (caught) {
      if (!(caught instanceof Refused)) throw caught;
      const { value: path, message: why } = caught.refusal;
      if (!this.#hasWarned)
        this.#log.warn("this file cannot be written; without it a lost database looks like a first start", {
          path,
          why,
        });
      this.#hasWarned = true;
    }
  }

  #markOf({ roster, phase }: Bolt): MemberMarker | null {
    const { identity, marker, database } = this.#ctx;
    const key = boltIdOf(identity.key.publicKey);
    const view = roster.view();
    const belonging = belongingIn(roster, key, phase);
    if (belonging === null) return null;
    const living = view.members.filter(({ id }) => id !== key && !view.fenced.has(id));
    // Bolts that were declared dead come last, but are kept: in a pair there is no other bolt to name.
    const dead = view.members.filter(({ id }) => id !== key && view.fenced.has(id));
    const others = [...living, ...dead].slice(0, othersMax).flatMap(({ id }) => {
      const profile = roster.profile(id)?.message;
      return profile === undefined ? [] : [{ key: id, api: profile.addresses.api, pin: profile.tlsPin }];
    });
    const hasLostDatabase = marker !== null && (marker.hasLostDatabase || database.saved.rows.length === 0);
    return { key, ...belonging, others, hasLostDatabase };
  }
}
