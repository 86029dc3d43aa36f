/** Dead bolts between simulated ones: takeover, adoption, return. */
import { expect, test } from "vitest";
import { servingBolts } from "../../../../../../sim/invariants/placements.ts";
import type { Verdict } from "../../../../../../sim/play/play.ts";
import { playLines } from "../../../../../support/play-lines.ts";

const three = [
  "name: three",
  "bolts: {count: 3, tier1: 2s, checkin: 5s}",
  "steps:",
  "  - {at: 0s, do: found, on: b1}",
  "  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}",
  '  - {at: 30s, do: enroll, on: b2, envoys: 10, hostname: "web{n}.b1.example.com"}',
];
const crash = (until: string): string => `  - {at: 60s, fault: crash, bolt: b1, until: ${until}}`;
const takeover = (at: string, on = "b2", id = "dead"): string =>
  `  - {at: ${at}, do: takeover, on: ${on}, bolt: b1, id: ${id}}`;

function ownersOf(verdict: Verdict): string[] {
  const { envoys, processes } = verdict.run.world;
  return envoys.map((envoy) => servingBolts(envoy, processes).map(({ name }) => name)).map((names) => names.join("+"));
}
const heldAt = (verdict: Verdict, bolt: string): number | undefined => verdict.run.bolt(bolt).bolt()?.ledger.held();
const marksOf = (verdict: Verdict, on: string): readonly string[] =>
  verdict.run
    .bolt(on)
    .status()
    ?.bolts.find(({ name }) => name === "b1")?.marks ?? [];

test("every agent holds a list of all bolts, and a new one when a bolt has joined", () => {
  const before = playLines([...three, "settle: 40s"]);
  const doors = (verdict: Verdict): number[] =>
    verdict.run.world.envoys.map(({ saved }) => saved?.fallback?.message.endpoints.length ?? 0);
  expect(new Set(doors(before))).toEqual(new Set([3]));
  const four = three.map((line) => line.replace("count: 3", "count: 4"));
  const after = playLines([...four, "  - {at: 60s, do: admit, bolts: [b4], by: b1}", "settle: 60s"]);
  expect(new Set(doors(after))).toEqual(new Set([4]));
});

test("a list names the owner, then active bolts, then drained ones", () => {
  for (const drained of ["b2", "b3"]) {
    const active = drained === "b2" ? "b3" : "b2";
    const there = three.map((line) => line.replace("enroll, on: b2", "enroll, on: b1"));
    const verdict = playLines([...there, `  - {at: 40s, do: drain, on: b1, bolt: ${drained}}`, "settle: 40s"]);
    const lists = verdict.run.world.envoys.map(({ saved }) =>
      saved?.fallback?.message.endpoints.map(({ bolt }) => verdict.run.world.byId(bolt)?.name),
    );
    expect(lists).toEqual(Array(10).fill(["b1", active, drained]));
  }
});

test("the first agent has a list with its enrollment, and is adopted though its owner dies at once", () => {
  const verdict = playLines([
    ...three.slice(0, -1),
    "  - {at: 30s, do: enroll, on: b2, hostname: web.b1.example.com}",
    "  - {at: 30050ms, fault: crash, bolt: b1}",
    takeover("60s"),
    "settle: 60s",
  ]);
  expect(verdict.violations).toEqual([]);
  expect(ownersOf(verdict)).toEqual([expect.stringMatching(/^b[23]$/u)]);
});

test("agents that know no bolt but a drained one are adopted there, and handed on to one they do not know", () => {
  const verdict = playLines([
    "name: last resort",
    "bolts: {count: 3, tier1: 2s, checkin: 5s}",
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    "  - {at: 1s, do: admit, bolts: [b2], by: b1}",
    '  - {at: 30s, do: enroll, on: b1, envoys: 10, hostname: "web{n}.b1.example.com"}',
    "  - {at: 40s, do: drain, on: b1, bolt: b2}",
    "  - {at: 60s, fault: crash, bolt: b1}",
    "  - {at: 70s, do: admit, bolts: [b3], by: b2}",
    takeover("90s"),
    "settle: 90s",
  ]);
  expect(verdict.violations).toEqual([]);
  expect(ownersOf(verdict)).toEqual(Array(10).fill("b3"));
});

