/** `config`: what is shown before a policy is published, who serves which, and stacks/ judged without a server. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { east, envoyCounts, json, piped, run, runAt, west, type Answers } from "../../../support/cli-world.ts";
import type { AdminAnswer } from "../../../../src/core/protocol/admin.ts";
import type { Hostname } from "../../../../src/core/pattern/hostname.ts";
import type { VersionReport } from "../../../../src/core/protocol/policy.ts";
import type { RowId } from "../../../../src/core/kernel/id.ts";
import type { LeavingGroup } from "../../../../src/core/policy/leaving.ts";
import { serverFolder } from "../../../support/server-folder.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

const row = "9a".repeat(32) as RowId;
const tree = "ab".repeat(32);

function published(changes: Partial<Extract<AdminAnswer, { type: "published" }>> = {}): Answers {
  return (_verb, input) => {
    const { dryRun } = input as { readonly dryRun: boolean };
    const told = { version: 4, row: dryRun ? null : row, tree, isNew: true, unseen: null, dryRun, more: 0 };
    const change = { what: "changed", of: "resource", name: "motd: file /etc/motd\u001b[2J" } as const;
    return json({ type: "published", ...told, changes: [change], ...changes });
  };
}

const counts = json({ type: "envoy-counts", ...envoyCounts, complete: true, vector: "", bolts: [] });

test("what changes is shown and asked about, and published when it is confirmed", async () => {
  const asked: string[] = [];
  const confirm = async (question: string): Promise<boolean> => asked.push(question) > 0;
  const done = await runAt("config publish --message motd", published(), { canConfirm: true, confirm });
  expect(done.code).toBe(0);
  expect(asked).toEqual(["1 change. Publish version 4?"]);
  expect(done.asked.map(({ input }) => input)).toEqual([
    { message: "motd", dryRun: true },
    { message: "motd", dryRun: false },
  ]);
  expect(done.err).toContain("changed resource motd: file /etc/motd\\u001b[2J");
  expect(done.err).toContain("Version 4 is published");
  const unsure = await runAt("config rollback 3", published(), { canConfirm: true, input: piped() });
  expect({ code: unsure.code, asked: unsure.asked.length }).toEqual({ code: 2, asked: 1 });
  const blind = await runAt("config publish", published());
  expect({ code: blind.code, asked: blind.asked.length }).toEqual({ code: 2, asked: 0 });
  expect(blind.err).toContain("This change goes to the whole fleet");
  const same = await runAt("config publish --yes", published({ isNew: false, changes: [], row }));
  expect(same.err).toContain("has the same content and is already live");
});

test("the question names who would keep the policy before, and bolts are left when told to", async () => {
  const behind = { bolts: ["west-1"], machines: ["old1.example.com" as Hostname], more: true, unknown: ["north-1"] };
  const asked: string[] = [];
  const confirm = async (question: string): Promise<boolean> => asked.push(question) > 0;
  const done = await runAt("config publish --leave-behind", published({ behind }), { canConfirm: true, confirm });
  expect(asked).toEqual([
    "1 change. Too old, with their machines: west-1. Too old to read it: old1.example.com, perhaps others. " +
      "Not asked: north-1. Publish version 4?",
  ]);
  expect(done.asked.map(({ input }) => input)).toEqual([
    { message: "", dryRun: true, leaveBehind: true },
    { message: "", dryRun: false, leaveBehind: true },
  ]);
  const told = await runAt("config rollback 3 --dry-run -o json", published({ behind }));
  expect(JSON.parse(told.out)).toMatchObject({ behind });
});

test("all that is wrong with stacks/ of the server is told line by line", async () => {
  const details = ["stacks/envoys.vgo:2:12 CONFIG_INVALID x", "stacks/configcrates/a.vgo:1:1 CONFIG_INVALID y\u001b"];
  const refusal = { code: "CONFIG_INVALID", message: "2 problems found.", value: "stacks", details } as const;
  const refused: Answers = () => json({ type: "refused", refusal, row: null });
  const { code, err } = await runAt("config publish --yes", refused);
  expect(code).toBe(2);
  expect(err.split("\n").slice(0, 2)).toEqual([details[0], "stacks/configcrates/a.vgo:1:1 CONFIG_INVALID y\\u001b"]);
  const told = await runAt("config publish --yes -o json", refused);
  expect(JSON.parse(told.err)).toMatchObject({ error: { code: "CONFIG_INVALID", details } });
});

test("a publish says how many machines have yet to show their version", async () => {
  const { out } = await runAt("config publish --yes", published({ unheard: 2 }));
  expect(out).toMatch(/note: +No check-in from 2 machines since this server started\. .*have a later version/u);
});

test("status names the machines that are ahead, and what to do", async () => {
  const live = { version: 3, row, tree };
  const ahead = { machines: 2, hostnames: ["web-1.example.com" as Hostname], version: 7 };
  const bolts = [{ bolt: east, name: "east-1", serves: live, missing: null }];
  const status = json({ type: "policy-status", live, ahead, bolts, complete: true });
  const answers: Answers = (verb) =>
    verb === "config-status"
      ? status
      : verb === "envoy-counts"
        ? counts
        : json({ type: "policy-history", versions: [], older: 0 });
  const { out } = await runAt("config status", answers);
  expect(out).toMatch(/machines: +2 machines \(web-1.example.com, \.\.\.\) keep version 7, .* serves version 3\n/u);
  expect(out).toMatch(/next: +start the server that published that version/u);
  expect(JSON.parse((await runAt("config status -o json", answers)).out)).toMatchObject({ ahead });
});

test("status at a bolt that is still fetching calls the bolts live that have the version", async () => {
  const before = { version: 3, row: null, tree: "cd".repeat(32) };
  const fetching = { version: 4, heldBytes: 0, totalBytes: 9 };
  const bolts = [
    { bolt: west, name: "west-1", serves: before, fetching, missing: null },
    { bolt: east, name: "east-1", serves: { version: 4, row, tree }, missing: null },
  ];
  const version = { row, author: east, authorName: "east-1", version: 4, tree, comment: "", wallMs: 0 };
  const versions = [{ ...version, isLive: true, isHeld: false, refusedFor: null }];
  const status = json({ type: "policy-status", live: before, bolts, complete: true });
  const history = json({ type: "policy-history", versions, older: 0 });
  const { out } = await runAt("config status", (verb) =>
    verb === "config-status" ? status : verb === "envoy-counts" ? counts : history,
  );
  expect(out).toMatch(/east-1 +4 .* live\n.*west-1 +3 .* fetching version 4/u);
});

test("status names the version at each bolt, and who did not answer", async () => {
  const live = { version: 4, row, tree };
  const bolts = [
    { bolt: west, name: "west-1", serves: { version: 3, row: null, tree: "cd".repeat(32) }, missing: null },
    { bolt: east, name: "east-1", serves: live, missing: null },
  ];
  const bad = { row, author: west, authorName: "west-1", version: 5, tree, comment: "", wallMs: 0, isLive: false };
  const versions = [{ ...bad, isHeld: true, refusedFor: "too much" }];
  const answers = (told: Pick<Extract<AdminAnswer, { type: "policy-status" }>, "bolts" | "complete">): Answers => {
    const status = json({ type: "policy-status", live, ...told });
    const history = json({ type: "policy-history", versions, older: 0 });
    return (verb) => (verb === "config-status" ? status : verb === "envoy-counts" ? counts : history);
  };
  const whole = await runAt("config status", answers({ bolts, complete: true }));
  expect(whole.code).toBe(0);
  expect(whole.out).toMatch(
    /fleet: +applied on 1 of 3 machines; 1 could apply none of it, 1 pending \(vigocli envoys list --pending\)\nfailing: +1 /u,
  );
  expect(whole.out).toMatch(/east-1 +4 +abababab.* live\n.*west-1 +3 +cdcdcdcd.* another\n/su);
  const gone = [...bolts, { bolt: west, name: "north", serves: null, missing: "unreachable" }];
  expect(whole.out).toMatch(/refused: +version 5 by west-1: no bolt may serve it, too much\n/u);
  const partial = await runAt("config status", answers({ bolts: gone, complete: false }));
  expect(partial.code).toBe(3);
  expect(partial.out).toContain("no answer: unreachable");
  expect(partial.err).toContain("ANSWERS_MISSING");
  const version = { row, author: east, authorName: "east-1", version: 4, tree, comment: "motd", wallMs: 0 };
  const told = [
    { ...version, version: 2, isLive: false, isHeld: false, refusedFor: null },
    { ...version, isLive: true, isHeld: true, refusedFor: null },
    { ...version, version: 5, isLive: false, isHeld: true, refusedFor: "too much" },
  ];
  const history = await runAt("config history", () => json({ type: "policy-history", versions: told, older: 3 }));
  expect(history.out).toMatch(/3 versions not shown[^]*2 .* gone +motd\n4 .* live +motd\n5 .* refused +motd\n/u);
});

test("status and history say that the newest version or the base of its rollout is missing", async () => {
  const newest = { row, author: east, authorName: "east-1", version: 5, tree, comment: "motd", wallMs: 0 };
  const answersWith = (lack: Pick<VersionReport, "isMissing" | "baseLack" | "lacks">): Answers => {
    const versions = [{ ...newest, isLive: true, isHeld: false, refusedFor: null, ...lack }];
    const status = json({ type: "policy-status", live: { version: 4, row, tree }, bolts: [], complete: true });
    const history = json({ type: "policy-history", versions, older: 0 });
    return (verb) => (verb === "config-status" ? status : verb === "envoy-counts" ? counts : history);
  };
  const missing = answersWith({ isMissing: true });
  expect((await runAt("config history", missing)).out).toMatch(/\n5 .* missing +motd\n/u);
  expect((await runAt("config status", missing)).out).toMatch(
    /missing: +version 5 was published[^]*next: +start the bolt[^]*--force/u,
  );
  expect((await runAt("config history", answersWith({}))).out).toMatch(/\n5 .* not stored +motd\n/u);
  expect((await runAt("config status", answersWith({}))).out).toMatch(/not stored: +this bolt is still fetching/u);
  const lacks = { files: 1, first: "files/big", why: null, heldBytes: 2_700_000, totalBytes: 6_291_456 };
  expect((await runAt("config status", answersWith({ lacks }))).out).toMatch(/still fetching, and has 2.5 of 6.0 MiB/u);
  const baseless = answersWith({ baseLack: { version: 3, file: "files/motd" } });
  expect((await runAt("config status", baseless)).out).toMatch(/base: +this bolt lacks files\/motd of version 3/u);
});

test("stacks are judged without a server, by themselves or beside server.yaml", async () => {
  const workingFolder = tempFolder();
  const stacks = join(workingFolder, "data", "stacks");
  mkdirSync(join(stacks, "configcrates"), { recursive: true });
  writeFileSync(join(workingFolder, "server.yaml"), "server: {data_dir: data, hostname: east-1.example.com}\n");
  writeFileSync(join(stacks, "envoys.vgo"), '- match: "*"\n  crates: [motd]\n');
  writeFileSync(join(stacks, "configcrates", "motd.vgo"), "resources: [{file: /etc/motd, content: hi}]\n");
  const good = await run("config validate", undefined, { workingFolder });
  expect({ code: good.code, err: good.err }).toEqual({ code: 0, err: "" });
  expect(good.out).toMatch(/server\.yaml: +valid\n.*stacks: +valid: 1 line, 1 crate\n/u);
  writeFileSync(join(stacks, "configcrates", "motd.vgo"), "resources: [{file: etc/motd, content: hi}]\n");
  const bad = await run("config validate data/stacks", undefined, { workingFolder });
  expect({ code: bad.code, out: bad.out }).toEqual({ code: 2, out: "" });
  expect(bad.err).toContain("data/stacks/configcrates/motd.vgo:1:20 CONFIG_INVALID resources[0].file: A path begins");
  for (const file of ["envoys.vgo", "configcrates/motd.vgo"]) {
    expect(await run(`config validate data/stacks/${file}`, undefined, { workingFolder })).toMatchObject({ code: 2 });
  }
  writeFileSync(join(stacks, "configcrates", "motd.vgo"), "resources: [{file: /etc/motd, content: hi}]\n");
  expect((await run("config validate data/stacks/envoys.vgo", undefined, { workingFolder })).code).toBe(0);
  const typo = await run("config validate data/stacks/evnoys.vgo", undefined, { workingFolder });
  expect({ code: typo.code, out: typo.out }).toEqual({ code: 2, out: "" });
  writeFileSync(join(stacks, "configcrates", "motd.vgo"), "resources: [{file: etc/motd, content: hi}]\n");
  const both = await run("config validate -o json", undefined, { workingFolder });
  expect(JSON.parse(both.out)).toMatchObject({ valid: false, problems: [{ line: 1, column: 20 }] });
});

test("what stays and what goes is shown in a dry run, before the question and after a publish", async () => {
  const group = (resource: string, removeWith: string): LeavingGroup => ({
    count: 1,
    machines: 3,
    resources: [{ resource, machines: 3, removeWith }],
  });
  const stays = group("file /a", "- {file: /a, ensure: absent}");
  const answers = published({
    leaving: { stays, jobs: group("cron b", "- {cron: b, ensure: absent}"), uncounted: [] },
  });
  for (const option of [" --dry-run", " --yes", ""]) {
    const { out, err } = await runAt(`config publish${option}`, answers, {
      canConfirm: true,
      confirm: async () => false,
    });
    expect(out + err).toContain("file /a on 3 machines; to remove it: - {file: /a, ensure: absent}");
    expect(out + err).toContain("1 cron job on 3 machines");
  }
});

test("an unsigned publish through a login says whose stacks/ it read", async () => {
  expect((await runAt("config publish --yes", published())).err).toContain("the server's own stacks/");
  const local = await run("config publish --yes", published(), { workingFolder: (await serverFolder()).folder });
  expect(local.err).toContain("Version 4 is published");
  expect(local.err).not.toContain("stacks/");
});
