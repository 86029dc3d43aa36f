/**
 * Keeps the lists of other bolts' enrollment tokens, so that a token stays listed and revocable without its maker
 * (EN-103). A bolt tells its keepers of each token that it makes, and a standby also reads them from its copy. The
 * keepers pass on those of a former bolt, and give a restored one back what it has forgotten. The maker and the keepers
 * tell all members of a token with {id}, since its machines may live at any of them (group-tokens.ts).
 *
 * The tokens of a former bolt are cancelled, because its key may be stolen and sign any. But a standby inherits those
 * that it knows when its primary is declared dead. It tells all members, who accept exactly these for as long as the
 * heir is a member (EN-102).
 */
import {
  enrollmentTokenId,
  isTotal as countsInTotal,
  type SignedEnrollmentToken,
} from "../../../../fleet-model/statement.ts";
import type { BoltId } from "../../../../kernel/id.ts";
import { cover } from "../../../../kernel/coverage.ts";
import { ofMs } from "../../../../kernel/time.ts";
import {
  isNumber,
  isText,
  listForm,
  nullableForm,
  optionalForm,
  textForm,
  tupleForm,
} from "../../../../kernel/json-form.ts";
import { jsonSetting, settingNames } from "../../../../kernel/stored-settings.ts";
import { isEphemeralPattern } from "../../../../pattern/ephemeral.ts";
import type { LoadPage } from "../../../../protocol/durable.ts";
import { enrollmentTokenLimits, type TokenNote } from "../../../../protocol/enrollment-tokens.ts";
import type { PeerReply, PeerRequest } from "../../../../protocol/peer.ts";
import type { CallId, World } from "../../../context.ts";
import { isMemberKey, keepersOf } from "../../../spanner/keepers.ts";
import { whyNoWrites } from "../../../storage.ts";
import { replaces, speakerOf, spentUses, usesAtPartners } from "../removals/token-uses.ts";
import type { EnvoysContext, EnvoysRoom, TokenNotes } from "../state.ts";
import { expiredLastOfGroups, firstListed, openTokens, copiedTokens, tokensSetting } from "./token-store.ts";
import { wholeUpTo } from "../../copy-keeper.ts";

const timeout = ofMs(5_000);

/** A note as stored: by position, so that renaming a field changes nothing. Stored by 0.6.0: fewer items. */
type SavedNote = readonly [
  string,
  BoltId,
  string,
  number,
  number,
  number,
  number,
  BoltId | null,
  number,
  (readonly string[] | undefined)?,
  (true | undefined)?,
];

const noteForm = tupleForm<SavedNote>([
  isText,
  textForm(),
  isText,
  isNumber,
  isNumber,
  isNumber,
  isNumber,
  nullableForm(textForm()),
  isNumber,
  optionalForm(listForm(isText)),
  optionalForm((value) => value === true),
]);

export function savedTokenNotes(settings: ReadonlyMap<string, string>): TokenNotes {
  const saved = jsonSetting(settings, settingNames.tokensOfOthers, listForm(noteForm)) ?? [];
  const notes = saved.map(([id, issuer, pattern, count, madeMs, expiresMs, asOfMs, heir, spent, bolts, isTotal]) => {
    return [
      id,
      {
        id,
        issuer,
        pattern,
        count,
        madeMs,
        expiresMs,
        asOfMs,
        heir,
        spent,
        bolts: bolts?.length === 0 ? undefined : bolts,
        isTotal,
      },
    ] as const;
  });
  return { byId: new Map(notes), copies: new Map(), toldAt: "" };
}

/** The notes of tokens that have not expired, and whose makers are or were of this spanner. */
export function openNotes({ tokenNotes }: EnvoysRoom, { wallMs, roster }: World): TokenNote[] {
  const { byId, orphans } = roster.view();
  const isOurs = (bolt: BoltId): boolean => byId.has(bolt) || orphans.has(bolt);
  return [...tokenNotes.byId.values()].filter(({ issuer, expiresMs }) => expiresMs > wallMs && isOurs(issuer));
}

