/**
 * Ranks the passages of the manual for a few words or a whole question. MiniSearch scores them by BM25. This file
 * decides what a word is, and prefers the guides to the reference, and that to the contributors' pages.
 */
import MiniSearch from "minisearch";
import { stemmer } from "stemmer";

/** The text below one heading, or a row of a table that defines a name. */
export interface Passage {
  readonly id: string;
  /** The part of the index that lists its page, or "". */
  readonly part: string;
  readonly title: string;
  readonly heading: string;
  /** What the row defines, or "" if the passage is no row. */
  readonly name: string;
  /** What the index says that the page answers. Only a page's first passage has this. */
  readonly questions: string;
  readonly text: string;
}

/** All other parts are guides, with the weight 1. */
const partWeights: Readonly<Record<string, number>> = { Reference: 0.55, Appendix: 0.45, Contributing: 0.3, "": 0.15 };
/** A high `k` lets the repeated words of headings count, and without `d` a long text gains nothing by stray words. */
const bm25 = { k: 3, b: 0.6, d: 0 };
const resultsMax = 30;
const resultsOfPageMax = 3;
const excerptLength = 240;

/** Questions are full of these words, and they say nothing of the subject. */
const stopWords = new Set(
  `a an and are as at be by can could did do does for from get has have how i if in into is it its me my of on or our s
  much now put should so t that the their there this to was we what when where which who why will with would you your`.split(
    /\s+/u,
  ),
);

/** Vigo's words and those that a newcomer may use, each with the word under which it is indexed. */
const synonyms = new Map(
  Object.entries({
    bolt: "server",
    envoy: "machine",
    host: "machine",
    delete: "remove",
    died: "dead",
    licence: "license",
  }).map(([word, usual]) => [stemmer(word), stemmer(usual)]),
);

export const wordPattern = /[\p{L}\p{N}]+/gu;

/** The form in which a word is indexed, or null if it is not. */
export function termOf(word: string): string | null {
  if (stopWords.has(word.toLowerCase())) return null;
  const stem = stemmer(word);
  return synonyms.get(stem) ?? stem;
}

/** "Roll back" also counts as "rollback", and likewise for the other verbs whose nouns are one word. */
function wordsOf(text: string): string[] {
  const verbs = text.match(/\b(roll(ing)? (back|out)|back(ing)? up|fail(ing)? over)\b/giu) ?? [];
  return [...(text.match(wordPattern) ?? []), ...verbs.map((verb) => verb.replace(/(ing)? /u, ""))];
}

/** The word with two neighboring letters swapped, in each way. A fuzzy search counts that as two mistakes. */
function swapsOf(word: string): string[] {
  if (!/^[a-z]{5,20}$/iu.test(word)) return [];
  return Array.from(word.slice(1), (next, at) => word.slice(0, at) + next + word.charAt(at) + word.slice(at + 2));
}

export interface Found {
  readonly passage: Passage;
  /** The terms of the passage that matched. */
  readonly terms: readonly string[];
}

export class Search {
  readonly #passages: ReadonlyMap<unknown, Passage>;
  readonly #index = new MiniSearch({ fields: ["text"], tokenize: wordsOf, processTerm: termOf });

  constructor(passages: readonly Passage[]) {
    this.#passages = new Map(passages.map((passage) => [passage.id, passage]));
    this.#index.addAll(passages.map((passage) => ({ id: passage.id, text: weightedText(passage) })));
  }

  /** The best come first. A passage need not have all words of the query. */
  find(query: string): Found[] {
    // Only a word that the manual lacks is taken as unfinished or mistyped, so that "port" does not find "sort".
    const isUnknown = (term: string): boolean => this.#index.search(term, { processTerm: String }).length === 0;
    const processTerm = (word: string): string | null => {
      const terms = [word, ...swapsOf(word)].map(termOf);
      return terms.find((term) => term === null || !isUnknown(term)) ?? termOf(word);
    };
    const scored = this.#index
      .search(query, { bm25, processTerm, prefix: isUnknown, fuzzy: (term) => isUnknown(term) && 0.25 })
      .flatMap(({ id, score, terms }) => {
        const passage = this.#passages.get(id);
        return passage === undefined ? [] : { passage, terms, score: score * weightOf(passage, query) };
      });
    const found: Found[] = [];
    for (const next of scored.sort((a, b) => b.score - a.score)) {
      const ofPage = found.filter(({ passage }) => passage.title === next.passage.title);
      if (ofPage.length < resultsOfPageMax) found.push(next);
      if (found.length === resultsMax) break;
    }
    return found;
  }
}

/**
 * Titles, headings and questions weigh more by being repeated. As fields of their own they would mislead: "server" is
 * rare among headings, so a heading with it would outweigh the one telling word of a question.
 */
function weightedText({ title, heading, questions, text }: Passage): string {
  return `${title} `.repeat(3) + `${questions === "" ? heading : title} ${questions} `.repeat(5) + text;
}

function weightOf({ part, name }: Passage, query: string): number {
  const weight = partWeights[part] ?? 1;
  if (name === "") return weight;
  // Whoever pastes TOKEN_SPENT, policy.keep, push-lost or tier1 wants its definition. Else a section says more.
  const isPasted =
    query.match(/\w+([_.]\w+)+/gu)?.some((word) => `.${name}`.endsWith(`.${word}`)) === true ||
    (/[-\d]/u.test(query) && `.${name}`.endsWith(`.${query.trim()}`));
  return weight * (isPasted ? 20 : 0.5);
}

/** A few lines of the passage, from the sentence that has the most of the matched terms. */
export function excerptOf({ passage, terms }: Found): string {
  const sentences = passage.text.trim().split(/(?<=[.?])\s+|\n+/u);
  const counts = sentences.map((sentence) => {
    const own = wordsOf(sentence).map(termOf);
    return terms.filter((term) => own.includes(term)).length;
  });
  const text = sentences.slice(counts.indexOf(Math.max(...counts))).join(" ");
  return text.length > excerptLength ? text.slice(0, excerptLength).replace(/\s\S*$/u, " …") : text;
}
