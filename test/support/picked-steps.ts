/** Steps of a history in which one number decides all choices. Property tests draw them, because any list of them is a history. */
import type { SignedRow } from "../../src/core/roster/row.ts";
import { keyOfName } from "../../sim/fuzz/convergence/bodies.ts";
import { History } from "../../sim/fuzz/convergence/history.ts";
import {
  claimedPatterns,
  type historyBolts,
  pinnedHostnames,
  type RowStep,
  type Step,
} from "../../sim/fuzz/convergence/steps.ts";

export const pickMax = 0xffff;

/** What a step can do, each as often as it is drawn. `recover` is a removal by the recovery key. */
export const deeds = [
  ...(["tell", "tell", "tell", "invite", "invite", "invite-key", "admit", "admit", "admit", "revoke"] as const),
  ...(["remove", "recover", "leave", "claim", "claim", "takeover", "return", "pin", "publish", "unknown"] as const),
  ...(["profile", "profile"] as const),
];
export type Deed = (typeof deeds)[number];

export interface PickedStep {
  readonly by: (typeof historyBolts)[number];
  readonly do: Deed;
  /** The bolt that is told, admitted, removed and so on. */
  readonly bolt: PickedStep["by"];
  /** Decides all further choices, such as the invite, the cut, and how late the row arrives. */
  readonly pick: number;
  /** The row follows an earlier row of its author, or pretends not to have seen the latest rows. */
  readonly lie?: "fork" | "backdate" | undefined;
}

export function growPicked(steps: readonly PickedStep[]): History {
  const history = new History();
  for (const [at, step] of steps.entries()) {
    const worded = inWords(step, history);
    if (worded !== null) history.take(worded, at + 1, step.pick);
  }
  return history;
}

/** The same step in words, as the next one of this history; null if it does nothing. */
function inWords(step: PickedStep, history: History): Step | null {
  const { by, do: deed, bolt, pick, lie } = step;
  if (deed === "tell") return { by, do: deed, bolt };
  if (deed === "profile") {
    const state = pick % 3 === 0 ? "draining" : "active";
    return { by, do: deed, term: pick & 1, incarnation: 1 + (pick & 2), seq: pick & 4, state };
  }
  const holding = history.holdings[by];
  const log = holding.ofAuthor(keyOfName(deed === "recover" ? "recovery" : by));
  const [after] = lie === "fork" ? history.namesOf(picked(log, pick)) : [];
  const [seen] = lie === "backdate" ? history.namesOf(picked(holding.all(), pick)) : [];
  const written = rowStepOf(step, history);
  return written && { ...written, after, seen };
}

function rowStepOf({ by, do: deed, bolt, pick }: PickedStep, history: History): RowStep | null {
  const holding = history.holdings[by];
  const [invite] = history.namesOf(picked(holding.mints(), pick));
  switch (deed) {
    case "invite":
      return { by, do: deed, token: `token ${pick % 7}` };
    case "invite-key":
      return { by, do: "invite", token: "bound", for: bolt };
    case "admit":
      return invite === undefined ? null : { by, do: deed, bolt, invite };
    case "revoke":
      return invite === undefined ? null : { by, do: deed, invite };
    case "remove":
    case "recover": {
      const key = keyOfName(bolt);
      const own = pick % 3 === 0 ? picked(holding.ofAuthor(key), pick) : holding.heads(key);
      const cut = history.namesOf(own.length > 0 ? own : holding.admitsOf(key).slice(0, 1));
      return { by, do: "remove", bolt, cut, signer: deed === "recover" ? "recovery" : undefined };
    }
    case "leave":
      return pick % 3 > 0 ? null : { by, do: deed, successor: pick % 2 === 0 ? bolt : undefined };
    case "unknown":
      return { by, do: deed, code: 90 + (pick % 3) };
    case "claim":
      return { by, do: deed, patterns: [claimedPatterns[pick % 4] ?? "p0-*"] };
    case "takeover":
      return { by, do: deed, bolt };
    case "return":
      return { by, do: deed, takeovers: history.namesOf(holding.takeovers().slice(0, pick % 3)) };
    case "pin":
      return { by, do: deed, hostname: pinnedHostnames[pick % 4] ?? "p0-1", bolt: pick % 5 === 0 ? undefined : bolt };
    case "publish":
      return { by, do: deed, version: 1 + (pick % 3), content: bolt };
    case "tell":
    case "profile":
      return null;
  }
}

/** One of the rows, unless there is none. */
function picked(rows: readonly SignedRow[], pick: number): readonly SignedRow[] {
  return rows.filter((_, at) => at === pick % rows.length);
}
