/** How a run with planted bugs can fail. */

export interface Failure {
  /** An oracle, `hang` or `exception`. Null if the mutant is no proper program, which says nothing about the oracles. */
  readonly oracle: string | null;
  readonly text: string;
}

/** An exception fails a campaign as a violation does. But an unknown name is a slip in the catalog. */
export function failureOf(error: unknown): Failure {
  const text = causesOf(error);
  return { oracle: /\w is not defined$|^The thread ended with/u.test(text) ? null : "exception", text };
}

export function causesOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const text = error.message.replaceAll("\n", " ");
  return error.cause === undefined ? text : `${text} ${causesOf(error.cause)}`;
}
