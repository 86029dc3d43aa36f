/** First steps of membership tests: a spanner, an invite, a join. */
import { required } from "../../src/core/kernel/assert.ts";
import type { BoltId, RowId } from "../../src/core/kernel/id.ts";
import type { Secret } from "../../src/core/kernel/verified.ts";
import type { SignedRow } from "../../src/core/roster/row.ts";
import type { AdminAnswer, AdminRequest } from "../../src/core/protocol/admin.ts";
import type { Bundle, LiveSettings } from "../../src/core/protocol/membership.ts";
import type { JoinClaim, JoinProof, PeerReply, PeerRequest } from "../../src/core/protocol/peer.ts";
import type { BoltConfig } from "../../src/core/rooms/context.ts";
import { signJoin } from "../../src/core/wire/join.ts";
import type { HarnessBolt } from "./harness-bolt.ts";
import { Harness } from "./harness.ts";
import { signerOf } from "./toy-signatures.ts";

type Order<Do extends AdminRequest["type"]> = Extract<AdminRequest, { type: Do }>;

/** A bolt that founds a spanner. No message is carried from here on: rows travel by `harness.gossip()` alone. */
export function found(harness: Harness, name: string, config: Partial<BoltConfig> = {}): HarnessBolt {
  harness.carries = () => false;
  const bolt = harness.bolt(name, config);
  const answer = bolt.execute({ type: "init", dryRun: false });
  if (answer.type !== "founded") throw new Error(`not founded: ${JSON.stringify(answer)}`);
  return bolt;
}

export interface Invite {
  readonly bundle: Bundle;
  readonly tokenSeed: Secret;
}

export function invite(bolt: HarnessBolt, bound: Order<"invite">["bound"] = null, ttlMs: number = 3_600_000): Invite {
  const answer = bolt.execute({ type: "invite", ttlMs, bound, dryRun: false });
  if (answer.type !== "invited" || answer.bundle === null || answer.tokenSeed === null) {
    throw new Error(`not invited: ${JSON.stringify(answer)}`);
  }
  return { bundle: answer.bundle, tokenSeed: answer.tokenSeed };
}

/** A founder and an open invite of it. */
export function founderWithInvite(ttlMs?: number): {
  readonly harness: Harness;
  readonly east: HarnessBolt;
  readonly ticket: Invite;
} {
  const harness = new Harness();
  const east = found(harness, "east");
  return { harness, east, ticket: invite(east, null, ttlMs) };
}

/** An invite bound to the bolt as it is configured. */
export function inviteFor(minter: HarnessBolt, joiner: HarnessBolt): Invite {
  return invite(minter, { key: joiner.id, name: joiner.config.name, patterns: joiner.config.patterns });
}

export function joinRequest({ bundle, tokenSeed }: Invite, ...from: readonly HarnessBolt[]): Order<"join"> {
  const urls = from.map((bolt) => required(bolt.config.addresses.api[0], "a bolt has no url"));
  return { type: "join", bundle, tokenSeed, from: urls, linkLocal: false, dryRun: false };
}

/** The proof that a joiner presents with this invite. */
export function proofOf({ bundle }: Invite, joiner: HarnessBolt, over: Partial<JoinClaim> = {}): JoinProof {
  const { genesis, mint, tokenKey } = bundle;
  const { name, patterns, addresses } = joiner.config;
  const claim = { genesis, mint, tokenKey, key: joiner.id, name, patterns, addresses, ...over };
  return signJoin(claim, signerOf(claim.key), signerOf(claim.tokenKey));
}

/** A spanner of the first, which admits the others; all are linked and up to date. */
export function spanner<Names extends readonly [string, ...string[]]>(
  harness: Harness,
  ...[founder, ...names]: Names
): { [At in keyof Names]: HarnessBolt } {
  const first = found(harness, founder);
  const others = names.map((name) => {
    const bolt = harness.bolt(name);
    const answer = bolt.execute(joinRequest(invite(first), first));
    if (answer.type !== "joined") throw new Error(`not joined: ${JSON.stringify(answer)}`);
    return bolt;
  });
  harness.gossip();
  harness.settle();
  harness.link();
  return [first, ...others] as { [At in keyof Names]: HarnessBolt };
}

/** A reload of server.yaml. */
export function reload(patterns: readonly string[], over: Partial<LiveSettings> = {}): Order<"reconfigure"> {
  const times = { tier1Ms: 30_000, tier2Ms: 300_000, checkinMs: 300_000, staleAfterMs: null };
  const files = { tlsPin: "0".repeat(64), caCertificate: new Uint8Array(0), license: new Uint8Array(0) };
  return { type: "reconfigure", settings: { patterns, ...times, ...files, ...over }, dryRun: false };
}

/** One bolt leaves, and another one, which never was a member, succeeds it. */
export function leaveTo(leaver: HarnessBolt, heir: HarnessBolt): void {
  const genesis = required(leaver.roster.view().genesis, "the leaving bolt is no member");
  const consent = heir.execute({ type: "consent", genesis, leaver: leaver.id });
  if (consent.type !== "consent") throw new Error(`no consent: ${JSON.stringify(consent)}`);
  const answer = leaver.execute({
    type: "leave",
    successor: { key: consent.key, consent: consent.consent },
    dryRun: false,
  });
  if (answer.type !== "left") throw new Error(`not left: ${JSON.stringify(answer)}`);
}

/** Performs events up to the request or reply of such a call, and loses that message. */
export function loseMessage(harness: Harness, what: "request" | "reply", ask: PeerRequest["type"]): void {
  const lost = harness.until((next) => next.type === what && next.call.request.type === ask);
  if ("call" in lost) lost.call.end({ ok: false, why: "late", perhapsDone: true });
  harness.settle();
}

/** The code of a refusal, or the type of the answer. */
export function codeOf(answer: AdminAnswer | PeerReply | null): string {
  if (answer === null) return "not answered";
  if ("refusal" in answer) return answer.refusal.code;
  return answer.type;
}

/** Keys of all ADMITs of a token in a set of rows. */
export function keysAdmittedBy(mint: RowId, rows: readonly SignedRow[]): BoltId[] {
  const keys = new Set<BoltId>();
  for (const { message } of rows) {
    if (message.body.kind === "admit" && message.body.mint === mint) keys.add(message.body.key);
  }
  return [...keys];
}
