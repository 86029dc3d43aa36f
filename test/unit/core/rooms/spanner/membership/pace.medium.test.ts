/** How fast the operators of one bolt may make statements. */
import { expect, test } from "vitest";
import { statementPace } from "../../../../../../src/core/rooms/spanner/membership/answers.ts";
import { Harness } from "../../../../../support/harness.ts";
import { codeOf, spanner } from "../../../../../support/harness-membership.ts";

test("AD-22 T25 an operator who floods his own bolt is told when to come back, and may still remove a bolt", () => {
  const harness = new Harness();
  const [east] = spanner(harness, "east", "west");
  const pin = (to: string | null): unknown => east.execute({ type: "pin", hostname: "web-1", to, dryRun: false });
  // The invite of the other bolt was one, and the pin below is the last.
  for (let made = 2; made < statementPace.burst; made++) pin(made % 2 === 0 ? "west" : null);
  expect(pin("west")).toMatchObject({ type: "pinned" });
  const rows = east.rows().length;
  expect(pin(null)).toMatchObject({ type: "refused", refusal: { code: "RATE_LIMITED", retryAfterS: 2 } });
  expect(east.rows()).toHaveLength(rows);
  harness.run(2_000);
  expect(pin(null)).toMatchObject({ type: "pinned" });
  expect(codeOf(east.execute({ type: "remove", bolt: "west", cut: null, recovery: null, dryRun: false }))).toBe(
    "removed",
  );
});
