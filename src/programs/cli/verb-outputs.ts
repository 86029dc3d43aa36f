/**
 * The output of each command with `-o json`, by its name. docs/schemas/vigocli.schema.json is made of these types,
 * which are those of the REST answers or written out here; tests compare it with real output (CL-17).
 */
import type { RefusalCode } from "../../core/kernel/refusal.ts";
import type { BackupJson } from "./backup/backup-file.ts";
import type { RestoredJson, VerifiedJson } from "./backup/restore.ts";
import type { AnswerJson } from "../admin-api/answer-json.ts";
import type { Finding } from "../../adapters/status/finding.ts";
import type { AuthorsOutput } from "./authors/listing.ts";
import type { UpgradeOutput } from "./envoys/envoy-upgrade.ts";
import type { Signatures } from "./policy/publish-output.ts";
import type { PairJson, PrimaryJson } from "../../adapters/status/pair-json.ts";

type Answer<Kind extends AnswerJson["answer"]> = Extract<AnswerJson, { readonly answer: Kind }>;
/** An answer without its `answer` field. */
type AnswerFields<Kind extends AnswerJson["answer"]> = Omit<Answer<Kind>, "answer">;
/** In the output of every mutation; `would` is null after a real change. */
interface DryRunFields {
  readonly dryRun: boolean;
  readonly would: string | null;
}
type MutationOutput<Kind extends AnswerJson["answer"], Field extends keyof Answer<Kind>> = Pick<Answer<Kind>, Field> &
  DryRunFields;
type Status = Answer<"status">["status"];
type Drain = Answer<"drain">["report"];
type Invite = Answer<"invites">["invites"][number];

