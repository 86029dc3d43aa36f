/** What was made with a revoked token: vigocli and the verbs of the API in front of bolts with journals. */
import { expect, test } from "vitest";
import { required } from "../../../../../src/core/kernel/assert.ts";
import { enrollmentTokenLimits } from "../../../../../src/core/protocol/enrollment-tokens.ts";
import { verbs, type AnswerJson, type VerbName } from "../../../../../src/programs/admin-api/verbs.ts";
import type { AskBolt } from "../../../../../src/programs/admin-api/server-parts.ts";
import { answerVerb, type Answerer } from "../../../../../src/programs/admin-api/answer-verb.ts";
import { Makers } from "../../../../../src/programs/admin-api/access/makers.ts";
import { Questions } from "../../../../../src/programs/admin-api/questions/questions.ts";
import { WebSessions } from "../../../../../src/programs/admin-api/web/web-sessions.ts";
import { fieldsOf } from "../../../../../src/programs/cli/session.ts";
import { Harness } from "../../../../support/harness.ts";
import { runAt } from "../../../../support/cli-world.ts";
import { accessTokens } from "../../../../support/web-options.ts";

/** The API of one bolt. Each order is given with the newest text of the token that is named. */
function serverOf(harness: Harness, name: string, bolt = harness.bolt(name)) {
  const tokens = accessTokens("break-glass", { nowMs: () => harness.wallMs });
  const texts = new Map([["admin", "break-glass"]]);
  const ask: AskBolt = (user, request, order) =>
    new Promise((resolve) => {
      bolt.driver.onAdmin(user, request, resolve, order);
      harness.settle();
    });
  const bootstrap = { url: () => "https://east:8443", tlsPin: () => "" };
  const signIns = { settings: {}, actors: () => [], list: () => [], endPerson: () => undefined };
  const web = { sessions: new WebSessions(name) };
  const answerer = {
    ask,
    tokens,
    makers: new Makers(ask),
    questions: new Questions(ask),
    bootstrap,
    signIns,
    web,
  } as unknown as Answerer;
  const order = async (by: string, verb: VerbName, input: unknown = {}): Promise<AnswerJson> => {
    const actor = { name: by, role: "owner", address: "10.0.0.7", credential: "session:1" } as const;
    const person = { actor, expiresMs: null, signInAgeMs: null, isValid: () => true };
    const caller = by.startsWith("sso:")
      ? person
      : required(tokens.use(texts.get(by) ?? "", "10.0.0.7"), `${by} opens nothing`);
    const answer = await answerVerb(verb, verbs[verb].input.parse(input), answerer, caller);
    if (answer.answer === "auth-token") texts.set(answer.info.name, answer.token ?? "");
    return answer;
  };
  const revoke = async (input: object = {}, by = "admin") =>
    fieldsOf("auth-token-revoke", await order(by, "auth-token-revoke", { name: "alice", ...input }));
  return {
    bolt,
    order,
    revoke,
    owner: (by: string, made: string) => order(by, "auth-token-create", { name: made, role: "owner" }),
    envoyToken: (by: string, pattern: string) => order(by, "token-create", { pattern }),
    cli: (line: string) => runAt(line, (verb, input) => order("admin", verb, input)),
    made: async (input?: object, by?: string) =>
      (await revoke(input, by)).made?.map((one) => `${one.state} ${one.name || one.kind} at ${one.boltName}`),
  };
}

async function spanner() {
  const harness = new Harness("east", "west");
  const east = serverOf(harness, "east");
  const west = serverOf(harness, "west");
  harness.link();
  await east.owner("admin", "alice");
  return { harness, east, west };
}