export function ownNotes(room: EnvoysRoom, world: World): TokenNote[] {
  const issuer = world.self;
  if (issuer === null) return [];
  const own = openTokens(room, world).filter((one) => one.issuer === undefined && !room.unsignedTokens.has(one.id));
  return own.map((token) => noteOf(token, issuer, world.wallMs));
}

function noteOf(
  { id, pattern, count, madeMs, expiresMs, bolts, isTotal }: Omit<TokenNote, "issuer" | "asOfMs" | "heir" | "spent">,
  issuer: BoltId,
  asOfMs: number,
): TokenNote {
  return {
    id,
    issuer,
    pattern,
    count,
    madeMs,
    expiresMs,
    asOfMs: Math.floor(asOfMs),
    heir: null,
    spent: 0,
    bolts,
    isTotal,
  };
}

/** The standby by which a token of a dead or former bolt is good; null if it has none. */
export function heirOf({ issuer, heir }: TokenNote, world: World): BoltId | null {
  const { fenced, namings } = world.roster.view();
  const isHeir = heir !== null && fenced.has(issuer) && namings.get(issuer)?.standby === heir;
  return isHeir && isMemberKey(heir, world) ? heir : null;
}

/** The tokens that this bolt has inherited from primaries which are no longer members. */
export function inheritedTokens(room: EnvoysRoom, world: World): TokenNote[] {
  return openNotes(room, world).filter(
    (note) => !isMemberKey(note.issuer, world) && heirOf(note, world) === world.self,
  );
}

/** For an inherited token, its uses at its maker and its heir that this bolt does not count itself; else null. */
export function inheritedUses(room: EnvoysRoom, token: string, world: World): number | null {
  const note = room.tokenNotes.byId.get(token);
  const heir = note === undefined ? null : heirOf(note, world);
  if (note === undefined || heir === null) return null;
  if (heir === world.self) return 0;
  // The maker or the heir may be a partner of this bolt, as the heir is for the primary that succeeds the maker.
  const counted = usesAtPartners(room, token, world, (bolt) => bolt === heir || bolt === note.issuer);
  return Math.max(0, note.spent - counted);
}

/** Tells each of these peers the notes that concern it. */
function tell(notes: readonly TokenNote[], peers: Iterable<BoltId>, ctx: EnvoysContext): void {
  const { world } = ctx;
  if (notes.length === 0 || world.phase !== "member") return;
  const issuers = [...new Set(notes.map(({ issuer }) => issuer))];
  const isSpokenFor = (bolt: BoltId): boolean => bolt !== world.self && isMemberKey(bolt, world);
  const told = new Map(issuers.map((bolt) => [bolt, isSpokenFor(bolt) ? [bolt] : keepersOf(bolt, world)]));
  const spread = new Set(notes.filter((note) => isSpreadFromHere(note, world)));
  for (const peer of peers) {
    const own = notes.filter((note) => {
      if (note.heir === world.self || told.get(note.issuer)?.includes(peer) === true) return true;
      return spread.has(note) && !wouldInherit(peer, note.issuer, world);
    });
    for (let at = 0; at < own.length; at += enrollmentTokenLimits.noted) {
      const request = { type: "note-tokens", notes: own.slice(at, at + enrollmentTokenLimits.noted) } as const;
      ctx.call({ bolt: peer }, request, timeout, null);
    }
  }
}

function isSpreadFromHere({ issuer, pattern }: TokenNote, world: World): boolean {
  if (!isEphemeralPattern(pattern) || !isMemberKey(issuer, world)) return false;
  return issuer === world.self || keepersOf(issuer, world).some((keeper) => keeper === world.self);
}

