/**
 * Judges the order that ends a person's sign-ins: each other member has ended them, or the answer says that it has not.
 */
import type { SimProcess } from "../../world/process.ts";
import type { SentRequest } from "../../invariants/oracle.ts";
import type { Judge, Scene } from "../judge.ts";

export function signOutJudge(scene: Scene): Judge {
  /** For each open order: the number of other members when it was given, and the servers that have acted since. */
  const open = new Map<SentRequest, { readonly others: number; readonly acted: Set<SimProcess> }>();
  return {
    onRequest(sent) {
      if (sent.request.type === "end-sign-ins" && !sent.request.dryRun)
        open.set(sent, { others: othersOf(sent.to), acted: new Set() });
    },
    onInput(server, _input, effects) {
      if (open.size > 0 && effects.some((one) => one.type === "note" && one.note.what === "sign-ins-ended"))
        for (const { acted } of open.values()) acted.add(server);
    },
    onAnswer(sent, answer) {
      const order = open.get(sent);
      open.delete(sent);
      if (order === undefined || answer.type !== "sign-ins-ended") return;
      if (answer.endedAt.length > order.acted.size)
        scene.fail("P9", sent.to, "reports sign-ins as ended at a bolt that has not ended them");
      if (answer.endedAt.length + answer.missing.length < Math.min(order.others, othersOf(sent.to)))
        scene.fail("P9", sent.to, "does not name a bolt at which sign-ins may stay");
    },
  };
}

function othersOf(server: SimProcess): number {
  const status = server.status();
  if (status?.phase !== "member") return 0;
  return status.bolts.filter(({ id, marks }) => id !== server.id && !marks.includes("orphaned")).length;
}
