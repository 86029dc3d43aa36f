/** One stream over a connection that takes nothing. */
import { create } from "@bufbuild/protobuf";
import { expect, test } from "vitest";
import { CarriedSchema, PeerMessageSchema, type PeerMessage } from "../../src/core/wire/gen/spanner_pb.ts";
import { busyReply, strangerReply } from "../../transports/grpc/peers-options.ts";
import { PeerStream, type StreamEvents } from "../../transports/grpc/peer-stream.ts";
import { Pipe, type Duplex } from "../../transports/grpc/pipe.ts";
import { keyOf } from "../support/toy-signatures.ts";

const outbox = { handedBytesMax: 1_000, waitingBytesMax: 1_000_000, waitingMax: 10 };

type OnRequest = StreamEvents["onRequest"];

/** A stream whose connection never says that it took anything, and what makes a call of the peer arrive on it. */
function stuck(
  isStranger: boolean,
  onRequest: OnRequest = () => undefined,
): { readonly stream: PeerStream; readonly ask: (call: number) => void } {
  let arrive: (message: PeerMessage) => void = () => undefined;
  const duplex: Duplex = {
    write: () => true,
    end: () => undefined,
    on: (event: string, told: unknown) => {
      if (event === "data") arrive = told as typeof arrive;
    },
  };
  const stream = new PeerStream({
    identity: { peer: keyOf("flood"), process: "", dialledByUs: false },
    isStranger,
    pipe: new Pipe(duplex, { destroy: () => undefined, bytesRead: () => 0 }),
    events: { onMessage: () => undefined, onRequest, onRefused: () => "", onEnded: () => undefined },
    strangerReply,
    busyReply,
    outbox,
    bulk: { ticket: new Uint8Array(32), dial: null },
    times: { silence: 1_000 },
    nowMs: () => 0,
  });
  const frame = Uint8Array.of(1);
  const carried = (call: number): PeerMessage["message"] => {
    const value = create(CarriedSchema, { call: BigInt(call), isReply: false, patienceMs: 1_000, frame });
    return { case: "carried", value };
  };
  return { stream, ask: (call) => arrive(create(PeerMessageSchema, { message: carried(call) })) };
}

test.each([
  ["stranger", true],
  ["peer", false],
])("TR-8 a %s that asks without end and reads nothing makes nothing grow", (_who, isStranger) => {
  const { stream, ask } = stuck(isStranger);
  for (let call = 1; call <= 1_000; call++) ask(call);
  expect(stream.isEnded).toBe(false);
  expect(stream.dropped).toBeGreaterThan(900);
});

test("TR-8 a peer that is answered at once and reads nothing is soon answered no more", () => {
  let answered = 0;
  const { stream, ask } = stuck(false, (_peer, _frame, _timeout, answer) => {
    answered++;
    answer(new Uint8Array(60_000));
  });
  for (let call = 1; call <= 1_000; call++) ask(call);
  expect(stream.isEnded).toBe(false);
  expect(answered).toBeLessThan(100);
});
