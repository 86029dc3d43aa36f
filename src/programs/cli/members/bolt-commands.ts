/** `spanner bolt`: list, show, invite, join, remove, repoint. */
import { resolve } from "node:path";
import { setTimeout as wait } from "node:timers/promises";
import type { Command } from "commander";
import { ageText, shortId, roundTripText, skewText, countText } from "../../../adapters/wording/amount-text.ts";
import { wallText } from "../../../core/kernel/time.ts";
import { claimTexts } from "../../../core/roster/rest.ts";
import type { BoltJson } from "../../../adapters/status/status-json.ts";
import { Refused } from "../../../adapters/os/refused.ts";
import { closedPortWarnings } from "./closed-port.ts";
import { loadRecoveryKey, removeByRecoveryKey, type Removed } from "./recovery-key.ts";
import {
  attachList,
  attachMutation,
  attachShow,
  dryRunFields,
  dryRunNote,
  showOutcome,
  wideOnly,
  withExample,
  type DryRunFields,
  type Mutation,
  type MutationOptions,
} from "../actions.ts";
import { addReassign } from "../placement/placement-commands.ts";
import { addDrainCommands } from "../placement/drain-commands.ts";
import { addBoltRuns } from "../runs/run-commands.ts";
import { addBoltEnvoys } from "../envoys/envoy-commands.ts";
import { badUsage, refusalIn, type Answer, type Session } from "../session.ts";
import {
  boltColumns,
  counterText,
  statusText,
  boltRows,
  type BoltRow,
  boltJsonOf,
} from "../../../adapters/terminal/status-listing.ts";
import { askStatus } from "./status.ts";
import type { CliHost } from "../host.ts";
import { nameOf } from "../../../adapters/status/trouble-text.ts";
import type { InviteJson } from "../../admin-api/verbs/members.ts";
import { confirmRemoval, noteWhatIsLeft } from "../journal/what-goes.ts";
import { explainSkippedRestart, noteRestRefused, overlapAdvice } from "./prepare.ts";
import { askPreview, requireFullIds, reviewCut } from "./cut-preview.ts";
import { Preview, showWarnings, type Warned } from "./preview.ts";
import { joinAgain } from "./join-again.ts";
import { addBoltPush } from "../runs/push-commands.ts";
import { askForSecret, noteShortName } from "../access/secret-output.ts";
import type { HeadingLine } from "../../../adapters/terminal/listing.ts";
import { noteSince, noteUndone, undoRemovals, timeOfTheft, type UndoneRemovals } from "./undo-removals.ts";
import { waitingText } from "../../../adapters/wording/unserved-text.ts";
import { commaSeparated, repeated } from "../../../adapters/input/command-line.ts";
import { listedByBolt } from "../../../adapters/status/unserved-json.ts";
import { boundedInput, fileInput } from "../../../adapters/os/user-text.ts";

export interface Outputs {
  readonly "spanner bolt list": readonly BoltJson[];
  readonly "spanner bolt show": BoltJson;
  readonly "spanner bolt invite": Mutation<"invite", "invite" | "bundle" | "code">;
  readonly "spanner bolt join": Mutation<"join", "bolt" | "sponsor" | "admit"> & Warned;
  readonly "spanner bolt remove": Answer<"remove"> &
    DryRunFields &
    Warned & { readonly undoneRemovals?: UndoneRemovals };
  readonly "spanner bolt repoint": Mutation<"repoint", "bolt" | "address">;
}

export function addBoltCommands(spanner: Command, host: CliHost): void {
  const group = spanner
    .command("bolt")
    .description("The bolts of the spanner. B is a name, a unique prefix, or the full key.");
  withExample(group, "vigocli spanner bolt list -o wide", "vigocli spanner bolt show east-1");
  addList(group, host);
  addShow(group, host);
  addBoltEnvoys(group, host);
  addBoltRuns(group, host);
  addInvite(group, host);
  addJoin(group, host);
  addRemove(group, host);
  addRepoint(group, host);
  addReassign(group, host);
  addDrainCommands(group, host);
  addBoltPush(group, host);
}

