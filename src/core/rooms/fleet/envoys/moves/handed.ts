/**
 * What the two bolts of a hand-over keep of a machine until it checks in. It is an ordinary row all the way (QU-13): in
 * the source's fleet until the target lists it (departures.ts), and in the target's from then on (arrivals.ts).
 *
 * Its health and its last check-in are stored like those of a served machine, and the rest in one setting.
 */
import { parseSoftware, type Software } from "../../../../fleet-model/agent.ts";
import type { FleetRow } from "../../../../fleet-model/fleet-row.ts";
import { parseFacts, withHost, type PackedFacts } from "../../../../fleet-model/packed-facts.ts";
import { isSamePlacement, type Placement } from "../../../../fleet-model/placement.ts";
import { isUnderway, placementOf, type EnvoyRecord } from "../../../../fleet-model/record.ts";
import { noHealth } from "../../../../fleet-model/run.ts";
import type { BoltId, EnvoyId } from "../../../../kernel/id.ts";
import {
  idForm,
  isCount,
  isText,
  nullableForm,
  optionalForm,
  parseAs,
  recordForm,
  textForm,
} from "../../../../kernel/json-form.ts";
import { ofMs, type Micros } from "../../../../kernel/time.ts";
import { envoySettings, type SavedState, type Write } from "../../../../protocol/durable.ts";
import type { LastState } from "../../../../protocol/moving.ts";

export interface Handed extends Omit<LastState, "heard" | "isPushed"> {
  readonly to: Placement;
  /** Null at the source. */
  readonly from: BoltId | null;
  /** When this process learned that the machine was let go. */
  readonly at: Micros;
  /** At the source, and not stored: when the agent last asked here since, and whether the target has its runs. */
  readonly askedAt?: Micros;
  readonly areRunsFetched?: boolean;
}

export interface HandedState {
  readonly machines: Map<EnvoyId, Handed>;
  /** The rows that this bolt keeps and counts, because their target does not list them yet. */
  readonly unlisted: Map<EnvoyId, FleetRow>;
  /** Those of them that the target was not told of. */
  readonly untold: Set<EnvoyId>;
  /** The rows that count no more, and stay until the other bolts have fetched the target's. */
  readonly leaving: Map<EnvoyId, { readonly row: FleetRow; readonly isAnnounced: boolean }>;
  /** When the hand-overs on disk are taken up; null afterwards. */
  resumeAt: Micros | null;
  /** When the targets are asked next, and the pause after that. */
  askAt: Micros | null;
  pause: Micros;
  /** The bolts whose fleets have changed since the last announcement, when the next is due, and the earliest time for it. */
  readonly changed: Set<BoltId>;
  announceAt: Micros | null;
  quietUntil: Micros;
  /** Until when a source may still say that it has let a promised machine go. */
  promisesUntil: Micros;
  /** When the next machine is overdue. */
  overdueAt: Micros | null;
}

type Stored = Omit<Handed, "health" | "at" | "askedAt" | "areRunsFetched">;

const storedForm = recordForm<Stored>({
  to: recordForm<Placement>({ fence: isCount, generation: isCount, owner: idForm() }),
  from: nullableForm(idForm()),
  sinceMs: isCount,
  agent: optionalForm(
    recordForm<Software>({
      version: nullableForm(isText),
      level: isCount,
      authors: optionalForm(isText),
      hindrance: optionalForm(textForm()),
    }),
  ),
  facts: optionalForm(recordForm<PackedFacts>({ common: isText, addresses: isText, host: optionalForm(isText) })),
});

/** Whether the record is still that of this hand-over. */
export function isOfRecord({ to, from }: Stored, record: EnvoyRecord): boolean {
  const isOpen = from === null ? isUnderway(record.state) : record.state.type === "granted";
  return isOpen && isSamePlacement(placementOf(record), to);
}

/** Null deletes the setting. */
export function handedWrite(envoy: EnvoyId, handed: Stored | null): Write {
  const { to, from, sinceMs, agent, facts } = handed ?? {};
  const value = handed === null ? "" : JSON.stringify({ to, from, sinceMs, agent, facts });
  return { type: "setting", name: envoySettings(envoy).handed, value };
}

/** The setting is only shown, so one of a wrong form counts as missing. Stored by 0.6.0: a hand-over without it. */
export function savedHanded(saved: Pick<SavedState, "envoys" | "settings" | "health">): HandedState {
  const machines = new Map<EnvoyId, Handed>();
  const start = ofMs(0);
  for (const { record } of saved.envoys) {
    if (record.state.type !== "granted" && !isUnderway(record.state)) continue;
    const stored = parseAs(storedForm, saved.settings.get(envoySettings(record.envoy).handed) ?? "null");
    const bare = { to: placementOf(record), from: null, sinceMs: 0 };
    const valid = [stored && checked(stored), bare].find((one) => one !== undefined && isOfRecord(one, record));
    if (valid !== undefined) machines.set(record.envoy, { ...valid, health: noHealth, at: start });
  }
  for (const { envoy, health } of machines.size === 0 ? [] : saved.health) {
    const handed = machines.get(envoy);
    if (handed !== undefined) machines.set(envoy, { ...handed, health });
  }
  return {
    machines,
    unlisted: new Map(),
    untold: new Set(),
    leaving: new Map(),
    resumeAt: null,
    askAt: null,
    pause: start,
    changed: new Set(),
    announceAt: null,
    quietUntil: start,
    promisesUntil: start,
    overdueAt: null,
  };
}

function checked({ agent, facts, ...rest }: Stored): Stored {
  const known = facts && parseFacts(facts.common, facts.addresses);
  return {
    ...rest,
    agent: agent && parseSoftware(agent.level, agent.version ?? "", agent.authors, agent.hindrance),
    facts: known && withHost(known, facts?.host ?? ""),
  };
}

/** What is known of a machine that this bolt lists, and that is on its way here. */
export function arrivalOf({ handed }: { readonly handed: HandedState }, envoy: EnvoyId): Arrival | undefined {
  const one = handed.machines.get(envoy);
  return one !== undefined && isArrival(one) ? one : undefined;
}

type Arrival = Handed & { readonly from: BoltId };

function isArrival(handed: Handed): handed is Arrival {
  return handed.from !== null;
}
