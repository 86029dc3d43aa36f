/** Ephemeral machines as an operator handles them, with a real server, real agents and vigocli. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { expectRefused, vigocli } from "../support/run-program.ts";
import { TrialAgent, metricOf, tokenOf } from "../support/trial-agent.ts";
import { sharedFleet } from "../support/trial-fleet.ts";

const server = sharedFleet({ names: ["east", "west"], interval: "1s", multicast: "off", checkin: "1s" });

test("EP-104 a machine that has left is shut out by its name, and the others with their token", async () => {
  const east = server("east");
  const envoys = (...args: string[]) => vigocli(east, ["envoys", ...args]);
  const made = await envoys("token", "create", "{id}.web.east.example.com", "-o", "json");
  const { token, voucher } = JSON.parse(made.out) as { token: string; voucher: { id: string; pattern: string } };
  const gone = new TrialAgent("unused");
  const staying = new TrialAgent("unused");
  for (const agent of [gone, staying]) expect(await agent.vigo("enroll", "--token", token)).toMatchObject({ code: 0 });
  const name = gone.status().hostname ?? "";
  expect(await gone.vigo("leave")).toMatchObject({ code: 0 });
  await expect.poll(() => metricOf(east, 'vigo_notes_total{what="envoy-forgotten"}')).toBe(1);

  expectRefused(await envoys("remove", name.split(".")[0] ?? "", "--yes"), "ENVOY_UNKNOWN", 2);
  expect(await envoys("remove", name, "--yes", "-o", "json")).toMatchObject({ code: 0 });
  expect((await gone.vigo("run", "--once")).err).toContain("ENVOY_REMOVED");

  expect(await envoys("token", "revoke", voucher.id, "--machines", "--dry-run")).toMatchObject({ code: 0 });
  expect(await staying.vigo("run", "--once")).toMatchObject({ code: 0 });
  expect((await envoys("list", "--hostname", voucher.pattern)).out).toContain(staying.status().hostname);
  const revoked = await envoys("token", "revoke", voucher.id, "--machines", "--yes", "-o", "json");
  expect(JSON.parse(revoked.out)).toMatchObject({ ban: { name: voucher.pattern, missing: [] } });
  expect((await staying.vigo("run", "--once")).err).toContain("ENVOY_REMOVED");
  expect(east.log()).toContain(name);
});

async function servedAgent(pattern: string): Promise<TrialAgent> {
  const agent = new TrialAgent("unused");
  expect(await agent.vigo("enroll", "--token", await tokenOf(server("east"), pattern))).toMatchObject({ code: 0 });
  expect(await agent.vigo("run", "--once")).toMatchObject({ code: 0 });
  return agent;
}

test("an order that cannot do what it says is refused: a mistyped ban, and a replacement", async () => {
  const name = (await servedAgent("{id}.db.east.example.com")).status().hostname ?? "";
  const order = (...args: string[]) => vigocli(server("east"), ["envoys", ...args, "--dry-run"]);
  const pattern = name.replace(/\d{16}/u, "{id}");
  expectRefused(await order("remove", pattern.replace(".east", "")), "ENVOY_UNKNOWN", 2);
  expect(await order("remove", pattern)).toMatchObject({ code: 0 });
  expect((await order("remove", "00000000-{id}.db.east.example.com")).err).toContain("check the spelling");
  const slipped = (text: string, at: number): string =>
    `${text.slice(0, at)}${(Number(text[at]) + 1) % 10}${text.slice(at + 1)}`;
  for (const typed of [
    pattern.replace(".db", ".bd"),
    name.slice(0, 25),
    slipped(pattern, 3),
    slipped(name, 10),
    slipped(name, 24),
  ])
    expect(await server("east").ask("envoy-ban", { name: typed }), typed).toMatchObject({
      refusal: { code: "ENVOY_UNKNOWN" },
    });
  expectRefused(await order("replace", name), "REQUEST_INVALID", 2);
});

test("the run of a forgotten machine is shown by what the list calls it", async () => {
  const east = server("east");
  const stacks = join(east.dataDir, "stacks");
  mkdirSync(join(stacks, "configcrates"), { recursive: true });
  writeFileSync(join(stacks, "envoys.vgo"), '- {match: "*", crates: [motd]}\n');
  writeFileSync(join(stacks, "configcrates", "motd.vgo"), "resources: [{file: /motd, content: hello}]\n");
  expect(await vigocli(east, ["config", "publish", "--yes"])).toMatchObject({ code: 0 });
  const agent = await servedAgent("{id}.job.east.example.com");
  const { envoy, hostname } = agent.status();
  expect(await agent.vigo("leave")).toMatchObject({ code: 0 });
  await expect
    .poll(async () => (await vigocli(east, ["envoys", "show", hostname ?? ""])).err)
    .toContain("runs list --envoy");
  const runs = (...args: string[]) => vigocli(server("west"), ["runs", ...args]);
  expect((await runs("list")).out).toMatch(new RegExp(`NODENAME +ADDRESS.*${hostname}`, "su"));
  for (const text of [hostname, envoy?.slice(0, 10)])
    expect((await runs("show", text ?? "")).out).toContain("file /motd");
  expect(await runs("list", "--envoy", hostname ?? "", "--status", "failed")).toMatchObject({ code: 0 });
});

test("vigo leave says that no bolt has confirmed it, also where another bolt answers", async () => {
  const agent = await servedAgent("{id}.web.west.example.com");
  // No later test needs it.
  await server("west").end("SIGKILL");
  expectRefused(await agent.vigo("leave", "--timeout", "3s"), "NO_ANSWER", 5);
});
