/**
 * Decides whether to trust a server.yaml that was found in the working folder. The file says where the admin token is
 * sent and how a server uses its rights, so only users with those rights may be able to write it. A file named
 * with `--config` was chosen on purpose, and is always trusted.
 */
import { quoted } from "../../core/kernel/text.ts";
import { Refused } from "./refused.ts";
import { firstWritable, type Writers } from "./writers.ts";

/** `owner`: a further trusted user besides root and this process's user. Throws `Refused` (CONFIG_UNSAFE). */
export function requireTrustedConfig(path: string, writers: Writers, owner: number | null): void {
  const place = firstWritable(writers, owner);
  if (place === null) return;
  const message = "Other users can write this folder's server.yaml, so it is ignored unless you name it.";
  const next = `check who can write there (ls -ld ${quoted(place)}). If you trust them, add --config ${quoted(path)}`;
  throw new Refused({ code: "CONFIG_UNSAFE", message, value: path, next });
}
