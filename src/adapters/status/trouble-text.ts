/** Troubles of a server in words, for the checks and for the commands that show them among other facts. */
import { joinBytesMax } from "../../core/roster/row.ts";
import { assertNever } from "../../core/kernel/assert.ts";
import type { SignatureReport, VersionReport } from "../../core/protocol/policy.ts";
import { restPattern } from "../../core/roster/rest.ts";
import { countText, progressText, shortId } from "../wording/amount-text.ts";
import type { BoltJson, StatusJson } from "./status-json.ts";
import { activateCommand, declareDeadCommand } from "../../core/protocol/bolt-advice.ts";

/** Whether a bolt was declared dead and is silent, so that others adopt its envoys. */
export function isDead({ marks }: Pick<BoltJson, "marks">): boolean {
  return marks.includes("fenced") && marks.includes("stale");
}

/** The one command that helps with a silent bolt, as a sentence without its period. */
export function silentBoltAdvice(status: StatusJson, { id, name, isOutOfService }: BoltJson): string {
  if (isOutOfService) return `When it is back, run ${activateCommand(name)}`;
  const standby = status.bolts.find((one) => one.id === status.standbys?.[id]);
  return standby === undefined || standby.linkUp === false || standby.isOutOfService
    ? `If it stays down, run ${declareDeadCommand(name)}`
    : `If it stays down, run vigocli server promote ${name} on ${standby.name}`;
}

/** The failure of a disk in words. */
export function diskText(failure: NonNullable<StatusJson["storeFailed"]>): string {
  switch (failure) {
    case "full":
      return "full: nothing more can be saved, but stored data can still be read";
    case "read-only":
      return "read-only: nothing more can be saved, but stored data can still be read";
    case "fsync":
      return "failed: the last writes may be lost, and nothing more can be saved";
    case "stopped":
      return "closed: the part of the server that writes it ended, and nothing more can be saved";
    default:
      return assertNever(failure);
  }
}

export interface RosterTrouble {
  readonly label: string;
  readonly title: string;
  readonly text: string;
  readonly next: string;
}

export function rosterTroubles(status: StatusJson): RosterTrouble[] {
  const conflicts = status.contested.map(({ winner, winnerPattern, loser, loserPattern, witness }) => {
    if (winnerPattern === restPattern.text) {
      const text = `${nameOf(status, winner)} and ${nameOf(status, loser)} both take the rest; the first has it`;
      const next = `remove spanner.take_rest on one of the two, and reload it`;
      return { label: "conflict", title: "Pattern conflict", text, next };
    }
    const names = `${nameOf(status, winner)} (${winnerPattern}) over ${nameOf(status, loser)} (${loserPattern})`;
    const next = `change spanner.patterns of ${nameOf(status, loser)}`;
    return { label: "conflict", title: "Pattern conflict", text: `${names}, for example at ${witness}`, next };
  });
  const alarms = status.alarms.map((alarm) => {
    return {
      label: "alarm",
      title: "Alarm in the member list",
      text: alarmText(alarm, status),
      next:
        alarm.kind === "many-rows"
          ? "see what writes so many rows with vigocli audit log, and add the bolts that you will need"
          : "run vigocli spanner evidence. The warning lasts until that bolt is removed or has a new key",
    };
  });
  const foreign = status.foreign.map(({ from }) => {
    const text = `another spanner with the same id is sending from ${from}`;
    return { label: "foreign", title: "Another spanner", text, next: "let the servers of one join the other" };
  });
  return [...conflicts, ...alarms, ...foreign];
}

/** The name of a bolt of the report, else the beginning of its key. */
export function nameOf({ bolts }: StatusJson, id: string): string {
  return bolts.find((bolt) => bolt.id === id)?.name ?? shortId(id);
}

function alarmText(alarm: StatusJson["alarms"][number], status: StatusJson): string {
  switch (alarm.kind) {
    case "twin-rows":
      return `${nameOf(status, alarm.origin)} signed two rows of one rank; its key may be in use twice`;
    case "fork":
      return `the rows of ${nameOf(status, alarm.origin)} fork; its data may have been restored from a backup`;
    case "many-rows":
      return alarm.bytes === undefined
        ? `the member list has ${alarm.rows} rows, more than expected`
        : `the member list has ${alarm.rows} rows with ${Math.ceil(alarm.bytes / 1_048_576)} MiB, and no bolt can join beyond ${joinBytesMax / 1_048_576} MiB`;
    default:
      return assertNever(alarm);
  }
}

/**
 * A warning if the first address (HOST:PORT or a URL) has a hostname without a domain, which other machines may not be
 * able to resolve; null otherwise.
 */
export function shortNameWarning([address = ""]: readonly string[] = []): { says: string; next: string } | null {
  const name = /^(?:https:\/\/)?([^.:[\]]+):\d+$/u.exec(address)?.[1];
  if (name === undefined || name === "localhost") return null;
  const says = `this server advertises the short name ${name}, which other machines may be unable to resolve`;
  return { says, next: "set server.hostname to the fully qualified name, and restart vigosrv" };
}

/** A published version of the policy, as far as it decides what is served. */
export interface VersionState {
  readonly version: number;
  readonly tree?: string;
  readonly isLive: boolean;
  readonly isMissing?: boolean;
  readonly refusedFor: string | null;
  readonly signatures?: Pick<SignatureReport, "state" | "missing">;
  readonly lacks?: NonNullable<VersionReport["lacks"]>;
  readonly baseLack?: { readonly version: number; readonly file: string | null };
}

/** For a server without a live version. It may know of versions that it does not accept, or may not go back to. */
export function noneLiveText(versions: readonly VersionState[]): string {
  return versions.length === 0 ? "nothing was published" : "none of the published versions is live on this server";
}

export function missingText(version: number): string {
  return `version ${version} was published, and no bolt that this one can reach has supplied it`;
}

export const missingAdvice =
  "start the bolt that published it. If that bolt has lost it, review stacks/, then run vigocli config publish --force";

export function baseLackText({ version, file }: NonNullable<VersionState["baseLack"]>): string {
  const what = file === null ? `version ${version}` : `${file} of version ${version}`;
  const effect = file === null ? "a new machine gets no policy" : "a machine that needs the file fails";
  return (
    `this bolt lacks ${what}, the base of the rollout, ` +
    `so ${effect} until its wave, and the rollout cannot be aborted here`
  );
}

export function lackText({ files, first, why, heldBytes, totalBytes }: NonNullable<VersionState["lacks"]>): string {
  const others = files === 1 ? "" : ` and ${countText(files - 1, "other file")}`;
  const isCounted = heldBytes !== undefined && totalBytes !== undefined;
  const progress = isCounted ? `, and has ${progressText(heldBytes, totalBytes)}` : "";
  return `this bolt lacks ${first}${others}: ${why ?? `it is still fetching${progress}`}`;
}

/** The versions after the live one that no bolt may serve. */
export function refusedAbove<Version extends VersionState>(
  versions: readonly Version[],
  live: number,
): readonly Version[] {
  return versions.filter(({ refusedFor, version }) => refusedFor !== null && version > live);
}
