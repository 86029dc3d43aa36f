/** A group of the machine (RS-44). Its members are declared by the `user` resources. */
import { escapeUnsafe } from "../../../../core/kernel/text.ts";
import type { GroupResource } from "../../../../core/policy/resource.ts";
import { numberOptions } from "./account-numbers.ts";
import { checkGroupRemovalRest, checkGroupRest } from "./account-repair.ts";
import { changeBy, conflict, requireManageable, requireNumber } from "./account-tools.ts";
import { comingNumber, type Group } from "./accounts.ts";
import type { CheckResult, ResourceContext } from "../context.ts";

export async function checkGroup(resource: GroupResource, ctx: ResourceContext): Promise<CheckResult> {
  const { name, gid, system } = resource;
  requireManageable(name, ctx);
  const current = await ctx.accounts.group(name);
  if (resource.ensure === "absent") return current === null ? checkGroupRemovalRest(name, ctx) : removal(current, ctx);
  await requireNumber(resource, { wanted: gid, current: current?.gid }, ctx);
  if (current !== null) return checkGroupRest(name, ctx);
  await ctx.accounts.requireMissing("group", name, system);
  const options = [
    ...(await numberOptions(resource, gid ?? comingNumber, ctx)),
    ...(system === true ? ["--system"] : []),
  ];
  return {
    ...changeBy({ tool: "groupadd", options, name }, gid === undefined ? "new group" : `new group, gid ${gid}`, ctx),
    pretend: () => ctx.accounts.pretendGroup(name, { name, gid: gid ?? comingNumber, members: [] }),
  };
}

function removal({ name, gid, members }: Group, ctx: ResourceContext): CheckResult {
  if (gid === 0) throw conflict("The group of root is never removed; take this resource out.", name);
  if (!ctx.accounts.isLocal("group", name)) {
    throw conflict("This is a group of a directory service; remove it there, and take this resource out.", name);
  }
  const user = ctx.accounts.localUsers().find((one) => one.gid === gid);
  if (user !== undefined) {
    throw conflict(`It is the primary group of ${user.name}; remove that user, or give it another \`group\`.`, name);
  }
  const summary = members.length === 0 ? "removed" : escapeUnsafe(`removed; in it were ${members.join(", ")}`);
  return {
    ...changeBy({ tool: "groupdel", options: [], name }, summary, ctx),
    pretend: () => ctx.accounts.pretendGroup(name, null),
  };
}
