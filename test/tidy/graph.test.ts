/** Every file is of use, and no file needs itself. */
import { expect, test } from "vitest";
import { circleFindings, deadFindings } from "./graph.ts";
import { loadProject, loadTestConfig } from "./source.ts";

/** Files that nothing here imports or starts, with the reason why they stay. */
const allowed = new Map([
  ["test/released/record.ts", "writes down what a release stores and answers; run by hand"],
  ["test/released/freeze.ts", "makes the store of a release for record.ts"],
]);

const file = (path: string, ...imports: string[]): { path: string; text: string } => ({
  path,
  text: `/** x */\n${imports.map((specifier) => `import { a } from "${specifier}";\n`).join("")}`,
});

test("TI-15 every file of this tree is reached by a program or a test", () => {
  expect(deadFindings([...loadProject(), loadTestConfig()], allowed)).toEqual([]);
});

test("TI-16 the imports of this tree form no circle", () => {
  expect(circleFindings(loadProject())).toEqual([]);
});

test("TI-15 a file that only another dead file imports is dead", () => {
  const sources = [
    file("src/programs/cli/main.ts", "./used.ts"),
    file("src/programs/cli/used.ts"),
    file("src/programs/cli/dead.ts", "./deader.ts"),
    file("src/programs/cli/deader.ts"),
    file("test/unit/programs/cli/x.test.ts", "../../../../src/programs/cli/tested.ts"),
    file("src/programs/cli/tested.ts"),
  ];
  expect(deadFindings(sources)).toEqual([
    "TI-15 no dead file: neither a program nor a test reaches src/programs/cli/dead.ts",
    "TI-15 no dead file: neither a program nor a test reaches src/programs/cli/deader.ts",
  ]);
});

test("TI-15 workers are reached by their URL, compiled or not", () => {
  const starter = { path: "sim/main.ts", text: 'new Worker(new URL("./worker.js", import.meta.url));' };
  expect(deadFindings([starter, file("sim/worker.ts")])).toEqual([]);
});

test("TI-15 an exception must be needed", () => {
  const reason = "planted";
  expect(deadFindings([file("src/programs/cli/dead.ts")], new Map([["src/programs/cli/dead.ts", reason]]))).toEqual([]);
  expect(
    deadFindings([file("src/programs/cli/main.ts")], new Map([["src/programs/cli/main.ts", reason]])),
  ).toHaveLength(1);
  expect(deadFindings([], new Map([["src/programs/cli/gone.ts", reason]]))).toHaveLength(1);
});

test("TI-16 a circle is found once, with its way round", () => {
  const sources = [
    file("src/a/a.ts", "./b.ts"),
    file("src/a/b.ts", "./c.ts"),
    file("src/a/c.ts", "./a.ts"),
    file("src/a/d.ts", "./a.ts"),
  ];
  expect(circleFindings(sources)).toEqual(["TI-16 no circles: src/a/a.ts -> src/a/b.ts -> src/a/c.ts -> src/a/a.ts"]);
  expect(circleFindings([file("src/a/a.ts", "./b.ts"), file("src/a/b.ts")])).toEqual([]);
});
