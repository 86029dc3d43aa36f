/** Compares what machines get from two folders, after conditions and templates. */
import { structuredPatch } from "diff";
import { matchesText, parsePattern } from "../../core/pattern/glob.ts";
import { isHostname, type Hostname } from "../../core/pattern/hostname.ts";
import { overlap } from "../../core/pattern/overlap.ts";
import { buildTable } from "../../core/pattern/table.ts";
import type { PolicyLine } from "../../core/policy/policy.ts";
import type { Resource } from "../../core/policy/resource.ts";
import { secretsOf } from "../../core/policy/secrets.ts";
import { standInsIn, type FolderPolicy } from "./folder-policy.ts";
import { bodyText, renderResource, resourcesOn, type ImaginedMachine } from "./render.ts";
import { alphabet } from "../../core/pattern/alphabet.ts";
import { declarationId } from "../../core/policy/conditions/selection.ts";
import { Refused } from "../../adapters/os/refused.ts";

export type Sides<T> = Readonly<Record<"before" | "after", T>>;

export interface ResourceChange {
  /** That of the resource, or `order`, or `run` if the machine would refuse the whole catalog. */
  readonly id: string;
  readonly what: "added" | "removed" | "changed";
  /** Each begins with +, - or a blank; `@` alone stands for unchanged lines that are left out. */
  readonly lines: readonly string[];
  /** The new template fails on this machine. */
  readonly fails?: true;
}

export interface ComparedMachine {
  readonly hostname: string;
  /** The `match` of its line in each folder; null where it has none. */
  readonly before: string | null;
  readonly after: string | null;
}

export interface Comparison {
  /** Machines with the same changes are listed together. */
  readonly differences: readonly {
    readonly machines: readonly ComparedMachine[];
    readonly changes: readonly ResourceChange[];
  }[];
  /** Machines that are sent something else, which comes out the same with these facts. */
  readonly sameWithTheseFacts: readonly ComparedMachine[];
}

/** With more changed lines than this, both texts are shown whole. */
const editsMax = 2_000;

export async function compareFolders(
  folders: Sides<FolderPolicy>,
  machines: readonly ImaginedMachine[],
  showsSecrets: boolean,
): Promise<Comparison> {
  const groups = new Map<string, { machines: ComparedMachine[]; changes: readonly ResourceChange[] }>();
  const sameWithTheseFacts: ComparedMachine[] = [];
  for (const machine of machines) {
    const { hostname } = machine;
    if (folders.before.live.fingerprintFor(hostname) === folders.after.live.fingerprintFor(hostname)) continue;
    const before = folders.before.live.lineFor(hostname);
    const after = folders.after.live.lineFor(hostname);
    const changes = await changesOn(machine, folders, { before, after }, showsSecrets);
    const compared = { hostname, before: before?.match ?? null, after: after?.match ?? null };
    const key = JSON.stringify(changes);
    if (changes.length === 0) sameWithTheseFacts.push(compared);
    else if (groups.has(key)) groups.get(key)?.machines.push(compared);
    else groups.set(key, { machines: [compared], changes });
  }
  return { differences: [...groups.values()], sameWithTheseFacts };
}

async function changesOn(
  machine: ImaginedMachine,
  folders: Sides<FolderPolicy>,
  lines: Sides<PolicyLine | undefined>,
  showsSecrets: boolean,
): Promise<ResourceChange[]> {
  const { byId: old, refusal: refusedBefore } = runOn(machine, folders.before, lines.before);
  const { byId: next, refusal } = runOn(machine, folders.after, lines.after);
  const changes: ResourceChange[] =
    refusal === refusedBefore ? [] : [{ id: "run", what: "changed", lines: diffLines(refusedBefore, refusal) }];
  if (refusal !== "") return changes;
  const secrets = showsSecrets ? null : [...new Set([...old.values(), ...next.values()].flatMap(secretsOf))];
  for (const id of new Set([...next.keys(), ...old.keys()]))
    changes.push(...(await changeOf({ before: old.get(id), after: next.get(id) }, folders, secrets)));
  const kept = [...next].filter(([id]) => old.has(id));
  const oldOrder = [...old.keys()].filter((id) => next.has(id));
  if (kept.every(([id], at) => id === oldOrder[at])) return changes;
  const shown = new Map<string, string>();
  for (const [id, one] of kept) shown.set(id, `${(await renderResource(one, folders.after.folder, secrets)).id}\n`);
  const moved = diffLines(oldOrder.map((id) => shown.get(id)).join(""), [...shown.values()].join(""));
  return [...changes, { id: "order", what: "changed", lines: moved }];
}

