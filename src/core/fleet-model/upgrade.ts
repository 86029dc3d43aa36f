/** The upgrade of an agent to the version of its bolt: what the two say to each other (test/rules/VERSIONS.md). */
import { isOlderVersion, plainVersion } from "../kernel/software-version.ts";
import type { Signing } from "../policy/signing.ts";

/** The job of a push that orders an upgrade; dry runs have lower numbers. */
export const upgradeJob = 2_147_483_648;

export type UpgradeState = "started" | "upgraded" | "failed" | "skipped";

/** Why an agent cannot upgrade itself, by the word that it sends with each check-in. */
export const hindranceTexts = {
  package: "it is a Debian package; upgrade it with apt",
  "other-install": "it was not installed by the bootstrap line; upgrade it as it was installed",
  once: "its agent is not connected: it runs with --once",
} as const;
export type Hindrance = keyof typeof hindranceTexts;
export const hindrances = ["package", "other-install", "once"] as const satisfies readonly Hindrance[];

/** An archive of the agent, as /bootstrap serves it. */
export interface AgentProgram {
  readonly digest: string;
  readonly size: number;
}

/** An agent reports this when it begins, now and then, and when it gives up. Success shows in its next check-in. */
export interface UpgradeProgress {
  /** The kind of archive that the agent was installed from: script, linux-x64, ... */
  readonly kind: string;
  readonly state: UpgradeState;
  /** Untrusted text; empty unless it gives up. */
  readonly why: string;
}

export interface UpgradeOffer extends AgentProgram {
  readonly version: string;
  /** Its `release` is the signed text by which authors allow programs (src/core/authors/programs.ts). */
  readonly signing?: Signing | undefined;
}

export const upgradeLimits = {
  /** At one bolt: those under way, and all that it remembers, which fit into one message. */
  underWay: 50,
  kept: 150,
  whyBytes: 300,
  programBytes: 134_217_728,
  signingBytes: 16_384,
  /** How often an agent says that it is at work, and after what silence its upgrade has failed. */
  progressMs: 15_000,
  silenceMs: 90_000,
  /** The time allowed for the first run of the new agent, and for all that follows the last progress of its download. */
  trialMs: 600_000,
  wholeMs: 1_800_000,
} as const;

/** Why an agent of version `from` cannot be upgraded to `to`; null when it can. */
export function whyNotUpgradable(from: string | null, to: string): string | null {
  if (from === null || from === plainVersion) return "it is too old to upgrade itself; run the bootstrap line there";
  if (from === to) return "it has this version already";
  return isOlderVersion(to, from) ? "it is newer than its bolt; upgrade the bolt" : null;
}
