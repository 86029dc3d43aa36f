/**
 * A bolt dies for good at some moment between an order and its answer, or just after it. If the operator was told that
 * the order is confirmed, it has to be in effect at the survivors.
 */
import { expect, test } from "vitest";
import type { ScenarioRun } from "../../../sim/play/scenario-run.ts";
import { stepRequestsOf } from "../../../sim/play/step-requests.ts";
import { required } from "../../../src/core/kernel/assert.ts";
import { Random } from "../../../src/core/kernel/random.ts";
import { playLines } from "../../support/play-lines.ts";
import { isThorough } from "../../support/sampling.ts";

const orderUs = 40_000_000;
const web = "web.b1.example.com";
const db = "db.b2.example.com";
const staged = "{at: 30s, do: publish, on: b1, says: staged, plan: {waves: [{canaries: 1}, rest], bake: 1h}}";

/** Each order at b1, with the steps that it needs and the state that shows it at b2. */
const orders = [
  { step: "do: publish, says: new", shown: `{envoy: ${db}, applied: new}` },
  { step: "do: publish, says: new, files: {size: 200kB, count: 3}", shown: `{envoy: ${db}, status: converged}` },
  { step: "do: publish, says: new, files: {size: 1MiB}", shown: `{envoy: ${db}, applied: new}` },
  { step: "do: rollback, version: 1", shown: `{envoy: ${db}, applied: first}` },
  { step: "do: pin, hostname: x.b1.example.com, to: b2", shown: "{on: b2, owner_of: x.b1.example.com, is: b2}" },
  { step: `do: take-out, envoy: ${web}`, shown: `{envoy: ${web}, served_by: nobody}` },
  { step: "do: rollout-halt", more: [staged], shown: "{on: b2, rollout: halted}" },
  {
    step: "do: freeze",
    more: ["{at: 80s, do: publish, on: b2, says: frozen out}"],
    shown: `{envoy: ${db}, applied: second}`,
  },
  {
    step: "do: revoke-token, enrollment_token: early",
    more: ["{at: 80s, do: enroll-with, enrollment_token: early, hostname: new.b2.example.com, via: b2}"],
    shown: "{envoy: new.b2.example.com, refused: [VOUCHER_REFUSED]}",
  },
  {
    step: "do: make-token, as: late, hostnames: '*'",
    more: ["{at: 80s, id: found, do: revoke-token, on: b2, enrollment_token: late}"],
    shown: "{answer: found, is: [token-revoked]}",
  },
];

function linesOf(seed: number): { readonly lines: string[]; readonly shown: string; readonly draw: Random } {
  const draw = new Random({ seed, counter: 0 });
  const pick = <Item>(...items: Item[]): Item => items[draw.below(items.length)] as Item;
  const { step, more = [], shown } = required(orders[seed % orders.length], "no order");
  const peers = pick("", ", each: {b1: {peers: {standby: b2}}}");
  const trouble = pick(
    [],
    [],
    ["{at: 39s, fault: disk-slow, bolt: b2, by: 300ms, until: 60s}"],
    ["{at: 39990ms, fault: partition, groups: [[b1], [b2]], until: 60s}"],
  );
  const steps = [
    "{at: 0s, do: found, on: b1}",
    "{at: 1s, do: admit, bolts: all, by: b1}",
    `{at: 10s, do: enroll, on: b1, hostname: ${web}}`,
    `{at: 10s, do: enroll, on: b2, hostname: ${db}}`,
    "{at: 12s, do: publish, on: b1, says: first}",
    "{at: 16s, do: publish, on: b1, says: second}",
    "{at: 18s, do: make-token, on: b1, as: early, hostnames: '*', uses: 5}",
    `{at: 40s, id: order, on: b1, ${step}}`,
    ...trouble,
    ...more,
  ];
  const lines = [
    "name: a bolt dies with an order",
    "settle: 40s",
    `network: {latency: ${pick("1ms", "20ms", "90ms")}}`,
    `bolts: {count: ${pick(2, 3)}, tier1: 3s, checkin: 10s, multicast: ${pick(true, false)}${peers}}`,
    "steps:",
    ...steps.map((one) => `  - ${one}`),
  ];
  return { lines, shown, draw };
}

function played(lines: readonly string[], seed: number) {
  let run!: ScenarioRun;
  const { violations } = playLines(lines, { seed, onCheck: (_, playing) => (run = playing) });
  const answeredUs = stepRequestsOf(run).find(({ stepId }) => stepId === "order")?.answer?.atUs ?? null;
  return { violations, answeredUs, isConfirmed: answeredUs !== null && !run.unconfirmed.has("order") };
}

test("BO-101 BO-102 no confirmed order is lost with its bolt, whenever that dies", () => {
  const outcomes = { confirmed: 0, unconfirmed: 0, unanswered: 0 };
  for (let seed = 1; seed <= (isThorough ? 500 : 40); seed++) {
    const { lines, shown, draw } = linesOf(seed);
    const calm = played(lines, seed);
    const takesUs = (calm.answeredUs ?? orderUs) - orderUs;
    // The worst moment for a confirmed order is the one just after its answer.
    const diesUs = orderUs + (draw.below(2) === 0 ? takesUs + 1 : draw.below(takesUs + 1));
    const isConfirmed = calm.isConfirmed && diesUs > orderUs + takesUs;
    const death = [
      `  - {at: ${diesUs}us, fault: power-cut, bolt: b1}`,
      "  - {at: 75s, do: takeover, on: b2, bolt: b1}",
    ];
    const expected = isConfirmed ? ["expect:", `  - {finally: ${shown}}`] : [];
    const fatal = played([...lines, ...death, "  - {at: 90s, do: list-tokens, on: b2}", ...expected], seed);
    expect([fatal.violations, fatal.isConfirmed], [...lines, ...death].join("\n")).toEqual([[], isConfirmed]);
    outcomes[isConfirmed ? "confirmed" : fatal.answeredUs === null ? "unanswered" : "unconfirmed"]++;
  }
  expect(Math.min(...Object.values(outcomes))).toBeGreaterThan(0);
}, 900_000);
