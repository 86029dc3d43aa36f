/**
 * What the commands that publish a policy share (`config publish`, `propose`, `rollback`, and the changes of authors):
 * their options, the question before the change, and their output.
 *
 * Such a command usually first sends the publish as a dry run. The server answers a dry run and a real publish in the
 * same form, `Published`; the answer to the dry run is called `planned` here. Most helpers below turn one field of that
 * answer into [label, text] lines.
 *
 * stacks/ is the folder that a policy is written in. The "live" version is the one that machines get, and a "tree" is
 * the digest of a policy.
 */
import { changingLines, unableText, unmatchedText } from "../../../adapters/wording/applied-text.ts";
import { previewLines } from "../../../adapters/status/rollout-text.ts";
import { InvalidArgumentError, Option, type Command } from "commander";
import type { FileReader } from "../../../adapters/compiler/pull.ts";
import { Refused } from "../../../adapters/os/refused.ts";
import { countText, shortId } from "../../../adapters/wording/amount-text.ts";
import type { HeadingLine } from "../../../adapters/terminal/listing.ts";
import type { Refusal } from "../../../core/kernel/refusal.ts";
import { lastRelease } from "../../../core/kernel/oldest-peer.ts";
import { sanitizeForTerminal } from "../../../core/kernel/text.ts";
import { earlierOverrides, type Override, type Overriding } from "../../../core/protocol/overrides.ts";
import { stacksBehind } from "../../../core/protocol/policy.ts";
import { asMutation, showOutcome, wideOnly, type DryRunFields, type MutationOptions } from "../actions.ts";
import { askStatus } from "../members/status.ts";
import { showMachine } from "./machine-dry-run.ts";
import { diffText } from "./policy-diff.ts";
import type { Answer, Session } from "../session.ts";
import { pauseLines } from "../../../adapters/wording/pause-text.ts";
import { changeName, otherVersionLines, setbackWarning } from "../../../adapters/wording/publish-text.ts";
import type { VerbInput } from "../../admin-api/verbs.ts";
import { repeated } from "../../../adapters/input/command-line.ts";
import { versionHasRival } from "../../../core/protocol/rivals.ts";

export type Published = Answer<"config-publish">;

/** What a publish prints with `-o json`. */
export type PublishedJson = Published & DryRunFields & { readonly signatures?: Signatures };

/** The options as typed; asSigning below and asPublish in publish-commands.ts describe them. */
export interface PublishOptions extends MutationOptions, Overriding {
  readonly message: string;
  readonly key: readonly string[];
  readonly leaveBehind?: boolean;
  readonly on?: string;
  readonly tree?: string;
  readonly force?: true;
  readonly push?: boolean;
  readonly stacks?: string;
  readonly staged?: true;
  readonly now?: true;
  readonly wait?: boolean;
  readonly queue?: true;
  /** Not typed: the commit of the folder, and what a queued job has found out about it. */
  readonly git?: Pick<VerbInput<"config-publish">, "commit" | "afterVersion" | "again" | "reinstates">;
  /** Not typed: the live policy is published again for other canaries, and `tree` is its digest with any signatures. */
  readonly isRestaging?: true;
  /** Not typed: the version whose rollout this rollback aborts. */
  readonly aborts?: number;
}

/** The input for --staged, --now and --despite. */
export async function deliveryOf(
  session: Session,
  { staged, now, despite }: PublishOptions,
): Promise<Pick<VerbInput<"config-publish">, "staging" | "despite">> {
  const earlier = despite?.filter((code) => earlierOverrides.includes(code));
  const isOld = earlier?.length !== despite?.length && (await askStatus(session)).version?.startsWith(lastRelease);
  const known = isOld === true ? earlier : despite;
  return {
    ...(staged === true ? { staging: "staged" } : now === true ? { staging: "now" } : {}),
    ...(known && { despite: [...known] }),
  };
}

/** The option --despite, for these refusals. */
export function despiteOption(codes: readonly Override[]): Option {
  return new Option("--despite <code>", "waive this refusal, and no other; may be repeated")
    .choices(codes)
    .argParser((text: string, before: readonly Override[] = []) => {
      const code = codes.find((one) => one === text.toUpperCase());
      if (code === undefined) throw new InvalidArgumentError(`Allowed choices are ${codes.join(", ")}.`);
      return [...new Set([...before, code])];
    });
}

interface Signatures {
  readonly by: readonly string[];
  /** How many more authors have to sign; above 0 the version is a proposal. */
  readonly missing: number;
  /** The pin that new machines enroll with; null for a proposal, and when authors are off. */
  readonly pin: string | null;
}

