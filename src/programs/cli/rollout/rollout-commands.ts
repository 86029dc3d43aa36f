/** The group `rollout`: the status of a version that reaches machines in waves, and the orders that steer it. */
import type { Command } from "commander";
import { Refused } from "../../../adapters/os/refused.ts";
import type { RolloutJson } from "../../../adapters/status/rollout-json.ts";
import { haltText, isUnderWay, progressText, subjectText } from "../../../adapters/status/rollout-text.ts";
import type { Override } from "../../../core/protocol/overrides.ts";
import { authorNeeded } from "../../../core/protocol/policy.ts";
import {
  attach,
  attachList,
  attachMutation,
  showOutcome,
  withExample,
  type DryRunFields,
  type MutationOptions,
} from "../actions.ts";
import type { CliHost } from "../host.ts";
import { serverReader } from "../policy/policy-diff.ts";
import {
  asSigning,
  despiteOption,
  showDryRun,
  showPublished,
  type Published,
  type PublishedJson,
  type PublishOptions,
} from "../policy/publish-output.ts";
import { badUsage, refusalIn, type Answer, type Session } from "../session.ts";
import { rolloutListing } from "../../../adapters/terminal/rollout-listing.ts";
import { waitForNewest, waitForRollout, waitForVersion, waitHelp } from "./waiting.ts";
import { Wait } from "./wait.ts";
import { otherVersionLines } from "../../../adapters/wording/publish-text.ts";
import { sanitizeForTerminal } from "../../../core/kernel/text.ts";

type Ordered = Answer<"rollout-halt">;

export interface Outputs {
  readonly "rollout status": Answer<"rollout-status">;
  readonly "rollout halt": Ordered & DryRunFields;
  readonly "rollout resume": Ordered & DryRunFields;
  readonly "rollout skip": Ordered & DryRunFields;
  readonly "rollout abort": PublishedJson;
}

const versionHelp = "only if this version is being rolled out";

export function addRolloutCommands(root: Command, host: CliHost): void {
  const group = root.command("rollout").description("A version on its way to the machines, wave by wave.");
  withExample(group, "vigocli config publish --staged", "vigocli rollout status --watch", "vigocli rollout abort");
  const status = group
    .command("status")
    .description("How far the newest rollout has got, and why it has halted.")
    .option("--wait", "first wait until it has finished; exit 7 at a halt that lasts", false);
  withExample(status, "vigocli rollout status --watch");
  attachList<{ wait: boolean }>(status, host, async (session, { wait }) => {
    if (wait && session.options.watch)
      throw badUsage("--wait and --watch exclude each other.", "--wait", "use only one of them");
    const first = await session.ask("rollout-status", {});
    const waiting = new Wait(session);
    const { rollout, unserved } = wait && first.unserved !== undefined ? await waitForNewest(waiting) : first;
    if (!wait || rollout === null) return showRollout(session, rollout, unserved);
    const { status: last } = await waitForRollout(waiting, rollout);
    if (last !== null) return showRollout(session, last);
    // The next rollout has begun already, so the counts of this one are gone.
    const { version, base, row, comment, commit, bolt, startedMs, waveCount, leftOut, checkinMs } = rollout;
    const none = { waves: [], halts: [], heldBy: [], unfitCanaries: [], canaries: [], waitingFor: [], keeping: 0 };
    showRollout(session, {
      version,
      base,
      row,
      comment,
      ...(commit !== undefined && { commit }),
      bolt,
      checkinMs,
      startedMs,
      waveCount,
      leftOut,
      ...none,
      state: "finished",
      wave: waveCount,
    });
  });
  addOrders(group, host);
  const abort = asSigning(group.command("abort"))
    .description("Roll back at once to the version before the rollout, and push the machines that got it.")
    .argument("[version]", versionHelp)
    .option("--wait", waitHelp, false);
  withExample(abort, "vigocli rollout abort --wait");
  attach<PublishOptions>(abort, host, async (session, options, [version]) => {
    const published = await abortRollout(session, options, numberOf(version));
    if (options.wait === true && !options.dryRun) await waitForVersion(session, published);
  });
}

function showRollout(session: Session, rollout: RolloutJson | null, unserved?: number): void {
  const { above, listing, below } = rolloutListing({ rollout, unserved }, session.host.nowMs());
  session.showLines(above);
  session.show(listing);
  session.showLines(below);
}

