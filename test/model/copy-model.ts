/**
 * A model of the copy. A commit is a letter, a history is a word, and the digest of a position is that word. Messages
 * are lost, late, repeated and out of order; processes die, streams break, disks are put back or lost.
 */
import type { Model, Step } from "./explore.ts";

export type CopyRule =
  | "digests"
  | "timelines"
  | "sending only what is committed"
  | "answers bound to their stream"
  | "the wait at a start"
  | "taking back"
  | "seeding aside"
  | "the order to reseed"
  | "the wait for a lost database"
  | "the standby's remembered key"
  | "the wait after a broken restore";

/** How often each may still happen. */
export type CopyBounds = Readonly<
  Record<"writes" | "crashes" | "breaks" | "overflows" | "primaryImages" | "standbyImages", number>
>;

interface State extends CopyBounds {
  readonly disk: string;
  readonly hasDatabase: boolean;
  /** The number of commits that the log no longer has. */
  readonly dropped: number;
  /** For each letter, the process that wrote it. */
  readonly timelines: string;
  /** Sent, and not committed. */
  readonly early: string;
  readonly phase: "serving" | "starting" | "restoring" | "interrupted";
  /** Where the standby said that it is, on this stream. */
  readonly heard: string;
  readonly isSeeding: boolean;
  readonly copy: string;
  /** `ab>c` appends c to ab; `=ab` says that the copy is there. */
  readonly messages: readonly string[];
  /** Letters that somebody was told are safe, and all that the copy has had since its disk was put back. */
  readonly acknowledged: string;
  readonly everCopied: string;
  /** The standby's disk was put back, and has not caught up. */
  readonly mayLack: boolean;
  /** Something happened after which an operator may have to choose between two histories. */
  readonly mayDiverge: boolean;
}

const letters = "abcdef";
const nothing = "-";
const diverged = "!";
const torn = "?";

export class CopyModel implements Model<State> {
  readonly initial: State;
  readonly #sync: "none" | "one";
  readonly #without: CopyRule | undefined;

  constructor(sync: "none" | "one", bounds: CopyBounds, without?: CopyRule) {
    this.#sync = sync;
    this.#without = without;
    this.initial = {
      ...bounds,
      disk: "",
      hasDatabase: true,
      dropped: 0,
      timelines: "",
      early: "",
      phase: "serving",
      heard: nothing,
      isSeeding: false,
      copy: "",
      messages: [],
      acknowledged: "",
      everCopied: "",
      mayLack: false,
      mayDiverge: false,
    };
  }

  *steps(s: State): Iterable<Step<State>> {
    yield* this.#writes(s);
    yield* this.#sends(s);
    for (const message of s.messages)
      yield* message.includes(">") ? this.#append(s, message) : this.#hear(s, message.slice(1));
    yield* this.#starts(s);
    yield* this.#faults(s);
  }

  violation(s: State): string | null {
    if (s.copy === torn) return "the standby has half a copy";
    if (!s.mayLack && !hasAll(s.copy, s.acknowledged)) return "the copy lacks an acknowledged write";
    if (!hasAll(s.copy, s.everCopied)) return "the copy was wiped";
    if (s.primaryImages === this.initial.primaryImages && !(s.disk + s.early).startsWith(s.copy))
      return "the copy has what the primary never had";
    return s.heard === diverged && !s.mayDiverge ? "the two have diverged" : null;
  }

  *#writes(s: State): Iterable<Step<State>> {
    if (s.early !== "") yield [`the primary commits ${s.early}`, { ...s, disk: s.disk + s.early, early: "" }];
    if (s.early !== "" || s.writes === 0 || s.phase !== "serving") return;
    const letter = letters.charAt(s.timelines.length);
    const begun = { ...s, writes: s.writes - 1, timelines: `${s.timelines}${s.crashes + s.primaryImages}` };
    yield [`the primary commits ${letter}`, { ...begun, disk: s.disk + letter }];
    if (this.#without === "sending only what is committed" && s.heard === s.disk)
      yield [`the primary sends ${letter} early`, send({ ...begun, early: letter }, `${s.disk}>${letter}`)];
  }

