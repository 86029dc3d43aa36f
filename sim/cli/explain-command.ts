/** `vigosim explain`: explains a known limitation or an oracle that a verdict names, or lists them all. */
import type { Command } from "commander";
import { jsonLine, jsonText } from "../../src/adapters/terminal/output-formats.ts";
import { closestWord } from "../../src/core/kernel/text.ts";
import { refuse } from "../host/failures.ts";
import { explanations, explanationText, overviewText, type Explanation } from "./explanations.ts";
import { format, type OutputFormat } from "./option-values.ts";

export function addExplain(root: Command): void {
  root
    .command("explain")
    .description("Explain a known limitation or an oracle that a verdict names, or list them all.")
    .argument("[ids...]", "ids of limitations, or ids or names of oracles")
    .option("-o, --output <format>", "text, json or jsonl", format, "text")
    .addHelpText(
      "after",
      `
Exit codes: 0 explained, 2 bad usage or an unknown id.

Examples:
  vigosim explain                       every limitation and oracle, a line each
  vigosim explain order-not-passed-on   what happens, what to do, and which check shows it
  vigosim explain I17                   what the oracle expects, and its exceptions
  vigosim explain -o json`,
    )
    .action((ids: readonly string[], { output }: { readonly output: OutputFormat }) =>
      ids.length === 0 ? list(output) : explain(ids, output),
    );
}

/** The width of the terminal. A pipe has none, and some terminals report 0. */
function columns(): number {
  return process.stdout.isTTY && process.stdout.columns > 0 ? process.stdout.columns : Infinity;
}

function list(output: OutputFormat): void {
  const all = explanations();
  process.stdout.write(output === "text" ? overviewText(all, columns()) : listJson(all, output));
}

function listJson(some: readonly Explanation[], output: OutputFormat): string {
  if (output === "jsonl") return some.map(jsonLine).join("");
  const limitations = some.filter(({ kind }) => kind === "limitation");
  return jsonText({ limitations, oracles: some.filter(({ kind }) => kind === "oracle") });
}

/** Takes the ids as a verdict prints them, such as `I17 policies-converge` or `push-lost:`. */
function explain(ids: readonly string[], output: OutputFormat): void {
  const all = explanations();
  const found = new Set<Explanation>();
  for (const id of ids.join(" ").match(/[^\s,:]+/gu) ?? [ids.join(" ")]) {
    const one = all.find((each) => namesOf(each).some((name) => name.toLowerCase() === id.toLowerCase()));
    if (one === undefined) return refuseUnknown(id, all.flatMap(namesOf));
    found.add(one);
  }
  const some = [...found];
  if (output === "text") process.stdout.write(some.map((one) => explanationText(one, all, columns())).join("\n"));
  else process.stdout.write(listJson(some, output));
}

function namesOf(one: Explanation): string[] {
  return one.kind === "oracle" ? [one.id, one.name] : [one.id];
}

function refuseUnknown(value: string, known: readonly string[]): void {
  const guess =
    closestWord(value, known) ?? known.find((name) => value.length > 3 && name.includes(value.toLowerCase()));
  refuse({
    code: "EXPLANATION_UNKNOWN",
    message: `No known limitation or oracle has this id.${guess === undefined ? "" : ` Did you mean ${guess}?`}`,
    value,
    next: guess === undefined ? "vigosim explain, which lists them all" : `vigosim explain ${guess}`,
  });
}
