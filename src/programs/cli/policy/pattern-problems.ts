/** Finds the patterns in a server.yaml that overlap with those that other bolts have claimed already. */
import { resolve } from "node:path";
import { z } from "zod";
import { findServerConfig, type ConfigSources } from "../../../adapters/config/find-config.ts";
import { claimsOf, loadLastSeen, overlapsOf, type Claims } from "../../../adapters/config/last-seen.ts";
import type { ServerConfig } from "../../../adapters/config/server-config.ts";
import { runningServer } from "../../../adapters/os/lockfile.ts";
import { Refused, systemCode } from "../../../adapters/os/refused.ts";
import { createProblem, type Problem } from "../../../adapters/yaml/problem.ts";
import { readYaml } from "../../../adapters/yaml/read-yaml.ts";
import { localConfig } from "../server/local-server.ts";
import { refusalIn, type Session } from "../session.ts";
import { askStatus } from "../members/status.ts";
import { claimTexts } from "../../../core/roster/rest.ts";

export async function patternProblems(
  session: Session,
  config: ServerConfig,
  sources: ConfigSources,
): Promise<Problem[]> {
  if (config.mode !== "spanner") return [];
  const dataDir = resolve(sources.workingFolder, session.options.dataDir ?? config.dataDir);
  const claims = (await claimsNow(session, dataDir)) ?? loadLastSeen(dataDir).claims;
  if (claims === null) return [];
  const { path: file, shown } = findServerConfig(sources);
  const read = readYaml(sources.readText(file) ?? "", { file: shown, schema: z.unknown() });
  return overlapsOf(claimTexts(config), claims).map(({ code, message, value, next = "" }) => {
    const at = config.patterns.indexOf(value);
    const path = at === -1 ? ["spanner", "take_rest"] : ["spanner", "patterns", at];
    const place = read.ok ? read.positionOf(path) : { line: 1, column: 1 };
    return createProblem(code, shown, place, path, { message: `${message} Next: ${next}.` });
  });
}

/** The current claims of the bolts; null unless the local server runs on this data directory and answers. */
async function claimsNow(session: Session, dataDir: string): Promise<Claims | null> {
  try {
    if (localConfig(session.options, session.host).dataDir !== dataDir || runningServer(dataDir) === null) return null;
  } catch (caught) {
    if (caught instanceof Refused || systemCode(caught) !== undefined) return null;
    throw caught;
  }
  const status = await askStatus(session).catch(refusalIn);
  return "code" in status ? null : claimsOf(status);
}
