/** The limits of enrollments, removals and revocations that the manual admits. */
import { declareExcuse } from "../../check/excuse.ts";

export const removalUnheard = declareExcuse({
  name: "a bolt has not heard of a removal",
  of: "P2",
  page: "OPERATING.md",
  says: "If the answer lists a bolt as *not asked*, repeat the command when that bolt is back.",
  check: null,
});

export const removalLost = declareExcuse({
  name: "all bolts that knew of a removal are gone",
  of: "P2",
  page: "OPERATING.md",
  says: "Once all bolts that remember a removal are gone, a surviving agent can be adopted again; remove it once more.",
  check: null,
});

export const revocationUnheard = declareExcuse({
  name: "a bolt has not heard of a revocation",
  of: "P2, P6",
  page: "OPERATING.md",
  says: "`envoys token revoke ID` cancels one at each bolt that hears of it; enrolled machines stay.",
  check: null,
});

export const undoneByCut = declareExcuse({
  name: "a cut has undone a removal or a revocation",
  of: "P2",
  page: "OPERATING.md",
  says: "What the removed bolt signed stays valid, unless `--cut ROW` undoes everything after that row, including admissions.",
  check: null,
});

export const usesLost = declareExcuse({
  name: "a bolt has lost the uses of a token with its database",
  of: "P6",
  page: "BACKUP.md",
  says: "Revoked enrollment tokens stay revoked; the others that it made are in no list, and count their uses there from nothing.",
  check: "database",
});
