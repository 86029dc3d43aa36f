/** Runs the contract of stores over every store there is. */
import { canMount, smallDisk } from "../support/temp-folder.ts";
import { memoryDisk, simulatedDisk, sqliteDisk } from "../support/store-disks.ts";
import { storeContract, type StoreDisk } from "./store.contract.ts";

storeContract("memory", memoryDisk, []);
storeContract("simulated disk", simulatedDisk, ["full", "read-only", "fsync"]);
storeContract("SQLite", canMount ? fillableDisk : () => sqliteDisk(), canMount ? ["full"] : []);

/** A real file on a real disk of 8 MB: all small commits fit, and it is full once something larger is written. */
function fillableDisk(): StoreDisk {
  return { ...sqliteDisk(smallDisk("8m").path), faults: { full: () => undefined } };
}
