/** The refusals of the policy room: for publishing and versions, for the files of a policy, and for dry runs. */
import { firstTexts } from "../../../kernel/collections.ts";
import { versionOfLevel } from "../../../kernel/software-version.ts";
import type { Refusal } from "../../../kernel/refusal.ts";
import type { Hostname } from "../../../pattern/hostname.ts";
import { changeLines } from "../../../protocol/policy.ts";
import type { Phase } from "../../../protocol/status.ts";
import { keepLimits } from "../../../protocol/kept-versions.ts";

export function notAMember(phase: Phase): Refusal {
  return {
    code: "NOT_A_MEMBER",
    message: `This server is in the phase "${phase}"; only a member of a spanner can publish.`,
    next: "vigocli spanner status",
  };
}

export function policyInvalid(why: string): Refusal {
  return {
    code: "POLICY_INVALID",
    message: `The policy to publish is not valid: ${why}.`,
    next: "vigocli config validate",
  };
}

export function boltsBehind(names: readonly string[], level: number): Refusal {
  return {
    code: "BOLTS_BEHIND",
    message:
      "Some bolts are too old for the features in this policy, " +
      "so they and their machines would keep the previous version.",
    value: names.join(", "),
    next: `upgrade those bolts to ${versionOfLevel(level)} first. To publish without them, add --leave-behind`,
  };
}

export const publishingBusy: Refusal = {
  code: "BUSY",
  message: "Too many policies are being published here.",
  retryAfterS: 5,
};

export function versionUnknown(text: string): Refusal {
  return {
    code: "VERSION_UNKNOWN",
    message: "The policy has no such version.",
    value: text,
    next: "vigocli config history",
  };
}

export function versionAmbiguous(text: string, rows: readonly string[]): Refusal {
  return {
    code: "VERSION_AMBIGUOUS",
    message: `Several versions have this number; name a row: ${rows.map((row) => row.slice(0, 12)).join(", ")}.`,
    value: text,
    next: "vigocli config history",
  };
}

export function versionIsLive(version: number): Refusal {
  return {
    code: "VERSION_IS_LIVE",
    message: `The content of version ${version} is live already.`,
    value: String(version),
    next: "vigocli config status",
  };
}

export function versionOvertaken(expected: number, live: number): Refusal {
  return {
    code: "VERSION_OVERTAKEN",
    message: `This publish was to follow version ${expected}, but version ${live} is live; nothing was published.`,
    next: "vigocli config history",
  };
}

/** `keep` is the number of versions that this bolt keeps. */
export function versionGone(version: number, keep: number): Refusal {
  return {
    code: "VERSION_GONE",
    message:
      `This bolt does not have version ${version}. ` +
      `It is older than the last ${keep} (policy.keep), ` +
      (keep > keepLimits.usual ? "was missed or deleted here earlier, " : "") +
      "is still being fetched, or was lost with its publisher.",
    value: String(version),
    next: "vigocli config history",
  };
}

export function versionNotForAgents(version: number): Refusal {
  return {
    code: "VERSION_GONE",
    message:
      `This bolt cannot give version ${version} to agents. ` +
      `It is older than the last ${keepLimits.usual}, is still being fetched, or was lost with its publisher.`,
    value: String(version),
    next: "vigocli config history",
  };
}

export function archiveUnreadable(why: string): Refusal {
  return {
    code: "STORAGE_FAILED",
    message: `An old version could not be read from disk (${why}).`,
    next: "check db/files in the server's data_dir with `ls -l`, or try another bolt with --server",
  };
}

export const historyChanged: Refusal = {
  code: "CURSOR_INVALID",
  message: "This cursor is not of this history, or versions of another bolt have been added before it since.",
  next: "ask again without a cursor",
};

export function versionUnreadable(version: number, why: string): Refusal {
  return {
    code: "POLICY_INVALID",
    message: `The content of version ${version} cannot be read here: ${why}.`,
    next: "vigocli config history",
  };
}

export const notKept: Refusal = {
  code: "POLICY_NOT_KEPT",
  message: "Only members of this spanner are given policies.",
};

export function sourceChanged(path: string): Refusal {
  return {
    code: "SOURCE_CHANGED",
    message:
      "This file in stacks/ is missing or no longer matches the policy, " +
      "and this bolt has no copy; nothing was published.",
    value: path,
    next: "wait until nothing is writing to the file, then run vigocli config publish",
  };
}

export function sourcesNotStored(why: string): Refusal {
  return {
    code: why === "full" || why === "read-only" ? "STORAGE_READONLY" : "STORAGE_FAILED",
    message: `Nothing was published: the files of this policy could not be written to disk (${why}).`,
    next: "check db/files in the server's data_dir with `df -h` and `ls -ld`",
  };
}

/** The archive does not know the `path` of a file. */
export function versionLacksFile(version: number, path: string | null): Refusal {
  return {
    code: "VERSION_GONE",
    message: `This bolt lacks a file of version ${version}: it was deleted to make room, or ${path === null ? "was lost" : "is still to be fetched"}.`,
    value: path ?? String(version),
    next: "try another bolt with --server, or put the old files into stacks/ and run vigocli config publish",
  };
}

export function sourceUnavailable(why: string): Refusal {
  return {
    code: "SOURCE_UNAVAILABLE",
    message: `The bolt does not have the file: ${why}.`,
    next: "on that bolt, run vigocli doctor",
  };
}

export const sourceNotNamed: Refusal = {
  code: "SOURCE_REFUSED",
  message: "The policy that the bolt serves now does not give this file to this machine.",
  next: "wait for the machine to get that policy at its next check-in. To follow progress, run vigocli config status",
};