/** `refusal` is a line if the machine would apply nothing, as when an assertion fails with its facts; else empty. */
function runOn(
  machine: ImaginedMachine,
  folder: FolderPolicy,
  line: PolicyLine | undefined,
): { readonly byId: ReadonlyMap<string, Resource>; readonly refusal: string } {
  try {
    const { resources } = resourcesOn(folder, line, machine);
    return { byId: new Map(resources.map((one) => [declarationId(one), one])), refusal: "" };
  } catch (caught) {
    if (!(caught instanceof Refused)) throw caught;
    return { byId: new Map(), refusal: `${caught.refusal.code}: ${caught.refusal.message}\n` };
  }
}

async function changeOf(
  resources: Sides<Resource | undefined>,
  folders: Sides<FolderPolicy>,
  secrets: readonly string[] | null,
): Promise<ResourceChange[]> {
  const { before, after } = resources;
  if (JSON.stringify(before) === JSON.stringify(after)) return [];
  const was = before && (await renderResource(before, folders.before.folder, secrets));
  const is = after && (await renderResource(after, folders.after.folder, secrets));
  // As in a publish, a removed text is only named: it may be a password that this change moves into a secret.
  if (after === undefined || is === undefined) return [{ id: was?.id ?? "", what: "removed", lines: [] }];
  const head = { id: is.id, ...(is.error !== undefined && { fails: true as const }) };
  const lines = diffLines(was === undefined ? "" : bodyText(was), bodyText(is));
  if (before === undefined) return [{ ...head, what: "added", lines }];
  if (lines.length > 0) return [{ ...head, what: "changed", lines }];
  // A stand-in says nothing about the secret that the other folder has.
  if (standInsIn(before, folders.before).length !== standInsIn(after, folders.after).length) return [];
  const realBefore = bodyText(await renderResource(before, folders.before.folder, null));
  if (realBefore === bodyText(await renderResource(after, folders.after.folder, null))) return [];
  return [{ ...head, what: "changed", lines: ["+(what is hidden here has changed)"] }];
}

function diffLines(before: string, after: string): string[] {
  const patch = structuredPatch("", "", before, after, "", "", { context: 3, maxEditLength: editsMax });
  const whole = (sign: string, text: string): string[] =>
    text
      .split("\n")
      .slice(0, -1)
      .map((line) => sign + line);
  const lines = patch?.hunks.flatMap((hunk, at) => (at === 0 ? hunk.lines : ["@", ...hunk.lines]));
  return lines ?? [...whole("-", before), ...whole("+", after)];
}

/** A hostname for each pair of an old and a new line that it finds machines to have. */
export function sampleHostnames({ before, after }: Sides<FolderPolicy>): Hostname[] {
  const old = before.live.policy.lines.map(({ match }) => match);
  const next = after.live.policy.lines.map(({ match }) => match);
  const all = [...new Set([...next, ...old])];
  const byLines = new Map<string, Hostname>();
  for (const hostname of [...all.flatMap(namesMatching), ...contestedNames(old, next)]) {
    const key = JSON.stringify([before, after].map(({ live }) => live.lineFor(hostname)?.match));
    if (!byLines.has(key)) byLines.set(key, hostname);
  }
  return [...byLines.values()];
}

/** There are several, because an earlier line may take some of them. */
function namesMatching(match: string): Hostname[] {
  if (isHostname(match)) return [match];
  const filled = ["1", "zq7", ""].map((word) =>
    match.replace(/^\*/u, word === "1" ? "host1" : word).replaceAll("*", word),
  );
  // A set or a `?` may have just one character left that no earlier line takes.
  const single = /\[[^\]]*\]|\?/gu;
  const varied = single.test(match)
    ? Array.from(alphabet, (one) => match.replaceAll("*", "zq7").replaceAll(single, one))
    : [];
  return [...filled, ...varied].flatMap((text) => {
    if (isHostname(text)) return matchesText(match, text) ? text : [];
    const parsed = parsePattern(text);
    return (parsed.ok ? overlap(parsed.value, parsed.value) : undefined) ?? [];
  });
}

/** Names that two patterns match. They may change their line when patterns are added, removed or reordered. */
function contestedNames(old: readonly string[], next: readonly string[]): Hostname[] {
  if (old.join() === next.join()) return [];
  const entries = [...new Set([...next, ...old])].flatMap((owner) => {
    const parsed = isHostname(owner) ? null : parsePattern(owner);
    return parsed?.ok === true ? { pattern: parsed.value, owner } : [];
  });
  const table = buildTable(entries);
  return entries.flatMap(({ pattern }, at) => {
    const names: Hostname[] = [];
    const nextAfter = (last: number) => table.firstOverlap(pattern, (_owner, index) => index > last);
    for (let found = nextAfter(at); found !== undefined; found = nextAfter(found.index)) names.push(found.witness);
    return names;
  });
}
