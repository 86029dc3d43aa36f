/**
 * Finds the files of a running vigosrv by its process id, in /proc. A unit may start it with any server.yaml, and that
 * file may be invalid by now, or name a data directory that waits for a restart.
 */
import { readdirSync, readFileSync, readlinkSync, statSync } from "node:fs";
import { parseArgs } from "node:util";
import { findServerConfig } from "../../../adapters/config/find-config.ts";
import { runningServer } from "../../../adapters/os/lockfile.ts";
import { unlessRefused } from "../../../adapters/os/refused.ts";

export interface ServerFiles {
  readonly dataDir: string;
  /** Absent if the server runs on the defaults. */
  readonly config?: string;
}

/** Null unless the process is a server that this user may look at. */
export function filesOfServer(pid: number): ServerFiles | null {
  const folder = `/proc/${pid}`;
  return unlessRefused(() => {
    // A server keeps its data directory open (`HeldFolder`).
    const dataDir = readdirSync(`${folder}/fd`)
      .flatMap((name) => unlessRefused(() => readlinkSync(`${folder}/fd/${name}`)) ?? [])
      .filter((path) => path.startsWith("/"))
      .find((path) => unlessRefused(() => statSync(path).isDirectory() && runningServer(path) === pid) === true);
    if (dataDir === undefined) return null;
    const words = (name: string): string[] => readFileSync(`${folder}/${name}`, "utf8").split("\0");
    const { values } = parseArgs({ args: words("cmdline"), options: { config: { type: "string" } }, strict: false });
    const variable = words("environ").find((one) => one.startsWith("VIGO_CONFIG_FILE="));
    const { path, by } = findServerConfig({
      option: typeof values.config === "string" ? values.config : undefined,
      environment: { VIGO_CONFIG_FILE: variable?.slice(variable.indexOf("=") + 1) },
      workingFolder: readlinkSync(`${folder}/cwd`),
    });
    const hasFile = by !== "default" || statSync(path, { throwIfNoEntry: false }) !== undefined;
    return hasFile ? { dataDir, config: path } : { dataDir };
  });
}
