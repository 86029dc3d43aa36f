/** `runs failures`, `runs failing` and `runs trend`: what fails now, on which envoys, and whether that is rising. */
import { Option, type Command } from "commander";
import { countText } from "../../../adapters/wording/amount-text.ts";
import { reasonText, resourceText, trendText, versionsIn } from "../../../adapters/wording/run-text.ts";
import { sourceLines } from "../../../adapters/terminal/envoy-listing.ts";
import type { Column, HeadingLine } from "../../../adapters/terminal/listing.ts";
import { ageColumn, momentText } from "../../../adapters/terminal/moments.ts";
import { Refused } from "../../../adapters/os/refused.ts";
import { wallText } from "../../../core/kernel/time.ts";
import { failureRowsMax, type FailingSince, type TrendSpan } from "../../../core/protocol/runs.ts";
import { attachList, withExample } from "../actions.ts";
import { cutList, limitOf, noteMoreRows, readPages, type PagedList } from "../pages.ts";
import { runsMissing } from "./missing-runs.ts";
import type { CliHost } from "../host.ts";
import { momentOf } from "../option-values.ts";
import type { Answer, Session } from "../session.ts";
import { failedGroupText } from "../../../adapters/wording/machine-text.ts";

export interface Outputs {
  readonly "runs failures": Answer<"run-failures">;
  readonly "runs failing": Answer<"run-failing">;
  readonly "runs trend": Answer<"run-trend">;
}

type Failure = Answer<"run-failures">["failures"][number];
type Failing = Answer<"run-failing">["envoys"][number];
type Step = Answer<"run-trend">["steps"][number];

const age = ageColumn<FailingSince>("SINCE", ({ sinceMs }) => sinceMs);
const sinceColumn: Column<FailingSince> = {
  ...age,
  brief: (row, nowMs) => `${age.brief?.(row, nowMs)}${row.isSinceExact ? "" : " or more"}`,
};
const versionColumn = countColumn<FailingSince>("FROM POLICY", ({ sinceVersion }) => sinceVersion);
const resourceColumn: Column<Failure | Failing> = { name: "RESOURCE", of: ({ resource }) => resourceText(resource) };
const reasonColumn: Column<Failure | Failing> = { name: "REASON", of: ({ detail }) => reasonText(detail) };

function countColumn<Row>(name: string, of: (row: Row) => number): Column<Row> {
  return { name, of: (row) => String(of(row)), sortKey: of };
}

const failureColumns: readonly Column<Failure>[] = [
  countColumn("ENVOYS", ({ envoys }) => envoys),
  resourceColumn,
  sinceColumn,
  { name: "EXAMPLE", of: ({ example: { hostname, number } }) => `${hostname} ${number}` },
  reasonColumn,
  { ...versionColumn, wide: true },
];

const failingColumns: readonly Column<Failing>[] = [
  { name: "HOSTNAME", of: ({ hostname }) => hostname },
  resourceColumn,
  sinceColumn,
  versionColumn,
  countColumn("FAILED", ({ resources }) => resources),
  reasonColumn,
  { name: "RUN", wide: true, of: ({ number }) => String(number), sortKey: ({ number }) => number },
  { name: "BOLT", wide: true, of: ({ boltName }) => boltName },
];

interface FailingOptions {
  readonly resource?: string;
  readonly since?: string;
  readonly limit: string;
  readonly cursor?: string;
}

export function addFailures(group: Command, host: CliHost): void {
  const failures = group
    .command("failures")
    .description("Resources that failed in the newest runs, those of most envoys first; EXAMPLE is for runs show.");
  withExample(failures, "vigocli runs failures", "vigocli runs failures -o json");
  attachList(failures, host, showFailures);

  const failing = group
    .command("failing")
    .description("Envoys that fail now, by hostname: on what, since when, and why.")
    .option("--resource <id>", "only envoys on which this resource fails, as runs failures names it; - for a whole run")
    .option("--since <when>", "only failures that began then or later: publish for the last publish, a date, or 1h")
    .option("--limit <count>", "only the first so many", "50")
    .option("--cursor <cursor>", "go on after an earlier page: its `next` in -o json");
  withExample(failing, "vigocli runs failing --since publish", "vigocli runs failing --resource 'service nginx'");
  attachList<FailingOptions>(failing, host, showFailing);

  const span = new Option("--span <span>", "a day in steps of an hour, or a week in steps of six hours");
  const trend = group
    .command("trend")
    .description("Whether failure is rising: the failing envoys of the last day or week, and the publishes.")
    .addOption(span.choices(["day", "week"]).default("day"));
  withExample(trend, "vigocli runs trend", "vigocli runs trend --span week -o json");
  attachList<{ readonly span: TrendSpan }>(trend, host, showTrend);
}

