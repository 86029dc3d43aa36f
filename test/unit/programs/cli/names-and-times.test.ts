/** What makes vigocli easy to type and read: short names, ages, moments in JSON, and help. */
import { expect, test } from "vitest";
import { withMomentTexts } from "../../../../src/adapters/terminal/moments.ts";
import type { Hostname } from "../../../../src/core/pattern/hostname.ts";
import type { EnvoySource } from "../../../../src/core/protocol/envoys.ts";
import { east, envoyReport, json, run, runAt, statusAnswer, type Answers } from "../../../support/cli-world.ts";

const hostnames = ["web1.east.test", "web10.east.test", "db1.east.test", "db1.west.test", "mail", "mail.east.test"];

function fleet(source: EnvoySource["source"] = "live"): Answers {
  const all = hostnames.map((hostname, at) => envoyReport(at, { hostname: hostname as Hostname }));
  const bolts = [{ bolt: east, name: "east-1", source, ageMs: 0, version: null, why: null }];
  const basis = { complete: true, vector: "", bolts };
  return (verb, input) => {
    const { envoy: name, hostname } = input as { envoy?: string; hostname?: string | null };
    const envoy = all.find((one) => one.hostname === name);
    const envoys = all.filter((one) => one.hostname.startsWith(hostname?.slice(0, -1) ?? ""));
    const placement = { fence: 0, generation: 1, owner: east };
    const place = { bolt: east, name: "east-1", placement, state: "served", misplaced: null } as const;
    const found = envoy ? { envoy: envoy.envoy, hostname: envoy.hostname, placedBy: envoy.placedBy, ...place } : null;
    if (verb === "envoys")
      return json({ type: "envoys", envoys: (input as { fact?: string }).fact ? [] : envoys, next: null, ...basis });
    if (verb === "expected") return json({ type: "expected", envoys: [], more: false, missing: [] });
    if (verb === "runs") return json({ type: "runs", runs: [], next: null, complete: true, bolts });
    if (verb === "where") return json({ type: "where", where: { found, missing: [] } });
    if (verb === "envoy-show" && envoy) return json({ type: "envoy", envoy, token: null, seenMs: null, ...basis });
    return json({ type: "refused", refusal: { code: "ENVOY_UNKNOWN", message: "None." }, row: null });
  };
}

test("a look takes any beginning that fits one envoy, and names several that fit", async () => {
  const shown = async (name: string): Promise<string> => {
    const { out, err } = await runAt(`envoys show ${name} -o name`, fleet());
    return (out + err).trim();
  };
  expect(await shown("WEB1")).toBe("web1.east.test");
  expect(await shown("db1.w")).toBe("db1.west.test");
  expect(await shown("mail")).toBe("mail");
  expect(await shown("db1")).toMatch(/^ENVOY_AMBIGUOUS: .*db1.east.test, db1.west.test/u);
  expect(await shown("w*")).toMatch(/^ENVOY_UNKNOWN/u);
});

test("an order takes whole labels, and none while envoys are unknown", async () => {
  const removed = async (name: string, answers = fleet()): Promise<unknown> => {
    const { asked } = await runAt(`envoys remove ${name} --yes`, answers);
    return asked.find(({ verb }) => verb === "envoy-remove")?.input;
  };
  expect(await removed("web1")).toMatchObject({ envoy: "web1.east.test" });
  expect(await removed("db1.w")).toMatchObject({ envoy: "db1.w" });
  expect(await removed("mail")).toMatchObject({ envoy: "mail" });
  const { asked } = await runAt("config publish --dry-run --on web1", fleet());
  expect(asked.find(({ verb }) => verb === "config-publish")?.input).toMatchObject({ on: "web1.east.test" });
  expect(await removed("db1")).toBeUndefined();
  expect(await removed("web1", fleet("missing"))).toBeUndefined();
});

test("the runs of a misspelled name are refused, not empty", async () => {
  expect((await runAt("runs list --envoy web1", fleet())).code).toBe(0);
  expect((await runAt("runs list --envoy wbe1", fleet())).err).toMatch(/^ENVOY_UNKNOWN/u);
  expect((await runAt("runs list --envoy web1.east.test.", fleet())).err).toContain("must not end with a dot");
});

test("envoys are completed as arguments and as values, and a path is left to the shell", async () => {
  for (const words of ["envoys show web", "runs list --envoy web", "runs list --envoy=web", "force-push mail web"]) {
    const { out } = await runAt(`complete -- ${words}`, fleet());
    expect(out).toBe("web1.east.test\tconverged, online\nweb10.east.test\tconverged, online\n:4\n");
  }
  expect((await run("complete -- config validate s")).out).toBe(":0\n");
});

test("people read ages, and scripts the moment", async () => {
  expect((await runAt("envoys list", fleet())).out).toContain(" 24 h ");
  for (const form of ["-o wide", "--no-headers"])
    expect((await runAt(`envoys list ${form}`, fleet())).out).toContain(" 2026-03-01T00:00:00Z ");
});

test("moments get their text at any depth, and spans none", async () => {
  const given = { startedMs: 1_500, blockedAtMs: null, lastRunMs: 0, expiresMs: 9e15, tookMs: 4, staleAfterMs: 9 };
  const texts = { startedAt: "1970-01-01T00:00:01.500Z", blockedAt: null, lastRunAt: null, expiresAt: null };
  expect(withMomentTexts({ rows: [given] })).toEqual({ rows: [{ ...given, ...texts }] });
  for (const form of ["json", "jsonl", "yaml"])
    expect((await runAt(`envoys list -o ${form}`, fleet())).out).toMatch(/lastRunAt\W+2026-03-01T00:00:00.000Z/u);
});

test("help goes to any depth and names allowed values; status and version stand at the top", async () => {
  const { code, out } = await run("help envoys list");
  expect({ code, out }).toEqual({ code: 0, out: (await run("envoys list --help")).out });
  expect(out.replace(/\s+/gu, " ")).toContain("allowed: no-data, converged, degraded, failed");
  expect(out).not.toContain("how long to wait");
  expect((await run("help nonsense")).code).toBe(2);
  expect((await run("version")).out).toBe((await run("--version")).out);
  expect((await runAt("status -o name", () => statusAnswer())).out).toBe("east-1\nwest-1\n");
});

test("the runs of a reused nodename are those of its present machine, and a note names the earlier one", async () => {
  const answers: Answers = async (verb, input) => {
    const { fact, forgotten } = input as { fact?: string; forgotten?: string };
    const usual = await fleet()(verb, fact === "nodename=ip-7.*" ? { hostname: "web10*" } : input);
    return forgotten === "true"
      ? ({ ...usual, runs: [{ hostname: "gone.east.test" }] } as unknown as typeof usual)
      : usual;
  };
  const { err } = await runAt("runs list --envoy ip-7", answers);
  expect(err).toContain("This is web10.east.test. Before it, ip-7 was gone.east.test.");
});
