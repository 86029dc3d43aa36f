/**
 * The wall time by which a bolt judges expiry. It follows the system clock but never falls below a stored floor, so
 * setting the clock back revives nothing that has expired (BO-3, T28). The floor rises with monotonic time while the
 * server runs. A forward jump of the clock raises the floor only once it has lasted, so that a short fault of the time
 * source makes nothing expire for good (BO-14):
 *
 *   the clock is up to an hour ahead of the floor   the floor follows at once
 *   the clock is further ahead                      the floor follows after six hours of running
 *
 * After the six hours the floor rises by the smallest lead seen in that time. The hours are added up on disk, so
 * restarts make no difference.
 */
import { micros, toMs, type Micros } from "../kernel/time.ts";
import { settingNames } from "../kernel/stored-settings.ts";
import type { Write } from "../protocol/durable.ts";

/** How far the floor may advance before it is written again, ms. */
export const wallFloorStepMs = 60_000;
/**
 * A jump of up to this many ms raises the floor at once. It can only expire what would expire within the hour anyway,
 * and an invite that was refused as expired stays expired when the clock is set back (T6).
 */
const clockSlackMs = 3_600_000;
/**
 * How long the clock must be ahead before the floor follows, ms. A wrong time source is usually noticed and dropped
 * within an hour or two, and a server that was off for a week still catches up on the day it is back.
 */
export const aheadForMs: number = 6 * 3_600_000;

/** The smallest lead of the clock over the floor (`leastMs`), and how long the clock has been ahead (`stoodMs`). */
interface Lead {
  readonly leastMs: number;
  readonly stoodMs: number;
}

const noLead: Lead = { leastMs: 0, stoodMs: 0 };

/** The state at the last reading of the clock. Between readings, all times advance with monotonic time. */
export interface ClockImage {
  /** What the system clock showed. */
  readonly readMs: number;
  readonly floorMs: number;
  readonly lead: Lead;
  /** The lead as it was last written to disk. */
  readonly leadWritten: string;
}

export interface WallImage {
  readonly wallAtMs: number;
  readonly wallAtUs: Micros;
  readonly floorWrittenMs: number;
  /** Absent in recordings of builds that counted each jump at once; a machine restored from one goes on doing so. */
  readonly clock?: ClockImage;
}

/** The floor on disk; 0 without one. */
export function wallFloorOf(settings: ReadonlyMap<string, string>): number {
  const floorMs = Number(settings.get(settingNames.wallFloor) ?? "0");
  return Number.isSafeInteger(floorMs) ? floorMs : 0;
}

/** The state at a start. At the very first start no floor is stored, so the clock's reading becomes the floor. */
export function wallAtStart(settings: ReadonlyMap<string, string>, readMs: number, now: Micros): WallImage {
  const savedMs = wallFloorOf(settings);
  const floorMs = savedMs === 0 ? readMs : savedMs;
  const leadWritten = settings.get(settingNames.wallLead) ?? "";
  const clock: ClockImage = { readMs, floorMs, lead: parseLead(leadWritten), leadWritten };
  const wall = new WallClock({ wallAtMs: floorMs, wallAtUs: now, floorWrittenMs: savedMs, clock });
  wall.read(readMs, now);
  return wall.image();
}

export class WallClock {
  #wallAtMs: number;
  #wallAtUs: Micros;
  #floorWrittenMs: number;
  #clock: ClockImage | null;

  constructor({ wallAtMs, wallAtUs, floorWrittenMs, clock }: WallImage) {
    this.#wallAtMs = wallAtMs;
    this.#wallAtUs = wallAtUs;
    this.#floorWrittenMs = floorWrittenMs;
    this.#clock = clock ?? null;
  }

  /** The bolt's wall time, which is never below the floor. */
  at(now: Micros): number {
    return this.#wallAtMs + this.#sinceMs(now);
  }

  /** What the system clock shows, whatever the floor is. This is the time that is sent to other bolts. */
  readingAt(now: Micros): number {
    return this.#clock === null ? this.at(now) : this.#clock.readMs + this.#sinceMs(now);
  }

