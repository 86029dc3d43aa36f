/** Buffers and results that are used again. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { Writer } from "../../src/core/kernel/bytes.ts";
import { memoizedByText } from "../../src/core/kernel/collections.ts";
import { toHex } from "../../src/core/kernel/hex.ts";

test("SM-30 writers that overlap, grow or are left unfinished keep their bytes apart", async () => {
  const step = fc.record({
    slot: fc.nat(2),
    bytes: fc.uint8Array({ maxLength: 700, size: "max" }),
    end: fc.constantFrom("none", "finish", "lend", "drop"),
  });
  await fc.assert(
    fc.property(fc.array(step), (steps) => {
      const open = new Map<number, { readonly writer: Writer; readonly digits: string }>();
      const finished = new Map<Uint8Array, string>();
      for (const { slot, bytes, end } of steps) {
        const writer = (open.get(slot)?.writer ?? new Writer()).hex(toHex(bytes));
        const digits = (open.get(slot)?.digits ?? "") + toHex(bytes);
        open.set(slot, { writer, digits: end === "none" ? digits : "" });
        if (end === "drop") open.delete(slot);
        if (end === "finish") finished.set(writer.finish(), digits);
        if (end !== "lend") continue;
        expect(writer.lend((lent) => new Writer().byte(7).fixed(lent).lend(toHex))).toBe(`07${digits}`);
      }
      for (const [bytes, digits] of finished) expect(toHex(bytes)).toBe(digits);
    }),
  );
});

test("SM-30 a text is computed once, and anew when the limit has pushed it out", () => {
  const computed: string[] = [];
  const upper = memoizedByText(2, (text) => {
    computed.push(text);
    return text.toUpperCase();
  });
  expect(["a", "b", "a", "c", "a"].map(upper).join("")).toBe("ABACA");
  expect(computed.join("")).toBe("abca");
});
