/** The refusals that a real or simulated stream between bolts sends by itself, before the bolt sees the call. */
import type { ErrorCode } from "../kernel/errors/catalog.ts";
import type { Frame } from "./frame.ts";

/** Calls of the peer that may be under way on one stream. */
export const servedCallsMax = 64;
/** Transfers are counted apart, because each asks for many parts at once. */
export const servedTransfersMax = 192;

/** Both refusals are temporary. A bolt that was just admitted is a stranger only until its row arrives. */
export const strangerRefusal: Frame = refusalFrame(
  "NOT_A_MEMBER",
  "This key is not on the member list of the bolt that was asked.",
);
export const busyRefusal: Frame = refusalFrame("PEER_BUSY", "Too many calls are under way on this stream.");

function refusalFrame(code: ErrorCode, message: string): Frame {
  return { type: "reply", reply: { type: "refused", refusal: { code, message, retryAfterS: 2 }, row: null } };
}
