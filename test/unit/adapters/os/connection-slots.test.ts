/** Who gets the connections of a port when more come than it has. */
import { EventEmitter } from "node:events";
import { expect, test } from "vitest";
import { ConnectionSlots, sourceOfAddress } from "../../../../src/adapters/os/connection-slots.ts";

class Visitor extends EventEmitter {
  remoteAddress = "";
  bytesRead = 0;
  isOpen = true;

  destroy(): void {
    this.isOpen = false;
    this.emit("close");
  }
}

/** `N` in the address stands for the number of each. */
function come(slots: ConnectionSlots, count: number, from: string, kind: "silent" | "talking" | "known"): Visitor[] {
  return Array.from({ length: count }, (_, at) => {
    const visitor = Object.assign(new Visitor(), { remoteAddress: from.replace("N", String(at)) });
    slots.take(visitor);
    if (kind !== "silent") visitor.bytesRead = 1;
    if (kind === "known") slots.vouchFor(visitor);
    return visitor;
  });
}

const open = (visitors: readonly Visitor[]): number => visitors.filter(({ isOpen }) => isOpen).length;

test("AC-9 one source gets half of an empty port and a quarter of a busy one, with all of its /64", () => {
  const slots = new ConnectionSlots(80);
  const first = come(slots, 200, "2001:db8::N", "talking");
  expect(open(first)).toBe(40);
  expect(open(come(slots, 200, "10.0.0.1", "silent"))).toBe(20);
  for (const visitor of first) visitor.destroy();
  expect(open(come(slots, 200, "2001:db8::1", "talking"))).toBe(20);
  const addresses = ["::ffff:10.0.0.1", "::ffff:127.0.0.1", "2001::1:2:3:4:5", "fe80::1%eth0.100", ""];
  expect(addresses.map(sourceOfAddress)).toEqual(["10.0.0.1", "localhost", "2001000000000001", "fe80000000000000", ""]);
});

test("AC-9 at a full port the largest source gives way, and silent connections to their own source", () => {
  const slots = new ConnectionSlots(80);
  const local = come(slots, 200, "127.0.0.1", "silent");
  expect(open(local)).toBe(80);
  const operators = [...come(slots, 1, "127.0.0.1", "talking"), ...come(slots, 2, "10.0.0.1", "talking")];
  come(slots, 200, "127.0.0.1", "silent");
  for (const address of ["10.1.0.1", "10.1.0.2", "10.1.0.3", "10.1.0.4"]) come(slots, 200, address, "talking");
  expect(open(operators)).toBe(3);
});

test("AC-9 known callers of one address fill all but the slots of localhost, and give way to nobody", () => {
  const slots = new ConnectionSlots(80);
  come(slots, 200, "10.1.0.N", "talking");
  const agents = come(slots, 80, "10.0.0.1", "known");
  expect(open(come(slots, 200, "10.2.0.N", "silent"))).toBe(0);
  expect(open(come(slots, 20, "::1", "talking"))).toBe(10);
  expect(open(agents)).toBe(70);
});
