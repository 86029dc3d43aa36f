/** Reads the gallery: the few scenarios that `vigosim list` and the playground show first. */
import { readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { openScenarios, shippedFolder } from "./files.ts";

export interface GalleryFile {
  /** Its name within the folder. */
  readonly file: string;
  readonly name: string;
  /** What to watch. */
  readonly about: string;
  readonly text: string;
}

export function galleryFolder(): string {
  return join(shippedFolder(), "gallery");
}

/** In the order in which they are shown. */
export function galleryFiles(): readonly GalleryFile[] {
  return openScenarios([galleryFolder()]).files.map(({ file, scenario: { name, about = "" } }) => {
    return { file: basename(file), name, about, text: readFileSync(file, "utf8") };
  });
}
