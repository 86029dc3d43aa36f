/** When an agent ends a run early. */
import { expect, test } from "vitest";
import { Work } from "../../../../src/core/agent/work.ts";
import { Malformed } from "../../../../src/core/kernel/bytes.ts";
import { micros } from "../../../../src/core/kernel/time.ts";
import { decodeAgentReply, encodeAgentReply } from "../../../../src/core/wire/agent-frames.ts";
import { catalog, same } from "../../../support/agent-harness.ts";
import { toySignatures } from "../../../support/toy-signatures.ts";

test.each([
  ["another catalog, and its version is withdrawn", catalog("b"), [2], true],
  ["no catalog, and its version is withdrawn", null, [2], true],
  ["another catalog after an ordinary publish", catalog("b"), [], false],
  ["another catalog, and another version is withdrawn", catalog("b"), [1], false],
  ["the catalog that it is applying", catalog("a"), [2], false],
])("an agent in a run gets %s", (_, next, withdrawn, isEnded) => {
  const work = new Work({ work: null, unfinished: 0, isOnce: false }, 0);
  work.onPolicy({ version: 2, catalog: catalog("a") });
  expect(work.applyIfDue(micros(0), micros(1))).toMatchObject([{ type: "apply" }]);
  const effects = work.onServed({ ...same, type: "policy", version: 3, catalog: next, withdrawn });
  expect(effects.some(({ type }) => type === "end-run")).toBe(isEnded);
});

test("the withdrawn versions cross the wire", () => {
  const reply = { ...same, type: "policy", version: 4, catalog: null, withdrawn: [2, 3] } as const;
  const read = decodeAgentReply(encodeAgentReply(reply), toySignatures);
  expect(read instanceof Malformed ? read.message : read).toEqual(reply);
});
