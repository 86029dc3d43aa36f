/**
 * A published policy: the content of the files in `stacks/`, parsed and checked once at `config publish`. Every bolt
 * holds its bytes by their digest, and gives each agent the catalog of the first line that matches its hostname.
 */
import type { Plan } from "./plan.ts";
import { resourceLimits } from "./resource-limits.ts";
import type { Resource } from "./resource.ts";
import type { Signing } from "./signing.ts";

/** A name and a value, in order of the names. */
export type Variables = readonly (readonly [name: string, value: string])[];

/** A configcrate: resources that belong together on a machine. */
export interface Crate {
  readonly name: string;
  /** Defaults; a line may give other values. */
  readonly variables: Variables;
  /** With an `expansion`, a line gets only some of these: see `resourcesFor`. */
  readonly resources: readonly Resource[];
  readonly expansion?: Expansion;
  /** Its machines follow the rules of strict-rules.ts. */
  readonly isStrict?: true;
}

/** What a publish made of a crate that uses `each`, or variables that a bolt cannot fill in (expansion.ts). */
export interface Expansion {
  /** The names of the variables and of the secrets that the crate uses, though its resources may no longer show it. */
  readonly variables: readonly string[];
  readonly secrets: readonly string[];
  /** A line without a selection gets so many resources, from the first on. */
  readonly usual: number;
  readonly selections: readonly Selection[];
}

/** How the resources of some lines differ from the usual ones. */
export interface Selection {
  readonly matches: readonly string[];
  readonly edits: readonly Edit[];
}

/** From the place `at` on, `removes` usual resources give way to those at the places `adds`. */
export interface Edit {
  readonly at: number;
  readonly removes: number;
  readonly adds: readonly number[];
}

/** A line of envoys.vgo: the crates for envoys with a matching hostname. */
export interface PolicyLine {
  readonly match: string;
  /** Names of crates, in the order their resources come. */
  readonly crates: readonly string[];
  readonly variables: Variables;
}

/** A file as its operator wrote it, for `.live/` and the history. */
export interface SourceFile {
  /** Relative to stacks/, with forward slashes. */
  readonly path: string;
  readonly text: string;
}

export interface Policy {
  readonly lines: readonly PolicyLine[];
  readonly crates: readonly Crate[];
  readonly sources: readonly SourceFile[];
  /** The level that a bolt needs, where that is more than its resources say: see `composedLevel`. */
  readonly minLevel?: number;
  /** The waves in which machines get it. Authors sign it with the rest. */
  readonly plan?: Plan;
  readonly signing?: Signing;
}

export const policyLimits = {
  lines: 100_000,
  crates: 1_000,
  sources: 2_100,
  variables: resourceLimits.variables,
  /** Size of a whole policy. */
  bytes: 16_777_216,
  /** Size of one catalog. */
  catalogBytes: 4_194_304,
  /** Size of all cached catalogs of a bolt. */
  heldCatalogBytes: 16_777_216,
} as const;

/**
 * The level from which bolts merge declarations and know envoys.d, agents remove jobs that have left, and both go
 * beyond `firstLimits`.
 */
export const composedLevel = 3;

/** The limits of bolts and agents below `composedLevel`. */
export const firstLimits = { lines: 10_000, bytes: 4_194_304, catalogBytes: 1_048_576, resources: 1_000 } as const;
