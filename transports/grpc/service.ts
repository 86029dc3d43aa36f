/** The one method of VigoSpanner as grpc-js wants it: messages are PeerMessage, bounded before they are decoded. */
import { create, fromBinary, toBinary, type MessageInitShape } from "@bufbuild/protobuf";
import type { ChannelOptions, ServiceDefinition } from "@grpc/grpc-js";
import { agentReplyBytesMax } from "../../src/core/wire/agent-frames.ts";
import { frameBytesMax } from "../../src/core/wire/frame.ts";
import {
  CarriedSchema,
  PeerMessageSchema,
  type Carried,
  type PeerMessage,
} from "../../src/core/wire/gen/spanner_pb.ts";

/** The largest message on a stream: a frame and a little head. */
export const messageBytesMax: number = frameBytesMax + 1_024;

export const streamPath = "/vigo.spanner.v1.VigoSpanner/Stream";

export const serviceDefinition: ServiceDefinition = {
  Stream: {
    path: streamPath,
    requestStream: true,
    responseStream: true,
    requestSerialize: encode,
    requestDeserialize: decode,
    responseSerialize: encode,
    responseDeserialize: decode,
  },
};

export function encode(message: PeerMessage): Buffer {
  return Buffer.from(toBinary(PeerMessageSchema, message));
}

/**
 * Unreadable bytes become a message without content, which ends the stream. The copy is a plain array of its own:
 * rows that are kept would otherwise hold on to a slab of Buffers.
 */
export function decode(bytes: Uint8Array): PeerMessage {
  try {
    return fromBinary(PeerMessageSchema, new Uint8Array(bytes));
  } catch {
    return create(PeerMessageSchema, {});
  }
}

/**
 * "I am still here": a reply to no call. Each side says it when it has said nothing else for a while, and neither side
 * answers it.
 */
export function keepalive(
  flags: Partial<Pick<Carried, "wantsBulk" | "isPing" | "canCloseBulk" | "closesBulk">> = {},
): PeerMessage {
  return carrying({ call: 0n, isReply: true, ...flags });
}

export function carrying(carried: MessageInitShape<typeof CarriedSchema>): PeerMessage {
  return create(PeerMessageSchema, { message: { case: "carried", value: create(CarriedSchema, carried) } });
}

/** Sizes are bounded for every caller, before anything is allocated. */
const sizes = {
  "grpc.max_receive_message_length": messageBytesMax,
  "grpc.max_send_message_length": messageBytesMax,
  "grpc.enable_channelz": 0,
} as const;

/**
 * Bounds the streams of one connection. The limit for sending allows a reply with a catalog to an agent; messages to
 * peers are bounded where they are framed.
 */
export const listenOptions: ChannelOptions = {
  ...sizes,
  "grpc.max_send_message_length": agentReplyBytesMax,
  "grpc.max_concurrent_streams": 16,
};

/** grpc-js makes one attempt on one connection, without a proxy. `Peers` decides when to dial again. */
export const dialOptions: ChannelOptions = {
  ...sizes,
  "grpc.use_local_subchannel_pool": 1,
  "grpc.enable_retries": 0,
  "grpc.enable_http_proxy": 0,
  "grpc.service_config_disable_resolution": 1,
  "grpc.client_idle_timeout_ms": 2_147_483_647,
};
