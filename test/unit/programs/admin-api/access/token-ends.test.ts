/** Access tokens that end: when the check warns, and when their holder is told. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { tokenFindings } from "../../../../../src/adapters/checks/token-checks.ts";
import { datedTokens, soonEndingMs } from "../../../../../src/programs/admin-api/access/token-ends.ts";
import { processHost } from "../../../../../src/programs/cli/host.ts";
import { east, run } from "../../../../support/cli-world.ts";
import { tempFolder } from "../../../../support/temp-folder.ts";
import { accessTokens } from "../../../../support/web-options.ts";
import { serveWeb } from "../../../../support/web-server.ts";

const hourMs = 3_600_000;
const dayMs = 24 * hourMs;
const ci = { name: "ci", role: "publisher", by: "admin", dryRun: false } as const;

function tokenFor(ttlMs: number) {
  const clock = { ms: 0 };
  const tokens = accessTokens("an-admin-token", { nowMs: () => clock.ms });
  const text = tokens.create({ ...ci, ttlMs }).token ?? "";
  const at = (ms: number): string => {
    clock.ms = ms;
    const [finding] = tokenFindings({ accessTokens: datedTokens(tokens.list()) }, ms);
    return finding === undefined ? "" : `${finding.result}: ${finding.says}`;
  };
  const told = (): number | null => {
    const caller = tokens.use(text, "10.0.0.1");
    return caller && soonEndingMs(tokens, caller);
  };
  return { tokens, at, told };
}

test.each([
  [90 * dayMs, 14 * dayMs],
  [8 * dayMs, 2 * dayMs],
  [4 * hourMs, 2 * hourMs],
])("a token for %d ms warns, and its holder is told, %d ms before its end", (ttlMs, noticeMs) => {
  const { at, told } = tokenFor(ttlMs);
  expect(at(ttlMs - noticeMs - 1)).toEqual(expect.stringMatching(/^ok: token ci expires at 1970/u));
  expect(told()).toBe(null);
  expect(at(ttlMs - noticeMs)).toEqual(expect.stringMatching(/^warning: ci expires at 1970/u));
  expect(told()).toEqual(noticeMs);
});

test("a token for one job never warns, and one for a day does not after its end", () => {
  expect(tokenFor(hourMs - 1).at(hourMs - 2)).toMatch(/^ok/u);
  const { at, told } = tokenFor(dayMs);
  at(dayMs - 1);
  expect(told()).toBe(1);
  expect(at(dayMs)).toBe("");
});

test("a token that has ended warns on only if it was in use, and no token does once it is rotated or revoked", () => {
  expect(tokenFor(90 * dayMs).at(90 * dayMs)).toBe("");
  const { tokens, at, told } = tokenFor(90 * dayMs);
  at(89 * dayMs);
  told();
  expect(at(105 * dayMs)).toBe("");
  expect(at(104 * dayMs)).toBe("warning: ci expired at 1970-04-01T00:00:00Z");
  tokens.rotate({ ...ci, ttlMs: undefined, graceMs: 0 });
  expect(at(104 * dayMs).slice(0, 3)).toBe("ok:");
  expect(at(190 * dayMs).slice(0, 7)).toBe("warning");
  tokens.revoke(ci);
  expect(at(190 * dayMs)).toBe("");
});

test("who still uses the old text of a rotated token is told when its grace period ends", () => {
  const { tokens, told } = tokenFor(90 * dayMs);
  tokens.rotate({ ...ci, ttlMs: undefined, graceMs: dayMs });
  expect(told()).toBe(dayMs);
});

test("login and commands say once that the token ends soon, but not where a program reads stderr", async () => {
  const { tokens, port, pin } = await serveWeb(() => ({
    type: "identity",
    key: east,
    name: "a",
    patterns: [],
    tlsPin: "",
  }));
  const folder = tempFolder();
  const errOf = async (line: string): Promise<string> =>
    (await run(line, undefined, { connect: processHost.connect, homeFolder: folder, workingFolder: folder })).err;
  const login = (name: string, ttlMs: number): Promise<string> => {
    writeFileSync(join(folder, name), tokens.create({ ...ci, name, ttlMs }).token ?? "");
    return errOf(`login 127.0.0.1:${port} --pin ${pin} --token-file ${name}`);
  };
  const whoami = `--server 127.0.0.1:${port} auth whoami`;
  expect((await login("far", 90 * dayMs)) + (await errOf(whoami))).not.toContain("Warning");
  expect(await login("near", hourMs)).toMatch(/^Warning: your token expires in \d+ min\. Next: .*token rotate/u);
  expect(await errOf(whoami)).toMatch(/^Warning: your token expires in [^\n]+\n$/u);
  expect((await errOf(`${whoami} -o json`)) + (await errOf(`${whoami} --quiet`))).toBe("");
});
