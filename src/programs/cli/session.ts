/**
 * One run of a command: its global options, its server, and its output. Refusals are thrown; program.ts prints them.
 */
import type { Command } from "commander";
import { Refused } from "../../adapters/os/refused.ts";
import { paintFor, type ColorMode, type Paint } from "../../adapters/terminal/colors.ts";
import {
  outputFormats,
  jsonText,
  listingText,
  yamlText,
  type OutputFormat,
} from "../../adapters/terminal/output-formats.ts";
import { select, type HeadingLine, type Listing } from "../../adapters/terminal/listing.ts";
import { textWithoutAges } from "../../adapters/terminal/redraw.ts";
import { ageText } from "../../adapters/wording/amount-text.ts";
import { parseDuration } from "../../adapters/yaml/units.ts";
import type { Refusal } from "../../core/kernel/refusal.ts";
import { sanitizeForTerminal } from "../../core/kernel/text.ts";
import { toMs } from "../../core/kernel/time.ts";
import type { AnswerJson, VerbAnswer, VerbInput, VerbName } from "../admin-api/verbs.ts";
import { ClientRefused, type Target } from "../admin-api/client.ts";
import type { Ask, CliHost } from "./host.ts";
import { chosenServer, targetOf } from "./target.ts";
import { routes } from "../admin-api/gen/routes.ts";
import { askSignedIn } from "./access/sign-in.ts";
import { signInTokenPrefix } from "../admin-api/words.ts";
import { UnconfirmedOrders } from "./unconfirmed.ts";

/** The options that every command takes, as typed. */
export interface GlobalOptions {
  /**
   * In `Session.options` this may also come from VIGO_SERVER or the default login. Undefined means the local server.
   */
  readonly server?: string | undefined;
  readonly config?: string;
  readonly dataDir?: string;
  readonly timeout: string;
  readonly output: string;
  readonly headers: boolean;
  readonly sortBy?: string;
  readonly filter: readonly string[];
  readonly quiet: boolean;
  readonly color: string;
  readonly watch: boolean;
  readonly yes?: boolean;
  readonly dryRun?: boolean;
}

/** What the server answers to a verb, without the field `answer` that names its kind. */
export type Answer<Name extends VerbName> = WithoutKind<VerbAnswer<Name>>;
type WithoutKind<Json> = Json extends unknown ? Omit<Json, "answer"> : never;

/**
 * Receives a command's output under --watch. `changeKey` is a text that changes only when the content does, and not
 * when ages merely grow.
 */
export type Sink = (text: string, changeKey: string) => void;

export class Session {
  readonly host: CliHost;
  readonly options: GlobalOptions;
  /** The value of --server alone, without VIGO_SERVER or the default login. */
  readonly namedServer: string | undefined;
  readonly format: OutputFormat;
  /** Whether the format is one for people: `table` or `wide`. */
  readonly isTable: boolean;
  readonly paint: Paint;
  /** How long to wait for an answer. */
  timeoutMs: number;
  /** Whether --timeout was given. */
  readonly hasTimeout: boolean;
  unconfirmed: UnconfirmedOrders = new UnconfirmedOrders();
  #ask: Ask | undefined;
  #sink: Sink | null = null;
  #hasNotedTokenEnd = false;

  /** The `given` options count as if they had been typed. */
  constructor(host: CliHost, command: Command, given: Pick<GlobalOptions, "config" | "dataDir" | "yes"> = {}) {
    this.host = host;
    const typed = { ...command.optsWithGlobals<GlobalOptions>(), ...given };
    this.namedServer = typed.server;
    this.options = { ...typed, server: chosenServer(typed, host) };
    this.format = formatOf(this.options.output);
    this.isTable = this.format === "table" || this.format === "wide";
    const facts = { isTerminal: host.outIsTerminal, environment: host.environment };
    this.paint = paintFor(colorOf(this.options.color), facts);
    this.timeoutMs = timeoutOf(this.options.timeout);
    this.hasTimeout = command.getOptionValueSourceWithGlobals("timeout") === "cli";
  }

  /** Sets how long a slow command waits for an answer, unless --timeout was given. Call it before the first request. */
  waitUpTo(timeoutMs: number): void {
    if (!this.hasTimeout) this.timeoutMs = timeoutMs;
  }

