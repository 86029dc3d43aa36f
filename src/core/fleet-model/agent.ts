/**
 * Messages between an agent and a bolt. The bolt knows the agent by the key of its TLS certificate, so no message names
 * it; all placements are signed by one side or the other.
 */
import type { EnvoyId } from "../kernel/id.ts";
import type { Refusal } from "../kernel/refusal.ts";
import { plainVersion, softwareLevel } from "../kernel/software-version.ts";
import type { Hostname } from "../pattern/hostname.ts";
import type { Catalog } from "../policy/live.ts";
import type { DryRunCatalog, DryRunQuestion } from "./dry-run.ts";
import { hindrances, type Hindrance, type UpgradeOffer, type UpgradeProgress } from "./upgrade.ts";
import type { PackedFacts } from "./packed-facts.ts";
import type { Placement } from "./placement.ts";
import type { Run, RunDownload } from "./run.ts";
import type {
  Endpoint,
  SignedAssignment,
  SignedFallback,
  SignedAdoptionRequest,
  SignedReceipt,
  SignedEnrollmentToken,
} from "./statement.ts";
import type { Signing } from "../policy/signing.ts";
import { parsePin } from "../authors/release.ts";
import type { Pause } from "../roster/pause-rows.ts";
import type { ToldPauses } from "./pauses.ts";

/** Refusal: the agent may have been enrolled or not; its next request is marked as repeated. */
export const enrollmentUncertain = "ENROLMENT_UNCERTAIN";

/** Whether the agent may be on record in spite of this refusal, because an answer was lost or a sync has failed. */
export function mayHaveEnrolled({ code }: Refusal): boolean {
  return code === enrollmentUncertain || code === "STORAGE_UNCERTAIN";
}

/** Refusal: the bolt is out of the spanner, so its agents turn to other bolts (PL-26). */
export const boltGone = "BOLT_GONE";

/** Refusal: the server is in no spanner; its own agents take that like no reply (PL-26). */
export const notAMember = "NOT_A_MEMBER";

/** Refusal: a primary waits for its standby. It may have been removed or declared dead, and never learn of that. */
export const standbyAwaited = "STANDBY_AWAITED";

/** Refusal: an operator took the envoy out of the fleet, so its agent asks no other bolt to adopt it. */
export const envoyTakenOut = "ENVOY_REMOVED";
/** Only a bolt that is out of the spanner has placed the agent, and an operator has to admit it. */
export const envoyUnconfirmed = "ENVOY_UNCONFIRMED";

/** Names the version that a bolt last gave a machine, in hex. See src/core/rooms/policy/stamps.ts. */
export type VersionStamp = string;
export const stampBytesMax = 128;

export type AgentRequest =
  | {
      readonly type: "enroll";
      readonly hostname: string;
      readonly token: SignedEnrollmentToken;
      /** Set when an earlier request to enroll got no reply, so that some bolt may already have the agent on record. */
      readonly again: boolean;
      /** Set to ask the owner for a new hostname. It is the placement that the agent holds under the old one. */
      readonly renames?: Placement;
    }
  | {
      readonly type: "check-in";
      readonly hostname: Hostname;
      /** The placement that the agent holds, which names the bolt that it takes for its owner. */
      readonly held: Placement;
      /**
       * The agent's signature that it has accepted `held`. It is sent until the owner has answered once, and whenever a
       * bolt asks for it with the reply `show`.
       */
      readonly receipt: SignedReceipt | null;
      /**
       * The signature of the bolt that made the placement `held`. It accompanies a receipt or an adoption request,
       * which prove nothing without it.
       */
      readonly assignment: SignedAssignment | null;
      /** Asks this bolt to adopt the envoy; only when its owner does not answer, or is out of the spanner. */
      readonly adoptionRequest: SignedAdoptionRequest | null;
      /** Fingerprint of the catalog it holds, 32 hex digits; empty before any. */
      readonly fingerprint: string;
      /** The version stamp that came with that catalog, or empty if none did. Older agents leave the field out. */
      readonly mark?: VersionStamp;
      /** Set when the agent's guard has undone that catalog, and the agent refuses to apply it again. */
      readonly isTakenBack?: true;
      /** Set during a rollout, while the agent guards its machine and a run is still unreported. */
      readonly owesReport?: true;
      /** Set while a run waits for a file to download. */
      readonly download?: RunDownload;
      /** Set when an ephemeral machine shuts down. */
      readonly isLeaving?: true;
      /** The number of the last run that the agent has reported; 0 before the first. */
      readonly reported: number;
      /** The rank of the agent's list of fallback bolts; 0 if it has none. */
      readonly fallback: number;
      /** Set when that list was signed by a bolt other than the agent's owner. */
      readonly hasForeignList?: true;
      /** Acknowledges a push by repeating its number from the last reply; 0 if that had none. */
      readonly push: number;
      /** The holds that keep the agent from running; left out if there are none. */
      readonly holds?: readonly Pause[];
      /** The facts of the machine; left out while its bolt has them. */
      readonly facts?: PackedFacts;
      readonly software?: Software;
    }
  /** A part of a file that its catalog names, from any bolt. */
  | { readonly type: "file-part"; readonly hostname: Hostname; readonly digest: string; readonly from: number }
  | { readonly type: "dry-run"; readonly question: DryRunQuestion }
  | ({ readonly type: "upgrade" } & UpgradeProgress)
  /** A run, reported to the bolt that owns the envoy. */
  | { readonly type: "report"; readonly hostname: Hostname; readonly held: Placement; readonly run: Run };

