/** Runs a herd of agents in a process of its own, which has its own limit of open files and ends with its parent. */
import { collectForManyConnections } from "../../../src/adapters/os/garbage-collector.ts";
import { Herd, type HerdOptions, type LastAnswer } from "./herd.ts";

collectForManyConnections();
process.once("disconnect", () => process.exit(0));
// The parent sends two messages. The first makes the agents, and is answered with their receipts. The second starts
// them, and is answered with the results.
process.once("message", (options: HerdOptions) => {
  const herd = new Herd(options);
  process.once("message", (last: LastAnswer) => void herd.start(last).then((result) => process.send?.(result)));
  process.send?.(herd.receipts());
});
