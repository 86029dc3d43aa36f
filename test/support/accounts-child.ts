/** Applies the resources that its parent sends; accounts-machine.ts starts it where /etc is a throw-away copy. */
import type { Resource } from "../../src/core/policy/resource.ts";
import { applyIn } from "./apply-catalog.ts";

export interface ApplyJob {
  readonly resources: readonly Resource[];
  readonly dryRun: boolean;
  readonly stateFolder: string;
  readonly guard?: "keep" | "undo";
}

export interface Told {
  readonly result: string;
  readonly detail: string;
}

async function answer({ resources, dryRun, stateFolder, guard }: ApplyJob): Promise<void> {
  const told: Told[] = [];
  const onResult = (_id: string, result: string, detail: string): void => void told.push({ result, detail });
  await applyIn(null, resources, {
    dryRun,
    stateFolder,
    onResult,
    ...(guard && { guard: { type: guard, key: "k", before: () => [] } }),
  });
  process.send?.(told);
}

process.on("message", (order: ApplyJob) => void answer(order));
process.send?.("ready");
