/**
 * Requests of operators about the published policy, their answers, and the refusals that bolts and tools share.
 *
 * Each publish makes a numbered version, and the "live" version is the one that machines get. `tree` is the digest of a
 * policy's bytes. Operators edit the policy in a server's folder stacks/, and a "pull" writes a published version into
 * that folder. A "line" is an entry of envoys.vgo, which says what the hostnames that it matches get. A "level" is a
 * number that says which features of policies a bolt or agent can read.
 */
import { stampPrefixBytes } from "../fleet-model/stamp-head.ts";
import type { DryRunReport } from "../fleet-model/dry-run.ts";
import type { BoltId, EnvoyId, RowId } from "../kernel/id.ts";
import type { Hostname } from "../pattern/hostname.ts";
import type { ChangingMachines } from "../policy/change-groups.ts";
import type { PolicyDifference } from "../policy/difference.ts";
import type { Explanation } from "../policy/explanation.ts";
import type { Leaving } from "../policy/leaving.ts";
import type { PlanFit } from "../policy/plan-review.ts";
import type { RolloutPreview } from "./rollouts.ts";
import type { FilesProgress, MachinesAhead, ServedPolicy } from "./status.ts";
import type { Signing } from "../policy/signing.ts";
import type { Pin } from "../authors/release.ts";
import type { Refusal } from "../kernel/refusal.ts";
import type { Rollback } from "../roster/row.ts";
import type { ChangedText } from "../policy/changed-texts.ts";
import type { Overriding } from "./overrides.ts";
import type { PausesBrief } from "./pauses.ts";
import type { Unconfirmed } from "./confirmation.ts";
import type { RivalsReport } from "./rivals.ts";

/** What speaks against a version: a halt of its rollout stands, or an abort or a rollback has withdrawn it. */
export type Setback = "halted" | "withdrawn";

/** A published version of the policy, as a list names it. */
export interface ListedVersion {
  /** Null on a standalone server. */
  readonly row: RowId | null;
  readonly author: BoltId | null;
  readonly authorName: string | null;
  readonly version: number;
  readonly tree: string;
  readonly comment: string;
  /** The git commit that it was published from. */
  readonly commit?: string;
  readonly wallMs: number;
}

/** A version with all that this bolt knows of it. */
export interface VersionReport extends ListedVersion {
  /** Set if it was published in waves, and its rollout has not finished. */
  readonly isUnfinished?: true;
  readonly rollback?: Rollback;
  /** Left out without any. */
  readonly setbacks?: readonly Setback[];
  /** Whether it is the last accepted version that may be served. */
  readonly isLive: boolean;
  /** Set if it and the live version were published without knowledge of each other. */
  readonly isRival?: boolean;
  /** Set for a rival against which nobody has decided. */
  readonly isUndecided?: true;
  /** Whether its bytes and files are stored here, so that a rollback to it is possible. */
  readonly isHeld: boolean;
  /** The reason why no bolt may serve it; null for a valid one, or when its bytes were not read here. */
  readonly refusedFor: string | null;
  /** Set on the live version when no bolt has supplied its bytes, so that an earlier one is served, or none. */
  readonly isMissing?: boolean;
  /**
   * Set on the live version when some of its files are not here. `why` says why the `first` one is missing, and is null
   * while that file is being fetched. Its files have `totalBytes` together, of which `heldBytes` are here.
   */
  readonly lacks?: {
    readonly files: number;
    readonly first: string;
    readonly why: string | null;
    readonly heldBytes?: number;
    readonly totalBytes?: number;
  };
  /** Set on the live version when no bolt has supplied the base of its rollout, or a `file` of that base. */
  readonly baseLack?: { readonly version: number; readonly file: string | null };
  /** Set on a version that is stored here, if policies are or were signed by authors. */
  readonly signatures?: SignatureReport;
}

export interface SignatureReport {
  /**
   * `waiting`: a proposal that needs more signatures. `closed`: a proposal that was published or overtaken. `beside`:
   * signed under a list of authors that branched off from this bolt's list. `foreign`: signed under an unrelated list.
   */
  readonly state: "signed" | "unsigned" | "waiting" | "closed" | "beside" | "foreign";
  readonly by: readonly string[];
  /** How many more authors have to sign, at least. */
  readonly missing: number;
}

/**
 * A version that publishing from a folder would undo, because the folder lacks it: it was published at another bolt, is
 * a rollback, or is newer than the backup that the folder was restored from. Or it is halted, and the folder has it.
 */
