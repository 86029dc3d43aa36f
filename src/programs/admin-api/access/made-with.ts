/**
 * Revoking a stolen access token is not enough: the thief may have used it to make other access tokens, invites and
 * enrollment tokens. This file finds those that are still valid in the journals, lists them in
 * the answer to the revocation, and revokes them too if the caller asked for `cascade`. The token itself is revoked
 * before any of this runs, so a bolt that is slow or away cannot delay that.
 *
 * An access token is valid at one server, so only what was made at this server is revoked. What a token of the same
 * name made at another bolt is only listed: there the name may be somebody else's, and only that bolt can revoke its
 * access tokens and invites. A person is the same at all bolts, so what they made is revoked wherever they made it.
 */
import { shortId } from "../../../adapters/wording/amount-text.ts";
import { renewalCommand, unheardRevocationText } from "../../../adapters/wording/token-text.ts";
import type { BoltJson, StatusJson } from "../../../adapters/status/status-json.ts";
import { isEphemeralPattern, withoutTag } from "../../../core/pattern/ephemeral.ts";
import { enrollmentTokenLimits } from "../../../core/protocol/enrollment-tokens.ts";
import type { AccessTokenJson, MadeJson } from "./access-json.ts";
import { answerJson, type AnswerJson } from "../verbs.ts";
import type { AskBolt } from "../server-parts.ts";
import type { AccessTokens } from "./access-tokens.ts";
import { entriesEverywhere } from "./all-journals.ts";
import { Lineage, issuingVerbs, spanMsOf, type OrderEntry } from "./lineage.ts";
import { doneOrders, hasFirstEntry, inTurns, madeIdOf, statusOf, tokenMakingVerbs } from "./makers.ts";

type Answer<Name> = Extract<AnswerJson, { answer: Name }>;
type Revoked = Answer<"auth-token-revoked">;
type RevokingVerb = "auth-token-revoke" | "invite-revoke" | "token-revoke";

export interface Revocation {
  readonly ask: AskBolt;
  readonly tokens: AccessTokens;
  readonly cascade: boolean;
  /** The name of the caller. */
  readonly by: string;
  /** Gives an order in the caller's name, with an entry of its own. */
  readonly order: (verb: RevokingVerb, input: object) => Promise<AnswerJson>;
}

interface Search extends Revocation, Pick<Revoked, "dryRun"> {
  /** The name of the revoked token. */
  readonly root: string;
  /** The name of this server. */
  readonly here: string;
  /** Its key, or else its name. A name also stands for the former bolts that had it. */
  readonly self: string;
}

/** The invites and enrollment tokens of the whole spanner; null for a list that could not be read. */
interface Lists {
  readonly invites: Answer<"invites">["invites"] | null;
  readonly envoyTokens: Answer<"vouchers"> | null;
}

/** The orders of `readVerbs` at one bolt. `line` picks out those that go back to the revoked token. */
interface Journal {
  readonly bolt: Pick<BoltJson, "id" | "name">;
  readonly entries: readonly OrderEntry[];
  readonly line: Lineage;
}

const readVerbs = [...issuingVerbs, "auth-token-revoke", "invite", ...tokenMakingVerbs, "token-revoke"];
/** A token that is about to be revoked can still make another, so the search is repeated, at most this often. */
const roundsMax = 8;
/** A sentence of the answer names at most this many ids, and counts the rest. */
const idsNamed = 10;
const unreadLists = "The lists of invites and enrollment tokens could not be read.";

/**
 * Completes the answer to a revocation. `made` lists all that was found, `created` the access tokens of this server
 * that stay valid, `admitted` the bolts that joined by the token's invites, and `gaps` why something may be missing.
 */
