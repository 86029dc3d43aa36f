/**
 * Answers as JSON: byte arrays as hex, secrets opened at this edge alone, where an operator asked for them.
 *
 * Their text is written out here, in report-json.ts and in src/adapters/terminal, apart from the types of the program:
 * those may get other names and words, and the compiler then asks for a mapping here. All are types and not interfaces,
 * whose words TypeScript would rename together with equal ones elsewhere.
 */
import { toHex } from "../../core/kernel/hex.ts";
import type { Refusal, RefusalCode } from "../../core/kernel/refusal.ts";
import { openSecret } from "../../core/driver/keys.ts";
import type { EnvoyJson, EnvoyPageJson } from "../../adapters/terminal/envoy-listing.ts";
import type { PolicyJson, SightJson, StatusJson } from "../../adapters/status/status-json.ts";
import type { AdminAnswer } from "../../core/protocol/admin.ts";
import type { PeerViewResult } from "../../core/protocol/status.ts";
import type { WhereReport } from "../../core/protocol/moves.ts";
import { enrollmentTokenId } from "../../core/fleet-model/statement.ts";
import { encodeBundle } from "../../core/wire/bundle.ts";
import { plain } from "./plain-json.ts";
import type { CopyJson } from "./copy-json.ts";
import type { UpgradesJson } from "./upgrade-verbs.ts";
import { encodeToken } from "../../core/wire/token-text.ts";
import type { AccessAnswerJson } from "./access-json.ts";
import { journalJson, isJournalAnswer, type JournalJson } from "./journal-json.ts";
import {
  sourceJson,
  type BundleJson,
  type ChangeJson,
  type PublishedChangesJson,
  type EnvoyCountsJson,
  type InviteJson,
  type LicenseJson,
  type MovesJson,
  type PinnedJson,
  type PlacementJson,
  type RouteJson,
  type RowJson,
  type RunFailuresJson,
  type RunJson,
  type SourcesJson,
  type VersionJson,
  type VoucherJson,
  type WhereJson,
} from "./report-json.ts";
import type { StacksAnswerJson } from "./stacks-json.ts";
import type { KeyAnswerJson } from "./key-json.ts";

