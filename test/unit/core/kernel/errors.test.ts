/** The catalog of errors: released codes stay as they are, and a code of another release has a fallback. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { errorCatalog, errorOf } from "../../../../src/core/kernel/errors/catalog.ts";
import { receivedCode, type Refusal } from "../../../../src/core/kernel/refusal.ts";

function exitAndStatus(code: string): string {
  const { exit, http } = errorOf(receivedCode(code));
  return `${exit} ${http}`;
}

test("CN-6 released codes keep their exit codes and HTTP statuses", () => {
  const [, ...groups] = readFileSync(new URL("released-codes.txt", import.meta.url), "utf8").split("\n\n");
  const released = groups.flatMap((group) => {
    const [exit, http, ...codes] = group.trim().split(/\s+/u);
    return codes.map((code) => ({ code, ends: `${exit} ${http}` }));
  });
  expect(released.length).toBeGreaterThan(300);
  expect(released.map(({ code }) => ({ code, ends: exitAndStatus(code) }))).toEqual(released);
  expect(released.filter(({ code }) => !(code in errorCatalog))).toEqual([]);
});

test("CN-6 the ending of a code of another release decides its exit code and status", () => {
  const codes = ["NEW_INVALID", "NEW_UNKNOWN", "NEW_AMBIGUOUS", "NEW", "toString"];
  expect(codes.map(exitAndStatus)).toEqual(["2 400", "2 404", "2 409", "1 409", "1 409"]);
});

test("CN-6 a mistyped code does not compile, whether it is raised or compared", () => {
  // @ts-expect-error -- the catalog has no such code
  const refusal: Refusal = { code: "BUSSY", message: "" };
  // @ts-expect-error -- neither can a received code be compared with it
  expect(receivedCode(refusal.code) === "BUSSY").toBe(true);
});
