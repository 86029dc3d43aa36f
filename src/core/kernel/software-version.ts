/**
 * The version of this build, such as 0.1.0+20261225072103.g3e3ae24e, which .ci/version.mjs writes here once the
 * programs are joined. The core is told it by its host and never reads it, so no simulation depends on the commit.
 */
export const softwareVersion: string = "0.1.0+0.unknown";

/** What builds called themselves before versions named a commit, and simulated agents still do. */
export const plainVersion = "0.1.0";

/** By the three numbers, then by the time of the commit; what has none is older than what has. */
export function isOlderVersion(version: string, than: string): boolean {
  const [one, other] = [version, than].map((text) => /^(\d+)\.(\d+)\.(\d+)(?:\+(\d+))?/u.exec(text));
  const differences = [1, 2, 3, 4].map((at) => Number(one?.[at] ?? -1) - Number(other?.[at] ?? -1));
  return (differences.find((difference) => difference !== 0) ?? 0) < 0;
}

/**
 * The highest level of catalogs, policies and runs that this build reads. Agents and bolts report it, so that none is
 * sent data it would have to refuse. It rises by one with each version that adds a field or a kind to one of these. A
 * new field of a message, which older builds ignore, is no reason.
 */
export const softwareLevel = 5;
