/** Counts the check-ins that each bolt served in each second, to find load peaks. */

const secondUs = 1_000_000;

export class CheckInCounter<Server> {
  /** The number of check-ins, by server and then by second of the run. */
  readonly #seconds = new Map<Server, Map<number, number>>();

  add(by: Server, nowUs: number): void {
    const counts = this.#seconds.getOrInsertComputed(by, () => new Map());
    const second = Math.floor(nowUs / secondUs);
    counts.set(second, (counts.get(second) ?? 0) + 1);
  }

  /** The number of check-ins in the server's busiest second since that moment. */
  busiestSecond(server: Server, sinceUs: number): number {
    let busiestSecond = 0;
    for (const [second, count] of this.#seconds.get(server) ?? []) {
      if (second >= sinceUs / secondUs) busiestSecond = Math.max(busiestSecond, count);
    }
    return busiestSecond;
  }
}
