/**
 * A cron job, as a file of its own in /etc/cron.d. That is safer than a user's crontab: the file is written
 * whole or not at all, no other lines are parsed, it names its user, and it works under a root like any other file.
 */
import { resourceLimits } from "../../../../core/policy/resource-limits.ts";
import type { CronResource, FileResource } from "../../../../core/policy/resource.ts";
import { isSchedule } from "../../../../core/policy/schedule.ts";
import { Refused } from "../../../../adapters/os/refused.ts";
import { makeEntryFolder, statusOf } from "../files/entry.ts";
import { checkAbsentFile, checkFile } from "../files/file.ts";
import { MissingFolder } from "../files/file-tree.ts";
import type { CheckResult, ResourceContext } from "../context.ts";
import { cronFolder, cronPath } from "../../../../core/policy/kinds/system.ts";
import { cronInstallation } from "./cron-daemon.ts";

export const jobName: RegExp = /^[A-Za-z0-9_-]{1,100}$/;
const folderRights = { mode: 0o755, uid: null, gid: null } as const;

export async function checkCron(resource: CronResource, ctx: ResourceContext): Promise<CheckResult> {
  requireJob(resource);
  const path = cronPath(resource);
  if (resource.ensure === "absent") return checkAbsentFile(path, ctx);
  // Cron reads only files that root owns. Under `--root` no cron reads the file, and the user belongs to another
  // machine.
  const isReal = ctx.tree.root === null;
  // Cron looks users up by name only, and ignores a file that gives a number.
  const job = isReal ? { ...resource, user: await ctx.accounts.userName(resource.user) } : resource;
  requireJob(job);
  const file: FileResource = {
    kind: "file",
    path,
    ensure: "present",
    content: cronText(job),
    mode: "0644",
    ...(isReal ? { owner: "0", group: "0" } : { owner: null, group: null }),
    dependsOn: [],
    notify: [],
  };
  try {
    return await checkFile(file, ctx);
  } catch (caught) {
    if (!(caught instanceof MissingFolder)) throw caught;
    if (isReal) {
      const message = "This machine has no /etc/cron.d; install cron first.";
      throw new Refused({ code: "NO_CRON", message, value: resource.name, next: cronInstallation(ctx) });
    }
    return {
      type: "differs",
      summary: "new job",
      preview: file.content.trimEnd(),
      leaves: [
        ...[...new Set([caught.folder ?? cronFolder, cronFolder])].map(
          (made) => ({ kind: "directory", path: made, rights: folderRights }) as const,
        ),
        { kind: "file", path, rights: { ...folderRights, mode: 0o644 }, bytes: Buffer.from(file.content) },
      ],
      apply: () => makeWithFolder(file, ctx),
    };
  }
}

/** The first line of a job's file. */
export function cronHeading({ name }: Pick<CronResource, "name">): string {
  return `# Kept by vigo (cron ${name}); changes made here are undone.\n`;
}

function cronText({ name, schedule, user, command }: CronResource): string {
  return `${cronHeading({ name })}${schedule} ${user} ${command}\n`;
}

async function makeWithFolder(file: FileResource, ctx: ResourceContext): Promise<void> {
  for (const path of ["/etc", cronFolder]) {
    ctx.tree.within(path, (location) => {
      if (statusOf(location) === null) makeEntryFolder(location, folderRights);
    });
  }
  const check = await checkFile(file, ctx);
  if (check.type === "differs") await check.apply();
}

function requireJob({ name, schedule, user, command, ensure }: CronResource): void {
  const refusal = (message: string, value: string): Refused => new Refused({ code: "CRON_BAD", message, value });
  if (!jobName.test(name)) {
    throw refusal("The name of a job holds letters, digits, `_` and `-` only, or cron would ignore it.", name);
  }
  if (ensure === "absent") return;
  if (!isSchedule(schedule)) {
    throw refusal("A schedule has five fields as crontab(5) has them, or is a word like @daily.", schedule);
  }
  if (!/^[A-Za-z0-9_][A-Za-z0-9_.-]*$/.test(user)) throw refusal("The job's user name is not valid.", user);
  if (Buffer.byteLength(command) > resourceLimits.jobBytes) {
    throw refusal(`Cron ignores a command of more than ${resourceLimits.jobBytes} bytes; put it in a file.`, command);
  }
  if (command === "" || /[\n\0]/.test(command)) throw refusal("The command of a job is one line.", command);
}
