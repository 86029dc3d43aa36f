/** stacks/ around a publish: what is shown of it, who may write it, and how a pull fills it. */
import { chmodSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { fillStacks, stacksReader } from "../../../../src/adapters/compiler/pull.ts";
import { unsafeStacks } from "../../../../src/adapters/compiler/writers.ts";
import { changedTexts } from "../../../../src/core/policy/changed-texts.ts";
import { readOwnStacks } from "../../../../src/programs/cli/authors/live.ts";
import { diffText } from "../../../../src/programs/cli/policy/policy-diff.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

function stacksWith(crate: string, others: Readonly<Record<string, string>> = {}): string {
  const folder = tempFolder();
  const files = { "envoys.vgo": '- {match: "*", crates: [a]}\n', "configcrates/a.vgo": crate, ...others };
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  return folder;
}

function diffOf(before: string, after: string): Promise<string> {
  const texts = changedTexts(readOwnStacks(before).policy, readOwnStacks(after).policy);
  return diffText(texts, async (file) => (await stacksReader(before)(file)) ?? stacksReader(after)(file));
}

const sourced = "resources: [{file: /a, source: files/a}]";

test("changed contents, commands, variables and sources are shown, whole and harmless", async () => {
  const version = (word: string): string =>
    stacksWith(
      `variables: {v: ${word}}\nresources:\n- {file: /a, source: files/a}\n` +
        `- {file: /key, source: files/key, mode: "0600"}\n` +
        `- {file: /b, content: "{{ v }}\\n${word}\\e[2J\\n"}\n` +
        `- {command: c, creates: /c, run: "${"x".repeat(3_000)} ${word}"}`,
      { "files/a": `source ${word}\n`, "files/key": `private ${word}\n` },
    );
  const text = await diffOf(version("old"), version("new"));
  for (const line of ["- v: old", "+ v: new", "+   new\\u001b[2J", "xx new\n", "- source old", "+ source new"])
    expect(text).toContain(line);
  expect(text).not.toContain("private");
});

test("SC-8 no secret is shown: a changed one, an unused one, or one that stood in the open before", async () => {
  const open = stacksWith("resources: [{file: /a, content: pw=hunter-1}]");
  const hidden = (at: number): string =>
    stacksWith(`secrets: {pw: hunter-${at}, idle: hunter-idle}\nresources: [{file: /a, content: "pw={{ pw }}"}]`);
  const text = (await diffOf(open, hidden(1))) + (await diffOf(hidden(1), hidden(2)));
  expect(text).toContain("+ pw: (secret), another value");
  expect(text).not.toContain("hunter");
});

test("a pull makes the same policy, keeps what gives way, and does all or nothing", async () => {
  const theirs = stacksWith(sourced, { "files/a": "a" });
  const ours = stacksWith("mine", { "configcrates/b.vgo": "mine too", ".git/HEAD": "main" });
  const policy = readOwnStacks(theirs).policy;
  const reader = stacksReader(theirs);
  await fillStacks(ours, policy, reader, true);
  await expect(fillStacks(ours, policy, () => Promise.resolve(null), false)).rejects.toThrow("VERSION_GONE");
  symlinkSync(tempFolder(), join(ours, "files"));
  await expect(fillStacks(ours, policy, reader, false)).rejects.toThrow("STACKS_UNSAFE");
  rmSync(join(ours, "files"));
  const { written, removed, keptIn } = await fillStacks(ours, policy, reader, false);
  expect({ written, removed }).toEqual({ written: ["configcrates/a.vgo", "files/a"], removed: ["configcrates/b.vgo"] });
  expect(readOwnStacks(ours).policy).toEqual(policy);
  expect(readFileSync(join(keptIn ?? "", "configcrates/a.vgo"), "utf8")).toBe("mine");
  expect(readdirSync(join(ours, ".git"))).toEqual(["HEAD"]);
  expect(await fillStacks(ours, policy, reader, false)).toMatchObject({ written: [], keptIn: null });
});

test.each(["", "configcrates", "configcrates/a.vgo", "files/a"])(
  "PO-29 the group may write stacks/%s, and not everybody",
  (path) => {
    const folder = stacksWith(sourced, { "files/a": "a" });
    chmodSync(join(folder, path), 0o770);
    expect(unsafeStacks(folder, statSync(folder))).toBeNull();
    chmodSync(join(folder, path), 0o772);
    expect(unsafeStacks(folder, statSync(folder))).toMatchObject({ code: "STACKS_UNSAFE", value: join(folder, path) });
  },
);

test("a pull puts no secret into a file that all users can read", async () => {
  const theirs = stacksWith("secrets: {pw: hunter2}\nresources: []");
  const ours = stacksWith("mine");
  const crate = join(ours, "configcrates/a.vgo");
  chmodSync(crate, 0o664);
  await fillStacks(ours, readOwnStacks(theirs).policy, stacksReader(theirs), false);
  expect(statSync(crate).mode & 0o777).toBe(0o660);
});
