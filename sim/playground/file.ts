/** The playground as one HTML file: its page, the simulator for its worker, and the scenarios that it offers. */
import { readFileSync } from "node:fs";
import { gzipSync } from "node:zlib";
import { Markup, markup } from "../report/markup.ts";
import { readAssets, singleFilePage } from "../report/single-file.ts";
import type { Exhibit } from "./protocol.ts";
import { splitLines } from "../../src/core/kernel/text.ts";

export function playgroundFile(exhibits: readonly Exhibit[]): string {
  const packed = (text: string): Markup => new Markup([gzipSync(text).toString("base64")], []);
  const worker = readFileSync(new URL("./worker.js", import.meta.url), "utf8");
  // The file is handed on, and the terms of its libraries have to go with their code.
  const terms = splitLines(readFileSync(new URL("../../LICENSES", import.meta.url), "utf8"));
  const body = markup`<div id="playground" data-exhibits="${packed(JSON.stringify(exhibits))}" data-worker="${packed(worker)}">
<p class="report">The playground is starting. If this stays, scripts may not run here: download the file, and open it.</p>
<pre hidden="">${terms.map((line) => markup`${line}`)}</pre>
</div>`;
  return singleFilePage("vigosim playground", body, readAssets(new URL("./page", import.meta.url)));
}
