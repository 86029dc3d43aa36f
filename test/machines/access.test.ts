/** Roles and tokens at two real servers, through vigocli. */
import { join } from "node:path";
import { expect, test } from "vitest";
import { allows, roles, type Role } from "../../src/core/protocol/access.ts";
import { AdminClient } from "../../src/programs/admin-api/client.ts";
import { verbs, type VerbName } from "../../src/programs/admin-api/verbs.ts";
import { processHost, type CliHost } from "../../src/programs/cli/host.ts";
import { seeEachOther, type TrialServer } from "../../src/programs/trial/trial.ts";
import { run } from "../support/cli-world.ts";
import { sampleLines } from "../support/command-tree.ts";
import { waitTimeoutMs } from "../support/timeouts.ts";
import { cli } from "../support/run-program.ts";
import { tempFolder } from "../support/temp-folder.ts";
import { sharedFleet } from "../support/trial-fleet.ts";

const server = sharedFleet({ names: ["east", "west"], multicast: "off" });

/** A user who is logged in at east with a new token, and whose verbs are noted. */
async function userWith(role: Role, name: string, asked: VerbName[] = []): Promise<Partial<CliHost>> {
  const east = server("east");
  const homeFolder = tempFolder();
  const connect: CliHost["connect"] = (target) => (verb, input) => {
    asked.push(verb);
    return processHost.connect(target, waitTimeoutMs)(verb, input);
  };
  const host = { homeFolder, workingFolder: homeFolder, connect };
  await cli(east, ["auth", "token", "create", name, "--role", role, "--out", join(homeFolder, "token"), "-o", "json"]);
  expect(await run(`login ${east.url} --pin ${east.pin()} --token-file token`, undefined, host)).toMatchObject({
    code: 0,
  });
  return host;
}

test.each(roles)("AC-1 every command is forbidden to the role %s exactly when its verb is", async (role) => {
  const asked: VerbName[] = [];
  const host = await userWith(role, role, asked);
  for (const { path, line } of sampleLines()) {
    asked.length = 0;
    const { code, out, err } = await run(line, undefined, host);
    // Only the local socket confirms a suspended token.
    const isForbidden = asked.some((verb) => verb === "auth-token-confirm" || !allows(role, verbs[verb].role));
    expect([line, (path === "doctor" ? out : err).includes("FORBIDDEN")]).toEqual([line, isForbidden]);
    if (isForbidden) expect({ line, code }).toEqual({ line, code: path === "doctor" ? 1 : 4 });
  }
});

test("AC-1 without a login no command asks anything", async () => {
  const homeFolder = tempFolder();
  for (const { line } of sampleLines()) {
    const { code, targets } = await run(`--server ${server("east").url} ${line}`, undefined, { homeFolder });
    expect([line, code === 0, targets]).toEqual([line, false, []]);
  }
});

test("who rotates the token of a login stays logged in, and the socket needs none", async () => {
  const east = server("east");
  const host = await userWith("owner", "alice");
  const before = east.client();
  for (const name of ["alice", "admin"]) {
    expect(await run(`auth token rotate ${name} --yes -o json`, undefined, host)).toMatchObject({ code: 0 });
  }
  expect(await before.ask("whoami", {})).toMatchObject({ refusal: { code: "UNAUTHORISED" } });
  expect(await east.ask("whoami", {})).toMatchObject({ name: "admin" });
  expect((await cli(east, ["auth", "whoami", "-o", "json"])).out).toContain('"credential": "socket"');
});

test("AC-6 T44 a token revoked at one bolt opens nothing at another, also after a split and a crash", async () => {
  const east = server("east");
  const west = server("west");
  const token = (await cli(east, ["auth", "token", "create", "bob", "--role", "owner"])).out.trim();
  const opens = async (at: TrialServer): Promise<boolean> => {
    const client = new AdminClient({ server: at.url, trust: { pin: at.pin() }, token, timeoutMs: waitTimeoutMs });
    return (await client.ask("status", {})).answer === "status";
  };
  expect(await opens(east)).toBe(true);
  expect(await opens(west)).toBe(false);
  west.signal("SIGSTOP");
  expect(await cli(east, ["auth", "token", "revoke", "bob", "--yes", "-o", "json"])).toMatchObject({ code: 0 });
  await east.end("SIGKILL");
  west.signal("SIGCONT");
  expect(await opens(west)).toBe(false);
  east.start();
  await east.ready();
  await expect.poll(() => seeEachOther([east, west])).toBe(true);
  expect(await opens(east)).toBe(false);
  expect(await opens(west)).toBe(false);
  expect((await cli(east, ["auth", "token", "list"])).out).toMatch(/^bob +owner +revoked/mu);
});
