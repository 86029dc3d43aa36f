/** One message between two bolts, on a peer stream or at a join port. */
import type { PeerReply, PeerRequest, PeerNotification } from "../protocol/peer.ts";

export type Frame =
  /** `heldMs` is how long the sender had the message before it relayed it. */
  | { readonly type: "notification"; readonly message: PeerNotification; readonly heldMs: number }
  | { readonly type: "request"; readonly request: PeerRequest }
  | { readonly type: "reply"; readonly reply: PeerReply }
  | CopyPart;

/** A part of a message between a bolt and its standby, from byte `from` of `total` bytes. */
export interface CopyPart {
  readonly type: "copy";
  readonly from: number;
  readonly total: number;
  readonly bytes: Uint8Array;
  /** The reply to a greeting names a session, and all later parts carry it. */
  readonly session?: number | undefined;
  /** The number of the message in the session, from 1. A call with 0 asks to resume the session. */
  readonly number?: number | undefined;
  /** The primary has the replies up to this message. In the answer to 0, the standby has the messages up to this one. */
  readonly done?: number | undefined;
}

/** A frame has at most so many bytes: 64 KiB of content and a little head. */
export const frameBytesMax = 66_560;
