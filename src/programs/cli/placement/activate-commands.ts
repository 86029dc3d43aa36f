/**
 * `spanner bolt activate` is the whole way back for a bolt that was drained or declared dead. `return` and `drain-cancel`
 * each end one of those states, and move nothing.
 */
import type { Command } from "commander";
import { Refused } from "../../../adapters/os/refused.ts";
import { nameOf } from "../../../adapters/status/trouble-text.ts";
import { drainHeading } from "../../../adapters/terminal/drain-listing.ts";
import { countText, shortId } from "../../../adapters/wording/amount-text.ts";
import { awaitedIn, drainLimits } from "../../../core/protocol/moves.ts";
import { attachMutation, showOutcome, withExample, type Mutation } from "../actions.ts";
import type { CliHost } from "../host.ts";
import { askStatus } from "../members/status.ts";
import { rateOf } from "../option-values.ts";
import { badUsage, type Session } from "../session.ts";
import {
  askStanding,
  awaitUnmarked,
  endDrain,
  endFence,
  isMarkedIn,
  putInService,
  unawareOfReturn,
  type Standing,
} from "./back-in-service.ts";
import { followRebalance, plannedIn, requireAccepted, requireParts, type Rebalance } from "./follow.ts";
import { activateCommand } from "../../../core/protocol/bolt-advice.ts";
import { awaitBriefly } from "../brief-waits.ts";

export interface Outputs {
  readonly "spanner bolt activate": Mutation<"drain", "report">;
  readonly "spanner bolt drain-cancel": Mutation<"drain", "report">;
  readonly "spanner bolt return": Mutation<"return", "bolt" | "row" | "takeovers">;
}

interface ActivateOptions {
  readonly move: boolean;
  readonly wait: boolean;
  readonly rate: number;
}

export function addActivateCommands(group: Command, host: CliHost): void {
  addActivate(group, host);
  addReturn(group, host);
  addCancel(group, host);
}

function addActivate(group: Command, host: CliHost): void {
  const command = group
    .command("activate")
    .description("Put a bolt that is drained or declared dead back into service, and move its envoys back.")
    .argument("<bolt>")
    .option("--no-move", "leave its envoys where they are")
    .option("--rate <n/s>", "hand-overs that each bolt begins a second", rateOf, drainLimits.perSDefault)
    .option("--wait", "wait until its envoys have arrived, or until --timeout", false);
  withExample(command, "vigocli spanner bolt activate west-1 --wait", "vigocli spanner bolt activate west-1 --no-move");
  attachMutation<ActivateOptions>(command, host, async (session, options, [text = ""]) => {
    const { move, wait, dryRun } = options;
    if (wait && !move)
      throw badUsage("With --no-move there is nothing to wait for.", "--wait", `${activateCommand(text)} --no-move`);
    const before = await askStanding(session, text);
    const { bolt } = before;
    const name = nameOf(await askStatus(session), bolt);
    const wasActive = before.report.state === "active" && !isMarkedIn(before.views, bolt, "fenced");
    if (wasActive && !before.isCertain) {
      const message = `No other bolt answers, so ${name} cannot know whether it was declared dead; nothing was changed.`;
      throw new Refused({ code: "NO_ANSWER", message, next: "vigocli spanner status" });
    }
    // With --wait the command asks for a state, so it succeeds if the bolt has that already.
    if (wasActive && !wait && (!move || (await hasNothingToTakeBack(session, bolt)))) {
      const message = `Bolt ${name} is neither drained nor declared dead; nothing was changed.`;
      throw new Refused({ code: "NOT_DRAINING", message, next: "vigocli spanner status" });
    }
    const after = await putInService(session, before, dryRun);
    const would = wasActive ? `leave ${name} in service` : `let ${name} take envoys again`;
    showOutcome(session, {
      would: move ? `${would}, and move its envoys back` : would,
      done: wasActive ? `${name} is in service already.` : `${name} takes envoys again.`,
      facts: drainHeading(after.report, name).slice(0, 2),
      json: { report: after.report },
      name,
    });
    if (dryRun || !move) return;
    if (before.report.state === "draining" || before.report.state === "paused") await awaitHandOvers(session, bolt);
    await moveBack(session, after, name, options);
  });
}

async function hasNothingToTakeBack(session: Session, bolt: string): Promise<boolean> {
  const { bolts } = await session.ask("rebalance-status", {});
  return bolts.every(
    ({ report }) => report !== null && plannedIn([report], bolt) === 0 && !report.barred?.includes(bolt),
  );
}