test("in bytes with real signatures, and through a restart of the owner, the list stays what it was", () => {
  const restart = "  - {at: 60s, fault: restart, bolt: b1}";
  const verdict = playLines([...three, restart, "settle: 60s"], { inBytes: true, realCrypto: true });
  expect(verdict.violations).toEqual([]);
  const ranks = verdict.run.world.envoys.map(({ saved }) => saved?.fallback?.message.rank);
  const before = playLines([...three, "settle: 20s"], { inBytes: true, realCrypto: true });
  expect(ranks).toEqual(before.run.world.envoys.map(({ saved }) => saved?.fallback?.message.rank));
});

test("PL-10 PL-18 a dead bolt: its agents are adopted, it steps back, and takes envoys after its return", () => {
  const back = [crash("240s"), takeover("80s"), "  - {at: 300s, do: return, on: b3, bolt: b1, id: back}"];
  const verdict = playLines([...three, ...back, "settle: 120s"]);
  expect(verdict.violations).toEqual([]);
  expect(verdict.run.answers.get("back")).toBe("returned");
  expect(ownersOf(verdict).every((owner) => owner === "b2" || owner === "b3")).toBe(true);
  expect(heldAt(verdict, "b1")).toBe(0);
  expect((heldAt(verdict, "b2") ?? 0) + (heldAt(verdict, "b3") ?? 0)).toBe(10);
  expect(marksOf(verdict, "b2")).not.toContain("fenced");
  const home = playLines([...three, ...back, "  - {at: 330s, do: rebalance, on: b2}", "settle: 120s"]);
  expect(home.violations).toEqual([]);
  expect(heldAt(home, "b1")).toBe(10);
});

test("AD-20 a bolt that is heard, that is linked, or that was listened for too shortly is not dead", () => {
  const verdict = playLines([
    ...three,
    takeover("50s", "b2", "alive"),
    takeover("50s", "b1", "itself"),
    crash("200s"),
    takeover("62s", "b2", "fresh"),
    "  - {at: 75s, fault: restart, bolt: b2}",
    takeover("77s", "b2", "young"),
    takeover("90s", "b2", "dead"),
    "settle: 30s",
  ]);
  const { answers } = verdict.run;
  expect(["alive", "itself", "fresh", "young", "dead"].map((id) => answers.get(id))).toEqual([
    "NOT_DEAD",
    "TAKEOVER_SELF",
    "NOT_DEAD",
    "NOT_DEAD",
    "fenced",
  ]);
});

test("AD-20 a bolt that another one hears is not dead, and the refusal says who", () => {
  const cut = "  - {at: 60s, fault: bridge, groups: [[b1], [b2]], by: b3, until: 200s}";
  const verdict = playLines([...three, cut, takeover("90s"), "settle: 30s"]);
  expect(verdict.run.answers.get("dead")).toBe("NOT_DEAD");
});

test("PL-16 PL-3 a bolt that is cut off but alive keeps the agents beside it; each is served once", () => {
  const beside = three.map((line) => line.replace("envoys: 10", "envoys: 10, beside: b1"));
  const cut = "  - {at: 60s, fault: partition, groups: [[b1], [b2, b3]], until: 200s}";
  const kept = playLines([...beside, cut, takeover("90s"), "settle: 60s"]);
  expect(kept.violations).toEqual([]);
  expect(new Set(ownersOf(kept))).toEqual(new Set(["b1"]));
  expect(marksOf(kept, "b3")).toContain("fenced");
  const away = playLines([...three, cut, takeover("90s"), "settle: 60s"]);
  expect(away.violations).toEqual([]);
  expect(ownersOf(away).every((owner) => owner === "b2" || owner === "b3")).toBe(true);
  expect(heldAt(away, "b1")).toBe(0);
});

