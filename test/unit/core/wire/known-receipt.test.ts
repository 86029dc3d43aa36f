/** The receipt that an agent shows after a start. */
import { expect, test } from "vitest";
import { Codec } from "../../../../src/core/driver/codec.ts";
import { handedTo } from "../../../../src/core/fleet-model/placement.ts";
import { Malformed } from "../../../../src/core/kernel/bytes.ts";
import { encodeAgentRequest } from "../../../../src/core/wire/agent-frames.ts";
import { checkIn, checkInOf } from "../../../support/harness-agents.ts";
import { Harness } from "../../../support/harness.ts";
import { envoyOf } from "../../../support/toy-signatures.ts";

test("the receipt on record needs no verifier, and any other does", () => {
  const bolt = new Harness("east").bolt("east");
  checkIn(bolt, "web1");
  const codec = new Codec({ acceptsKey: () => false, verify: () => false }, "test");
  const known = checkInOf(bolt, "web1", { assignment: null });
  const other = checkInOf(bolt, "web1", { assignment: null, held: handedTo(known.held, bolt.id) });
  const read = (request: typeof known, caller: string): unknown =>
    codec.readAgentRequest({ bytes: encodeAgentRequest(request) }, envoyOf(caller), bolt.machine);
  expect(read(known, "web1")).toMatchObject({ receipt: known.receipt });
  expect(read(other, "web1")).toBeInstanceOf(Malformed);
  expect(read(known, "web2")).toBeInstanceOf(Malformed);
});
