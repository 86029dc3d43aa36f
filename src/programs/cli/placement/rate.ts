/** Parses the number of hand-overs to start each second: `20/s` or `20`. */
import { drainLimits } from "../../../core/protocol/moves.ts";
import { badUsage } from "../session.ts";

export function rateOf(text: string): number {
  const digits = /^(\d{1,6})(?:\/s)?$/u.exec(text)?.[1];
  const rate = Number(digits ?? "0");
  if (rate >= 1 && rate <= drainLimits.perS) return rate;
  throw badUsage(`A rate is a whole number a second, up to ${drainLimits.perS}.`, text, "--rate 20/s");
}
