/**
 * Judges the roster as a CRDT. However the rows and profiles of a history reach a replica, and whenever it is read, it
 * has to equal one that merged the same at once (RO-1). That one has to mean what the slow model says, or replicas could
 * agree on nonsense.
 */
import { hashText, mix32 } from "../../../src/core/kernel/random.ts";
import { Roster } from "../../../src/core/roster/roster.ts";
import type { Finding } from "../../invariants/oracle.ts";
import { difference, differenceText } from "./difference.ts";
import type { History, Written } from "./history.ts";
import { conclusions, readings } from "./readings.ts";
import { ReferenceRoster } from "./reference-roster.ts";
import { Replica } from "./replica.ts";

interface Delivery {
  readonly how: string;
  /** Whether all that comes between two readings is merged at once. */
  readonly isBatched: boolean;
  /** A step with a `pick` is overtaken by fewer writes than this. */
  readonly delayMax: number;
}

const inOrder: Delivery = { how: "took the rows one by one", isBatched: false, delayMax: 1 };
const delayed: Delivery = { how: "took some rows late or twice", isBatched: true, delayMax: 6 };
const shuffled: Delivery = { how: "took the rows in any order", isBatched: false, delayMax: 1_000 };

/** The index has the most questions and the fewest caches, so it is seldom asked before the end. */
const quickReadings = readings.filter(([name]) => !name.startsWith("index."));

/** The first law that the history breaks. */
export function brokenLaw(history: History): Finding | undefined {
  const { rows, profiles } = history;
  const whole = Roster.restore({ rows, profiles, waiting: [] });
  const wrong = againstModel(whole, new ReferenceRoster(history));
  if (wrong !== undefined) return wrong;
  for (const delivery of [inOrder, delayed, shuffled]) {
    const text = deliver(history, delivery, whole);
    if (text !== undefined) return ["I6", `a replica that ${delivery.how} ${text}`];
  }
  const text = againstFresh(mergedInGroups(history), whole);
  if (text !== undefined) return ["I6", `a replica that merged the rosters of all bolts ${text}`];
  const news = history.written.find((one) =>
    "row" in one ? whole.merge([one.row]).merged.length > 0 : whole.mergeProfile(one.profile),
  );
  return news && ["I6", `a roster takes for news what it has merged before; that is ${news.name}`];
}

function againstModel(roster: Roster, slow: ReferenceRoster): Finding | undefined {
  for (const [name, reading] of [...readings, ...conclusions]) {
    if (reading.model === undefined) continue;
    for (const argument of reading.over(roster)) {
      const found = difference(reading.read(roster, argument), reading.model(slow, argument), false);
      if (found === null) continue;
      const oracle = name.startsWith("rout") ? "I7" : /^(?:index|profile|digest)/u.test(name) ? "I6" : "I4";
      return [
        oracle,
        `a roster differs in its ${partOf(name)} from the slow model; ${differenceText(callText(name, argument), found)}`,
      ];
    }
  }
  return undefined;
}

function againstFresh(replica: Roster, fresh: Roster, asked = readings): string | undefined {
  for (const [name, reading] of asked) {
    for (const argument of reading.over(fresh)) {
      const found = difference(reading.read(replica, argument), reading.read(fresh, argument));
      if (found === null) continue;
      return `differs in its ${partOf(name)} from one that took all at once; ${differenceText(callText(name, argument), found)}`;
    }
  }
  return undefined;
}

function partOf(name: string): string {
  return name.replace(/\..*/u, "");
}

function callText(name: string, argument: unknown): string {
  return argument === undefined ? name : `${name}(${JSON.stringify(argument).replaceAll('"', "")})`;
}

/** What goes wrong when the history is delivered in this way, and what had arrived by then. */
function deliver({ written, profiles }: History, delivery: Delivery, whole: Roster): string | undefined {
  const arrivals = written
    .flatMap((one, at) => copiesOf(one, delivery).map(({ late, isRead }) => ({ one, at: at + late, isRead })))
    .sort((a, b) => a.at - b.at);
  const replica = new Replica();
  const { roster } = replica;
  const story: string[] = [];
  const withStory = (text: string | undefined): string | undefined => text && `${text}; it got ${story.join(", ")}`;
  const batch: Written[] = [];
  for (const [at, { one, isRead }] of arrivals.entries()) {
    batch.push(one);
    if (delivery.isBatched && !("pick" in one.arrival) && !isRead && at < arrivals.length - 1) continue;
    story.push(batch.map(({ name }) => name).join(" + ") + (isRead ? " (read)" : ""));
    const wrong = replica.take(batch.splice(0));
    if (wrong !== undefined) return withStory(`merges other rows than it can; ${wrong}`);
    if (!isRead) continue;
    // Reading fills the caches, which later arrivals have to renew. A stale one may heal, so every reading is judged.
    const asked = hashText(one.name) % 8 === 0 ? readings : quickReadings;
    const fresh = Roster.restore(roster.image());
    const waiting = replica.wrongWaiting(roster) ?? replica.wrongWaiting(fresh);
    const text =
      waiting === undefined ? againstFresh(roster, fresh, asked) : `has other rows waiting than it should; ${waiting}`;
    if (text !== undefined) return withStory(text);
  }
  // A profile that comes before the admission of its bolt is dropped, and a later exchange brings it again.
  for (const profile of profiles) roster.mergeProfile(profile);
  return withStory(againstFresh(roster, whole));
}

/** How late each copy of a write arrives. Its own step decides, so shrinking keeps the rest. */
function copiesOf({ name, arrival }: Written, delivery: Delivery): { late: number; isRead: boolean }[] {
  const { delayMax } = delivery;
  if ("pick" in arrival) {
    const copies = mix32(arrival.pick, delayMax, 0) % 5 === 0 ? [1, 2] : [1];
    const chances = copies.map((copy) => mix32(arrival.pick, delayMax, copy));
    return chances.map((chance) => ({ late: chance % delayMax, isRead: (chance >>> 16) % 4 === 0 }));
  }
  const { late = 0, twice = false, read: isRead = false } = arrival;
  if (delivery === inOrder) return [{ late: 0, isRead }];
  if (delivery === shuffled) return [{ late: (hashText(name) >>> 0) % delayMax, isRead: false }];
  return [{ late: late > 0 ? late + 0.5 : 0, isRead }, ...(twice ? [{ late: late + 3, isRead: false }] : [])];
}

/** Merges whole states, as (a + (b + (c + (d + e)))). */
function mergedInGroups({ holdings, profiles }: History): Roster {
  const reversed = profiles.toReversed();
  return Object.values(holdings).reduceRight((others, holding) => {
    const roster = Roster.restore({ rows: holding.all(), waiting: [], profiles: reversed });
    roster.merge(others.index.all());
    for (const profile of others.profiles()) roster.mergeProfile(profile);
    return roster;
  }, Roster.create());
}
