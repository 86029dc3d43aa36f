/** The report that `vigosim run --report` writes: one HTML file that needs nothing else, and no network. */
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { repeatCommand, spanText, warningLines, type RunReport, type RunMode } from "./verdict-text.ts";
import type { LogEntry } from "../play/event-log.ts";
import type { MachineEntry, MachineHistory } from "./machine-log.ts";
import { Markup, markup } from "./markup.ts";
import { preciseText, spaceTime } from "./space-time.ts";
import type { CauseChain, RunTimeline } from "./timeline.ts";
import { oracleText } from "../invariants/violation.ts";

/** A run, with its timeline when the report shows one. */
export interface ReportedRun {
  readonly report: RunReport;
  readonly timeline: RunTimeline | null;
  /** The log of a real run. It has no timeline, because its messages cannot be observed. */
  readonly story?: Story;
  /** The text of a scenario that is in no file. */
  readonly unsaved?: string;
}

type Story = Pick<RunTimeline, "logEntries" | "bolts">;

const columns = ["verdict", "scenario", "seed", "simulated", "events", "fingerprint", "again"];

/** The largest number of rows in the table; failed runs come first. */
const rowsMax = 2_000;

/** The viewer, as the build has left it beside this file. */
export function viewerScript(): string {
  return readFileSync(new URL("./viewer.js", import.meta.url), "utf8");
}

/** `script` is the built viewer, the only code that the page allows to run. Without it the diagrams are static. */
export function reportPage(runs: readonly ReportedRun[], mode: RunMode, script = ""): string {
  const hash = createHash("sha256").update(script).digest("base64");
  const failed = runs.filter(({ report }) => !report.ok);
  const verdict = failed.length === 0 ? "all passed" : `${failed.length} failed`;
  const count = `${runs.length} ${runs.length === 1 ? "run" : "runs"}`;
  const shown = [...failed, ...runs.filter(({ report }) => report.ok)].slice(0, rowsMax);
  const more = runs.length - shown.length;
  const moreFailed = Math.max(0, failed.length - rowsMax);
  const rest = `${moreFailed === 0 ? "" : `${moreFailed} more failed, and `}${more - moreFailed} more passed.`;
  const page = markup`<html lang="en">
<head>
<meta charset="utf-8"/>
<meta name="viewport" content="width=device-width"/>
<meta http-equiv="Content-Security-Policy"
  content="default-src 'none'; style-src 'unsafe-inline'; script-src 'sha256-${hash}'"/>
<title>vigosim: ${count}, ${verdict}</title>
<style>${new Markup([style], [])}</style>
</head>
<body>
<main>
<h1>${count}, <span class="${failed.length === 0 ? "pass" : "fail"}">${verdict}</span></h1>
<p>Equal file, seed and build give an equal fingerprint: what is below can be had again with the command beside it.</p>
<table>
<thead><tr>${columns.map((column) => markup`<th>${column}</th>`)}</tr></thead>
<tbody>
${shown.map(({ report }) => rowOf(report, mode))}
</tbody>
</table>
${more === 0 ? "" : markup`<p>${rest}</p>`}
${runs.flatMap((run) => sectionOf(run, mode) ?? [])}
</main>
${script === "" ? "" : new Markup([`<script>${script}</script>`], [])}
</body>
</html>
`;
  return `<!doctype html>\n${page.toString()}`;
}

function rowOf(run: RunReport, mode: RunMode): Markup {
  const { scenario, seed, simulated_ms, events, fingerprint, unjudged } = run;
  const caveat =
    unjudged === undefined ? "" : markup` <span class="quiet">(no oracle judged the end: ${unjudged})</span>`;
  const warnings = warningLines(run).map((line) => markup`<div class="warning">${line}</div>`);
  return markup`<tr><td>${verdictOf(run)}</td><td>${scenario}${caveat}${warnings}</td><td>${seed}</td>
<td>${spanText(simulated_ms)}</td><td>${events}</td><td><code>${fingerprint}</code></td>
<td><code>${repeatCommand(run, mode)}</code></td></tr>`;
}

function verdictOf({ ok }: RunReport): Markup {
  return ok ? markup`<span class="pass">pass</span>` : markup`<span class="fail">FAIL</span>`;
}

function sectionOf({ report, timeline, story, unsaved }: ReportedRun, mode: RunMode): Markup | null {
  if (timeline !== null) return runSection(report, timeline, mode, unsaved);
  return story === undefined ? null : realSection(report, story, mode);
}

function realSection(run: RunReport, story: Story, mode: RunMode): Markup {
  const violations = run.violations.map(({ oracle, at_ms, bolt, text }) => {
    return markup`<div class="violated">${violationOf({ oracle, atUs: at_ms * 1_000, bolt, text })}</div>`;
  });
  return markup`<section>
<h2>${verdictOf(run)} ${run.scenario}, real on ${run.on ?? ""}</h2>
<p><code>${repeatCommand(run, mode)}</code> plays it again, though never in quite the same order.</p>
${violations}
<h3>The story</h3>
${logTable(story)}
</section>`;
}