export async function withWhatItMade(revoked: Revoked, revocation: Revocation): Promise<Revoked> {
  const { ask, tokens } = revocation;
  const status = await statusOf(ask);
  const here = status?.name ?? "this server";
  const self = status?.self ?? here;
  const search: Search = { ...revocation, root: revoked.info.name, dryRun: revoked.dryRun, here, self };
  if (revoked.signIns !== undefined) return { ...revoked, ...(await madeByPerson(search, status)) };
  const { made: accessTokens, entries } = await accessTokensHere(search);
  const bolt = { id: status?.self ?? "", name: here };
  const own = { bolt, entries: entries ?? [], line: new Lineage(search.root, entries ?? [], tokens.list()) };
  const peers = status?.bolts.filter(({ id }) => id !== status.self) ?? [];
  const [lists, journals] = await Promise.all([
    listsOf(ask, status),
    inTurns(peers, (peer) => journalOf(peer, search)),
  ]);
  const others = journals.filter((journal) => journal !== null);
  const madeHere = await inTurns(await enrollmentOf(own, lists, search), (one) => end(one, search));
  const elsewhere = await inTurns(others, (journal) => madeElsewhere(journal, lists, search));
  const silent = peers.filter((_, at) => journals[at] === null).map(({ name }) => name);
  return {
    ...revoked,
    created: accessTokens.filter(({ state }) => state === "valid").map(({ name }) => name),
    made: [...accessTokens, ...madeHere, ...elsewhere.flat()],
    ...groupsOf([...madeHere, ...elsewhere.flat()], lists),
    admitted: admittedBy([own, ...others], lists, status),
    gaps: [
      ...(entries === null ? [`The journal of ${here} could not be read.`] : []),
      ...gapsOf(own, lists, tokens.list(), await hasFirstEntry(ask, self)),
      ...[...new Set([...silent, ...(lists.envoyTokens?.missing ?? [])])].map(
        (name) => `${name} did not answer, so what a token named ${search.root} made there may be missing.`,
      ),
    ],
  };
}

/** A person can make only enrollment tokens (AC-24), and any bolt can revoke those, also for a bolt that is away. */
async function madeByPerson(search: Search, status: StatusJson | null): Promise<Partial<Revoked>> {
  const { ask, root } = search;
  const [lists, ...read] = await Promise.all([
    listsOf(ask, status),
    ...[...tokenMakingVerbs, "token-revoke"].map((verb) => entriesEverywhere(ask, { verb, result: "done" })),
  ]);
  const all = read.flatMap(({ entries }) => entries.map((one) => ({ ...one, input: Object.fromEntries(one.input) })));
  const names = new Map(lists.envoyTokens?.vouchers.map(({ issuer, issuerName }) => [issuer, issuerName]));
  for (const { bolt, boltName } of all) names.set(bolt, boltName);
  const made: MadeJson[] = [];
  const gaps = new Set(lists.envoyTokens === null ? [unreadLists] : []);
  for (const [id, name] of names) {
    const entries = all.filter(({ bolt }) => bolt === id);
    const journal = { bolt: { id, name }, entries, line: new Lineage(root, entries, []) };
    made.push(...(await inTurns(await enrollmentOf(journal, lists, search), (one) => end(one, search))));
    const isWhole = lists.envoyTokens?.more === false || (await hasFirstEntry(ask, id));
    for (const gap of gapsOf(journal, { ...lists, invites: [] }, [], isWhole)) gaps.add(gap);
  }
  for (const name of [...read.flatMap(({ silent }) => silent), ...(lists.envoyTokens?.missing ?? [])])
    gaps.add(`${name} did not answer, so what ${root} made there may be missing.`);
  return { made, admitted: [], gaps: [...gaps], ...groupsOf(made, lists) };
}

/** No bolt can see a launch template, so a group is named even if it has another token, or no machine just now. */
function groupsOf(made: readonly MadeJson[], { envoyTokens }: Lists): Pick<Revoked, "groups"> {
  const groups = made.flatMap(({ kind, id, name }) => {
    const listed = envoyTokens?.vouchers.find((one) => one.id === id);
    const pattern = listed?.pattern ?? name;
    if (kind !== "envoy-token" || !isEphemeralPattern(pattern)) return [];
    return { pattern: withoutTag(pattern), token: id, next: renewalCommand(id) };
  });
  return groups.length === 0 ? {} : { groups };
}

/**
 * Finds this server's access tokens that go back to the revoked one, and revokes them with `cascade`. After revoking
 * any it reads the journal again, so that the returned entries include what those tokens made until their end.
 */
async function accessTokensHere(search: Search): Promise<{ made: MadeJson[]; entries: OrderEntry[] | null }> {
  const { ask, tokens, root, here, cascade, dryRun } = search;
  const made = new Map<string, MadeJson>();
  for (let round = 1; ; round++) {
    const entries = await doneOrders(ask, search.self, readVerbs);
    const all = tokens.list();
    const line = new Lineage(root, entries ?? [], all);
    const isNew = ({ name, state }: AccessTokenJson): boolean =>
      (state === "active" || state === "suspended") && name !== root && !made.has(name);
    const found = all.filter((one) => isNew(one) && line.has(one, tokens.nowMs()));
    const isLast = !cascade || dryRun || found.length === 0 || round === roundsMax;
    for (const { id, name, createdBy } of found) {
      const one = madeOf("access-token", { id, name, createdBy, boltName: here });
      made.set(name, round === roundsMax ? stays(one, "It was made during this revocation.") : await end(one, search));
    }
    if (isLast) return { made: [...made.values()], entries };
  }
}

