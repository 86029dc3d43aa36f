/** `secrets/tokens.json`: the named tokens of one server, as hashes (AC-3). */
import { join } from "node:path";
import { z } from "zod";
import { saveInBackground } from "../../../adapters/os/background-save.ts";
import { loadText, saveFile, secretFileMode } from "../../../adapters/os/files.ts";
import { Refused } from "../../../adapters/os/refused.ts";
import { quoted } from "../../../core/kernel/text.ts";
import { roles } from "../../../core/protocol/access.ts";

const hash = z.string().regex(/^[0-9a-f]{64}$/u);
const moment = z.number().int();
const lastUse = z.object({ atMs: moment, address: z.string() }).nullable();
const storedToken = z.object({
  name: z.string(),
  role: z.enum(roles),
  /** SHA-256 of its text, which has 256 random bits: a slow hash would add nothing. */
  hash,
  /** When it got this text, and from whom. */
  createdMs: moment,
  createdBy: z.string(),
  expiresMs: moment.nullable(),
  revokedMs: moment.nullable(),
  /** A restore has set `revokedMs`, which a confirmation takes back. So a release without this field refuses the token. */
  isSuspended: z.boolean().exactOptional(),
  /** The text before the last rotation, while it still counts. */
  previous: z.object({ hash, untilMs: moment }).nullable(),
  lastUse,
});
const tokenFile = z.object({
  format: z.literal(1),
  /** The key of the server that made them. */
  server: z.string(),
  admin: z.object({ lastUse }),
  tokens: z.array(storedToken),
});

export type StoredToken = z.output<typeof storedToken>;
export type TokenFile = z.output<typeof tokenFile>;

const limitBytes = 4 * 1_024 * 1_024;

export function tokenFilePath(dataDir: string): string {
  return join(dataDir, "secrets", "tokens.json");
}

/**
 * Tokens that were made under another key do not count: that file was copied from another server, or is older than this
 * server's key (AC-6). Throws `Refused`: AUTH_TOKENS_CORRUPT and the codes of storage.
 */
export function loadTokenFile(dataDir: string, server: string): TokenFile {
  const path = tokenFilePath(dataDir);
  const text = loadText(path, limitBytes);
  try {
    const file = text === undefined ? null : tokenFile.parse(JSON.parse(text));
    return file?.server === server ? file : { format: 1, server, admin: { lastUse: null }, tokens: [] };
  } catch (caught) {
    const message = "The file of this server's access tokens is damaged.";
    const next = `rm ${quoted(path)}, start vigosrv, and create the tokens again; the admin token stays`;
    throw new Refused({ code: "AUTH_TOKENS_CORRUPT", message, value: path, next }, caught);
  }
}

/** All or nothing. Throws `Refused` of storage. */
export function saveTokenFile(dataDir: string, file: TokenFile): void {
  saveFile(tokenFilePath(dataDir), bytesOf(file), secretFileMode);
}

/** As `saveInBackground`. */
export function saveTokenFileInBackground(dataDir: string, file: TokenFile, isWanted: () => boolean): Promise<void> {
  return saveInBackground(tokenFilePath(dataDir), bytesOf(file), secretFileMode, isWanted);
}

function bytesOf(file: TokenFile): Uint8Array {
  return Buffer.from(`${JSON.stringify(file)}\n`);
}
