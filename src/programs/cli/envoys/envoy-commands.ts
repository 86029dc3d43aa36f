/**
 * The group `envoys` with `list`, `show` and `expected`, which cover all bolts; and `spanner bolt envoys` for one bolt.
 */
import { Option, type Command } from "commander";
import type { EnvoyJson } from "../../../adapters/status/envoy-json.ts";
import { isCopyUnread } from "../../../adapters/status/pair-text.ts";
import { countText, shortId } from "../../../adapters/wording/amount-text.ts";
import {
  countLine,
  envoyColumns,
  sourceLines,
  whereText,
  ownNameColumns,
} from "../../../adapters/terminal/envoy-listing.ts";
import type { Column, HeadingLine } from "../../../adapters/terminal/listing.ts";
import { wallText } from "../../../core/kernel/time.ts";
import type { VerbInput } from "../../admin-api/verbs.ts";
import { envoyWords } from "../../admin-api/words.ts";
import { attachList, attachShow, missingIn, unanswered, withExample, wideOnly } from "../actions.ts";
import type { FleetKey } from "../../../core/fleet-model/fleet-row.ts";
import { encodeEnvoyCursor } from "../../../core/rooms/fleet/query/cursors.ts";
import { comparePositions, positionOf } from "../../../core/protocol/envoy-order.ts";
import { envoyPageMax, type EnvoySort } from "../../../core/protocol/envoys.ts";
import { cutList, limitOf, noteMoreRows, readPages, type PagedList, type Pages } from "../pages.ts";
import { addCount } from "./envoy-count.ts";
import { filterOf, filterOptions, isFiltered, searchFilters, type FilterOptions } from "./envoy-filter.ts";
import { factColumns, noteUntold } from "./envoy-facts.ts";
import { factLines, noFactsText } from "../../../adapters/wording/fact-text.ts";
import { factNames } from "../../../core/policy/facts.ts";
import { addEnvoysUpgrade } from "./envoy-upgrade.ts";
import { addEnvoyOutCommands } from "./envoy-out-commands.ts";
import { addEnvoyTokenCommands } from "./envoy-token-commands.ts";
import type { CliHost } from "../host.ts";
import { badUsage, refusalIn, type Answer, type Session } from "../session.ts";
import { duplicateAdvice, duplicateText } from "../../../adapters/wording/duplicate-text.ts";
import { momentText } from "../../../adapters/terminal/moments.ts";
import { askByName, envoyNames } from "./envoy-names.ts";
import { addEnvoyAdmit } from "./envoy-admit.ts";
import { addEnvoysPush } from "../runs/push-commands.ts";
import { unservedText } from "../../../adapters/wording/unserved-text.ts";
import { pauseWord, termsText } from "../../../adapters/wording/pause-text.ts";
import { addHoldCommands } from "../pauses/pause-commands.ts";
import { addInventory } from "./envoy-inventory.ts";
import { hasEphemeralForm } from "../../../core/pattern/ephemeral.ts";
import { shownState } from "../../../adapters/wording/applied-text.ts";
import { downloadText } from "../../../adapters/wording/download-text.ts";

export interface Outputs {
  readonly "envoys list": Answer<"envoys">;
  readonly "spanner bolt envoys": Answer<"envoys">;
  readonly "envoys show": Answer<"envoy-show">;
  readonly "envoys expected": Answer<"expected">["envoys"];
}

const unservedNote =
  "Machines that have lost their bolt are served again at their next check-in. If a machine is gone for good, run vigocli envoys remove HOST";

type Listed = Pick<Answer<"envoys">, "envoys" | "next">;

interface SourceOptions {
  readonly source?: "local" | "fanout";
  readonly maxAge?: string;
  readonly require?: "fresh";
}

interface ListOptions extends SourceOptions, FilterOptions {
  readonly search?: string;
  readonly limit?: string;
  readonly cursor?: string;
  readonly all: boolean;
}

