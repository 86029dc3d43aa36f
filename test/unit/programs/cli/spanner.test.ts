/** Commands about membership: what is asked, what is shown where, and what is refused before anything is asked. */
import { existsSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { StatusJson } from "../../../../src/adapters/status/status-json.ts";
import type { StatusReport } from "../../../../src/core/protocol/status.ts";
import { ClientRefused } from "../../../../src/programs/admin-api/client.ts";
import { apiDescription } from "../../../../src/programs/admin-api/words.ts";
import type { AnswerJson } from "../../../../src/programs/admin-api/verbs.ts";
import {
  boltReport,
  east,
  genesis,
  inviteReport,
  json,
  piped,
  runAt,
  statusAnswer,
  statusReport,
  west,
  type Answers,
} from "../../../support/cli-world.ts";
import type { EnvoyId } from "../../../../src/core/kernel/id.ts";
import type { Hostname } from "../../../../src/core/pattern/hostname.ts";
import { tempFolder } from "../../../support/temp-folder.ts";
import { makeRecoveryKey } from "../../../../src/programs/cli/members/recovery-key.ts";

/** The recovery key, which vigocli makes. A server that sends one of its own is not believed. */
const planted = "5e".repeat(32);
const seedIn = (text: string): string => /recovery key: +([0-9a-f]{64})/u.exec(text)?.[1] ?? "";

function founded(dryRun = false): AnswerJson {
  if (dryRun) return { answer: "founded", genesis: null, recoveryKey: null, recoverySeed: null, dryRun };
  return { answer: "founded", genesis, recoveryKey: west, recoverySeed: planted, dryRun };
}

const founding: Answers = (verb, input) => {
  if (verb !== "init") return statusAnswer();
  return founded((input as { dryRun: boolean }).dryRun);
};

test("init shows spanner, genesis and the recovery key once, with the advice on stderr", async () => {
  const { code, out, err, asked } = await runAt("spanner init", founding);
  expect(code).toBe(0);
  expect(asked[0]).toEqual({ verb: "init", input: { dryRun: false, recoveryKey: expect.any(String) as string } });
  expect(out).toContain("alexander4-prod");
  expect(out).toContain(genesis);
  const seed = seedIn(out);
  expect(out.split(seed)).toHaveLength(2);
  expect(out).not.toContain(planted);
  expect(err).toContain("offline");
  expect(err).not.toContain(seed);
});

test("the recovery key is shown also when the server does not answer a second time", async () => {
  const answers: Answers = (verb) =>
    verb === "init" ? founded() : Promise.reject(new ClientRefused({ code: "UNREACHABLE", message: "Gone." }));
  const { code, out } = await runAt("spanner init", answers);
  expect(code).toBe(0);
  expect(seedIn(out)).toHaveLength(64);
});

test("init as JSON has the recovery seed", async () => {
  const { out } = await runAt("spanner init -o json", founding);
  expect(JSON.parse(out)).toEqual({
    spannerId: "alexander4-prod",
    warnings: [],
    genesis,
    recoveryKey: west,
    recoverySeed: expect.stringMatching(/^(?!5e5e5e)[0-9a-f]{64}$/u) as string,
    dryRun: false,
    would: null,
  });
});

test("with --recovery-out the key goes to a file of mode 0600 and not to stdout", async () => {
  const folder = tempFolder();
  const { code, out, err } = await runAt("spanner init --recovery-out r.key", founding, { workingFolder: folder });
  expect(code).toBe(0);
  const saved = readFileSync(join(folder, "r.key"), "utf8");
  expect(saved).toMatch(/^[0-9a-f]{64}\n$/u);
  expect(out + err).not.toContain(saved.trim());
  expect(statSync(join(folder, "r.key")).mode & 0o777).toBe(0o600);
});

test("an existing recovery file is refused before anything is founded, and a refused init leaves none", async () => {
  const folder = tempFolder();
  writeFileSync(join(folder, "r.key"), "old");
  const there = await runAt("spanner init --recovery-out r.key", founding, { workingFolder: folder });
  expect(there.code).toBe(2);
  expect(there.err).toContain("FILE_EXISTS");
  expect(there.asked.map(({ verb }) => verb)).toEqual(["status"]);
  for (const [phase, says] of [
    ["member", "already in the spanner"],
    ["unadmitted", "name another file"],
  ] as const) {
    const again = await runAt("spanner init --recovery-out r.key", () => statusAnswer({ phase }), {
      workingFolder: folder,
    });
    expect(again.err).toMatch(new RegExp(`^FILE_EXISTS.*${says}`, "u"));
  }
  const nowhere = await runAt("spanner init --recovery-out none/r.key", founding, { workingFolder: folder });
  expect({ code: nowhere.code, asked: nowhere.asked }).toEqual({ code: 2, asked: [] });
  expect(nowhere.err).toContain("FILE_MISSING: The folder of this file does not exist.");
  const refusal = { code: "ALREADY_MEMBER", message: "This server is a member." } as const;
  const refused: Answers = () => json({ type: "refused", refusal, row: null });
  const conflict = await runAt("spanner init --recovery-out new.key", refused, { workingFolder: folder });
  expect(conflict.code).toBe(6);
  expect(existsSync(join(folder, "new.key"))).toBe(false);
});

test("an init whose answer is late still shows the recovery key", async () => {
  const late: Answers = () => {
    throw new ClientRefused({ code: "TIMEOUT", message: "The server did not answer in time." }, true, true);
  };
  const { code, err } = await runAt("spanner init", late);
  expect(code).toBe(5);
  expect(err).toMatch(/the recovery key is [0-9a-f]{64}/u);
  expect((await runAt("spanner init --dry-run", late)).err).not.toContain("recovery key");
});

test("CL-3 a dry run of init is handed to the server and needs no file and no confirmation", async () => {
  const { code, asked, err } = await runAt("spanner init --dry-run --recovery-out r.key", founding);
  expect(code).toBe(0);
  expect(asked[0]).toEqual({ verb: "init", input: { dryRun: true } });
  expect(err).toContain("nothing was changed");
});

const left: Answers = () => json({ type: "left", row: genesis, dryRun: false });

test("CL-3 without a terminal and without --yes leave, remove and revoke are refused unasked", async () => {
  for (const line of ["spanner leave", "spanner bolt remove west-1", "spanner invite revoke 4f2a"]) {
    const { code, err, asked, out } = await runAt(line, left);
    expect({ code, asked, out }).toEqual({ code: 2, asked: [], out: "" });
    expect(err).toContain("CONFIRMATION_NEEDED");
  }
});

test("CL-3 with --yes it is done, on a terminal it is asked, and a no changes nothing", async () => {
  expect((await runAt("spanner leave --yes", left)).asked).toMatchObject([{ verb: "leave" }]);
  const questions: string[] = [];
  const asking = (answer: boolean): { canConfirm: boolean; confirm: (question: string) => Promise<boolean> } => ({
    canConfirm: true,
    confirm: async (question) => {
      questions.push(question);
      return answer;
    },
  });
  expect((await runAt("spanner leave", left, asking(true))).code).toBe(0);
  const no = await runAt("spanner leave", left, asking(false));
  expect({ code: no.code, asked: no.asked }).toMatchObject({ code: 2, asked: [] });
  expect(questions).toHaveLength(2);
});

test("CL-3 a dry run of a removal needs no confirmation", async () => {
  const answers: Answers = () =>
    json({
      type: "removed",
      target: west,
      row: null,
      by: east,
      cut: [genesis],
      notAsked: ["north-1"],
      waiting: 0,
      dryRun: true,
    });
  const { code, asked, out, err } = await runAt("spanner bolt remove west-1 --dry-run", answers);
  expect(code).toBe(0);
  expect(asked[0]?.input).toEqual({ bolt: "west-1", cut: null, dryRun: true });
  expect(out).toContain("north-1");
  expect(out).toMatch(/^still valid: +what it signed up to and including row \w+$/mu);
  expect(err).toContain("Dry run");
});

test("CL-3 a removal takes cuts and the recovery key from a file that only its owner can read", async () => {
  const folder = tempFolder();
  const answers: Answers = () =>
    json({
      type: "removed",
      target: west,
      row: genesis,
      by: east,
      cut: [genesis],
      notAsked: [],
      waiting: 0,
      dryRun: false,
    });
  const seed = planted;
  writeFileSync(join(folder, "open.key"), seed, { mode: 0o644 });
  writeFileSync(join(folder, "r.key"), `${seed}\n`, { mode: 0o600 });
  const line = `spanner bolt remove west-1 --yes --cut ${genesis.toUpperCase()} --recovery-key-file`;
  const open = await runAt(`${line} open.key`, answers, { workingFolder: folder });
  expect({ code: open.code, asked: open.asked }).toEqual({ code: 4, asked: [] });
  expect(open.err).toContain("SECRET_MODE");
  const { asked, out } = await runAt(`${line} r.key --dry-run`, answers, { workingFolder: folder });
  expect(asked[0]?.input).toEqual({
    bolt: "west-1",
    cut: [genesis],
    recoveryKey: makeRecoveryKey(seed).id,
    dryRun: true,
  });
  expect(out).toMatch(/by: +the recovery key\n/u);
});

test("leaving with half a successor is bad usage", async () => {
  const { code, err, asked } = await runAt(`spanner leave --successor ${west}`, left);
  expect({ code, asked }).toEqual({ code: 2, asked: [] });
  expect(err).toContain("--successor and --consent must be used together");
  const json = await runAt(`spanner leave --yes --successor ${west} --consent ${"ab".repeat(64)}`, left);
  expect(json.asked.at(-1)?.input).toMatchObject({ successor: { key: west, consent: "ab".repeat(64) } });
  expect(json.err).toContain("on the successor");
});

const minted: Answers = () => ({
  answer: "invited",
  invite: inviteReport(),
  bundle: null,
  code: "vigo1-abc",
  dryRun: false,
});

test("an invite is its text on stdout and nothing else there", async () => {
  const { out, err, asked, code } = await runAt("spanner bolt invite --ttl 2h", minted);
  expect({ code, out }).toEqual({ code: 0, out: "vigo1-abc\n" });
  expect(err).not.toContain("vigo1-abc");
  expect(asked[0]?.input).toEqual({ ttl: "2h", bound: null, dryRun: false });
});

test("an invite goes to a file of mode 0600 with --out, and may be bound to a key", async () => {
  const folder = tempFolder();
  const line = `spanner bolt invite --out i.txt --for ${west} --name west-1 --patterns a.example.com,b.example.com`;
  const { out, asked } = await runAt(line, minted, { workingFolder: folder });
  expect(out).toBe("");
  expect(readFileSync(join(folder, "i.txt"), "utf8")).toBe("vigo1-abc\n");
  expect(statSync(join(folder, "i.txt")).mode & 0o777).toBe(0o600);
  const bound = { key: west, name: "west-1", patterns: ["a.example.com", "b.example.com"] };
  expect(asked[0]?.input).toEqual({ ttl: "24h", bound, dryRun: false });
  expect((await runAt("spanner bolt invite --name west-1", minted)).code).toBe(2);
});

const joined: Answers = () => json({ type: "joined", bolt: west, sponsor: east, admit: genesis, dryRun: false });

test("a join ends with the warning about its closed port", async () => {
  const closed = { check: "port of west-1", result: "warning", says: "closed", next: "open it", bolt: west } as const;
  const statuses = (...later: Partial<StatusJson>[]): Answers => {
    const bolts = [boltReport({ id: east }), boltReport()];
    const changes = [{}, ...later];
    return (verb, input) =>
      verb === "status"
        ? json({
            type: "status",
            status: { ...statusReport({ self: west, bolts }), ...changes.shift() } as StatusReport,
          })
        : joined(verb, input);
  };
  const host = { pause: async () => true };
  const line = "spanner bolt join --code text";
  const shown = await runAt(line, statuses({}, { findings: [closed] }), host);
  expect([shown.code, shown.err]).toEqual([0, expect.stringContaining("Warning: closed.\n  Next: open it\n")]);
  const { out } = await runAt(`${line} -o json`, statuses({ findings: [closed] }), host);
  expect(JSON.parse(out)).toMatchObject({ warnings: [{ about: "port", says: "closed" }] });
  expect(await runAt(line, statuses(), { pause: async () => false })).toMatchObject({ code: 0 });
});

test("join takes the invite from an argument, a file or stdin, and from exactly one of them", async () => {
  const folder = tempFolder();
  writeFileSync(join(folder, "i.txt"), " vigo1-abc\n");
  for (const source of ["--code vigo1-abc", "--code-file i.txt", "--code-file -"]) {
    const host = { workingFolder: folder, input: piped("vigo1", "-abc\r\n") };
    const { asked, code } = await runAt(`spanner bolt join --from https://a:1 ${source}`, joined, host);
    expect(code).toBe(0);
    const input = { code: "vigo1-abc", from: ["https://a:1"], allowAddress: false, dryRun: false };
    expect(asked[0]).toEqual({ verb: "join", input });
  }
  const { asked } = await runAt("spanner bolt join --code vigo1-abc --allow-address", joined);
  expect(asked[0]?.input).toMatchObject({ allowAddress: true });
  expect((await runAt("spanner bolt join", joined)).code).toBe(2);
  expect((await runAt("spanner bolt join --code x --code-file y", joined)).code).toBe(2);
  expect((await runAt("spanner bolt join --code-file absent", joined)).err).toContain("FILE_MISSING");
});

test("T24 an invite on stdin or in a file that does not end is refused, and no more of it is read", async () => {
  let read = 0;
  async function* endless(): AsyncGenerator<Uint8Array> {
    for (;;) {
      read++;
      yield new Uint8Array(1_024).fill(0x61);
    }
  }
  const { code, err, out, asked } = await runAt("spanner bolt join --code-file -", joined, { input: endless() });
  expect({ code, out, asked, read }).toEqual({ code: 2, out: "", asked: [], read: 65 });
  expect(err).toMatch(/^INPUT_TOO_LARGE: The input on stdin exceeds the limit of 65536 bytes\. Next: /u);
  const json = await runAt("spanner bolt join --code-file -", joined, { input: piped("x".repeat(65_536)) });
  expect(json.code).toBe(0);
  const folder = tempFolder();
  writeFileSync(join(folder, "i.txt"), "x".repeat(65_537));
  const file = await runAt("spanner bolt join --code-file i.txt", joined, { workingFolder: folder });
  expect({ code: file.code, asked: file.asked }).toEqual({ code: 2, asked: [] });
  expect(file.err).toContain("FILE_TOO_LARGE");
});

test("the other verbs ask what was typed and show the answer", async () => {
  const identity = await runAt("spanner identity -o name", () =>
    json({ type: "identity", key: east, name: "east-1", patterns: [], tlsPin: "cd" }),
  );
  expect(identity.out).toBe(`${east}\n`);
  const consent = await runAt(`spanner consent --genesis ${genesis} --leaver ${east}`, () =>
    json({ type: "consent", key: west, consent: new Uint8Array(64).fill(1) }),
  );
  expect(consent.out).toContain("01".repeat(64));
  const show = await runAt("spanner invite show 9e -o json", () =>
    json({ type: "invites", invites: [inviteReport()] }),
  );
  expect(JSON.parse(show.out)).toMatchObject(inviteReport());
  const list = await runAt("spanner invite list --no-headers", () =>
    json({ type: "invites", invites: [inviteReport()] }),
  );
  expect(list.out).toMatch(/^9e9e9e9e9e {2}open {2}bearer {2}east-1 {2}whoever carries it {2}2026-03-03/u);
  const repoint = await runAt("spanner bolt repoint west-1 --address w:1530", (verb) =>
    verb === "repoint" ? json({ type: "repointed", bolt: west, address: "w:1530", dryRun: false }) : statusAnswer(),
  );
  expect(repoint.asked[0]?.input).toEqual({ bolt: "west-1", address: "w:1530", dryRun: false });
  const revoke = await runAt("spanner invite revoke 9e --yes", () =>
    json({ type: "revoked", invite: inviteReport({ state: "revoked" }), dryRun: false }),
  );
  expect(revoke.out).toContain("revoked");
  const late = await runAt("spanner invite revoke 9e --yes", () =>
    json({ type: "revoked", invite: inviteReport({ state: "spent", admitted: west }), dryRun: false }),
  );
  expect(late).toMatchObject({ code: 6, out: "", err: expect.stringContaining(`bolt remove ${west}`) as unknown });
});

test("route explain shows owner, reason and what would change it", async () => {
  const route = {
    hostname: "web-1.west.example.com",
    owner: west,
    ownerName: "west-1",
    pattern: "*.west.example.com",
    pin: null,
    because: "It is the only pattern that fits.",
    others: [],
    nearest: [],
    wouldChange: ["A pin."],
  };
  const placement = { fence: 0, generation: 2, owner: east };
  const found = {
    envoy: "e7".repeat(32) as EnvoyId,
    hostname: "web-1.west.example.com" as Hostname,
    bolt: east,
    ...({ name: "east-1", placement, state: "served", placedBy: "drain" } as const),
    misplaced: { to: west, by: "pattern", name: "west-1" } as const,
  };
  const { out, asked } = await runAt("spanner route explain web-1.west.example.com", (verb) =>
    verb === "where" ? json({ type: "where", where: { found, missing: ["north-1"] } }) : json({ type: "route", route }),
  );
  expect(out).toMatch(/envoy: +served by east-1, where a drain moved it; misplaced: pattern says west-1\n/u);
  expect(out).toMatch(/no answer from: +north-1\n/u);
  expect(asked[0]?.input).toEqual({ hostname: "web-1.west.example.com" });
  const ofNobody = await runAt("spanner route explain web-1.west.example.com", (verb) =>
    verb === "where"
      ? json({ type: "where", where: { found: { ...found, misplaced: null }, missing: [] } })
      : json({ type: "route", route: { ...route, owner: null, ownerName: null } }),
  );
  expect(ofNobody.out).toMatch(
    /envoy: +served by east-1, where a drain moved it; it stays there until an operator moves it\n/u,
  );
  expect(ofNobody.out).toMatch(/owner: +nobody\n/u);
  expect(out).toMatch(/owner: +west-1 \(eeeeeeeeee\)\n/u);
  expect(out).toContain("A pin.");
});

test("CL-2 refusals go to stderr with code, value and next, or as JSON, and decide the exit code", async () => {
  const refusal = {
    code: "BOLT_UNKNOWN",
    message: "No such bolt.",
    value: "n\u001b[2J",
    next: "vigocli spanner bolt list",
  } as const;
  const answers: Answers = () => json({ type: "refused", refusal, row: null });
  const text = await runAt("spanner bolt show n", answers);
  expect({ code: text.code, out: text.out }).toEqual({ code: 2, out: "" });
  expect(text.err).toBe('BOLT_UNKNOWN: No such bolt. Value: "n\\u001b[2J". Next: vigocli spanner bolt list\n');
  const shown = await runAt("spanner bolt show n -o json", answers);
  expect(JSON.parse(shown.err)).toEqual({ error: refusal });
});

test("a server that does not answer in time ends with 5, one that cannot be reached with 1", async () => {
  const failing = (isTimeout: boolean): Answers => {
    const refusal = { code: isTimeout ? "TIMEOUT" : "UNREACHABLE", message: "No answer." } as const;
    return () => Promise.reject(new ClientRefused(refusal, isTimeout));
  };
  expect((await runAt("spanner status", failing(true))).code).toBe(5);
  expect((await runAt("spanner status", failing(false))).code).toBe(1);
});

test("CL-2 usage errors are refusals with exit 2, and name the help to read", async () => {
  for (const line of [
    "spanner statsu",
    "spanner status --bogus",
    "-o xml spanner status",
    "--timeout 30 spanner status",
  ]) {
    const { code, err, out } = await runAt(line);
    expect({ code, out }).toEqual({ code: 2, out: "" });
    expect(err).toMatch(/^BAD_USAGE: .* Next: /u);
  }
  const { err } = await runAt("spanner bogus -o json");
  expect(JSON.parse(err)).toMatchObject({ error: { code: "BAD_USAGE" } });
  expect((await runAt("bogus create x")).err).toContain("Next: vigocli --help\n");
  expect((await runAt("spanner bogus x")).err).toContain("Next: vigocli spanner --help\n");
  const late = await runAt("-o table --config config spanner bolt join --bogus");
  expect(late.err).toContain("Next: vigocli spanner bolt join --help\n");
});

test("an input that the server refuses names the help of the command that was typed", async () => {
  const refusal = { code: "REQUEST_INVALID", message: "ttl: This duration is too short; allowed: 1m to 30d." } as const;
  const answers: Answers = () => ({ answer: "refused", refusal: { ...refusal, next: apiDescription }, row: null });
  const { code, err } = await runAt("spanner bolt invite --ttl 5s", answers);
  expect({ code, err }).toEqual({
    code: 2,
    err: `REQUEST_INVALID: ${refusal.message} Next: vigocli spanner bolt invite --help\n`,
  });
});

test("CL-2 --quiet leaves out remarks, never errors", async () => {
  expect((await runAt("spanner init --quiet", founding)).err).toBe("");
  expect((await runAt("spanner leave --quiet")).err).toContain("CONFIRMATION_NEEDED");
});

test.each(["drain", "spanner drain", "envoys drain"])("%s names the group that has the command", async (line) => {
  const { code, err } = await runAt(`${line} west-1`);
  expect({ code, err }).toEqual({
    code: 2,
    err: expect.stringContaining("Next: vigocli spanner bolt drain --help") as unknown,
  });
});

test("an empty list says so on stderr", async () => {
  const none = await runAt("spanner invite list", () => json({ type: "invites", invites: [] }));
  expect(none).toMatchObject({ code: 0, out: "", err: "No invites were found.\n" });
  const asJson = await runAt("spanner invite list -o json", () => json({ type: "invites", invites: [] }));
  expect(asJson).toMatchObject({ code: 0, out: "[]\n", err: "" });
  const filtered = await runAt("spanner bolt list --filter name=nobody", () => statusAnswer());
  expect(filtered).toMatchObject({ code: 0, out: "", err: "Nothing matches --filter.\n" });
});
