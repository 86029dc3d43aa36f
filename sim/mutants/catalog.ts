/** Reads a catalog of planted bugs, and applies each to the text of its sources in memory (MU-2). */
import { existsSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import { textProblem, type Problem } from "../../src/adapters/yaml/problem.ts";
import { readYaml } from "../../src/adapters/yaml/read-yaml.ts";
import { topicOf } from "../campaign/shard.ts";
import { allTopics, topics, type Topic } from "../fuzz/topics.ts";
import { name } from "../scenario/fields.ts";
import { decodeText, type TextFault } from "../../src/adapters/input/text.ts";

/** The path of the shipped catalog, relative to the top of a checkout. */
export const shippedCatalog = "sim/mutants/catalog.yaml";

/** With `campaign`, the default topics take turns. */
export const aboutWords = [...allTopics, "campaign"] as const;

export const plantablePath: RegExp = /^src(?:\/[\w-]+)+\.ts$/u;
export const editCharactersMax = 2_000;
export const bugCharactersMax = 200;

const editSchema = z.strictObject({
  in: z.string().regex(plantablePath, "A bug is planted in a TypeScript file below src."),
  replace: z.string().trim().min(1).max(editCharactersMax),
  with: z.string().max(editCharactersMax),
});

const entrySchema = editSchema.extend({
  bug: z.string().min(1).max(bugCharactersMax),
  about: z.enum(aboutWords).default("campaign"),
  /** Further edits, for a bug that a second check in the code would otherwise hide. */
  and: z.array(editSchema).max(10).default([]),
});

const schema = z.record(name("An area."), z.record(name("A mutant."), entrySchema));

export interface Mutant {
  readonly name: string;
  readonly area: string;
  readonly bug: string;
  /** The topic of random scenarios that is to find it. */
  readonly about: Topic | "campaign";
  /** The changed text of each source, by absolute path. */
  readonly sources: ReadonlyMap<string, string>;
}

/** The mutants of a catalog for the checkout at `root`, and a problem for each edit that does not apply there. */
export function readCatalog(
  file: string,
  root: string,
  text: string | TextFault = decodeText(readFileSync(file)),
): { readonly mutants: readonly Mutant[]; readonly problems: readonly Problem[] } {
  if (typeof text !== "string") return { mutants: [], problems: [textProblem("MUTANT_INVALID", file, text)] };
  const read = readYaml(text, { file, schema, code: "MUTANT_INVALID" });
  if (!read.ok) return { mutants: [], problems: read.problems };
  const problems: Problem[] = [];
  const mutants = Object.entries(read.value).flatMap(([area, entries]) =>
    Object.entries(entries).map(([name, entry]): Mutant => {
      const sources = new Map<string, string>();
      for (const edit of [entry, ...entry.and]) {
        const path = join(root, edit.in);
        const parts = (sources.get(path) ?? textOf(path)).split(anySpacing(edit.replace));
        sources.set(path, parts.join(edit.with));
        const message = existsSync(path)
          ? `The text to replace has to occur once in ${edit.in}, and occurs ${parts.length - 1} times.`
          : `There is no file ${edit.in}.`;
        if (parts.length !== 2) problems.push(read.problemAt([area, name], { message, value: edit.replace }));
      }
      return { name, area, bug: entry.bug, about: entry.about, sources };
    }),
  );
  return { mutants, problems };
}

export function topicFor(about: Mutant["about"], seed: number): Topic {
  return about === "campaign" ? topicOf({ topics }, seed) : about;
}

function textOf(path: string): string {
  return statSync(path, { throwIfNoEntry: false })?.isFile() === true ? readFileSync(path, "utf8") : "";
}

/** Matches the text wherever the formatter breaks its lines. */
export function anySpacing(text: string): RegExp {
  const words = text.split(/\s+/u).map((word) => RegExp.escape(word));
  return new RegExp(words.join("\\s+"), "u");
}
