/** Matches the lines of a file by their first words. Runs and the check of a policy share it. */
import { isIPv6 } from "node:net";

/** The characters that end a word. All others continue it, as in a path, a hostname or a pattern. */
const wordEnds = "\t\v\f\r =,;\"'()[]{}<>|&#";

/**
 * A test whether a line begins with these words: `10.0.0.1` does not match 10.0.0.10, nor `web` web-backup. A beginning
 * that ends in no letter or digit, such as `port=` or `server-`, matches any continuation.
 */
export function beginsWith(beginning: string): (text: string) => boolean {
  if (!/[A-Za-z0-9\x80-\uffff]$/.test(beginning)) return (text) => text.startsWith(beginning);
  // A colon ends a name, as in /etc/passwd, but an IPv6 address goes on with it.
  const ends = isIPv6(/[\w:.]*$/.exec(beginning)?.[0] ?? "") ? wordEnds : `${wordEnds}:`;
  return (text) => text.startsWith(beginning) && ends.includes(text.charAt(beginning.length));
}
