/**
 * Finds the secrets to which a new policy gives a value that an earlier version has replaced (PO-124). A secret is known
 * by its name, and may have another value in each of its "owners": the crates and lines that define it.
 */
import { memoized } from "../kernel/collections.ts";
import { eachInSlices, memoizedInSlices, type Sliced } from "../kernel/slices.ts";
import { encodeUtf8 } from "../kernel/utf8.ts";
import { hasSecrets } from "./codec.ts";
import { originOfSecret } from "./crate-notes.ts";
import type { Policy, Variables } from "./policy.ts";
import type { Compared } from "./returning.ts";
import { markedIn } from "./secrecy.ts";

/** The values of one secret, by owner. */
type Values = ReadonlyMap<string, string>;
type Secrets = ReadonlyMap<string, Values>;

/** For each name, the values that an owner would newly get. */
type NewSecrets = ReadonlyMap<string, ReadonlySet<string>>;

/** Searching the bytes of a policy for more values than this is slower than decoding them. */
const searchedMax = 8;

/** The secrets that resources use. What a filter has made of one follows it, and is left out. */
const secretsIn = memoizedInSlices(function* (_none: null, policy: Policy): Sliced<Secrets> {
  const secrets = new Map<string, Map<string, string>>();
  if (!hasSecrets(policy)) return secrets;
  const marked = new Set<string>();
  const add = (owner: string, variables: Variables): void => {
    for (const [name, value] of variables)
      if (marked.has(name)) secrets.getOrInsertComputed(name, () => new Map()).set(owner, value);
  };
  for (const crate of policy.crates) {
    for (const name of markedIn(crate)) marked.add(originOfSecret(name));
    yield;
  }
  yield* eachInSlices(policy.crates, ({ name, variables }) => add(`crate ${name}`, variables));
  yield* eachInSlices(policy.lines, ({ match, variables }) => add(`line ${match}`, variables));
  return secrets;
});

const valueSet = memoized((values: Values): ReadonlySet<string> => new Set(values.values()));

/** An owner that is new, or has another name, may have any value that the secret has elsewhere. */
function hasValue(values: Values, owner: string, value: string): boolean {
  return values.has(owner) ? values.get(owner) === value : valueSet(values).has(value);
}

/** Only these can be former values. Most publishes have none. */
export const newSecrets: (live: Policy | null, next: Policy) => Sliced<NewSecrets> = memoizedInSlices(
  function* (live, next) {
    const before = live === null ? null : yield* secretsIn(null, live);
    const found = new Map<string, Set<string>>();
    yield* eachInSlices(yield* secretsIn(null, next), ([name, values]) => {
      const was = before?.get(name);
      for (const [owner, value] of values)
        if (was === undefined || !hasValue(was, owner, value))
          found.getOrInsertComputed(name, () => new Set()).add(value);
    });
    return found;
  },
);

/** False only if an encoded policy has none of these values, so that it need not be decoded. */
export function* mayHaveSecrets(bytes: Uint8Array, secrets: NewSecrets): Sliced<boolean> {
  const values = [...secrets.values()].flatMap((one) => [...one.values()]);
  if (values.length > searchedMax) return true;
  for (const text of values.map(encodeUtf8)) {
    const [first] = text;
    if (first === undefined) return true;
    for (let at = bytes.indexOf(first); at >= 0; at = bytes.indexOf(first, at + 1)) {
      let same = 1;
      while (same < text.length && bytes[at + same] === text[same]) same++;
      if (same === text.length) return true;
    }
    yield;
  }
  return false;
}

/**
 * The names of the secrets that `next` puts back to their value in `withdrawn`, which the version after that, `kept`, has
 * ended. A value that was only taken out, with its crate or its line, may come back.
 */
export function* formerSecrets({ kept, withdrawn, next, live }: Compared): Sliced<string[]> {
  const before = yield* secretsIn(null, withdrawn);
  const after = yield* secretsIn(null, kept);
  const now = live === null ? null : yield* secretsIn(null, live);
  const names: string[] = [];
  yield* eachInSlices(yield* newSecrets(live, next), ([name, values]) => {
    const was = before.get(name);
    const is = after.get(name) ?? now?.get(name);
    if (was === undefined || is === undefined) return;
    const hasMoved = is.keys().some((owner) => !was.has(owner));
    const isReplaced = ([owner, value]: readonly [string, string]): boolean =>
      values.has(value) && (is.has(owner) || hasMoved) && !hasValue(is, owner, value);
    if (was.entries().some(isReplaced)) names.push(name);
  });
  return names;
}
