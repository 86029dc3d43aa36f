/**
 * The text by which authors allow programs to replace the agent (UP-6).
 *
 *   vigo upgrade 1
 *   list SHA-256 of the list of authors
 *   machines *.east.example.com
 *   program SHA-256 of an archive; one line for each
 */
import { decodeUtf8, encodeUtf8 } from "../kernel/utf8.ts";
import { matches, parsePattern } from "../pattern/glob.ts";
import type { Hostname } from "../pattern/hostname.ts";
import type { SignedText } from "../policy/signing.ts";
import type { Trust } from "./judge.ts";
import { shortfall } from "./list.ts";

const form = /^vigo upgrade 1\nlist ([0-9a-f]{64})\nmachines (\S+)\n((?:program [0-9a-f]{64}\n)+)$/u;

export function programsBytes(list: string, pattern: string, digests: readonly string[]): Uint8Array {
  const programs = digests.map((digest) => `program ${digest}\n`).join("");
  return encodeUtf8(`vigo upgrade 1\nlist ${list}\nmachines ${pattern}\n${programs}`);
}

/** Returns null when the authors allow this program on this machine, or else words that describe what was offered. */
export function judgeProgram(trust: Trust, text: SignedText | null, digest: string, hostname: Hostname): string | null {
  const [, list, machines = "", programs = ""] = form.exec((text && decodeUtf8(text.bytes)) ?? "") ?? [];
  if (text === null || list === undefined) return "a program that no author signed";
  if (trust.terms === null || list !== trust.list) return "a program signed under another list of authors";
  if (shortfall(text, "vigo-upgrade", trust.terms) > 0) return "a program that too few authors signed";
  const pattern = parsePattern(machines);
  if (!pattern.ok || !matches(pattern.value, hostname)) return "a program that was signed for other machines";
  return programs.includes(`program ${digest}\n`) ? null : "another program than the authors signed";
}