/** A standalone server refuses to list invites, and one that has yet to join refuses both lists: they have none. */
async function listsOf(ask: AskBolt, status: StatusJson | null): Promise<Lists> {
  if (status?.phase === "unadmitted")
    return { invites: [], envoyTokens: { answer: "vouchers", vouchers: [], more: false, missing: [], copies: [] } };
  const invites = answerJson(await ask("journal", { type: "invite-list" }));
  const envoyTokens = answerJson(await ask("journal", { type: "token-list" }));
  const isAlone = invites.answer === "refused" && invites.refusal.code === "NOT_IN_SPANNER_MODE";
  return {
    invites: invites.answer === "invites" ? invites.invites : isAlone ? [] : null,
    envoyTokens: envoyTokens.answer === "vouchers" ? envoyTokens : null,
  };
}

/** The journal of another bolt; null if that bolt cannot be reached. */
async function journalOf(bolt: BoltJson, { ask, root }: Search): Promise<Journal | null> {
  const entries = bolt.linkUp === false ? null : await doneOrders(ask, bolt.id, readVerbs);
  return entries && { bolt, entries, line: new Lineage(root, entries, []) };
}

/** The open invites and enrollment tokens that go back to the revoked token. */
async function enrollmentOf({ bolt, entries, line }: Journal, lists: Lists, search: Search): Promise<MadeJson[]> {
  const invites = new Map(lists.invites?.map((one) => [one.id, one]));
  const listed = new Map(lists.envoyTokens?.vouchers.map((one) => [one.id, one]));
  const revocations = entries.filter(({ verb }) => verb === "token-revoke");
  // The list has only the newest enrollment tokens of each bolt. An older one is open unless it has expired, was
  // revoked later in this journal, or is unknown to its bolt. The revocation below is a dry run, only to ask
  // if it is known.
  const isUnlistedOpen = async (id: string, entry: OrderEntry): Promise<boolean> => {
    if (lists.envoyTokens?.more === false || hasExpired(entry, search)) return false;
    const later = revocations.flatMap(({ seq, input }) => (seq > entry.seq ? (input["token"] ?? []) : []));
    if (later.some((beginning) => id.startsWith(beginning.toLowerCase()))) return false;
    const answer = await search.ask("journal", { type: "token-revoke", token: id, terms: null, dryRun: true });
    return answer.type !== "refused" || answer.refusal.code !== "VOUCHER_UNKNOWN";
  };
  const found = await inTurns(line.orders, async (entry): Promise<MadeJson[]> => {
    const id = madeIdOf(entry);
    if (id === null) return [];
    const origin = { id, createdBy: entry.actor?.name ?? null, boltName: bolt.name };
    const invite = invites.get(id);
    if (entry.verb === "invite")
      return invite?.state === "open" ? [madeOf("invite", { ...origin, name: invite.boundTo?.name ?? "" })] : [];
    const token = listed.get(id);
    const isOpen = token === undefined ? await isUnlistedOpen(id, entry) : !token.isRevoked;
    return isOpen
      ? [madeOf("envoy-token", { ...origin, name: entry.input["pattern"] ?? withoutTag(token?.pattern ?? "") })]
      : [];
  });
  return found.flat();
}

/**
 * What the same name has made at another bolt, to be listed only. Its access tokens are known from its journal alone.
 */
async function madeElsewhere(journal: Journal, lists: Lists, search: Search): Promise<MadeJson[]> {
  const { bolt, entries, line } = journal;
  const inLine = new Set(line.orders);
  const revoked = new Set(entries.flatMap(({ verb, detail }) => (verb === "auth-token-revoke" ? [detail] : [])));
  const accessTokens = [...line.newest].flatMap(([name, entry]) => {
    if ((name !== search.root && !inLine.has(entry)) || revoked.has(entry.detail) || hasExpired(entry, search))
      return [];
    const id = entry.detail.replace(/^token:/u, "");
    return [madeOf("access-token", { id, name, createdBy: entry.actor?.name ?? null, boltName: bolt.name })];
  });
  const why = `It belongs to the name ${search.root} at another server.`;
  const next = `vigocli auth token revoke ${search.root} --cascade, at ${bolt.name}`;
  return [...accessTokens, ...(await enrollmentOf(journal, lists, search))].map((one) => ({ ...one, why, next }));
}

