/** Parsers for the values of options that several commands take. They throw `Refused` (BAD_USAGE). */
import { parseMoment, zoneDoubt } from "../../adapters/input/moment.ts";
import { parseDuration } from "../../adapters/yaml/units.ts";
import { toMs } from "../../core/kernel/time.ts";
import { drainLimits } from "../../core/protocol/moves.ts";
import type { CliHost } from "./host.ts";
import { badUsage } from "./session.ts";

/** The time in milliseconds for a date, or for a duration that counts back from now; null without the option. */
export function momentOf(
  text: string | undefined,
  { nowMs, localOffsetMs }: Pick<CliHost, "nowMs" | "localOffsetMs">,
): number | null {
  if (text === undefined) return null;
  const doubt = zoneDoubt(text, localOffsetMs);
  if (doubt !== null) throw badUsage(doubt.message, text, doubt.next);
  const ago = parseDuration(text);
  const ms = ago === undefined ? parseMoment(text) : nowMs() - toMs(ago);
  if (ms !== undefined) return Math.max(0, Math.floor(ms));
  throw badUsage(
    "Expected a date (YEAR-MONTH-DAY, with or without a time) or a duration with a unit.",
    text,
    "--since 2026-03-01T12:00:00Z, or --since 1h",
  );
}

/** The number of hand-overs to start each second: `20/s` or `20`. */
export function rateOf(text: string): number {
  const digits = /^(\d{1,6})(?:\/s)?$/u.exec(text)?.[1];
  const rate = Number(digits ?? "0");
  if (rate >= 1 && rate <= drainLimits.perS) return rate;
  throw badUsage(`The rate must be a whole number per second, up to ${drainLimits.perS}.`, text, "--rate 20/s");
}