export interface VerbOutputs {
  readonly "spanner status": Status | AnswerFields<"all-views"> | AnswerFields<"verify">;
  readonly "spanner init": MutationOutput<"founded", "genesis" | "recoveryKey" | "recoverySeed"> & {
    readonly spannerId: string | null;
  };
  /** With `--new` the second. */
  readonly "spanner identity":
    | Pick<Answer<"identity">, "key" | "name" | "patterns" | "tlsPin">
    | ({
        readonly key: string | null;
        readonly oldKey: string | null;
        readonly phase: string;
        readonly keptIn: string;
        /** What is replaced beside the key; null when an interrupted run was finished. */
        readonly replaced: readonly ("admin-token" | "tls" | "ca")[] | null;
        readonly pin: string | null;
      } & DryRunFields);
  readonly events: AnswerFields<"journal">;
  readonly "peer check": Pick<Answer<"peer-checked">, "position" | "tables"> & { readonly isEqual: boolean };
  readonly "peer reseed": MutationOutput<"peer-reseeding", "position" | "replaces">;
  readonly "audit log": AnswerFields<"journal">;
  readonly "audit verify": AnswerFields<"journal-verified">;
  /** Each line. */
  readonly "audit export": Answer<"journal">["entries"][number];
  readonly "spanner recovery show": AnswerFields<"recovery">;
  readonly "spanner recovery replace": { readonly key: string | null; readonly row: string | null } & DryRunFields;
  readonly "spanner leave": MutationOutput<"left", "row">;
  readonly "spanner consent": Pick<Answer<"consent">, "key" | "consent">;
  readonly "spanner bolt list": Status["bolts"];
  readonly "spanner bolt show": Status["bolts"][number];
  readonly "spanner bolt envoys": AnswerFields<"envoys">;
  readonly "spanner bolt runs": AnswerFields<"runs">;
  readonly "spanner bolt invite": MutationOutput<"invited", "invite" | "bundle" | "code">;
  readonly "spanner bolt join": MutationOutput<"joined", "bolt" | "sponsor" | "admit">;
  readonly "spanner bolt remove": AnswerFields<"removed"> & DryRunFields;
  readonly "spanner bolt repoint": MutationOutput<"repointed", "bolt" | "address">;
  readonly "spanner bolt reassign": MutationOutput<"reassigned", "envoy" | "hostname" | "placement">;
  /** With `--dead` the second. */
  readonly "spanner bolt drain": (Drain & Partial<DryRunFields>) | MutationOutput<"fenced", "target" | "row">;
  readonly "spanner bolt drain-status": Drain;
  readonly "spanner bolt return": MutationOutput<"returned", "bolt" | "row" | "takeovers">;
  readonly "spanner bolt drain-pause": MutationOutput<"drain", "report">;
  readonly "spanner bolt drain-resume": MutationOutput<"drain", "report">;
  readonly "spanner bolt drain-cancel": MutationOutput<"drain", "report">;
  readonly "spanner bolt activate": MutationOutput<"drain", "report">;
  readonly "spanner bolt push": Pushed;
  readonly "spanner invite list": readonly Invite[];
  readonly "spanner invite show": Invite;
  readonly "spanner invite revoke": MutationOutput<"revoked", "invite">;
  readonly "spanner route explain": Answer<"route">["route"] & {
    readonly envoy: Answer<"where">["where"]["found"];
    readonly notAsked: readonly string[];
  };
  readonly "spanner route pins": Answer<"pins">["pins"];
  readonly "spanner pin": MutationOutput<"pinned", "hostname" | "bolt" | "row">;
  readonly "spanner unpin": MutationOutput<"pinned", "hostname" | "row">;
  readonly "spanner rebalance": Pick<Answer<"rebalance">, "bolts" | "complete"> & Partial<DryRunFields>;
  readonly "spanner rebalance-status": Pick<Answer<"rebalance">, "bolts" | "complete">;
  readonly "spanner evidence": readonly (Answer<"evidence">["evidence"][number] & { readonly name: string })[];
  readonly "peer status": PairJson & { readonly name: string; readonly problems: readonly Finding[] };
  readonly "peer invite": MutationOutput<"invited", "invite" | "bundle" | "code">;
  readonly "peer join": MutationOutput<"joined", "bolt" | "sponsor" | "admit">;
  readonly "peer switchover": { readonly bolt: string } & DryRunFields;
  readonly "peer return": { readonly bolt: string } & DryRunFields;
  readonly "peer remove": MutationOutput<"removed", "target" | "row">;
  readonly "server promote": MutationOutput<"promoted", "target" | "row"> & { readonly primary: PrimaryJson | null };
  readonly "envoys list": AnswerFields<"envoys">;
  readonly "envoys count": AnswerFields<"envoy-counts">;
  readonly "envoys show": AnswerFields<"envoy">;
  readonly "envoys expected": Answer<"expected">["envoys"];
  readonly "envoys token create": MutationOutput<"voucher", "voucher" | "doors" | "token">;
  readonly "envoys token list": Answer<"vouchers">["vouchers"];
  readonly "envoys token uses": Answer<"token-envoys">["envoys"];
  readonly "envoys upgrade": UpgradeOutput;
  readonly "envoys admit": MutationOutput<"envoy-admitted", "envoy" | "hostname">;
  readonly "envoys token revoke": MutationOutput<"voucher-revoked", "voucher">;
  readonly "envoys remove": (Omit<AnswerFields<"taken-out">, "dryRun"> & DryRunFields) | Removed;
  readonly "envoys replace": Omit<AnswerFields<"taken-out">, "dryRun"> & DryRunFields;
  readonly "envoys push": Pushed;
  readonly "force-push": Pushed;
  readonly "runs list": AnswerFields<"runs">;
  readonly "runs failures": AnswerFields<"run-failures">;
  readonly "runs show": AnswerFields<"run">;
  readonly "config validate": {
    readonly file: string;
    readonly files: readonly string[];
    readonly valid: boolean;
    /** What may be a mistake in the policy, each with its place. Left out when there is nothing. */
    readonly warnings?: readonly string[];
    readonly problems: readonly {
      /** Stable upper-case code, the same for all problems of one kind of file. */
      readonly code: string;
      readonly file: string;
      /** The key, such as `spanner.patterns[2]`; empty for the file as a whole. */
      readonly path: string;
      /** One sentence. */
      readonly message: string;
      /** The offending value on one line, escaped and shortened. */
      readonly value?: string | undefined;
      /** What may stand there. */
      readonly allowed?: string | undefined;
      /** The known word that is nearest. */
      readonly meant?: string | undefined;
      readonly line: number;
      readonly column: number;
    }[];
  };
  readonly "config publish": Published;
  readonly "config rollback": Published;
  readonly "config propose": Published;
  readonly "config pull": MutationOutput<
    "pulled",
    "version" | "tree" | "isLive" | "folder" | "written" | "removed" | "keptIn"
  >;
  readonly "authors list": AuthorsOutput;
  readonly "authors init": Published;
  readonly "authors add": Published;
  readonly "authors remove": Published;
  readonly "authors need": Published;
  readonly "authors merge": Published;
  readonly "authors restore": Published;
  readonly "authors off": Published;
  readonly "authors trust": Pinned;
  readonly "authors reset": Pinned;
  readonly "config status": AnswerFields<"policy-status"> & {
    readonly refused: AnswerFields<"policy-history">["versions"];
  };
  readonly "config history": AnswerFields<"policy-history">;
  readonly "config diff": AnswerFields<"policy-changes">;
  readonly "license status": {
    readonly mode: string;
    readonly authority: string | null;
    readonly authorityRefusal: Refusal | null;
    readonly inForce: { readonly id: string | null; readonly tier: string; readonly nodes: number } | null;
    readonly licences: readonly {
      readonly file: string;
      readonly id: string;
      readonly customer: string;
      readonly tier: string;
      readonly nodes: number | null;
      readonly expires: string;
      readonly state: "in force" | "good" | "not good" | "unreadable";
      /** What is wrong, or what the checks say. */
      readonly says: string;
    }[];
  };
  readonly "license install": {
    readonly file: string;
    readonly id: string;
    readonly customer: string;
    readonly tier: string;
    readonly nodes: number;
    readonly expires: string;
  } & DryRunFields;
  readonly "license explain": Answer<"licence">["licence"];
  readonly "license update": { readonly pid: number } & DryRunFields;
  readonly "license fingerprint": { readonly fingerprint: string };
  readonly "backup create": BackupJson;
  readonly "backup verify": VerifiedJson;
  readonly "backup restore": DryRunFields & RestoredJson;
  readonly doctor: {
    readonly healthy: boolean;
    readonly findings: readonly Finding[];
  };
  readonly "web link": Pick<Answer<"web-link">, "url" | "goodForS">;
  readonly "web sessions": Answer<"web-sessions">["sessions"];
  readonly "web end": MutationOutput<"web-sessions-ended", "sessions">;
  readonly "auth whoami": Omit<AnswerFields<"whoami">, "signInAgeMs">;
  readonly "auth token create": MutationOutput<"auth-token", "info" | "token">;
  readonly "auth token list": Answer<"auth-tokens">["tokens"];
  readonly "auth token revoke": MutationOutput<"auth-token-revoked", "info" | "created" | "made" | "admitted" | "gaps">;
  readonly "auth token rotate": MutationOutput<"auth-token", "info" | "token">;
  readonly logins: readonly {
    readonly server: string;
    readonly isDefault: boolean;
    readonly trust: "pin" | "ca" | null;
    readonly pin: string | null;
    /** Why its file cannot be used. */
    readonly problem: string | null;
  }[];
  readonly logout: { readonly servers: readonly string[] } & DryRunFields;
  readonly login: { readonly server: string; readonly name: string; readonly key: string | null } & DryRunFields;
}

