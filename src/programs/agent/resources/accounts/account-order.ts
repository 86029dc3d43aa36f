/**
 * Finds the `user` and `group` resources that have to be applied before other resources, such as the owner of a file,
 * whatever the order of a policy. Each account `gives` facts, written as texts like "user erik", "home /home/erik" or
 * "no user erik", and each resource `needs` some. A resource comes after the accounts that give what it needs.
 */
import { isAbsent } from "../../../../core/policy/merge.ts";
import type { GroupResource, Resource, UserResource } from "../../../../core/policy/resource.ts";
import { foldersAbove, accountsOf } from "../../../../core/policy/subject.ts";
import { newHome } from "./user-home.ts";

type Account = UserResource | GroupResource;

/** Pairs of a resource and an account that comes before it. */
export function accountsNeeded(resources: readonly Resource[]): readonly (readonly [Resource, Account])[] {
  const accounts = resources.filter((one) => one.kind === "user" || one.kind === "group");
  if (accounts.length === 0) return [];
  const users = accounts.filter((one) => one.kind === "user");
  // Groups come last, so that a `group` resource overrides the user that would create a group of its name.
  const givers = new Map(
    [...users, ...accounts.filter(({ kind }) => kind === "group")].flatMap((account) =>
      gives(account).map((what) => [what, account] as const),
    ),
  );
  return resources.flatMap((one) => {
    const isGroupToGo = one.kind === "group" && one.ensure === "absent";
    const needed = isGroupToGo ? users : needs(one).flatMap((what) => givers.get(what) ?? []);
    return needed.filter((account) => account !== one).map((account) => [one, account] as const);
  });
}

function gives(account: Account): readonly string[] {
  const { kind, name } = account;
  if (account.ensure === "absent") return [`no ${kind} ${name}`];
  const number = account.kind === "user" ? account.uid : account.gid;
  const own = [`${kind} ${name}`, ...(number === undefined ? [] : [`${kind} ${number}`])];
  if (account.kind === "group") return own;
  return [...own, `home ${newHome(account)}`, ...(account.group === undefined ? [`group ${name}`] : [])];
}

function needs(resource: Resource): readonly string[] {
  if (isAbsent(resource)) return [];
  // Removing a user also removes the empty group of its name, so a group comes after that removal.
  if (resource.kind === "group") return [`no user ${resource.name}`];
  const accounts = accountsOf(resource);
  if (resource.kind === "user" && resource.group === undefined) return [`group ${resource.name}`, ...accounts];
  if (!("path" in resource)) return accounts;
  const paths = [...foldersAbove(resource.path), ...(resource.kind === "directory" ? [resource.path] : [])];
  return [...accounts, ...paths.map((path) => `home ${path}`)];
}
