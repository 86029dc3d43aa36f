/** Pinning and unpinning hostnames. */
import { expect, test } from "vitest";
import { encodePolicy } from "../../../../../../src/core/policy/codec.ts";
import type { AdminAnswer } from "../../../../../../src/core/protocol/admin.ts";
import { policySaying } from "../../../../../support/authors.ts";
import type { HarnessBolt } from "../../../../../support/harness-bolt.ts";
import { Harness } from "../../../../../support/harness.ts";
import { codeOf, spanner } from "../../../../../support/harness-membership.ts";

const pin = (bolt: HarnessBolt, hostname: string, to: string | null, dryRun = false): AdminAnswer =>
  bolt.execute({ type: "pin", hostname, to, dryRun });

test("a pin is a row that everyone counts; the same one again writes nothing", () => {
  const harness = new Harness();
  const [east, west] = spanner(harness, "east", "west");
  const first = pin(east, "Web-1.example.com", "west");
  expect(first).toMatchObject({ type: "pinned", hostname: "web-1.example.com", bolt: west.id, dryRun: false });
  const rows = east.rows().length;
  expect(pin(east, "web-1.example.com", "west")).toEqual(first);
  expect(east.rows()).toHaveLength(rows);
  harness.gossip();
  expect(west.roster.view().pins.size).toBe(1);
  expect(codeOf(pin(west, "web-1.example.com", null))).toBe("pinned");
  expect(west.roster.view().pins.size).toBe(0);
});

test("AD-1 what is no hostname, no member or not pinned is refused, and a dry run changes nothing", () => {
  const harness = new Harness();
  const [east] = spanner(harness, "east", "west");
  const rows = east.rows().length;
  expect(codeOf(pin(east, "web..1", "west"))).toBe("HOSTNAME_INVALID");
  expect(codeOf(pin(east, "web-1", "north"))).toBe("BOLT_UNKNOWN");
  expect(codeOf(pin(east, "web-1", null))).toBe("NOT_PINNED");
  expect(codeOf(pin(harness.bolt("alone"), "web-1", null))).toBe("NOT_A_MEMBER");
  expect(pin(east, "web-1", "west", true)).toMatchObject({ type: "pinned", row: null, dryRun: true });
  expect(east.rows()).toHaveLength(rows);
});

test("while the queue of rows is full, a pin and a publish are refused and not left without an answer", () => {
  const [east] = spanner(new Harness(), "east", "west");
  const pins = Array.from({ length: 260 }, (_, at) =>
    east.ask({ type: "pin", hostname: `web-${at}`, to: "west", dryRun: false }),
  );
  const publish = east.ask({
    type: "config-publish",
    policy: encodePolicy(policySaying("new")),
    comment: "",
    dryRun: false,
  });
  const busy = { answer: { refusal: { code: "BUSY" } } };
  expect([pins.at(-1), publish]).toMatchObject([busy, busy]);
});

test("T24 past 1,024 pinned names no other is pinned, and those that are may be moved or unpinned", () => {
  const [east] = spanner(new Harness(), "east", "west");
  for (let number = 0; number < 1_024; number++) pin(east, `web-${number}`, "west");
  expect(codeOf(pin(east, "web-x", "west"))).toBe("TOO_MANY_PINS");
  expect(codeOf(pin(east, "web-7", "east"))).toBe("pinned");
  expect(codeOf(pin(east, "web-7", null))).toBe("pinned");
  expect(codeOf(pin(east, "web-x", "west"))).toBe("pinned");
});
