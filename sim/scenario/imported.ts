/**
 * A scenario made from the status of a live spanner: its bolts, their patterns, intervals and numbers of envoys.
 * With a list of its envoys they have their real hostnames.
 * Bolts are renamed b1, b2, ... in the order of the roster; comments give their real names.
 */
import { Document } from "yaml";
import { z } from "zod";
import { append } from "../../src/core/kernel/collections.ts";
import { sanitizeForTerminal } from "../../src/core/kernel/text.ts";
import { matchesText } from "../../src/core/pattern/glob.ts";
import { isHostname } from "../../src/core/pattern/hostname.ts";
import { validateValue } from "../../src/adapters/yaml/complaints.ts";
import { hostnamesMax } from "./steps/enrollment-steps.ts";

/** The fields of `vigocli spanner status -o json` that the import reads. */
const statusSchema = z.object({
  mode: z.string().optional(),
  /** A standalone server need not have one. */
  spannerId: z.string().max(64),
  multicastWorks: z.boolean().nullable(),
  bolts: z
    .array(
      z.object({
        name: z.string().max(300),
        order: z.number(),
        patterns: z.array(z.string().max(253)).max(64),
        takesRest: z.boolean().optional(),
        marks: z.array(z.string()),
        intervalMs: z.number().int().min(200).max(3_600_000).nullable(),
        counters: z.object({ envoys: z.number().int().min(0).max(1_000_000) }),
      }),
    )
    .min(1)
    .max(1_000),
});

export type LiveStatus = z.infer<typeof statusSchema>;
type LiveBolt = LiveStatus["bolts"][number];

/** A live bolt with its name in the scenario. */
interface AliasedBolt extends LiveBolt {
  readonly alias: string;
}

const enrollMax = 100_000;
const allServed = { finally: { that: "every envoy served" } };
const layout = { lineWidth: 110, flowCollectionPadding: true };

/** The status, or one sentence about the field that is invalid. */
export function readStatus(json: unknown): { readonly status: LiveStatus } | { readonly why: string } {
  const read = validateValue(statusSchema, json);
  if (read.ok) return { status: read.value };
  const { path = [], message = "" } = read.complaints[0] ?? {};
  if (path.length === 0) return { why: "it is no object with the fields of a status" };
  return { why: `${path.join(".")}: ${message.replace(/\.$/u, "")}` };
}

/** A file of more would be too large to be read again. */
const namedMax = 50_000;

/** The fields of `vigocli envoys list --all -o json` that the import reads. */
const envoysSchema = z.object({
  envoys: z.array(
    z.object({
      hostname: z.string().refine((name): boolean => isHostname(name), "This is no hostname."),
      boltName: z.string(),
    }),
  ),
  next: z.string().nullish(),
  complete: z.boolean().optional(),
});

export type LiveEnvoys = z.infer<typeof envoysSchema>["envoys"];

/** The envoys, or one sentence about what is wrong with the list. */
export function readEnvoys(json: unknown): { readonly envoys: LiveEnvoys } | { readonly why: string } {
  const read = validateValue(envoysSchema, json);
  if (!read.ok) {
    const { path = [], message = "" } = read.complaints[0] ?? {};
    return {
      why: path.length === 0 ? "it is no object with envoys" : `${path.join(".")}: ${message.replace(/\.$/u, "")}`,
    };
  }
  const { envoys, next, complete } = read.value;
  if (complete === false) return { why: "it lacks the envoys of a bolt that did not answer" };
  if (envoys.length > namedMax)
    return { why: `it has ${envoys.length} envoys, and at most ${namedMax} keep their hostnames` };
  return typeof next === "string" ? { why: "it is only one page" } : { envoys };
}

/** The scenario as YAML; it can be played as it is and is meant to be edited. */
export function importedScenario({ mode, spannerId, multicastWorks, bolts }: LiveStatus, envoys?: LiveEnvoys): string {
  if (mode === "standalone" || spannerId === "") return standaloneScenario(bolts, envoys);
  const aliased = bolts
    .toSorted((a, b) => a.order - b.order)
    .map((bolt, at): AliasedBolt => ({ ...bolt, alias: `b${at + 1}` }));
  const tier1 = mostFrequent(aliased.flatMap(({ intervalMs }) => intervalMs ?? []));
  const placed = aliased.map((bolt) => ({ bolt, hostname: hostnameFor(bolt, aliased) }));
  const enrolled =
    envoys === undefined
      ? placed.flatMap(({ bolt, hostname }) => enrollments(bolt, hostname))
      : byName(envoys, aliased);
  const document = new Document({
    name: `imported from ${spannerId}`,
    bolts: {
      count: aliased.length,
      spanner_id: spannerId,
      ...(tier1 === null ? {} : { tier1: `${tier1}ms` }),
      ...(multicastWorks === false ? { multicast: false } : {}),
      each: Object.fromEntries(aliased.map((bolt) => [bolt.alias, settingsOf(bolt, tier1)])),
    },
    steps: [
      { at: "0s", do: "found", on: "b1" },
      ...(aliased.length > 1
        ? [{ at: "2s", do: "admit", bolts: aliased.slice(1).map(({ alias }) => alias), by: "b1" }]
        : []),
      ...enrolled,
    ],
    expect: [{ finally: { that: "everyone sees everyone fresh" } }, ...(enrolled.length > 0 ? [allServed] : [])],
    settle: "30m",
  });
  document.commentBefore = commentOf(placed, envoys !== undefined);
  return document.toString(layout);
}