/** The key of a dead bolt may be stolen, so what it signs after the takeover must not reach its heir by way of others. */
function wouldInherit(bolt: BoltId | null, issuer: BoltId, { roster }: World): boolean {
  const { fenced, namings } = roster.view();
  return fenced.has(issuer) && namings.get(issuer)?.standby === bolt;
}

/**
 * Notes a token that lets a machine in and is unknown here, and tells its maker, which a restore may have made forget it.
 * A token does not say when it was made, so this use stands for that.
 */
export function noteUsedToken(room: EnvoysRoom, token: SignedEnrollmentToken, ctx: EnvoysContext): void {
  const { world } = ctx;
  const { issuer } = token.message;
  const id = enrollmentTokenId(token);
  if (room.tokenNotes.byId.has(id) || room.tokens.some((one) => one.id === id)) return;
  const isTotal = countsInTotal(token.message) || undefined;
  const note = noteOf({ ...token.message, id, isTotal, madeMs: Math.floor(world.wallMs) }, issuer, world.wallMs);
  // A primary that is away may be stolen, and its standby would inherit what is noted of it.
  const mayBeForged = world.roster.view().standbys.has(issuer) && !world.links.has(issuer);
  if (issuer === world.self) recall(room, [note], ctx);
  else if (!mayBeForged && !wouldInherit(world.self, issuer, world)) tell(keep(room, [note], ctx), world.links, ctx);
}

/** Tells the keepers of a token that is on disk, and returns its note. */
export function tellNewToken(room: EnvoysRoom, id: string, ctx: EnvoysContext): readonly TokenNote[] {
  room.unsignedTokens.delete(id);
  const made = ownNotes(room, ctx.world).filter((one) => one.id === id);
  tell(made, ctx.world.links, ctx);
  return made;
}

export function tellTokens(room: EnvoysRoom, peers: Iterable<BoltId>, ctx: EnvoysContext): void {
  tell([...ownNotes(room, ctx.world), ...openNotes(room, ctx.world)], peers, ctx);
}

/** Tells all peers again when members have come or gone, since others may be the keepers then. */
export function followKeepers(room: EnvoysRoom, ctx: EnvoysContext): void {
  const { admitted, members, fenced } = ctx.world.roster.view();
  const now = `${admitted.length} ${members.length} ${fenced.size}`;
  if (now === room.tokenNotes.toldAt) return;
  room.tokenNotes.toldAt = now;
  tellTokens(room, ctx.world.links, ctx);
}

/** Takes the notes of a peer, and answers once they are on disk. Only an heir is believed that it is one. */
export function takeNotes(
  room: EnvoysRoom,
  call: CallId,
  from: BoltId,
  notes: readonly TokenNote[],
  ctx: EnvoysContext,
): void {
  const { self } = ctx.world;
  const others = notes.flatMap((note) => {
    if (note.issuer === self) return [];
    const known = room.tokenNotes.byId.get(note.id);
    return note.heir === from && from !== note.issuer
      ? note
      : { ...note, heir: known?.heir ?? null, spent: known?.spent ?? 0 };
  });
  // A maker tells only the bolts that it reaches.
  const news = keep(room, others, ctx).filter((note) => note.issuer === from && isSpreadFromHere(note, ctx.world));
  tell(
    news,
    [...ctx.world.links].filter((peer) => peer !== from),
    ctx,
  );
  recall(
    room,
    notes.filter(({ issuer }) => issuer === self),
    ctx,
  );
  const refusal = whyNoWrites(ctx.world);
  // An empty commit ends after all before it.
  if (refusal === null) ctx.store([], [], { type: "noted-tokens", call });
  else ctx.refuse(call, refusal);
}

