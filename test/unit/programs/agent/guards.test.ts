/** Guards that give no answer, and refreshes that would meet half a change, with the real sh of Debian. */
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { Resource } from "../../../../src/core/policy/resource.ts";
import { createProgramRunner, type RunProgram } from "../../../../src/programs/agent/resources/commands/program.ts";
import { a, applyIn, outcomeIn, refreshesInMemory, resultsIn } from "../../../support/apply-catalog.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

function rootWithData(): string {
  const root = tempFolder();
  writeFileSync(join(root, "db"), "data\n");
  return root;
}

/** Has this shell stand for /bin/sh. */
function withShell(shell: string): { readonly run: RunProgram } {
  const run = createProgramRunner(null);
  return { run: ([, ...args], options) => run([shell, ...args], options) };
}

const ofBash = [
  "[[ -s db ]]",
  "! [[ ! -s db ]] 2>/dev/null",
  'test -n "$([[ -s db ]] 2>/dev/null && echo y)"',
  "[ a == a ] 2>/dev/null",
  "source /dev/null",
  "test -s db &>/dev/null",
  "(( 2 > 1 ))",
  "grep -q data <<< data",
  "cmp db <(echo data)",
  "set -o pipefail; test -s db",
  `[ "\${PATH:0:1}" = / ]`,
  "[ $'a' = a ]",
  '[ -n "$EUID" ]',
  "ls ./{db,db}",
];

test.each([
  ...ofBash.map((guard) => [guard, "GUARD_BAD"]),
  ["test -s 'db", "GUARD_BAD"],
  ["exec 2>/dev/null\nif test -s db; then true", "GUARD_BAD"],
  ["[ -s db]", "GUARD_BAD"],
  ["[-s db ]", "GUARD_BAD"],
  ["dash -c '[[ -s db ]]'", "GUARD_BAD"],
  ["./db 2>/dev/null", "GUARD_FAILED"],
  ["./db | grep -q x", "GUARD_FAILED"],
  ["./db | cat; seq 20000", "GUARD_FAILED"],
  ["sh -c 'kill -TERM $$'", "GUARD_FAILED"],
  ["! sh -c 'kill -KILL $$'", "GUARD_FAILED"],
])("the guard %j gives no answer, and nothing is run: %s", async (guard, code) => {
  const root = rootWithData();
  const both = [a("command", { name: "a", unless: guard }), a("command", { name: "b", onlyIf: guard })];
  const failures = [`failed ${code}`, `failed ${code}`];
  for (const dryRun of [true, false])
    expect(await resultsIn(root, both, { dryRun, ...withShell("dash") })).toEqual(failures);
  expect(readdirSync(root)).toEqual(["db"]);
});

test("where sh is bash, its words are answers", async () => {
  const all = ofBash.map((unless) => a("command", { name: unless, unless }));
  expect(await resultsIn(rootWithData(), all, withShell("bash"))).toEqual(ofBash.map(() => "ok"));
});

test.each([
  ["grep -q x missing", "changed"],
  ["grep -q x < missing", "changed"],
  ["cd missing && true", "changed"],
  ["[ $(cat missing) = x ]", "changed"],
  ["command -v no-such-program", "changed"],
  ["exit 255", "changed"],
  ["test -s missing || exit 126", "changed"],
  ["test -s missing || exit 127", "changed"],
  ["test -s missing || exit 130", "changed"],
  ["echo 'Segmentation fault' | grep fault", "ok"],
  ["echo 'sh: 1: Syntax error: in a log' | grep error", "ok"],
  ["echo 'cron: 3: source: not found' | grep found", "ok"],
  ["bash -c '[[ -s db ]] &>/dev/null'", "ok"],
  ['grep -q "^[[:alpha:]]*$" db # not [[ this ]]; source it', "ok"],
  ["grep -qE 'a$' db && echo \"x$\"'' \"$(echo 'a &> b')\" \\; source x", "ok"],
  ['[ "==" = "==" ] && [ $((1 == 1)) = 1 ] && ((true) || (false))', "ok"],
  ["case source in\nsource) true;; esac", "ok"],
  ["grep -q x <<END\n[[ x ]]\nEND", "ok"],
  [`HOSTNAME=a; [ "$HOSTNAME" = "\${UNSET:-a}" ]`, "ok"],
])("the guard %j is an answer: %s", async (unless, result) => {
  const outcome = await outcomeIn(rootWithData(), a("command", { unless }), withShell("dash"));
  expect(outcome).toEqual(result === "ok" ? null : { id: "command command", result, detail: "ran" });
});

