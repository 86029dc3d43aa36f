/**
 * Reads the token file, `enroll.conf` in the state directory, from which the service enrolls. It holds a token alone, or
 * lines of `name: value` or `NAME=value`. No refusal quotes a line, which may be a part of the token.
 */
import { Refused } from "../../adapters/os/refused.ts";
import { pastedLines, unquoted } from "../../core/kernel/pasted-text.ts";
import { pinOf } from "./authors/pin.ts";
import type { AskOptions } from "./enroll.ts";
import { fromMail } from "../../adapters/input/mail.ts";

export interface TokenFile extends Pick<AskOptions, "token" | "server" | "hostname" | "authors"> {
  readonly wantsNewKey: boolean;
}

const names = ["token", "server", "hostname", "authors", "new_key"];

/** Throws `Refused`: TOKEN_FILE_INVALID, and as `pinOf` does. The token itself is checked where it is used. */
export function parseTokenFile(text: string): TokenFile {
  const settings = new Map<string, string>();
  const pieces: string[] = [];
  for (const [at, whole] of linesOf(text).entries()) {
    const line = whole.replace(/(?:^|\s)#.*/u, "");
    const [, written, rest = line] = /^(?:export\s+)?([\w-]+)\s*[:=](.*)$/u.exec(line) ?? [];
    const name = written?.toLowerCase().replaceAll("-", "_");
    const value = unquoted(rest);
    // A token may be wrapped over lines.
    if (name === "token" || (name === undefined && /^[\w-]*$/u.test(value))) pieces.push(value);
    else if (name === undefined || !names.includes(name)) throw invalid(at, "is neither a token nor a known setting");
    else if (settings.has(name)) throw invalid(at, `sets ${name} again`);
    else if (value === "") throw invalid(at, `gives ${name} no value`);
    else if (name === "new_key" && !/^(?:true|yes|false|no)$/iu.test(value)) throw invalid(at, "needs true or false");
    else settings.set(name, value);
  }
  const authors = settings.get("authors");
  return {
    token: pieces.join("\n").trim(),
    server: settings.get("server"),
    hostname: settings.get("hostname"),
    authors: authors === undefined ? undefined : pinOf(authors),
    wantsNewKey: /^(?:true|yes)$/iu.test(settings.get("new_key") ?? ""),
  };
}

/** A token as quoted-printable mail wraps it, with the `3D` of an encoded `=` before it. */
const mailedToken = /(?:=3D["']?)?vigot\d+-(?:[\w-]|=\r?\n(?:>+ )*|=(?:20|0A|0D))*/gu;

/** Only a token is decoded as mail, unless it shows that the whole file is: `AUTHORS=` must not join the next line. */
function linesOf(text: string): string[] {
  if (text.match(mailedToken)?.[0].startsWith("=") === true) return pastedLines(fromMail(text));
  return pastedLines(text.replace(mailedToken, fromMail));
}

function invalid(at: number, fault: string): Refused {
  const next = `write each line like "token: TEXT"; the settings are ${names.join(", ")}`;
  return new Refused({ code: "TOKEN_FILE_INVALID", message: `Line ${at + 1} of the token file ${fault}.`, next });
}
