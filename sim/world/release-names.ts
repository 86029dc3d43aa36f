/** The releases that a scenario can name. */
import { z } from "zod";

/** The release that random scenarios mix with, and that `downgrade` means unless it names one. */
export const lastRelease = "0.6.0";
/** What this build reports beside an earlier release, whatever its own version. */
export const nextRelease = "0.7.0";

/** 0.5.0 stays for 0.6.0, whose manual and saved failures name it. */
const earlierNames = [lastRelease, "0.5.0"] as const;
export type EarlierName = (typeof earlierNames)[number];
export type ReleaseName = EarlierName | "current";

/** `version` is what its programs report. */
export const earlierReleases = {
  "0.6.0": { commit: "d5350c2a", version: "0.6.0+20270105100338" },
  "0.5.0": { commit: "1432e582", version: "0.5.0+20270104040008" },
} as const satisfies Record<EarlierName, object>;

const error = `This build runs beside ${earlierNames.join(" and ")} only. To play a scenario with 0.1.0 (ab8d57b0) to 0.4.0, check out the commit d5350c2a.`;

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
