/** `vigosim run FILE --until T --show BOLT --ask QUESTION`: what an admin would see in the middle of a run. */
import { jsonLine, jsonText } from "../../src/adapters/terminal/output-formats.ts";
import { durationText } from "../../src/adapters/yaml/units.ts";
import { micros } from "../../src/core/kernel/time.ts";
import { refuse } from "../host/failures.ts";
import type { ScenarioFile } from "../host/files.ts";
import { playUntil } from "../play/play.ts";
import type { ScenarioRun } from "../play/scenario-run.ts";
import { answersOf, questionOf, type Question } from "../report/questions.ts";
import { spanText } from "../report/verdict-text.ts";
import { endOf } from "../scenario/bounds.ts";
import { boltNames } from "../scenario/load.ts";

/** The options of `run` that are used here; `until` in µs. */
export interface ShowOptions {
  readonly until?: readonly number[];
  readonly show?: readonly string[];
  readonly ask?: readonly string[];
  readonly seed?: number;
  readonly seeds?: unknown;
  readonly trace?: string;
  readonly junit?: string;
  readonly report?: string;
  readonly bytes: boolean;
  readonly realCrypto: boolean;
  readonly output: "text" | "json" | "jsonl";
}

export function showAnswers([one, ...others]: readonly ScenarioFile[], options: ShowOptions): void {
  const { until = [], show = [], ask = ["spanner status"], output } = options;
  const code = "USAGE_INVALID";
  if (until.length * show.length * ask.length === 0 || one === undefined || others.length > 0)
    return refuse({ code, message: "--until and --show go together, and with one file.", next: "vigosim run --help" });
  const { scenario } = one;
  if (scenario.exercise !== undefined && Math.max(...until) > endOf(scenario)) {
    const message = `--until does not reach into the exercise, which follows the first ${spanText(endOf(scenario) / 1_000)}.`;
    return refuse({ code, message, next: "an earlier time, or --report FILE.html, which has the states of all bolts" });
  }
  for (const name of ["seeds", "trace", "junit", "report"] as const)
    if (options[name] !== undefined)
      process.stderr.write(`--${name} has no effect beside --until. To use it, leave out --until and --show.\n`);
  const play = {
    seed: options.seed ?? scenario.seed,
    inBytes: options.bytes,
    realCrypto: options.realCrypto,
    keepRecords: 0,
  };
  const isSingle = until.length * show.length * ask.length === 1;
  const all: object[] = [];
  let untouched: ScenarioRun | null = null;
  for (const atUs of until.toSorted((a, b) => a - b)) {
    const run: ScenarioRun = untouched ?? playUntil(scenario, play, 0);
    run.world.run(atUs);
    const asked = questionsAt(run, show, ask);
    if (asked === null) return;
    const answers = answersOf(run, asked);
    untouched = asked.some(({ question }) => question.sendsRequests) ? null : run;
    for (const [at, { bolt, words }] of asked.entries()) {
      const { text = "", json = null } = answers[at] ?? {};
      if (isSingle && json === null)
        return refuse({
          code: "BOLT_DOWN",
          message: `${bolt} gives no answer then.`,
          next: "another time, or another bolt",
        });
      const entry = { at_ms: atUs / 1_000, bolt, question: words, answer: json };
      all.push(entry);
      if (output === "text")
        process.stdout.write(isSingle ? text : `== ${durationText(micros(atUs))} at ${bolt}: ${words}\n${text}\n`);
      else if (output === "jsonl")
        process.stdout.write(isSingle ? rowsOf(json).map(jsonLine).join("") : jsonLine(entry));
      else if (isSingle) process.stdout.write(jsonText(json));
    }
  }
  if (output === "json" && !isSingle) process.stdout.write(jsonText({ answers: all }));
}

/** As lines, the status of a spanner is its bolts. */
function rowsOf(json: unknown): readonly unknown[] {
  const { spannerId, bolts = [] } = json as { readonly spannerId?: string; readonly bolts?: readonly unknown[] };
  return spannerId === undefined ? [json] : bolts;
}

/** Null after a refusal, which was printed. */
function questionsAt(
  run: ScenarioRun,
  bolts: readonly string[],
  asked: readonly string[],
): { readonly bolt: string; readonly words: string; readonly question: Question }[] | null {
  const all = [];
  for (const bolt of bolts) {
    for (const words of asked) {
      const next = `one of ${boltNames(run.scenario).join(", ")}`;
      const unknown = { code: "BOLT_UNKNOWN", message: "There is no such bolt then.", value: bolt, next } as const;
      const question = run.find(bolt) === undefined ? unknown : questionOf(words, run);
      if ("code" in question) {
        refuse(question);
        return null;
      }
      all.push({ bolt, words, question });
    }
  }
  return all;
}
