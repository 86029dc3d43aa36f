/** What the parts of the playground pass to each other: the command to the page, and the worker to the page. */
import type { Problem } from "../../src/adapters/yaml/problem.ts";
import type { Refusal } from "../../src/core/kernel/refusal.ts";
import type { History } from "../report/history.ts";
import type { RunReport } from "../report/verdict-text.ts";

/** A scenario that the page offers. */
export interface Exhibit {
  readonly file: string;
  readonly name: string;
  readonly about: string;
  readonly text: string;
}

/** The faults that the user has left standing, if anything has come of them, and what. Both are in words. */
export interface LastingFaults {
  readonly faults: readonly string[];
  readonly effects: readonly string[];
}

export interface Played {
  readonly type: "played";
  readonly about: string;
  /** What `vigosim run` reports. */
  readonly report: RunReport;
  /** Its violations lack those that `standing` explains. */
  readonly history: History;
  readonly standing: LastingFaults;
  readonly warnings: readonly Problem[];
}

/** The beginning of a run that is still under way, so that the page can show it at once. */
export interface Preview extends Pick<Played, "about" | "history"> {
  readonly type: "preview";
  readonly report: Pick<RunReport, "scenario" | "seed">;
  /** How far `history` is recorded. */
  readonly knownUs: number;
}

export type Outcome =
  | Played
  | { readonly type: "invalid"; readonly problems: readonly Problem[] }
  | { readonly type: "refused"; readonly refusal: Refusal };

/** The worker gets the text of a scenario. It sends its progress in percent, previews, and at last the outcome. */
export type WorkerMessage = number | Preview | Outcome;

/** The name under which the page saves its scenario. */
export const savedFile = "scenario.yaml";

export const playElsewhere = `save the scenario, and play it with vigosim run ${savedFile} --report report.html`;

/** The longest scenario, in characters. */
export const textMax = 100_000;
