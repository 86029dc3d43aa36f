/** What `vigosim explain` says about known limitations and oracles, as data for JSON and as text. */
import { headlineOf, limitationsBySubject } from "../invariants/limitations/all.ts";
import type { Limitation } from "../invariants/limitations/limitation.ts";
import { oracleTable } from "../invariants/oracle-table.ts";
import { oracleText } from "../invariants/violation.ts";

interface ExplainedLimitation {
  readonly kind: "limitation";
  readonly id: string;
  readonly subject: string;
  readonly headline: string;
  readonly explanation: string;
  readonly shown_by: readonly string[];
  readonly why_not_shown: string | null;
  readonly oracles: readonly string[];
  readonly unjudged: string | null;
  readonly pages: readonly string[];
}

interface ExplainedOracle {
  readonly kind: "oracle";
  readonly id: string;
  readonly name: string;
  readonly expected: string;
  /** The ids of the limitations for which it makes an exception. */
  readonly limitations: readonly string[];
}

export type Explanation = ExplainedLimitation | ExplainedOracle;

/** What the violations expect that have a word in place of an id. */
const wordOracles = {
  expect: "every expectation of the scenario is met",
  bug: "no assertion in the product's code fails, and no real program exits unexpectedly",
  strict: "with --strict, no step is refused unexpectedly, and every expectation can be checked",
  limitation: "with --fail-on-limitations, the run meets no known limitation",
  misread: "two releases decode each message and record alike",
  storage: "each release can read what the other has stored",
  differs: "a run on real processes ends in the same state as the simulated run",
};

/** The width of paragraphs, unless the terminal is narrower. */
const columnsMax = 100;
const labelColumns = 32;

/** Words that the explanations use and a user of the simulator may not have met. */
const terms: readonly (readonly [use: RegExp, meaning: string])[] = [
  [/\b(?:a|the) cut\b/iu, "A cut is the point after which the orders of a removed bolt no longer count."],
  [/\bclone\b/u, "A clone is a second running copy of a server or machine, with the same key."],
  [/\bbase\b/u, "The base of a rollout is the version that machines run until their wave begins."],
];

/** The limitations by subject, then the oracles. */
export function explanations(): Explanation[] {
  const limitations = Object.entries(limitationsBySubject).flatMap(([subject, group]) =>
    Object.entries<Limitation>(group).map(([id, one]): ExplainedLimitation => ({
      kind: "limitation",
      id,
      subject,
      headline: headlineOf(one),
      explanation: one.explanation,
      shown_by: one.shownBy,
      why_not_shown: one.whyNotShown ?? null,
      oracles: one.oracles,
      unjudged: one.unjudged ?? null,
      pages: one.pages ?? [],
    })),
  );
  const oracles = Object.entries(oracleTable).map(([id, [name, expected]]): ExplainedOracle => {
    const excepted = limitations.filter((one) => one.oracles.includes(id));
    return { kind: "oracle", id, name, expected, limitations: excepted.map((one) => one.id) };
  });
  const words = Object.entries(wordOracles).map(([id, expected]): ExplainedOracle => {
    return { kind: "oracle", id, name: id, expected, limitations: [] };
  });
  return [...limitations, ...oracles, ...words];
}

/** A row for each, below the heading of its subject. `columns` is Infinity for a pipe, where a row stays one line. */
export function overviewText(all: readonly Explanation[], columns: number): string {
  const headingOf = (one?: Explanation): string =>
    one?.kind === "limitation" ? `Known limitations: ${one.subject}` : "Oracles";
  const lines = all.flatMap((one, at) => [
    ...(at > 0 && headingOf(all[at - 1]) === headingOf(one) ? [] : ["", headingOf(one)]),
    rowOf(one, columns),
  ]);
  return `${lines.slice(1).join("\n")}\n\nMore about one of them: vigosim explain ID\n`;
}

function rowOf(one: Explanation, columns: number): string {
  const [label, text] = one.kind === "limitation" ? [one.id, one.headline] : [oracleText(one.id), one.expected];
  const head = `  ${label}`;
  const indent = columns < 2 * labelColumns ? 4 : labelColumns;
  const body = wrapped(text, columns - indent).replaceAll(/^/gmu, " ".repeat(indent));
  return head.length < indent ? `${head}${body.slice(head.length)}` : `${head}\n${body}`;
}

export function explanationText(one: Explanation, all: readonly Explanation[], columns: number): string {
  const paragraph = (...lines: string[]): string =>
    lines.map((line) => wrapped(line, Math.min(columns, columnsMax))).join("\n");
  if (one.kind === "limitation") {
    const paragraphs = limitationParagraphs(one).map((lines) => paragraph(...lines));
    return `${paragraphs.join("\n\n")}\n`;
  }
  const rows = all.filter(({ id }) => one.limitations.includes(id)).map((excepted) => rowOf(excepted, columns));
  const exceptions =
    rows.length === 0 ? "No known limitation names it." : "It makes an exception for these known limitations:";
  return `${[
    paragraph(`${oracleText(one.id)}: This oracle expects that ${one.expected}.`),
    [paragraph(exceptions), ...rows].join("\n"),
    paragraph("More: docs/reference/promises.md, docs/reference/simulator.md"),
  ].join("\n\n")}\n`;
}

function limitationParagraphs(one: ExplainedLimitation): string[][] {
  const meanings = terms.filter(([use]) => use.test(`${one.headline} ${one.explanation}`)).map(([, text]) => text);
  const facts = [
    one.shown_by.length > 0
      ? `Checks of vigocli doctor that show it: ${one.shown_by.join(", ")}`
      : `No check of vigocli doctor shows it. ${one.why_not_shown ?? ""}`,
    ...(one.oracles.length === 0 ? [] : [`Oracles that let it pass: ${one.oracles.map(oracleText).join(", ")}`]),
    ...(one.unjudged === null ? [] : [`The simulator does not judge: ${one.unjudged}`]),
    ...(one.pages.length === 0 ? [] : [`More: ${one.pages.join(", ")}`]),
  ];
  return [[`${one.id}: ${one.headline}`], [one.explanation], ...(meanings.length === 0 ? [] : [meanings]), facts];
}

/** Breaks a text between words, and never inside a command in backticks. */
function wrapped(text: string, columns: number): string {
  const lines: string[] = [];
  for (const word of text.match(/(?:`[^`]*`|\S)+/gu) ?? []) {
    const last = lines.at(-1);
    if (last === undefined || last.length + 1 + word.length > columns) lines.push(word);
    else lines[lines.length - 1] = `${last} ${word}`;
  }
  return lines.join("\n");
}
