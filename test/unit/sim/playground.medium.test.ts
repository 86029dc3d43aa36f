/** What clicks write into a scenario, what the picture then shows, and what the playground refuses. */
import { expect, test } from "vitest";
import { parse } from "yaml";
import { applyClick, type Click } from "../../../sim/playground/clicks.ts";
import { playText } from "../../../sim/playground/play-text.ts";
import { withItem, withKey } from "../../../sim/playground/yaml-edits.ts";
import { fieldAt, linkFaultsAt, machinesAt, rosterGroups, strikes } from "../../../sim/report/snapshot.ts";

const base = `name: four
bolts: {count: 4, tier1: 5s, checkin: 5s}
settle: 30s
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 2s, do: publish, on: b1, says: first}
  - {at: 3s, do: enroll, on: [b1, b2], hostname: "web.{name}.example.com"}
`;

function played(text: string) {
  const outcome = playText(text);
  if (outcome.type !== "played") throw new Error(JSON.stringify(outcome));
  return outcome;
}

/** Clicks at 10 s, 20 s and so on. */
function clicked(text: string, ...clicks: Click[]) {
  return played(
    clicks.reduce((soFar, click, at) => applyClick(soFar, played(soFar).history, (at + 1) * 10e6, click), text),
  );
}

const publish = { type: "publish", bolt: "b1", isBad: false, isStaged: false } as const;

test("a publish on an isolated bolt splits the rosters, and the heal merges them", () => {
  const { history, report } = clicked(base, { type: "isolate", bolt: "b1" }, publish, { type: "heal" });
  const groups = (s: number) => rosterGroups(history, s * 1e6).map(({ letter, bolts }) => letter + bolts.join(""));
  expect({ cut: groups(15), written: groups(25), healed: groups(59) }).toEqual({
    cut: ["A0123"],
    written: ["A123", "B0"],
    healed: ["A0123"],
  });
  expect(machinesAt(history, 29e6)).toMatchObject([
    { bolt: 0, version: 2 },
    { bolt: 1, version: 1 },
  ]);
  expect(report.violations).toEqual([]);
  expect(report.unjudged).toBeUndefined();
});

test.each([
  ["partition, groups: [[b1, b2], [b3, b4]]", "14 23 24 32 41 42"],
  ["isolate, bolts: b3", "23 32 34 43"],
  ["one-way, from: [b3, b4], to: b1", "41"],
  ["loss, share: 10%", ""],
  ["partition, groups: [[b2], [b4]]", "13 24 31 42"],
])("a click on the link of b1 and b3 under %s leaves faults on: %s", (fault, left) => {
  const text = `${base}  - {at: 5s, fault: ${fault}, until: 20s}`;
  const { history } = clicked(text, { type: "link", bolt: "b1", peer: "b3" });
  const bolts = [0, 1, 2, 3];
  const struck = (s: number) =>
    bolts.flatMap((a) =>
      bolts
        .filter((b) => a !== b && linkFaultsAt(history, s * 1e6).some((one) => strikes(one, a, b)))
        .map((b) => `${a + 1}${b + 1}`),
    );
  expect(struck(11).join(" ")).toBe(left);
  expect(struck(21)).toEqual(left.includes("13") ? ["13", "31"] : []);
});

test("a site stays cut off when a link between bolts is healed", () => {
  const text = `${base.replace("hostname", "site: shop, hostname")}  - {at: 5s, fault: isolate, bolts: b1}`;
  const edited = applyClick(text, played(text).history, 10e6, { type: "link", bolt: "b1", peer: "b2" });
  expect(edited).toContain("groups: [[b1], [b3, b4, shop]]");
});

test("the heal of a swizzle keeps the past", () => {
  const { history } = clicked(`${base}  - {at: 4s, fault: swizzle, bolts: [b1, b2], until: 20s}`, { type: "heal" });
  expect(new Set(history.links.map(({ fromUs }) => fromUs))).toEqual(new Set([4e6, 8e6]));
  expect(linkFaultsAt(history, 11e6)).toEqual([]);
});

test("a click keeps the comments among further servers, and writes nothing for an unknown bolt", () => {
  const text = base.replace("count: 4", "count: 4, also: [one, # kept\n  two]");
  const { history } = played(text);
  expect(applyClick(text, history, 10e6, { type: "race", bolt: "b1" })).toContain("# kept\n  two, x1, y1]");
  expect(applyClick(text, history, 10e6, { type: "crash", bolt: "b9" })).toBe(text);
});

test.each([
  ["half typed", 'seed: "4\nname: mine\n'],
  ["too long", `seed: 4\n#${"x".repeat(100_000)}`],
  ["too deep", `a:\n${"- ".repeat(10_000)}x\nseed: 4`],
])("a text that is %s is not edited", (_, text) => {
  expect(withKey(text, [], "seed", 7) === text).toBe(true);
});

