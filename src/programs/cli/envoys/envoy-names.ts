/** Finds the envoy that a short name stands for. A hostname or key that is on record always means itself. */
import { isIP, SocketAddress } from "node:net";
import type { RefusalCode } from "../../../core/kernel/refusal.ts";
import { Refused } from "../../../adapters/os/refused.ts";
import { isKeyBeginning } from "../../../core/fleet-model/record.ts";
import { parseHostname } from "../../../core/pattern/hostname.ts";
import { refusalIn, type Session } from "../session.ts";
import { isFactText, unknownFact } from "../../../core/policy/facts.ts";
import { hasEphemeralForm } from "../../../core/pattern/ephemeral.ts";
import { runPageMax } from "../../../core/protocol/durable.ts";
import { namesText } from "../../../adapters/wording/amount-text.ts";

/** For help texts. */
export const envoyNames = "its hostname, its short name such as web1, or its key (ten digits are enough)";

const namedMax = 5;

const unknownCodes: ReadonlySet<RefusalCode> = new Set(["ENVOY_UNKNOWN", "RUN_UNKNOWN", "ANSWERS_MISSING"]);

/** Whether a valid hostname can begin with the text. */
function isNameBeginning(text: string): boolean {
  return parseHostname(`${text}x`).ok;
}

/**
 * Asks about the envoy of this name. If there is none, asks about the only envoy whose hostname begins with it, or else
 * that has it as an address or as its nodename. Orders never go by those facts, since a machine can lie about them.
 */
export async function askByName<Result>(
  session: Session,
  text: string,
  ask: (envoy: string) => Promise<Result>,
): Promise<Result> {
  try {
    return await ask(text);
  } catch (caught) {
    if (!(caught instanceof Refused && unknownCodes.has(caught.refusal.code))) throw caught;
    const hostname = (await beginningWith(session, text)) ?? (await withFact(session, text));
    if (hostname !== null) return ask(hostname);
    throw mayBeForgotten(text, caught)
      ? new Refused({ ...caught.refusal, next: `if it is forgotten, run vigocli runs list --envoy ${text}` })
      : caught;
  }
}

/**
 * Like `askByName`, and then tries the forgotten machines, whose runs are kept under their names. A cloud hands out an
 * address and its nodename again and again, so the latest holder is meant, and a note names the earlier ones.
 */
export async function askByAnyName<Result>(
  session: Session,
  text: string,
  ask: (envoy: string) => Promise<Result>,
): Promise<Result> {
  const askLatest = async (latest: string): Promise<Result> => {
    const earlier = latest.startsWith(text.toLowerCase()) || latest === text ? [] : await forgottenWith(session, text);
    const others = earlier.filter((hostname) => hostname !== latest);
    if (others.length > 0)
      session.note(`This is ${latest}. Before it, ${text} was ${namesText(others.slice(0, namedMax), others.length)}.`);
    return ask(latest);
  };
  try {
    return await askByName(session, text, askLatest);
  } catch (caught) {
    if (!(caught instanceof Refused && unknownCodes.has(caught.refusal.code))) throw caught;
    const hostnames = await forgottenWith(session, text);
    const [latest] = hostnames;
    if (latest !== undefined && (await recordOf(session, text)) === null)
      return askLatest(latest.startsWith(text.toLowerCase()) ? theOnly(hostnames, text, "name") : latest);
    throw mayBeForgotten(text, caught) ? new Refused({ ...caught.refusal, next: "vigocli runs list" }) : caught;
  }
}

/** The hostnames of the forgotten machines that had this name or address, the one with the latest run first. */
async function forgottenWith(session: Session, text: string): Promise<string[]> {
  // A text that can be no name is refused.
  const found = await session
    .ask("runs", { envoy: plainAddress(text), forgotten: "true", limit: runPageMax })
    .catch(refusalIn);
  return "code" in found ? [] : [...new Set(found.runs.flatMap(({ hostname }) => hostname ?? []))];
}

function mayBeForgotten(text: string, { refusal }: Refused): boolean {
  return hasEphemeralForm(text) && refusal.code !== "ANSWERS_MISSING";
}

/** An IPv6 address as agents write it; any other text as it is. */
function plainAddress(text: string): string {
  return isIP(text) === 6 ? new SocketAddress({ address: text, family: "ipv6" }).address : text;
}

