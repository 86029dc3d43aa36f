/**
 * The fault `flood`: a hostile member writes far more rows than its software would. The rows are signed and in order,
 * and go straight to its disk. The other members limit how many of them they accept (BO-12).
 */
import { Roster } from "../../src/core/roster/roster.ts";
import type { SignatureScheme } from "../../src/core/driver/keys.ts";
import { signRow } from "../../src/core/wire/rows.ts";
import type { SimProcess } from "../world/process.ts";

/** Writes `count` claims of the bolt's own patterns; its process has to be down. Returns how many it wrote. */
export function floodDisk(process: SimProcess, count: number, signatures: SignatureScheme): number {
  const { rows } = process.disk.saved();
  if (rows.length === 0) return 0;
  const roster = Roster.create();
  roster.merge(rows);
  const wallMs = rows.at(-1)?.message.wallMs ?? 0;
  const { patterns } = process.config;
  for (let written = 0; written < count; written++) {
    const head = roster.nextHeader(process.id, 1, wallMs);
    const row = signRow({ header: head, body: { kind: "claim", patterns } }, process.signer, signatures);
    roster.merge([row]);
    process.disk.write([{ type: "row", row }]);
  }
  // This makes all the rows durable, without a sync that a disk fault could fail.
  process.disk.crash(count);
  return count;
}
