/** Files that are not what they should be, given to the programs that read them: server.yaml, scenarios, recordings. */
import { afterEach, expect, test } from "vitest";
import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, readdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { eventually, expectAnswer, type TrialServer } from "../../src/programs/trial/trial.ts";
import type { StatusJson } from "../../src/adapters/status/status-json.ts";
import { waitTimeoutMs } from "../support/timeouts.ts";
import { cliHere, expectRefusalLine, runProgram, type Ended } from "../support/run-program.ts";
import { tempFolder } from "../support/temp-folder.ts";
import { TrialFleet } from "../support/trial-fleet.ts";

let fleet: TrialFleet | null = null;
afterEach(async () => {
  await fleet?.end();
  fleet = null;
});

/** What no YAML file may be, for whatever program; with a part of the complaint. */
const badYaml: Readonly<Record<string, readonly [text: string | Uint8Array, complaint: string]>> = {
  bomb: [bombText(), "Aliases (*name) are not supported"],
  deep: [`a: ${"[".repeat(5_000)}${"]".repeat(5_000)}\n`, "deep"],
  staircase: [Array.from({ length: 600 }, (_, at) => `${" ".repeat(at)}a:\n`).join(""), "deep"],
  "a merge key": ["server: {<<: {a: 1}}\n", "Merge keys"],
  "a prototype": ["__proto__: {a: 1}\nconstructor: {b: 2}\n", "__proto__: This key is not allowed"],
  "a tag": ["server: !!js/function 'process.exit(0)'\n", "Tags (!name) are not supported"],
  "no number": ["server: {a: .nan, b: 1e400}\n", "finite"],
  twice: ["server: {}\nserver: {}\n", "appears twice"],
  noise: [Uint8Array.from({ length: 5_000 }, (_, at) => (at * 97 + 13) % 256), "bytes that are not UTF-8"],
  "another encoding": [new Uint8Array(Uint32Array.from(Buffer.from("server: {}\n")).buffer), "a zero character"],
  steering: ["server: {a: \u001b[2J}\n", "control character"],
  tabs: ["server:\n\tgrpc_listen: x\n", "Tabs are not allowed"],
  "a list": ["- a\n", "must be a map"],
  "two documents": ["server: {}\n---\nserver: {}\n", "second one begins here"],
  unclosed: ["server: {a: [1, 2\n", ""],
};

function bombText(): string {
  const names = ["a", "b", "c", "d", "e", "f", "g", "h", "i"];
  return names
    .map((name, at) => {
      const item = at === 0 ? "lol" : `*${names[at - 1] ?? ""}`;
      return `${name}: &${name} [${Array.from({ length: 9 }, () => item).join(", ")}]\n`;
    })
    .join("");
}

/** Lines of `FILE:LINE:COLUMN CODE ...`, then what to do next; nothing else, none of it able to steer a terminal. */
function expectProblems(text: string, file: string, code: string): readonly string[] {
  const all = text.trimEnd().split("\n");
  const lines = all.filter((line) => !line.startsWith(`${code}: `));
  expect(all.slice(lines.length).every((line) => /found\. .*Next: \S/u.test(line))).toBe(true);
  for (const line of lines) {
    expect(line.startsWith(`${file}:`)).toBe(true);
    expect(line.slice(file.length)).toMatch(new RegExp(`^:[1-9]\\d*:[1-9]\\d* ${code} \\S.*[.?"]`, "u"));
  }
  // eslint-disable-next-line no-control-regex -- looking for them is the point
  expect(text).not.toMatch(/[\u0000-\u0009\u000b-\u001f\u007f-\u009f\u202a-\u202e]/u);
  return lines;
}

function placeOf(line: string, file: string): string {
  return /^:(\d+:\d+) /u.exec(line.slice(file.length))?.[1] ?? "";
}

/** The bad YAML files in a folder of their own, by their names above. */
function badFiles(): ReadonlyMap<string, string> {
  const folder = tempFolder();
  return new Map(
    Object.entries(badYaml).map(([name, [text]]) => {
      const file = join(folder, `${name}.yaml`);
      writeFileSync(file, text);
      return [name, file] as const;
    }),
  );
}

/** What was said of this file says what is wrong with it. */
function expectComplaint(name: string, file: string, { code, out, err }: Ended, refusal: string): void {
  expect({ name, code, out }).toEqual({ name, code: 2, out: "" });
  expect({ name, err }).toEqual({ name, err: expect.stringContaining(badYaml[name]?.[1] ?? "?") as unknown });
  expect([name, expectProblems(err, file, refusal).length > 0]).toEqual([name, true]);
}

const wrongConfig = `server:
  grpc_listn: ":1530"
  api_listen: 8443
  tls_sans: [ok.example.com, "-bad-"]
spanner:
  mode: hub
  role: spoke
  hub_addr: "10.0.0.1:1530"
  name: "bad\\e[2Jname"
  patterns: ["[", "*.example.com"]
  snapshot: {tier1_interval: 5}
log: {level: loud, format: jsn}
polcy: {}
`;

