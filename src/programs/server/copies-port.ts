/**
 * The driver's port to the database copies that a primary and its standby exchange. It also keeps `bolt/standby.json`,
 * from which a server that has lost db/ learns how to reach its standby (SB-24).
 */
import { join } from "node:path";
import { z } from "zod";
import { loadText, removeFile, saveFile, secretFileMode } from "../../adapters/os/files.ts";
import type { Log } from "../../adapters/os/log.ts";
import { Refused } from "../../adapters/os/refused.ts";
import type { CopiesPort, StandbyContact } from "../../core/driver/ports.ts";
import { fromHex, toHex } from "../../core/kernel/hex.ts";
import { boltIdOf, type BoltId } from "../../core/kernel/id.ts";
import { copiedTables } from "../../core/protocol/copy.ts";
import type { ServerContext } from "./server-context.ts";

const fileBytesMax = 65_536;

/** `onScan` is called when a primary begins to read its whole copy, as for `peer check`. */
export function copiesPortOf(
  { config, copies }: ServerContext,
  log: Log,
  restart: () => void,
  onScan: (primary: BoltId) => void,
): CopiesPort {
  const path = join(config.dataDir, "bolt", "standby.json");
  let written: string | undefined;
  return {
    perform: (bolt, operation, done) => {
      const query = operation.type === "load" ? operation.query : null;
      if (query?.type === "scan" && query.table === copiedTables[0]) onScan(bolt);
      copies.perform(bolt, operation, done);
    },
    restart,
    contact: () => {
      try {
        written = loadText(path, fileBytesMax);
        return written === undefined ? null : parseContact(written);
      } catch {
        log.warn("this file cannot be read; it is written anew when the standby answers", { path });
        return null;
      }
    },
    remember: (contact) => {
      const text = contact === null ? undefined : contactText(contact);
      try {
        if (text === undefined) removeFile(path);
        else if (text !== written) saveFile(path, Buffer.from(text), secretFileMode);
        written = text;
      } catch (caught) {
        if (!(caught instanceof Refused)) throw caught;
        log.warn("this file cannot be written; without it a lost database cannot be taken back", {
          path,
          why: caught.refusal.message,
        });
      }
    },
  };
}

function contactText({ genesis, standby }: StandbyContact): string {
  return `${JSON.stringify({ genesis, ...standby, caCertificate: toHex(standby.caCertificate) })}\n`;
}

function parseContact(text: string): StandbyContact {
  const id = z.string().regex(/^[0-9a-f]{64}$/u);
  const { genesis, bolt, caCertificate, ...address } = z
    .object({
      genesis: id,
      bolt: id,
      grpc: z.array(z.string()),
      tlsPin: z.string().nullable(),
      caCertificate: z.string(),
    })
    .parse(JSON.parse(text));
  return { genesis, standby: { ...address, bolt: boltIdOf(fromHex(bolt)), caCertificate: fromHex(caCertificate) } };
}
