/**
 * `spanner bolt drain` and related commands: the plan first, then progress until all envoys have arrived. The drained
 * bolt does the work: these commands only start it and show its state.
 */
import type { Command } from "commander";
import { countText, shortId } from "../../../adapters/wording/amount-text.ts";
import type { Listing } from "../../../adapters/terminal/listing.ts";
import { drainHeading, drainListing } from "../../../adapters/terminal/drain-listing.ts";
import { nameOf } from "../../../adapters/status/trouble-text.ts";
import { drainLimits, awaitedIn } from "../../../core/protocol/moves.ts";
import type { StatusJson } from "../../../adapters/status/status-json.ts";
import { Refused } from "../../../adapters/os/refused.ts";
import {
  asMutation,
  attachList,
  attachLongRunning,
  attachMutation,
  dryRunFields,
  dryRunLine,
  dryRunNote,
  showOutcome,
  showReport,
  watch,
  withExample,
  type DryRunFields,
  type Mutation,
  type MutationOptions,
} from "../actions.ts";
import { badUsage, type Answer, type Session } from "../session.ts";
import { askStatus } from "../members/status.ts";
import { Preview, type Warned } from "../members/preview.ts";
import { awaitUnmarked } from "./back-in-service.ts";
import type { CliHost } from "../host.ts";
import { rateOf } from "../option-values.ts";
import { offlineMoversNote } from "./offline-movers.ts";

export interface Outputs {
  /** The second form is printed with `--dead`. */
  readonly "spanner bolt drain": ((Report & Partial<DryRunFields>) | Mutation<"takeover", "target" | "row">) & Warned;
  readonly "spanner bolt drain-status": Report;
  readonly "spanner bolt drain-pause": Mutation<"drain", "report">;
  readonly "spanner bolt drain-resume": Mutation<"drain", "report">;
  readonly "spanner bolt drain-cancel": Mutation<"drain", "report">;
  readonly "spanner bolt return": Mutation<"return", "bolt" | "row" | "takeovers">;
  readonly "spanner bolt activate": Mutation<"drain", "report">;
}

type Report = Answer<"drain">["report"];

interface DrainOptions extends MutationOptions {
  readonly to?: string;
  readonly rate: number;
  readonly wait: boolean;
  readonly dead: boolean;
}

export function addDrainCommands(group: Command, host: CliHost): void {
  addDrain(group, host);
  addReturn(group, host);
  addOrder(group, host, ["drain-pause", "Pause a drain: envoys on the way still arrive, and no others start."], {
    would: (bolt) => `pause the drain of ${bolt}`,
    done: (bolt) => `The drain of ${bolt} is paused. To resume it, run vigocli spanner bolt drain-resume ${bolt}`,
  });
  addOrder(group, host, ["drain-resume", "Go on with a paused drain."], {
    would: (bolt) => `go on with the drain of ${bolt}`,
    done: (bolt) => `The drain of ${bolt} goes on.`,
  });
  addOrder(group, host, ["drain-cancel", "Stop a drain half way: envoys that moved stay where they are."], {
    would: (bolt) => `stop the drain of ${bolt}, which then takes envoys again`,
    done: (bolt) => `The drain of ${bolt} is stopped, and it takes envoys again.`,
  });
  addOrder(
    group,
    host,
    ["activate", "End a drain: the bolt takes envoys again, and those that moved stay where they are."],
    {
      would: (bolt) => `let ${bolt} take envoys again`,
      done: (bolt) => `${bolt} takes envoys again.`,
    },
  );
}

