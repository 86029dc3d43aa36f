/** Makes up the names and addresses of machines, so that together they take every outcome of the tests on those. */
import { alphabet, hasCharacter } from "../../core/pattern/alphabet.ts";
import { parsePattern } from "../../core/pattern/glob.ts";
import { isHostname } from "../../core/pattern/hostname.ts";
import { isFactText, sampleFacts, unknownFact } from "../../core/policy/facts.ts";
import type { LineTable } from "../../core/policy/line-table.ts";
import type { PolicyLine } from "../../core/policy/policy.ts";

/** The values of the `identityVariables` on one machine. */
export type Identity = Readonly<Record<string, string>>;

export const identityVariables: readonly string[] = ["hostname", "nodename", "address", "addresses"].map(
  (name) => `envoy.${name}`,
);

const identitiesMax = 10_000;

export interface Identities {
  /** Those that a machine of the line could have. The first equals none of the texts, if the line allows that. */
  readonly ofLine: readonly Identity[];
  /** These and those of other lines. */
  readonly all: readonly Identity[];
  readonly isOneMachine: boolean;
}

/** `texts` are the tests and the values that they use. */
export function identitiesOf(line: PolicyLine, table: LineTable<PolicyLine>, texts: readonly string[]): Identities {
  const words = new Set(texts.flatMap((text) => text.match(/[\w.:-]+/gu) ?? []));
  // No policy singles a machine out by a fact that it lacks.
  words.delete(unknownFact);
  const isOneMachine = isHostname(line.match);
  const isOwn = (name: string): boolean => isHostname(name) && table.find(name) === line;
  const fitting = isOneMachine ? [line.match] : namesMatching(line.match);
  const own = fitting.filter(isOwn);
  const stranger = own.find((name) => !words.has(name)) ?? own[0] ?? fitting[0] ?? "";
  // A test may look only at the first label.
  const labels = [...words].filter((word) => !word.includes("."));
  const hostnames = [stranger, ...words, ...labels.map((label) => stranger.replace(/^[^.]*/u, label))];
  const ownNames = isOneMachine ? [stranger, stranger.split(".", 1).join()].filter((name) => words.has(name)) : [];
  const nodenames = [sampleFacts.nodename, ...[...words].filter((word) => isFactText("nodename", word))];
  const addresses = [sampleFacts.address, ...[...words].filter((word) => isFactText("address", word))];
  const isAsked = (name: string): boolean => [...words].some((word) => `${word}.`.startsWith(`${name}.`));
  const combined = (choices: readonly (readonly string[])[]): Identity[] =>
    identityVariables.reduce<Identity[]>(
      (some, name, at) =>
        (choices[at] ?? [])
          .slice(0, isAsked(name) ? identitiesMax / some.length : 1)
          .flatMap((value) => some.map((one) => ({ ...one, [name]: value }))),
      [{}],
    );
  const ofLine = combined([
    isOneMachine ? fitting : hostnames.filter((name) => name === stranger || isOwn(name)),
    ownNames.length > 0 ? ownNames : nodenames,
    addresses,
    addresses,
  ]);
  return { ofLine, all: [...ofLine, ...combined([hostnames, nodenames, addresses, addresses])], isOneMachine };
}

/** Texts that match a pattern, each with another character wherever the pattern leaves a choice. */
function namesMatching(match: string): string[] {
  const pattern = parsePattern(match);
  const choices = (pattern.ok ? pattern.value.steps : []).map((step) =>
    [...alphabet].filter((_, place) => hasCharacter(step, place)),
  );
  return [...alphabet].map((_, turn) => choices.map((some) => some[turn % some.length]).join(""));
}
