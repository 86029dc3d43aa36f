/** Finds out whether the server of a server.yaml would refuse to start for want of a license. */
import { resolve } from "node:path";
import { z } from "zod";
import { findServerConfig, type ConfigSources } from "../../../adapters/config/find-config.ts";
import type { ServerConfig } from "../../../adapters/config/server-config.ts";
import { runningServer } from "../../../adapters/os/lockfile.ts";
import { Refused, systemCode } from "../../../adapters/os/refused.ts";
import { createProblem, type Problem } from "../../../adapters/yaml/problem.ts";
import { readYaml } from "../../../adapters/yaml/read-yaml.ts";
import { readLicenses } from "../server/license-commands.ts";
import type { Session } from "../session.ts";

/**
 * It is a problem while that server runs, since a restart would stop it. Otherwise it is a warning: the file may be
 * meant for another host. A caller who may not read the licenses gets neither.
 */
export function licenseFindings(
  session: Session,
  config: ServerConfig,
  sources: ConfigSources,
): Readonly<Record<"problems" | "warnings", readonly Problem[]>> {
  const none = { problems: [], warnings: [] };
  if (config.mode !== "spanner") return none;
  const dataDir = resolve(sources.workingFolder, session.options.dataDir ?? config.dataDir);
  try {
    const { inForce } = readLicenses({ ...config, dataDir }, session.host.nowMs());
    if (inForce.ok) return none;
    const { path: file, shown } = findServerConfig(sources);
    const read = readYaml(sources.readText(file) ?? "", { file: shown, schema: z.unknown() });
    const path = ["spanner", "mode"];
    const place = read.ok ? read.positionOf(path) : { line: 1, column: 1 };
    const message = `In spanner mode the server will not start on this host. ${inForce.refusal.message} Next: vigocli license status.`;
    const found = [createProblem("LICENSE_REFUSED", shown, place, path, { message })];
    return runningServer(dataDir) === null ? { ...none, warnings: found } : { ...none, problems: found };
  } catch (caught) {
    if (caught instanceof Refused || systemCode(caught) !== undefined) return none;
    throw caught;
  }
}
