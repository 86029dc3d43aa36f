/** `runs`: list and show, over all bolts; and `spanner bolt runs`, of one. */
import { Option, type Command } from "commander";
import { countLine, sourceLines, statusTone, ownNameColumns } from "../../../adapters/terminal/envoy-listing.ts";
import { gapsText } from "../../../adapters/wording/run-text.ts";
import { Refused } from "../../../adapters/os/refused.ts";
import type { RunJson } from "../../admin-api/verbs/runs.ts";
import type { VerbInput } from "../../admin-api/verbs.ts";
import { envoyWords } from "../../admin-api/words.ts";
import type { Column, HeadingLine } from "../../../adapters/terminal/listing.ts";
import { compareText } from "../../../core/kernel/collections.ts";
import type { RunPosition } from "../../../core/fleet-model/run.ts";
import { encodeRunCursor } from "../../../core/rooms/fleet/query/cursors.ts";
import { runPageMax } from "../../../core/protocol/durable.ts";
import { wallText } from "../../../core/kernel/time.ts";
import { ageColumn } from "../../../adapters/terminal/moments.ts";
import { attachList, attachShow, withExample } from "../actions.ts";
import type { CliHost } from "../host.ts";
import { limitOf, noteMoreRows, readPages, type PagedList } from "../pages.ts";
import { runsMissing } from "./missing-runs.ts";
import { addFailures } from "./run-failures.ts";
import type { Answer, Session } from "../session.ts";
import { askByAnyName, envoyNames, requireKnown } from "../envoys/envoy-names.ts";
import { momentOf } from "../option-values.ts";
import { hasEphemeralForm } from "../../../core/pattern/ephemeral.ts";

export interface Outputs {
  readonly "runs list": Answer<"runs">;
  readonly "spanner bolt runs": Answer<"runs">;
  readonly "runs show": Answer<"run-show">;
}

const untilExpired =
  "to avoid this error, ask only for recent runs, for example with --since 10m. " +
  "The error ends by itself after the time set in database.retention, by default 30 days";

interface ListOptions {
  readonly bolt?: string;
  readonly envoy?: string;
  readonly status?: readonly string[];
  readonly since?: string;
  readonly before?: string;
  readonly limit: string;
  readonly cursor?: string;
}

export function addRunCommands(root: Command, host: CliHost): void {
  const group = root.command("runs").description("What agents did, and what became of it.");
  withExample(group, "vigocli runs list --status failed --since 1h", "vigocli runs show web-1.east.example.com");
  const list = listOptions(group.command("list", { isDefault: true }).description("Runs, the newest first."));
  list.option("--bolt <bolt>", "only runs that this bolt keeps");
  withExample(list, "vigocli runs list --envoy web-1.east.example.com", "vigocli runs list --since 24h -o jsonl");
  attachList<ListOptions>(list, host, showRuns);
  addFailures(group, host);
  addShow(group, host);
}

/** `spanner bolt runs B`. */
export function addBoltRuns(group: Command, host: CliHost): void {
  const command = listOptions(group.command("runs").description("The runs that one bolt keeps.").argument("<bolt>"));
  withExample(command, "vigocli spanner bolt runs east-1 --status failed");
  attachList<ListOptions>(command, host, (session, options, [bolt = ""]) => showRuns(session, { ...options, bolt }));
}

function listOptions(command: Command): Command {
  return command
    .option("--envoy <envoy>", `only runs of this envoy: ${envoyNames}`)
    .addOption(statusOption())
    .option("--since <when>", "only runs begun then or later: 2026-03-01T12:00:00Z, or 1h for an hour ago")
    .option("--before <when>", "only runs begun before then")
    .option("--limit <count>", "only the newest so many", "100")
    .option("--cursor <cursor>", "go on after an earlier page: its `next` in -o json");
}

function statusOption(): Option {
  const option = new Option("--status <status>", "only runs with this status; may be repeated");
  const { parseArg } = option.choices(envoyWords.status);
  return option.argParser<readonly string[]>((word, before = []) => [...before, parseArg?.(word, word) ?? word]);
}

