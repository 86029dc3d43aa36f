/** The tokens of one server over their life, on real files and by a clock that the test holds. */
import { mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { loadAdminToken } from "../../../../../src/adapters/os/admin-token.ts";
import { accessTokensMax, type AccessTokens } from "../../../../../src/programs/admin-api/access/access-tokens.ts";
import { Lineage } from "../../../../../src/programs/admin-api/access/lineage.ts";
import {
  loadTokenFile,
  saveTokenFile,
  tokenFilePath,
} from "../../../../../src/programs/admin-api/access/token-file.ts";
import { tempFolder } from "../../../../support/temp-folder.ts";
import { accessTokens } from "../../../../support/web-options.ts";

const alice = { name: "alice", role: "operator", by: "admin", ttlMs: 1_000, graceMs: 0, dryRun: false } as const;

interface WithAlice {
  readonly dataDir: string;
  readonly clock: { nowMs: number };
  readonly tokens: AccessTokens;
  readonly text: string;
  /** As after a crash. */
  readonly reopen: () => AccessTokens;
}

function withAlice(): WithAlice {
  const dataDir = tempFolder();
  const clock = { nowMs: 0 };
  const reopen = (): AccessTokens => accessTokens("break-glass", { dataDir, nowMs: () => clock.nowMs });
  const tokens = reopen();
  return { dataDir, clock, tokens, text: tokens.create(alice).token ?? "", reopen };
}

test("AC-3 a token is kept as a hash, with role, end and last use", async () => {
  const { dataDir, clock, tokens, text, reopen } = withAlice();
  expect(readFileSync(tokenFilePath(dataDir), "utf8")).not.toContain(text.slice(5, 25));
  expect(statSync(tokenFilePath(dataDir)).mode & 0o777).toBe(0o600);
  clock.nowMs = 999;
  const caller = tokens.use(text, "10.0.0.7");
  expect(caller).toMatchObject({ actor: { name: "alice", role: "operator" }, expiresMs: 1_000 });
  // The request has not waited for the disk.
  expect(reopen().list()[1]?.lastUsedMs).toBeNull();
  await expect
    .poll(() => reopen().list()[1])
    .toMatchObject({ state: "active", lastUsedMs: 999, lastUsedFrom: "10.0.0.7" });
  clock.nowMs = 1_000;
  expect(caller?.isValid()).toBe(false);
  expect(tokens.use(text, "a")).toBe(null);
  expect(tokens.list()[1]?.state).toBe("expired");
});

test("names are given once, tokens are bounded, and a dry run changes nothing", () => {
  const { dataDir, tokens, text, reopen } = withAlice();
  for (const name of ["alice", "admin", "local"])
    expect(() => tokens.create({ ...alice, name })).toThrow("AUTH_TOKEN_EXISTS");
  const dry = { ...alice, dryRun: true };
  expect(tokens.create({ ...dry, name: "bob" }).token).toBe(null);
  expect(tokens.rotate(dry).token).toBe(null);
  tokens.revoke(dry);
  expect({ list: tokens.list().length, isValid: tokens.use(text, "a")?.isValid() }).toEqual({ list: 2, isValid: true });
  const file = loadTokenFile(dataDir, "east");
  const many = file.tokens.flatMap((one) =>
    Array.from({ length: accessTokensMax }, (_, at) => ({ ...one, name: `t${at}` })),
  );
  saveTokenFile(dataDir, { ...file, tokens: many });
  const full = reopen();
  expect(() => full.create(alice)).toThrow("TOO_MANY_AUTH_TOKENS");
  full.revoke({ name: "t7", dryRun: false });
  full.create(alice);
  expect(full.list()).toHaveLength(accessTokensMax + 1);
  writeFileSync(tokenFilePath(dataDir), "{");
  expect(reopen).toThrow("AUTH_TOKENS_CORRUPT");
});

test("AC-4 a rotation ends the old text after its grace, and a revocation both for good", () => {
  const { clock, tokens, text, reopen } = withAlice();
  const open = (...texts: (string | null)[]): boolean[] => texts.map((one) => reopen().use(one ?? "", "a") !== null);
  clock.nowMs = 500;
  const second = tokens.rotate({ ...alice, ttlMs: undefined, graceMs: 100 });
  expect([second.info.expiresMs, ...open(text, second.token)]).toEqual([1_500, true, true]);
  clock.nowMs = 600;
  expect(open(text, second.token)).toEqual([false, true]);
  const third = tokens.rotate({ ...alice, graceMs: 100 });
  tokens.revoke({ name: third.info.id, dryRun: false });
  expect(() => tokens.rotate(alice)).toThrow("AUTH_TOKEN_REVOKED");
  expect(open(second.token, third.token, tokens.create(alice).token)).toEqual([false, false, true]);
});

test("AC-4 on a disk that fails nothing is made, and a revocation holds and is written later", () => {
  const { dataDir, tokens, text, reopen } = withAlice();
  const obstacle = join(dataDir, "secrets", ".tokens.json.new");
  mkdirSync(obstacle);
  expect(() => tokens.rotate(alice)).toThrow("STORAGE_");
  expect(tokens.use(text, "a")).not.toBeNull();
  expect(() => tokens.revoke(alice)).toThrow("a restart may make it valid again");
  expect(tokens.use(text, "a")).toBeNull();
  rmSync(obstacle, { recursive: true });
  tokens.flush();
  expect(reopen().use(text, "a")).toBeNull();
});

test("AC-6 a file of tokens opens nothing under another key", () => {
  const { dataDir, text } = withAlice();
  expect(accessTokens("other", { dataDir, server: "west", nowMs: () => 0 }).use(text, "a")).toBeNull();
});

test("the admin token is an owner's, and is replaced in its file but never revoked", () => {
  const { dataDir, tokens } = withAlice();
  const old = tokens.use("break-glass", "a");
  const local = tokens.local("bob");
  expect(old?.actor).toMatchObject({ name: "admin", role: "owner" });
  const admin = { ...alice, name: "admin", ttlMs: undefined };
  expect(() => tokens.revoke(admin)).toThrow("but not revoked");
  const { token } = tokens.rotate(admin);
  expect(loadAdminToken(dataDir)).toBe(token);
  expect(old?.isValid()).toBe(false);
  expect(local.isValid()).toBe(false);
  expect(tokens.use(token ?? "", "a")?.isValid()).toBe(true);
});

test("no token is named as the id of another, which would take its revocation", () => {
  const { tokens } = withAlice();
  for (const { id } of tokens.list()) expect(() => tokens.create({ ...alice, name: id })).toThrow("REQUEST_INVALID");
});

test("a token that came from another is found through a revoked one, and after rotating itself", () => {
  const { tokens } = withAlice();
  tokens.create({ ...alice, name: "bob", by: "alice" });
  tokens.create({ ...alice, name: "carol", by: "bob" });
  tokens.create({ ...alice, name: "dave" });
  tokens.rotate({ ...alice, name: "carol", by: "carol" });
  tokens.revoke({ name: "bob", dryRun: false });
  const line = new Lineage("alice", [], tokens.list());
  expect(tokens.list().flatMap((one) => (line.has(one, 0) ? [one.name] : []))).toEqual(["alice", "bob", "carol"]);
});
