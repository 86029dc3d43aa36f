/**
 * The runs of a store in memory, by envoy and number; a later write replaces a run and keeps its position. Each
 * write also deletes runs: those among the eight oldest that are older than the write's `forgetMs`, and those of its
 * envoy beyond the newest hundred.
 */
import { required } from "../../core/kernel/assert.ts";
import type { EnvoyId } from "../../core/kernel/id.ts";
import { settingPrefixes } from "../../core/kernel/stored-settings.ts";
import { compareRunPositions, statusOfRun } from "../../core/fleet-model/run.ts";
import { encodeRun } from "../../core/fleet-model/run-codec.ts";
import { numberKey, type KeyedWrites } from "./stored-scan.ts";
import {
  runPageBytes,
  runPageMax,
  runsOfEnvoyMax,
  type StoredRun,
  type LoadPage,
  type StoredRunQuery,
} from "../../core/protocol/durable.ts";
import {
  lastNamesIn,
  namesakesMax,
  parseLastName,
  wasCalled,
  type LastName,
  type UnusedNamesQuery,
} from "../../core/protocol/last-names.ts";

/** How many of the oldest runs each write examines for deletion. */
export const forgetAtOnce = 8;

export class StoredRuns {
  /** By name, in the order of first writing. */
  readonly #runs = new Map<string, StoredRun>();
  /** The run numbers of each envoy, in rising order. */
  readonly #numbers = new Map<EnvoyId, readonly number[]>();
  /** The runs that a simulated fault has damaged. They keep their places, and are left out of all answers. */
  readonly damaged: Set<StoredRun> = new Set();
  /** Whether a query has left one of them out. */
  hasLeftOut = false;
  /** By key, the values of the settings with the names of forgotten machines. */
  readonly #lastNames = new Map<string, string>();

