/** A real machine behind a narrow line, whose runs wait for files while further versions are published. */
import { randomBytes } from "node:crypto";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { AgentStatus } from "../../src/programs/agent/status.ts";
import { HostAgent, HostServer } from "../support/named-fleet.ts";
import { Lan } from "../support/named-hosts.ts";
import { programs } from "../support/run-program.ts";

const large = randomBytes(12 << 20);

async function site(): Promise<{ server: HostServer; web: HostAgent; name: string }> {
  const lan = new Lan();
  await lan.nameServer();
  const server = new HostServer(await lan.namedHost("east"));
  await server.up();
  const web = new HostAgent(lan.host("web"));
  expect(await web.enroll(server)).toMatchObject({ code: 0 });
  return { server, web, name: `web.${server.host.fullName}` };
}

function publish(server: HostServer, app: Uint8Array, ...resources: object[]): void {
  const stacks = join(server.folder, "data", "stacks");
  for (const inner of ["configcrates", "files"]) mkdirSync(join(stacks, inner), { recursive: true });
  writeFileSync(join(stacks, "envoys.vgo"), '- {match: "*", crates: [base]}\n');
  writeFileSync(join(stacks, "configcrates", "base.vgo"), JSON.stringify({ resources }));
  writeFileSync(join(stacks, "files", "app"), app);
  server.cli("config", "publish", "--yes");
}

function sentBytes({ host }: HostServer): number {
  return Number(/eth0:(?:\s+\d+){8}\s+(\d+)/u.exec(host.sh("cat /proc/net/dev"))?.[1]);
}

test("FI-14 a download is shown, lets an urgent line pass, goes on where it was, and fails no run when it is stopped or replaced", async () => {
  const { server, web, name } = await site();
  const says = (content: string): object[] => [
    { file: "/first", content: "first" },
    { file: "/says", content },
    { file: "/app", source: "files/app" },
  ];
  const download = async (): Promise<AgentStatus["download"]> =>
    (JSON.parse((await web.ask("status", "-o", "json")).out) as AgentStatus).download;
  server.host.sh("tc qdisc add dev eth0 root tbf rate 500kbit burst 16kb latency 300ms");
  publish(server, large, ...says("one"));
  web.start();
  const underWay = /under way:? +a run of version 1 downloads files\/app, at [\d.]+ of 12.0 MiB/u;
  await expect.poll(async () => (await web.ask("status")).out).toMatch(underWay);
  await expect.poll(async () => (await server.ask("envoys", "show", name)).out).toMatch(underWay);
  await expect.poll(async () => (await download())?.heldBytes).toBeGreaterThan(500_000);
  publish(server, large, ...says("urgent"));
  await expect.poll(() => web.says()).toBe("urgent");
  await expect.poll(async () => (await download())?.policyVersion).toBe(2);
  expect((await download())?.heldBytes).toBeGreaterThan(500_000);
  await web.stop();
  web.start();
  await expect.poll(async () => (await download())?.policyVersion).toBe(2);
  publish(server, Buffer.from("small"), ...says("urgent"));
  const runs = async (): Promise<unknown> => JSON.parse((await server.ask("runs", "list", "-o", "json")).out);
  await expect
    .poll(runs)
    .toMatchObject({ runs: expect.arrayContaining([expect.objectContaining({ number: 1 })]) as unknown });
  const first = JSON.parse((await server.ask("runs", "show", name, "1", "-o", "json")).out) as unknown;
  expect(first).toMatchObject({ run: { policyVersion: 3, counts: { ok: 0, changed: 3, failed: 0, skipped: 0 } } });
  expect(readFileSync(join(web.root, "app"), "utf8")).toBe("small");
  expect(await download()).toBeUndefined();
  expect((await server.ask("envoys", "show", name)).out).not.toContain("under way");
  await web.stop();
});

test("a machine without room, or with a read-only disk, says so and fetches no file", async () => {
  const { server, web, name } = await site();
  const mounts = `cd ${web.root}; mkdir small fixed; mount -t tmpfs -o size=3m none small; mount -t tmpfs -o ro none fixed`;
  const once = [process.execPath, programs.vigo, "run", "--once", "--root", web.root];
  const source = "files/app";
  publish(server, large, { file: "/small/app", source }, { file: "/fixed/app", source });
  const before = sentBytes(server);
  expect((await web.host.run("unshare", "--mount", "sh", "-ec", `${mounts}; exec "$@"`, "sh", ...once)).code).not.toBe(
    0,
  );
  expect(sentBytes(server) - before).toBeLessThan(100_000);
  const { out } = await server.ask("runs", "show", name);
  expect(out).toContain("The file needs 12.0 MiB and the disk has 3.0 MiB free");
  expect(out).toContain("read-only");
});
