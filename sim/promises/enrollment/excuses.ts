/** The limits of removals, revocations and uses of tokens that the manual admits. */
import { declareExcuse, type Excuse } from "../../invariants/excuse.ts";
import type { News } from "./news.ts";

const unheard = declareExcuse({
  name: "a bolt has not yet heard of a removal, a revocation or its own use of a token",
  of: "P2, P6",
  page: "concepts/removals.md",
  says: "Until then, a bolt that is cut off from all bolts that know of the change may still serve or adopt the machine, and accept the token.",
  shownBy: ["removals", "peer NAME", "isolation", "standby NAME", "primary NAME"],
});

const lost = declareExcuse({
  name: "a removal, a revocation or a use of a token is lost with every disk that held it",
  of: "P2, P6",
  page: "concepts/removals.md",
  says: "A removal is lost if, before it reaches another bolt, every disk that stores it is lost or restored from a backup.",
  shownBy: {
    none: "No server has it any more. `restore` lists what comes back, if it can read the data that it replaces.",
  },
});

export const undoneByCut = declareExcuse({
  name: "a cut with a time undoes a removal that was ordered elsewhere",
  of: "P2",
  page: "concepts/removals.md",
  says: "If you give a time in `--removals-since`, the cut therefore also undoes removals that were signed only by the removed bolt, regardless of who ordered them",
  shownBy: { none: "The answer lists each machine, and so does its dry run." },
});

export const useGivenBack = declareExcuse({
  name: "a large token gets back the use of a machine that enrolls again",
  of: "P6",
  page: "concepts/removals.md",
  says: "If a removed machine enrolls again with a different token, its original token regains one use. This applies only to tokens for more than 100 machines.",
  shownBy: { none: "`envoys token list` shows the uses that count." },
});

/** The excuse of a bolt that need not know these news. */
export function ignoranceOf(news: readonly News[]): Excuse {
  return news.every((one) => one.isLost()) ? lost : unheard;
}
