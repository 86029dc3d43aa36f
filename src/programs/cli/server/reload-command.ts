/** `config reload`, which `systemctl reload vigosrv` runs: unlike a bare signal, it fails if the server refuses. */
import type { Command } from "commander";
import { Refused } from "../../../adapters/os/refused.ts";
import { claimTexts } from "../../../core/roster/rest.ts";
import { attachMutation, showOutcome, withExample, type DryRunFields, type MutationOptions } from "../actions.ts";
import type { CliHost } from "../host.ts";
import { badUsage, refusalIn, Session } from "../session.ts";
import { Preview, type Warned } from "../members/preview.ts";
import { localConfig, requireLocalServer } from "./local-server.ts";
import { reloadServer, requireServer, unreported } from "./reload-server.ts";
import { filesOfServer, type ServerFiles } from "./server-process.ts";
import { isClaimEdited } from "../../../adapters/config/claim-record.ts";

export interface Outputs {
  readonly "config reload": { readonly pid: number } & DryRunFields & Warned;
}

export function addReloadCommand(group: Command, host: CliHost): void {
  const command = group
    .command("reload")
    .description("Have the local server read server.yaml, TLS and licenses again. Fails if it refuses them.")
    .option("--pid <id>", "the server's process, whatever its server.yaml is; for ExecReload= of a unit");
  withExample(command, "vigocli config reload");
  attachMutation<MutationOptions & { readonly pid?: string }>(command, host, async (typed, { pid: named, dryRun }) => {
    const files = named === undefined ? undefined : requireProcess(named);
    const session = files === undefined ? typed : new Session(host, command, files);
    requireLocalServer(session.options, host);
    const pid = requireServer((files ?? localConfig(session.options, host)).dataDir);
    const preview = await previewOfFile(session);
    const isReported = !dryRun && (await reloadServer(session, pid));
    // A server cannot be asked while its server.yaml is invalid. This throws the file's first problem.
    if (!isReported) localConfig(session.options, host);
    showOutcome(session, {
      would: `have process ${pid} read its files again`,
      done: isReported ? "The server has reloaded its files." : unreported,
      facts: [["process", String(pid)]],
      json: { pid, warnings: preview?.warnings ?? [] },
      name: String(pid),
    });
    preview?.show();
  });
}

/** Null if the patterns of server.yaml mean nothing. It is for the server to refuse an invalid file. */
async function previewOfFile(session: Session): Promise<Preview | null> {
  try {
    const config = localConfig(session.options, session.host);
    if (config.mode !== "spanner") return null;
    // The patterns do not show that `take_rest: false` was added, which gives up an inherited claim as `prepare` does.
    const isMeant = config.declinesRest === true && isClaimEdited(config.dataDir, config) === true;
    return await Preview.of(session, { change: isMeant ? "prepare" : "reload", patterns: claimTexts(config).join() });
  } catch (caught) {
    refusalIn(caught);
    return null;
  }
}

function requireProcess(value: string): ServerFiles {
  const next = "to find the process, run systemctl show -p MainPID vigosrv";
  if (!/^[1-9]\d{0,9}$/u.test(value)) throw badUsage("--pid takes the id of a process.", value, next);
  const files = filesOfServer(Number(value));
  if (files !== null) return files;
  const message = "This process is no running vigosrv, or belongs to another user.";
  throw new Refused({ code: "NO_LOCAL_SERVER", message, value, next });
}
