/** Checks a resource of any kind. `isRefreshed`: a resource that notifies it has changed (RS-3). */
import { assertNever } from "../../../core/kernel/assert.ts";
import type { Resource } from "../../../core/policy/resource.ts";
import { checkCommand } from "./commands/command.ts";
import { checkCron } from "./services/cron.ts";
import { withDaemon } from "./services/cron-daemon.ts";
import { checkDirectory } from "./files/directory.ts";
import { checkFile } from "./files/file.ts";
import { rendered } from "./files/file-template.ts";
import { checkGroup } from "./accounts/group.ts";
import { checkLine } from "./lines/line.ts";
import { checkPackage } from "./packages/package.ts";
import { checkService } from "./services/service.ts";
import type { CheckResult, ResourceContext } from "./context.ts";
import { checkSymlink } from "./files/symlink.ts";
import { checkSourcedFile } from "./files/sourced-file.ts";
import { checkUser } from "./accounts/user.ts";

export async function checkResource(
  resource: Resource,
  ctx: ResourceContext,
  isRefreshed: boolean,
): Promise<CheckResult> {
  switch (resource.kind) {
    case "file":
      if (resource.template !== undefined) return checkFile(await rendered(resource), ctx);
      if (resource.source === undefined || resource.ensure === "absent") return checkFile(resource, ctx);
      return checkSourcedFile(resource, resource.source, ctx);
    case "directory":
      return checkDirectory(resource, ctx);
    case "symlink":
      return checkSymlink(resource, ctx);
    case "line":
      return checkLine(resource, ctx);
    case "command":
      return checkCommand(resource, ctx, isRefreshed);
    case "package":
      return checkPackage(resource, ctx, isRefreshed);
    case "service":
      return checkService(resource, ctx, isRefreshed);
    case "cron":
      return withDaemon(await checkCron(resource, ctx), resource, ctx);
    case "user":
      return checkUser(resource, ctx);
    case "group":
      return checkGroup(resource, ctx);
    default:
      return assertNever(resource);
  }
}

/** The path or name that a failure is about. */
export function subjectOf(resource: Resource): string {
  return "path" in resource ? resource.path : resource.name;
}
