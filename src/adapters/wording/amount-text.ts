/** Ages, counts and ids as people read them: short, with a unit, never more precise than useful. */

const units: readonly (readonly [limitMs: number, unitMs: number, unit: string])[] = [
  [1_000, 1, "ms"],
  [120_000, 1_000, "s"],
  [7_200_000, 60_000, "min"],
  [172_800_000, 3_600_000, "h"],
  [Number.POSITIVE_INFINITY, 86_400_000, "d"],
];

/** `350 ms`, `12 s`, `3 min`, `5 h`, `4 d`; whole units, rounded down; `-` for an age that nobody knows. */
export function ageText(ageMs: number | null): string {
  if (ageMs === null || !Number.isFinite(ageMs)) return "-";
  const age = Math.max(0, Math.floor(ageMs));
  const [, unitMs = 1, unit = "ms"] = units.find(([limitMs]) => age < limitMs) ?? [];
  return `${Math.floor(age / unitMs)} ${unit}`;
}

/** `just now`, `20 s ago`, `4 min ago`, or `in 3 d` for a negative age. Seconds go in tens, so that a list is calm. */
export function relativeText(ageMs: number): string {
  const spanMs = Math.floor(Math.abs(ageMs) / 10_000) * 10_000;
  if (spanMs === 0) return "just now";
  const span = spanMs >= 60_000 && spanMs < 120_000 ? "1 min" : ageText(spanMs);
  return ageMs < 0 ? `in ${span}` : `${span} ago`;
}

/** A clock's difference to ours, with its sign. */
export function skewText(skewMs: number | null): string {
  if (skewMs === null) return "-";
  return `${skewMs < 0 ? "-" : "+"}${ageText(Math.abs(skewMs))}`;
}

/** `1 row`, `2 rows`: a count with its word. */
export function countText(count: number, word: string): string {
  return `${count} ${word}${count === 1 ? "" : "s"}`;
}

/** `2.5 of 6.0 MiB`, or `120 of 400 KiB`: how much of something has come. */
export function progressText(bytes: number, totalBytes: number): string {
  if (totalBytes < 1_048_576) return `${Math.floor(bytes / 1_024)} of ${Math.ceil(totalBytes / 1_024)} KiB`;
  return `${(Math.floor(bytes / 104_857.6) / 10).toFixed(1)} of ${(totalBytes / 1_048_576).toFixed(1)} MiB`;
}

/** The first of `count` names; `...` stands for the others. */
export function namesText(names: readonly string[], count: number): string {
  return [...names, ...(count > names.length ? ["..."] : [])].join(", ");
}

/** `0.1.0 3e3ae24e` for `0.1.0+20261225072103.g3e3ae24e`: the release and its commit. */
export function shortVersion(version: string): string {
  return version.replace(/\+\d+\.g/u, " ");
}

/** The first ten digits of an id, which are enough to distinguish it; `-` for none. */
export function shortId(id: string | null): string {
  return id === null || id === "" ? "-" : id.slice(0, 10);
}

/** `0.4 ms` or `212 ms`; `-` for one that nobody knows. */
export function roundTripText(roundTripMs: number | null = null): string {
  return roundTripMs === null ? "-" : `${roundTripMs} ms`;
}
