/**
 * `envoys remove` with filters removes all matching envoys, page by page. For --since, an envoy counts as silent
 * only if its bolt reports when it was last seen. Envoys that a list shows, and that may well be alive,
 * are left out and named, and the command then ends as partial.
 */
import type { Command } from "commander";
import { countText, namesText, shortId } from "../../../adapters/wording/amount-text.ts";
import type { Column } from "../../../adapters/terminal/listing.ts";
import { Refused } from "../../../adapters/os/refused.ts";
import type { Refusal } from "../../../core/kernel/refusal.ts";
import { removalLimits } from "../../../core/protocol/removals.ts";
import { ClientRefused } from "../../admin-api/client.ts";
import { ageColumn } from "../../../adapters/terminal/moments.ts";
import {
  dryRunFields,
  dryRunLine,
  dryRunNote,
  showReport,
  unanswered,
  type DryRunFields,
  type MutationOptions,
} from "../actions.ts";
import { askAllEnvoys, conditionOptions, filterOf, isFiltered, type FilterOptions } from "./envoy-filter.ts";
import { badUsage, type Session } from "../session.ts";
import { momentOf } from "../option-values.ts";

export interface RemovalOptions extends FilterOptions, MutationOptions {
  readonly since?: string;
}

/** An envoy that matches the filters. */
interface Removal {
  readonly envoy: string;
  readonly hostname: string;
  readonly boltName: string;
  /** When its bolt last saw it; null without --since. */
  readonly seenMs: number | null;
  /** Why it stayed in the fleet; null when it is out, or would be. */
  readonly refusal: Pick<Refusal, "code" | "message"> | null;
}

export interface RemovalsJson extends DryRunFields {
  readonly envoys: readonly Removal[];
  /** Absent without any. */
  readonly skipped?: readonly Skipped[];
}

/** An envoy that is listed under the filters, and stays because it may be alive. */
interface Skipped extends Pick<Removal, "envoy" | "hostname" | "boltName"> {
  readonly why: "moving" | "last-seen-unknown";
}

const skippedTexts: Readonly<Record<Skipped["why"], string>> = {
  moving: "the move to another bolt has only just begun",
  "last-seen-unknown": "no running bolt can tell the time of the last check-in",
};

const progressEveryMs = 2_000;
/** Each group of a page may wait for a bolt whose disk hangs. */
const pageTimeoutMs = 120_000;
const namedMax = 3;

export function removalOptions(command: Command): Command {
  return conditionOptions(command.option("--hostname <pattern>", "all whose hostname is this or matches it"))
    .option("--bolt <bolt>", "all that this bolt serves")
    .option("--since <time>", "all that are offline and were last seen so long ago, such as 7d, or before a moment");
}

export function isRemovalFiltered(options: RemovalOptions): boolean {
  return options.since !== undefined || isFiltered(options);
}

/** Lists the matching envoys, asks once for confirmation, and removes them. Errors are thrown only after the report. */
export async function removeMatching(session: Session, options: RemovalOptions): Promise<void> {
  const { dryRun } = options;
  if (!isRemovalFiltered(options)) {
    const next = "vigocli envoys remove --reachability offline --since 7d --dry-run";
    throw new Refused({ code: "BAD_USAGE", message: "No envoy is named and no filter is given.", next });
  }
  const seenBefore = momentOf(options.since, session.host);
  if (seenBefore !== null && seenBefore > session.host.nowMs()) {
    const message = "--since is in the future, so it would match even a machine that has just gone offline.";
    throw badUsage(message, options.since ?? "", "give an earlier time, or a duration such as --since 7d");
  }
  if (seenBefore !== null && options.reachability?.includes("online") === true) {
    throw badUsage("--since matches only offline envoys.", "online", "use --since without --reachability online");
  }
  if (seenBefore !== null && options.unserved === true) {
    const next = "run `vigocli envoys list --unserved`, then remove the lost machines by name or with --hostname";
    throw badUsage("No bolt can tell how long an unserved envoy has been silent.", "--since", next);
  }
  // Without a terminal and without --yes, this refuses before any request is sent.
  if (!session.host.canConfirm) await session.confirm("", dryRun);
  session.waitUpTo(pageTimeoutMs);
  const { envoys, skipped, missing } = await matching(session, options, seenBefore);
  if (envoys.length > 0) await session.confirm(questionOf(envoys), dryRun);
  const { removals, lost } = await removeAll(session, envoys, dryRun);
  show(session, removals, skipped, dryRun);
  if (lost !== null) throw lost;
  throwIfLeft(removals);
  if (missing.length > 0) throw unanswered(missing);
  if (skipped.length === 0) return;
  const message = `Skipped ${countText(skipped.length, "envoy")} that may be alive.`;
  throw new Refused({ code: "REMOVAL_INCOMPLETE", message, next: "repeat the command later, or remove them by name" });
}

