/**
 * The wall time that counts for a bolt. It follows the clock, but does not fall below the floor, so a clock that is set
 * back revives nothing (BO-3, T28). The floor rises by itself while the server runs; a jump of the clock raises it only
 * after the clock has been ahead for six hours, so a short fault of the time source ends nothing for good (BO-14).
 *
 *   clock an hour ahead at most --> floor     more --six hours of running, restarts between or not--> floor
 *
 * After six hours the floor rises by the smallest lead of that time. The hours are summed up on disk, so frequent
 * restarts change nothing.
 */
import { micros, toMs, type Micros } from "../kernel/time.ts";
import type { Write } from "../protocol/durable.ts";

/** How far the floor may run before it is written again, ms. */
export const wallFloorStepMs = 60_000;
/**
 * A jump by less counts at once, ms: it can end only what ends within the hour anyway, and an invite that was refused
 * as expired stays so when the clock is set back (T6).
 */
const clockSlackMs = 3_600_000;
/**
 * How long the clock must be ahead before its lead counts, ms. A wrong time source is noticed and left within an hour
 * or two; a server that was off for a week has its full floor again on the day it is back.
 */
export const aheadForMs: number = 6 * 3_600_000;

const floorSetting = "wall-floor";
const leadSetting = "wall-lead";

/** How far the clock is ahead of the floor at least, and for how long so far. */
interface Lead {
  readonly leastMs: number;
  readonly stoodMs: number;
}

const noLead: Lead = { leastMs: 0, stoodMs: 0 };

/** The clock as of its last reading; everything goes on with monotonic time. */
export interface ClockImage {
  /** The reading itself. */
  readonly readMs: number;
  readonly floorMs: number;
  readonly lead: Lead;
  /** As it is on disk. */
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
  const floorMs = Number(settings.get(floorSetting) ?? "0");
  return Number.isSafeInteger(floorMs) ? floorMs : 0;
}

/** The wall clock at a start. At the first one there is nothing but the clock. */
export function wallAtStart(settings: ReadonlyMap<string, string>, readMs: number, now: Micros): WallImage {
  const savedMs = wallFloorOf(settings);
  const floorMs = savedMs === 0 ? readMs : savedMs;
  const leadWritten = settings.get(leadSetting) ?? "";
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

  /** The time that counts. */
  at(now: Micros): number {
    return this.#wallAtMs + this.#sinceMs(now);
  }

  /** The reading of the clock itself, whatever the floor is: the time to tell other bolts. */
  readingAt(now: Micros): number {
    return this.#clock === null ? this.at(now) : this.#clock.readMs + this.#sinceMs(now);
  }

  read(readMs: number, now: Micros): void {
    const wallMs = this.at(now);
    if (this.#clock !== null) {
      const floorMs = this.#clock.floorMs + this.#sinceMs(now);
      // A small correction turns no time back, so that successive events keep their order.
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

  /** The writes that are due; from then on they count as done. */
  takeWrites(now: Micros): readonly Write[] {
    const floorMs = this.#clock === null ? this.at(now) : this.#clock.floorMs + this.#sinceMs(now);
    if (floorMs - this.#floorWrittenMs < wallFloorStepMs) return [];
    this.#floorWrittenMs = floorMs;
    const floor = { type: "setting", name: floorSetting, value: String(floorMs) } as const;
    const lead = this.#clock === null ? "" : leadText(this.#clock.lead);
    if (this.#clock === null || lead === this.#clock.leadWritten) return [floor];
    this.#clock = { ...this.#clock, leadWritten: lead };
    return [floor, { type: "setting", name: leadSetting, value: lead }];
  }

  image(): WallImage {
    const image = { wallAtMs: this.#wallAtMs, wallAtUs: this.#wallAtUs, floorWrittenMs: this.#floorWrittenMs };
    return this.#clock === null ? image : { ...image, clock: this.#clock };
  }

  #sinceMs(now: Micros): number {
    return Math.floor(toMs(micros(now - this.#wallAtUs)));
  }
}

/** The lead after a reading that shows `aheadMs`, `passedMs` after the one before. */
function leadAfter({ leastMs, stoodMs }: Lead, aheadMs: number, passedMs: number): Lead {
  if (aheadMs <= clockSlackMs) return noLead;
  if (leastMs === 0) return { leastMs: aheadMs, stoodMs: 0 };
  return { leastMs: Math.min(leastMs, aheadMs), stoodMs: stoodMs + passedMs };
}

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
