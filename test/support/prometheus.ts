/** The alert rules and the dashboard that the package ships, and a real Prometheus on loopback that runs those rules. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { parse, stringify } from "yaml";
import { z } from "zod";
import { expectAnswer, freePort, type TrialServer } from "../../src/programs/trial/trial.ts";
import { until } from "./pair.ts";
import { tempFolder } from "./temp-folder.ts";

const shipped = join(import.meta.dirname, "../../src/packaging/monitoring");
const rulesFile = join(shipped, "alerts.yml");

export const alertRules = z
  .object({ groups: z.array(z.object({ rules: z.array(z.object({ alert: z.string(), expr: z.string() })) })) })
  .parse(parse(readFileSync(rulesFile, "utf8")))
  .groups.flatMap(({ rules }) => rules);

export const dashboardQueries = z
  .object({ panels: z.array(z.object({ targets: z.array(z.object({ expr: z.string() })) })) })
  .parse(JSON.parse(readFileSync(join(shipped, "dashboard.json"), "utf8")))
  .panels.flatMap(({ targets }) => targets.map(({ expr }) => expr));

const answerSchema = z.object({
  data: z.object({ result: z.array(z.object({ metric: z.record(z.string(), z.string()) })) }),
});

/** Gives the labels of each series that an expression has now. */
export type Query = (expression: string) => Promise<Record<string, string>[]>;

/** Scrapes these servers as docs/operating/server.md says, only more often. It ends with the test. */
export async function startPrometheus(servers: readonly TrialServer[]): Promise<Query> {
  const folder = tempFolder();
  const config = {
    global: { scrape_interval: "5s", evaluation_interval: "5s" },
    rule_files: [rulesFile],
    scrape_configs: await Promise.all(servers.map((server) => scrapeConfigOf(server, folder))),
  };
  return runPrometheus(config);
}

/** Starts it with this prometheus.yml. It ends with the test. */
export async function runPrometheus(config: object): Promise<Query> {
  const folder = tempFolder();
  writeFileSync(join(folder, "prometheus.yml"), stringify(config));
  const address = `127.0.0.1:${await freePort()}`;
  const options = ["--config.file=prometheus.yml", "--storage.tsdb.path=data", `--web.listen-address=${address}`];
  const child = spawn("prometheus", [...options, "--log.level=error"], { cwd: folder, stdio: "inherit" });
  await once(child, "spawn").catch((cause: unknown) => {
    throw new Error("There is no prometheus in PATH. Next: .ci/unpack-promtool prometheus", { cause });
  });
  const ended = once(child, "exit");
  onTestFinished(async () => {
    child.kill("SIGKILL");
    await ended;
  });
  const isReady = async (): Promise<boolean> => (await fetch(`http://${address}/-/ready`)).ok;
  await until("Prometheus is ready", () => isReady().catch(() => false));
  return async (query) => {
    const response = await fetch(`http://${address}/api/v1/query?${new URLSearchParams({ query }).toString()}`);
    return answerSchema.parse(await response.json()).data.result.map(({ metric }) => metric);
  };
}

async function scrapeConfigOf(server: TrialServer, folder: string): Promise<object> {
  const made = await server.ask("auth-token-create", { name: "prometheus", role: "metrics", ttl: null });
  const tokenFile = join(folder, `${server.name}.token`);
  writeFileSync(tokenFile, `${expectAnswer(made, "auth-token").token ?? ""}\n`);
  return {
    job_name: `vigo-${server.name}`,
    scheme: "https",
    authorization: { credentials_file: tokenFile },
    tls_config: { ca_file: join(server.dataDir, "tls/ca") },
    static_configs: [{ targets: [`127.0.0.1:${server.apiPort}`], labels: { job: "vigo", instance: server.name } }],
  };
}
