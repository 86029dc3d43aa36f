/** The picture shows what the scenarios of the gallery tell the reader to watch. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { playText } from "../../../sim/playground/play-text.ts";
import { areInTouch, fieldAt, rosterGroups } from "../../../sim/report/snapshot.ts";

function historyOf(name: string) {
  const outcome = playText(readFileSync(join(import.meta.dirname, `../../../scenarios/gallery/${name}.yaml`), "utf8"));
  if (outcome.type !== "played") throw new Error(JSON.stringify(outcome));
  return outcome.history;
}

test("a dead bolt holds a roster only until all others have removed it", () => {
  const history = historyOf("08-replaced-in-a-split");
  const groups = (s: number) => rosterGroups(history, s * 1e6).map(({ bolts }) => bolts.join(""));
  expect({ split: groups(52), healed: groups(90) }).toEqual({ split: ["013", "24"], healed: ["0124"] });
});

test("bolts with new addresses are out of touch until the repair", () => {
  const history = historyOf("09-new-addresses");
  expect([11, 20, 70].map((s) => areInTouch(history, 0, 1, s * 1e6))).toEqual([true, false, true]);
});

test("two spanners hear each other after the heal, and stay out of touch", () => {
  const history = historyOf("10-two-founders");
  expect([29, 45].map((s) => fieldAt(history, 0, "other spanners", s * 1e6))).toEqual(["", "1"]);
  expect([1, 2].map((peer) => areInTouch(history, 0, peer, 45e6))).toEqual([true, false]);
});
