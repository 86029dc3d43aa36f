/** The order in which events come, over seconds and within one moment. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { EventQueue } from "../../../sim/loop/queue.ts";

test("SM-2 events come by their moment, and of one moment in the order in which they were scheduled", async () => {
  const spanUs = fc.oneof(fc.nat({ max: 3 }), fc.nat({ max: 2_500_000 }), fc.nat({ max: 90_000_000_000 }));
  const steps = fc.array(fc.record({ spans: fc.array(spanUs, { maxLength: 5 }), takes: fc.nat({ max: 4 }) }));
  await fc.assert(
    fc.property(steps, (rounds) => {
      const queue = new EventQueue();
      let waiting: { readonly atUs: number; readonly number: number }[] = [];
      let number = 0;
      const take = (): void => {
        const [first, ...others] = waiting.toSorted((a, b) => a.atUs - b.atUs || a.number - b.number);
        expect(queue.nextUs()).toBe(first?.atUs ?? Infinity);
        expect(queue.pop()).toBe(first !== undefined);
        if (first === undefined) return;
        expect({ timeUs: queue.timeUs, sequence: queue.sequence, kind: queue.kind, payload: queue.payload }).toEqual({
          timeUs: first.atUs,
          sequence: first.number,
          kind: first.number % 200,
          payload: `event ${first.number}`,
        });
        waiting = others;
      };
      for (const { spans, takes } of rounds) {
        for (const span of spans) {
          const atUs = queue.timeUs + span;
          waiting.push({ atUs, number: ++number });
          queue.push(atUs, number, number % 200, 0, 0, 0, `event ${number}`);
        }
        for (let taken = 0; taken < takes; taken++) take();
      }
      expect(queue.size()).toBe(waiting.length);
      while (waiting.length > 0) take();
    }),
  );
});

test("SM-2 a queue grows with what waits in it", () => {
  const queue = new EventQueue();
  for (let number = 1; number <= 5_000; number++) queue.push(5_000 - number, number, 1, number, 0, 0, undefined);
  const bolts = Array.from({ length: 5_000 }, () => (queue.pop() ? queue.bolt : 0));
  expect(bolts).toEqual(Array.from({ length: 5_000 }, (_, at) => 5_000 - at));
});
