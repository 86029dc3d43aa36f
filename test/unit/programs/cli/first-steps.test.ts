/** What vigocli tells somebody who adds the first machines and bolts. */
import { expect, test } from "vitest";
import { HarnessApi } from "../../../support/harness-api.ts";
import { Harness } from "../../../support/harness.ts";
import { east, json, run, runAt } from "../../../support/cli-world.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

function spanner(): HarnessApi {
  const harness = new Harness("east", "west");
  const api = new HarnessApi(harness, harness.bolt("east"));
  harness.bolt("west");
  harness.link();
  return api;
}

test("a new token says that its count is a total, and warns if none owns its hostnames", async () => {
  const api = spanner();
  for (const rest of ["db1.nowhere.test", "db*.nowhere.test --dry-run"])
    expect((await api.cli(`envoys token create ${rest}`)).err).toContain("no bolt's patterns match");
  const { err } = await api.cli("envoys token create * --count 50 --out token.txt");
  expect(err).not.toContain("no bolt's");
  expect(err).toContain("50 machines in total, until");
  expect(err).toMatch(/--token-file token.txt && systemctl start vigo\n.* --token-file token.txt\n/u);
});

test("a new token has an owner in the bolt that takes the rest, and one with {id} counts at each bolt", async () => {
  const harness = new Harness("east", "west");
  const east = harness.bolt("east", { patterns: [], takesRest: true });
  harness.bolt("west", { patterns: ["db*.example.com"] });
  harness.link();
  const api = new HarnessApi(harness, east);
  const said = async (pattern: string) => (await api.cli(`envoys token create ${pattern} --count 50`)).err;
  expect(await said("{id}.example.com")).toContain("50 machines at once at each bolt, until");
  expect(await said("{id}.example.com --dry-run")).toContain("50 machines at once at each bolt, valid");
  expect(await said("web*.example.com")).not.toContain("no bolt's");
});

test("a token at its count is listed as used, and its uses as perhaps more while a bolt is missing", async () => {
  const terms = { id: "ab".repeat(32), pattern: "a.test", count: 1, madeMs: 0, expiresMs: 1, isRevoked: false };
  const tokens = [{ ...terms, issuer: east, issuerName: "east", used: 1, usesLeft: 0 }];
  const list = json({ type: "token-list", tokens, more: false, missing: ["west"], copies: [] });
  const { out } = await runAt("envoys token list --filter state=used", () => list);
  expect(out).toMatch(/ used +a.test +1 +1\+ /u);
});

test("EN-2 a token that another bolt still takes is listed as open", async () => {
  const terms = { id: "ab".repeat(32), pattern: "*.test", count: 2, madeMs: 0, expiresMs: 1, isRevoked: false };
  const tokens = [{ ...terms, issuer: east, issuerName: "east", used: 2, usesLeft: 1 }];
  const list = json({ type: "token-list", tokens, more: false, missing: [], copies: [] });
  expect((await runAt("envoys token list", () => list)).out).toMatch(/ open +\*.test +2 +2 /u);
});

test("the journal names the envoys that a push did not find, however many", async () => {
  const api = spanner();
  const others = Array.from({ length: 99 }, (_, at) => `${"a".repeat(60)}.${"b".repeat(60)}.n${at}.test`);
  expect((await api.cli(`force-push db1.test ${others.join(" ")}`)).err).toContain("ENVOY_UNKNOWN");
  expect((await api.cli("audit log -o json")).out).toContain("not found: db1.test");
  await api.cli("force-push db2.test");
  expect((await api.cli("audit log")).out).toContain("not found: db2.test");
});

test("an empty stacks folder points to config pull", async () => {
  const { err } = await spanner().cli(`config publish --dry-run --stacks ${tempFolder()}`);
  expect(err).toContain("vigocli config pull fetches it");
});

test("no example redirects a secret into a file that others can read", async () => {
  for (const words of [
    "",
    "spanner",
    "spanner bolt invite",
    "peer",
    "peer invite",
    "envoys token",
    "envoys token create",
  ])
    expect((await run(`${words} --help`)).out).not.toMatch(/> \w+\.txt/u);
});
