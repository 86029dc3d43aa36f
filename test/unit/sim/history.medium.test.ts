/** The history of a run, and the answers that a report draws from it. */
import { expect, test } from "vitest";
import { shippedScenario } from "../../../sim/host/files.ts";
import { changeAt, textAt, type History } from "../../../sim/report/history.ts";
import { recordHistory } from "../../../sim/report/record-history.ts";
import { firstQuestion, openQuestions, why } from "../../../sim/report/why.ts";
import { play, playUntil } from "../../../sim/play/play.ts";
import { openSecret } from "../../../src/core/driver/keys.ts";
import { required } from "../../../src/core/kernel/assert.ts";
import { toHex } from "../../../src/core/kernel/hex.ts";
import { playLines } from "../../support/play-lines.ts";
import { waitsAt } from "../../../sim/report/waits.ts";

const options = { seed: 1, inBytes: false, realCrypto: false, keepRecords: 0 };

function recorded(steps: readonly string[], rest = "settle: 15s", max?: number): ReturnType<typeof recordHistory> {
  const first = playLines([
    "name: three\nbolts: {count: 4, tier1: 2s, checkin: 2s}\nsteps:",
    ...["at: 0s, do: found, on: b1", "at: 1s, do: admit, bolts: [b2, b3], by: b1", ...steps].map((one) => `- {${one}}`),
    rest,
  ]);
  return recordHistory(first.run.scenario, options, first, max);
}

function answer(history: History, who: string, what: string, second: number): string {
  const topic = history.topics.findIndex(({ text }) => text.startsWith(what));
  return why(history, { who, topic, atUs: second * 1e6 })
    .map(({ text }) => text)
    .join("\n");
}

const publish = "at: 12s, do: publish, on: b1, says: new";

test("RP-1 a recorded run is the same run, and its history holds no secret", () => {
  const scenario = shippedScenario("admission/minter-restarted.yaml");
  const inBytes = { ...options, inBytes: true };
  const first = play(scenario, inBytes);
  const { verdict, history } = recordHistory(scenario, inBytes, first);
  expect({ fingerprint: verdict.fingerprint, violations: verdict.violations }).toEqual({
    fingerprint: first.fingerprint,
    violations: first.violations,
  });
  const secret = toHex(openSecret(required(verdict.run.recovery, "nobody founded").seed));
  expect(JSON.stringify(history).includes(secret)).toBe(false);
});

test("lanes show when faults were in force", () => {
  const { history } = recorded([
    "at: 5s, fault: flapping, groups: [[b1], [b2]], every: 2s, until: 12s",
    "at: 6s, fault: isolate, bolts: b3",
    "at: 7s, fault: crash, bolt: b2, until: 20s",
    "at: 14s, fault: heal",
  ]);
  const spans = history.faults.map((lane) =>
    lane.spans
      .flat()
      .map((us) => Number(us) / 1e6)
      .join(),
  );
  expect(spans).toEqual(["5,7,9,11", "6,14", "7,14", "14,14"]);
});

test("the state at a moment is that of the bolt's status then", () => {
  const { history, verdict } = recorded(["at: 10s, fault: power-cut, bolt: b3, until: 20s", publish]);
  const { peers, heard, fields } = required(history.states[1], "b2 has no history");
  const staleUs = peers[2]?.find(([, , text]) => history.texts[text]?.includes("stale"))?.[0] ?? 0;
  for (const atUs of [9e6, staleUs - 3_000, staleUs, 30e6]) {
    const seen = playUntil(verdict.run.scenario, options, atUs).bolt("b2").status()?.bolts[2];
    expect(textAt(history, peers[2], atUs).split(", by")[0]).toBe(seen?.marks.join(", ") || "fresh");
    expect((atUs - Number(changeAt(heard[2], atUs)?.[2])) / 1_000).toBeCloseTo(Number(seen?.ageMs), -1);
  }
  expect([11e6, 13e6].map((us) => textAt(history, fields["policy"], us))).toEqual(["none", "version 1: new"]);
  expect(textAt(history, history.states[2]?.fields["process"], 15e6)).toBe("down");
});

