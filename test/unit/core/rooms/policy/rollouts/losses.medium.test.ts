/** Ephemeral machines that go during a rollout. */
import { expect, test } from "vitest";
import { nextStepOf, remarksOf } from "../../../../../../src/adapters/status/rollout-text.ts";
import { GroupRollout } from "../../../../../support/group-rollout.ts";

const ways = ["agent-leave", "agent-crash"] as const;

test.each(ways)("WV-127 after %s a canary gets one substitute, for which all bolts wait", (how) => {
  const fleet = new GroupRollout({ "web.b1": 2, "api.b2": 2 }).publish({ bake: "40s" });
  const [lost] = fleet.end(fleet.holding(2), how);
  fleet.until(({ substitutes }) => substitutes !== undefined).pass(15);
  const [substitute, ...others] = fleet.holding(2).map(({ hostname }) => hostname);
  expect(others).toEqual([]);
  expect(fleet.status).toMatchObject({
    wave: 1,
    pause: { hostnames: [lost] },
    canaries: [{ hostname: substitute, state: "baking" }],
  });
  expect(fleet.outcome()).toMatchObject({ state: "finished", went: 1, substitutes: [{ lost, substitute }] });
  expect(remarksOf(fleet.status)).toContain(`${lost} went away, and ${substitute} took its place.`);
});

test("WV-127 a second loss halts, also after a restart of the bolt, and a resume goes on", () => {
  const fleet = new GroupRollout({ "web.b1": 3 }).publish();
  fleet.end(fleet.holding(2));
  fleet.pass(3).play({ fault: "restart", bolt: "b1" });
  const hostnames = fleet.end(fleet.pass(15).holding(2));
  expect(fleet.pass(2).status.halts).toMatchObject([{ why: "silent", wave: 1, hostnames }]);
  expect(remarksOf(fleet.status)[0]).toContain(`${hostnames[0]} signed off`);
  expect(nextStepOf(fleet.status)).not.toContain("wait");
  expect(fleet.holding(1)).toHaveLength(1);
  fleet.play({ do: "rollout-resume", on: "b1" });
  expect(fleet.outcome()).toMatchObject({ state: "finished", went: 2 });
});

test.each([
  { seconds: 5, meanwhile: "running" },
  { seconds: 40, meanwhile: "halted" },
])(
  "WV-127 in a group of one, the replacement that boots after $seconds s is the substitute",
  ({ seconds, meanwhile }) => {
    const fleet = new GroupRollout({ "web.b1": 1 }).publish();
    fleet.end(fleet.holding(2));
    expect(fleet.pass(seconds).status.state).toBe(meanwhile);
    const [{ hostname: substitute } = {}] = fleet.boot("web");
    expect(fleet.pass(8).outcome()).toMatchObject({ state: "finished", substitutes: [{ substitute }] });
  },
);

test("WV-127 a canary that was killed just before the publish gets a substitute too", () => {
  const fleet = new GroupRollout({ "web.b1": 1 });
  fleet.end(fleet.holding(1), "agent-crash");
  fleet.publish().boot("web");
  expect(fleet.outcome()).toMatchObject({ state: "finished", substitutes: [{}] });
});

test("WV-128 a canary that goes after a failed run, or under a strict plan, halts", () => {
  const failed = new GroupRollout({ "web.b1": 2 }).publish({ bake: "1m" }, { harm: { does: "fails", after: "5s" } });
  failed.until(({ waves }) => waves[0]?.failed === 1);
  for (const fleet of [failed, new GroupRollout({ "web.b1": 2 }).publish({ tolerate: 0 })]) {
    const hostnames = fleet.end(fleet.holding(2));
    expect(fleet.pass(30).status.halts).toMatchObject([{ hostnames }]);
    expect(fleet.holding(2)).toEqual([]);
  }
});

test.each([
  { how: "agent-leave", count: 3, state: "finished" },
  { how: "agent-leave", count: 4, state: "halted" },
  { how: "agent-crash", count: 1, state: "finished" },
  { how: "agent-crash", count: 2, state: "halted" },
] as const)("WV-128 after $how of $count of 7 machines, the rollout is $state", ({ how, count, state }) => {
  const fleet = new GroupRollout({ "web.b1": 7 }).publish();
  const canaries = fleet.holding(2);
  fleet.until(({ waves }) => waves[1]?.applied === 6);
  fleet.end(
    fleet
      .holding(2)
      .filter((one) => !canaries.includes(one))
      .slice(0, count),
    how,
  );
  expect(fleet.outcome().state).toBe(state);
  expect(fleet.pass(30).status).toMatchObject({ state, went: count });
});

