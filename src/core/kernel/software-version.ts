/**
 * The version of this build, such as 0.2.0+20261227120000.g3e3ae24e, which the build writes here once the
 * programs are joined. The core gets the version from its host, so no simulation depends on the commit.
 */
export const softwareVersion: string = "0.8.0+0.unknown";

/** The version without a commit, which the releases 91571c5 and 3e3ae24 and simulated agents report. */
export const plainVersion = "0.1.0";

/** Compares the three numbers, then the time of the commit. A version without a time is older than one with it. */
export function isOlderVersion(version: string, than: string): boolean {
  const [one, other] = [version, than].map((text) => /^(\d+)\.(\d+)\.(\d+)(?:\+(\d+))?/u.exec(text));
  const differences = [1, 2, 3, 4].map((at) => Number(one?.[at] ?? -1) - Number(other?.[at] ?? -1));
  return (differences.find((difference) => difference !== 0) ?? 0) < 0;
}

/**
 * The highest level of catalogs, policies and runs that this build reads. Agents and bolts report it, so that none is
 * sent data it would have to refuse. It rises by one with each version that adds a field or a kind to one of these. A
 * new field of a message, which older builds ignore, does not raise it.
 */
export const softwareLevel = 6;

/** The version that each level from 6 on came with. */
const laterVersions: Readonly<Record<number, string> & Record<typeof softwareLevel, string>> = { 6: "0.3.0" };

/**
 * The first version that is certain to read a level up to `softwareLevel`; the releases of 0.1.0 differ in theirs. People
 * know versions, so a message that is about a level names this.
 */
export function versionOfLevel(level: number): string {
  return laterVersions[level] ?? "0.2.0";
}
