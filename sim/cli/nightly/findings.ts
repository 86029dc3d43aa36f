/** Collects what `npm run fuzz` has tried and found. A failure is printed at once; the summary and JUnit come last. */
import { join } from "node:path";
import { countText } from "../../../src/adapters/wording/amount-text.ts";
import { quoted } from "../../../src/core/kernel/text.ts";
import { secondsOf, type JunitSuites } from "../junit.ts";
import { writePieces } from "../../host/out-file.ts";
import type { PlayedSeed } from "../play-seeds.ts";
import { foundText, levelText, type Found, type Level } from "../explore-all.ts";
import { failureText } from "../campaign-text.ts";

const suites = ["properties", "scenarios"] as const;
const aroundName = "around the shipped ones";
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
  readonly suite: Suite | "histories";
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
  /** How far the exploration has come. */
  #level: Level | null = null;

  constructor(folder: string) {
    this.#folder = folder;
  }

  /** A test that fails with many seeds is reported with the first. */
  addProperty({ file, title, runs, ms, why }: PropertyResult, seed: number): void {
    const one = this.#case("properties", file, title ?? "the file loads", runs, ms);
    if (why === null || one.failure !== null) return;
    const filter = title === null ? "" : ` -t ${quoted(`^${title.replace(/[\\^$.*+?()[\]{}|]/gu, "\\$&")}$`)}`;
    const text = indented(why, `PROPERTY_SEED=${seed} npm test -- ${quoted(file)}${filter}`);
    const slug = (one.name.toLowerCase().match(/[a-z0-9]+/gu) ?? []).join("-").slice(0, 60);
    const unkept = writePieces(join(this.#folder, `property-${slug}-${seed}.txt`), [`${one.name}\n${text}\n`]);
    if (unkept !== null) process.stderr.write(`fuzz: a failure was not kept: ${unkept}\n`);
    fail(one, why, text, `FAIL  ${one.name}  (${file}, seed ${seed})\n`);
  }

  /** A cause that fails many seeds is reported with the first. */
  addScenario({ topic, report, shrunk, failure, first }: PlayedSeed): void {
    const one = this.#case("scenarios", "vigosim fuzz", topic === "around" ? aroundName : topic, 1, report.wall_ms);
    if (first === null) return;
    const text = failureText(shrunk ?? report, first, { out: this.#folder, bytes: false, launcher: "npx " });
    if (first === failure) fail(one, first.message, text, "");
    else one.failure ??= { message: first.message, text };
  }

  addExplored(level: Level, news: readonly Found[]): void {
    this.#level = level;
    const one = this.#case("histories", "vigosim explore", "every small history", 0, 0);
    for (const found of news) fail(one, `${found.oracle}: ${found.text}`, foundText(found, "npx "), "");
  }

  /** Reports that vitest or the simulator itself has failed. */
  addBroken(suite: Case["suite"], name: string, why: string, again: string): void {
    fail(this.#case(suite, "npm run fuzz", name, 0, 0), why, indented(why, again), `FAIL  ${name}\n`);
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
    const topics = this.#casesOf("scenarios").filter(({ name }) => name !== aroundName);
    const around = topics.length < this.#casesOf("scenarios").length ? ` and ${aroundName}` : "";
    const tried = `properties with ${values} values, ${scenarios} scenarios of ${countText(topics.length, "topic")}${around}`;
    const explored = this.#level === null ? "" : `explored up to ${levelText(this.#level)}\n`;
    return `${explored}${advice}${this.#cases.size - failed} passed, ${failed} failed: ${tried}`;
  }

  /** The cases have the same names every night, so that a CI system can follow them. */
  junit(): JunitSuites {
    const all = [...suites, "histories" as const].map((name) => {
      const cases = this.#casesOf(name);
      return { name, seconds: secondsOf(cases), cases };
    });
    return { name: "fuzz", seconds: secondsOf(all), suites: all };
  }

  /** Finds or makes the case, and adds to its counts. */
  #case(suite: Case["suite"], classname: string, name: string, tried: number, ms: number): Case {
    const key = JSON.stringify([suite, classname, name]);
    const one = this.#cases.get(key) ?? { suite, classname, name, tried: 0, seconds: 0, failure: null };
    this.#cases.set(key, one);
    one.tried += tried;
    one.seconds += ms / 1_000;
    return one;
  }

  #casesOf(suite: Case["suite"]): Case[] {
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

function indented(why: string, again: string): string {
  return `${why.trimEnd().replace(/^(?=.)/gmu, "      ")}\n      again: ${again}`;
}
