/** `vigosim playground`: writes the page on which scenarios are edited and played in a browser. */
import { pathToFileURL } from "node:url";
import type { Command } from "commander";
import { refusalOfProblems } from "../../src/adapters/yaml/problem.ts";
import { quoted } from "../../src/core/kernel/text.ts";
import { refuse } from "../host/failures.ts";
import { openScenarios } from "../host/files.ts";
import { exhibitOf, galleryFiles } from "../host/gallery.ts";
import { writePieces } from "../host/out-file.ts";
import { playgroundFile } from "../playground/file.ts";
import { whyUnplayable } from "../playground/play-text.ts";

const pageName = /\.html?$/iu;

export function addPlayground(root: Command): void {
  root
    .command("playground")
    .description("Write one HTML file in which scenarios are edited, played and watched. It needs no server.")
    .argument("[file...]", "scenarios of your own, or folders of them, to offer before the gallery")
    .option("--out <file>", "the page to write", "playground.html")
    .addHelpText(
      "after",
      `
Examples:
  vigosim playground
  vigosim playground outage.yaml --out outage.html`,
    )
    .action((paths: string[], { out }: { readonly out: string }) => writePlayground(paths, out));
}

function writePlayground(paths: readonly string[], out: string): void {
  // Mixing up the two would overwrite a scenario.
  const misplaced = pageName.test(out) ? paths.find((path) => pageName.test(path)) : out;
  if (misplaced !== undefined) {
    const message = "The page is named by --out, and its name ends in .html.";
    return refuse({ code: "USAGE_INVALID", message, value: misplaced, next: "vigosim playground --out NAME.html" });
  }
  const { files, problems } = openScenarios(paths);
  if (problems.length > 0)
    return refuse({ ...refusalOfProblems(problems), next: "correct it; vigosim validate lists all problems" });
  for (const { file, scenario, text = "" } of files) {
    const refusal = whyUnplayable(scenario, text);
    if (refusal !== null)
      return refuse({ ...refusal, value: file, next: `vigosim run ${quoted(file)} --report report.html` });
  }
  const why = writePieces(out, [playgroundFile([...files.map(exhibitOf), ...galleryFiles()])]);
  if (why !== null) {
    const next = "name a file in a folder that is there and may be written, with --out";
    return refuse({ code: "FILE_NOT_WRITTEN", message: `The page was not written: ${why}.`, next });
  }
  process.stdout.write(`The playground is ready. Open it in a browser: ${pathToFileURL(out).href}\n`);
}
