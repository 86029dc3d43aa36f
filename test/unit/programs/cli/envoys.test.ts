/** `envoys list` and `envoys show` in their forms, with answers that the test decides. */
import { expect, test } from "vitest";
import type { AnswerJson } from "../../../../src/programs/admin-api/verbs.ts";
import type { EnvoyJson } from "../../../../src/adapters/status/envoy-json.ts";
import { enrollmentTokenId } from "../../../../src/core/fleet-model/statement.ts";
import { factValues, packFacts } from "../../../../src/core/fleet-model/packed-facts.ts";
import { sampleFacts } from "../../../../src/core/policy/facts.ts";
import { signerOf } from "../../../../src/core/driver/keys.ts";
import type { RowId } from "../../../../src/core/kernel/id.ts";
import type { Hostname } from "../../../../src/core/pattern/hostname.ts";
import { createEd25519 } from "../../../../src/adapters/crypto/ed25519.ts";
import type { AdminAnswer } from "../../../../src/core/protocol/admin.ts";
import type { RunReport } from "../../../../src/core/protocol/runs.ts";
import type { EnvoyReport, EnvoySource } from "../../../../src/core/protocol/envoys.ts";
import { signEnrollmentToken } from "../../../../src/core/wire/statements.ts";
import { encodeToken } from "../../../../src/core/wire/token-text.ts";
import { decodeEnvoyCursor } from "../../../../src/core/rooms/fleet/query/cursors.ts";
import { HarnessApi } from "../../../support/harness-api.ts";
import { Harness } from "../../../support/harness.ts";
import {
  east,
  envoyCounts,
  envoyReport,
  json,
  runReport,
  statusAnswer,
  runAt,
  west,
  type Answers,
} from "../../../support/cli-world.ts";

const stand = { incarnation: 7, version: 9 };
const live: EnvoySource = { bolt: east, name: "east-1", source: "live", ageMs: 0, version: stand, why: null };
const old: EnvoySource = {
  bolt: west,
  name: "west-1",
  source: "cache",
  ageMs: 95_000,
  version: stand,
  why: "unreachable",
};

function envoys(over: Partial<Extract<AdminAnswer, { type: "envoys" }>> = {}): AnswerJson {
  const list = {
    envoys: [envoyReport(1), envoyReport(2, { status: "failed", drift: "changed", misplaced: true })],
    next: null,
  };
  return json({ type: "envoys", ...list, complete: true, vector: "ea:7.9", bolts: [live], ...over });
}

function expecting(
  { envoy, hostname, bolt, boltName }: ReturnType<typeof envoyReport>,
  why: "enrolled" | "moved",
): AnswerJson {
  return json({ type: "expected", envoys: [{ envoy, hostname, bolt, boltName, why }], more: false, missing: [] });
}

/** Answers with this list, and expects no further envoys. */
function listing(over: Parameters<typeof envoys>[0]): Answers {
  return (verb) =>
    verb === "expected" ? json({ type: "expected", envoys: [], more: false, missing: [] }) : envoys(over);
}

test("envoys count shows the total and each axis, and sends the filters of a list", async () => {
  const counts = (over: object = {}): AnswerJson =>
    json({ type: "envoy-counts", ...envoyCounts, complete: true, vector: "ea:7.9", bolts: [live], ...over });
  const { code, out, asked } = await runAt("envoys count web-* --status failed --misplaced --policy 3", () => counts());
  expect(code).toBe(0);
  expect(out.split("\n").map((line) => line.replace(/ +/gu, " "))).toEqual([
    "total: 3 envoys",
    "status: 0 no-data, 2 converged, 0 degraded, 1 failed",
    "drift: 3 none, 0 changed, 0 diverged",
    "reachability: 2 online, 1 offline",
    "policy: 2 applied or failed, 1 pending, 0 no-policy, 0 unknown",
    "",
  ]);
  const none = { bolt: null, drift: null, reachability: null, policyState: null, at: null };
  const input = { ...none, hostname: "web-*", status: "failed", misplaced: "true", policy: "3" };
  expect(asked).toEqual([{ verb: "envoy-counts", input }]);
  expect(JSON.parse((await runAt("envoys count -o json", () => counts())).out)).toMatchObject(envoyCounts);
  const gone = { ...old, source: "missing", ageMs: null, why: "nothing is held of it" } as const;
  const partial = await runAt("envoys count", () => counts({ complete: false, bolts: [live, gone] }));
  expect({ code: partial.code, err: partial.err }).toEqual({
    code: 3,
    err: expect.stringContaining("west-1") as unknown,
  });
});

