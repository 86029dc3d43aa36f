/** The entry point of a single executable: it runs the script of vigo or vigocli that is embedded in it. */
import { getAsset, getRawAsset } from "node:sea";
import { pathToFileURL } from "node:url";
import { runInThisContext } from "node:vm";
import { tuneEngine } from "../programs/agent/engine.ts";
import { startCached } from "../programs/cli/cached-start.ts";

const name = getAsset("name", "utf8");
const isApply = name === "vigo" && process.argv[2] === "apply";
const text = Buffer.from(getRawAsset(isApply ? "apply" : "program") as ArrayBuffer).toString("latin1");
const url = pathToFileURL(process.execPath).href;
if (name === "vigocli") startCached(process.execPath, url, text);
else {
  if (!isApply) tuneEngine();
  (runInThisContext(text, name) as (load: NodeJS.Require, url: string) => void)(require, url);
}