test("WV-128 machines that do not sign off are counted across roles and bolts", () => {
  const waves = [{ match: ["*.web.*.example.com", "*.api.*.example.com"] }, { rest: true, bake: "1h" }];
  const fleet = new GroupRollout({ "web.b1": 2, "api.b2": 2, "job.b1": 1 }).publish({ waves });
  const kill = (role: string): unknown =>
    fleet.end(
      fleet
        .holding(2)
        .filter(({ hostname }) => hostname.includes(role))
        .slice(1),
      "agent-crash",
    );
  fleet.until(({ wave }) => wave === 2);
  kill("web");
  expect(fleet.pass(35).status).toMatchObject({ state: "running", went: 1 });
  kill("api");
  expect(fleet.outcome().state).toBe("halted");
});

test("WV-128 a version that ends one small group after the other is halted", () => {
  const fleet = new GroupRollout({ "web.b1": 1, "api.b1": 1, "job.b1": 1, "mail.b1": 1 });
  const harm = { does: "gets-replaced", after: "3s", envoys: "*.[ajm]*.b1.example.com" };
  fleet.publish({ waves: [{ match: ["*.web.b1.example.com"] }, "rest"] }, { harm });
  expect(fleet.outcome()).toMatchObject({ state: "halted", went: 2 });
});

test("WV-127 a canary whose only substitute was dead halts, and a restart of the bolt does not end that", () => {
  const fleet = new GroupRollout({ "web.b1": 2 }).publish();
  fleet.end(fleet.holding(1), "agent-crash");
  const hostnames = fleet.end(fleet.holding(2));
  const { halts } = fleet.outcome();
  expect(halts).toMatchObject([{ hostnames }]);
  fleet.pass(30).play({ fault: "restart", bolt: "b1" });
  expect(fleet.pass(10).status.halts).toEqual(halts);
});

test("WV-127 a substitute keeps its place when its bolt is drained", () => {
  const fleet = new GroupRollout({ "web.b1": 2, "api.b2": 2 }).publish();
  const [lost] = fleet.end(fleet.holding(2));
  const bolt = lost?.split(".")[2];
  fleet.pass(4).play({ do: "drain", on: bolt, bolt });
  expect(fleet.outcome()).toMatchObject({ state: "finished", substitutes: [{ lost }] });
});

test("WV-127 a slow drain that moves a living substitute of a later wave halts nothing", () => {
  const fleet = new GroupRollout({ "web.b1": 12, "api.b2": 1 });
  fleet.publish({ waves: [{ match: ["*.api.b2.example.com"] }, { rest: true, bake: "3m" }] });
  fleet.until(({ waves }) => waves[1]?.applied === 12);
  const [lost] = fleet.end(
    fleet
      .holding(2)
      .filter(({ hostname }) => hostname.includes(".web."))
      .slice(0, 1),
  );
  fleet.until(({ substitutes }) => substitutes !== undefined);
  fleet.play({ fault: "delay", by: "800ms" });
  fleet.play({ do: "drain", on: "b1", bolt: "b1", rate: 1 });
  expect(fleet.outcome()).toMatchObject({ state: "finished", substitutes: [{ lost }] });
});

test("WV-127 a halt for a lost substitute stands when its bolt is drained", () => {
  const fleet = new GroupRollout({ "web.b1": 2, "api.b2": 1 });
  const harm = { does: "gets-replaced", after: "4s", signs_off: true, envoys: "*.web.b1.example.com" };
  fleet.publish({ waves: [{ match: ["*.api.b2.example.com"] }, "rest"] }, { harm });
  const { halts } = fleet.outcome();
  expect(fleet.status).toMatchObject({ state: "halted", wave: 2, substitutes: [{}] });
  fleet.play({ do: "drain", on: "b1", bolt: "b1" });
  expect(fleet.pass(60).status).toMatchObject({ state: "halted", halts });
});

test("WV-128 a later version with the same catalog does not let a role lose one more", () => {
  const fleet = new GroupRollout({ "web.b1": 4 }).publish({}, { harm: { does: "gets-replaced", after: "15s" } });
  fleet
    .until(({ substitutes }) => substitutes !== undefined)
    .pass(3)
    .publish({ bake: "30s" });
  expect(fleet.outcome()).toMatchObject({ version: 3, state: "halted", went: 2 });
});
