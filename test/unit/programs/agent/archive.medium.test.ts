/** Archives that real tools have packed, fetched from a server on loopback. */
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { ArchiveResource, Resource } from "../../../../src/core/policy/resource.ts";
import { workName } from "../../../../src/programs/agent/resources/downloads/archive-folder.ts";
import { accountsMachine } from "../../../support/accounts-machine.ts";
import { a, resultsIn } from "../../../support/apply-catalog.ts";
import { fileServer } from "../../../support/file-server.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

const shIn = (cwd: string) => (script: string) =>
  execFileSync("sh", ["-ec", script], { cwd, encoding: "utf8", stdio: "pipe" }).trim();

/** The file `out` that a script has made. */
function packed(script: string): Buffer {
  const folder = tempFolder();
  shIn(folder)(`umask 022; ${script}`);
  return readFileSync(join(folder, "out"));
}

async function machine() {
  const root = tempFolder();
  const sh = shIn(root);
  const { asked, offer } = await fileServer();
  const archive = (bytes: Uint8Array, says: Partial<ArchiveResource> = {}) =>
    a("archive", { ...offer(bytes), ...says });
  const apply = (...resources: Resource[]) => resultsIn(root, resources);
  const list = () => sh("find . -type f ! -name .vigo-archive -exec grep -H '' {} + | LC_ALL=C sort").split("\n");
  return { root, sh, asked, archive, apply, list };
}

const long = "n".repeat(90);
const app = `mkdir -p v1/bin v1/${long} v1/empty; echo tool > v1/bin/tool; chmod 6777 v1/bin/tool; seq 99999 > v1/${long}/${long}ä
  ln -s bin/tool v1/run; ln v1/bin/tool v1/twin;`;

test.for([
  "tar czf out v1",
  "tar cJf out --format=pax v1",
  "tar cjf out --format=ustar v1",
  "tar cf out --zstd v1",
  "tar cf out v1",
  "tar cf out v1 v1",
  "zip -qry out.zip v1; mv out.zip out",
  "zip -qry0 -fz out.zip v1; mv out.zip out",
  "tar c v1 | pzstd -q > out",
  "zip -qry z v1; echo '#!/bin/sh' | cat - z.zip > out",
  "zip -qry -fz z v1; echo '#!/bin/sh' | cat - z.zip > out",
  "zip -qry z v1; echo '#!/bin/sh' | cat - z.zip > out.zip; zip -qA out.zip; mv out.zip out",
  "zip -qry z v1; head -c 999 /dev/zero | cat z.zip - > out",
  "zip -q z v1/twin; tar cf out v1 z.zip",
])("%s is unpacked once, without set-user-id or writing for others", async (pack) => {
  const { root, sh, asked, archive, apply } = await machine();
  const one = archive(packed(`${app}${pack}`), { path: "/opt/app", strip: 1, mode: "0750" });
  expect(await resultsIn(root, [one], { dryRun: true })).toEqual(["changed"]);
  expect(sh("ls -A")).toBe("");
  expect(asked.length).toBe(0);
  expect(await apply(one)).toEqual(["changed"]);
  expect(await apply(one)).toEqual(["ok"]);
  expect(asked.length).toBe(1);
  const seen = `ls -A opt; cd opt/app; stat -c %a . bin/tool empty; readlink run; cat twin; seq 99999 | cmp - ${long}/${long}ä`;
  expect(sh(seen).split("\n")).toEqual(["app", "750", "755", "755", "bin/tool", "tool"]);
});

const first = () => packed("mkdir lib; echo 1 > tool; echo 1 > lib/old; tar czf out tool lib");
const second = () => packed("echo 2 > tool; echo 2 > extra; tar czf out tool extra");

test("a new archive replaces the old one's files and keeps those of others, as does its removal", async () => {
  const { sh, archive, apply, list } = await machine();
  await apply(archive(first()));
  sh("echo data > app/lib/data; echo mine > app/extra");
  expect(await apply(archive(second()))).toEqual(["changed"]);
  const theirs = ["./app/extra.vigo-old:mine", "./app/lib/data:data"];
  expect(list()).toEqual([theirs[0], "./app/extra:2", theirs[1], "./app/tool:2"]);
  const gone = a("archive", { ensure: "absent" });
  expect(await apply(gone)).toEqual(["changed"]);
  expect(await apply(gone)).toEqual(["ok"]);
  expect(list()).toEqual(theirs);
  expect(await apply(archive(first()))).toEqual(["failed FOLDER_NOT_EMPTY"]);
});

