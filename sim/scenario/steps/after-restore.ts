/** What the manual tells an operator to do after a restore (docs/operating/backup.md), for the step `repair`. */
import { haltCauseOf } from "../../../src/core/protocol/halt-cause.ts";
import type { Simulator } from "./operator.ts";
import { publishAgain } from "./rollout-steps.ts";

/** A publish for machines that are ahead, and the acceptance of the loss, take one round each. */
export function repairRestores(simulator: Simulator): void {
  const { processes } = simulator.world;
  const wasRestored = processes.some(({ disk }) => disk.restores > 0);
  for (const server of wasRestored ? processes : []) {
    const status = server.isPaused() ? null : server.status();
    if (status === null) continue;
    const { name } = server;
    if (status.restored?.state === "alone") {
      if (status.ahead !== undefined && status.rollout === undefined) publishAgain({ on: name }, null, simulator);
      else simulator.ask(name, undefined, { type: "restore-accept", dryRun: false });
    }
    if (status.rollout?.halts.map(haltCauseOf).includes("restore") === true)
      simulator.ask(name, undefined, { type: "rollout-resume", dryRun: false });
    if ((server.checkInputs().brokenJournals?.length ?? 0) > 0)
      simulator.ask(name, undefined, { type: "journal-verify", bolt: null, sinceMs: Math.ceil(server.wallMs()) });
  }
}
