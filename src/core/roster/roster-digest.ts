/**
 * The digest by which two bolts see that their rosters agree: a hash of the counting heads of each author and the
 * profile of each bolt that was not removed. Most merges change the heads of one author, so other parts are cached.
 */
import { Writer } from "../kernel/bytes.ts";
import { sha256Hex } from "../kernel/digest.ts";
import type { BoltId, RowId } from "../kernel/id.ts";
import { compareText, sorted } from "../kernel/collections.ts";
import type { Member, RosterView } from "./view.ts";

export class RosterDigest {
  /**
   * The encoded heads of each author, cached by the array of heads, which is replaced after each row of that author.
   */
  readonly #headParts = new WeakMap<readonly RowId[], Uint8Array>();
  #profilePart: { readonly of: readonly Member[]; readonly bytes: Uint8Array } | null = null;

  /** To be called when a profile changed. */
  forgetProfiles(): void {
    this.#profilePart = null;
  }

  /** The digest as 64 hex digits. `hashOf` gives the hash of a bolt's profile, also as 64 hex digits. */
  of({ countingHeads, admitted }: RosterView, hashOf: (bolt: BoltId) => string | undefined): string {
    const parts = [...countingHeads].map(([author, heads]) => this.#headPart(author, heads));
    if (this.#profilePart?.of !== admitted) this.#profilePart = { of: admitted, bytes: profilePart(admitted, hashOf) };
    const writer = new Writer();
    for (const part of parts) writer.fixed(part);
    return writer.fixed(this.#profilePart.bytes).lend(sha256Hex);
  }

  #headPart(author: BoltId, heads: readonly RowId[]): Uint8Array {
    return this.#headParts.getOrInsertComputed(heads, () =>
      new Writer()
        .hex(author)
        .list(sorted(heads, compareText), (to, id) => to.hex(id))
        .finish(),
    );
  }
}

function profilePart(admitted: readonly Member[], hashOf: (bolt: BoltId) => string | undefined): Uint8Array {
  const writer = new Writer();
  const notRemoved = admitted.filter(({ standing }) => standing.status !== "removed");
  for (const { id } of sorted(notRemoved, (a, b) => compareText(a.id, b.id))) {
    const hash = hashOf(id);
    if (hash !== undefined) writer.hex(id).hex(hash);
  }
  return writer.finish();
}