test("T43 every mistake of a server.yaml at once: place, value escaped, word meant, retired words", async () => {
  const file = join(tempFolder(), "server.yaml");
  writeFileSync(file, wrongConfig);
  const { code, out, err } = await runProgram("vigosrv", ["--config", file]);
  expect({ code, out }).toEqual({ code: 2, out: "" });
  const lines = expectProblems(err, file, "CONFIG_INVALID");
  const places = ["2:3", "3:15", "4:30", "6:9", "7:3", "8:3", "9:9", "10:14", "11:30", "12:14", "12:28", "13:1"];
  expect(lines.map((line) => placeOf(line, file))).toEqual(places);
  for (const meant of ["grpc_listen", "json", "policy"]) expect(err).toContain(`Did you mean ${meant}?`);
  for (const word of ["mode hub", "key role", "key hub_addr"]) expect(err).toContain(`The ${word} was retired.`);
  expect(err).toContain("bad\\u001b[2Jname");
  // The same from vigocli.
  const shown = await cliHere(["config", "validate", file]);
  expect({ code: shown.code, out: shown.out }).toEqual({ code: 2, out: "" });
  expect(shown.err).toBe(err);
  expect(readdirSync(join(file, ".."))).toEqual(["server.yaml"]);
});

test("RD-2 T47 bombs, wrong encodings and what YAML is else abused for never become a config", async () => {
  for (const [name, file] of badFiles()) {
    expectComplaint(name, file, await cliHere(["config", "validate", file]), "CONFIG_INVALID");
    // The server reads it by the same way; a running one is given all of them below.
    if (!["bomb", "noise"].includes(name)) continue;
    expectComplaint(name, file, await runProgram("vigosrv", ["--config", file]), "CONFIG_INVALID");
  }
});

test("RD-2 T47 files that are huge, endless or no files are refused unread", async () => {
  const folder = tempFolder();
  const at = (name: string): string => join(folder, name);
  writeFileSync(at("huge.yaml"), `a: ${"x".repeat(3_000_000)}\n`);
  writeFileSync(at("large.yaml"), `a: ${"x".repeat(300_000)}\n`);
  symlinkSync("/dev/zero", at("endless.yaml"));
  execFileSync("mkfifo", [at("pipe.yaml")]);
  mkdirSync(at("folder.yaml"));
  const codes = {
    huge: "FILE_TOO_LARGE",
    endless: "STORAGE_DENIED",
    pipe: "STORAGE_DENIED",
    folder: "STORAGE_DENIED",
  };
  for (const [name, code] of Object.entries(codes)) {
    const { err, ...ended } = await runProgram("vigosrv", ["--config", at(`${name}.yaml`)]);
    expect({ name, ended }).toEqual({ name, ended: { code: 2, out: "" } });
    expectRefusalLine(err, code);
  }
  for (const [name, code] of Object.entries({ large: "CONFIG_INVALID", missing: "CONFIG_MISSING" })) {
    const { err, ...ended } = await runProgram("vigosrv", ["--config", at(`${name}.yaml`)]);
    expect({ name, ended }).toEqual({ name, ended: { code: 2, out: "" } });
    expectProblems(err, at(`${name}.yaml`), code);
  }
});

/** Writes it, asks for a reload, and waits until the server has refused it. */
async function reloadRefused(server: TrialServer, text: string | Uint8Array): Promise<void> {
  const refusals = (): number => server.log().split("nothing was changed").length;
  const before = refusals();
  writeFileSync(server.configFile, text);
  server.signal("SIGHUP");
  await eventually(
    () => Promise.resolve(refusals() > before),
    waitTimeoutMs,
    () => server.log(),
  );
}

test("SV-5 T47 a running server given any of them goes on with the config it has", async () => {
  fleet = await TrialFleet.founded({ names: ["east"], multicast: "off" });
  const east = fleet.server("east");
  const good = readFileSync(east.configFile, "utf8");
  const statusOf = async (): Promise<StatusJson> => expectAnswer(await east.ask("status", {}), "status").status;
  // The PROFILE that follows founding is part of the digest.
  await eventually(
    async () => (await statusOf()).bolts[0]?.version !== null,
    waitTimeoutMs,
    () => east.log(),
  );
  const before = await statusOf();
  const texts = [...Object.values(badYaml).map(([text]) => text), `a: ${"x".repeat(3_000_000)}\n`, wrongConfig];
  for (const text of texts) await reloadRefused(east, text);
  const after = await statusOf();
  expect({ phase: after.phase, digest: after.digest, rows: after.rows }).toEqual({
    phase: before.phase,
    digest: before.digest,
    rows: before.rows,
  });
  writeFileSync(east.configFile, good.replace("*.east.example.com", "*.orient.example.com"));
  east.signal("SIGHUP");
  await eventually(
    async () => (await statusOf()).bolts[0]?.patterns.includes("*.orient.example.com") === true,
    waitTimeoutMs,
    () => east.log(),
  );
});

