/**
 * Has apt read its sources at the end of a run, which needs no network. A vendor's package may add a second entry for its
 * repository with another keyring, and apt then refuses all work. Failing the repository at its own turn would skip the
 * resources that depend on it, among them perhaps the one that removes that entry.
 */
import { readdirSync, readFileSync } from "node:fs";
import { unlessRefused } from "../../../../adapters/os/refused.ts";
import type { ResourceOutcome } from "../../../../core/fleet-model/run.ts";
import { repositoryPath, sourcesFolder } from "../../../../core/policy/kinds/apt-repository.ts";
import { resourceId, type Resource, type ResourceOf } from "../../../../core/policy/resource.ts";
import { resultText, withOutput } from "../commands/program-result.ts";
import type { ResourceContext } from "../context.ts";
import { refusalLine } from "../resource-refusal.ts";

type Repository = ResourceOf<"apt_repository">;

/** Fails the repositories that apt complains of, or else all. `planned`: the changes of a dry run, which apt cannot see. */
export async function unreadableAmong(
  applied: readonly Resource[],
  planned: readonly Resource[],
  ctx: ResourceContext,
): Promise<ResourceOutcome[]> {
  const all = applied.flatMap((one) => (one.kind === "apt_repository" && one.ensure === "present" ? one : []));
  const mayMend = (one: Resource): boolean =>
    one.kind === "apt_repository" || JSON.stringify(one).includes("/etc/apt/");
  if (all.length === 0 || planned.some(mayMend)) return [];
  const result = await ctx.run(["apt-get", "-qq", "--print-uris", "update"], { timeoutS: 60, isErrorsOnly: true });
  if (result.type !== "exit" || result.code === 0) return [];
  const named = all.filter((one) => result.output.includes(`${addressOf(one)}/ `));
  return (named.length > 0 ? named : all).map((one) => {
    const others = named.length > 0 ? otherEntries(one).join(" and ") : "";
    const message = `Apt cannot read its sources: it ${resultText(result)}.`;
    const next =
      others === ""
        ? "correct or remove the source that apt names"
        : `remove the second entry in ${others}, by a \`file\` or \`line\` with \`ensure: absent\` after the package that adds it`;
    const { refusal } = withOutput({ code: "REPOSITORY_FAILED", message, value: one.name, next }, result);
    return { id: resourceId(one), result: "failed", detail: ctx.secrets.hide(refusalLine(refusal)) };
  });
}

/** Apt takes two addresses that differ only in their scheme for one repository. */
function addressOf({ url = "" }: Repository): string {
  return url.replace(/^[^:]*:\/*|\/$/gu, "");
}

function otherEntries(repository: Repository): string[] {
  const names = (unlessRefused(() => readdirSync(sourcesFolder)) ?? []).filter((name) =>
    /\.(?:list|sources)$/u.test(name),
  );
  return ["/etc/apt/sources.list", ...names.map((name) => `${sourcesFolder}/${name}`)].filter((path) => {
    const text = unlessRefused(() => readFileSync(path, "utf8")) ?? "";
    return path !== repositoryPath(repository) && text.replace(/#.*/gu, "").includes(addressOf(repository));
  });
}