test("what is changed or missing comes back, unless another resource manages it", async () => {
  const { root, sh, archive, apply, list } = await machine();
  const all = [a("line", { path: "/app/lib/old" }), archive(first())];
  expect(await resultsIn(root, all, { dryRun: true })).toEqual(["changed", "unknown"]);
  expect(await apply(...all)).toEqual(["changed", "changed"]);
  expect(await apply(...all)).toEqual(["ok", "ok"]);
  for (const harm of ["rm app/tool", "echo more >> app/tool"]) {
    sh(harm);
    expect(await apply(...all)).toEqual(["changed", "changed"]);
    expect(list()).toEqual(["./app/lib/old:1", "./app/lib/old:line", "./app/tool:1"]);
  }
});

test.for([
  ["while it unpacked", "mkdir $W/new; echo half > $W/new/tool"],
  ["between its renames", "mv app $W/old; mv ready $W/new"],
  ["before it cleared up", "mv app $W/old; mv ready app"],
] as const)("a run that was cut off %s is finished", async ([, crash]) => {
  const { sh, archive, apply, list } = await machine();
  const next = archive(second());
  await apply(archive(first()), { ...next, path: "/ready" });
  sh(`W=${workName("app")}; mkdir -m 700 $W; echo data > app/data; ${crash}; rm -rf ready`);
  expect(await apply(next)).toEqual(["changed"]);
  expect(await apply(next)).toEqual(["ok"]);
  expect(sh("ls -A")).toBe("app");
  expect(list()).toEqual(["./app/data:data", "./app/extra:2", "./app/tool:2"]);
});

test.for([
  ["UNSAFE", "touch x; tar cPf out --transform s,x,../x, x"],
  ["UNSAFE", "touch x; tar cPf out --transform s,x,/x, x"],
  ["UNSAFE", "ln -s /etc x; tar cf out x"],
  ["UNSAFE", "mkdir d; ln -s ../.. d/x; zip -qry out.zip d; mv out.zip out"],
  ["UNSAFE", "ln -s . here; ln -s here/.. x; tar cf out x here"],
  ["UNSAFE", "ln -s x x; tar cf out x"],
  ["UNSAFE", "mkdir d; touch d/f; ln -s d x; tar cf out x x/f"],
  ["UNSAFE", "touch f; ln f g; tar cPf out --transform s,f,../f,RS f g"],
  ["UNSAFE", "mkfifo x; tar cf out x"],
  ["UNSAFE", "touch .vigo-archive; tar cf out .vigo-archive"],
  ["BAD", "echo '<html>' > out"],
  ["BAD", "seq 9999 | gzip > out"],
  ["BAD", "seq 99999 > x; tar c x | head -c 9000 > out"],
  ["BAD", "seq 99999 > x; tar cz x | head -c 9000 > out"],
  ["BAD", "seq 99999 > x; tar cJ x | head -c 9000 > out"],
  ["BAD", "seq 99999 > x; zip -q - x | head -c 9000 > out"],
  ["BAD", "seq 99 > x; zip -qP word out.zip x; mv out.zip out"],
  ["BAD", "seq 9999 > x; zip -qZ bzip2 out.zip x; mv out.zip out"],
  ["BAD", "seq 9999 > x; zip -q z x; mv z.zip out; dd if=/dev/zero of=out bs=60 seek=1 count=9 conv=notrunc"],
  ["BAD", "truncate -s 1M x; tar cS --format=pax x | sed s/^1048576$/9048576/ > out"],
  ["TOO_LARGE", "truncate -s 9G x; tar cSf out x"],
  ["BAD", "tar czf out -T /dev/null"],
  ["TOO_LARGE", "truncate -s 9G x; tar c x | head -c 9000 > out"],
] as const)("ARCHIVE_%s leaves the old folder: %s", async ([code, script]) => {
  const { sh, archive, apply, list } = await machine();
  await apply(archive(second()));
  expect(await apply(archive(packed(script)))).toEqual([`failed ARCHIVE_${code}`]);
  expect([sh("ls -A"), ...list()]).toEqual(["app", "./app/extra:2", "./app/tool:2"]);
});

test("a wrong checksum touches nothing, and a strip that leaves nothing is refused", async () => {
  const { sh, archive, apply } = await machine();
  expect(await apply(archive(first(), { path: "/opt/app", sha256: "0".repeat(64) }))).toEqual([
    "failed DOWNLOAD_CHECKSUM",
  ]);
  expect(await apply(archive(second(), { strip: 1 }))).toEqual(["failed ARCHIVE_BAD"]);
  expect(sh("ls -A")).toBe("");
});