/** Adds the options of a command that may sign a policy. */
export function asSigning(command: Command): Command {
  return asMutation(command)
    .option("--message <text>", "a comment for the history", "")
    .option(
      "--key <file>",
      "an author's SSH key, may be repeated; else VIGO_AUTHOR_KEY, ssh-agent, ~/.ssh",
      repeated,
      [],
    );
}

/**
 * Shows what the dry run `planned` has found, and asks whether to publish. Returns if the publish may go on, and throws
 * `Refused` otherwise. `action` begins the question, such as "Publish"; `facts` are further lines to show before it.
 */
export async function confirmPublish(
  session: Session,
  planned: Published,
  readFile: FileReader,
  action: string,
  facts: readonly HeadingLine[] = [],
): Promise<void> {
  const { texts = [], elsewhere = null, refusal } = planned.preview ?? {};
  // `elsewhere` is a published version that stacks/ may lack, and that this publish would therefore undo.
  if (elsewhere !== null) throw new Refused(stacksBehind(elsewhere));
  if (refusal !== undefined) throw new Refused(refusal);
  if (session.options.yes === true) return;
  // Without a terminal nobody can be asked. This call then always throws, before the diff is printed.
  if (!session.host.canConfirm) await session.confirm("", false, reaches);
  session.host.err(await diffText(texts, readFile));
  // The server lists only the first changes, and `more` counts the others. Where the diff has shown changes (`texts`),
  // they are not listed again by name: only the number of the remaining ones is printed.
  const count = planned.changes.length + planned.more;
  const rest = texts.length === 0 ? planned : { ...planned, changes: [], more: count - texts.length };
  for (const [what, name] of changesOf(rest)) session.note(`  ${what} ${name}`);
  for (const [what, text] of leavingOf(planned)) session.note(`  ${what}: ${text}`);
  // These are printed even with --quiet, because the user's answer depends on them.
  for (const [what, text] of [
    ...machinesOf(planned),
    ...rolloutOf(planned),
    ...pausesOf(planned),
    ...warningsOf(planned),
    ...otherVersionLines(planned),
    ...facts,
  ])
    session.complain(sanitizeForTerminal(`  ${what}: ${text}`, lineMax));
  const warnings = [...behindOf(planned), ...displacedOf(planned)].map(
    ([what, names]) => `${capital(what)}: ${names}. `,
  );
  const question = `${countText(count, "change")}. ${warnings.join("")}${action} version ${planned.version}${inWaves(planned)}?`;
  if (planned.isNew) await session.confirm(question, false, reaches);
}

/** Prints a dry run. The diff goes to stderr, so that stdout stays a table for scripts. Nothing is published: null. */
export async function showDryRun(
  session: Session,
  planned: Published,
  readFile: FileReader,
  facts: readonly HeadingLine[] = [],
): Promise<null> {
  const { texts = [], elsewhere = null, refusal } = planned.preview ?? {};
  if (!session.options.quiet && session.isTable) session.host.err(await diffText(texts, readFile));
  // Where a real publish would be refused because it undoes another version, a dry run only warns. If that version is a
  // rollback, the changes that it withdrew, and that this publish would bring back, are listed too.
  const needs = elsewhere?.halted === undefined ? "needs a pull or --force" : "needs a resume or --force";
  const warning = elsewhere === null ? [] : [[needs, stacksBehind(elsewhere).message] as const];
  const returning = [...(elsewhere?.withdrew?.changes ?? []), ...(elsewhere?.halted?.changes ?? [])];
  const listed = returning.map((name) => ["still in stacks/", name] as const);
  const refused =
    refusal === undefined
      ? []
      : [wouldBeRefused(refusal), ...(refusal.details ?? [])].map((text) => ["warning", text] as const);
  showPublished(session, { ...planned, dryRun: true }, [...facts, ...warning, ...listed, ...refused]);
  return null;
}

export function wouldBeRefused({ code, message, next }: Refusal): string {
  return `a publish would be refused with ${code}. ${message} Next: ${next ?? ""}`;
}

/** The lines that name the bolts and machines too old to read the new policy. They keep the previous one. */
function behindOf({ behind }: Published): readonly HeadingLine[] {
  if (behind === undefined) return [];
  // `bolts` and `machines` are known to be too old. `unheard` machines have not checked in since their bolt started, so
  // their version is not known. `more` says that there may be others, and `unknown` are bolts that gave no answer.
  const { bolts, machines, unheard = [], more, unknown } = behind;
  const others = more ? ["perhaps others"] : [];
  const lines: readonly HeadingLine[] = [
    ["too old, with their machines", bolts.join(", ")],
    ["too old to read it", [...machines, ...(machines.length > 0 || unheard.length === 0 ? others : [])].join(", ")],
    [
      "agent version not known yet",
      unheard.length === 0
        ? ""
        : `${[...unheard, ...others].join(", ")} (no check-in since their server started; ` +
          `only an outdated agent would keep the old policy)`,
    ],
    ["not asked", unknown.join(", ")],
  ];
  return lines.filter(([, names]) => names !== "");
}

