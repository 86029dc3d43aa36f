/**
 * A bolt bans any name of the right form, so a short or mistyped one would report success and shut nobody out. Tags and
 * ids are random: a known tag tells what the rest must be, and digits that nearly equal known ones are a slip.
 */
import { done, refused, type Outcome } from "../../../core/kernel/refusal.ts";
import {
  globOfToken,
  idDigits,
  idPlaceholder,
  isBannable,
  nameWithId,
  tagOf,
  tokenPatternOf,
  withoutTag,
} from "../../../core/pattern/ephemeral.ts";
import { allEnvoys, firstPageRequest } from "../../../core/protocol/envoys.ts";
import type { AskBolt } from "../server-parts.ts";

/** Two digits differ when they were swapped. */
const slipsMax = 2;

export interface KnownNames {
  /** The patterns of the listed tokens. */
  readonly patterns: () => Promise<readonly string[]>;
  /** The first listed hostnames that match. */
  readonly hostnames: (glob: string) => Promise<readonly string[]>;
}

/** Refuses a mistyped ban. An `unknown` one has to pass, since its token may have expired with all machines forgotten. */
export async function checkBan(text: string, known: KnownNames): Promise<Outcome<"known" | "unknown">> {
  const name = text.toLowerCase();
  const pattern = tokenPatternOf(name) ?? name;
  const tag = tagOf(pattern);
  if (tag === undefined) return done("unknown");
  const patternsAmong = async (glob: string): Promise<string[]> =>
    (await known.hostnames(glob)).flatMap((one) => tokenPatternOf(one) ?? []);
  // Machines outlive their token. They come first, because the list of tokens waits for silent bolts.
  const all = await patternsAmong(`*${tag}*`);
  if (!all.includes(pattern)) all.push(...(await known.patterns()));
  if (all.includes(pattern)) {
    const meant = name === pattern ? undefined : await machineLike(name, pattern, known);
    return meant === undefined ? done("known") : mistyped(text, `it nearly equals the name ${meant}`);
  }
  if (isBannable(name)) all.push(...(await patternsAmong(globOfToken(withoutTag(pattern)))));
  const meant = all.find((one) => tagOf(one) === tag) ?? all.find((one) => isSlip(one, pattern));
  return meant === undefined ? done("unknown") : mistyped(text, `the names of its token have the form ${meant}`);
}

/** A slip leaves the beginning or the end of the id as it is. */
async function machineLike(name: string, pattern: string, known: KnownNames): Promise<string | undefined> {
  const id = name.slice(pattern.indexOf(idPlaceholder)).slice(0, idDigits);
  const intact = (idDigits - slipsMax) / 2;
  const globs = [`${id.slice(0, intact)}*`, `*${id.slice(-intact)}`].map((part) => nameWithId(pattern, part));
  const found = (await Promise.all(globs.map(known.hostnames))).flat();
  return found.includes(name) ? undefined : found.find((one) => isSlip(one, name));
}

function isSlip(meant: string, typed: string): boolean {
  return meant.length === typed.length && meant.split("").filter((sign, at) => sign !== typed[at]).length <= slipsMax;
}

function mistyped(value: string, because: string): Outcome<never> {
  const message = `This would shut nobody out, because ${because}.`;
  return refused({ code: "ENVOY_UNKNOWN", message, value, next: "try again with the whole name, as lists show it" });
}

/** A bolt that is too busy to answer knows no names, and so still takes the ban. */
export function namesAt(ask: AskBolt): KnownNames {
  return {
    patterns: async () => {
      const list = await ask("local admin", { type: "token-list" });
      return list.type === "token-list" ? list.tokens.map(({ pattern }) => pattern) : [];
    },
    hostnames: async (hostname) => {
      const list = await ask("local admin", { ...firstPageRequest("local"), filter: { ...allEnvoys, hostname } });
      return list.type === "envoys" ? list.envoys.map((one) => one.hostname) : [];
    },
  };
}