test("a renewed token has its maker, and goes with the access token that renewed it", async () => {
  const { east, west } = await spanner();
  await west.cli("envoys token create db* --count 7 --ttl 30d");
  const { voucher } = fieldsOf("token-renew", await east.order("admin", "token-renew", { token: await idIn(west) }));
  await east.order("alice", "token-renew", { token: voucher?.id, ttl: "2h" });
  expect((await east.cli(`envoys token renew ${voucher?.id}`)).err).toMatch(/for db\*: 7 machines/u);
  const { vouchers } = fieldsOf("token-list", await east.order("admin", "token-list"));
  expect(vouchers.map((one) => `${one.createdBy} ${(one.expiresMs - one.madeMs) / 3_600_000}`).sort()).toEqual([
    ...Array<string>(3).fill("admin 720"),
    "alice 2",
  ]);
  expect(await east.made({ cascade: true })).toEqual(["revoked db* at east"]);
});

async function idIn(server: ReturnType<typeof serverOf>): Promise<string | undefined> {
  return fieldsOf("token-list", await server.order("admin", "token-list")).vouchers[0]?.id;
}

test("a revocation names all that the token made, and --cascade revokes that and nothing else", async () => {
  const { east } = await spanner();
  await east.owner("alice", "bob");
  await east.envoyToken("bob", "bobs.*");
  await east.order("alice", "auth-token-rotate", { name: "alice" });
  for (const by of ["alice", "admin"]) {
    await east.order(by, "invite");
    await east.envoyToken(by, `${by}s.*`);
  }
  const all = (state: string): string[] =>
    ["bob", "bobs.*", "invite", "alices.*"].map((one) => `${state} ${one} at east`);
  expect(await east.made({ cascade: true, dryRun: true })).toEqual(all("revoked"));
  const { code, err } = await east.cli("auth token revoke alice --yes");
  expect({ code, err }).toEqual({
    code: 0,
    err: expect.stringMatching(/stay valid:\n.*bob.*\n.*bobs.*\n.*invite.*\n.*\n.*--cascade/u) as unknown,
  });
  expect(await east.revoke()).toMatchObject({ created: ["bob"], gaps: [] });
  expect((await east.cli("auth token revoke alice --cascade --yes -o json")).code).toBe(0);
  expect(await east.made()).toEqual([]);
  for (const list of ["spanner invite", "envoys token"])
    expect((await east.cli(`${list} list --filter state=open --no-headers`)).out).toMatch(/^.* admin\n$/u);
  const { entries } = fieldsOf("audit-log", await east.order("admin", "audit-log", { actor: "admin", limit: 6 }));
  expect(entries.map(({ verb }) => verb)).toEqual(expect.arrayContaining(["invite-revoke", "token-revoke"]));
});

test("the lists of every bolt say who made an invite or enrollment token, and filter by the bolt", async () => {
  const { harness, east, west } = await spanner();
  await east.order("alice", "invite");
  await east.envoyToken("alice", "*");
  harness.run(1_000);
  for (const { cli } of [east, west]) {
    expect((await cli("spanner invite list --filter state=open")).out).toMatch(/CREATED BY\n.* east .* alice\n/u);
    expect((await cli("envoys token list --filter bolt=east")).out).toMatch(/CREATED BY\n.* east .* alice\n/u);
  }
});

test("a token is in the line for as long as a text that the line drew opens it", async () => {
  const { harness, east } = await spanner();
  for (const name of ["rotated", "graceful", "reused"]) await east.owner("alice", name);
  const { info } = fieldsOf("auth-token-create", await east.owner("admin", "taken"));
  const names = ["rotated", "reused", "taken"];
  for (const name of names) await east.envoyToken(name, `${name}-before`);
  await east.order("admin", "auth-token-rotate", { name: "rotated" });
  await east.order("admin", "auth-token-rotate", { name: "graceful", grace: "1m" });
  await east.order("admin", "auth-token-revoke", { name: "reused" });
  await east.owner("admin", "reused");
  await east.order("alice", "auth-token-rotate", { name: info.id });
  for (const name of names) await east.envoyToken(name, `${name}-after`);
  const lasting = ["taken", "rotated-before", "reused-before", "taken-after"].map((one) => `valid ${one} at east`);
  expect(await east.made()).toEqual(["valid graceful at east", ...lasting]);
  harness.run(61_000);
  expect(await east.made()).toEqual(lasting);
});

