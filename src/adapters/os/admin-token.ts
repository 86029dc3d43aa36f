/** The token of local admins, `secrets/admin.token`: made at the server's first start, read by vigocli. */
import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { toHex } from "../../core/kernel/hex.ts";
import { loadText, saveFile, secretFileMode, type StatusCheck } from "./files.ts";
import { quoted } from "../../core/kernel/text.ts";
import { storedText } from "../input/text.ts";
import { Refused } from "./refused.ts";
import { openSecretFile } from "./secrets.ts";

const tokenBytes = 32;

export function adminTokenPath(dataDir: string): string {
  return join(dataDir, "secrets", "admin.token");
}

/** The token, made when there is none. Throws `Refused`: ADMIN_TOKEN_CORRUPT, SECRET_MODE, storage codes. */
export function openAdminToken(dataDir: string): string {
  const path = adminTokenPath(dataDir);
  const bytes = openSecretFile(path, drawTokenLine);
  return requireValidToken(storedText(bytes), path);
}

/** Replaces the stored token. Throws `Refused` of storage; then the old token stays valid. */
export function replaceAdminToken(dataDir: string, token: string): void {
  saveFile(adminTokenPath(dataDir), Buffer.from(`${token}\n`), secretFileMode);
}

function drawTokenLine(): Buffer {
  return Buffer.from(`${toHex(randomBytes(tokenBytes))}\n`);
}

/** The token, undefined when no server has run here. Throws as `openAdminToken` and `check` do. */
export function loadAdminToken(dataDir: string, check?: StatusCheck): string | undefined {
  const path = adminTokenPath(dataDir);
  const text = loadText(path, 4_096, check);
  return text === undefined ? undefined : requireValidToken(text, path);
}

/** The remains of a damaged file could be easy to guess, or impossible to send (T50, T51). */
function requireValidToken(text: string, path: string): string {
  const token = text.trim();
  if (/^[\x21-\x7e]{32,}$/u.test(token)) return token;
  const message = "The admin token is damaged: it needs at least 32 characters, all of them letters, digits or signs.";
  const next = `restore the file. To generate a new token instead, stop vigosrv, run rm ${quoted(path)}, and start vigosrv`;
  throw new Refused({ code: "ADMIN_TOKEN_CORRUPT", message, value: path, next });
}
