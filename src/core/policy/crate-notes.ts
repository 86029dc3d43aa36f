/**
 * Records where the crates and values of a policy came from. A publish resolves layers, `requires` and shared values
 * into plain lines and crates, which loses their origin. So it leaves "notes" among their variables, which every
 * release stores and none fills in. Their names begin with `envoy.`, as no variable of an operator can.
 */
import type { Crate, PolicyLine } from "./policy.ts";

/** Each note is a list of names with blanks between them. */
export const noteNames = {
  /** The crates that the crate requires. */
  requires: "envoy.requires",
  /** Its variables whose values are from variables/ or secrets/. */
  shared: "envoy.shared",
} as const;

export function noteOf({ variables }: Crate, note: keyof typeof noteNames): readonly string[] {
  return variables.find(([name]) => name === noteNames[note])?.[1].split(" ") ?? [];
}

/** What one layer of envoys.vgo has given a line. */
export interface LayerNote {
  readonly layer: string;
  readonly crates: readonly string[];
  readonly variables: readonly string[];
}

const layersName = "envoy.layers";

/** The variable of a line that names its layers, as `role=web:nginx php:workers;stage=prod::`. */
export function layersNote(layers: readonly LayerNote[]): readonly [string, string] {
  const parts = layers.map(({ layer, crates, variables }) => `${layer}:${crates.join(" ")}:${variables.join(" ")}`);
  return [layersName, parts.join(";")];
}

export function layersOf({ variables }: Pick<PolicyLine, "variables">): readonly LayerNote[] {
  const parts = variables.find(([name]) => name === layersName)?.[1].split(";") ?? [];
  return parts.map((part) => {
    const [layer = "", crates = "", names = ""] = part.split(":");
    return { layer, crates: crates.match(/\S+/gu) ?? [], variables: names.match(/\S+/gu) ?? [] };
  });
}

/** The value of a note as a diff shows it. */
export function noteText(name: string, value: string): string {
  if (name !== layersName) return value.replaceAll(" ", ", ");
  const texts = layersOf({ variables: [[name, value]] }).map(({ layer, crates, variables }) => {
    const given = [...crates, ...variables].join(", ");
    return given === "" ? layer : `${layer} (${given})`;
  });
  return texts.join(", ");
}

/** Whether a publish has made this variable: a note, or the notation of another variable. */
export function isMadeName(name: string): boolean {
  return name.startsWith("envoy.");
}

/** The name of what a filter has made of a secret. */
export function filteredName(secret: string, number: number): string {
  return `${originOfSecret(secret)}__filtered_${number}`;
}

/** The name of the secret that a filter has made this one from; else the name itself. */
export function originOfSecret(name: string): string {
  return name.replace(/__filtered_\d+$/u, "");
}