function hasExpired({ wallMs, input }: OrderEntry, { tokens }: Search): boolean {
  return wallMs + (spanMsOf(input["ttl"]) ?? Infinity) <= tokens.nowMs();
}

function madeOf(kind: MadeJson["kind"], one: Pick<MadeJson, "id" | "name" | "createdBy" | "boltName">): MadeJson {
  const next = {
    "access-token": `vigocli auth token ${one.name === "admin" ? "rotate" : "revoke"} ${one.name}`,
    invite: `vigocli spanner invite revoke ${shortId(one.id)}`,
    "envoy-token": `vigocli envoys token revoke ${shortId(one.id)}`,
  }[kind];
  return { kind, ...one, state: "valid", why: null, next };
}

/** Notes why an invite or token is left valid. */
function stays(one: MadeJson, why: string): MadeJson {
  return { ...one, why };
}

/** Revokes one invite or token, if `cascade` is set. A refusal is noted in the result, so the others still go on. */
async function end(one: MadeJson, { cascade, dryRun, by, order }: Search): Promise<MadeJson> {
  const { kind, id, name } = one;
  if (kind === "access-token" && name === "admin")
    return stays(one, "The admin token can be rotated, but not revoked.");
  if (kind === "access-token" && name === by) return stays(one, "You are using this token for this request.");
  if (!cascade) return one;
  const answer = await (kind === "access-token"
    ? order("auth-token-revoke", { name, dryRun })
    : kind === "invite"
      ? order("invite-revoke", { invite: id, dryRun })
      : order("token-revoke", { token: id, terms: null, dryRun }));
  if (answer.answer === "revoked" && answer.invite.admitted !== null)
    return {
      ...stays(one, "A server has joined with it."),
      next: `vigocli spanner bolt remove ${answer.invite.admitted}`,
    };
  const why = "unconfirmed" in answer ? unheardRevocationText(answer.unconfirmed.map((bolt) => bolt.name)) : null;
  if (answer.answer !== "refused") return { ...one, state: "revoked", why, next: null };
  return { ...stays(one, answer.refusal.message), next: answer.refusal.next ?? one.next };
}

/** The names of the members that joined with an invite that goes back to the revoked token. */
function admittedBy(journals: readonly Journal[], { invites }: Lists, status: StatusJson | null): string[] {
  const ids = new Set(journals.flatMap(({ line }) => line.orders.map(madeIdOf)));
  const keys = new Set(invites?.flatMap(({ id, admitted }) => (ids.has(id) ? [admitted] : [])));
  return status?.bolts.flatMap(({ id, name }) => (keys.has(id) ? [name] : [])) ?? [];
}

/**
 * Sentences on why the search may have missed something: mostly invites and tokens of this server that are valid but
 * have no journal entry to say who made them. `isWhole`: the journal has deleted none of its entries yet.
 */
function gapsOf(
  { bolt, entries }: Journal,
  lists: Lists,
  tokens: readonly AccessTokenJson[],
  isWhole: boolean,
): string[] {
  const { invites, envoyTokens } = lists;
  if (invites === null || envoyTokens === null) return [unreadLists];
  const known = new Set(entries.map((entry) => madeIdOf(entry) ?? entry.detail));
  const ownTokens = envoyTokens.vouchers.filter(({ issuer }) => issuer === bolt.id);
  const unknown = {
    invites: invites.filter(({ minter, state }) => minter === bolt.id && state === "open"),
    "enrollment tokens": ownTokens.filter(({ isRevoked }) => !isRevoked),
  };
  const gaps = Object.entries(unknown).flatMap(([what, open]) => {
    const ids = open.flatMap(({ id }) => (known.has(id) ? [] : [shortId(id)]));
    return ids.length === 0 ? [] : [`The journal does not tell who made these ${what}: ${someOf(ids)}.`];
  });
  const isCut = ownTokens.length >= enrollmentTokenLimits.listed;
  if (isCut && !isWhole)
    gaps.push("The journal has lost its oldest entries, and only the newest enrollment tokens are listed.");
  const named = tokens.filter(({ state, createdBy }) => state === "active" && createdBy !== null);
  const old = named.flatMap(({ id, name }) => (known.has(`token:${id}`) ? [] : [name]));
  if (old.length === 0) return gaps;
  return [...gaps, `The journal does not reach back to these tokens, so only their makers are known: ${someOf(old)}.`];
}

function someOf(names: readonly string[]): string {
  const more = names.length - idsNamed;
  return `${names.slice(0, idsNamed).join(", ")}${more > 0 ? ` and ${more} more` : ""}`;
}
