/** What the script of /bootstrap takes for root's agent. No server is there: it ends where it would fetch the agent. */
import { execFile } from "node:child_process";
import { chmodSync, chownSync, lchownSync, mkdirSync, renameSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { bootstrapScript } from "../../../../../src/programs/admin-api/bootstrap/bootstrap-script.ts";
import { emptyGroup } from "../../../../support/empty-group.ts";
import { tempFolder } from "../../../../support/temp-folder.ts";

const isRoot = process.geteuid?.() === 0;
if (!isRoot) process.stderr.write("\n*** SKIPPED: not root, what root's agent is made of was NOT tested ***\n\n");

const bob = 1234;
const team = 2345;
const fetches = "the agent cannot be fetched from https://127.0.0.1:1";

/** A folder with root/ and bin/node, the latter first in PATH. */
function machine(): string {
  const folder = tempFolder();
  chmodSync(folder, 0o755);
  for (const name of ["root", "bin", "home"]) mkdirSync(join(folder, name), { mode: 0o755 });
  symlinkSync(process.execPath, join(folder, "bin", "node"));
  return folder;
}

/** What the script says on stderr. */
function bootstrap(folder: string, options: readonly string[], user?: number): Promise<string> {
  const files = [{ kind: "script", path: "/bootstrap/agent.tgz", size: 1, sha256: "cd".repeat(32) }] as const;
  const script = bootstrapScript({ url: "https://127.0.0.1:1", tlsPin: "ab".repeat(32), version: "1", files });
  writeFileSync(join(folder, "bootstrap.sh"), script);
  const words = [join(folder, "bootstrap.sh"), "--token", "x", "--root", join(folder, "root"), ...options];
  const env = { PATH: `${join(folder, "bin")}:/usr/bin:/bin` };
  const as = user === undefined ? {} : { uid: user, gid: user };
  return new Promise((resolve) => {
    execFile("/bin/sh", words, { cwd: folder, env, ...as }, (_error, _out, err) => resolve(err));
  });
}

test("AG-17 what only root or the user can change is taken", async () => {
  expect(await bootstrap(machine(), ["--state", "state"])).toContain(fetches);
});

test.skipIf(!isRoot)("AG-17 a group without members changes nothing, as staff below /usr/local", async () => {
  const folder = machine();
  chownSync(join(folder, "bin"), 0, emptyGroup());
  chmodSync(join(folder, "bin"), 0o2775);
  expect(await bootstrap(folder, [])).toContain(fetches);
});

test.each([
  ["ID=alpine", "dnf-3", "only in the Debian and Red Hat families"],
  ["ID=fedora\n", "dnf5", "has no dnf 4"],
  ['ID="other"\nID_LIKE="rhel fedora"\n', "dnf-3", null],
  ["ID=pop\nID_LIKE='ubuntu debian'", "dnf5", null],
])("on %j with %s it tells what cannot be managed, and goes on", async (release, dnf, limit) => {
  const folder = machine();
  mkdirSync(join(folder, "root/etc"));
  writeFileSync(join(folder, "root/etc/os-release"), release);
  writeFileSync(join(folder, "bin", dnf), "", { mode: 0o755 });
  symlinkSync(dnf, join(folder, "bin/dnf"));
  const lines = (await bootstrap(folder, [])).trim().split("\n");
  expect(lines).toEqual([limit ?? [], fetches].flat().map((text): unknown => expect.stringContaining(text)));
});

interface Case {
  readonly what: string;
  /** What others can change, as the script names it. */
  readonly open: string;
  readonly advice: string;
  readonly options?: readonly string[];
  readonly change: (at: (name: string) => string) => void;
}
const aNode = { open: "bin", advice: "install the package nodejs" };
const cases: readonly Case[] = [
  { what: "a node in bob's folder", ...aNode, change: (at) => chownSync(at("bin"), bob, bob) },
  { what: "a node where all can write", ...aNode, change: (at) => chmodSync(at("bin"), 0o777) },
  {
    what: "a node where a team can write",
    ...aNode,
    change: (at) => {
      chownSync(at("bin"), 0, team);
      chmodSync(at("bin"), 0o775);
    },
  },
  {
    what: "a node of bob's in a folder of root's",
    ...aNode,
    open: "bin/node",
    change: (at) => lchownSync(at("bin/node"), bob, bob),
  },
  {
    what: "a node that links lead to through bob's folder",
    ...aNode,
    open: "home",
    change: (at) => {
      renameSync(at("bin/node"), at("home/node"));
      chownSync(at("home"), bob, bob);
      symlinkSync("root/../home", at("way"));
      symlinkSync("../way/node", at("bin/node"));
    },
  },
  {
    what: "a node that root's own script starts in bob's folder",
    ...aNode,
    open: "home",
    change: (at) => {
      writeFileSync(at("home/node"), '#!/bin/sh\n[ "$1" != -p ] || echo "$0"\n', { mode: 0o755 });
      chownSync(at("home"), bob, bob);
      rmSync(at("bin/node"));
      writeFileSync(at("bin/node"), `#!/bin/sh\nexec '${at("home/node")}' "$@"\n`, { mode: 0o755 });
    },
  },
  {
    what: "an agent installed in bob's folder",
    open: "home",
    advice: "--prefix",
    options: ["--prefix", "home/a"],
    change: (at) => chownSync(at("home"), bob, bob),
  },
  {
    what: "an agent whose state is bob's",
    open: "home",
    advice: "--state",
    options: ["--state", "home/a/../b"],
    change: (at) => chownSync(at("home"), bob, bob),
  },
];

test.skipIf(!isRoot).each(cases)("AG-17 root does not run $what", async ({ open, advice, options = [], change }) => {
  const folder = machine();
  change((name) => join(folder, name));
  const absolute = options.map((option) => (option.startsWith("home/a") ? `${folder}/${option}` : option));
  const said = await bootstrap(folder, absolute);
  expect(said).toContain(`others can change ${join(folder, open)}; `);
  expect(said).toContain(advice);
});

test.skipIf(!isRoot)("AG-17 an ordinary user runs any node, for it is no other's rights that are used", async () => {
  const folder = machine();
  for (const name of ["bin", "root"]) chownSync(join(folder, name), bob, bob);
  expect(await bootstrap(folder, [], bob)).toContain(fetches);
});

test("T42 a server whose name could leave its quotes has no script", () => {
  const facts = { url: "https://east:8443", tlsPin: "ab".repeat(32), version: "1", files: [] };
  expect(bootstrapScript(facts)).toContain("server='https://east:8443'");
  for (const url of ["https://x';reboot;'", "https://x\nreboot", "https://$(reboot)"]) {
    expect(() => bootstrapScript({ ...facts, url })).toThrow("unsafe characters");
  }
});
