/** Undoes quoted-printable, the encoding in which a saved mail holds an invite, a token, a key or a license. */
import { decode } from "libqp";
import { splitLines } from "../../core/kernel/text.ts";

/** In a reply, the marks at the start of a continued line are no part of it. */
export function fromMail(text: string): string {
  const lines = splitLines(text)
    .join("\n")
    .replace(/=\n(?:>+ )+/gu, "=\n");
  return decode(Buffer.from(lines)).toString();
}
