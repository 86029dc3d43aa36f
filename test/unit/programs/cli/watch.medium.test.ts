/** `--watch` on every command, and the options of lists on commands that show one thing. */
import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { ErrorCode } from "../../../../src/core/kernel/errors/catalog.ts";
import { ClientRefused } from "../../../../src/programs/admin-api/client.ts";
import { routes } from "../../../../src/programs/admin-api/gen/routes.ts";
import {
  boltReport,
  east,
  json,
  run,
  runAt,
  standingBy,
  statusAnswer,
  west,
  type Answers,
} from "../../../support/cli-world.ts";
import { commandsOf, sampleLines } from "../../../support/command-tree.ts";
import { sampleAnswer } from "../../../support/sample-answer.ts";
import { tempFolder } from "../../../support/temp-folder.ts";
import { policyFolder } from "../../../support/policy-folder.ts";

const answers: Answers = (verb) => {
  // `peer status` needs a pair, which is optional in a status.
  if (verb === "status") return statusAnswer(standingBy);
  // A journal is followed, so an entry that came with every answer would be printed every time.
  if (verb === "events" || verb === "audit-log") return { ...sampleAnswer(verb), entries: [] };
  if (verb === "pauses") return { ...sampleAnswer(verb), more: 0 };
  return sampleAnswer(verb);
};

/** One line for every command. Those that change something have --dry-run. */
const lines = [
  ...sampleLines().map(({ line }) => line.trim().replace(/^config render$/u, "$& web1 --stacks policy")),
  "logins",
  "logout --dry-run",
  "login https://a.test --pin x --token-file t --dry-run",
  "completion bash",
  "spanner keygen --out keys",
  "license issue --authority-key k --spanner-id s --name n --fingerprint f",
];
/** These begin something long and follow it themselves, with --watch too. */
const followed = /^spanner (?:bolt drain|rebalance) /u;
/** These have no dry run, but do more than look: they sign, make a file or a link, or write for a program. */
const makers =
  /^(?:spanner (?:consent|keygen)|backup create|backup verify|web link|license (?:fingerprint|issue)|audit export|envoys inventory|completion)\b/u;

const isDeed = (line: string): boolean => line.includes("--dry-run") || makers.test(line);
const deeds = lines.filter((line) => isDeed(line) && !followed.test(line));
const looks = [
  ...lines.filter((line) => !isDeed(line)),
  "spanner status --all-views",
  "spanner status --verify -o json",
  "spanner invite list -o yaml",
  "spanner route pins -o json",
  "spanner evidence west-1",
  "runs list --status failed",
  "runs show web-1 4",
  "envoys list --all",
  "envoys count web-* --status failed",
  "config validate bad.yaml",
  "config render web1 --stacks policy --content /a",
];

/** A working folder with a good server.yaml, a bad one, and a policy. */
function folderHere(): string {
  const folder = tempFolder();
  mkdirSync(join(folder, "data"));
  writeFileSync(join(folder, "server.yaml"), "server: {data_dir: data, hostname: east-1.example.com}\n");
  writeFileSync(join(folder, "bad.yaml"), "server: {data_dirr: x}\n");
  symlinkSync(policyFolder([{ file: "/a", content: "text\n" }]), join(folder, "policy"));
  return folder;
}

test("CL-13 every command is one that looks or one that does not", () => {
  const leaves = commandsOf().flatMap(({ command, path }) => (command.commands.length === 0 ? [path] : []));
  const tried = [...looks, ...deeds, ...lines.filter((line) => followed.test(line))];
  expect(leaves.filter((path) => !tried.some((line) => `${line} `.startsWith(`${path} `)))).toEqual([]);
});

