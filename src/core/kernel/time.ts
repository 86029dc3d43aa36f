/**
 * Time in the core. The core reads no clock: the host passes in monotonic time, in whole microseconds since a start of
 * its own choice. Wall time is in milliseconds since 1970, and is only shown or compared with expiries. Its text is
 * computed by integer arithmetic, because the core may not use `Date`.
 */

declare const microsBrand: unique symbol;

/** Monotonic time or a span of it, in whole microseconds. */
export type Micros = number & { readonly [microsBrand]: true };

/** One millisecond and one second in microseconds. */
export const millisecondUs = 1_000;
export const secondUs = 1_000_000;

/** A whole number of microseconds as `Micros`. */
export function micros(value: number): Micros {
  return Math.round(value) as Micros;
}

/** Milliseconds as `Micros`. */
export function ofMs(value: number): Micros {
  return Math.round(value * millisecondUs) as Micros;
}

/** `Micros` as milliseconds, with a fraction. */
export function toMs(value: Micros): number {
  return value / millisecondUs;
}

/** The moment `span` later. */
export function after(moment: Micros, span: Micros): Micros {
  return (moment + span) as Micros;
}

/** The span from `earlier` to `later`; negative when they are the other way round. */
export function between(earlier: Micros, later: Micros): Micros {
  return (later - earlier) as Micros;
}

/** The earlier of two moments, where undefined is never. */
export function earliest(a: Micros | undefined, b: Micros | undefined): Micros | undefined {
  if (a === undefined) return b;
  if (b === undefined) return a;
  return a < b ? a : b;
}

/**
 * The moment at which a machine wants its next `due` input; `why` is for traces and people. Deadlines are read after
 * each input, never set or canceled.
 */
export interface Deadline {
  readonly at: Micros;
  readonly why: string;
}

/** The earlier deadline, the first in a tie; undefined is never. */
export function sooner(a: Deadline | undefined, b: Deadline | undefined): Deadline | undefined {
  if (a === undefined) return b;
  if (b === undefined) return a;
  return b.at < a.at ? b : a;
}

/** Whether the deadline has been reached. */
export function isDue(deadline: Deadline | undefined, now: Micros): boolean {
  return deadline !== undefined && deadline.at <= now;
}

/**
 * Finds the earliest of several moments. Deadlines are read after every input, so `take` saves an allocation by
 * returning the same object as long as the result is the same.
 */
export class NextDeadline {
  #last: Deadline | undefined;
  #at = Infinity;
  #why = "";

  consider(at: Micros | null | undefined, why: string): this {
    if (at === null || at === undefined || at >= this.#at) return this;
    this.#at = at;
    this.#why = why;
    return this;
  }

  /** The earliest moment considered since the last call; the first in a tie. */
  take(): Deadline | undefined {
    const at = this.#at as Micros;
    const why = this.#why;
    this.#at = Infinity;
    if (at === Infinity) this.#last = undefined;
    else if (this.#last?.at !== at || this.#last.why !== why) this.#last = { at, why };
    return this.#last;
  }
}

export const dayMs = 86_400_000;

/** `ms` since 1970 as UTC text (RFC 3339) like `2026-03-01T12:00:05Z`; the fraction of a second is dropped. */
export function wallText(ms: number): string {
  const days = Math.floor(ms / dayMs);
  const seconds = Math.floor((ms - days * dayMs) / 1000);
  const clock = [Math.floor(seconds / 3600), Math.floor(seconds / 60) % 60, seconds % 60];
  return `${dayText(days)}T${clock.map((part) => padded(part, 2)).join(":")}Z`;
}

/**
 * The Gregorian date of a day number. Years begin in March here, so that a leap day ends one; eras of 400 years have
 * 146,097 days each.
 */
function dayText(daysSince1970: number): string {
  const days = daysSince1970 + 719_468;
  const era = Math.floor(days / 146_097);
  const ofEra = days - era * 146_097;
  const yearOfEra = Math.floor(
    (ofEra - Math.floor(ofEra / 1_460) + Math.floor(ofEra / 36_524) - Math.floor(ofEra / 146_096)) / 365,
  );
  const ofYear = ofEra - (365 * yearOfEra + Math.floor(yearOfEra / 4) - Math.floor(yearOfEra / 100));
  const monthFromMarch = Math.floor((5 * ofYear + 2) / 153);
  const day = ofYear - Math.floor((153 * monthFromMarch + 2) / 5) + 1;
  const month = monthFromMarch < 10 ? monthFromMarch + 3 : monthFromMarch - 9;
  const year = yearOfEra + era * 400 + (month <= 2 ? 1 : 0);
  return `${padded(year, 4)}-${padded(month, 2)}-${padded(day, 2)}`;
}

const momentForm = /^(\d{4})-(\d\d)-(\d\d)(?:T(\d\d):(\d\d):(\d\d)Z)?$/;

/**
 * Milliseconds since 1970 of `2026-03-01T12:00:05Z`, or of `2026-03-01`, which is its midnight; undefined for anything
 * else, for dates that do not exist, and for years before 1970. The inverse of `wallText`.
 */
export function parseWallText(text: string): number | undefined {
  const parts = momentForm
    .exec(text)
    ?.slice(1)
    .map((part: string | undefined) => Number(part ?? 0));
  if (parts === undefined) return undefined;
  const [year = 0, month = 0, day = 0, hours = 0, minutes = 0, seconds = 0] = parts;
  if (year < 1970 || month < 1 || month > 12 || hours > 23 || minutes > 59 || seconds > 59) return undefined;
  const days = dayNumber(year, month, day);
  if (dayText(days) !== text.slice(0, 10)) return undefined;
  return days * dayMs + ((hours * 60 + minutes) * 60 + seconds) * 1_000;
}

/** The inverse of `dayText`; a day past the end of its month runs on into the next. */
function dayNumber(year: number, month: number, day: number): number {
  const fromMarch = month > 2 ? month - 3 : month + 9;
  const marchYear = month > 2 ? year : year - 1;
  const era = Math.floor(marchYear / 400);
  const yearOfEra = marchYear - era * 400;
  const ofYear = Math.floor((153 * fromMarch + 2) / 5) + day - 1;
  const ofEra = yearOfEra * 365 + Math.floor(yearOfEra / 4) - Math.floor(yearOfEra / 100) + ofYear;
  return era * 146_097 + ofEra - 719_468;
}

function padded(value: number, width: number): string {
  return String(value).padStart(width, "0");
}
