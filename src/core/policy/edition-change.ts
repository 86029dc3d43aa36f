/**
 * Finds the crates that change their edition from one policy to another.
 *
 * Up to 0.7.0 a crate without `edition` was compiled in edition 1, and now it is in edition 2. So the same file may mean
 * something else than in the live version, and a publish then demands that it names its edition.
 */
import { required } from "../kernel/assert.ts";
import { equalBytes } from "../kernel/bytes.ts";
import { memoized } from "../kernel/collections.ts";
import type { Refusal } from "../kernel/refusal.ts";
import { atOnce, memoizedInSlices, type Sliced } from "../kernel/slices.ts";
import { textsOf } from "../kernel/text.ts";
import { encodePolicy } from "./codec.ts";
import { addsOnlyEditions, namedEdition, withFirstEdition } from "./edition-lines.ts";
import { editionOfResource, type Edition } from "./edition.ts";
import { resourcesFor } from "./expansion.ts";
import { namesUsedBy, unescapeBraces } from "./fill.ts";
import { contentFor } from "./live.ts";
import type { Crate, Policy, PolicyLine, SourceFile } from "./policy.ts";
import { resourceId } from "./resource.ts";
import { secrecyOf } from "./secrecy.ts";
import { cratesFolder } from "./validity.ts";
import { plainValue, type VariableValue } from "./variable-value.ts";

/** What a policy tells of the edition of one crate. */
interface Compiled {
  readonly crate: Crate;
  readonly path: string;
  /** It has a file, which names no edition. */
  readonly isUnnamed: boolean;
  /** The edition of its conditions and templates, or 1 if it leaves a tag as text. */
  readonly shown: Edition | undefined;
  /** That, or else the one that its file names. */
  readonly edition: Edition | undefined;
}

/** The result is kept, so the other functions of this file take little time for this policy afterwards. */
export const editionsInSlices: (none: null, policy: Policy) => Sliced<ReadonlyMap<string, Compiled>> = memoizedInSlices(
  function* (_none, policy) {
    const texts = new Map(policy.sources.map(({ path, text }) => [path, text]));
    const all = new Map<string, Compiled>();
    for (const crate of policy.crates) {
      const path = `${cratesFolder}/${crate.name}.vgo`;
      const text = texts.get(path);
      const named = namedEdition(text ?? "");
      const marked = crate.resources.values().map(editionOfResource).find(Boolean);
      const shown = marked ?? (named !== 2 && leavesTags(policy, crate, text ?? "") ? 1 : undefined);
      const isUnnamed = text !== undefined && named === undefined;
      all.set(crate.name, { crate, path, isUnnamed, shown, edition: shown ?? named });
      yield;
    }
    return all;
  },
);

const compiledIn = memoized((policy: Policy) => atOnce(editionsInSlices(null, policy)));

