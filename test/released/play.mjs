/**
 * Plays the story at the stored spanner of a release and prints the answers as JSON. It runs inside a network of its
 * own, since the spanner has fixed ports, and uses nothing but Node, so that it serves the programs of any release.
 *
 *   node play.mjs DIR PROGRAMS     DIR: the unpacked store; PROGRAMS: the file of each program by its name, as JSON
 */
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { createWriteStream, readFileSync } from "node:fs";
import { request } from "node:https";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { story } from "./story.mjs";

const [dir = "", programs = ""] = process.argv.slice(2);
const mains = JSON.parse(programs);
const patienceMs = 120_000;
const pollMs = 250;
const apis = { east: 25_102, west: 25_112, south: 25_122 };
const kept = new Map([["dir", dir]]);

const servers = Object.keys(apis).map((name) => start(name));
try {
  for (const name of ["east", "west"]) await until(() => isLinked(name));
  await until(areAllOffline);
  const answers = [];
  for (const step of story) answers.push(await play(step));
  process.stdout.write(`${JSON.stringify(answers)}\n`);
} finally {
  const running = servers.filter(({ exitCode }) => exitCode === null);
  const ends = running.map((server) => once(server, "exit"));
  for (const server of servers) server.kill("SIGTERM");
  await Promise.all(ends);
}

function start(name) {
  const args = [mains.vigosrv, "--config", join(dir, name, "server.yaml")];
  const server = spawn(process.execPath, args, { stdio: ["ignore", "pipe", "pipe"] });
  const log = createWriteStream(join(dir, name, "log"), { flags: "a" });
  for (const stream of [server.stdout, server.stderr]) stream.pipe(log, { end: false });
  return server;
}

/** It hears and reaches the other one, and both hold one roster and know of all three envoys. */
async function isLinked(name) {
  if (servers.some(({ exitCode }) => exitCode !== null)) throw new Error("a server ended");
  const { json } = await ask(name, { method: "GET", path: "/api/v1/spanner/status" }).catch(() => ({ json: null }));
  const bolts = json?.status?.bolts ?? [];
  const isWhole = bolts.every(({ digest, counters }) => digest === bolts[0].digest && counters?.envoys > 0);
  return bolts.length === 2 && isWhole && bolts.every(({ id, linkUp }) => linkUp || id === json.status.self);
}

/** No agent runs, but a bolt that has just started waits some seconds for those that it had. */
async function areAllOffline() {
  const { json } = await ask("east", { method: "GET", path: "/api/v1/envoys" });
  return json.envoys.every(({ offlineSinceMs }) => offlineSinceMs !== undefined);
}

async function until(isSo) {
  const endMs = Date.now() + patienceMs;
  while (!(await isSo())) {
    if (Date.now() > endMs) throw new Error("the spanner did not link up");
    await setTimeout(pollMs);
  }
}

async function play(step) {
  if (step.before !== undefined) await play(step.before);
  const name = step.at ?? "east";
  const answer = step.program === undefined ? await ask(name, step) : await run(name, step);
  for (const [word, path] of Object.entries(step.keep ?? {})) {
    kept.set(word, String(path.split(".").reduce((value, key) => value?.[key], answer.json)));
  }
  return answer;
}

function filled(text) {
  return text.replaceAll(/@(\w+)/g, (whole, word) => kept.get(word) ?? whole);
}

function run(name, { program, words }) {
  const { PATH, NODE_OPTIONS } = process.env;
  const env = { PATH, NODE_OPTIONS, HOME: dir, VIGO_CONFIG_FILE: join(dir, name, "server.yaml") };
  return new Promise((resolve) => {
    const args = [mains[program], ...words.map(filled)];
    const child = execFile(process.execPath, args, { env, maxBuffer: 1 << 26 }, (_error, out, err) => {
      resolve({ exit: child.exitCode, json: readJson(out) ?? readJson(err.slice(Math.max(0, err.indexOf("{\n")))) });
    });
  });
}

function ask(name, { method, path, body, token }) {
  const admin = readFileSync(join(dir, name, "data/secrets/admin.token"), "utf8").trim();
  const headers = { authorization: `Bearer ${token ?? admin}`, "content-type": "application/json" };
  const options = {
    method,
    host: "127.0.0.1",
    port: apis[name],
    path: filled(path),
    headers,
    rejectUnauthorized: false,
  };
  return new Promise((resolve, reject) => {
    const call = request(options, (response) => {
      const parts = [];
      response.on("data", (part) => parts.push(part));
      response.on("end", () => {
        const text = Buffer.concat(parts).toString("utf8");
        const type = response.headers["content-type"] ?? null;
        const series = path === "/metrics" ? seriesOf(text) : undefined;
        resolve({ status: response.statusCode, type, json: readJson(text), series });
      });
    });
    call.on("error", reject);
    call.end(body === undefined ? undefined : JSON.stringify(body));
  });
}

/** Every metric with its labels, without the values. */
function seriesOf(text) {
  return text.split("\n").flatMap((line) => /^([a-z]\w*(?:\{.*\})?) \S+$/.exec(line)?.[1] ?? []);
}

function readJson(text) {
  try {
    return JSON.parse(text);
  } catch {
    return null;
  }
}
