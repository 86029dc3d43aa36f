/** Finds the programs that a trial starts. */
import { fileURLToPath } from "node:url";

/** The built main file of a program. Tests load this file as source, outside of the build. */
export function programFile(name: "server" | "agent" | "cli"): string {
  const build = import.meta.url.endsWith(".ts") ? ".build/run/" : "";
  return fileURLToPath(new URL(`../../../${build}src/programs/${name}/main.js`, import.meta.url));
}
