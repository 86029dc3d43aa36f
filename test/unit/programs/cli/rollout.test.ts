/** What vigocli and the checks say of a rollout, and how `--wait` ends. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { rolloutFindings } from "../../../../src/adapters/checks/rollout-checks.ts";
import { encodePolicy } from "../../../../src/core/policy/codec.ts";
import { policyDigest } from "../../../../src/core/policy/live.ts";
import { authorNeeded } from "../../../../src/core/protocol/policy.ts";
import type { RolloutStatus } from "../../../../src/core/protocol/rollouts.ts";
import { baseLoading } from "../../../../src/core/rooms/policy/policy/refusals.ts";
import { ClientRefused } from "../../../../src/programs/admin-api/client.ts";
import { verbs } from "../../../../src/programs/admin-api/verbs.ts";
import { readOwnStacks } from "../../../../src/programs/cli/authors/live.ts";
import { policySaying, released } from "../../../support/authors.ts";
import { envoyReport, json, runAt, runReport, statusReport, type Run } from "../../../support/cli-world.ts";
import { haltedRollout } from "../../../support/sample-rollout.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

const running: RolloutStatus = { ...haltedRollout, state: "running", halts: [] };

test("the status of a halt has the waves, the cause and the way back", async () => {
  const { code, out } = await runAt("rollout status", () => json({ type: "rollout", rollout: haltedRollout }));
  expect([code, ...out.split("\n").map((line) => line.trimEnd())]).toEqual([
    0,
    'version 12 "new TLS settings", at east-1: HALTED in wave 2 of 3 at 00:37 UTC',
    "It has reached 40 of the 3613 machines that it changes.",
    "",
    "WAVE  MACHINES                   REACHED  HEALTHY  FAILED  SILENT  LEFT OUT  STATE",
    "1     2 canaries                 2        2        0       0       0         passed 00:21 UTC",
    "2     412 in *.west.example.com  38       30       2       0       3 off     halted by web7.west.example.com and others",
    "3     3199 (the rest)            0        0        0       0       0         not begun",
    "",
    'web7.west.example.com and 1 more failed: service nginx: unknown directive "ssl_sesion_cache"\\u001b[2J',
    "3571 machines keep version 11.",
    "Next: run `vigocli rollout abort` or publish a fix with --staged. To continue anyway, run vigocli rollout resume.",
    "",
  ]);
});

test.each([[null], [haltedRollout]])(
  "the status names a newer rollout that this server does not serve",
  async (rollout) => {
    const { out } = await runAt("rollout status", () => json({ type: "rollout", rollout, unserved: 13 }));
    expect(out).toContain("Version 13 was published in waves, and this server does not serve it yet");
    expect(out).not.toContain("No rollout");
  },
);

test.each([
  [{}, /This server lacks the base, version 11.*\nNext: run `vigocli config rollback`/u],
  [{ isFetchingBase: true }, /still fetching the base, version 11.*\nNext: run `vigocli rollout abort` once/u],
])("the status names a base that is not here, although no machine waits (%j)", async (fetching, text) => {
  const rollout = { ...haltedRollout, keeping: 0, lacksBase: true, ...fetching };
  expect((await runAt("rollout status", () => json({ type: "rollout", rollout }))).out).toMatch(text);
});

test("--wait does not take an older rollout for a newer one that is not served yet", async () => {
  const answers = [{ rollout: null, unserved: 12 }];
  const { code } = await runAt("rollout status --wait", () =>
    json({ type: "rollout", ...(answers.shift() ?? { rollout: haltedRollout }) }),
  );
  expect(code).toBe(7);
});

/** Publishes version 12 with --wait. The server then gives these statuses in turn; `away` is a restart. */
function waitFor(...statuses: (RolloutStatus | "away")[]): Promise<Run> {
  const rollout = {
    base: 11,
    waves: [],
    canaries: [],
    unwitnessed: [],
    irreversible: { resources: [], count: 0 },
    hasBudgets: true,
    unchanged: 0,
    leftOut: [],
  };
  const told = { version: 12, row: null, tree: "ab", isNew: true, unseen: null, dryRun: false, changes: [], more: 0 };
  return runAt(
    "config publish --staged --wait --yes",
    (verb) => {
      if (verb === "config-publish") return json({ type: "published", ...told, rollout });
      const status = statuses.shift() ?? "away";
      if (status === "away") throw new ClientRefused({ code: "UNREACHABLE", message: "Nobody listens." });
      return json({ type: "rollout", rollout: status });
    },
    { pause: async () => statuses.length > 0 },
  );
}

