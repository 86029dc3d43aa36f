/** Parses the values of options that several commands share. */
import { InvalidArgumentError } from "commander";
import { parseDuration } from "../../src/adapters/yaml/units.ts";
import { sidesOf } from "../scenario/overrides.ts";

/** The first and the last seed. */
export type Interval = readonly [number, number];
export type OutputFormat = "text" | "json" | "jsonl";

const jobsMax = 256;

export function whole(text: string): number {
  const value = Number(text);
  if (!/^\d{1,16}$/u.test(text) || !Number.isSafeInteger(value)) {
    throw new InvalidArgumentError("A seed is a whole number, 0 or more.");
  }
  return value;
}

export function workers(text: string): number {
  const value = Number(text);
  if (/^\d{1,3}$/u.test(text) && value >= 1 && value <= jobsMax) return value;
  throw new InvalidArgumentError(`Jobs are a whole number from 1 to ${jobsMax}.`);
}

export function interval(text: string): Interval {
  const [, first, last] = /^(\d+)\.\.(\d+)$/u.exec(text) ?? [];
  if (first === undefined || last === undefined)
    throw new InvalidArgumentError("Seeds are A..B, such as 1..3; one alone is 3..3.");
  const from = whole(first);
  const to = whole(last);
  if (to < from) throw new InvalidArgumentError("The smaller seed comes first, as in 1..100.");
  if (to - from >= 10_000_000) throw new InvalidArgumentError("At most 10,000,000 seeds are played by one command.");
  return [from, to];
}

export function minutes(text: string): number {
  if (/^\d{1,6}(?:\.\d+)?$/u.test(text) && Number(text) > 0) return Number(text);
  throw new InvalidArgumentError("Minutes are a number above 0, such as 30 or 0.5.");
}

/** Collects overrides of the form `NAME=VALUE`. */
export function overrides(text: string, before: readonly string[] = []): readonly string[] {
  const sides = sidesOf(text);
  if (sides !== null) return [...before, sides.join("=")];
  throw new InvalidArgumentError("It takes a name, = and a value, such as tier1=5s or loss=20%.");
}

export function format(text: string): OutputFormat {
  const word = text.toLowerCase();
  if (word === "text" || word === "json" || word === "jsonl") return word;
  throw new InvalidArgumentError("Formats are text, json and jsonl.");
}

/** Parses a duration into µs. */
export function moment(text: string): number {
  const span = parseDuration(text);
  if (span === undefined) throw new InvalidArgumentError("A time is a number with a unit, such as 90s or 5m.");
  return span;
}

/** Parses the number of orders in an explored history. Seven would take years. */
export function depth(text: string): number {
  if (/^[1-6]$/u.test(text)) return Number(text);
  throw new InvalidArgumentError("A depth is a whole number from 1 to 6.");
}
