/** Keeps `vigo apply` from changing a machine while its agent, or another `vigo apply`, does. */
import { existsSync } from "node:fs";
import { Refused } from "../../adapters/os/refused.ts";
import { isHold } from "../../core/agent/pauses.ts";
import type { StateDir } from "../agent/state-dir.ts";

export interface Turn {
  /** Throws `Refused` once the agent may run again, as when its hold has run out. */
  readonly require: () => void;
  readonly release: () => void;
}

/** A stopped agent is locked out, and a running one has to be held. Throws `Refused` (STATE_DIR_BUSY). */
export function takeTurn(agent: StateDir, own: StateDir): Turn {
  if (own.lockHolder() !== null) {
    const message = "Another vigo apply is under way here.";
    throw new Refused({ code: "STATE_DIR_BUSY", message, value: own.folder, next: "wait until it has ended" });
  }
  const releaseAgent = existsSync(agent.folder) && agent.lockHolder() === null ? agent.lock() : null;
  const require = (): void => {
    if (releaseAgent !== null || !existsSync(agent.folder) || agent.lockHolder() === null) return;
    const { holds } = agent;
    // The service of a machine that is not enrolled only waits for a token.
    if (agent.loadPlace() === null || holds.inForce().some((one) => isHold(one) && holds.progressOf(one) === "stopped"))
      return;
    const message =
      "The agent of this machine is running and is not held, so both could change the same things at once.";
    throw new Refused({
      code: "STATE_DIR_BUSY",
      message,
      value: agent.folder,
      next: "vigo hold --reason 'trying a crate'",
    });
  };
  try {
    require();
    const releaseOwn = own.lock();
    const release = (): void => {
      releaseOwn();
      releaseAgent?.();
    };
    return { require, release };
  } catch (caught) {
    releaseAgent?.();
    throw caught;
  }
}
