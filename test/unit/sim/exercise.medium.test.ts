/** The exercise at the end of a run passes in a sound spanner, and each of its steps objects to one that lies. */
import { expect, test } from "vitest";
import type { ScenarioRun } from "../../../sim/play/scenario-run.ts";
import type { AdminAnswer, AdminRequest } from "../../../src/core/protocol/admin.ts";
import type { EnvoyReport } from "../../../src/core/protocol/envoys.ts";
import type { ChangePreview } from "../../../src/core/protocol/server-changes.ts";
import { playLines } from "../../support/play-lines.ts";
import { dryRunOf } from "../../../sim/world/orders.ts";
import { simulatedOrder } from "../../../sim/world/order-words.ts";
import { routes } from "../../../src/programs/admin-api/gen/routes.ts";

const spanner = [
  "name: exercise",
  "bolts: {count: 3, tier1: 5s, checkin: 10s}",
  "settle: 1m",
  "steps:",
  "  - {at: 0s, do: found, on: b1}",
  "  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}",
  '  - {at: 5s, do: enroll, on: [b1, b2], envoys: 2, hostname: "web{n}.{name}.example.com"}',
  "  - {at: 9s, do: publish, on: b1, says: one}",
  "  - {at: 20s, fault: agent-crash, envoys: web2.b2.example.com}",
];

type Falsify = (run: ScenarioRun) => void;

const listing =
  (change: (row: EnvoyReport) => EnvoyReport[]): Falsify =>
  ({ world }) => {
    const ask = world.ask.bind(world);
    const changed = (answer: AdminAnswer): AdminAnswer =>
      answer.type === "envoys" ? { ...answer, envoys: answer.envoys.flatMap(change) } : answer;
    world.ask = (server, request, onAnswer) => ask(server, request, (answer) => onAnswer(changed(answer)));
  };

/** Orders of this type are confirmed, and not carried out. */
const ignoring =
  (type: AdminRequest["type"]): Falsify =>
  ({ world }) => {
    const ask = world.ask.bind(world);
    world.ask = (server, request, onAnswer) =>
      ask(server, (request.type === type && dryRunOf(request)) || request, onAnswer);
  };

const warning: Falsify = (run) => {
  const server = run.bolt("b2");
  const real = server.checkInputs.bind(server);
  server.checkInputs = () => ({ ...real(), hasDamagedRuns: true });
};

const previewing =
  (change: Partial<ChangePreview>): Falsify =>
  (run) => {
    const server = run.bolt("b2");
    const real = server.checkInputs.bind(server);
    server.checkInputs = () => {
      const { preview, ...inputs } = real();
      return { ...inputs, ...(preview && { preview: { ...preview, ...change } }) };
    };
  };

test("a spanner gets through the exercise with a bolt and a machine off, and a push is judged after moves", () => {
  const { violations, run } = playLines([
    ...spanner,
    "  - {at: 21s, do: reassign, on: b1, envoy: web1.b1.example.com, from: b1, to: b2}",
    "  - {at: 22s, fault: power-cut, bolt: b3}",
    "  - {at: 23s, fault: clock-jump, bolt: b2, by: -10m}",
    "  - {at: 24s, do: freeze, on: b1}",
    "exercise: [repair, list, enroll, publish, push, drain, remove, list, doctor]",
  ]);
  expect(violations).toEqual([]);
  for (const assertion of ["P11 the exercise", "P11 a drain", "P2 a push leaves no machine out"])
    expect(run.checker.assertions.get(assertion), assertion).toEqual({ judged: 1, skipped: 0 });
  const verbs = run.model.history.requests.flatMap(({ request }) => simulatedOrder(request)?.verb ?? []);
  expect(Object.keys(routes), "the verbs of real journals").toEqual(expect.arrayContaining(verbs));
});

test("a scenario that asks for no exercise gets none", () => {
  const { simulatedMs, run } = playLines(spanner);
  expect({ simulatedMs, events: run.model.history.events.length }).toEqual({ simulatedMs: 80_000, events: 5 });
});

test.each<[string, string, Falsify]>([
  ["list", "lacks web2.b2.example.com, which is off", listing((row) => (row.reachability === "online" ? [row] : []))],
  ["list", "as online, and it is off", listing((row) => [{ ...row, reachability: "online" }])],
  ["list", "twice", listing((row) => [row, { ...row }])],
  ["enroll", "is not served", ignoring("pin")],
  ["publish", "does not serve the version", ignoring("config-publish")],
  ["drain", "does not leave", ignoring("drain")],
  ["remove", "is not told of its removal", ignoring("take-out")],
  ["doctor", "the check run history of b2", warning],
  [
    "doctor",
    "the check owners",
    previewing({ unowned: { machines: ["web1.b1.example.com"], groups: [], patterns: [] } }),
  ],
  ["doctor", "the check machine addresses", previewing({ strandedMachines: ["web2.b2.example.com"] })],
])("SM-9 P11 the step %s finds: %s", (step, says, falsify) => {
  const { violations } = playLines([...spanner, `exercise: [repair, ${step}]`], {
    onEvent: (event, run) => ("do" in event && event.do === "repair" ? falsify(run) : undefined),
  });
  expect(violations.find(({ oracle }) => oracle === "P11")?.text).toContain(says);
});

test("a pile-up is not held to its lists before the exercise, and has none while a key runs twice", () => {
  const lines = [...spanner, "  - {at: 30s, do: list-envoys, on: b1}"];
  const lie = listing((row) => [{ ...row, status: "failed" }]);
  const onEvent = ({ at }: { at: number }, run: ScenarioRun): void => (at === 30_000_000 ? lie(run) : undefined);
  expect(playLines(lines, { onEvent }).ok).toBe(false);
  expect(playLines([...lines, "pile_up: true"], { onEvent }).violations).toEqual([]);
  const { run } = playLines([
    ...lines,
    "  - {at: 31s, fault: clone, bolt: b2, as: twin}",
    "pile_up: true",
    "exercise: [list]",
  ]);
  expect(run.checker.assertions.get("P11 the exercise")).toEqual({ judged: 0, skipped: 1 });
});
