/** What the log keeps of a provider that repeats the request in its error. */
import { expect, test } from "vitest";
import { saidFacts } from "../../../../../src/programs/admin-api/sign-in/provider-words.ts";

test.each(["a8Q~b/c", "a8Q~b%2Fc", "a8Q%7Eb%2Fc", "a8Q~b\\/c"])(
  "a secret is hidden as %s, even if the caller's code is a part of it",
  (spelling) => {
    expect(saidFacts([`wrong: ${spelling}`], ["Q", "a8Q~b/c"])).toEqual([["providerSays", "wrong: (hidden)"]]);
  },
);
