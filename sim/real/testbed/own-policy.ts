/**
 * Folders of stacks on real processes. The agents of a real run share this computer, each confined to a folder, so they
 * are given only resources that stay in that folder.
 */
import { lstatSync, readFileSync, readlinkSync, type Stats } from "node:fs";
import { join } from "node:path";
import type { Complaint, Path } from "../../../src/adapters/yaml/problem.ts";
import { fieldOf, resourceId, type Resource } from "../../../src/core/policy/resource.ts";
import { stateOf } from "../../scenario/expectations.ts";
import type { Scenario } from "../../scenario/grammar.ts";
import { isMachineState, type MachineState } from "../../scenario/machine-state-forms.ts";
import { filledFor } from "../../world/rendering.ts";
import type { RealAgent } from "./agent.ts";

/** The kinds that are one entry of a folder, each with the test for it. */
const entries: ReadonlyMap<string, (stats: Stats) => boolean> = new Map([
  ["file", (stats: Stats) => stats.isFile()],
  ["directory", (stats: Stats) => stats.isDirectory()],
  ["symlink", (stats: Stats) => stats.isSymbolicLink()],
]);

export function checkOwnPolicy(scenario: Scenario, complain: (path: Path, complaint: Complaint) => void): void {
  const { steps, expect, folders } = scenario;
  for (const [at, step] of steps.entries()) {
    const folder = "do" in step && step.do === "publish" ? folders?.get(step.stacks ?? "") : undefined;
    const unsafe = folder?.policy.crates.flatMap(({ resources }) => resources).find((one) => !isConfined(one));
    if (unsafe !== undefined) {
      const only = "only files, directories, links and lines without check, url, owner and group are played";
      const message = `A real agent would use programs, accounts or the network of this computer for this resource; ${only}.`;
      complain(["steps", at, "stacks"], { message, value: resourceId(unsafe) });
    }
    if (folders !== undefined && ("do" in step ? step.do === "edit" : step.fault === "resource-fails"))
      complain(["steps", at], { message: "On real machines only the sample policy can be edited or made to fail." });
  }
  for (const [at, expectation] of expect.entries()) {
    const state = stateOf(expectation);
    if (isMachineState(state) && ("fields" in state || !entries.has(idIn(state).split(" ")[0] ?? ""))) {
      const message =
        "Of a real machine only has and lacks of files, directories and links are seen, without fields. For the text that a publish says, expect applied.";
      complain(["expect", at], { message });
    }
  }
}

/** What a real machine has in place of what is expected; null if it is as expected. */
export function differenceOn({ root, hostname }: RealAgent, state: MachineState): string | null {
  const [kind = "", ...words] = filledFor(idIn(state), hostname).split(" ");
  const path = join(root, words.join(" "));
  const stats = statsOf(path);
  const isThere = stats !== undefined && entries.get(kind)?.(stats) === true;
  if (!("has" in state)) return isThere ? "has it" : null;
  if (!isThere) return "lacks it";
  const text = kind === "file" ? readFileSync(path, "utf8") : kind === "symlink" ? readlinkSync(path) : "";
  return text.includes(state.contains ?? "") && text === (state.content ?? text) ? null : "has another text in it";
}

function statsOf(path: string): Stats | undefined {
  try {
    return lstatSync(path);
  } catch {
    return undefined;
  }
}

function idIn(state: MachineState): string {
  return "has" in state ? state.has : "lacks" in state ? state.lacks : "";
}

function isConfined(resource: Resource): boolean {
  const isPlain = ["check", "wholeCheck", "url", "owner", "group"].every(
    (name) => (fieldOf(resource, name) ?? null) === null,
  );
  return isPlain && (entries.has(resource.kind) || resource.kind === "line");
}
