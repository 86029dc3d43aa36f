/** `vigosim mutants` as a process. */
import { statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { mutants, reportsIn } from "../support/run-mutants.ts";
import { programs } from "../support/run-program.ts";
import { tempFolder } from "../support/temp-folder.ts";

test("MU-2 SM-9 oracles kill planted bugs, which reach no file", () => {
  const files = [programs.vigosim, join(import.meta.dirname, "../../src/core/rooms/policy/history.ts")];
  const before = files.map((file) => statSync(file).mtimeMs);
  const oracles = {
    "invite-spent-twice": "I3",
    "past-beacon-ignored": "I21",
    "oldest-policy-served": "I17",
    "rollback-pushed-at-home": "I18",
    "sb-1-serves-from-copy": "I16",
    "sb-4-sent-before-sync": "I14",
    "sb-6-falls-back": "I15",
    "stale-by-wrong-interval": "P10",
    "rollback-to-wrong-version": "P2",
    "page-skips-a-row": "P5",
    "push-runs-nothing": "P2",
  };
  const { status, stdout } = mutants(...Object.keys(oracles), "--seeds", "1..20", "--jobs", "2", "-o", "json");
  expect(Object.fromEntries(reportsIn(stdout).map(({ name, oracle }) => [name, oracle]))).toEqual(oracles);
  for (const report of reportsIn(stdout)) expect(report.seeds_to_kill).toBe(report.seed);
  expect(status).toBe(0);
  expect(files.map((file) => statSync(file).mtimeMs)).toEqual(before);
});

test("SM-9 the topic convergence kills the bugs of merging, views, invites and freshness", () => {
  const { status, stdout } = mutants(
    ..."merge view tokens freshness --about convergence --seeds 1..50 --jobs 2".split(" "),
  );
  expect({ status, stdout }).toEqual({
    status: 0,
    stdout: expect.stringMatching(/first-profile-stays .* I6 equal-digests: a replica/u) as unknown,
  });
});

test.for([[], ["--together"]])("a mutant that survives, does not compile or throws is not killed %s", (more) => {
  const catalog = join(tempFolder(), "bugs.yaml");
  const edit = { bug: "A bug.", about: "policy", in: "src/core/rooms/incarnation.ts", replace: "above + 1" };
  const restart = {
    harmless: { ...edit, with: "1 + above" },
    unfinished: { ...edit, with: "((" },
    throwing: { ...edit, with: "nowhere" },
    exiting: { ...edit, with: "process.exit(0)" },
  };
  writeFileSync(catalog, JSON.stringify({ restart }));
  const { status, stdout } = mutants("--catalog", catalog, "--seeds", "1..2", ...more);
  expect(stdout).toMatch(
    /SURVIVED 2 seeds\n.*BROKEN: Build failed.*\n.*BROKEN: .*nowhere is not defined\n.*ended with 0.\n0 of 4 killed/u,
  );
  expect(status).toBe(1);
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
