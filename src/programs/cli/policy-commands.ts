/** `config publish`, `status`, `history`, `diff` and `rollback`: the policy of the fleet. */
import type { Command } from "commander";
import { Refused } from "../../adapters/os/refused.ts";
import { countText, shortId } from "../../adapters/terminal/amount-text.ts";
import type { Column, HeadingLine } from "../../adapters/terminal/listing.ts";
import { compareText } from "../../core/kernel/collections.ts";
import { wallText } from "../../core/kernel/time.ts";
import type { AnswerJson } from "../admin-api/answer-json.ts";
import type { VerbInput } from "../admin-api/verbs.ts";
import { ageColumn } from "../../adapters/terminal/moments.ts";
import type { MutationOptions } from "./actions.ts";
import { asMutation, attach, attachList, attachShow, showOutcome, withExample } from "./actions.ts";
import { prepareOn, showMachine } from "./machine-dry-run.ts";
import type { CliHost } from "./host.ts";
import type { Session } from "./session.ts";
import { answerOf } from "./session.ts";
import { behindOf } from "./left-behind.ts";
import { lackText, refusedAbove } from "../../adapters/terminal/trouble-text.ts";

type Published = Extract<AnswerJson, { answer: "published" }>;
type Version = Extract<AnswerJson, { answer: "policy-history" }>["versions"][number];
type Serving = Extract<AnswerJson, { answer: "policy-status" }>["bolts"][number];

interface PublishOptions extends MutationOptions {
  readonly message: string;
  readonly leaveBehind: boolean;
  readonly on?: string;
}

export function addPolicyCommands(group: Command, host: CliHost): void {
  const publish = asPublish(
    group
      .command("publish")
      .description("Publish the policy in the server's stacks/ to the whole fleet. Shows the changes first."),
  );
  withExample(
    publish,
    "vigocli config publish --dry-run",
    "vigocli config publish --dry-run --on web1.example.com",
    'vigocli config publish --message "motd for web"',
  );
  attach<PublishOptions>(publish, host, (session, options) => {
    prepareOn(session, options);
    return publishWithPreview(session, options.dryRun, (isDry) =>
      session.ask("config-publish", inputOf(options, isDry)),
    );
  });
  const rollback = asPublish(
    group
      .command("rollback")
      .description("Publish an old version again, as a new one.")
      .argument("<version>", "its number, or the beginning of its row"),
  );
  withExample(rollback, "vigocli config rollback 3 --dry-run");
  attach<PublishOptions>(rollback, host, (session, options, [version = ""]) => {
    prepareOn(session, options);
    return publishWithPreview(session, options.dryRun, (isDry) =>
      session.ask("config-rollback", { version, ...inputOf(options, isDry) }),
    );
  });
  const status = group.command("status").description("The version of the policy that each bolt serves.");
  withExample(status, "vigocli config status --watch");
  attachList(status, host, (session) => showStatus(session));
  const history = group.command("history").description("The versions that were published; which is live, and by whom.");
  withExample(history, "vigocli config history -o wide");
  attachList(history, host, (session) => showHistory(session));
  const diff = group
    .command("diff")
    .description("What a version changed: lines, crates and resources, against the version before it.")
    .argument("<version>", "its number, or the beginning of its row");
  withExample(diff, "vigocli config diff 3");
  attachShow(diff, host, (session, _options, [version = ""]) => showChanges(session, version));
}

function asPublish(command: Command): Command {
  return asMutation(command)
    .option("--message <text>", "a comment for the history", "")
    .option("--on <host>", "with --dry-run: ask the agent of this machine what it would change there")
    .option("--leave-behind", "publish although bolts are too old to read it; they keep the policy before", false);
}

/** Servers of earlier releases do not know the last fields. */
function inputOf({ message, leaveBehind, on }: PublishOptions, dryRun: boolean): VerbInput<"config-publish"> {
  return { message, dryRun, ...(leaveBehind ? { leaveBehind } : {}), ...(on === undefined ? {} : { on }) };
}

/** What a server may take to check large stacks. */
const checkingMs = 180_000;

