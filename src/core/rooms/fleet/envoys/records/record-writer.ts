/**
 * Writes of envoy records, one at a time for each envoy: the record is stored, with a signed assignment when the agent
 * is to get one, then enters the ledger, and only then the caller is answered (PL-5).
 *
 *   free --record--> being stored --stored--> in the ledger, answered        --failed--> as before, refused
 */
import { extended } from "../../../../kernel/collections.ts";
import { isSamePlacement, type Placement } from "../../../../fleet-model/placement.ts";
import { placementOf, type EnvoyRecord } from "../../../../fleet-model/record.ts";
import type { Assignment } from "../../../../fleet-model/statement.ts";
import { required } from "../../../../kernel/assert.ts";
import type { BoltId, EnvoyId } from "../../../../kernel/id.ts";
import type { CallId, World } from "../../../context.ts";
import type { LedgerEntry } from "./ledger.ts";
import { envoysLimits, type EnvoysRoom, type EnvoysContext, type PendingAnswer } from "../state.ts";
import { handedWrites } from "../moves/last-state.ts";
import { lastHeardWrites } from "./absent.ts";

/**
 * Stores a record, and gives `answer` once it is on disk. With `isSigned`, an assignment for the agent is signed too.
 */
export function writeRecord(
  room: EnvoysRoom,
  record: EnvoyRecord,
  isSigned: boolean,
  answer: PendingAnswer,
  ctx: EnvoysContext,
): void {
  room.writing.add(record);
  const continuation = { type: "write", forCall: orderOf(answer), record, answer } as const;
  const beside = [...lastHeardWrites(room, record, ctx.world), ...handedWrites(room, record, ctx.world)];
  if (isSigned) {
    const assignment = assignmentOf(extended(record, { placement: placementOf(record) }), ctx.world);
    return ctx.store(beside, [{ type: "assignment", assignment, record }], continuation);
  }
  const assignment = room.ledger.get(record.envoy)?.assignment ?? null;
  ctx.store([{ type: "envoy", record, assignment }, ...beside], [], continuation);
}

/** The record to store for an agent, and the placement that it is sent to, which need not be that of the record. */
export interface Redirect {
  readonly record: EnvoyRecord;
  readonly to: Pick<Assignment, "hostname" | "placement">;
}

export function writeRedirect(room: EnvoysRoom, { record, to }: Redirect, call: CallId, ctx: EnvoysContext): void {
  room.writing.add(record);
  const assignment = assignmentOf({ envoy: record.envoy, ...to }, ctx.world);
  ctx.store([], [{ type: "assignment", assignment, record }], {
    type: "write",
    record,
    answer: { type: "placed", call },
  });
}

/** The call of the operator's order that a record carries out. */
function orderOf(answer: PendingAnswer): CallId | null {
  if (!("caller" in answer) || answer.type === "superseded") return null;
  const { caller } = answer;
  if (caller.type === "job") return caller.job.call;
  return caller.type === "own" ? null : caller.call;
}

/** Whether no record of this envoy can be written now: one is being stored, or too many others are (PL-101). */
export function mustWait({ writing }: EnvoysRoom, envoy: EnvoyId): boolean {
  return writing.has(envoy) || writing.size() >= envoysLimits.writing;
}

/** Whether this bolt has no room for another record (T24). */
export function isFull({ ledger }: EnvoysRoom): boolean {
  return ledger.present() >= envoysLimits.envoys || ledger.size() >= envoysLimits.records;
}

/** Stores records of envoys that have left, in one write without a caller. */
export function writeRecords(room: EnvoysRoom, records: readonly EnvoyRecord[], ctx: EnvoysContext): void {
  if (records.length === 0) return;
  for (const record of records) room.writing.add(record);
  const writes = records.flatMap((record) => [
    { type: "envoy", record, assignment: room.ledger.get(record.envoy)?.assignment ?? null } as const,
    ...handedWrites(room, record, ctx.world),
  ]);
  ctx.store(writes, [], { type: "arrived", records });
}

/** Whether the last assignment is of the current placement, and has the current endpoint and spanner of this bolt. */
export function hasCurrentAssignment({ record, assignment }: LedgerEntry, { self, config, roster }: World): boolean {
  if (assignment === null || !isSamePlacement(assignment.message.placement, placementOf(record))) return false;
  const { genesis, placement, addresses, tlsPin } = assignment.message;
  const isHere = tlsPin === config.tlsPin && addresses.join() === config.addresses.grpc.join();
  return placement.owner !== self || (isHere && genesis === roster.view().genesis);
}

function assignmentOf(
  { envoy, hostname, placement }: Pick<Assignment, "envoy" | "hostname" | "placement">,
  world: World,
): Assignment {
  const profile = world.roster.profile(placement.owner)?.message;
  const member = world.roster.view().byId.get(placement.owner);
  return {
    genesis: required(world.roster.view().genesis, "a bolt that serves agents has no spanner"),
    issuer: required(world.self, "a bolt that serves agents has no key"),
    envoy,
    hostname,
    placement,
    addresses: addressesOf(placement, world.self, profile?.addresses.grpc ?? member?.addresses.grpc ?? [], world),
    tlsPin: placement.owner === world.self ? world.config.tlsPin : (profile?.tlsPin ?? ""),
  };
}

function addressesOf(
  { owner }: Placement,
  self: BoltId | null,
  known: readonly string[],
  world: World,
): readonly string[] {
  return owner === self ? world.config.addresses.grpc : known;
}
