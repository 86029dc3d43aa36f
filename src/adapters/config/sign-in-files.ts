/** Reads the files that `sign_in` in server.yaml names. They are read at each use, so a new one needs no reload. */
import { X509Certificate } from "node:crypto";
import { resolve } from "node:path";
import type { Refusal } from "../../core/kernel/refusal.ts";
import { Refused } from "../os/refused.ts";
import { inspectSecret } from "../os/secrets.ts";
import type { SignInSettings } from "./sign-in.ts";
import { loadUserText } from "../os/user-text.ts";

/** `owner` is the server's user; this process's unless given. Throws `Refused`. */
export function loadClientSecret(dataDir: string, file: string, owner?: number): string {
  const path = resolve(dataDir, file);
  const refusal = inspectSecret(path, owner);
  if (refusal !== undefined) throw new Refused(refusal);
  return textOf("client_secret_file", path);
}

/** Throws `Refused`. */
export function loadProviderCa(dataDir: string, file: string): string {
  const path = resolve(dataDir, file);
  const pem = textOf("ca_file", path);
  try {
    new X509Certificate(pem);
    return pem;
  } catch (caught) {
    const message = "A ca_file of sign_in in server.yaml holds no certificate in PEM.";
    throw new Refused({ code: "CONFIG_INVALID", message, value: path, next: "put the provider's CA there" }, caught);
  }
}

/** Why files would fail a sign-in; null if the settings name no file. */
export function signInFileRefusals(
  { people, jobs }: SignInSettings,
  dataDir: string,
  owner?: number,
): Refusal[] | null {
  const secret = people?.client_secret_file;
  const authorities = new Set([people, ...jobs].flatMap((one) => one?.ca_file ?? []));
  const loads = [...authorities].map((file) => () => loadProviderCa(dataDir, file));
  if (secret !== undefined) loads.push(() => loadClientSecret(dataDir, secret, owner));
  if (loads.length === 0) return null;
  return loads.flatMap((load) => {
    try {
      load();
      return [];
    } catch (caught) {
      if (caught instanceof Refused) return [caught.refusal];
      throw caught;
    }
  });
}

function textOf(setting: string, path: string): string {
  const text = loadUserText(path, 4 * 1_024 * 1_024)?.trim() ?? "";
  if (text !== "") return text;
  const message = `A ${setting} of sign_in in server.yaml is missing or empty.`;
  throw new Refused({ code: "FILE_MISSING", message, value: path, next: `create ${path} on the server` });
}
