/** `spanner recovery`: show, replace. */
import { rmSync } from "node:fs";
import type { Command } from "commander";
import { Refused } from "../../../adapters/os/refused.ts";
import { shortId } from "../../../adapters/wording/amount-text.ts";
import { inDomain } from "../../../core/kernel/digest.ts";
import { toHex } from "../../../core/kernel/hex.ts";
import type { BoltId, RowId } from "../../../core/kernel/id.ts";
import { wallText } from "../../../core/kernel/time.ts";
import { replacementBytes, replacementDomain } from "../../../core/roster/row-codec.ts";
import {
  attachMutation,
  attachShow,
  showOutcome,
  withExample,
  type DryRunFields,
  type MutationOptions,
} from "../actions.ts";
import type { CliHost } from "../host.ts";
import { loadRecoveryKey, makeRecoveryKey } from "./recovery-key.ts";
import { badUsage, type Answer, type Session } from "../session.ts";
import { openSecretOutput } from "../access/secret-output.ts";

export interface Outputs {
  readonly "spanner recovery show": Answer<"recovery-show">;
  readonly "spanner recovery replace": { readonly key: string | null; readonly row: string | null } & DryRunFields;
}

interface ReplaceOptions extends MutationOptions {
  readonly recoveryKeyFile?: string;
  readonly recoveryOut: string;
  readonly lost: boolean;
}

const example = "vigocli spanner recovery replace --recovery-key-file old.key --recovery-out new.key";

export function addRecoveryCommands(spanner: Command, host: CliHost): void {
  const group = spanner.command("recovery").description("The recovery key, which removes any bolt.");
  withExample(group, "vigocli spanner recovery show", example);
  const show = group
    .command("show")
    .description("The public half of the recovery key, and former ones.")
    .option("--recovery-key-file <file>", "also check that this file holds the key; it is not sent");
  withExample(show, "vigocli spanner recovery show --recovery-key-file /media/usb/recovery.key");
  attachShow<Pick<ReplaceOptions, "recoveryKeyFile">>(show, host, showKey);
  const replace = group
    .command("replace")
    .description("Make a new recovery key on this machine. Ask the oldest bolt, while all bolts are up.")
    .requiredOption("--recovery-out <file>", "a new file (0600) for the new key")
    .option("--recovery-key-file <file>", "the key until now, which is void afterwards")
    .option("--lost", "without that key; whoever has it can still undo this, by removing the oldest bolt", false);
  withExample(replace, example);
  attachMutation<ReplaceOptions>(replace, host, replaceKey);
}

function askRecovery(session: Session): Promise<Answer<"recovery-show">> {
  return session.ask("recovery-show", {});
}

async function showKey(session: Session, { recoveryKeyFile }: Pick<ReplaceOptions, "recoveryKeyFile">): Promise<void> {
  const held = recoveryKeyFile === undefined ? null : loadRecoveryKey(recoveryKeyFile, session.host);
  const report = await askRecovery(session);
  const former = report.former.map(({ key, byName, replacedMs, undoCut }) => {
    const state = undoCut === null ? "void" : `can still remove ${byName} with --cut ${undoCut}`;
    return ["former", `${shortId(key)}, replaced by ${byName} at ${wallText(replacedMs)}: ${state}`] as const;
  });
  session.showFacts(
    [["public key", report.key], ["oldest bolt", report.oldest?.name ?? "-"], ...former],
    report,
    report.key,
  );
  if (held === null) return;
  if (held.id === report.key) return session.note("The file holds this key.");
  const message = "The key in this file is not the current recovery key of this spanner.";
  throw new Refused({ code: "KEY_REJECTED", message, value: held.id, next: "look for the newest key file" });
}

/**
 * Makes a new recovery key here, and has the oldest bolt (`by`) write a row with its public half. The former key signs
 * its `consent` to that row; with --lost there is no such signature.
 */
async function replaceKey(session: Session, options: ReplaceOptions): Promise<void> {
  const { recoveryKeyFile, recoveryOut, lost, dryRun } = options;
  if (lost === (recoveryKeyFile !== undefined))
    throw badUsage("This needs either --recovery-key-file or --lost.", "spanner recovery replace", example);
  const former = recoveryKeyFile === undefined ? null : loadRecoveryKey(recoveryKeyFile, session.host);
  await session.confirm("Replace the recovery key?", dryRun);
  const current = await askRecovery(session);
  const next = makeRecoveryKey();
  const genesis = current.genesis as RowId;
  const by = (current.oldest?.bolt ?? current.key) as BoltId;
  const body = { former: former?.id ?? (current.key as BoltId), key: next.id, cut: [...current.cut] as RowId[] };
  // The dry run carries no signature, or the server could use it to install a key that nobody has saved.
  const input = { genesis, by, ...body, consent: null, dryRun: true };
  let { row } = await session.ask("recovery-replace", input);
  if (!dryRun) {
    const path = keepKey(next.seed, recoveryOut, session.host);
    const consent = former && toHex(former.sign(inDomain(replacementDomain, replacementBytes(genesis, by, body))));
    ({ row } = await session.ask("recovery-replace", { ...input, consent, dryRun }).catch((caught: unknown) => {
      session.note(
        `Keep both keys until \`vigocli spanner recovery show\` says which one is valid. The new key is in ${path}.`,
      );
      throw caught;
    }));
  }
  const key = dryRun ? null : next.id;
  showOutcome(session, {
    would: `replace the recovery key by a new one in ${recoveryOut}`,
    done: `The recovery key is replaced; the new one is in ${recoveryOut}. Keep it offline.`,
    facts: [
      ["public key", key ?? "-"],
      ["recorded as row", row ?? "-"],
    ],
    json: { key, row },
    name: key ?? "",
  });
}

/** Writes the new key to its file and returns the path. This comes before the request, so the key cannot get lost. */
function keepKey(seed: string, out: string, host: CliHost): string {
  const file = openSecretOutput(out, host);
  if (file.write(seed)) return file.path;
  rmSync(file.path, { force: true });
  const message = "The new recovery key could not be written; the key was not replaced.";
  throw new Refused({ code: "STORAGE_FAILED", message, value: file.path, next: "name a file on another disk" });
}
