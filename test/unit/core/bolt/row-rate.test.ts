/** The rate limit on rows of others, and the fate of rows above it. */
import { expect, test } from "vitest";
import { RowRate, rowRate } from "../../../../src/core/bolt/world.ts";
import { takeFromLimit, type RateLimits } from "../../../../src/core/kernel/rate-limit.ts";
import { after, micros, ofMs } from "../../../../src/core/kernel/time.ts";
import type { BoltId } from "../../../../src/core/kernel/id.ts";
import { RosterScript } from "../../../support/roster-builder.ts";
import { keyOf } from "../../../support/toy-signatures.ts";

const now = micros(1_000_000);
const flooder = keyOf("flooder");

function spent(...names: readonly BoltId[]): RateLimits {
  const allowances: RateLimits = new Map();
  for (const name of names) {
    for (let at = 0; at < rowRate.burst; at++) takeFromLimit(allowances, name, rowRate, now);
  }
  return allowances;
}

test("BO-12 T25 rows of who has written too many are let go with what names them, and come in one a second", () => {
  const script = new RosterScript();
  script.found("east");
  script.join("east", "flooder");
  const claim = (by: string, seen = script.lastOf("east")) =>
    script.write(by, { kind: "claim", patterns: ["x"] }, { seen });
  const flood = [claim("flooder"), claim("flooder")];
  const honest = claim("east");
  const misled = claim("east", script.lastOf("flooder"));
  const rate = new RowRate({ written: spent(flooder), handedOver: new Map() });
  const rows = [...flood, honest, misled];
  expect(rate.charge(rows, flooder, now)).toEqual([honest]);
  expect(rate.charge(flood, flooder, after(now, ofMs(1_000)))).toEqual(flood.slice(0, 1));
});

test("BO-12 T25 what an honest bolt holds of a flood it pays for, beside its own rows", () => {
  const script = new RosterScript();
  script.found("east");
  script.join("east", "flooder");
  const row = script.write("flooder", { kind: "claim", patterns: ["x"] });
  const own = script.write("east", { kind: "claim", patterns: ["y"] }, { seen: script.genesis });
  const east = keyOf("east");
  expect(new RowRate({ written: spent(flooder), handedOver: new Map() }).charge([row], east, now)).toEqual([row]);
  const drained = new RowRate({ written: spent(flooder), handedOver: spent(east) });
  expect(drained.charge([row], null, now)).toEqual([]);
  expect(drained.charge([row, own], east, now)).toEqual([own]);
});
