/** The verb by which vigocli tells a server how its backup ended. The backup itself is http/backup-route.ts. */
import { z } from "zod";
import { failureLengthMax } from "../../../adapters/backup/last-backups.ts";
import { answer, serverVerb } from "../verb.ts";
import { dryRun } from "./fields.ts";

export const backupVerbs = {
  "backup-report": serverVerb({
    route: "POST /backup/report",
    role: "owner",
    about: "Tells this server how a backup of it ended, for its check backup.",
    input: z.strictObject({
      failure: z.string().min(1).max(failureLengthMax).nullable().describe("Why it failed; null: it is good."),
      isRegular: z.boolean().default(false).describe("A timer made it, so the server is to expect further ones."),
      dryRun,
    }),
    output: answer("backup-reported", { dryRun: z.boolean() }),
    answer: (input, { onBackup }) => {
      if (!input.dryRun) onBackup?.(input);
      return { answer: "backup-reported", dryRun: input.dryRun };
    },
  }),
};