test.each([
  ["isolate, bolts: b3", 'dropped by the fault "isolate, bolts b3'],
  ["one-way, from: [b1, b2], to: b3", 'blocked by the fault "one-way'],
  ["crash, bolt: b3", 'b3 was down by the fault "crash'],
  ["pause, bolt: b3", 'unread while b3 was paused by the fault "pause'],
  ["delay, by: 9s, to: b3", 'still on the way, under the fault "delay'],
])("a row that does not come: %s", (fault, reason) => {
  const bystander = "at: 9s, fault: multicast-cut, to: b4";
  const { history } = recorded([bystander, `at: 11s, fault: ${fault}, until: 20s`, publish]);
  const [reasons] = answer(history, "b3", "policy", 15).split("All faults");
  expect(reasons).toMatch(/^b3 lacks policy version 1 .* It gets it at/u);
  expect(reasons).toContain(reason);
  expect(reasons).not.toContain("multicast-cut");
  expect(openQuestions(history, 15e6)[0]?.who).toBe("b3");
  expect(answer(history, "b3", "policy", 11)).toContain("Nobody had");
  expect(answer(history, "b3", "policy", 35)).toContain("b3 has had");
});

test.each(["mtu, bytes: 10", "loss, share: 100%", "corrupt, share: 100%"])("heartbeats under %s", (fault) => {
  const { history } = recorded(["at: 5s, fault: stream-cut", `at: 10s, fault: ${fault}`]);
  expect(answer(history, "b2", "heartbeats of b1", 20)).toContain(`by the fault "${fault.replace(":", "")}`);
});

