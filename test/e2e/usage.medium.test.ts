/** What each program says to a command line that it does not understand. */
import { spawnSync, execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { expectRefusalLine, expectRefused, programs, runProgram } from "../support/run-program.ts";
import { tempFolder } from "../support/temp-folder.ts";

test.each(["vigosrv", "vigocli", "vigo", "vigosim", "vigolicense"] as const)(
  "bad usage of %s is a refusal like any other",
  async (program) => {
    const commands = { vigosrv: [], vigocli: ["spanner", "status"], vigo: ["status"], vigosim: ["run", "x.yaml"] };
    const command = program === "vigolicense" ? ["inspect", "x.lic"] : commands[program];
    for (const args of [["--bogus"], [...command, "--bogus"], ["bogus"]]) {
      const ended = await runProgram(program, args);
      expectRefused(ended, "BAD_USAGE", 2);
      expect(ended.err).toContain(`Next: ${program} `);
      if (args.includes("--bogus")) expect(ended.err).toContain("'--bogus'");
    }
  },
);

test("every program tells its version, which begins with that of the package", async () => {
  const { version } = JSON.parse(readFileSync("package.json", "utf8")) as { readonly version: string };
  const built = readFileSync(".build/run/VERSION", "utf8");
  expect(built.split("+")).toEqual([version, expect.stringMatching(/^\d+\.\w+/u)]);
  for (const program of ["vigosrv", "vigocli", "vigo", "vigosim", "vigolicense"] as const) {
    expect(await runProgram(program, ["--version"])).toMatchObject({ code: 0, out: built, err: "" });
  }
});

test("a value that is none of an option's choices, and a harness that is none", async () => {
  expectRefused(await runProgram("vigosim", ["run", "x.yaml", "--seeds", "5..1"]), "BAD_USAGE", 2);
  expectRefused(await runProgram("vigosim", ["bench", "-o", "csv"]), "BAD_USAGE", 2);
  expectRefused(await runProgram("vigosim", ["bench", "nope"]), "BENCH_UNKNOWN", 2);
});

test("a shell that stands in a folder that was removed is told what is missing, not where it broke", () => {
  const program = programs.vigocli;
  const args = ["--data-dir", "/nowhere", "spanner", "status"];
  const script = 'rmdir "$PWD" && exec "$@"';
  const command = ["-c", script, "sh", process.execPath, program, ...args];
  const { status, stderr } = spawnSync("sh", command, { cwd: tempFolder(), encoding: "utf8" });
  expect(status).toBe(1);
  expectRefusalLine(stderr, "NO_LOCAL_SERVER");
});

test("T42 a scenario or recording that the disk does not give is refused", async () => {
  for (const command of ["run", "replay"]) {
    for (const path of ["/proc/self/mem", "x".repeat(5_000)]) {
      expectRefused(await runProgram("vigosim", [command, path]), "FILE_UNREADABLE", 2);
    }
  }
});

test("vigocli keeps its compiled code, and starts without the modules that few commands use", () => {
  const report = 'data:text/javascript,process.on("exit", () => console.log(process.moduleLoadList.join("\\n")))';
  const loaded = execFileSync(process.execPath, ["--import", report, programs.vigocli, "logins"], { encoding: "utf8" });
  expect(loaded.match(/^NativeModule (crypto|https?|tls|worker_threads)$/gmu)).toEqual(["NativeModule http"]);
  expect(existsSync(programs.vigocli.replace("main.js", "program.logins.cjs.cache"))).toBe(true);
});
