/**
 * Makes a checkout ready to run: packages installed as package-lock.json says, and what is about to be started built
 * into .build. Types are left to `npm run check`.
 *
 * Does nothing, in a few milliseconds, when nothing changed; says what it does on stderr when it does something.
 * Works before anything is installed, so it uses what Node has built in and nothing else; the build itself is typed
 * source in src/packaging/bundle. Programs started at once take turns through a lock file, and a lock whose owner died
 * is broken.
 *
 *   node .ci/ready.mjs              packages and all of .build
 *   node .ci/ready.mjs TARGET...    packages and what these need, such as vigosim
 *   node .ci/ready.mjs --modules    packages only
 *   node .ci/ready.mjs --types      packages, then the types of all sources, pages and tests
 */
import "../src/programs/bin/require-node.mjs";
import { createRequire } from "node:module";
import { dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";

// An import would load all that these modules otherwise load on demand, at the start of every program.
const load = createRequire(import.meta.url);
const { createHash } = load("node:crypto");
const { existsSync, linkSync, mkdirSync, readdirSync, readFileSync } = load("node:fs");
const { realpathSync, renameSync, rmSync, statSync, writeFileSync } = load("node:fs");
const spawn = (...given) => load("node:child_process").spawn(...given);
const spawnSync = (...given) => load("node:child_process").spawnSync(...given);

/** The top of the checkout. */
export const root = dirname(dirname(realpathSync(fileURLToPath(import.meta.url))));

const sourceFolders = ["src", "sim", "transports"];
/** What can be started, with the parts of src/packaging/bundle that it needs. */
const targets = {
  // A server hands out the agent, and its trial starts vigocli too.
  vigosrv: ["server", "database", "pages", "agent", "cli"],
  vigo: ["agent"],
  vigocli: ["cli", "database"],
  vigolicense: ["server"],
  vigosim: ["simulator", "viewer", "plots", "switch"],
  playground: ["simulator", "playground"],
  library: ["library", "declarations", "viewer"],
  manual: ["manual", "modules"],
  scripts: ["modules"],
};
const bundlerFolder = "src/packaging/bundle";
const buildDir = join(root, ".build");
const buildStamp = join(buildDir, ".stamp");
const modulesDir = join(root, "node_modules");
const modulesStamp = join(modulesDir, ".stamp");
const lockDir = join(root, ".ready");
const lockPollMs = 100;
/** After so long an install makes sure that the registry answers, and gives it so long again. */
const registryMs = 10_000;

const installing = "VIGO_READY_INSTALLS";
/** Whether npm runs this because a checkout that is made ready installs its packages. */
export const isInstalling = process.env[installing] === "1";

/** Brings packages and the named targets up to date. Ends the process with a message when it cannot. */
export async function ready(names = Object.keys(targets)) {
  const parts = names.flatMap((name) => targets[name]);
  try {
    const unknown = names.find((name) => !Object.hasOwn(targets, name));
    if (unknown !== undefined) throw new NotReady(`${unknown} is none of ${Object.keys(targets).join(", ")}.`);
    if (isModulesReady() && isBuilt(parts, commitSignature())) return;
    await locked(async () => {
      if (!isModulesReady()) await install();
      if (!isBuilt(parts, commitSignature())) build(parts);
    });
  } catch (error) {
    const isForbidden = ["EACCES", "EPERM", "EROFS"].includes(error.code);
    if (!(error instanceof NotReady) && !isForbidden) throw error;
    // The programs are those of the sources, and only named after an earlier commit.
    if (isForbidden && isBuilt(parts) && error.path.startsWith(lockDir)) return;
    const owner = "run node .ci/ready.mjs as the user to whom the checkout belongs, then start again";
    say(isForbidden ? `not up to date, and this user cannot write ${error.path}; ${owner}.` : error.message);
    process.exit(1);
  }
}

/** Runs `work` while no other process of this checkout installs or compiles. */
async function locked(work) {
  const release = await takeLock();
  try {
    return await work();
  } finally {
    release();
  }
}

/** Why the checkout cannot be made ready, in words for whoever started the program. */
class NotReady extends Error {}

function say(message) {
  process.stderr.write(`ready: ${message}\n`);
}

function read(path) {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return null;
  }
}

function hash(content) {
  return createHash("sha256").update(content).digest("hex");
}

// ---- packages

function isModulesReady() {
  const lock = readFileSync(join(root, "package-lock.json"));
  const wanted = hash(lock);
  if (read(modulesStamp) === wanted) return true;
  if (!isInstalledAsLocked(JSON.parse(lock.toString("utf8")))) return false;
  writeWhole(modulesStamp, wanted); // not into a file that another checkout may share by a hard link
  return true;
}

/** npm writes its own list at the very end of an install, so a broken install never agrees with the lock file. */
function isInstalledAsLocked(lock) {
  const text = read(join(modulesDir, ".package-lock.json"));
  if (text === null) return false;
  const installed = JSON.parse(text).packages;
  return Object.entries(lock.packages).every(([path, wanted]) => {
    if (path === "") return true;
    const found = installed[path];
    if (found === undefined) return wanted.optional === true || wanted.devOptional === true;
    return found.version === wanted.version && existsSync(join(root, path));
  });
}

