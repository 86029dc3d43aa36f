/**
 * Serves the fleets held here to bolts that update their replicas (FT-5); pulling.ts is the other side. A caller with a
 * recent version gets the changes since then, and any other fetches chunks of rows.
 */
import { required } from "../../../kernel/assert.ts";
import { sorted } from "../../../kernel/collections.ts";
import {
  compareFleetVersions,
  type Delta,
  type FleetHistory,
  type FleetVersion,
} from "../../../fleet-model/fleet-history.ts";
import { diffRows, patchSize, type RowPatch } from "../../../fleet-model/fleet-patch.ts";
import type { FleetTree } from "../../../fleet-model/fleet-tree.ts";
import { compareKeys, rowSize, type FleetKey, type FleetRow } from "../../../fleet-model/fleet-row.ts";
import {
  fleetLimits,
  type ChunksPart,
  type ChunksRequest,
  type FleetPart,
  type FleetRequest,
  type SignedBeacon,
} from "../../../protocol/fleet.ts";
import { limitOf } from "../../../protocol/tiny-limits.ts";
import type { CallId, World } from "../../context.ts";
import type { FleetWorld } from "../world.ts";
import { heldFleet } from "./replicas.ts";
import { versionText } from "./cursors.ts";
import * as refusals from "./refusals.ts";
import type { QueryRoom, QueryContext } from "./state.ts";

/** Bytes of a part besides its rows, and bytes of its proof. */
const partBytes = 16;
const proofBytes = 400;
/** A caller without a replica gets fleets up to this size as changes. */
const wholeRows = 512;

/** Answers with parts in the order of the requests, as many as fit and at least one. */
export function answerFleet(room: QueryRoom, call: CallId, requests: readonly FleetRequest[], ctx: QueryContext): void {
  const parts: FleetPart[] = [];
  let left = limitOf(ctx.world.config, "fleet-page", fleetLimits.pageBytes);
  for (const request of requests) {
    const { part, bytes } = partOf(room, request, left, ctx.world);
    if (parts.length > 0 && bytes > left) break;
    parts.push(part);
    left -= bytes;
    if (left <= 0 || (part.type === "changes" && part.next !== null)) break;
  }
  ctx.respond(call, { type: "fleet", parts });
}

interface Sized {
  readonly part: FleetPart;
  readonly bytes: number;
}

/**
 * The answer for one fleet, within `left` bytes: "none" if nothing useful is held here, "outdated" if the caller has to
 * fetch chunks, and otherwise a page of changes.
 */
function partOf(room: QueryRoom, request: FleetRequest, left: number, world: FleetWorld): Sized {
  const { author, held } = request;
  const history = author === world.self && world.waits.withholdsFleet() ? null : heldFleet(room, author, world);
  const available = history === null ? null : versionFor(room, request, history, world);
  if (history === null || available === null) return { part: { type: "none" }, bytes: partBytes };
  const { version, proof } = available;
  const head = partBytes + (proof === null ? 0 : proofBytes);
  const delta = deltaTo(history, held, version, world);
  if (delta === null) return { part: { type: "outdated", proof }, bytes: head };
  const base = held === null ? null : history.changedSince(held);
  const page = pageOf(delta, base, request.after, left - head);
  return { part: { type: "changes", proof, ...page.page }, bytes: head + page.bytes };
}

/** The version for the caller: the requested one, otherwise the newest with a proof; null when none is newer. */
function versionFor(
  room: QueryRoom,
  { author, held, requested }: FleetRequest,
  history: FleetHistory,
  world: World,
): { readonly version: FleetVersion; readonly proof: SignedBeacon | null } | null {
  if (history.has(requested)) return { version: requested, proof: null };
  // Only a beacon proves this bolt's own fleet, and the caller receives those directly.
  if (author === world.self) return null;
  const { proof } = required(room.replicas.get(author), "the copy of a fleet is missing");
  const { version } = history;
  return held !== null && compareFleetVersions(version, held) <= 0 ? null : { version, proof };
}

