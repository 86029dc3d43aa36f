/** Searches of the audit log by machine, by bolt and by verb: the verbs and vigocli in front of two bolts. */
import { expect, test } from "vitest";
import type { Actor } from "../../../../../src/core/protocol/access.ts";
import { renameText } from "../../../../../src/core/protocol/journal-search.ts";
import type { OrderInput } from "../../../../../src/core/protocol/journal.ts";
import { JournalPages } from "../../../../../src/programs/admin-api/questions/journal-pages.ts";
import type { EntriesJson } from "../../../../../src/programs/admin-api/verbs/journal.ts";
import { checkIn, hostOf } from "../../../../support/harness-agents.ts";
import { HarnessApi } from "../../../../support/harness-api.ts";
import { Harness } from "../../../../support/harness.ts";
import { envoyOf, keyOf } from "../../../../support/toy-signatures.ts";

const actor: Actor = { name: "old", role: "owner", address: "local", credential: "socket" };

/** West serves db1 and db10; all is asked at east. */
function spanner(harness = new Harness("east", "west")) {
  const east = harness.bolt("east");
  const west = harness.bolt("west");
  harness.link();
  harness.run(1_000);
  for (const name of ["db1", "db10"]) checkIn(west, name);
  const api = new HarnessApi(harness, east);
  const write = (verb: string, input: OrderInput): void => {
    east.execute({ type: "journal-record", draft: { kind: "order", verb, actor, input, result: "done" } });
    harness.run(10);
  };
  /** The orders that were given at east, the oldest first. */
  const found = async (filter: object): Promise<string[]> => {
    const { entries } = await api.ask("audit-log", { kind: "order", order: "oldest", bolt: "east", ...filter });
    return entries.map((one) => [one.actor?.name, one.verb, one.matchedBy ?? []].flat().join(" "));
  };
  return { harness, east, west, api, write, found };
}

test("what was done to a machine is found by its name, its key, a pattern, its bolt and its earlier name", async () => {
  const { harness, west, api, write, found } = spanner();
  write("pin", [["hostname", hostOf("pg1")]]);
  const detail = renameText(envoyOf("db1"), hostOf("pg1"), hostOf("db1"));
  west.execute({ type: "journal-record", draft: { kind: "event", verb: "envoy-renamed", detail } });
  harness.run(10);
  write("unpin", [["hostname", hostOf("pg1")]]);
  await api.ask("envoys-push", { names: [envoyOf("db1")] }, "ann");
  await api.ask("envoys-push", { names: [hostOf("db10")] }, "other");
  await api.ask("envoys-push", { pattern: "db?.example.com" }, "bob");
  await api.ask("envoys-push", { pattern: "web*" }, "other");
  await api.ask("bolt-push", { bolt: "we" }, "carol");
  await api.ask("pin", { hostname: "DB1.example.com", to: "east" }, "dan");
  const all = [
    "old pin earlier name",
    "ann envoys-push key",
    "bob envoys-push pattern",
    "carol bolt-push bolt",
    "dan pin name",
  ];
  for (const envoy of [hostOf("db1"), "db1", envoyOf("db1").slice(0, 10), hostOf("pg1")])
    expect(await found({ envoy })).toEqual(all);
  const { out, err } = await api.cli("audit log --envoy db1");
  expect(out).toContain(`names=db1.example.com (${envoyOf("db1").slice(0, 10)})`);
  expect(err).toContain("was called pg1.example.com before");
  expect(err).toContain("No journal has its enrollment");
  await api.ask("envoy-remove", { envoy: envoyOf("db1") }, "eve");
  expect(await found({ envoy: hostOf("db1"), verb: "envoy-remove" })).toEqual([expect.stringMatching(/^eve /u)]);
  expect((await api.cli("audit log --envoy nobody")).err).toContain("knows an envoy nobody");
});

test("each machine of a bulk removal has its entry, one that is refused too, and a dry run has none", async () => {
  const { api, found } = spanner();
  const envoys = [envoyOf("db1"), envoyOf("nobody"), envoyOf("db1")];
  const refused = [{ envoy: envoyOf("nobody"), refusal: { code: "ENVOY_UNKNOWN" } }];
  expect(await api.ask("envoys-remove", { envoys, dryRun: true })).toMatchObject({ refused, dryRun: true });
  await expect(api.ask("envoys-remove", { envoys }, "bob", "operator")).rejects.toThrow(/role/u);
  expect(await api.ask("envoys-remove", { envoys }, "eve")).toMatchObject({ refused, dryRun: false });
  expect(await found({})).toEqual(["bob envoys-remove", "eve envoy-remove", "eve envoy-remove"]);
  expect(await found({ envoy: hostOf("db1"), actor: "eve" })).toHaveLength(1);
  expect((await api.cli("envoys remove --hostname db* --yes -o name")).out).toBe(`${hostOf("db10")}\n`);
});

