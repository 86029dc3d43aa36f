/** Turns a checked input into a request to the bolt. Secrets are boxed here and opened nowhere in the core. */
import { isLinkLocal } from "../../adapters/yaml/ip-address.ts";
import { boxSecret, drawKey, type SignatureScheme } from "../../core/driver/keys.ts";
import { fromHex } from "../../core/kernel/hex.ts";
import type { BoltId } from "../../core/kernel/id.ts";
import { done, type Refusal } from "../../core/kernel/refusal.ts";
import { toMs } from "../../core/kernel/time.ts";
import type { AdminRequest } from "../../core/protocol/admin.ts";
import { decodeBundle } from "../../core/wire/bundle.ts";
import type { AuthVerb } from "./auth-verbs.ts";
import { rangeRefusal } from "../../core/pattern/number-range.ts";
import { copyRequests } from "./copy-verbs.ts";
import { configRequests, type Warned } from "./config-verbs.ts";
import { envoyRequests } from "./envoy-verbs.ts";
import { journalRequests } from "./journal-verbs.ts";
import { placementRequests } from "./placement-verbs.ts";
import { pushRequests } from "./push-verbs.ts";
import { upgradeRequests } from "./upgrade-verbs.ts";
import type { ParsedInput, VerbName } from "./verbs.ts";
import type { WebVerb } from "./web-verbs.ts";
import { stacksRequests, type FileVerb, type StacksTools } from "./stacks-verbs.ts";
import { keyRequests, weakRecoveryKey } from "./key-verbs.ts";

/** Verbs that a bolt answers. */
export type BoltVerb = Exclude<VerbName, FileVerb | WebVerb | AuthVerb>;

export interface RequestTools extends StacksTools {
  readonly signatures: SignatureScheme;
}

type BuiltRequest = Warned<AdminRequest>;
type RequestBuilders = {
  readonly [Name in BoltVerb]: (input: ParsedInput<Name>, tools: RequestTools) => BuiltRequest | Promise<BuiltRequest>;
};

const requestBuilders: RequestBuilders = {
  identity: () => done({ type: "identity" }),
  status: () => done({ type: "status" }),
  views: () => done({ type: "all-views" }),
  verify: () => done({ type: "verify" }),
  init: ({ recoveryKey, dryRun }, { signatures }) => {
    if (recoveryKey === undefined) return done({ type: "init", dryRun });
    return weakRecoveryKey(recoveryKey, signatures) ?? done({ type: "init", recoveryKey, dryRun });
  },
  "bolt-show": ({ bolt }) => done({ type: "bolt-show", bolt }),
  invite: ({ ttl, bound, dryRun }) => done({ type: "invite", ttlMs: toMs(ttl), bound, dryRun }),
  "invite-list": () => done({ type: "invite-list" }),
  "invite-show": ({ invite }) => done({ type: "invite-show", invite }),
  "invite-revoke": ({ invite, dryRun }) => done({ type: "invite-revoke", invite, dryRun }),
  join: ({ code, from, allowAddress, dryRun }) => {
    const read = decodeBundle(code);
    if (!read.ok) return read;
    const refusal = joinUrlRefusal(from, allowAddress);
    if (refusal !== null) return { ok: false, refusal };
    const { bundle, tokenSeed: seed } = read.value;
    const tokenSeed = boxSecret("token key", seed);
    const urls = from.length === 0 ? bundle.addresses : from;
    return done({ type: "join", bundle, tokenSeed, from: urls, linkLocal: allowAddress, dryRun });
  },
  leave: ({ successor, dryRun }) => {
    const heir = successor === null ? null : { key: successor.key, consent: fromHex(successor.consent) };
    return done({ type: "leave", successor: heir, dryRun });
  },
  consent: ({ genesis, leaver }) => done({ type: "consent", genesis, leaver }),
  remove: ({ bolt, cut, recoverySeed, dryRun }, tools) => {
    const recovery = recoverySeed === null ? null : recoveryOf(recoverySeed, tools);
    return done({ type: "remove", bolt, cut, recovery, dryRun });
  },
  repoint: ({ bolt, address, dryRun }) => done({ type: "repoint", bolt, address, dryRun }),
  "route-explain": ({ hostname }) => done({ type: "route-explain", hostname }),
  "token-create": ({ pattern, count, ttl, dryRun }) =>
    done({ type: "token-create", pattern, count, ttlMs: toMs(ttl), dryRun }),
  "token-list": () => done({ type: "token-list" }),
  expected: () => done({ type: "expected" }),
  "token-revoke": ({ token, terms, dryRun }) => done({ type: "token-revoke", token, terms, dryRun }),
  licence: () => done({ type: "licence" }),
  evidence: ({ bolt, limit }) => done({ type: "evidence", bolt, limit }),
  ...envoyRequests,
  ...placementRequests,
  ...journalRequests,
  ...copyRequests,
  ...pushRequests,
  ...upgradeRequests,
  ...keyRequests,
  ...configRequests,
  ...stacksRequests,
};

/** The request, or a refusal. */
export async function buildRequest(name: BoltVerb, input: unknown, tools: RequestTools): Promise<BuiltRequest> {
  const make = requestBuilders[name] as (input: unknown, tools: RequestTools) => BuiltRequest | Promise<BuiltRequest>;
  const built = await make(input, tools);
  const slip = built.ok ? rangeRefusal(patternsIn(built.value)) : null;
  return slip === null ? built : { ok: false, refusal: slip };
}

/** The patterns that an operator typed for this request. */
function patternsIn(request: AdminRequest): readonly string[] {
  if (request.type === "token-create") return [request.pattern];
  if (request.type === "invite") return request.bound?.patterns ?? [];
  if (request.type === "push") return request.choice.type === "pattern" ? [request.choice.pattern] : [];
  const isFiltered = request.type === "envoys" || request.type === "envoy-counts";
  return isFiltered && request.filter.hostname !== null ? [request.filter.hostname] : [];
}

function recoveryOf(
  seed: string,
  { signatures }: RequestTools,
): { readonly publicKey: BoltId; readonly seed: ReturnType<typeof boxSecret> } {
  const { publicKey, secret } = drawKey(signatures, fromHex(seed), "recovery key");
  return { publicKey, seed: secret };
}

/**
 * The refusal of the first bad URL of a join, or null (T9): https, no credentials, and by default no link-local
 * address. Names that resolve to such addresses are refused at the lookup.
 */
export function joinUrlRefusal(urls: readonly string[], linkLocal: boolean): Refusal | null {
  for (const text of urls) {
    const url = URL.canParse(text) ? new URL(text) : null;
    const isPlain = url?.protocol === "https:" && url.username === "" && url.password === "";
    if (!isPlain) {
      return refusal("A member is asked at an https URL without user and password.", text, "--from https://HOST:8443");
    }
    if (!linkLocal && isLinkLocal(url.hostname.replace(/^\[|\]$/gu, ""))) {
      return refusal("Link-local addresses are not asked.", text, "the same command with --allow-address");
    }
  }
  return null;
}

function refusal(message: string, value: string, next: string): Refusal {
  return { code: "ADDRESS_REFUSED", message, value, next };
}
