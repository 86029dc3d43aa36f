/** The entry point of a single executable: it runs the script of vigo or vigocli that is embedded in it. */
import { getAsset } from "node:sea";
import { pathToFileURL } from "node:url";
import { runInThisContext } from "node:vm";
import { tuneEngine } from "../programs/agent/engine.ts";

const name = getAsset("name", "utf8");
const isApply = name === "vigo" && process.argv[2] === "apply";
if (name === "vigo" && !isApply) tuneEngine();
const program = runInThisContext(getAsset(isApply ? "apply" : "program", "utf8"), name) as (
  load: NodeJS.Require,
  url: string,
) => void;
program(require, pathToFileURL(process.execPath).href);
