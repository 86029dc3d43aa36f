/**
 * The last fleet of a bolt that is gone. Its replica ends with its last heartbeat, and other bolts may know more: the
 * standby from its copy, and any bolt of the envoys that it has handed over. Such rows are "inherited". Their author
 * has not signed them, so they are kept beside the replica, as pages in settings; inheriting.ts collects them.
 *
 * Pages are only added. Of two rows of an envoy the one with the higher placement counts, and then that with the later
 * run, so the order in which pages come does not matter.
 */
import { decodeRows, encodeRows, type FleetRow } from "../../../../fleet-model/fleet-row.ts";
import { FleetTree } from "../../../../fleet-model/fleet-tree.ts";
import { compareHeights } from "../../../../fleet-model/placement.ts";
import { Malformed } from "../../../../kernel/bytes.ts";
import { extended } from "../../../../kernel/collections.ts";
import { fromHex, toHex } from "../../../../kernel/hex.ts";
import { parseBoltId, type BoltId } from "../../../../kernel/id.ts";
import { settingPrefixes } from "../../../../kernel/stored-settings.ts";
import type { Write } from "../../../../protocol/durable.ts";
import { inheritedLimits, type InheritedPage } from "../../../../protocol/unserved.ts";
import { whyNoWrites } from "../../../storage.ts";
import type { QueryContext, QueryRoom, Inherited } from "../state.ts";
import { prepareForRows } from "../needed-catalogs.ts";
import { withoutEphemerals } from "./expiry.ts";

/** A replica with the inherited rows. */
export interface LastFleet {
  readonly tree: FleetTree;
  /** Its rows of envoys that never checked in. */
  readonly enrolled: ReadonlySet<FleetRow>;
}

interface Merge extends LastFleet {
  readonly replica: FleetTree;
  readonly pages: number;
}

/** A cache, so that each page is merged once. */
const merges = new WeakMap<Inherited, Merge>();
const nothing: Omit<LastFleet, "tree"> = { enrolled: new Set() };

/** Null if neither a replica nor an inherited row of this bolt is held. */
export function lastFleetOf(room: QueryRoom, bolt: BoltId): LastFleet | null {
  const whole = wholeFleetOf(room, bolt);
  if (whole === null || !room.lastFleets.expired.includes(bolt)) return whole;
  return { tree: withoutEphemerals(whole.tree), enrolled: whole.enrolled };
}

function wholeFleetOf({ replicas, lastFleets }: QueryRoom, bolt: BoltId): LastFleet | null {
  const replica = replicas.get(bolt)?.history.tree;
  const inherited = lastFleets.inherited.get(bolt);
  if (inherited === undefined) return replica === undefined ? null : extended(nothing, { tree: replica });
  const base = replica ?? FleetTree.empty;
  const cached = merges.get(inherited);
  const merge = cached?.replica === base ? cached : { ...nothing, tree: base, replica: base, pages: 0 };
  if (merge.pages === inherited.pages.length) return merge;
  const merged = withPages(merge, inherited.pages);
  merges.set(inherited, merged);
  return merged;
}

function withPages(merge: Merge, pages: readonly InheritedPage[]): Merge {
  const { replica } = merge;
  const enrolled = new Set(merge.enrolled);
  let { tree } = merge;
  for (const page of pages.slice(merge.pages)) {
    const news = newsIn(page, { tree, enrolled });
    for (const row of news.enrolled) enrolled.add(row);
    const rows = new Map([...news.enrolled, ...news.rows].map((row) => [row.envoy, row]));
    tree = tree.with([...rows.values()].map((after) => ({ before: null, after })));
  }
  return { tree, enrolled, replica, pages: pages.length };
}

function newsIn(page: InheritedPage, { tree, enrolled }: LastFleet): InheritedPage {
  const isNews = (row: FleetRow, isServed: boolean): boolean => {
    const before = tree.get(row);
    if (before === undefined) return true;
    const order = compareHeights(row, before);
    return order > 0 || (order === 0 && isServed && (enrolled.has(before) || row.lastRun > before.lastRun));
  };
  return {
    rows: page.rows.filter((row) => isNews(row, true)),
    enrolled: page.enrolled.filter((row) => isNews(row, false)),
  };
}

