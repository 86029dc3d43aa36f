/** A file with `once`, whose content belongs to the machine as soon as it exists. */
import { statSync, symlinkSync } from "node:fs";
import { expect, test } from "vitest";
import { levelOf } from "../../../../src/core/policy/codec.ts";
import { catalogOf, CrateMachine, keeping, reverting } from "../../../support/crate-machine.ts";

const download = (): Promise<Uint8Array> => Promise.resolve(Buffer.from("first"));

test.for(["content: first", "source: files/f", "template: true, content: \"{{ 'first' }}\""])(
  "with %s, a revert removes it only while nothing has changed it",
  async (content) => {
    const catalog = catalogOf(`{file: /f, once: true, ${content}}`, "", { "files/f": "first" });
    const machine = new CrateMachine();
    expect(levelOf(catalog)).toBe(6);
    expect(await machine.thrice(catalog, { ...keeping, download })).toEqual(["changed", "changed", "ok"]);
    expect(machine.read("f")).toBe("first");
    expect(await machine.run([], reverting)).toBe("changed");
    expect(machine.read("f")).toBe(null);
    await machine.run(catalog, { ...keeping, download });
    machine.write({ f: "own" });
    expect(await machine.run(catalog, keeping)).toBe("ok");
    expect(await machine.run([], reverting)).toBe("skipped");
    expect(machine.read("f")).toBe("own");
  },
);

test("of a file that exists, only the mode is set and reverted, and a link stays", async () => {
  const machine = new CrateMachine({ f: "own" });
  symlinkSync("f", `${machine.root}/l`);
  const { mode } = statSync(`${machine.root}/f`);
  const catalog = catalogOf('{file: "/{{ item }}", each: [f, l], once: true, content: x, mode: "0700"}');
  expect(await machine.run(catalog, keeping)).toBe("changed, ok");
  expect(machine.read("f")).toBe("own");
  machine.write({ f: "newer" });
  await machine.run([], reverting);
  expect(machine.read("f")).toBe("newer");
  expect(statSync(`${machine.root}/f`).mode).toEqual(mode);
});

test("it comes before its lines", async () => {
  const machine = new CrateMachine();
  const catalog = catalogOf('{line: b, in: /f}, {file: /f, once: true, content: "a\\n"}');
  expect(await machine.thrice(catalog)).toEqual(["changed, changed", "changed, changed", "ok, ok"]);
  expect(machine.read("f")).toBe("a\nb\n");
});

test("a file that appears during its check is not overwritten", async () => {
  const machine = new CrateMachine();
  const catalog = catalogOf(`{file: /f, once: true, content: x, check: 'echo own > "$VIGO_ROOT/f"; true %s'}`);
  expect(await machine.run(catalog, keeping)).toBe("failed PATH_TAKEN");
  await machine.run([], reverting);
  expect(machine.read("f")).toBe("own\n");
});

test("it contradicts a file that is kept whole", () => {
  expect(() => catalogOf("{file: /f, once: true, content: x}, {file: /f, content: x}")).toThrow("differ in `once`");
});
