/**
 * The first messages of a stream, from the side that dialled and from the side that accepted (TR-1).
 *
 *   dialler                    acceptor
 *   hello               -->    is it of our spanner?
 *                       <--    hello
 *   is it the expected bolt?
 *   proof               -->    is it valid? is the bolt still a member?
 *   is it valid?        <--    proof                      now the stream is open
 *
 * Instead of its hello or proof the acceptor may send a refusal, with the row that explains it. Only a bolt that has
 * proven its key learns that it was removed. A proof is valid for its own connection alone.
 */
import { randomBytes } from "node:crypto";
import { create } from "@bufbuild/protobuf";
import type { ErrorCode } from "../../src/core/kernel/errors/catalog.ts";
import { assertNever } from "../../src/core/kernel/assert.ts";
import { Malformed } from "../../src/core/kernel/bytes.ts";
import { toHex } from "../../src/core/kernel/hex.ts";
import type { BoltId, RowId } from "../../src/core/kernel/id.ts";
import { boltTooOld, isProtocolTooOld } from "../../src/core/kernel/oldest-peer.ts";
import type { Keyring } from "../../src/core/bolt/machine.ts";
import { departureOf, type Departure } from "../../src/core/bolt/keyring.ts";
import {
  HelloProofSchema,
  PeerMessageSchema,
  type Hello,
  type HelloProof,
  type PeerMessage,
} from "../../src/core/wire/gen/spanner_pb.ts";
import type { Signer, Verifier } from "../../src/core/wire/signatures.ts";
import type { Refusal } from "../../src/core/wire/gen/parts_pb.ts";
import { explainedRefusal } from "../../src/core/wire/messages/parts.ts";
import { boltOf, genesisOf, isHelloProven, makeHello, signHello, spannersOf, type HelloPair } from "./hello.ts";
import type { Pipe } from "./pipe.ts";
import { genesisTagOf } from "../../src/core/wire/datagram.ts";

export interface HandshakeContext {
  readonly self: Signer;
  readonly verifier: Verifier;
  readonly spannerId: string;
  readonly process: Uint8Array;
  keyring(): Keyring;
}

export type HandshakeResult =
  | { readonly ok: true; readonly peer: BoltId; readonly process: string; readonly bulkTicket: Uint8Array }
  | {
      readonly ok: false;
      readonly why: string;
      /** The row that explains the refusal, when the other side says that this bolt was removed. */
      readonly shown: Departure | null;
      /** The genesis tag of the other side, when it belongs to another spanner of the same name. */
      readonly foreign: string | null;
      /** Set if this bolt refuses the other for its release. The code alone may also be a later release's refusal. */
      readonly isTooOld?: true;
    };

const ticketBytes = 32;

type Done = (result: HandshakeResult) => void;
type MessageHandler = (message: PeerMessage) => void;

/** The handshake of the side that dialled `peer` and saw `tlsPin`. Returns the handler of its messages. */
export function handshakeAsDialler(
  context: HandshakeContext,
  peer: BoltId,
  pipe: Pipe,
  tlsPin: string,
  done: Done,
): MessageHandler {
  const { genesis } = context.keyring();
  if (genesis === null) {
    done(failed("this bolt is in no spanner"));
    return () => undefined;
  }
  const own = makeHello(context.self.id, genesis, context.spannerId, context.process);
  let pair: HelloPair | null = null;
  pipe.write(create(PeerMessageSchema, { message: { case: "hello", value: own } }));
  return ({ message }) => {
    switch (message.case) {
      case "hello": {
        if (pair !== null) return done(failed("the hello came twice"));
        const whose = boltOf(message.value);
        if (whose === undefined) return done(failed("its hello cannot be read"));
        if (spannersOf(own, message.value) !== "same") return done(failed("it belongs to another spanner"));
        if (whose !== peer) return done(failed("another bolt answers there"));
        // Without this bolt's proof, the other never takes the stream for open.
        if (isProtocolTooOld(message.value.version)) return done(refuseTooOld(pipe));
        pair = { dialler: own, acceptor: message.value, tlsPin };
        return sendProof(pipe, signHello(pair, "dialler", context.self));
      }
      case "proof": {
        if (pair === null || !isHelloProven(pair, "acceptor", message.value.signature, context.verifier)) {
          return done(failed("its signature is not valid for this connection"));
        }
        const { bulkTicket } = message.value;
        if (bulkTicket.length !== ticketBytes) return done(failed("its proof has no ticket for a bulk connection"));
        return done({ ok: true, peer, process: toHex(pair.acceptor.process), bulkTicket });
      }
      case "refused":
        return done(refused(message.value, context.verifier));
      case "carried":
      case undefined:
        return done(failed("what it says is no hello"));
      default:
        return assertNever(message);
    }
  };
}

/** The handshake of the side that accepted. The connection may have begun with any certificate of `tlsPins`. */
export function handshakeAsAcceptor(
  context: HandshakeContext,
  pipe: Pipe,
  tlsPins: readonly string[],
  done: Done,
): MessageHandler {
  let hellos: Omit<HelloPair, "tlsPin"> | null = null;
  return ({ message }) => {
    switch (message.case) {
      case "hello": {
        if (hellos !== null) return done(failed("the hello came twice"));
        const answer = answerHello(context, pipe, message.value);
        if (!("acceptor" in answer)) return done(answer);
        hellos = answer;
        pipe.write(create(PeerMessageSchema, { message: { case: "hello", value: answer.acceptor } }));
        return;
      }
      case "proof":
        if (hellos === null) return done(failed("a proof came before the hello"));
        return done(answerProof(context, pipe, hellos, tlsPins, message.value));
      case "refused":
      case "carried":
      case undefined:
        return done(failed("what it says is no hello"));
      default:
        return assertNever(message);
    }
  };
}