test("--wait outlasts a restart of its server, and ends with 0 only for its own finished rollout", async () => {
  const finished = await waitFor(running, "away", running, { ...running, state: "finished" });
  expect({ code: finished.code, input: finished.asked[0]?.input }).toMatchObject({
    code: 0,
    input: { staging: "staged" },
  });
  expect(finished.err.match(/Wave 2 of 3: 38 of 412 reached, 30 healthy so far \(the bake takes \d/gu)).toHaveLength(1);
  const halted = await waitFor(running, haltedRollout);
  expect(`${halted.code} ${halted.err}`).toMatch(/^7 .*ssl_sesion_cache.*ROLLOUT_HALTED.*rollout abort/su);
  expect((await waitFor({ ...running, state: "aborted" })).code).toBe(7);
  expect((await waitFor({ ...running, version: 13, state: "finished" })).code).toBe(7);
  expect((await waitFor({ ...running, version: 13, base: 12 })).code).toBe(0);
  expect((await waitFor(running)).code).toBe(5);
});

test("machines that have enrolled since the publish count toward the size of their wave", async () => {
  const grown = { ...running, waves: running.waves.map((wave) => ({ ...wave, machines: 3 })) };
  const { err } = await waitFor(grown, { ...grown, state: "finished" });
  const status = await runAt("rollout status", () => json({ type: "rollout", rollout: grown }));
  expect(err).toContain("Wave 2 of 3: 38 of 40 reached");
  expect(status.out).toContain("40 in *.west.example.com");
});

test("the check fails at a halt without quoting a machine, and warns of a bolt that holds the rollout", () => {
  const [halt, hold, calm] = [haltedRollout, { ...running, heldBy: ["west-1"] }, running].flatMap((rollout) =>
    rolloutFindings(statusReport({ rollout })),
  );
  expect(halt?.result).toBe("failed");
  expect(hold?.result).toBe("warning");
  expect(calm?.result).toBe("ok");
  expect(halt?.says).toBe("version 12 is halted in wave 2 of 3: web7.west.example.com and 1 more failed");
  expect(hold?.next).toContain("vigocli rollout skip west-1");
});

test.each<Partial<RolloutStatus>>([
  { heldBy: ["west-1"] },
  { unfitCanaries: [envoyReport(1).hostname] },
  { frozenBy: ["f"] },
  haltedRollout,
])("WV-132 a bolt that is cut off advises neither a skip nor a staged publish (%#)", (state) => {
  const advice = (more: object) =>
    rolloutFindings(statusReport({ rollout: { ...running, ...state, ...more } }))[0]?.next;
  expect(advice({})).toMatch(/skip|--staged/u);
  expect(advice({ isCutOff: true })).not.toMatch(/skip|--staged|--now/u);
});

test.each([
  [{ lacksBase: true }, /Then run `vigocli config rollback` with a version .* or publish a fix/u],
  [{ base: null }, /Then publish a fix/u],
])("a halt advises no abort that would be refused (%j)", (lack, text) => {
  const [finding] = rolloutFindings(statusReport({ rollout: { ...haltedRollout, ...lack } }));
  expect(finding?.next).toMatch(text);
  expect(finding?.next).not.toContain("abort");
});

test.each([
  ["frozenOn", /a freeze that is in force on west-1.*config freezes on bolt west-1/su],
  ["ignoredOn", /ignored on west-1 because of policy.accept.*on bolt west-1, and resume/su],
  ["frozenBy", /config unfreeze west-1\. .*publish again with --staged/su],
  ["unfitCanaries", /publish again with --staged/su],
  ["fetchingOn", /source files are still on their way at west-1.*config status/su],
  ["blockedOn", /west-1, which cannot write or lacks a file.*doctor on bolt west-1/su],
])("the status names what holds the rollout, and the next step (%s)", async (field, text) => {
  const rollout = { ...running, [field]: ["west-1"] };
  const { out, err } = await runAt("rollout status", () => json({ type: "rollout", rollout }));
  expect(out + err).toMatch(text);
});

test.each([
  [{}, false],
  [{ frozenBy: ["28045448772e"] }, true],
])("authors can publish unchanged files again only if the rollout is stuck (%j)", async (hold, isNew) => {
  const stacks = tempFolder();
  mkdirSync(join(stacks, "configcrates"));
  writeFileSync(join(stacks, "configcrates", "a.vgo"), "resources: [{file: /motd, content: hello}]");
  writeFileSync(join(stacks, "envoys.vgo"), '- {match: "*", crates: [a]}');
  writeFileSync(join(stacks, "rollout.vgo"), "waves: [{canaries: 1}, rest]");
  const bytes = encodePolicy(released(1, { policy: readOwnStacks(stacks).policy }));
  const live = { version: 12, tree: policyDigest(bytes), row: null, author: null, authorName: "east-1", comment: "" };
  const versions = [{ ...live, wallMs: 0, isLive: true, isHeld: true, refusedFor: null }];
  const { asked } = await runAt(`config publish --dry-run --stacks ${stacks}`, (verb) => {
    if (verb === "authors") return json({ type: "authors", isOn: true, signing: null });
    if (verb === "rollout-status") return json({ type: "rollout", rollout: { ...running, ...hold } });
    if (verb === "config-history") return json({ type: "policy-history", versions, older: 0 });
    if (verb === "config-export") return json({ type: "policy-export", version: 12, bytes, unseen: null });
    return json({ type: "refused", refusal: authorNeeded, row: null });
  });
  expect(asked.at(-1)?.verb).toBe(isNew ? "config-release" : "rollout-status");
});

test("a signed abort is not held up by bolts that are too old for the base", async () => {
  const { asked } = await runAt("rollout abort --dry-run", (verb, input) => {
    if (verb === "rollout-status") return json({ type: "rollout", rollout: haltedRollout });
    if (verb !== "config-export") return json({ type: "refused", refusal: authorNeeded, row: null });
    const version = JSON.stringify(input).includes('"11"') ? 11 : 12;
    const bytes = encodePolicy(released(version, { policy: policySaying(`version ${version}`) }));
    return json({ type: "policy-export", version, bytes, unseen: null });
  });
  const release = asked.find(({ verb }) => verb === "config-release");
  expect(release?.input).toMatchObject({ aborts: 12, leaveBehind: true, staging: "now" });
});

test("--wait does not end with 0 while the server cannot tell which machines have the version", async () => {
  const told = { version: 12, row: null, tree: "ab", isNew: true, unseen: null, dryRun: false, changes: [], more: 0 };
  const { code, err } = await runAt(
    "config publish --wait --yes",
    (verb, input) => {
      if (verb === "config-publish") return json({ type: "published", ...told });
      if (verb !== "envoys") return json({ type: "policy-status", live: null, bolts: [], complete: true });
      const envoys = JSON.stringify(input).includes("unknown") ? [envoyReport(1)] : [];
      return json({ type: "envoys", envoys, next: null, complete: true, vector: "", bolts: [] });
    },
    { pause: async () => false },
  );
  expect(`${code} ${err}`).toMatch(/^5 .*determine each machine's version/su);
});

test("--wait waits for the next run of a machine that had taken the aborted version back", async () => {
  const told = { version: 13, row: null, tree: "ab", isNew: true, unseen: null, dryRun: false, changes: [], more: 0 };
  const page = { next: null, complete: true, bolts: [] };
  const sick = { ...envoyReport(1), status: "degraded", policyState: "applied", lastRun: 1 } as const;
  let hasRun = false;
  const { code, err } = await runAt(
    "rollout abort --wait",
    (verb, input) => {
      if (verb === "rollout-abort") return json({ type: "published", ...told });
      if (verb === "run-show")
        return json({ type: "run", run: { ...runReport(1), refusedPolicy: 12 }, complete: true, bolts: [] });
      if (verb !== "envoys") return json({ type: "policy-status", live: null, bolts: [], complete: true });
      const envoys = !hasRun && JSON.stringify(input).includes("degraded") ? [sick] : [];
      return json({ type: "envoys", envoys, vector: "", ...page });
    },
    { pause: async () => (hasRun = true) },
  );
  expect(`${code} ${err}`).toMatch(/^0 .*Waiting for .*have version 13/su);
  expect(err).not.toContain("Failing");
});

test("--wait reads the last run of a failing machine once, by its number, and asks once for a run that is gone", async () => {
  const told = { version: 13, row: null, tree: "ab", isNew: true, unseen: null, dryRun: false, changes: [], more: 0 };
  const page = { next: null, complete: true, bolts: [] };
  const runs = [runReport(1), { ...runReport(2), refusedPolicy: 12 }, runReport(3)];
  let polls = 0;
  const lastRun = (): number => (polls < 3 ? 2 : 3);
  const { code, err, asked } = await runAt(
    "rollout abort --wait",
    (verb, input) => {
      if (verb === "rollout-abort") return json({ type: "published", ...told });
      if (verb === "runs") return json({ type: "runs", runs, ...page });
      if (verb === "run-failing")
        return json({ type: "run-failing", envoys: [], total: 0, publish: null, more: false, ...page });
      if (verb === "run-show") {
        const run = runs.find(({ number }) => number === (input as { number: number }).number);
        const refusal = { code: "RUN_UNKNOWN", message: "It is gone." } as const;
        return json(
          run === undefined ? { type: "refused", refusal, row: null } : { type: "run", run, complete: true, bolts: [] },
        );
      }
      if (verb !== "envoys") return json({ type: "policy-status", live: null, bolts: [], complete: true });
      const sick = envoyReport(1, { status: "degraded", lastRun: lastRun() });
      const without = envoyReport(2, { status: "degraded", lastRun: 9 });
      const envoys = JSON.stringify(input).includes("degraded") ? [sick, without] : [];
      return json({ type: "envoys", envoys, vector: "", ...page });
    },
    { pause: async () => ++polls > 0 },
  );
  expect(`${code} ${err}`).toMatch(/^0 .*Waiting for .*have version 13/su);
  expect(polls).toBe(3);
  const read = [2, 9, 3].map((number) => ({ verb: "run-show", input: { number } }));
  expect(asked.filter(({ verb }) => verb === "runs" || verb === "run-show")).toMatchObject(read);
});

test("a skip with --despite sends the codes", async () => {
  const line = "rollout skip west-1 --despite BOLT_CUT_OFF";
  const { asked } = await runAt(line, () => json({ type: "refused", refusal: baseLoading, row: null }));
  expect(asked).toMatchObject([{ verb: "rollout-skip", input: { despite: ["BOLT_CUT_OFF"] } }]);
});

test("--wait without waves ends with 7 once another version is live", async () => {
  const told = { version: 12, row: null, tree: "ab", isNew: true, unseen: null, dryRun: false, changes: [], more: 0 };
  const live = { version: 13, row: null, tree: "cd" };
  const { code, err } = await runAt("config publish --wait --yes", (verb) =>
    json(
      verb === "config-publish"
        ? { type: "published", ...told }
        : { type: "policy-status", live, bolts: [], complete: true },
    ),
  );
  expect(`${code} ${err}`).toMatch(/^7 .*Version 12 was replaced/su);
});

test("status --wait shows the rollout that it has waited for, also if the next has begun", async () => {
  const later = [running];
  const { out } = await runAt("rollout status --wait -o json", () =>
    json({ type: "rollout", rollout: later.shift() ?? { ...running, version: 13, base: 12 } }),
  );
  expect(out).toMatch(/"version": ?12.*"state": ?"finished"/su);
});

test("a rollback, which would reach all machines at once, does not take --staged", async () => {
  expect(await runAt("config rollback 3 --staged --yes")).toMatchObject({ code: 2, asked: [] });
  const isTaken = (staging: string): boolean =>
    verbs["config-rollback"].input.safeParse({ version: "3", staging }).success;
  expect(isTaken("staged")).toBe(false);
  expect(isTaken("now")).toBe(true);
});

test("config explain asks again while the server reads the base, but not for ever", async () => {
  const explain = (busyTimes: number): Promise<Run> => {
    const unknown = { code: "ENVOY_UNKNOWN", message: "There is none." } as const;
    const answer = () => json({ type: "refused", row: null, refusal: busyTimes-- > 0 ? baseLoading : unknown });
    return runAt("config explain web3", answer, { pause: async () => true });
  };
  expect((await explain(2)).err).toContain("ENVOY_UNKNOWN");
  expect((await explain(Infinity)).err).toContain("BUSY");
});
