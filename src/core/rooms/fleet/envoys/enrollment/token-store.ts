/** The list of the enrollment tokens that this bolt has made or revoked: how it is stored, and which are still open. */
import type { BoltId, RowId } from "../../../../kernel/id.ts";
import {
  isFlag,
  isNumber,
  isText,
  listForm,
  optionalForm,
  parseAs,
  recordForm,
  textForm,
} from "../../../../kernel/json-form.ts";
import { jsonSetting, settingNames } from "../../../../kernel/stored-settings.ts";
import { isEphemeralPattern, subjectOf, withoutTag } from "../../../../pattern/ephemeral.ts";
import type { World } from "../../../context.ts";
import type { EnvoysRoom, KeptEnrollmentToken } from "../state.ts";

/** A token as stored: written out, so that renaming a field elsewhere does not change it. */
type SavedEnrollmentToken = {
  readonly id: string;
  readonly genesis?: RowId | undefined;
  readonly issuer?: BoltId | undefined;
  readonly pattern: string;
  readonly count: number;
  readonly madeMs: number;
  readonly expiresMs: number;
  readonly isRevoked: boolean;
  /** Stored by 0.4.0: a list without this. */
  readonly bolts?: readonly string[] | undefined;
  readonly isTotal?: true | undefined;
};

const tokenForm = recordForm<SavedEnrollmentToken>({
  id: isText,
  genesis: optionalForm(textForm()),
  issuer: optionalForm(textForm()),
  pattern: isText,
  count: isNumber,
  madeMs: isNumber,
  expiresMs: isNumber,
  isRevoked: isFlag,
  bolts: optionalForm(listForm(isText)),
  isTotal: optionalForm((value) => value === true),
});

/** The tokens on disk at a start. */
export function savedEnrollmentTokens(settings: ReadonlyMap<string, string>): readonly KeptEnrollmentToken[] {
  const saved = jsonSetting(settings, settingNames.tokens, listForm(tokenForm)) ?? [];
  return saved.map(storedFields);
}

function storedFields(token: SavedEnrollmentToken): SavedEnrollmentToken {
  const { id, genesis, issuer, pattern, count, madeMs, expiresMs, isRevoked, bolts, isTotal } = token;
  return { id, genesis, issuer, pattern, count, madeMs, expiresMs, isRevoked, bolts, isTotal };
}

/**
 * The tokens in the copy of a primary's setting. A wrong form adds none to those that the primary has told of, and takes
 * none away. It is the primary that refuses to start with it, and its standby is needed then.
 */
export function copiedTokens(text: string): readonly SavedEnrollmentToken[] {
  return parseAs(listForm(tokenForm), text) ?? [];
}

/** Tokens that have not expired, revoked ones too, the oldest first. */
export function openTokens({ tokens }: EnvoysRoom, { wallMs, roster }: World): readonly KeptEnrollmentToken[] {
  const current = roster.view().genesis;
  return tokens.filter(({ expiresMs, genesis = current }) => expiresMs > wallMs && genesis === current);
}

/** The tokens that are kept to be renewed: those that ended when this server entered its spanner, and the last of a group. */
export function endedTokens(room: EnvoysRoom, { wallMs, roster }: World): readonly KeptEnrollmentToken[] {
  const current = roster.view().genesis;
  const own = room.tokens.filter(({ issuer }) => issuer === undefined);
  const last = expiredLastOfGroups(room, own, wallMs);
  return room.tokens.filter((one) => last.has(one) || (one.expiresMs > wallMs && (one.genesis ?? current) !== current));
}

/** For each group that has machines here and only expired tokens among these, the one that expired last. */
export function expiredLastOfGroups<Token extends Pick<KeptEnrollmentToken, "pattern" | "expiresMs">>(
  room: EnvoysRoom,
  tokens: readonly Token[],
  wallMs: number,
): Set<Token> {
  const ofGroups = tokens.filter(({ pattern }) => isEphemeralPattern(pattern));
  if (ofGroups.every(({ expiresMs }) => expiresMs > wallMs)) return new Set();
  ofGroups.sort((a, b) => a.expiresMs - b.expiresMs);
  const last = new Map(ofGroups.map((token) => [withoutTag(token.pattern), token]));
  const groups = machinesByGroup(room);
  return new Set(
    [...last].flatMap(([group, token]) => (token.expiresMs <= wallMs && groups.has(group) ? [token] : [])),
  );
}

/** How many machines of each group are on record here and not banned. */
export function machinesByGroup({ ephemeral, ledger }: EnvoysRoom): Map<string, number> {
  const patterns = new Set<string>();
  for (const { pattern } of ephemeral.machines.values()) patterns.add(pattern);
  const counts = new Map<string, number>();
  for (const pattern of patterns) {
    const group = withoutTag(pattern);
    const machines = ledger.log.hasBan(pattern) ? 0 : ledger.usesOf(subjectOf(pattern));
    if (machines > 0) counts.set(group, (counts.get(group) ?? 0) + machines);
  }
  return counts;
}

/** At most `most` of the first tokens, in their order. Those for single machines must not push out that of a group. */
export function firstListed<Token extends { readonly pattern: string }>(
  tokens: readonly Token[],
  most: number,
): Token[] {
  // Half of the room stays for the newest of any kind, since somebody has just made them.
  const ofGroups = tokens.filter(({ pattern }) => isEphemeralPattern(pattern)).slice(0, most / 2);
  const chosen = new Set([...new Set([...ofGroups, ...tokens])].slice(0, most));
  return tokens.filter((token) => chosen.has(token));
}

/** The write that stores the tokens. */
export function tokensSetting({ tokens }: EnvoysRoom): {
  readonly type: "setting";
  readonly name: string;
  readonly value: string;
} {
  return { type: "setting", name: settingNames.tokens, value: JSON.stringify(tokens.map(storedFields)) };
}
