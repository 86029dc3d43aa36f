/** `POST /envoys/remove`, in front of a bolt whose answers the test decides. */
import { expect, test } from "vitest";
import { servedCallsMax } from "../../../../src/core/wire/stream-refusals.ts";
import { verbs } from "../../../../src/programs/admin-api/verbs.ts";
import type { Caller } from "../../../../src/programs/admin-api/access/caller.ts";
import type { AskBolt, ServerParts } from "../../../../src/programs/admin-api/server-parts.ts";
import type { AdminAnswer } from "../../../../src/core/protocol/admin.ts";
import { envoyOf, keyOf } from "../../../support/toy-signatures.ts";

test("two pages at once stay below the calls that a peer takes, and name a bolt that lacks them once", async () => {
  const unconfirmed = [{ bolt: keyOf("west"), name: "west", why: "unreachable" }];
  const open = { now: 0, most: 0, ever: 0 };
  const ask: AskBolt = async () => {
    open.most = Math.max(open.most, ++open.now);
    open.ever++;
    await Promise.resolve();
    open.now--;
    return { type: "taken-out", unconfirmed } as unknown as AdminAnswer;
  };
  const input = { envoys: Array.from({ length: 100 }, (_, at) => envoyOf(`web${at}`)), dryRun: false };
  const remove = async () =>
    verbs["envoys-remove"].answer(input, { ask } as ServerParts, { actor: { name: "ann" } } as Caller);
  for (const answer of await Promise.all([remove(), remove()]))
    expect(answer).toMatchObject({ refused: [], unconfirmed });
  expect(open.ever).toBe(200);
  expect(open.most).toBeLessThan(servedCallsMax);
});
