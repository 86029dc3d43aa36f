/**
 * The health checks of a server, as one list of findings. A server makes the list from its status and from inputs
 * that only its process knows, and sends it with the status. A new check is a line in `runChecks`.
 */
import { wallText } from "../../core/kernel/time.ts";
import { countText } from "../wording/amount-text.ts";
import { databaseFindings } from "./database-checks.ts";
import { diskFinding, diskTroubleFindings, type DiskCheckInputs } from "./disk-checks.ts";
import { duplicateAdvice, duplicateText } from "../wording/duplicate-text.ts";
import { ok, type Finding } from "../status/finding.ts";
import { timeAdvice, timeWarning } from "../wording/license-time.ts";
import { serviceFindings, spannerFindings, standaloneFindings } from "./spanner-checks.ts";
import type { StatusJson } from "../status/status-json.ts";
import {
  baseLackText,
  lackText,
  missingAdvice,
  missingText,
  noneLiveText,
  refusedAbove,
  shortNameWarning,
  type VersionState,
} from "../status/trouble-text.ts";
import { lintFindings, type LintInputs } from "./lint-checks.ts";
import { pairFindings, type PairInputs } from "./pair-checks.ts";
import { portFindings, type PortInputs } from "./port-checks.ts";
import { versionFindings } from "./version-checks.ts";
import { unservedFindings } from "./unserved-checks.ts";
import { releaseFindings } from "./release-checks.ts";
import { removalFindings } from "./removal-checks.ts";
import { pauseFindings } from "./pause-checks.ts";
import { rolloutFindings } from "./rollout-checks.ts";
import { backupFindings, type BackupState } from "./backup-checks.ts";
import { coverageFindings, fleetFindings, type FleetInputs } from "./fleet-checks.ts";
import { tokenFindings, type TokenInputs } from "./token-checks.ts";
import { ephemeralFindings } from "./ephemeral-checks.ts";
import type { EphemeralReport } from "../../core/protocol/ephemeral.ts";
import { enrollmentFindings } from "./enrollment-checks.ts";
import { previewFindings } from "./preview-checks.ts";
import type { ChangePreview } from "../../core/protocol/server-changes.ts";
import { failedMachineFindings } from "./failed-machine-checks.ts";

/** Inputs that a status does not contain. A check whose inputs are missing reports less, or nothing. */
export interface CheckInputs extends PairInputs, LintInputs, DiskCheckInputs, FleetInputs, TokenInputs, PortInputs {
  readonly versions?: readonly VersionState[] | undefined;
  readonly time?: Parameters<typeof timeWarning>[0] | undefined;
  /** The names of the bolts whose journals were found broken. */
  readonly brokenJournals?: readonly string[];
  readonly backups?: BackupState;
  readonly ephemeral?: EphemeralReport | null;
  readonly preview?: ChangePreview;
}

/** A simulated server sends no findings, so they are made from its status alone. */
export function findingsOf(status: StatusJson): readonly Finding[] {
  return status.findings ?? runChecks(status, {});
}

export function runChecks(status: StatusJson, inputs: CheckInputs): Finding[] {
  const disk = diskFinding(status, inputs);
  return [
    licenseFinding(status.licence),
    disk,
    ...databaseFindings(status, inputs),
    ...diskTroubleFindings(status, inputs),
    ...(inputs.versions === undefined
      ? []
      : [
          lostReleaseFinding(status, inputs.versions) ??
            missingFinding(status, inputs.versions) ??
            servingFinding(status, inputs.versions, disk),
        ]),
    ...versionFindings(status),
    ...rolloutFindings(status),
    ...pauseFindings(status),
    ...lintFindings(status, inputs),
    ...timeFindings(inputs),
    ...duplicateFindings(status),
    ...unconfirmedFindings(status),
    ...enrollmentFindings(status),
    ...unservedFindings(status),
    ...removalFindings(status, inputs),
    ...(status.lostDatabase === undefined ? [phaseFinding(status)] : []),
    ...nameFindings(status),
    ...(status.mode === "spanner" ? spannerFindings(status, inputs) : standaloneFindings(status, inputs)),
    ...serviceFindings(status),
    ...releaseFindings(status, inputs),
    ...portFindings(status, inputs),
    ...pairFindings(status, inputs),
    ...fleetFindings(status, inputs),
    ...ephemeralFindings(inputs.ephemeral),
    ...failedMachineFindings(status),
    ...journalFindings(inputs),
    ...coverageFindings(status, inputs.versions),
    ...backupFindings(inputs.backups),
    ...tokenFindings(inputs, inputs.time?.nowMs),
    ...previewFindings(inputs.preview),
  ];
}

