/** The built pages: few files, read once and served from memory by their names, so no path leads elsewhere (T42). */
import { readdirSync, readFileSync } from "node:fs";
import { dirname, extname, join } from "node:path";
import { fileURLToPath } from "node:url";

export interface WebFile {
  readonly type: string;
  readonly plain: Buffer;
  readonly gzip: Buffer;
  readonly brotli: Buffer;
}

export interface WebFiles {
  /** The HTML of every page; the browser's address decides what it shows. */
  readonly page: WebFile;
  /** By file name, which contains a hash of the content. */
  readonly assets: ReadonlyMap<string, WebFile>;
}

const types: Readonly<Record<string, string>> = {
  ".html": "text/html; charset=utf-8",
  ".js": "text/javascript; charset=utf-8",
  ".css": "text/css; charset=utf-8",
  ".svg": "image/svg+xml",
};

/** Where the build puts them, beside the programs. */
const builtFolder = join(dirname(fileURLToPath(import.meta.url)), "..", "..", "..", "web");

export function readWebFiles(folder: string = builtFolder): WebFiles {
  const assets = join(folder, "assets");
  const names = readdirSync(assets).filter((name) => extname(name) in types);
  return {
    page: readWebFile(join(folder, "index.html")),
    assets: new Map(names.map((name) => [name, readWebFile(join(assets, name))])),
  };
}

function readWebFile(path: string): WebFile {
  const type = types[extname(path)] ?? "application/octet-stream";
  return { type, plain: readFileSync(path), gzip: readFileSync(`${path}.gz`), brotli: readFileSync(`${path}.br`) };
}
