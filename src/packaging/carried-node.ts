/**
 * The Node that a release carries. It needs libatomic, which a minimal system lacks and a machine without internet cannot
 * install. So the release carries that too, and each Node is told where it lies. Without it Node takes the system's.
 */
import { cpSync, mkdirSync } from "node:fs";
import { basename, join } from "node:path";
import { required } from "../core/kernel/assert.ts";
import type { Processor } from "../programs/admin-api/bootstrap/agent-files.ts";
import { basePackages } from "./base-packages.ts";
import { runTool, type Build } from "./build.ts";
import { pinned } from "./pinned.ts";

export const libatomic = "libatomic.so.1";

/** `libraryPath` names the folders in which this Node looks for libraries first, with colons between them. */
export function putNode(build: Build, processor: Processor, file: string, libraryPath: string): void {
  cpSync(join(pinned(build.cache, `node-linux-${processor}`), "bin", "node"), file);
  runTool(["patchelf", "--set-rpath", libraryPath, file], undefined, "install patchelf, then npm run release");
}

export function putLibatomic(build: Build, processor: Processor, folder: string): void {
  const deb = basePackages(build, processor).find((file) => basename(file).startsWith("libatomic1_"));
  const unpack = `dpkg-deb --fsys-tarfile "$0" | tar -xO --wildcards '*/${libatomic}.*' >${libatomic}`;
  mkdirSync(folder, { recursive: true });
  runTool(["sh", "-c", `${unpack} && chmod 644 ${libatomic}`, required(deb, "libatomic1 was downloaded")], folder);
}