/** Throws `Refused` when no bolt that answers has this hostname or key on record. */
export async function requireKnown(session: Session, envoy: string): Promise<void> {
  const { found, missing } = (await session.ask("where", { envoy })).where;
  if (found !== null) return;
  const parsed = parseHostname(envoy);
  const why = parsed.ok || isKeyBeginning(envoy.slice(1)) ? "" : ` ${parsed.refusal.message}`;
  const silent = missing.length === 0 ? "" : `, except perhaps a bolt that did not answer: ${missing.join(", ")}`;
  const code = missing.length === 0 ? "ENVOY_UNKNOWN" : "ANSWERS_MISSING";
  const message = `No bolt has an envoy of this name or key${silent}.${why}`;
  throw new Refused({ code, message, value: envoy, next: "vigocli envoys list" });
}

/**
 * Expands a short name for a command that changes something. This is stricter than `askByName`: the text has to be the
 * first one or two whole labels of a hostname, and the envoys of every bolt have to be known. An order for web1 must
 * never hit web10, nor the web1 of another site.
 */
export async function nameForOrder(session: Session, text: string): Promise<string> {
  if (text.split(".").length > 2 || !parseHostname(text).ok) return text;
  const found = await search(session, `${text}.`).catch((caught: unknown) => {
    // A bolt that is too busy to search still takes an order for a whole name.
    if (caught instanceof Refused) return null;
    throw caught;
  });
  if (found === null) return text;
  const { hostnames, unknownAt } = found;
  // If the text is itself a hostname or key on record, even a removed one, it is not taken for a short name.
  if (hostnames.length === 0 || (await recordOf(session, text)) !== null) return text;
  const hostname = theOnly(hostnames, text);
  if (unknownAt.length === 0) return hostname;
  const message = `${unknownAt.join(", ")} did not answer and may have another envoy of that name; nothing was changed.`;
  throw new Refused({ code: "ENVOY_AMBIGUOUS", message, value: text, next: `repeat the command with ${hostname}` });
}

/**
 * The only hostname that begins with the text; null if there is none, or if the text itself names a present envoy.
 * Whole labels are tried first: web1 means web1.example.com, although web10.example.com has that prefix too.
 */
async function beginningWith(session: Session, text: string): Promise<string | null> {
  for (const beginning of [`${text}.`, text].filter(isNameBeginning)) {
    const { hostnames } = await search(session, beginning);
    if (hostnames.length === 0) continue;
    return (await recordOf(session, text)) === "present" ? null : theOnly(hostnames, text);
  }
  return null;
}

/** The only hostname of a machine that has this address or nodename; null as for `beginningWith`. */
async function withFact(session: Session, text: string): Promise<string | null> {
  const family = isIP(text);
  const value = plainAddress(text);
  const names = family === 0 ? (["nodename"] as const) : (["address", "addresses"] as const);
  const filters = names
    .filter((one) => value !== unknownFact && isFactText(one, value))
    .map((one) => `${one}=${value}`);
  // Some clouds put their domain into the nodename.
  for (const fact of family === 0 ? filters.flatMap((one) => [one, `${one}.*`]) : filters) {
    // A text that can be no value of the fact is refused.
    const found = await session.ask("envoys", { fact, limit: namedMax + 1 }).catch(refusalIn);
    if ("code" in found || found.envoys.length === 0) continue;
    const hostnames = found.envoys.map(({ hostname }) => hostname);
    if (family !== 0) return theOnly(hostnames, text, "address");
    return (await recordOf(session, text)) === "present" ? null : theOnly(hostnames, text, "nodename");
  }
  return null;
}

async function recordOf(session: Session, envoy: string): Promise<"present" | "removed" | null> {
  const { found } = (await session.ask("where", { envoy })).where;
  return found === null ? null : found.is === "removed" ? "removed" : "present";
}

/** The first few served or expected hostnames with this prefix, and the bolts whose envoys are unknown. */
async function search(session: Session, text: string): Promise<{ hostnames: string[]; unknownAt: string[] }> {
  const beginning = text.toLowerCase();
  const [{ envoys, bolts }, expected] = await Promise.all([
    session.ask("envoys", { hostname: `${beginning}*`, source: "fanout", limit: namedMax + 1 }),
    session.ask("expected", {}),
  ]);
  const all = [...envoys, ...expected.envoys].map(({ hostname }) => hostname);
  return {
    hostnames: [...new Set(all)].filter((hostname) => hostname.startsWith(beginning)),
    unknownAt: bolts.filter(({ source }) => source === "missing").map(({ name }) => name),
  };
}

function theOnly(hostnames: readonly string[], value: string, shared = "prefix"): string {
  const [first] = hostnames;
  if (first !== undefined && hostnames.length === 1) return first;
  const more = hostnames.length > namedMax ? " and more" : "";
  const message = `Several envoys have this ${shared}: ${hostnames.slice(0, namedMax).join(", ")}${more}.`;
  throw new Refused({ code: "ENVOY_AMBIGUOUS", message, value, next: "repeat the command with the full hostname" });
}