test("a cascade leaves the caller's token and the admin token, and outlasts a caller who ends", async () => {
  const { east } = await spanner();
  await east.owner("alice", "bob");
  await east.order("alice", "auth-token-rotate", { name: "admin" });
  expect(await east.made({ cascade: true }, "bob")).toEqual(["valid admin at east", "valid bob at east"]);
  await east.owner("bob", "carol");
  expect(await east.made({ name: "bob", cascade: true }, "bob")).toEqual(["revoked carol at east"]);
});

test("what the name has at another bolt is named and left, and a bolt that is away is named", async () => {
  const { harness, east, west } = await spanner();
  await west.owner("admin", "alice");
  await west.envoyToken("alice", "kept");
  const { voucher } = fieldsOf("token-create", await west.envoyToken("alice", "gone"));
  await east.order("admin", "token-revoke", { token: voucher?.id });
  harness.run(1_000);
  expect(await east.made({ cascade: true })).toEqual(["valid alice at west", "valid kept at west"]);
  expect(await east.cli("auth token revoke alice --cascade --yes")).toMatchObject({ code: 3 });
  const plain = await east.cli("auth token revoke alice --yes");
  expect(`${plain.code} ${plain.err}`).toMatch(/^3 .*alice still has a token at west/su);
  expect(await east.cli("auth token revoke alice --dry-run")).toMatchObject({ code: 0 });
  await west.revoke({ cascade: true });
  expect(await east.cli("auth token revoke alice --yes")).toMatchObject({ code: 0 });
  expect(await east.made()).toEqual([]);
  harness.setLink(east.bolt, west.bolt, false);
  expect((await east.revoke()).gaps).toEqual([expect.stringMatching(/^west did not answer/u)]);
});

test.each(["standalone", "spanner"] as const)("a new server in %s mode misses no list", async (mode) => {
  const harness = new Harness("east");
  const alone = serverOf(harness, "alone", harness.bolt("alone", { mode }, []));
  await alone.owner("admin", "alice");
  await alone.envoyToken("alice", "*");
  const { made, gaps } = await alone.revoke({ cascade: true });
  expect(made?.map(({ state }) => state)).toEqual(mode === "standalone" ? ["revoked"] : []);
  expect(gaps).toEqual([]);
});

test("what has no entry in the journal is named as unknown, and is not revoked", async () => {
  const { east } = await spanner();
  east.bolt.execute({ type: "token-create", pattern: "*", count: 1, ttlMs: 60_000, dryRun: false });
  east.bolt.execute({ type: "invite", ttlMs: 60_000, bound: null, dryRun: false });
  const { code, err } = await east.cli("auth token revoke alice --cascade --yes");
  expect({ code, err }).toEqual({
    code: 3,
    err: expect.stringMatching(/who made these invites: \w+\.\n.*enrollment tokens: \w+\./u) as unknown,
  });
  expect((await east.cli("envoys token list")).out).toMatch(/ open .* \?\n/u);
});

test("an enrollment token is found behind more newer ones than a list or a page of the journal holds", async () => {
  const { east } = await spanner();
  await east.envoyToken("alice", "oldest");
  for (let count = 0; count < enrollmentTokenLimits.listed; count++) await east.envoyToken("admin", "*");
  await east.envoyToken("alice", "newest");
  expect(await east.made({ cascade: true })).toEqual(["revoked oldest at east", "revoked newest at east"]);
  expect(await east.revoke()).toMatchObject({ made: [], gaps: [] });
});

test("a revocation that fails is named with its cause, and holds up no other", async () => {
  const { east } = await spanner();
  await east.envoyToken("alice", "*");
  await east.owner("alice", "bob");
  east.bolt.breakDisk("full");
  expect((await east.revoke({ cascade: true })).made).toMatchObject([
    { name: "bob", state: "revoked" },
    { name: "*", state: "valid", why: expect.stringMatching(/disk/u) as unknown },
  ]);
});

