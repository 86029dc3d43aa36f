/** The network of a scenario file: its delays, and the lines between segments and to sites. */
import { z } from "zod";
import { micros } from "../../src/core/kernel/time.ts";
import { briefWaitUs } from "../world/lines.ts";
import { name, range, span } from "./fields.ts";

export const lan = { min: micros(200), max: micros(2_000) };
export const usualQueue = micros(100_000);

const bandwidthForm = /^(\d{1,12}(?:\.\d{1,6})?) ?(?:([kKmMgG])(i?))?([bB]its?|[bB]ytes?|b|B)(\/s|\/sec|ps)?$/u;
const allowed = "10kbit/s to 100Gbit/s";
const formText = "A bandwidth is a number with its unit, such as 2Mbit/s, 500kbit/s, 100Mbps or 1MB/s.";

/** Bytes in a second; undefined when the text is no bandwidth. As in tc, `2mbit` needs no `/s`, but `2MB` is a size. */
export function parseBandwidth(text: string): number | undefined {
  const [, amount, prefix = "", binary, unit = "", per] = bandwidthForm.exec(text) ?? [];
  const isBits = unit === "b" || /^bit/iu.test(unit);
  if (amount === undefined || (per === undefined && !/^bit/iu.test(unit))) return undefined;
  const factor = prefix === "" ? 1 : (binary === "i" ? 1_024 : 1_000) ** (1 + "kmg".indexOf(prefix.toLowerCase()));
  return (Number(amount) * factor) / (isBits ? 8 : 1);
}

const bandwidth = z.string({ error: formText }).transform((text, context) => {
  const bytesPerS = parseBandwidth(text);
  if (bytesPerS !== undefined && bytesPerS >= 1_250 && bytesPerS <= 12_500_000_000) return bytesPerS;
  const message = bytesPerS === undefined ? formText : `This bandwidth is too ${bytesPerS < 1_250 ? "low" : "high"}.`;
  context.addIssue({ code: "custom", message, params: { allowed } });
  return z.NEVER;
});

const queue = span("0s", "2s");

const line = z.strictObject({
  between: z
    .array(name("a segment"))
    .length(2, "A line is between two segments, such as [europe, asia].")
    .optional()
    .describe("The two segments that it connects."),
  site: name("The site that it connects to its segment.").optional(),
  delay: range.optional().describe("One way, on top of latency."),
  bandwidth: bandwidth.optional().describe("In each direction, shared by all connections, such as 2Mbit/s."),
  queue: queue.optional().describe("The longest wait in its queue while it is full."),
});

export const network = z.strictObject({
  latency: range.default(lan).describe("One way, within a segment."),
  between: range.optional().describe("One way, between segments; as latency unless given."),
  bandwidth: bandwidth
    .optional()
    .describe("Of the line between each two segments, in each direction, such as 20Mbit/s; unlimited unless given."),
  queue: queue.optional().describe("The longest wait in the queue of a full line; 100ms unless given."),
  lines: z
    .array(line)
    .max(200)
    .optional()
    .describe("Single lines, each with between or site, and with its own delay, bandwidth or queue."),
});

/** Whether any line has a bandwidth. Such a scenario plays in bytes, because messages need their sizes. */
export function hasBandwidth({ bandwidth: ofAll, lines = [] }: z.output<typeof network>): boolean {
  return ofAll !== undefined || lines.some((one) => one.bandwidth !== undefined);
}

/** About the longest way of a message, without a fault or a full line, µs. */
export function longestWayUs(form: z.output<typeof network>): number {
  const { latency, between = latency, lines = [] } = form;
  const longestUs = (isOfSite: boolean): number =>
    Math.max(0, ...lines.map(({ site, delay }) => ((site !== undefined) === isOfSite ? (delay?.max ?? 0) : 0)));
  const waitUs = hasBandwidth(form) ? briefWaitUs : 0;
  return Math.max(latency.max, between.max, longestUs(false)) + longestUs(true) + waitUs;
}
