/** The key that policies and their files are sealed with in recordings. It stays with the server (SC-7). */
import { randomBytes } from "node:crypto";
import { resolve } from "node:path";
import type { RecordingSeal } from "../../core/driver/recorder.ts";
import { loadFile } from "../os/files.ts";
import { Refused } from "../os/refused.ts";
import { openSecretFile, unwrap, wrap } from "../os/secrets.ts";

const keyBytes = 32;
const domain = "vigo recording";

/** Makes the key at the first recording. Throws `Refused`: RECORDING_KEY_CORRUPT, and as `openSecretFile`. */
export function openRecordingSeal(dataDir: string): RecordingSeal {
  const keyFile = resolve(dataDir, "secrets", "recording.key");
  const key = openSecretFile(keyFile, () => randomBytes(keyBytes));
  if (key.length === keyBytes) return { keyFile, seal: (bytes) => wrap(key, domain, bytes) };
  const next = "restore the file, or remove it: the next recording makes another";
  throw new Refused({ code: "RECORDING_KEY_CORRUPT", message: "This key is damaged.", value: keyFile, next });
}

/** Undefined when the file cannot be read, or holds another key. */
export function unsealWith(keyFile: string, sealed: Uint8Array): Uint8Array | undefined {
  try {
    const key = loadFile(keyFile, keyBytes);
    return key?.length === keyBytes ? unwrap(key, domain, sealed) : undefined;
  } catch (caught) {
    if (caught instanceof Refused) return undefined;
    throw caught;
  }
}
