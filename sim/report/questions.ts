/** The questions of `vigocli` that can be put to a simulated bolt, with the answers as `vigocli` prints them. */
import { runChecks } from "../../src/adapters/checks/checks.ts";
import { sourceJson } from "../../src/adapters/status/envoy-json.ts";
import type { StatusJson } from "../../src/adapters/status/status-json.ts";
import { withoutColor } from "../../src/adapters/terminal/colors.ts";
import { drainListing } from "../../src/adapters/terminal/drain-listing.ts";
import { countLine, envoyColumns, sourceLines } from "../../src/adapters/terminal/envoy-listing.ts";
import { findingsListing } from "../../src/adapters/terminal/findings-listing.ts";
import type { Listing } from "../../src/adapters/terminal/listing.ts";
import { listingText } from "../../src/adapters/terminal/output-formats.ts";
import { refusalText } from "../../src/adapters/terminal/refusal-text.ts";
import { rolloutListing } from "../../src/adapters/terminal/rollout-listing.ts";
import { statusListing } from "../../src/adapters/terminal/status-listing.ts";
import type { Refusal } from "../../src/core/kernel/refusal.ts";
import { sanitizeForTerminal } from "../../src/core/kernel/text.ts";
import type { AdminAnswer, AdminRequest } from "../../src/core/protocol/admin.ts";
import { firstPageRequest } from "../../src/core/protocol/envoys.ts";
import type { ScenarioRun } from "../play/scenario-run.ts";
import type { SimProcess } from "../world/process.ts";

export const questionForms = "spanner status, rollout status, drain-status BOLT, envoys list, doctor";

export interface Answer {
  readonly text: string;
  /** Null if the bolt is down, or has not answered. */
  readonly json: unknown;
}

export interface Question {
  /** Requests are events, so the run in which they are sent is not the judged one any more. */
  readonly sendsRequests: boolean;
  readonly ask: (asked: Asked) => void;
}

interface Asked {
  readonly server: SimProcess;
  readonly status: StatusJson;
  /** `onAnswer` gets no refusal: that is the answer to the question. */
  send(request: AdminRequest, onAnswer: (answer: AdminAnswer) => void): void;
  show<Row>(
    listing: Listing<Row>,
    around?: { readonly above: readonly string[]; readonly below: readonly string[] },
  ): void;
}

const answerWithinUs = 60_000_000;

/** Takes the words as they would follow `vigocli`. */
export function questionOf(words: string, run: Pick<ScenarioRun, "find">): Question | Refusal {
  const short = words
    .trim()
    .replace(/\s+/gu, " ")
    .replace(/^(?:vigocli )?(?:spanner )?(?:bolt )?/u, "");
  const reading = (ask: Question["ask"]): Question => ({ sendsRequests: false, ask });
  if (short === "status") return reading((asked) => asked.show(statusListing(asked.status)));
  if (short === "doctor")
    return reading((asked) => asked.show(findingsListing(runChecks(asked.status, asked.server.checkInputs()))));
  if (short === "rollout status") return { sendsRequests: true, ask: askRollout };
  if (short === "envoys list") return { sendsRequests: true, ask: (asked) => askEnvoys(asked, []) };
  const [, name] = /^drain-status (\S+)$/u.exec(short) ?? [];
  if (name === undefined)
    return {
      code: "USAGE_INVALID",
      message: "A simulated bolt takes no such question.",
      value: words,
      next: `ask one of ${questionForms}`,
    };
  const drained = run.find(name);
  if (drained === undefined)
    return {
      code: "BOLT_UNKNOWN",
      message: "The run has no such bolt.",
      value: name,
      next: "name a bolt of the scenario",
    };
  return {
    sendsRequests: true,
    ask: (asked) =>
      asked.send({ type: "drain", bolt: drained.id, to: null, request: { type: "status" } }, (answer) => {
        if (answer.type === "drain") asked.show(drainListing(answer.report, asked.status));
      }),
  };
}

/** Puts all questions at this moment, and lets the run go on only as long as their requests take. */
export function answersOf(
  run: ScenarioRun,
  all: readonly { readonly bolt: string; readonly question: Question }[],
): Answer[] {
  const answers = all.map((): Answer | null => null);
  const { world } = run;
  const untilUs = world.loop.nowUs + answerWithinUs;
  // What is only read comes first, before any request has changed the run.
  const inOrder = [...all.entries()].sort(
    ([, a], [, b]) => Number(a.question.sendsRequests) - Number(b.question.sendsRequests),
  );
  for (const [at, { bolt, question }] of inOrder) {
    const server = run.bolt(bolt);
    const status = server.status();
    if (status === null) answers[at] = { text: "It is down.\n", json: null };
    else question.ask(askedAt(run, server, status, (answer) => (answers[at] = answer)));
  }
  while (answers.includes(null) && world.loop.next(untilUs));
  return answers.map((answer) => answer ?? { text: "It has not answered within a minute.\n", json: null });
}

function askedAt(run: ScenarioRun, server: SimProcess, status: StatusJson, onAnswer: (answer: Answer) => void): Asked {
  const nowMs = server.wallMs();
  const textOf = (lines: readonly string[] = []): string =>
    lines.map((line) => `${sanitizeForTerminal(line, 1_000)}\n`).join("");
  return {
    server,
    status,
    send: (request, then) =>
      run.ask(server, request, (answer) => {
        if (answer.type === "refused") onAnswer({ text: refusalText(answer.refusal), json: { error: answer.refusal } });
        else if (answer.type !== "no process") then(answer);
      }),
    show(listing, around) {
      const table = listingText(listing, { format: "table", headers: true, paint: withoutColor, nowMs });
      onAnswer({ text: textOf(around?.above) + table + textOf(around?.below), json: listing.json(listing.rows) });
    },
  };
}

function askRollout(asked: Asked): void {
  asked.send({ type: "rollout-status" }, (answer) => {
    if (answer.type !== "rollout") return;
    const shown = rolloutListing(answer, asked.server.wallMs());
    asked.show(shown.listing, shown);
  });
}

type Page = Extract<AdminAnswer, { type: "envoys" }>;

function askEnvoys(asked: Asked, before: readonly Page[]): void {
  asked.send({ ...firstPageRequest("local"), cursor: before.at(-1)?.next ?? null }, (page) => {
    if (page.type !== "envoys") return;
    const pages = [...before, page];
    if (page.next !== null) return askEnvoys(asked, pages);
    const rows = pages.flatMap(({ envoys, agents }) =>
      envoys.map((one) => ({ ...one, agent: agents?.get(one.envoy) ?? null })),
    );
    const lastSeen = Object.fromEntries(pages.flatMap((one) => Object.entries(one.lastSeen ?? {})));
    const bolts = page.bolts.map(sourceJson);
    const complete = pages.every((one) => one.complete);
    asked.show({
      rows,
      columns: envoyColumns(lastSeen, new Set(pages.flatMap(({ roughlySeen = [] }) => roughlySeen)), true),
      nameOf: ({ hostname }) => hostname,
      json: (envoys) => ({ envoys, next: null, complete, bolts, lastSeen }),
      footing: [["shown", countLine(rows.length, true)], ...sourceLines(bolts)],
    });
  });
}
