/**
 * Decides which entries a listing shows. Each bolt is asked for the entries whose text has certain pieces. That finds
 * too many, so the asking bolt looks at each entry once more.
 */
import { isKeyBeginning } from "../../../fleet-model/record.ts";
import { parseBoltId, type BoltId } from "../../../kernel/id.ts";
import { done, type Outcome } from "../../../kernel/refusal.ts";
import { matches, parsePattern } from "../../../pattern/glob.ts";
import { fieldText } from "../../../protocol/journal-chain.ts";
import {
  isFoundBy,
  isGuarded,
  searchLimits,
  verbsOf,
  type EnvoyMatch,
  type SoughtEnvoy,
} from "../../../protocol/journal-search.ts";
import {
  journalLimits,
  type EntryReport,
  type JournalListRequest,
  type JournalQuery,
} from "../../../protocol/journal.ts";
import { lacksPersonId } from "../../../protocol/sign-ins.ts";
import type { World } from "../../context.ts";
import { boltName, chosenBolts, type Search } from "./state.ts";

/** The inputs of orders that name machines, and those that name bolts. */
const envoyInputs = ["envoy", "key", "hostname", "names", "on"];
const boltInputs = ["bolt", "from", "to", "leaver"];
/** Orders that are about the bolt which writes them down, and those that are so unless they name another. */
const aboutWriter = /^(?:init|join|leave|consent|promote|re(?:load|seed)|authors-reset|(?:backup|database)-.+)$/u;
const aboutWriterByDefault = /^(?:drain|activate$|return$|bolt-push$|rebalance)/u;
/** Orders that act on the machines which match a pattern. The pattern of a token only says who may enroll. */
const byPattern = new Set(["envoys-push", "config-freeze", "config-unfreeze"]);
const freezeId = /^[\da-f]{12}$/u;
/** How the journal ends a value that it has cut. */
const cutEnd = " characters)";
const keyDigits = 10;

export function searchOf({ about, ...request }: JournalListRequest, world: World): Outcome<Search> {
  if (about === undefined) return done(request);
  const found = chosenBolts(about, world);
  return found.ok ? done({ ...request, about: found.value }) : found;
}

/** What to ask one bolt for. */
export function piecesFor(bolt: BoltId, request: Search): Pick<JournalQuery, "containing" | "anyOf" | "limit"> {
  const { kind, verb, result, actor, envoy, about } = request;
  const verbs = verb === null ? [] : verbsOf(verb).map((one) => fieldText("verb", one));
  const containing = [
    ...(kind === null ? [] : [fieldText("kind", kind)]),
    ...(verbs.length === 1 ? verbs : []),
    ...(result === null ? [] : [fieldText("result", result)]),
    ...(actor === null ? [] : [actorPiece(actor)]),
  ];
  if (verbs.length <= 1 && envoy === undefined && about === undefined) return { containing, limit: request.limit };
  const search = { containing, limit: journalLimits.page };
  if (verbs.length > 1) return { ...search, anyOf: verbs };
  if (envoy !== undefined) return { ...search, anyOf: envoyPieces(envoy) };
  if (about === undefined || about.includes(bolt) || about.length + boltInputs.length > searchLimits.pieces)
    return search;
  return { ...search, anyOf: [...about, ...boltInputs.map((name) => `["${name}",`)] };
}

/** Without its closing quote, the piece finds a person's name with any id. */
function actorPiece(actor: string): string {
  return lacksPersonId(actor) ? fieldText("name", `${actor}:`).slice(0, -1) : fieldText("name", actor);
}

function envoyPieces({ hostname, key, earlier }: SoughtEnvoy): string[] {
  const names = [hostname, key?.slice(0, keyDigits), ...earlier.map((one) => one.hostname)];
  const verbs = ["bolt-push", "config-unfreeze"].map((verb) => fieldText("verb", verb));
  return [...names.flatMap((name) => name ?? []), '["pattern",', ...verbs, cutEnd];
}

/** The entry as the listing shows it, with the names of the bolts whose keys it has; null if it is not sought. */
export function sought(entry: EntryReport, request: Search, world: World): EntryReport | null {
  const { verb, envoy, about } = request;
  // Nobody can tell what a damaged entry was, so every search that comes upon it shows it.
  if (entry.verb === "entry-damaged") return entry;
  if (verb !== null && !isFoundBy(verb, entry)) return null;
  if (about !== undefined && !boltsOf(entry, world).some((bolt) => about.some((one) => one === bolt))) return null;
  const matchedBy = envoy === undefined ? undefined : matchOf(entry, envoy, world);
  if (matchedBy === null) return null;
  const { byId } = world.roster.view();
  const bolts = keysIn(entry).filter((key) => byId.has(key));
  const names = bolts.map((key) => ({ key, name: boltName(world, key) }));
  return { ...entry, ...(names.length === 0 ? {} : { names }), ...(matchedBy === undefined ? {} : { matchedBy }) };
}