test("each race admits one of its two joiners", () => {
  const { history } = clicked(base, { type: "race", bolt: "b1" }, { type: "race", bolt: "b2" });
  expect(history.bolts.slice(4)).toEqual(["x1", "y1", "x2", "y2"]);
  expect(rosterGroups(history, 40e6).map(({ bolts }) => bolts.length)).toEqual([6]);
  expect(history.story.filter(({ text }) => text.includes("TOKEN_SPENT"))).toHaveLength(2);
});

test("joiners race in the spanner of the chosen bolt", () => {
  const two = base.replace("bolts: [b2, b3, b4], by: b1}", "bolts: b2, by: b1}\n  - {at: 1s, do: found, on: b3}");
  const { history } = clicked(two, { type: "race", bolt: "b3" });
  expect(history.story.flatMap(({ text }) => /TOKEN_SPENT|WRONG_SPANNER/u.exec(text) ?? [])).toEqual(["TOKEN_SPENT"]);
});

test("a bad version fails on all machines, and in waves only on its canary", () => {
  const healths = (isStaged: boolean) =>
    machinesAt(clicked(base, { ...publish, isBad: true, isStaged }).history, 40e6).map(({ health }) => health);
  expect(healths(false)).toEqual(["failing", "failing"]);
  expect(healths(true).sort()).toEqual(["failing", "ok"]);
});

test.for([
  [{ type: "crash", bolt: "b2" }, "b2 is down"],
  [{ type: "isolate", bolt: "b2" }, "links are cut"],
  [{ type: "link", bolt: "b1", peer: "b2" }, "links are cut"],
] as const)("what comes of %j is no violation, though vigosim run fails it", ([click, fault]) => {
  const { report, history, standing } = clicked(`expect: [{finally: {that: every link is up}}]\n${base}`, click);
  expect([report.ok, history.violations, standing.faults]).toEqual([false, [], [fault]]);
});

test("an expectation that is also unmet without the crash stays a violation", () => {
  const { history, standing } = clicked(`expect: [{finally: {on: b1, serves: 9}}]\n${base}`, {
    type: "crash",
    bolt: "b2",
  });
  expect(history.violations.map(({ text }) => text)).toEqual([expect.stringContaining("serves 9")]);
  expect(standing.effects).toEqual(["1 machine waits for b2"]);
});

test("the machines of a bolt that is down wait, and vigosim run passes too", () => {
  const { report, history, standing } = clicked(base, { type: "crash", bolt: "b1" });
  expect([report.ok, history.violations, standing.effects]).toEqual([true, [], ["1 machine waits for b1"]]);
});

test("the machine of a crashed bolt is unserved until the bolt is started", () => {
  const { history } = clicked(base, { type: "crash", bolt: "b1" }, { type: "start", bolt: "b1" });
  const at = (us: number) => `${fieldAt(history, 0, "process", us)} ${machinesAt(history, us)[0]?.health}`;
  expect(at(19e6)).toBe("down unserved");
  expect(at(50e6)).toBe("running ok");
});

test.each([
  "steps:\n  - {at: 1s,   until: 9s} # kept\n\n# kept too\nname: a\n",
  "name: a\nsteps:\n- at: 1s\n  groups:\n  - [b1]\n  - - b2 # kept",
  "---\nsteps:\n    -   at: 1s\n        says: |\n          two\n          lines\nname: a # kept\n...\n",
  "steps: [{at: 1s,},  # kept\n  ]\nseed:\n  4\n",
  '{"steps": [{"at": "1s", "until": "9s"}]} # kept',
])("edits keep the rest of a text as it was written: %j", (text) => {
  const edited = withKey(
    withItem(withKey(text, ["steps", 0], "until", "2s"), ["steps"], { on: "a: b" }),
    [],
    "seed",
    7,
  );
  const before = parse(text) as { steps: object[] };
  expect(parse(edited)).toEqual({ ...before, seed: 7, steps: [{ ...before.steps[0], until: "2s" }, { on: "a: b" }] });
  expect(edited).toContain("# kept");
});

test.each([
  ["16 servers", base.replace("count: 4", "count: 17")],
  ["1000 machines", base.replace("hostname", "envoys: 501, hostname")],
  ["100000 characters", `${base}#${"x".repeat(100_000)}`],
  ["repetitions", `${base}  - {at: 5s, fault: flapping, groups: [[b1], [b2]], every: 1s, until: 5h}`],
  ["earlier release", `${base}  - {at: 5s, do: downgrade, bolts: b1}`],
])("the refusal for %s names the command that plays the scenario", (cause, text) => {
  expect(JSON.stringify(playText(text))).toMatch(new RegExp(`"refused".*${cause}.*vigosim run scenario.yaml`, "u"));
});
