/** Stored by 0.6.0: failures, shards and links with other words. They are translated on loading. */

type Fields = Readonly<Record<string, unknown>>;

/** Today's word, by that of 0.6.0. */
const spellings = {
  step: { enrol: "enroll", "enrol-hosts": "enroll-hosts", "enrol-with": "enroll-with", "enrol-again": "enroll-again" },
  field: { licence: "license", voucher: "token_for" },
  request: { licence: "license", voucher: "token-create", vouchers: "token-list", "voucher-revoke": "token-revoke" },
  answer: { licence: "license", voucher: "token-created", vouchers: "token-list", "voucher-revoked": "token-revoked" },
};

export function todaysWord<Word>(kind: keyof typeof spellings, word: Word): Word | string {
  return Object.entries<string>(spellings[kind]).find(([older]) => older === word)?.[1] ?? word;
}

/** The word that the library returns for an answer, which is part of its stable interface. */
export function libraryAnswer(word: string | undefined): string | null {
  return Object.entries(spellings.answer).find(([, todays]) => todays === word)?.[0] ?? word ?? null;
}

/** What a shard has reached, with today's words. Each key is a kind, a space and a name. */
export function reachedInTodaysWords(reached: Record<string, number>): Record<string, number> {
  const todays = (key: string): string =>
    key.replace(/(?<=^(step|request|success) ).*/u, (name, kind) =>
      todaysWord(kind === "step" ? "step" : "request", name),
    );
  return Object.fromEntries(Object.entries(reached).map(([key, seeds]) => [todays(key), seeds]));
}

/** The places that have such words; `#` is an item of a list. Elsewhere a key may be a name that the author chose. */
const stepOrState = /^(?:steps\/#|expect\/#\/\w+)$/u;
const depthMax = 3;

/** The content of a scenario file, valid or not, with today's words. */
export function inTodaysWords(value: unknown, path: readonly string[] = []): unknown {
  if (path.length > depthMax || typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map((item: unknown) => inTodaysWords(item, [...path, "#"]));
  const isStepOrState = stepOrState.test(path.join("/"));
  const entries = Object.entries(value).map(([key, inner]): [string, unknown] =>
    isStepOrState ? todaysField(value as Fields, key) : [key, inTodaysWords(inner, [...path, key])],
  );
  return Object.fromEntries(entries);
}

function todaysField(holder: Fields, key: string): [string, unknown] {
  const value = holder[key];
  if (key === "do") return [key, todaysWord("step", value)];
  if (key === "is" && "answer" in holder && Array.isArray(value))
    return [key, value.map((word: unknown) => todaysWord("answer", word))];
  // If a field is given in both spellings, the grammar refuses the older one.
  const todays = todaysWord("field", key);
  return [todays in holder ? key : todays, value];
}
