/** The limits of removals, revocations and uses of tokens that the manual admits. */
import { declareExcuse, type Excuse } from "../../check/excuse.ts";
import type { News } from "./news.ts";

const unheard = declareExcuse({
  name: "a bolt has not yet heard of a removal, a revocation or its own use of a token",
  of: "P2, P6",
  page: "REMOVALS.md",
  says: "Until then, a bolt that is cut off from all that know may serve or adopt the machine, and accept the token.",
  check: "removals",
});

const lost = declareExcuse({
  name: "a removal, a revocation or a use of a token is lost with every disk that held it",
  of: "P2, P6",
  page: "REMOVALS.md",
  says: "A removal is lost if every disk that holds it is lost or restored before another bolt has heard of it.",
  check: null,
});

export const undoneByCut = declareExcuse({
  name: "a cut has undone the removal of a machine",
  of: "P2",
  page: "REMOVALS.md",
  says: "`--cut` undoes the removals of machines that were ordered at that bolt after that row.",
  check: null,
});

/** The excuse of a bolt that need not know these news. */
export function ignoranceOf(news: readonly News[]): Excuse {
  return news.every((one) => one.isLost()) ? lost : unheard;
}
