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
    .argument("[id]", "the id of a limitation, or the id or name of an oracle")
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
    .action((id: string | undefined, { output }: { readonly output: OutputFormat }) =>
      id === undefined ? list(output) : explain(id, output),
    );
}

function list(output: OutputFormat): void {
  const all = explanations();
  if (output === "text") process.stdout.write(overviewText(all));
  else if (output === "jsonl") process.stdout.write(all.map(jsonLine).join(""));
  else {
    const limitations = all.filter(({ kind }) => kind === "limitation");
    process.stdout.write(jsonText({ limitations, oracles: all.filter(({ kind }) => kind === "oracle") }));
  }
}

function explain(id: string, output: OutputFormat): void {
  const all = explanations();
  const found = all.find((one) => namesOf(one).some((name) => name.toLowerCase() === id.toLowerCase()));
  if (found === undefined) refuseUnknown(id, all.flatMap(namesOf));
  else if (output === "text") process.stdout.write(explanationText(found, all));
  else process.stdout.write(output === "json" ? jsonText(found) : jsonLine(found));
}

function namesOf(one: Explanation): string[] {
  return one.kind === "oracle" ? [one.id, one.name] : [one.id];
}

function refuseUnknown(value: string, known: readonly string[]): void {
  const guess = closestWord(value, known) ?? known.find((name) => value.length > 3 && name.includes(value));
  refuse({
    code: "EXPLANATION_UNKNOWN",
    message: `No known limitation or oracle has this id.${guess === undefined ? "" : ` Did you mean ${guess}?`}`,
    value,
    next: guess === undefined ? "vigosim explain, which lists them all" : `vigosim explain ${guess}`,
  });
}
