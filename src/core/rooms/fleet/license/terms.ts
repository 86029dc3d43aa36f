/**
 * The license file: readable lines, and the authority's signature over exactly these bytes. Each license has one
 * encoding, so the displayed text is the signed one. Carries LI-2.
 *
 *   vigo-licence-1
 *   id: 5f0c1a...                            customer: Example Ltd
 *   tier: commercial                         nodes: 5000
 *   issued: 2026-03-01T00:00:00Z             expires: 2027-03-01T00:00:00Z
 *   machine: vigo-machine-1:...              or "any"
 *   authority: <public key, hex>             signature: <hex>
 */
import { inDomain } from "../../../kernel/digest.ts";
import { sanitizeForTerminal, isPrintable } from "../../../kernel/text.ts";
import { fromHex, toHex } from "../../../kernel/hex.ts";
import { done, refused, type Outcome } from "../../../kernel/refusal.ts";
import { decodeUtf8, encodeUtf8 } from "../../../kernel/utf8.ts";
import { parseWallText, wallText } from "../../../kernel/time.ts";
import { digitsAfter, pastedLines } from "../../../kernel/pasted-text.ts";
import { parseMachineFingerprint, type MachineFingerprint } from "./machine.ts";

/** License tiers: `free` is also built in, and only `commercial` allows spanner mode. */
export const tiers = ["free", "community", "commercial", "unlimited"] as const;
export type Tier = (typeof tiers)[number];

/** The signed content of a license. Times are whole seconds, in milliseconds since 1970. */
export interface LicenseTerms {
  /** 1 to 64 of a-z, 0-9 and -. */
  readonly id: string;
  /** 1 to 200 characters that are safe to show. */
  readonly customer: string;
  readonly tier: Tier;
  /** Envoys allowed. */
  readonly nodes: number;
  readonly issuedMs: number;
  /** The time from which it is expired. */
  readonly expiresMs: number;
  /** null: any machine. */
  readonly machine: MachineFingerprint | null;
}

/** A parsed license. Nothing in it may be trusted before `checkLicense`. */
export interface License extends LicenseTerms {
  /** The public key of the alleged signer, 64 hex digits. */
  readonly authority: string;
  /** 64 bytes. */
  readonly signature: Uint8Array;
  /** The bytes under the signature. */
  readonly signedBytes: Uint8Array;
  /** The whole file. */
  readonly file: Uint8Array;
}

/** A license travels in every bolt's PROFILE, which allows this much. */
export const licenseLimitBytes = 8_192;
export const nodesMax = 10_000_000;

const magic = "vigo-licence-1";
const domain = "vigo.licence.1";
const fields = ["id", "customer", "tier", "nodes", "issued", "expires", "machine", "authority"];

/** What is wrong with the terms, as one sentence; undefined if an authority may sign them. */
export function termsFault(terms: LicenseTerms): string | undefined {
  const { id, customer, tier, nodes, issuedMs, expiresMs } = terms;
  if (!/^[a-z0-9-]{1,64}$/.test(id)) return "The id of a license has 1 to 64 of a-z, 0-9 and -.";
  if (customer.length < 1 || customer.length > 200 || customer.trim() !== customer || !isPrintable(customer)) {
    return "A customer has 1 to 200 characters that can be shown, and no blanks at its ends.";
  }
  if (!tiers.includes(tier)) return `A tier is one of ${tiers.join(", ")}.`;
  if (!Number.isSafeInteger(nodes) || nodes < 1 || nodes > nodesMax) return `A license has 1 to ${nodesMax} nodes.`;
  if (!isMoment(issuedMs) || !isMoment(expiresMs)) return "The times of a license are whole seconds since 1970.";
  return expiresMs > issuedMs ? undefined : "A license expires after it is issued.";
}

/** The bytes that an authority signs. The terms must be without fault. */
export function licenseBytes(terms: LicenseTerms, authority: Uint8Array): Uint8Array {
  return inDomain(domain, encodeUtf8(headText(terms, toHex(authority))));
}

/** The license file of terms and the signature over their `licenseBytes`. */
export function licenseFile(terms: LicenseTerms, authority: Uint8Array, signature: Uint8Array): Uint8Array {
  return encodeUtf8(`${headText(terms, toHex(authority))}signature: ${toHex(signature)}\n`);
}