/** An answer in JSON. `refused` comes with an HTTP status above 399, everything else with 200. */
export type AnswerJson =
  | UpgradesJson
  | KeyAnswerJson
  | JournalJson
  | CopyJson
  | {
      readonly answer: "identity";
      readonly key: string | null;
      readonly name: string;
      readonly patterns: readonly string[];
      readonly tlsPin: string;
    }
  /** `recoverySeed` is shown this once. */
  | {
      readonly answer: "founded";
      readonly genesis: string | null;
      readonly recoveryKey: string | null;
      readonly recoverySeed: string | null;
      readonly dryRun: boolean;
    }
  | { readonly answer: "status"; readonly status: StatusJson }
  | {
      readonly answer: "all-views";
      readonly views: readonly (Missing & { readonly sight: SightJson | null })[];
      /** Names of the bolts that are seen. */
      readonly names: Readonly<Record<string, string>>;
      readonly complete: boolean;
    }
  | {
      readonly answer: "verify";
      readonly equal: boolean;
      readonly complete: boolean;
      readonly digests: readonly (Missing & { readonly digest: string | null })[];
      readonly firstDifference: {
        readonly row: string;
        readonly heldBy: readonly string[];
        readonly missingAt: readonly string[];
        readonly says: string;
      } | null;
    }
  | { readonly answer: "bolt"; readonly status: StatusJson; readonly bolt: string }
  /** `code` is the invite's text, with its secret. */
  | {
      readonly answer: "invited";
      readonly invite: InviteJson | null;
      readonly bundle: BundleJson | null;
      readonly code: string | null;
      readonly dryRun: boolean;
    }
  | { readonly answer: "invites"; readonly invites: readonly (InviteJson & MakerJson)[] }
  | { readonly answer: "revoked"; readonly invite: InviteJson; readonly dryRun: boolean }
  | {
      readonly answer: "joined";
      readonly bolt: string;
      readonly sponsor: string | null;
      readonly admit: string | null;
      readonly dryRun: boolean;
    }
  | { readonly answer: "left"; readonly row: string | null; readonly dryRun: boolean }
  | { readonly answer: "consent"; readonly key: string; readonly consent: string }
  | {
      readonly answer: "removed";
      readonly target: string;
      readonly row: string | null;
      readonly by: string | null;
      readonly cut: readonly string[];
      readonly notAsked: readonly string[];
      readonly dryRun: boolean;
    }
  | { readonly answer: "repointed"; readonly bolt: string; readonly address: string; readonly dryRun: boolean }
  | { readonly answer: "route"; readonly route: RouteJson }
  | {
      readonly answer: "pinned";
      readonly hostname: string;
      readonly bolt: string | null;
      readonly row: string | null;
      readonly dryRun: boolean;
    }
  | { readonly answer: "fenced"; readonly target: string; readonly row: string | null; readonly dryRun: boolean }
  | { readonly answer: "promoted"; readonly target: string; readonly row: string | null; readonly dryRun: boolean }
  | {
      readonly answer: "returned";
      readonly bolt: string;
      readonly row: string | null;
      readonly takeovers: readonly string[];
      readonly dryRun: boolean;
    }
  | {
      readonly answer: "pins";
      readonly pins: readonly ({
        readonly hostname: string;
        readonly row: string;
        readonly by: string;
        readonly byName: string;
        readonly wallMs: number;
      } & PinnedJson)[];
    }
  | {
      readonly answer: "evidence";
      readonly evidence: readonly { readonly about: string; readonly wallMs: number; readonly text: string }[];
    }
  | ({
      readonly answer: "published";
      readonly version: number;
      readonly row: string | null;
      readonly tree: string;
      readonly isNew: boolean;
      /** A version that is live and not here yet, so it was not compared with. */
      readonly unseen: number | null;
      readonly dryRun: boolean;
      /** What may be a mistake in the files, each with its place. Left out when there is nothing. */
      readonly warnings?: readonly string[];
    } & PublishedChangesJson)
  | StacksAnswerJson
  | { readonly answer: "policy-history"; readonly versions: readonly VersionJson[]; readonly older: number }
  /** `before`: the version that it was compared with; null for the first one. */
  | {
      readonly answer: "policy-changes";
      readonly version: VersionJson;
      readonly before: number | null;
      readonly changes: readonly ChangeJson[];
      readonly more: number;
    }
  | {
      readonly answer: "policy-status";
      /** What this bolt holds to be live; null before anything was published. */
      readonly live: PolicyJson | null;
      readonly bolts: readonly (Missing & { readonly serves: PolicyJson | null })[];
      readonly complete: boolean;
    }
  | { readonly answer: "licence"; readonly licence: LicenseJson; readonly limits?: Readonly<Record<string, number>> }
  | {
      readonly answer: "pushed";
      readonly report: {
        readonly counts: { readonly delivered: number; readonly queued: number; readonly unreachable: number };
        /** At most `pushLimits.listed`. */
        readonly envoys: readonly {
          readonly envoy: string;
          readonly hostname: string;
          readonly result: "delivered" | "queued" | "unreachable";
        }[];
        /** Names that this bolt serves no envoy of. */
        readonly unknown: readonly string[];
      };
      readonly missing: readonly { readonly bolt: string; readonly name: string; readonly why: string }[];
      readonly dryRun: boolean;
    }
  | { readonly answer: "reconfigured"; readonly claimed: boolean; readonly dryRun: boolean }
  | { readonly answer: "drain"; readonly report: MovesJson }
  | {
      readonly answer: "rebalance";
      readonly bolts: readonly (Missing & { readonly report: MovesJson | null })[];
      readonly complete: boolean;
    }
  | { readonly answer: "where"; readonly where: WhereJson }
  /** `token` is the text that agents enroll with. */
  | {
      readonly answer: "voucher";
      readonly voucher: {
        readonly id: string;
        readonly pattern: string;
        readonly count: number;
        readonly expiresMs: number;
      } | null;
      /** Where it may be shown. */
      readonly doors: readonly {
        readonly bolt: string;
        /** host:port of agents, in the order to try. */
        readonly addresses: readonly string[];
        /** SHA-256 of the public key of its TLS certificate, hex; empty when it is not known. */
        readonly tlsPin: string;
      }[];
      readonly token: string | null;
      /** The bootstrap line of this server, up to the token. */
      readonly install?: string;
      readonly dryRun: boolean;
    }
  | ({
      readonly answer: "vouchers";
      readonly vouchers: readonly ({
        readonly used: number | null;
        readonly madeMs: number;
        readonly isRevoked: boolean;
      } & VoucherJson &
        MakerJson)[];
    } & PartialList)
  | ({
      readonly answer: "expected";
      readonly envoys: readonly {
        readonly envoy: string;
        readonly hostname: string;
        readonly why: "enrolled" | "moved" | "unconfirmed";
        readonly bolt: string;
        readonly boltName: string;
      }[];
    } & PartialList)
  | { readonly answer: "voucher-revoked"; readonly voucher: VoucherJson; readonly dryRun: boolean }
  | {
      readonly answer: "reassigned";
      readonly envoy: string;
      readonly hostname: string;
      readonly placement: PlacementJson;
      readonly dryRun: boolean;
    }
  | {
      readonly answer: "taken-out";
      readonly bolt: string;
      readonly name: string;
      readonly missing: readonly string[];
      readonly envoy: string;
      readonly hostname: string;
      readonly kind: "remove" | "replace";
      readonly dryRun: boolean;
    }
  | ({ readonly answer: "envoys" } & EnvoyPageJson & SourcesJson)
  | ({ readonly answer: "envoy-counts" } & EnvoyCountsJson & SourcesJson)
  | ({
      readonly answer: "envoy";
      readonly envoy: EnvoyJson;
      /** Id of the voucher it enrolled with; null when it came another way. */
      readonly voucher: string | null;
      /** When it was heard last, by the bolt's wall clock; null: not since the bolt's start. */
      readonly seenMs: number | null;
    } & SourcesJson)
  | ({
      readonly answer: "runs";
      readonly runs: readonly RunJson[];
      /** For the next page; null after the last. */
      readonly next: string | null;
    } & Omit<SourcesJson, "vector">)
  | ({ readonly answer: "run-failures" } & RunFailuresJson & Omit<SourcesJson, "vector">)
  | ({ readonly answer: "run"; readonly run: RunJson } & Omit<SourcesJson, "vector">)
  | { readonly answer: "license-fingerprint"; readonly fingerprint: string }
  | AccessAnswerJson
  | { readonly answer: "refused"; readonly refusal: RefusalJson; readonly row: RowJson | null };

