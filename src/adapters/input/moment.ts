/** Parses dates and times that people type. Neither the order of day and month nor a local zone is guessed. */
import { parseWallText, wallText } from "../../core/kernel/time.ts";

const form = /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d)(?:(:\d\d)(?:[.,](\d{1,9}))?)? ?(Z|UTC|GMT|[+-][\d:]+)?)?$/iu;

/** Milliseconds since 1970 of a date or moment in RFC 3339; seconds may be missing, and without a zone it is UTC. */
export function parseMoment(text: string): number | undefined {
  const [, day = "", clock = "00:00", seconds = ":00", fraction = "", zone = "Z"] = form.exec(text.trim()) ?? [];
  const ms = parseWallText(`${day}T${clock}${seconds}Z`);
  const aheadMs = offsetMs(zone);
  if (ms === undefined || aheadMs === undefined) return undefined;
  return ms + Number(fraction.padEnd(3, "0").slice(0, 3)) - aheadMs;
}

/**
 * For a time of day without a zone, where the local zone is not UTC: that it may mean two moments, and how to write each.
 * Null for any other text.
 */
export function zoneDoubt(text: string, offsetAt: (ms: number) => number): { message: string; next: string } | null {
  const [, , clock, , , zone] = form.exec(text.trim()) ?? [];
  const ms = parseMoment(text);
  if (ms === undefined || clock === undefined || zone !== undefined) return null;
  const aheadMs = offsetAt(ms - offsetAt(ms));
  if (aheadMs === 0) return null;
  const typed = text.trim().replace(" ", "T");
  const offset = `${aheadMs < 0 ? "-" : "+"}${wallText(Math.abs(aheadMs)).slice(11, 16)}`;
  return {
    message: "The time has no zone, and the local zone is not UTC.",
    next: `write ${typed}${offset} for local time, or ${typed}Z for UTC`,
  };
}

function offsetMs(zone: string): number | undefined {
  if (!/^[+-]/u.test(zone)) return 0;
  const [, hours, minutes = "0"] = /^.([01]\d|2[0-3])(?::?([0-5]\d))?$/u.exec(zone) ?? [];
  if (hours === undefined) return undefined;
  return (zone.startsWith("-") ? -1 : 1) * (Number(hours) * 60 + Number(minutes)) * 60_000;
}
