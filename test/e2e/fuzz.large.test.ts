/**
 * `npm run fuzz` in a checkout of its own, into which failures are planted: a property that does not hold, and a
 * simulator that always finds something wrong.
 */
import { spawn } from "node:child_process";
import { cpSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { plantViolation } from "../support/planted-violation.ts";
import { tempFolder } from "../support/temp-folder.ts";

const top = join(import.meta.dirname, "..", "..");
const program = "node .build/run/sim/cli/nightly/main.js";

/** This checkout as links, but for its tests, the built programs, and scripts that take their place for the top. */
function checkout(): string {
  const folder = tempFolder();
  link(folder, "", [".ci", ".build", ".git", "src", "test"]);
  const scripts = readdirSync(join(top, ".ci"));
  for (const [below, copied] of [
    [".ci", scripts],
    [".build", ["run"]],
    ["src", []],
    ["src/programs", ["bin"]],
    ["test", []],
  ] as const) {
    mkdirSync(join(folder, below));
    link(folder, below, [...copied, "fuzz", "programs", "property", "released"]);
    for (const name of copied) cpSync(join(top, below, name), join(folder, below, name), { recursive: true });
  }
  mkdirSync(join(folder, "test", "property"));
  return folder;
}

function link(folder: string, below: string, others: readonly string[]): void {
  for (const name of readdirSync(join(top, below))) {
    if (!others.includes(name)) symlinkSync(join(top, below, name), join(folder, below, name));
  }
}

interface Ended {
  readonly code: number | null;
  readonly out: string;
}

/** Ends it, as Ctrl-C would, once it has `said` all of that. */
function run(folder: string, command: string, said: readonly string[] = []): Promise<Ended> {
  const child = spawn("sh", ["-c", `exec ${command}`], { cwd: folder, stdio: ["ignore", "pipe", "pipe"] });
  let out = "";
  let isEnding = false;
  const hear = (text: string): void => {
    out += text;
    if (isEnding || said.length === 0 || !said.every((one) => out.includes(one))) return;
    isEnding = true;
    child.kill("SIGINT");
  };
  child.stdout.setEncoding("utf8").on("data", hear);
  child.stderr.setEncoding("utf8").on("data", hear);
  return new Promise((done) => child.on("close", (code) => done({ code, out })));
}

const title = `it's <never> "1,000" or more (as $planted)`;
const planted = `import * as fc from "fast-check";
import { test } from "vitest";
test("a sum has no order", async () => {
  await fc.assert(fc.property(fc.nat(), fc.nat(), (a, b) => a + b === b + a));
});
test(${JSON.stringify(title)}, async () => {
  await fc.assert(fc.property(fc.nat(), fc.string(), (number) => number < 1_000));
});
`;

/** What the lines that have a failure again say, each run as it stands. */
async function again(folder: string, out: string): Promise<readonly Ended[]> {
  const commands = Array.from(out.matchAll(/^ +again: (.*)$/gmu), ([, command = ""]) => command);
  const ended: Ended[] = [];
  for (const command of commands.toSorted()) ended.push(await run(folder, `env ${command}`));
  return ended;
}

test("TI-23 what fails is told with a line that has it again, kept, and in the JUnit report; exit 1", async () => {
  const folder = checkout();
  writeFileSync(join(folder, "test", "property", "planted.test.ts"), planted);
  plantViolation(folder);
  const fuzz = `${program} --minutes 600 --seed 1 --out found --junit fuzz.xml`;
  const { code, out } = await run(folder, fuzz, [`FAIL  ${title}`, "FAIL  fuzz membership"]);
  expect({ code, out }).toEqual({ code: null, out: expect.stringMatching(/^[12] passed, \d+ failed: /mu) as unknown });
  // Further topics may have had their turn before the signal came, and have failed for the same cause.
  // The exploration is the second that passes, if it has finished a part by then.
  const [passed = 0, failed = 0] = (/^(\d) passed, (\d+)/mu.exec(out) ?? []).slice(1).map(Number);
  const kept = readdirSync(join(folder, "found")).sort();
  expect(kept).toEqual([
    expect.stringMatching(/^fuzz-membership-\d\.yaml$/u),
    expect.stringMatching(/^property-it-s-never-1-000-or-more-as-planted-\d+\.txt$/u),
  ]);
  expect(readFileSync(join(folder, "found", kept[1] ?? ""), "utf8")).toContain('Counterexample: [1000,""]');
  const xml = readFileSync(join(folder, "fuzz.xml"), "utf8");
  expect(xml).toContain('name="it\'s &lt;never&gt; &quot;1,000&quot; or more (as $planted)"');
  expect(xml.match(/<testcase /gu)).toHaveLength(passed + failed + 1);
  expect(xml.match(/<failure message="[^"<]+">[^<]+again: [^<]+<\/failure>/gu)).toHaveLength(failed);
  const [property, scenario, ...others] = await again(folder, out);
  expect(others).toEqual([]);
  expect(property).toMatchObject({ code: 1, out: expect.stringContaining('Counterexample: [1000,""]') as string });
  expect(scenario).toMatchObject({ code: 1, out: expect.stringMatching(/^ +I9 .* rows wait for /mu) as string });
});

test("TI-23 exit 0 when properties and scenarios were tried in the time given, and all held", async () => {
  const folder = checkout();
  writeFileSync(join(folder, "test", "property", "planted.test.ts"), planted.replace("number < 1_000", "number >= 0"));
  // On a busy machine little time is none.
  for (let minutes = 0.15; ; minutes *= 2) {
    const { code, out } = await run(folder, `${program} --minutes ${minutes} --seed 1`);
    if (code === 1) expect(out).toContain("give it more minutes");
    else {
      expect({ code, out }).toEqual({ code: 0, out: expect.stringMatching(/^\d+ passed, 0 failed: /mu) as unknown });
      expect(out).toMatch(/^explored up to depth \d: /mu);
      return;
    }
  }
});

test.each([
  "--minutes 0",
  "--minutes 1e3",
  "--minuts 1",
  "--seed x",
  "--out package.json",
  "--out /proc/none",
  "--junit package.json/x.xml",
])("TI-23 exit 2 and one sentence for %s, before anything runs", async (options) => {
  const { code, out } = await run(top, `${program} ${options}`);
  expect({ code, out }).toEqual({ code: 2, out: expect.stringMatching(/^fuzz: .+\n$/u) as unknown });
});
