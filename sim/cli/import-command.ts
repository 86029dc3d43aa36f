/** `vigosim import`: makes a scenario of a live spanner. vigocli fetches the status, with its own logins and pins. */
import { execFile } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import type { Command } from "commander";
import { z } from "zod";
import type { ErrorCode } from "../../src/core/kernel/errors/catalog.ts";
import { sanitizeForTerminal } from "../../src/core/kernel/text.ts";
import { importedScenario, readEnvoys, readStatus, type LiveEnvoys } from "../scenario/imported.ts";
import { decodeText } from "../../src/adapters/input/text.ts";
import { readYaml } from "../../src/adapters/yaml/read-yaml.ts";
import { ordinaryLimits } from "../../src/adapters/yaml/yaml-source.ts";
import { notWrittenText } from "../host/out-file.ts";

interface ImportOptions {
  readonly server?: string;
  readonly config?: string;
  readonly dataDir?: string;
  readonly status?: string;
  readonly hostnames?: true;
  readonly envoys?: string;
  readonly out?: string;
}

const statusBytesMax = 16 * 1_024 * 1_024;
const outputBytesMax = 256 * 1_024 * 1_024;
const timeoutMs = 60_000;

export function addImport(root: Command): void {
  root
    .command("import")
    .description(
      "Turn a live spanner or single server (bolts, patterns, intervals, numbers of envoys) into a scenario.",
    )
    .option("--server <url>", "a bolt that vigocli has a login for; the local one unless given")
    .option("--config <file>", "server.yaml of the local server")
    .option("--data-dir <dir>", "data directory of the local server")
    .option("--status <file>", "read this output of vigocli spanner status -o json or yaml instead; - is stdin")
    .option("--hostnames", "give the machines their real hostnames, which policies and waves go by")
    .option("--envoys <file>", "read those from this output of vigocli envoys list --all -o json instead")
    .option("--out <file>", "where the scenario goes; must not exist; stdout unless given")
    .addHelpText(
      "after",
      `
Examples:
  vigosim import --server https://east-1.example.com:8443 --out ours.yaml
  vigocli spanner status -o json | vigosim import --status - --out ours.yaml
  vigosim import --status status.json --envoys envoys.json --out ours.yaml
  vigosim run ours.yaml --seeds 1..20`,
    )
    .action(async (options: ImportOptions) => {
      const text =
        options.status === undefined
          ? await askVigocli(["spanner", "status"], options)
          : readText(options.status, "status");
      if (text === null) return;
      const read = statusIn(text);
      if ("why" in read)
        return refuse("STATUS_INVALID", `The status cannot be read: ${read.why}.`, "vigocli spanner status -o json");
      const envoys = await envoysOf(options);
      if (envoys !== null) writeScenario(importedScenario(read.status, envoys), options.out);
    });
}

/** Undefined unless hostnames are wanted; null after an error, which was printed. */
async function envoysOf(options: ImportOptions): Promise<LiveEnvoys | undefined | null> {
  if (options.envoys === undefined && options.hostnames === undefined) return undefined;
  const command = ["envoys", "list", "--all"];
  const text = options.envoys === undefined ? await askVigocli(command, options) : readText(options.envoys, "envoys");
  if (text === null) return null;
  const read = envoysIn(text);
  if ("envoys" in read) return read.envoys;
  refuse("STATUS_INVALID", `The list of envoys cannot be read: ${read.why}.`, `vigocli ${command.join(" ")} -o json`);
  return null;
}

function envoysIn(text: string): ReturnType<typeof readEnvoys> {
  try {
    return readEnvoys(JSON.parse(text));
  } catch {
    return { why: "it is no JSON" };
  }
}

function refuse(code: ErrorCode, message: string, next: string): void {
  process.stderr.write(`${code}: ${sanitizeForTerminal(message, 500)} Next: ${next}\n`);
  process.exitCode = 2;
}

/** The JSON of a command; null after an error, which was printed. */
function askVigocli(command: readonly string[], { server, config, dataDir }: ImportOptions): Promise<string | null> {
  const own = import.meta.url;
  const main = fileURLToPath(new URL(`../../src/programs/cli/main${own.slice(own.lastIndexOf("."))}`, own));
  const given = Object.entries({ "--server": server, "--config": config, "--data-dir": dataDir });
  const options = given.flatMap(([name, value]) => (value === undefined ? [] : [name, value]));
  const order = [main, ...command, "-o", "json", ...options];
  return new Promise((resolve) => {
    execFile(process.execPath, order, { timeout: timeoutMs, maxBuffer: outputBytesMax }, (error, stdout, stderr) => {
      if (error === null) return resolve(stdout);
      process.stderr.write(stderr || `vigocli was stopped after ${timeoutMs / 1_000} s, or for too long an answer.\n`);
      process.exitCode = typeof error.code === "number" ? error.code : 1;
      resolve(null);
    });
  });
}

function readText(file: string, option: "status" | "envoys"): string | null {
  try {
    const text = decodeText(readFileSync(file === "-" ? 0 : file));
    if (typeof text === "string") return text;
    refuse("TEXT_INVALID", `Line ${text.line} of the ${option} has ${text.cause}.`, "save it as UTF-8");
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error);
    refuse("FILE_UNREADABLE", `The ${option} cannot be read: ${why}.`, `vigosim import --${option} FILE`);
  }
  return null;
}

/** JSON is YAML too, and its reader names the line of a mistake. */
function statusIn(text: string): ReturnType<typeof readStatus> {
  if (text.trim() === "") return { why: "it is empty" };
  const limits = { characters: statusBytesMax, nodes: 1_000_000 };
  const read = readYaml(text, { file: "status", schema: z.unknown(), limits });
  if (read.ok) return readStatus(read.value);
  const [first] = read.problems.map(({ line, message }) => `line ${line}: ${message.replace(/\.$/u, "")}`);
  return { why: `it is no JSON or YAML, at ${first ?? "its beginning"}` };
}

function writeScenario(scenario: string, out: string | undefined): void {
  if (scenario.length > ordinaryLimits.characters) {
    const message = `The scenario would have ${scenario.length} characters; at most ${ordinaryLimits.characters} are read.`;
    return refuse("STATUS_INVALID", message, "import without hostnames, or give --envoys a list of fewer machines");
  }
  if (out === undefined) return void process.stdout.write(scenario);
  try {
    writeFileSync(out, scenario, { flag: "wx" });
    process.stdout.write(
      `${sanitizeForTerminal(out)} is ready; play it with: vigosim run ${sanitizeForTerminal(out)}\n`,
    );
  } catch (error) {
    process.stderr.write(notWrittenText(out, error, "vigosim import --out ANOTHER-NAME.yaml"));
    process.exitCode = 2;
  }
}
