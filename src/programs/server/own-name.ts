/**
 * The name of a server with `hostname: auto`. It stands in the certificate and in tokens, so a resolver that is late at
 * boot must not change it. The file `last-hostname` in the data directory therefore keeps the name of the last start,
 * which holds until the system gives the machine another. A lost or damaged file counts as empty.
 */
import { join } from "node:path";
import type { ServerConfig } from "../../adapters/config/server-config.ts";
import { loadText, openFileMode, saveFile } from "../../adapters/os/files.ts";
import { addressesInHosts } from "../../adapters/os/hosts-file.ts";
import type { Log } from "../../adapters/os/log.ts";
import { askSystem, fullHostname } from "../../adapters/os/machine-name.ts";
import { Refused } from "../../adapters/os/refused.ts";

const limitBytes = 1_024;

export interface OwnName {
  readonly name: string;
  /** The system did not know the name, so it is that of the last start. */
  readonly isKept: boolean;
}

/** `short` is the name that the operating system gives. */
export function findOwnName(short: string, dataDir: string, ask = askSystem, inHosts = addressesInHosts): OwnName {
  const found = fullHostname(short, ask);
  // Without DNS, some resolvers answer with the short name or deny the name. Only /etc/hosts is never late.
  if (found.includes(".") || inHosts(short).length > 0) return { name: found, isKept: false };
  const name = fullHostname(short, () => loadLastName(dataDir));
  return { name, isKept: name !== short };
}

/** Records the full name that `auto` has found, or that there is none. The caller holds the data directory's lock. */
export function saveOwnName({ dataDir, hostname, shortHostname }: ServerConfig, log: Log): void {
  const text = shortHostname === null ? "" : `${hostname}\n`;
  try {
    if (text !== loadLastName(dataDir)) saveFile(pathIn(dataDir), Buffer.from(text), openFileMode);
  } catch (caught) {
    if (!(caught instanceof Refused)) throw caught;
    // A server also starts on a full disk.
    log.warn(caught.refusal.message, { code: caught.refusal.code, file: pathIn(dataDir) });
  }
}

function loadLastName(dataDir: string): string {
  try {
    return loadText(pathIn(dataDir), limitBytes) ?? "";
  } catch (caught) {
    if (caught instanceof Refused) return "";
    throw caught;
  }
}

function pathIn(dataDir: string): string {
  return join(dataDir, "last-hostname");
}