/** Takes back own tokens that a restore or a lost database has taken from the list. */
function recall(room: EnvoysRoom, notes: readonly TokenNote[], ctx: EnvoysContext): void {
  const { world } = ctx;
  const genesis = world.roster.view().genesis ?? undefined;
  const known = new Set(room.tokens.map(({ id }) => id));
  const left = Math.max(0, enrollmentTokenLimits.open - openTokens(room, world).length);
  const lost = notes.filter(({ id, expiresMs }) => !known.has(id) && expiresMs > world.wallMs).slice(0, left);
  if (lost.length === 0) return;
  cover("a bolt got back tokens that it had forgotten");
  const recalled = lost.map(({ id, pattern, count, madeMs, expiresMs, bolts, isTotal }) => {
    return { id, genesis, pattern, count, madeMs, expiresMs, isRevoked: false, bolts, isTotal };
  });
  room.tokens = [...room.tokens, ...recalled].sort((a, b) => a.madeMs - b.madeMs);
  if (world.storeFailed === null) ctx.store([tokensSetting(room)], [], null);
  tell(
    ownNotes(room, world).filter(({ id }) => !known.has(id)),
    world.links,
    ctx,
  );
}

/** Stores the notes that are news, and returns them. Those that a failed disk misses are told again on the next stream. */
function keep(room: EnvoysRoom, notes: readonly TokenNote[], ctx: EnvoysContext): TokenNote[] {
  const { byId } = room.tokenNotes;
  const { wallMs } = ctx.world;
  const news: TokenNote[] = [];
  for (const note of notes.filter(({ expiresMs }) => expiresMs > wallMs)) {
    const known = byId.get(note.id);
    const { heir, spent, asOfMs } = note;
    // A note that was taken at a use has a later time than the maker's, and no bolts.
    const madeMs = Math.min(note.madeMs, known?.madeMs ?? Infinity);
    const bolts = known?.bolts ?? note.bolts;
    // Stored by 0.6.0: a note without this, which its keeper still passes on.
    const isTotal = known?.isTotal ?? note.isTotal;
    byId.set(note.id, {
      ...(known ?? note),
      heir,
      spent,
      madeMs,
      bolts,
      isTotal,
      asOfMs: Math.max(known?.asOfMs ?? 0, asOfMs),
    });
    const isNews = known?.heir !== heir || known.spent !== spent || known.madeMs !== madeMs || known.bolts !== bolts;
    if (isNews || known.isTotal !== isTotal) news.push(note);
  }
  if (news.length === 0) return news;
  const renewable = expiredLastOfGroups(room, [...byId.values()], wallMs);
  for (const [id, note] of byId) if (note.expiresMs <= wallMs && !renewable.has(note)) byId.delete(id);
  for (const [id, { heir }] of byId) if (byId.size > enrollmentTokenLimits.kept && heir === null) byId.delete(id);
  for (const id of byId.keys()) if (byId.size > enrollmentTokenLimits.kept) byId.delete(id);
  const saved = [...byId.values()].map((note): SavedNote => {
    const { id, issuer, pattern, count, madeMs, expiresMs, asOfMs, heir, spent, bolts, isTotal } = note;
    const saved = [id, issuer, pattern, count, madeMs, expiresMs, asOfMs, heir, spent] as const;
    if (isTotal) return [...saved, bolts ?? [], isTotal];
    return bolts === undefined ? saved : [...saved, bolts];
  });
  const write = { type: "setting", name: settingNames.tokensOfOthers, value: JSON.stringify(saved) } as const;
  // A note is news only once, so it is stored even while the standby is awaited.
  if (ctx.world.storeFailed === null) ctx.store([write], [], null);
  return news;
}