const lineMax = 4_000;

function machinesOf({ machines }: Published): readonly HeadingLine[] {
  return machines === undefined ? [] : changingLines(machines);
}

function rolloutOf({ rollout, overtakes }: Published): readonly HeadingLine[] {
  if (rollout !== undefined) return previewLines(rollout);
  if (overtakes === undefined) return [];
  return [
    [
      "warning",
      `the rollout of version ${overtakes} is unfinished, and this sends its changes to all machines at once`,
    ],
  ];
}

function pausesOf({ pauses }: Published): readonly HeadingLine[] {
  const warning = ["warning", "frozen and held machines get this version only after the freeze or hold ends"] as const;
  return pauses === undefined ? [] : [...pauseLines(pauses), warning];
}

function inWaves({ rollout }: Published): string {
  return rollout === undefined ? "" : ` in ${countText(rollout.waves.length, "wave")}`;
}

function warningsOf(published: Published): readonly HeadingLine[] {
  const all = [...(published.warnings ?? []), ...(published.unable ?? []).map(unableText), setbackWarning(published)];
  return all.filter((text) => text !== null).map((text) => ["warning", text]);
}

/** After a rollback: whether machines are pushed, and a reminder that stacks/ was not rolled back with the policy. */
function rollbackOf({ rollback }: Published): readonly HeadingLine[] {
  if (rollback === undefined) return [];
  const push = rollback.push
    ? "affected machines are asked to apply the rollback immediately"
    : "none, so machines roll back at their next check-in. To roll back sooner, use vigocli force-push";
  return [
    ["push", push],
    ["stacks/", "not rolled back. If it still holds the withdrawn version, correct it or run vigocli config pull"],
  ];
}

function unheardOf({ unheard }: Published): readonly HeadingLine[] {
  if (unheard === undefined) return [];
  const risk =
    "If this server was restored from a backup, a machine may already have a later version and will keep it. " +
    "To check, run vigocli config status";
  return [["note", `No check-in from ${countText(unheard, "machine")} since this server started. ${risk}`]];
}

function notAtOf({ notAt }: Published): readonly HeadingLine[] {
  if (notAt === undefined) return [];
  return [["note", `Only this server has the version until ${notAt.join(" or ")} is back, which is drained.`]];
}

/** The line that names the old versions whose files are deleted to make room for those of the new version. */
function displacedOf({ displaced }: Published): readonly HeadingLine[] {
  if (displaced === undefined) return [];
  return [["no rollback any more", `to version ${displaced.join(", ")}, whose files are deleted to make room`]];
}

/**
 * The lines about resources that the new version drops from the policy. Most of them remain on the machines, unmanaged
 * (`stays`); cron jobs are removed after an hour (`jobs`). `removeWith` says how to remove one through the policy.
 */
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
    lines.push(["stays", `${one.resource} ${on(one)}; to remove it: ${one.removeWith}`]);
  if (jobs.count > 0) lines.push(["removed in an hour", `${sum(jobs, "cron job")}, unless back in the policy by then`]);
  for (const one of jobs.resources) lines.push(["goes", `${one.resource} ${on(one)}; remove now: ${one.removeWith}`]);
  if (uncounted.length > 0)
    lines.push(["not counted", `the machines of ${uncounted.join(", ")}, which did not answer`]);
  return lines;
}

const capital = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

/** Why a publish needs confirmation. */
export const reaches = "This change goes to the whole fleet";

/** The sentence after a publish. `missing` is the number of authors who still have to sign. */
function doneText(published: Published, missing: number): string {
  const { version, isNew, rollout, rollback } = published;
  if (!isNew) return `Version ${version} has the same content and is already live; nothing was changed.`;
  if (missing > 0)
    return (
      `Version ${version} waits for ${countText(missing, "more author")}. ` +
      `To sign it, run vigocli config publish ${version}`
    );
  const command = rollout === undefined ? "config status" : "rollout status";
  const restores = rollback === undefined ? "" : `, and restores the policy of version ${rollback.to}`;
  return `Version ${version} is published${inWaves(published)}${restores}. To follow its progress, run vigocli ${command} --watch`;
}

