/** The releases that a scenario can name. */
import { z } from "zod";

/** The release that random scenarios mix with. */
export const lastRelease = "0.5.0";

const earlierNames = [lastRelease] as const;
export type EarlierName = (typeof earlierNames)[number];
export type ReleaseName = EarlierName | "current";

/** `version` is what its programs report, and `successor` what this build reports beside it, whatever its own version. */
export const earlierReleases = {
  "0.5.0": { commit: "1432e582", version: "0.5.0+20270104040008", successor: "0.6.0" },
} as const satisfies Record<EarlierName, object>;

const error = `The earlier release that the simulator runs is ${lastRelease}.`;

export const releaseField = z.enum([...earlierNames, "current"], { error });
export const earlierField = z.enum(earlierNames, { error });

interface Beginning {
  readonly release?: ReleaseName | undefined;
}

/** The part of a scenario that says with which release servers and agents begin. */
export interface ReleaseSettings {
  readonly bolts: Beginning & { readonly each: Readonly<Record<string, Beginning>> };
  readonly agents?: (Beginning & { readonly each: Readonly<Record<string, Beginning>> }) | undefined;
}
