/** Explores depth after depth in threads, for `vigosim explore` and the nightly job. So the first failure is a shortest. */
import { join } from "node:path";
import { countText } from "../../src/adapters/wording/amount-text.ts";
import { required } from "../../src/core/kernel/assert.ts";
import { quoted, sanitizeForTerminal } from "../../src/core/kernel/text.ts";
import { Explorer, type Counterexample, type Part, type PartResult } from "../fuzz/explore/explorer.ts";
import type { OrderName } from "../fuzz/explore/orders.ts";
import { failureKeyOf } from "../fuzz/shrink.ts";
import { unwrittenText, writePieces } from "../host/out-file.ts";
import { contentText } from "../scenario/content-text.ts";
import { amount } from "./campaign-text.ts";
import { inThreads, threadOf } from "./threads.ts";

export interface Exploration {
  readonly depth: number;
  readonly orders: readonly OrderName[];
  readonly jobs: number;
  readonly out: string;
  /** Is asked before each part. */
  readonly isOver: () => boolean;
  /** Decides with which part each depth begins, so that searches which never finish do not all try the same. */
  readonly turn?: number;
}

/** What was covered of the histories with `depth` orders. */
export interface Level {
  readonly depth: number;
  readonly all_laws: boolean;
  readonly parts: number;
  readonly parts_done: number;
  readonly states: number;
  readonly meetings: number;
}

export interface Found extends Counterexample {
  readonly depth: number;
  /** Null if it could not be written. */
  readonly file: string | null;
}

/** Yields after each part, with the failures whose cause is new. */
export async function* exploreAll(asked: Exploration): AsyncGenerator<{ level: Level; news: readonly Found[] }> {
  const { orders, jobs, out, isOver, turn = 0 } = asked;
  const explorer = new Explorer(orders);
  const given: { readonly part: Part; readonly of: number }[] = [];
  function* parts(): Generator<Part> {
    for (let depth = 1; depth <= asked.depth && !isOver(); depth++) {
      const all = explorer.partsOf(depth, asked.depth);
      const first = turn % all.length;
      for (const part of [...all.slice(first), ...all.slice(0, first)]) {
        if (isOver()) return;
        given.push({ part, of: all.length });
        yield part;
      }
    }
  }
  const causes = new Set<string | null>();
  let level: Level | undefined;
  for await (const result of inThreads<Part, PartResult>(threadOf("explore", orders), parts(), jobs)) {
    const { part, of } = required(given.shift(), "a thread has explored a part that it was not given");
    const { depth } = part;
    const before = level?.depth === depth ? level : { parts_done: 0, states: 0, meetings: 0 };
    level = {
      depth,
      all_laws: part.hasAllLaws,
      parts: of,
      parts_done: before.parts_done + 1,
      states: before.states + result.states,
      meetings: before.meetings + result.meetings,
    };
    const news: Found[] = [];
    for (const one of result.counterexamples) {
      if (causes.has(failureKeyOf([one]))) continue;
      causes.add(failureKeyOf([one]));
      news.push({ ...one, depth, file: kept(one, join(out, `history-explored-${causes.size}.yaml`)) });
    }
    yield { level, news };
  }
}

function kept({ history }: Counterexample, file: string): string | null {
  const why = writePieces(file, [contentText({ seed: 0, history }, "Replay it with: vigosim fuzz --history FILE")]);
  if (why !== null) process.stderr.write(unwrittenText(why));
  return why === null ? file : null;
}

/** `launcher` stands before `vigosim` in the command. The text has no final newline. */
export function foundText({ depth, oracle, text, file }: Found, launcher = ""): string {
  return [
    `FAIL  a history of ${countText(depth, "order")}`,
    `      ${oracle}: ${text}`,
    ...(file === null ? [] : [`      again: ${launcher}vigosim fuzz --history ${quoted(file)}`]),
  ]
    .map((line) => sanitizeForTerminal(line))
    .join("\n");
}

export function levelText(level: Level): string {
  const { parts, parts_done: done, states, meetings } = level;
  const share = isComplete(level) ? "" : `${amount(done)} of ${amount(parts)} parts, `;
  const laws = level.all_laws ? ", and all laws of a history" : "";
  return `depth ${level.depth}: ${share}${amount(states)} states, ${amount(meetings)} meetings${laws}`;
}

export function isComplete({ parts, parts_done: done }: Level): boolean {
  return done === parts;
}