export type RefusalJson = {
  readonly code: RefusalCode;
  readonly message: string;
  readonly value?: string | undefined;
  /** The next command or step, as text a user can follow. */
  readonly next?: string | undefined;
  /** Seconds to wait before asking again, where waiting helps. */
  readonly retryAfterS?: number | undefined;
  /** Lines of their own, where one sentence cannot name all that is wrong; not told between bolts. */
  readonly details?: readonly string[] | undefined;
};

/** One bolt of several that were asked; `missing`: why it has no answer. */
type Missing = { readonly bolt: string; readonly name: string; readonly missing: string | null };
/** `missing`: names of bolts that did not tell theirs. `more`: there are others. */
type MakerJson = {
  /** The name that ordered it; null when the journal of its bolt does not tell, or that bolt does not answer. */
  readonly createdBy?: string | null;
};

type PartialList = { readonly more: boolean; readonly missing: readonly string[] };

export function answerJson(answer: AdminAnswer): AnswerJson {
  if (isJournalAnswer(answer)) return journalJson(answer);
  switch (answer.type) {
    case "founded": {
      const seed = answer.recoverySeed;
      return { ...named(answer), recoverySeed: seed === null ? null : toHex(openSecret(seed)) };
    }
    case "invited": {
      const { bundle, tokenSeed, ...rest } = named(answer);
      const isWhole = bundle !== null && tokenSeed !== null;
      return { ...rest, bundle, code: isWhole ? encodeBundle({ bundle, tokenSeed: openSecret(tokenSeed) }) : null };
    }
    case "token-created":
      return enrollmentTokenJson(answer);
    case "token-list": {
      const { tokens, more, missing } = answer;
      return { answer: "vouchers", vouchers: tokens, more, missing };
    }
    case "token-revoked":
      return { answer: "voucher-revoked", voucher: answer.token, dryRun: answer.dryRun };
    case "envoys": {
      const { agents, ...rest } = named(answer);
      const envoys = rest.envoys.map((one) => ({ ...one, agent: agents?.get(one.envoy) ?? null }));
      return { ...rest, envoys, bolts: rest.bolts.map(sourceJson) };
    }
    case "envoy": {
      const { agent, token, ...rest } = named(answer);
      const envoy = { ...rest.envoy, agent: agent ?? null };
      return { ...rest, envoy, bolts: rest.bolts.map(sourceJson), voucher: token };
    }
    case "envoy-counts":
    case "runs":
    case "run-failures":
    case "run":
      return plain({ ...named(answer), bolts: answer.bolts.map(sourceJson) });
    case "all-views":
      return { ...named(answer), views: answer.views.map(peerViewJson) };
    case "where":
      return { answer: "where", where: whereJson(answer.where) };
    case "refused":
      return refusedJson(answer.refusal, plain(answer.row));
    default:
      return plain(named(answer));
  }
}