test("a page of a search is filled from behind many entries that only seem to fit", async () => {
  const { write, found } = spanner();
  write("pin", [["hostname", hostOf("db1")]]);
  for (let count = 0; count < 300; count++) write("envoys-push", [["pattern", "web*"]]);
  expect(await found({ envoy: "db1", order: "newest", limit: 1 })).toEqual(["old pin name"]);
});

test("a high limit takes what all bolts have sent, and its pages give each entry once", async () => {
  const { harness, east, west, api } = spanner();
  const draft = { kind: "order", verb: "pin", actor, input: [], result: "done" } as const;
  for (let count = 0; count < 300; count++) {
    for (const bolt of [east, west]) bolt.execute({ type: "journal-record", draft });
    harness.run(10);
  }
  const pages: string[][] = [];
  let cursor: string | null = null;
  do {
    const page: Omit<EntriesJson, "answer"> = await api.ask("audit-log", {
      verb: "pin",
      order: "oldest",
      limit: 1_000,
      cursor,
    });
    pages.push(page.entries.map(({ id }) => id));
    cursor = page.next;
  } while (cursor !== null);
  expect(pages[0]?.length).toBeGreaterThan(200);
  expect([pages.flat().length, new Set(pages.flat()).size]).toEqual([600, 600]);
});

test("a search does not wait for a silent bolt again and again", async () => {
  const { east, west } = spanner();
  west.crash();
  const any = { bolt: null, kind: null, actor: null, verb: null, result: null, sinceMs: null, beforeMs: null };
  const request = { type: "journal-list", ...any, cursor: null, isForward: false, limit: 1 } as const;
  const page = east.execute(request);
  if (page.type !== "journal-entries") throw new Error(page.type);
  let asked = 0;
  const pages = new JournalPages(() => Promise.resolve({ ...page, entries: [], next: String(++asked) }));
  expect(await pages.read(request, "ann")).toMatchObject({ complete: false, next: "3" });
});

test("what was done to a bolt is found in every journal, and drain finds a takeover", async () => {
  const { harness, west, api, found } = spanner();
  await api.ask("drain", { bolt: west.id }, "ann");
  await api.ask("bolt-push", { bolt: "east" }, "other");
  west.crash();
  harness.run(200_000);
  await api.ask("takeover", { bolt: "west" }, "bob");
  expect(await found({ about: "west" })).toEqual(["ann drain", "bob takeover"]);
  expect(await found({ verb: "drain" })).toEqual(["ann drain", "bob takeover"]);
  expect((await api.cli("audit log --about west")).out).toContain(`bolt=west (${west.id.slice(0, 10)})`);
  expect((await api.cli("audit log --about north")).err).toContain("BOLT_UNKNOWN");
});

test("a command's name finds its orders, also with authors, and other words are explained", async () => {
  const { api, write, found } = spanner();
  for (const verb of ["config-publish", "config-rollback", "envoys-push", "bolt-push"]) write(verb, []);
  write("config-release", [["rollback", '{"to":1}']]);
  expect(await found({ verb: "rollback" })).toEqual(["old config-rollback", "old config-release"]);
  expect(await found({ verb: "publish" })).toEqual(["old config-publish"]);
  expect(await found({ verb: "push" })).toEqual(["old envoys-push", "old bolt-push"]);
  expect((await api.ask("audit-log", { verb: "drian" })).notes).toEqual([
    expect.stringContaining("Did you mean drain?"),
  ]);
  expect((await api.cli("events --verb pinned")).err).toContain("goes only to the server's log");
  expect((await api.cli("audit log --help")).out).toMatch(/Orders for --verb:\n +activate,/u);
});

test("AC-2 hidden orders are said to be hidden, and a search confirms no guess at a hidden detail", async () => {
  const { east, api } = spanner();
  await api.ask("drain", { bolt: "west" });
  east.execute({ type: "journal-record", draft: { kind: "event", verb: "policy-refused", detail: "it has hunter2" } });
  expect((await api.cli("events --verb drain", "operator")).err).toMatch(/Orders are hidden.*\nNo event matches/u);
  const guessed = (envoy: string) => api.ask("events", { envoy, bolt: "east" }, "vic", "viewer");
  const right = await guessed("hunter2");
  expect(right).toMatchObject({ entries: [], ordersHidden: true });
  expect(JSON.stringify(right).replaceAll("hunter2", "hunter3")).toBe(JSON.stringify(await guessed("hunter3")));
  east.execute({ type: "journal-record", draft: { kind: "event", verb: "dry-run", detail: `on ${hostOf("db1")}` } });
  expect((await guessed("db1")).entries).toEqual([]);
  expect((await api.ask("events", { envoy: "db1", verb: "dry-run" })).entries).toHaveLength(1);
});