  /** Sends a request to the server; a refusal in the answer is thrown. */
  async ask<Name extends VerbName>(verb: Name, input: VerbInput<Name>): Promise<Answer<Name>> {
    this.#ask ??= this.connect(targetOf(this.options, this.host));
    // A new version is confirmed only when another bolt has fetched it, which takes as long as its files need.
    const isPatient = routes[verb].answers.some((kind) => kind === "published") && !this.hasTimeout;
    const json = await this.#ask(verb, input, isPatient ? () => this.#isPassingOn() : undefined);
    this.unconfirmed.note(verb, json);
    return fieldsOf(verb, json);
  }

  async #isPassingOn(): Promise<boolean> {
    return (await this.ask("config-status", {})).isPassingOn === true;
  }

  /** A way to ask this server. If the token ends soon, a note says so once. */
  connect(target: Target): Ask {
    const { hasTimeout } = this;
    if ("token" in target && target.token.startsWith(signInTokenPrefix))
      return askSignedIn(target, (login) => this.host.connect(login, this.timeoutMs, { hasTimeout }), this);
    const onTokenEnding = (leftMs: number): void => {
      // With these formats a refusal is JSON on stderr, which a program may read as a whole.
      if (this.#hasNotedTokenEnd || this.format === "json" || this.format === "jsonl") return;
      this.#hasNotedTokenEnd = true;
      const next = "have an owner run `vigocli auth token rotate NAME`, then run vigocli login HOST --token-file FILE";
      this.note(`Warning: your token expires in ${ageText(leftMs)}. Next: ${next}`);
    };
    return this.host.connect(target, this.timeoutMs, { hasTimeout, onTokenEnding });
  }

  /** Redirects the output for --watch, and drops notes; null: back to stdout. */
  divert(sink: Sink | null): void {
    this.#sink = sink;
  }

  /** Filters, sorts and prints rows. `hasHeaders` is false for rows that continue an earlier table. */
  show<Row>(listing: Listing<Row>, hasHeaders = true): void {
    const { sortBy, filter } = this.options;
    const headers = hasHeaders && this.options.headers;
    const selected = select(listing, { sortBy, filters: filter });
    if (!selected.ok) throw new Refused(selected.refusal);
    const { json, rows, changeKey } = selected.value;
    const text = listingText(selected.value, {
      format: this.format,
      headers,
      paint: this.paint,
      nowMs: this.host.nowMs(),
    });
    this.#put(text, changeKey ?? textWithoutAges(json(rows)));
    const whenEmpty = filter.length === 0 ? listing.whenEmpty : "Nothing matches --filter.";
    if (this.isTable && headers && rows.length === 0 && whenEmpty !== undefined) this.note(whenEmpty);
  }

  /**
   * Prints one object: its facts as lines, or `json` as JSON or YAML; `-o name` prints `name` alone. `below` is safe
   * text for people, which follows the facts of a table with headers.
   */
  showFacts(facts: readonly HeadingLine[], json: unknown, name: string, below = ""): void {
    const more = this.isTable && this.options.headers && below !== "" ? `\n${below}` : "";
    this.#put(this.#factsText(facts, json, name) + more, textWithoutAges(json));
  }

  #factsText(facts: readonly HeadingLine[], json: unknown, name: string): string {
    if (this.format === "name") return name === "" ? "" : `${sanitizeForTerminal(name)}\n`;
    if (this.format === "json" || this.format === "yaml") return (this.format === "json" ? jsonText : yamlText)(json);
    if (!this.options.headers && this.format !== "jsonl")
      return facts.map(([, text]) => `${text === "" ? "-" : sanitizeForTerminal(text)}\n`).join("");
    return listingText(
      {
        rows: this.format === "jsonl" ? [json] : [],
        columns: [],
        nameOf: () => name,
        json: () => json,
        heading: facts,
      },
      { format: this.format, headers: true, paint: this.paint },
    );
  }

  /** Prints lines for people beside a table. Other formats, and tables without headers, have none. */
  showLines(lines: readonly string[]): void {
    const text = lines.map((line) => `${sanitizeForTerminal(line, 1_000)}\n`).join("");
    if (this.isTable && this.options.headers) this.#put(text, text);
  }

  /** Prints a text as it is, in any format. */
  showText(text: string): void {
    this.#put(text, text);
  }

  /** Prints a note for people to stderr, unless --quiet. */
  note(text: string): void {
    if (!this.options.quiet && this.#sink === null) this.host.err(`${sanitizeForTerminal(text)}\n`);
  }

  /** Prints a problem to stderr, even with --quiet. */
  complain(text: string): void {
    if (this.#sink === null) this.host.err(`${text}\n`);
    else this.#sink(`${text}\n`, text);
  }

  #put(text: string, changeKey: string): void {
    if (this.#sink === null) this.host.out(text);
    else this.#sink(text, changeKey);
  }

  /**
   * Asks for confirmation of a change that cannot be undone (CL-3), except in a dry run or with --yes. Throws `Refused`
   * if the user declines, or if there is no terminal; `why` then says why a confirmation is needed.
   */
  async confirm(question: string, isDryRun: boolean, why = "This cannot be undone"): Promise<void> {
    if (isDryRun || this.options.yes === true) return;
    const code = "CONFIRMATION_NEEDED";
    if (!this.host.canConfirm) {
      const message = `${why}, and there is no terminal to ask for confirmation; nothing was changed.`;
      throw new Refused({ code, message, next: "repeat the command with --yes, or preview it with --dry-run" });
    }
    const { server } = this.options;
    // A server that comes from VIGO_SERVER or a login is named in the question, because the user may not expect it.
    const where = server === undefined || this.namedServer !== undefined ? "" : `At ${server}: `;
    if (await this.host.confirm(sanitizeForTerminal(where + question))) return;
    throw new Refused({ code, message: "You did not confirm; nothing was changed." });
  }
}

/** The fields of the verb's answer. Throws `Refused` for a refusal, and ANSWER_INVALID for another verb's answer. */
export function fieldsOf<Name extends VerbName>(verb: Name, json: AnswerJson): Answer<Name> {
  if (json.answer === "refused") throw new Refused(withUpgradeHint(json.refusal));
  const { answer, ...fields } = json;
  const expected: readonly string[] = routes[verb].answers;
  // Beyond the kind of its answer, the server is trusted to keep to the verb's schema.
  if (expected.includes(answer)) return fields as unknown as Answer<Name>;
  const message = `The server gave an unexpected answer (expected: ${expected.join(" or ")}).`;
  throw new Refused({ code: "ANSWER_INVALID", message, value: String(answer) });
}

/** vigocli asks only for routes and keys that its own release knows, so a server that lacks one runs another. */
function withUpgradeHint(refusal: Refusal): Refusal {
  const isUnknown = refusal.code === "NOT_FOUND" || refusal.message.includes("This key is not known here");
  return isUnknown ? { ...refusal, next: "upgrade the server, or use the vigocli of its release" } : refusal;
}

function formatOf(text: string): OutputFormat {
  const format = outputFormats.find((name) => name === text);
  if (format === undefined) throw badUsage("There is no such output format.", text, `-o ${outputFormats.join("|")}`);
  return format;
}

function colorOf(text: string): ColorMode {
  const word = text.toLowerCase();
  if (word === "auto" || word === "always" || word === "never") return word;
  throw badUsage("There is no such choice of color.", text, "--color auto|always|never");
}

function timeoutOf(text: string): number {
  const span = parseDuration(text);
  if (span === undefined || span <= 0 || toMs(span) > 86_400_000) {
    throw badUsage("The timeout must be a duration with a unit, up to 24h.", text, "--timeout 30s");
  }
  return Math.ceil(toMs(span));
}

/** The refusal of a wrong argument or option. */
export function badUsage(message: string, value: string, next: string): Refused {
  return new Refused({ code: "BAD_USAGE", message, value, next });
}

/** The refusal in a caught error, for commands that go on without the answer; other errors are thrown again. */
export function refusalIn(caught: unknown): Refusal {
  if (caught instanceof Refused || caught instanceof ClientRefused) return caught.refusal;
  throw caught;
}