const wrongScenario = `name: wrong
bolts: {count: 1000000000, nmaes: [a]}
steps:
  - {at: 0s, do: fond, on: b1}
  - {at: 1s, do: run, command: "rm -rf /"}
  - {at: 2s, do: found, on: b1, file: /etc/passwd}
settle: 100000d
expects: []
`;

test("SM-5 T48 every mistake of a scenario at once; it can name no file, run nothing and ask for no more", async () => {
  const file = join(tempFolder(), "wrong.yaml");
  writeFileSync(file, wrongScenario);
  const { code, out, err } = await runProgram("vigosim", ["run", file]);
  expect({ code, out }).toEqual({ code: 2, out: "" });
  const lines = expectProblems(err, file, "SCENARIO_INVALID");
  expect(lines.map((line) => placeOf(line, file))).toEqual(["2:16", "2:28", "4:18", "5:18", "6:33", "7:9", "8:1"]);
  for (const meant of ["found", "expect"]) expect(err).toContain(`Did you mean ${meant}?`);
});

test("SM-5 T47 T48 bombs, wrong encodings and what YAML is else abused for never become a scenario", async () => {
  const files = badFiles();
  const { err, ...ended } = await runProgram("vigosim", ["run", ...files.values()]);
  for (const [name, file] of files) {
    const own = err.split(/^(?=\/)/mu).filter((line) => line.startsWith(`${file}:`));
    expectComplaint(name, file, { ...ended, err: own.join("") }, "SCENARIO_INVALID");
  }
});

test("SM-5 T42 T48 scenarios that are huge, endless, elsewhere or none are refused, and recordings too", async () => {
  const folder = tempFolder();
  const at = (name: string): string => join(folder, name);
  writeFileSync(at("huge"), `name: ${"x".repeat(6_000_000)}\n`);
  writeFileSync(at("many"), Array.from({ length: 60_000 }, (_, key) => `k${key}: ${key}\n`).join(""));
  symlinkSync("/dev/zero", at("endless"));
  execFileSync("mkfifo", [at("pipe")]);
  mkdirSync(at("none"));
  mkdirSync(at("linked"));
  writeFileSync(at("good.yaml"), "name: a\nbolts: {count: 1}\nsteps: [{at: 0s, do: found, on: b1}]\n");
  symlinkSync(at("good.yaml"), at("linked/good.yaml"));
  const names = ["huge", "many", "endless", "pipe", "none", "linked", "missing"];
  const played = await runProgram("vigosim", ["run", ...names.map(at)]);
  expect(played.code).toBe(2);
  expect(played.out).toBe("");
  expect(played.err.length < 65_536).toBe(true);
  for (const name of names) {
    const file = name === "linked" ? at("linked/good.yaml") : at(name);
    const own = played.err.split(/^(?=\/)/mu).filter((line) => line.startsWith(`${file}:`));
    const code = ["none", "missing"].includes(name) ? "SCENARIO_MISSING" : "SCENARIO_INVALID";
    expect([name, expectProblems(own.join(""), file, code).length > 0]).toEqual([name, true]);
  }
  writeFileSync(at("noise"), badYaml["noise"]?.[0] ?? "");
  writeFileSync(at("empty"), "");
  for (const name of ["noise", "empty", "endless", "pipe", "none", "missing"]) {
    const { err, ...ended } = await runProgram("vigosim", ["replay", at(name)]);
    expect({ name, ended }).toEqual({ name, ended: { code: 2, out: "" } });
    expectRefusalLine(err, name === "noise" ? "RECORDING_UNREADABLE" : "RECORDING_MISSING");
  }
});

test("T43 a scenario's name cannot steer a terminal, and a report that cannot be written is said", async () => {
  const file = join(tempFolder(), "hostile.yaml");
  const steps = "steps: [{at: 0s, do: found, on: b1}]\nexpect: [{finally: {members: [b1]}}]\n";
  writeFileSync(file, `name: "bad\\u001b[2J\\u202e"\nbolts: {count: 1}\n${steps}`);
  for (const form of ["text", "json", "jsonl"]) {
    const { code, out } = await runProgram("vigosim", ["run", file, "-o", form]);
    expect({ form, code }).toEqual({ form, code: 0 });
    expect({ form, out }).toEqual({
      form,
      // eslint-disable-next-line no-control-regex -- looking for them is the point
      out: expect.not.stringMatching(/[\u0000-\u0009\u000b-\u001f\u007f-\u009f\u202e]/u) as unknown,
    });
  }
  // Before anything is played: a campaign of hours would end in nothing.
  for (const option of ["--junit", "--trace", "--report"]) {
    const { err, ...ended } = await runProgram("vigosim", ["run", file, option, join(file, "nowhere")]);
    expect(ended).toEqual({ code: 2, out: "" });
    expectRefusalLine(err, "REPORT_UNWRITTEN");
  }
});
