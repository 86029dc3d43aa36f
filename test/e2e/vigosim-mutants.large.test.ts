/** `vigosim mutants` as a process. */
import { mkdirSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { mutants, reportsIn } from "../support/run-mutants.ts";
import { programs } from "../support/run-program.ts";
import { tempFolder } from "../support/temp-folder.ts";

test("MU-2 SM-9 oracles kill planted bugs, which reach no file", () => {
  const files = [programs.vigosim, join(import.meta.dirname, "../../src/core/rooms/policy/policy/history.ts")];
  const before = files.map((file) => statSync(file).mtimeMs);
  const oracles = {
    "invite-spent-twice": "I3",
    "rollback-pushed-at-home": "I18",
    "sb-4-sent-before-sync": "I14",
    "sb-6-falls-back": "I15",
    "stale-by-wrong-interval": "P10",
    "rollback-to-wrong-version": "P2",
    "page-skips-a-row": "P5",
    "push-runs-nothing": "P2",
  };
  // In the first seeds, other oracles object to these sooner, or none does.
  const later = {
    "past-beacon-ignored": "I21",
    "oldest-policy-served": "I17",
  };
  for (const [skipped, expected] of [
    [0, oracles],
    [20, later],
  ] as const) {
    const seeds = `${skipped + 1}..${skipped + 20}`;
    const { status, stdout } = mutants(...Object.keys(expected), "--seeds", seeds, "--jobs", "2", "-o", "json");
    expect(Object.fromEntries(reportsIn(stdout).map(({ name, oracle }) => [name, oracle]))).toEqual(expected);
    for (const report of reportsIn(stdout)) expect(report.seeds_to_kill).toBe(Number(report.seed) - skipped);
    expect(status).toBe(0);
  }
  expect(files.map((file) => statSync(file).mtimeMs)).toEqual(before);
});

test("SM-9 the topic convergence kills the bugs of merging, views, invites and freshness", () => {
  const { status, stdout } = mutants(
    ..."merge view tokens freshness --about convergence --seeds 1..50 --jobs 2".split(" "),
  );
  expect({ status, stdout }).toEqual({
    status: 0,
    stdout: expect.stringMatching(/digest-keeps-old-profiles .* I6 equal-digests: a replica/u) as unknown,
  });
});

test.for([[], ["--together"]])("a mutant that survives, does not compile or exits is not killed %s", (more) => {
  const catalog = join(tempFolder(), "bugs.yaml");
  const edit = { bug: "A bug.", about: "policy", in: "src/core/rooms/spanner/incarnation.ts", replace: "above + 1" };
  const restart = {
    harmless: { ...edit, with: "1 + above" },
    unfinished: { ...edit, with: "((" },
    throwing: { ...edit, with: "nowhere" },
    exiting: { ...edit, with: "process.exit(0)" },
  };
  writeFileSync(catalog, JSON.stringify({ restart }));
  const { status, stdout } = mutants("--catalog", catalog, "--seeds", "1..2", "--no-scenarios", ...more);
  expect(stdout).toMatch(
    /SURVIVED 2 seeds\n.*A bug.\n.*reached in 2 seeds, without an objection\n.*changed no run\n.*BROKEN: Build failed.*\n.*BROKEN: .*nowhere is not defined\n.*ended with 0.\n0 of 4 killed/u,
  );
  expect(status).toBe(1);
});

test("mutants that hang, throw or leave something behind are found, and spoil no other", () => {
  const catalog = join(tempFolder(), "bugs.yaml");
  const edit = (path: string, replace: string, edited: string) => ({
    bug: "A bug.",
    in: `src/core/${path}.ts`,
    replace,
    with: edited,
  });
  const atStart = (code: string) => edit("rooms/spanner/incarnation", "above + 1", `(() => { ${code} })()`);
  const check = "if (!condition) throw new Bug(text);";
  const faults = {
    loop: atStart("for (;;) try { while (true); } catch {}"),
    memory: atStart("const kept = []; for (;;) kept.push(new Array(1e6).fill(1.5));"),
    leftover: atStart("Math.max = null; return above + 1;"),
    events: edit("driver/driver", "return ports.wake(machine.deadline()?.at);", "return ports.wake(0);"),
    costly: edit(
      "bolt/bolt",
      "this.#world.isInStep = true;",
      "this.#world.isInStep = true; for (let n = 0; n < 1e5; n++);",
    ),
    loading: edit("policy/kinds/kind", "{ ...declaration, name }", "null.field"),
    constant: edit("kernel/digest", "let implementation = portableSha256;", "let implementation = null.field;"),
    unreached: edit("kernel/assert", "impossible case:", "no such case:"),
    undecisive: edit("kernel/assert", check, "if (((!condition) && false)) throw new Bug(text);"),
  };
  writeFileSync(catalog, JSON.stringify({ faults }));
  const { stdout } = mutants(
    "--catalog",
    catalog,
    ..."--together --no-scenarios --about policy --seeds 1..1 -o json".split(" "),
  );
  const found = (oracle: string, text: RegExp) => ({
    result: "broken",
    oracle,
    text: expect.stringMatching(text) as unknown,
  });
  expect(Object.fromEntries(reportsIn(stdout).map((report) => [report.name, report]))).toMatchObject({
    loop: found("hang", /`while \(true\)` in src\/core\/rooms\/spanner\/incarnation.ts/u),
    memory: found("hang", /out of memory/u),
    leftover: found("exception", /Math.max/u),
    events: found("hang", /time stands still/u),
    costly: found("hang", /turns of loops/u),
    loading: found("exception", /^Cannot read properties of null/u),
    constant: found("exception", /^Cannot read properties of null/u),
    unreached: { result: "survived", seeds_reached: 0, failing_anyway: [] },
    undecisive: { result: "survived", seeds_reached: 1, seeds_changed: 0, failing_anyway: [] },
  });
});

test("written scenarios find a bug that the seeds miss, and the summary counts only bugs that change a run", () => {
  const folder = tempFolder();
  const scenario = join(folder, "scenarios", "pinned.yaml");
  const steps = ["do: found", "do: pin, hostname: a.example.org, to: b1, id: pin"].map(
    (step, at) => `{at: ${at + 1}s, on: b1, ${step}}`,
  );
  mkdirSync(dirname(scenario));
  writeFileSync(
    scenario,
    `name: pinned\nbolts: {count: 1}\nsteps: [${steps.join()}]\nexpect: [{at: 5s, expect: {noted: pinned}}]\n`,
  );
  const edit = (path: string, replace: string, edited: string) => ({
    bug: "A bug.",
    about: "policy",
    in: `src/core/rooms/spanner/${path}.ts`,
    replace,
    with: edited,
  });
  const bugs = {
    unnoted: edit("membership/claim", 'what: "pinned"', 'what: "claimed"'),
    harmless: edit("incarnation", "above + 1", "1 + above"),
    unnoticed: edit(
      "gossip/hot-push",
      'links) ctx.tell(id, { type: "row", row });',
      'links) for (const _ of "ab") ctx.tell(id, { type: "row", row });',
    ),
  };
  writeFileSync(join(folder, "bugs.yaml"), JSON.stringify({ bugs }));
  const { status, stdout } = mutants(
    `--catalog=${join(folder, "bugs.yaml")}`,
    `--scenarios=${dirname(scenario)}`,
    "--together",
    "--seeds=1..1",
  );
  expect(stdout).toMatch(
    /unnoted .* killed in .*pinned.yaml by expect[^]*in 1 of \d written scenarios?\n +changed no run\n[^]* changes a run\n/u,
  );
  expect(stdout).toContain("1 of 3 killed, or of 2 without");
  expect(status).toBe(1);
});

test("a drawn sample is saved as a catalog, which is not overwritten", () => {
  const file = join(tempFolder(), "sample.yaml");
  const save = () =>
    mutants(..."--draw 9 --from gossip,roster --except roster --about convergence --save".split(" "), file);
  const { stdout } = save();
  expect(stdout.match(/ convergence src\/core\/rooms\/spanner\/gossip\//gu)).toHaveLength(9);
  expect(mutants("--catalog", file, "--list").stdout).toBe(stdout);
  expect(save()).toMatchObject({ status: 2, stderr: expect.stringContaining("FILE_NOT_WRITTEN") as unknown });
});

test.for([
  ["--draw 0", "1 to 1000"],
  ["--from gossip", "add --draw"],
  ["--draw 5 --from gosip", "no sources below src"],
  ["--draw 5 --from sim", "no sources below src"],
  ["--draw 5 --from roster gossip", "with commas"],
  ["--draw 5 --from gossip --except rooms", "no place for a bug"],
  ["--draw 5 --catalog bugs.yaml", "cannot be used with"],
] as const)("mutants %s is refused", ([words, said]) => {
  expect(mutants(...words.split(" "))).toMatchObject({ status: 2, stderr: expect.stringContaining(said) as unknown });
});

test("areas and names choose mutants, and a misspelled one is refused", () => {
  const listed = reportsIn(mutants("tokens", "no-jump", "--list", "-o", "json").stdout);
  expect(new Set(listed.map(({ area }) => area))).toEqual(new Set(["tokens", "gossip"]));
  const { status, stderr } = mutants("tokns");
  expect({ status, stderr }).toEqual({
    status: 2,
    stderr: expect.stringMatching(/^BAD_USAGE: .*Next: vigosim mutants tokens/u) as unknown,
  });
});
