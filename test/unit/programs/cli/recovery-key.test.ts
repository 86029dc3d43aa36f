/** What vigocli signs with the recovery key, and what it sends. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { AdminAnswer } from "../../../../src/core/protocol/admin.ts";
import type { SignedRow } from "../../../../src/core/roster/row.ts";
import { json, runAt } from "../../../support/cli-world.ts";
import { RosterScript } from "../../../support/roster-builder.ts";
import { tempFolder } from "../../../support/temp-folder.ts";
import { keyOf } from "../../../support/toy-signatures.ts";

const seed = "5e".repeat(32);
const script = new RosterScript();
script.found("a");
const cut = [script.join("a", "b").message.id];
const draftOf = ({ bytes }: SignedRow): AdminAnswer => ({ type: "removal-draft", payload: bytes, notAsked: [] });
const unknown: AdminAnswer = { type: "refused", refusal: { code: "NOT_FOUND", message: "No route." }, row: null };

async function remove(draft: AdminAnswer, options: string) {
  const file = join(tempFolder(), "recovery.key");
  writeFileSync(file, `${seed}\n`, { mode: 0o600 });
  const removed = json({
    type: "removed",
    target: keyOf("b"),
    row: null,
    by: null,
    cut,
    notAsked: [],
    waiting: 0,
    dryRun: false,
  });
  const line = `spanner bolt remove ${keyOf("b")} --cut ${cut.join()} --recovery-key-file ${file} ${options}`.trim();
  const { err, asked } = await runAt(line, (verb) => (verb === "remove-draft" ? json(draft) : removed));
  return { err, requests: asked.length, isSent: JSON.stringify(asked).includes(seed) };
}

test.each([
  ["the removal", draftOf(script.recover("b", cut)), "is removed", 5],
  ["another bolt", draftOf(script.recover("a", cut)), "ANSWER_INVALID", 2],
  ["another cut", draftOf(script.recover("b", [script.genesis])), "ANSWER_INVALID", 2],
  ["another kind", draftOf(script.write("recovery", { kind: "takeover", target: keyOf("b") })), "ANSWER_INVALID", 2],
])("KE-11 T62 the server answers with %s", async (_, draft, says, requests) => {
  const { err, ...sent } = await remove(draft, "--yes");
  expect(err).toContain(says);
  expect(sent).toEqual({ requests, isSent: false });
});

test("KE-11 a dry run signs nothing, even when the server answers it with a draft", async () => {
  const { err, ...sent } = await remove(draftOf(script.recover("b", cut)), "--dry-run --yes");
  expect(err).toContain("ANSWER_INVALID");
  expect(sent).toEqual({ requests: 1, isSent: false });
});

test.each(["--yes", "--dry-run"])("KE-101 a server that poses as an old one gets no key with %s", async (options) => {
  const outcome = await remove(unknown, options);
  expect(outcome.err).toMatch(/NOT_FOUND.*upgrade the server/su);
  expect(outcome.isSent).toBe(false);
});