function licenseFinding(license: StatusJson["licence"]): Finding {
  const { stage, why, counted, expected = 0, nodes, expiresMs, blockedAtMs } = license;
  const check = "licence";
  if (stage === "within") {
    const until = expiresMs === null ? "" : `, until ${wallText(expiresMs)}`;
    return ok(check, `${counted + expected} of ${countText(nodes, "node")} of the license${until}`);
  }
  const isByDate = expiresMs !== null && blockedAtMs === expiresMs;
  const title = {
    warning: isByDate ? "The license expires soon" : "The license is nearly used up",
    grace: "The license is in its grace period",
    blocked: isByDate ? "The license has expired" : "The license is used up",
  }[stage];
  const next =
    "for details, run vigocli license explain. " +
    "To install a new license, run vigocli license install FILE && vigocli license update";
  return { check, result: stage === "blocked" ? "failed" : "warning", title, says: `${stage}: ${why}`, next };
}

/** A bolt never goes back from a signed version, so none in its history is live once a cut has undone that one. */
function lostReleaseFinding({ policy }: StatusJson, versions: readonly VersionState[]): Finding | null {
  const newest = versions.findLast(({ signatures }) => signatures?.missing === 0)?.signatures?.state;
  if (versions.some(({ isLive }) => isLive) || (newest !== "signed" && newest !== "unsigned")) return null;
  const about = { check: "policy", title: "The newest signed policy is not in the history" } as const;
  const why = "the newest signed version was undone by a cut, or has not arrived here";
  if (policy !== null) {
    const next = "as an author, review stacks/, then run vigocli config publish";
    return { ...about, result: "warning", says: `agents still get version ${policy.version}: ${why}`, next };
  }
  const next = "as an author, publish at a bolt that serves a policy. If none does, run vigocli authors restore";
  return { ...about, result: "failed", says: `agents get nothing: ${why}`, next };
}

/** The row of a version spreads ahead of its content, which may be lost with the disk of the publishing bolt. */
function missingFinding({ policy }: StatusJson, versions: readonly VersionState[]): Finding | null {
  const missing = versions.find(({ isMissing }) => isMissing === true);
  if (missing === undefined) return null;
  const says = `${missingText(missing.version)}, so agents get ${servedText(policy)}`;
  return { check: "policy", result: "failed", title: "The newest policy has not arrived", says, next: missingAdvice };
}

/** A bolt serves a version only after it has stored it. That takes a moment, or lasts as long as its disk fails. */
function servingFinding({ policy }: StatusJson, versions: readonly VersionState[], disk: Finding): Finding {
  const ofVersions = policyFinding(versions);
  const live = versions.findLast(({ isLive }) => isLive);
  if (live?.tree === undefined || live.tree === policy?.tree) return ofVersions;
  const meanwhile = `so agents get ${servedText(policy)}`;
  if (disk.result === "failed") {
    const says = `this bolt cannot store version ${live.version}, ${meanwhile}`;
    const next = "follow the advice of the disk check";
    return { check: "policy", result: "failed", title: "The newest policy cannot be stored", says, next };
  }
  if (ofVersions.result !== "ok") return ofVersions;
  const files = live.lacks === undefined ? "" : `; ${lackText(live.lacks)}`;
  return ok("policy", `this bolt is still fetching or loading version ${live.version}, ${meanwhile}${files}`);
}

function servedText(policy: StatusJson["policy"]): string {
  return policy === null ? "nothing" : `version ${policy.version}`;
}

/**
 * Whether agents get the latest published policy. They do not if a newer version than the live one is refused, because
 * it exceeds the limits built into the bolts (PO-17), or if this bolt lacks a file of the live version.
 */
