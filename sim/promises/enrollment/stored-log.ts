/** Reads from the disk of one server which removals, revocations and uses of tokens it has, and since when. */
import { entriesOf, type RemovalEntry } from "../../../src/core/fleet-model/removal-page.ts";
import { append } from "../../../src/core/kernel/collections.ts";
import type { Write } from "../../../src/core/protocol/durable.ts";
import { pageSlotOf, savedPages } from "../../../src/core/protocol/removals.ts";
import type { SignedRow } from "../../../src/core/roster/row.ts";
import type { Loop } from "../../loop/loop.ts";
import type { DiskImage, SimDisk } from "../../world/disk.ts";

export class StoredLog {
  /** When the disk got the first row that removes each bolt. */
  readonly removedUs = new Map<string, number>();
  /** The entries by the key of their machine or the id of their token, in the order in which they came. */
  readonly #entries = new Map<string, { readonly entry: RemovalEntry; readonly atUs: number }[]>();
  /** Pages are decoded only when somebody asks. */
  readonly #unread: { readonly settings: ReadonlyMap<string, string>; readonly atUs: number }[] = [];

  constructor(disk: SimDisk, loop: Pick<Loop, "nowUs">) {
    const onRow = ({ message: { body } }: SignedRow): void => {
      if (body.kind === "remove" && !this.removedUs.has(body.target)) this.removedUs.set(body.target, loop.nowUs);
    };
    const onRestored = (image: DiskImage): void => {
      const { rows, settings } = image.saved();
      this.removedUs.clear();
      this.#entries.clear();
      this.#unread.splice(0, Infinity, { settings, atUs: loop.nowUs });
      rows.forEach(onRow);
    };
    const onDurable = (batch: readonly Write[]): void => {
      for (const write of batch) {
        if (write.type === "row") onRow(write.row);
        if (write.type === "setting" && pageSlotOf(write.name) !== null)
          this.#unread.push({ settings: new Map([[write.name, write.value]]), atUs: loop.nowUs });
      }
    };
    onRestored(disk.image());
    disk.watchers.push({ onDurable, onRestored });
  }

  /** Since when the disk has such an entry about this machine or token; Infinity if it has none. */
  storedUs(subject: string, isMeant: (entry: RemovalEntry) => boolean): number {
    for (const { settings, atUs } of this.#unread.splice(0))
      for (const { payload } of savedPages({ settings }).values())
        for (const entry of entriesOf(payload)) append(this.#entries, subjectIn(entry), { entry, atUs });
    return this.#entries.get(subject)?.find(({ entry }) => isMeant(entry))?.atUs ?? Infinity;
  }
}

function subjectIn(entry: RemovalEntry): string {
  if (entry.type === "ban") return entry.subject;
  return "envoy" in entry ? entry.envoy : entry.token;
}
