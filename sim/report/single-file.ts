/** An HTML page that is one file. Its policy lets only its own script run, and lets no request leave it. */
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { Markup, markup } from "./markup.ts";

export interface Assets {
  readonly script: string;
  readonly style: string;
}

/** `base` is the URL of both built files, without `.js` and `.css`. */
export function readAssets(base: URL): Assets {
  const read = (ending: string): string => readFileSync(new URL(base.href + ending), "utf8");
  return { script: read(".js"), style: read(".css") };
}

export function singleFilePage(title: string, body: Markup, { script, style }: Assets): string {
  const hash = createHash("sha256").update(script).digest("base64");
  const page = markup`<html lang="en">
<head>
<meta charset="utf-8"/>
<meta name="viewport" content="width=device-width"/>
<meta http-equiv="Content-Security-Policy"
  content="default-src 'none'; style-src 'unsafe-inline'; img-src data:; worker-src blob:; script-src 'sha256-${hash}'"/>
<title>${title}</title>
<style>${new Markup([style], [])}</style>
</head>
<body>
${body}
${script === "" ? "" : new Markup([`<script>${script}</script>`], [])}
</body>
</html>
`;
  return `<!doctype html>\n${page.toString()}`;
}