export function addEnvoyCommands(root: Command, host: CliHost): void {
  const group = root.command("envoys").description("The machines of the fleet, whichever bolt serves them.");
  withExample(group, "vigocli envoys list --failing", "vigocli envoys show web-1.east.example.com");
  group.addHelpText("after", "\nTo rename a machine: make a token for the new name, and there run vigo rename NAME.");
  addList(group, host);
  addCount(group, host);
  addShow(group, host);
  addInventory(group, host);
  addEnvoysExpected(group, host);
  addEnvoyOutCommands(group, host);
  addEnvoyAdmit(group, host);
  addEnvoyTokenCommands(group, host);
  addEnvoysPush(root, group, host);
  addHoldCommands(group, host);
  addEnvoysUpgrade(group, host);
}

/** `spanner bolt envoys B`. */
export function addBoltEnvoys(group: Command, host: CliHost): void {
  const command = listOptions(
    group.command("envoys").description("The envoys that one bolt serves.").argument("<bolt>"),
  );
  withExample(command, "vigocli spanner bolt envoys east-1 --misplaced");
  attachList<ListOptions>(command, host, async (session, options, [bolt = ""]) => {
    await showList(session, { ...options, bolt });
  });
}

function addList(group: Command, host: CliHost): void {
  const command = listOptions(
    group
      .command("list")
      .description("The envoys of all bolts; exit 3 when a bolt is missing. Just enrolled: envoys expected."),
  );
  command.option("--bolt <bolt>", "only envoys of this bolt");
  withExample(
    command,
    "vigocli envoys list --hostname 'web*.east.example.com' --sort-by -last-run",
    "vigocli envoys list --source fanout -o jsonl",
    "vigocli envoys list --pending -o name",
    "vigocli envoys list --fact release=12 --fact 'kernel<6.1.0-30'",
  );
  attachList<ListOptions>(command, host, async (session, options) => {
    const listed = await showList(session, options);
    const isWhole = session.isTable && options.source !== "local" && session.options.filter.length === 0;
    if (isWhole && (options.cursor ?? options.search) === undefined && !isFiltered(options))
      await noteExpected(session, listed);
  });
}

function listOptions(command: Command): Command {
  filterOptions(command.option("--hostname <pattern>", "only envoys whose hostname matches"))
    .addOption(
      new Option(
        "--search <text>",
        "only envoys with this address, or with this text in their hostname, or else in their nodename",
      ).conflicts("hostname"),
    )
    .option("--limit <count>", "only the first so many; with --cursor 500 unless given")
    .option("--cursor <cursor>", "go on after an earlier page: its `next` in -o json")
    .option("--all", "all rows, also after --cursor; --limit is then the size of a page", false)
    .addHelpText("after", `\n--sort-by takes: ${envoyWords.sort.join(", ")}`);
  return sourceOptions(command);
}

function sourceOptions(command: Command): Command {
  return command
    .addOption(
      new Option("--source <source>", "use cached data, or ask every bolt; else as fallback_admin says").choices([
        "local",
        "fanout",
      ]),
    )
    .option("--max-age <duration>", "use cached data up to this age; ask the bolt itself for newer")
    .addOption(new Option("--require <what>", "ask every bolt whose copy is stale").choices(["fresh"]));
}

