/**
 * The shelves on which this bolt keeps the entries of other bolts' journals: who keeps whose, how the list of shelves
 * is stored, and which one gives way when all places are taken.
 */
import type { BoltId } from "../../kernel/id.ts";
import { cover } from "../../kernel/coverage.ts";
import type { Write } from "../../protocol/durable.ts";
import { emptyHead, type Shelf, type ShelfRange } from "../../protocol/journal.ts";
import { shelvesMax } from "../../protocol/kept-journals.ts";
import { isMemberKey, keepersOf } from "../keepers.ts";
import type { World } from "../context.ts";

export interface OwnShelf extends Shelf {
  /** The newest entry that came from its bolt itself. A standby's copy may have one that the bolt does not show yet. */
  readonly heard: number;
}

/** By their places. */
export type Shelves = Map<number, OwnShelf>;

/** So many superseded shelves are kept of one bolt, which therefore cannot push out others by rewriting its journal. */
const supersededMax = 3;
const settingPrefix = "kept-journal:";

/** A shelf as stored: by position, so that renaming a field changes nothing. */
type SavedShelf = readonly [
  id: number,
  bolt: BoltId,
  from: number,
  seq: number,
  hash: string,
  asOfMs: number,
  heard: number,
  sharedUpTo: number | null,
  isCompared: boolean,
];

export function savedShelves(settings: ReadonlyMap<string, string>): Shelves {
  const saved = [...settings].flatMap(([name, value]) =>
    name.startsWith(settingPrefix) ? [JSON.parse(value) as SavedShelf] : [],
  );
  return new Map(
    saved
      .sort(([a], [b]) => a - b)
      .map(([id, bolt, from, seq, hash, asOfMs, heard, sharedUpTo, isCompared]) => {
        return [id % shelvesMax, { id, bolt, from, head: { seq, hash }, asOfMs, heard, sharedUpTo, isCompared }];
      }),
  );
}

export function shelfSetting({ id, bolt, from, head, asOfMs, heard, sharedUpTo, isCompared }: OwnShelf): Write {
  const saved: SavedShelf = [id, bolt, from, head.seq, head.hash, asOfMs, heard, sharedUpTo, isCompared];
  return { type: "setting", name: `${settingPrefix}${id % shelvesMax}`, value: JSON.stringify(saved) };
}

export function putShelf(shelves: Shelves, shelf: OwnShelf): void {
  shelves.set(shelf.id % shelvesMax, shelf);
}

export function shelfById(shelves: Shelves, id: number): OwnShelf | undefined {
  const shelf = shelves.get(id % shelvesMax);
  return shelf?.id === id ? shelf : undefined;
}

/** The shelf that follows the journal of this bolt. */
export function shelfOf(shelves: Shelves, bolt: BoltId): OwnShelf | undefined {
  return [...shelves.values()].find((one) => one.bolt === bolt && one.sharedUpTo === null);
}

/** The entries that are on this shelf and on no newer one. */
export function rangeOf({ id, from, head, sharedUpTo }: Shelf): ShelfRange {
  return { id, from: Math.max(from, (sharedUpTo ?? 0) + 1), to: head.seq };
}

export function ownEntries(shelf: Shelf): number {
  const { from, to } = rangeOf(shelf);
  return to - from + 1;
}

/** An empty shelf for this bolt; null if every place has one that matters more. It is not in `shelves` yet. */
export function newShelf(shelves: Shelves, bolt: BoltId, world: World): OwnShelf | null {
  const old = shelfToGiveWay(shelves, bolt, world);
  const free = Array.from({ length: shelvesMax }, (_, place) => place).find((place) => !shelves.has(place));
  const id = old === undefined ? free : old.id + shelvesMax;
  if (id === undefined) return null;
  return { id, bolt, from: 1, head: emptyHead, asOfMs: 0, heard: 0, sharedUpTo: null, isCompared: false };
}

function shelfToGiveWay(shelves: Shelves, bolt: BoltId, world: World): OwnShelf | undefined {
  const done = [...shelves.values()].filter((one) => one.sharedUpTo === null || one.isCompared);
  const superseded = done.filter((one) => one.sharedUpTo !== null).sort((a, b) => ownEntries(a) - ownEntries(b));
  const spent = superseded.find((one) => ownEntries(one) <= 0);
  const ofBolt = superseded.filter((one) => one.bolt === bolt);
  if (spent !== undefined || ofBolt.length >= supersededMax) return spent ?? ofBolt[0];
  if (shelves.size < shelvesMax) return undefined;
  cover("all places for kept journals are taken");
  const [least] = done.sort((a, b) => worthOf(a, world) - worthOf(b, world));
  // A member's journal is only sent here for a reason, such as its leaving, so it always gets a place.
  const wanted = isMemberKey(bolt, world) ? Infinity : worthOf({ bolt, sharedUpTo: null }, world);
  return least !== undefined && worthOf(least, world) < wanted ? least : undefined;
}

/** From the least: a journal that others keep or that is of another spanner, former bolts by age, this bolt's duty. */
function worthOf({ bolt, sharedUpTo }: Pick<Shelf, "bolt" | "sharedUpTo">, world: World): number {
  const { byId, orphans, admitted } = world.roster.view();
  if (!byId.has(bolt) && !orphans.has(bolt)) return 0;
  if (!isMemberKey(bolt, world) || sharedUpTo !== null) return 2 + admitted.findIndex(({ id }) => id === bolt);
  return keepersOf(bolt, world).some((id) => id === world.self) ? Number.MAX_SAFE_INTEGER : 0;
}
