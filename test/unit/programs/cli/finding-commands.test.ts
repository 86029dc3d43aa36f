/** How somebody who does not know vigocli finds a command: by its help, or by guessing. */
import { expect, test } from "vitest";
import { helpTree } from "../../../../src/packaging/help-tree.ts";
import { processHost } from "../../../../src/programs/cli/host.ts";
import { buildProgram, loadCommands } from "../../../../src/programs/cli/program.ts";
import { firstWords } from "../../../../src/programs/cli/tasks.ts";
import { run } from "../../../support/cli-world.ts";
import { commandsOf } from "../../../support/command-tree.ts";

test("the help, of which the man page is made, lists every command once; tasks.ts gives new ones a place", async () => {
  const listed = (await helpTree("", "vigocli")).map(({ words }) => words.join(" "));
  expect(listed.toSorted()).toEqual(
    commandsOf()
      .map(({ path }) => path)
      .toSorted(),
  );
});

test("the help begins with enrolling, publishing and looking", async () => {
  const headings = (await run("--help")).out.match(/^\w+(?=.*:$)/gmu);
  expect(headings?.slice(0, 4)).toEqual(["Examples", "Enroll", "Publish", "See"]);
});

test("a command loads only its own part of the tree", async () => {
  for (const word of firstWords.filter((one) => !["completion", "help"].includes(one))) {
    const names = buildProgram(processHost, await loadCommands(word)).commands.map((one) => one.name());
    expect(names).toContain(word);
    expect(names.length).toBeLessThan(3);
  }
});

test.each([
  ["enroll", "envoys", "token"],
  ["list", "envoys", "list"],
  ["hold", "envoys", "hold"],
  ["upgrade", "envoys", "upgrade"],
  ["publish", "config", "publish"],
  ["secrets", "config", "publish"],
  ["roll back", "config", "rollback"],
  ["freeze", "config", "freeze"],
  ["resume", "rollout", "resume"],
  ["fail", "runs", "failing"],
  ["Who ordered", "audit", "log"],
  ["roles", "auth", "token"],
  ["Back a server up", "backup", "create"],
])("the word '%s' in the help leads to %s, whose help lists %s", async (word, group, command) => {
  expect((await run("--help")).out).toMatch(new RegExp(`^  ${group} .*${word}`, "mu"));
  expect((await run(`${group} --help`)).out).toContain(`\n  ${command} `);
});

test.each([
  ["policy publish", "config publish"],
  ["machines", "envoys"],
  ["-o json hosts list", "envoys list"],
  ["nodes show", "envoys show"],
])("%s is short for %s", async (typed, meant) => {
  expect((await run(`${typed} --help`)).out).toContain(`Usage: vigocli ${meant} [`);
});

test.each([
  ["deploy", "config publish, envoys push"],
  ["deploy --help", "config publish, envoys push"],
  ["help logs", "runs show, events, audit log"],
  ["logs web1 -f", "runs show, events, audit log"],
  ["policy deploy --yes", "config publish"],
  ["secrets set", "config publish"],
  ["policy list", "config history"],
  ["machines ls", "envoys list"],
  ["hosts add web1", "envoys token create"],
  ["nodes logs web1", "runs show, events, audit log"],
  ["--quiet node delete web1", "envoys remove"],
  ["get nodes", "envoys list"],
  ["show policy", "config status"],
  ["list servers", "spanner bolt list"],
  ["spanner bolt machines", "spanner bolt envoys"],
  ["audit logs", "audit log"],
  ["runs logs", "runs show"],
  ["rollout stop", "rollout halt"],
  ["users add", "auth token create"],
  ["Enroll", "envoys token create"],
  ["rollout rollback", "config rollback"],
  ["envoys constructor", "envoys"],
])("%s runs nothing, and points to %s", async (typed, meant) => {
  const { code, out, err } = await run(typed);
  expect(code).toBe(2);
  expect(out).toBe("");
  expect(err.match(/(?<=vigocli )[a-z -]+?(?= --help)/gu)?.join(", ")).toEqual(meant);
});
