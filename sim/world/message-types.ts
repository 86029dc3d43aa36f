/** Names the type of a message for a trace, such as `beacon`, `request reconcile` or `reply fetched`. */
import type { Input } from "../../src/core/bolt/machine.ts";
import type { DatagramMessage } from "../../src/core/driver/codec.ts";
import type { Frame } from "../../src/core/wire/frame.ts";

export function messageType(message: DatagramMessage | Frame): string {
  if (message.type === "notification") return message.message.type;
  if (message.type === "request") return `request ${message.request.type}`;
  return message.type === "reply" ? `reply ${message.reply.type}` : message.type;
}

/** Null for an input that no message has caused. A call that has failed counts as one. */
export function messageOfInput(input: Input): string | null {
  if (input.type === "message") return input.message.type;
  if (input.type === "reply")
    return input.outcome.ok ? `reply ${input.outcome.reply.type}` : `no reply: ${input.outcome.why}`;
  if (input.type !== "request") return null;
  const { request } = input;
  return `request ${("peer" in request ? request.peer : "agent" in request ? request.agent : request.admin).type}`;
}
