/** Completion of vigocli in real shells: keys are pressed on a terminal, and names come from a server over TLS. */
import { done } from "../../src/core/kernel/refusal.ts";
import { execFile } from "node:child_process";
import { chmodSync, mkdirSync, writeFileSync } from "node:fs";
import { createServer, type AddressInfo } from "node:net";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { openAdminServer } from "../../src/programs/admin-api/server.ts";
import { loginPath, storeLogin } from "../../src/programs/cli/access/logins.ts";
import { createStandInSignatures } from "../../src/adapters/crypto/stand-in.ts";
import { openTls } from "../../src/adapters/crypto/tls.ts";
import { accessTokens, webOptions } from "../support/web-options.ts";
import { boltReport, east, statusReport } from "../support/cli-world.ts";
import { waitTimeoutMs } from "../support/timeouts.ts";
import { hasProgram, openTerminal } from "../support/shell.ts";
import { programs } from "../support/run-program.ts";
import { tempFolder } from "../support/temp-folder.ts";
import { policyFilesOf } from "../../src/programs/server/policy-files.ts";

const main = programs.vigocli;

interface Home {
  readonly folder: string;
  readonly environment: NodeJS.ProcessEnv;
}

/** A home whose PATH finds vigocli, with one file in it and a login for each server. */
function home(servers: readonly { readonly server: string; readonly pin: string }[] = []): Home {
  const folder = tempFolder();
  mkdirSync(join(folder, "bin"));
  writeFileSync(join(folder, "bin/vigocli"), `#!/bin/sh\nexec '${process.execPath}' '${main}' "$@"\n`);
  chmodSync(join(folder, "bin/vigocli"), 0o755);
  writeFileSync(join(folder, "license.txt"), "");
  mkdirSync(join(folder, "folder"));
  for (const { server, pin } of servers) {
    const path = loginPath({ environment: {}, homeFolder: folder }, server);
    storeLogin(path, { server, trust: { pin }, token: "a-token" });
  }
  const { XDG_CONFIG_HOME: _, ...outside } = process.env;
  return { folder, environment: { ...outside, HOME: folder, PATH: `${folder}/bin:${process.env["PATH"] ?? ""}` } };
}

/** A server that answers with two bolts and one whose name no honest bolt has. */
async function homeWithServer(): Promise<Home & { readonly server: string }> {
  const tlsFolder = join(tempFolder(), "tls");
  const path = (name: string): string => join(tlsFolder, name);
  const paths = { certFile: path("cert"), keyFile: path("key"), caFile: path("ca"), caKeyFile: path("ca_key") };
  const tls = await openTls(paths, { hostname: "127.0.0.1", sans: [], nowMs: Date.now() });
  const own = boltReport({ id: east, name: "east-1", marks: ["this bolt"] });
  const bolts = [own, boltReport(), boltReport({ name: "we$(touch harm)" })];
  const open = await openAdminServer({
    host: "127.0.0.1",
    port: 0,
    tokens: accessTokens("a-token"),
    version: "test",
    signatures: createStandInSignatures(1),
    policyFiles: policyFilesOf("/nonexistent"),
    readStacks: () => Promise.resolve(done(new Uint8Array(0))),
    tls: { cert: tls.certPem, key: tls.keyPem },
    ask: () => Promise.resolve({ type: "status", status: statusReport({ bolts }) }),
    join: (frame) => Promise.resolve(frame),
    ready: () => ({ ready: true, why: "" }),
    metrics: () => Promise.resolve(""),
    bootstrap: { url: () => "", tlsPin: () => "", agents: () => Promise.reject(new Error("nobody asks")) },
    web: webOptions(),
    onBroken: (error) => expect.fail(String(error)),
    onWrongToken: (source) => expect.fail(source),
    connectionsMax: 100,
  });
  onTestFinished(() => open.close());
  const server = `https://127.0.0.1:${open.port}`;
  return { ...home([{ server, pin: tls.pin }]), server };
}

/** What vigocli answers to a shell: a line each, and at the end what the shell is to do. */
function complete({ folder, environment }: Home, words: readonly string[]): Promise<string[]> {
  return new Promise((resolve, reject) => {
    const options = { cwd: folder, env: environment, timeout: waitTimeoutMs };
    execFile("vigocli", ["complete", "--", ...words], options, (error, out, err) => {
      if (error !== null || err !== "") return reject(new Error(error?.message ?? err));
      resolve(out.trim().split("\n"));
    });
  });
}

test("commands, options and values are told with what they mean, and files are left to the shell", async () => {
  const at = home();
  expect(await complete(at, ["spanner", "bo"])).toEqual([expect.stringMatching(/^bolt\tThe bolts of /u), ":4"]);
  expect(await complete(at, ["spanner", "bolt", "invite", "--tt"])).toEqual([
    "--ttl\thow long it may be used, 1m to 30d",
    ":4",
  ]);
  const forms = ["json\teverything, indented", "jsonl\ta line of JSON for each row", ":4"];
  expect(await complete(at, ["spanner", "status", "-o", "js"])).toEqual(forms);
  expect(await complete(at, ["spanner", "status", "--output=js"])).toEqual(forms);
  expect(await complete(at, ["--color", "n"])).toEqual(["never\tplain text", ":4"]);
  expect(await complete(at, ["license", "install", ""])).toEqual([":0"]);
  expect(await complete(at, ["spanner", "bolt", "join", "--code-file", ""])).toEqual([":0"]);
  expect(await complete(at, ["--data-dir", ""])).toEqual([":16"]);
});