/** In JSON the kind of an answer is `answer`, and stands first. */
type Named<Answer> = Answer extends { readonly type: infer Kind }
  ? { readonly answer: Kind } & Omit<Answer, "type">
  : never;

function named<Answer extends AdminAnswer>({ type, ...rest }: Answer): Named<Answer> {
  return { answer: type, ...rest } as unknown as Named<Answer>;
}

function peerViewJson({ bolt, name, view, missing }: PeerViewResult): Missing & { readonly sight: SightJson | null } {
  return { bolt, name, sight: plain(view), missing };
}

function whereJson({ found, missing }: WhereReport): WhereJson {
  if (found === null) return { found, missing };
  const { envoy, hostname, bolt, name, placement, state, placedBy, misplaced } = found;
  return { found: { envoy, hostname, bolt, name, placement, is: state, placedBy, misplaced }, missing };
}

/** A refusal as every route gives it. */
export function refusedJson(refusal: Refusal, row: RowJson | null = null): AnswerJson {
  return { answer: "refused", refusal: refusalJson(refusal), row };
}

/** Field by field: the compiler would not miss one that may be left out. */
export function refusalJson({ code, message, value, next, retryAfterS, details }: Refusal): RefusalJson {
  return { code, message, value, next, retryAfterS, details };
}

function enrollmentTokenJson(answer: Extract<AdminAnswer, { type: "token-created" }>): AnswerJson {
  const { token, endpoints: doors, dryRun } = answer;
  if (token === null) return { answer: "voucher", doors, dryRun, voucher: null, token: null };
  const { pattern, count, expiresMs } = token.message;
  const voucher = { id: enrollmentTokenId(token), pattern, count, expiresMs };
  return { answer: "voucher", doors, dryRun, voucher, token: encodeToken({ token, endpoints: doors }) };
}
