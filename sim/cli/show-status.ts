/** `vigosim run FILE --until T --show BOLT`: the spanner status of one bolt in the middle of a run. */
import type { ErrorCode } from "../../src/core/kernel/errors/catalog.ts";
import { listingText } from "../../src/adapters/terminal/output-formats.ts";
import type { Paint } from "../../src/adapters/terminal/colors.ts";
import { statusListing } from "../../src/adapters/terminal/status-listing.ts";
import { sanitizeForTerminal } from "../../src/core/kernel/text.ts";
import { playUntil } from "../play/play.ts";
import { spanText } from "../report/verdict-text.ts";
import { endOf } from "../scenario/bounds.ts";
import { boltNames } from "../scenario/load.ts";
import type { ScenarioFile } from "../host/files.ts";

/** The options of `run` that are used here; `until` in µs. */
export interface ShowOptions {
  readonly until?: number;
  readonly show?: string;
  readonly seed?: number;
  readonly seeds?: unknown;
  readonly trace?: string;
  readonly junit?: string;
  readonly report?: string;
  readonly bytes: boolean;
  readonly realCrypto: boolean;
  readonly output: "text" | "json" | "jsonl";
}

export function showStatus(files: readonly ScenarioFile[], options: ShowOptions): void {
  const { until, show } = options;
  const [one, ...others] = files;
  if (until === undefined || show === undefined || one === undefined || others.length > 0) {
    return refuse("USAGE_INVALID", "--until and --show go together, and with one file.", "vigosim run --help");
  }
  const { scenario } = one;
  if (scenario.exercise !== undefined && until > endOf(scenario)) {
    const text = `--until does not reach into the exercise, which follows the first ${spanText(endOf(scenario) / 1_000)}.`;
    return refuse("USAGE_INVALID", text, "an earlier time, or --report FILE.html, which has the states of all bolts");
  }
  for (const name of ["seeds", "trace", "junit", "report"] as const)
    if (options[name] !== undefined)
      process.stderr.write(`--${name} has no effect beside --until. To use it, leave out --until and --show.\n`);
  const play = { inBytes: options.bytes, realCrypto: options.realCrypto, keepRecords: 0 };
  const run = playUntil(scenario, { seed: options.seed ?? scenario.seed, ...play }, until);
  const bolt = run.find(show);
  if (bolt === undefined) {
    const known = boltNames(scenario).join(", ");
    return refuse("BOLT_UNKNOWN", `There is no bolt "${sanitizeForTerminal(show, 100)}" then.`, `one of ${known}`);
  }
  const status = bolt.status();
  if (status === null)
    return refuse("BOLT_DOWN", `${sanitizeForTerminal(show, 100)} is down then.`, "another time, or another bolt");
  const format = options.output === "text" ? "table" : options.output;
  process.stdout.write(listingText(statusListing(status), { format, headers: true, paint: uncolored }));
}

/** No colors: a run has the same output everywhere. */
const uncolored: Paint = (_tone, text) => text;

function refuse(code: ErrorCode, text: string, next: string): void {
  process.stderr.write(`${code} ${text} Next: ${next}\n`);
  process.exitCode = 2;
}
