/**
 * Finds the shortest valid hostname that two patterns both match, as a witness that they overlap. It is a breadth-first
 * search of the product of three automata: both patterns and the hostname grammar. Carries PA-6.
 *
 *   grammar:  start --letter, digit--> inside --hyphen--> hyphen --letter, digit--> inside      (a name ends `inside`)
 *                                      inside --dot--> start
 *
 * The search is exact. The limit on a hostname's length needs no state, because the depth of the search is the length,
 * and a later visit to a state is never shorter. For the limit on a label (a part between dots), each state keeps the
 * shortest label that has reached it. Whatever may follow a long label may follow a short one, so a state is visited
 * again only with a shorter label than before.
 */
import {
  alphabet,
  digitBits,
  dotBit,
  dotPlace,
  everyCharacter,
  firstAlphanumeric,
  hyphenBit,
  hyphenPlace,
  type CharacterSet,
} from "./alphabet.ts";
import { invariant } from "../kernel/assert.ts";
import { hostnameLimit, isHostname, labelLimit, type Hostname } from "./hostname.ts";
import type { Step } from "./steps.ts";

/** The states of the hostname grammar. */
const start = 0;
const inside = 1;
const afterHyphen = 2;
const grammarStates = 3;

const unseen = 255;

/** A transition of an automaton: any character of the set leads to the position `next`. */
interface Move extends CharacterSet {
  readonly next: number;
}

/** A pattern as an automaton. A position is the number of steps consumed, and a `*` may be left at any time. */
interface Automaton {
  readonly moves: readonly (readonly Move[])[];
  readonly isEnd: readonly boolean[];
  /** For each position, the minimum number of characters that are still needed. */
  readonly needed: readonly number[];
}

/** The shortest hostname that both match, letters preferred; undefined when there is none. */
export function shortestHostname(a: readonly Step[], b: readonly Step[]): Hostname | undefined {
  return new Search(automatonOf(a), automatonOf(b)).run();
}

function automatonOf(steps: readonly Step[]): Automaton {
  const moves: Move[][] = Array.from({ length: steps.length + 1 }, () => []);
  const isEnd: boolean[] = Array.from({ length: steps.length + 1 }, () => false);
  const needed: number[] = Array.from({ length: steps.length + 1 }, () => 0);
  isEnd[steps.length] = true;
  for (let at = steps.length - 1; at >= 0; at--) {
    const step = steps[at];
    if (step === undefined) continue;
    const after = needed[at + 1] ?? 0;
    needed[at] = step.isRun ? after : after + 1;
    if (step.isRun) {
      // The moves that leave the `*` come first, so that the search prefers names in which it matches nothing.
      moves[at] = [...(moves[at + 1] ?? []), { ...everyCharacter, next: at }];
      isEnd[at] = isEnd[at + 1] ?? false;
    } else {
      moves[at] = [{ letters: step.letters, others: step.others, next: at + 1 }];
    }
  }
  return { moves, isEnd, needed };
}

class Search {
  readonly #a: Automaton;
  readonly #b: Automaton;
  readonly #width: number;
  /** The shortest label that reached each (position in a, position in b, grammar state). */
  readonly #labels: Uint8Array;
  // These parallel arrays have one entry for each visit, in the order of the search: its state as one number, the
  // length of its current label, the visit it came from, the character that led to it (as an index into `alphabet`),
  // and the length of the name so far.
  readonly #states: number[] = [];
  readonly #labelOf: number[] = [];
  readonly #parents: number[] = [];
  readonly #places: number[] = [];
  readonly #depths: number[] = [];

  constructor(a: Automaton, b: Automaton) {
    this.#a = a;
    this.#b = b;
    this.#width = b.isEnd.length;
    this.#labels = new Uint8Array(a.isEnd.length * this.#width * grammarStates).fill(unseen);
  }

  run(): Hostname | undefined {
    this.#visit({ parent: -1, depth: 0, inA: 0, inB: 0 }, start, 0, 0);
    for (let visit = 0; visit < this.#states.length; visit++) {
      const state = this.#states[visit] ?? 0;
      const grammar = state % grammarStates;
      const pair = (state - grammar) / grammarStates;
      const inB = pair % this.#width;
      const inA = (pair - inB) / this.#width;
      if (grammar === inside && this.#a.isEnd[inA] === true && this.#b.isEnd[inB] === true) return this.#spell(visit);
      this.#expand(visit, inA, inB, grammar);
    }
    return undefined;
  }

  #expand(visit: number, inA: number, inB: number, grammar: number): void {
    const label = this.#labelOf[visit] ?? 0;
    const depth = (this.#depths[visit] ?? 0) + 1;
    for (const a of this.#a.moves[inA] ?? []) {
      for (const b of this.#b.moves[inB] ?? []) {
        const letters = a.letters & b.letters;
        const others = a.others & b.others;
        const to: SearchStep = { parent: visit, depth, inA: a.next, inB: b.next };
        if ((letters | (others & digitBits)) !== 0)
          this.#visit(to, inside, label + 1, firstAlphanumeric(letters, others));
        if (grammar === inside && (others & dotBit) !== 0) this.#visit(to, start, 0, dotPlace);
        if (grammar !== start && (others & hyphenBit) !== 0) this.#visit(to, afterHyphen, label + 1, hyphenPlace);
      }
    }
  }

  #visit(to: SearchStep, grammar: number, label: number, place: number): void {
    const needed = Math.max(this.#a.needed[to.inA] ?? 0, this.#b.needed[to.inB] ?? 0);
    if (label > labelLimit || to.depth + needed > hostnameLimit) return;
    const state = (to.inA * this.#width + to.inB) * grammarStates + grammar;
    if ((this.#labels[state] ?? unseen) <= label) return;
    this.#labels[state] = label;
    this.#states.push(state);
    this.#labelOf.push(label);
    this.#parents.push(to.parent);
    this.#places.push(place);
    this.#depths.push(to.depth);
  }

  /** Builds the hostname by following the visits back from `last` to the start. */
  #spell(last: number): Hostname {
    let name = "";
    for (let visit = last; visit > 0; visit = this.#parents[visit] ?? 0) {
      name = (alphabet[this.#places[visit] ?? 0] ?? "") + name;
    }
    invariant(isHostname(name), "the witness of two patterns is not a hostname");
    return name;
  }
}

/** A step of the search from one visit to a pair of positions. */
interface SearchStep {
  readonly parent: number;
  readonly depth: number;
  readonly inA: number;
  readonly inB: number;
}
