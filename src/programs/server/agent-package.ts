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
import { tarOf, type TarFile } from "./tar.ts";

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
  const files = new Map<string, TarFile>();
  for (const [packed, file] of Object.entries({
    "main.js": "launcher.cjs",
    "program.cjs": "program.cjs",
    "apply.cjs": "apply.cjs",
  })) {
    const name = `${launched}/${packed}`;
    files.set(name, { name, bytes: await readFile(join(top, "src", "programs", "agent", file)) });
  }
  files.set("LICENSES", { name: "LICENSES", bytes: await readFile(join(top, "LICENSES")) });
  const manifest = { name: "vigo", private: true, type: "commonjs" };
  files.set("package.json", { name: "package.json", bytes: Buffer.from(`${JSON.stringify(manifest, null, 2)}\n`) });
  const sorted = [...files.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
  const bytes = await compress(tarOf(sorted), { level: 6 });
  return { bytes, sha256: createHash("sha256").update(bytes).digest("hex") };
}
