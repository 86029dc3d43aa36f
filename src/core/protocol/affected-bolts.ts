/** Says whose lists of envoys a request to another bolt may change, so that the caller can show the effect (QU-112). */
import type { BoltId } from "../kernel/id.ts";
import type { PeerRequest } from "./peer.ts";
import { relayedOrderOf } from "./relayed-orders.ts";

const none: readonly BoltId[] = [];

export function affectedBolts(request: PeerRequest, called: BoltId): readonly BoltId[] {
  switch (request.type) {
    case "offer-envoy":
    case "offer-expected":
      return [called];
    case "enroll":
      return request.isRename === true ? [called] : none;
    case "reassign":
      return request.dryRun ? none : [called, request.to];
    case "take-out":
    case "admit-envoy":
    case "push":
    case "upgrades":
    case "move":
    case "return":
      return relayedOrderOf(request)?.isDryRun === false ? [called] : none;
    default:
      return none;
  }
}