test("VI-20 twin takeovers on two sides are lifted by one return", () => {
  const four = three.map((line) => line.replace("count: 3", "count: 4").replace("[b2, b3]", "[b2, b3, b4]"));
  const verdict = playLines([
    ...four,
    crash("200s"),
    "  - {at: 65s, fault: partition, groups: [[b1, b2], [b3, b4]], until: 150s}",
    takeover("90s", "b2", "one"),
    takeover("91s", "b3", "other"),
    "  - {at: 230s, do: return, on: b4, bolt: b1, id: back}",
    "  - {at: 240s, do: return, on: b4, bolt: b1, id: again}",
    "settle: 60s",
  ]);
  expect(verdict.violations).toEqual([]);
  const { answers } = verdict.run;
  expect(["one", "other", "back", "again"].map((id) => answers.get(id))).toEqual([
    "fenced",
    "fenced",
    "returned",
    "NOT_FENCED",
  ]);
  expect(marksOf(verdict, "b4")).not.toContain("fenced");
});

test("PL-16 a fenced bolt takes no offers, and a drain of one that is gone tells the other way", () => {
  const cut = "  - {at: 60s, fault: partition, groups: [[b1], [b2, b3]], until: 120s}";
  const verdict = playLines([
    ...three,
    '  - {at: 30s, do: enroll, on: b2, envoys: 1, hostname: "db{n}.b2.example.com"}',
    cut,
    takeover("90s"),
    "  - {at: 95s, do: drain, on: b2, bolt: b1, id: gone}",
    "  - {at: 150s, do: reassign, on: b3, envoy: db1.b2.example.com, from: b2, to: b1, id: offer}",
    "settle: 30s",
  ]);
  expect(verdict.run.answers.get("gone")).toBe("NO_ANSWER");
  expect(verdict.run.answers.get("offer")).toBe("TARGET_FENCED");
});

test("PL-26 a removed bolt's agents are adopted without a takeover, and one that is ordered says so", () => {
  const removal = "  - {at: 60s, do: remove, on: b2, bolt: b1, id: young}";
  const elder = three.map((line) =>
    line.replace("found, on: b1", "found, on: b2").replace("[b2, b3], by: b1", "[b1, b3], by: b2"),
  );
  const verdict = playLines([...elder, removal, takeover("70s"), "settle: 60s"]);
  expect(verdict.violations).toEqual([]);
  expect(verdict.run.answers.get("young")).toBe("removed");
  expect(verdict.run.answers.get("dead")).toBe("BOLT_GONE");
  expect(ownersOf(verdict).every((owner) => owner === "b2" || owner === "b3")).toBe(true);
});

test("PL-26 PL-18 a bolt whose removal is undone hears of it, and counts those alone who are still there", () => {
  const story = [
    ...three.slice(0, 4),
    "  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}",
    '  - {at: 30s, do: enroll, on: b1, envoys: 10, hostname: "web{n}.b3.example.com"}',
    "  - {at: 50s, fault: agent-crash, envoys: web1.b3.example.com, until: 150s}",
    '  - {at: 50s, do: claim, bolt: b2, patterns: ["*.b2.example.com", "*.b2.example.org"]}',
    "  - {at: 55s, do: mark, bolt: b2, as: honest}",
    "  - {at: 60s, do: remove, on: b2, bolt: b3}",
    "  - {at: 120s, do: remove, on: b1, bolt: b2, cut: honest}",
  ];
  const verdict = playLines([...story, "settle: 60s"]);
  expect(verdict.violations).toEqual([]);
  expect(verdict.run.bolt("b3").status()?.phase).toBe("member");
  expect(heldAt(verdict, "b1")).toBe(9);
  expect(heldAt(verdict, "b3")).toBe(1);
  const before = playLines([...story.slice(0, -1), "settle: 60s"]);
  expect(before.run.bolt("b3").status()?.phase).toBe("removed");
});

test("PL-18 a bolt put back to before its drain sees others tell of its envoys, and is shown the receipts", () => {
  const verdict = playLines([
    ...three,
    "  - {at: 50s, fault: keep-image, bolt: b1, as: before}",
    "  - {at: 60s, do: drain, on: b1, bolt: b1, to: b2}",
    "  - {at: 120s, fault: old-image, bolt: b1, image: before}",
    "settle: 60s",
  ]);
  expect(verdict.violations).toEqual([]);
  expect(heldAt(verdict, "b1")).toBe(0);
  expect(heldAt(verdict, "b2")).toBe(10);
});
