/** The releases that a scenario can name. */
import { z } from "zod";

export const earlierRelease = "ab8d57b0";
/** What the earlier release can read of a policy. */
export const earlierLevel = 4;
const releaseNames = [earlierRelease, "current"] as const;
export type ReleaseName = (typeof releaseNames)[number];

/** What servers and agents give as their version when releases are mixed. No run depends on the version of a build. */
export const versions: Readonly<Record<ReleaseName, string>> = { ab8d57b0: "0.1.0+20261226061655", current: "0.1.1" };

const unknownRelease = `The simulator runs the last release of 0.1.0, which is written ${earlierRelease}, and the current build. Older releases are tried only as real processes, by npm run released.`;

export const releaseField = z.enum(releaseNames, { error: unknownRelease });

interface Beginning {
  readonly release?: ReleaseName | undefined;
}

/** The part of a scenario that says with which release servers and agents begin. */
export interface ReleaseSettings {
  readonly bolts: Beginning & { readonly each: Readonly<Record<string, Beginning>> };
  readonly agents?: (Beginning & { readonly each: Readonly<Record<string, Beginning>> }) | undefined;
}
