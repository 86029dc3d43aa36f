/**
 * Checks machines that share a key (P10). Once its port has seen two, their bolt marks the envoy, and so does every
 * bolt that it reaches. The mark goes three check-in intervals after the two were last seen.
 */
import type { EnvoyId } from "../../../src/core/kernel/id.ts";
import type { SimProcess } from "../../world/process.ts";
import { expectCheck, type Look } from "./look.ts";
import type { Departures } from "../../world/departures.ts";

/** A status names no more than so many. */
const namedMax = 20;

interface Sighting {
  readonly by: SimProcess;
  readonly departures: Departures | undefined;
  readonly epoch: number;
  readonly atUs: number;
  readonly intervalUs: number;
}

export class TwinsShown {
  readonly #seen = new Map<EnvoyId, Sighting>();
  /** When a stream of each server last began or ended. A bolt tells only those that it has a stream to. */
  readonly #relinkedUs = new Map<SimProcess, number>();

  onLink(server: SimProcess, atUs: number): void {
    this.#relinkedUs.set(server, atUs);
  }

  onSeen(by: SimProcess, envoy: EnvoyId, atUs: number, departures?: Departures): void {
    this.#seen.set(envoy, { by, departures, epoch: by.epoch(), atUs, intervalUs: by.config.checkinUs });
  }

  judge(look: Look): void {
    const { server, environment } = look;
    const { duplicates = [] } = look.status;
    for (const { envoy, hostname } of duplicates) {
      const seen = this.#seen.get(envoy);
      // The news may have waited for a link or for a paused bolt.
      const lateUs =
        Math.min(environment.nowUs - (seen?.atUs ?? 0), environment.calm.clearForUs("running")) - environment.delayUs;
      const isRecent = seen !== undefined && lateUs < 3.5 * seen.intervalUs + 5_000_000;
      look.expect(isRecent, () => `marks ${hostname} as a duplicate, and no two such machines were seen of late`);
      expectCheck(look, `envoy ${hostname}`, "two machines use one key");
    }
    if (!look.judges("P10 all duplicates fit a status", duplicates.length < namedMax)) return;
    for (const [envoy, { by, departures, epoch, atUs, intervalUs }] of this.#seen) {
      const agoUs = environment.nowUs - atUs;
      if (agoUs > 2 * intervalUs || agoUs < 1_000_000 + environment.delayUs || epoch !== by.epoch()) continue;
      if (!look.judges("P10 a twin has stayed", departures?.hasAnySince(atUs - intervalUs, by.id) !== true)) continue;
      const isLinked =
        environment.calm.clearForUs("links") > agoUs + intervalUs + 30_000_000 &&
        (this.#relinkedUs.get(server) ?? 0) < atUs - intervalUs - environment.delayUs &&
        environment.fellowOf(server, by.id) !== null;
      const isShown = duplicates.some((one) => one.envoy === envoy);
      if (by === server || isLinked)
        look.expect(isShown, () => `does not mark an envoy whose twin ${by.name} has seen`);
    }
  }
}
