/** Requests of operators about the published policy, and the answers. */
import type { DryRunReport } from "../fleet-model/dry-run.ts";
import type { BoltId, EnvoyId, RowId } from "../kernel/id.ts";
import type { Hostname } from "../pattern/hostname.ts";
import type { PolicyDifference } from "../policy/difference.ts";
import type { Leaving } from "../policy/leaving.ts";
import type { ServedPolicy } from "./status.ts";
import type { Signing } from "../policy/signing.ts";
import type { Pin } from "../authors/release.ts";
import type { Refusal } from "../kernel/refusal.ts";
import type { Rollback } from "../roster/row.ts";
import type { ChangedText } from "../policy/changed-texts.ts";

/** A published version of the policy. */
export interface VersionReport {
  /** Null on a standalone server. */
  readonly row: RowId | null;
  readonly author: BoltId | null;
  readonly authorName: string | null;
  readonly version: number;
  readonly tree: string;
  readonly comment: string;
  readonly wallMs: number;
  readonly rollback?: Rollback;
  /** Whether it is the last accepted version that may be served. */
  readonly isLive: boolean;
  /** Whether its bytes and files are held here, so that a rollback is possible. */
  readonly isHeld: boolean;
  /** The reason why no bolt may serve it; null for a valid one, or when its bytes were not read here. */
  readonly refusedFor: string | null;
  /** Of the live version, when files of it are not here. `why`: of the first; null while it is being fetched. */
  readonly lacks?: { readonly files: number; readonly first: string; readonly why: string | null };
  /** Of a version that is held, where there are or were authors. */
  readonly signatures?: SignatureReport;
}

export interface SignatureReport {
  /**
   * `waiting`: a proposal; `closed`: one that was published or overtaken. `beside`: under a list that branched off
   * from this bolt's; `foreign`: under one that has nothing to do with it.
   */
  readonly state: "signed" | "unsigned" | "waiting" | "closed" | "beside" | "foreign";
  readonly by: readonly string[];
  /** How many more authors have to sign, at least. */
  readonly missing: number;
}

