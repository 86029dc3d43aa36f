/** Signals that come while nobody can obey them. */
import { expect, onTestFinished, test } from "vitest";
import { Signals } from "../../../../src/programs/server/signals.ts";

test("a HUP that comes while a server begins anew is obeyed once it serves, and not again", () => {
  const before = process.listeners("SIGHUP");
  const signals = new Signals();
  const [added] = process.listeners("SIGHUP").filter((listener) => !before.includes(listener));
  onTestFinished(() => void (added && process.off("SIGHUP", added)));
  const obeyed: string[] = [];
  const hangUp = (): void => added?.("SIGHUP");
  hangUp();
  signals.onReload(() => obeyed.push("first"));
  signals.onReload(null);
  hangUp();
  expect(obeyed).toEqual(["first"]);
  signals.onReload(() => obeyed.push("second"));
  signals.onReload(() => obeyed.push("third"));
  expect(obeyed).toEqual(["first", "second"]);
  hangUp();
  expect(obeyed).toEqual(["first", "second", "third"]);
});