function addOrders(group: Command, host: CliHost): void {
  const halt = group
    .command("halt")
    .description("Give the version to no further machine. Those that have it keep it.")
    .argument("[version]", versionHelp)
    .option("--reason <text>", "what the status says of it", "");
  withExample(halt, 'vigocli rollout halt --reason "latency is up"');
  attachMutation<{ reason: string }>(halt, host, async (session, { reason, dryRun }, [version]) => {
    const ordered = await session.ask("rollout-halt", { reason, version: numberOf(version), dryRun });
    showOrdered(session, ordered, "halt $", "$ is halted until you run vigocli rollout resume", "$ is halted already");
  });
  const resume = group
    .command("resume")
    .description("Go on after a halt. The machines that caused it are excused, or try again if they have reverted.")
    .argument("[version]", versionHelp);
  withExample(resume, "vigocli rollout resume --dry-run");
  attachMutation(resume, host, async (session, { dryRun }: MutationOptions, [version]) => {
    const ordered = await session.ask("rollout-resume", { version: numberOf(version), dryRun });
    showOrdered(session, ordered, "resume $", "$ is resumed", "$ is not halted");
  });
  const skip = group
    .command("skip")
    .description("Go on without a bolt that does not answer. Its machines go with the last wave, or after it.")
    .argument("<bolt>", "its name or key")
    .argument("[version]", versionHelp)
    .addOption(despiteOption(["BOLT_CUT_OFF"]));
  withExample(skip, "vigocli rollout skip west-1");
  attachMutation<{ despite?: Override[] }>(skip, host, async (session, { despite, dryRun }, [bolt = "", version]) => {
    const input = { bolt, version: numberOf(version), dryRun, ...(despite && { despite: [...despite] }) };
    const ordered = await session.ask("rollout-skip", input);
    const without = `without ${bolt}`;
    showOrdered(session, ordered, `let $ go on ${without}`, `$ goes on ${without}`, `$ goes ${without} already`);
  });
}

function numberOf(version: string | undefined): number | undefined {
  if (version === undefined) return undefined;
  if (/^v?[1-9]\d{0,14}$/u.test(version)) return Number(version.replace("v", ""));
  throw badUsage("A rollout is named by the number of its version.", version, "vigocli rollout status");
}

/** In the three texts, `$` stands for the rollout. `needless` is said if there was nothing to do. */
function showOrdered(session: Session, ordered: Ordered, would: string, done: string, needless: string): void {
  const { rollout, isNew, dryRun } = ordered;
  const said = (text: string, article: string): string =>
    text.replace("$", `${article} rollout of version ${rollout.version}`);
  showOutcome(session, {
    isDryRun: dryRun,
    would: isNew ? said(would, "the") : `do nothing: ${said(needless, "the")}`,
    done: isNew ? `${said(done, "The")}.` : `${said(needless, "The")}; nothing was changed.`,
    facts: [
      ["rollout", subjectText(rollout)],
      ["state", progressText(rollout)],
      ...rollout.halts.map((halt) => ["halt", haltText(halt)] as const),
    ],
    json: ordered,
    name: String(rollout.version),
  });
}

/** Returns the rollback, or null after a dry run or a proposal. With authors it is signed here, like any rollback. */
async function abortRollout(session: Session, options: PublishOptions, named?: number): Promise<Published | null> {
  const { message, dryRun } = options;
  const version = (dryRun ? undefined : await confirmAbort(session, named)) ?? named;
  const published = await session.ask("rollout-abort", { message, version, dryRun }).catch(refusalIn);
  if (!("code" in published))
    return dryRun ? showDryRun(session, published, serverReader(session)) : showPublished(session, published);
  if (published.code !== authorNeeded.code) throw new Refused(published);
  const { base, version: aborts } = abortable((await session.ask("rollout-status", {})).rollout, version);
  const { rollBack } = await import("../authors/publish.ts");
  // As the bolt's own abort: at once, and also beside bolts that have gone without the base before.
  return rollBack(session, { ...options, aborts, now: true, leaveBehind: true }, base);
}

/**
 * An abort is urgent, and scripts give it without --yes. So it asks only on a terminal, and only if it withdraws more than
 * the rollout's own version. Returns the version that the question was about.
 */
async function confirmAbort(session: Session, version: number | undefined): Promise<number | undefined> {
  if (!session.host.canConfirm || session.options.yes === true) return undefined;
  const planned = await session.ask("rollout-abort", { version, dryRun: true }).catch(refusalIn);
  if ("code" in planned || planned.withdraws === undefined) return undefined;
  const { withdraws } = planned;
  if (withdraws.length > 1) {
    for (const [what, text] of otherVersionLines(planned)) session.complain(sanitizeForTerminal(`  ${what}: ${text}`));
    await session.confirm(`Withdraw these ${withdraws.length} versions?`, false);
  }
  return withdraws.at(-1)?.version;
}

function abortable(rollout: RolloutJson | null, version: number | undefined): { version: number; base: string } {
  if (rollout === null || !isUnderWay(rollout) || rollout.version !== (version ?? rollout.version))
    throw new Refused({
      code: "ROLLOUT_NONE",
      message: "No such rollout is under way.",
      next: "vigocli rollout status",
    });
  if (rollout.base !== null) return { version: rollout.version, base: rollout.baseRow ?? String(rollout.base) };
  const message = "This is the first version, so there is no earlier version to roll back to.";
  throw new Refused({ code: "ROLLOUT_NO_BASE", message, next: "run `vigocli rollout halt`, then publish a fix" });
}
