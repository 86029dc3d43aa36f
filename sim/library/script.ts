/** Checks the scenarios of the library's users, which are plain data in the form of a scenario file. */
import { statSync } from "node:fs";
import { z } from "zod";
import type { Problem } from "../../src/adapters/yaml/problem.ts";
import { required } from "../../src/core/kernel/assert.ts";
import { sanitizeForTerminal } from "../../src/core/kernel/text.ts";
import { errorCode } from "../host/failures.ts";
import { withIds } from "../play/step-requests.ts";
import { contentOfFile } from "../host/file-content.ts";
import { openScenarios } from "../host/files.ts";
import type { Scenario as LoadedScenario } from "../scenario/grammar.ts";
import { loadScenarioContent } from "../scenario/load.ts";
import type { Scenario } from "./gen/schemas.ts";
import { argument, problemLines, simError, wrongCall } from "./misuse.ts";
import type { SimError } from "./surface.ts";

/** A valid scenario in both of its forms. Their steps have the same order. */
export interface Script {
  /** As it is written; frozen. */
  readonly content: Scenario;
  /** As the simulator plays it. Every step has an id, so that its answer is kept. */
  readonly scenario: LoadedScenario;
  readonly warnings: readonly Problem[];
}

/** What a scenario without a file is called. Its folders are relative to the working directory. */
export const unsavedFile = "scenario.yaml";

/** Throws SCENARIO_INVALID. `added` is the path of the only part that can be wrong; messages leave it out. */
export function scriptOf(given: unknown, added = ""): Script {
  const content = frozenCopy(given);
  const loaded = loadScenarioContent(content, unsavedFile);
  const refusalOf = (problems: readonly Problem[]): SimError =>
    invalid(problems.map((one) => ({ ...one, path: without(added, one.path) })));
  if (!loaded.ok) throw refusalOf(loaded.problems);
  // The type is generated from the schema that the content has just passed.
  return { content: content as Scenario, scenario: withIds(loaded.scenario), warnings: loaded.warnings };
}

function without(start: string, path: string): string {
  if (start.startsWith(path)) return "";
  return path.startsWith(start) ? path.slice(start.length).replace(/^\./u, "") : path;
}

/** Fields that are undefined are left out, as in JSON. */
function frozenCopy(given: unknown): unknown {
  const next = "write one as an object with name, bolts and steps, or read a file with loadScenario";
  if (typeof given !== "object" || given === null) throw wrongCall("The scenario is no object.", next);
  try {
    return JSON.parse(JSON.stringify(given), (_, value: unknown) => Object.freeze(value));
  } catch {
    throw wrongCall("The scenario is no plain data: it contains itself, or something that JSON cannot.", next);
  }
}

/** The content of a valid scenario file. One with folders of stacks says where they lie, as it leaves its file. */
export function readContent(given: unknown): Scenario {
  if (given instanceof URL)
    throw wrongCall("The file is a URL, not a path.", "pass it through fileURLToPath of node:url");
  const file = argument("file", z.string().min(1), given);
  try {
    if (statSync(file, { throwIfNoEntry: false })?.isDirectory() === true)
      throw wrongCall(`${sanitizeForTerminal(file, 300)} is a folder.`, "name one of its files");
    const { files, problems } = openScenarios([file]);
    if (problems.length > 0) throw invalid(problems);
    // The type is generated from the schema that the file has passed.
    return contentOfFile(required(files[0], "a file has no problem and no scenario")) as Scenario;
  } catch (caught) {
    if (!(caught instanceof Error && "syscall" in caught)) throw caught;
    const message = `${sanitizeForTerminal(file, 300)} cannot be read (${errorCode(caught)}).`;
    throw simError({ code: "FILE_UNREADABLE", message, next: "check the path and its permissions" });
  }
}

function invalid(problems: readonly Problem[]): SimError {
  const code = problems[0]?.code ?? "SCENARIO_INVALID";
  const next = code === "SCENARIO_MISSING" ? "check the path" : "correct it";
  return simError({ code, message: problemLines(problems).join("\n"), next });
}
