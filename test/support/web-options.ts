/** Pages and tokens for a REST server under test: small files, and clocks that the test may hold. */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { AccessTokens, type AccessTokensOptions } from "../../src/programs/admin-api/access/access-tokens.ts";
import type { WebOptions } from "../../src/programs/admin-api/web/web-routes.ts";
import { WebSessions } from "../../src/programs/admin-api/web/web-sessions.ts";
import { tempFolder } from "./temp-folder.ts";

const file = { type: "text/plain", plain: Buffer.from("a page"), gzip: Buffer.from("gz"), brotli: Buffer.from("br") };

export const webFiles = { page: file, assets: new Map([["app-1.js", file]]) };

export function webOptions(nowMs?: () => number): WebOptions {
  return {
    place: { at: "api", files: webFiles },
    url: () => "https://east:8443",
    sessions: new WebSessions("ea57".repeat(16), nowMs),
    fingerprint: () => "ab".repeat(32),
    server: () => ({ name: "east-1", tlsPin: "ab" }),
  };
}

export function accessTokens(adminToken: string, changes: Partial<AccessTokensOptions> = {}): AccessTokens {
  const dataDir = changes.dataDir ?? tempFolder();
  mkdirSync(join(dataDir, "secrets"), { recursive: true });
  return new AccessTokens({ dataDir, server: "east", adminToken, nowMs: Date.now, ...changes });
}
