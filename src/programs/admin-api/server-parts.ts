/** The parts of a running server that verbs use. src/programs/server provides them. */
import type { DiskReadings } from "../../adapters/checks/disk-readings.ts";
import type { BackupReport } from "../../adapters/backup/last-backups.ts";
import type { FileReader, FolderChanges } from "../../adapters/compiler/pull.ts";
import type { FolderWarnings } from "../../adapters/compiler/rollout.ts";
import type { SignatureScheme } from "../../core/driver/keys.ts";
import type { Outcome, Refusal } from "../../core/kernel/refusal.ts";
import type { Policy } from "../../core/policy/policy.ts";
import type { AdminAnswer, AdminRequest } from "../../core/protocol/admin.ts";
import type { JournalOrder } from "../../core/protocol/journal.ts";
import type { AccessTokens } from "./access/access-tokens.ts";
import type { WebFiles } from "./web-files.ts";
import type { WebSessions } from "./web/web-sessions.ts";
import type { SignIns } from "./sign-in/sign-ins.ts";

/** Asks the bolt, which writes a journal entry for a request that comes with an order. */
export type AskBolt = (user: string, request: AdminRequest, order?: JournalOrder) => Promise<AdminAnswer>;

/** An outcome with warnings about the files that it was made from. The bolt never sees them; the answer has them. */
export type Warned<T> = Outcome<T> & FolderWarnings;

export interface PolicyFiles {
  /** Reads from the file store, or from stacks/. */
  readonly read: FileReader;
  /** Stores a file for a coming publish, and gives its digest. */
  readonly upload: (bytes: Uint8Array) => Promise<Outcome<string>>;
  readonly pull: (policy: Policy, dryRun: boolean) => Promise<Outcome<FolderChanges>>;
}

/** What a verb may use to build its request. */
export interface RequestTools {
  readonly ask: AskBolt;
  readonly signatures: SignatureScheme;
  /** The bytes of the policy in this server's stacks/, or its problems. */
  readonly readStacks: (isDryRun: boolean) => Promise<Warned<Uint8Array>>;
  readonly policyFiles: PolicyFiles;
  /** Whether `policy.remote_publish` is on; it is off unless this is given. */
  readonly allowsRemotePublish?: () => boolean;
  /** Why the patterns that server.yaml has now cannot be claimed; null if they can. A simulated server has no file. */
  readonly patternOverlap?: () => Refusal | null;
}

/** Where the pages are served: beside the REST API, at an address of their own, or nowhere. */
export type WebPlace =
  | { readonly at: "api" | "apart"; readonly files: WebFiles }
  | { readonly at: "off"; readonly why: Refusal };

export interface WebParts {
  readonly place: WebPlace;
  /** Where browsers find the pages, unless they are off. */
  readonly url: () => string;
  readonly sessions: WebSessions;
  /** The fingerprint that licenses for this machine are bound to; null without a machine id. */
  readonly fingerprint: () => string | null;
}

export interface DiskParts {
  readings(): DiskReadings;
  /** Resolves when the database and all copies have been read from the disk. */
  readAll(): Promise<void>;
  /** Returns what is accepted. Throws `Refused` of storage. */
  acceptLoss(dryRun: boolean): Pick<DiskReadings, "lostWrites" | "damagedRecords">;
}

/** What a verb may use when the server answers it without the bolt. */
export interface ServerParts extends RequestTools {
  readonly tokens: AccessTokens;
  /** A simulated server has none. */
  readonly signIns?: SignIns;
  readonly web: WebParts;
  /** A simulated server has none. */
  readonly disk?: DiskParts;
  /** Gets how a backup ended; may throw `Refused`. */
  readonly onBackup?: (report: BackupReport) => void;
}
