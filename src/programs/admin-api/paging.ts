/** Follows the cursors of a list that is given in pages. */
import { Refused } from "../../adapters/os/refused.ts";

/** A faulty bolt could go on for ever. */
const rowsMax = 2_000_000;

/** `sizeOf` counts the rows of a page that the caller keeps. Throws `Refused` for a list that does not end. */
export async function* pagesFrom<Page extends { readonly next: string | null }>(
  first: string | null,
  ask: (cursor: string | null) => Promise<Page>,
  sizeOf: (page: Page) => number,
): AsyncGenerator<Page> {
  const cursors = new Set<string | null>();
  let cursor = first;
  let rows = 0;
  do {
    if (cursors.has(cursor) || rows > rowsMax)
      throw new Refused({ code: "ANSWER_INVALID", message: "The server's list does not end." });
    cursors.add(cursor);
    const page = await ask(cursor);
    yield page;
    // Empty pages must not go on for ever either.
    rows += Math.max(1, sizeOf(page));
    cursor = page.next;
  } while (cursor !== null);
}
