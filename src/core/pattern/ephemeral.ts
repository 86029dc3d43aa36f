/**
 * The names of ephemeral machines, which their enrollment token gives them.
 *
 *   an operator writes       {id}.web.example.com
 *   the token's pattern is   40817265-{id}.web.example.com               the bolt draws the tag
 *   a machine is called      40817265-0391557204816693.web.example.com   the id follows from its key
 *
 * The name alone tells every bolt that a machine is ephemeral, and which token it came by, wherever it has moved since.
 * Tag and id are decimal, because letters could spell a part of another role's pattern, such as `db*`.
 */
import { sha256Hex } from "../kernel/digest.ts";
import type { EnvoyId } from "../kernel/id.ts";
import { done, refused, type Outcome } from "../kernel/refusal.ts";
import { parseHostname } from "./hostname.ts";

export const idPlaceholder = "{id}";
export const tagDigits = 8;
export const idDigits = 16;

const idInName = new RegExp(`(?<=(?<!\\d)\\d{${tagDigits}}-)\\d{${idDigits}}(?!\\d)`, "u");
const tagInPattern = new RegExp(`(?<!\\d)\\d{${tagDigits}}-(?=\\{id\\})`, "u");

/** Whether a token with this pattern names its machines. */
export function isEphemeralPattern(pattern: string): boolean {
  return pattern.toLowerCase().includes(idPlaceholder);
}

export function tagOf(pattern: string): string | undefined {
  return tagInPattern.exec(pattern)?.[0];
}

/** The pattern as the operator wrote it. */
export function withoutTag(pattern: string): string {
  return pattern.replace(tagInPattern, "");
}

/** The pattern of a new token, or `PATTERN_INVALID`. A pattern copied from another token gets the new tag instead. */
export function taggedPattern(text: string, tag: number): Outcome<string> {
  const tagged = `${String(tag).padStart(tagDigits, "0")}-${idPlaceholder}`;
  const pattern = withoutTag(text.toLowerCase()).replace(idPlaceholder, tagged);
  const message = wrongWith(pattern);
  if (message === null) return done(pattern);
  return refused({ code: "PATTERN_INVALID", message, value: text, next: "write it like '{id}.web.example.com'" });
}

function wrongWith(pattern: string): string | null {
  const name = nameWithId(pattern, "0".repeat(idDigits));
  if (/[*?[\]{}]/u.test(name)) return "A name with {id} has it once, and has no wildcard and no other placeholder.";
  const parsed = parseHostname(name);
  if (!parsed.ok)
    return `With ${tagDigits + 1 + idDigits} characters for {id}, this is no hostname. ${parsed.refusal.message}`;
  return tokenPatternOf(name) === pattern ? null : "The digits beside {id} could not be told from its own.";
}

export function nameWithId(pattern: string, id: string): string {
  return pattern.replace(idPlaceholder, id);
}

/** A pattern of hostnames that matches all the machines of a token, with or without {id} and its tag. */
export function globOfToken(pattern: string): string {
  return nameWithId(pattern.toLowerCase(), "[0-9]*[0-9]");
}

/** The name that a token with this pattern gives the machine with this key. */
export function ephemeralName(pattern: string, envoy: EnvoyId): string {
  return nameWithId(pattern, idOf(envoy));
}

function idOf(envoy: string): string {
  const number = BigInt(`0x${sha256Hex(`vigo.name.1 ${envoy}`, 32)}`);
  return String(number).padStart(idDigits, "0").slice(-idDigits);
}

/** The pattern of the token that gives names of this form; null for any other name. */
export function tokenPatternOf(hostname: string): string | null {
  return idInName.test(hostname) ? hostname.replace(idInName, idPlaceholder) : null;
}

export function hasEphemeralForm(hostname: string): boolean {
  return idInName.test(hostname);
}

/** Where the tag of an ephemeral name begins, and where its id ends; null for any other name. */
export function digitsIn(hostname: string): { readonly from: number; readonly to: number } | null {
  const at = hostname.search(idInName);
  return at < 0 ? null : { from: at - tagDigits - 1, to: at + idDigits };
}

/** The form is not enough. Stored by 0.2.0: ordinary machines under such a name. */
export function isEphemeral({ envoy, hostname }: { readonly envoy: string; readonly hostname: string }): boolean {
  const id = idInName.exec(hostname)?.[0];
  return id !== undefined && id === idOf(envoy);
}

/** The role in which rollouts judge an ephemeral machine, such as `{id}.web.example.com`; null for any other machine. */
export function roleOf(key: Parameters<typeof isEphemeral>[0]): string | null {
  const pattern = tokenPatternOf(key.hostname);
  return pattern !== null && isEphemeral(key) ? withoutTag(pattern) : null;
}

/** Whether this is an ephemeral name, or the pattern of a token with its tag. */
export function isBannable(text: string): boolean {
  return wrongWith(isEphemeralPattern(text) ? text : (tokenPatternOf(text) ?? "")) === null;
}

/** Stands for a name or a pattern where the id of a token would: in a ban, and in the count of its uses. */
export function subjectOf(nameOrPattern: string): string {
  return sha256Hex(`vigo.subject.1 ${nameOrPattern}`);
}

/** The subject of the token that an ephemeral machine came by; null for any other machine. */
export function tokenSubjectOf(key: Parameters<typeof isEphemeral>[0]): string | null {
  const pattern = tokenPatternOf(key.hostname);
  return pattern !== null && isEphemeral(key) ? subjectOf(pattern) : null;
}
