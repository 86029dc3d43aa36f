/**
 * The text form of invites and enrollment tokens, which people pass on by mail or chat: a prefix that names the kind,
 * then base64url of the content and a checksum (WI-8). The reader finds such a text among other pasted words, even if
 * it was wrapped or its hyphens were changed. If it is damaged, the reader says how.
 */
import { base64Decode, base64Encode } from "@bufbuild/protobuf/wire";
import { equalBytes } from "../kernel/bytes.ts";
import { inDomain, sha256 } from "../kernel/digest.ts";
import { pastedLines, unquoted } from "../kernel/pasted-text.ts";
import { nameCharacter } from "../pattern/alphabet.ts";

/** A kind of text. */
export interface TextKind {
  /** Letters, a version and a hyphen: `vigo1-`. */
  readonly prefix: string;
  /** Keeps one kind of text from passing for another. */
  readonly domain: string;
  /** The name of this kind in messages. */
  readonly noun: string;
  readonly charactersMax: number;
}

const checksumBytes = 4;
/** Bounds of the search: places where a text may begin, and pieces of one text. */
const textsMax = 16;
const wordsMax = 128;

export function toCheckedText({ prefix, domain }: TextKind, content: Uint8Array): string {
  const all = new Uint8Array(content.length + checksumBytes);
  all.set(content);
  all.set(checksum(domain, content), content.length);
  return prefix + base64Encode(all, "url");
}

/** The content, or what looks wrong about the text: a sentence without its full stop. */
export function fromCheckedText(kind: TextKind, text: string): Uint8Array | string {
  if (text.length > kind.charactersMax) return "It is far too long";
  const compact = text.replace(/\s+/gu, "");
  if (compact === "") return "It is empty";
  const whole = compact.startsWith(kind.prefix) ? contentOf(kind, compact.slice(kind.prefix.length)) : "";
  if (typeof whole !== "string") return whole;
  const pasted = pastedLines(text).join("\n");
  // Word processors make a dash of one hyphen or of two.
  const [first, ...others] = ["-", "--"].flatMap((hyphens) => contentsIn(kind, withHyphens(pasted, hyphens)));
  if (first === undefined) return mistakeIn(kind, withHyphens(pasted, "-"));
  return others.every((other) => equalBytes(first, other)) ? first : `It holds several ${kind.noun}s; give one`;
}

function withHyphens(text: string, forDash: string): string {
  return text.replace(/[\u2010-\u2012\u2212]/gu, "-").replace(/[\u2013-\u2015]/gu, forDash);
}

/**
 * The contents of all valid texts in what was pasted. A text may be wrapped over lines and followed by other words, so
 * words are appended one by one until the checksum fits.
 */
function contentsIn(kind: TextKind, pasted: string): Uint8Array[] {
  const [, ...tails] = pasted.split(kind.prefix, textsMax + 1);
  return tails.flatMap((tail) => {
    let body = "";
    for (const word of tail.replace(/[^\w\s-].*/su, "").split(/\s+/u, wordsMax)) {
      const content = contentOf(kind, (body += word));
      if (typeof content !== "string") return [content];
    }
    return [];
  });
}

/** Says what is wrong with pasted words in which no valid text was found. */
function mistakeIn(kind: TextKind, pasted: string): string {
  const { prefix, noun } = kind;
  const start = pasted.indexOf(prefix);
  if (start < 0) {
    if (new RegExp(`${prefix.replace(/\d+-$/u, "")}\\d+-`, "u").test(pasted)) return "It is of another version";
    const other = /\bvigot?1-/u.test(pasted) ? ": invites (vigo1-) are for bolts, tokens (vigot1-) for agents" : "";
    return `It does not begin with ${prefix}${other}`;
  }
  const own = unquoted(pasted.slice(start).split("\n\n", 1).join("")).replace(/\s+/gu, "");
  const at = own.search(/[^\w-]/u);
  if (at >= 0) return `It holds ${nameCharacter(own, at)} at character ${at + 1}, which no ${noun} has`;
  const content = contentOf(kind, own.slice(prefix.length));
  return typeof content === "string" ? content : "It is broken into too many pieces";
}

function contentOf({ domain }: TextKind, body: string): Uint8Array | string {
  const bytes = fromBase64(body);
  if (bytes === undefined || bytes.length <= checksumBytes) return "It is cut off";
  const content = bytes.slice(0, -checksumBytes);
  if (equalBytes(checksum(domain, content), bytes.slice(-checksumBytes))) return content;
  return "Its checksum does not fit: part of it is missing or was changed";
}

function checksum(domain: string, content: Uint8Array): Uint8Array {
  return sha256(inDomain(domain, content)).slice(0, checksumBytes);
}

/** Undefined when the text is not the encoding of any bytes, for example because it ends early. */
function fromBase64(text: string): Uint8Array | undefined {
  if (text.length % 4 === 1 || /[^\w-]/u.test(text)) return undefined;
  const bytes = base64Decode(text);
  // Left-over bits are zero in what we write; others would make two texts of one bundle.
  return base64Encode(bytes, "url") === text ? bytes : undefined;
}
