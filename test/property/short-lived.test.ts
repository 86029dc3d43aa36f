/** Entries that nearly always end before the next begins. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { InFlightMap } from "../../src/core/kernel/collections.ts";

test("what is short-lived is found as in a map, in whatever order it ends", async () => {
  const steps = fc.array(fc.record({ key: fc.nat(6), isTaken: fc.boolean() }), { maxLength: 40 });
  await fc.assert(
    fc.property(steps, (given) => {
      const found = new InFlightMap<number, string>();
      const model = new Map<number, string>();
      for (const [at, { key, isTaken }] of given.entries()) {
        if (isTaken) {
          expect(found.take(key)).toBe(model.get(key));
          model.delete(key);
        } else if (!model.has(key)) {
          found.add(key, `value ${at}`);
          model.set(key, `value ${at}`);
        }
        expect(found.size()).toBe(model.size);
        expect(found.keys()).toEqual([...model.keys()]);
      }
    }),
  );
});
