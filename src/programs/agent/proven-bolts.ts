/**
 * The bolts that have proven their Ed25519 key to this agent, one a line in the file `proven` of its state directory.
 * Such a bolt has to prove its key on every later connection; the pin of its TLS key is not enough for it.
 */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { loadText, saveFile, secretFileMode } from "../../adapters/os/files.ts";
import type { ProvenBolts } from "../../core/agent/machine.ts";
import type { StateDir } from "./state-dir.ts";

/** As many as a spanner has members. */
const boltsMax = 1_024;
const bytesMax = 131_072;

/** Throws `Refused` when the file is there and cannot be read. A full disk delays only the write. */
export function provenBoltsIn({ folder, unsaved }: StateDir): ProvenBolts {
  const path = join(folder, "proven");
  const bolts = new Set(loadText(path, bytesMax)?.match(/[0-9a-f]{64}/gu));
  let isOnDisk = bolts.size > 0;
  return {
    has: (bolt) => {
      // Root has removed the file, by hand or by a policy.
      if (isOnDisk && !existsSync(path)) bolts.clear();
      return bolts.has(bolt);
    },
    add: (bolt) => {
      if (bolts.has(bolt)) return;
      const text = `${[...bolts.add(bolt)].slice(-boltsMax).join("\n")}\n`;
      isOnDisk = false;
      unsaved.save("which bolts have proven their key", () => {
        saveFile(path, Buffer.from(text), secretFileMode);
        isOnDisk = true;
      });
    },
  };
}
