/** The page of a sweep: one HTML file that needs no network. Its script adds the plots; all else is there without it. */
import { readFileSync } from "node:fs";
import { splitLines, escapeUnsafe } from "../../src/core/kernel/text.ts";
import { Markup, markup } from "../report/markup.ts";
import { readAssets, singleFilePage } from "../report/single-file.ts";
import type { SweepResults } from "./results.ts";
import { columnsOf, generalNotes, legendLines, totalsText, troubleNotes, type Note } from "./wording.ts";

/** `shown` are the figures that are plotted until the reader asks for all. */
export function sweepPage(results: SweepResults, shown: readonly string[]): string {
  const { scenario, command, version, points, figures, unfinished } = results;
  const names = figures.map(({ name }) => name);
  const columns = columnsOf(results, names);
  const runsLeft = unfinished.reduce((sum, one) => sum + one.runs_left, 0);
  const notes = [...troubleNotes(results), ...generalNotes(results, names)];
  const json = escapeUnsafe(JSON.stringify(results)).replaceAll("<", "\\u003c");
  const terms = splitLines(readFileSync(new URL("../../LICENSES", import.meta.url), "utf8"));
  const body = markup`<main class="sweep">
<h1>${scenario}</h1>
<p class="${results.failed > 0 ? "fail" : ""}">${totalsText(results)}.${runsLeft > 0 ? ` Runs that are not played yet: ${runsLeft}.` : ""}</p>
<p><code>${command}</code> <span class="quiet">with vigosim ${version}</span></p>
${notes.length === 0 ? "" : markup`<ul class="notes" tabindex="0" aria-label="Notes">${notes.map(noteOf)}</ul>`}
<div id="plots" data-figures="${shown.join(" ")}"></div>
<h2>All points</h2>
<p class="quiet">${legendLines(names).join(" ")}</p>
<div class="scrolls" tabindex="0" role="region" aria-label="All points"><table>
<thead><tr>${columns.map(({ name }) => markup`<th>${name}</th>`)}</tr></thead>
<tbody>
${points.map((point) => markup`<tr>${columns.map(({ of }) => markup`<td>${of(point)}</td>`)}</tr>`)}
</tbody>
</table></div>
<details><summary>Licenses of the libraries</summary><pre>${terms.map((line) => markup`${line}`)}</pre></details>
</main>
<script id="results" type="application/json">${new Markup([json], [])}</script>`;
  return singleFilePage(`vigosim sweep: ${scenario}`, body, readAssets(new URL("./page", import.meta.url)));
}

function noteOf({ text, replay, isFailure }: Note): Markup {
  const command = replay === undefined ? "" : markup`<br/><code>${replay}</code>`;
  return markup`<li><span class="${isFailure === true ? "fail" : ""}">${text}</span>${command}</li>`;
}