/** Prints the envoys, and then throws if the part of a bolt is missing. */
async function showList(session: Session, given: ListOptions): Promise<Listed> {
  const options = { ...given, ...(given.search !== undefined && (await searchFilters(session, given.search, given))) };
  const { pages, rows: envoys, next, bolts, complete } = await readEnvoys(session, options);
  const [first] = pages;
  const lastSeen = Object.fromEntries(pages.flatMap((page) => Object.entries(page.lastSeen ?? {})));
  const roughlySeen = pages.flatMap((page) => page.roughlySeen ?? []);
  // Without headers, scripts find columns by their position.
  const showsOwn =
    session.options.headers &&
    (given.search !== undefined || envoys.some(({ hostname }) => hasEphemeralForm(hostname)));
  session.show({
    rows: envoys,
    columns: columnsOf(session, options, { lastSeen, roughlySeen }, showsOwn ? envoys : []),
    nameOf: ({ hostname }) => hostname,
    json: (rows) => ({ envoys: rows, next, complete, vector: first.vector, bolts, lastSeen, roughlySeen }),
    isSorted: true,
    isFiltered: true,
    footing: [["shown", countLine(envoys.length, next === null)], ...sourceLines(bolts)],
  });
  // `why` is null if a copy was used by choice, and not because its bolt failed to answer.
  const unasked = new Set(bolts.flatMap(({ bolt, source, why }) => (source === "cache" && why === null ? bolt : [])));
  const isUntold = envoys.some(({ envoy, bolt, moving }) => unasked.has(bolt) && !(envoy in lastSeen) && !moving);
  if (session.isTable && session.options.headers && isUntold && options.at === undefined)
    session.note("A ? marks a value that this server has not received. To ask every bolt, add --source fanout.");
  if (envoys.some(({ duplicate }) => duplicate !== undefined))
    session.note(`Duplicate means that two machines use the same key. Next, ${duplicateAdvice}`);
  if (envoys.some(({ unserved }) => (unserved ?? "silent") !== "silent")) session.note(unservedNote);
  noteMoreRows(session, { next });
  await noteUntold(session, filterOf(options));
  if (!complete) throw unanswered(missingIn({ complete, bolts }));
  return { envoys, next };
}

/**
 * What may take several pages is fetched whole, in the order of hostnames, and sorted here. In any other order, a
 * machine that changes between two pages would be missed or listed twice.
 */
async function readEnvoys(session: Session, options: ListOptions): Promise<Pages<Answer<"envoys">, EnvoyJson>> {
  const { all, cursor = null } = options;
  const given = options.limit === undefined ? undefined : limitOf(options.limit);
  const limit = all ? Infinity : (given ?? (cursor === null ? Infinity : envoyPageMax));
  const { sort, isFalling } = orderOf(session.options.sortBy);
  const mayTakePages = limit > envoyPageMax || session.options.filter.length > 0;
  const isSortedHere = cursor === null && sort !== "hostname" && mayTakePages;
  const order = {
    sort: isSortedHere ? "hostname" : sort,
    falling: isFalling && !isSortedHere ? "true" : "false",
  } as const;
  const input = { ...filterOf(options), ...order, ...sourceOf(options) };
  const list: PagedList<Answer<"envoys">, EnvoyJson> = {
    pageMax: Math.min((all ? given : undefined) ?? envoyPageMax, envoyPageMax),
    ask: (after, size) => session.ask("envoys", { ...input, cursor: after, limit: String(size) }),
    filter: session.options.filter,
    rowsOf: ({ envoys }) => envoys,
    columnsOf: (page) => columnsOf(session, options, page, "any"),
  };
  const read = await readPages(list, cursor, isSortedHere ? Infinity : limit);
  if (!isSortedHere) return read;
  const placed = read.rows.map((row) => ({ row, position: positionOf(row as EnvoyJson & FleetKey, sort) }));
  placed.sort((a, b) => comparePositions(a.position, b.position, isFalling));
  const position = placed.length > limit ? placed[limit - 1]?.position : undefined;
  const next = position === undefined ? null : encodeEnvoyCursor({ sort, descending: isFalling, position, silent: [] });
  return { ...read, rows: placed.slice(0, limit).map(({ row }) => row), next };
}

/** `named` are the rows whose own names get columns. */
function columnsOf(
  session: Session,
  { fact }: ListOptions,
  { lastSeen = {}, roughlySeen = [] }: Pick<Answer<"envoys">, "lastSeen" | "roughlySeen">,
  named: readonly EnvoyJson[] | "any",
): readonly Column<EnvoyJson>[] {
  const ofFilter = factColumns(fact);
  const own = ownNameColumns<EnvoyJson>(named, ({ facts }) => facts);
  return [
    ...envoyColumns(lastSeen, new Set(roughlySeen), session.format === "table" && session.options.headers),
    ...ofFilter,
    ...own.filter(({ name }) => ofFilter.every((other) => other.name !== name)),
  ];
}

