/**
 * Reads a page of the journals for a person: fills it where the bolt's own came short, puts hostnames beside the keys
 * of machines, and says in `notes` what the search could not find.
 */
import { parseEnvoyId } from "../../../core/kernel/id.ts";
import type { AdminAnswer } from "../../../core/protocol/admin.ts";
import type { SoughtEnvoy } from "../../../core/protocol/journal-search.ts";
import { journalLimits, type EntryReport, type JournalListRequest } from "../../../core/protocol/journal.ts";
import type { AskBolt } from "../server-parts.ts";
import type { CoreAnswer } from "../verb.ts";
import { isOnlyLogged, whyNoResult, whyNoVerb } from "./journal-words.ts";

/** The most pages that one answer is filled from; fewer if each waits for a bolt that does not answer. */
const roundsMax = { complete: 50, partial: 3 } as const;
/** Each key takes a question to all bolts, so only so many are looked up for a page of entries, and for so long. */
const lookups = { keys: 200, atOnce: 4, forMs: 2_000, keptMs: 60_000, remembered: 10_000 } as const;
const envoyInputs = ["envoy", "key", "names", "on"];

export class JournalPages {
  readonly #ask: AskBolt;
  readonly #hostnames = new Map<string, { readonly hostname: string | null; readonly untilMs: number }>();

  constructor(ask: AskBolt) {
    this.#ask = ask;
  }

  async read(request: JournalListRequest, user: string): Promise<AdminAnswer> {
    const first = await this.#ask(user, request);
    if (first.type !== "journal-entries") return first;
    let page = first;
    const entries = [...first.entries];
    // A higher limit only keeps what the bolts have sent anyway, so that long entries cannot make an answer huge.
    const wanted = Math.min(request.limit, journalLimits.page);
    for (let round = 1; round < roundsMax.complete && entries.length < wanted; round++) {
      // The answer has to name the bolts that failed it, and each further page would wait for them again.
      if (page.next === null || (!page.complete && (entries.length > 0 || round >= roundsMax.partial))) break;
      const more = await this.#ask(user, { ...request, cursor: page.next, limit: request.limit - entries.length });
      if (more.type !== "journal-entries") break;
      entries.push(...more.entries);
      // Going backwards, a bolt that answers again does not give the entries that are newer than the copy read before.
      page = page.complete || request.isForward ? more : { ...page, next: more.next };
    }
    const { follow } = request.isForward ? page : first;
    return { ...page, follow, entries: await this.#withHostnames(entries) };
  }

  async #withHostnames(entries: readonly EntryReport[]): Promise<EntryReport[]> {
    if (this.#hostnames.size > lookups.remembered) this.#hostnames.clear();
    const begunMs = performance.now();
    const pages = Math.ceil(entries.length / journalLimits.page);
    const keys = [...new Set(entries.flatMap(envoyKeysIn))].slice(0, pages * lookups.keys);
    const due = keys.filter((key) => (this.#hostnames.get(key)?.untilMs ?? 0) <= begunMs);
    while (due.length > 0 && performance.now() < begunMs + pages * lookups.forMs)
      await Promise.all(due.splice(0, lookups.atOnce).map((key) => this.#lookUp(key)));
    return entries.map((entry) => {
      const names = envoyKeysIn(entry).flatMap((key) => {
        const name = this.#hostnames.get(key)?.hostname ?? null;
        return name === null ? [] : [{ key, name }];
      });
      return names.length === 0 ? entry : { ...entry, names: [...(entry.names ?? []), ...names] };
    });
  }

  async #lookUp(key: string): Promise<void> {
    const answer = await this.#ask("local admin", { type: "where", envoy: key });
    if (answer.type !== "where") return;
    const hostname = answer.where.found?.hostname ?? null;
    this.#hostnames.set(key, { hostname, untilMs: performance.now() + lookups.keptMs });
  }
}

function envoyKeysIn({ input }: EntryReport): string[] {
  const values = input.flatMap(([name, value]) => (envoyInputs.includes(name) ? value.split(",") : []));
  return [...new Set(values)].filter((value) => parseEnvoyId(value) !== undefined);
}

/** What a reader has to know to judge this page, above all an empty one. */
export function searchNotes(request: JournalListRequest, page: CoreAnswer<"journal-entries">): string[] {
  const { verb, result, actor, bolt, envoy } = request;
  const ofEmpty = [
    verb === null ? null : whyNoVerb(verb),
    verb !== null && isOnlyLogged(verb) ? "This event goes only to the server's log. Search for its order." : null,
    result === null ? null : whyNoResult(result),
    actor === null ? null : "A name has to be given whole, as the log shows it, such as alice or local:root.",
    bolt === null ? null : "Only the journal of one bolt was read; what was done to that bolt may be in others.",
    page.next === null ? null : "The search has not come to its end; the next page goes on with it.",
  ];
  const notes = page.entries.length === 0 ? ofEmpty.flatMap((note) => note ?? []) : [];
  return envoy === undefined ? notes : [...notes, ...envoyNotes(envoy)];
}

function envoyNotes({ hostname, key, earlier }: SoughtEnvoy): string[] {
  const names = earlier.map((one) => one.hostname);
  return [
    ...(key === null ? [`No bolt that answers knows an envoy ${hostname}, so orders by its key are not found.`] : []),
    ...(hostname === null ? ["No bolt that answers knows this key, so orders by its hostname are not found."] : []),
    ...(names.length === 0 ? [] : [`${hostname} was called ${names.join(", then ")} before.`]),
    "Publishes, drains and rebalances name no machine, and are not listed.",
    "No journal has its enrollment, or a move that was not ordered for this machine alone.",
  ];
}