async function showRuns(session: Session, options: ListOptions): Promise<void> {
  const { bolt, envoy, status = [], since, before, limit, cursor } = options;
  const input: VerbInput<"runs"> = {
    bolt: bolt ?? null,
    envoy: envoy ?? null,
    sinceMs: momentOf(since, session.host),
    beforeMs: momentOf(before, session.host),
  };
  const ask = (more: VerbInput<"runs">): Promise<Answer<"runs">> =>
    envoy === undefined ? session.ask("runs", { ...input, ...more }) : askRunsOf(session, envoy, { ...input, ...more });
  const statuses = envoyWords.status.filter((word) => status.includes(word));
  const list: PagedList<Answer<"runs">, RunJson> = {
    pageMax: runPageMax,
    ask: (after, size) => askByStatus((more) => ask({ ...more, cursor: after }), statuses, size),
    filter: session.options.filter,
    rowsOf: ({ runs }) => runs,
    columnsOf: () => columnsOf("any"),
  };
  const { pages, rows: runs, next, complete, bolts } = await readPages(list, cursor ?? null, limitOf(limit));
  const gaps = pages.some((page) => page.gaps !== undefined) ? pages.flatMap((page) => page.gaps ?? []) : undefined;
  session.show({
    rows: runs,
    // Without headers, scripts find columns by their position.
    columns: columnsOf(session.options.headers ? runs : []),
    nameOf: nameOfRun,
    isFiltered: true,
    json: (rows) => ({ runs: rows, next, gaps, complete, bolts }),
    footing: [["shown", countLine(runs.length, next === null, "run")], ...sourceLines(bolts, "runs")],
  });
  noteMoreRows(session, { next });
  const vacant = bolts.flatMap(({ name, source, isVacant }) => (isVacant && source === "missing" ? name : []));
  if (envoy === undefined && vacant.length > 0)
    session.note(`The runs of machines that were removed at ${vacant.join(", ")} are not included while it is off.`);
  if (gaps !== undefined) {
    const message = `${gapsText(gaps)}: lost with the disk of a bolt, or never reported.`;
    throw new Refused({ code: "ANSWERS_MISSING", message, value: envoy ?? "" });
  }
  if (!complete) throw runsMissing({ complete, bolts }, untilExpired);
}

/** Bolts take one status in a question, so several share the page, which ends where the first of their parts does. */
async function askByStatus(
  ask: (input: VerbInput<"runs">) => Promise<Answer<"runs">>,
  statuses: readonly RunJson["status"][],
  limit: number,
): Promise<Answer<"runs">> {
  if (statuses.length < 2) return ask({ status: statuses[0] ?? null, limit });
  const share = Math.max(1, Math.floor(limit / statuses.length));
  const parts = await Promise.all(statuses.map((status) => ask({ status, limit: share })));
  const all = parts.flatMap(({ runs, next }) => runs.map((run) => ({ run, next: run === runs.at(-1) ? next : null })));
  all.sort(
    ({ run: a }, { run: b }) => b.startedMs - a.startedMs || compareText(b.envoy, a.envoy) || b.number - a.number,
  );
  const end = all.findIndex(({ next }) => next !== null);
  const { complete, bolts } = parts.reduce((worst, part) => (worst.complete ? part : worst));
  const runs = (end < 0 ? all : all.slice(0, end + 1)).map(({ run }) => run);
  // Each status has a share of at least one, so there may be too many.
  const last = runs.length > limit ? runs[limit - 1] : undefined;
  const next =
    last === undefined
      ? (all[end]?.next ?? null)
      : encodeRunCursor({ after: last as RunJson & RunPosition, silent: [] });
  return { runs: runs.slice(0, limit), next, complete, bolts };
}

/** Asks for the runs of one envoy. An unknown name is refused, because an empty list would read as good news. */
function askRunsOf(session: Session, name: string, input: VerbInput<"runs">): Promise<Answer<"runs">> {
  return askByAnyName(session, name, async (envoy) => {
    const answer = await session.ask("runs", { ...input, envoy });
    if (answer.runs.length > 0) return answer;
    // The filters may have left out all runs of a forgotten machine.
    const hasOthers = hasEphemeralForm(envoy) && (await session.ask("runs", { envoy, limit: 1 })).runs.length > 0;
    if (!hasOthers) await requireKnown(session, envoy);
    return answer;
  });
}