/** Collects all matching envoys before any is removed, because removals would shift the pages. */
async function matching(
  session: Session,
  options: RemovalOptions,
  seenBefore: number | null,
): Promise<{
  readonly envoys: readonly Removal[];
  readonly skipped: readonly Skipped[];
  readonly missing: readonly string[];
}> {
  const filter = filterOf(seenBefore === null ? options : { ...options, reachability: ["offline"] });
  const {
    envoys: found,
    bolts,
    missing,
  } = await askAllEnvoys(session, { ...filter, sort: "hostname", source: "fanout" });
  // A machine may have come back since a copy was made.
  const copied = new Set(bolts.flatMap(({ bolt, source }) => (source === "live" ? [] : bolt)));
  const envoys: Removal[] = [];
  const skipped: Skipped[] = [];
  for (const { envoy, hostname, bolt, boltName, moving, offlineSinceMs: seenMs = null } of found) {
    const named = { envoy, hostname, boltName };
    // Even a healthy envoy is listed as offline while it moves.
    if (moving !== undefined && moving.isOverdue !== true) skipped.push({ ...named, why: "moving" });
    else if (seenBefore === null) envoys.push({ ...named, seenMs: null, refusal: null });
    else if (seenMs === null || copied.has(bolt)) skipped.push({ ...named, why: "last-seen-unknown" });
    else if (seenMs <= seenBefore) envoys.push({ ...named, seenMs, refusal: null });
  }
  // The bolts of unserved envoys are gone, so nobody expects their answer.
  const gone = new Set(options.unserved ? found.map(({ boltName }) => boltName) : []);
  return { envoys, skipped, missing: missing.filter((name) => !gone.has(name)) };
}

/** Goes on when an envoy is refused. Stops with `lost` when a whole page is refused, or is not answered. */
async function removeAll(
  session: Session,
  envoys: readonly Removal[],
  dryRun: boolean,
): Promise<{ readonly removals: readonly Removal[]; readonly lost: Refused | ClientRefused | null }> {
  const removals: Removal[] = [];
  let toldMs = session.host.nowMs();
  while (removals.length < envoys.length) {
    if (session.isTable && session.host.nowMs() - toldMs >= progressEveryMs) {
      const done = removals.filter(({ refusal }) => refusal === null).length;
      const failed = done < removals.length ? `; ${removals.length - done} failed` : "";
      session.note(`${dryRun ? "Checked" : "Done"} so far: ${done} of ${envoys.length}${failed}.`);
      toldMs = session.host.nowMs();
    }
    try {
      removals.push(...(await removePage(session, envoys.slice(removals.length), dryRun)));
    } catch (caught) {
      if (!(caught instanceof Refused || caught instanceof ClientRefused)) throw caught;
      return { removals, lost: caught };
    }
  }
  return { removals, lost: null };
}

/** Removes the first of these envoys, and returns those with their results. */
async function removePage(session: Session, left: readonly Removal[], dryRun: boolean): Promise<Removal[]> {
  const page = left.slice(0, removalLimits.envoys);
  const { refused } = await session.ask("envoys-remove", { envoys: page.map(({ envoy }) => envoy), dryRun });
  return page.map((one) => withRefusal(one, refused.find(({ envoy }) => envoy === one.envoy)?.refusal));
}

function withRefusal(one: Removal, refusal: Removal["refusal"] | undefined): Removal {
  return { ...one, refusal: refusal ? { code: refusal.code, message: refusal.message } : null };
}

function questionOf(envoys: readonly Removal[]): string {
  const names = envoys.slice(0, namedMax).map(({ hostname }) => hostname);
  const more = envoys.length > namedMax ? ` and ${envoys.length - namedMax} more` : "";
  return `Take ${names.join(", ")}${more} out of the fleet? Their agents will no longer receive a policy.`;
}

const columns: readonly Column<Removal>[] = [
  { name: "HOSTNAME", of: ({ hostname }) => hostname },
  { name: "BOLT", of: ({ boltName }) => boltName },
  ageColumn("LAST SEEN", ({ seenMs }) => seenMs),
  { name: "REFUSED", of: ({ refusal }) => refusal?.code ?? "-", tone: ({ refusal }) => (refusal ? "bad" : undefined) },
  { name: "KEY", wide: true, of: ({ envoy }) => shortId(envoy) },
];

function show(session: Session, removals: readonly Removal[], skipped: readonly Skipped[], dryRun: boolean): void {
  const count = countText(removals.filter(({ refusal }) => refusal === null).length, "envoy");
  const would = `take ${count} out of the fleet`;
  const more = dryRunFields(dryRun, would);
  showReport<Removal>(session, {
    rows: removals,
    columns,
    nameOf: ({ hostname }) => hostname,
    json: (envoys): RemovalsJson => ({
      envoys,
      ...(skipped.length > 0 && { skipped }),
      ...more,
      ...session.unconfirmed.field(),
    }),
    heading: dryRunLine(more),
  });
  session.note(dryRun ? dryRunNote(would) : `Taken out of the fleet: ${count}.`);
  for (const [why, because] of Object.entries(skippedTexts)) {
    const names = skipped.flatMap((one) => (one.why === why ? one.hostname : []));
    const named = namesText(names.slice(0, namedMax), names.length);
    if (names.length > 0) session.note(`Skipped ${countText(names.length, "envoy")} (${named}): ${because}.`);
  }
}

/**
 * If any envoy was not removed, throws with the code of the first refusal, so that the command exits as a single
 * removal would.
 */
function throwIfLeft(removals: readonly Removal[]): void {
  const left = removals.filter(({ refusal }) => refusal !== null);
  const first: Pick<Refusal, "code" | "message"> | null = left[0]?.refusal ?? null;
  if (first === null) return;
  const message =
    `${countText(left.length, "envoy")} of ${removals.length} could not be removed. ` + `First error: ${first.message}`;
  const value = left.map(({ hostname }) => hostname).join(", ");
  throw new Refused({ code: first.code, message, value, next: "fix the error, then repeat the command" });
}