/** Shows the changes of a dry run and asks for confirmation; then publishes. */
async function publishWithPreview(
  session: Session,
  isDryRun: boolean,
  ask: (isDryRun: boolean) => Promise<AnswerJson>,
): Promise<void> {
  if (!session.hasTimeout) session.timeoutMs += checkingMs;
  const mustAsk = !isDryRun && session.options.yes !== true;
  if (mustAsk && !session.host.canConfirm) await session.confirm("", false, reaches);
  if (isDryRun || mustAsk) {
    const planned = answerOf(await ask(true), "published");
    if (isDryRun) return showPublished(session, planned, true);
    for (const [what, name] of changesOf(planned)) session.note(`  ${what} ${name}`);
    for (const [what, text] of leavingOf(planned)) session.note(`  ${what}: ${text}`);
    const changes = countText(planned.changes.length + planned.more, "change");
    const question = [
      `${changes}.`,
      ...[...behindOf(planned), ...displacedOf(planned)].map(([what, names]) => `${capital(what)}: ${names}.`),
    ];
    if (planned.isNew)
      await session.confirm(`${question.join(" ")} Publish version ${planned.version}?`, false, reaches);
  }
  showPublished(session, answerOf(await ask(false), "published"), false);
}

function displacedOf({ displaced }: Published): readonly HeadingLine[] {
  if (displaced === undefined) return [];
  return [["no rollback any more", `to version ${displaced.join(", ")}, whose files give way to the new ones`]];
}

/** What leaves the policy, and what becomes of it. */
function leavingOf({ leaving }: Pick<Published, "leaving">): readonly HeadingLine[] {
  if (leaving === undefined) return [];
  const { stays, jobs, uncounted } = leaving;
  const on = ({ machines }: { readonly machines: number }): string => `on ${countText(machines, "machine")}`;
  const sum = (group: typeof stays, noun: string): string => {
    const hidden = group.count - group.resources.length;
    return `${countText(group.count, noun)} ${on(group)}${hidden === 0 ? "" : ` (${hidden} not shown)`}`;
  };
  const lines: HeadingLine[] = [];
  if (stays.count > 0) lines.push(["no longer managed", sum(stays, "resource")]);
  for (const one of stays.resources)
    lines.push(["stays", `${one.resource} ${on(one)}; to take it away: ${one.removeWith}`]);
  if (jobs.count > 0) lines.push(["removed in an hour", `${sum(jobs, "cron job")}, unless back in the policy by then`]);
  for (const one of jobs.resources) lines.push(["goes", `${one.resource} ${on(one)}; at once: ${one.removeWith}`]);
  if (uncounted.length > 0)
    lines.push(["not counted", `the machines of ${uncounted.join(", ")}, which did not answer`]);
  return lines;
}

const capital = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

const reaches = "This reaches every machine of the fleet";

function showPublished(session: Session, published: Published, isDryRun: boolean): void {
  const { version, row, tree, isNew, unseen, behind, displaced, leaving, changes, more } = published;
  showOutcome(session, {
    isDryRun,
    would: isNew ? `publish version ${version}` : `publish nothing: version ${version} says the same and is live`,
    done: isNew
      ? `Version ${version} is published; see it arrive with vigocli config status --watch.`
      : `Version ${version} says the same and is live already; nothing was changed.`,
    facts: [
      ["version", String(version)],
      ["tree", shortId(tree)],
      ...(row === null ? [] : [["row", shortId(row)] as const]),
      ...changesOf(published),
      ...leavingOf(published),
      ...behindOf(published),
      ...displacedOf(published),
    ],
    json: {
      version,
      row,
      tree,
      isNew,
      unseen,
      ...(behind === undefined ? {} : { behind }),
      ...(displaced === undefined ? {} : { displaced }),
      changes,
      more,
      ...(leaving === undefined ? {} : { leaving }),
      ...(published.on === undefined ? {} : { on: published.on }),
    },
    name: String(version),
  });
  if (published.on !== undefined) showMachine(session, published.on);
}

function changesOf({ unseen, changes, more }: Pick<Published, "unseen" | "changes" | "more">): readonly HeadingLine[] {
  const shown = changes.map(({ what, of, name }) => [`${what} ${of}`, name] as const);
  const others = more === 0 ? [] : [["more", `${countText(more, "change")} not shown`] as const];
  const why = `version ${unseen} is live and not here yet, so what of it would go is not shown; ask again in a moment`;
  return [...(unseen === null ? [] : [["unseen", why] as const]), ...shown, ...others];
}

