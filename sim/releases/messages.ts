/**
 * Checks that messages stay readable. Whatever reaches a bolt or agent of the earlier release, from either release, is
 * also decoded by this build. Both have to read the same, apart from the fields that have been added since.
 */
import { Codec } from "../../src/core/driver/codec.ts";
import { Malformed } from "../../src/core/kernel/bytes.ts";
import { thisBuild, type Build } from "../world/build.ts";
import { fieldNotKept } from "../world/equality.ts";

type Decoders = Pick<Build, "release" | "createCodec" | "decodeAgentReply">;

export function readingTwice(earlier: Decoders, fail: (text: string) => void): Decoders {
  const { release } = earlier;
  const both =
    <Given extends unknown[], Read>(what: string, then: (...given: Given) => Read, today: (...given: Given) => Read) =>
    (...given: Given): Read => {
      const read = then(...given);
      const why = whyUnlike(read, today(...given));
      if (why !== null) fail(`the release ${release} and this build do not read ${what} alike: ${why}`);
      return read;
    };
  return {
    release,
    decodeAgentReply: both("a reply to an agent", earlier.decodeAgentReply, thisBuild.decodeAgentReply),
    createCodec(verifier, spannerId) {
      const then = earlier.createCodec(verifier, spannerId);
      const today = new Codec(verifier, spannerId);
      return Object.assign(then, {
        read: both("a message of a bolt", then.read.bind(then), today.read.bind(today)),
        readDatagram: both("a datagram", then.readDatagram.bind(then), today.readDatagram.bind(today)),
        readAgentRequest: both(
          "a request of an agent",
          then.readAgentRequest.bind(then),
          today.readAgentRequest.bind(today),
        ),
      });
    },
  };
}

function whyUnlike(then: unknown, today: unknown): string | null {
  // A new kind of message is sent in the knowledge that earlier releases refuse it, in these words.
  if (then instanceof Malformed && then.message.endsWith("of an unknown kind")) return null;
  if (then instanceof Malformed)
    return today instanceof Malformed ? null : `only that release refuses it: ${then.message}`;
  if (today instanceof Malformed) return `only this build refuses it: ${today.message}`;
  const field = fieldNotKept(then, today);
  return field === null ? null : `they differ in message${field}`;
}
