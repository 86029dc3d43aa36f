/** The judges of members, owners, invites and moves are shown wrong answers from a small spanner, and object. */
import { describe, expect, test } from "vitest";
import { fits, isValidPattern, sharedHostname } from "../../../../sim/promises/members/globs.ts";
import { loadScenario } from "../../../../sim/scenario/load.ts";
import { playUntil } from "../../../../sim/play/play.ts";
import type { ScenarioRun } from "../../../../sim/play/scenario-run.ts";
import { required } from "../../../../src/core/kernel/assert.ts";
import type { AdminAnswer, AdminRequest } from "../../../../src/core/protocol/admin.ts";

const spanner = `
name: two bolts and two machines
bolts: {count: 2, tier1: 2s, checkin: 4s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 5s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
`;

function begin(): ScenarioRun {
  const loaded = loadScenario(spanner, "spanner.yaml");
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
  return playUntil(loaded.scenario, { seed: 1, inBytes: false, realCrypto: false, keepRecords: 0 }, 15_000_000);
}

/** Sends a request to b1 without the model, and lets some time pass. */
function secretly(run: ScenarioRun, request: AdminRequest): AdminAnswer {
  const answers: AdminAnswer[] = [];
  run.world.ask(run.bolt("b1"), request, (answer) => answers.push(answer));
  run.world.run(run.world.loop.nowUs + 10_000_000);
  return required(answers[0], "b1 did not answer");
}

function objections({ checker }: ScenarioRun): string {
  return checker
    .violations()
    .map(({ oracle, text }) => `${oracle} ${text}`)
    .join("\n");
}

/** Tells the model that b1 gave this answer. */
function objectionsTo(run: ScenarioRun, request: AdminRequest, answer: AdminAnswer): string {
  run.model.onRequest(run.bolt("b1"), request)(answer);
  return objections(run);
}

describe("SM-9 the judges of members object to", () => {
  test("the wrong owner of a hostname, and not to the right one", () => {
    const run = begin();
    const request = { type: "route-explain", hostname: "db.b2.example.com" } as const;
    const answer = secretly(run, request);
    expect(objectionsTo(run, request, answer)).toBe("");
    const wrong =
      answer.type === "route" ? { ...answer, route: { ...answer.route, owner: run.bolt("b1").id } } : answer;
    expect(objectionsTo(run, request, wrong)).toMatch(/P8 .* wrong owner: "b1", not "b2"; b1 is active; b2 is active/u);
  });

  test("a spent invite that is shown as open", () => {
    const run = begin();
    const answer = secretly(run, { type: "invite-list" });
    const invites = answer.type === "invites" ? answer.invites.map((one) => ({ ...one, state: "open" as const })) : [];
    expect(objectionsTo(run, { type: "invite-list" }, { type: "invites", invites })).toMatch(/P6 .* wrong state/u);
  });

  test("a takeover of a bolt that is alive, and a refusal for an untrue reason", () => {
    const run = begin();
    const fenced = { type: "fenced", target: run.bolt("b2").id, row: null, dryRun: true } as const;
    expect(objectionsTo(run, { type: "takeover", bolt: "b2", dryRun: true }, fenced)).toMatch(/in spite of NOT_DEAD/u);
    const refused = { type: "refused", refusal: { code: "REMOVE_NEEDS_ELDER", message: "" }, row: null } as const;
    const removal = { type: "remove", bolt: "b2", cut: null, recovery: null, dryRun: false } as const;
    expect(objectionsTo(run, removal, refused)).toMatch(/REMOVE_NEEDS_ELDER, which is not true/u);
  });

  test("a bolt that is called drained while it has machines", () => {
    const run = begin();
    const report = {
      bolt: run.bolt("b1").id,
      state: "drained",
      left: 0,
      underway: 0,
      plan: [],
      stragglers: [],
    } as const;
    const request = { type: "drain", bolt: "b1", to: null, request: { type: "status" } } as const;
    const said = objectionsTo(run, request, { type: "drain", report });
    expect(said).toMatch(/P7 is drained .* 2 depend on it/u);
    expect(said).toMatch(/P2 shows its drain as drained/u);
  });

  test("a machine that nobody can find", () => {
    const lost = { type: "where", where: { found: null, missing: [] } } as const;
    expect(objectionsTo(begin(), { type: "where", envoy: "web1.b1.example.com" }, lost)).toMatch(
      /does not know where/u,
    );
  });

  test("a machine that is served by a bolt which has been removed", () => {
    const run = begin();
    const request = { type: "remove", bolt: "b2", cut: null, recovery: null, dryRun: false } as const;
    run.model.onRequest(run.bolt("b1"), request)(secretly(run, request));
    run.checker.check();
    const envoy = required(run.world.envoys[0], "no machine");
    const judge = required(run.world.onBoltReply, "the model does not listen");
    const seen: Parameters<typeof judge>[] = [];
    run.world.onBoltReply = (...all) => void seen.push(all);
    run.world.run(run.world.loop.nowUs + 10_000_000);
    const [, , checkIn, reply] = required(seen[0], "no check-in");
    judge(envoy, run.bolt("b1"), checkIn, reply);
    expect(objections(run)).toBe("");
    judge(envoy, run.bolt("b2"), checkIn, reply);
    expect(objections(run)).toMatch(/knows that it is out/u);
  });

  test("a move and a pin that nobody has ordered", () => {
    const run = begin();
    secretly(run, { type: "reassign", envoy: "web1.b1.example.com", from: "b1", to: "b2", dryRun: false });
    secretly(run, { type: "pin", hostname: "db.example.com", to: "b2", dryRun: false });
    run.checker.audit([], 0);
    expect(objections(run)).toMatch(/has handed web1.b1.example.com to b2, and no order/u);
    expect(objections(run)).toMatch(/pin was written without an order/u);
  });
});

test("the twin of patterns follows the manual", () => {
  expect(["*.org", "DB-?.*", "db-[0-1x].a.org"].filter((pattern) => !fits(pattern, "db-1.a.org"))).toEqual([]);
  expect(["*.net", "db-?", "db-[2-9].*"].filter((pattern) => fits(pattern, "db-1.a.org"))).toEqual([]);
  expect(["", "a[9-1]", "a[a-9]", "a[]", "*..org", "-*", `${"a".repeat(64)}*`].filter(isValidPattern)).toEqual([]);
  expect(sharedHostname("db-*.org", "*-prod.org")).toBe("db-prod.org");
  expect(sharedHostname("a?.b", "?-.b")).toBeNull();
});
