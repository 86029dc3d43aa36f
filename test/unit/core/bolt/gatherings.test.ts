/** Requests as rooms declare them, and questions to several members. */
import { expect, test } from "vitest";
import { Bolt } from "../../../../src/core/bolt/bolt.ts";
import { gatherLimits } from "../../../../src/core/rooms/gather.ts";
import { codeOf } from "../../../support/harness-membership.ts";
import { Harness } from "../../../support/harness.ts";
import { keyOf } from "../../../support/toy-signatures.ts";

test("BO-16 requests for members are refused to strangers in every room", () => {
  const east = new Harness("east", "west").bolt("east");
  const requests = [
    { type: "peer-view" },
    { type: "expected" },
    { type: "envoy", envoy: "web1" },
    { type: "heads", author: east.id },
  ] as const;
  for (const request of requests) {
    expect(codeOf(east.askAsPeer({ type: "bolt", bolt: keyOf("stranger") }, request))).toBe("NOT_A_MEMBER");
    expect(codeOf(east.askAsPeer({ type: "anonymous", source: "somewhere" }, request))).toBe("NOT_A_MEMBER");
    expect(east.askAsPeer({ type: "bolt", bolt: keyOf("west") }, request).type).not.toBe("refused");
  }
});

test("BO-9 a kind of question at its bound keeps out no other, and is free again after the timeouts", () => {
  const harness = new Harness("east", "west", "down");
  const east = harness.bolt("east");
  east.linked(keyOf("west"), true);
  harness.responders.set(keyOf("west"), () => undefined);
  const open = Array.from({ length: gatherLimits.records.questions }, () => east.ask({ type: "expected" }));
  expect(codeOf(east.ask({ type: "token-list" }).answer)).toBe("BUSY");
  expect(east.count("enrollment-tokens")).toBe(0);
  const views = east.ask({ type: "all-views" });
  harness.run(gatherLimits.records.timeoutMs);
  for (const { answer } of open) expect(answer).toMatchObject({ missing: ["down", "west"] });
  expect(views.answer).toMatchObject({ views: [{ missing: null }, { missing: "unreachable" }, { missing: "late" }] });
  expect(east.ask({ type: "token-list" }).answer).toBeNull();
});

test("an open question ends in a bolt restored from its image", () => {
  const harness = new Harness("east", "west");
  const east = harness.bolt("east");
  east.ask({ type: "all-views" });
  const image = east.machine.image();
  const outcome = { ok: false, why: "late", perhapsDone: true } as const;
  const effects = Bolt.restore(image).step({ type: "reply", call: image.pending.nextCall - 1, outcome }, harness.now);
  expect(effects).toMatchObject([{ type: "respond", answer: { type: "all-views", complete: false } }]);
});
