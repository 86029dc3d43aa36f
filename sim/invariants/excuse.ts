/**
 * An excuse is a case in which an oracle or a judge lets a broken promise pass. It is allowed only for a limit that the
 * manual admits, so each is declared with that sentence, and a test finds the sentence on its page (SM-101).
 */
export interface Excuse {
  readonly name: string;
  /** The oracles or promises that it softens, such as `I8` or `P2, P6`. */
  readonly of: string;
  /** A file in docs, and one sentence of it. */
  readonly page: string;
  readonly says: string;
  /** The checks of `doctor` that show an operator that the limit has struck, or in a few words why none does. */
  readonly shownBy: readonly [string, ...string[]] | { readonly none: string };
}

const declared: Excuse[] = [];

export function declareExcuse(excuse: Excuse): Excuse {
  declared.push(excuse);
  return excuse;
}

/** The excuses of all files that are loaded. */
export function declaredExcuses(): readonly Excuse[] {
  return declared;
}

/** The `shownBy` of a limit after which a machine cannot be told from one that is off. */
export const looksSwitchedOff = {
  none: "The machine looks switched off. `envoys list --reachability offline` lists it, and `fleet` warns only above `checks.offline_share`.",
};
