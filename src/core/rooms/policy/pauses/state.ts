/** The state of the pauses room, and the part of it that is on disk. */
import type { Software } from "../../../fleet-model/agent.ts";
import type { FleetKey } from "../../../fleet-model/fleet-row.ts";
import type { OwnMachines } from "../../../fleet-model/rollout.ts";
import type { BoltId, EnvoyId } from "../../../kernel/id.ts";
import type { Micros } from "../../../kernel/time.ts";
import {
  eitherForm,
  isFlag,
  isNumber,
  isText,
  listForm,
  nullableForm,
  optionalForm,
  recordForm,
  textForm,
  wordForm,
  type Form,
} from "../../../kernel/json-form.ts";
import { jsonSetting, settingPrefixes } from "../../../kernel/stored-settings.ts";
import type { Write } from "../../../protocol/durable.ts";
import type { PauseReport, ShownHold } from "../../../protocol/pauses.ts";
import { type PauseRow, pauseKinds, type Freeze, type Hold } from "../../../roster/pause-rows.ts";
import type { CallId, World } from "../../context.ts";
import type { PolicyRoomContext } from "../world.ts";

/** What an order changes. */
export interface Change {
  readonly body: PauseRow;
  readonly pauses: readonly PauseReport[];
  readonly left: readonly PauseReport[];
}

/** Another bolt waits to learn that this one has a row. */
export interface Question {
  readonly call: CallId;
  readonly id: string;
  readonly isEnd: boolean;
  readonly until: Micros;
}

/** An order of a standalone server. `madeMs` is its time then, as the header of a row has it. */
export interface LocalPause extends PauseRow {
  readonly madeMs?: number | undefined;
}

export interface PausesState {
  /** What this server has ordered while it was alone, and no row says: as on disk, and as last written. */
  local: readonly LocalPause[];
  written: readonly LocalPause[];
  /** One of those is being written as a row. */
  isCarrying: boolean;
  /** The orders that are being written. */
  readonly orders: Map<CallId, Change>;
  questions: readonly Question[];
  /** The holds that this bolt's machines have shown, the first of them as last told, and when that is looked at again. */
  readonly shown: Map<EnvoyId, readonly ShownHold[]>;
  told: readonly ShownHold[];
  tellAt: Micros | null;
  /** The first of those holds as last written to the disk. */
  stored: readonly ShownHold[];
  readonly shownElsewhere: Map<BoltId, readonly ShownHold[]>;
}

/** What this room reads of the query room. */
export interface Fleets {
  /** The machines of all bolts with this hostname, key or beginning of a key, each with its agent if that is known. */
  find(text: string, world: World): readonly (FleetKey & { readonly agent: Software | undefined })[];
}

export interface PausesRoom {
  readonly state: PausesState;
  readonly machines: OwnMachines;
  readonly fleets: Fleets;
}

export interface PausesContinuations {
  readonly store: {
    readonly type: "local";
    readonly entryDetail: string;
    readonly call: CallId | null;
    readonly local: readonly LocalPause[];
  };
}

export type PausesContext = PolicyRoomContext<PausesContinuations>;

const prefixes = { pauses: settingPrefixes.pauses, "shown-holds": settingPrefixes.shownHolds } as const;
type ListName = keyof typeof prefixes;
/** The items in one setting. */
const pageMax = 16;

const pauseFields = { id: isText, by: isText, reason: isText, untilMs: nullableForm(isNumber) };
const holdFields = {
  ...pauseFields,
  kind: wordForm(pauseKinds),
  envoy: textForm<EnvoyId>(),
  hostname: textForm<Hold["hostname"]>(),
};
const freezeForm = recordForm<Freeze>({
  ...pauseFields,
  kind: wordForm(["freeze"]),
  pattern: isText,
  tree: nullableForm(isText),
});
const rowForm = recordForm<LocalPause>({
  kind: wordForm(["pause"]),
  begins: nullableForm(eitherForm<Freeze | Hold>([freezeForm, recordForm<Hold>(holdFields)])),
  ends: listForm(isText),
  madeMs: optionalForm(isNumber),
});
const shownForm = recordForm<ShownHold>({ ...holdFields, isTooOld: isFlag });

export function savedState(settings: ReadonlyMap<string, string>): PausesState {
  const local = savedList("pauses", rowForm, settings);
  const told = savedList("shown-holds", shownForm, settings);
  const shown = new Map<EnvoyId, readonly ShownHold[]>();
  for (const hold of told) shown.set(hold.envoy, [...(shown.get(hold.envoy) ?? []), hold]);
  return {
    local,
    written: local,
    isCarrying: false,
    orders: new Map(),
    questions: [],
    shown,
    told,
    tellAt: null,
    stored: told,
    shownElsewhere: new Map(),
  };
}

/** Settings cannot be deleted, so a list ends at its first empty page. Only `listWrites` writes them. */
function savedList<Item>(name: ListName, form: Form<Item>, settings: ReadonlyMap<string, string>): readonly Item[] {
  const items: Item[] = [];
  for (let page = 0; (settings.get(`${prefixes[name]}${page}`) ?? "[]") !== "[]"; page++)
    items.push(...(jsonSetting(settings, `${prefixes[name]}${page}`, listForm(form)) ?? []));
  return items;
}

/** The writes that make a stored list another one; none if it is the same. */
export function listWrites<Item>(name: ListName, before: readonly Item[], after: readonly Item[]): Write[] {
  const textOf = (items: readonly Item[], page: number): string =>
    JSON.stringify(items.slice(page * pageMax, (page + 1) * pageMax));
  const pages = Array.from({ length: Math.ceil(Math.max(before.length, after.length) / pageMax) }, (_, page) => page);
  return pages
    .filter((page) => textOf(before, page) !== textOf(after, page))
    .map((page) => ({ type: "setting", name: `${prefixes[name]}${page}`, value: textOf(after, page) }));
}
