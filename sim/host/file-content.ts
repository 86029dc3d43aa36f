/** Reads a valid scenario file as plain data, which can be changed and played without its file. */
import { dirname, resolve } from "node:path";
import { required } from "../../src/core/kernel/assert.ts";
import type { Content } from "../fuzz/written/trial.ts";
import { scenarioContent } from "../scenario/load.ts";
import type { ScenarioFile } from "./files.ts";

/** A scenario with folders of stacks says where they lie, by an absolute path. */
export function contentOfFile({ file, text, scenario: { folders, stacks_in: place } }: ScenarioFile): Content {
  const content = scenarioContent(required(text, "a scenario file has no text")) as Content;
  return (folders ?? place) === undefined ? content : { ...content, stacks_in: resolve(dirname(file), place ?? ".") };
}