function orderOf(sortBy: string | undefined): { readonly sort: EnvoySort; readonly isFalling: boolean } {
  const text = sortBy?.replace(/^-/u, "").toLowerCase() ?? "hostname";
  const sort = envoyWords.sort.find((name) => name === text);
  if (sort === undefined) {
    throw badUsage("Cannot sort envoys by this field.", text, `--sort-by with one of ${envoyWords.sort.join(", ")}`);
  }
  return { sort, isFalling: sortBy?.startsWith("-") === true };
}

function sourceOf({
  source,
  maxAge,
  require,
}: SourceOptions): Pick<VerbInput<"envoys">, "source" | "maxAge" | "require"> {
  return { source: source ?? null, maxAge: maxAge ?? null, require: require ?? null };
}

function addShow(group: Command, host: CliHost): void {
  const command = sourceOptions(
    group
      .command("show")
      .description(`One envoy, by ${envoyNames}; or by its IP address or nodename.`)
      .argument("<envoy>"),
  );
  withExample(command, "vigocli envoys show web-1.east.example.com", "vigocli envoys show 3f9a61c0de -o json");
  attachShow<SourceOptions>(command, host, async (session, options, [envoy = ""]) => {
    const ask = (name: string) => session.ask("envoy-show", { envoy: name, ...sourceOf(options) });
    const shown = await askByName(session, envoy, ask);
    session.showFacts(factsOf(session, shown), shown, shown.envoy.hostname);
    if (!shown.complete) throw unanswered(missingIn(shown));
  });
}

function factsOf(
  session: Session,
  { envoy, voucher, seenMs, isRoughlySeen, download, bolts }: Answer<"envoy-show">,
): readonly HeadingLine[] {
  const when = (ms: number | null): string =>
    ms === null || ms === 0 ? "-" : session.options.headers ? momentText(ms, session.host.nowMs()) : wallText(ms);
  const shown = shownState(envoy);
  const source = bolts.find(({ bolt }) => bolt === envoy.bolt);
  const unknown = source?.source === "cache" && source.why === null ? "told with --source fanout" : "not known";
  return [
    ["hostname", envoy.hostname],
    ["key", envoy.envoy],
    ["bolt", whereText(envoy, when)],
    ...(envoy.duplicate === undefined
      ? []
      : ([
          ["duplicate", duplicateText(envoy.duplicate)],
          ["next", duplicateAdvice],
        ] as const)),
    ...(envoy.pauses ?? []).map((pause) => [pauseWord(pause), termsText(pause)] as const),
    ["status", envoy.status],
    ["drift", envoy.drift],
    ["reachability", (session.options.headers ? shown : envoy).reachability],
    ["last seen", seenMs === null ? unknown : `${when(seenMs)}${isRoughlySeen === true ? " or later" : ""}`],
    ["last run", envoy.lastRun === 0 ? "-" : `${envoy.lastRun}, ${when(envoy.lastRunMs)}`],
    ...(download && session.options.headers
      ? [["under way", `${downloadText(download)} when last seen`] as const]
      : []),
    ["policy", envoy.policyVersion === 0 ? "-" : `${envoy.policyVersion}`],
    [
      "applied",
      download && shown.policyState === "waiting"
        ? "waiting: a rollout is under way, and so is a run"
        : appliedTexts[shown.policyState],
    ],
    ["fingerprint", envoy.fingerprint],
    ...wideOnly(session, ["placement", `${envoy.fence}.${envoy.generation}, by ${envoy.placedBy}`]),
    ["token", voucher ?? (source?.source === "cache" ? unknown : "-")],
    ["agent", envoy.agent ? agentText(envoy.agent) : unknown],
    // Without headers, scripts find lines by their position.
    ...(!session.options.headers
      ? []
      : envoy.facts
        ? factLines(envoy.facts, factNames)
        : [["facts", noFactsText] as const]),
    ...sourceLines(bolts),
  ];
}

const appliedTexts = {
  applied: "yes",
  "not-applied": "no: the machine has the live policy, and its last run could apply none of it",
  waiting: "waiting: a rollout is under way, and the machine has not received the new version or has reverted it",
  pending: "pending: the machine has not applied the live policy yet",
  "no-policy": "no policy: no line matches its hostname, so it is left as it is",
  unknown: "not known",
} as const;

