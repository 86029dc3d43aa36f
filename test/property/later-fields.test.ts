/** Resources and policies with fields and kinds that came later, beside programs that do not know them. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { concat, decodeWhole, Malformed, Writer } from "../../src/core/kernel/bytes.ts";
import { decodeCatalog, decodePolicy, encodeCatalog, encodePolicy, levelOf } from "../../src/core/policy/codec.ts";
import { textOf } from "../../src/core/policy/fields.ts";
import { growingCodec, type GrowingCodec, type Layout } from "../../src/core/policy/later-fields.ts";
import type { Policy } from "../../src/core/policy/policy.ts";
import type { FileResource } from "../../src/core/policy/resource.ts";
import { a } from "../support/apply-catalog.ts";
import { sampled } from "../support/sampling.ts";

const text = textOf(100);
type Thing = Readonly<Record<string, string>> & { readonly kind: string };

/** The same resources as three versions of a program know them. */
function version(level: 1 | 2 | 3): GrowingCodec<Thing> {
  const positional = [{ name: "name", codec: text }];
  const later = [
    { name: "owner", number: 2, level: 3, codec: text },
    { name: "check", number: 1, level: 2, codec: text },
  ];
  const layouts: Layout[] = [
    { kind: "file", number: 0, positional, later: later.filter((field) => field.level <= level) },
    { kind: "job", number: 1, positional, later: [] },
  ];
  const every = { name: "every", number: 1, level: 3, codec: text, isRequired: true };
  if (level === 3) layouts.push({ kind: "timer", number: 2, positional: [], later: [every] });
  return growingCodec<Thing>(layouts, 100);
}

function written(codec: GrowingCodec<Thing>, value: Thing): Uint8Array {
  const writer = new Writer();
  codec.write(writer, value);
  return writer.finish();
}

const said = fc.string({ maxLength: 8 });
const thing: fc.Arbitrary<Thing> = fc.oneof(
  fc.record({ kind: fc.constant("file"), name: said, check: said, owner: said }, { requiredKeys: ["kind", "name"] }),
  fc.record({ kind: fc.constant("job"), name: said }),
  fc.record({ kind: fc.constant("timer"), every: said }),
) as fc.Arbitrary<Thing>;

test("SK-2 SK-3 each version reads what it knows as it was meant, refuses all else, and writes the same bytes", async () => {
  const newest = version(3);
  await fc.assert(
    fc.property(thing, fc.constantFrom(1 as const, 2 as const, 3 as const), (value, level) => {
      const bytes = written(newest, value);
      const reader = version(level);
      const read = decodeWhole(bytes, (from) => reader.read(from));
      if (newest.levelOf(value) > level) return void expect(read).toBeInstanceOf(Malformed);
      expect(read).toEqual(value);
      expect(written(reader, value)).toEqual(bytes);
    }),
  );
});

test("SK-2 PO-1 any bytes are a value with these bytes alone, or refused", async () => {
  const newest = version(3);
  // Bytes that mean something more often than chance would have it.
  const any = fc.array(fc.constantFrom(0, 1, 2, 3, 97, 128, 129, 130), { maxLength: 14 });
  let values = 0;
  await fc.assert(
    fc.property(any, (numbers) => {
      const bytes = Uint8Array.from(numbers);
      const read = decodeWhole(bytes, (from) => newest.read(from));
      if (read instanceof Malformed) return;
      values++;
      expect(written(newest, read)).toEqual(bytes);
    }),
    { numRuns: sampled(20_000) },
  );
  expect(values).toBeGreaterThan(sampled(100));
});

const plain = a("file", { content: "x" });
const checked: FileResource = { ...plain, check: "sshd -t -f %s" };
const policyOf = (...resources: readonly FileResource[]): Policy => ({
  lines: [{ match: "*", crates: ["base"], variables: [] }],
  crates: [{ name: "base", variables: [], resources }],
  sources: [{ path: "envoys.vgo", text: "größer" }],
});

test("SK-2 SK-4 the check of a file raises the level of its catalog, and costs the others no byte", () => {
  expect(levelOf([plain])).toBe(1);
  expect(levelOf([plain, checked])).toBe(2);
  expect(decodeCatalog(encodeCatalog([plain, checked]))).toEqual([plain, checked]);
  const marked = encodeCatalog([checked]);
  // The same fields by position, the mark at the kind, and the field behind them.
  expect(concat(Uint8Array.of(1, 0), marked.subarray(2, encodeCatalog([plain]).length))).toEqual(
    encodeCatalog([plain]),
  );
});

test("SK-2 SK-4 what a line says of its place comes back, and costs lines without one no byte", () => {
  const bare = a("line", { line: "x" });
  const placed = { ...bare, multiple: true, after: "[a]", before: "[", check: "true %s" } as const;
  expect(levelOf([bare])).toBe(1);
  expect(levelOf([placed])).toBe(2);
  expect(decodeCatalog(encodeCatalog([bare, placed]))).toEqual([bare, placed]);
  expect(encodeCatalog([placed]).length).toBeGreaterThan(encodeCatalog([bare]).length);
  expect(encodeCatalog([bare])[1]).toBeLessThan(128);
});

test("SK-2 SK-4 packages that may go with another raise the level of a catalog, and come back from its bytes", () => {
  const later = a("package", { ensure: "absent", mayRemove: ["shop", "till:i386"] });
  expect(levelOf([later])).toBe(2);
  expect(decodeCatalog(encodeCatalog([plain, later]))).toEqual([plain, later]);
});

test("SK-6 a policy that uses something new stands in an envelope, and whatever is changed in it is refused", async () => {
  const policy = policyOf(plain, checked);
  const bytes = encodePolicy(policy);
  expect(decodePolicy(bytes)).toEqual(policy);
  expect(encodePolicy(policyOf(plain))).not.toContain("newer");
  await fc.assert(
    fc.property(fc.nat(bytes.length - 1), fc.integer({ min: 1, max: 255 }), (at, change) => {
      const other = bytes.slice();
      other[at] = (other[at] ?? 0) ^ change;
      const read = decodePolicy(other);
      if (!(read instanceof Malformed)) expect(encodePolicy(read)).toEqual(other);
    }),
    { numRuns: sampled(2_000) },
  );
});

test("SK-6 a policy of a later level is refused in words that say what to do", () => {
  const text = Buffer.from(encodePolicy(policyOf(checked))).toString("latin1");
  const later = text.replace("\u0005level\u00012", "\u0005level\u00019");
  const read = decodePolicy(new Uint8Array(Buffer.from(later, "latin1")));
  expect(read).toBeInstanceOf(Malformed);
  expect((read as Malformed).message).toBe("it uses what came after 0.3.0, with level 9: upgrade this vigosrv");
});
