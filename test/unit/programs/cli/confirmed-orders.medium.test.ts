/** The exit code of every order of vigocli, by what its bolt can reach. */
import { expect, test } from "vitest";
import { policyContaining } from "../../../../sim/scenario/publish.ts";
import { commandsOf } from "../../../support/command-tree.ts";
import { HarnessApi } from "../../../support/harness-api.ts";
import { planOf, RolloutHarness } from "../../../support/rollout-harness.ts";

const places = ["linked", "one of two away", "cut off", "lone"] as const;
type Place = (typeof places)[number];

/** The bolt `a` has two machines, a token, an invite, and two versions of which the last is being rolled out. */
async function spanner(place: Place) {
  const fleets = { a: ["a-1", "a-2"], ...(place !== "lone" && { b: ["b-1"], c: [] }) };
  const site = new RolloutHarness(fleets);
  const api = new HarnessApi(site.harness, site.bolt("a"));
  const token = (await api.ask("token-create", { pattern: "a-9.example.com" })).voucher?.id;
  const invite = (await api.ask("invite")).invite?.id;
  await api.ask("config-freeze", { pattern: "frozen*", reason: "x" });
  await api.ask("envoy-hold", { envoy: "a-2.example.com", reason: "x" });
  await api.ask("pin", { hostname: "pinned.example.com", to: "a" });
  site.publish("a", "staged", planOf("a-1"));
  site.pass(1);
  api.stacks = policyContaining("next");
  if (place === "one of two away") site.connect("c", false);
  if (place === "cut off") site.connect("a", false);
  const cli = (line: string) => api.cli(line.replace("TOKEN", token ?? "").replace("INVITE", invite ?? ""));
  return { site, api, cli };
}

const one = [0, 0, 3, 0];
const all = [0, 3, 3, 0];
const never = [0, 0, 0, 0];

/** By command, its arguments and its exit code at each place. Other codes than 0 and 3 are refusals. */
const table: Readonly<Record<string, readonly [args: string, codes: readonly number[]]>> = {
  "config publish": ["--now", one],
  "config rollback": ["1", all],
  "rollout abort": ["", all],
  "rollout resume": ["", one],
  "rollout skip": ["c", [0, 0, 3, 2]],
  "spanner pin": ["x.example.com --to a", one],
  "spanner unpin": ["pinned.example.com", one],
  "envoys token create": ["a-3.example.com", one],
  "envoys token renew": ["TOKEN", one],
  "envoys token revoke": ["TOKEN", all],
  "spanner invite revoke": ["INVITE", all],
  "envoys remove": ["a-1.example.com", all],
  "envoys replace": ["a-1.example.com", all],
  "spanner bolt remove": ["b", [0, 3, 3, 2]],
  "rollout halt": ["--reason x", all],
  "config freeze": ["--reason x", all],
  "config unfreeze": ["--all", all],
  "envoys release": ["a-2.example.com", all],
  "spanner bolt invite": ["", never],
  "auth token create": ["ci --role viewer", never],
};

/** Orders that send the requests of a command in the table, or that have tests of their own with a second bolt. */
const elsewhere = {
  "publish a version": /^(?:config propose|authors (?:init|add|remove|need|merge|off|restore))$/u,
  "are tried below": /^(?:spanner leave|envoys hold)$/u,
  "need the bolts that they concern":
    /^(?:spanner (?:recovery replace|rebalance|bolt (?:join|reassign|return|drain.*|activate))|peer .*)$/u,
  "never wait": /^(?:server promote|spanner bolt push|envoys push|force-push|auth token .*|web end|config reload)$/u,
  "concern one server":
    /^(?:spanner (?:prepare|init|identity|bolt repoint)|envoys (?:admit|upgrade)|config pull|authors (?:trust|reset)|license .*|backup restore|database accept-loss|log(?:in|out))$/u,
};

test("every order of vigocli is in the table, or is named with the reason why not", () => {
  const orders = commandsOf().filter(({ command }) => command.options.some(({ long }) => long === "--dry-run"));
  const isKnown = (path: string): boolean =>
    path in table || Object.values(elsewhere).some((paths) => paths.test(path));
  expect(orders.map(({ path }) => path).filter((path) => !isKnown(path))).toEqual([]);
});

test.each(Object.entries(table))("CL-110 %s has its exit code at each place", async (path, [args, codes]) => {
  const runs = [];
  for (const place of places) runs.push(await (await spanner(place)).cli(`${path} ${args} --yes -o json`));
  expect(
    runs.map(({ code }) => code),
    runs.map(({ err }) => err).join(""),
  ).toEqual(codes);
  for (const { code, out, err } of runs.filter((run) => run.code === 0 || run.code === 3)) {
    const { unconfirmed = [] } = JSON.parse(out) as { unconfirmed?: { name: string }[] };
    const names = unconfirmed.map(({ name }) => name);
    expect([names.includes("c"), /_UNCONFIRMED/u.test(err)]).toEqual([code === 3, code === 3]);
  }
});

test("CL-110 an unconfirmed token is printed, and the message names who lacks it and what to do", async () => {
  const { out, err, code } = await (await spanner("cut off")).cli("envoys token create a-3.example.com");
  expect([code, out]).toEqual([3, expect.stringMatching(/vigot\d?-\S{64}/u)]);
  expect(err).toMatch(
    /no other bolt has confirmed it: b cannot be reached; c cannot be reached\..*keep this server running/su,
  );
});

test("CL-110 repeating an unconfirmed order exits with 3 until it is confirmed", async () => {
  const { site, cli } = await spanner("cut off");
  const lines = [
    "rollout halt --reason x",
    "config unfreeze --all",
    "envoys token revoke TOKEN",
    "config publish --now --force",
  ];
  const codes = async () => {
    const got = [];
    for (const line of lines) got.push((await cli(`${line} --yes`)).code);
    return got;
  };
  expect([await codes(), (await codes()).slice(1)]).toEqual([
    [3, 3, 3, 3],
    [3, 3, 3],
  ]);
  site.connect("a", true);
  expect((await codes()).slice(1)).toEqual([0, 0, 0]);
});

test("CL-110 a removal by filter goes through all machines before it exits with 3", async () => {
  const { api, cli } = await spanner("one of two away");
  const { code, err } = await cli("envoys remove --bolt a --yes");
  expect([code, err]).toEqual([3, expect.stringContaining("Taken out of the fleet: 2 envoys")]);
  expect((await api.ask("envoys", { bolt: "a" })).envoys).toEqual([]);
});

test("CL-110 a hold exits with 3 while a member lacks it, although its machine has confirmed it", async () => {
  const { site, api } = await spanner("one of two away");
  const pause = async () => (site.machine("a-1").contact(), true);
  const { code, err } = await api.cli("envoys hold a-1.example.com --reason x", "owner", { pause });
  expect([code, err]).toEqual([3, expect.stringContaining("c cannot be reached. A machine served there")]);
});

test("CL-110 a leave is confirmed by one member", async () => {
  const codes = [];
  for (const isLinked of [true, false]) {
    const { site } = await spanner("linked");
    site.connect("c", isLinked);
    codes.push((await new HarnessApi(site.harness, site.bolt("c")).cli("spanner leave --yes")).code);
  }
  expect(codes).toEqual([0, 3]);
});