function agentText({ version, level, isTooOld }: NonNullable<Answer<"envoys">["envoys"][number]["agent"]>): string {
  return `${version ?? "-"}, level ${level}${isTooOld === true ? ", too old for its policy" : ""}`;
}

/* `envoys expected`: envoys that enrolled or were handed over and have not checked in. */

type Expected = Answer<"expected">["envoys"][number];

const columns: readonly Column<Expected>[] = [
  { name: "HOSTNAME", of: ({ hostname }) => hostname },
  { name: "KEY", of: ({ envoy }) => shortId(envoy) },
  { name: "BOLT", of: ({ boltName }) => boltName },
  { name: "WHY", of: ({ why, unserved }) => (unserved === undefined ? why : unservedText(unserved)) },
];

/**
 * Notes below a list of all envoys how many expected ones are not in it. Sends no request when notes are not shown. An
 * error here does not fail the command, because the list is complete.
 */
async function noteExpected(session: Session, { envoys, next }: Listed): Promise<void> {
  if (session.options.quiet || session.options.watch) return;
  const answer = await session.ask("expected", {}).catch(refusalIn);
  if ("code" in answer)
    return session.note(`Could not check for machines that are still expected to check in (${answer.code}).`);
  if (answer.missing.length > 0) await noteUnreadCopies(session);
  const listed = new Set(envoys.map(({ envoy }) => envoy));
  // A moving or overdue envoy may be on a later page, so it counts as not listed only when there is no further one.
  const others = answer.envoys.filter(
    ({ envoy, why, isOverdue }) => !listed.has(envoy) && (next === null || (why !== "moved" && isOverdue !== true)),
  );
  if (others.length === 0) return;
  const count = `${answer.more ? "At least " : ""}${countText(others.length, "more machine")}`;
  const what = others.every(({ why }) => why === "enrolled") ? "enrolled" : "enrolled or moved";
  session.note(
    `${count} ${others.length === 1 ? "has" : "have"} ${what} but not checked in yet. For a list, run vigocli envoys expected`,
  );
}

/** At a standby that is not promoted yet, a list that lacks machines would look like a loss of data. */
async function noteUnreadCopies(session: Session): Promise<void> {
  const answer = await session.ask("status", {}).catch(refusalIn);
  if ("code" in answer) return;
  const { status } = answer;
  for (const { name } of status.pair?.primaries.filter((one) => isCopyUnread(status, one)) ?? [])
    session.note(
      `Server ${name} did not answer, so its machines are listed as of its last heartbeat. ` +
        `Promoting the standby adds any newer machines from the standby's copy.`,
    );
}

function addEnvoysExpected(envoys: Command, host: CliHost): void {
  const command = envoys
    .command("expected")
    .description(
      "Machines that enrolled, move or lost their bolt, and have not checked in. Unconfirmed ones need envoys admit.",
    );
  withExample(command, "vigocli envoys expected", "vigocli envoys remove web-1.east.example.com");
  attachList(command, host, async (session) => {
    const { envoys: rows, more, missing } = await session.ask("expected", {});
    session.show({
      rows,
      columns,
      nameOf: ({ hostname }) => hostname,
      json: (shown) => shown,
      whenEmpty: "No envoys are expected.",
    });
    if (rows.some(({ why }) => why === "unconfirmed"))
      session.note(
        "Unconfirmed machines were known only to a former bolt. If one is yours, run vigocli envoys admit KEY",
      );
    if (session.isTable && rows.some(({ why }) => why === "moved"))
      session.note("A moved machine is assigned to the bolt shown. Its move is finished once it checks in there.");
    if (rows.some(({ unserved }) => unserved !== undefined)) session.note(unservedNote);
    if (missing.length > 0) throw unanswered(missing);
    if (more)
      throw cutList(
        "The list is truncated: it shows only the first machines of each bolt.",
        "to look a machine up, run vigocli envoys show NAME",
      );
  });
}