/** The requests of an agent's state machine. Files, dry runs and upgrades are requested by other parts of the agent. */
export type ContactRequest = Exclude<AgentRequest, { type: "file-part" | "dry-run" | "upgrade" }>;

export type CheckIn = Extract<AgentRequest, { type: "check-in" }>;

/** Whether an agent sends this on its stream to its owner. Every other request is a call of its own. */
export function travelsOnStream(request: AgentRequest): boolean {
  return request.type === "report" || (request.type === "check-in" && request.adoptionRequest === null);
}

export type AgentReply =
  | {
      readonly type: "enrolled";
      readonly assignment: SignedAssignment;
      readonly fallback: SignedFallback | null;
      /** No line of the live policy matches the hostname. */
      readonly noPolicy?: true;
    }
  /** Served; the agent has the current catalog. */
  | ({ readonly type: "same" } & ServedReply)
  /** Served, with a new catalog. */
  | ({
      readonly type: "policy";
      readonly version: number;
      /** Null: no line of the policy matches this hostname, and the machine is left as it is. */
      readonly catalog: Catalog | null;
      /** The recent versions that rollbacks have withdrawn, if there are any; a run of one is to end. */
      readonly withdrawn?: readonly number[];
    } & ServedReply)
  | { readonly type: "file-part"; readonly bytes: Uint8Array }
  /** The run is on disk. `last`: the highest number on record for this agent. */
  | { readonly type: "noted"; readonly last: number }
  /** The agent is to take this placement. `isPushed`: and to run now, for an operator. */
  | { readonly type: "placed"; readonly assignment: SignedAssignment; readonly isPushed: boolean }
  | ({ readonly type: "dry-run" } & DryRunCatalog)
  | ({ readonly type: "upgrade" } & UpgradeOffer)
  /** The agent is to check in again with its receipt. */
  | { readonly type: "show" }
  /** The machine has signed off, as its check-in asked. */
  | { readonly type: "left" }
  /** The bolt cannot serve the request now. The agent keeps its placement, and tries again after `retryMs`. */
  | {
      readonly type: "wait";
      readonly retryMs: number;
      readonly refusal: Refusal;
      /** The endpoint of the owner, when that is another bolt. */
      readonly ownerAt?: Endpoint;
      /** The bolt is fetching the file that was asked for. This number changes while it makes progress. */
      readonly fetchedBytes?: number;
    }
  | { readonly type: "refused"; readonly refusal: Refusal };

export type Served = Extract<AgentReply, { type: "same" | "policy" }>;

export function isServed(reply: AgentReply | AgentRequest | null | undefined): reply is Served {
  return reply?.type === "same" || reply?.type === "policy";
}

/** Names of the replies in metrics and logs; they stay when names here change. */
export const replyTexts: Readonly<Record<AgentReply["type"], string>> = {
  enrolled: "enrolled",
  same: "same",
  policy: "policy",
  noted: "noted",
  "file-part": "file-part",
  placed: "placed",
  show: "show",
  left: "left",
  "dry-run": "dry-run",
  upgrade: "upgrade",
  wait: "wait",
  refused: "refused",
};

