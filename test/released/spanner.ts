/**
 * Plays the story at the stored spanner of 0.1-alpha, with the programs of any build. Its licenses are bound to the
 * machine that it was made on, so its servers get new ones of the same authority.
 */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { firstRelease, unpack, type Programs } from "./releases.ts";
import { seenFolder, Workshop } from "./workshop.ts";

/** What one step of the story was answered. */
export interface Answer {
  readonly exit?: number;
  readonly status?: number;
  readonly type?: string | null;
  readonly json: unknown;
  readonly series?: readonly string[];
}

export function playStory(programs: Programs): readonly Answer[] {
  using workshop = new Workshop();
  unpack(firstRelease, "store.tar.gz", workshop.folder);
  makeSouth(workshop.folder);
  for (const name of ["east", "west", "south"]) prepare(workshop, name, programs);
  const play = join(import.meta.dirname, "play.mjs");
  return JSON.parse(workshop.run(process.execPath, play, seenFolder, JSON.stringify(programs))) as readonly Answer[];
}

function prepare(workshop: Workshop, name: string, programs: Programs): void {
  const config = join(workshop.folder, name, "server.yaml");
  const yaml = readFileSync(config, "utf8").replaceAll("@DIR@", seenFolder);
  // Answers name the marks of bolts, and on a busy machine a server can stand still for three of its intervals.
  writeFileSync(config, yaml.replace(/^spanner:\n/mu, "$&  freshness: {stale_after: 2m}\n"));
  const license = (...words: string[]): string =>
    workshop.run(process.execPath, programs.vigocli, "--config", `${name}/server.yaml`, "license", ...words);
  writeFileSync(join(workshop.folder, name, "new.fp"), license("fingerprint"));
  const terms = `--customer Fixture --tier commercial --nodes 100 --expires 3000d --id ${name}-2`;
  const files = `--authority authority.key --fingerprint ${name}/new.fp --out ${name}/new.lic`;
  workshop.run(process.execPath, programs.vigolicense, ...`issue ${terms} ${files}`.split(" "));
  license("install", `${name}/new.lic`);
}

/** A server that has not started yet, beside the stored ones. */
function makeSouth(dir: string): void {
  mkdirSync(join(dir, "south", "data", "license"), { recursive: true, mode: 0o700 });
  const yaml = readFileSync(join(dir, "west", "server.yaml"), "utf8");
  writeFileSync(join(dir, "south", "server.yaml"), yaml.replaceAll("west", "south").replaceAll("2511", "2512"));
  writeFileSync(join(dir, "south/data/license/authority.pub"), readFileSync(join(dir, "authority.pub")));
}
