/**
 * When apt would remove a package in order to install another, that is allowed if the new package replaces the old one
 * as a whole. This file finds that out from the packages' declarations (Debian's policy, 7.6.2): `Replaces` with
 * `Conflicts`, or with `Breaks` of all versions. `Replaces` alone, or with `Breaks` of old versions, means that only
 * some files have moved.
 *
 * Packages built from the same source count as one: exim4 is four packages, and only one of them declares that it is a
 * mail server.
 */
import type { ResourceContext } from "../context.ts";

const queryTimeoutS = 60;
const outputBytesMax = 4_194_304;

/** The name as apt writes it: with its architecture only when that is not the machine's own. */
export interface PackageVersion {
  readonly name: string;
  readonly version: string;
}

/** One item of a field such as `Replaces`: `time-daemon`, or `mailer (<< 2)`, where `than` is `["<<", "2"]`. */
interface Relation {
  readonly name: string;
  readonly than: readonly [operator: string, version: string] | null;
}

/** Those of `removals` that one of `installs` replaces, with the other parts of the same software. */
export async function replacedBy(
  installs: readonly PackageVersion[],
  removals: readonly PackageVersion[],
  ctx: ResourceContext,
): Promise<ReadonlySet<PackageVersion>> {
  const replaced = new Set<PackageVersion>();
  if (installs.length === 0) return replaced;
  const args = installs.map(({ name, version }) => `${name}=${version}`);
  const output = await outputOf(["apt-cache", "show", "--no-all-versions", ...args], ctx);
  const declared = output.split(/\n{2,}/u).map((paragraph) => ({
    replaces: relationsIn(paragraph, "Replaces"),
    conflicts: [
      ...relationsIn(paragraph, "Conflicts"),
      ...relationsIn(paragraph, "Breaks").filter(({ than }) => than === null),
    ],
  }));
  for (const one of removals) {
    const provided = await providedBy(one, ctx);
    for (const { replaces, conflicts } of declared) {
      if ((await isAnyOf(replaces, provided, ctx)) && (await isAnyOf(conflicts, provided, ctx))) replaced.add(one);
    }
  }
  return replaced.size === 0 || replaced.size === removals.length ? replaced : await withParts(replaced, removals, ctx);
}

/** Adds to `replaced` the removals that are built from the same source package as one of them. */
async function withParts(
  replaced: ReadonlySet<PackageVersion>,
  removals: readonly PackageVersion[],
  ctx: ResourceContext,
): Promise<ReadonlySet<PackageVersion>> {
  const sources = new Map<PackageVersion, string>();
  for (const one of removals) sources.set(one, await sourceOf(one, ctx));
  const whole = new Set([...replaced].map((one) => sources.get(one)));
  return new Set(removals.filter((one) => replaced.has(one) || whole.has(sources.get(one))));
}

/** The name of the source package; by default the package's own. */
async function sourceOf({ name }: PackageVersion, ctx: ResourceContext): Promise<string> {
  // eslint-disable-next-line no-template-curly-in-string -- dpkg-query fills it in
  const output = await outputOf(["dpkg-query", "-W", "-f", "${source:Package}\\n", "--", name], ctx);
  return output.split("\n")[0] || name;
}

/** The names that a package provides, its own first; a virtual one may have a version of its own. */
async function providedBy({ name, version }: PackageVersion, ctx: ResourceContext): Promise<readonly Relation[]> {
  // eslint-disable-next-line no-template-curly-in-string -- dpkg-query fills it in
  const output = await outputOf(["dpkg-query", "-W", "-f", "Provides: ${Provides}\\n", "--", name], ctx);
  return [{ name: name.split(":")[0] ?? name, than: ["=", version] }, ...relationsIn(output, "Provides")];
}

/** Whether one of the relations applies to a name in `provided`, including its condition on the version. */
async function isAnyOf(
  relations: readonly Relation[],
  provided: readonly Relation[],
  ctx: ResourceContext,
): Promise<boolean> {
  for (const { name, than } of relations) {
    for (const one of provided) {
      if (one.name !== name) continue;
      if (than === null) return true;
      if (one.than === null) continue;
      const args = ["dpkg", "--compare-versions", one.than[1], ...than] as const;
      const result = await ctx.run(args, { timeoutS: queryTimeoutS });
      if (result.type === "exit" && result.code === 0) return true;
    }
  }
  return false;
}

/** Relations to one architecture only, as `name:i386`, are left out. */
function relationsIn(paragraph: string, field: string): Relation[] {
  const value = new RegExp(`^${field}: *(.*(?:\\n[ \\t].*)*)`, "mu").exec(paragraph)?.[1] ?? "";
  return value.split(",").flatMap((text): Relation[] => {
    const found = /^\s*([a-z0-9][a-z0-9+.-]*)(?::any)?\s*(?:\(\s*([<>=]+)\s*([^\s)]+)\s*\))?\s*$/u.exec(text);
    if (found === null) return [];
    const [, name = "", operator, version] = found;
    return [{ name, than: operator === undefined || version === undefined ? null : [operator, version] }];
  });
}

async function outputOf(args: readonly [string, ...string[]], ctx: ResourceContext): Promise<string> {
  const result = await ctx.run(args, { timeoutS: queryTimeoutS, outputBytesMax });
  return result.type === "exit" ? result.output : "";
}
