/** vigocli envoys push, force-push, spanner bolt push. */
import { expect, test } from "vitest";
import type { AnswerJson } from "../../../../src/programs/admin-api/verbs.ts";
import { runAt as run } from "../../../support/cli-world.ts";

type Pushed = Extract<AnswerJson, { answer: "pushed" }>;

const pushed = (over: Partial<Pushed> = {}): Pushed => ({
  answer: "pushed",
  report: {
    counts: { delivered: 1, queued: 1, unreachable: 0 },
    envoys: [
      { envoy: "a".repeat(64), hostname: "web1.example.com", result: "delivered" },
      { envoy: "b".repeat(64), hostname: "web2.example.com", result: "queued" },
    ],
    unknown: [],
  } as unknown as Pushed["report"],
  missing: [],
  dryRun: false,
  ...over,
});

test("envoys are pushed by name or pattern, and each is told what became of it", async () => {
  const byName = await run("envoys push web1.example.com web2.example.com", () => pushed());
  expect(byName.code).toBe(0);
  expect(byName.asked).toEqual([
    {
      verb: "envoys-push",
      input: { names: ["web1.example.com", "web2.example.com"], pattern: null, dryRun: false },
    },
    { verb: "pauses", input: {} },
  ]);
  expect(byName.out).toContain("web2.example.com  queued until its check-in");
  const byPattern = await run("force-push --pattern *.example.com -o json", () => pushed());
  expect(byPattern.asked[0]?.input).toEqual({ names: [], pattern: "*.example.com", dryRun: false });
  expect(JSON.parse(byPattern.out)).toMatchObject({
    counts: { delivered: 1, queued: 1 },
    missing: [],
    dryRun: false,
  });
  const ofBolt = await run("spanner bolt push east-1 -o name", () => pushed());
  expect(ofBolt.asked).toEqual([{ verb: "bolt-push", input: { bolt: "east-1", dryRun: false } }]);
  expect(ofBolt.out).toBe("web1.example.com\nweb2.example.com\n");
});

test("a dry run says whom it would push", async () => {
  const dry = await run("envoys push --pattern *.example.com --dry-run", () => pushed({ dryRun: true }));
  expect(dry.out).toContain("would apply policy on 2 envoys");
  expect(dry.err).toContain("nothing was changed");
});

test("bolts that did not answer end it as partial, unknown names as failed", async () => {
  const missing = [{ bolt: "c".repeat(64), name: "west-1", why: "UNREACHABLE" }];
  const partial = await run("envoys push web1.example.com", () => pushed({ missing } as unknown as Partial<Pushed>));
  expect(partial.code).toBe(3);
  expect(partial.out.includes("web1.example.com")).toBe(true);
  expect(partial.err).toContain("west-1 (UNREACHABLE)");
  const report = { ...pushed().report, unknown: ["web9.example.com"] };
  const unknown = await run("envoys push web1.example.com web9.example.com", () => pushed({ report }));
  expect(unknown.code).toBe(2);
  expect(unknown.err).toContain("ENVOY_UNKNOWN");
  expect(unknown.err).toContain("web9.example.com");
});

test("a push without envoys, and one that is watched, is refused before anything is asked", async () => {
  const nobody = await run("envoys push", () => pushed());
  const watched = await run("spanner bolt push east-1 --watch", () => pushed());
  expect(nobody.code).toBe(2);
  expect(nobody.asked).toEqual([]);
  expect(watched.code).toBe(2);
  expect(watched.asked).toEqual([]);
});

test("a pattern given as a name points to --pattern", async () => {
  const report = { ...pushed().report, unknown: ["*.example.com"] };
  const { err } = await run("force-push *.example.com", () => pushed({ report }));
  expect(err).toMatch(/ENVOY_UNKNOWN: .*--pattern '\*.example.com'/u);
});

test.each([
  ["envoys push --pattern *.example.com", 300_000],
  ["spanner bolt push east-1", 300_000],
  ["envoys remove --reachability offline --yes", 120_000],
  ["envoys push --pattern *.example.com --timeout 7s", 7_000],
  ["envoys remove --reachability offline --yes --timeout 7s", 7_000],
])("`%s` waits %i ms for an answer", async (line, timeoutMs) => {
  expect(await run(line)).toMatchObject({ timeoutMs });
});