test.skipIf(process.geteuid?.() !== 0)("the owner is the policy's, and never the archive's", async () => {
  const { sh, archive, apply } = await machine();
  const bytes = packed(`${app}tar cf out --owner=77 --group=77 v1`);
  const owners = "find app ! -name .vigo-archive -printf '%U:%G\\n' | sort -u";
  await apply(archive(bytes));
  expect(sh(owners)).toBe("0:0");
  const given = archive(bytes, { owner: "4242", group: "4243" });
  expect(await apply(given)).toEqual(["changed"]);
  expect(await apply(given)).toEqual(["ok"]);
  expect(sh(owners)).toBe("4242:4243");
  sh("chown -R 4242 app");
  expect(await apply(given)).toEqual(["failed PATH_UNSAFE"]);
  expect(sh("find app -name '*.vigo-old'")).toBe("");
  sh("chown 0 app/.vigo-archive");
  expect(await apply(given)).toEqual(["ok"]);
});

test.skipIf(process.geteuid?.() !== 0)("a folder with a mount in it is neither replaced nor removed", async () => {
  const { folder, sh, run } = await accountsMachine();
  const { offer } = await fileServer();
  const path = `${folder}/my app`;
  const bytes = first();
  expect(await run(a("archive", { path, ...offer(bytes) }))).toEqual(["changed"]);
  sh("cp -p 'my app/lib/old' .; mount -t tmpfs none 'my app/lib'; cp -p old 'my app/lib'");
  expect(await run(a("archive", { path, ...offer(bytes) }))).toEqual(["ok"]);
  for (const says of [offer(second()), { ensure: "absent" } as const])
    expect(await run(a("archive", { path, ...says }))).toEqual(["failed PATH_REFUSED"]);
});

test.for([1_700_000_001, 2_200_000_001])("a file of a zip from another zone gets its exact time %d", async (time) => {
  const { sh, archive, apply } = await machine();
  await apply(archive(packed(`touch -d @${time} x; TZ=JST-9 zip -q z x; mv z.zip out`)));
  expect(sh("stat -c %Y app/x")).toBe(String(time));
});

test("names and targets in a zip are UTF-8 where they can be, and else code page 437", async () => {
  const { sh, archive, apply, list } = await machine();
  const files = "n=$(printf 'M\\201nze'); echo 1 > $n; ln -s $n link; echo 2 > Öl";
  await apply(archive(packed(`${files}; LC_ALL=C zip -qy z *; mv z.zip out`)));
  expect([...list(), sh("cat app/link")]).toEqual(["./app/Münze:1", "./app/Öl:2", "1"]);
});

test.for(["gnu", "pax --sparse-version=0.0", "pax --sparse-version=0.1", "pax --sparse-version=1.0"])(
  "sparse files of the format %s keep their content and their holes",
  async (format) => {
    const { sh, archive, apply } = await machine();
    const files = `for n in $(seq 50); do truncate -s +64K ${long}; echo $n >> ${long}; done; echo x > y; truncate -s 1M y z`;
    await apply(archive(packed(`${files}; sha256sum * > .sums; tar cSf out --format=${format} * .sums`)));
    expect(Number(sh("cd app; sha256sum --quiet -c .sums; du -sk | cut -f1"))).toBeLessThan(1_024);
  },
);

test("Python may write its caches anew", async () => {
  const { sh, archive, apply } = await machine();
  const one = archive(packed("mkdir __pycache__; touch __pycache__/a.pyc; tar cf out __pycache__"));
  await apply(one);
  sh("echo compiled > app/__pycache__/a.pyc");
  expect(await apply(one)).toEqual(["ok"]);
});

test("what `except` names is left out, and comes back without it", async () => {
  const { sh, archive, apply, list } = await machine();
  const files =
    "mkdir -p v/demo v/lib; cd v; echo 1 > demo/a; ln demo/a lib/a; echo 2 > lib/b.bat; mkfifo pipe; ln -s /etc etc";
  const bytes = packed(`${files}; cd ..; tar cf out --sort=name v`);
  const without = (...more: string[]) => archive(bytes, { strip: 1, except: ["pipe", "etc", ...more] });
  await apply(without());
  expect(await apply(without("demo", "**/*.bat"))).toEqual(["changed"]);
  expect(sh("ls app")).toBe("lib");
  expect(list()).toEqual(["./app/lib/a:1"]);
  expect(await apply(without("**/*.bat", "/app/demo"))).toEqual(["ok"]);
  expect(await apply(without("*"))).toEqual(["failed ARCHIVE_BAD"]);
  expect(await apply(without("/demo"))).toEqual(["failed PATH_BAD"]);
  expect(await apply(without())).toEqual(["changed"]);
  expect(list().length).toBe(3);
});

