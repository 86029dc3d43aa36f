/** `spanner rebalance`: every bolt hands over the envoys that routing would place elsewhere. */
import type { Command } from "commander";
import { countText } from "../../../adapters/wording/amount-text.ts";
import { isNoRebalance, noRebalanceText } from "../../../adapters/wording/rebalance-text.ts";
import type { Column, HeadingLine, Listing } from "../../../adapters/terminal/listing.ts";
import { nameOf } from "../../../adapters/status/trouble-text.ts";
import { drainLimits, awaitedIn } from "../../../core/protocol/moves.ts";
import type { StatusJson } from "../../../adapters/status/status-json.ts";
import {
  asMutation,
  attachList,
  attachLongRunning,
  dryRunFields,
  dryRunLine,
  dryRunNote,
  showReport,
  withExample,
  type DryRunFields,
  type MutationOptions,
} from "../actions.ts";
import { reasonTexts } from "../../../adapters/terminal/drain-listing.ts";
import type { Session } from "../session.ts";
import { Preview } from "../members/preview.ts";
import { askStatus } from "../members/status.ts";
import type { CliHost } from "../host.ts";
import { rateOf } from "../option-values.ts";
import { followRebalance, requireParts, type Rebalance } from "./follow.ts";

export interface Outputs {
  readonly "spanner rebalance": Rebalance & Partial<DryRunFields>;
  readonly "spanner rebalance-status": Rebalance;
}

type Share = NonNullable<Rebalance["bolts"][number]["report"]>["plan"][number] & { readonly from: string };

interface RebalanceOptions extends MutationOptions {
  readonly rate: number;
  readonly wait: boolean;
  readonly stop: boolean;
}

export function addRebalance(spanner: Command, host: CliHost): void {
  const command = asMutation(
    spanner
      .command("rebalance")
      .description(
        "Move misplaced envoys to where pins and patterns have them: after a pin, new patterns or a new bolt.",
      )
      .option("--rate <n/s>", "hand-overs that each bolt begins a second", rateOf, drainLimits.perSDefault)
      .option("--wait", "wait until all envoys have arrived, or until --timeout", false)
      .option("--stop", "stop a rebalance under way: envoys that moved stay where they are", false),
  );
  withExample(command, "vigocli spanner rebalance --dry-run", "vigocli spanner rebalance --rate 20/s --watch");
  attachLongRunning<RebalanceOptions>(command, host, async (session, { rate, wait, stop, dryRun }) => {
    const before = stop ? await session.ask("rebalance-status", {}) : null;
    const answer = await (stop
      ? session.ask("rebalance-stop", { dryRun })
      : session.ask("rebalance", { rate, dryRun }));
    const status = await askStatus(session);
    const moves = `move ${countText(totalOf(answer).left, "misplaced envoy")}`;
    const would = stop ? "stop the rebalance" : `${moves} to where they belong, each bolt ${rate} a second`;
    if (!dryRun && !stop && (wait || session.options.watch)) return follow(session, answer, movedTexts(answer, status));
    showReport(session, listingOf(answer, status, dryRunFields(dryRun, would)));
    if (dryRun) session.note(dryRunNote(would));
    if (before !== null && isNoRebalance(before)) session.note(noRebalanceText);
    else if (!dryRun) session.note(before === null ? orderedText(answer) : stoppedText(before));
    if (!stop) await noteUnowned(session);
    requireParts(answer);
  });
  const statusCommand = spanner
    .command("rebalance-status")
    .description("Misplaced envoys of all bolts, and those on the way.");
  withExample(statusCommand, "vigocli spanner rebalance-status --watch");
  attachList(statusCommand, host, async (session) => {
    const answer = await session.ask("rebalance-status", {});
    showReport(session, listingOf(answer, await askStatus(session)));
    requireParts(answer);
  });
}

/** An envoy whose name has no owner is not misplaced, and stays where it is. */
async function noteUnowned(session: Session): Promise<void> {
  (await Preview.of(session, { change: "none" })).show("owners");
}

function stoppedText(before: Rebalance): string {
  const hasRun = before.bolts.some(({ report }) => report?.state === "rebalancing");
  return hasRun ? "The rebalance is stopped." : "No rebalance was under way at the bolts that answered.";
}

function orderedText(answer: Rebalance): string {
  const { left, underway } = totalOf(answer);
  return left + underway === 0
    ? "No misplaced envoy was found."
    : "The rebalance is under way. To see the progress, run vigocli spanner rebalance-status";
}

/** What to say once the ordered moves are done. A plan lacks the targets of envoys that were under way already. */
function movedTexts({ bolts }: Rebalance, status: StatusJson): readonly string[] {
  return bolts.flatMap(({ name, report }) => {
    if (report === null || report.left + awaitedIn(report) === 0) return [];
    const targets = [...new Set(report.plan.map(({ to }) => nameOf(status, to)))];
    const to = awaitedIn(report) === 0 && targets.length > 0 ? ` to ${targets.join(", ")}` : "";
    return [`Moved ${countText(report.left + awaitedIn(report), "envoy")} from ${name}${to}.`];
  });
}

async function follow(session: Session, ordered: Rebalance, moved: readonly string[]): Promise<void> {
  const show = async (last: Rebalance): Promise<void> => showReport(session, listingOf(last, await askStatus(session)));
  await followRebalance(session, ordered, { title: "rebalance", next: "vigocli spanner rebalance-status", show });
  for (const text of [...moved, "No envoy is left to move."]) session.note(text);
  await noteUnowned(session);
}

function totalOf({ bolts }: Rebalance): { readonly left: number; readonly underway: number } {
  let left = 0;
  let underway = 0;
  for (const { report } of bolts) {
    left += report?.left ?? 0;
    underway += report === null ? 0 : awaitedIn(report);
  }
  return { left, underway };
}

function listingOf(answer: Rebalance, status: StatusJson, more: object = {}): Listing<Share> {
  const { left, underway } = totalOf(answer);
  const columns: readonly Column<Share>[] = [
    { name: "FROM", of: ({ from }) => from },
    { name: "TO", of: ({ to }) => nameOf(status, to) },
    { name: "ENVOYS", of: ({ envoys }) => String(envoys), sortKey: ({ envoys }) => envoys },
    { name: "WHY", of: ({ reason }) => reasonTexts[reason] },
  ];
  const heading: HeadingLine[] = [
    ...dryRunLine(more),
    ["misplaced", countText(left, "envoy")],
    ["under way", countText(underway, "envoy")],
  ];
  for (const { name, report } of answer.bolts) {
    for (const { hostname, why } of report?.stragglers.slice(0, 5) ?? []) {
      heading.push(["straggler", `${hostname} on ${name}: ${why}`]);
    }
  }
  return {
    rows: answer.bolts.flatMap(({ name, report }) => report?.plan.map((share) => ({ ...share, from: name })) ?? []),
    columns,
    nameOf: ({ from }) => from,
    json: () => ({ bolts: answer.bolts, complete: answer.complete, ...more }),
    heading,
  };
}