function addList(group: Command, host: CliHost): void {
  const command = group.command("list").description("All bolts, as this one sees them.");
  withExample(
    command,
    "vigocli spanner bolt list --filter status=stale --sort-by -last-seen",
    "vigocli spanner bolt list -o name",
  );
  attachList(command, host, async (session) => {
    const status = await askStatus(session);
    const bolts = boltRows(status);
    session.show({
      rows: bolts,
      columns: boltColumns,
      nameOf: ({ name }) => name,
      json: (rows) => rows.map(boltJsonOf),
    });
    for (const [bolt, { name, counters }] of listedByBolt(status))
      if (counters.envoys > 0 && !bolts.some(({ id }) => id === bolt))
        session.note(
          `The former bolt ${name} has left ${countText(counters.envoys, "envoy")} behind; see vigocli envoys list --unserved`,
        );
  });
}

function addShow(group: Command, host: CliHost): void {
  const command = group.command("show").description("All that this bolt knows about one bolt.").argument("<bolt>");
  withExample(command, "vigocli spanner bolt show east-1");
  attachShow(command, host, async (session, _options, [bolt = ""]) => {
    const { status, bolt: id } = await session.ask("bolt-show", { bolt });
    const found = boltRows(status).find((one) => one.id === id);
    if (found === undefined)
      throw new Refused({
        code: "BOLT_UNKNOWN",
        message: "This bolt is not a member of the spanner. It may have left, or been removed.",
        value: bolt,
        next: "vigocli spanner bolt list",
      });
    session.showFacts(factsOf(found), boltJsonOf(found), found.name);
  });
}

function factsOf(bolt: BoltRow): readonly HeadingLine[] {
  const { addresses, linkBreaks } = bolt;
  return [
    ["name", bolt.name],
    ["key", bolt.id],
    ["status", statusText(bolt)],
    ["last seen", `${ageText(bolt.ageMs)} (stale after ${ageText(bolt.staleAfterMs)})`],
    ["rows", bolt.rowsAgeMs === null ? "none are held" : `${ageText(bolt.rowsAgeMs)} old`],
    ["connection", bolt.heardBy],
    ["link", bolt.linkUp === null ? "-" : bolt.linkUp ? "up" : "down"],
    ["round trip", roundTripText(bolt.roundTripMs)],
    ["link breaks", linkBreaks === undefined ? "-" : `${linkBreaks.silent} silent, ${linkBreaks.closed} closed`],
    ["clock skew", skewText(bolt.skewMs)],
    ["patterns", claimTexts(bolt).join(", ")],
    ["envoys", counterText(bolt, "envoys")],
    ["converged", counterText(bolt, "converged")],
    ["degraded", counterText(bolt, "degraded")],
    ["failed", counterText(bolt, "failed")],
    ["no data", counterText(bolt, "noData")],
    ["changed", counterText(bolt, "changed")],
    ["diverged", counterText(bolt, "diverged")],
    ["offline", counterText(bolt, "offline")],
    ["order", `${bolt.order}`],
    ["grpc", addresses.grpc.join(", ")],
    ["api", addresses.api.join(", ")],
    ["digest", bolt.digest ?? "-"],
    ["version", bolt.version ?? "-"],
  ];
}

export interface InviteOptions extends MutationOptions {
  readonly ttl: string;
  readonly for?: string;
  readonly name?: string;
  readonly patterns: readonly string[];
  readonly out?: string;
}

function addInvite(group: Command, host: CliHost): void {
  const command = group
    .command("invite")
    .description(
      "Mint an invite. Only its text goes to stdout: anyone who has it may join, unless it is bound with --for.",
    )
    .option("--ttl <duration>", "how long it may be used, 1m to 30d", "24h")
    .option("--for <key>", "bind it to this key, from vigocli spanner identity on the joiner")
    .option("--name <name>", "with --for: the joiner's name")
    .option("--patterns <patterns>", "with --for: the joiner's patterns, with commas between", commaSeparated, [])
    .option("--out <file>", "write it to a new file (0600) instead of stdout");
  withExample(
    command,
    "vigocli spanner bolt invite --ttl 2h --out invite.txt",
    "vigocli spanner bolt invite --for KEY --name west-1 --patterns '*.west.example.com'",
  );
  attachMutation<InviteOptions>(command, host, (session, options) => invite(session, options, noteJoin));
}

function noteJoin(session: Session, { mode, minterName }: InviteJson): void {
  if (mode === "bearer")
    session.note(
      `The invite becomes invalid if bolt ${minterName} restarts. Invites made with --for survive a restart.`,
    );
  session.note("Next, on the joining server: vigocli spanner bolt join --code-file FILE");
}

