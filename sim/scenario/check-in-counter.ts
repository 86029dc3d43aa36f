/** Counts the check-ins that each bolt served in each second, to find load peaks. */

const secondUs = 1_000_000;

export class CheckInCounter<Server> {
  /** By second, counted from the beginning. */
  readonly #seconds = new Map<Server, Map<number, number>>();

  add(by: Server, nowUs: number, count = 1): void {
    const counts = this.#seconds.get(by) ?? new Map<number, number>();
    this.#seconds.set(by, counts);
    const second = Math.floor(nowUs / secondUs);
    counts.set(second, (counts.get(second) ?? 0) + count);
  }

  /** The check-ins of the busiest second since then. */
  busiestSecond(process: Server, sinceUs: number): number {
    let busiestSecond = 0;
    for (const [second, count] of this.#seconds.get(process) ?? []) {
      if (second >= sinceUs / secondUs) busiestSecond = Math.max(busiestSecond, count);
    }
    return busiestSecond;
  }
}
