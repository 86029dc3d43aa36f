/**
 * Takes the sources of the last release from the git history, joins what the simulator needs of them into one script
 * below .build/released, and loads that. Only its boxes of secrets are replaced by today's.
 */
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { compileFunction } from "node:vm";
import type * as Esbuild from "esbuild";
import * as keys from "../../src/core/driver/keys.ts";
import { sha256Hex } from "../../src/core/kernel/digest.ts";
import { lastRelease, lastReleaseCommit } from "../../src/core/kernel/oldest-peer.ts";
import type { Refusal } from "../../src/core/kernel/refusal.ts";

const exported = {
  "adapters/checks/checks": "runChecks",
  "adapters/crypto/install-sha256": "",
  "core/agent/authors-gate": "Gate",
  "core/bolt/bolt": "Bolt",
  "core/driver/agent-driver": "AgentDriver",
  "core/driver/codec": "Codec",
  "core/driver/driver": "Driver",
  "core/fleet-model/fleet-row": "decodeRows, encodeRows",
  "core/fleet-model/run-codec": "decodeHealth, decodeRun, encodeHealth, encodeRun",
  "core/kernel/assert": "Bug",
  "core/kernel/bytes": "Malformed",
  "core/wire/agent-frames": "decodeAgentReply, sealAgentRequest as encodeAgentRequest",
  "core/wire/agent-state": "decodeEnrollment, decodeGuard, decodeWork, encodeEnrollment, encodeGuard, encodeWork",
  "core/wire/datagram": "trustBeacon",
  "core/wire/envoy-record": "decodeEnvoy, encodeEnvoy",
  "core/wire/rows": "judgedTexts, trustProfile, trustRow",
};

/** The name under which the script asks for today's boxes of secrets. */
const hostKeys = "vigosim:keys";

/** The files that are written over the sources of a release. */
const written = {
  "entry.ts": Object.entries(exported)
    .map(([path, names]) => `${names === "" ? "import" : `export { ${names} } from`} "./src/${path}.ts";`)
    .join("\n"),
  // The operator opens the boxes that a bolt has made, and the reverse.
  "src/core/driver/keys.ts": `export * from "${hostKeys}";`,
};

/** Thrown by a run whose earlier release cannot be built. */
export class ReleaseUnavailable extends Error {
  override readonly name: string = "ReleaseUnavailable";
  readonly refusal: Refusal;

  constructor(cause: string, next: string) {
    const message = `The release ${lastRelease} is built from the git history, and ${cause}.`;
    super(`${message} Next: ${next}`);
    this.refusal = { code: "RELEASE_UNAVAILABLE", message, next };
  }
}

/** Whether the folder has the sources and the bundler, both of which an installed package lacks. */
export function isCheckout(root: string): boolean {
  return ["src/core", "node_modules/esbuild"].every((path) => existsSync(join(root, path)));
}

/** Builds the release, unless it is there. Returns why that is impossible, or null. */
export function whyUnavailable(root: string = topFolder()): Refusal | null {
  try {
    scriptIn(root);
    return null;
  } catch (caught) {
    if (caught instanceof ReleaseUnavailable) return caught.refusal;
    throw caught;
  }
}

/** Runs the script, and returns what it exports. Throws `ReleaseUnavailable`. */
export function loadScript(): unknown {
  const filename = scriptIn(topFolder());
  const module = { exports: {} };
  const builtIn = createRequire(filename);
  const run = compileFunction(readFileSync(filename, "utf8"), ["module", "require"], { filename });
  Reflect.apply(run, undefined, [module, (name: string): unknown => (name === hostKeys ? keys : builtIn(name))]);
  return module.exports;
}

/** The checkout or installed package of this code. A script with a planted bug has no place, and runs in its checkout. */
function topFolder(): string {
  const { dirname: own = process.cwd() }: Partial<ImportMeta> = import.meta;
  let folder = own;
  while (!existsSync(join(folder, "package.json")) && dirname(folder) !== folder) folder = dirname(folder);
  return folder;
}

function scriptIn(root: string): string {
  const name = `${lastRelease}-${sha256Hex(JSON.stringify(written)).slice(0, 12)}.cjs`;
  const script = join(root, ".build", "released", name);
  if (existsSync(script)) return script;
  if (!isCheckout(root))
    throw new ReleaseUnavailable("this is no checkout", "clone the repository, run npm ci, and npx vigosim there");
  const sources = archiveOf(root);
  try {
    build(root, sources, script);
  } catch (caught) {
    if (!(caught instanceof Error && "syscall" in caught)) throw caught;
    throw new ReleaseUnavailable(`that failed: ${caught.message}`, "install tar, and let .build/released be written");
  }
  return script;
}

function archiveOf(root: string): Uint8Array {
  try {
    const words = ["archive", lastReleaseCommit, "src/core", "src/adapters"];
    return execFileSync("git", words, { cwd: root, stdio: "pipe", maxBuffer: 64 * 1_048_576 });
  } catch {
    const next = "git fetch --unshallow in a shallow clone; else install git, and clone the repository";
    throw new ReleaseUnavailable("git does not find it here", next);
  }
}

/** Several threads may build at once: each has a folder of its own, and the script appears whole. */
function build(root: string, sources: Uint8Array, script: string): void {
  mkdirSync(dirname(script), { recursive: true });
  const folder = mkdtempSync(`${script}.`);
  try {
    execFileSync("tar", ["-x"], { cwd: folder, input: sources });
    for (const [path, text] of Object.entries(written)) writeFileSync(join(folder, path), text);
    // esbuild starts a native program that lies beside its own files, so it cannot be bundled into vigosim.
    const { buildSync } = createRequire(join(root, "package.json"))("esbuild") as typeof Esbuild;
    buildSync({
      absWorkingDir: folder,
      entryPoints: ["entry.ts"],
      outfile: "script.cjs",
      bundle: true,
      platform: "node",
      target: "node26",
      external: [hostKeys],
      banner: { js: '"use strict";' },
      tsconfigRaw: {},
      logLevel: "silent",
    });
    renameSync(join(folder, "script.cjs"), script);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