function violationOf({ oracle, bolt, atUs, text }: Omit<CauseChain["violation"], "event">): Markup {
  return markup`<p><strong>${oracleText(oracle)}</strong> at ${preciseText(atUs)}${bolt === "" ? "" : ` on ${bolt}`}: ${text}</p>`;
}

function runSection(run: RunReport, timeline: RunTimeline, mode: RunMode, unsaved?: string): Markup {
  const faults = (run.faults ?? []).map(({ text }) => markup`<li>${text}</li>`);
  const stretch = timeline.isWhole
    ? "the whole run"
    : `from ${preciseText(timeline.fromUs)} to ${preciseText(timeline.untilUs)} of ${spanText(run.simulated_ms)}`;
  return markup`<section>
<h2>${verdictOf(run)} ${run.scenario}, seed ${run.seed}</h2>
<p><code>${repeatCommand(run, mode)}</code></p>
${unsaved === undefined ? "" : scenarioOf(run.file, unsaved)}
${timeline.chains.map(chainOf)}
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
${(timeline.machines ?? []).map(machineOf)}
<h3>The story</h3>
${timeline.logEntries.length === 0 ? markup`<p>Nothing was logged.</p>` : logTable(timeline)}
</section>`;
}

function scenarioOf(file: string, text: string): Markup {
  const lines = text.split("\n").map((line) => markup`${line}`);
  return markup`<details><summary>Save this as ${file} for that command, which plays it without your own oracles</summary>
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

const style = `
:root { color-scheme: light dark; --fail: #b3261e; --pass: #1b6e3c; --line: #8886; --cause: #b3261e; }
@media (prefers-color-scheme: dark) { :root { --fail: #ff8a80; --pass: #7ddc9a; --cause: #ff8a80; } }
body { font: 15px/1.45 system-ui, sans-serif; margin: 2rem; max-width: 110rem; }
table { border-collapse: collapse; } 
td, th { text-align: left; padding: 0.15rem 0.7rem 0.15rem 0; vertical-align: top; }
code { font-size: 13px; } .pass { color: var(--pass); } .fail { color: var(--fail); font-weight: bold; }
section { border-top: 2px solid var(--line); margin-top: 2rem; } .quiet { opacity: 0.7; }
.moment { font-variant-numeric: tabular-nums; white-space: nowrap; }
.warning { border-left: 4px solid #e0a800; padding-left: 0.5rem; }
.violated { border-left: 4px solid var(--fail); padding-left: 1rem; }
.diagram { overflow-x: auto; border: 1px solid var(--line); } tr.refusal td, tr.fault td { font-weight: bold; }
svg text { font: 12px system-ui, sans-serif; fill: currentColor; } svg text.tick { font-size: 10px; opacity: 0.7; }
svg .lane { stroke: currentColor; opacity: 0.5; } svg line.tick { stroke: var(--line); }
svg .message { stroke: #3778c2; stroke-width: 1.2; } svg .message.cause { stroke: var(--cause); stroke-width: 3; }
svg rect.fault { fill: #e0a80055; } svg .violation { stroke: var(--fail); stroke-width: 2; stroke-dasharray: 5 3; }
svg .step text { fill: #1f9d6b; } tr.violation td, tr.failure td { color: var(--fail); } pre { white-space: pre-wrap; }
.machine { margin-top: 1rem; } .machine h3 { display: inline; } tr.violation td { font-weight: bold; }
svg text.crash { fill: var(--fail); font-weight: bold; }
button, select, input { font: inherit; } select { max-width: min(22rem, 100%); }
select[aria-label=Who] { max-width: 9rem; } input[type=number] { width: 8rem; }
.controls { display: flex; flex-wrap: wrap; gap: 0.5rem; margin: 1rem 0 0.5rem; } input[type=range] { flex: 1; }
.lanes { position: relative; max-height: 60vh; overflow: hidden auto; border: 1px solid var(--line); }
canvas { display: block; width: 100%; cursor: crosshair; touch-action: pan-y; }
.cursor { position: absolute; top: 0; border-left: 1px dashed; pointer-events: none; }
.panels { display: grid; grid-template-columns: repeat(auto-fit, minmax(min(max(28rem, 40%), 100%), 1fr)); gap: 1rem; }
.panels [role=group] { border: 1px solid var(--line); padding: 0 1rem 1rem; max-height: 34rem; overflow: auto; }
.panels [aria-label=Why] { max-height: none; }
.panels ul { padding-left: 1.1rem; } .panels .events { list-style: none; padding: 0; } h4 { margin: 1rem 0 0; }
.panels th { white-space: nowrap; } .findings li:first-child, [aria-current=true] { font-weight: bold; }
.link { border: 0; padding: 0; background: none; color: LinkText; text-decoration: underline; cursor: pointer; }
`;