test("the row of a policy comes, and its contents do not", () => {
  const { history } = recorded(["at: 12s, fault: stream-cut, from: b3", publish]);
  expect(openQuestions(history, 20e6)[0]?.who).toBe("b3");
  expect(answer(history, "b3", "policy", 20)).toMatch(/^b3 does not serve.*no stream to b1, b2: [^\n]*"stream-cut/su);
});

test("a join and an agent that do not get through", () => {
  const { history } = recorded(
    [
      "at: 3s, do: enroll, on: b1, hostname: web.b1.example.com, beside: b4",
      "at: 9s, fault: isolate, bolts: b4",
      "at: 10s, do: admit, bolts: b4, by: b1",
      publish,
    ],
    "settle: 60s",
  );
  expect(answer(history, "b1", '"join"', 20)).toMatch(/got 2 of .*b4 → b1.*cut by the fault "isolate/su);
  expect(answer(history, "web.b1.example.com", "policy", 70)).toMatch(/no answer: late.*isolate.*b1 has had policy/su);
});

test("of a long run the stretch around the violation is kept", () => {
  const { history } = recorded([], "expect: [{at: 1500s, expect: {bolt: b4, is: member}}]\nsettle: 3000s", 6_000);
  const moments = [1, history.fromUs, 1_500e6, history.untilUs, 3_000e6];
  expect(moments).toEqual(moments.toSorted((a, b) => a - b));
  expect(history.limits.join()).toContain("Of this long run, only");
  expect(textAt(history, history.states[3]?.fields["phase"], history.fromUs)).toContain("unadmitted");
});

test("a bolt that restarts at once is running since then", () => {
  const { history } = recorded(["at: 9s, fault: restart, bolt: b2"]);
  expect(changeAt(history.states[1]?.fields["process"], 12e6)?.[0]).toBe(9e6);
});

test("a row that arrives at a failing disk is not blamed on the network", () => {
  const { history } = recorded([
    "at: 9s, fault: multicast-cut, to: b3",
    "at: 11s, fault: disk-fsync, bolt: b3, until: 30s",
    publish,
  ]);
  const reasons = answer(history, "b3", "policy", 25);
  expect(reasons).toMatch(
    /The row reached b3 .* its disk does not store it.*\nThe disk of b3 has been "failed: fsync"/u,
  );
  expect(reasons).not.toContain("multicast-cut");
});

test("a policy that accept leaves out is named as such, and the expectation tells what was found", () => {
  const first = playLines([
    "name: wary\nbolts: {count: 3, tier1: 2s, each: {b3: {accept: [b1]}}}\nsettle: 15s\nsteps:",
    "- {at: 0s, do: found, on: b1}\n- {at: 1s, do: admit, bolts: [b2, b3], by: b1}",
    "- {at: 5s, do: publish, on: b1, says: old}\n- {at: 9s, do: publish, on: b2, says: new}",
    "expect: [{finally: {on: b3, gives: new}}]",
  ]);
  expect(first.violations.map(({ text }) => text)).toEqual(["does not hold at the end: on b3, gives new; it was old"]);
  const { history } = recordHistory(first.run.scenario, options, first);
  expect(answer(history, "b3", "policy version 2", 20)).toContain("takes only policies of b3, b1, not of b2");
  expect(answer(history, "b3", "policy version 1", 20)).toContain("b3 has had");
});

test("of an agent the outcomes are told before anything is chosen", () => {
  const { history } = recorded(["at: 3s, do: enroll, on: b1, hostname: web.b1.example.com"]);
  expect(why(history, { who: "web.b1.example.com", topic: -1, atUs: 10e6 })[0]?.text).toContain("last reached b1");
});

test("an agent that is refused is offered as a question, and one that is served is not", () => {
  const { history } = recorded([
    "at: 3s, do: enroll, on: b1, hostname: web.b1.example.com",
    "at: 5s, do: enroll, on: b1, hostname: stray.example.org",
  ]);
  const [first, ...others] = openQuestions(history, 10e6);
  expect([first?.who, ...others.map(({ who }) => who)]).toEqual(["stray.example.org", "b4"]);
  expect(why(history, required(first, "no question"))[1]?.text).toContain("NO_OWNER");
  expect(openQuestions(history, 4.5e6).map(({ who }) => who)).toEqual(["b4"]);
});

test("the spans of a step are told with their unit", () => {
  const { history } = recorded(["at: 3s, do: enroll, on: b1, hostname: web.b1.example.com, apart: 2s"]);
  expect(history.texts.find((text) => text.startsWith("step: enroll"))).toContain("apart 2s");
});

test("a report marks steps, and has the history of the machines that a violation of any oracle names", () => {
  const web = "web1.b1.example.com";
  const { verdict, history } = recorded([
    'at: 5s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"',
    "at: 8s, do: publish, on: b1, says: new",
    `at: 12s, do: reassign, on: b1, envoy: ${web}, from: b1, to: b2`,
    'at: 18s, fault: resource-fails, envoys: "web1.*", resource: file /etc/scenario',
    "at: 25s, fault: crash, bolt: b2",
    "at: 35s, do: takeover, on: b3, bolt: b2",
    `at: 90s, do: take-out, on: b3, envoy: ${web}`,
  ]);
  expect(history.steps.at(-1)).toMatchObject({ atUs: 90e6, label: "take-out", bolts: [2] });
  const own = { oracle: "mine", atUs: 100e6, event: 0, bolt: "", text: `Nobody likes ${web}.` };
  const { machines } = recordHistory(verdict.run.scenario, options, { ...verdict, violations: [own] });
  expect(machines.map(({ hostname }) => hostname)).toEqual([web]);
  const story = machines[0]?.entries.map(({ bolt, text }) => `${bolt} ${text}`).join("\n");
  const course = [
    "b1 enrolls it",
    "applies version 1: converged, 3 changed",
    "b2 takes it in a hand-over from b1",
    String.raw`takes the placement at b2 \(fence 0, generation 2\)`,
    "resource-fails",
    String.raw`applies version 1: degraded, 1 failed \(file /etc/scenario: no space`,
    "adopts it from b2",
    "removes it",
    "b3 answers take-out: taken-out; not asked: b2",
    "mine: Nobody likes",
  ];
  expect(story).toMatch(new RegExp(course.join(".*"), "su"));
});

test("the history of a machine has the faults of its site and the freezes that match it, and no others", () => {
  const { verdict } = recorded([
    "at: 5s, do: enroll, on: b1, hostname: till.b1.example.com, site: shop",
    "at: 5s, do: enroll, on: b1, hostname: desk.b1.example.com, site: office",
    "at: 8s, fault: partition, groups: [[b1, b2, b3], [shop]], until: 9s",
    "at: 10s, fault: isolate, bolts: office, until: 11s",
    'at: 12s, do: freeze, on: b1, pattern: "till*"',
    'at: 13s, do: freeze, on: b1, pattern: "desk*"',
  ]);
  const own = { oracle: "mine", atUs: 20e6, event: 0, bolt: "", text: "Nobody likes till.b1.example.com." };
  const [till] = recordHistory(verdict.run.scenario, options, { ...verdict, violations: [own] }).machines;
  const struck = till?.entries.filter(({ type, atUs }) => ["step", "fault"].includes(type) && atUs > 5e6);
  expect(struck?.map(({ atUs }) => atUs / 1e6)).toEqual([8, 12]);
});

test("a report opens at the bolt of its violation, and not at a server that never joined", () => {
  const { history } = recorded([], "settle: 30s\nexpect: [{at: 20s, expect: {on: b2, sees: b3, marked: [stale]}}]");
  expect(openQuestions(history, 20e6).map(({ who }) => who)).toEqual(["b4"]);
  expect(firstQuestion(history, 20e6).who).toBe("b2");
  expect(history.focus).toEqual({ bolt: 1, names: ["b2", "b3"] });
  expect(history.events.find(([, id]) => id === history.suspect)?.[3]).toBe(1);
});

test("after an unmet expectation about all bolts, a report opens at the one that lacks something", () => {
  const { history } = recorded(
    ["at: 10s, fault: isolate, bolts: b3, until: 25s", "at: 11s, do: publish, on: b2, says: new"],
    "settle: 30s\nexpect: [{at: 20s, expect: {that: one policy everywhere}}]",
  );
  expect(firstQuestion(history, 20e6).who).toBe("b3");
});

test("a machine that lacks a version leads to its bolt, and to the publish whose message was lost", () => {
  const { history } = recorded(
    [
      "at: 5s, do: publish, on: b1, says: first",
      "at: 6s, do: enroll, on: b3, hostname: web.b3.example.com",
      "at: 10s, fault: isolate, bolts: b3, until: 25s",
      "at: 11s, do: publish, on: b2, says: second",
    ],
    "settle: 30s\nexpect: [{at: 20s, expect: {version: second}}]",
  );
  const { who, topic } = firstQuestion(history, 20e6);
  expect([who, history.topics[topic]?.version]).toEqual(["b3", 2]);
  expect(history.events.find(([, id]) => id === history.suspect)?.[0]).toBeCloseTo(11e6, -6);
});

test("the fault that keeps a version from a bolt is named, whether or not the bolts have noticed the cut", () => {
  for (let tenths = 101; tenths < 140; tenths += 2) {
    const { history } = recorded([
      "at: 10s, fault: isolate, bolts: b3, until: 20s",
      `at: ${tenths / 10}s, do: publish, on: b3, says: new`,
    ]);
    for (const who of ["b1", "b2"])
      expect(answer(history, who, "policy version 1", tenths / 10 + 0.05), `${who} ${tenths}`).toMatch(
        /(?:stream was blocked|link was cut) by the fault "isolate/u,
      );
  }
});

test("a report shows an exchange that is open, and the event in which its wait began", () => {
  const { history } = recorded(
    [
      "at: 10s, fault: isolate, bolts: b2, until: 20s",
      "at: 11s, do: pin, on: b1, hostname: db.example.org, to: b3",
      "at: 19s, fault: disk-slow, bolt: b2, by: 15s, until: 40s",
    ],
    "settle: 60s\nexpect: [{at: 30s, expect: {on: b2, owner_of: db.example.org, is: b3}}]",
  );
  const waits = waitsAt(history, history.focus.bolt, 30e6);
  expect(waits.map(({ text }) => text)).toContainEqual(
    expect.stringMatching(
      /^b2 waits for its exchange with b\d since 2\d\.\d+ s: in the step storing.*disk.*gossip\/exchange\.ts/u,
    ),
  );
  expect(history.suspect).toBe(waits[0]?.event);
  expect(waitsAt(history, history.focus.bolt, 99e6)).toEqual([]);
});
