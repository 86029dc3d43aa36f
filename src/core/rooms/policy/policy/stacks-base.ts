/**
 * Operators edit the policy in a server's stacks/ folder, and each bolt has its own. A folder lacks the changes that
 * were published at other bolts since its last publish or pull, so publishing it would undo them (PO-27). To detect
 * that, this file keeps the folder's "base": the versions that the server knew at that publish or pull.
 *
 * After a restore from a backup, the folder also lacks this server's own later versions. `restoredAt` is then the
 * highest version that it can contain.
 *
 * Without authors, a policy may also be sent from a "remote" folder, on another machine. All of those share a second
 * base, as checkouts of one repository would. Each of the two kinds lacks what is published from the other.
 */
import { bodyDigest } from "../../../authors/release.ts";
import { toHex } from "../../../kernel/hex.ts";
import {
  isNumber,
  isText,
  listForm,
  nullableForm,
  optionalForm,
  recordForm,
  type Form,
} from "../../../kernel/json-form.ts";
import { jsonSetting, settingNames } from "../../../kernel/stored-settings.ts";
import type { Policy } from "../../../policy/policy.ts";
import type { SavedState, Write } from "../../../protocol/durable.ts";
import type { Elsewhere, PublishOptions } from "../../../protocol/policy.ts";
import { nameOf } from "../../../roster/names.ts";
import type { SignedRow } from "../../../roster/row.ts";
import type { World } from "../../context.ts";
import { historyOf, keptPolicies, type PolicyVersion } from "./history.ts";
import { recentVersions, servedVersions, withdrawalsIn } from "./rollbacks.ts";
import type { PolicyContext, PolicyRoom, StacksBase } from "./state.ts";
import { countingVersions } from "./versions.ts";
import { splitComment } from "../../../protocol/version-comment.ts";
import type { PolicyWorld } from "../world.ts";
import { barringConflict, sidesOf } from "./rivals.ts";

const baseForm: Form<StacksBase> = recordForm<StacksBase>({
  rows: listForm(isText),
  body: nullableForm(isText),
  restoredAt: optionalForm(isNumber),
  lacks: optionalForm(listForm(isText)),
  remote: optionalForm((value) => baseForm(value)),
});

/** The base at a start; null when the policies on disk were stored by older software, which kept none. */
export function savedBase({ policies, settings }: Pick<SavedState, "policies" | "settings">): StacksBase | null {
  const saved = jsonSetting(settings, settingNames.stacksBase, baseForm);
  if (saved !== undefined) return saved;
  return policies.length === 0 ? { rows: [], body: null } : null;
}

/**
 * For a primary that has replaced its `former` database with the copy from its standby, `saved`. The copy does not
 * include stacks/, so the folder is as old as the former database, and gets that database's base (PO-27). `served` is
 * the version which the former database served.
 */
export function withFormerBase(saved: SavedState, former: SavedState, served: number): SavedState {
  const base = savedBase(former) ?? savedBase(saved) ?? { rows: [], body: null };
  const { name, value } = baseWrite({ ...base, restoredAt: Math.min(served, base.restoredAt ?? served) });
  return { ...saved, settings: new Map([...saved.settings, [name, value]]) };
}

/** Stores the base at a start, because `withFormerBase` has changed it only in memory. */
export function saveRestoredBase({ base }: PolicyRoom, ctx: PolicyContext): void {
  if (base?.restoredAt !== undefined && ctx.world.storeFailed === null) ctx.store([baseWrite(base)], [], null);
}

export function baseWrite({ rows, body, restoredAt, lacks, remote }: StacksBase): Extract<Write, { type: "setting" }> {
  return {
    type: "setting",
    name: settingNames.stacksBase,
    value: JSON.stringify({ rows, body, restoredAt, lacks, remote }),
  };
}

/** What is stored together with the first policy. At a start, policies without a base count as those of older software. */
export function firstBaseWrites({ held, base }: PolicyRoom): readonly Write[] {
  return held.size === 0 && base !== null ? [baseWrite(base)] : [];
}

type Folder = Pick<PublishOptions, "isRemote">;

/** The base after a folder has been published or pulled as `policy`: that folder has all versions known now. */
export function baseOf({ base }: PolicyRoom, { isRemote }: Folder, policy: Policy, world: World): StacksBase {
  const renewed = { rows: lastRows(world.roster), body: signedBody(policy) };
  // The other kind of folder has not changed, and keeps its base. `renewed` has neither `lacks` nor `restoredAt`.
  if (isRemote === true) return { ...(base ?? renewed), remote: renewed };
  return base?.remote === undefined ? renewed : { ...renewed, remote: base.remote };
}

/** Notes that the other kind of folder lacks a policy. This is stored before the policy is, so no crash loses it. */
export function noteLacking(room: PolicyRoom, { isRemote }: Folder, tree: string, ctx: PolicyContext): void {
  const lacking = (folder: StacksBase): StacksBase => ({
    ...folder,
    lacks: [...(folder.lacks ?? []), tree].slice(-keptPolicies),
  });
  const { base } = room;
  if (isRemote === true) saveBase(room, lacking(base ?? { rows: lastRows(ctx.world.roster), body: null }), ctx);
  else if (base?.remote !== undefined) saveBase(room, { ...base, remote: lacking(base.remote) }, ctx);
}

/** The last POLICY row of each bolt: in the map, a later row replaces an earlier one of its `author`. */
function lastRows(roster: World["roster"]): readonly string[] {
  return [...new Map(roster.view().policies.map(({ author, row }) => [author, row])).values()];
}