test("live bolt names come from the server at hand, and only names that bolts can have", async () => {
  const at = await homeWithServer();
  const show = ["--server", at.server, "spanner", "bolt", "show"];
  // Who presses a key gets no names rather than wait, so on a busy machine the first answers may have none.
  const told = (...words: string[]): ReturnType<typeof expect.poll> => expect.poll(() => complete(at, words));
  await told(...show, "").toEqual(["east-1\tthis bolt, online", "west-1\tonline", ":4"]);
  await told(...show, "we").toEqual(["west-1\tonline", ":4"]);
  await told("spanner", "bolt", "show", "--server", at.server, "we").toEqual(["west-1\tonline", ":4"]);
});

test("a server that is silent, gone or unknown costs a bounded time and gives no names", async () => {
  const silent = createServer();
  onTestFinished(() => void silent.close());
  await new Promise<void>((resolve) => silent.listen(0, "127.0.0.1", resolve));
  const server = `https://127.0.0.1:${(silent.address() as AddressInfo).port}`;
  const at = home([{ server, pin: "ab".repeat(32) }]);
  expect(await complete(at, ["--server", server, "spanner", "bolt", "show", ""])).toEqual([":4"]);
  expect(await complete(at, ["--server", "https://127.0.0.1:1", "spanner", "bolt", "show", ""])).toEqual([":4"]);
  expect(await complete(at, ["spanner", "bolt", "show", ""])).toEqual([":4"]);
});

/** Ctrl-U, which throws away what was typed. */
const emptyLine = "\u0015";

/** Presses TAB after each of the words and expects what the shell makes of them. */
async function pressTabs(at: Home & { readonly server: string }, shell: string, setUp: string): Promise<void> {
  const { press } = openTerminal(shell, at.environment, at.folder);
  // What is typed is shown, too; the quotes tell it from the prompt that it sets.
  await press(`${setUp}; PS1='REA''DY>'\r`, "READY>");
  const tries = [
    ["vigocli spanner bo\t", "bolt "],
    ["vigocli spanner bolt invite --tt\t", "--ttl "],
    ["vigocli spanner status -o ya\t", "yaml "],
    [`vigocli --server ${at.server} spanner bolt show we\t`, "west-1 "],
    ["vigocli spanner status --output=wi\t", "wide "],
    ["vigocli license install lic\t", "license.txt "],
    ["vigocli --data-dir fol\t", "folder"],
  ] as const;
  // On a busy machine, a server's names may come too late for the first TAB.
  for (const [keys, wanted] of tries) await press(`${emptyLine}${keys}`, wanted, { againAfterMs: 10_000 });
}

test("bash completes what TAB is pressed after", async () => {
  // The function of the package bash-completion, in the little that is needed here; the real one when it is installed.
  const words = `words=("\${COMP_WORDS[@]}") cword=$COMP_CWORD cur=\${COMP_WORDS[COMP_CWORD]}`;
  const without = `_get_comp_words_by_ref() { ${words}; }`;
  const file = "/usr/share/bash-completion/bash_completion";
  const asWords = 'COMP_WORDBREAKS=" "';
  const setUp = `if [ -f ${file} ]; then . ${file}; else ${without}; ${asWords}; fi; . <(vigocli completion bash)`;
  await pressTabs(await homeWithServer(), "bash --norc --noprofile -i", setUp);
});

test.skipIf(!hasProgram("zsh"))("zsh completes what TAB is pressed after", async () => {
  const setUp = "autoload -Uz compinit && compinit -u -D && . <(vigocli completion zsh)";
  await pressTabs(await homeWithServer(), "zsh -f -i", setUp);
});

test.skipIf(!hasProgram("fish"))("fish completes what it is asked for", async () => {
  const at = await homeWithServer();
  const ask = (line: string): Promise<string> =>
    new Promise((resolve, reject) => {
      const script = `vigocli completion fish | source; complete -C '${line}'`;
      const options = { cwd: at.folder, env: at.environment, timeout: waitTimeoutMs };
      execFile("fish", ["--no-config", "-c", script], options, (error, out) => {
        if (error !== null) return reject(new Error(error.message));
        resolve(out);
      });
    });
  expect(await ask("vigocli spanner bo")).toMatch(/^bolt\tThe bolts of [^\n]*\n$/u);
  expect(await ask("vigocli spanner bolt invite --tt")).toMatch(/^--ttl\t/u);
  expect(await ask("vigocli spanner status -o ya")).toMatch(/^yaml\t/u);
  await expect.poll(() => ask(`vigocli --server ${at.server} spanner bolt show we`)).toBe("west-1\tonline\n");
  expect(await ask("vigocli license install lic")).toContain("license.txt");
});