export interface Elsewhere {
  readonly version: number;
  readonly bolt: string;
  readonly comment: string;
  /**
   * Set for a rollback: the version that it withdrew, who ordered it if known, and the changes that would come back.
   */
  readonly withdrew?: {
    readonly version: number;
    /** The earlier versions that it withdrew too, where those changes may come from; left out without any. */
    readonly earlier?: readonly number[];
    readonly by: string | null;
    readonly changes: readonly string[];
    readonly more: number;
  };
  /** Set for a halted candidate, whose changes the publish would take to further machines. */
  readonly halted?: { readonly changes: readonly string[]; readonly more: number };
  /** It came after the backup that this server was restored from. */
  readonly isAfterBackup?: boolean;
  /** Set if it was published at this server from another folder: a `remote` one, or the server's `own`. */
  readonly from?: "remote" | "own";
}

/** The machines that a policy changes. Those of the `uncounted` bolts are not known. */
export interface MachinesReport extends ChangingMachines {
  readonly uncounted: readonly string[];
}

/** What a pull did to a folder; paths are relative to it. */
export interface PullReport {
  readonly version: number;
  readonly tree: string;
  readonly folder: string;
  readonly written: readonly string[];
  readonly removed: readonly string[];
  /** The folder with the files that were replaced or removed; null without any. */
  readonly keptIn: string | null;
  readonly dryRun: boolean;
}

/** The bolts and machines that cannot read a policy because it uses a newer feature, and so keep the previous one. */
export interface LeftBehind {
  /** The names of the bolts that are too old. Their machines keep the previous policy too. */
  readonly bolts: readonly string[];
  /** Machines of the other bolts whose agents are too old for their part of the policy. */
  readonly machines: readonly Hostname[];
  /** Machines whose part uses a newer feature, and whose agents have not checked in since their bolt started. */
  readonly unheard?: readonly Hostname[];
  /** Whether there may be others. */
  readonly more: boolean;
  /** Names of bolts that did not answer. */
  readonly unknown: readonly string[];
}

/** The machines that no line of a version matches. `losing` of them have a line in the live one, and are named first. */
export interface UnmatchedMachines {
  readonly count: number;
  readonly losing: number;
  readonly hostnames: readonly Hostname[];
}

/** The machines of one system that lack the same thing for some of their resources, with the first of both. */
export interface UnableMachines {
  readonly system: string;
  readonly needs: string;
  readonly count: number;
  readonly hostnames: readonly Hostname[];
  readonly resourceCount: number;
  readonly resources: readonly string[];
}

/** What a publish removes from the policy of machines. */
export interface LeavingReport extends Leaving {
  /** Names of bolts whose machines are not counted: they did not answer, and no copy of their fleet is held. */
  readonly uncounted: readonly string[];
}

/** Agents below some level, as of their last check-in. `level` is null if there was none since their bolt's start. */
export interface OldAgentsPage {
  readonly agents: readonly { readonly hostname: Hostname; readonly level: number | null }[];
  readonly more: boolean;
}

/**
 * Limits on lists of old agents: `page` is the most in one message, and `named` the most in an answer. `asked` is the
 * most of each kind that are examined, across all bolts, before a publish.
 */
export const oldAgentsLimits = { page: 200, asked: 5_000, named: 200 } as const;

/** The version that a machine holds, by its stamp (rooms/policy/stamps.ts). */
export interface HeldVersion {
  readonly version: number;
  /** Null on a standalone server, and for a machine without a stamp. */
  readonly published: Publication | null;
}

export interface Publication {
  readonly row: RowId;
  /** The beginning of the key of the bolt that wrote the row. */
  readonly author: string;
  /** Its author had heard of no TAKEOVER of itself with this rank or a higher one. */
  readonly awareBelow: number;
}

/**
 * `prefixBytes`: keys and ids are cut to this length in a stamp, which travels with every check-in. `told`: the most
 * versions that a bolt tells others of.
 */
export const heldLimits = { prefixBytes: stampPrefixBytes, told: 64 } as const;

/** The machine of a dry run, and the bolt that serves it. */
export interface DryRunTarget {
  readonly envoy: EnvoyId;
  readonly hostname: Hostname;
  readonly bolt: BoltId;
}

/** A machine that a question about the policy names. Only its hostname counts; the rest is repeated in the answer. */
export interface NamedMachine {
  readonly hostname: Hostname;
  /** Null unless a bolt has it on record. */
  readonly envoy: EnvoyId | null;
  /** `expected`: its agent has not checked in at its bolt. `unknown`: a bolt that may have it did not answer. */
  readonly state: "enrolled" | "expected" | "removed" | "not enrolled" | "unknown";
}

