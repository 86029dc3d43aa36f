/**
 * The names of people who sign in through a provider, and the order that ends their sign-ins at the other bolts. The
 * sign-ins themselves are in the memory of each bolt's host.
 */

/** A person is `sso:LABEL:ID`. The label may change and be shared, and the id, eight hex digits, says who it is. */
export function personIdOf(name: string): string | null {
  return /^sso:[^:]*:([\da-f]{8})$/u.exec(name)?.[1] ?? null;
}

/** Whether two names in journals stand for one person or one token. */
export function isSameActor(one: string, other: string): boolean {
  return one === other || (personIdOf(one) !== null && personIdOf(one) === personIdOf(other));
}

/** Whether this is `sso:LABEL`, which stands for all people with that label. */
export function lacksPersonId(name: string): boolean {
  return /^sso:[^:]+$/u.test(name);
}

/** An operator's order, which the bolt passes on as it is. A peer replies with `accepted`. */
export interface EndSignIns {
  readonly type: "end-sign-ins";
  /** The whole name. */
  readonly person: string;
  readonly dryRun: boolean;
}

/** Each other member is in one of the lists, by its name. */
export interface SignInsEnded {
  readonly type: "sign-ins-ended";
  readonly endedAt: readonly string[];
  readonly missing: readonly { readonly name: string; readonly isTooOld: boolean }[];
  readonly dryRun: boolean;
}
