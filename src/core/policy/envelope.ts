/**
 * Keeps old bolts from serving a policy that uses something newer than the first release (SK-6). Such a policy is
 * wrapped in an "envelope": another policy, which an old bolt can decode but finds invalid, with an error that tells
 * the operator to upgrade. That bolt keeps serving its last valid policy and still relays the bytes. The real policy is
 * a source file of the envelope, as Latin-1 text.
 */
import { Malformed } from "../kernel/bytes.ts";
import { softwareLevel, versionOfLevel } from "../kernel/software-version.ts";
import type { Policy } from "./policy.ts";

/** No crate may be called so; older bolts say: "crate (this policy needs a newer vigosrv) is misnamed". */
const announcement = "(this policy needs a newer vigosrv)";

export function isEnvelope({ crates }: Policy): boolean {
  return crates[0]?.name === announcement;
}

/** A quick test without decoding: an envelope has no lines, and the count of lines is the first byte. */
export function mayBeEnvelope(bytes: Uint8Array): boolean {
  return bytes[0] === 0;
}

export function intoEnvelope(body: Uint8Array, level: number): Policy {
  return {
    lines: [],
    crates: [{ name: announcement, variables: [], resources: [] }],
    sources: [
      { path: "level", text: String(level) },
      { path: "body", text: latin1Of(body) },
    ],
  };
}

/** Whether the envelope contains nothing but its policy and what `intoEnvelope` adds. */
export function isBareEnvelope(envelope: Policy, level: number): boolean {
  const emptied = { ...envelope, sources: envelope.sources.map((one, at) => (at === 1 ? { ...one, text: "" } : one)) };
  return JSON.stringify(emptied) === JSON.stringify(intoEnvelope(new Uint8Array(), level));
}

/** The bytes of the policy inside, and the level that the envelope declares. Throws `Malformed`. */
export function fromEnvelope({ sources }: Policy): { readonly body: Uint8Array; readonly level: number } {
  const [first, second] = sources;
  const level = Number(first?.text);
  if (first?.path !== "level" || !Number.isSafeInteger(level)) throw new Malformed("an envelope that tells no level");
  if (level > softwareLevel) {
    const own = versionOfLevel(softwareLevel);
    throw new Malformed(`it uses what came after ${own}, with level ${level}: upgrade this vigosrv`);
  }
  if (second?.path !== "body") throw new Malformed("an envelope without a policy");
  return { body: bytesOf(second.text), level };
}

const chunk = 8_192;

/** One character for each byte. Spreading the bytes takes several times as long, and there may be 16 MiB of them. */
export function latin1Of(bytes: Uint8Array): string {
  let text = "";
  for (let at = 0; at < bytes.length; at += chunk)
    text += Reflect.apply(String.fromCharCode, String, bytes.subarray(at, at + chunk));
  return text;
}

export function bytesOf(text: string): Uint8Array {
  const bytes = new Uint8Array(text.length);
  for (let at = 0; at < text.length; at++) {
    const code = text.charCodeAt(at);
    if (code > 0xff) throw new Malformed("an envelope with a character that is no byte");
    bytes[at] = code;
  }
  return bytes;
}
