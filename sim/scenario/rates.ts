/** How often something happens in a fleet: `6/h` is six times an hour, and `1%/d` to one machine in a hundred a day. */
import { z } from "zod";
import { durationText, parseDuration } from "../../src/adapters/yaml/units.ts";
import type { Micros } from "../../src/core/kernel/time.ts";

export interface Rate {
  readonly amount: number;
  /** Whether the amount is a percentage of the machines. */
  readonly isShare: boolean;
  readonly perUs: Micros;
}

const rateForm = /^(\d{1,9}(?:\.\d{1,9})?)(%?)\/(\w+)$/u;

function rateField(takesShares: boolean, message: string): z.ZodType<Rate, string> {
  return z.string({ error: message }).transform((text, context) => {
    const [, digits = "0", percent = "", per = ""] = rateForm.exec(text) ?? [];
    const perUs = parseDuration(/^\d/u.test(per) ? per : `1${per}`);
    const isShare = percent !== "";
    if (Number(digits) > 0 && perUs !== undefined && perUs > 0 && (takesShares || !isShare))
      return { amount: Number(digits), isShare, perUs };
    context.addIssue({ code: "custom", message });
    return z.NEVER;
  });
}

export const rate = rateField(true, "A rate is a number or a share above 0 per time, such as 6/h, 1%/d or 100%/14d.");
export const countRate = rateField(false, "This rate is a number above 0 per time, such as 6/h or 1/10m.");

export function rateText({ amount, isShare, perUs }: Rate): string {
  return `${amount}${isShare ? "%" : ""}/${durationText(perUs)}`;
}

/** The mean time between two events among so many machines; Infinity for a share of none. */
export function meanGapUs({ amount, isShare, perUs }: Rate, machines: number): number {
  return perUs / (isShare ? (amount * machines) / 100 : amount);
}

interface AtRate {
  readonly at: number;
  readonly until: number;
  readonly rate: Rate;
}

export function expectedEvents(fault: AtRate, machines: number): number {
  return Math.max(0, Math.ceil((fault.until - fault.at) / meanGapUs(fault.rate, machines)));
}

/** No more events are played than this, which chance hardly ever reaches. So names and memory are known beforehand. */
export function mostEvents(fault: AtRate, machines = 0): number {
  const expected = expectedEvents(fault, machines);
  return expected + Math.ceil(6 * Math.sqrt(expected)) + 3;
}
