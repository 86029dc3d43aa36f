/** `npm run manual`, which npm's `prepare` also runs: writes the manual into the checkout. */
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { put } from "../build.ts";
import { manualHtml, manualPath } from "./manual.ts";

const checkout = fileURLToPath(new URL("../../..", import.meta.url));
const file = join(checkout, manualPath);
put(file, manualHtml(checkout));
// The standard output of `npm pack` has to be the name of the package alone.
process.stderr.write(`manual: ${file}\n`);
