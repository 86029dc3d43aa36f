/**
 * A model of who serves a machine: its bolt P, the standby S with a copy of P's records, or a third bolt T. P is
 * fenced whether it lives or not, and the agent may turn to others at any moment, so nothing here rests on a timeout.
 */
import type { Model, Step } from "./explore.ts";

export type ServingRule =
  | "a key of the standby's own"
  | "serving only by own records"
  | "the redirect to the standby"
  | "looking up removals"
  | "looking up hostnames"
  | "the walk through the copy";

/** How often each may still happen; `fences`: the highest one. */
export type ServingBounds = Readonly<
  Record<"takeovers" | "fences" | "handOvers" | "lostAnswers" | "boltImages" | "agentImages", number>
>;

type Bolt = "P" | "S" | "T";
/** Fence, generation and owner, a character each, so that placements compare as text. */
type Placement = string;
type Entry = {
  readonly is: "held" | "granted" | "moved" | "removed";
  readonly at: Placement;
  /** What the agent held when this was granted. */
  readonly base?: Placement;
};
type Decision = readonly ["serve" | "place" | "elsewhere" | "removed", Entry | null];

interface State extends ServingBounds {
  readonly records: Readonly<Record<Bolt, Entry | null>>;
  /** The last record that P wrote, and the one in the copy. */
  readonly written: Entry;
  readonly copy: Entry;
  readonly agent: Placement;
  /** What disks can be put back to. */
  readonly pastRecords: readonly Entry[];
  readonly pastPlacements: readonly Placement[];
  /** The rows that each has, as bits. */
  readonly rows: Readonly<Record<Bolt, number>>;
  readonly isOut: boolean;
  readonly hasNamesake: boolean;
  readonly broken: string | null;
}

const bolts = ["P", "S", "T"] as const;
const row = { takeoverOfP: 1, returnOfP: 2, takeoverOfS: 4 } as const;

export class ServingModel implements Model<State> {
  readonly initial: State;
  readonly #sync: "none" | "one";
  readonly #without: ServingRule | undefined;

  constructor(sync: "none" | "one", bounds: ServingBounds, without?: ServingRule) {
    this.#sync = sync;
    this.#without = without;
    const first: Entry = { is: "held", at: "01P" };
    this.initial = {
      ...bounds,
      records: { P: first, S: null, T: null },
      written: first,
      copy: first,
      agent: first.at,
      pastRecords: [],
      pastPlacements: [],
      rows: { P: 0, S: 0, T: 0 },
      isOut: false,
      hasNamesake: false,
      broken: null,
    };
  }

  key(s: State): string {
    const entries = [s.records.P, s.records.S, s.records.T, s.written, s.copy, ...(s.boltImages ? s.pastRecords : [])];
    return [
      ...entries.map((entry) => (entry === null ? "" : `${entry.is}${entry.at}${entry.base ?? ""}`)),
      s.agent,
      s.agentImages && s.pastPlacements,
      s.rows.P,
      s.rows.S,
      s.rows.T,
      s.isOut,
      s.hasNamesake,
      s.broken,
      s.takeovers,
      s.handOvers,
      s.lostAnswers,
      s.boltImages,
      s.agentImages,
    ].join();
  }

