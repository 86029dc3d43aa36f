/** The figures of a run in its HTML report. */
import { comparisonLines } from "../figures/comparison.ts";
import type { Figures, TrafficFigures } from "../figures/figures.ts";
import { figureText } from "../figures/table.ts";
import { causeText, delayWords, figureLines, measuredDelays } from "../figures/text.ts";
import { markup, type Markup } from "./markup.ts";
import { spanText, type RunReport } from "./verdict-text.ts";

/** The lines of the text output, for the row of a run. Among many runs they are folded. */
export function figureSummary({ figures, comparison }: RunReport, isOpen: boolean): Markup | "" {
  const lines = comparison === undefined ? [] : comparisonLines(comparison);
  const shown =
    lines.length > 0
      ? [markup`<pre>${lines.map((line) => markup`${line}`)}</pre>`]
      : (figures === undefined ? [] : figureLines(figures)).map((line) => markup`<div class="quiet">${line}</div>`);
  if (shown.length === 0) return "";
  return markup`<details${isOpen ? markup` open=""` : ""}><summary>Figures</summary>${shown}</details>`;
}

/** The slowest delays of each kind, and the traffic of each bolt. */
export function figureTables(figures: Figures): Markup {
  const rows = measuredDelays(figures).flatMap(([name, { slowest }]) =>
    slowest.map((delay) => [delayWords[name].title, figureText(delay.after_ms ?? "never", "ms"), causeText(delay)]),
  );
  return markup`<details><summary><h3>Figures in detail</h3></summary>
${rows.length === 0 ? "" : tableOf(["figure", "took", "what"], rows)}
${figures.traffic === undefined ? "" : trafficOf(figures.traffic)}
</details>`;
}

function trafficOf({ over_ms, bolts, leaves_out }: TrafficFigures): Markup {
  const rows = bolts.map((one) =>
    [one.bolt, one.messages_sent, one.bytes_sent, one.messages_received, one.bytes_received].map((cell) =>
      String(cell ?? "-"),
    ),
  );
  return markup`${tableOf(["bolt", "messages sent", "bytes sent", "messages received", "bytes received"], rows)}
<p class="quiet">This is the traffic between bolts in ${spanText(over_ms)}. It leaves out ${leaves_out}.</p>`;
}

function tableOf(columns: readonly string[], rows: readonly (readonly string[])[]): Markup {
  return markup`<table><thead><tr>${columns.map((column) => markup`<th>${column}</th>`)}</tr></thead><tbody>
${rows.map((cells) => markup`<tr>${cells.map((cell) => markup`<td>${cell}</td>`)}</tr>`)}
</tbody></table>`;
}
