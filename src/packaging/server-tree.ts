/** Lays out the programs of a server below /usr, with their Node and the agents, for the package and the image. */
import { cpSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { agentFileName, agentKinds, type Processor } from "../programs/admin-api/bootstrap/agent-files.ts";
import { programFolders, put, type Build, type Program } from "./build.ts";
import { putLibatomic, putNode } from "./carried-node.ts";

export const serverPrograms: readonly Program[] = ["vigosrv", "vigocli", "vigolicense", "vigosim"];

const home = "/usr/lib/vigosrv";
/** The programs lie two folders down, as in a checkout, because they find `scenarios` from there. */
const run = `${home}/build/run`;

/** The agents' files must already be in `build.out`. */
export function putServer(build: Build, processor: Processor, root: string): void {
  const filter = (path: string): boolean => !path.endsWith(".cjs.cache");
  cpSync(build.run, join(root, run), { recursive: true, filter });
  cpSync(join(build.checkout, "scenarios"), join(root, home, "scenarios"), { recursive: true });
  cpSync(join(build.checkout, "docs", "schemas"), join(root, home, "docs", "schemas"), { recursive: true });
  putNode(build, processor, join(root, home, "node"), home);
  putLibatomic(build, processor, join(root, home));
  put(join(root, home, "package.json"), '{ "type": "module" }\n');
  const agents = agentKinds.map((kind) => agentFileName(build.version, kind));
  for (const name of readdirSync(build.out)) {
    if (agents.includes(name)) cpSync(join(build.out, name), join(root, run, "agents", name));
  }
  for (const program of serverPrograms) put(join(root, "usr", "bin", program), launcherOf(program), 0o755);
}

/** The script in /usr/bin. vigosrv and vigocli get /etc/vigo/server.yaml when they would find no other config. */
function launcherOf(program: Program): string {
  const config = `if [ -z "\${VIGO_CONFIG_FILE-}" ] && [ ! -e server.yaml ] && [ -r /etc/vigo/server.yaml ]; then
  export VIGO_CONFIG_FILE=/etc/vigo/server.yaml
fi
`;
  const flags = program === "vigosrv" ? " --max-old-space-size=8192" : "";
  const start = `exec ${home}/node${flags} ${run}/${programFolders[program]}/main.js "$@"\n`;
  return `#!/bin/sh\n${program === "vigosrv" || program === "vigocli" ? config : ""}${start}`;
}