test("runs failures shows resources with their number of envoys, and says when there are more", async () => {
  const { envoy, hostname } = envoyReport(1);
  const since = { sinceMs: 0, sinceVersion: 3, isSinceExact: true };
  const failure = { resource: "file:/etc/motd", envoys: 12, example: { envoy, hostname, number: 7 }, ...since };
  const failures = [
    { ...failure, detail: "read-only\u001b[2J" },
    { ...failure, resource: null, envoys: 1, detail: "no catalog" },
  ];
  const answered = (over: object = {}): AnswerJson =>
    json({ type: "run-failures", failures, failing: 13, more: false, complete: true, bolts: [live], ...over });
  const { code, out, err } = await runAt("runs failures", () => answered());
  expect({ code, err }).toEqual({
    code: 0,
    err: "To see the first example, run vigocli runs show web-1.east.example.com 7\n",
  });
  expect(out).toMatch(/^failing: +13 envoys\n/u);
  expect(out).toMatch(/\n12 +file:\/etc\/motd +20514 d +web-1\.east\.example\.com 7 +read-only/u);
  expect(out).toMatch(/\n1 +\(nothing was applied\) .* no catalog\n/u);
  expect(out).not.toContain("\u001b");
  const cut = await runAt("runs failures", () => answered({ more: true }));
  expect([cut.code, cut.err]).toEqual([3, expect.stringContaining("The counts are incomplete")]);
  const gone = { ...old, source: "missing", ageMs: null } as const;
  expect((await runAt("runs failures", () => answered({ complete: false, bolts: [live, gone] }))).code).toBe(3);
  expect(JSON.parse((await runAt("runs failures -o json", () => answered())).out)).toMatchObject({ failing: 13 });
});

test("runs failing shows since when and why each envoy fails, and runs trend names a bolt that it lacks", async () => {
  const { envoy, hostname, bolt, boltName } = envoyReport(1);
  const since = { sinceMs: 0, sinceVersion: 3, isSinceExact: false };
  const row = { envoy, hostname, bolt, boltName, number: 7, resource: "command:x", resources: 2, ...since };
  const page = { total: 1, publish: { version: 3, atMs: 0 }, next: null, more: false, complete: true, bolts: [live] };
  const rows = [{ ...row, detail: "It failed.\nfirst\n  last" }];
  const failing = await runAt("runs failing --since publish", () =>
    json({ type: "run-failing", envoys: rows, ...page }),
  );
  expect(failing.asked).toMatchObject([{ verb: "run-failing", input: { since: "publish", resource: null } }]);
  expect(failing.out).toMatch(/\nweb-1\S+ +command:x +20514 d or more +3 +2 +It failed\. \.\.\. last\n/u);
  const step = { startedMs: 0, envoys: 9, failing: 4, newFailures: 3, runs: 8, failedRuns: 5 };
  const gone = { ...old, source: "missing", ageMs: null, why: "unreachable" } as const;
  const trend = { span: "day", stepMs: 3_600_000, steps: [step], failingBefore: 1, publishes: [page.publish] } as const;
  const shown = await runAt("runs trend", () =>
    json({ type: "run-trend", ...trend, complete: false, bolts: [live, gone] }),
  );
  expect(shown.out).toMatch(
    /4 of 9 envoys fail, 3 more than a day ago[^]* 9 +4 +3 +8 +5 +3 +#+\n[^]*west-1: unreachable/u,
  );
  expect(shown.code).toBe(3);
});

test("a list of failing envoys that the server has cut fails", async () => {
  const page = { envoys: [], total: 0, publish: null, next: null, complete: true, bolts: [live] };
  const search = (more: boolean) => runAt("runs failing", () => json({ type: "run-failing", ...page, more }));
  expect(await search(true)).toMatchObject({
    code: 3,
    err: expect.stringContaining("More envoys are failing") as string,
  });
  expect((await search(false)).code).toBe(0);
});