async function install() {
  let silent = null;
  for (const attempt of [1, 2]) {
    const started = Date.now();
    say(attempt === 1 ? "installing packages (npm ci)" : "installing packages again, from nothing");
    if (attempt === 2) rmSync(modulesDir, { recursive: true, force: true });
    const done = await runInstall(silent !== null);
    silent ??= done.silent;
    if (done.error?.code === "ENOENT") throw new NotReady("npm is not in PATH.");
    if (done.status === 0 && isModulesReady()) {
      say(`packages installed in ${seconds(started)}`);
      return;
    }
  }
  if (silent === null) throw new NotReady("the packages could not be installed; what npm said is above.");
  throw new NotReady(
    `the registry ${silent} does not answer. Name a mirror with npm config set registry URL, or run npm ci in this ` +
      "checkout on a machine of the same kind that has internet, and bring its node_modules along.",
  );
}

/** `silent`: the registry, when npm was stopped because that does not answer; by itself it tries for many minutes. */
function runInstall(isFromCache) {
  const words = ["ci", "--include=dev", "--include=optional", "--no-audit", "--no-fund", "--loglevel=error"];
  const options = { cwd: root, env: installEnvironment() };
  const npm = spawn("npm", isFromCache ? [...words, "--offline"] : words, { ...options, stdio: ["ignore", 2, 2] });
  let silent = null;
  const timer = setTimeout(() => {
    silent = isFromCache ? null : silentRegistry({ ...options, encoding: "utf8" });
    if (silent !== null) npm.kill("SIGKILL");
  }, registryMs);
  return new Promise((done) => {
    npm.once("error", (error) => done({ error, silent }));
    npm.once("exit", (status) => done({ status, silent }));
  }).finally(() => clearTimeout(timer));
}

/** Any status of HTTP is an answer: not every mirror knows a ping. */
function silentRegistry(options) {
  const words = ["ping", "--fetch-retries=0", `--fetch-timeout=${registryMs}`, "--loglevel=notice"];
  const { status, stderr } = spawnSync("npm", words, { ...options, timeout: 2 * registryMs, killSignal: "SIGKILL" });
  return status === 0 || /\bE\d{3}\b/.test(stderr) ? null : (/PING (\S+)/.exec(stderr)?.[1] ?? null);
}

/** npm and npx hand their own settings down; these would turn an install of the checkout into another one. */
function installEnvironment() {
  const env = { ...process.env, [installing]: "1" };
  for (const name of [
    "local_prefix",
    "prefix",
    "global",
    "location",
    "package",
    "call",
    "workspace",
    "workspaces",
    "dry_run",
    "omit",
  ]) {
    delete env[`npm_config_${name}`];
  }
  delete env.NODE_ENV;
  return env;
}

// ---- .build

/** Whether these parts were built from today's sources, and named after `commit` if that is given. */
function isBuilt(parts, commit) {
  if (parts.length === 0) return true;
  const built = builtParts(describeSources(), commit);
  return parts.every((part) => built.includes(part));
}

/** The lines of the stamp are the signature of the sources, that of the commit, and the parts that fit both. */
function builtParts({ signature }, commit) {
  const [builtFrom, namedAfter, ...parts] = (read(buildStamp) ?? "").split("\n");
  return builtFrom === signature && (commit === undefined || namedAfter === commit) ? parts : [];
}

/** The `signature` changes whenever a source, its place, or what compiles it changes. */
function describeSources() {
  const sources = {};
  const tools = [read(modulesStamp)];
  for (const path of ["package.json", "tsconfig.base.json", ...sourceFiles()]) {
    const { mtimeMs, size } = statSync(`${root}/${path}`);
    sources[path] = `${mtimeMs} ${size}`;
    if (path.startsWith(bundlerFolder) || path.includes("tsconfig")) tools.push(sources[path]);
  }
  return { sources, tools: hash(tools.join()), signature: hash(JSON.stringify([tools, sources])) };
}

function sourceFiles() {
  const found = [];
  const visit = (folder) => {
    for (const entry of readdirSync(join(root, folder), { withFileTypes: true })) {
      const path = `${folder}/${entry.name}`;
      const target = entry.isSymbolicLink() ? statSync(join(root, path), { throwIfNoEntry: false }) : entry;
      // Editors keep their locks and unsaved text in hidden files.
      if (target === undefined || entry.name.startsWith(".")) continue;
      if (target.isDirectory()) visit(path);
      // Scripts that start the programs are run as they are.
      else if (!path.endsWith(".mjs")) found.push(path);
    }
  };
  for (const folder of sourceFolders) if (existsSync(join(root, folder))) visit(folder);
  return found.sort();
}

