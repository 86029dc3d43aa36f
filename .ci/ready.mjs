/**
 * Makes a checkout ready to run: it installs the packages of package-lock.json, and bundles what is about to be started
 * into .build/run. It takes a few milliseconds when nothing has changed. It works before anything is installed, so it
 * uses only what Node has built in; the bundler is in src/packaging/bundle.
 *
 *   node .ci/ready.mjs              the packages and all programs
 *   node .ci/ready.mjs TARGET...    the packages and what these need, such as vigosim, or packages for no more
 */
import "../src/programs/bin/require-node.mjs";
import { dirname, join, resolve } from "node:path";

// An import would load all that these modules otherwise load on demand, at the start of every program.
const { hash } = process.getBuiltinModule("node:crypto");
const fs = process.getBuiltinModule("node:fs");

export const root = dirname(import.meta.dirname);

const sourceFolders = ["src", "sim", "transports"];
/** What can be started, with the parts of src/packaging/bundle that it needs. */
const targets = {
  // A server hands out the agent, and its trial starts vigocli too.
  vigosrv: ["server", "database", "pages", "agent", "cli"],
  vigo: ["agent"],
  vigocli: ["cli", "database"],
  vigolicense: ["server"],
  vigosim: ["simulator", "viewer", "plots"],
  compare: ["simulator", "testbed"],
  netns: ["switch"],
  playground: ["simulator", "playground"],
  library: ["library", "declarations", "viewer"],
  manual: ["manual"],
  packages: [],
};
const bundlerFolder = "src/packaging/bundle";
const buildDir = join(root, ".build");
const buildStamp = join(buildDir, ".stamp");
const modulesDir = join(root, "node_modules");
const modulesStamp = join(modulesDir, ".stamp");

/** Whether npm runs this because a checkout that is made ready installs its packages. */
export const isInstalling = process.env.VIGO_READY_INSTALLS === "1";

/** Brings the packages and the named targets up to date. Ends the process with a message when it cannot. */
export function ready(names = Object.keys(targets)) {
  const unknown = names.find((name) => !Object.hasOwn(targets, name));
  if (unknown !== undefined) fail(`${unknown} is none of ${Object.keys(targets).join(", ")}.`);
  const parts = names.flatMap((name) => targets[name]);
  try {
    if (isInstalled() && isBuilt(parts, commitSignature())) return;
    const lock = takeLock();
    if (!isInstalled()) install();
    if (!isBuilt(parts, commitSignature())) build(parts);
    lock.close();
  } catch (error) {
    if (!["EACCES", "EPERM", "EROFS"].includes(error.code)) throw error;
    // The programs are those of the sources, and only named after an earlier commit.
    if (isBuilt(parts) && error.path.startsWith(buildDir)) return;
    const owner = "run node .ci/ready.mjs as the user to whom the checkout belongs, then start again";
    fail(`not up to date, and this user cannot write ${error.path}; ${owner}.`);
  }
}

/** Programs that start at once take turns. Only SQLite gives Node a lock that the system frees when its holder dies. */
function takeLock() {
  const path = join(buildDir, ".lock");
  fs.mkdirSync(buildDir, { recursive: true });
  // Closing the file would also free the lock, so it is made first.
  fs.appendFileSync(path, "");
  const { DatabaseSync } = process.getBuiltinModule("node:sqlite");
  const lock = new DatabaseSync(path);
  try {
    lock.exec("BEGIN IMMEDIATE");
  } catch {
    say("another process makes this checkout ready, waiting");
    lock.exec("PRAGMA busy_timeout = 86400000; BEGIN IMMEDIATE");
  }
  return lock;
}

function say(message) {
  process.stderr.write(`ready: ${message}\n`);
}

function fail(message) {
  say(message);
  process.exit(1);
}

function read(path) {
  return fs.existsSync(path) ? fs.readFileSync(path, "utf8") : "";
}

function writeWhole(path, text) {
  fs.writeFileSync(`${path}-${process.pid}`, text);
  fs.renameSync(`${path}-${process.pid}`, path);
}

function run(program, words, options) {
  const { spawnSync } = process.getBuiltinModule("node:child_process");
  return spawnSync(program, words, { cwd: root, stdio: ["pipe", 2, 2], encoding: "utf8", ...options });
}

// ---- packages

function isInstalled() {
  const lock = read(join(root, "package-lock.json"));
  if (read(modulesStamp) === hash("sha256", lock)) return true;
  // npm writes its own list at the very end of an install, so a broken install never agrees with the lock file.
  const list = read(join(modulesDir, ".package-lock.json"));
  if (list === "") return false;
  const installed = JSON.parse(list).packages;
  const isAsLocked = Object.entries(JSON.parse(lock).packages).every(([path, wanted]) => {
    if (path === "") return true;
    if (installed[path] === undefined) return wanted.optional === true || wanted.devOptional === true;
    return installed[path].version === wanted.version && fs.existsSync(join(root, path));
  });
  if (isAsLocked) writeWhole(modulesStamp, hash("sha256", lock));
  return isAsLocked;
}

