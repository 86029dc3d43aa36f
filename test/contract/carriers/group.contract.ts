/** The multicast group (RW-30). */
import { expect, test } from "vitest";
import { packet, type DatagramMessage, type Packet } from "../../../src/core/driver/codec.ts";
import { datagramBytesMax } from "../../../src/core/wire/datagram.ts";
import { profileOf } from "../../support/durable-writes.ts";
import { CarriedBolt } from "./carried-bolt.ts";
import type { World } from "./world.ts";

export function groupContract(newWorld: () => World): void {
  test("RW-30 the largest datagram reaches all other bolts without a link, and never its sender", async () => {
    const world = newWorld();
    const bolts = [await CarriedBolt.start(world), await CarriedBolt.start(world), await CarriedBolt.start(world)];
    // What came back to its sender in the first round has come by the end of the second.
    for (const first of [0, 3]) {
      await world.until(
        "all hear the others",
        () => bolts.every((bolt, at) => heardBy(bolt).filter((one) => one >= first && one !== first + at).length === 2),
        () => bolts.forEach(({ net }, at) => net.multicast(datagram(first + at))),
      );
    }
    expect(bolts.map((bolt) => heardBy(bolt).join())).toEqual(["1,2,4,5", "0,2,3,5", "0,1,3,4"]);
    for (const { arrival, source } of bolts.flatMap(({ datagrams }) => datagrams)) {
      expect("message" in arrival ? datagramBytesMax : arrival.bytes.length).toBe(datagramBytesMax);
      expect(source).toMatch(/^\d+\.\d+\.\d+\.\d+$/u);
    }
  });
}

/** Both as a message and as bytes it tells its number. */
function datagram(number: number): Packet<DatagramMessage> {
  const { genesis, origin: author } = profileOf("east").message;
  const message: DatagramMessage = { type: "hint", hint: { genesis, author, incarnation: 1, number, addresses: [] } };
  return packet(message, () => new Uint8Array(datagramBytesMax).fill(number));
}

function heardBy({ datagrams }: CarriedBolt): number[] {
  const numbers = datagrams.map(({ arrival }) => {
    if (!("message" in arrival)) return arrival.bytes.at(-1) ?? -1;
    return arrival.message.type === "hint" ? arrival.message.hint.number : -1;
  });
  return [...new Set(numbers)].sort((a, b) => a - b);
}
