/** The sentences about what the policy gives a machine, and about who published a version, for terminal and pages. */
import type { NamedMachine } from "../../core/protocol/policy.ts";
import type { Explanation, NumberedLine } from "../../core/policy/explanation.ts";

const stateTexts: Readonly<Record<NamedMachine["state"], string>> = {
  enrolled: "enrolled",
  expected: "enrolled, but its agent has not checked in at its bolt yet",
  removed: "removed from the fleet, so it gets nothing",
  "not enrolled": "not enrolled; this is what it would get",
  unknown: "not known to the bolts that answer; this is what it would get",
};

export function machineStateText(state: NamedMachine["state"]): string {
  return stateTexts[state];
}

/** Why a machine gets nothing from this version; null if it gets something. */
export function whyNoPolicy(answer: { readonly version: number | null; readonly isMatched: boolean }): string | null {
  if (answer.version === null)
    return "No policy is served yet, so this machine has nothing to apply and reports no run.";
  if (answer.isMatched) return null;
  return "No line of envoys.vgo matches this machine, so it gets no crates, and nothing on it is managed.";
}

export function unseenText(version: number): string {
  return `Version ${version} is live, and has not reached this bolt yet.`;
}

export function waitsForText({ version, wave }: { readonly version: number; readonly wave: number }): string {
  return `Version ${version} is being rolled out, and this machine (wave ${wave}) has not received it or has reverted it.`;
}

/** `explained` is the version that the answer is about. */
export function withheldText(withheld: number, explained: number | null): string {
  const shown = explained === withheld ? "This is what it gets when that ends" : `It keeps version ${explained ?? 0}`;
  return `This machine is frozen or held, and does not get version ${withheld}. ${shown}.`;
}

/** The line of a machine in a version and in the one before it, by their patterns. */
export function linesText({
  lineBefore,
  lineAfter,
}: Readonly<Record<"lineBefore" | "lineAfter", string | null>>): string {
  if (lineBefore === lineAfter) return lineAfter ?? "none matches it, before or after";
  return `${lineAfter ?? "none matches it"}; before: ${lineBefore ?? "none"}`;
}

/** `alice at east`, or only the bolt where the person is not known. */
export function publisherText({
  by,
  authorName,
}: {
  readonly by?: string | null;
  readonly authorName: string | null;
}): string {
  const bolt = authorName ?? "this server";
  return by === undefined || by === null ? bolt : `${by} at ${bolt}`;
}

export const unknownPublisherText =
  "Where only a bolt is named, no available journal records who published the version.";

/** Why a version has no change to show. */
export function noChangeText(hostname: string | undefined): string {
  return hostname === undefined
    ? "No line, crate, resource or file differs; only comments or layout may."
    : `It changes nothing for ${hostname}.`;
}

/** What has become of a resource with a condition. */
export const conditionStates = { holds: "given", "left-out": "left out", "by-facts": "by its facts" } as const;

/** Follows the name and size of a crate. */
export function crateOriginText({
  layer,
  requiredBy,
}: Pick<Explanation["crates"][number], "layer" | "requiredBy">): string {
  const from = layer === undefined ? "" : `, from the layer ${layer}`;
  return requiredBy === undefined ? from : `${from}, required by ${requiredBy.join(", ")}`;
}

export function lineOriginText({ number, layers }: NumberedLine): string {
  return layers === undefined ? `entry ${number}` : `layers ${layers.join(", ")}`;
}
