/** The secrets of a server beside its own key, and which of them `spanner identity --new` replaces. */
import { existsSync } from "node:fs";
import { join, relative } from "node:path";
import type { ServerConfig } from "../../../adapters/config/server-config.ts";
import { isIssuedHere } from "../../../adapters/crypto/tls.ts";
import { adminTokenPath } from "../../../adapters/os/admin-token.ts";

/** The secrets that --keep can exempt. */
export const keepable = ["admin-token", "tls", "ca"] as const;
export type Keepable = (typeof keepable)[number];

export interface KeyPlan {
  /** The files to set aside, relative to the data directory. */
  readonly files: readonly string[];
  readonly replaced: readonly Keepable[];
  /** A sentence for each thing that is left to the operator. */
  readonly notes: readonly string[];
}

/** The CA is replaced only after a theft, because licenses are bound to it. TLS files made elsewhere always stay. */
export function planKeys({ dataDir, tls }: ServerConfig, keep: readonly Keepable[], isStolen: boolean): KeyPlan {
  const paths = {
    "admin-token": [adminTokenPath(dataDir)],
    tls: [tls.keyFile, tls.certFile],
    ca: [tls.caKeyFile, tls.caFile],
  };
  const isInside = (path: string): boolean => !relative(dataDir, path).startsWith("..");
  const isOurs = [...paths.tls, ...paths.ca].every(isInside) && isIssuedHere(tls);
  const isNewTls = isOurs && !keep.includes("tls");
  const goes = { "admin-token": true, tls: isNewTls, ca: isNewTls && isStolen };
  const replaced = keepable.filter((what) => goes[what] && !keep.includes(what));
  const always = [".master.key", "recording.key", "tokens.json"].map((name) => join(dataDir, "secrets", name));
  const files = [...always, ...replaced.flatMap((what) => paths[what])];
  const notes = [
    [replaced.includes("admin-token") || isNewTls, "Users on other machines must log in again with vigocli login"],
    [
      !isOurs,
      `The TLS key ${tls.keyFile} was not created by Vigo and is kept. If it was stolen, have it revoked and replaced.`,
    ],
    [
      isOurs && !isStolen,
      "The server's CA key is kept, because licenses are bound to it. With --stolen, the CA key is replaced too.",
    ],
    [
      replaced.includes("ca"),
      "Licenses bound to the old CA become invalid. " +
        "To get the fingerprint for a new license, run vigocli license fingerprint",
    ],
  ] as const;
  return {
    files: files.filter((path) => existsSync(path)).map((path) => relative(dataDir, path)),
    replaced,
    notes: notes.filter(([applies]) => applies).map(([, text]) => text),
  };
}
