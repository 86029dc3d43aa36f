/** vigosim as its users run it: the compiled program in processes of its own. */
import { expect, test } from "vitest";
import { mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { root, runsOf, vigosim } from "../support/run-vigosim.ts";
import { tempFolder } from "../support/temp-folder.ts";
import { TrialFleet } from "../support/trial-fleet.ts";

test("compare names the first event that differs, with the inputs of both runs", async () => {
  const log = join(tempFolder(), "log.jsonl");
  const compare = ["compare", "scenarios/admission/found-and-join.yaml"];
  const [twice] = await Promise.all([vigosim(compare), vigosim([...compare, "--save", log])]);
  expect(twice.code).toBe(0);
  expect(twice.stdout.slice(0, 4)).toBe("same");
  const saved = readFileSync(log, "utf8");
  const equal = saved.split("\n").findIndex((line) => line.includes('"dialled"'));
  writeFileSync(log, saved.replaceAll('"dialled"', '"planted"'));
  const [other, wrong] = await Promise.all([
    vigosim([...compare, "--with", log]),
    vigosim([...compare, "--with", "README.md"]),
  ]);
  expect(other.code).toBe(1);
  expect(wrong.code).toBe(2);
  expect(other.stdout).toContain(`after ${equal} equal events`);
  expect(other.stdout).toMatch(/first: event .*\n +inputs: .*dialled.*\n +second: event .*\n +inputs: .*planted/u);
  expect(other.stdout).toContain("they differ in inputs.0.why");
  expect(wrong.stderr).toContain("Line 1 of the file");
});

test("SM-3 admission scenarios pass in bytes with real Ed25519", async () => {
  const ended = await vigosim(["run", "scenarios/admission", "--bytes", "--real-crypto", "-o", "json"]);
  expect(runsOf(ended).filter(({ ok }) => !ok)).toEqual([]);
});

test("SM-6 a violation: exit 1, the reason, a JUnit report; what proves nothing is one", async () => {
  const folder = tempFolder();
  const file = join(folder, "wrong.yaml");
  writeFileSync(
    file,
    [
      "name: wrong & <odd>",
      "bolts: {count: 2}",
      "steps:",
      "  - {at: 0s, do: found, on: b1}",
      "expect:",
      "  - {finally: {members: [b1, b2]}}",
      "  - {finally: {bolt: b2, is: unadmitted}}",
      "settle: 10s",
      "",
    ].join("\n"),
  );
  const junit = join(folder, "junit.xml");
  const ended = await vigosim(["run", file, "-o", "json", "--junit", junit]);
  expect(ended.code).toBe(1);
  const texts = runsOf(ended)[0]?.violations.map(({ text }) => text) ?? [];
  expect(texts).toHaveLength(2);
  expect(texts.join("\n")).toContain("does not hold at the end");
  const xml = readFileSync(junit, "utf8");
  expect(xml).toContain('<testsuite name="wrong &amp; &lt;odd&gt;" tests="1" failures="1" errors="0"');
  // Jenkins reads only the first failure of a case, and GitLab only its text.
  const [failure = "", ...more] = xml.match(/(?<=<failure [^>]*>)[^<]*/gu) ?? [];
  expect(more).toEqual([]);
  for (const text of texts) expect(failure).toContain(text);
  expect(failure).toContain(`again: vigosim run ${file} --seed 1`);
});

test("a bad scenario: exit 2, every problem with its line", async () => {
  const file = join(tempFolder(), "bad.yaml");
  writeFileSync(
    file,
    [
      "name: bad",
      "bolts: {count: 2}",
      "steps:",
      "  - {at: 0s, do: fond, on: b1}",
      "  - {at: 1s, do: found, on: b3}",
      "",
    ].join("\n"),
  );
  const ended = await vigosim(["run", file]);
  expect(ended.code).toBe(2);
  expect(ended.stderr).toMatch(/bad\.yaml:4:\d+ SCENARIO_INVALID/u);
  const missing = await vigosim(["validate", join(tempFolder(), "none.yaml")]);
  expect(missing.code).toBe(2);
  expect(missing.stderr.includes("SCENARIO_MISSING")).toBe(true);
});

test("a scenario that takes more memory than there is: left out of its folder, refused by its name", async () => {
  const folder = tempFolder();
  const small = join(folder, "small.yaml");
  const large = join(folder, "large.yaml");
  const text = "bolts: {count: 1}\nsteps:\n  - {at: 0s, do: found, on: b1}\nsettle: 1s\n";
  writeFileSync(small, `name: small\n${text}`);
  writeFileSync(large, `name: large\nheap: 600MiB\n${text}`);
  const heap = (mebibytes: number): string[] => [`--max-old-space-size=${mebibytes}`];
  const ofFolder = await vigosim(["run", folder, "-o", "json"], heap(300));
  expect(ofFolder.code).toBe(0);
  expect(runsOf(ofFolder).map(({ scenario }) => scenario)).toEqual(["small"]);
  expect(ofFolder.stderr).toContain(`Next: NODE_OPTIONS=--max-old-space-size=600 vigosim run ${large}`);
  const onlyLarge = join(folder, "of its own");
  mkdirSync(onlyLarge);
  renameSync(large, join(onlyLarge, "large.yaml"));
  const nothingLeft = await vigosim(["run", onlyLarge], heap(300));
  expect({ code: nothingLeft.code, stderr: nothingLeft.stderr }).toEqual({
    code: 2,
    stderr: expect.stringContaining(`'${onlyLarge}/large.yaml'`) as unknown,
  });
  renameSync(join(onlyLarge, "large.yaml"), large);
  const named = await vigosim(["run", small, large], heap(300));
  expect(named.code).toBe(2);
  expect(named.stdout).toBe("");
  expect(named.stderr.split(":")[0]).toBe("SCENARIO_LARGE");
  expect((await vigosim(["run", folder], heap(600))).stdout).toContain("2 passed");
});

test("more agents than fit are refused at once, and clones that do not fit when memory ends", async () => {
  const file = join(tempFolder(), "many.yaml");
  const enroll = (envoys: number): string =>
    `- {at: 1s, do: enroll, on: b1, envoys: ${envoys}, hostname: "h{n}.b1.example.com"}\n`;
  const clones = '- {at: 2s, fault: agent-clone, envoys: "*"}\n'.repeat(3_000);
  for (const [steps, words] of [
    [enroll(100_000), "takes at least"],
    [enroll(1_000) + clones, "took more than"],
  ]) {
    writeFileSync(file, `name: many\nbolts: {count: 1}\nsteps:\n- {at: 0s, do: found, on: b1}\n${steps}`);
    const { code, stderr } = await vigosim(["run", file], ["--max-old-space-size=64", "--max-semi-space-size=16"]);
    expect({ code, stderr }).toEqual({
      code: 2,
      stderr: expect.stringMatching(new RegExp(`^SCENARIO_LARGE: .*${words}`, "u")) as unknown,
    });
  }
});

test("new writes a scenario that passes; a file that is there stays as it is", async () => {
  const folder = tempFolder();
  const file = join(folder, "first.yaml");
  expect(await vigosim(["new", file])).toMatchObject({ code: 0, stderr: "" });
  expect((await vigosim(["run", file])).stdout).toMatch(/^pass /u);
  writeFileSync(file, "mine");
  for (const [path, why] of [
    [file, "There is such a file already, and it was not touched."],
    [join(folder, "none", "first.yaml"), "It cannot be written (ENOENT)."],
  ] as const) {
    const refused = await vigosim(["new", path]);
    expect({ code: refused.code, stdout: refused.stdout }).toEqual({ code: 2, stdout: "" });
    expect(refused.stderr).toBe(`FILE_NOT_WRITTEN: ${why} Value: "${path}". Next: vigosim new ANOTHER-NAME.yaml\n`);
  }
  expect(readFileSync(file, "utf8")).toBe("mine");
});

test("a bolt's status in the middle of a story", async () => {
  const file = "scenarios/gossip/stale-peer-and-recovery.yaml";
  const during = await vigosim(["run", file, "--until", "90s", "--show", "b1"]);
  expect({ code: during.code, stderr: during.stderr }).toEqual({ code: 0, stderr: "" });
  expect(during.stdout).toMatch(/^b3 .*stale, link down/mu);
  const before = await vigosim(["run", file, "--until", "50s", "--show", "b1", "-o", "json"]);
  const bolts = (JSON.parse(before.stdout) as { bolts: { name: string; marks: string[] }[] }).bolts;
  expect(bolts.map(({ name, marks }) => [name, marks])).toContainEqual(["b3", []]);
  const traced = await vigosim(["run", file, "--until", "50s", "--show", "b1", "--trace", "trace.jsonl"]);
  expect(traced.code).toBe(0);
  expect(traced.stderr).toContain("--trace has no effect beside --until");
  for (const [args, code] of [
    [["--until", "90s", "--show", "b9"], "BOLT_UNKNOWN"],
    [["--until", "90s"], "USAGE_INVALID"],
  ] as const) {
    const refused = await vigosim(["run", file, ...args]);
    expect(refused.code).toBe(2);
    expect(refused.stderr.includes(code)).toBe(true);
  }
});

test("random scenarios are judged like files, the same way in one thread as in two", async () => {
  const folder = join(tempFolder(), "failures");
  const order = ["fuzz", "--about", "membership", "--seeds", "1..2", "--out", folder, "-o", "json"];
  const [one, two] = await Promise.all([vigosim(order), vigosim([...order, "--jobs", "2"])]);
  expect(one).toMatchObject({ code: 0, stderr: "" });
  expect(runsOf(one).map(({ scenario }) => scenario)).toEqual([1, 2].map((seed) => `fuzz membership ${seed}`));
  expect(runsOf(two).map(({ fingerprint }) => fingerprint)).toEqual(runsOf(one).map(({ fingerprint }) => fingerprint));
  const refused = await vigosim(["fuzz", "--seed", "1", "--out", join(root, "package.json")]);
  expect(refused.code).toBe(2);
  expect(refused.stderr.split(":")[0]).toBe("REPORT_UNWRITTEN");
  expect((await vigosim(["fuzz", "--seed", "1", "--out", "/proc/none/below"])).code).toBe(2);
  expect((await vigosim(["fuzz", "--about", "weather"])).code).toBe(2);
});

test("a rehearsal prints how far each version gets, and writes scenarios that pass", async () => {
  const folder = tempFolder();
  const spanner = join(folder, "ours.yaml");
  const enrolled = "{at: 1s, do: enroll-hosts, on: b1, hostnames: [web1.b1.example.com, web2.b1.example.com]}";
  writeFileSync(
    spanner,
    `name: ours\nbolts: {count: 1, checkin: 10s, each: {b1: {standalone: true}}}\nsteps: [${enrolled}]\n`,
  );
  const args = ["rehearse", spanner, "--stacks", "scenarios/stacks/v2", "--base", "scenarios/stacks/v1"];
  const { code, stdout } = await vigosim([...args, "--out", join(folder, "cases"), "-o", "json"]);
  const cases = [
    { version: "good", state: "finished", reached: 2, harmed: 0 },
    { version: "fails", state: "halted", reached: 1, harmed: 1 },
    { version: "cuts-off", state: "halted", reached: 1, harmed: 1 },
  ];
  expect(code).toBe(0);
  expect(JSON.parse(stdout)).toMatchObject({ cases });
  expect(runsOf(await vigosim(["run", join(folder, "cases"), "-o", "json"])).map(({ ok }) => ok)).toEqual([
    true,
    true,
    true,
  ]);
  const wrong = await vigosim([...args, "--regions", "east"]);
  expect(wrong.code).toBe(2);
  expect(wrong.stderr.split(":")[0]).toBe("USAGE_INVALID");
});

test("a live spanner is imported with the trust that vigocli has, and the scenario passes", async () => {
  const fleet = await TrialFleet.founded({ names: ["east", "west"], multicast: "off" });
  const east = fleet.server("east");
  const file = join(tempFolder(), "ours.yaml");
  try {
    const imported = await vigosim(["import", "--hostnames", "--config", east.configFile, "--out", file]);
    expect({ code: imported.code, stderr: imported.stderr }).toEqual({ code: 0, stderr: "" });
    const again = await vigosim(["import", "--config", east.configFile, "--out", file]);
    expect(again.code).toBe(2);
    expect(again.stderr.split(":")[0]).toBe("FILE_NOT_WRITTEN");
  } finally {
    await fleet.end();
  }
  expect(readFileSync(file, "utf8")).toContain("*.west.example.com");
  expect((await vigosim(["run", file])).code).toBe(0);
  const gone = await vigosim(["import", "--config", east.configFile]);
  expect(gone.code).toBe(1);
  expect(gone.stderr).toContain("UNREACHABLE");
  writeFileSync(file, "no status");
  const wrong = await vigosim(["import", "--status", file]);
  expect(wrong.code).toBe(2);
  expect(wrong.stderr.split(":")[0]).toBe("STATUS_INVALID");
});
