/**
 * The agent as a gzipped tar, built from this very installation: the files of `vigo` and the licenses of its
 * packages. Nothing is downloaded, so machines get the version that this server runs. Built on the first request, with
 * the same bytes each time.
 */
import { createHash } from "node:crypto";
import { readFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { gzip } from "node:zlib";
import { packTar } from "modern-tar";

export interface AgentPackage {
  readonly bytes: Uint8Array;
  /** In hexadecimal. */
  readonly sha256: string;
}

/** The folder of the built programs. */
export const installation: string = join(dirname(fileURLToPath(import.meta.url)), "..", "..", "..");
/** Where launchers on machines look for main.js; it never changes, wherever the source moves. */
const launched = "app/src/agent";
const compress = promisify(gzip);

/** Rejects with the system's error when a file of the installation is missing. */
export async function makeAgentPackage(top: string = installation): Promise<AgentPackage> {
  const built = (name: string): Promise<Buffer> => readFile(join(top, "src", "programs", "agent", name));
  const manifest = { name: "vigo", private: true, type: "commonjs" };
  const files = {
    LICENSES: await readFile(join(top, "LICENSES")),
    [`${launched}/apply.cjs`]: await built("apply.cjs"),
    [`${launched}/main.js`]: await built("launcher.cjs"),
    [`${launched}/program.cjs`]: await built("program.cjs"),
    "package.json": Buffer.from(`${JSON.stringify(manifest, null, 2)}\n`),
  };
  const entries = Object.entries(files).map(([name, body]) => ({
    header: { name, size: body.length, mode: 0o644, mtime: new Date(0) },
    body,
  }));
  const bytes = await compress(await packTar(entries), { level: 6 });
  return { bytes, sha256: createHash("sha256").update(bytes).digest("hex") };
}
