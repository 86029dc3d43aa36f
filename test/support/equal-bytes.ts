/** Lets `toEqual` compare bytes natively. Vitest by itself treats each byte as a property, and lists all their names. */
import { expect } from "vitest";

/** Leaves all else to vitest, which also tells a Buffer from a Uint8Array. */
function areEqualBytes(one: unknown, other: unknown): boolean | undefined {
  if (!(one instanceof Uint8Array && other instanceof Uint8Array)) return undefined;
  return one.constructor === other.constructor ? Buffer.compare(one, other) === 0 : undefined;
}

// This file runs anew before each test file, while the testers of a worker stay.
const added = Symbol.for("vigo.equalBytes");
if (!(added in globalThis)) expect.addEqualityTesters([areEqualBytes]);
Reflect.set(globalThis, added, true);