test("links that lead out can be allowed, and nothing is written or removed through them", async () => {
  const { root, sh, archive, apply } = await machine();
  const allowed = (script: string) => archive(packed(script), { allowOutsideLinks: true });
  sh("mkdir other; touch other/old");
  const link = `ln -s ${root}/other lib; tar cf out lib`;
  for (const more of [
    "rm lib; mkdir lib; touch lib/new; tar rf out lib/new",
    "rm lib; mkdir lib; tar rf out lib",
    "ln -s x x; tar rf out x",
  ])
    expect(await apply(allowed(`${link}; ${more}`))).toEqual(["failed ARCHIVE_UNSAFE"]);
  await apply(archive(first()));
  sh("touch app/lib/theirs");
  const bytes = packed(link);
  const one = archive(bytes, { allowOutsideLinks: true });
  expect(await apply(one)).toEqual(["changed"]);
  expect(await apply(one)).toEqual(["ok"]);
  expect(sh("ls app/lib/")).toBe("old");
  expect(await apply(archive(bytes))).toEqual(["failed ARCHIVE_UNSAFE"]);
  expect(await apply(archive(first()))).toEqual(["changed"]);
  expect(sh("find other -type f -empty")).toBe("other/old");
});

const linked = () => packed("mkdir -p lib/deep; touch tool lib/deep/a; ln tool twin; ln -s tool run; tar cf out *");
const attributes = "find app -printf '%p %m %U:%G %l\\n' | sort";

test.for(["ln -sfn /etc app/run", "chmod 777 app/tool", "chmod u+s app/tool", "chmod -R go= app"])(
  "%s is repaired without a download",
  async (harm) => {
    const { root, sh, asked, archive, apply } = await machine();
    const one = archive(linked(), { mode: "0755" });
    await apply(one);
    const before = sh(attributes);
    const harmed = sh(`${harm}; ${attributes}`);
    expect(await resultsIn(root, [one], { dryRun: true })).toEqual(["changed"]);
    expect(sh(attributes)).toEqual(harmed);
    expect(await apply(one)).toEqual(["changed"]);
    expect(await apply(one)).toEqual(["ok"]);
    expect(sh(attributes)).toEqual(before);
    expect(asked.length).toBe(1);
  },
);

test.for<readonly [string, readonly Resource[]]>([
  ["a pattern of modes", [a("paths", { name: "/app/lib/**", mode: "g+w,o-r" })]],
  ["a pattern with an exception", [a("paths", { name: "/app/**", mode: "0750", except: ["/app/t*"] })]],
  ["a pattern behind a link", [a("symlink", { target: "app/lib" }), a("paths", { name: "/link/**", mode: "o=" })]],
  [
    "a pattern that removes",
    [
      a("paths", { name: "/app/**/.*", ensure: "absent" }),
      a("paths", { name: "/app/lib/**", ensure: "absent" }),
      a("directory", { path: "/app/lib/deep", ensure: "absent" }),
    ],
  ],
  ["the mode of a file with two names", [a("file", { path: "/app/tool", rightsOnly: true, mode: "0700" })]],
  ["a directory and a link", [a("directory", { path: "/app/lib", mode: "0700" }), a("symlink", { path: "/app/run" })]],
  ["a command", [a("command", { run: "chmod 700 app/lib; ln -sf twin app/run; touch done", creates: "/done" })]],
])("an archive does not undo %s, and still repairs the rest", async ([, others]) => {
  const { sh, asked, archive, apply } = await machine();
  const all = [archive(linked()), ...others];
  const quiet = all.map(() => "ok");
  await apply(...all);
  const before = sh(attributes);
  expect(await apply(...all)).toEqual(quiet);
  sh("find app -type f ! -name '.*' -exec chmod 777 {} +");
  await apply(...all);
  expect(sh(attributes)).toEqual(before);
  expect(await apply(...all)).toEqual(quiet);
  expect(asked.length).toBe(1);
});

test.skipIf(process.geteuid?.() !== 0)(
  "a pattern gives the folder away but not its record, also after a new archive",
  async () => {
    const { sh, archive, apply } = await machine();
    const given = a("paths", { name: "/app/**", owner: "4242" });
    for (const one of [archive(first()), archive(linked())]) {
      await apply(one, given);
      expect(await apply(one, given)).toEqual(["ok", "ok"]);
      expect(sh("find app ! -type l ! -uid 4242")).toBe("app/.vigo-archive");
    }
  },
);

