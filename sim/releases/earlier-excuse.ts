/**
 * An excuse that counts only in a run that mixes releases. Oracles and judges know nothing of releases, so it picks out
 * their violations: by what they say, by who has run the earlier release, and by what has happened in the run.
 */
import type { LimitationId } from "../invariants/gen/limitations.ts";
import type { Culprit } from "./culprits.ts";

export interface Case {
  /** Matches the oracle or promise, a space, and the text. */
  readonly finds: RegExp;
  /** All of a list have to hold. */
  readonly of: Culprit | readonly Culprit[];
  /**
   * Matches the name of a step, fault or request that the run must have had. One that met a server of the earlier
   * release also counts as `NAME there`, a refusal as `refused NAME: CODE`, the publish of a policy that the release
   * cannot read as `a later level`, and the downgrade of a server that has lost its disk and is still empty as
   * `going back without a database`. There is `a recent clone` for 20 heartbeat intervals after a step has ended one,
   * and `going back from a later level` while a server that was downgraded after such a publish stays so.
   * Each server that a removal names as not asked has `a missed removal`. There is
   * `a revocation that has not spread` for a second, and for good if the token's maker is restored in that time.
   * It is `a restore among earlier bolts` if all other servers had the earlier release then.
   */
  readonly after?: RegExp;
}

export interface EarlierExcuse {
  readonly excuse: object;
  readonly cases: readonly Case[];
}

export interface Circumstances {
  readonly culprits: readonly Culprit[];
  happened(): readonly string[];
}

const shownBy = { none: "`status -o wide` and `envoys list -o wide` show who has the earlier release." };

export function earlierExcuse(page: string, name: string, says: string, ...cases: Case[]): EarlierExcuse {
  const oracles = new Set(cases.flatMap(({ finds }) => /^\^(\w+) /u.exec(finds.source)?.[1] ?? []));
  return { excuse: { name, oracles, page, says, shownBy }, cases };
}

export function findExcuse(all: readonly EarlierExcuse[], found: string, seen: Circumstances): LimitationId | null {
  const fits = ({ finds, of, after }: Case): boolean =>
    [of].flat().every((culprit) => seen.culprits.includes(culprit)) &&
    finds.test(found) &&
    (after === undefined || seen.happened().some((one) => after.test(one)));
  return all.some(({ cases }) => cases.some(fits)) ? "downgraded-server-founds" : null;
}
