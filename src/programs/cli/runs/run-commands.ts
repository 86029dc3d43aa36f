/** `runs`: list and show, over all bolts; and `spanner bolt runs`, of one. */
import { Option, type Command } from "commander";
import { Refused } from "../../../adapters/os/refused.ts";
import { countText, shortId } from "../../../adapters/wording/amount-text.ts";
import { countLine, sourceLines, statusTone } from "../../../adapters/terminal/envoy-listing.ts";
import type { Column, HeadingLine } from "../../../adapters/terminal/listing.ts";
import { parseDuration } from "../../../adapters/yaml/units.ts";
import { toMs, wallText } from "../../../core/kernel/time.ts";
import type { AnswerJson } from "../../admin-api/answer-json.ts";
import type { RunJson } from "../../admin-api/report-json.ts";
import type { VerbInput } from "../../admin-api/verbs.ts";
import { envoyWords } from "../../admin-api/words.ts";
import { ageColumn } from "../../../adapters/terminal/moments.ts";
import { pushLimits } from "../../../core/protocol/push.ts";
import { parseMoment } from "../../../adapters/input/moment.ts";
import {
  asMutation,
  attach,
  attachList,
  attachShow,
  dryRunFields,
  dryRunLine,
  dryRunNote,
  missingIn,
  showReport,
  unanswered,
  withExample,
  type MutationOptions,
} from "../actions.ts";
import type { CliHost } from "../host.ts";
import { addFailures } from "./run-failures.ts";
import { answerOf, badUsage, type Session } from "../session.ts";
import { askByName, envoyNames, nameForOrder, requireKnown } from "../envoys/envoy-names.ts";

type RunsJson = Extract<AnswerJson, { answer: "runs" }>;

interface ListOptions {
  readonly bolt?: string;
  readonly envoy?: string;
  readonly status?: RunJson["status"];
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
    .addOption(new Option("--status <status>", "only runs with this status").choices(envoyWords.status))
    .option("--since <when>", "only runs begun then or later: 2026-03-01T12:00:00Z, or 1h for an hour ago")
    .option("--before <when>", "only runs begun before then")
    .option("--limit <count>", "rows of a page, 1 to 200", "100")
    .option("--cursor <cursor>", "go on after an earlier page: its `next` in -o json");
}

async function showRuns(session: Session, options: ListOptions): Promise<void> {
  const { bolt, envoy, status, since, before, limit, cursor } = options;
  const { nowMs } = session.host;
  const input: VerbInput<"runs"> = {
    bolt: bolt ?? null,
    envoy: envoy ?? null,
    status: status ?? null,
    limit,
    cursor: cursor ?? null,
    sinceMs: momentOf(since, nowMs()),
    beforeMs: momentOf(before, nowMs()),
  };
  const answer = await (envoy === undefined ? askRuns(session, input) : askRunsOf(session, envoy, input));
  const { runs, next, complete, bolts } = answer;
  session.show({
    rows: runs,
    columns: runColumns,
    nameOf: nameOfRun,
    json: (rows) => ({ runs: rows, next, complete, bolts }),
    footing: [["shown", countLine(runs.length, next === null, "run")], ...sourceLines(bolts, "runs")],
  });
  if (next !== null) session.note("There are more: a --limit of up to 200, or --cursor with the `next` of -o json.");
  if (!complete) throw unanswered(missingIn(answer));
}

async function askRuns(session: Session, input: VerbInput<"runs">): Promise<RunsJson> {
  return answerOf(await session.ask("runs", input), "runs");
}

/** No runs of a misspelled name would read as good news. */
function askRunsOf(session: Session, name: string, input: VerbInput<"runs">): Promise<RunsJson> {
  return askByName(session, name, async (envoy) => {
    const answer = await askRuns(session, { ...input, envoy });
    if (answer.runs.length === 0) await requireKnown(session, envoy);
    return answer;
  });
}

/** A moment of the wall clock, or one so long ago. */
export function momentOf(text: string | undefined, nowMs: number): number | null {
  if (text === undefined) return null;
  const ago = parseDuration(text);
  const ms = ago === undefined ? parseMoment(text) : nowMs - toMs(ago);
  if (ms !== undefined) return Math.max(0, Math.floor(ms));
  throw badUsage(
    "A moment is a date as YEAR-MONTH-DAY, with or without a time, or a duration with its unit.",
    text,
    "--since 2026-03-01T12:00:00Z, or --since 1h",
  );
}

const runColumns: readonly Column<RunJson>[] = [
  ageColumn("STARTED", ({ startedMs }) => startedMs),
  { name: "HOSTNAME", of: ({ hostname, envoy }) => hostname ?? shortId(envoy) },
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
    const ask = (name: string): Promise<AnswerJson> => session.ask("run-show", { envoy: name, number: number ?? null });
    const shown = answerOf(await askByName(session, envoy, ask), "run");
    const { run, complete, bolts } = shown;
    session.showFacts([...factsOf(run), ...sourceLines(bolts, "runs")], { run, complete, bolts }, nameOfRun(run));
    if (!complete) throw unanswered(missingIn(shown));
  });
}

