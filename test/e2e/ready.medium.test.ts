/**
 * A checkout makes itself ready: a tiny checkout in a temporary folder, the real .ci/ready.mjs and compiler, and an
 * npm that only writes down that it was asked and lays out what an install would.
 */
import { execFileSync, spawn } from "node:child_process";
import {
  appendFileSync,
  chmodSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, afterEach, beforeEach, expect, test } from "vitest";
import { entryPoints } from "../../src/packaging/bundle/programs.ts";

const top = fileURLToPath(new URL("../../", import.meta.url));
const program = `process.stdout.write("program " + process.pid + "\\n");\n`;
const stubbornProgram = `process.on("SIGTERM", () => { console.log("asked to stop"); process.exit(7); });
setInterval(() => {}, 1000);
console.log("up");
`;

interface Ended {
  readonly code: number | null;
  readonly out: string;
  readonly err: string;
}

let folder = "";
let started = "";

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "vigo-ready-"));
  for (const path of [".ci/ready.mjs", "src/packaging/bundle", "tsconfig.base.json", "src/programs/bin"])
    cpSync(join(top, path), join(folder, path), { recursive: true });
  put("package.json", '{"name":"tiny","version":"1.0.0","type":"module"}');
  putLock("1.0.0");
  for (const path of entryPoints.server) put(path, "");
  put("src/programs/server/main.ts", program);
  put(
    ".ci/tiny.mjs",
    'import { run } from "../src/programs/bin/run.mjs";\nawait run("src/programs/server/main.js", ["vigolicense"]);\n',
  );
  put(
    "bin/npm",
    `#!${process.execPath}
import { appendFileSync, cpSync, existsSync, mkdirSync, rmSync, symlinkSync } from "node:fs";
if (process.argv[2] === "ping") process.exit(existsSync("npm-offline") ? 1 : 0);
if (existsSync("npm-hangs")) {
  rmSync("npm-hangs");
  for (const parent = process.ppid; process.ppid === parent; ) await new Promise((done) => setTimeout(done, 20));
  process.exit(1);
}
appendFileSync("npm.log", process.argv.slice(2).join(" ") + "\\n");
if (existsSync("npm-fails")) {
  rmSync("npm-fails");
  mkdirSync("node_modules/half", { recursive: true });
  process.exit(1);
}
rmSync("node_modules", { recursive: true, force: true });
mkdirSync("node_modules/@types", { recursive: true });
for (const name of ["typescript-native", "@types/node", "undici-types", "esbuild"]) {
  symlinkSync(${JSON.stringify(join(top, "node_modules"))} + "/" + name, "node_modules/" + name);
}
cpSync("package-lock.json", "node_modules/.package-lock.json");
`,
  );
  chmodSync(join(folder, "bin/npm"), 0o755);
});

afterEach(() => {
  rmSync(folder, { recursive: true, force: true });
});

/** Makes the checkout one that was started before: the first one asked for is, the others are copies of it. */
async function startedBefore(): Promise<void> {
  if (started === "") {
    expect((await start()).code).toBe(0);
    started = mkdtempSync(join(tmpdir(), "vigo-started-"));
    execFileSync("cp", ["-a", `${folder}/.`, started]);
  } else execFileSync("cp", ["-a", `${started}/.`, folder]);
}

afterAll(() => {
  if (started !== "") rmSync(started, { recursive: true, force: true });
});

test("a build names its commit and whether sources differ from it, and a commit compiles nothing", async () => {
  await startedBefore();
  const env = { ...process.env, GIT_COMMITTER_DATE: "2027-01-02T03:04:05Z" };
  const git = (words: string): string =>
    execFileSync("git", `-c user.name=a -c user.email=a@b ${words}`.split(" "), { cwd: folder, env, encoding: "utf8" });
  const commit = (): string => {
    for (const words of ["add src package-lock.json", "commit -qm more"]) git(words);
    return `1.0.0+20270102030405.g${git("rev-parse HEAD").slice(0, 8)}`;
  };
  expect(readFileSync(join(folder, ".build/run/VERSION"), "utf8")).toBe("1.0.0+0.unknown\n");
  git("init -q -b main");
  const first = commit();
  put("src/programs/server/main.ts", 'export const softwareVersion = "none";\nconsole.log(softwareVersion);\n');
  expect((await start()).out).toBe(`${first}.dirty\n`);
  const second = commit();
  expect(await start()).toEqual({ code: 0, out: `${second}\n`, err: "" });
});

function put(path: string, text: string): void {
  mkdirSync(dirname(join(folder, path)), { recursive: true });
  writeFileSync(join(folder, path), text);
}

function putLock(version: string): void {
  put("package-lock.json", JSON.stringify({ packages: { "": {}, "node_modules/typescript-native": { version } } }));
}

