/**
 * The endpoints at which an agent tries to reach its owner. A bolt may have moved or got another TLS key since
 * it placed the agent: then the endpoint in the assignment is out of date, and the other bolts know the current one.
 */
import type { BoltEndpoint, Endpoint } from "../fleet-model/statement.ts";
import type { SavedEnrollment } from "./machine.ts";

/**
 * The owner's endpoints, the newest first: from another bolt, from the owner's fallback list, from the assignment, from
 * the list of a former owner.
 */
export function endpointsOfOwner(
  { assignment, fallback }: SavedEnrollment,
  reported: Endpoint | null,
): readonly [BoltEndpoint, ...BoltEndpoint[]] {
  const { placement, addresses, tlsPin } = assignment.message;
  const bolt = placement.owner;
  const listed = fallback?.message.endpoints.filter((endpoint) => endpoint.bolt === bolt) ?? [];
  const own = fallback?.message.issuer === bolt ? listed : [];
  const assigned: BoltEndpoint = { bolt, addresses, tlsPin };
  const older = [assigned, ...listed.filter((one) => isNewEndpoint([...own, assigned], one))];
  return reported === null ? [own[0] ?? assigned, ...older] : [{ bolt, ...reported }, ...own, ...older];
}

function isNewEndpoint(known: readonly BoltEndpoint[], { addresses, tlsPin }: Endpoint): boolean {
  return !known.some((endpoint) => endpoint.tlsPin === tlsPin && endpoint.addresses.join() === addresses.join());
}

/** Chooses the endpoint of the next request. */
export class OwnerEndpoints {
  /** Position in the fallback list. */
  #next = 0;
  /** The owner's endpoint as another bolt knows it, until the owner names one itself. */
  #reported: Endpoint | null = null;
  /** Failures at the owner's endpoints since the last change. */
  #failures = 0;

  /** The owner's endpoint; the same one until it fails. */
  owner(saved: SavedEnrollment): BoltEndpoint {
    const endpoints = endpointsOfOwner(saved, this.#reported);
    return endpoints[this.#failures % endpoints.length] ?? endpoints[0];
  }

  /** The next bolt of the fallback list; undefined without any. `isOnce`: also undefined after the last one. */
  nextFallback({ assignment, fallback }: SavedEnrollment, isOnce: boolean): BoltEndpoint | undefined {
    const { owner } = assignment.message.placement;
    const others = (fallback?.message.endpoints ?? []).filter(({ bolt }) => bolt !== owner);
    if (isOnce && this.#next >= others.length) {
      this.#next = 0;
      return undefined;
    }
    return others[this.#next++ % others.length];
  }

  /** The first bolt of the fallback list is next. */
  rewind(): void {
    this.#next = 0;
  }

  /** The owner did not reply at its current endpoint. */
  markUnreachable(): void {
    this.#failures++;
  }

  /** Whether this endpoint of the owner is a new one; then it is tried next. */
  learn(saved: SavedEnrollment, reported: Endpoint | undefined): boolean {
    // An endpoint on the list of a former owner is tried last, so it is news that it is the present one.
    const isOwnList = saved.fallback?.message.issuer === saved.assignment.message.placement.owner;
    const known = endpointsOfOwner(isOwnList ? saved : { ...saved, fallback: null }, this.#reported);
    if (reported === undefined || !isNewEndpoint(known, reported)) return false;
    this.#reported = reported;
    this.#failures = 0;
    return true;
  }

  /** Begins anew after another assignment or fallback list. */
  forget(): void {
    this.#reported = null;
    this.#failures = 0;
  }
}
