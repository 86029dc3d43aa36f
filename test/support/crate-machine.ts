/** Takes a crate from its YAML through a publish and a bolt's catalog to a root of the test's own. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { readStacksFolder } from "../../src/adapters/compiler/folder.ts";
import { problemText } from "../../src/adapters/yaml/problem.ts";
import { readOrThrow } from "../../src/core/kernel/bytes.ts";
import type { Hostname } from "../../src/core/pattern/hostname.ts";
import { decodeCatalog, decodePolicy } from "../../src/core/policy/codec.ts";
import { LivePolicy } from "../../src/core/policy/live.ts";
import type { Resource } from "../../src/core/policy/resource.ts";
import type { ApplyOptions } from "../../src/programs/agent/apply.ts";
import { refreshesInMemory, resultsIn } from "./apply-catalog.ts";
import { tempFolder } from "./temp-folder.ts";

type Files = Readonly<Record<string, string | Uint8Array>>;

export const keeping = { guard: { type: "keep", key: "k", before: (): Resource[] => [] } } as const;
export const reverting = { guard: { type: "undo", key: "k" } } as const;

function writeFiles(folder: string, files: Files): string {
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), content);
  }
  return folder;
}

/** The catalog of a crate with these resources and variables. Throws its problems and warnings. */
export function catalogOf(resources: string, variables = "", files: Files = {}): readonly Resource[] {
  const crate = `variables: {${variables}}\nresources: [${resources}]\n`;
  const all = { "envoys.vgo": '- {match: "*", crates: [a]}', "configcrates/a.vgo": crate, ...files };
  const read = readStacksFolder(writeFiles(tempFolder(), all));
  if (!read.ok || read.warnings.length > 0)
    throw new Error((read.ok ? read.warnings : read.problems).map(problemText).join("\n"));
  const live = new LivePolicy(readOrThrow(decodePolicy(read.bytes)), 1, "");
  return readOrThrow(decodeCatalog(live.catalogFor("h1" as Hostname)?.bytes ?? new Uint8Array()));
}

export class CrateMachine {
  readonly root: string = tempFolder();
  readonly #state = { stateFolder: tempFolder(), refreshes: refreshesInMemory() };

  constructor(files: Files = {}) {
    this.write(files);
  }

  write(files: Files): void {
    writeFiles(this.root, files);
  }

  read(path: string): string | null {
    return existsSync(join(this.root, path)) ? readFileSync(join(this.root, path), "utf8") : null;
  }

  /** The results, as `changed, ok`. */
  async run(catalog: readonly Resource[], over: Partial<ApplyOptions> = {}): Promise<string> {
    const undoing = { stateFolder: this.#state.stateFolder, fingerprint: "f", isRetry: false };
    return (await resultsIn(this.root, catalog, { ...this.#state, undoing, ...over })).join(", ");
  }

  /** The results of a dry run and two runs. */
  async thrice(catalog: readonly Resource[], over: Partial<ApplyOptions> = {}): Promise<string[]> {
    return [await this.run(catalog, { dryRun: true }), await this.run(catalog, over), await this.run(catalog, over)];
  }
}