  *#sends(s: State): Iterable<Step<State>> {
    yield ["the standby says where it is", send(s, `=${s.copy}`)];
    if (s.isSeeding) yield ["the seed is whole", copied({ ...s, isSeeding: false, heard: s.disk }, s.disk)];
    if (s.heard === nothing) return;
    if (s.heard === diverged ? this.#without === "the order to reseed" : s.heard.length < s.dropped)
      yield ["a seed begins", { ...s, isSeeding: true, copy: this.#without === "seeding aside" ? torn : s.copy }];
    if (s.heard === diverged) return;
    for (let at = Math.max(s.heard.length, s.dropped); at < s.disk.length; at++)
      yield [`the primary sends ${s.disk.charAt(at)}`, send(s, `${s.disk.slice(0, at)}>${s.disk.charAt(at)}`)];
  }

  *#append(s: State, message: string): Iterable<Step<State>> {
    const [before = "", letter = ""] = message.split(">");
    if (this.#without === "digests" ? s.copy.length === before.length : s.copy === before)
      yield [`the standby commits ${letter}`, copied(s, s.copy + letter)];
  }

  *#hear(s: State, copy: string): Iterable<Step<State>> {
    if (s.heard === diverged || s.phase === "restoring") return;
    if (this.#leadsTo(s, copy, s.disk, s.dropped)) {
      if (s.heard !== nothing && copy.length < s.heard.length) return;
      const heard = s.disk.slice(0, copy.length);
      const acknowledged = this.#sync === "one" ? union(s.acknowledged, heard) : "";
      const to = { ...s, heard, acknowledged };
      yield [`the primary hears "${copy}"`, heard === s.disk ? this.#serving(to) : to];
    } else if (s.phase !== "serving" && this.#without !== "taking back" && this.#leadsTo(s, s.disk, copy, Infinity))
      yield ["the primary begins to take the copy back", { ...s, phase: "restoring" }];
    else if (s.heard === nothing) yield ["the primary hears of another history", { ...s, heard: diverged }];
  }

  /** Only the head and what is in the log have digests, and a standby keeps no log. */
  #leadsTo({ timelines }: State, position: string, head: string, dropped: number): boolean {
    const { length } = position;
    if (length > head.length) return false;
    if (length === 0 || this.#without === "digests") return true;
    if (length === head.length || length > dropped) return head.startsWith(position);
    const timelineIn = (word: string): string => timelines.charAt(letters.indexOf(word.charAt(length - 1)));
    return this.#without === "timelines" || timelineIn(position) === timelineIn(head);
  }

  *#starts(s: State): Iterable<Step<State>> {
    if (s.phase === "serving") return;
    const restored = (disk: string): State => ({
      ...this.#restarted(s),
      disk,
      dropped: disk.length,
      hasDatabase: true,
    });
    if (s.phase === "restoring") {
      yield ["the copy replaces the database", restored(s.copy)];
      return;
    }
    if (!s.hasDatabase && this.#without === "the standby's remembered key")
      yield ["the primary takes the copy of another server of that name", restored("z")];
    const rule = this.#whyItWaits(s);
    if (rule !== null && rule !== this.#without) return;
    const isOld = s.primaryImages < this.initial.primaryImages;
    yield ["the primary starts alone", this.#serving({ ...s, mayDiverge: s.mayDiverge || (rule === null && isOld) })];
  }

  #whyItWaits({ hasDatabase, phase }: State): CopyRule | null {
    if (this.#sync === "one") return "the wait at a start";
    if (!hasDatabase) return "the wait for a lost database";
    return phase === "interrupted" ? "the wait after a broken restore" : null;
  }

  /** A bolt that starts shows all that is on its disk. */
  #serving(s: State): State {
    const acknowledged = this.#sync === "one" ? union(s.acknowledged, s.disk) : "";
    return { ...s, phase: "serving", hasDatabase: true, acknowledged };
  }

  *#faults(s: State): Iterable<Step<State>> {
    if (s.overflows > 0 && s.dropped < s.disk.length)
      yield ["the log overflows", { ...s, overflows: s.overflows - 1, dropped: s.disk.length }];
    if (s.breaks > 0) yield ["the stream breaks", { ...this.#reconnected(s), breaks: s.breaks - 1 }];
    if (s.crashes > 0) yield ["the primary restarts", { ...this.#restarted(s), crashes: s.crashes - 1 }];
    for (const disk of s.primaryImages > 0 ? prefixes(s.disk) : []) {
      const dropped = Math.min(s.dropped, disk.length);
      const to = { ...this.#restarted(s), primaryImages: s.primaryImages - 1, disk, dropped };
      yield [`the primary's disk is put back to "${disk}"`, to];
      if (disk === "") yield ["the primary's disk is lost", { ...to, hasDatabase: false }];
    }
    for (const copy of s.standbyImages > 0 ? prefixes(s.copy) : []) {
      const to = { ...this.#reconnected(s), standbyImages: s.standbyImages - 1, copy, everCopied: copy };
      yield [
        `the standby's disk is put back to "${copy}"`,
        { ...to, mayLack: !hasAll(copy, s.acknowledged), mayDiverge: true },
      ];
    }
  }

  #reconnected(s: State): State {
    const messages = this.#without === "answers bound to their stream" ? s.messages : [];
    return {
      ...s,
      heard: nothing,
      isSeeding: false,
      messages,
      phase: s.phase === "restoring" ? "interrupted" : s.phase,
    };
  }

  #restarted(s: State): State {
    return { ...this.#reconnected(s), early: "", phase: "starting" };
  }
}

function send(s: State, message: string): State {
  return s.messages.includes(message) ? s : { ...s, messages: [...s.messages, message].sort() };
}

function copied(s: State, copy: string): State {
  const mayLack = s.mayLack && !hasAll(copy, s.acknowledged);
  return send({ ...s, copy, everCopied: union(s.everCopied, copy), mayLack }, `=${copy}`);
}

function prefixes(word: string): string[] {
  return Array.from({ length: word.length }, (_, length) => word.slice(0, length));
}

function hasAll(word: string, wanted: string): boolean {
  return wanted.split("").every((letter) => word.includes(letter));
}

function union(a: string, b: string): string {
  return hasAll(a, b) ? a : [...new Set(a + b)].sort().join("");
}
