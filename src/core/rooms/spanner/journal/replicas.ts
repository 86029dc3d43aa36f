/**
 * The replicas in which this bolt keeps the entries of other bolts' journals: who keeps whose, how the list of replicas
 * is stored, and which one gives way when all places are taken.
 */
import type { BoltId } from "../../../kernel/id.ts";
import { cover } from "../../../kernel/coverage.ts";
import { isFlag, isNumber, isText, nullableForm, textForm, tupleForm } from "../../../kernel/json-form.ts";
import { jsonSetting, settingPrefixes } from "../../../kernel/stored-settings.ts";
import type { Write } from "../../../protocol/durable.ts";
import { emptyHead, type JournalReplica, type ReplicaRange } from "../../../protocol/journal.ts";
import { replicasMax } from "../../../protocol/kept-journals.ts";
import { isMemberKey, keepersOf } from "../keepers.ts";
import type { World } from "../../context.ts";

export interface OwnReplica extends JournalReplica {
  /** The newest entry that came from its bolt itself. A standby's copy may have one that the bolt does not show yet. */
  readonly heard: number;
}

/** By their places. */
export type Replicas = Map<number, OwnReplica>;

/**
 * So many superseded replicas are kept of one bolt, which therefore cannot push out others by rewriting its journal.
 */
const supersededMax = 3;

/** A replica as stored: by position, so that renaming a field changes nothing. */
type SavedReplica = readonly [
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

const replicaForm = tupleForm<SavedReplica>([
  isNumber,
  textForm(),
  isNumber,
  isNumber,
  isText,
  isNumber,
  isNumber,
  nullableForm(isNumber),
  isFlag,
]);

export function savedReplicas(settings: ReadonlyMap<string, string>): Replicas {
  const saved = [...settings.keys()]
    .filter((name) => name.startsWith(settingPrefixes.keptJournal))
    .map((name) => jsonSetting(settings, name, replicaForm))
    .filter((one) => one !== undefined);
  return new Map(
    saved
      .sort(([a], [b]) => a - b)
      .map(([id, bolt, from, seq, hash, asOfMs, heard, sharedUpTo, isCompared]) => {
        return [id % replicasMax, { id, bolt, from, head: { seq, hash }, asOfMs, heard, sharedUpTo, isCompared }];
      }),
  );
}

export function replicaSetting({ id, bolt, from, head, asOfMs, heard, sharedUpTo, isCompared }: OwnReplica): Write {
  const saved: SavedReplica = [id, bolt, from, head.seq, head.hash, asOfMs, heard, sharedUpTo, isCompared];
  return { type: "setting", name: `${settingPrefixes.keptJournal}${id % replicasMax}`, value: JSON.stringify(saved) };
}

export function putReplica(replicas: Replicas, replica: OwnReplica): void {
  replicas.set(replica.id % replicasMax, replica);
}

export function replicaById(replicas: Replicas, id: number): OwnReplica | undefined {
  const replica = replicas.get(id % replicasMax);
  return replica?.id === id ? replica : undefined;
}

/** The replica that follows the journal of this bolt. */
export function replicaOf(replicas: Replicas, bolt: BoltId): OwnReplica | undefined {
  return [...replicas.values()].find((one) => one.bolt === bolt && one.sharedUpTo === null);
}

/** The entries that are in this replica and on no newer one. */
export function rangeOf({ id, from, head, sharedUpTo }: JournalReplica): ReplicaRange {
  return { id, from: Math.max(from, (sharedUpTo ?? 0) + 1), to: head.seq };
}

export function ownEntries(replica: JournalReplica): number {
  const { from, to } = rangeOf(replica);
  return to - from + 1;
}

/** An empty replica for this bolt; null if every place has one that matters more. It is not in `replicas` yet. */
export function newReplica(replicas: Replicas, bolt: BoltId, world: World): OwnReplica | null {
  const old = replicaToGiveWay(replicas, bolt, world);
  const free = Array.from({ length: replicasMax }, (_, place) => place).find((place) => !replicas.has(place));
  const id = old === undefined ? free : old.id + replicasMax;
  if (id === undefined) return null;
  return { id, bolt, from: 1, head: emptyHead, asOfMs: 0, heard: 0, sharedUpTo: null, isCompared: false };
}

function replicaToGiveWay(replicas: Replicas, bolt: BoltId, world: World): OwnReplica | undefined {
  const done = [...replicas.values()].filter((one) => one.sharedUpTo === null || one.isCompared);
  const superseded = done.filter((one) => one.sharedUpTo !== null).sort((a, b) => ownEntries(a) - ownEntries(b));
  const spent = superseded.find((one) => ownEntries(one) <= 0);
  const ofBolt = superseded.filter((one) => one.bolt === bolt);
  if (spent !== undefined || ofBolt.length >= supersededMax) return spent ?? ofBolt[0];
  if (replicas.size < replicasMax) return undefined;
  cover("all places for kept journals are taken");
  const [least] = done.sort((a, b) => worthOf(a, world) - worthOf(b, world));
  // A member's journal is only sent here for a reason, such as its leaving, so it always gets a place.
  const wanted = isMemberKey(bolt, world) ? Infinity : worthOf({ bolt, sharedUpTo: null }, world);
  return least !== undefined && worthOf(least, world) < wanted ? least : undefined;
}

/** From the least: a journal that others keep or that is of another spanner, former bolts by age, this bolt's duty. */
function worthOf({ bolt, sharedUpTo }: Pick<JournalReplica, "bolt" | "sharedUpTo">, world: World): number {
  const { byId, orphans, admitted } = world.roster.view();
  if (!byId.has(bolt) && !orphans.has(bolt)) return 0;
  if (!isMemberKey(bolt, world) || sharedUpTo !== null) return 2 + admitted.findIndex(({ id }) => id === bolt);
  return keepersOf(bolt, world).some((id) => id === world.self) ? Number.MAX_SAFE_INTEGER : 0;
}
