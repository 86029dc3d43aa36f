/** What shows that a server is too old. */
import { expect, test } from "vitest";
import { isTooOld } from "../../../../src/core/kernel/too-old.ts";

test.each<[Parameters<typeof isTooOld>[0], boolean]>([
  [{ version: "0.2.0+5.g1", needed: "0.3.0" }, true],
  [{ version: "0.3.0+5.g1", needed: "0.3.0" }, false],
  [{ version: "", needed: "0.3.0" }, false],
  [{ version: "", needed: "0.3.0", ifUnknown: true }, true],
  [{ reply: { type: "refused", refusal: { code: "REQUEST_INVALID", message: "" } } }, true],
  [{ refusal: { code: "BUSY", message: "" } }, false],
  [{ reply: null }, false],
])("by %j a server is too old: %s", (evidence, verdict) => {
  expect(isTooOld(evidence)).toBe(verdict);
});