test("what only looks is looked at again until interrupted, and shown once while nothing changes", async () => {
  const workingFolder = folderHere();
  for (const line of looks) {
    let pauses = 0;
    const pause = async (): Promise<boolean> => ++pauses < 3;
    const isLocal = (await runAt(line, answers, { workingFolder })).err.includes("works on a server's own files");
    const runIt = isLocal ? run : runAt;
    const watched = await runIt(`${line} --watch`, answers, { workingFolder, pause });
    expect({ line, code: watched.code, pauses }).toEqual({ line, code: 0, pauses: 3 });
    // Nobody sees remarks while watching, so what they need is not asked for.
    const once = await runIt(`${line} --quiet`, answers, { workingFolder });
    expect(watched.asked).toHaveLength(3 * once.asked.length);
    expect([line, watched.asked.filter(({ verb }) => !routes[verb].onlyReads)]).toEqual([line, []]);
    if (!line.includes("bad.yaml")) expect(watched.out).toBe(once.out);
  }
});

test("CL-13 on every other command --watch is refused before anything is asked", async () => {
  for (const line of [...deeds, "spanner identity --new --yes"]) {
    const { code, asked, err, out } = await runAt(`${line} --watch`, answers, { workingFolder: folderHere() });
    expect({ line, code, asked, out }).toEqual({ line, code: 2, asked: [], out: "" });
    expect(err).toMatch(/^BAD_USAGE: --watch is for commands that only read\. .*Next: vigocli .*--help$/mu);
  }
});

test("a server that goes away and comes back is told once each, and its answer is shown again", async () => {
  let round = 0;
  const away: Answers = () => {
    if (round === 1 || round === 2) throw new ClientRefused({ code: "UNREACHABLE", message: "It is down." });
    return statusAnswer({ bolts: [boltReport({ ageMs: round })] });
  };
  const { code, out, err } = await runAt("spanner bolt list --watch -o name", away, {
    pause: async () => ++round < 5,
  });
  expect({ code, out, err }).toEqual({ code: 0, out: "west-1\n\nwest-1\n", err: "UNREACHABLE: It is down.\n" });
});

test("on a terminal the remark is part of what is redrawn", async () => {
  const silent = { bolt: west, name: "west-1", view: null, missing: "unreachable" };
  const views: Answers = () => json({ type: "all-views", views: [silent], names: {}, complete: false });
  const host = { outIsTerminal: true, pause: async () => false };
  const { code, out, err } = await runAt("spanner status --all-views --watch --color never", views, host);
  expect({ code, err }).toEqual({ code: 0, err: "" });
  expect(out).toContain("ANSWERS_MISSING");
});

test("what no later look can mend ends the watch with its own exit code", async () => {
  const refused = (code: ErrorCode): Answers => {
    return () => json({ type: "refused", refusal: { code, message: "No." }, row: null });
  };
  const forever = { pause: async () => true };
  expect((await runAt("spanner bolt show x --watch", refused("BOLT_UNKNOWN"), forever)).code).toBe(2);
  expect((await runAt("spanner status --watch", refused("UNAUTHORISED"), forever)).code).toBe(4);
  expect((await runAt("spanner status --watch --filter x", answers, forever)).code).toBe(2);
  const fooled: Answers = () => Promise.reject(new ClientRefused({ code: "PIN_MISMATCH", message: "No." }));
  expect((await runAt("spanner status --watch", fooled, forever)).code).toBe(4);
});

test("sorting or filtering one thing is refused before anything is asked", async () => {
  const single = ["spanner bolt show west-1", "spanner identity", "spanner route explain a.b", ...deeds];
  for (const line of single) {
    for (const option of ["--sort-by name", "--filter name=x"]) {
      const { code, asked, err, out } = await runAt(`${line} ${option}`, answers);
      expect({ line, code, asked, out }).toEqual({ line, code: 2, asked: [], out: "" });
      expect(err).toContain("no rows to sort or filter");
    }
  }
});

test("one thing without headers is its values, one a line", async () => {
  const identity = json({ type: "identity", key: east, name: "east-1", patterns: [], tlsPin: "ab" });
  const { out } = await runAt("spanner identity --no-headers", () => identity);
  expect(out).toBe(`${east}\neast-1\n-\nab\n`);
});