test("a cascade names the bolt that did not confirm the revocation of an enrollment token", async () => {
  const { harness, east, west } = await spanner();
  await east.envoyToken("alice", "*");
  expect((await east.revoke({ cascade: true })).made).toMatchObject([{ state: "revoked", why: null }]);
  await east.owner("admin", "bob");
  await east.envoyToken("bob", "*");
  harness.run(3_000);
  harness.setLink(east.bolt, west.bolt, false);
  const { err } = await east.cli("auth token revoke bob --cascade --yes");
  expect(err).toMatch(/revoked too:\n +enrollment token .* may still work on west, which did not confirm/u);
});

const jorg = "sso:jörg:1f3a9c0e";

test("a person is removed at all bolts, also under an earlier label, and the dry run names their groups", async () => {
  const { harness, east, west } = await spanner();
  await east.envoyToken("sso:joerg:1f3a9c0e", "earlier.*");
  await west.envoyToken(jorg, "{id}.west.example.com");
  await west.envoyToken("sso:jörg2:00000000", "kept.*");
  for (const name of ["jörg", "sso:jörg", jorg]) {
    const { err } = await east.cli(`auth token revoke ${name} --cascade --dry-run`);
    expect(err).toMatch(/launch template:\n {2}\{id\}.west.example.com, token \w+. Next: vigocli envoys token renew/u);
  }
  const listed = await west.cli("envoys token list --filter created-by=sso:jörg --no-headers");
  expect(listed.out).toMatch(/^.*west\.example\.com.*\n$/u);
  const ended = async () =>
    fieldsOf("audit-log", await east.order("admin", "audit-log", { bolt: "west", verb: "web-sessions-end" })).entries;
  expect(await ended()).toEqual([]);
  expect(await east.cli("auth token revoke jörg --cascade --yes -o json")).toMatchObject({ code: 0 });
  expect(await ended()).toMatchObject([{ actor: { name: "admin" }, input: { person: jorg } }]);
  harness.run(1_000);
  expect((await east.cli("envoys token list --filter state=open --no-headers")).out).toMatch(/^.*kept.*\n$/u);
  expect((await east.cli("web end --all --dry-run")).err).toContain("other bolts stay: west");
});

test("a bolt that does not end a person's sign-ins is named, and what they made there is revoked for it", async () => {
  const { harness, east, west } = await spanner();
  await west.envoyToken(jorg, "*");
  harness.run(15_000);
  harness.setLink(east.bolt, west.bolt, false);
  const { code, err } = await east.cli("auth token revoke jörg --cascade --yes");
  expect({ code, err }).toEqual({
    code: 3,
    err: expect.stringMatching(/revoked too:.*west did not answer, so sign-ins/su) as unknown,
  });
});

test("a name that means nobody or two people is refused, and a token goes before a person", async () => {
  const { east } = await spanner();
  for (const name of ["sso:alice:00000001", "sso:alice:00000002"]) await east.envoyToken(name, "*");
  for (const [name, said] of [
    ["ali", "AUTH_TOKEN_UNKNOWN"],
    ["sso:alice:00000003", "AUTH_TOKEN_UNKNOWN"],
    ["sso:alice", "PERSON_AMBIGUOUS"],
    ["alice", "sso:alice:00000001 is not affected"],
  ])
    expect((await east.cli(`auth token revoke ${name} --cascade --yes`)).err).toContain(said);
  expect(await east.made({ name: "sso:alice:00000002" })).toEqual(["valid * at east"]);
});

test.each(["standalone", "spanner"] as const)("a person is removed at a new server in %s mode", async (mode) => {
  const harness = new Harness("east");
  const alone = serverOf(harness, "alone", harness.bolt("alone", { mode }, []));
  await alone.envoyToken(jorg, "*");
  expect(await alone.cli("auth token revoke jörg --cascade --yes")).toMatchObject({ code: 0 });
});