/**
 * Mints an invite and prints its secret text. `peer invite` uses this too, and prints its own next step (`noteNext`).
 */
export async function invite(session: Session, options: InviteOptions, noteNext: typeof noteJoin): Promise<void> {
  const { ttl, dryRun } = options;
  const bound = boundOf(options);
  const who = bound === null ? "for whoever carries it" : `for ${bound.name} alone`;
  const would = `mint an invite ${who}, good for ${ttl}`;
  const ask = () => session.ask("invite", { ttl, bound, dryRun });
  const { answer, shown, keptIn } = await askForSecret(session, options, ask, ({ code }) => code);
  const { invite: minted, bundle } = answer;
  const json = { invite: minted, bundle, code: shown, ...dryRunFields(dryRun, would) };
  if (!session.isTable) session.showFacts([], json, shown ?? minted?.id ?? "");
  if (dryRun || minted === null) return session.note(dryRunNote(would));
  const joiner = bound === null ? "any one server" : `only the server ${bound.name}`;
  session.note(`Invite ${shortId(minted.id)} lets ${joiner} join. It is valid until ${wallText(minted.expiresMs)}.`);
  session.note(keptIn === null ? "Keep the invite secret, like a password." : `The invite is in ${keptIn}.`);
  noteShortName(session, bundle?.addresses);
  noteNext(session, minted);
}

/** The one server that the invite is for, from --for, --name and --patterns; null for an invite that anyone may use. */
function boundOf(options: InviteOptions): { key: string; name: string; patterns: string[] } | null {
  const { for: key, name, patterns } = options;
  if (key === undefined) {
    if (name === undefined && patterns.length === 0) return null;
    throw badUsage(
      "--name and --patterns can only be used with --for.",
      name ?? patterns.join(","),
      "to get the key for --for, run `vigocli spanner identity` on the joining server",
    );
  }
  if (name === undefined)
    throw badUsage("--for needs --name.", key, "vigocli spanner bolt invite --for KEY --name N --patterns P");
  return { key: key.toLowerCase(), name, patterns: [...patterns] };
}

export interface JoinOptions extends MutationOptions {
  readonly from: readonly string[];
  readonly allowAddress: boolean;
  readonly code?: string;
  readonly codeFile?: string;
  readonly again: boolean;
}

export function withJoinOptions(command: Command): Command {
  return command
    .option("--from <url>", "a member to ask instead of those in the invite; may be repeated", repeated, [])
    .option("--allow-address", "ask also link-local addresses, where clouds answer with a machine's secrets", false)
    .option("--code <text>", "the invite")
    .option("--code-file <file>", "a file with the invite, - for stdin")
    .option("--again", "without an invite, for a member that has lost its database; on its own host", false);
}

/** The joiner verifies every row that the spanner has written, which can take minutes in an old one. */
const joinTimeoutMs = 30 * 60_000;
const progressEveryMs = 2_000;

type Joined = Answer<"join"> & Warned;

/** Reads the invite, and returns a function that sends the join. `words` is the command's name, for refusals. */
export async function prepareJoin(
  session: Session,
  options: JoinOptions,
  words: string,
): Promise<() => Promise<Joined>> {
  const { from, allowAddress, dryRun, again } = options;
  const input = { from: from.map(memberUrl), allowAddress, dryRun };
  if (again && (options.code ?? options.codeFile) !== undefined)
    throw badUsage("--again takes no invite.", words, "repeat the command with either --again or the invite");
  session.waitUpTo(joinTimeoutMs);
  if (again) return async () => ({ ...(await withProgress(session, joinAgain(session, input))), warnings: [] });
  const code = await codeOf(session, options, words);
  return async () => {
    const preview = await Preview.of(session, { change: "join" });
    // With JSON, stderr is kept for the refusal.
    if (session.isTable && !dryRun) preview.show();
    const joined = await withProgress(session, session.ask("join", { code, ...input }));
    preview.show();
    return { ...joined, warnings: preview.warnings };
  };
}

/** Reports the progress of a join that lasts. With JSON there is none, since a program may read stderr as a whole. */
async function withProgress(session: Session, join: Promise<Answer<"join">>): Promise<Answer<"join">> {
  const ended = Promise.allSettled([join]).then(() => null);
  const later = (): Promise<boolean> => wait(progressEveryMs, true, { ref: false });
  while (session.isTable && (await Promise.race([ended, later()]))) {
    // Only the answer to the join decides whether the command fails.
    const progress = (await Promise.race([ended, askStatus(session).catch(() => null)]))?.joinProgress;
    if (progress !== undefined)
      session.note(`Received ${progress.received} of ${progress.pages} pages of the member list.`);
  }
  return join;
}

