/** Collects what `npm run fuzz` has tried and found. A failure is printed at once; the summary and JUnit come last. */
import { join } from "node:path";
import { quoted } from "../../../src/core/kernel/text.ts";
import { junitText, secondsOf } from "../junit.ts";
import { writePieces } from "../../host/out-file.ts";
import type { FuzzRun } from "../play-seeds.ts";
import { linesOf } from "../../report/verdict-text.ts";
import { oracleText } from "../../invariants/violation.ts";

const suites = ["properties", "scenarios"] as const;
type Suite = (typeof suites)[number];

/** A property test that has ended, as test/support/fuzz-reporter.ts sends it. */
export interface PropertyResult {
  readonly file: string;
  /** Null when the file does not load. */
  readonly title: string | null;
  /** The number of values tried. */
  readonly runs: number;
  readonly ms: number;
  /** Why it failed, or null. */
  readonly why: string | null;
}

/** One property test, or one topic of scenarios, over all seeds. */
interface Case {
  readonly suite: Suite;
  readonly classname: string;
  readonly name: string;
  tried: number;
  seconds: number;
  /** The message of the first failure, and the texts of all. */
  failure: { readonly message: string; readonly text: string } | null;
}

export class Findings {
  readonly #folder: string;
  readonly #cases = new Map<string, Case>();

  constructor(folder: string) {
    this.#folder = folder;
  }

  /** A test that fails with many seeds is reported with the first. */
  addProperty({ file, title, runs, ms, why }: PropertyResult, seed: number): void {
    const one = this.#case("properties", file, title ?? "the file loads", runs, ms);
    if (why === null || one.failure !== null) return;
    const filter = title === null ? "" : ` -t ${quoted(`^${title.replace(/[\\^$.*+?()[\]{}|]/gu, "\\$&")}$`)}`;
    const text = failureText(why, `PROPERTY_SEED=${seed} npm test -- ${quoted(file)}${filter}`);
    const slug = (one.name.toLowerCase().match(/[a-z0-9]+/gu) ?? []).join("-").slice(0, 60);
    const unkept = writePieces(join(this.#folder, `property-${slug}-${seed}.txt`), [`${one.name}\n${text}\n`]);
    if (unkept !== null) process.stderr.write(`fuzz: a failure was not kept: ${unkept}\n`);
    fail(one, why, text, `FAIL  ${one.name}  (${file}, seed ${seed})\n`);
  }

  addScenario(topic: string, { run, isNewFailure, repeat }: FuzzRun): void {
    const one = this.#case("scenarios", "vigosim fuzz", topic, 1, run.wall_ms);
    const [first] = run.violations;
    if (isNewFailure && first !== undefined)
      fail(one, `${oracleText(first.oracle)}: ${first.text}`, linesOf(run, `npx ${repeat}`), "");
  }

  /** Reports that vitest or the simulator itself has failed. */
  addBroken(suite: Suite, name: string, why: string, again: string): void {
    fail(this.#case(suite, "npm run fuzz", name, 0, 0), why, failureText(why, again), `FAIL  ${name}\n`);
  }

  /** Whether both properties and scenarios were tried, and nothing failed. */
  get areGood(): boolean {
    return suites.every((suite) => this.#tried(suite) > 0) && this.#failedCount() === 0;
  }

  summary(): string {
    const failed = this.#failedCount();
    const [values, scenarios] = suites.map((suite) => this.#tried(suite).toLocaleString("en-US"));
    const idle = suites.filter((suite) => this.#tried(suite) === 0);
    const advice = idle.length > 0 ? `No ${idle.join(" and no ")} came to an end: give it more minutes.\n` : "";
    const tried = `properties with ${values} values, ${scenarios} scenarios`;
    return `${advice}${this.#cases.size - failed} passed, ${failed} failed: ${tried}`;
  }

  /** The cases have the same names every night, so that a CI system can follow them. */
  junit(): string {
    const all = suites.map((name) => {
      const cases = this.#casesOf(name).map((one) => ({ ...one, failures: one.failure === null ? [] : [one.failure] }));
      return { name, seconds: secondsOf(cases), cases };
    });
    return junitText({ name: "fuzz", seconds: secondsOf(all), suites: all });
  }

  /** Finds or makes the case, and adds to its counts. */
  #case(suite: Suite, classname: string, name: string, tried: number, ms: number): Case {
    const key = JSON.stringify([suite, classname, name]);
    const one = this.#cases.get(key) ?? { suite, classname, name, tried: 0, seconds: 0, failure: null };
    this.#cases.set(key, one);
    one.tried += tried;
    one.seconds += ms / 1_000;
    return one;
  }

  #casesOf(suite: Suite): Case[] {
    return [...this.#cases.values()].filter((one) => one.suite === suite);
  }

  #tried(suite: Suite): number {
    return this.#casesOf(suite).reduce((sum, { tried }) => sum + tried, 0);
  }

  #failedCount(): number {
    return [...this.#cases.values()].filter(({ failure }) => failure !== null).length;
  }
}

function fail(one: Case, why: string, text: string, heading: string): void {
  const [message = ""] = why.split("\n");
  one.failure = one.failure === null ? { message, text } : { ...one.failure, text: `${one.failure.text}\n${text}` };
  process.stdout.write(`${heading}${text}\n`);
}

function failureText(why: string, again: string): string {
  return `${why.trimEnd().replace(/^(?=.)/gmu, "      ")}\n      again: ${again}`;
}
