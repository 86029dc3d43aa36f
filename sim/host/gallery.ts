/** Reads the gallery: the few scenarios that `vigosim list` and the playground show first. */
import { basename, join } from "node:path";
import { type ScenarioFile, openScenarios, shippedFolder } from "./files.ts";
import type { Exhibit } from "../playground/protocol.ts";

export function galleryFolder(): string {
  return join(shippedFolder(), "gallery");
}

/** In the order in which they are shown. */
export function galleryFiles(): readonly Exhibit[] {
  return openScenarios([galleryFolder()]).files.map(exhibitOf);
}

export function exhibitOf({ file, scenario: { name, about = "" }, text = "" }: ScenarioFile): Exhibit {
  return { file: basename(file), name, about, text };
}
