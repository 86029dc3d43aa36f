/** The releases that a scenario can name. */
import { z } from "zod";
import { lastRelease } from "../../src/core/kernel/oldest-peer.ts";

export type ReleaseName = typeof lastRelease | "current";

const error = `This build runs beside ${lastRelease} only. To play a scenario with 0.5.0 or 0.6.0, check out the commit b28d9f25d; with an earlier release, d5350c2a.`;

export const releaseField = z.enum([lastRelease, "current"], { error });
export const earlierField = z.enum([lastRelease], { error });

interface Beginning {
  readonly release?: ReleaseName | undefined;
}

/** The part of a scenario that says with which release servers and agents begin. */
export interface ReleaseSettings {
  readonly bolts: Beginning & { readonly each: Readonly<Record<string, Beginning>> };
  readonly agents?: (Beginning & { readonly each: Readonly<Record<string, Beginning>> }) | undefined;
}
