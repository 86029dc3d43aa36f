/** How a part of `vigosim bench` reports its figures, and the statistics that the parts share. */

/** Hands over one figure, which is printed at once. The name is its key in the JSON output. */
export type Report = (name: string, value: number, unit: string) => void;

/** The middle value; the lower of the two when their number is even. */
export function medianOf(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[(values.length - 1) >> 1] ?? NaN;
}

/** The value that has this share of all values below it; a share of 1 gives the largest. */
export function quantileOf(values: readonly number[], share: number): number {
  return values.toSorted((a, b) => a - b)[Math.min(values.length - 1, Math.floor(values.length * share))] ?? NaN;
}

/** How long the work takes, in ms. */
export function timed(work: () => unknown): number {
  const startMs = performance.now();
  work();
  return performance.now() - startMs;
}

/** The results of `count` calls, each of which is given its number. */
export function repeated<T>(count: number, make: (at: number) => T): T[] {
  return Array.from({ length: count }, (_, at) => make(at));
}

/** Returns a function that times some work `runs` times, and reports the median in ms under the given name. */
export function medianTimer(report: Report, runs: number): (name: string, work: () => unknown) => void {
  return (name, work) => report(name, medianOf(repeated(runs, () => timed(work))), "ms");
}
