/** The output of `vigosim faults`. */
import { expect, test } from "vitest";
import { formTexts, formsOverview, formsText } from "../../../sim/cli/forms-text.ts";

test("every step and fault says what it does, and so does each of its parameters", () => {
  const { steps, faults } = formTexts();
  expect([steps.length, faults.length].every((count) => count >= 10)).toBe(true);
  const silent = [...steps, ...faults].flatMap(({ kind, about, fields }) => [
    ...(about.length > 10 ? [] : [kind]),
    ...fields.filter((field) => !/^[A-Z:a-z].{2,}\.$/u.test(field.about)).map(({ name }) => `${kind}.${name}`),
  ]);
  expect(silent).toEqual([]);
});

test("optional parameters, words to choose from and what stands there unless given are told", () => {
  const text = formsText();
  expect(text).toContain("      from (optional): Only from these bolts.\n");
  expect(text).toContain("      until: When all are back.\n");
  expect(text).toMatch(/moment: .* One of: before-write, before-sync, after-sync\.\n/u);
  expect(text).toContain("      ttl (optional): How long it may be used. Unless given: 24h.\n");
  expect(text).not.toMatch(/: *$/mu);
});

test("steps and faults stand under the headings of their subjects", () => {
  expect(formsOverview()).toMatch(/^ {2}THE NETWORK: partition, isolate, /mu);
  expect(formsOverview()).toMatch(/^ {2}CLOCKS: clock-jump, clock-drift, clock-freeze\n/mu);
  expect(formsText()).toMatch(/^# rollouts\n {2}rollout-/mu);
});
