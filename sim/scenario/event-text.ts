/** A step or fault of a scenario as text, close to its form in the file. */
import type { Micros } from "../../src/core/kernel/time.ts";
import { durationText } from "../../src/adapters/yaml/units.ts";
import type { ScenarioEvent } from "./grammar.ts";
import { harmText } from "./harm.ts";
import { planText } from "./staging.ts";
import { rateText } from "./rates.ts";
import { fileSetText } from "./sized-files.ts";

/** `partition, groups b1, b3 | b2, until 1m30s`. */
export function eventText(event: ScenarioEvent): string {
  const kind = "do" in event ? event.do : event.fault;
  const texts: Readonly<Record<string, string>> = {
    ...("when" in event && event.when && { when: JSON.stringify(event.when).replaceAll('"', "") }),
    ...("plan" in event && event.plan && { plan: planText(event.plan) }),
    ...("do" in event &&
      event.do === "publish" &&
      event.files && { files: event.files.map(fileSetText).join(" and ") }),
    ...("fault" in event && "rate" in event && { rate: rateText(event.rate) }),
    ...("killed" in event && typeof event.killed === "object" && { killed: rateText(event.killed) }),
  };
  const fields = Object.entries(event as Readonly<Record<string, unknown>>)
    .filter(([field, value]) => !omittedFields.has(field) && value !== undefined && value !== false)
    .sort(([a], [b]) => Number(a === "until") - Number(b === "until"))
    .map(([field, value]) => (value === true ? field : `${field} ${texts[field] ?? valueText(field, value)}`));
  return [kind, ...fields].join(", ");
}

const omittedFields: ReadonlySet<string> = new Set(["at", "id", "do", "fault"]);
const durationFields: ReadonlySet<string> = new Set([
  "until",
  "ttl",
  "retry",
  "every",
  "by",
  "apart",
  "takes",
  "after",
  "last",
  "lifetime",
  "unhealthy",
  "boot",
]);

function valueText(field: string, value: unknown): string {
  if (typeof value === "number" && (field === "share" || field === "off")) return `${value / 10_000}%`;
  if (typeof value === "number" && field === "speed") return `${Number((100 * value).toPrecision(6))}%`;
  if (typeof value === "number" && durationFields.has(field)) return spanText(value);
  if (field === "harm" && Array.isArray(value)) return value.map(harmText).join(" and ");
  if (Array.isArray(value)) return listText(value);
  if (typeof value === "object" && value !== null && "min" in value && "max" in value) {
    return `${spanText(Number(value.min))}..${spanText(Number(value.max))}`;
  }
  return String(value as string | number);
}

function spanText(us: number): string {
  const text = durationText(Math.abs(us) as Micros);
  return us < 0 ? `-${text}` : text;
}

function listText(items: readonly unknown[]): string {
  return items.some(Array.isArray) ? items.map((item) => listText([item].flat())).join(" | ") : items.join(", ");
}
