/** Keeps `vigo apply` from changing a machine while its agent, or another `vigo apply`, does. */
import { existsSync } from "node:fs";
import { Refused } from "../../adapters/os/refused.ts";
import { isHold } from "../../core/agent/pauses.ts";
import type { StateDir } from "../agent/state-dir.ts";
import { lockOut } from "../agent/state-lock.ts";
import { lockHolder } from "../../adapters/os/lockfile.ts";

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
  const lockedOut = existsSync(agent.folder) && agent.lockHolder() === null ? lockOut(agent.folder) : null;
  const require = (): void => {
    if (!existsSync(agent.folder)) return;
    // An agent of another user does not see the lock-out, so its lock on the disk is watched too.
    if ((lockedOut === null ? agent.lockHolder() : lockHolder(agent.folder)) === null) return;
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
      lockedOut?.release();
    };
    return { require, release };
  } catch (caught) {
    lockedOut?.release();
    throw caught;
  }
}
