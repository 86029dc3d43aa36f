/** `vigocli backup`: its commands and their help. The work is loaded when one of them runs. */
import type { Command } from "commander";
import { attach, attachMutation, withExample, type DryRunFields } from "../actions.ts";
import type { CliHost } from "../host.ts";
import type { PassphraseOptions } from "./backup-file.ts";
import type { CreatedJson, CreateOptions } from "./create.ts";
import type { RestoreOptions } from "./destination.ts";
import type { RestoredJson, VerifiedJson } from "./restore.ts";

export interface Outputs {
  readonly "backup create": CreatedJson;
  readonly "backup verify": VerifiedJson;
  readonly "backup restore": DryRunFields & RestoredJson;
}

export function addBackupCommands(root: Command, host: CliHost): void {
  const backup = root.command("backup").description("Back a server up while it runs, and bring it back.");
  withExample(backup, "vigocli backup create east-1.backup");
  const command = (name: string, about: string, example: string): Command =>
    withExample(backup.command(name), `vigocli backup ${name} east-1.backup ${example}`)
      .description(about)
      .argument("<file>", "the backup")
      .option("--passphrase-file <file>", "read the passphrase from this file, - for stdin; else it is asked for");

  const create = command(
    "create",
    "Writes database, policy, keys, tokens, licenses and server.yaml of one server into a new, encrypted file.",
    "--passphrase-file /root/backup.pass",
  ).option("--keep <n>", "for timers: <file> is a folder, in which the newest n backups of this server are kept");
  attach<CreateOptions>(create, host, async (session, options, [file = ""]) =>
    (await import("./create.ts")).createBackup(session, file, options),
  );

  const verify = command("verify", "Checks that a backup is whole, and opens its key and database.", "-o json");
  attach<PassphraseOptions>(verify, host, async (session, options, [file = ""]) =>
    (await import("./restore.ts")).verifyBackup(session, file, options),
  );

  const restore = command(
    "restore",
    "Writes the data directory and server.yaml of a backup onto this machine, while vigosrv is stopped.",
    "--config /etc/vigo/server.yaml",
  )
    .option(
      "--replace",
      "move existing data, and a server.yaml that is not kept, to replaced/ in the data directory",
      false,
    )
    .option("--keep-config", "use the server.yaml that is here; over the server's own data that is the default", false)
    .option("--owner <user>", "the user that vigosrv runs as; else the data directory's, else as in the backup")
    .option("--force", "restore although the original server still answers", false);
  attachMutation<RestoreOptions>(restore, host, async (session, options, [file = ""]) =>
    (await import("./restore.ts")).restoreBackup(session, file, options),
  );
}
