/**
 * A machine that its policy has cut off is in trouble although no fault of the scenario is in force. So for as long as
 * there is one, the judges are shown the fault that is nearest to it: machines run, and get no answers.
 */
import { micros } from "../../src/core/kernel/time.ts";
import type { Fault } from "../scenario/fault-forms.ts";
import type { SimWorld } from "../world/world.ts";

export function tellOfCuts({ harms, loop }: SimWorld, tell: (fault: Fault) => void): void {
  let fault: Extract<Fault, { fault: "lost-answer" }> | null = null;
  harms.onCuts = (isAnyCut) => {
    const now = micros(Math.ceil(loop.nowUs));
    if (isAnyCut) tell((fault = { at: now, fault: "lost-answer", envoys: "*", says: "same" }));
    else if (fault !== null) fault.until = now;
  };
}