test.each([true, false])("a program that is not found is told, and counts as no; dry: %s", async (dryRun) => {
  const catalog = [
    a("command", { name: "typo", onlyIf: "gerp -q data db" }),
    a("command", { name: "silent", onlyIf: "gerp -q data db 2>/dev/null", dependsOn: ["command typo"] }),
    a("command", { name: "install", unless: "tool --version | grep -q 1", dependsOn: ["command silent"] }),
  ];
  const { outcomes } = await applyIn(rootWithData(), catalog, { dryRun });
  expect(outcomes.map(({ result, detail }) => `${result}: ${detail}`)).toEqual([
    "skipped: not run; its guard `only_if` asks for a program that was not found (gerp)",
    "skipped: not run; its guard `only_if` asks for a program that was not found",
    `changed: ${dryRun ? "run: true" : "ran"}; its guard \`unless\` asks for a program that was not found (tool)`,
  ]);
});

test("a command that is not run for want of that program is counted as ok", async () => {
  const { counts, outcomes } = await applyIn(tempFolder(), [a("command", { onlyIf: "gerp" })]);
  expect({ counts, outcomes: outcomes.length }).toEqual({
    counts: { ok: 1, changed: 0, failed: 0, skipped: 0 },
    outcomes: 1,
  });
});

test("a program that may not be executed counts as no where the command makes it executable", async () => {
  const root = tempFolder();
  writeFileSync(join(root, "tool"), "#!/bin/sh\n");
  const other = a("command", { name: "other", run: "chmod +x toolbox", unless: "./tool --version" });
  const own = a("command", { run: "chmod +x tool", unless: "./tool --version" });
  expect(await resultsIn(root, [other, own])).toEqual(["failed GUARD_FAILED", "changed"]);
  expect(await resultsIn(root, [own])).toEqual(["ok"]);
});

test("RS-28 a check in the words of bash accepts nothing", async () => {
  const file = a("file", { check: "false %s &>/dev/null" });
  expect(await resultsIn(tempFolder(), [file], withShell("dash"))).toEqual(["failed CHECK_FAILED"]);
});

const notify = ["command restart"];
const restart = a("command", { name: "restart", run: "echo >> restarts", refreshOnly: true });
const key = a("file", { path: "/key", notify });
const broken = a("file", { path: "/missing/cert" });

test.each<[string, readonly Resource[], string]>([
  ["has failed", [key, { ...broken, notify }], "file /missing/cert failed"],
  ["has failed before the change", [{ ...broken, notify }, key], "file /missing/cert failed"],
  ["was skipped", [key, broken, a("file", { dependsOn: ["file /missing/cert"], notify })], "file /file was skipped"],
  [
    "waits for one that has failed",
    [key, { ...broken, notify: ["command build"] }, a("command", { name: "build", refreshOnly: true, notify })],
    "file /missing/cert failed",
  ],
])("RS-101 a refresh stays owed while a resource that notifies it %s", async (_name, others, why) => {
  const root = tempFolder();
  const refreshes = refreshesInMemory();
  for (const dryRun of [true, false, true, false]) {
    const { outcomes } = await applyIn(root, [...others, restart], { refreshes, dryRun });
    expect(outcomes.at(-1)).toMatchObject({ result: "skipped", detail: `its refresh is postponed, since ${why}` });
  }
  expect(existsSync(join(root, "restarts"))).toBe(false);
  expect(refreshes.ids()).toEqual(notify);
  for (const result of ["changed", "ok"])
    expect(await resultsIn(root, [key, restart], { refreshes })).toEqual(["ok", result]);
  expect(readFileSync(join(root, "restarts"), "utf8")).toBe("\n");
});

test("RS-101 a failure keeps nothing back that is not owed, or that runs by its guards", async () => {
  const always = a("command", { name: "always" });
  const catalog = [{ ...broken, notify: [...notify, "command always"] }, restart, always];
  expect(await resultsIn(tempFolder(), catalog)).toEqual(["failed NO_FOLDER", "ok", "changed"]);
});
