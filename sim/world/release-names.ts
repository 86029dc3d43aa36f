/** The releases that a scenario can name. */
import { z } from "zod";
import type { ClaimedNames } from "../../src/core/roster/rest.ts";

/** The release that `downgrade` means unless it names one. */
export const oldestRelease = "ab8d57b0";
/** The release that random scenarios mix with. */
export const lastRelease = "0.5.0";

const earlierNames = [oldestRelease, "0.2.0", "0.3.0", "0.4.0", lastRelease] as const;
export type EarlierName = (typeof earlierNames)[number];
export type ReleaseName = EarlierName | "current";

/** `version` is what its programs report, and `successor` what this build reports beside it, whatever its own version. */
export const earlierReleases = {
  ab8d57b0: { commit: "ab8d57b0", version: "0.1.0+20261226061655", successor: "0.1.1" },
  "0.2.0": { commit: "b6c7d851", version: "0.2.0+20261231200208", successor: "0.3.0" },
  "0.3.0": { commit: "944a26f9", version: "0.3.0+20270101220311", successor: "0.4.0" },
  "0.4.0": { commit: "4b9f9052", version: "0.4.0+20270102200338", successor: "0.5.0" },
  "0.5.0": { commit: "1432e582", version: "0.5.0+20270104040008", successor: "0.6.0" },
} as const satisfies Record<EarlierName, object>;

const error = `The earlier releases that the simulator runs are ${lastRelease}, 0.4.0, 0.3.0, 0.2.0 and 0.1.0. Older ones are tried only as real processes, by npm run test:released.`;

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

/** Whether it lacks what came with 0.3.0, such as the budgets of the default plan. */
export function isBefore030(release: ReleaseName): boolean {
  return release === oldestRelease || release === "0.2.0";
}

/** Whether it lacks what came with 0.5.0, such as the rest, and transfers that last as long as their bytes come. */
export function isBefore050(release: ReleaseName): boolean {
  return isBefore030(release) || release === "0.3.0" || release === "0.4.0";
}

/** Whether the release that reports this version knows nothing of the rest. */
export function lacksRest(version: string): boolean {
  return /^0\.[0-4]\./u.test(version);
}

/** A release before 0.5.0 does not start with `take_rest` in its server.yaml, so the operator leaves it out. */
export function readableBy<Config extends ClaimedNames>(release: ReleaseName, config: Config): Config {
  return isBefore050(release) ? { ...config, takesRest: undefined } : config;
}