/** A part of the catalog of a dry run, on its way to the bolt of the machine. */
export interface DryRunPage extends Omit<DryRunTarget, "bolt"> {
  readonly job: number;
  /** The software level that an agent needs to read the catalog. */
  readonly level: number;
  /** The length of the whole catalog; 0 if no line of the policy matches this machine. */
  readonly length: number;
  readonly from: number;
  readonly bytes: Uint8Array;
  readonly signing?: Signing | undefined;
}

/** How a policy is published. */
export interface PublishOptions extends Overriding {
  readonly comment: string;
  readonly dryRun: boolean;
  /** Publish although bolts cannot read it. */
  readonly leaveBehind?: boolean;
  /** In a dry run: the machine that is asked what it would do. */
  readonly on?: DryRunTarget | undefined;
  /** What authors have signed for that dry run. */
  readonly onSigning?: Signing | undefined;
  /** The digests that a dry run reported: `tree` of the new policy (or a prefix of it), and `after` of the live one. */
  readonly tree?: string | undefined;
  readonly after?: string | undefined;
  /** The number of the live version as the publisher saw it, or 0. Unlike `after`, it tells equal policies apart. */
  readonly afterVersion?: number | undefined;
  /** Makes a new version even if the same policy is live. */
  readonly again?: boolean | undefined;
  /** The withdrawn versions whose changes may come back. */
  readonly reinstates?: readonly number[] | undefined;
  /**
   * Set when the policy comes from a stacks/ folder, which may lack a version that was published elsewhere. `checked`
   * refuses to undo such a version; `forced` publishes all the same.
   */
  readonly stacks?: "checked" | "forced" | undefined;
  /** A release without a folder may take the changes of a halted version to further machines. */
  readonly pastHalt?: boolean | undefined;
  /** The folder is on another machine, and is not the server's own. */
  readonly isRemote?: boolean | undefined;
  /** The answer says which machines change. */
  readonly withMachines?: boolean | undefined;
  /** Set when an author has sent the policy. `first` turns signing by authors on. */
  readonly sent?: "release" | "proposal" | "first" | undefined;
  readonly rollback?: Rollback | undefined;
  /** `staged` gives an unsigned policy without a plan the default one. `now` skips the plan. */
  readonly staging?: "staged" | "now" | undefined;
}

export type PolicyRequest =
  /** Publishes an encoded policy, which the server validates. */
  | ({ readonly type: "config-publish"; readonly policy: Uint8Array } & PublishOptions)
  /** `version`: a number, or the beginning of a POLICY row. It pushes unless `push` is false. */
  | ({ readonly type: "config-rollback"; readonly version: string; readonly push?: boolean } & PublishOptions)
  /** `cursor` is `next` of the page before. */
  | { readonly type: "config-history"; readonly cursor?: string }
  /** Version null: the one that is served. */
  | { readonly type: "config-export"; readonly version: string | null }
  /** Reports that a pull has filled a folder. `wantsLive` means that the operator named no version. */
  | ({ readonly type: "config-pull"; readonly report: PullReport; readonly wantsLive: boolean } & Pick<
      PublishOptions,
      "isRemote"
    >)
  | { readonly type: "authors" }
  | { readonly type: "authors-reset"; readonly pin: Pin; readonly dryRun: boolean }
  /** What a version changed, or changed for one machine; `version` as for a rollback. */
  | { readonly type: "config-diff"; readonly version: string; readonly machine?: NamedMachine | undefined }
  /** What the served policy gives a machine, and why. */
  | { readonly type: "config-explain"; readonly machine: NamedMachine }
  /** The names of the crates that `config-explain` gives each of these machines. */
  | { readonly type: "config-crates"; readonly hostnames: readonly Hostname[] }
  /** The policies that all bolts serve. */
  | { readonly type: "config-status" };