function keysIn({ input, detail }: EntryReport): BoltId[] {
  const words = [...input.map(([, value]) => value), detail].join(" ").match(/\b[\da-f]{64}\b/gu);
  return [...new Set(words)].flatMap((word) => parseBoltId(word) ?? []);
}

function valuesOf({ input }: EntryReport, names: readonly string[]): string[] {
  return input.flatMap(([name, value]) => (names.includes(name) ? value.toLowerCase().split(",") : []));
}

/** The keys of the bolts that an entry is about, among other keys that it has. */
function boltsOf(entry: EntryReport, world: World): readonly string[] {
  const view = world.roster.view();
  const named = valuesOf(entry, boltInputs).flatMap((text) => {
    const own = text === boltName(world, entry.bolt) ? [entry.bolt] : [];
    // A name may have passed from a former member to its replacement.
    const namesakes = view.admitted.filter(({ name }) => name === text);
    // A prefix that meant one bolt at the time may fit several by now. It meant none if it was refused as unknown.
    const isPrefix = namesakes.length === 0 && text !== "" && entry.result !== "BOLT_UNKNOWN";
    const meant = isPrefix
      ? view.admitted.filter(({ id, name }) => id.startsWith(text) || name.startsWith(text))
      : namesakes;
    return [...own, ...meant.map(({ id }) => id)];
  });
  const verb = entry.verb.replace(/^peer-/u, "");
  const isOwn =
    entry.kind === "event"
      ? entry.about === null
      : aboutWriter.test(verb) || (aboutWriterByDefault.test(verb) && valuesOf(entry, ["bolt"]).length === 0);
  return [...named, ...keysIn(entry), ...(entry.about === null ? [] : [entry.about]), ...(isOwn ? [entry.bolt] : [])];
}

/** An unfreeze names its freeze by the pattern or by the id. */
function patternsOf({ input }: EntryReport): string[] {
  return input.flatMap(([name, value]) =>
    name === "pattern" || (name === "freeze" && !freezeId.test(value)) ? [value.toLowerCase()] : [],
  );
}

/**
 * How `entry` concerns `envoy`, or null if it does not. A mention (name, key, earlier name) wins over an inference
 * (pattern, bolt). "any freeze" and "cut list" mean that the entry says too little to rule the machine out.
 *
 * This sees only what the bolts have sent, so each way to match needs a piece in `envoyPieces` that finds its entries.
 */
function matchOf(entry: EntryReport, envoy: SoughtEnvoy, world: World): EnvoyMatch | null {
  const { hostname, key, bolt } = envoy;
  // Every role may search events, and a match would confirm a guess at a hidden detail. A dry run names only its machine.
  if (entry.kind === "event" && isGuarded(entry) && entry.verb !== "dry-run") return null;
  // A push is relayed to every bolt, and each writes it down. Of those copies, only the one at `bolt` is relevant.
  if (entry.verb === "envoys-push" && entry.via !== null && bolt !== null && entry.bolt !== bolt) return null;
  const patterns = patternsOf(entry);
  // An unfreeze without a pattern does not say which machines it freed.
  if (entry.verb === "config-unfreeze" && patterns.length === 0) return "any freeze";
  const values = valuesOf(entry, envoyInputs);
  // Whole words are compared, so that a search for web1 does not find web10.
  const words = [...values, ...patterns, ...(entry.detail.match(/[\da-z-]+(?:\.[\da-z-]+)*/gu) ?? [])];
  // Without a `key` no bolt knows the machine, and `hostname` may be short: web1 then finds web1.example.com.
  if (hostname !== null && words.some((word) => word === hostname || (key === null && word.startsWith(`${hostname}.`))))
    return "name";
  if (key !== null && words.some((word) => word === key || (isKeyBeginning(word) && key.startsWith(word))))
    return "key";
  // After `untilMs`, a former name may belong to another machine.
  const earlier = envoy.earlier.filter(({ untilMs }) => entry.wallMs <= untilMs);
  if (earlier.some((former) => words.includes(former.hostname))) return "earlier name";
  const pattern = byPattern.has(entry.verb) ? parsePattern(patterns[0] ?? "") : null;
  // A pattern acted on the name at `entry.wallMs`. `earlier` has the oldest first, so that is the first one left.
  const nameThen = earlier[0]?.hostname ?? hostname;
  if (pattern?.ok === true && nameThen !== null && matches(pattern.value, nameThen)) return "pattern";
  // A freeze also takes a short name.
  if (entry.verb.endsWith("freeze") && patterns.some((one) => nameThen?.startsWith(`${one}.`))) return "pattern";
  // Such a push names no machines. `bolt` serves this one today, which is taken to have been so then.
  if (entry.verb === "bolt-push" && bolt !== null && boltsOf(entry, world).includes(bolt)) return "bolt";
  // The name may have been in the part of the list that the journal cut off.
  return entry.verb === "envoys-push" && values.some((value) => value.endsWith(cutEnd)) ? "cut list" : null;
}