/** Adds those of the rows that are news to the last fleet of a bolt. */
export function inherit(room: QueryRoom, bolt: BoltId, offered: InheritedPage, ctx: QueryContext): void {
  const { rows, enrolled } = newsIn(offered, wholeFleetOf(room, bolt) ?? { ...nothing, tree: FleetTree.empty });
  if (rows.length + enrolled.length === 0) return;
  prepareForRows(room, rows, ctx.world);
  const inherited = room.lastFleets.inherited.getOrInsertComputed(bolt, () => ({ pages: [], stored: 0, backAt: null }));
  const pages = [
    ...inPages(rows).map((page) => ({ rows: page, enrolled: [] })),
    ...inPages(enrolled).map((page) => ({ rows: [], enrolled: page })),
  ];
  inherited.pages.push(...pages.slice(0, inheritedLimits.pages - inherited.pages.length));
  storeInherited(bolt, inherited, ctx);
}

function inPages(rows: readonly FleetRow[]): FleetRow[][] {
  const size = inheritedLimits.rows;
  return Array.from({ length: Math.ceil(rows.length / size) }, (_, at) => rows.slice(at * size, (at + 1) * size));
}

/** Writes the pages that are not on disk, unless the bolt cannot write now. */
export function storeInherited(bolt: BoltId, inherited: Inherited, ctx: QueryContext): void {
  const { pages, stored } = inherited;
  if (stored === pages.length || whyNoWrites(ctx.world) !== null) return;
  inherited.stored = pages.length;
  const writes = pages.slice(stored).map(({ rows, enrolled }, at) => {
    return pageWrite(bolt, stored + at, `${toHex(encodeRows(rows))} ${toHex(encodeRows(enrolled))}`);
  });
  ctx.store(writes, [], null);
}

/** Drops what is inherited of a bolt, unless this one cannot write now. */
export function dropInherited({ lastFleets }: QueryRoom, bolt: BoltId, ctx: QueryContext): void {
  if (whyNoWrites(ctx.world) !== null) return;
  const writes = Array.from({ length: lastFleets.inherited.get(bolt)?.stored ?? 0 }, (_, at) =>
    pageWrite(bolt, at, ""),
  );
  lastFleets.inherited.delete(bolt);
  if (writes.length > 0) ctx.store(writes, [], null);
}

function pageWrite(bolt: BoltId, page: number, value: string): Write {
  return { type: "setting", name: `${settingPrefixes.inherited}${bolt}.${page}`, value };
}

/** What the disk has at a start. The pages of a bolt end at the first that is empty or cannot be read. */
export function savedInherited(settings: ReadonlyMap<string, string>): Map<BoltId, Inherited> {
  const saved = new Map<BoltId, Inherited>();
  for (const name of [...settings.keys()]
    .filter((one) => one.startsWith(settingPrefixes.inherited) && one.endsWith(".0"))
    .sort()) {
    const bolt = parseBoltId(name.slice(settingPrefixes.inherited.length, -2));
    if (bolt === undefined) continue;
    const pages: InheritedPage[] = [];
    const next = (): InheritedPage | null =>
      parsePage(settings.get(`${settingPrefixes.inherited}${bolt}.${pages.length}`) ?? "");
    for (let page = next(); page !== null; page = next()) pages.push(page);
    if (pages.length > 0) saved.set(bolt, { pages, stored: pages.length, backAt: null });
  }
  return saved;
}

function parsePage(text: string): InheritedPage | null {
  const [rows, enrolled] = text.split(" ").map((hex) => {
    const isHex = hex.length % 2 === 0 && /^[0-9a-f]*$/u.test(hex);
    const decoded = isHex ? decodeRows(fromHex(hex), inheritedLimits.rows) : undefined;
    return decoded instanceof Malformed ? undefined : decoded;
  });
  return rows === undefined || enrolled === undefined ? null : { rows, enrolled };
}