function build(parts) {
  const described = describeSources();
  const commit = commitSignature();
  // Parts that fit the sources already are not built again, but get the name of a new commit too.
  const fitting = builtParts(described);
  const names = [...new Set([...fitting, ...parts])];
  // A build that is cut off must not leave the stamp of sources to which the checkout may return.
  if (fitting.length === 0) rmSync(buildStamp, { force: true });
  const bundler = join(buildDir, "bundler.mjs");
  const joining = ["--bundle", "--packages=external", "--platform=node", "--format=esm", "--log-level=error"];
  // esbuild spends a third of its time on collecting garbage, and ends before that is needed.
  const env = { GOGC: "off", GOMEMLIMIT: "1GiB", ...process.env };
  const input = JSON.stringify({ names, sourceFolders, ...described });
  const isDone =
    succeeds(join(modulesDir, "esbuild/bin/esbuild"), [
      `${bundlerFolder}/main.ts`,
      `--outfile=${bundler}`,
      ...joining,
    ]) && succeeds(process.execPath, [bundler], { env, input });
  if (!isDone) throw new NotReady("the sources do not compile; what the compiler said is above.");
  writeWhole(buildStamp, [described.signature, commit, ...names].join("\n"));
}

function succeeds(program, words, options = {}) {
  return spawnSync(program, words, { cwd: root, stdio: ["pipe", 2, 2], ...options }).status === 0;
}

function seconds(startedMs) {
  return `${((Date.now() - startedMs) / 1000).toFixed(1)} s`;
}

/** Changes with the commit; starting git would take longer than most commands do. */
function commitSignature() {
  const own = resolve(root, /^gitdir: (.+)/.exec(read(join(root, ".git")) ?? "")?.[1] ?? ".git");
  const shared = resolve(own, read(join(own, "commondir"))?.trim() ?? ".");
  const head = read(join(own, "HEAD")) ?? "";
  const places = [head.replace("ref:", "").trim(), "packed-refs", "reftable/tables.list"];
  return hash(head + places.map((place) => read(join(shared, place))).join());
}

// ---- the lock
//
// The lock is a series of numbered files, of which the highest counts: it names its holder, or says that it is free. To
// take the lock, a process creates the next number, which only one process can do. Lower numbers are removed after that.
// The file that counts is never removed, so no process can break a lock that another took while it was looking.

async function takeLock() {
  mkdirSync(lockDir, { recursive: true });
  const mine = join(lockDir, `claim-${process.pid}`);
  writeFileSync(mine, `${process.pid} ${startOf(process.pid)}`);
  let isWaiting = false;
  try {
    for (;;) {
      const taken = tryLock(mine);
      if (taken !== null) return () => writeWhole(taken, "free");
      if (!isWaiting) say("another process makes this checkout ready, waiting");
      isWaiting = true;
      await new Promise((done) => setTimeout(done, lockPollMs));
    }
  } finally {
    rmSync(mine, { force: true });
  }
}

/** @returns the path of the lock that is ours now, or null */
function tryLock(mine) {
  const seen = highestLock();
  if (seen > 0 && isHeld(read(lockOf(seen)))) return null;
  const path = lockOf(seen + 1);
  try {
    // A hard link to a complete file: the lock appears with its owner's name in it, or not at all.
    linkSync(mine, path);
  } catch (error) {
    if (error.code === "EEXIST") return null;
    throw error;
  }
  const isOurs = highestLock() === seen + 1;
  if (!isOurs) rmSync(path, { force: true });
  else for (const lower of lockNumbers()) if (lower <= seen) rmSync(lockOf(lower), { force: true });
  return isOurs ? path : null;
}

function isHeld(text) {
  if (text === null || text === "free") return false;
  const [pid, start] = text.split(" ");
  return startOf(Number(pid)) === start;
}

function lockOf(number) {
  return join(lockDir, `lock.${number}`);
}

function lockNumbers() {
  return readdirSync(lockDir).flatMap((name) => {
    const number = /^lock\.([1-9]\d*)$/.exec(name)?.[1];
    return number === undefined ? [] : [Number(number)];
  });
}

function highestLock() {
  return Math.max(0, ...lockNumbers());
}

function writeWhole(path, text) {
  const aside = `${path}-${process.pid}`;
  writeFileSync(aside, text);
  renameSync(aside, path);
}

/** When a process started, so that a number used again by another process is not mistaken; "" when it is gone. */
function startOf(pid) {
  const stat = read(`/proc/${pid}/stat`);
  if (stat !== null) {
    const [state, ...rest] = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
    return state === "Z" ? "" : rest[18]; // a zombie is dead, whether or not its parent asked
  }
  try {
    process.kill(pid, 0);
    return "alive";
  } catch (error) {
    return error.code === "EPERM" ? "alive" : "";
  }
}

if (process.argv[1] !== undefined && realpathSync(process.argv[1]) === realpathSync(fileURLToPath(import.meta.url))) {
  const words = process.argv.slice(2);
  await ready(words.length === 0 ? undefined : words.filter((word) => word !== "--modules" && word !== "--types"));
  const compiler = join(modulesDir, "typescript-native/bin/tsc");
  if (words.includes("--types") && !succeeds(process.execPath, [compiler, "-b"])) process.exitCode = 1;
}