function signedOf({ by, pin }: Signatures): readonly HeadingLine[] {
  return [
    ...(by.length === 0 ? [] : [["signed by", by.join(", ")] as const]),
    ...(pin === null ? [] : [["pin", pin] as const]),
  ];
}

/**
 * Prints the outcome of a publish or of its dry run. `facts` are further lines for the table. Returns the
 * version that machines will get: null after a dry run or a proposal. Throws `Refused` for one that has a rival, since
 * no wait would see it reach all machines.
 */
export function showPublished(
  session: Session,
  published: Published,
  facts: readonly HeadingLine[] = [],
  signatures?: Signatures,
): Published | null {
  const { version, row, tree, isNew, unseen, behind, displaced, leaving, unmatched, changes, more } = published;
  showOutcome(session, {
    isDryRun: published.dryRun,
    would: isNew
      ? `publish version ${version}${inWaves(published)}`
      : `publish nothing: version ${version} has the same content and is live`,
    done: doneText(published, signatures?.missing ?? 0),
    facts: [
      ["version", String(version)],
      ["tree", shortId(tree)],
      ...(row === null ? [] : wideOnly(session, ["recorded as row", shortId(row)])),
      ...changesOf(published),
      ...machinesOf(published),
      ...rolloutOf(published),
      ...pausesOf(published),
      ...leavingOf(published),
      ...behindOf(published),
      ...unheardOf(published),
      ...notAtOf(published),
      ...displacedOf(published),
      ...((signatures?.missing ?? 0) > 0 ? [] : rollbackOf(published)),
      ...(unmatched === undefined ? [] : [["warning", unmatchedText(unmatched)] as const]),
      ...warningsOf(published),
      ...facts,
      ...(signatures === undefined ? [] : signedOf(signatures)),
      ...(session.options.headers ? otherVersionLines(published) : []),
    ],
    json: {
      version,
      row,
      tree,
      isNew,
      unseen,
      ...(published.unheard === undefined ? {} : { unheard: published.unheard }),
      ...(published.notAt && { notAt: published.notAt }),
      ...(published.rivals && { rivals: published.rivals }),
      ...(behind === undefined ? {} : { behind }),
      ...(displaced === undefined ? {} : { displaced }),
      changes,
      more,
      ...(leaving === undefined ? {} : { leaving }),
      ...(unmatched === undefined ? {} : { unmatched }),
      ...(published.unable === undefined ? {} : { unable: published.unable }),
      ...(published.machines === undefined ? {} : { machines: published.machines }),
      ...(published.rollout === undefined ? {} : { rollout: published.rollout }),
      ...(published.overtakes === undefined ? {} : { overtakes: published.overtakes }),
      ...(published.commit === undefined ? {} : { commit: published.commit }),
      ...(published.withdraws === undefined ? {} : { withdraws: published.withdraws }),
      ...(published.withdrawsOlder === undefined ? {} : { withdrawsOlder: published.withdrawsOlder }),
      ...(published.ridesAlong === undefined ? {} : { ridesAlong: published.ridesAlong }),
      ...(published.pauses === undefined ? {} : { pauses: published.pauses }),
      ...(published.warnings === undefined ? {} : { warnings: published.warnings }),
      ...(published.on === undefined ? {} : { on: published.on }),
      ...(published.preview === undefined ? {} : { preview: published.preview }),
      ...(published.rollback === undefined ? {} : { rollback: published.rollback }),
      ...(published.setbacks === undefined ? {} : { setbacks: published.setbacks }),
      ...(signatures === undefined ? {} : { signatures }),
    },
    name: String(version),
  });
  if (published.on !== undefined) showMachine(session, published.on);
  if (published.dryRun || (signatures?.missing ?? 0) > 0) return null;
  if (published.rivals !== undefined) throw new Refused(versionHasRival(published.rivals));
  return published;
}

/**
 * A line for each change against the live version. `more` counts the changes that the server did not list. `unseen` is
 * the number of the live version if its contents have not reached this bolt, so that it could not be compared.
 */
export function changesOf({
  unseen,
  changes,
  more,
}: Pick<Published, "unseen" | "changes" | "more">): readonly HeadingLine[] {
  const shown = changes.map((one) => [`${one.what} ${one.of}`, changeName(one)] as const);
  const others = more === 0 ? [] : [["more", `${countText(more, "change")} not shown`] as const];
  const why = `the live version ${unseen} has not reached this bolt, so changes against it are not shown; ask again`;
  return [...(unseen === null ? [] : [["unseen", why] as const]), ...shown, ...others];
}
