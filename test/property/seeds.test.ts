/** The seed of all property tests. */
import * as fc from "fast-check";
import { expect, test } from "vitest";

async function drawn(parameters: fc.Parameters<[number]> = {}): Promise<number[]> {
  const values: number[] = [];
  await fc.assert(
    fc.property(fc.nat(), (value) => void values.push(value)),
    parameters,
  );
  return values;
}

test("TI-22 a property draws the same values in every run, and others only from a seed that is named", async () => {
  expect(await drawn()).toEqual(await drawn({ seed: Number(process.env["PROPERTY_SEED"] ?? 1) }));
  expect(await drawn({ seed: 2_000_000_000 })).not.toEqual(await drawn());
});
