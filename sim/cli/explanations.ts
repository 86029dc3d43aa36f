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
  return [...limitations, ...oracles];
}

/** A line for each, below the heading of its subject. */
export function overviewText(all: readonly Explanation[]): string {
  const headingOf = (one?: Explanation): string =>
    one?.kind === "limitation" ? `Known limitations: ${one.subject}` : "Oracles";
  const lines = all.flatMap((one, at) => [
    ...(at > 0 && headingOf(all[at - 1]) === headingOf(one) ? [] : ["", headingOf(one)]),
    rowOf(one),
  ]);
  return `${lines.slice(1).join("\n")}\n\nMore about one of them: vigosim explain ID\n`;
}

function rowOf(one: Explanation): string {
  const [label, text] = one.kind === "limitation" ? [one.id, one.headline] : [oracleText(one.id), one.expected];
  return `  ${label.padEnd(29)} ${text}`;
}

export function explanationText(one: Explanation, all: readonly Explanation[]): string {
  const paragraphs = one.kind === "limitation" ? limitationParagraphs(one) : oracleParagraphs(one, all);
  return `${paragraphs.map((lines) => lines.join("\n")).join("\n\n")}\n`;
}

function limitationParagraphs(one: ExplainedLimitation): string[][] {
  const meanings = terms.filter(([use]) => use.test(`${one.headline} ${one.explanation}`)).map(([, text]) => text);
  const facts = [
    one.shown_by.length > 0
      ? `Checks of vigocli doctor that show it: ${one.shown_by.join(", ")}`
      : `No check of vigocli doctor shows it. ${one.why_not_shown ?? ""}`,
    ...(one.oracles.length === 0 ? [] : [`Oracles that let it pass: ${one.oracles.map(oracleText).join(", ")}`]),
    ...(one.unjudged === null ? [] : [`Not judged: ${one.unjudged}`]),
    ...(one.pages.length === 0 ? [] : [`More: ${one.pages.join(", ")}`]),
  ];
  return [
    [`${one.id}: ${one.headline}`],
    [wrapped(one.explanation)],
    ...(meanings.length === 0 ? [] : [meanings]),
    facts.map(wrapped),
  ];
}

function oracleParagraphs(one: ExplainedOracle, all: readonly Explanation[]): string[][] {
  const excepted = all.filter(({ id }) => one.limitations.includes(id));
  return [
    [wrapped(`${oracleText(one.id)}: This oracle expects that ${one.expected}.`)],
    excepted.length === 0
      ? ["No known limitation names it."]
      : ["It makes an exception for these known limitations:", ...excepted.map(rowOf)],
    ["More: docs/reference/promises.md, docs/reference/simulator.md"],
  ];
}

function wrapped(text: string): string {
  return text.replaceAll(/(.{1,100})(?: |$)/gu, "$1\n").trimEnd();
}