/** Both hellos, or the failure. */
function answerHello(
  context: HandshakeContext,
  pipe: Pipe,
  theirs: Hello,
): Omit<HelloPair, "tlsPin"> | HandshakeResult {
  const { genesis } = context.keyring();
  const peer = boltOf(theirs);
  if (peer === undefined) return refuse(pipe, "REQUEST_INVALID", "This hello cannot be read.");
  if (peer === context.self.id) return refuse(pipe, "REQUEST_INVALID", "This bolt was called under its own key.");
  if (genesis === null) return refuse(pipe, "NOT_A_MEMBER", "This server is in no spanner.");
  const own = makeHello(context.self.id, genesis, context.spannerId, context.process);
  const relation = spannersOf(own, theirs);
  switch (relation) {
    case "same":
      return { dialler: theirs, acceptor: own };
    case "foreign": {
      const message = "This bolt belongs to another spanner of the same name.";
      // Only the tag is sent, because the key of the datagrams' MAC derives from the genesis itself (TR-30).
      const tag = genesisTagOf(genesis as RowId);
      return { ...refuse(pipe, "FOREIGN_SPANNER", message, tag), foreign: genesisTagOf(genesisOf(theirs)) };
    }
    case "other":
      return refuse(pipe, "WRONG_SPANNER", "This bolt belongs to another spanner.");
    default:
      return assertNever(relation);
  }
}

function answerProof(
  context: HandshakeContext,
  pipe: Pipe,
  hellos: Omit<HelloPair, "tlsPin">,
  tlsPins: readonly string[],
  { signature }: HelloProof,
): HandshakeResult {
  const proven = tlsPins
    .map((tlsPin) => ({ ...hellos, tlsPin }))
    .find((pair) => isHelloProven(pair, "dialler", signature, context.verifier));
  const peer = boltOf(hellos.dialler);
  if (proven === undefined || peer === undefined) {
    const why = "The bolt's proof of its key does not fit this connection: a proxy between the two may end TLS.";
    return refuse(pipe, "KEY_REJECTED", why);
  }
  const departure = departureOf(peer, context.keyring());
  if (departure !== undefined) return refuseRemoved(pipe, departure);
  // This comes last, so that a bolt of any release learns of its removal.
  if (isProtocolTooOld(hellos.dialler.version)) return refuseTooOld(pipe);
  const bulkTicket = new Uint8Array(randomBytes(ticketBytes));
  sendProof(pipe, signHello(proven, "acceptor", context.self), bulkTicket);
  return { ok: true, peer, process: toHex(hellos.dialler.process), bulkTicket };
}

function refuseTooOld(pipe: Pipe): HandshakeResult {
  return { ...refuse(pipe, boltTooOld.code, `${boltTooOld.message} Next: ${boltTooOld.next}`), isTooOld: true };
}

/** Refuses a key that left or was removed, with the row. */
function refuseRemoved(pipe: Pipe, departure: Departure): HandshakeResult {
  pipe.write(removedMessage(departure));
  return failed("it left the spanner, or was removed");
}

/** The last message to a bolt that left or was removed. */
export function removedMessage(departure: Departure): PeerMessage {
  const value = explainedRefusal.pack({
    refusal: { code: "REMOVED", message: "The server with this key has left the spanner, or was removed." },
    ...departure,
  });
  return create(PeerMessageSchema, { message: { case: "refused", value } });
}

function refuse(pipe: Pipe, code: ErrorCode, message: string, value?: string): Extract<HandshakeResult, { ok: false }> {
  const packed = explainedRefusal.pack({
    refusal: { code, message, ...(value === undefined ? {} : { value }) },
    row: null,
  });
  pipe.write(create(PeerMessageSchema, { message: { case: "refused", value: packed } }));
  return failed(`${code}: ${message}`);
}

function sendProof(pipe: Pipe, signature: Uint8Array, bulkTicket: Uint8Array | null = null): void {
  // For 0.7.0, which refuses a proof without `hasBulk`.
  const value = create(HelloProofSchema, { signature, hasBulk: true, ...(bulkTicket && { bulkTicket }) });
  pipe.write(create(PeerMessageSchema, { message: { case: "proof", value } }));
}

/** Turns the other side's refusal into a failed handshake, and verifies the rows in it. */
export function refused(value: Refusal, verifier: Verifier): Extract<HandshakeResult, { ok: false }> {
  try {
    const { refusal, row, grounds } = explainedRefusal.unpack(value, { verifier });
    const isForeign = refusal.code === "FOREIGN_SPANNER";
    const foreign = isForeign ? tagIn(refusal.value ?? "") : null;
    const shown = row && { row, ...(grounds && { grounds }) };
    return { ok: false, why: `${refusal.code}: ${refusal.message}`, shown, foreign };
  } catch (error) {
    if (error instanceof Malformed) return failed("it refused without a reason");
    throw error;
  }
}

/** The genesis tag in a refusal. */
function tagIn(value: string): string | null {
  return /^[0-9a-f]{8}$/u.test(value) ? value : null;
}

export function failed(why: string): Extract<HandshakeResult, { ok: false }> {
  return { ok: false, why, shown: null, foreign: null };
}
