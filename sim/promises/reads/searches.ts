/** Checks searches (P9): the entries about one machine or one bolt are those of the whole log that concern it. */
import type { Hostname } from "../../../src/core/pattern/hostname.ts";
import type { EntryReport, JournalListRequest } from "../../../src/core/protocol/journal.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Audit } from "../../invariants/oracle.ts";
import type { Judge, Scene } from "../judge.ts";
import { isValidPattern } from "../members/globs.ts";
import { MemberList } from "../members/member-list.ts";
import { isMatch } from "../policy/catalog-twin.ts";

/** Longer logs and larger spanners are not judged. */
const pagesMax = 4;
const serversMax = 12;
/** The orders that act on the machines which match their pattern. */
const byPattern = ["envoys-push", "config-freeze", "config-unfreeze"];

/** A machine, with the key of its bolt if the search names that, or a bolt. */
export type Subject =
  | { readonly hostname: string; readonly key: string; readonly at?: string | null }
  | { readonly bolt: string; readonly name: string };

/** At the end of a run, one member is asked for the whole log, and then searches it. */
export function searchJudge(scene: Scene): Judge {
  return {
    audit(audit) {
      const { envoys, processes, turn } = scene.world;
      const server = audit.members[turn % audit.members.length];
      if (server === undefined || !scene.judges("P9 a searched spanner is small", processes.length <= serversMax))
        return;
      const whole = readAll(audit, server, {});
      if (!scene.judges("P9 a searched log is read to its end", whole !== null) || whole === null) return;
      const judge = (subject: Subject, search: Partial<JournalListRequest>, laterName?: string): void => {
        const found = readAll(audit, server, search);
        if (!scene.judges("P9 a search is read to its end", found !== null) || found === null) return;
        const read = whole.entries.filter(({ bolt }) =>
          scene.judges("P9 an entry's bolt answers a search", whole.live.includes(bolt) && found.live.includes(bolt)),
        );
        const wrong = whySearchWrong(
          subject,
          read,
          found.entries.filter(
            (one) => concerns(one, subject) || laterName === undefined || !one.text.includes(laterName),
          ),
        );
        if (wrong !== null) scene.fail("P9", server, wrong);
      };
      const named = envoys.find((one) => whole.entries.some(({ text }) => text.includes(one.hostname)));
      for (const envoy of new Set([named, envoys[turn % envoys.length]])) {
        if (envoy === undefined) continue;
        const at = envoy === named ? null : (envoy.placement()?.owner ?? null);
        // The names of simulated machines are valid hostnames.
        const subject = { hostname: envoy.hostname.toLowerCase() as Hostname, key: envoy.id };
        judge({ ...subject, at }, { envoy: { ...subject, bolt: at, earlier: [] } });
      }
      const renamed = envoys.findLast(({ hostname, enrollment }) => hostname !== enrollment.hostname);
      if (renamed !== undefined) {
        const old = renamed.enrollment.hostname.toLowerCase() as Hostname;
        const hostname = renamed.hostname as Hostname;
        const earlier = [{ hostname: old, untilMs: Number.MAX_SAFE_INTEGER }];
        judge(
          { hostname: old, key: renamed.id },
          { envoy: { hostname, key: renamed.id, bolt: null, earlier } },
          hostname,
        );
      }
      const other = processes[turn % processes.length];
      if (other === undefined) return;
      // A successor is listed under the name of the bolt that has left, also after it has left in its turn.
      const list = MemberList.of(server.disk.saved().rows);
      const name = list?.seats.get(other.id)?.name ?? other.config.name;
      judge({ bolt: other.id, name }, { about: other.id });
    },
  };
}

/** All pages, and the bolts that answered for each of them; null if the search is refused, or too long. */
function readAll(
  audit: Audit,
  server: SimProcess,
  search: Partial<JournalListRequest>,
): { readonly entries: readonly EntryReport[]; readonly live: readonly string[] } | null {
  const any = { bolt: null, kind: null, actor: null, verb: null, result: null, sinceMs: null, beforeMs: null };
  const entries: EntryReport[] = [];
  let live: readonly string[] | undefined;
  let cursor: string | null = null;
  for (let pages = 0; pages < pagesMax; pages++) {
    const page = audit.ask(server, { type: "journal-list", ...any, isForward: true, limit: 200, cursor, ...search });
    if (page?.type !== "journal-entries") return null;
    entries.push(...page.entries);
    live = page.bolts.flatMap(({ bolt, source }) => (source === "live" && live?.includes(bolt) !== false ? bolt : []));
    if (page.next === null) return { entries, live };
    cursor = page.next;
  }
  return null;
}

/** `whole` has all entries from before the search. */
export function whySearchWrong(
  subject: Subject,
  whole: readonly EntryReport[],
  found: readonly EntryReport[],
): string | null {
  const name = "bolt" in subject ? subject.name : subject.hostname;
  const missed = whole.find((one) => concerns(one, subject) && !found.some(({ hash }) => hash === one.hash));
  if (missed !== undefined)
    return `a search for ${name} misses ${missed.verb}, entry ${missed.seq} of ${missed.boltName}`;
  const odd = found.find((one) => one.verb !== "entry-damaged" && !mayConcern(one, subject));
  return odd === undefined ? null : `a search for ${name} has ${odd.verb}, which is about another`;
}

function concerns(entry: EntryReport, subject: Subject): boolean {
  const { kind, verb, input, detail, about, bolt, via } = entry;
  const words = [...input.map(([, value]) => value), detail].join(" ").split(/[ ,]/u);
  if ("bolt" in subject) {
    const isOwn = kind === "event" ? about === null : via !== null && /^(?:drain|activate|bolt-push)/u.test(verb);
    return (
      about === subject.bolt ||
      words.includes(subject.bolt) ||
      (bolt === subject.bolt && isOwn && verb !== "entry-damaged")
    );
  }
  const { hostname, key, at = null } = subject;
  if (verb === "bolt-push") return at !== null && concerns(entry, { bolt: at, name: "" });
  // A push is listed where it was ordered, and at the machine's bolt.
  if (verb === "envoys-push" && via !== null && bolt !== (at ?? bolt)) return false;
  const pattern = input.find(([field]) => field === "pattern" || field === "freeze")?.[1].toLowerCase();
  const isMatched =
    pattern === undefined
      ? verb === "config-unfreeze"
      : byPattern.includes(verb) && isValidPattern(pattern) && isMatch(pattern, hostname);
  const isShortName = verb.endsWith("freeze") && pattern !== undefined && hostname.startsWith(`${pattern}.`);
  return isMatched || isShortName || words.includes(hostname) || words.includes(key);
}

function mayConcern(entry: EntryReport, subject: Subject): boolean {
  const text = entry.text.toLowerCase();
  if ("bolt" in subject)
    return entry.bolt === subject.bolt || text.includes(subject.bolt) || text.includes(`"${subject.name}"`);
  // A push may name its bolt by any name that it has had, and a long list of machines is cut.
  if (entry.verb === "bolt-push") return typeof subject.at === "string";
  if (entry.verb === "envoys-push" && text.includes(" characters)")) return true;
  return concerns(entry, subject) || text.includes(subject.hostname) || text.includes(subject.key.slice(0, 10));
}