async function showStatus(session: Session): Promise<void> {
  const { live, complete, bolts: unsorted } = answerOf(await session.ask("config-status", {}), "policy-status");
  const { versions } = answerOf(await session.ask("config-history", {}), "policy-history");
  const refused = refusedAbove(versions, live?.version ?? 0);
  const bolts = unsorted.toSorted((a, b) => compareText(a.name, b.name) || compareText(a.bolt, b.bolt));
  const isSame = ({ serves }: Serving): boolean =>
    serves !== null && serves.row === live?.row && serves.tree === live.tree;
  const says = (one: Serving): string => {
    if (one.missing !== null) return `no answer: ${one.missing}`;
    if (one.serves === null) return live === null ? "nothing published" : "nothing yet";
    return isSame(one) ? "live" : "another";
  };
  const columns: readonly Column<Serving>[] = [
    { name: "NAME", of: ({ name }) => name },
    { name: "KEY", of: ({ bolt }) => shortId(bolt), wide: true },
    {
      name: "VERSION",
      of: ({ serves }) => (serves === null ? "-" : String(serves.version)),
      sortKey: ({ serves }) => serves?.version ?? null,
    },
    { name: "TREE", of: ({ serves }) => shortId(serves?.tree ?? null) },
    { name: "ROW", of: ({ serves }) => shortId(serves?.row ?? null), wide: true },
    { name: "SERVES", of: says, tone: (one) => (says(one) === "live" ? "good" : "warning") },
  ];
  const json = (rows: readonly Serving[]): unknown => ({ live, refused, bolts: rows, complete });
  const heading: readonly HeadingLine[] = [
    ["live", live === null ? "nothing was published" : `version ${live.version}, tree ${shortId(live.tree)}`],
    ...versions.flatMap(({ lacks }): HeadingLine[] => (lacks === undefined ? [] : [["files", lackText(lacks)]])),
    ...refused.map(({ version, authorName, refusedFor }): HeadingLine => {
      return [
        "refused",
        `version ${version} by ${authorName ?? "this server"}: no bolt may serve it, ${refusedFor ?? ""}`,
      ];
    }),
  ];
  session.show({ rows: bolts, columns, nameOf: ({ name }) => name, json, heading });
  if (complete) return;
  const missing = bolts.filter((one) => one.missing !== null).map(({ name }) => name);
  const message = `${countText(missing.length, "bolt")} did not answer.`;
  throw new Refused({ code: "ANSWERS_MISSING", message, value: missing.join(", "), next: "vigocli doctor" });
}

async function showHistory(session: Session): Promise<void> {
  const { versions, older } = answerOf(await session.ask("config-history", {}), "policy-history");
  const columns: readonly Column<Version>[] = [
    { name: "VERSION", of: ({ version }) => String(version), sortKey: ({ version }) => version },
    ageColumn("PUBLISHED", ({ wallMs }) => wallMs),
    { name: "BY", of: ({ authorName }) => authorName ?? "this server" },
    { name: "TREE", of: ({ tree }) => shortId(tree) },
    { name: "ROW", of: ({ row }) => shortId(row), wide: true },
    {
      name: "STATE",
      of: ({ isLive, isHeld, refusedFor }) =>
        isLive ? "live" : refusedFor !== null ? "refused" : isHeld ? "kept" : "gone",
      tone: ({ isLive, refusedFor }) => (isLive ? "good" : refusedFor !== null ? "warning" : undefined),
    },
    { name: "MESSAGE", of: ({ comment }) => comment },
  ];
  const heading: readonly HeadingLine[] = older === 0 ? [] : [["older", `${countText(older, "version")} not shown`]];
  session.show({
    rows: versions,
    columns,
    nameOf: ({ version }) => String(version),
    json: (rows) => ({ versions: rows, older }),
    heading,
  });
}

async function showChanges(session: Session, text: string): Promise<void> {
  const answer = answerOf(await session.ask("config-diff", { version: text }), "policy-changes");
  const { version, before, changes, more } = answer;
  const facts: readonly HeadingLine[] = [
    ["version", String(version.version)],
    ["compared with", before === null ? "nothing: it is the first" : `version ${before}`],
    ["published", `${wallText(version.wallMs)} by ${version.authorName ?? "this server"}`],
    ["message", version.comment],
    ...changesOf({ unseen: null, changes, more }),
  ];
  session.showFacts(facts, { version, before, changes, more }, String(version.version));
}