function addDrain(group: Command, host: CliHost): void {
  const command = asMutation(
    group
      .command("drain")
      .description(
        "Hand all envoys of a bolt over to others, one by one. Shows the plan; with --wait or --watch until done.",
      )
      .argument("<bolt>")
      .option("--to <bolt>", "the target for all envoys, instead of the owner of each")
      .option("--rate <n/s>", "hand-overs begun a second", rateOf, drainLimits.perSDefault)
      .option("--dead", "fail over: the bolt is gone, and others adopt its envoys as their agents ask", false)
      .option("--wait", "wait until all envoys have arrived, or until --timeout", false),
  );
  withExample(
    command,
    "vigocli spanner bolt drain west-1 --dry-run",
    "vigocli spanner bolt drain west-1 --rate 20/s --watch",
    "vigocli spanner bolt drain west-1 --to east-1 --wait --timeout 1h",
    "vigocli spanner bolt drain west-1 --dead",
  );
  attachLongRunning<DrainOptions>(command, host, async (session, { to, rate, wait, dead, dryRun }, [bolt = ""]) => {
    if (dead) return takeOver(session, bolt, { to, wait, dryRun });
    const preview = await Preview.of(session, { change: "drain", bolt });
    const { warnings } = preview;
    const { report } = await session.ask("drain", { bolt, to: to ?? null, rate, dryRun });
    const status = await askStatus(session);
    const name = nameOf(status, report.bolt);
    preview.show();
    const would = `hand the ${countText(report.left, "envoy")} of ${name} over, ${rate} a second`;
    if (dryRun || !(wait || session.options.watch)) {
      showReport(session, listingOf(report, status, { ...dryRunFields(dryRun, would), warnings }));
      const isOver = report.state === "drained";
      const done = isOver
        ? "drained already"
        : `being drained. To see the progress, run vigocli spanner bolt drain-status ${name}`;
      return session.note(dryRun ? dryRunNote(would) : `${name} is ${done}`);
    }
    await follow(session, { bolt: report.bolt, name, warnings });
  });
  const statusCommand = group
    .command("drain-status")
    .description("The progress of a drain, and the envoys that could not be handed over.")
    .argument("<bolt>");
  withExample(statusCommand, "vigocli spanner bolt drain-status west-1 --watch");
  attachList(statusCommand, host, async (session, _options, [bolt = ""]) => {
    const report = await askReport(session, bolt);
    showReport(session, listingOf(report, await askStatus(session)));
  });
}

/**
 * Adds a command that sends one verb for a bolt. `would` and `done` give its sentences for a dry run and a real one.
 */
function addOrder(
  group: Command,
  host: CliHost,
  [verb, about]: readonly [verb: "drain-pause" | "drain-resume" | "drain-cancel" | "activate", about: string],
  { would, done }: Readonly<Record<"would" | "done", (bolt: string) => string>>,
): void {
  const command = group.command(verb).description(about).argument("<bolt>");
  withExample(command, `vigocli spanner bolt ${verb} west-1`);
  attachMutation(command, host, async (session, { dryRun }, [bolt = ""]) => {
    const { report } = await session.ask(verb, { bolt, dryRun });
    if (report.state === "active" && !dryRun) await awaitUnmarked(session, report.bolt, ["draining"]);
    const name = nameOf(await askStatus(session), report.bolt);
    showOutcome(session, {
      would: would(name),
      done: done(name),
      facts: drainHeading(report, name),
      json: { report },
      name,
    });
  });
}

async function askReport(session: Session, bolt: string): Promise<Report> {
  return (await session.ask("drain-status", { bolt })).report;
}