function begin(
  script: string,
  env: Record<string, string> = {},
  uid?: number,
): { pid: number; kill: () => void; err: () => string; ended: Promise<Ended> } {
  const child = spawn(process.execPath, script.split(" "), {
    cwd: folder,
    env: { ...process.env, PATH: `${join(folder, "bin")}:${process.env["PATH"] ?? ""}`, ...env },
    stdio: ["ignore", "pipe", "pipe"],
    ...(uid === undefined ? {} : { uid }),
  });
  let out = "";
  let err = "";
  child.stdout.setEncoding("utf8").on("data", (text: string) => {
    out += text;
    if (out.endsWith("up\n")) child.kill("SIGTERM");
  });
  child.stderr.setEncoding("utf8").on("data", (text: string) => (err += text));
  const ended = new Promise<Ended>((done) => child.on("close", (code) => done({ code, out, err })));
  return { pid: child.pid ?? 0, kill: () => child.kill("SIGKILL"), err: () => err, ended };
}

const start = (script = ".ci/tiny.mjs", env: Record<string, string> = {}): Promise<Ended> => begin(script, env).ended;

function installs(): number {
  const log = join(folder, "npm.log");
  return existsSync(log) ? readFileSync(log, "utf8").trim().split("\n").length : 0;
}

test("TI-19 the first start installs and compiles, the second does nothing and says nothing", async () => {
  const first = await start();
  expect(first).toMatchObject({ code: 0, out: expect.stringMatching(/^program \d+\n$/) as string });
  expect(first.err).toContain("installing packages");
  expect(first.err).toContain("compiling");
  const second = await start();
  expect(second).toMatchObject({ code: 0, out: expect.stringMatching(/^program \d+\n$/) as string, err: "" });
  expect(installs()).toBe(1);
});

test("TI-19 two started at once in a bare checkout install once and both run", async () => {
  const [one, other] = await Promise.all([start(), start()]);
  expect(one.code).toBe(0);
  expect(other.code).toBe(0);
  expect(installs()).toBe(1);
  const compiled = [one, other].filter(({ err }) => err.includes("compiling"));
  expect(compiled).toHaveLength(1);
});

test("TI-19 a start waits for the holder of the lock, and goes on when that is killed", async () => {
  put("npm-hangs", "");
  const holder = begin(".ci/tiny.mjs");
  await expect.poll(() => existsSync(join(folder, "npm-hangs"))).toBe(false);
  const waiter = begin(".ci/tiny.mjs");
  await expect.poll(waiter.err).toContain("waiting");
  holder.kill();
  expect((await waiter.ended).code).toBe(0);
});

test("TI-19 who may not write a checkout that changed is told who makes it ready", async () => {
  await startedBefore();
  put("src/programs/server/main.ts", `${program}// changed\n`);
  chmodSync(folder, 0o755);
  chmodSync(join(folder, ".build/.lock"), 0o444);
  // Root may write everything.
  const ended = await begin(".ci/tiny.mjs", {}, process.getuid?.() === 0 ? 65_534 : undefined).ended;
  expect(ended).toMatchObject({ code: 1, out: "" });
  expect(ended.err).toMatch(
    /^ready: not up to date, and this user cannot write .*; run node \.ci\/ready\.mjs as .*\.\n$/u,
  );
});

test("TI-19 a changed lock file installs again, and npm ci that left what is locked is taken as it is", async () => {
  await startedBefore();
  putLock("2.0.0");
  const again = await start();
  expect(again.code).toBe(0);
  expect(installs()).toBe(2);
  rmSync(join(folder, "node_modules", ".stamp"));
  expect((await start(".ci/ready.mjs vigolicense")).err).not.toContain("installing");
  expect(installs()).toBe(2);
});

test("TI-19 a failed install is told, and the next start installs again", async () => {
  put("npm-fails", "");
  expect(await start()).toMatchObject({
    code: 1,
    out: "",
    err: expect.stringContaining("could not be installed") as string,
  });
  expect((await start()).code).toBe(0);
  expect(installs()).toBe(2);
});

test("TI-19 without a registry, npm's cache is used, and else the registry is blamed", async () => {
  put("npm-offline", "");
  put("npm-fails", "");
  expect(await start()).toMatchObject({
    code: 1,
    err: expect.stringContaining("the registry does not answer") as string,
  });
  expect((await start()).code).toBe(0);
  expect(readFileSync(join(folder, "npm.log"), "utf8")).toMatch(/^(?:ci .* --offline\n){2}$/u);
});

test("TI-19 a changed source is compiled, and the chunk of a removed one is taken away", async () => {
  await startedBefore();
  const chunks = () => readdirSync(join(folder, ".build/run"), { recursive: true }).join();
  put("src/gone.ts", 'console.log("there");\n');
  put("src/programs/server/main.ts", 'await import("../../gone.ts");\n');
  expect([(await start()).out, chunks()]).toEqual(["there\n", expect.stringContaining("shared/server-")]);
  rmSync(join(folder, "src/gone.ts"));
  put("src/programs/server/main.ts", 'console.log("another");\n');
  expect([(await start()).out, chunks()]).toEqual(["another\n", expect.not.stringContaining("shared/server-")]);
});

