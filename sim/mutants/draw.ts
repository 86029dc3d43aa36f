/**
 * Draws a sample of bugs that nobody has chosen, as the text of an ordinary catalog. Each site gets a lot from the seed
 * and its own code, and the lowest lots win. So an edit elsewhere in the sources leaves most of a sample as it is.
 */
import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { basename, join, relative, resolve } from "node:path";
import { stringify } from "yaml";
import { anySpacing, bugCharactersMax, editCharactersMax, plantablePath, type Mutant } from "./catalog.ts";
import { sitesOf, withBugAt, type Site } from "./sites.ts";
import { compilerOf, type Compiler } from "./syntax.ts";

export interface Drawing {
  readonly count: number;
  readonly seed: number;
  /** Paths from the top of the checkout. */
  readonly files: readonly string[];
  readonly about?: Mutant["about"] | undefined;
}

export interface Sample {
  readonly catalog: string;
  /** Fewer than were asked for if the files have no more. */
  readonly count: number;
  readonly siteCount: number;
}

interface Candidate {
  readonly file: string;
  readonly text: string;
  readonly site: Site;
  /** The code of the site on one line. */
  readonly code: string;
  readonly lot: string;
}

/** The folders in which a name is looked up, in this order. */
const homes = [".", ...["/spanner", "/fleet", "/policy", ""].map((part) => `src/core/rooms${part}`), "src/core"];

/** The written sources in a folder or file, such as `gossip` or `src/core/roster/walk.ts`. Empty if there are none. */
export function sourcesAt(root: string, name: string): string[] {
  const place = homes.map((home) => resolve(root, home, name)).find((path) => existsSync(path));
  if (place === undefined || relative(join(root, "src"), place).startsWith("..")) return [];
  const entries = statSync(place).isDirectory() ? readdirSync(place, { recursive: true, encoding: "utf8" }) : [""];
  return entries
    .map((entry) => relative(root, join(place, entry)))
    .filter((path) => plantablePath.test(path) && !path.includes("/gen/"));
}

/** The same seed and sources give the same sample, and a larger sample contains the smaller. */
export function drawSample(root: string, { count, seed, files, about }: Drawing): Sample {
  const ts = compilerOf(root);
  const candidates = [...new Set(files)]
    .flatMap((file) => candidatesIn(ts, file, readFileSync(join(root, file), "utf8"), seed))
    .sort((a, b) => (a.lot < b.lot ? -1 : 1));
  const entries = new Map<string, object>();
  for (const { file, text, site, code, lot } of candidates) {
    if (entries.size === count) break;
    const edit = editFor(text, site);
    if (edit === null) continue;
    const line = text.slice(0, site.start).split("\n").length;
    const bug = `${file}:${line}, ${site.rule}: ${code}`.slice(0, bugCharactersMax);
    // The lowest lots all begin with zeros, so the name takes the end.
    const name = `${basename(file, ".ts").toLowerCase().slice(0, 23)}-${lot.slice(-6)}`;
    entries.set(name, { bug, about, in: file, ...edit });
  }
  const heading = `# Drawn by vigosim mutants with the seed ${seed}: ${entries.size} of ${candidates.length} sites.\n`;
  const catalog = heading + stringify({ drawn: entries }, { lineWidth: 0 });
  return { catalog, count: entries.size, siteCount: candidates.length };
}

function candidatesIn(ts: Compiler, file: string, text: string, seed: number): Candidate[] {
  const repeats = new Map<string, number>();
  return sitesOf(ts, text).map((site) => {
    const code = text.slice(site.start, site.end).replaceAll(/\s+/gu, " ");
    const repeat = repeats.get(code) ?? 0;
    repeats.set(code, repeat + 1);
    const lot = createHash("sha256").update(`${seed} ${file} ${repeat} ${code}`).digest("hex");
    return { file, text, site, code, lot };
  });
}

/** Takes in the lines around a site until their text occurs only once. Null if a catalog cannot hold so much. */
function editFor(text: string, site: Site): { readonly replace: string; readonly with: string } | null {
  const changed = withBugAt(text, site);
  let { start, end } = site;
  for (;;) {
    start = Math.max(0, text.lastIndexOf("\n", start - 1));
    end = text.includes("\n", end) ? text.indexOf("\n", end) + 1 : text.length;
    const replace = text.slice(start, end).trim();
    const edit = { replace, with: changed.slice(start, end + changed.length - text.length).trim() };
    if (Math.max(replace.length, edit.with.length) > editCharactersMax) return null;
    const parts = text.split(anySpacing(replace));
    if (parts.length === 2 && parts.join(edit.with) === changed) return edit;
  }
}