const runColumns: readonly Column<RunJson>[] = [
  ageColumn("STARTED", ({ startedMs }) => startedMs),
  // Stored by 0.3.0: runs of a forgotten machine without its name. Only its whole key finds them.
  { name: "HOSTNAME", of: ({ hostname, envoy }) => hostname ?? envoy },
  { name: "RUN", of: ({ number }) => String(number), sortKey: ({ number }) => number },
  { name: "STATUS", of: ({ status }) => status, tone: ({ status }) => statusTone(status) },
  { name: "CHANGED", of: ({ counts }) => String(counts.changed), sortKey: ({ counts }) => counts.changed },
  { name: "FAILED", of: ({ counts }) => String(counts.failed), sortKey: ({ counts }) => counts.failed },
  { name: "BOLT", of: ({ boltName }) => boltName },
  { name: "WHY", of: ({ trigger }) => trigger },
  { name: "RECEIVED", wide: true, of: ({ heldMs }) => wallText(heldMs), sortKey: ({ heldMs }) => heldMs },
  { name: "OK", wide: true, of: ({ counts }) => String(counts.ok) },
  { name: "SKIPPED", wide: true, of: ({ counts }) => String(counts.skipped) },
  { name: "TOOK", wide: true, of: ({ tookMs }) => `${tookMs} ms`, sortKey: ({ tookMs }) => tookMs },
  { name: "POLICY", wide: true, of: ({ policyVersion }) => String(policyVersion) },
  { name: "ERROR", wide: true, of: ({ error }) => error ?? "-" },
];

/** `named` are the runs whose machines' own names get columns. */
function columnsOf(named: readonly RunJson[] | "any"): readonly Column<RunJson>[] {
  return [...runColumns, ...ownNameColumns<RunJson>(named, ({ own }) => own)];
}

function nameOfRun({ hostname, envoy, number }: RunJson): string {
  return `${hostname ?? envoy} ${number}`;
}

function addShow(group: Command, host: CliHost): void {
  const command = group
    .command("show")
    .description("A run of an envoy, its newest unless a number is given, with what became of each resource.")
    .argument("<envoy>", envoyNames)
    .argument("[number]");
  withExample(
    command,
    "vigocli runs show web-1.east.example.com",
    "vigocli runs show web-1.east.example.com 17 -o json",
  );
  attachShow<object>(command, host, async (session, _options, [envoy = "", number]) => {
    const ask = (name: string) => session.ask("run-show", { envoy: name, number: number ?? null });
    const shown = await askByAnyName(session, envoy, ask);
    const { run, complete, bolts } = shown;
    session.showFacts(
      [...factsOf(run, session.options.headers), ...sourceLines(bolts, "runs")],
      { run, complete, bolts },
      nameOfRun(run),
    );
    if (!complete) throw runsMissing(shown, "vigocli runs list");
  });
}

function refusalLabel({ outcomes }: RunJson): string {
  const isTooNew = outcomes.some(({ id, detail }) => id === "policy" && detail.startsWith("POLICY_TOO_NEW"));
  return isTooNew ? "too new for it" : "refused";
}

/** Without headers, scripts find lines by their position. */
function factsOf(run: RunJson, hasHeaders: boolean): readonly HeadingLine[] {
  const { ok, changed, failed, skipped } = run.counts;
  return [
    ["hostname", run.hostname ?? "-"],
    ...(hasHeaders ? Object.entries(run.own ?? {}) : []),
    ["key", run.envoy],
    ["run", String(run.number)],
    ["status", run.status],
    ["started by", run.trigger],
    ["started", `${wallText(run.startedMs)} by the machine's clock, took ${run.tookMs} ms`],
    ["received", wallText(run.heldMs)],
    ["policy", `${run.policyVersion} (${run.fingerprint})`],
    ...(run.refusedPolicy === undefined ? [] : [[refusalLabel(run), `policy ${run.refusedPolicy}`] as const]),
    ["resources", `${ok} ok, ${changed} changed, ${failed} failed, ${skipped} skipped`],
    ["fatal error", run.error ?? "-"],
    ["kept by", run.boltName],
    ...run.outcomes.flatMap(outcomeLines),
  ];
}

/** The output of a program stands behind a bar, so that none of its lines passes for a fact of the run. */
function outcomeLines({ id, result, detail }: RunJson["outcomes"][number]): readonly HeadingLine[] {
  const [first = "", ...lines] = detail.split("\n");
  return [[result, first === "" ? id : `${id}: ${first}`], ...lines.map((line) => ["", `| ${line}`] as const)];
}