/** Standbys are not imported, so a standalone pair becomes one server with the machines of both. */
function standaloneScenario(bolts: readonly LiveBolt[], envoys: LiveEnvoys | undefined): string {
  const counters = { envoys: bolts.reduce((sum, bolt) => sum + bolt.counters.envoys, 0) };
  const steps = envoys === undefined ? enrollments({ alias: "b1", counters }, "n{n}") : byName(envoys, []);
  const document = new Document({
    name: "imported from a standalone server",
    bolts: { count: 1, each: { b1: { standalone: true } } },
    steps,
    expect: steps.length > 0 ? [allServed] : [],
    settle: "30m",
  });
  return document.toString(layout);
}

function settingsOf({ patterns, takesRest, intervalMs }: AliasedBolt, tier1: number | null): object {
  const differs = intervalMs !== null && intervalMs !== tier1;
  return { patterns, ...(takesRest === true && { take_rest: true }), ...(differs ? { tier1: `${intervalMs}ms` } : {}) };
}

function enrollments(
  { alias, counters: { envoys } }: Pick<AliasedBolt, "alias" | "counters">,
  hostname: string | null,
): object[] {
  if (hostname === null) return [];
  return Array.from({ length: Math.ceil(envoys / enrollMax) }, (_, part) => {
    // Each step counts from 1, so later ones need other names.
    const own = part === 0 ? hostname : hostname.replace("{n}", `{n}x${part}`);
    return { at: "5m", do: "enroll", on: alias, envoys: Math.min(envoys - part * enrollMax, enrollMax), hostname: own };
  });
}

/** Each envoy asks the bolt that serves it, or the first one if that is no member. */
function byName(envoys: LiveEnvoys, aliased: readonly AliasedBolt[]): object[] {
  const aliases = new Map(aliased.map(({ name, alias }) => [name, alias]));
  const byBolt = new Map<string, string[]>();
  for (const [hostname, bolt] of new Map(envoys.map((one) => [one.hostname, one.boltName])))
    append(byBolt, aliases.get(bolt) ?? "b1", hostname);
  return [...byBolt].flatMap(([on, all]) =>
    Array.from({ length: Math.ceil(all.length / hostnamesMax) }, (_, part) => {
      return { at: "5m", do: "enroll-hosts", on, hostnames: all.slice(part * hostnamesMax, (part + 1) * hostnamesMax) };
    }),
  );
}

/** A hostname with {n} that this bolt owns for every number; null when none of its patterns gives one. */
function hostnameFor(bolt: AliasedBolt, aliased: readonly AliasedBolt[]): string | null {
  for (const pattern of [...bolt.patterns, ...(bolt.takesRest === true ? ["*.rest.invalid"] : [])]) {
    // Turns the pattern into a name that it matches: the first * takes the number, and other wildcards a fixed
    // character.
    const numbered = pattern
      .replace("*", "n{n}")
      .replaceAll("*", "x")
      .replaceAll("?", "a")
      .replaceAll(/\[(.)[^\]]*\]/gu, "$1");
    if (numbered.includes("{n}") && [1, enrollMax].every((n) => ownerOf(numbered, n, aliased) === bolt.alias))
      return numbered;
  }
  return null;
}

/**
 * The alias of the bolt that owns a hostname. The oldest bolt that matches wins, as in a roster without later claims.
 */
function ownerOf(numbered: string, n: number, aliased: readonly AliasedBolt[]): string | undefined {
  const hostname = numbered.replaceAll("{n}", String(n));
  const claimant = aliased.find(({ patterns }) => patterns.some((pattern) => matchesText(pattern, hostname)));
  return (claimant ?? aliased.find(({ takesRest }) => takesRest))?.alias;
}

function commentOf(
  placed: readonly { readonly bolt: AliasedBolt; readonly hostname: string | null }[],
  areNamed: boolean,
): string {
  const lines = placed.map(({ bolt, hostname }) => {
    const marks = bolt.marks.filter((mark) => mark !== "this bolt");
    const areEnvoysLeftOut = !areNamed && hostname === null && bolt.counters.envoys > 0;
    const left = areEnvoysLeftOut ? "; its envoys are left out: no pattern of its own has a *" : "";
    const marked = marks.length > 0 ? ` (${sanitizeForTerminal(marks.join(", "))})` : "";
    return ` ${bolt.alias}: ${sanitizeForTerminal(bolt.name, 100)}${marked}${left}`;
  });
  return [" The spanner as one of its bolts told of it. Which bolt is which:", ...lines].join("\n");
}

function mostFrequent(numbers: readonly number[]): number | null {
  const counts = new Map<number, number>();
  for (const number of numbers) counts.set(number, (counts.get(number) ?? 0) + 1);
  return [...counts].toSorted((a, b) => b[1] - a[1] || a[0] - b[0])[0]?.[0] ?? null;
}
