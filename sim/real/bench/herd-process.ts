/** Runs a herd of agents in a process of its own, which has its own limit of open files and ends with its parent. */
import { collectForManyConnections } from "../../../src/adapters/os/garbage-collector.ts";
import { Herd, type HerdMessage, type HerdOptions } from "./herd.ts";

collectForManyConnections();
process.once("disconnect", () => process.exit(0));
// The first message makes the agents, and is answered with their receipts. The second starts them, and is answered with
// the results. Later ones ask for a version, or for the return after a restart.
process.once("message", (options: HerdOptions) => {
  const herd = new Herd(options);
  process.on("message", (message: Exclude<HerdMessage, HerdOptions>) => {
    const answer =
      "withinMs" in message
        ? herd.whenGot(message)
        : "againMs" in message
          ? herd.whenBack(message)
          : herd.start(message);
    void answer.then((result) => process.send?.(result));
  });
  process.send?.(herd.receipts());
});