const listAll = "to list all failing envoys, run vigocli envoys list --failing";

async function showFailures(session: Session): Promise<void> {
  const answer = await session.ask("run-failures", {});
  const { failures, failedAndGone, failing, more, complete, bolts } = answer;
  session.show({
    rows: failures,
    columns: failureColumns,
    nameOf: ({ resource }) => resource ?? "",
    json: (rows) => ({ failures: rows, failedAndGone, failing, more, complete, bolts }),
    isSorted: true,
    heading: [["failing", countText(failing, "envoy")], ...(failedAndGone ?? []).map(goneLine)],
    footing: sourceLines(bolts, "runs"),
  });
  const example =
    session.isTable && session.options.headers ? (failures[0]?.example ?? failedAndGone?.[0]?.last) : undefined;
  if (example !== undefined)
    session.note(`To see the first example, run vigocli runs show ${example.hostname} ${example.number}`);
  if (!complete) throw runsMissing(answer, "vigocli envoys expected");
  if (more)
    throw cutList(
      "The counts are incomplete: some resources are omitted, or some envoys' runs were not read.",
      listAll,
    );
}

function goneLine(group: NonNullable<Answer<"run-failures">["failedAndGone"]>[number]): HeadingLine {
  return ["failed and gone", `${failedGroupText(group)}; the last failure: ${resourceText(group.last.resource)}`];
}

async function showFailing(session: Session, options: FailingOptions): Promise<void> {
  const { resource = null, limit, cursor = null } = options;
  const nowMs = session.host.nowMs();
  const since = options.since === "publish" ? options.since : momentOf(options.since, session.host);
  const list: PagedList<Answer<"run-failing">, Failing> = {
    pageMax: failureRowsMax,
    ask: (after, size) => session.ask("run-failing", { resource, since, limit: size, cursor: after }),
    filter: session.options.filter,
    rowsOf: ({ envoys }) => envoys,
    columnsOf: () => failingColumns,
  };
  const { pages, rows: envoys, next, complete, bolts } = await readPages(list, cursor, limitOf(limit));
  const [{ total, publish }] = pages;
  const more = pages.some((page) => page.more);
  const heading: HeadingLine[] = [["failing", countText(total, "envoy")]];
  if (publish !== null) heading.push(["since", `version ${publish.version}, ${momentText(publish.atMs, nowMs)}`]);
  session.show({
    rows: envoys,
    columns: failingColumns,
    nameOf: ({ hostname }) => hostname,
    json: (rows) => ({ envoys: rows, total, publish, next, more, complete, bolts }),
    heading,
    footing: sourceLines(bolts, "runs"),
  });
  noteMoreRows(session, { next });
  if (resource !== null && total === 0) session.note("To list the failing resources, run vigocli runs failures");
  if (!complete) throw runsMissing({ complete, bolts }, "vigocli envoys expected");
  if (more) throw cutList("More envoys are failing than are shown.", listAll);
}

const barWidth = 20;

async function showTrend(session: Session, { span }: { readonly span: TrendSpan }): Promise<void> {
  const answer = await session.ask("run-trend", { span });
  const { steps, complete, bolts } = answer;
  const most = Math.max(1, ...steps.map(({ failing }) => failing));
  const columns: readonly Column<Step>[] = [
    { name: "FROM", of: ({ startedMs }) => wallText(startedMs) },
    countColumn("ENVOYS", ({ envoys }) => envoys),
    countColumn("FAILING", ({ failing }) => failing),
    countColumn("NEW FAILURES", ({ newFailures }) => newFailures),
    countColumn("RUNS", ({ runs }) => runs),
    countColumn("FAILED RUNS", ({ failedRuns }) => failedRuns),
    { name: "PUBLISHED", of: (step) => versionsIn(answer, steps.indexOf(step)).join(", ") },
    { name: "CHART", of: ({ failing }) => "#".repeat(Math.ceil((barWidth * failing) / most)) },
  ];
  const lacking = bolts.filter(({ why }) => why !== null);
  session.show({
    rows: steps,
    columns,
    nameOf: ({ startedMs }) => wallText(startedMs),
    json: (rows) => ({ ...answer, steps: rows }),
    heading: [["now", trendText(answer)]],
    footing: lacking.map(({ name, source, why }) => [source === "live" ? "partial" : source, `${name}: ${why}`]),
  });
  if (complete) return;
  const message = `The counts of ${countText(lacking.length, "bolt")} are missing for this ${span}, or for a part of it.`;
  const value = lacking.map(({ name }) => name).join(", ");
  throw new Refused({ code: "ANSWERS_MISSING", message, value, next: "vigocli spanner status" });
}
