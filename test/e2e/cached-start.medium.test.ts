/** Where vigocli and vigosim keep their compiled code. Giving a program to another user needs root. */
import { execFileSync } from "node:child_process";
import { chmodSync, chownSync, copyFileSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { programs } from "../support/run-program.ts";
import { tempFolder } from "../support/temp-folder.ts";

const isRoot = process.geteuid?.() === 0;
const other = 4_711;

function install(): (home: string, word: string) => void {
  const folder = tempFolder();
  copyFileSync(programs.vigocli, join(folder, "main.mjs"));
  copyFileSync(programs.vigocli.replace("main.js", "program.cjs"), join(folder, "program.cjs"));
  chownSync(join(folder, "program.cjs"), other, other);
  return (home, word) =>
    void execFileSync(process.execPath, [join(folder, "main.mjs"), word], { env: { HOME: home }, stdio: "pipe" });
}

test.skipIf(!isRoot)(
  "each installation and group of commands gets a cache in the user's folder, which the next start uses",
  () => {
    const start = install();
    const home = tempFolder();
    const folder = join(home, ".cache/vigocli");
    const times = (): number[] => readdirSync(folder).map((name) => statSync(join(folder, name)).ctimeMs);
    for (const word of ["--version", "logins"]) start(home, word);
    install()(home, "logins");
    expect(readdirSync(folder)).toHaveLength(3);
    const before = times();
    start(home, "logins");
    expect(times()).toEqual(before);
  },
);

test.skipIf(!isRoot).each<[string, (home: string) => void]>([
  ["belongs to another user", (home) => chownSync(home, other, other)],
  ["others may write", (home) => chmodSync(home, 0o777)],
])("AG-23 no code is kept in a home that %s", (_how, spoil) => {
  const home = tempFolder();
  spoil(home);
  install()(home, "--version");
  expect(readdirSync(home)).toEqual([]);
});

test("vigosim plays from the code that its first run has saved, with the same fingerprint", () => {
  const folder = tempFolder();
  const built = join(import.meta.dirname, "../../.build/run/sim");
  copyFileSync(join(built, "main.js"), join(folder, "main.mjs"));
  copyFileSync(join(built, "program.cjs"), join(folder, "program.cjs"));
  const scenario = join(import.meta.dirname, "../../scenarios/admission/found-and-join.yaml");
  const play = (): unknown => {
    const words = [join(folder, "main.mjs"), "run", scenario, "-o", "jsonl"];
    return (JSON.parse(execFileSync(process.execPath, words, { encoding: "utf8" })) as { fingerprint: string })
      .fingerprint;
  };
  const savedAt = (): number => statSync(join(folder, "program.run.cjs.cache")).ctimeMs;
  // A cache that V8 rejects would be written anew.
  expect([play(), savedAt()]).toEqual([play(), savedAt()]);
});