/** The changes from the caller's version to `to`; null if they are not known, or too many for a first transfer. */
function deltaTo(history: FleetHistory, held: FleetVersion | null, to: FleetVersion, { config }: World): Delta | null {
  if (held !== null) return history.deltaBetween(held, to);
  const tree = required(history.treeAt(to), "a version of a fleet is missing");
  return tree.size > limitOf(config, "whole-fleet", wholeRows) ? null : { rows: [...tree.rows()], removed: [] };
}

interface Page {
  readonly page: Delta & { readonly patches: readonly RowPatch[]; readonly next: FleetKey | null };
  readonly bytes: number;
}

type Item =
  | { readonly type: "row"; readonly key: FleetKey; readonly row: FleetRow }
  | { readonly type: "patch"; readonly key: FleetKey; readonly patch: RowPatch }
  | { readonly type: "removed"; readonly key: FleetKey };

/**
 * The changes that fit, in key order, and at least one. A row that is also in `base`, the caller's replica, is sent as
 * a patch.
 */
function pageOf({ rows, removed }: Delta, base: FleetTree | null, after: FleetKey | null, bytesMax: number): Page {
  const isNew = (key: FleetKey): boolean => after === null || compareKeys(key, after) > 0;
  const items: Item[] = [
    ...rows.filter(isNew).map((row) => itemOf(row, base)),
    ...removed.filter(isNew).map((key): Item => ({ type: "removed", key })),
  ];
  const taken: Item[] = [];
  let bytes = 0;
  const ordered = sorted(items, (a, b) => compareKeys(a.key, b.key));
  for (const item of ordered) {
    const size = sizeOf(item);
    if (taken.length > 0 && bytes + size > bytesMax) break;
    taken.push(item);
    bytes += size;
  }
  const last = taken.at(-1)?.key;
  const isWhole = last === undefined || taken.length === ordered.length;
  const page = {
    rows: taken.filter((item) => item.type === "row").map(({ row }) => row),
    patches: taken.filter((item) => item.type === "patch").map(({ patch }) => patch),
    removed: taken.filter((item) => item.type === "removed").map(keyOf),
    next: isWhole ? null : keyOf({ key: last }),
  };
  return { page, bytes };
}

function itemOf(row: FleetRow, base: FleetTree | null): Item {
  const at = base?.placeOf(row) ?? -1;
  const before = base?.rowAt(at);
  return before === undefined
    ? { type: "row", key: row, row }
    : { type: "patch", key: row, patch: diffRows(at, before, row) };
}

function sizeOf(item: Item): number {
  if (item.type === "row") return rowSize(item.row);
  return item.type === "patch" ? patchSize(item.patch) : 40 + item.key.hostname.length;
}

function keyOf({ key: { hostname, envoy } }: Pick<Item, "key">): FleetKey {
  return { hostname, envoy };
}

/** Answers with digests or chunks of a version; `VERSION_GONE` when it is not held. */
export function answerChunks(
  room: QueryRoom,
  call: CallId,
  { author, version, selection }: ChunksRequest,
  ctx: QueryContext,
): void {
  const tree = heldFleet(room, author, ctx.world)?.treeAt(version) ?? null;
  if (tree === null) {
    return ctx.refuse(call, refusals.versionGone(versionText(version)));
  }
  if (selection.type === "digests") {
    const digests = tree.digests().slice(selection.from, selection.from + fleetLimits.digests);
    const available: ChunksPart = { type: "digests", size: tree.size, count: tree.chunks.length, digests };
    return ctx.respond(call, { type: "chunks", part: available });
  }
  const chunks: (readonly FleetRow[])[] = [];
  let bytes = 0;
  for (const place of selection.places) {
    const rows = tree.chunks[place]?.rows;
    if (rows === undefined) break;
    bytes += rows.reduce((sum, row) => sum + rowSize(row), 0);
    if (chunks.length > 0 && bytes > limitOf(ctx.world.config, "fleet-page", fleetLimits.pageBytes)) break;
    chunks.push(rows);
  }
  ctx.respond(call, { type: "chunks", part: { type: "chunks", chunks } });
}