function addJoin(group: Command, host: CliHost): void {
  const command = withJoinOptions(
    group.command("join").description("Join a spanner with an invite. Run it for the server that joins."),
  );
  withExample(
    command,
    "vigocli spanner bolt join --code-file invite.txt",
    "ssh east-1 vigocli spanner bolt invite > invite.txt    # keep it until the join has ended",
  );
  attachMutation<JoinOptions>(command, host, async (session, options) => {
    const { dryRun } = options;
    const join = await prepareJoin(session, options, "spanner bolt join");
    const { bolt, sponsor, admit, warnings } = await join().catch((caught: unknown) =>
      explainJoinRefusal(session, caught),
    );
    const closed = dryRun ? [] : await closedPortWarnings(session);
    showOutcome(session, {
      would: "make this server join the spanner",
      done: "This server has joined the spanner.",
      facts: [
        ["this bolt", bolt],
        ["admitted by bolt", sponsor ?? "-"],
        ["recorded as row", admit ?? "-"],
      ],
      json: { bolt, sponsor, admit, warnings: [...warnings, ...closed] },
      name: bolt,
    });
    if (dryRun) return;
    await noteRestRefused(session);
    showWarnings(session, closed);
    session.note("Next: vigocli spanner status");
  });
}

/** The sponsor's advice about an overlap is `route explain`, which only a member can follow. */
function explainJoinRefusal(session: Session, caught: unknown): Promise<never> {
  const refusal = refusalIn(caught);
  if (refusal.code !== "PATTERN_OVERLAP" || refusal.next?.includes("route explain") !== true)
    return explainSkippedRestart(session, caught);
  throw new Refused({ ...refusal, next: overlapAdvice(refusal, ", restart vigosrv, and join again") });
}

/** `HOST` and `HOST:PORT` as the URL of a member. */
function memberUrl(text: string): string {
  return text.includes("/") ? text : `https://${text}${/:\d+$/u.test(text) ? "" : ":8443"}`;
}

const codeLimitBytes = 64 * 1_024;

async function codeOf({ host }: Session, { code, codeFile }: JoinOptions, words: string): Promise<string> {
  const next = `vigocli ${words} --code-file FILE`;
  if ((code === undefined) === (codeFile === undefined)) {
    throw badUsage("Give the invite with exactly one of --code and --code-file.", words, next);
  }
  if (code !== undefined) return code.trim();
  if (codeFile === "-") return (await boundedInput(host.input, codeLimitBytes)).trim();
  return fileInput(resolve(host.workingFolder, codeFile ?? ""), codeLimitBytes, next).trim();
}

interface RemoveOptions extends MutationOptions {
  readonly cut: readonly string[];
  readonly removalsSince?: string;
  readonly recoveryKeyFile?: string;
}

