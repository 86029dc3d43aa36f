/** `spanner status` in its forms, and lists of bolts. */
import { expect, test } from "vitest";
import type { AnswerJson } from "../../../../src/programs/admin-api/verbs.ts";
import type { PeerView } from "../../../../src/core/protocol/status.ts";
import {
  boltReport,
  east,
  genesis,
  json,
  runAt,
  statusAnswer,
  statusReport,
  west,
} from "../../../support/cli-world.ts";

test("status shows every bolt with key, marks, age, path and envoys below the state of this one", async () => {
  const { code, out, err } = await runAt("spanner status", () => statusAnswer());
  expect({ code, err }).toEqual({ code: 0, err: "" });
  expect(out).toMatch(/^server: +east-1 \(eaeaeaeaea\)\nkey: +(ea){32}\nmode: +spanner\nphase: +member\n/u);
  expect(out).toContain("alexander4-prod (genesis 9e9e9e9e9e)");
  expect(out).toContain("(checksum of the list: 0123456789abcdef0123456789abcdef");
  expect(out).toMatch(/multicast: +works/u);
  expect(out).toMatch(/NAME +KEY +STATUS +LAST SEEN +CONNECTION +ENVOYS/u);
  expect(out).toMatch(/east-1 +eaeaeaeaea +this bolt, online +0 ms +- +12/u);
  expect(out).toMatch(/west-1 +eeeeeeeeee +online +350 ms +multicast +12/u);
});

test("columns and states are named as on the pages, also for --filter and --sort-by", async () => {
  const bolts = [boltReport({ id: east, name: "east-1", ageMs: 900 }), boltReport({ marks: ["stale"], ageMs: 300 })];
  const named = async (options: string): Promise<string> => {
    const { out } = await runAt(`spanner bolt list -o name ${options}`, () => statusAnswer({ bolts }));
    return out.trim().replaceAll("\n", " ");
  };
  expect(await named("--filter status=online")).toBe("east-1");
  expect(await named("--filter status=stale")).toBe("west-1");
  expect(await named("--filter connection=multicast --sort-by last-seen")).toBe("west-1 east-1");
  expect(await named("--sort-by -last-seen")).toBe("east-1 west-1");
});

test("status says what is off: marks, isolation, contests, alarms, multicast, foreign spanners", async () => {
  const contest = { winner: east, winnerPattern: "*.a", loser: west, loserPattern: "x.*", witness: "x.a" };
  const { out } = await runAt("spanner status", () =>
    statusAnswer({
      bolts: [boltReport({ marks: ["stale", "link down"], ageMs: 185_000 })],
      isolated: true,
      storeFailed: "full",
      multicastWorks: false,
      contested: [contest],
      alarms: [{ kind: "fork", origin: west, heads: [genesis] }],
      foreign: [{ tag: "0011", from: "10.0.0.9:1534" }],
    }),
  );
  expect(out).toMatch(/west-1 +eeeeeeeeee +stale, link down +3 min/u);
  expect(out).not.toContain("multicast:");
  expect((await runAt("spanner status", () => statusAnswer({ multicastWorks: false }))).out).toContain("does not work");
  const findings = [{ check: "multicast", result: "ok", says: "", next: "" } as const];
  const status = { ...statusReport({ multicastWorks: false }), findings };
  expect((await runAt("spanner status", () => ({ answer: "status", status }))).out).toContain("not in use");
  expect(out).toContain("isolated:");
  expect(out).toMatch(/^disk: +full: nothing more can be saved/mu);
  expect(out).toContain("west-1 (x.*), for example at x.a");
  expect(out).toContain("the rows of west-1 fork");
  expect(out).toContain("10.0.0.9:1534");
});

test("the envoys of a dead bolt, which others adopt, are told apart and not counted twice", async () => {
  const dead = boltReport({ marks: ["stale", "link down", "fenced"], linkUp: false });
  const { out } = await runAt("spanner status", () => statusAnswer({ bolts: [boltReport({ id: east }), dead] }));
  expect(out).toMatch(
    /^envoys: +12 in all: 11 converged, 1 failed\nfenced: +west-1 was declared dead and had 12 envoys; /mu,
  );
  const back = boltReport({ marks: ["fenced"] });
  expect((await runAt("spanner status", () => statusAnswer({ bolts: [back] }))).out).toMatch(/^envoys: +12 in all: /mu);
});

