/** Plays one seed of random faults around a written scenario, for `vigosim fuzz FILE`, and shrinks a failure of a new cause. */
import { required } from "../../src/core/kernel/assert.ts";
import { quoted } from "../../src/core/kernel/text.ts";
import { failureKeyOf } from "../fuzz/shrink.ts";
import { Surroundings } from "../fuzz/written/around.ts";
import { shrinkScenario } from "../fuzz/written/shrinker.ts";
import { loadScript, type Content, type Script } from "../fuzz/written/trial.ts";
import { oracleText } from "../invariants/violation.ts";
import { modeFlags, type RunMode } from "../report/verdict-text.ts";
import { contentText } from "../scenario/content-text.ts";
import { findCause, type Cause } from "./causes.ts";
import { shrinkMs, type SeedHost, type SeedOrder, type SeedResult } from "./play-seed.ts";
import { bareReport, playerOf } from "./player.ts";
import { excuseEntry } from "./reach.ts";

/** A scenario file as plain data, which can pass between threads. */
export interface WrittenFile {
  readonly file: string;
  /** Its `stacks_in` holds for the working directory. */
  readonly content: Content;
  /** The part of the names of its failures that tells it from the other files. */
  readonly slug: string;
  /** The `stacks_in` for the files of its failures, if it has one. */
  readonly savedStacks: string | null;
}

export interface AroundOrder extends Omit<SeedOrder, "topic" | "aimBy"> {
  readonly around: WrittenFile;
  readonly failOnLimitations?: boolean;
}

/** A thread plays many seeds of a file, and learns only once what the file does without added faults. */
const surroundingsOf = new Map<string, Surroundings>();

export function playAround(order: AroundOrder, host: SeedHost): SeedResult {
  const { around, seed } = order;
  const surroundings = surroundingsOf.getOrInsertComputed(around.file, () => new Surroundings(scriptOf(around)));
  const player = playerOf(modeOf(order), () => host.nowMs());
  const played = surroundings.play(seed, player);
  const counts = { scenarios: 1, "added faults": played.addedFaults, "repeated orders": played.repeatedOrders };
  const result = { ...unaimed, counts, reached: played.excused.map(excuseEntry), report: played.result };
  const sentence = failureKeyOf(played.violations);
  if (sentence === null) return { ...result, failure: null, shrunk: null };
  // One bug may fail many files, whereas an expectation belongs to its own.
  const key = played.violations[0]?.oracle === "expect" ? `${around.slug} ${sentence}` : sentence;
  const known = findCause(order.known, key, kindsIn(played.script));
  if (known !== undefined) return { ...result, failure: { ...known, count: 1, seeds: [seed] }, shrunk: null };
  const untilMs = host.nowMs() + shrinkMs;
  const isStopped = (): boolean => host.isStopped() || host.nowMs() > untilMs;
  const small = shrinkScenario(played, { player, isStopped });
  const { oracle, text } = required(small.violations[0], "a failed run has no violation");
  const cause = causeOf(order, { key, message: `${oracleText(oracle)}: ${text}` }, small.script);
  return { ...result, failure: isStopped() ? { ...cause, is_partly_shrunk: true } : cause, shrunk: small.result };
}

/** The result of a seed whose thread hung or ran out of memory. Its file has the added faults, and is not shrunk. */
export function lostAround(order: AroundOrder, why: string): SeedResult {
  const script = new Surroundings(scriptOf(order.around)).withFaults(order.seed);
  const failure = causeOf(order, { key: `${order.around.slug} lost: ${why}`, message: why }, script);
  const report = bareReport(script.scenario, order.seed, "lost", why);
  return { ...unaimed, counts: {}, reached: [], failure, report, shrunk: null };
}

const unaimed = { topic: "around", cells: [], wasAimed: false } as const;

function modeOf({ inBytes, realCrypto = false, failOnLimitations = false }: AroundOrder): RunMode {
  return { bytes: inBytes, realCrypto, failOnLimitations, failFast: true };
}

function scriptOf({ file, content }: WrittenFile): Script {
  const script = loadScript(content);
  if (script === null) throw new Error(`A folder that ${file} publishes has changed, and is no longer valid.`);
  return script;
}

function kindsIn({ scenario }: Script): string[] {
  return [...new Set(scenario.steps.map((event) => ("do" in event ? event.do : event.fault)))].sort();
}

function causeOf(order: AroundOrder, failure: Pick<Cause, "key" | "message">, script: Script): Cause {
  const { around, seed } = order;
  const content = { ...script.content, ...(around.savedStacks !== null && { stacks_in: around.savedStacks }) };
  return {
    ...failure,
    needs: kindsIn(script),
    file: `around-${around.slug}-${seed}.yaml`,
    scenario: contentText(
      content,
      `Made by: vigosim fuzz ${quoted(around.file)} --seed ${seed}${modeFlags(modeOf(order))}`,
    ),
    count: 1,
    seeds: [seed],
    runs: [],
  };
}
