/** The verbs for a disk that cannot be trusted: read the databases from it, and accept what it has lost. */
import { z } from "zod";
import { copyFault, recordsText, type DatabaseState } from "../../../adapters/checks/disk-readings.ts";
import { Refused } from "../../../adapters/os/refused.ts";
import type { Json } from "../../../adapters/status/json.ts";
import type { DiskParts, ServerParts } from "../server-parts.ts";
import { answer, serverVerb } from "../verb.ts";
import { dryRun, noInput } from "./fields.ts";

const checkedSchema = z.object({
  copyOf: z.string().nullable().describe("The key of the primary; null for the server's own database."),
  bytes: z.number().nullable(),
  result: z.enum(["sound", "damaged", "unread"]),
  why: z.string().nullable(),
});

export const databaseVerbs = {
  "database-check": serverVerb({
    route: "GET /database/check",
    role: "operator",
    about: "Reads this server's database, and the copies that it keeps, from the disk.",
    input: noInput,
    output: answer("database-checked", { databases: z.array(checkedSchema) }),
    answer: async (_input, parts) => {
      const disk = diskOf(parts);
      await disk.readAll();
      const { own, copies, damagedRecords } = disk.readings();
      const damage = own.fault ?? own.damage ?? (damagedRecords > 0 ? recordsText(damagedRecords) : null);
      const kept = copies.map((copy) => checkedOf(copy.primary, copy, copyFault(copy)));
      return { answer: "database-checked", databases: [checkedOf(null, own, damage), ...kept] };
    },
  }),
  "database-accept-loss": serverVerb({
    route: "POST /database/accept-loss",
    role: "owner",
    about:
      "Goes on without the writes and records that this server's disk or a restore has lost, and ends the checks about them.",
    input: z.strictObject({ dryRun }),
    journal: "first",
    output: answer("loss-accepted", {
      lostWrites: z
        .object({ foundMs: z.number(), commits: z.number().nullable().describe("At least; null if unknown.") })
        .nullable(),
      damagedRecords: z.number().describe("Runs and entries of the journal."),
      restored: z.string().exactOptional().describe("When and from what it was restored, if that loss was open."),
      dryRun: z.boolean(),
    }),
    answer: async (input, parts, { actor }) => {
      const restore = await acceptRestore(parts, actor.name, input.dryRun);
      const { lostWrites: loss, damagedRecords } = diskOf(parts).acceptLoss(input.dryRun);
      const lostWrites = loss === null ? null : { foundMs: loss.foundMs, commits: loss.commits };
      return { answer: "loss-accepted", lostWrites, damagedRecords, ...restore, dryRun: input.dryRun };
    },
  }),
};

/** A server whose start waits for its standby has no status yet, and must still accept what its disk has lost. */
async function acceptRestore({ ask }: ServerParts, user: string, isDryRun: boolean): Promise<{ restored?: string }> {
  const asked = await ask(user, { type: "status" });
  if (asked.type !== "status") return {};
  const accepted = await ask(user, { type: "restore-accept", dryRun: isDryRun });
  if (accepted.type === "refused") throw new Refused(accepted.refusal);
  return accepted.type === "restore-accepted" && accepted.notice !== undefined ? { restored: accepted.notice } : {};
}

function diskOf({ disk }: ServerParts): DiskParts {
  if (disk === undefined) throw new Refused({ code: "NOT_SUPPORTED", message: "This server has no disk." });
  return disk;
}

function checkedOf(
  copyOf: string | null,
  { bytes, unread }: DatabaseState,
  damage: string | null,
): Json<typeof checkedSchema> {
  return {
    copyOf,
    bytes,
    result: damage !== null ? "damaged" : unread !== null ? "unread" : "sound",
    why: damage ?? unread,
  };
}
