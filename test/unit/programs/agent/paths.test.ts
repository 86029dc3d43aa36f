/** The rights of all that a pattern matches, on real files. */
import { execFileSync } from "node:child_process";
import fs, { chmodSync, mkdirSync, statSync, writeFileSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import type { Resource } from "../../../../src/core/policy/resource.ts";
import { changedMode } from "../../../../src/programs/agent/resources/files/mode-change.ts";
import { accountsMachine } from "../../../support/accounts-machine.ts";
import { a, resultsIn } from "../../../support/apply-catalog.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

const isRoot = process.geteuid?.() === 0;
const paths = (name: string, says: object) => a("paths", { name, ...says });

function rootWith(script: string) {
  const root = tempFolder();
  const sh = (text: string): string => execFileSync("sh", ["-ec", text], { cwd: root, encoding: "utf8" }).trim();
  sh(`umask 0; ${script}`);
  const modes = (): string => sh("find . -mindepth 1 ! -type l -printf '%P %m\\n' | LC_ALL=C sort | paste -sd,");
  const run = async (...resources: Resource[]): Promise<string[]> => {
    const before = modes();
    const foretold = await resultsIn(root, resources, { dryRun: true });
    expect(modes()).toBe(before);
    expect(await resultsIn(root, resources)).toEqual(foretold);
    return foretold;
  };
  return { root, sh, modes, run };
}

test("a change of a mode does what chmod does", () => {
  const [file, folder] = ["file", "folder"].map((name) => join(tempFolder(), name)) as [string, string];
  writeFileSync(file, "");
  mkdirSync(folder);
  for (const change of ["go-w", "u=rwX,go=rX", "a-s", "g+s,o+t", "o=", "a+X", "ug=rw", "a-x,a+X"])
    for (const before of [0o644, 0o4755, 0o2770, 0o1777])
      for (const path of [file, folder]) {
        chmodSync(path, before);
        execFileSync("chmod", [change, path]);
        expect(changedMode(before, change, path === folder), change).toBe(statSync(path).mode & 0o7777);
      }
});

test("a pattern reaches hidden names and any depth, and follows no link after a wildcard", async () => {
  const { modes, run } = rootWith(`mkdir -m 755 srv; mkdir -p srv/a/b srv/keep out; mkfifo srv/pipe
    touch srv/.x srv/a/b/y.log srv/keep/z out/secret; ln -s ../out srv/link; ln -s ../out/secret srv/l2; ln -s srv via`);
  const all = [paths("/via/**", { mode: "go-w", except: ["/via/k*"] }), paths("/srv/**/*.l*g", { mode: "0600" })];
  expect(await run(...all)).toEqual(["changed", "ok"]);
  expect(modes()).toBe(
    "out 777,out/secret 666,srv 755,srv/.x 644,srv/a 755,srv/a/b 755,srv/a/b/y.log 600,srv/keep 777,srv/keep/z 666,srv/pipe 666",
  );
  expect(await run(...all, paths("/none/*", { mode: "0600" }))).toEqual(["ok", "ok", "ok"]);
});

test("it sees what the run makes first, and leaves to other resources what they say", async () => {
  const { modes, run } = rootWith("true");
  const all = [
    a("directory", { path: "/srv" }),
    a("file", { path: "/srv/plain" }),
    a("file", { path: "/srv/own", mode: "0644" }),
    paths("/srv/**", { mode: "0600", only: "files" }),
    paths("/srv/**", { mode: "0700", only: "directories" }),
  ];
  expect(await run(...all)).toEqual(all.map(() => "changed"));
  expect(modes()).toBe("srv 700,srv/own 644,srv/plain 600");
  expect(await run(...all)).toEqual(all.map(() => "ok"));
});

test("absent removes files and links, and neither folders nor what the policy has", async () => {
  const { sh, run } =
    rootWith(`mkdir -p home/a home/b home/c/.netrc home/d out; touch home/a/.netrc out/.netrc home/d/.netrc
    ln -s ../../out/.netrc home/b/.netrc; ln -s ../out home/e`);
  expect(await run(a("file", { path: "/home/d/.netrc" }), paths("/home/*/.netrc", { ensure: "absent" }))).toEqual([
    "ok",
    "changed",
  ]);
  expect(sh("find . -name .netrc | sort | paste -sd,")).toBe("./home/c/.netrc,./home/d/.netrc,./out/.netrc");
});

test("an entry that is refused keeps no other from being changed, and then fails the resource", async () => {
  const { modes, run, sh } = rootWith("mkdir srv; touch secret srv/z; ln secret srv/a");
  const tight = paths("/srv/*", { mode: "o=" });
  expect(await run(tight)).toEqual(["changed"]);
  expect(await run(tight)).toEqual(["failed PATH_UNSAFE"]);
  expect(modes()).toBe("secret 666,srv 777,srv/a 666,srv/z 660");
  sh(String.raw`rm srv/a; touch "$(printf 'srv/\377')"`);
  expect(await run(tight)).toEqual(["failed PATH_REFUSED"]);
  sh("rm srv/*");
});

test("a search is bounded, spares the agent's state, and does not sweep the root", async () => {
  const { root, run, sh } = rootWith(
    `umask 22; mkdir -p deep/${"d/".repeat(101)}; mkdir -m 755 var var/state; touch var/state/key`,
  );
  const bad = [paths("/deep/**", { mode: "go-w" }), paths("//**", { mode: "0644" }), paths("/var/*", { mode: "w" })];
  expect(await run(...bad)).toEqual(["failed PATHS_TOO_MANY", "failed PATH_BAD", "failed MODE_BAD"]);
  await resultsIn(root, [paths("/var/**", { ensure: "absent" })], { stateFolder: join(root, "var/state") });
  expect(sh("ls var/state")).toContain("key");
});

test.skipIf(!isRoot)(
  "a tree is given away without its mounts, and the guard takes rights and removals back",
  async () => {
    const machine = await accountsMachine();
    machine.sh(`mkdir -p app/sub app/disk; mount -t tmpfs -o mode=755 none app/disk; echo old > app/sub/a.tmp
    install -m 4755 /dev/null app/tool; touch app/disk/x`);
    const state = (): string => machine.sh("find app -printf '%p %U %m\\n' | sort | paste -sd,");
    const before = state();
    const all = [
      paths(`${machine.folder}/app/**/*.tmp`, { ensure: "absent" }),
      paths(`${machine.folder}/app/**`, { owner: "7" }),
    ];
    await machine.guarded("keep", ...all);
    expect(state()).toBe("app 7 755,app/disk 0 755,app/disk/x 0 644,app/sub 7 755,app/tool 7 755");
    machine.sh("echo new > app/tool");
    await machine.guarded("undo");
    expect(state()).toEqual(before);
    expect(machine.sh("cat app/sub/a.tmp app/tool")).toBe("old\nnew");
  },
);

test("a line with `if_missing: skip` makes no file", async () => {
  const { run, modes } = rootWith("touch there");
  const lines = ["/there", "/missing", "/no/folder"].map((path) => a("line", { path, ifMissing: "skip" }));
  expect(await run(...lines)).toEqual(["changed", "ok", "ok"]);
  expect(modes()).toBe("there 666");
});

/** Calls one function right before, and one right after the first time that a file of this name is opened. */
function aroundOpening(name: string, before: () => unknown, after: () => unknown): void {
  const { openSync } = fs;
  const end = (): void => {
    spy.mockRestore();
    syncBuiltinESMExports();
  };
  const spy = vi.spyOn(fs, "openSync").mockImplementation((path, ...rest) => {
    if (!String(path).endsWith(`/${name}`)) return openSync(path, ...rest);
    end();
    before();
    const descriptor = openSync(path, ...rest);
    after();
    return descriptor;
  });
  syncBuiltinESMExports();
  onTestFinished(end);
}

test.for([
  ["file", "touch srv/mine; install -m 604 /dev/null other", "mv other srv/mine", "true", "srv/mine 604"],
  ["folder", "mkdir srv/mine; mkdir -m 700 other", "mv -T other srv/mine", "true", "srv/mine 700"],
  ["hard link", "touch srv/mine; install -m 604 /dev/null other", "ln -f other srv/mine", "rm srv/mine", "other 604"],
] as const)(
  "a %s that takes the place of another does not get its rights",
  async ([sort, made, before, after, left]) => {
    const { root, sh, modes } = rootWith(`mkdir srv; ${made}`);
    const swap = (): void =>
      aroundOpening(
        "mine",
        () => sh(before),
        () => sh(after),
      );
    // The check opens a folder once before the change does.
    if (sort === "folder") aroundOpening("mine", () => null, swap);
    else swap();
    await resultsIn(root, [paths("/srv/*", { mode: "go-w" })]);
    expect(modes()).toContain(left);
  },
);

test("a hard link opens nothing, also once its folder is closed, and is left alone in a sticky folder", async () => {
  const { modes, run } = rootWith(`mkdir srv; mkdir -m 1777 tmp; mkdir -m 755 bin; touch bin/a; ln bin/a bin/b
    install -m 600 /dev/null secret; ln secret srv/a; install -m 4755 /dev/null sudo; ln sudo tmp/a`);
  const open = paths("/srv/**", { mode: "go=rX" });
  expect(await run(open)).toEqual(["changed"]);
  expect(await run(open)).toEqual(["failed PATH_UNSAFE"]);
  expect(await run(paths("/tmp/*", { mode: "a-s" }), paths("/bin/*", { mode: "go-w" }))).toEqual([
    "failed PATH_UNSAFE",
    "changed",
  ]);
  expect(modes()).toMatch(/bin\/b 644,secret 600,.*sudo 4755/u);
});

test("where patterns overlap the later one wins, and the second run is quiet", async () => {
  const { modes, run } = rootWith("mkdir -m 755 srv srv/keys; touch srv/a srv/keys/b srv/keys/c.pub");
  const all = [
    paths("/srv/**", { mode: "u=rwX,go=rX" }),
    paths("/srv/keys/**", { mode: "go=", except: ["/**/*.pub"] }),
  ];
  expect(await run(...all)).toEqual(["changed", "changed"]);
  expect(await run(...all)).toEqual(["ok", "ok"]);
  expect(modes()).toBe("srv 755,srv/a 644,srv/keys 700,srv/keys/b 600,srv/keys/c.pub 644");
});

test("an exception holds under another name of its folder, as /bin is one of /usr/bin", async () => {
  const { modes, run } = rootWith(`mkdir -m 755 usr usr/bin; ln -s usr/bin bin
    for name in sudo other; do install -m 4755 /dev/null usr/bin/$name; done`);
  const says = { only: "files", mode: "a-s", except: ["/bin/sudo"] };
  expect(await run(paths("/**", says), paths("/usr/bin/*", says))).toEqual(["changed", "ok"]);
  expect(modes()).toContain("usr/bin/other 755,usr/bin/sudo 4755");
});

test("one folder that is too deep keeps no other from being changed", async () => {
  const { run } = rootWith(`umask 22; mkdir -p home/${"d/".repeat(101)}; touch home/.netrc`);
  const gone = paths("/home/**/.netrc", { ensure: "absent" });
  expect(await run(gone)).toEqual(["changed"]);
  expect(await run(gone)).toEqual(["failed PATHS_TOO_MANY"]);
});

test("a name that a variable has left empty does not widen a pattern", async () => {
  const { run } = rootWith("mkdir srv; touch srv/data");
  expect(await run(paths("/srv//**", { ensure: "absent" }))).toEqual(["failed PATH_BAD"]);
});

test("a `file` without content does not pass its mode on to a hard link that takes its place", async () => {
  const { root, sh, modes } = rootWith("mkdir srv; touch srv/mine; install -m 604 /dev/null other");
  aroundOpening(
    "mine",
    () => sh("ln -f other srv/mine"),
    () => sh("rm srv/mine"),
  );
  await resultsIn(root, [a("file", { path: "/srv/mine", mode: "0660", rightsOnly: true })]);
  expect(modes()).toContain("other 604");
});

const mergedUsr = "umask 22; mkdir -p usr/bin; ln -s usr/bin bin; touch usr/bin/a usr/bin/b";

test.for([
  ["/bin/*", "/usr/bin/*"],
  ["/usr/bin/*", "/bin/*"],
  ["/bin/*", "/usr/**"],
  ["/usr/**", "/bin/**"],
] as const)("%s yields to a later %s, though a link gives their folder two names", async ([first, second]) => {
  const { run, modes } = rootWith(mergedUsr);
  const all = [
    paths(first, { mode: "0750", only: "files" }),
    paths(second, { mode: "0700", only: "files", except: ["/bin/b"] }),
  ];
  expect(await run(...all)).toEqual(["changed", "ok"]);
  expect(modes()).toBe("usr 755,usr/bin 755,usr/bin/a 700,usr/bin/b 750");
  expect(await run(...all)).toEqual(["ok", "ok"]);
});

test.for([
  ["/bin/*", "/usr/bin/a"],
  ["/usr/bin/*", "/bin/a"],
] as const)("%s neither changes nor removes what the policy has as %s", async ([pattern, path]) => {
  const { run, modes } = rootWith(mergedUsr);
  for (const says of [{ mode: "0700" }, { ensure: "absent" }]) {
    await run(a("file", { path, mode: "0644" }), paths(pattern, says));
    expect(modes()).toContain("usr/bin/a 644");
  }
  expect(modes()).not.toContain("usr/bin/b");
});
