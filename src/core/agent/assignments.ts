/**
 * The rules by which an agent accepts assignments. Its placement only rises (PL-8): on an assignment by its owner, or,
 * when its owner cannot be reached, by a bolt on its fallback list (PL-9). To another spanner it follows its owner
 * alone (GR-5). No bolt gives it a hostname that it has not asked for: that decides its policy (EV-16).
 */
import type { BoltId, EnvoyId, RowId } from "../kernel/id.ts";
import type { Hostname } from "../pattern/hostname.ts";
import { comparePlacements, isSamePlacement, type Placement } from "../fleet-model/placement.ts";
import type { Assignment, SignedAssignment, SignedFallback } from "../fleet-model/statement.ts";
import type { SavedEnrollment, EnrollmentSettings } from "./machine.ts";

/** The state of the agent that decides whether it accepts an assignment. */
export interface AssignmentBasis {
  readonly envoy: EnvoyId;
  readonly genesis: RowId;
  readonly held: Placement;
  readonly hostname: Hostname;
  /** Bolts that are believed while the owner cannot be reached; empty while it can. */
  readonly fallbackBolts: ReadonlySet<BoltId>;
}

export function acceptsAssignment(
  { envoy, genesis, held, hostname, fallbackBolts }: AssignmentBasis,
  assignment: Assignment,
): boolean {
  if (assignment.envoy !== envoy || assignment.hostname !== hostname) return false;
  if (comparePlacements(assignment.placement, held) <= 0) return false;
  const { issuer } = assignment;
  return issuer === held.owner || (assignment.genesis === genesis && fallbackBolts.has(issuer));
}

/** An enrollment to be saved; the host signs the receipt. */
export type NewEnrollment = Omit<SavedEnrollment, "receipt">;

/** The enrollment in the reply of this bolt; null when the reply does not fit the request. */
export function enrollmentFrom(
  { token, hostname, renames }: EnrollmentSettings,
  envoy: EnvoyId,
  { assignment, fallback }: { readonly assignment: SignedAssignment; readonly fallback: SignedFallback | null },
  bolt: BoltId,
): NewEnrollment | null {
  const { message } = assignment;
  if (message.envoy !== envoy || message.genesis !== token.message.genesis) return null;
  if (message.hostname !== hostname.toLowerCase()) return null;
  if (renames !== undefined && comparePlacements(message.placement, renames) <= 0) return null;
  const isTrusted = fallback?.message.genesis === message.genesis && fallback.message.issuer === bolt;
  return { assignment, fallback: isTrusted ? fallback : null, isRemoved: false };
}

/**
 * The enrollment after a new assignment, or why the assignment is not accepted. `isFallback`: the owner cannot be
 * reached, and the assignment comes from another bolt.
 */
export function enrollmentAfterMove(
  { receipt, fallback }: SavedEnrollment,
  signed: SignedAssignment,
  isFallback: boolean,
  askedNames: readonly string[] = [],
): NewEnrollment | "not higher" | "not believed" | "another hostname" {
  const { genesis, envoy, placement: held } = receipt.message;
  const assignment = signed.message;
  const { hostname } = askedNames.includes(assignment.hostname) ? assignment : receipt.message;
  const fallbackBolts = new Set(isFallback ? fallback?.message.endpoints.map(({ bolt }) => bolt) : []);
  if (!acceptsAssignment({ genesis, envoy, hostname, held, fallbackBolts }, assignment)) {
    if (assignment.hostname !== hostname) return "another hostname";
    return comparePlacements(assignment.placement, held) <= 0 ? "not higher" : "not believed";
  }
  // The bolts of another spanner adopt nobody here.
  return { assignment: signed, fallback: assignment.genesis === genesis ? fallback : null, isRemoved: false };
}

/**
 * The enrollment after a check-in that the owner served: with its newer fallback list, and no longer as removed. Null
 * when nothing has changed.
 */
export function enrollmentAfterCheckIn(saved: SavedEnrollment, list: SignedFallback | null): NewEnrollment | null {
  if (list === null && !saved.isRemoved) return null;
  const { genesis, placement } = saved.receipt.message;
  const isTrusted = list?.message.genesis === genesis && list.message.issuer === placement.owner;
  const isNewer = isTrusted && (hasForeignList(saved) || list.message.rank > (saved.fallback?.message.rank ?? 0));
  if (!isNewer && !saved.isRemoved) return null;
  return { assignment: saved.assignment, fallback: isNewer ? list : saved.fallback, isRemoved: false };
}

/** Whether its fallback list is that of another bolt, which may name bolts that the owner would not (KE-8). */
export function hasForeignList({ fallback, receipt }: SavedEnrollment): boolean {
  return fallback !== null && fallback.message.issuer !== receipt.message.placement.owner;
}

/** Whether both have the same placement in the same spanner. */
export function isSameEnrollment(
  { receipt: { message: a } }: SavedEnrollment,
  { receipt: { message: b } }: SavedEnrollment,
): boolean {
  return a.genesis === b.genesis && isSamePlacement(a.placement, b.placement);
}
