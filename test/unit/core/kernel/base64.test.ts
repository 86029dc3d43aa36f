/** Base64, against that of Node. */
import { expect, test } from "vitest";
import { toBase64 } from "../../../../src/core/kernel/base64.ts";

test.each([0, 1, 2, 3, 766, 767, 768, 769, 770, 12_064])("%i bytes are written as Node writes them", (length) => {
  const bytes = Uint8Array.from({ length }, (_, at) => 255 - 7 * at);
  expect(toBase64(bytes)).toBe(Buffer.from(bytes).toString("base64"));
});