test.skipIf(process.geteuid?.() !== 0)(
  "the archive's owner is restored, by unpacking where others could gain",
  async () => {
    const { sh, asked, archive, apply } = await machine();
    const one = archive(linked(), { owner: "4242" });
    await apply(one);
    const before = sh(attributes);
    for (const [harm, downloads] of [
      ["chown 7 app/lib/deep/a; ln -sf x app/run", 1],
      ["chown 7 app/twin", 2],
    ] as const) {
      sh(harm);
      expect(await apply(one)).toEqual(["changed"]);
      expect(sh(attributes)).toEqual(before);
      expect(asked.length).toEqual(downloads);
    }
  },
);

test("a pattern spares the work folder of a run that was cut off", async () => {
  const { sh, archive, apply } = await machine();
  sh(`mkdir opt; mkdir -m 700 opt/${workName("app")}`);
  const all = [a("paths", { name: "/opt/**", mode: "a+rX" }), archive(first(), { path: "/opt/app" })];
  expect((await apply(...all)).at(-1)).toBe("changed");
});

test("a record of release 0.2.0 is judged by type, size and time alone", async () => {
  const { root, sh, archive, apply } = await machine();
  const one = archive(linked());
  sh("mkdir app; touch -d @7 app/tool; chmod 777 app/tool; ln -s elsewhere app/run");
  const entries = [
    { path: "tool", type: "file", size: 0, modifiedS: 7 },
    { path: "run", type: "symlink" },
  ];
  writeFileSync(join(root, "app/.vigo-archive"), JSON.stringify({ wanted: `${one.sha256} 0  `, entries }));
  expect(await apply(one)).toEqual(["ok"]);
  sh("touch app/tool");
  expect(await apply(one)).toEqual(["changed"]);
});

test("the repair of a mode notifies nothing, since a restarted program may set that mode again", async () => {
  const { sh, archive, apply } = await machine();
  const all = [archive(linked(), { notify: ["command command"] }), a("command", { run: "true", refreshOnly: true })];
  await apply(...all);
  sh("chmod 700 app/lib");
  expect(await apply(...all)).toEqual(["changed", "ok"]);
  sh("chmod 700 app/lib; ln -sf twin app/run");
  expect(await apply(...all)).toEqual(["changed", "changed"]);
});

test("a record that others can write to decides no mode", async () => {
  const { sh, asked, archive, apply } = await machine();
  const one = archive(first());
  await apply(one);
  sh("chmod g+w app/.vigo-archive");
  expect(await apply(one)).toEqual(["ok"]);
  expect(asked.length).toBe(1);
  sh(`sed -i 's/"mode":${0o644}/"mode":${0o666}/g' app/.vigo-archive`);
  expect(await apply(one)).toEqual(["changed"]);
  expect(sh("stat -c %a app/tool app/.vigo-archive")).toBe("644\n600");
});

test.skipIf(process.geteuid?.() !== 0).for(["chown -R 4242 app", "chmod -R g+w app"])(
  "the record stays the agent's own after the command %s",
  async (run) => {
    const { sh, archive, apply } = await machine();
    const all = [archive(first()), a("command", { run: `${run}; touch done`, creates: "/done" })];
    await apply(...all);
    expect(await apply(...all)).toEqual(["ok", "ok"]);
    expect(sh("stat -c %u:%a app/.vigo-archive")).toBe("0:600");
  },
);

test.skipIf(process.geteuid?.() !== 0)("a record that a pattern gave away under 0.2.0 is taken back", async () => {
  const { root, sh, asked, archive, apply, list } = await machine();
  const given = a("paths", { name: "/app/**", owner: "4242", except: ["/app/kept"] });
  const restart = a("command", { run: "true", refreshOnly: true });
  const all = [archive(first(), { notify: ["command command"] }), given, restart];
  await apply(...all);
  const wrong = '{"path":"kept","type":"symlink"},{"path":"../x","type":"directory"},null,';
  sh(`echo 0 > app/kept; sed -i 's|\\[|[${wrong}|; s/"mode":[0-9]*/"mode":0/g' app/.vigo-archive`);
  sh("chown 7 app/.vigo-archive");
  expect(await resultsIn(root, all, { dryRun: true })).toContain("failed PATH_UNSAFE");
  sh("chown 4242 app/.vigo-archive");
  for (const dryRun of [true, false]) expect(await resultsIn(root, all, { dryRun })).toEqual(["changed", "ok", "ok"]);
  expect(await apply(...all)).toEqual(["ok", "ok", "ok"]);
  expect(asked.length).toBe(1);
  expect(sh("stat -c %a app/tool")).toBe("644");
  sh("chown 4242 app/.vigo-archive");
  await apply(archive(second()), given);
  expect(list()).toEqual(["./app/extra:2", "./app/kept:0", "./app/tool:2"]);
});