test("a name stands for every bolt that had it, and a key for one", async () => {
  const harness = new Harness("east", "west");
  harness.script.remove("east", "west");
  harness.script.mint("east", "again");
  const proofs = { keyProof: new Uint8Array(64), tokenProof: new Uint8Array(64) };
  const invite = { mint: harness.script.mintOf("again"), tokenKey: keyOf("again") };
  const member = { key: keyOf("second"), name: "west", patterns: ["west-*"] };
  const addresses = { grpc: ["west.example:7443"], api: ["https://west.example"] };
  harness.script.write("east", { kind: "admit", ...invite, ...member, addresses, ...proofs });
  const { west, write, found } = spanner(harness);
  write("remove", [["bolt", west.id]]);
  write("drain", [["bolt", keyOf("second")]]);
  expect(await found({ about: "west" })).toEqual(["old remove", "old drain"]);
  expect(await found({ about: west.id })).toEqual(["old remove"]);
});

test("an order by a prefix is still found when another bolt has come to share the prefix", async () => {
  const { write, found } = spanner(new Harness("east", "west", "west-2"));
  write("takeover", [["bolt", "we"]]);
  write("drain", [["bolt", "west"]]);
  expect(await found({ about: "west" })).toEqual(["old takeover", "old drain"]);
  expect(await found({ about: "west-2" })).not.toContain("old drain");
});

test("an order that acts on the bolt which takes it is about that bolt", async () => {
  const { write, found } = spanner();
  const verbs = ["database-accept-loss", "authors-reset", "backup-create", "consent"];
  for (const verb of verbs) write(verb, []);
  write("promote", [["bolt", "west"]]);
  expect(await found({ about: "east" })).toEqual([...verbs, "promote"].map((verb) => `old ${verb}`));
  expect(await found({ about: "west" })).toEqual(["old promote"]);
});

test("an abort that authors have signed is found like any other", async () => {
  const { write, found } = spanner();
  const rollback = ["rollback", '{"to":1}'] as const;
  for (const input of [[], [rollback], [["aborts", "2"], rollback]] as const) write("config-release", input);
  const counts = { rollout: 1, "rollout-abort": 1, rollback: 2, publish: 1, policy: 3, "config-release": 3 };
  for (const [verb, count] of Object.entries(counts)) expect(await found({ verb })).toHaveLength(count);
});

test("a renamed machine that no bolt knows is found under each of its names", async () => {
  const { harness, east, write, found } = spanner();
  write("pin", [["hostname", hostOf("pg1")]]);
  const detail = renameText(envoyOf("lost"), hostOf("pg1"), hostOf("pg2"));
  east.execute({ type: "journal-record", draft: { kind: "event", verb: "envoy-renamed", detail } });
  harness.run(10);
  write("pin", [["hostname", hostOf("pg2")]]);
  for (const envoy of [hostOf("pg1"), hostOf("pg2"), envoyOf("lost")])
    expect(await found({ envoy })).toEqual(["old pin earlier name", "old pin name"]);
});

test("a search that began in the copy of a silent bolt stays incomplete when that bolt comes back", async () => {
  const { harness, east, west } = spanner();
  const order = (input: OrderInput): unknown =>
    west.execute({
      type: "journal-record",
      draft: { kind: "order", verb: "envoys-push", actor, input, result: "done" },
    });
  for (let count = 0; count < 210; count++) order([["pattern", "web*"]]);
  harness.run(5_000);
  harness.cut(east, west);
  harness.cut(west, east);
  order([["pattern", "db*"]]);
  const pages = new JournalPages((_user, request) => {
    const answer = east.execute(request);
    harness.cuts.clear();
    return Promise.resolve(answer);
  });
  const any = { bolt: null, kind: null, actor: null, verb: null, result: null, sinceMs: null, beforeMs: null };
  const envoy = { hostname: hostOf("db1"), key: null, bolt: null, earlier: [] };
  const request = { type: "journal-list", ...any, envoy, cursor: null, isForward: false, limit: 1 } as const;
  expect(await pages.read(request, "ann")).toMatchObject({
    entries: [],
    complete: false,
    bolts: [{ source: "live" }, { source: "cache" }],
  });
});

test("a search for a machine finds the end of its freeze", async () => {
  const { api, found } = spanner();
  const freeze = (pattern: string) => api.ask("config-freeze", { pattern, reason: "closing" });
  for (const pattern of ["db*", "web*"]) {
    await freeze(pattern);
    await api.ask("config-unfreeze", { freeze: pattern });
  }
  await api.ask("config-unfreeze", { freeze: (await freeze("db*")).pauses[0]?.id });
  await freeze("db*");
  await api.ask("config-unfreeze");
  expect(await found({ envoy: "db1" })).toEqual(
    ["pattern", "any freeze", "any freeze"].flatMap((how) => [
      "ann config-freeze pattern",
      `ann config-unfreeze ${how}`,
    ]),
  );
});