function install() {
  say("installing packages (npm ci)");
  // npm and npx hand their own settings down; these would turn an install of the checkout into another one.
  const foreign =
    /^(?:NODE_ENV|npm_config_(?:(?:local_)?prefix|global|location|package|call|workspaces?|dry_run|omit))$/u;
  const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !foreign.test(name)));
  // By itself, npm waits many minutes for a registry that is silent. Any status of HTTP is an answer.
  const ping = run("npm", ["ping", "--fetch-retries=0", "--fetch-timeout=10000", "--loglevel=error"], {
    env,
    stdio: "pipe",
  });
  if (ping.error !== undefined) fail("npm is not in PATH.");
  const isSilent = ping.status !== 0 && !/\bE\d{3}\b/u.test(ping.stderr);
  const words = ["ci", "--include=dev", "--include=optional", "--no-audit", "--no-fund", "--loglevel=error"];
  const { status } = run("npm", isSilent ? [...words, "--offline"] : words, {
    env: { ...env, VIGO_READY_INSTALLS: "1" },
  });
  if (status === 0 && isInstalled()) return;
  if (!isSilent) fail("the packages could not be installed; what npm said is above.");
  fail(
    "the registry does not answer. Name a mirror with npm config set registry URL, or run npm ci in this checkout on " +
      "a machine of the same kind that has internet, and bring its node_modules along.",
  );
}

// ---- programs

/** Whether these parts were built from today's sources, and named after `commit` if that is given. */
function isBuilt(parts, commit) {
  if (parts.length === 0) return true;
  const built = builtParts(describeSources(), commit);
  return parts.every((part) => built.includes(part));
}

/** The lines of the stamp are the signature of the sources, that of the commit, and the parts that fit both. */
function builtParts({ signature }, commit) {
  const [builtFrom, namedAfter, ...parts] = read(buildStamp).split("\n");
  return builtFrom === signature && (commit === undefined || namedAfter === commit) ? parts : [];
}

/** The `signature` changes whenever a source, its place, or what compiles it changes. */
function describeSources() {
  const sources = {};
  const tools = [read(modulesStamp)];
  for (const path of ["package.json", "tsconfig.base.json", ...sourceFiles()]) {
    const { mtimeMs, size } = fs.statSync(`${root}/${path}`);
    sources[path] = `${mtimeMs} ${size}`;
    if (path.startsWith(bundlerFolder) || path.includes("tsconfig")) tools.push(sources[path]);
  }
  return { sources, tools: hash("sha256", tools.join()), signature: hash("sha256", JSON.stringify([tools, sources])) };
}

function sourceFiles() {
  const found = [];
  const visit = (folder) => {
    for (const entry of fs.readdirSync(join(root, folder), { withFileTypes: true })) {
      const path = `${folder}/${entry.name}`;
      const target = entry.isSymbolicLink() ? fs.statSync(join(root, path), { throwIfNoEntry: false }) : entry;
      // Editors keep their locks and unsaved text in hidden files.
      if (target === undefined || entry.name.startsWith(".")) continue;
      if (target.isDirectory()) visit(path);
      // Scripts that start the programs are run as they are.
      else if (!path.endsWith(".mjs")) found.push(path);
    }
  };
  for (const folder of sourceFolders) if (fs.existsSync(join(root, folder))) visit(folder);
  return found.sort();
}

function build(parts) {
  const described = describeSources();
  const commit = commitSignature();
  // Parts that fit the sources already are not built again, but get the name of a new commit too.
  const fitting = builtParts(described);
  const names = [...new Set([...fitting, ...parts])];
  // A build that is cut off must not leave the stamp of sources to which the checkout may return.
  if (fitting.length === 0) fs.rmSync(buildStamp, { force: true });
  // esbuild spends a third of its time on collecting garbage, and ends before that is needed.
  const env = { GOGC: "off", GOMEMLIMIT: "1GiB", NODE_COMPILE_CACHE: join(buildDir, "stripped"), ...process.env };
  const input = JSON.stringify({ names, sourceFolders, ...described });
  if (run(process.execPath, [`${bundlerFolder}/main.ts`], { env, input }).status !== 0)
    fail("the sources do not compile; what the compiler said is above.");
  writeWhole(buildStamp, [described.signature, commit, ...names].join("\n"));
}

/** Changes with the commit; starting git would take longer than most commands do. */
function commitSignature() {
  const git = join(root, ".git");
  const own = resolve(
    root,
    /^gitdir: (.+)/.exec(fs.statSync(git, { throwIfNoEntry: false })?.isFile() ? read(git) : "")?.[1] ?? ".git",
  );
  const shared = resolve(own, read(join(own, "commondir")).trim());
  const head = read(join(own, "HEAD"));
  const places = [head.replace("ref:", "").trim() || "HEAD", "packed-refs", "reftable/tables.list"];
  return hash("sha256", head + places.map((place) => read(join(shared, place))).join());
}

if (import.meta.main) ready(process.argv.length > 2 ? process.argv.slice(2) : undefined);
