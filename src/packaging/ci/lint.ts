/**
 * Lints what has changed since the last lint that passed, and the files that import it, because the linter has no cache
 * of its own and takes over a minute for all. A change of a type can cause a finding further away than that. A fresh
 * clone shows it, since everything is new there, and so does any run with CI set.
 */
import { createHash } from "node:crypto";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { outcomeOf, type Outcome } from "./steps.ts";
import { isCi } from "./test-verdict.ts";

const oxlint = "node_modules/oxlint/bin/oxlint";
const options = [
  "--type-aware",
  "--report-unused-disable-directives-severity=error",
  "--no-error-on-unmatched-pattern",
];
const cacheFile = ".build/lint-cache";
/** What the findings of every file depend on. */
const settings = [".oxlintrc.json", "package-lock.json", "tsconfig.base.json"];

export async function lint(): Promise<Outcome> {
  const listed = await outcomeOf(process.execPath, [oxlint, "--debug=files"]);
  if (listed.code !== 0) return listed;
  const read = (path: string): string => readFileSync(path, "utf8");
  const paths = listed.output.split("\n").filter((path) => existsSync(path));
  const keys = cacheKeys(new Map(paths.map((path) => [path, read(path)])), [...options, ...settings.map(read)].join());
  const passed = new Set(existsSync(cacheFile) && !isCi(process.env) ? read(cacheFile).split("\n") : []);
  const due = [...keys].flatMap(([path, key]) => (passed.has(key) ? [] : [path]));
  if (due.length === 0 && keys.size > 0) return { code: 0, output: "" };
  const outcome = await outcomeOf(process.execPath, [oxlint, ...options, ...(due.length < keys.size ? due : [])]);
  if (outcome.code === 0) writeFileSync(cacheFile, [...keys.values()].join("\n"));
  return outcome;
}

/** For each path a key that changes with its text, with the texts that it imports, and with the settings. */
export function cacheKeys(texts: ReadonlyMap<string, string>, settingsText: string): Map<string, string> {
  const hash = (text: string): string => createHash("sha256").update(text).digest("base64");
  const common = hash(settingsText);
  const own = new Map(Array.from(texts, ([path, text]) => [path, hash(text)]));
  return new Map(
    Array.from(texts, ([path, text]) => {
      const imported = text.match(/(?<=")\.\.?\/[^"]+\.(?:tsx?|mjs)(?=")/gu) ?? [];
      const read = [path, ...imported.map((target) => join(dirname(path), target))];
      return [path, hash([common, path, ...read.map((file) => own.get(file))].join())];
    }),
  );
}
