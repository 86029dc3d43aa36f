/** What a revert does to a service, against a stand-in for systemctl. No program is run. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { Resource } from "../../../../src/core/policy/resource.ts";
import type { ApplyOptions } from "../../../../src/programs/agent/apply.ts";
import type { RunProgram } from "../../../../src/programs/agent/resources/commands/program.ts";
import { a, applyIn, refreshesInMemory } from "../../../support/apply-catalog.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

const enablements: Record<string, string> = {
  enable: "enabled",
  disable: "disabled",
  mask: "masked",
  unmask: "enabled",
};

/** A machine with one service, which dies if it loads a file that says "bad". */
class Machine {
  state = "active";
  base: readonly Resource[] = [];
  /** The starts, reloads and commands of the last run. */
  log: string[] = [];
  #enablement = "enabled";
  /** As on Debian 13, only `reset-failed` lets a service start again after a loop of crashes. */
  #isAtStartLimit = false;
  readonly #path = join(tempFolder(), "conf");
  readonly #options = { stateFolder: tempFolder(), refreshes: refreshesInMemory() };

  constructor() {
    writeFileSync(this.#path, "good");
  }

  file(content: string): Resource {
    return a("file", { path: this.#path, content, notify: ["command command", "service service"] });
  }

  keep(resources: readonly Resource[]) {
    return this.#apply(resources, { guard: { type: "keep", key: "k", before: () => this.base } });
  }

  undo(cancel: AbortSignal | null = null) {
    return this.#apply(this.base, { guard: { type: "undo", key: "k" }, cancel });
  }

  #apply(resources: readonly Resource[], over: Partial<ApplyOptions>) {
    const run: RunProgram = (words) => Promise.resolve({ type: "exit", code: 0, output: this.#answer(words) });
    this.log = [];
    return applyIn(null, resources, { ...this.#options, ...over, run, hasSystemd: true });
  }

  #answer([program, query, verb = ""]: readonly string[]): string {
    if (query === "is-enabled") return this.#enablement;
    const load = this.#enablement === "masked" ? "masked" : "loaded";
    if (query === "show") return `LoadState=${load}\nActiveState=${this.state}\nType=notify\nCanReload=yes\n`;
    if (program === "/bin/sh") this.log.push("command");
    this.#enablement = enablements[verb] ?? this.#enablement;
    if (verb === "stop") this.state = "inactive";
    if (verb === "reset-failed") this.#isAtStartLimit = false;
    if (!["start", "restart", "reload"].includes(verb) || this.#isAtStartLimit) return "";
    this.log.push(verb);
    this.state = readFileSync(this.#path, "utf8") === "bad" ? "failed" : "active";
    this.#isAtStartLimit = this.state === "failed";
    return "";
  }
}

const service = a("service", { running: null, enabled: null, reload: true });

test("a service that is switched back gets its refresh in the order and manner of the catalog", async () => {
  const machine = new Machine();
  const build = a("command", { refreshOnly: true });
  machine.base = [machine.file("good"), build, service];
  await machine.keep([machine.file("other"), build, { ...service, enabled: false }]);
  await machine.undo();
  expect(machine.log).toEqual(["command", "reload"]);
});

test.each([
  ["is new to the policy", [], { ...service, running: true }],
  ["the policy only refreshes", [service], service],
])("a service that %s runs again after the version's file has killed it", async (_what, base, next) => {
  const machine = new Machine();
  machine.base = base;
  await machine.keep([machine.file("bad"), a("command", { refreshOnly: true }), next]);
  expect(machine.state).toBe("failed");
  expect({ failed: (await machine.undo()).counts.failed, state: machine.state }).toEqual({
    failed: 0,
    state: "active",
  });
});

test("a failed service that the version has started stays up, since the version may have made it fail", async () => {
  const machine = new Machine();
  machine.state = "failed";
  await machine.keep([{ ...service, running: true }]);
  await machine.undo();
  expect(machine.state).toBe("active");
});

test("a service is unmasked before its start, also if the earlier catalog would unmask it later", async () => {
  const machine = new Machine();
  machine.base = [{ ...service, masked: false }];
  await machine.keep([{ ...service, masked: true, running: false }]);
  expect({ failed: (await machine.undo()).counts.failed, state: machine.state }).toEqual({
    failed: 0,
    state: "active",
  });
});

test("a stopped service is not forgotten when a run of the version finishes an undo that was cut off", async () => {
  const machine = new Machine();
  const version = [{ ...service, running: false }];
  await machine.keep(version);
  await machine.undo(AbortSignal.abort());
  await machine.keep(version);
  await machine.undo();
  expect(machine.state).toBe("active");
});
