/** The report that `vigosim run --report` writes: one HTML file that needs nothing else, and no network. */
import {
  convergenceText,
  repeatCommand,
  spanText,
  warningLines,
  type RunReport,
  type RunMode,
} from "./verdict-text.ts";
import { figureSummaries } from "./figure-summaries.ts";
import { figureSummary, figureTables } from "./figure-tables.ts";
import type { LogEntry } from "../play/event-log.ts";
import type { MachineEntry, MachineHistory } from "./machine-log.ts";
import { Markup, markup } from "./markup.ts";
import { preciseText, spaceTime } from "./space-time.ts";
import type { CauseChain, RunTimeline } from "./timeline.ts";
import { expectedBy, oracleText } from "../invariants/violation.ts";
import { readAssets, singleFilePage, type Assets } from "./single-file.ts";
import { caveatLines } from "./caveats.ts";
import { splitLines } from "../../src/core/kernel/text.ts";

/** A run, with its timeline when the report shows one. */
export interface ReportedRun {
  readonly report: RunReport;
  readonly timeline: RunTimeline | null;
  /** The log of a real run. It has no timeline, because its messages cannot be observed. */
  readonly story?: Story;
  /** Whether its scenario is in no file, so that the reader has to save it. */
  readonly isUnsaved?: boolean;
}

type Story = Pick<RunTimeline, "logEntries" | "bolts">;

const columns = ["verdict", "scenario", "seed", "simulated", "events", "fingerprint", "again"];

/** The largest number of rows in the table; failed runs come first. */
const rowsMax = 2_000;
/** With more runs than this, their figures are folded. */
const unfoldedMax = 2;

/** The script and the styles of a report, as the build has left them beside this file. */
export function viewerAssets(): Assets {
  return readAssets(new URL("./viewer", import.meta.url));
}

/** Without the `assets`, the page is plain and its diagrams are static. */
export function reportPage(
  runs: readonly ReportedRun[],
  mode: RunMode,
  assets: Assets = { script: "", style: "" },
): string {
  const failed = runs.filter(({ report }) => !report.ok);
  const limited = runs.filter(({ report }) => report.ok && (report.limitations ?? []).length > 0).length;
  const passed = limited === 0 ? "all passed" : `all passed, ${limited} of them by a known limitation`;
  const verdict = failed.length === 0 ? passed : `${failed.length} failed`;
  const count = `${runs.length} ${runs.length === 1 ? "run" : "runs"}`;
  const shown = [...failed, ...runs.filter(({ report }) => report.ok)].slice(0, rowsMax);
  const more = runs.length - shown.length;
  const moreFailed = Math.max(0, failed.length - rowsMax);
  const rest = `${moreFailed === 0 ? "" : `${moreFailed} more failed, and `}${more - moreFailed} more passed.`;
  const told = runs.filter(({ timeline, story }) => timeline !== null || story !== undefined);
  // The script reads the same address, and opens that run first.
  const ids = new Map(told.map((run, at) => [run, `run=${at + 1}`]));
  const body = markup`<main class="report">
<h1>${count}, <span class="${failed.length === 0 ? "pass" : "fail"}">${verdict}</span></h1>
<p>Run the command in a row to reproduce that run. The same file, seed and build always give the same fingerprint.</p>
<table>
<thead><tr>${columns.map((column) => markup`<th>${column}</th>`)}</tr></thead>
<tbody>
${shown.map((run) => rowOf(run.report, mode, runs.length <= unfoldedMax, runs.length > 1 ? ids.get(run) : undefined))}
</tbody>
</table>
${more === 0 ? "" : markup`<p>${rest}</p>`}
${figureSummaries(runs.map(({ report }) => report)).map((line) => markup`<p>${line}</p>`)}
${Array.from(ids, ([run, id]) => markup`<section id="${id}">${sectionOf(run, mode)}</section>`)}
</main>`;
  return singleFilePage(`vigosim: ${count}, ${verdict}`, body, assets);
}

function rowOf(run: RunReport, mode: RunMode, isUnfolded: boolean, id: string | undefined): Markup {
  const { scenario, seed, simulated_ms, events, fingerprint } = run;
  const converged = convergenceText(run);
  const warnings = [...caveatLines(run), ...warningLines(run)].map(
    (line) => markup`<div class="warning">${line}</div>`,
  );
  const name = id === undefined ? scenario : markup`<a href="#${id}">${scenario}</a>`;
  return markup`<tr><td>${verdictOf(run)}</td><td>${name}${converged === null ? "" : markup`<div class="quiet">${converged}</div>`}${warnings}${figureSummary(run, isUnfolded)}</td><td>${seed}</td>
<td>${spanText(simulated_ms)}</td><td>${events}</td><td><code>${fingerprint}</code></td>
<td><code>${repeatCommand(run, mode)}</code></td></tr>`;
}

function verdictOf({ ok }: RunReport): Markup {
  return ok ? markup`<span class="pass">pass</span>` : markup`<span class="fail">FAIL</span>`;
}

function sectionOf({ report, timeline, story, isUnsaved = false }: ReportedRun, mode: RunMode): Markup | undefined {
  if (timeline !== null) return runSection(report, timeline, mode, isUnsaved);
  return story && realSection(report, story, mode);
}

