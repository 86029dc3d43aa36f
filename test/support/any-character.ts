/** The unit of `fc.string` for any text. The unit "binary" gives the same, but first fills a map with a million entries. */
import * as fc from "fast-check";

const firstSurrogate = 0xd800;
const surrogates = 0x800;

export const anyCharacter: fc.Arbitrary<string> = fc.nat(0x10ffff - surrogates).map(
  (index) => String.fromCodePoint(index < firstSurrogate ? index : index + surrogates),
  // With the way back, fast-check also mixes in dangerous words such as `__proto__`.
  (text) => {
    const code = typeof text === "string" && /^\P{Surrogate}$/u.test(text) ? text.codePointAt(0) : undefined;
    if (code === undefined) throw new Error("This is not one character.");
    return code < firstSurrogate ? code : code - surrogates;
  },
);
