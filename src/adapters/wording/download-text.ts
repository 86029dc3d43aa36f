/** A run that waits for a file, in the same words on its machine, in vigocli and on the pages. */
import type { RunDownload } from "../../core/fleet-model/run.ts";
import { progressText } from "./amount-text.ts";

export function downloadText({ policyVersion, name, heldBytes, sizeBytes }: RunDownload): string {
  const progress = sizeBytes === null ? `${Math.floor(heldBytes / 1_024)} KiB` : progressText(heldBytes, sizeBytes);
  return `a run of version ${policyVersion} downloads ${name}, at ${progress}`;
}