test("two statuses give no more runs than --limit", async () => {
  const runs = [runReport(1, { startedMs: 1 }), runReport(2, { startedMs: 2 })];
  const { out, err } = await runAt("runs list --status failed --status degraded --limit 1 -o json", () =>
    json({ type: "runs", complete: true, bolts: [live], runs: runs.splice(0, 1), next: null }),
  );
  expect(err).toContain("more rows");
  expect(JSON.parse(out)).toMatchObject({ runs: [{ number: 2 }], next: expect.any(String) as string });
});

test("runs of two statuses share the limit, missing runs are named, and a program's output keeps its lines", async () => {
  const page = { type: "runs", complete: true, bolts: [live] } as const;
  const at = (number: number): RunReport => runReport(number, { startedMs: number });
  const parts = [
    json({ ...page, runs: [at(2)], next: null }),
    json({ ...page, runs: [], next: null }),
    json({ ...page, runs: [at(9), at(2)], next: null }),
    json({ ...page, runs: [at(8), at(5)], next: "after-5" }),
  ];
  const both = await runAt(
    "runs list --status failed --status degraded --limit 4 -o json",
    () => parts.pop() ?? json({ ...page, runs: [], next: null }),
  );
  expect(both.asked).toMatchObject([
    { input: { status: "degraded", limit: 2 } },
    { input: { status: "failed", limit: 2 } },
    { input: { status: "degraded", limit: 1, cursor: "after-5" } },
    { input: { status: "failed", limit: 1, cursor: "after-5" } },
  ]);
  expect(JSON.parse(both.out)).toMatchObject({ runs: [9, 8, 5, 2].map((number) => ({ number })), next: null });
  const gaps = [{ from: 3, to: 8 }];
  const torn = await runAt("runs list", () =>
    json({ ...page, runs: [at(9), at(2)], next: null, gaps, complete: false }),
  );
  expect({ code: torn.code, err: torn.err }).toEqual({
    code: 3,
    err: expect.stringContaining("Runs 3 to 8 are missing") as unknown,
  });
  const outcomes = [{ id: "command x", result: "failed", detail: "It failed.\n  at a\nstatus: ok\u001b[2J" }] as const;
  const shown = await runAt("runs show web-1", () => json({ ...page, type: "run", run: runReport(4, { outcomes }) }));
  expect(shown.out).toMatch(/command x: It failed\.\n +\| {3}at a\n +\| status: ok\\u001b\[2J\n/u);
});

test("envoys are rows with status, drift, reachability and where they are served", async () => {
  const lastSeen = { [envoyReport(1).envoy]: Date.UTC(2026, 2, 1, 21) };
  const { code, out, err } = await runAt("envoys list", listing({ lastSeen }));
  expect({ code, err }).toEqual({ code: 0, err: "" });
  expect(out).toMatch(/^HOSTNAME[^]*\n\nshown: +2 envoys\n$/u);
  expect(out).toMatch(/HOSTNAME +BOLT +STATUS +DRIFT +REACHABILITY +LAST RUN +LAST SEEN +REMARK/u);
  expect(out).toMatch(/web-1\.east\.example\.com +east-1 +converged +none +online +24 h +3 h +-\n/u);
  expect(out).toMatch(/web-2\.east\.example\.com +east-1 +failed +changed +online +24 h +\? +misplaced/u);
  const names = await runAt("envoys list -o name", () => envoys());
  expect(names.out).toBe("web-1.east.example.com\nweb-2.east.example.com\n");
  const json = JSON.parse((await runAt("envoys list -o json", () => envoys())).out) as Record<string, unknown>;
  expect(Object.keys(json)).toEqual(["envoys", "next", "complete", "vector", "bolts", "lastSeen", "roughlySeen"]);
  const lines = (await runAt("envoys list -o jsonl", () => envoys())).out.trim().split("\n");
  expect(lines.map((line) => (JSON.parse(line) as EnvoyReport).hostname)).toHaveLength(2);
});

test("a list remarks who lacks the policy, and the words of its filters add up", async () => {
  const list = [envoyReport(1, { policyState: "pending" }), envoyReport(2, { policyState: "no-policy" })];
  const { envoy } = envoyReport(1);
  const answers = listing({ envoys: list, lastSeen: { [envoy]: Date.UTC(2026, 2, 1, 21) }, roughlySeen: [envoy] });
  const words = "--status no-data --status converged --failing --policy-state unknown --pending --no-policy --policy 3";
  const { out, asked } = await runAt(`envoys list ${words}`, answers);
  expect(out).toMatch(/<3 h +pending\n.* \? +no policy\n/u);
  const input = { status: "no-data,converged,failed,degraded", policyState: "unknown,pending,no-policy", policy: "3" };
  expect(asked).toMatchObject([{ input }]);
  expect((await runAt("envoys list -o wide", answers)).out).toContain(" no-policy ");
  expect((await runAt("envoys list --status failed,broken", answers)).code).toBe(2);
  const twice = await runAt("envoys list --bolt east --bolt west", answers);
  expect({ code: twice.code, err: twice.err }).toEqual({
    code: 2,
    err: expect.stringContaining("only once") as unknown,
  });
});

test("a list of several pages is live only where all of them were", async () => {
  const copy = { ...live, source: "cache", ageMs: 900, why: "late" } as const;
  const pages = [envoys({ next: "01", bolts: [live] }), envoys({ bolts: [copy] })];
  const { out } = await runAt("envoys list --all -o json", () => pages.shift() ?? envoys());
  expect(JSON.parse(out)).toMatchObject({ bolts: [{ source: "cache", why: "late" }] });
});

test("the wide list shows what each agent runs, and what is not known", async () => {
  const of = [{ version: "0.3.0", level: 2 }, { version: null, level: 1 }, undefined];
  const list = of.map((_, at) => envoyReport(at + 1));
  const agents = new Map(list.flatMap(({ envoy }, at) => (of[at] === undefined ? [] : [[envoy, of[at]] as const])));
  const { out } = await runAt("envoys list -o wide", () => envoys({ envoys: list, agents }));
  const [heads = "", ...rows] = out.trim().split("\n").slice(0, -2);
  expect(heads).toMatch(/ AGENT +LEVEL +LAST SEEN$/u);
  expect(rows.map((row) => row.split(/ +/u).slice(-3, -1))).toEqual([
    ["0.3.0", "2"],
    ["-", "1"],
    ["?", "?"],
  ]);
  const json = JSON.parse((await runAt("envoys list -o json", () => envoys({ envoys: list, agents }))).out) as {
    envoys: EnvoyJson[];
  };
  expect(json.envoys.map(({ agent }) => agent)).toEqual([of[0], of[1], null]);
  const older = (): AnswerJson => {
    const told = envoys({ envoys: list, agents });
    return JSON.parse(
      JSON.stringify(told, (key, value: unknown) => (key === "agent" ? undefined : value)),
    ) as AnswerJson;
  };
  expect((await runAt("envoys list -o wide", older)).out).toMatch(/ \? +\?\n/u);
});

test("a list remarks that an agent is too old for its policy", async () => {
  const one = envoyReport(1);
  const agents = new Map([[one.envoy, { version: "0.1.0", level: 1, isTooOld: true }]]);
  const { out } = await runAt("envoys list", () => envoys({ envoys: [one], agents }));
  expect(out).toMatch(/ agent too old\n/u);
  const { out: json } = await runAt("envoys list -o json", () => envoys({ envoys: [one], agents }));
  expect(JSON.parse(json)).toMatchObject({ envoys: [{ agent: { isTooOld: true } }] });
});

test("a part that is not live is named with its age, and one that is not good enough ends with 3", async () => {
  const partial = await runAt("envoys list", () => envoys({ complete: false, bolts: [live, old] }));
  expect(partial.code).toBe(3);
  expect(partial.out).toMatch(/^cache: +the data from server west-1 \(unreachable\) is 95 s old$/mu);
  expect(partial.err).toMatch(/^ANSWERS_MISSING: .*did not answer: west-1\./u);
  const cached = await runAt("envoys list", listing({ bolts: [live, old] }));
  expect({ code: cached.code, err: cached.err }).toEqual({ code: 0, err: "" });
  expect(cached.out).toContain("95 s old");
});

test("a bolt whose copy is good enough is not called silent because another one is", async () => {
  const good: EnvoySource = { bolt: west, name: "north-1", source: "cache", ageMs: 400, version: stand, why: null };
  const { code, err } = await runAt("envoys list --require fresh", () =>
    envoys({ complete: false, bolts: [live, good, old] }),
  );
  expect(code).toBe(3);
  expect(err).toMatch(/^ANSWERS_MISSING: .* 1 of the bolts did not answer: west-1\./u);
});

test("the REST verb refuses the terms of a stranger's token, unless a silent bolt may have admitted its issuer", async () => {
  const harness = new Harness("east", "west");
  const one = harness.bolt("east");
  const other = harness.bolt("west");
  harness.link();
  harness.run(1_000);
  const revoke = (issuer: string, id: string) => {
    const terms = { id, issuer, pattern: "*.example.com", count: 5, expiresMs: 4e12 };
    return new HarnessApi(harness, one).ask("token-revoke", { token: id, terms });
  };
  const stranger = "5a".repeat(32);
  await expect(revoke(stranger, "01".repeat(32))).rejects.toMatchObject({ refusal: { code: "VOUCHER_UNKNOWN" } });
  await expect(revoke(other.id, "02".repeat(32))).resolves.toMatchObject({ voucher: { issuer: other.id } });
  other.crash();
  await expect(revoke(stranger, "03".repeat(32))).resolves.toMatchObject({ voucher: { issuer: stranger } });
});

test("T5 a token is revoked by its text, which does not leave this machine, and only in its own spanner", async () => {
  const signatures = createEd25519();
  const signer = signerOf(signatures, signatures.generate(new Uint8Array(32).fill(7)));
  const said = { issuer: signer.id, pattern: "*.east.example.com", count: 5, expiresMs: 4e12 };
  const signed = signEnrollmentToken({ ...said, genesis: "1a".repeat(32) as RowId, nonce: new Uint8Array(16) }, signer);
  const text = encodeToken({ token: signed, endpoints: [] });
  const id = enrollmentTokenId(signed);
  const revoked = json({
    type: "token-revoked",
    token: { ...said, id, issuerName: "west-1" },
    unheard: ["west-1"],
    dryRun: false,
  });
  const done = await runAt(`envoys token revoke ${text} --yes`, (verb) =>
    verb === "status" ? statusAnswer({ genesis: signed.message.genesis }) : revoked,
  );
  const harness = new Harness("east");
  const elsewhere = await new HarnessApi(harness, harness.bolt("east")).cli(`envoys token revoke ${text} --yes`);
  expect(elsewhere.out + elsewhere.err).toMatch(/^VOUCHER_UNKNOWN: Nothing was revoked/u);
  expect(done.err).toContain("The token may still work on west-1");
  expect(done.code).toBe(0);
  expect(done.asked.map(({ input }) => input)).toEqual([{}, { token: id, terms: { id, ...said }, dryRun: false }]);
  const spoilt = await runAt(`envoys token revoke ${text.slice(0, -9)} --yes`, () => revoked);
  expect({ code: spoilt.code, asked: spoilt.asked }).toEqual({ code: 2, asked: [] });
  expect(spoilt.err).toContain("TOKEN_CORRUPT");
});

test("a list of all envoys says that others enrolled and never came; a filtered one does not ask", async () => {
  const one = envoyReport(3);
  const told = expecting(one, "enrolled");
  const answers: Answers = (verb) => (verb === "expected" ? told : envoys());
  expect((await runAt("envoys list", answers)).err).toContain("1 more machine has enrolled");
  for (const words of ["--status failed", "-o json", "--source local", "--quiet"]) {
    expect((await runAt(`envoys list ${words}`, answers)).asked.map(({ verb }) => verb)).toEqual(["envoys"]);
  }
  const nobody = json({ type: "expected", envoys: [], more: false, missing: [] });
  expect((await runAt("envoys expected", () => nobody)).err).toBe("No envoys are expected.\n");
  const busy = json({ type: "refused", refusal: { code: "BUSY", message: "Too much is asked." }, row: null });
  const listed = await runAt("envoys list", (verb) => (verb === "expected" ? busy : envoys()));
  expect({ code: listed.code, err: listed.err }).toEqual({
    code: 0,
    err: "Could not check for machines that are still expected to check in (BUSY).\n",
  });
});

test("what is typed is what is asked; the bolt puts envoys in order", async () => {
  const words = "--status failed --misplaced --bolt west --limit 20 --source fanout --max-age 30s --require fresh";
  const { asked } = await runAt(`envoys list ${words} --hostname web* --policy 3 --sort-by -last-run`, () => envoys());
  expect(asked).toEqual([
    {
      verb: "envoys",
      input: {
        bolt: "west",
        hostname: "web*",
        status: "failed",
        drift: null,
        reachability: null,
        policyState: null,
        misplaced: "true",
        policy: "3",
        sort: "last-run",
        falling: "true",
        cursor: null,
        limit: "20",
        at: null,
        source: "fanout",
        maxAge: "30s",
        require: "fresh",
      },
    },
  ]);
  const wrong = await runAt("envoys list --sort-by color", () => envoys());
  expect({ code: wrong.code, asked: wrong.asked }).toEqual({ code: 2, asked: [] });
  expect((await runAt("envoys list --status odd", () => envoys())).code).toBe(2);
  const of = await runAt("spanner bolt envoys west-1", () => envoys());
  expect(of.asked).toMatchObject([{ verb: "envoys", input: { bolt: "west-1" } }]);
});

/** A server with this many machines, which gives them by hostname. Every tenth of the last hundred has failed. */
function fleetOf(count: number): Answers {
  const all = Array.from({ length: count }, (_, at) =>
    envoyReport(1, {
      hostname: `m${String(at).padStart(4, "0")}` as Hostname,
      status: at >= count - 100 && at % 10 === 0 ? "failed" : "converged",
      lastRunMs: (at * 7) % count,
    }),
  );
  return (verb, input) => {
    if (verb === "expected") return json({ type: "expected", envoys: [], more: false, missing: [] });
    const { cursor, limit } = input as { cursor: string | null; limit: string };
    const end = Number(cursor) + Number(limit);
    return envoys({ envoys: all.slice(Number(cursor), end), next: end < count ? String(end) : null });
  };
}

async function namesOf(options: string, count = 1_201): Promise<string[]> {
  const { code, out } = await runAt(`envoys list -o name ${options}`.trim(), fleetOf(count));
  expect(code).toBe(0);
  return out.match(/m\d+/gu) ?? [];
}

test("a list has every machine, unless --limit or --cursor asks for a page", async () => {
  expect(await namesOf("")).toHaveLength(1_201);
  expect(await namesOf("--limit 700")).toHaveLength(700);
  expect(await namesOf("--cursor 100")).toHaveLength(500);
  expect(await namesOf("--cursor 100 --all")).toHaveLength(1_101);
  const page = await runAt("envoys list --limit 2", fleetOf(3));
  expect(page.out).toMatch(/^shown: +the first 2 envoys$/mu);
  expect(page.err).toContain("--cursor");
});

test("--filter searches all pages, and the cursor of a filled limit skips no match", async () => {
  expect(await namesOf("--filter status=failed")).toHaveLength(10);
  const { out } = await runAt("envoys list --filter status=failed --limit 3 -o json", fleetOf(1_201));
  const { envoys: found, next } = JSON.parse(out) as { envoys: EnvoyJson[]; next: string };
  expect(found.map(({ hostname }) => hostname)).toEqual(["m1110", "m1120", "m1130"]);
  expect(await namesOf(`--filter status=failed --limit 1 --cursor ${next}`)).toEqual(["m1140"]);
  expect((await runAt("envoys list --filter status=degraded", fleetOf(1_201))).err).toContain("Nothing matches");
  expect(await runAt("envoys list --filter stauts=failed", fleetOf(1_201))).toMatchObject({ code: 2, asked: [{}] });
});

test("a whole list is fetched by hostname, which no run changes, and is sorted afterwards", async () => {
  const { out, asked } = await runAt("envoys list --sort-by -last-run -o json", fleetOf(1_201));
  const times = (JSON.parse(out) as { envoys: EnvoyJson[] }).envoys.map(({ lastRunMs }) => lastRunMs);
  expect(times).toEqual(Array.from({ length: 1_201 }, (_, at) => 1_200 - at));
  expect(asked).toMatchObject(Array.from({ length: 3 }, () => ({ input: { sort: "hostname", falling: "false" } })));
});

test("a sorted part that takes several pages is cut from the whole list, and has a cursor in its order", async () => {
  const { out, asked } = await runAt("envoys list --sort-by -last-run --limit 600 -o json", fleetOf(1_201));
  const { envoys: found, next } = JSON.parse(out) as { envoys: EnvoyJson[]; next: string };
  expect([found.length, found.at(-1)?.lastRunMs, asked.length]).toEqual([600, 601, 3]);
  expect(decodeEnvoyCursor(next)).toMatchObject({ sort: "last-run", descending: true, position: { value: 601 } });
});

test("--filter takes a column that no match shows", async () => {
  expect(await namesOf("--filter nodename=nobody")).toEqual([]);
});

test.each<[string, AnswerJson]>([
  ["envoys expected", json({ type: "expected", envoys: [], more: true, missing: [] })],
  ["envoys token list", json({ type: "token-list", tokens: [], more: true, missing: [], copies: [] })],
  ["envoys holds", json({ type: "pauses", pauses: [], more: 1 })],
])("%s exits with 3 if the server has cut its list", async (line, cut) => {
  expect(await runAt(line, () => cut)).toMatchObject({
    code: 3,
    err: expect.stringContaining("ANSWERS_MISSING") as string,
  });
});

test("a list whose pages run in a circle fails", async () => {
  const { code, err } = await runAt("envoys list", () => envoys({ next: "aa" }));
  expect([code, err]).toEqual([1, expect.stringContaining("does not end")]);
});

test("runs are read on until the limit is filled with matches", async () => {
  const all = Array.from({ length: 450 }, (_, at) => runReport(450 - at, { trigger: at < 440 ? "interval" : "push" }));
  const { out } = await runAt("runs list --filter why=push --limit 4 -o name", (_verb, input) => {
    const { cursor, limit } = input as { cursor: string | null; limit: number };
    const end = Number(cursor) + limit;
    const next = end < all.length ? String(end) : null;
    return json({ type: "runs", runs: all.slice(Number(cursor), end), next, complete: true, bolts: [live] });
  });
  expect(out.match(/\d+$/gmu)).toEqual(["10", "9", "8", "7"]);
});

test("CN-3 T31 control characters of a hostname never reach the terminal raw", async () => {
  const evil = envoyReport(1, { hostname: "web\u001b[2J\nx" as Hostname });
  for (const format of ["table", "json", "jsonl", "yaml", "name"]) {
    const { out } = await runAt(`envoys list -o ${format}`, () => envoys({ envoys: [evil] }));
    // eslint-disable-next-line no-control-regex
    expect(out).not.toMatch(/\u001b/u);
  }
});

test("envoys show tells one envoy with what only its bolt knows", async () => {
  const shown = (over: object = {}): AnswerJson => {
    const known = { envoy: envoyReport(1), token: "cd".repeat(32), seenMs: Date.UTC(2026, 2, 2) };
    return json({ type: "envoy", ...known, complete: true, vector: "ea:7.9", bolts: [live], ...over });
  };
  const { code, out, asked } = await runAt("envoys show web-1.east.example.com", () => shown());
  expect(code).toBe(0);
  expect(asked).toMatchObject([{ verb: "envoy-show", input: { envoy: "web-1.east.example.com" } }]);
  expect(out).toMatch(/^status: +converged$/mu);
  expect(out).toMatch(/^last seen: +2026-03-02T00:00:00Z \(0 ms ago\)$/mu);
  expect(out).toMatch(/^last run: +4, 2026-03-01T00:00:00Z \(24 h ago\)$/mu);
  const copy = { ...live, source: "cache", ageMs: 900 } as const;
  const held = await runAt("envoys show web-1", () => shown({ bolts: [copy], token: null, seenMs: null }));
  expect(held.out).toMatch(/last seen: +told with --source fanout\n/u);
  expect(held.out).toMatch(/token: +told with --source fanout\n/u);
  const partial = await runAt("envoys show web-1", () => shown({ complete: false, bolts: [live, old] }));
  expect(partial.code).toBe(3);
  expect(partial.out).toContain("unreachable");
});

test("runs are rows, one run is its facts with what became of each resource", async () => {
  const list = (over: object = {}): AnswerJson =>
    json({ type: "runs", runs: [runReport(4), runReport(3)], next: null, complete: true, bolts: [live], ...over });
  const { code, out, asked } = await runAt("runs --status failed --since 1h --envoy web-1 --limit 5", () => list());
  expect(code).toBe(0);
  expect(out).toMatch(/\nshown: +2 runs\n$/u);
  expect(out).toMatch(/24 h +web-1\.east\.example\.com +4 +converged +1 +0 +east-1 +interval/u);
  const sinceMs = Date.UTC(2026, 2, 2) - 3_600_000;
  const input = { bolt: null, envoy: "web-1", status: "failed", sinceMs, beforeMs: null, limit: 5, cursor: null };
  expect(asked).toEqual([{ verb: "runs", input }]);
  expect((await runAt("runs list --since yesterday", () => list())).code).toBe(2);
  const of = await runAt("spanner bolt runs west-1 --before 2026-03-01T00:00:00Z -o json", () => list());
  expect(of.asked).toMatchObject([{ input: { bolt: "west-1", beforeMs: Date.UTC(2026, 2, 1) } }]);
  const gone: EnvoySource = { ...old, source: "missing", ageMs: null, version: null };
  const partial = await runAt("runs", () => list({ complete: false, bolts: [live, gone] }));
  expect(partial.code).toBe(3);
  expect(partial.err.includes("west-1")).toBe(true);
  const outcomes = [{ id: "file:/etc/motd", result: "failed", detail: "no space\u001b[2J" }];
  const one = await runAt("runs show web-1 4", () =>
    json({ type: "run", run: runReport(4, { outcomes } as Partial<RunReport>), complete: true, bolts: [live] }),
  );
  expect(one.asked).toMatchObject([{ verb: "run-show", input: { envoy: "web-1", number: "4" } }]);
  expect(one.out).toMatch(/^failed: +file:\/etc\/motd: no space\\u001b/mu);
});

test("a moving envoy has its remark, and is not told of a second time below the list", async () => {
  const envoy = envoyReport(3, { moving: { from: west, fromName: "west-1", sinceMs: 1_000 } });
  const told = expecting(envoy, "moved");
  const listed = await runAt("envoys list", (verb) => (verb === "expected" ? told : envoys({ envoys: [envoy] })));
  expect(listed.out).toMatch(/ moving to east-1, not checked in there yet$/mu);
  expect(listed.err).not.toContain("more machine");
  const shown = json({ type: "envoy", envoy, token: null, seenMs: null, complete: true, vector: "", bolts: [live] });
  const { out } = await runAt(`envoys show ${envoy.hostname}`, () => shown);
  expect(out).toContain("moving from west-1 to east-1 since ");
});

test("envoys list --fact sends its conditions, shows their facts, and tells of envoys without any", async () => {
  const facts = factValues(packFacts({ ...sampleFacts, addresses: "10.0.0.1 10.0.0.2" }));
  const untold = json({ type: "envoy-counts", ...envoyCounts, complete: true, vector: "ea:7.9", bolts: [live] });
  const { code, out, err, asked } = await runAt("envoys list --fact kernel<6.2 --fact addresses=10.*", (verb) =>
    verb === "envoys" ? envoys({ envoys: [envoyReport(1, { facts })] }) : untold,
  );
  expect({ code, input: asked[0]?.input }).toMatchObject({ code: 0, input: { fact: "kernel<6.2 addresses=10.*" } });
  expect(out).toMatch(/KERNEL +ADDRESSES\n.* 6\.1\.0-30-amd64 +10\.0\.0\.1,10\.0\.0\.2\n/u);
  expect(err).toContain("No facts are known for 3 more envoys");
});

test("envoys count --by shows a row for each combination of values", async () => {
  const by = { facts: ["system", "release"], groups: [{ values: ["debian", "12"], count: 2 }], others: 1 } as const;
  const { out, asked } = await runAt("envoys count --by system --by release", () =>
    json({ type: "envoy-counts", ...envoyCounts, by, complete: true, vector: "ea:7.9", bolts: [live] }),
  );
  expect(asked).toMatchObject([{ input: { by: "system,release" } }]);
  expect(out).toMatch(/^SYSTEM +RELEASE +ENVOYS\ndebian +12 +2\n[^]*3 envoys, of which 1 have rarer values/u);
});

test.each([
  ["POLICY_TOO_NEW", "too new for it"],
  ["POLICY_OLDER", "refused"],
])("a version that a run declines with %s is shown as %s", async (code, label) => {
  const outcomes = [{ id: "policy", result: "failed", detail: `${code}: It keeps version 11.` }] as const;
  const run = runReport(4, { outcomes, refusedPolicy: 12 });
  const { out } = await runAt("runs show web-1 4", () => json({ type: "run", run, complete: true, bolts: [live] }));
  expect(out).toMatch(new RegExp(`^${label}: +policy 12$`, "mu"));
});