function policyFinding(versions: readonly VersionState[]): Finding {
  const check = "policy";
  const { version: live, lacks, baseLack } = versions.findLast(({ isLive }) => isLive) ?? {};
  const refused = refusedAbove(versions, live ?? 0).at(-1);
  if (refused === undefined && lacks !== undefined && lacks.why !== null) {
    const next =
      "if this server's disk is full, free some space. " +
      "Otherwise start a bolt that has the file, or publish again from stacks/";
    return { check, result: "failed", title: "A file of the policy is missing", says: lackText(lacks), next };
  }
  if (refused === undefined && baseLack !== undefined) return baseFinding(baseLack);
  if (refused === undefined) return ok(check, live === undefined ? noneLiveText(versions) : `version ${live} is live`);
  const instead = live === undefined ? "nothing" : `version ${live}`;
  const says = `no bolt may serve version ${refused.version}, so agents get ${instead}: ${refused.refusedFor ?? ""}`;
  const next = "fix the policy in stacks/, then run vigocli config validate && vigocli config publish";
  return { check, result: "failed", title: "The newest policy is not served", says, next };
}

function baseFinding(lack: NonNullable<VersionState["baseLack"]>): Finding {
  const title = "The base of the rollout is missing or incomplete";
  const next =
    "start a bolt that has it, or let the rollout finish. " +
    "To go back instead, run vigocli config rollback with a version that vigocli config history shows as kept";
  return { check: "policy", result: "warning", title, says: baseLackText(lack), next };
}

/** When the server has seen a later time than its clock shows, licenses and tokens end early. */
function timeFindings({ time }: CheckInputs): Finding[] {
  const says = time === undefined ? null : timeWarning(time);
  const title = "The clock is behind the time this server has seen";
  return says === null ? [] : [{ check: "time", result: "warning", title, says, next: timeAdvice }];
}

function duplicateFindings({ duplicates = [] }: StatusJson): Finding[] {
  return duplicates.map((one) => {
    const title = `Two machines are ${one.hostname}`;
    const says = `duplicate: ${duplicateText(one)}`;
    return { check: `envoy ${one.hostname}`, result: "warning", title, says, next: duplicateAdvice };
  });
}

/** Warns of envoys that only a former member has placed at this bolt. They wait until an operator admits them. */
function unconfirmedFindings({ unconfirmed }: StatusJson): Finding[] {
  if (unconfirmed === undefined) return [];
  const says =
    `machines such as ${unconfirmed.toSorted().join(", ")} are waiting to be admitted, ` +
    "because only a former member assigned them to this bolt";
  const next =
    "to list them, run vigocli envoys expected. For each machine that you recognize, run vigocli envoys admit KEY";
  return [{ check: "unconfirmed", result: "warning", title: "Machines wait to be admitted", says, next }];
}

function journalFindings({ brokenJournals = [] }: CheckInputs): Finding[] {
  const says =
    "the journal has changed since it was written, because a backup was restored or somebody changed the database";
  const next =
    "run `vigocli audit verify`, which also explains how to clear this warning after a restore or lost writes";
  return brokenJournals.map((name) => {
    return { check: `journal of ${name}`, result: "warning", title: `The journal of ${name} is broken`, says, next };
  });
}

function phaseFinding({ name, mode, phase, phaseWhy, pair, bolts }: StatusJson): Finding {
  if (phase === "standalone") return ok("phase", pair !== undefined ? phase : "standalone: no spanner to check");
  if (phase === "member") return ok("phase", phase);
  const isOut = phase === "left" || phase === "removed";
  const anew = mode === "spanner" ? "run vigocli spanner identity --new" : "start it on an empty data directory";
  const out = `to join again, stop vigosrv, then ${anew}`;
  const first = "to found a spanner, run vigocli spanner init. To join one, run vigocli spanner bolt join";
  const waitsForSeat = bolts.some(({ marks }) => marks.includes("this bolt") && marks.includes("orphaned"));
  const isCutOff = phase === "orphaned" && mode === "spanner" && !waitsForSeat;
  const back =
    "on a member, run `vigocli spanner bolt invite --for KEY --name NAME --patterns PATTERNS` " +
    "with the values that `vigocli spanner identity` shows here. " +
    "Then, on this server, run vigocli spanner bolt join --code-file FILE";
  const next = isOut ? out : phase === "unadmitted" ? first : isCutOff ? back : "vigocli spanner status";
  const title = `${name} is ${phase === "orphaned" || phase === "leaving" ? phase : "in no spanner"}`;
  return { check: "phase", result: "warning", title, says: `${phaseWhy} Its phase is "${phase}".`, next };
}

function nameFindings({ bolts }: StatusJson): Finding[] {
  const warning = shortNameWarning(bolts.find(({ marks }) => marks.includes("this bolt"))?.addresses.grpc);
  return warning === null ? [] : [{ check: "hostname", result: "warning", title: "Short hostname", ...warning }];
}
