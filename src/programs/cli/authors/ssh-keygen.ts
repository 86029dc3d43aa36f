/** Finds the user's SSH keys and signs with them. Only OpenSSH's own programs ever use a private key (AU-9). */
import { spawnSync } from "node:child_process";
import { existsSync, mkdtempDisposableSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { loadText } from "../../../adapters/os/files.ts";
import { Refused } from "../../../adapters/os/refused.ts";
import { parseSshKey, signingKey, type Namespace } from "../../../core/authors/ssh-signature.ts";
import type { CliHost } from "../host.ts";
import { quoted, sanitizeForTerminal } from "../../../core/kernel/text.ts";
import { loadUserText } from "../../../adapters/os/user-text.ts";

export interface OwnKey {
  /** The public key: its type and its base64, as in a .pub file. */
  readonly key: string;
  /** The file that ssh-keygen signs with; null for a key of the ssh-agent. */
  readonly file: string | null;
}

const keyBytesMax = 65_536;
const makeOne = "ssh-keygen -t ed25519, or -t ed25519-sk for a security key";

/** The keys of --key, else the key of VIGO_AUTHOR_KEY; empty when neither is given. */
export function namedKeys(host: CliHost, files: readonly string[]): OwnKey[] {
  const named = files.length > 0 ? files : [host.environment["VIGO_AUTHOR_KEY"] ?? ""].filter((file) => file !== "");
  return named.map((file) => ({ key: publicKeyIn(host, file), file: resolve(host.workingFolder, file) }));
}

/** The Ed25519 keys of the ssh-agent, followed by those in ~/.ssh. */
export function usualKeys(host: CliHost): OwnKey[] {
  const listed = spawnSync("ssh-add", ["-L"], { env: host.environment, encoding: "utf8", timeout: 10_000 });
  const files = ["id_ed25519_sk", "id_ed25519"]
    .map((name) => join(host.homeFolder, ".ssh", name))
    .filter((file) => existsSync(file));
  return [
    ...(listed.status === 0 ? listed.stdout.split("\n") : []).map((line) => ({ key: keyIn(line), file: null })),
    ...files.map((file) => ({ key: keyIn(loadText(`${file}.pub`, keyBytesMax) ?? ""), file })),
  ].filter(({ key }) => parseSshKey(key) !== null);
}

function keyIn(line: string): string {
  return line.trim().split(/\s+/u).slice(0, 2).join(" ");
}

/** The public key for `named`: the path of a .pub file, the path of a private key, or the line of a .pub file. */
export function publicKeyIn(host: CliHost, named: string): string {
  const path = resolve(host.workingFolder, named);
  const text = /^(ssh|sk|ecdsa)-\S+ AAAA/u.test(named) ? named : loadUserText(path, keyBytesMax);
  if (text === undefined)
    throw new Refused({ code: "FILE_MISSING", message: "There is no such key file.", value: path, next: makeOne });
  const isPrivate = text.includes("PRIVATE KEY-----");
  const line = isPrivate ? (loadText(`${path}.pub`, keyBytesMax) ?? sshKeygen(host, ["-y", "-f", path])) : text;
  if (parseSshKey(keyIn(line)) !== null && !line.trim().includes("\n")) return keyIn(line);
  const kind = /^(?:ssh-(rsa|dss)|(?:sk-)?(ecdsa))/u.exec(keyIn(line))?.slice(1).join("").toUpperCase();
  const what = kind === undefined ? "not one whole SSH key" : `a key of the type ${kind}`;
  const message = `Authors sign with Ed25519 keys, and this is ${what}.`;
  throw new Refused({ code: "KEY_INVALID", message, value: named.slice(0, 200), next: makeOne });
}

export function noKey(): Refused {
  const message = "Neither your ssh-agent nor ~/.ssh has an Ed25519 key.";
  return new Refused({ code: "AUTHOR_NEEDED", message, next: `name one with --key FILE, or make one: ${makeOne}` });
}

/**
 * Makes a key pair and returns the public key. On a terminal ssh-keygen asks for a passphrase; elsewhere it has none.
 */
export function makeKey(host: CliHost, path: string): string {
  sshKeygen(host, ["-q", "-t", "ed25519", "-C", "vigo spare key", "-f", path, ...(host.canConfirm ? [] : ["-N", ""])]);
  return publicKeyIn(host, `${path}.pub`);
}

/** Signs with ssh-keygen and verifies the result. Returns the raw signature, without base64 and BEGIN and END lines. */
export function sign(host: CliHost, { key, file }: OwnKey, bytes: Uint8Array, namespace: Namespace): Uint8Array {
  using temporary = mkdtempDisposableSync(join(tmpdir(), "vigo-sign-"));
  const folder = temporary.path;
  const text = join(folder, "text");
  const publicFile = join(folder, "key.pub");
  writeFileSync(text, bytes);
  writeFileSync(publicFile, `${key}\n`, { mode: 0o600 });
  // ssh-keygen asks for a passphrase without naming the key.
  if (host.canConfirm && file !== null) host.err(`Signing ${namespace} with ${sanitizeForTerminal(file)}.\n`);
  if (key.startsWith("sk-")) host.err("Touch your key.\n");
  sshKeygen(host, ["-q", "-Y", "sign", "-n", namespace, "-f", file ?? publicFile, text]);
  const signature = new Uint8Array(
    Buffer.from(readFileSync(`${text}.sig`, "utf8").replace(/-----.*-----/gu, ""), "base64"),
  );
  if (signingKey(signature, bytes, namespace, [key]) !== null) return signature;
  throw signingFailed("its signature is that of another key, or of a security key that was not touched");
}

/** The signature in the text form that `ssh-keygen -Y verify` reads. */
export function armored(signature: Uint8Array): string {
  const lines = Buffer.from(signature)
    .toString("base64")
    .replace(/.{1,70}/gu, "$&\n");
  return `-----BEGIN SSH SIGNATURE-----\n${lines}-----END SSH SIGNATURE-----\n`;
}

function sshKeygen({ environment: env, canConfirm }: CliHost, args: readonly string[]): string {
  const ended = spawnSync("ssh-keygen", args, {
    env,
    encoding: "utf8",
    stdio: [canConfirm ? "inherit" : "ignore", "pipe", "pipe"],
  });
  if (ended.status === 0) return ended.stdout;
  if (ended.error !== undefined) throw signingFailed("it cannot be started", "install openssh-client, 8.2 or newer");
  // For a key that others can read, ssh-keygen gives the cause in the middle of a warning, and its last line misleads.
  const [, mode, file] = /^Permissions (\d+) for '(.*)' are too open/mu.exec(ended.stderr) ?? [];
  if (file !== undefined && (loadText(file, keyBytesMax) ?? "").includes("PRIVATE KEY-----"))
    throw signingFailed(`the key ${file} has mode ${mode}, which is open to others`, `chmod 600 ${quoted(file)}`);
  throw signingFailed(ended.stderr.trim().split("\n").at(-1) ?? "");
}

function signingFailed(why: string, next = "ssh-add the key, or name its private file with --key"): Refused {
  return new Refused({
    code: "SIGNING_FAILED",
    message: "ssh-keygen failed; nothing was published.",
    value: why,
    next,
  });
}
