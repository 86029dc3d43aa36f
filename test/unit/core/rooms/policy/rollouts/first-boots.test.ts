/** New machines that start on the candidate. */
import { expect, test } from "vitest";
import type { SimEnvoy } from "../../../../../../sim/world/envoy.ts";
import { GroupRollout } from "../../../../../support/group-rollout.ts";

const breaksBoots = { harm: { does: "fails", first_boot: true } };
const inLastWave = (fleet: GroupRollout): GroupRollout => fleet.until(({ wave }) => wave === 2).pass(1);
const areFailing = (machines: readonly SimEnvoy[]): boolean[] => machines.map(({ machine }) => machine.isFailing);

test("WV-129 the result names the roles in which no first boot was seen", () => {
  const fleet = new GroupRollout({ "web.b1": 1, "api.b2": 1, "job.b1": 1 }).publish({
    waves: [{ match: ["*.web.b1.example.com"] }, "rest"],
  });
  expect(fleet.holding(1)).not.toContain(inLastWave(fleet).boot("web")[0]);
  fleet.boot("job");
  expect(fleet.outcome()).toMatchObject({
    state: "finished",
    withoutFirstBoot: ["{id}.api.b2.example.com", "{id}.job.b1.example.com"],
  });
});

test.each([{}, { tolerate: 2, budgets: true }])(
  "WV-129 with the plan %j, one machine of a scale-out fails its first boot, halts, and gets the base",
  (plan) => {
    const crates = { do: "publish-crates", lines: [{ match: "*", crates: ["base"] }] };
    const harm = { ...breaksBoots.harm, contains: "new" };
    const fleet = inLastWave(new GroupRollout({ "web.b1": 2 }, crates).publish(plan, { ...crates, harm }));
    const booted = fleet.boot("web", 3);
    expect(fleet.pass(10).status).toMatchObject({ state: "running", waves: [{}, { failed: 0 }] });
    expect(areFailing(booted).toSorted()).toEqual([false, false, true]);
    expect(fleet.outcome().halts).toMatchObject([
      { why: "failed", detail: expect.stringMatching(/^at its first boot, file /u) as unknown },
    ]);
    expect(fleet.pass(15).status.state).toBe("halted");
    expect(areFailing(booted)).toEqual([false, false, false]);
    const merge = { ...crates, on: "b1", staged: true, stacks: "checked" };
    expect(["new", "old"].map((says) => fleet.play({ ...merge, says }))).toEqual(["ROLLOUT_UNDECIDED", "published"]);
  },
);

test("WV-129 a failing first boot that the cloud ends is a failure, and no loss", () => {
  const fleet = inLastWave(new GroupRollout({ "web.b1": 2 }).publish({}, breaksBoots));
  const booted = fleet.boot("web");
  const hostnames = fleet.pass(4).end(booted);
  expect(fleet.outcome().halts).toMatchObject([{ why: "failed", hostnames }]);
});

test("WV-129 what fails at first boot on the base too halts nothing, and leaves the version untried", () => {
  const fleet = inLastWave(new GroupRollout({ "web.b1": 2 }, breaksBoots).publish({}, breaksBoots));
  const booted = fleet.boot("web");
  expect(fleet.outcome().state).toBe("finished");
  expect(areFailing(booted)).toEqual([true]);
  expect(fleet.status.withoutFirstBoot).toEqual(["{id}.web.b1.example.com"]);
});

test("WV-129 the second new machine that goes after a good first run halts, however many old ones have baked", () => {
  const fleet = new GroupRollout({ "web.b1": 4, "job.b1": 1 });
  const waves = [{ match: ["*.web.b1.example.com"] }, { rest: true, bake: "2m" }];
  inLastWave(fleet.publish({ waves }, { harm: { does: "gets-replaced", first_boot: true, after: "5s" } }));
  const states = [1, 2].map(() => fleet.boot("web").length > 0 && fleet.pass(12).status.state);
  expect(states).toEqual(["running", "halted"]);
});

test("WV-129 a new machine that begins to fail during its bake holds the finish", () => {
  const fleet = inLastWave(
    new GroupRollout({ "web.b1": 2 }).publish({}, { harm: { ...breaksBoots.harm, after: "5s" } }),
  );
  fleet.pass(15).boot("web");
  expect(fleet.outcome().state).toBe("halted");
});