/** A tag of Liquid, or an output that is neither a plain variable nor of Go's templates. */
const tag =
  /\{%-?\s*(?:#|[a-z]{2,}[\s%-])[^{}]{0,500}\}|\{\{(?!\s*[a-z][a-z0-9_.]*\s*\}\}|-?\s*[.$])[^{}]{1,500}\}\}/gu;
/** The ways in which edition 2 writes a tag that is to stay: escaped, in quotes, and after `raw`. */
const keptTag =
  /\{\{\{\{|\{\{-?\s*\\?["'][^\n]{0,500}?["']\s*-?\}\}|(?<=\{%-?\s{0,9}raw\s{0,9}-?%\})[^]*?(?:endraw|$)/gu;

/** The tags of a text, without the characters that YAML may quote or fold. */
function tagsIn(text: string): string[] {
  return text.match(tag)?.map((one) => one.replace(/\\[nt]|[\s"'\\-]/gu, "")) ?? [];
}

const writtenTags = (text: string): string[] => tagsIn(text.replace(keptTag, " "));

/** The tags in the values of envoys.vgo and variables/. */
const sharedTags = memoized(({ sources }: Policy): ReadonlySet<string> => {
  const shared = sources.filter(({ path }) => !path.startsWith(`${cratesFolder}/`));
  return new Set(shared.flatMap(({ text }) => writtenTags(text)));
});

/** The variables, other than secrets, that have a tag in some line or crate. */
const taggedNames = memoized((policy: Policy): readonly string[] => {
  const all = [...policy.lines, ...policy.crates].flatMap(({ variables }) => variables);
  const tagged = new Set(all.flatMap(([name, value]) => (/\{[{%]/u.test(value) ? name : [])));
  const secrecy = tagged.size === 0 ? null : secrecyOf([policy]);
  return [...tagged].filter((name) => secrecy?.isSecret(name) === false);
});

/** The values that are filled in for those variables. Edition 2 names a variable only for lines that give it no logic. */
function filledValues(policy: Policy, crate: Crate): VariableValue[] {
  const usedIn = memoized((resources: Crate["resources"]) => namesUsedBy(resources));
  const names = taggedNames(policy).filter((name) => usedIn(crate.resources).has(name));
  const lines = names.length === 0 ? [] : policy.lines.filter(({ crates }) => crates.includes(crate.name));
  const filled = (resources: Crate["resources"], own: Crate["variables"]): string[] => {
    const values = new Map([...crate.variables, ...own]);
    return names.flatMap((name) => (usedIn(resources).has(name) ? (values.get(name) ?? []) : []));
  };
  const texts =
    lines.length === 0
      ? filled(crate.resources, [])
      : lines.flatMap((line) => filled(resourcesFor(crate, line), line.variables));
  return Array.from(new Set(texts), (text) => plainValue(text));
}

/** Whether machines get a tag as it was written in `text`, the file of the crate, or in a value that the crate uses. */
function leavesTags(policy: Policy, crate: Crate, text: string): boolean {
  const own = new Set(writtenTags(text));
  const shared = sharedTags(policy);
  if (own.size + shared.size === 0) return false;
  const sent = textsOf([crate.resources, filledValues(policy, crate)]).flatMap((one) => tagsIn(unescapeBraces(one)));
  // Between `raw` and `endraw`, edition 2 may keep the very tags that it works out elsewhere.
  return own.has("{%raw%}") ? sent.includes("{%raw%}") : sent.some((one) => own.has(one) || shared.has(one));
}

/** The new edition of a crate, if it had the other one before. */
function changedEdition(before: Policy, after: Policy, name: string): Edition | undefined {
  const [was, is] = [before, after].map((policy) => compiledIn(policy).get(name)?.edition);
  return was === undefined || was === is ? undefined : is;
}

/** By name, the new edition of each crate that had the other one before. */
export function changedEditions(before: Policy | null, after: Policy): ReadonlyMap<string, Edition> {
  return new Map(
    after.crates.flatMap(({ name }) => {
      const edition = before === null ? undefined : changedEdition(before, after, name);
      return edition === undefined ? [] : [[name, edition] as const];
    }),
  );
}

/** Those of them that a machine gets before and after, and that give it something else for that. */
export function editionsOnLines(
  before: Policy | null,
  from: PolicyLine | undefined,
  after: Policy,
  to: PolicyLine | undefined,
): (readonly [crate: string, edition: Edition])[] {
  if (before === null || from === undefined || to === undefined) return [];
  const contentIn = (policy: Policy, name: string, line: PolicyLine): string =>
    contentFor(required(compiledIn(policy).get(name), "a changed crate is missing").crate, line);
  return to.crates.flatMap((name) => {
    const edition = changedEdition(before, after, name);
    if (edition === undefined || !from.crates.includes(name)) return [];
    return contentIn(before, name, from) === contentIn(after, name, to) ? [] : [[name, edition] as const];
  });
}

/** With more files than this, the details of the refusal list all. */
const pathsNamed = 10;

/** Refuses a policy in which crates without `edition` would be read in another edition than in the live version. */
export function whyEditionNeeded(live: Policy | null, next: Policy): Refusal | null {
  if (live === null) return null;
  const old = compiledIn(live);
  const unnamed = [...compiledIn(next).values()].filter(({ isUnnamed }) => isUnnamed);
  const moved = unnamed.length === 0 ? new Set<string>() : movedFromFirst(live, next);
  const unclear = unnamed.filter(({ crate, shown }) => {
    const was = old.get(crate.name)?.shown;
    // For 0.7.0, whose vigocli compiles such a crate in edition 1.
    if (shown === 1) return was === 2;
    return was === 1 || (moved.size > 0 && crate.resources.some((one) => moved.has(resourceId(one))));
  });
  if (unclear.length === 0) return null;
  const isBack = unclear.some(({ shown }) => shown === 1);
  const [was, is] = isBack ? [2, 1] : [1, 2];
  const paths = unclear.map(({ path }) => path);
  const more = paths.length - pathsNamed;
  return {
    code: "EDITION_NEEDED",
    message:
      `No edition is named in ${paths.slice(0, pathsNamed).join(", ")}${more > 0 ? ` and ${more} more` : ""}. ` +
      `What is live in edition ${was} would be read in edition ${is}, where a condition, template or tag can give another result.`,
    ...(more > 0 && { details: paths }),
    next: isBack
      ? "upgrade vigocli, or begin each file with `edition: 2`"
      : "begin each file with `edition: 1` to keep its meaning, or with `edition: 2` to take today's language",
  };
}

/** The resources that depend on edition 1 and have left their crate, as they do when its file is renamed. */
function movedFromFirst(live: Policy, next: Policy): ReadonlySet<string> {
  const moved = [...compiledIn(live).values()].flatMap(({ crate: { name, resources }, shown }) => {
    if (shown !== 1) return [];
    const kept = new Set(compiledIn(next).get(name)?.crate.resources.map(resourceId));
    const bound = resources.filter((one) => editionOfResource(one) === 1);
    return (bound.length > 0 ? bound : resources).map(resourceId).filter((id) => !kept.has(id));
  });
  return new Set(moved);
}

/** The files of a stored version, with `edition: 1` in each crate that needs it to keep its meaning. */
export function sourcesWithEditions(policy: Policy): readonly SourceFile[] {
  const first = [...compiledIn(policy).values()].filter(({ isUnnamed, edition }) => isUnnamed && edition === 1);
  const paths = new Set(first.map(({ path }) => path));
  return policy.sources.map((one) => (paths.has(one.path) ? { ...one, text: withFirstEdition(one.text) } : one));
}

/** Whether `own` is the stored version with added lines `edition: 1`. Those alone make no new version. */
export function onlyNamesEditions(own: Policy, stored: Policy): boolean {
  if (!addsOnlyEditions(own, stored)) return false;
  return equalBytes(encodePolicy({ ...own, sources: stored.sources }), encodePolicy(stored));
}