/** Declares a bolt dead, which fences it. Its agents move by themselves, so there is no target and no progress. */
async function takeOver(
  session: Session,
  bolt: string,
  { to, wait, dryRun }: Pick<DrainOptions, "wait" | "dryRun"> & { readonly to: string | undefined },
): Promise<void> {
  if (to !== undefined || wait || session.options.watch) {
    const message = "With --dead, each agent chooses its new bolt, so --to, --wait and --watch cannot be used.";
    throw badUsage(message, to ?? "--wait", `vigocli spanner bolt drain ${bolt} --dead`);
  }
  const preview = await Preview.of(session, { change: "takeover", bolt });
  const { target, row } = await session.ask("takeover", { bolt, dryRun });
  const name = nameOf(await askStatus(session), target);
  showOutcome(session, {
    // The answer to a dry run has a row only when the bolt is fenced already.
    would: row === null ? `fail over from ${name}, so that others adopt its envoys` : `leave ${name} fenced, as it is`,
    done:
      `Bolt ${name} is fenced (declared dead). Its envoys fail over as they check in. ` +
      `When the bolt is back, run vigocli spanner bolt return ${name}`,
    facts: [
      ["bolt", `${name} (${shortId(target)})`],
      ["failover", row ?? "-"],
    ],
    json: { target, row, warnings: preview.warnings },
    name,
  });
  preview.show();
}

function addReturn(group: Command, host: CliHost): void {
  const command = group
    .command("return")
    .description("A bolt that was fenced is back: it takes envoys again, and those that moved stay where they are.")
    .argument("<bolt>");
  withExample(command, "vigocli spanner bolt return west-1", "vigocli spanner rebalance");
  attachMutation(command, host, async (session, { dryRun }, [boltArgument = ""]) => {
    const { bolt, row, takeovers } = await session.ask("return", { bolt: boltArgument, dryRun });
    if (!dryRun) await awaitUnmarked(session, bolt, ["fenced"]);
    const name = nameOf(await askStatus(session), bolt);
    showOutcome(session, {
      would: `lift the fence of ${name}`,
      done: `Bolt ${name} takes envoys again. To move its envoys back, run vigocli spanner rebalance`,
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

/** Waits until all envoys have arrived, with or without showing the progress, and reports the end. */
async function follow(
  session: Session,
  drained: { readonly bolt: string; readonly name: string } & Warned,
): Promise<void> {
  const { bolt, name, warnings } = drained;
  let last: Report | undefined;
  const noteOffline = offlineMoversNote(session);
  const ended = await watch(
    session,
    async () => {
      last = await askReport(session, bolt);
      const status = await askStatus(session);
      showReport(session, listingOf(last, status, { warnings }));
      noteOffline(last, status);
    },
    { isShown: session.options.watch, isOver: () => last !== undefined && last.state !== "draining" },
  );
  const except =
    last?.stragglers.length === 0 ? "" : ", except the stragglers above, which have not checked in at that bolt yet";
  if (last?.state === "drained") return session.note(`${name} is drained: all envoys have arrived${except}.`);
  throw unfinished(ended, name, last);
}

/**
 * The refusal for a wait that ended before the bolt was drained. "over" means that somebody paused or ended the drain.
 */
function unfinished(ended: "over" | "timed out" | "interrupted", name: string, report: Report | undefined): Refused {
  const named = (report?.stragglers ?? []).slice(0, 5).map(({ hostname, why }) => `${hostname} (${why})`);
  const count = report === undefined ? "some envoys" : countText(report.left + awaitedIn(report), "envoy");
  const value = named.length === 0 ? {} : { value: named.join(", ") };
  const next = `vigocli spanner bolt drain-status ${name}`;
  if (ended === "over") {
    const how = report?.state === "paused" ? "paused" : "ended";
    const message = `The drain of ${name} was ${how} with ${count} to go.`;
    return new Refused({ code: "DRAIN_STOPPED", message, ...value, next });
  }
  const code = ended === "timed out" ? "TIMEOUT" : "DRAIN_UNDER_WAY";
  const message = `The drain of ${name} continues in the background, with ${count} still to arrive.`;
  return new Refused({ code, message, ...value, next });
}

function listingOf(report: Report, status: StatusJson, more: object = {}): Listing<Report["plan"][number]> {
  const { heading = [], ...listing } = drainListing(report, status);
  return { ...listing, json: (plan) => ({ ...report, plan, ...more }), heading: [...dryRunLine(more), ...heading] };
}