function factsOf(run: RunJson): readonly (readonly [string, string])[] {
  const { ok, changed, failed, skipped } = run.counts;
  return [
    ["hostname", run.hostname ?? "-"],
    ["key", run.envoy],
    ["run", String(run.number)],
    ["status", run.status],
    ["why", run.trigger],
    ["started", `${wallText(run.startedMs)} by its own clock, took ${run.tookMs} ms`],
    ["received", wallText(run.heldMs)],
    ["policy", `${run.policyVersion} (${run.fingerprint})`],
    ...(run.refusedPolicy === undefined ? [] : [["too new for it", `policy ${run.refusedPolicy}`] as const]),
    ["resources", `${ok} ok, ${changed} changed, ${failed} failed, ${skipped} skipped`],
    ["error", run.error ?? "-"],
    ["kept by", run.boltName],
    ...run.outcomes.map(({ id, result, detail }) => [result, `${id}${detail === "" ? "" : `: ${detail}`}`] as const),
  ];
}

/*
 * `envoys push` (also `force-push`) and `spanner bolt push`: agents check in and apply now. Tells for each envoy
 * whether its agent has the order, runs at its next check-in, or has been silent for too long.
 */

type Pushed = Extract<AnswerJson, { answer: "pushed" }>;
type Envoy = Pushed["report"]["envoys"][number];

interface EnvoysOptions extends MutationOptions {
  readonly pattern?: string;
}

const about =
  "Envoys check in and apply their policy now, whichever bolt serves them; the others do so at their next check-in.";

/** To the commands about envoys, and as `force-push` to those of the root. */
export function addEnvoysPush(root: Command, envoys: Command, host: CliHost): void {
  addTo(envoys.command("push"), "vigocli envoys push", host);
  addTo(root.command("force-push"), "vigocli force-push", host);
}

function addTo(command: Command, words: string, host: CliHost): void {
  asMutation(
    command
      .description(about)
      .argument("[envoy...]", `each by ${envoyNames}`)
      .option("--pattern <pattern>", "all whose hostname matches, instead of single ones"),
  );
  withExample(command, `${words} web-1.east.example.com`, `${words} --pattern '*.east.example.com' --dry-run`);
  attach<EnvoysOptions>(command, host, async (session, { pattern, dryRun }, names) => {
    if (names.length === 0 && pattern === undefined) {
      const next = `${words} --help`;
      throw new Refused({ code: "BAD_USAGE", message: "No envoy is named and no pattern is given.", next });
    }
    const envoys: string[] = [];
    for (const name of names) envoys.push(names.length > pushLimits.names ? name : await nameForOrder(session, name));
    const input = { names: envoys, pattern: pattern ?? null, dryRun };
    show(session, answerOf(await session.ask("envoys-push", input), "pushed"));
  });
}

export function addBoltPush(group: Command, host: CliHost): void {
  const command = asMutation(
    group.command("push").description("The envoys of one bolt check in and apply their policy now.").argument("<bolt>"),
  );
  withExample(command, "vigocli spanner bolt push west-1");
  attach<MutationOptions>(command, host, async (session, { dryRun }, [bolt = ""]) => {
    show(session, answerOf(await session.ask("bolt-push", { bolt, dryRun }), "pushed"));
  });
}

const texts: Readonly<Record<Envoy["result"], string>> = {
  delivered: "delivered",
  queued: "queued until its check-in",
  unreachable: "unreachable",
};
const columns: readonly Column<Envoy>[] = [
  { name: "ENVOY", of: ({ hostname }) => hostname },
  {
    name: "RESULT",
    of: ({ result }) => texts[result],
    tone: ({ result }) => (result === "delivered" ? "good" : "quiet"),
  },
  { name: "KEY", wide: true, of: ({ envoy }) => shortId(envoy) },
];

/** Shows the result for each envoy. Missing bolts and unknown names end the command with an error. */
function show(session: Session, { report, missing, dryRun }: Pushed): void {
  const { delivered, queued, unreachable } = report.counts;
  const all = delivered + queued + unreachable;
  const would = `apply policy on ${countText(all, "envoy")}`;
  const more = dryRunFields(dryRun, would);
  const counted: readonly HeadingLine[] = [
    ["delivered", countText(delivered, "envoy")],
    ["queued", countText(queued, "envoy")],
    ["unreachable", countText(unreachable, "envoy")],
  ];
  const heading = [...(dryRun ? dryRunLine(more) : counted)];
  if (report.envoys.length < all) heading.push(["not listed", countText(all - report.envoys.length, "envoy")]);
  showReport<Envoy>(session, {
    rows: report.envoys,
    columns: dryRun ? columns.filter(({ name }) => name !== "RESULT") : columns,
    nameOf: ({ hostname }) => hostname,
    json: () => ({ ...report, missing, ...more }),
    heading,
  });
  session.note(
    dryRun ? dryRunNote(would) : `Asked ${countText(all, "envoy")} to apply policy; delivered to ${delivered}.`,
  );
  throwIfPartial({ report, missing });
}

function throwIfPartial({ report, missing }: Pick<Pushed, "report" | "missing">): void {
  if (missing.length > 0) {
    const value = missing.map(({ name, why }) => `${name} (${why})`).join(", ");
    const message = "Some bolts did not answer; their envoys were perhaps not asked to apply policy.";
    throw new Refused({ code: "ANSWERS_MISSING", message, value, next: "vigocli spanner status" });
  }
  if (report.unknown.length === 0) return;
  const value = report.unknown.join(", ");
  const message = "No bolt serves an envoy of this name or key.";
  throw new Refused({ code: "ENVOY_UNKNOWN", message, value, next: "vigocli envoys list" });
}
