/**
 * Assertions, which stay on in production. A `Bug` is a broken invariant, and stops the state machine that found it.
 * Anything that a user or a peer can cause is a refusal with a code instead. The text of an assertion says what is
 * wrong, as in "a member has no key".
 */

/** A broken invariant. Never thrown for bad input. */
export class Bug extends Error {
  override readonly name: string = "Bug";
}

/** Throws a `Bug` unless the condition holds. The text is built on every call, so keep it constant on hot paths. */
export function invariant(condition: boolean, text: string): asserts condition {
  if (!condition) throw new Bug(text);
}

/** Ends a switch over a union: compiles only when every case was taken. */
export function assertNever(impossible: never): never {
  throw new Bug(`impossible case: ${JSON.stringify(impossible)}`);
}

/** The value, or a `Bug` when it is missing; for lookups that cannot fail. */
export function required<T>(value: T | undefined | null, text: string): T {
  if (value === undefined || value === null) throw new Bug(text);
  return value;
}