test("what was undone is counted in status and told by -o wide, twenty at most", async () => {
  const undone = Array.from({ length: 21 }, (_, at) => ({ row: genesis, by: genesis, says: `claim ${at}` }));
  const few = await runAt("spanner status", () => statusAnswer({ rows: 1, undone: undone.slice(0, 1) }));
  expect(few.out).toMatch(/^members: +listed below \(checksum of the list: /mu);
  expect(few.out).toMatch(/^undone: +1 earlier change to the spanner; for details, add -o wide$/mu);
  const wide = await runAt("spanner status -o wide", () => statusAnswer({ undone }));
  expect(wide.out.match(/^undone: +9e9e9e9e9e: claim \d+$/gmu)).toHaveLength(20);
  expect(wide.out).toMatch(/^undone: +1 more, see -o json$/mu);
  expect((await runAt("spanner status", () => statusAnswer())).out).not.toContain("undone");
});

test("an unadmitted server is told both next commands, a standalone one nothing of spanners", async () => {
  const changes = { phase: "unadmitted", bolts: [], genesis: null, digest: null, multicastWorks: null } as const;
  const { out } = await runAt("spanner status", () => statusAnswer(changes));
  expect(out).toContain("vigocli spanner init");
  expect(out).toContain("vigocli spanner bolt join");
  const alone = await runAt("spanner status", () =>
    statusAnswer({ mode: "standalone", phase: "standalone", bolts: [] }),
  );
  expect(alone.out).not.toContain("spanner:");
});

test("status as JSON is the report", async () => {
  const { out } = await runAt("spanner status -o json", () => statusAnswer());
  expect(JSON.parse(out)).toMatchObject(statusReport());
});

test("CN-3 T31 a name from elsewhere cannot steer the terminal", async () => {
  const { out } = await runAt("spanner status", () => statusAnswer({ bolts: [boltReport({ name: "a\u001b[2J\nb" })] }));
  expect(out).toContain("a\\u001b[2J\\u000ab");
  expect(out).not.toContain("\u001b");
});

function views(missing: string | null): AnswerJson {
  const { phase, digest, rows, isolated, policy, bolts } = statusReport();
  const seen = bolts.map(({ id, marks, ageMs, heardBy, linkUp }) => ({ id, marks, ageMs, heardBy, linkUp }));
  const sight: PeerView = { phase, digest, rows, isolated, policy, level: 2, bolts: seen };
  return json({
    type: "all-views",
    views: [
      { bolt: east, name: "east-1", view: sight, missing: null },
      { bolt: west, name: "west-1", view: missing === null ? sight : null, missing },
    ],
    names: Object.fromEntries(bolts.map(({ id, name }) => [id, name])),
    complete: missing === null,
  });
}

test("all views are a matrix of who sees whom how old; a bolt that does not answer makes it 3", async () => {
  const json = await runAt("spanner status --all-views", () => views(null));
  expect(json.code).toBe(0);
  expect(json.asked[0]?.verb).toBe("views");
  expect(json.out).toMatch(/VIEWER +DIGEST +east-1 +west-1 +ANSWER/u);
  expect(json.out).toMatch(/east-1 +01234567 +itself +350 ms +yes/u);
  const partial = await runAt("spanner status --all-views", () => views("no answer in 3 s"));
  expect(partial.code).toBe(3);
  expect(partial.out).toMatch(/west-1 +- +\? +\? +no answer in 3 s/u);
  expect(partial.err).toContain("did not answer: west-1.");
});

test("the rows of all views and of verify do not depend on who answered first", async () => {
  const answer = views(null);
  const turned = await runAt("spanner status --all-views", () =>
    "views" in answer ? { ...answer, views: answer.views.toReversed() } : answer,
  );
  expect(turned.out).toBe((await runAt("spanner status --all-views", () => answer)).out);
  const equal = verified(true, null);
  const digests = await runAt("spanner status --verify", () =>
    "digests" in equal ? { ...equal, digests: equal.digests.toReversed() } : equal,
  );
  expect(digests.out).toBe((await runAt("spanner status --verify", () => equal)).out);
});

function verified(equal: boolean, missing: string | null): AnswerJson {
  return json({
    type: "verify",
    equal,
    complete: missing === null,
    digests: [
      { bolt: east, name: "east-1", digest: "aa", missing: null },
      { bolt: west, name: "west-1", digest: missing === null ? (equal ? "aa" : "bb") : null, missing },
    ],
    firstDifference: equal
      ? null
      : { row: genesis, heldBy: ["east-1"], missingAt: ["west-1"], says: "ADMIT of north-1" },
  });
}

test("verify ends with 0 when equal, 1 naming the first differing row, 3 when a bolt did not answer", async () => {
  const equal = await runAt("spanner status --verify", () => verified(true, null));
  expect({ code: equal.code, err: equal.err }).toEqual({ code: 0, err: "The member lists of all bolts are equal.\n" });
  const differing = await runAt("spanner status --verify", () => verified(false, null));
  expect(differing.code).toBe(1);
  expect(differing.err).toContain(genesis);
  expect(differing.err).toContain("ADMIT of north-1");
  expect(differing.err).toContain("missing at west-1");
  expect((await runAt("spanner status --verify", () => verified(true, "down"))).code).toBe(3);
  expect((await runAt("spanner status --verify", () => verified(false, "down"))).code).toBe(1);
  expect((await runAt("spanner status --verify --all-views")).code).toBe(2);
});

test("a watch away from terminals writes again only when more than ages changed", async () => {
  let round = 0;
  const answers = (): AnswerJson =>
    statusAnswer({ bolts: [boltReport({ ageMs: round, marks: round < 2 ? [] : ["stale"] })] });
  const pause = async (): Promise<boolean> => ++round < 4;
  const { out, asked } = await runAt("spanner status --watch --no-headers", answers, { pause });
  expect(asked).toHaveLength(4);
  expect(
    out
      .trim()
      .split(/\n+/u)
      .map((line) => line.split(/ {2,}/u)[2]),
  ).toEqual(["online", "stale"]);
});

test("a watch on a terminal redraws in place", async () => {
  let round = 0;
  const pause = async (): Promise<boolean> => ++round < 2;
  const answers = (): AnswerJson => statusAnswer({ bolts: [boltReport({ ageMs: 1_000 + 5_000 * round })] });
  const { out } = await runAt("spanner status --watch --color never", answers, { pause, outIsTerminal: true });
  const [first = "", ...then] = out.split("\u001b[");
  expect(first).toContain("west-1");
  expect(then.join("")).toContain("west-1");
  expect(then.join("")).not.toContain("alexander4-prod");
});

test("bolts are listed by name for scripts, sorted and filtered", async () => {
  const bolts = [boltReport({ name: "c", ageMs: 9_000 }), boltReport({ name: "a", ageMs: 20_000, marks: ["stale"] })];
  const list = (options: string): Promise<string> =>
    runAt(`spanner bolt list -o name ${options}`, () => statusAnswer({ bolts })).then(({ out }) => out);
  expect(await list("--sort-by last-seen")).toBe("c\na\n");
  expect(await list("--sort-by name")).toBe("a\nc\n");
  expect(await list("--filter status=stale")).toBe("a\n");
});

test("one bolt is shown with all that is known of it", async () => {
  const { out, asked } = await runAt("spanner bolt show west-1", () =>
    json({ type: "bolt", status: statusReport(), bolt: west }),
  );
  expect(asked[0]).toEqual({ verb: "bolt-show", input: { bolt: "west-1" } });
  expect(out).toContain(west);
  expect(out).toContain("350 ms (stale after 90 s)");
  expect(out).toContain("+4 ms");
});

test("evidence is listed with its time and the bolt it is about, of all or of one", async () => {
  const evidence = [{ about: west, wallMs: Date.UTC(2026, 2, 1), text: "duplicate: a\u001b[2J" }];
  const answers = (verb: string): AnswerJson =>
    verb === "evidence" ? json({ type: "evidence", evidence }) : statusAnswer();
  const all = await runAt("spanner evidence", answers);
  expect(all.asked[0]).toEqual({ verb: "evidence", input: { bolt: null, limit: "100" } });
  expect(all.out).toMatch(/^24 h +west-1 +duplicate: a\\u001b\[2J$/mu);
  const one = await runAt("spanner evidence west-1 --limit 3 -o json", answers);
  expect(one.asked[0]?.input).toMatchObject({ bolt: "west-1", limit: "3" });
  expect(JSON.parse(one.out)).toMatchObject([{ ...evidence[0], name: "west-1" }]);
  const none = await runAt("spanner evidence", (verb) =>
    verb === "evidence" ? json({ type: "evidence", evidence: [] }) : statusAnswer(),
  );
  expect({ code: none.code, out: none.out, err: none.err }).toEqual({ code: 0, out: "", err: "No security events.\n" });
});

test("counts that are not known are no zeros", async () => {
  const bolts = [boltReport({ ageMs: null, rowsAgeMs: null, marks: ["stale", "fenced"] })];
  const { out } = await runAt("spanner status -o wide", () => statusAnswer({ bolts }));
  expect(out).toMatch(/no list of the envoys that bolt west-1 had.*( +\?){8}/su);
});

test("a bolt that is no member any more is said to be none", async () => {
  const { code, err } = await runAt("spanner bolt show west-1", () =>
    json({ type: "bolt", status: { ...statusReport(), bolts: [] }, bolt: west }),
  );
  expect({ code, err }).toEqual({
    code: 2,
    err: expect.stringMatching(/^BOLT_UNKNOWN: This bolt is not a member/u) as unknown,
  });
});