  *steps(s: State): Iterable<Step<State>> {
    for (const bolt of bolts) {
      if (this.#keyOf(bolt) !== ownerOf(s.agent) && Number(s.agent[0]) >= s.fences) continue;
      yield [`the agent asks ${bolt}`, this.#checkIn(s, bolt)];
      if (s.lostAnswers === 0) continue;
      const unanswered = this.#write(s, bolt, this.#decide(s, bolt)[1]);
      yield [`the agent asks ${bolt}, whose answer is lost`, { ...unanswered, lostAnswers: s.lostAnswers - 1 }];
    }
    if (s.copy !== s.written) yield ["the copy catches up", { ...s, copy: s.written }];
    if (isFenced(s, "P", "S")) yield ["S ends its promotion", this.#walk(s)];
    if (s.handOvers > 0) for (const from of bolts) yield* this.#handOvers(s, from);
    // A copy that lags promises nothing about removals and hostnames.
    if (this.#sync === "one" && !s.isOut && !s.hasNamesake) yield* this.#orders(s);
    yield* rowSteps(s);
    yield* oldImages(s);
  }

  violation(s: State): string | null {
    const serving = bolts
      .map((bolt) => this.#recordAt(s, bolt))
      .filter((one) => one?.is === "held" && one.at === s.agent);
    if (serving.length > 1) return "two bolts serve one machine";
    return s.broken ?? (this.#settles(s) ? null : "nobody serves the machine when all is well again");
  }

  #settles(from: State): boolean {
    const all = from.rows.P | from.rows.S | from.rows.T;
    let s = { ...from, rows: { P: all, S: all, T: all }, copy: from.written };
    for (let tries = 0; tries < 8; tries++) {
      const [answer] = this.#decide(s, ownerOf(s.agent));
      if (answer === "serve" || answer === "removed") return answer === "serve" || s.isOut;
      s = this.#checkIn(s, ownerOf(s.agent));
    }
    return false;
  }

  #keyOf(bolt: Bolt): Bolt {
    return bolt === "S" && this.#without === "a key of the standby's own" ? "P" : bolt;
  }

  #write(s: State, bolt: Bolt, entry: Entry | null): State {
    if (entry === null || entry === s.records[bolt]) return s;
    const to = { ...s, records: { ...s.records, [bolt]: entry } };
    if (bolt !== "P") return to;
    const copy = this.#sync === "one" ? entry : s.copy;
    return { ...to, written: entry, copy, pastRecords: [...s.pastRecords, s.written] };
  }

  /** The standby asks its copy about a machine that it does not serve. */
  #recordAt({ records, copy, agent }: State, bolt: Bolt): Entry | null {
    const own = records[bolt];
    if (bolt !== "S") return own;
    if (this.#without === "serving only by own records") return own ?? copy;
    const isEnded = agent <= copy.at || agent === adoptedBy(copy.at, "S") || agent === handedTo(copy.at, "S");
    return isEnded && isNewRemoval(own, copy) && this.#without !== "looking up removals" ? copy : own;
  }

  /** For the machines that never ask, S puts on its own record who is out and who is another bolt's. */
  #walk(s: State): State {
    const own = s.records.S;
    const { copy } = s;
    const isElsewhere = copy.is === "held" && (own === null || (own.is === "moved" && own.at < copy.at));
    const learned: Entry | null = isElsewhere ? { is: "moved", at: copy.at } : isNewRemoval(own, copy) ? copy : null;
    const to = this.#without === "the walk through the copy" ? s : this.#write(s, "S", learned);
    const isListed = s.isOut && to.records.S === null && !isFenced(s, "S", "T");
    return isListed ? { ...to, broken: "a removed machine stays in the lists" } : to;
  }

  #decide(s: State, bolt: Bolt): Decision {
    const shown = s.agent;
    const record = this.#recordAt(s, bolt);
    const isOwn = ownerOf(shown) === this.#keyOf(bolt);
    const serve: Decision = ["serve", { is: "held", at: shown }];
    if (record === null) return isOwn ? serve : this.#adopt(s, bolt, null);
    if (record.is === "removed")
      return shown > record.at && !isOwn ? this.#adopt(s, bolt, record) : ["removed", record];
    if (shown === record.at) {
      if (record.is === "moved") return this.#adopt(s, bolt, record);
      return record.is === "held" ? ["serve", record] : serve;
    }
    if (shown > (record.base ?? record.at)) return isOwn ? serve : this.#adopt(s, bolt, { is: "moved", at: shown });
    return record.is === "granted" && !isOwn ? this.#adopt(s, bolt, record) : ["place", record];
  }

  #adopt(s: State, bolt: Bolt, otherwise: Entry | null): Decision {
    const owner = ownerOf(s.agent);
    if (isFenced(s, bolt, bolt) || !isFenced(s, owner, bolt)) return ["elsewhere", otherwise];
    if (bolt === "T" && !isFenced(s, "S", "T") && this.#without !== "the redirect to the standby")
      return ["place", { is: "moved", at: adoptedBy(s.agent, this.#keyOf("S")) }];
    return ["place", { is: "granted", at: adoptedBy(s.agent, this.#keyOf(bolt)), base: s.agent }];
  }

  #checkIn(s: State, bolt: Bolt): State {
    const [answer, record] = this.#decide(s, bolt);
    const to = this.#write(s, bolt, record);
    if (answer === "place" && record !== null && record.at > s.agent)
      return { ...to, agent: record.at, pastPlacements: [...s.pastPlacements, s.agent] };
    // With both of the pair fenced, nobody is left who could know better.
    if (answer !== "serve" || isFenced(s, "S", "T")) return to;
    if (s.isOut) return { ...to, broken: "a removed machine is served" };
    return s.hasNamesake ? { ...to, broken: "two machines have one hostname" } : to;
  }

  *#handOvers(s: State, from: Bolt): Iterable<Step<State>> {
    const record = s.records[from];
    if (record?.is !== "held") return;
    for (const to of bolts) {
      const at = handedTo(record.at, to);
      const there = s.records[to];
      if (isFenced(s, to, to) || there?.is === "removed") continue;
      // What the walk has noted does not stand in the way.
      if (there !== null && (there.is === "moved" ? there.at > record.at : (there.base ?? there.at) >= record.at))
        continue;
      const promised = this.#write({ ...s, handOvers: s.handOvers - 1 }, to, { is: "granted", at, base: record.at });
      yield [`a hand-over from ${from} to ${to} breaks off`, promised];
      yield [`${from} hands the machine to ${to}`, this.#write(promised, from, { is: "moved", at })];
    }
  }

  *#orders(s: State): Iterable<Step<State>> {
    const isCalm = s.takeovers === this.initial.takeovers && s.boltImages === this.initial.boltImages;
    if (isCalm && s.records.P?.is === "held") {
      const removed = this.#write(s, "P", { is: "removed", at: s.records.P.at });
      yield ["an operator removes the machine at P", { ...removed, isOut: true, boltImages: 0 }];
    }
    const isFree = s.records.S === null && (s.copy.is === "removed" || this.#without === "looking up hostnames");
    if (isFree && isFenced(s, "P", "S")) yield ["S gives the hostname to another", { ...s, hasNamesake: true }];
  }
}

function* rowSteps(s: State): Iterable<Step<State>> {
  const adding = (bolt: Bolt, rows: number): State => ({ ...s, rows: { ...s.rows, [bolt]: s.rows[bolt] | rows } });
  for (const [label, by, written] of [
    ["S is promoted", "S", row.takeoverOfP],
    ["T fences P", "T", row.takeoverOfP],
    ["T fences S", "T", row.takeoverOfS],
  ] as const)
    if (s.takeovers > 0 && (s.rows[by] & written) === 0)
      yield [label, { ...adding(by, written), takeovers: s.takeovers - 1 }];
  if (isFenced(s, "P", "P")) yield ["P returns", adding("P", row.returnOfP)];
  for (const a of bolts) {
    for (const b of bolts) {
      const both = s.rows[a] | s.rows[b];
      if (a < b && s.rows[a] !== s.rows[b])
        yield [`${a} and ${b} exchange rows`, { ...s, rows: { ...s.rows, [a]: both, [b]: both } }];
    }
  }
}

function* oldImages(s: State): Iterable<Step<State>> {
  for (const agent of s.agentImages > 0 ? s.pastPlacements : [])
    yield ["the machine's disk is put back", { ...s, agent, agentImages: s.agentImages - 1 }];
  for (const bolt of s.boltImages > 0 ? bolts : []) {
    for (const old of bolt === "P" ? s.pastRecords : [null]) {
      const records = { ...s.records, [bolt]: old };
      if (old !== s.records[bolt])
        yield [`${bolt}'s disk is put back`, { ...s, records, boltImages: s.boltImages - 1 }];
    }
  }
}

function isFenced({ rows }: State, bolt: Bolt, seenBy: Bolt): boolean {
  if (bolt === "P") return (rows[seenBy] & (row.takeoverOfP | row.returnOfP)) === row.takeoverOfP;
  return bolt === "S" && (rows[seenBy] & row.takeoverOfS) !== 0;
}

function isNewRemoval(own: Entry | null, copy: Entry): boolean {
  return copy.is === "removed" && (own === null || (own.is !== "held" && (own.base ?? own.at) <= copy.at));
}

function ownerOf(placement: Placement): Bolt {
  return placement.charAt(2) as Bolt;
}

function adoptedBy(placement: Placement, bolt: Bolt): Placement {
  return `${Number(placement[0]) + 1}0${bolt}`;
}

function handedTo(placement: Placement, bolt: Bolt): Placement {
  return `${placement.charAt(0)}${Number(placement[1]) + 1}${bolt}`;
}
