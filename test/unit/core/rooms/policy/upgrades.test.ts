/** What a bolt does for the upgrade of an agent, which versions follow which, and what authors allow. */
import { expect, test } from "vitest";
import { judgeProgram, programsBytes } from "../../../../../src/core/authors/programs.ts";
import type { AgentReply } from "../../../../../src/core/fleet-model/agent.ts";
import { upgradeJob, upgradeLimits } from "../../../../../src/core/fleet-model/upgrade.ts";
import { isOlderVersion } from "../../../../../src/core/kernel/software-version.ts";
import { anna, db1, eve, firstList, signed, web1 } from "../../../../support/authors.ts";
import { checkIn, hostOf } from "../../../../support/harness-agents.ts";
import { Harness } from "../../../../support/harness.ts";
import { envoyOf } from "../../../../support/toy-signatures.ts";

const older = "0.1.0+20260101000000.gffffffff";
const newer = "0.1.0+20270101000000.g00000000";

/** Orders are given at east, for machines of west. */
function spanner() {
  const harness = new Harness("east", "west");
  const east = harness.bolt("east");
  const west = harness.bolt("west", { softwareVersion: newer });
  harness.link();
  const ask = (name?: string, dryRun = false): unknown => {
    const order = name === undefined ? null : { envoy: envoyOf(name), hostname: hostOf(name), dryRun };
    const box = east.ask({ type: "upgrades", bolt: "west", order });
    harness.settle();
    return box.answer?.type === "upgrades" ? box.answer.upgrades.map(({ state }) => state).join(" ") : box.answer;
  };
  const tell = (name: string, version: string): unknown => checkIn(west, name, { software: { version, level: 4 } });
  return { harness, west, ask, tell };
}

test("versions are ordered by their numbers, then by the time of the commit", () => {
  const rising = ["x", "0.1.0", "0.1.0+0.unknown", older, `${newer}.dirty`, "0.2.0+1.g0", "0.10.0", "1.0.0"];
  for (const [at, version] of rising.entries())
    expect(rising.filter((other) => isOlderVersion(other, version))).toEqual(rising.slice(0, at));
});

test("an upgrade ends with a check-in, its agent's word, a lost push, or silence", () => {
  const { harness, west, ask, tell } = spanner();
  for (const name of ["a", "b", "c", "d"]) {
    tell(name, older);
    expect(ask(name, true)).toBe("started");
    expect(ask(name)).toBe("started");
    expect(ask(name)).toBe("started");
  }
  expect(west.pushes.map(({ dryRun }) => dryRun)).toEqual(Array(4).fill(upgradeJob));
  for (const [at, push] of [...west.pushes].entries()) push.end(at !== 2);
  tell("a", newer);
  const failure = { type: "upgrade", kind: "script", state: "failed", why: "no room" } as const;
  expect(["b", "stranger"].map((name) => west.askAsAgent(envoyOf(name), failure).type)).toEqual(["noted", "refused"]);
  expect(ask()).toBe("upgraded failed skipped started");
  harness.run(upgradeLimits.silenceMs + 1_000);
  expect(ask()).toBe("upgraded failed skipped failed");
  expect(ask("b")).toBe("started");
});

test.each([
  ["further parts keeps an upgrade going", 1, "started"],
  ["the same part does not", 0, "failed"],
])("FI-12 beyond the time for a whole upgrade, asking for %s", (_, step, state) => {
  const { harness, west, ask, tell } = spanner();
  west.disk.release = newer;
  tell("a", older);
  ask("a");
  const offer = west.askAsAgent(envoyOf("a"), { type: "upgrade", kind: "linux-x64", state: "started", why: "" });
  const part = { type: "file-part", hostname: hostOf("a"), digest: "digest" in offer ? offer.digest : "" } as const;
  for (let minute = 0; minute <= upgradeLimits.wholeMs / 60_000; minute++) {
    west.askAsAgent(envoyOf("a"), { ...part, from: step * minute });
    harness.run(60_000);
  }
  expect(ask()).toBe(state);
});

test("an upgrade that ends while the program is looked for is refused as ended", () => {
  const { harness, west, ask, tell } = spanner();
  tell("a", older);
  ask("a");
  const replies: AgentReply[] = [];
  const started = { type: "upgrade", kind: "script", state: "started", why: "" } as const;
  west.sendAsAgent(envoyOf("a"), started, (reply) => replies.push(reply));
  west.sendAsAgent(envoyOf("a"), { ...started, state: "failed", why: "no room" }, () => undefined);
  harness.settle();
  expect(replies).toMatchObject([{ refusal: { message: "The bolt has no upgrade under way for this machine." } }]);
});

test("a dry run of an upgrade pushes nothing, and leaves no upgrade under way", () => {
  const { west, ask, tell } = spanner();
  tell("a", older);
  expect(ask("a", true)).toBe("started");
  expect({ pushes: west.pushes, ask: ask() }).toEqual({ pushes: [], ask: "" });
});

test("UP-7 nothing is pushed to agents that are too old, newer or unknown, nor to more than 50", () => {
  const { west, ask, tell } = spanner();
  tell("old", "0.1.0");
  tell("ahead", "0.2.0+1.g0");
  expect(ask("old")).toBe("skipped");
  expect(ask("ahead")).toBe("skipped");
  expect(ask("nobody")).toBe("skipped");
  expect(west.pushes).toEqual([]);
  const names = Array.from({ length: upgradeLimits.underWay + 1 }, (_, at) => `web${at}`);
  for (const name of names) tell(name, older);
  expect(names.map((name) => ask(name)).slice(-2)).toMatchObject(["started", { refusal: { code: "BUSY" } }]);
});

test("UP-6 a program counts only as the authors of the list held have signed it for this machine", () => {
  const digest = "a".repeat(64);
  const other = "b".repeat(64);
  const trust = { list: firstList.hash, number: 1, id: "", terms: firstList };
  const bytes = programsBytes(firstList.hash, "web*.example.com", [digest]);
  const good = signed(bytes, "vigo-upgrade", [anna]);
  expect(judgeProgram(trust, good, digest, web1)).toBeNull();
  const forged = [
    null,
    signed(bytes, "vigo-upgrade", [eve]),
    signed(bytes, "vigo-release", [anna]),
    signed(programsBytes(other, "*", [digest]), "vigo-upgrade", [anna]),
    { ...good, bytes: programsBytes(firstList.hash, "*", [digest]) },
  ];
  expect([
    ...forged.map((text) => judgeProgram(trust, text, digest, web1)),
    judgeProgram(trust, good, other, web1),
    judgeProgram(trust, good, digest, db1),
    judgeProgram({ ...trust, terms: null }, good, digest, web1),
  ]).not.toContain(null);
});
