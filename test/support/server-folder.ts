/** The files of a server on this machine, without a server. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { openTls } from "../../src/adapters/crypto/tls.ts";
import { tempFolder } from "./temp-folder.ts";

/** The admin token of such a folder. */
export const localToken: string = "local-token-".repeat(3);

/** A folder with server.yaml, TLS files and admin token, as a server that ran once leaves them. */
export async function serverFolder(api = "127.0.0.1:9443"): Promise<{ folder: string; pin: string }> {
  const folder = tempFolder();
  writeFileSync(
    join(folder, "server.yaml"),
    `server: {data_dir: data, api_listen: "${api}", hostname: east-1.example.com}\n`,
  );
  const tls = (name: string): string => join(folder, "data/tls", name);
  mkdirSync(join(folder, "data/secrets"), { recursive: true, mode: 0o700 });
  const paths = { certFile: tls("cert"), keyFile: tls("key"), caFile: tls("ca"), caKeyFile: tls("ca_key") };
  const { pin } = await openTls(paths, { hostname: "east-1.example.com", sans: [], nowMs: Date.UTC(2026, 2, 1) });
  writeFileSync(join(folder, "data/secrets/admin.token"), `${localToken}\n`, { mode: 0o600 });
  return { folder, pin };
}
