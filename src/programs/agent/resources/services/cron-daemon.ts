/**
 * Checks that a cron daemon is installed to run the job of a `cron` resource. That /etc/cron.d exists does not show it,
 * because other packages bring that folder to machines without cron.
 */
import { existsSync } from "node:fs";
import type { CronResource } from "../../../../core/policy/resource.ts";
import { Refused } from "../../../../adapters/os/refused.ts";
import type { CheckResult, ResourceContext } from "../context.ts";

const daemons = [
  ...["/usr/sbin", "/usr/bin", "/usr/local/sbin", "/sbin"].flatMap((folder) =>
    ["cron", "crond", "bcron-sched"].map((name) => `${folder}/${name}`),
  ),
  "/lib/systemd/system-generators/systemd-crontab-generator",
];

export function cronInstallation({ family }: ResourceContext): string {
  return family === "redhat" ? "dnf install cronie && systemctl enable --now crond" : "apt-get install cron";
}

/**
 * Adds to the check of a job's file whether a cron daemon is installed. Without one the file is still written, for a
 * cron that comes later, and the resource fails with NO_CRON unless a package of this run may still bring one.
 */
export function withDaemon(check: CheckResult, job: CronResource, ctx: ResourceContext): CheckResult {
  if (job.ensure === "absent" || ctx.tree.root !== null || daemons.some((path) => existsSync(path))) return check;
  const needed = ctx.family === "redhat" ? "`package: cronie` and a running `service: crond`" : "`package: cron`";
  const message = `The job is in /etc/cron.d, but this machine has no cron to run it; add ${needed}.`;
  const refusal = new Refused({ code: "NO_CRON", message, value: job.name, next: cronInstallation(ctx) });
  const packages = ctx.catalog.filter((one) => one.kind === "package").filter(({ ensure }) => ensure === "present");
  if (packages.some(({ name }) => ["cron", "cronie", "bcron", "systemd-cron"].includes(name))) return check;
  if (check.type === "ok") throw refusal;
  const last = packages.at(-1);
  const mayCome = last !== undefined && ctx.catalog.indexOf(last) > ctx.catalog.indexOf(job);
  if (mayCome) return { ...check, summary: `${check.summary}; no cron is installed yet to run it` };
  return {
    ...check,
    get preview(): string {
      throw refusal;
    },
    apply: async () => {
      await check.apply();
      throw refusal;
    },
  };
}
