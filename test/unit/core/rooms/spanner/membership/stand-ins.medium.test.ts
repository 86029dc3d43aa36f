/** When a simulated bolt writes its STAND-INS row, and when it does not. */
import { expect, test } from "vitest";
import type { Verdict } from "../../../../../../sim/play/play.ts";
import { playLines } from "../../../../../support/play-lines.ts";
import { advance, askSim, ownersOf } from "../../../../../support/sim-fleet.ts";

function played(steps: readonly string[], each = "{}", count = 3): Verdict {
  const all = ["at: 0s, do: found, on: b1", "at: 1s, do: admit, bolts: [b2, b3], by: b1", ...steps];
  const head = ["name: stand-ins", `bolts: {count: ${count}, tier1: 2s, checkin: 5s, each: ${each}}`, "settle: 30s"];
  return playLines([...head, "steps:", ...all.map((step) => `  - {${step}}`)]);
}

/** All such rows on the disk of a bolt, as text. */
function rows({ run }: Verdict, on = "b1"): string[] {
  const name = (id: string): string => run.world.processes.find((one) => one.id === id)?.name ?? id;
  const held = run.bolt(on).disk.saved().rows;
  return held
    .map(({ message }) => message)
    .sort((a, b) => a.rank - b.rank)
    .flatMap(({ origin, body }) => {
      if (body.kind !== "stand-ins") return [];
      const to = body.preferred === null ? "" : ` to ${name(body.preferred)}`;
      const only = body.accepted === null ? "" : ` only ${body.accepted.map(name).join()}`;
      return `${name(origin)}${to}${only}${body.isSynchronous ? " sync" : ""}`;
    });
}

function restartWith(verdict: Verdict, bolt: string, policyAccept: readonly string[] | null): void {
  const server = verdict.run.bolt(bolt);
  server.crash(false);
  server.config = { ...server.config, policyAccept };
  server.start();
  advance(verdict, 30);
}

const drain = "at: 10s, do: drain, on: b3, bolt: b3";
const restart = "at: 20s, fault: stop, bolt: b3, until: 25s";
const activate = "at: 40s, do: drain-order, on: b1, bolt: b3, order: activate";
const accepting = "{b3: {accept: [b2]}}";

test("VI-27 default settings need no row, also for a drain or a standby", () => {
  expect(rows(played([drain, restart, activate], "{b1: {peers: {standby: b2}}}"))).toEqual([]);
});

test("VI-27 the target of a drain is told once, also across a restart, and ends with the drain", () => {
  expect(rows(played([`${drain}, to: b2`, restart, activate]))).toEqual(["b3 to b2", "b3"]);
});

test("VI-27 the row follows policy.accept, and the members that it names", () => {
  const verdict = played(["at: 10s, do: admit, bolts: [b4], by: b1"], "{b3: {accept: [b1, b4]}}", 4);
  restartWith(verdict, "b3", null);
  expect(rows(verdict)).toEqual(["b3 only b1", "b3 only b1,b4", "b3"]);
});

test("VI-27 a write that failed is made up for once the disk works", () => {
  const verdict = played([]);
  const server = verdict.run.bolt("b3");
  server.crash(false);
  server.config = { ...server.config, policyAccept: ["b2"] };
  server.disk.fault = "full";
  server.start();
  advance(verdict, 30);
  expect(rows(verdict)).toEqual([]);
  server.disk.fault = "none";
  restartWith(verdict, "b3", ["b2"]);
  expect(rows(verdict)).toEqual(["b3 only b2"]);
});

test("VI-27 a bolt that went back to the last release corrects its row when it is upgraded again", () => {
  const back = ["at: 20s, do: downgrade, bolts: [b3]", activate];
  expect(rows(played([`${drain}, to: b2`, ...back]))).toEqual(["b3 to b2"]);
  expect(rows(played([`${drain}, to: b2`, ...back, "at: 60s, do: upgrade, bolts: [b3]"]))).toEqual(["b3 to b2", "b3"]);
});

test("VI-27 two clones with different settings do not answer each other without end", () => {
  const verdict = played(["at: 10s, fault: clone, bolt: b3, as: twin"], accepting);
  restartWith(verdict, "twin", ["b1"]);
  advance(verdict, 300);
  expect(rows(verdict)).toContain("b3 only b1");
  expect(rows(verdict).length).toBeLessThan(5);
});

test("VI-27 a restored bolt corrects a row from after its backup", () => {
  const steps = [
    "at: 5s, do: backup, bolt: b3, as: old",
    `${drain}, to: b2`,
    "at: 30s, do: restore, bolt: b3, backup: old",
  ];
  expect(rows(played(steps))).toEqual(["b3 to b2", "b3"]);
});

const synchronous = "{b2: {peers: {standby: b3, sync: one}}}";

test("VI-27 a reload of sync is told, also while the standby is off", () => {
  const steps = ["at: 20s, fault: stop, bolt: b3", "at: 30s, do: set-sync, bolt: b2, sync: none"];
  expect(rows(played(steps, synchronous))).toEqual(["b2 sync", "b2"]);
});

test("VI-27 a row that waits for a standby which is off does not keep its primary from doing without", () => {
  const sync = (at: string, mode: string): string => `at: ${at}, do: set-sync, bolt: b2, sync: ${mode}`;
  const steps = ["at: 20s, fault: stop, bolt: b3", sync("30s", "one"), sync("60s", "none")];
  const verdict = played(steps, "{b2: {peers: {standby: b3}}}");
  expect([rows(verdict), verdict.run.bolt("b2").outline()?.isStalled]).toEqual([["b2 sync", "b2"], false]);
});

test("VI-27 `route explain` and the refusal name the stand-in, or say why there is none", () => {
  const explained = (verdict: Verdict): unknown =>
    askSim(verdict, "b1", { type: "route-explain", hostname: "new.b3.example.com" });
  expect(explained(played([], accepting))).toHaveProperty(
    "route.wouldChange.0",
    "If you drained bolt b3, no bolt would own this hostname, and the stand-in b2 would enroll it.",
  );
  expect(explained(played([drain], accepting))).toMatchObject({
    route: { owner: null, standIn: { name: "b2" }, wouldChange: [expect.stringContaining("bolt activate b3")] },
  });
  const steps = [
    drain,
    "at: 15s, do: drain, on: b1, bolt: b2",
    "at: 20s, do: enroll, on: b1, hostname: new.b3.example.com",
  ];
  const verdict = played(steps, accepting);
  const why: unknown = expect.stringContaining("its policy.accept allows no active bolt to stand in");
  expect(explained(verdict)).toMatchObject({ route: { because: why } });
  expect(explained(verdict)).not.toHaveProperty("route.standIn");
  expect([ownersOf(verdict), verdict.run.world.envoys[0]?.refusal]).toEqual([[""], "NO_OWNER"]);
});