export function saveBase(room: PolicyRoom, base: StacksBase, ctx: PolicyContext): void {
  if (JSON.stringify(base) === JSON.stringify(room.base)) return;
  room.base = base;
  if (ctx.world.storeFailed === null) ctx.store([baseWrite(base)], [], null);
}

/** Identifies a signed policy whoever has signed it; null for an unsigned one. */
function signedBody(policy: Policy): string | null {
  return policy.signing === undefined ? null : toHex(bodyDigest(policy));
}

/**
 * When peers bring back versions that this bolt published and has forgotten, stacks/ lacks them too (PO-27). After a
 * restart they look like any others of its own, so this is stored before their rows are. It is called again when they
 * are merged, because a publish may have replaced the base in between.
 */
export function noteForgotten(room: PolicyRoom, rows: readonly SignedRow[], ctx: PolicyContext): void {
  const { self, ownIncarnations, roster } = ctx.world;
  const versionsBefore = rows.flatMap(({ message: { origin, incarnation, body } }) =>
    body.kind === "policy" && origin === self && !ownIncarnations.has(incarnation) ? [body.version - 1] : [],
  );
  if (versionsBefore.length === 0) return;
  const base = room.base ?? { rows: lastRows(roster), body: null };
  // `restoredAt` only falls until `baseOf` renews the base: the folder is older than every forgotten version.
  const restoredAt = versionsBefore.reduce((a, b) => Math.min(a, b), base.restoredAt ?? Infinity);
  saveBase(room, { ...base, restoredAt }, ctx);
}

/** For a new base. Forgotten versions may have come back while its pull or publish was being stored. */
export function noteForgottenSince(room: PolicyRoom, { rows }: StacksBase, ctx: PolicyContext): void {
  const { roster } = ctx.world;
  const own = roster.view().policies.findLast(({ author }) => author === ctx.world.self);
  const row = own === undefined || rows.includes(own.row) ? undefined : roster.get(own.row);
  if (row !== undefined) noteForgotten(room, [row], ctx);
}

/**
 * The newest version whose changes the folder lacks, and which a publish would undo; null when there is none.
 *
 * `base.rows` is a version vector: the folder has each bolt's versions up to that bolt's row in it. One number would
 * not do, since bolts publish concurrently. For example, at bolt A with `base.rows` = [v3 of B]:
 *
 *   v4 of A   in the folder, as A's own; but not if `base.lacks` has its tree, or `base.restoredAt` is below 4
 *   v3 of B   in the folder, as are all earlier versions of B
 *   v2 of C   lacking: it reached A only after a partition, so `base.rows` has no row of C
 */
export function publishedElsewhere(
  room: PolicyRoom,
  { isRemote, sent }: PublishOptions,
  world: PolicyWorld,
): Elsewhere | null {
  // Stored by 0.2.0: no base. Refusing on a guess would block the first publish after an upgrade.
  if (room.base === null) return null;
  // The first remote folder is taken for a copy of the server's own.
  const base: StacksBase = isRemote === true ? (room.base.remote ?? { ...room.base, lacks: [] }) : room.base;
  const leftToContent = judgedByContent(room, world);
  // Only a version in `counting` is a reason to refuse. With authors, `countingVersions` has only the live release. If
  // that is a rollback, deleting it would hide the release that it goes back to, which `servedVersions` still has.
  const counting = new Set(leftToContent.length === 0 ? countingVersions(room, world) : servedVersions(room, world));
  for (const one of leftToContent) counting.delete(one);
  // A conflict has its own refusal, and who waives that says that the folder has both sides.
  const conflict = barringConflict(room, world);
  for (const one of conflict === null ? [] : sidesOf(room, conflict, world).since) counting.delete(one);
  // The walk goes from newest to oldest. The folder has all remaining versions of `coveredAuthors`, unless `base.lacks`
  // or `base.restoredAt` says otherwise.
  const coveredAuthors = new Set([world.self]);
  for (const one of historyOf(world, room.standaloneHistory).toReversed()) {
    const isOwn = one.author === null || one.author === world.self;
    // This server's version may be from the other kind of folder. An author's folder (`sent`) may be of either kind, so
    // `base.lacks` says nothing about it.
    if (isOwn && sent === undefined && counting.has(one) && base.lacks?.includes(one.tree) === true)
      return { ...elsewhereOf(one, world), from: isRemote === true ? "own" : "remote" };
    // A version without a row was published here, by a standalone server.
    if (one.row === null) continue;
    if (base.rows.includes(one.row)) coveredAuthors.add(one.author);
    const isAfterBackup = one.version > (base.restoredAt ?? Infinity);
    if ((coveredAuthors.has(one.author) && !isAfterBackup) || !counting.has(one)) continue;
    // The newer version may be this folder's own policy, to which other authors have only added signatures.
    if (base.body !== null && world.policy !== null && base.body === signedBody(world.policy.policy)) return null;
    return { ...elsewhereOf(one, world), ...(isAfterBackup ? { isAfterBackup } : {}) };
  }
  return null;
}

/** Rollbacks and the versions that they have withdrawn. withdrawn-check.ts compares a folder with their content. */
function judgedByContent(room: PolicyRoom, world: World): readonly PolicyVersion[] {
  const versions = withdrawalsIn(recentVersions(room, world), world).flatMap(({ version, rollback }) => [
    version,
    rollback,
  ]);
  // Content can be compared only while `room.held` has all of it. Otherwise these count like any other version.
  return versions.every(({ tree }) => room.held.has(tree)) ? versions : [];
}

export function elsewhereOf({ version, author, comment }: PolicyVersion, world: World): Elsewhere {
  return {
    version,
    bolt: author === null ? "this server" : nameOf(world, author),
    comment: splitComment(comment).comment,
  };
}