/** A version that a publish from a folder would undo: one of another bolt, a rollback, or one after a backup. */
export interface Elsewhere {
  readonly version: number;
  readonly bolt: string;
  readonly comment: string;
  /** Of a rollback: the version that it withdrew, the person if known, and the changes that would come back. */
  readonly withdrew?: {
    readonly version: number;
    readonly by: string | null;
    readonly changes: readonly string[];
    readonly more: number;
  };
  /** It came after the backup that this server was restored from. */
  readonly isAfterBackup?: boolean;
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

/** Who cannot read a policy that uses something new, and keeps the one before. */
export interface LeftBehind {
  /** Names of bolts; their machines keep it too. */
  readonly bolts: readonly string[];
  /** Machines of other bolts whose agents are too old for what their own line says. */
  readonly machines: readonly Hostname[];
  /** Machines whose line uses something new, and whose agents were not heard since their bolt's start; or left out. */
  readonly unheard?: readonly Hostname[];
  /** Whether there may be others. */
  readonly more: boolean;
  /** Names of bolts that did not answer. */
  readonly unknown: readonly string[];
}

/** What leaves the policy of machines. */
export interface LeavingReport extends Leaving {
  /** Names of bolts whose machines are not counted: they did not answer, and no copy of their fleet is held. */
  readonly uncounted: readonly string[];
}

/** Agents that are older than their bolt, as they were last heard. Level null: not heard since its start. */
export interface OldAgentsPage {
  readonly agents: readonly { readonly hostname: Hostname; readonly level: number | null }[];
  readonly more: boolean;
}

/** `page`: in a message. `asked`: looked at before a publish, of each kind of all bolts. `named`: in an answer. */
export const oldAgentsLimits = { page: 200, asked: 5_000, named: 200 } as const;

/** The machine of a dry run, and the bolt that serves it. */
export interface DryRunTarget {
  readonly envoy: EnvoyId;
  readonly hostname: Hostname;
  readonly bolt: BoltId;
}

/** A part of the catalog of a dry run, on its way to the bolt of the machine. */
export interface DryRunPage extends Omit<DryRunTarget, "bolt"> {
  readonly job: number;
  /** What an agent needs to read the catalog. */
  readonly level: number;
  /** Of the whole catalog; 0: no line of the policy is for this machine. */
  readonly length: number;
  readonly from: number;
  readonly bytes: Uint8Array;
  readonly signing?: Signing | undefined;
}

/** How a policy is published. */
export interface PublishOptions {
  readonly comment: string;
  readonly dryRun: boolean;
  /** Publish although bolts cannot read it. */
  readonly leaveBehind?: boolean;
  /** In a dry run: the machine that is asked what it would do. */
  readonly on?: DryRunTarget | undefined;
  /** What authors have signed for that dry run. */
  readonly onSigning?: Signing | undefined;
  /** As a dry run told them: the digest of the policy or its beginning, and that of the live one. */
  readonly tree?: string | undefined;
  readonly after?: string | undefined;
  /** It comes from a folder, which may lack what was published elsewhere. */
  readonly stacks?: "checked" | "forced" | undefined;
  /** An author has sent it. `first`: it turns authors on. */
  readonly sent?: "release" | "proposal" | "first" | undefined;
  readonly rollback?: Rollback | undefined;
}

export type PolicyRequest =
  /** Publishes an encoded policy, which the server validates. */
  | ({ readonly type: "config-publish"; readonly policy: Uint8Array } & PublishOptions)
  /** `version`: a number, or the beginning of a POLICY row. It pushes unless `push` is false. */
  | ({ readonly type: "config-rollback"; readonly version: string; readonly push?: boolean } & PublishOptions)
  | { readonly type: "config-history" }
  /** Version null: the one that is served. */
  | { readonly type: "config-export"; readonly version: string | null }
  /** A folder was filled. `wantsLive`: no version was named. */
  | { readonly type: "config-pull"; readonly report: PullReport; readonly wantsLive: boolean }
  | { readonly type: "authors" }
  | { readonly type: "authors-reset"; readonly pin: Pin; readonly dryRun: boolean }
  /** What a version changed; `version` as for a rollback. */
  | { readonly type: "config-diff"; readonly version: string }
  /** The policies that all bolts serve. */
  | { readonly type: "config-status" };

export type PolicyAnswer =
  /** Bytes null: nothing is served. `unseen`: a later version that is not here yet. */
  | {
      readonly type: "policy-export";
      readonly version: number;
      readonly bytes: Uint8Array | null;
      readonly unseen: number | null;
    }
  | ({ readonly type: "pulled"; readonly isLive: boolean } & PullReport)
  /** `signing`: the lists and the release that are served, encoded. */
  | { readonly type: "authors"; readonly isOn: boolean; readonly signing: Uint8Array | null }
  /** `isNew`: false when the policy was live already, and no row is written. */
  | ({
      readonly type: "published";
      readonly version: number;
      readonly row: RowId | null;
      readonly tree: string;
      readonly isNew: boolean;
      /** `isMatched`: a line of the policy is for it. `more`: outcomes that are only counted. */
      readonly on?: DryRunTarget & DryRunReport & { readonly isMatched: boolean; readonly more: number };
      /** The live version when it is not held here yet, and so not compared; null otherwise. */
      readonly unseen: number | null;
      /** Only of a policy that uses something new. */
      readonly behind?: LeftBehind;
      /** Versions whose files give way to those of this one, so that one cannot go back to them. */
      readonly displaced?: readonly number[];
      /** Left out when nothing does. */
      readonly leaving?: LeavingReport;
      readonly rollback?: Rollback;
      /** Of a dry run. */
      readonly preview?: Preview;
      readonly dryRun: boolean;
    } & PolicyDifference)
  /** The newest versions, oldest of them first; `older`: the number of earlier ones. */
  | { readonly type: "policy-history"; readonly versions: readonly VersionReport[]; readonly older: number }
  /** `before`: the number of the version that it was compared with; null for the first one. */
  | ({
      readonly type: "policy-changes";
      readonly version: VersionReport;
      readonly before: number | null;
    } & PolicyDifference)
  | {
      readonly type: "policy-status";
      /** The live policy as known here; null before the first one. */
      readonly live: ServedPolicy | null;
      readonly bolts: readonly {
        readonly bolt: BoltId;
        readonly name: string;
        readonly serves: ServedPolicy | null;
        readonly missing: string | null;
      }[];
      readonly complete: boolean;
    };

export type Published = Extract<PolicyAnswer, { type: "published" }>;

export interface Preview {
  /** The digest of the policy that it was compared with; empty without one. */
  readonly after: string;
  readonly texts: readonly ChangedText[];
  /** What the folder may lack, so that the publish has to be forced. */
  readonly elsewhere: Elsewhere | null;
  /** The digests of its files that the bolt does not hold. */
  readonly lacking: readonly string[];
}

export const authorNeeded: Refusal = {
  code: "AUTHOR_NEEDED",
  message: "Machines take only policies that authors have signed, and this one lacks their signatures.",
  next: "vigocli config publish or config rollback on the machine of an author; vigocli authors names them",
};

export const authorsOff: Refusal = {
  code: "AUTHORS_OFF",
  message: "Policies are not signed here, so they come from the server's own stacks/.",
  next: "vigocli config publish without --stacks and --key, or vigocli authors init",
};

export function planChanged(why: string): Refusal {
  return {
    code: "PLAN_CHANGED",
    message: `Something changed since the preview: ${why}.`,
    next: "the same command again",
  };
}

export function stacksBehind({ version, bolt, comment, withdrew, isAfterBackup }: Elsewhere): Refusal {
  const value = comment === "" ? {} : { value: comment };
  if (withdrew !== undefined) {
    const { by, changes, more } = withdrew;
    const who = by === null ? `at ${bolt}` : `by ${by} at ${bolt}`;
    return {
      code: "STACKS_BEHIND",
      message: `Version ${withdrew.version} was rolled back ${who}, and stacks/ would bring back what it changed.`,
      ...value,
      details: [...changes.map((name) => `withdrawn: ${name}`), ...(more === 0 ? [] : [`and ${more} more`])],
      next: "correct or undo these in stacks/; --force publishes them; vigocli config pull undoes all your edits",
    };
  }
  const since =
    isAfterBackup === true ? "after the backup that stacks/ is from" : "since the last publish or pull here";
  return {
    code: "STACKS_BEHIND",
    message: `Version ${version} was published at ${bolt} ${since}, and would be undone.`,
    ...value,
    next: "vigocli config pull, then make your change again; or the same command with --force",
  };
}

export function versionNotHere(version: number): Refusal {
  const message = `Version ${version} is live, and has not reached this bolt yet.`;
  return { code: "POLICY_BEHIND", message, next: "ask again in a moment, or ask another bolt", retryAfterS: 2 };
}

export const nothingPublished: Refusal = {
  code: "VERSION_UNKNOWN",
  message: "No policy was published yet.",
  next: "write stacks/envoys.vgo, then vigocli config publish",
};
