/** The process of one part of `vigosim bench`. It sends each figure to its parent, and last how the part ended. */
import { required } from "../../../src/core/kernel/assert.ts";
import { tuneEngineForFleets } from "../../cli/engine-flags.ts";
import { parts, type Sizes } from "./parts.ts";

export type PartMessage =
  | { readonly type: "figure"; readonly name: string; readonly value: number; readonly unit: string }
  | { readonly type: "ended"; readonly failure: string | null };

const [partName, sizes = "{}"] = process.argv.slice(2);
const part = required(
  parts.find(({ name }) => name === partName),
  "there is no such part",
);
if (part.kind === "simulator" || part.kind === "playing") tuneEngineForFleets();
process.once("disconnect", () => process.exit(1));
// A part that waits for something which can never happen must end the process instead of hanging.
process.channel?.unref();

let failure: string | null = null;
try {
  await part.run((name, value, unit) => send({ type: "figure", name, value, unit }), JSON.parse(sizes) as Sizes);
} catch (caught) {
  failure = caught instanceof Error ? caught.message : String(caught);
}
// Exiting also ends the servers of the part and removes its folders: see setup.ts.
send({ type: "ended", failure }, () => process.exit(0));

function send(message: PartMessage, onSent?: () => void): void {
  process.send?.(message, undefined, undefined, onSent);
}
