/**
 * Finds out why sshd would ignore a line of `authorized_keys` that holds a whole key, by sshd(8), "AUTHORIZED_KEYS FILE
 * FORMAT". Sshd reports that only in its log, and the owner of the key is locked out.
 */
import { isIP } from "node:net";
import type { AuthorizedKey } from "./authorized-key.ts";
import { addressBytes } from "../input/address-bytes.ts";

export interface KeyFault {
  /** One sentence, with what to do. */
  readonly message: string;
  /** False where another sshd may take the line: a newer one, or one that is set up for it. */
  readonly isCertain: boolean;
}

/** The newest OpenSSH whose options are all listed here. */
export const optionsKnownUpTo = { major: 10, minor: 0 } as const;

const switches = [
  "agent-forwarding",
  "port-forwarding",
  "pty",
  "touch-required",
  "user-rc",
  "verify-required",
  "x11-forwarding",
];
const flags = new Set(["cert-authority", "restrict", ...switches.flatMap((name) => [name, `no-${name}`])]);

interface ValueForm {
  readonly example: string;
  readonly fits: (value: string) => boolean;
  readonly isSingle?: true;
}

/** A port may also be the name of a service. */
const port = /^(?:\*|[A-Za-z][\w.+-]*|\+?\d+)$/u;
const time =
  /^\d{4}(?:0[1-9]|1[0-2])(?:0[1-9]|[12]\d|3[01])(?:(?:[01]\d|2[0-3])[0-5]\d(?:[0-5]\d|6[01])?)?(?:Z|UTC)?$/iu;
const valueForms: ReadonlyMap<string, ValueForm> = new Map<string, ValueForm>([
  ["command", { example: "uptime", fits: () => true, isSingle: true }],
  ["environment", { example: "NAME=value", fits: (value) => /^\w+=/u.test(value) }],
  ["expiry-time", { example: "20301231", fits: (value) => time.test(value) }],
  ["from", { example: "10.0.0.0/8,*.example.com", fits: isSources, isSingle: true }],
  [
    "permitlisten",
    { example: "localhost:8080", fits: (value) => isEndpoint(value.includes(":") ? value : `*:${value}`) },
  ],
  ["permitopen", { example: "localhost:8080", fits: isEndpoint }],
  ["principals", { example: "alice,bob", fits: () => true, isSingle: true }],
  ["tunnel", { example: "0", fits: (value) => /^(?:\+?\d+|any)$/iu.test(value) }],
]);

/** Only a quote can be escaped. The last group is whatever stands between the option and the next comma. */
const option = /([^=,"]*)(?:="((?:\\"|\\(?!")|[^"\\])*)")?([^,]*)(?:,|$)/gu;

/** A certain fault is reported before an uncertain one. A value that still contains a variable is not checked. */
export function optionsFault({ options }: AuthorizedKey): KeyFault | null {
  const names: string[] = [];
  let unknown: string | undefined;
  for (const [, written = "", value, rest] of options.matchAll(option)) {
    const name = written.toLowerCase();
    const form = valueForms.get(name);
    if (form !== undefined) {
      if (value === undefined || rest !== "" || !(value.includes("{{") || form.fits(value))) {
        return certain(`Sshd cannot read the option ${name}; write it as in ${name}="${form.example}".`);
      }
      if (form.isSingle === true && names.includes(name))
        return certain(`The option ${name} is given twice; give it once.`);
    } else if (flags.has(name)) {
      if (value !== undefined || rest !== "") return certain(`The option ${name} has no value; write its name alone.`);
    } else if (name !== "") unknown ??= written;
    else if (value !== undefined || rest !== "") return certain("An option has no name; begin it with one.");
    names.push(name);
  }
  if (names.includes("principals") && !names.includes("cert-authority")) {
    return certain("The option principals is for the key of an authority; add cert-authority, or take it out.");
  }
  if (unknown === undefined) return null;
  return { message: `The option ${unknown} is not known; check its spelling in sshd(8).`, isCertain: false };
}

const rsaBitsMin = 1_024;
/** The lengths of the fields of a key, by RFC 4253, 5656 and 8709 and OpenSSH's PROTOCOL.u2f; null: any. */
const fieldBytes: ReadonlyMap<string, readonly (number | null)[]> = new Map([
  ["ssh-rsa", [null, null]],
  ["ssh-ed25519", [32]],
  ["ecdsa-sha2-nistp256", [8, 65]],
  ["ecdsa-sha2-nistp384", [8, 97]],
  ["ecdsa-sha2-nistp521", [8, 133]],
  ["sk-ssh-ed25519@openssh.com", [32, null]],
  ["sk-ecdsa-sha2-nistp256@openssh.com", [8, 65, null]],
]);

export function typeFault({ type, fields }: AuthorizedKey): KeyFault | null {
  if (type.endsWith("-cert-v01@openssh.com")) {
    return certain("This is a certificate; give the key itself, or that of its authority after cert-authority.");
  }
  const lengths = fieldBytes.get(type);
  if (lengths === undefined) {
    return {
      message: `Sshd takes no keys of the type ${type} by default; make one with ssh-keygen -t ed25519.`,
      isCertain: false,
    };
  }
  if (fields.length !== lengths.length || fields.some(({ length }, at) => length !== (lengths[at] ?? length))) {
    return certain("The key is damaged; copy it again from its .pub file.");
  }
  if (type !== "ssh-rsa" || BigInt(`0x0${fields[1]?.toString("hex")}`).toString(2).length >= rsaBitsMin) return null;
  return certain(`An RSA key has at least ${rsaBitsMin} bits; make another with ssh-keygen -t ed25519.`);
}

function certain(message: string): KeyFault {
  return { message, isCertain: true };
}

function isEndpoint(value: string): boolean {
  const [, given = ""] = /^(?:\[[^\]]*\]|[^[:/][^:/]*|)[:/](.*)$/u.exec(value) ?? [];
  return port.test(given) && !(Number(given) < 1 || Number(given) > 65_535);
}

/** One empty entry, or one network with bits set behind its prefix, spoils the whole list. */
function isSources(value: string): boolean {
  return value.split(",").every((entry) => {
    const [, address = "", prefix] = /^!?(.*?)(?:\/(\d{1,3}))?$/u.exec(entry) ?? [];
    if (prefix === undefined || isIP(address) === 0) return address !== "";
    const bits = [...addressBytes(address)].map((byte) => byte.toString(2).padStart(8, "0")).join("");
    return Number(prefix) <= bits.length && !bits.includes("1", Number(prefix));
  });
}