function addRemove(group: Command, host: CliHost): void {
  const collect = (value: string, before: readonly string[]): readonly string[] => [...before, value.toLowerCase()];
  const command = group
    .command("remove")
    .description("Remove a bolt for good. Its key can never come back.")
    .argument("<bolt>")
    .option(
      "--cut <row>",
      "the last row of it that still counts; may be repeated; all rows held unless given",
      collect,
      [],
    )
    .option("--removals-since <time>", "with --cut: undo its removals of machines from this time on, not from that row")
    .option("--recovery-key-file <file>", "a file with the recovery key, which is never sent");
  withExample(
    command,
    "vigocli spanner bolt remove west-1 --dry-run",
    "vigocli spanner bolt remove west-1 --recovery-key-file /media/usb/recovery.key --yes",
  );
  attachMutation<RemoveOptions>(command, host, async (session, options, [bolt = ""]) => {
    const { recoveryKeyFile, cut, removalsSince, dryRun } = options;
    if (removalsSince !== undefined && cut.length === 0)
      throw badUsage("--removals-since needs --cut.", removalsSince, `vigocli spanner bolt show ${bolt}`);
    const sinceMs = timeOfTheft(session, removalsSince);
    requireFullIds(cut);
    const preview = cut.length === 0 || dryRun ? undefined : await askPreview(session, bolt, cut, recoveryKeyFile);
    if (cut.length > 0 && !dryRun) reviewCut(session, preview);
    const removed = await removeBolt(session, bolt, options);
    if (cut.length > 0 && dryRun) reviewCut(session, removed.preview);
    const isOrphaned = preview?.bolts.some(({ isThisServer }) => isThisServer) === true;
    const undoing = { bolt: removed.target, cut: [...cut], sinceMs, dryRun };
    const undoneRemovals = cut.length === 0 ? null : await undoRemovals(session, undoing);
    const takeOver = removed.waiting === 0 ? "" : " The other bolts take over its envoys as they check in.";
    showOutcome(session, {
      would: `remove ${bolt} from the spanner for good`,
      done: isOrphaned
        ? `Bolt ${bolt} is removed. Because of the cut, this server has lost its membership too. Next: vigocli doctor`
        : `Bolt ${bolt} is removed from the spanner.${takeOver}`,
      facts: removalFacts(session, removed, recoveryKeyFile !== undefined),
      json: undoneRemovals === null ? removed : { ...removed, undoneRemovals },
      name: removed.target,
    });
    if (removed.notAsked.length > 0)
      session.note(
        "The bolts that did not answer learn of the removal when they are reachable again, so you need not repeat it. " +
          `If ${bolt} signed something that only they have received, it is no longer valid.`,
      );
    if (undoneRemovals !== null) noteUndone(session, undoneRemovals, dryRun);
    noteSince(session, sinceMs, dryRun && undoneRemovals !== null);
    if (!isOrphaned) await noteWhatIsLeft(session, removed.target, dryRun);
  });
}

/** Scripts read the lines by position with --no-headers, so there every line is kept and the cut is bare ids. */
function removalFacts(session: Session, removed: Removed, isByRecoveryKey: boolean): readonly HeadingLine[] {
  const { target, row, by, cut, notAsked, waiting } = removed;
  const rows = cut.map(shortId).join(", ");
  const valid = `what it signed up to and including ${cut.length === 1 ? "row" : "rows"} ${rows}`;
  const silent: HeadingLine = ["no answer from", notAsked.join(", ")];
  const signer: HeadingLine = ["signed by", isByRecoveryKey ? "the recovery key" : (by ?? "-")];
  return [
    ["bolt", target],
    ...wideOnly(session, ["recorded as row", row ?? "-"]),
    ...(isByRecoveryKey ? [signer] : wideOnly(session, signer)),
    ["still valid", session.options.headers ? valid : rows],
    ...(notAsked.length > 0 ? [silent] : wideOnly(session, silent)),
    ["left behind", waitingText(waiting)],
  ];
}

export async function removeBolt(session: Session, bolt: string, options: RemoveOptions): Promise<Removed & Warned> {
  const { cut, recoveryKeyFile, dryRun } = options;
  const key = recoveryKeyFile === undefined ? null : loadRecoveryKey(recoveryKeyFile, session.host);
  const preview = await Preview.of(session, { change: "remove", bolt });
  preview.showBeforeQuestion();
  // With a recovery key, removeByRecoveryKey asks for the confirmation itself.
  if (key === null && !dryRun) await confirmRemoval(session, bolt, "Its key");
  const input = { bolt, cut: cut.length === 0 ? null : [...cut], dryRun };
  const removed = await (key === null ? session.ask("remove", input) : removeByRecoveryKey(session, input, key));
  preview.show();
  return { ...removed, warnings: preview.warnings };
}

function addRepoint(group: Command, host: CliHost): void {
  const command = group
    .command("repoint")
    .description("Give this bolt, and no other, the new address of a bolt that moved.")
    .argument("<bolt>")
    .requiredOption("--address <address>", "host:port of its gRPC port");
  withExample(command, "vigocli spanner bolt repoint west-1 --address west-1.example.com:1530");
  attachMutation<{ readonly address: string }>(command, host, async (session, { address, dryRun }, [bolt = ""]) => {
    const repointed = await session.ask("repoint", { bolt, address, dryRun });
    const status = await askStatus(session);
    const name = nameOf(status, repointed.bolt);
    showOutcome(session, {
      would: `reach ${name} at ${repointed.address} from this bolt`,
      done: `This bolt reaches ${name} at ${repointed.address}.`,
      facts: [
        ["bolt", `${name} (${shortId(repointed.bolt)})`],
        ["address", repointed.address],
      ],
      json: { bolt: repointed.bolt, address: repointed.address },
      name,
    });
  });
}