  /**
   * Takes a reading of the system clock. The wall time follows a reading that is ahead. It ignores one that is up to an
   * hour behind, and falls back to one that is further behind, but not below the floor.
   */
  read(readMs: number, now: Micros): void {
    const wallMs = this.at(now);
    if (this.#clock !== null) {
      const floorMs = this.#clock.floorMs + this.#sinceMs(now);
      // A small correction does not turn the time back, so that successive events keep their order.
      this.#wallAtMs = Math.max(readMs, readMs < wallMs - clockSlackMs ? floorMs : wallMs);
      const lead = leadAfter(this.#clock.lead, this.#wallAtMs - floorMs, this.#sinceMs(now));
      this.#clock = { readMs, leadWritten: this.#clock.leadWritten, ...raised(floorMs, this.#wallAtMs, lead) };
    } else this.#wallAtMs = Math.max(readMs, wallMs);
    this.#wallAtUs = now;
  }

  /** An operator confirms the clock, whatever time was seen before. */
  trust(readMs: number, now: Micros): void {
    const leadWritten = this.#clock?.leadWritten ?? "";
    this.#clock = { readMs, floorMs: readMs, lead: noLead, leadWritten };
    this.#wallAtMs = readMs;
    this.#wallAtUs = now;
    this.#floorWrittenMs = 0;
  }

  /** Returns the writes that are due, and treats them as done. */
  takeWrites(now: Micros): readonly Write[] {
    const floorMs = this.#clock === null ? this.at(now) : this.#clock.floorMs + this.#sinceMs(now);
    if (floorMs - this.#floorWrittenMs < wallFloorStepMs) return [];
    this.#floorWrittenMs = floorMs;
    const floor = { type: "setting", name: settingNames.wallFloor, value: String(floorMs) } as const;
    const lead = this.#clock === null ? "" : leadText(this.#clock.lead);
    if (this.#clock === null || lead === this.#clock.leadWritten) return [floor];
    this.#clock = { ...this.#clock, leadWritten: lead };
    return [floor, { type: "setting", name: settingNames.wallLead, value: lead }];
  }

  image(): WallImage {
    const image = { wallAtMs: this.#wallAtMs, wallAtUs: this.#wallAtUs, floorWrittenMs: this.#floorWrittenMs };
    return this.#clock === null ? image : { ...image, clock: this.#clock };
  }

  #sinceMs(now: Micros): number {
    return Math.floor(toMs(micros(now - this.#wallAtUs)));
  }
}

/** The lead after a reading that is `aheadMs` ahead of the floor and comes `passedMs` after the previous reading. */
function leadAfter({ leastMs, stoodMs }: Lead, aheadMs: number, passedMs: number): Lead {
  if (aheadMs <= clockSlackMs) return noLead;
  if (leastMs === 0) return { leastMs: aheadMs, stoodMs: 0 };
  return { leastMs: Math.min(leastMs, aheadMs), stoodMs: stoodMs + passedMs };
}

/** The floor after a reading, and the lead that is left. */
function raised(floorMs: number, wallMs: number, lead: Lead): Pick<ClockImage, "floorMs" | "lead"> {
  if (lead.leastMs === 0) return { floorMs: wallMs, lead };
  if (lead.stoodMs < aheadForMs) return { floorMs, lead };
  const leftMs = wallMs - floorMs - lead.leastMs;
  if (leftMs <= clockSlackMs) return { floorMs: wallMs, lead: noLead };
  return { floorMs: floorMs + lead.leastMs, lead: { leastMs: leftMs, stoodMs: 0 } };
}

function leadText({ leastMs, stoodMs }: Lead): string {
  return leastMs === 0 ? "" : `${leastMs} ${stoodMs}`;
}

function parseLead(text: string): Lead {
  const [leastMs = 0, stoodMs = 0] = text.split(" ").map(Number);
  return Number.isSafeInteger(leastMs) && leastMs > 0 && Number.isSafeInteger(stoodMs) ? { leastMs, stoodMs } : noLead;
}