/** Part of each reply to a served agent. */
export interface ServedReply {
  readonly nextMs: number;
  /** After a restart of this bolt, agents spread their reconnects over this time. */
  readonly spreadMs: number;
  readonly fallback: SignedFallback | null;
  /** The first other bolt of its fallback list can take over at any time, so the agent watches this one. */
  readonly hasStandby?: true;
  /** The bolt does not have the last reported run. */
  readonly wantsRun: boolean;
  /** The bolt may lack the facts of the machine, which the next check-in has to tell. */
  readonly wantsFacts?: true;
  /** Above 0: an operator wants a run now. The next check-in returns the number. */
  readonly push: number;
  /**
   * The stamp of the served version, which the agent keeps and sends back at each check-in. It is given only if the
   * agent has the catalog of that version after this reply.
   */
  readonly mark?: VersionStamp;
  /** The lists of authors and the signed release, for an agent that does not have them yet. */
  readonly signing?: Signing;
  /** Present while the catalog that the agent has after this reply is of an unfinished rollout. */
  readonly guard?: GuardTerms;
  /** Present while the machine is frozen or held. */
  readonly pauses?: ToldPauses;
  /**
   * Never on the wire: the agent adds it once it has checked the signatures, with the version that it refused, and
   * whether the catalog that it held until then was signed.
   */
  readonly checked?: {
    readonly refused: { readonly version: number; readonly why: string } | null;
    readonly wasSigned?: boolean;
  };
}

/** What an agent needs in order to guard its machine against a version (src/core/agent/guard.ts). */
export interface GuardTerms {
  /** How long no bolt may answer before the version is taken back. */
  readonly silenceMs: number;
  /** The fingerprint of the machine's catalog in the last finished version; empty without one. */
  readonly base: string;
  /** The waves are over. No halt would tell anyone of a revert, so only a lost connection is a reason for one. */
  readonly isLate?: true;
}

/** An agent as a caller, by its certificate. */
export interface AgentCaller {
  readonly type: "envoy";
  readonly envoy: EnvoyId;
  /** Where an enrollment comes from, if the transport knows. */
  readonly address?: string;
}

/**
 * The software of an agent, sent at each check-in: the version for people, the level for bolts. It is untrusted, but
 * an agent that reports a false level harms only itself.
 */
export interface Software {
  /** Null: none was sent, or a text that cannot be a version. */
  readonly version: string | null;
  readonly level: number;
  /** The pin of the list of authors and the release that it holds; left out without any. */
  readonly authors?: string;
  /** Why it cannot upgrade itself; left out if it can, or does not say. */
  readonly hindrance?: Hindrance;
}

/** The software of this build, to which the host of a real agent gives its version. */
export const ownSoftware: Software = Object.freeze({ version: plainVersion, level: softwareLevel });

/** Level of agents that send none. */
const defaultLevel = 1;

/** The level of an agent; `undefined`: it has not checked in yet. */
export function levelOfAgent(software: Software | undefined): number {
  return software?.level ?? defaultLevel;
}

export const versionBytesMax = 64;
/** Versions as packages have them: no white space, and no character that terminals, shells or pages interpret. */
const version = /^[0-9A-Za-z][0-9A-Za-z.+~_-]*$/u;

/** Untrusted software data in the form that is kept and shown; 0 and an empty text mean that none was sent. */
export function parseSoftware(level: number, text: string, authors = "", word = ""): Software {
  const isVersion = text.length <= versionBytesMax && version.test(text);
  const pin = authors === "" || parsePin(authors) === null ? null : { authors };
  const hindrance = word === "" ? undefined : hindrances.find((one) => one === word);
  const known = { version: isVersion ? text : null, level: level === 0 ? defaultLevel : level, ...pin };
  return hindrance === undefined ? known : { ...known, hindrance };
}

export function isSameSoftware(a: Software | undefined, b: Software | undefined): boolean {
  if (a === b || a === undefined || b === undefined) return a === b;
  return a.level === b.level && a.version === b.version && a.authors === b.authors && a.hindrance === b.hindrance;
}

/** Equal for the same software. */
export function softwareKey({ level, version, authors = "", hindrance }: Software): string {
  return `${level} ${version ?? ""} ${authors} ${hindrance ?? ""}`;
}

/**
 * The longest pause of an agent that does not reach its bolt: a minute, so that a site is whole soon after an outage,
 * unless the bolt's agents are too many for that.
 */
export function retryMsMax(intervalMs: number, spreadMs: number): number {
  return Math.min(intervalMs, Math.max(60_000, 2 * spreadMs));
}