export type PolicyAnswer =
  /** `bytes` is null if no policy is served. `unseen` is a later version that has not reached this bolt yet. */
  | {
      readonly type: "policy-export";
      readonly version: number;
      readonly bytes: Uint8Array | null;
      readonly unseen: number | null;
    }
  /** In the order of the hostnames. */
  | { readonly type: "policy-crates"; readonly crates: readonly (readonly string[])[] }
  | ({ readonly type: "pulled"; readonly isLive: boolean } & PullReport)
  /** `signing`: the lists and the release that are served, encoded. */
  | { readonly type: "authors"; readonly isOn: boolean; readonly signing: Uint8Array | null }
  /** `isNew`: false when the policy was live already, and no row is written. */
  | ({
      readonly type: "published";
      readonly unconfirmed?: Unconfirmed;
      /** Set while only this disk has the version, because all other bolts are vacant: their names. */
      readonly notAt?: readonly string[];
      /** Set if another version was published beside this one. */
      readonly rivals?: RivalsReport;
      readonly version: number;
      readonly row: RowId | null;
      readonly tree: string;
      readonly isNew: boolean;
      /**
       * The result of a dry run on one machine. `isMatched` says whether a line of the policy matches the machine, and
       * `more` is the number of outcomes that are not listed.
       */
      readonly on?: DryRunTarget & DryRunReport & { readonly isMatched: boolean; readonly more: number };
      /** The live version when it is not held here yet, and so not compared; null otherwise. */
      readonly unseen: number | null;
      /** The machines of this bolt that have yet to show their version, and would keep a later one; absent if none. */
      readonly unheard?: number;
      /** Set only if the policy uses a newer feature. */
      readonly behind?: LeftBehind;
      /** The versions whose files are deleted to make room for this one's, so that no rollback to them is possible. */
      readonly displaced?: readonly number[];
      /** What the publish removes from machines' policies; absent if nothing. */
      readonly leaving?: LeavingReport;
      readonly unmatched?: UnmatchedMachines;
      readonly unable?: readonly UnableMachines[];
      readonly machines?: MachinesReport;
      /** Set for a policy with a plan that comes from a folder. */
      readonly planFit?: PlanFit;
      readonly rollback?: Rollback;
      /** Those of the version that a rollback goes back to; left out without any. */
      readonly setbacks?: readonly Setback[];
      readonly rollout?: RolloutPreview;
      readonly overtakes?: number;
      /** Beside `overtakes`: all unfinished versions since the base. */
      readonly ridesAlong?: readonly ListedVersion[];
      /** The versions that a rollback or an abort withdraws. */
      readonly withdraws?: readonly ListedVersion[];
      /** The number of older ones that it withdraws too, and that are not listed. */
      readonly withdrawsOlder?: number;
      /** The git commit that a new version records. */
      readonly commit?: string;
      /** The freezes and holds that keep it from machines; left out without any. */
      readonly pauses?: PausesBrief;
      /** Set only in a dry run. */
      readonly preview?: Preview;
      readonly dryRun: boolean;
    } & PolicyDifference)
  /** The newest versions, oldest of them first; `older`: the number of earlier ones. */
  | {
      readonly type: "policy-history";
      readonly versions: readonly VersionReport[];
      readonly older: number;
      /** The cursor of the page with the earlier ones, if there are any. */
      readonly next?: string;
      /** Publishing the live policy again would make a new version. */
      readonly isDisputed?: true;
      readonly rivals?: RivalsReport;
    }
  /** `before`: the number of the version that it was compared with; null for the first one. */
  | ({
      readonly type: "policy-changes";
      readonly version: VersionReport;
      readonly before: number | null;
      /** One for each of `changes`. For a file they have its content, or else its size. */
      readonly texts: readonly ChangedText[];
      /** With the patterns of its line in the two versions; null where no line matches. */
      readonly machine?: NamedMachine & Readonly<Record<"lineBefore" | "lineAfter", string | null>>;
    } & PolicyDifference)
  /** `version` is null while nothing is served. `unseen` is a later version that has not reached this bolt yet. */
  | ({
      readonly type: "policy-explained";
      readonly machine: NamedMachine;
      readonly version: number | null;
      readonly unseen: number | null;
      readonly isMatched: boolean;
      /** The candidate that the machine has yet to get, and its wave. All else is then of the base. */
      readonly waitsFor?: { readonly version: number; readonly wave: number };
      /** The version that a freeze or hold keeps from the machine. */
      readonly withheld?: number;
    } & Explanation)
  | {
      readonly type: "policy-status";
      /** The live policy as known here; null before the first one. */
      readonly live: ServedPolicy | null;
      readonly ahead?: MachinesAhead;
      readonly rivals?: RivalsReport;
      /** Set while a publish at this bolt waits for another to fetch it. */
      readonly isPassingOn?: true;
      readonly bolts: readonly {
        readonly bolt: BoltId;
        readonly name: string;
        readonly serves: ServedPolicy | null;
        readonly fetching?: FilesProgress;
        readonly missing: string | null;
      }[];
      /** The names of the vacant bolts that did not answer; left out without any. */
      readonly vacant?: readonly string[];
      readonly complete: boolean;
    };