function realSection(run: RunReport, story: Story, mode: RunMode): Markup {
  const violations = run.violations.map(({ oracle, at_ms, bolt, text }) => {
    return markup`<div class="violated">${violationOf({ oracle, atUs: at_ms * 1_000, bolt, text })}</div>`;
  });
  return markup`<h2>${verdictOf(run)} ${run.scenario}, real on ${run.on ?? ""}</h2>
<p><code>${repeatCommand(run, mode)}</code> plays it again, though never in quite the same order.</p>
${violations}
<h3>The story</h3>
${logTable(story)}`;
}

function violationOf({ oracle, bolt, atUs, text }: Omit<CauseChain["violation"], "event">): Markup {
  const expected = expectedBy(oracle);
  return markup`<p><strong>${oracleText(oracle)}</strong> at ${preciseText(atUs)}${bolt === "" ? "" : ` on ${bolt}`}: ${text}</p>
${expected === undefined ? "" : markup`<p class="quiet">Expected: ${expected}.</p>`}`;
}

function runSection(run: RunReport, timeline: RunTimeline, mode: RunMode, isUnsaved: boolean): Markup {
  const faults = (run.faults ?? []).map(({ text }) => markup`<li>${text}</li>`);
  const waits = (timeline.waits ?? []).map((text) => markup`<li>${text}</li>`);
  const stretch = timeline.isWhole
    ? "the whole run"
    : `from ${preciseText(timeline.fromUs)} to ${preciseText(timeline.untilUs)} of ${spanText(run.simulated_ms)}`;
  return markup`<h2>${verdictOf(run)} ${run.scenario}, seed ${run.seed}</h2>
<p><code>${repeatCommand(run, mode)}</code></p>
${timeline.source === undefined ? "" : scenarioOf(timeline.source, isUnsaved ? run.file : null)}
${timeline.chains.map(chainOf)}
${waits.length === 0 ? "" : markup`<h3>Open work at the first violation</h3><ul>${waits}</ul>`}
<div data-history="${new Markup([timeline.history ?? ""], [])}">
<p>Where scripts may run, this part also shows states, causes and lost messages.</p>
<h3>Messages, ${stretch}</h3>
<p class="quiet">Each line is a message, from the bolt that sends it to the one it reaches. Quiet stretches are
shortened. Thick lines led to the first violation. ◆ an operator's step, ▸ a process starts, ✕ it dies. Point at
anything for its account.</p>
<div class="diagram" tabindex="0">
${spaceTime(timeline)}
</div>
</div>
${faults.length === 0 ? "" : markup`<h3>What the faults struck</h3><ul>${faults}</ul>`}
${run.figures === undefined ? "" : figureTables(run.figures)}
${(timeline.machines ?? []).map(machineOf)}
<h3>The story</h3>
${timeline.logEntries.length === 0 ? markup`<p>Nothing was logged.</p>` : logTable(timeline)}`;
}

function scenarioOf(text: string, saveAs: string | null): Markup {
  const advice =
    saveAs === null ? "" : `. Save this as ${saveAs} for that command, which plays it without your own oracles`;
  const lines = splitLines(text).map((line) => markup`${line}`);
  return markup`<details><summary>The scenario${advice}</summary>
<pre>${lines}</pre>
</details>`;
}

/** Only the first history is open. */
function machineOf({ hostname, key, entries, leftOut }: MachineHistory, at: number): Markup {
  const rest = `${leftOut} entries are left out: those far from its start and from its first violation.`;
  return markup`<details class="machine"${at === 0 ? markup` open=""` : ""}>
<summary><h3>History of ${hostname}</h3> <span class="quiet">key ${key.slice(0, 10)}</span></summary>
${entryTable(entries)}
${leftOut === 0 ? "" : markup`<p class="quiet">${rest}</p>`}
</details>`;
}

function chainOf({ violation, about, causes, isCut }: CauseChain): Markup {
  const links = causes.map((cause) => {
    const effects = cause.effects.length === 0 ? "" : `: ${cause.effects.join("; ")}`;
    return markup`<li><span class="moment">${preciseText(cause.atUs)}</span> ${cause.text}${effects}
<span class="quiet">event ${cause.event}</span></li>`;
  });
  const rest = isCut ? markup`<p class="quiet">More led there: vigosim run --trace.</p>` : markup``;
  return markup`<div class="violated">
${violationOf(violation)}
<details><summary>${about}</summary>
<p class="quiet">Each happened because of the one below it.</p>
<ol>
${links}
</ol>
${rest}
</details>
</div>`;
}

function logTable({ logEntries: entries, bolts }: Story): Markup {
  const known = new Set(bolts);
  return entryTable(entries.map((entry) => (known.has(entry.bolt) ? entry : { ...entry, bolt: "" })));
}

function entryTable(entries: readonly (LogEntry | MachineEntry)[]): Markup {
  const rows = entries.map(({ atUs, type, bolt, text }) => {
    return markup`<tr class="${type}"><td class="moment">${preciseText(atUs)}</td><td>${type}</td>
<td>${bolt}</td><td>${text}</td></tr>`;
  });
  return markup`<table><tbody>
${rows}
</tbody></table>`;
}