  all(): StoredRun[] {
    return [...this.#runs.values()];
  }

  copy(): StoredRuns {
    const copy = new StoredRuns();
    for (const [name, stored] of this.#runs) copy.#runs.set(name, stored);
    for (const [envoy, numbers] of this.#numbers) copy.#numbers.set(envoy, numbers);
    for (const stored of this.damaged) copy.damaged.add(stored);
    for (const [key, value] of this.#lastNames) copy.#lastNames.set(key, value);
    return copy;
  }

  put({ envoy, run, heldMs, forgetMs }: StoredRun & { readonly forgetMs: number }): void {
    const name = nameOf(envoy, run.number);
    if (!this.#runs.has(name)) this.#enter(envoy, run.number);
    this.#runs.set(name, { envoy, heldMs, run });
    const numbers = required(this.#numbers.get(envoy), "an envoy has no list of runs");
    for (const old of numbers.slice(0, -runsOfEnvoyMax)) this.#forget(envoy, old);
    let looked = 0;
    for (const stored of this.#runs.values()) {
      if (looked++ === forgetAtOnce) break;
      if (stored.heldMs < forgetMs) this.#forget(stored.envoy, stored.run.number);
    }
  }

  load(query: StoredRunQuery): LoadPage {
    const isNewest = ({ envoy, run }: StoredRun): boolean => this.#numbers.get(envoy)?.at(-1) === run.number;
    const found = this.#candidates(query).filter((one) => fits(one, query) && (!query.newestOnly || isNewest(one)));
    found.sort((a, b) => compareRunPositions(cursorOf(a), cursorOf(b)));
    const sound = this.damaged.size === 0 ? found : found.filter((one) => !this.damaged.has(one));
    this.hasLeftOut ||= sound.length < found.length;
    const page = runPage(sound, query);
    return this.#lastNames.size === 0
      ? page
      : { ...page, ...lastNamesIn(page.runs, (envoy) => this.#lastNameOf(envoy)) };
  }

  putLastName(key: string, value: string): void {
    if (value === "") this.#lastNames.delete(key);
    else this.#lastNames.set(key, value);
  }

  lastNameSettings(): [name: string, value: string][] {
    return [...this.#lastNames].map(([key, value]) => [settingPrefixes.lastName + key, value]);
  }

  unusedNames({ after, limit }: UnusedNamesQuery): LoadPage {
    const used = new Set<string>(this.#numbers.keys());
    const keys = [...this.#lastNames.keys()]
      .filter((key) => key > after)
      .sort()
      .slice(0, limit);
    return { type: "unused-names", keys: keys.filter((key) => !used.has(key)), next: keys[limit - 1] ?? null };
  }

  #lastNameOf(key: string): LastName | undefined {
    return parseLastName(key, this.#lastNames.get(key) ?? "");
  }

  heldSince(sinceMs: number): KeyedWrites {
    return this.all()
      .filter((one) => one.heldMs >= sinceMs && !this.damaged.has(one))
      .map((one) => [
        `${numberKey(one.run.startedMs)} ${one.envoy} ${numberKey(one.run.number)}`,
        { type: "past-run", ...one },
      ]);
  }

  #candidates({ envoy, lastName }: StoredRunQuery): StoredRun[] {
    if (envoy !== null) return this.#runsOf(envoy);
    if (lastName === undefined) return this.all();
    const names = [...this.#lastNames.keys()].sort().flatMap((key) => this.#lastNameOf(key) ?? []);
    const namesakes = names.filter((one) => wasCalled(one, lastName)).slice(0, namesakesMax);
    return namesakes.flatMap((one) => this.#runsOf(one.envoy));
  }

  #runsOf(envoy: EnvoyId): StoredRun[] {
    const numbers = this.#numbers.get(envoy) ?? [];
    return numbers.map((number) => required(this.#runs.get(nameOf(envoy, number)), "a listed run is missing"));
  }

  #enter(envoy: EnvoyId, number: number): void {
    const numbers = this.#numbers.get(envoy) ?? [];
    const isNewest = numbers.length === 0 || required(numbers.at(-1), "the last run of an envoy is missing") < number;
    this.#numbers.set(envoy, isNewest ? [...numbers, number] : [...numbers, number].sort((a, b) => a - b));
  }

  #forget(envoy: EnvoyId, number: number): void {
    this.#runs.delete(nameOf(envoy, number));
    const left = (this.#numbers.get(envoy) ?? []).filter((other) => other !== number);
    if (left.length === 0) this.#numbers.delete(envoy);
    else this.#numbers.set(envoy, left);
  }
}

/** The first runs that fit into one page; `found` is filtered and sorted. */
export function runPage(
  found: Iterable<StoredRun>,
  { outcomes, limit }: StoredRunQuery,
): Extract<LoadPage, { type: "runs" }> {
  const runs: StoredRun[] = [];
  const most = Math.min(Math.max(limit, 0), runPageMax);
  let bytes = 0;
  for (const stored of found) {
    const shown = outcomes ? stored : { ...stored, run: { ...stored.run, outcomes: [] } };
    bytes += encodeRun(shown.run).length;
    if (runs.length === most || (runs.length > 0 && bytes > runPageBytes)) return { type: "runs", runs, more: true };
    runs.push(shown);
  }
  return { type: "runs", runs, more: false };
}

function fits(stored: StoredRun, { number, status, sinceMs, beforeMs, after }: StoredRunQuery): boolean {
  const { run } = stored;
  if (number !== null && run.number !== number) return false;
  if (status !== null && statusOfRun(run) !== status) return false;
  if (sinceMs !== null && run.startedMs < sinceMs) return false;
  if (beforeMs !== null && run.startedMs >= beforeMs) return false;
  return after === null || compareRunPositions(cursorOf(stored), after) > 0;
}

function cursorOf({ envoy, run }: StoredRun): { startedMs: number; envoy: EnvoyId; number: number } {
  return { startedMs: run.startedMs, envoy, number: run.number };
}

function nameOf(envoy: EnvoyId, number: number): string {
  return `${envoy} ${number}`;
}