/** An envoy can be handed back only once its hand-over is complete, and a rebalance looks at each envoy once. */
async function awaitHandOvers(session: Session, bolt: string): Promise<void> {
  await awaitBriefly(session, async () => awaitedIn((await session.ask("drain-status", { bolt })).report) === 0);
}

/** A rebalance moves every misplaced envoy. So it is started only if all of them belong to this bolt (PL-15). */
async function moveBack(
  session: Session,
  { bolt, views }: Standing,
  name: string,
  { rate, wait }: ActivateOptions,
): Promise<void> {
  const unaware = unawareOfReturn(views, bolt);
  if (unaware.length > 0) {
    const message = `No envoy was moved back, because the news that ${name} is back has yet to reach ${unaware.join(", ")}.`;
    throw new Refused({ code: "ENVOYS_MISPLACED", message, next: activateCommand(name) });
  }
  // The envoys of a bolt that is being drained are moving already, and those of a dead one fail over.
  const isNeeded = (part: Rebalance["bolts"][number]): boolean =>
    part.missing !== "DRAINING" && !isMarkedIn(views, part.bolt, "fenced");
  const plan = await session.ask("rebalance", { rate, dryRun: true });
  const reports = plan.bolts.flatMap(({ report }) => report ?? []);
  const own = plannedIn(reports, bolt);
  const others = plannedIn(reports) - own;
  if (own > 0 && others > 0) {
    const message =
      `${countText(own, "envoy")} of ${name} ${own === 1 ? "stays" : "stay"} elsewhere, ` +
      `because a rebalance would also move ${countText(others, "envoy")} to other bolts.`;
    const next = "look at `vigocli spanner rebalance --dry-run`. To move them all, run vigocli spanner rebalance";
    throw new Refused({ code: "ENVOYS_MISPLACED", message, next });
  }
  const ordered = own > 0 ? await session.ask("rebalance", { rate }) : plan;
  const next = "vigocli spanner rebalance-status";
  // An earlier activation may have started moves that are still under way.
  if (wait) await followRebalance(session, ordered, { title: `move back to ${name}`, next, to: bolt, isNeeded });
  const count = countText(own, "envoy");
  if (own > 0) session.note(wait ? `Moved ${count} back.` : `Moving ${count} back. To see the progress, run ${next}`);
  requireParts(ordered, isNeeded);
  requireAccepted(ordered, bolt);
  if (own === 0) session.note("It has no envoys to take back from the bolts that answer.");
}

function addReturn(group: Command, host: CliHost): void {
  const command = group
    .command("return")
    .description(
      "Only lift the fence of a bolt that was declared dead. It stays drained if it was, and no envoy moves.",
    )
    .argument("<bolt>");
  withExample(command, "vigocli spanner bolt return west-1");
  attachMutation(command, host, async (session, { dryRun }, [text = ""]) => {
    const { report } = await askStanding(session, text);
    const { bolt, row, takeovers } = await endFence(session, report.bolt, dryRun);
    if (!dryRun) await awaitUnmarked(session, bolt, ["fenced"]);
    const name = nameOf(await askStatus(session), bolt);
    showOutcome(session, {
      would: `lift the fence of ${name}`,
      done:
        report.state === "active"
          ? `Bolt ${name} takes envoys again. To move its envoys back, run ${activateCommand(name)}`
          : `The fence of ${name} is lifted, but its drain is not ended. To end it, run ${activateCommand(name)}`,
      facts: [
        ["bolt", `${name} (${shortId(bolt)})`],
        ["return", row ?? "-"],
        ["lifts", takeovers.map(shortId).join(", ")],
      ],
      json: { bolt, row, takeovers },
      name,
    });
  });
}

function addCancel(group: Command, host: CliHost): void {
  const command = group
    .command("drain-cancel")
    .description("Stop a drain half way: envoys that moved stay where they are.")
    .argument("<bolt>");
  withExample(command, "vigocli spanner bolt drain-cancel west-1");
  attachMutation(command, host, async (session, { dryRun }, [text = ""]) => {
    const report = await endDrain(session, "drain-cancel", text, dryRun);
    const views = dryRun ? [] : await awaitUnmarked(session, report.bolt, ["draining"]);
    const name = nameOf(await askStatus(session), report.bolt);
    showOutcome(session, {
      would: `stop the drain of ${name}, which then takes envoys again`,
      done: isMarkedIn(views, report.bolt, "fenced")
        ? `The drain of ${name} is stopped, but it is still declared dead. To end that, run ${activateCommand(name)}`
        : `The drain of ${name} is stopped, and it takes envoys again.`,
      facts: drainHeading(report, name),
      json: { report },
      name,
    });
  });
}