export type Published = Extract<PolicyAnswer, { type: "published" }>;

export interface Preview {
  /** The digest of the policy that it was compared with; empty without one. */
  readonly after: string;
  readonly texts: readonly ChangedText[];
  /** A version that the folder may lack; the publish then has to be forced. */
  readonly elsewhere: Elsewhere | null;
  /** Why else the publish would be refused; left out if it would not. */
  readonly refusal?: Refusal;
  /** The digests of its files that the bolt does not hold. */
  readonly lacking: readonly string[];
}

export const authorNeeded: Refusal = {
  code: "AUTHOR_NEEDED",
  message: "Machines take only policies that authors have signed, and this one lacks their signatures.",
  next: "publish or roll back from an author's machine. To list the authors, run vigocli authors",
};

export const authorsOff: Refusal = {
  code: "AUTHORS_OFF",
  message: "Policies are not signed here.",
  next: "publish without --key. To start signing policies, run vigocli authors init",
};

export function planChanged(why: string): Refusal {
  return {
    code: "PLAN_CHANGED",
    message: `Something changed since the preview: ${why}.`,
    next: "run the same command again",
  };
}

export function changeLines(label: string, changes: readonly string[], more: number): string[] {
  return [...changes.map((name) => `${label}: ${name}`), ...(more === 0 ? [] : [`and ${more} more`])];
}

export function stacksBehind({ version, bolt, comment, withdrew, halted, isAfterBackup, from }: Elsewhere): Refusal {
  const value = comment === "" ? {} : { value: comment };
  // The comment that a rollback gets by default says nothing new.
  const said = /^(?:back to version \d+)?$/u.test(comment) ? "" : ` ("${comment}")`;
  const server = bolt === "this server" ? bolt : `server ${bolt}`;
  const force = "To publish them anyway, add --force (which keeps the waves of a rollout, if any)";
  if (halted !== undefined)
    return {
      code: "ROLLOUT_UNDECIDED",
      message:
        `The rollout of version ${version}${said} is halted, ` +
        "and this publish would send that version's changes to more machines.",
      details: changeLines("still in stacks/", halted.changes, halted.more),
      next:
        "correct or undo the listed changes in stacks/. If they are harmless, run `vigocli rollout resume`. " +
        "If machines have failed, a publish in waves is accepted while they are online and neither held nor frozen. " +
        "If they are not, or have failed at their first boot, revert the changes that they got, and publish the fix after that. " +
        `${force}. For the cause of the halt and any way back, run vigocli rollout status`,
    };
  if (withdrew !== undefined) {
    const { by, earlier, changes, more } = withdrew;
    const origin =
      earlier === undefined ? [] : [`These may come from version ${earlier.join(" or ")}, which was withdrawn too.`];
    const who = by === null ? `on ${server}` : `by user ${by} on ${server}`;
    return {
      code: "STACKS_BEHIND",
      message: `Version ${withdrew.version} was rolled back ${who}${said}, but stacks/ still contains its changes, and a publish would bring them back.`,
      details: [...changeLines("still in stacks/", changes, more), ...origin],
      next:
        `correct or undo the listed changes in stacks/. ${force}. ` +
        "To replace stacks/ with the live version instead, run vigocli config pull",
    };
  }
  const named = comment === "" ? "" : ` ("${comment}")`;
  const source = from === undefined ? "" : from === "own" ? " from its own stacks/" : " from another machine's folder";
  const since =
    isAfterBackup === true ? "after the backup from which stacks/ was restored" : "since the last publish or pull here";
  return {
    code: "STACKS_BEHIND",
    message: `Version ${version}${named} was published on ${server}${source} ${since}, and this publish would undo it.`,
    ...value,
    next:
      `run \`vigocli config pull${from === "own" ? " --stacks DIR" : ""}\`, then make your change again. ` +
      "To overwrite that version instead, add --force",
  };
}

export function versionNotHere(version: number): Refusal {
  const message = `Version ${version} is live, and has not reached this bolt yet.`;
  const next = "ask again in a moment, or ask another bolt. If the version does not arrive, run vigocli config status";
  return { code: "POLICY_BEHIND", message, next, retryAfterS: 2 };
}

export const nothingPublished: Refusal = {
  code: "VERSION_UNKNOWN",
  message: "No policy is live on this server.",
  next:
    "if `vigocli config history` lists a version, run `vigocli doctor`. " +
    "Otherwise write stacks/envoys.vgo, then run vigocli config publish",
};
