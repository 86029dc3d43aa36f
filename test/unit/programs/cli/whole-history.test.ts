/** `config history --all`, and other commands that reach beyond the first page of the history. */
import { expect, test } from "vitest";
import { encodePolicy } from "../../../../src/core/policy/codec.ts";
import { policyDigest } from "../../../../src/core/policy/live.ts";
import { askVersions, commitHistory } from "../../../../src/programs/cli/git/commit-history.ts";
import type { Session } from "../../../../src/programs/cli/session.ts";
import { policySaying } from "../../../support/authors.ts";
import { json, runAt } from "../../../support/cli-world.ts";
import { Harness } from "../../../support/harness.ts";

const count = 1_300;
const commitOf = (version: number): string => String(version).padStart(40, "0");
const bytesOf = (text: string): Uint8Array => encodePolicy(policySaying(text));

/** Bolt b knows many versions of a. It has yet to hear of `rival`, which c has published beside the first of them. */
function aged() {
  const harness = new Harness("a", "b", "c");
  const rowOf = (script: typeof harness.script, by: string, version: number) =>
    script.write(by, {
      kind: "policy",
      version,
      tree: policyDigest(bytesOf(`${by}${version}`)),
      comment: `merged [vigo-commit ${commitOf(version)}]`,
    });
  const rival = rowOf(new Harness("a", "b", "c").script, "c", 1);
  for (let version = 1; version <= count; version++) rowOf(harness.script, "a", version);
  const bolt = harness.bolt("b", {}, harness.script.rows);
  const publish = (text: string) =>
    bolt.execute({ type: "config-publish", policy: bytesOf(text), comment: "", dryRun: false });
  const history = async (options: string, afterFirstPage: () => unknown = () => null): Promise<string> => {
    let pages = 0;
    const { out } = await runAt(`config history ${options}`, (_, input) => {
      if (pages++ === 1) afterFirstPage();
      harness.settle();
      return json(bolt.execute({ type: "config-history", ...(input as { cursor?: string }) }));
    });
    return out;
  };
  return { bolt, rival, publish, history };
}

const everyNumber = Array.from({ length: count }, (_, at) => `${at + 1}\n`).join("");

test("--all lists each version once, also if a publish or a rival arrives between its pages", async () => {
  const { bolt, rival, publish, history } = aged();
  expect(await history("-o wide")).toContain("1100 versions not shown; --all");
  expect(JSON.parse(await history("--all -o json"))).toMatchObject({ versions: { length: count }, older: 0 });
  expect(await history("--all -o name", () => publish("new"))).toBe(everyNumber);
  expect(await history("--all -o name", () => bolt.receiveRows([rival]))).toBe(`1\n${everyNumber}${count + 1}\n`);
  for (const cursor of ["", "x", "5", "5-ab", "-1", "1e99"])
    expect(bolt.execute({ type: "config-history", cursor })).toMatchObject({ refusal: { code: "CURSOR_INVALID" } });
});

test("a rollback accounts for every version that it withdraws", () => {
  const { bolt, publish } = aged();
  publish("a1");
  publish("new");
  const answer = bolt.execute({ type: "config-rollback", version: "1", comment: "", dryRun: true });
  expect(answer).toMatchObject({ withdraws: { length: 1_000 }, withdrawsOlder: 300 });
});

test("a rollback beyond the first page has the commit of the version that it went back to", async () => {
  const { bolt, publish } = aged();
  publish("a900");
  publish("new");
  bolt.execute({ type: "config-rollback", version: "900", comment: "", dryRun: false });
  const ask = async (_: string, input: object) => bolt.execute({ type: "config-history", ...input });
  expect(commitHistory(await askVersions({ ask } as unknown as Session)).live?.commit).toBe(commitOf(900));
});
