/**
 * Remembers which providers have ever said when a person authenticated. A browser can take `prompt` and `max_age` out of
 * its own request, so a token without `auth_time` from such a provider proves nothing recent (OR-4). The issuers are
 * kept in a file, one a line, in a folder that backups hold, since no restart or restore may open that way again.
 */
import { join } from "node:path";
import { loadText, saveFile, secretFileMode } from "../../../adapters/os/files.ts";
import { Refused } from "../../../adapters/os/refused.ts";
import type { Claims } from "./claims.ts";
import { signInRefused } from "./refusals.ts";

const fileName = "secrets/auth-time-issuers";

/** When the provider authenticated the person, in seconds; null if it does not say. Glewlwyd then sends 0. */
export function authTimeIn({ auth_time: provedS }: Claims): number | null {
  return typeof provedS === "number" && provedS !== 0 ? provedS : null;
}

export class AuthTimes {
  readonly #path: string;
  /** The issuers that the disk has not taken. */
  readonly #unsaved = new Set<string>();

  constructor(dataDir: string) {
    this.#path = join(dataDir, fileName);
  }

  /** A disk that fails keeps nobody from signing in. The next sign-in tries it again. */
  onSent(issuer: string): void {
    try {
      const saved = this.#saved();
      if (!saved.includes(issuer)) saveFile(this.#path, Buffer.from([...saved, issuer, ""].join("\n")), secretFileMode);
      this.#unsaved.delete(issuer);
    } catch (caught) {
      if (!(caught instanceof Refused)) throw caught;
      this.#unsaved.add(issuer);
    }
  }

  /** Throws `Refused` if the issuer has sent `auth_time` before, or if the file cannot be read. */
  requireNeverSent(issuer: string): void {
    if (!this.#unsaved.has(issuer) && !this.#saved().includes(issuer)) return;
    const next = `have the provider send it again; if it no longer can, delete ${fileName} in the server's data directory`;
    throw signInRefused("the token lacks auth_time, which this provider has sent before", next);
  }

  #saved(): string[] {
    return loadText(this.#path, 1_024 * 1_024)?.match(/\S+/gu) ?? [];
  }
}
