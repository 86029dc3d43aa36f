/** Which lines of a file are meant by their first words (RS-23): the same for a run and for the check of a policy. */
import { isIPv6 } from "node:net";

/** Characters that end a word; before any other one it goes on, as in a path, a hostname or a pattern. */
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