/** The work of a standby: reads the tokens of primaries that are away, and inherits those of dead ones. */
export function followPrimaries(room: EnvoysRoom, ctx: EnvoysContext): void {
  const { world } = ctx;
  const { copies } = room.tokenNotes;
  for (const { primary, whole } of world.copy?.kept ?? []) {
    if (whole === null || world.links.has(primary) || copies.get(primary)?.position === whole.position) continue;
    copies.set(primary, { position: whole.position, isRead: false });
    ctx.load({ type: "copied-tokens", primary }, { type: "copied-tokens", primary });
  }
  const { fenced, namings } = world.roster.view();
  if (fenced.size === 0 || whyNoWrites(world) !== null) return;
  const inherited = openNotes(room, world).flatMap((note) => {
    const { issuer, heir } = note;
    if (!fenced.has(issuer) || namings.get(issuer)?.standby !== world.self) return [];
    if (heir !== world.self && (!isMemberKey(issuer, world) || world.links.has(issuer))) return [];
    const spent = spentUses(room, note, world, (bolt) => bolt === issuer);
    return { ...note, heir: world.self, spent: Math.max(spent, note.spent) };
  });
  const news = keep(room, inherited, ctx);
  if (news.length > 0) cover("a standby inherited the tokens of its primary");
  tell(news, world.links, ctx);
}

export function onCopiedTokens(room: EnvoysRoom, primary: BoltId, page: LoadPage, ctx: EnvoysContext): void {
  const { byId, copies } = room.tokenNotes;
  const upToMs = upToMsOf(primary, ctx.world);
  const reading = copies.get(primary);
  if (page.type !== "copied-tokens" || upToMs === undefined || reading === undefined)
    return void copies.delete(primary);
  reading.isRead = true;
  const current = ctx.world.roster.view().genesis;
  const made = copiedTokens(page.value).filter(
    ({ issuer, genesis = current }) => issuer === undefined && genesis === current,
  );
  const notes = made.map((token) => ({ ...(byId.get(token.id) ?? noteOf(token, primary, 0)), asOfMs: upToMs }));
  keep(room, notes, ctx);
  followPrimaries(room, ctx);
}

function upToMsOf(bolt: BoltId, world: World): number | undefined {
  const upToMs = wholeUpTo(bolt, world);
  return upToMs === undefined ? undefined : Math.floor(upToMs);
}

/** The bolt that asks decides who is silent, because it may reach a bolt that this one does not. */
function isAbsent(bolt: BoltId, silent: readonly BoltId[], world: World): boolean {
  return !isMemberKey(bolt, world) || silent.includes(bolt);
}

/** This bolt's part of a token's uses in a list: its own, and those of absent partners, which cannot name theirs. */
export function listedUses(room: EnvoysRoom, id: string, silent: readonly BoltId[], world: World): number {
  // The question has only the id, so only the token's maker and its keepers know the count.
  const token = room.tokenNotes.byId.get(id) ?? room.tokens.find((one) => one.id === id) ?? { id, count: 0 };
  return spentUses(room, token, world, (bolt) => isAbsent(bolt, silent, world) && speaksFor(room, bolt, world));
}

function speaksFor(room: EnvoysRoom, bolt: BoltId, world: World): boolean {
  return replaces(room, bolt, world) || speakerOf(world.roster.view().namings.get(bolt)) === world.self;
}

/** The notes of the tokens of silent and former bolts, the newest first, and the copies of which all is known here. */
export function notesReply(
  room: EnvoysRoom,
  { id, silent }: Extract<PeerRequest, { type: "noted-tokens" }>,
  world: World,
): PeerReply {
  const fitting = openNotes(room, world).filter((one) => one.id.startsWith(id) && isAbsent(one.issuer, silent, world));
  fitting.sort((a, b) => b.madeMs - a.madeMs);
  const notes = firstListed(fitting, enrollmentTokenLimits.noted);
  const copies = [...room.tokenNotes.copies].flatMap(([bolt, { isRead }]) => {
    const asOfMs = upToMsOf(bolt, world);
    const isCounted = (room.pair.walks.get(bolt)?.uses ?? null) !== null && !world.links.has(bolt);
    return isRead && isCounted && asOfMs !== undefined && silent.includes(bolt) ? [{ bolt, asOfMs }] : [];
  });
  const more = notes.length < fitting.length;
  return { type: "noted-tokens", notes, more, copies: copies.slice(0, enrollmentTokenLimits.copies) };
}
