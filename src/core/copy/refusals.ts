/** The reasons why a standby's copy of the primary's database stops, and the refusals of orders about the copy. */
import type { Refusal } from "../kernel/refusal.ts";
import { wallText } from "../kernel/time.ts";
import type { Position } from "../protocol/copy.ts";

export const notNamed: Refusal = {
  code: "COPY_REFUSED",
  message: "The standby does not name this server in peers.standby_of.",
  next: "add this server to peers.standby_of in server.yaml on the standby, and reload vigosrv there",
};

export function copyNewer(why: string): Refusal {
  return {
    code: "COPY_NEWER",
    message: `The copy was written by a newer version than the one that is to read it (${why}).`,
    next: "upgrade the older server, usually the standby. Copying then resumes automatically",
  };
}

export function copyPaused(where: "primary" | "standby", why: string): Refusal {
  const cause = why === "full" ? "is nearly full" : `failed (${why.slice(0, 200)})`;
  return {
    code: "COPY_PAUSED",
    message: `The copy is paused: the disk of the ${where} ${cause}.`,
    next: `run \`df -h\` and \`vigocli doctor\` on the ${where}. Copying resumes once the disk is fixed`,
  };
}

export function copyDiverged({ number, wallMs }: Position): Refusal {
  return {
    code: "COPY_DIVERGED",
    message: `The standby's copy, at position ${number} of ${wallText(wallMs)}, has writes that this server lacks.`,
    next:
      "to keep this server's data, run `vigocli peer reseed`. " +
      "To use the standby's copy instead, stop vigosrv, move db/ aside, and start vigosrv again",
  };
}

export const notContinued: Refusal = {
  code: "COPY_NOT_CONTINUED",
  message: "The primary asks for the state of this copy again and again, and sends nothing. The two may have diverged.",
  next: "run vigocli peer status on the primary, which names the cause",
};

export const outOfStep: Refusal = {
  code: "COPY_OUT_OF_STEP",
  message: "The standby's copy is out of step with the primary, so the primary will send a complete new copy.",
  next: "vigocli peer status",
};

export const noStandby: Refusal = {
  code: "NO_STANDBY",
  message: "This server names no standby in peers.standby.",
  next: "run this command on the primary. To find the primary, run vigocli peer status",
};

export function notReady(why: string): Refusal {
  return { code: "COPY_NOT_READY", message: `The copy cannot be used now: ${why}.`, next: "vigocli peer status" };
}

export const seedOverrun: Refusal = {
  ...notReady("during each attempt to make it, more is written than peers.journal keeps"),
  next: "raise peers.journal in server.yaml on the primary, and reload vigosrv",
};

/** The answer to every request while a starting primary waits for its standby (SB-7). */
export function startAwaits(standby: string, problem: Refusal | null, hasDatabase: boolean): Refusal {
  const alone = hasDatabase ? "set peers.sync to none" : "remove peers.standby";
  const what = hasDatabase ? "to compare their data" : "to get its database back";
  const cause = problem === null ? "" : ` ${problem.code}: ${problem.message}`;
  return {
    code: "STANDBY_AWAITED",
    message: `This server is starting and waits for its standby ${standby} ${what}.${cause}`,
    next: problem?.next ?? `start the standby. To continue without it, ${alone} in server.yaml and reload vigosrv`,
    retryAfterS: 2,
  };
}