test("TI-19 sources that do not compile are not run, not the second time either", async () => {
  await startedBefore();
  put("src/programs/server/main.ts", 'import { gone } from "./gone.ts";\nconsole.log(gone);\n');
  for (let time = 0; time < 2; time += 1) {
    const ended = await start();
    expect(ended).toMatchObject({ code: 1, out: "" });
    expect(ended.err).toContain('main.ts:1:21: ERROR: Could not resolve "./gone.ts"');
  }
  put("src/programs/server/gone.ts", 'export const gone = "back";\n');
  expect(await start()).toMatchObject({ code: 0, out: "back\n" });
});

test("TI-19 leftovers of a failed build are not used when the former source is moved back", async () => {
  await startedBefore();
  const source = "src/programs/server/main.ts";
  renameSync(join(folder, source), join(folder, "kept"));
  put(source, 'console.log("tried");\n');
  // The agent has no sources here.
  expect((await start(".ci/ready.mjs vigolicense vigo")).code).toBe(1);
  renameSync(join(folder, "kept"), join(folder, source));
  expect((await start()).out).toMatch(/^program/u);
});

test("leftovers of editors, and links to nothing, are no sources", async () => {
  await startedBefore();
  for (const name of [".#main.ts", "gone.ts"]) symlinkSync("nowhere", join(folder, "src", name));
  put("src/._main.ts", "\0");
  expect(await start()).toMatchObject({ code: 0, err: "" });
});

test("sources whose types do not fit are run", async () => {
  await startedBefore();
  put("src/programs/server/main.ts", 'const n: number = "x";\nconsole.log(n);\n');
  expect(await start()).toMatchObject({ code: 0, out: "x\n" });
});

test("TI-19 only what is started is built, and only after a change of what it imports", async () => {
  await startedBefore();
  const builtFor = async (target: string) =>
    /into \.build: (.*)/u.exec((await start(`.ci/ready.mjs ${target}`)).err)?.[1];
  put("src/word.ts", 'console.log("first");\n');
  put("src/programs/agent/launcher.ts", "");
  put("src/programs/authoring/main.ts", "");
  put("src/programs/agent/main.ts", 'import "../../word.ts";\n');
  expect(await builtFor("vigolicense")).toBeUndefined();
  expect(await builtFor("vigo")).toBe("agent");
  put("src/word.ts", 'console.log("second");\n');
  put("src/programs/server/main.ts", 'import "../../word.ts";\n');
  expect(await builtFor("vigolicense")).toBe("server");
  expect(await builtFor("vigo")).toBe("agent");
  expect(readFileSync(join(folder, ".build/run/src/programs/agent/program.cjs"), "utf8")).toContain("second");
  expect(await start(".ci/ready.mjs vigosvr")).toMatchObject({
    code: 1,
    err: expect.stringContaining("is none of vigosrv") as string,
  });
});

test("TI-19 the program is the process that was started, so a signal reaches it", async () => {
  await startedBefore();
  const quick = begin(".ci/tiny.mjs");
  expect((await quick.ended).out).toBe(`program ${quick.pid}\n`);
  put("src/programs/server/main.ts", stubbornProgram);
  appendFileSync(join(folder, "src/programs/server/main.ts"), "export {};\n");
  const ended = await start();
  expect(ended).toMatchObject({ code: 7, out: "up\nasked to stop\n" });
});

/** Tells when this process has no child left, or after ten seconds that it has one. */
const lonelyProgram = `import { readFileSync } from "node:fs";
const children = () => readFileSync(\`/proc/self/task/\${process.pid}/children\`, "utf8");
for (let looks = 0; looks < 500 && children() !== ""; looks++) await new Promise((done) => setTimeout(done, 20));
console.log(children() === "" ? "alone" : "has a child");
`;

test("TI-19 the program that had itself compiled keeps nothing of what compiled it", async () => {
  await startedBefore();
  put("src/programs/server/main.ts", lonelyProgram);
  const ended = await start();
  expect(ended.err).toContain("compiling");
  expect(ended.out).toBe("alone\n");
});

test("TI-19 a program started by npx stops when npx, and with it the shell between them, is ended", async () => {
  await startedBefore();
  put("src/programs/server/main.ts", `${stubbornProgram}export {};\n`);
  await start(".ci/ready.mjs vigolicense");
  const shell = spawn("sh", ["-c", `"${process.execPath}" .ci/tiny.mjs; true`], {
    cwd: folder,
    env: { ...process.env, npm_lifecycle_event: "npx" },
    stdio: ["ignore", "pipe", "inherit"],
  });
  let out = "";
  shell.stdout.setEncoding("utf8").on("data", (text: string) => {
    out += text;
    if (out === "up\n") shell.kill("SIGKILL");
  });
  await new Promise((done) => shell.stdout.on("end", done));
  expect(out).toBe("up\nasked to stop\n");
});
