/** Finds what has to be hidden when an answer quotes from policies: the values of secrets, and private keys. */
import { hasSecrets } from "./codec.ts";
import { namesIn, namesUsedBy, unescapeBraces } from "./fill.ts";
import type { Crate, Policy } from "./policy.ts";
import { hidePrivateKeys, namesOfKeysIn } from "./private-keys.ts";
import { maskOf, secretsOf } from "./secrets.ts";

export interface Secrecy {
  /** Tests the name of a variable. */
  readonly isSecret: (name: string) => boolean;
  /** Hides secret values and private keys in a text. */
  readonly mask: (text: string) => string;
}

/**
 * A policy marks a secret only where a resource uses it, so in a policy with secrets every unused variable counts as
 * secret too. So does a variable that stands in the place of a private key.
 */
export function secrecyOf(policies: readonly Policy[]): Secrecy {
  const names = new Set<string>();
  const values = [] as string[];
  for (const { lines, crates } of policies.filter(hasSecrets)) {
    const resources = crates.flatMap((crate) => crate.resources);
    const expansions = crates.flatMap(({ expansion }) => expansion ?? []);
    const marked = new Set(crates.flatMap(markedIn));
    const used = new Set([...namesUsedBy(resources), ...expansions.flatMap((one) => one.variables)]);
    for (const [name, value] of [...lines, ...crates].flatMap(({ variables }) => variables)) {
      if (marked.has(name)) values.push(value);
      if (marked.has(name) || !used.has(name)) names.add(name);
    }
  }
  for (const one of policies.flatMap(({ crates }) => crates).flatMap(({ resources }) => resources)) {
    const text = one.kind === "file" ? unescapeBraces(one.content) : one.kind === "line" ? one.line : "";
    for (const name of namesOfKeysIn(text)) names.add(name);
  }
  const hideValues = maskOf(values);
  return { isSecret: (name) => names.has(name), mask: (text) => hideValues(hidePrivateKeys(text)) };
}

/** The names of the secrets that a crate uses. */
export function markedIn({ resources, expansion }: Crate): string[] {
  return [...resources.flatMap(secretsOf).flatMap(namesIn), ...(expansion?.secrets ?? [])];
}

/** The name of a change to a `line` resource: its crate and its file, and then its text. */
const lineId = /^((?:.*?: )??line .*?: )(.*)$/su;

/** The name of a change as it is shown. That of a `line` has its text: perhaps a key, or what has become a secret. */
export function shownName(name: string, mask: Secrecy["mask"]): string {
  return hidePrivateKeys(name).replace(lineId, (_, start: string, text: string) => start + mask(text));
}

/** The mask of these policies. It reads them when it is first used, which most lists of names never do. */
export function lazyMaskOf(policies: readonly (Policy | null)[]): Secrecy["mask"] {
  let secrecy: Secrecy | undefined;
  return (text) => (secrecy ??= secrecyOf(policies.filter((one) => one !== null))).mask(text);
}