/** Parses a license file; `LICENSE_CORRUPT` for any text that `licenseFile` would not write. Never throws. */
export function parseLicense(file: Uint8Array): Outcome<License> {
  if (file.length > licenseLimitBytes)
    return corrupt(`it has ${file.length} bytes, and the limit is ${licenseLimitBytes}`);
  const text = decodeUtf8(file);
  if (text === undefined) return corrupt("it is not text");
  const [first, ...lines] = text.split("\n");
  if (first !== magic) return corrupt(`its first line is not ${magic}`, first);
  const values: string[] = [];
  for (const [at, name] of [...fields, "signature"].entries()) {
    const line = lines[at];
    if (line?.startsWith(`${name}: `) !== true) return corrupt(`line ${at + 2} does not begin with "${name}: "`, line);
    values.push(line.slice(name.length + 2));
  }
  if (lines.length !== fields.length + 2 || lines.at(-1) !== "") {
    return corrupt("something follows the signature, or its line does not end");
  }
  return parseValues(values, file, text);
}

/** Parses a license that a mail client or editor may have reformatted. The result has the original `file`. */
export function parsePastedLicense(text: string): Outcome<License> {
  const exact = parseLicense(encodeUtf8(text));
  if (exact.ok) return exact;
  const pasted = pastedLines(text)
    .filter((line) => line !== "")
    .join("\n");
  const [, body, second] = pasted.split(`${magic}\n`);
  if (body === undefined) return pasted === "" ? corrupt("it is empty") : exact;
  if (second !== undefined) return corrupt("it holds several licenses; save each in a file of its own");
  // Long lines may have been wrapped, so a field goes on until the next one begins.
  const parts = body.split(new RegExp(`\\n(?=(?:${fields.join("|")}|signature):)`, "u"), fields.length + 1);
  const lines = parts.map((part) => {
    const name = part.slice(0, part.indexOf(":") + 1);
    const value = (name === "signature:" ? digitsAfter(name, 128, part) : undefined) ?? part.slice(name.length).trim();
    return `${name} ${value.replaceAll("\n", name === "customer:" ? " " : "")}`;
  });
  return parseLicense(encodeUtf8([magic, ...lines, ""].join("\n")));
}

function parseValues(values: readonly string[], file: Uint8Array, text: string): Outcome<License> {
  const [id = "", customer = "", tier = "", nodes = "", issued = "", expires = "", machine = ""] = values;
  const [authority = "", signature = ""] = values.slice(7);
  const known = tiers.find((one) => one === tier);
  if (known === undefined) return corrupt("its tier is not known to this version", tier);
  const bound = machine === "any" ? null : parseMachineFingerprint(machine);
  if (bound === undefined) return corrupt("its machine field is not a fingerprint", machine);
  if (!/^[0-9a-f]{64}$/.test(authority)) return corrupt("its authority field is not a public key", authority);
  if (!/^[0-9a-f]{128}$/.test(signature)) return corrupt("its signature is not 128 hex digits", signature);
  const terms: LicenseTerms = {
    id,
    customer,
    tier: known,
    nodes: Number(nodes),
    issuedMs: parseWallText(issued) ?? -1,
    expiresMs: parseWallText(expires) ?? -1,
    machine: bound,
  };
  const fault = termsFault(terms);
  if (fault !== undefined) return corrupt(fault);
  const head = headText(terms, authority);
  if (`${head}signature: ${signature}\n` !== text) return corrupt("it is not in the form that licenses are written in");
  const signedBytes = inDomain(domain, encodeUtf8(head));
  return done({ authority, signature: fromHex(signature), signedBytes, file: file.slice(), ...terms });
}

function headText(terms: LicenseTerms, authority: string): string {
  const { id, customer, tier, nodes, issuedMs, expiresMs, machine } = terms;
  const values = [
    id,
    customer,
    tier,
    String(nodes),
    wallText(issuedMs),
    wallText(expiresMs),
    machine ?? "any",
    authority,
  ];
  return [magic, ...fields.map((name, at) => `${name}: ${values[at] ?? ""}`), ""].join("\n");
}

function isMoment(ms: number): boolean {
  return Number.isSafeInteger(ms) && ms >= 0 && ms % 1_000 === 0 && parseWallText(wallText(ms)) === ms;
}

function corrupt(why: string, value?: string): ReturnType<typeof refused> {
  const message = `The file is damaged or is not a license: ${why.replace(/\.$/, "")}.`;
  const next = "Copy the file again, byte for byte, as the authority made it.";
  const shown = value === undefined ? {} : { value: sanitizeForTerminal(value, 100) };
  return refused({ code: "LICENSE_CORRUPT", message, next, ...shown });
}
