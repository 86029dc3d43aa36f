/** The short waits of commands. */
import { expect, test } from "vitest";
import type { Session } from "../../../../src/programs/cli/session.ts";
import { awaitBriefly, triesMax } from "../../../../src/programs/cli/brief-waits.ts";

test.each([
  [0, triesMax],
  [4_000, 3],
])("a brief wait whose questions take %i ms ends after %i of them", async (takesMs, expected) => {
  let asked = 0;
  const session = { host: { pause: async (_ms) => true } } as Session;
  const isMet = async (): Promise<boolean> => ++asked > triesMax;
  await awaitBriefly(session, isMet, () => asked * takesMs);
  expect(asked).toBe(expected);
});