export const sourceForEnvoys: Refusal = {
  code: "SOURCE_REFUSED",
  message: "The bolt does not know this machine as an envoy of its fleet.",
  next: "vigo status",
};

export const sourcesBusy: Refusal = { code: "BUSY", message: "Too many machines ask the bolt for files at once." };

export const dryRunsBusy: Refusal = { code: "BUSY", message: "Too many dry runs are under way here.", retryAfterS: 5 };

export const baseLoading: Refusal = {
  code: "BUSY",
  message: "This server is still reading the policy from its disk.",
  next: "run the same command again",
  retryAfterS: 1,
};

export const dryRunOver: Refusal = {
  code: "NO_ANSWER",
  message: "The machine's bolt has given up waiting for this dry run.",
  next: "run the same command again",
};

export function notAccepted(bolt: string): Refusal {
  return {
    code: "POLICY_NOT_ACCEPTED",
    message: "The machine's bolt accepts no policy from the bolt that this one comes from, not even for a dry run.",
    value: bolt,
    next: "use a policy of that bolt, or of one that policy.accept in its server.yaml names",
  };
}

export function ownerSilent(bolt: string, why: string, hostname: string): Refusal {
  return {
    code: "OWNER_UNAVAILABLE",
    message: `Bolt ${bolt} does not answer (${why}), and no other bolt can reach ${hostname}.`,
    value: hostname,
    next: "vigocli spanner status",
  };
}

export function agentTooOld(hostname: string): Refusal {
  return {
    code: "AGENT_TOO_OLD",
    message: `The agent on ${hostname} is too old to make a dry run of this policy for a bolt.`,
    value: hostname,
    next: "upgrade vigo there, or name another machine",
  };
}

export function agentOff(hostname: string): Refusal {
  return {
    code: "ENVOY_OFFLINE",
    message: `The agent on ${hostname} is not connected to its bolt, so it cannot do a dry run.`,
    value: hostname,
    next: "run `vigo status` on that machine, or name another one",
  };
}

export function agentBusy(hostname: string): Refusal {
  return {
    code: "BUSY",
    message: `The agent on ${hostname} is busy with another run, or is stopping.`,
    value: hostname,
    next: "run the same command again later",
    retryAfterS: 30,
  };
}

export function agentSilent(hostname: string): Refusal {
  return {
    code: "NO_ANSWER",
    message: `The agent on ${hostname} began the dry run, and has not reported in time.`,
    value: hostname,
    next: "run `vigo status` on that machine",
  };
}

export function tooManyProposals(count: number): Refusal {
  return {
    code: "TOO_MANY_PROPOSALS",
    message:
      `${count} proposals were made since the last signed release, ` +
      "and more would push that release out of the history.",
    next: "sign one of them with `vigocli config publish VERSION`, or publish with a --key for each author needed",
  };
}

export function listBehind(hostname: string): Refusal {
  return {
    code: "POLICY_BEHIND",
    message: `The agent on ${hostname} has not yet confirmed the live list of authors.`,
    value: hostname,
    next: "run `vigocli force-push` for that machine, then repeat this command",
  };
}

export function noCanary(changed: number): Refusal {
  return {
    code: "ROLLOUT_NO_CANARY",
    message: `Of the machines that this version changes (${changed}), none is online at a bolt that answers, and well enough to be judged.`,
    next: "start or repair one of them, so that it can be the canary. To publish without waves, add --now",
  };
}

export const noBase: Refusal = {
  code: "ROLLOUT_NO_BASE",
  message: "No version has reached all machines yet, so there is none to go back to.",
  next: "run `vigocli rollout halt`, then publish a fix",
};

export const allPaused: Refusal = {
  code: "ROLLOUT_NO_CANARY",
  message: "Every machine that the version changes is frozen or held, so no wave would try it.",
  next:
    "to see why, run `vigocli config freezes` and `vigocli envoys holds`. " +
    "If you publish with --now, each machine gets the version when its freeze or hold ends",
};

/** The most changes that a refusal names. */
const carriedNamed = 20;

export function rolloutUnfinished(version: number, changes: readonly string[], isCutOff: boolean): Refusal {
  const wait = "wait until it has finished (vigocli rollout status --wait)";
  return {
    code: "ROLLOUT_UNFINISHED",
    message: `The rollout of version ${version} is unfinished, and this publish would give its changes to all machines at once.`,
    details: changeLines("unfinished", changes.slice(0, carriedNamed), Math.max(0, changes.length - carriedNamed)),
    next: `${isCutOff ? wait : `publish with --staged, or ${wait}`}. To do without waves, add --now`,
  };
}

/** Null if no machine would lose a later version (`undone`), and none has yet to show its own (`awaited`). */
export function machinesAhead(undone: readonly Hostname[], awaited: readonly Hostname[]): Refusal | null {
  const hostnames = undone.length > 0 ? undone : awaited;
  if (hostnames.length === 0) return null;
  const others = hostnames.length > 3 ? ` and ${hostnames.length - 3} more` : "";
  const names = firstTexts(hostnames, 3).join(", ") + others;
  const [who, next] =
    undone.length > 0
      ? [`would undo a later version on ${names}`, "first publish exactly what was live before the restore"]
      : [`may undo a later version on machines that have not checked in yet: ${names}`, "try again in a few minutes"];
  return {
    code: "MACHINES_AHEAD",
    message: `This server was restored from a backup, and this publish ${who}.`,
    next: `${next}. If your folder has all changes since the backup, or the machines are to lose them, add --despite MACHINES_AHEAD`,
  };
}