type Refusal = Answer<"refused">["refusal"];
type Pushed = Answer<"pushed">["report"] & Pick<Answer<"pushed">, "missing"> & DryRunFields;
/** Of `envoys remove` with filters. */
type Removed = DryRunFields & {
  readonly envoys: readonly {
    readonly envoy: string;
    readonly hostname: string;
    readonly boltName: string;
    /** When its bolt last saw it; null without --since. */
    readonly seenMs: number | null;
    /** Why it stayed in the fleet; null when it is out, or would be. */
    readonly refusal: { readonly code: RefusalCode; readonly message: string } | null;
  }[];
};
type Published = MutationOutput<
  "published",
  | "version"
  | "row"
  | "tree"
  | "isNew"
  | "unseen"
  | "behind"
  | "on"
  | "displaced"
  | "warnings"
  | "leaving"
  | "changes"
  | "more"
  | "preview"
  | "rollback"
> & { readonly signatures?: Signatures };
type Pinned = { readonly pin: string; readonly dryRun: boolean; readonly would: string | null };

/** On stderr, whatever the command, when it was refused. */
export interface ErrorOutput {
  readonly error: {
    readonly code: string;
    readonly message: string;
    readonly value: string | null;
    readonly next: string | null;
    readonly retryAfterS?: number;
    readonly details?: readonly string[];
  };
}
