/** Collects what a source knows of a machine that it lets go, to be stored with the record of the hand-over. */
import { entryOf } from "../../../../fleet-model/agent-table.ts";
import { isUnderway, placementOf, type EnvoyRecord } from "../../../../fleet-model/record.ts";
import { noHealth } from "../../../../fleet-model/run.ts";
import type { EnvoyId } from "../../../../kernel/id.ts";
import type { Write } from "../../../../protocol/durable.ts";
import type { World } from "../../../context.ts";
import type { EnvoysRoom } from "../state.ts";
import { handedWrite, isOfRecord, type Handed } from "./handed.ts";

/** What this bolt knows of the machine if the record hands it over; otherwise null. */
export function departureBy(room: EnvoysRoom, record: EnvoyRecord, { now, wallMs }: World): Handed | null {
  const { envoy } = record;
  const before = room.ledger.get(envoy)?.record.state;
  if (!isUnderway(record.state) || before === undefined || isUnderway(before)) return null;
  const served = room.served.get(envoy);
  const earlier = room.handed.machines.get(envoy);
  const entry = entryOf(room.ownFleet.agents(), envoy);
  const facts = served?.facts === undefined ? (earlier ?? entry)?.facts : served.facts;
  return {
    to: placementOf(record),
    from: null,
    sinceMs: Math.round(wallMs),
    health: (served ?? earlier)?.health ?? noHealth,
    agent: served?.software ?? (earlier ?? entry)?.agent,
    facts: facts ?? undefined,
    at: now,
  };
}

/** What to store together with this record. */
export function handedWrites(room: EnvoysRoom, record: EnvoyRecord, world: World): Write[] {
  const departure = departureBy(room, record, world);
  const earlier = room.handed.machines.get(record.envoy);
  const isOver = earlier !== undefined && !isOfRecord(earlier, record);
  if (isOver && earlier.from !== null && record.state.type === "held") return arrivalWrites(record.envoy);
  return departure !== null || isOver ? [handedWrite(record.envoy, departure)] : [];
}

/** The state that came along has to go: after a restart, its last run would pass for one that is stored here. */
export function arrivalWrites(envoy: EnvoyId): Write[] {
  return [handedWrite(envoy, null), { type: "health", envoy, health: noHealth }];
}
