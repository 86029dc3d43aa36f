/** `spanner rebalance`: every bolt hands over the envoys that routing would place elsewhere. */
import type { Command } from "commander";
import { countText } from "../../../adapters/wording/amount-text.ts";
import { isNoRebalance, noRebalanceText } from "../../../adapters/wording/rebalance-text.ts";
import type { Column, HeadingLine, Listing } from "../../../adapters/terminal/listing.ts";
import { nameOf } from "../../../adapters/status/trouble-text.ts";
import { drainLimits, awaitedIn } from "../../../core/protocol/moves.ts";
import type { StatusJson } from "../../../adapters/status/status-json.ts";
import { Refused } from "../../../adapters/os/refused.ts";
import {
  asMutation,
  attachList,
  attachLongRunning,
  dryRunFields,
  dryRunLine,
  dryRunNote,
  showReport,
  watch,
  withExample,
  type DryRunFields,
  type MutationOptions,
} from "../actions.ts";
import { reasonTexts } from "../../../adapters/terminal/drain-listing.ts";
import type { Answer, Session } from "../session.ts";
import { Preview } from "../members/preview.ts";
import { askStatus } from "../members/status.ts";
import type { CliHost } from "../host.ts";
import { rateOf } from "../option-values.ts";
import { offlineMoversNote } from "./offline-movers.ts";

export interface Outputs {
  readonly "spanner rebalance": Pick<Answer<"rebalance">, "bolts" | "complete"> & Partial<DryRunFields>;
  readonly "spanner rebalance-status": Pick<Answer<"rebalance">, "bolts" | "complete">;
}

type Rebalance = Answer<"rebalance">;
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
      .description("Move misplaced envoys to where pins and patterns have them: after activate, a pin, or a new bolt.")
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
    requireComplete(answer);
  });
  const statusCommand = spanner
    .command("rebalance-status")
    .description("Misplaced envoys of all bolts, and those on the way.");
  withExample(statusCommand, "vigocli spanner rebalance-status --watch");
  attachList(statusCommand, host, async (session) => {
    const answer = await session.ask("rebalance-status", {});
    showReport(session, listingOf(answer, await askStatus(session)));
    requireComplete(answer);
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
    if (report === null || report.left + report.underway === 0) return [];
    const targets = [...new Set(report.plan.map(({ to }) => nameOf(status, to)))];
    const to = report.underway === 0 && targets.length > 0 ? ` to ${targets.join(", ")}` : "";
    return [`Moved ${countText(report.left + report.underway, "envoy")} from ${name}${to}.`];
  });
}

/**
 * Waits until no bolt is moving envoys any more. Throws `Refused` if the wait ends earlier, or a bolt did not take
 * part.
 */
async function follow(session: Session, ordered: Rebalance, moved: readonly string[]): Promise<void> {
  let last: Rebalance | undefined;
  const noteOffline = offlineMoversNote(session);
  const ended = await watch(
    session,
    async () => {
      last = await session.ask("rebalance-status", {});
      const status = await askStatus(session);
      showReport(session, listingOf(last, status));
      noteOffline(totalOf(last), status);
    },
    { isShown: session.options.watch, isOver: () => last !== undefined && isOver(last) },
  );
  const { left, underway } = last === undefined ? { left: 0, underway: 0 } : totalOf(last);
  if (ended === "over" && last !== undefined) {
    requireComplete(last);
    // A bolt that has refused the order still answers for its status.
    if (left > 0) requireComplete(ordered);
    if (left === 0) for (const text of moved) session.note(text);
    session.note(endText(last));
    return noteUnowned(session);
  }
  const code = ended === "timed out" ? "TIMEOUT" : "DRAIN_UNDER_WAY";
  const message = `The rebalance continues in the background, with ${countText(left + underway, "envoy")} still to arrive.`;
  throw new Refused({ code, message, next: "vigocli spanner rebalance-status" });
}

function endText(last: Rebalance): string {
  if (totalOf(last).left > 0)
    return "The rebalance was stopped, or more envoys became misplaced while it ran. To move them, run it again.";
  const kept = last.bolts.filter(({ report }) => report?.stragglers.some(({ why }) => why === "BOLT_NOT_ACCEPTED"));
  if (kept.length === 0) return "No envoy is left to move.";
  const names = kept.map(({ name }) => name).join(", ");
  return `Some envoys stay on ${names}, whose policy.accept leaves out the bolt where they belong. To see them, run vigocli spanner rebalance-status`;
}

function isOver({ bolts }: Rebalance): boolean {
  return bolts.every(({ report }) => report === null || (report.state !== "rebalancing" && awaitedIn(report) === 0));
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

function requireComplete({ bolts, complete }: Rebalance): void {
  if (complete) return;
  const names = bolts.flatMap(({ name, missing }) => (missing === null ? [] : [`${name} (${missing})`]));
  const message = `${countText(names.length, "bolt")} did not take part.`;
  throw new Refused({ code: "ANSWERS_MISSING", message, value: names.join(", "), next: "vigocli spanner status" });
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
