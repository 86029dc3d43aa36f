/**
 * The time axis of a space-time diagram. Quiet stretches are shortened, because a message takes a millisecond and the
 * next one is sent after seconds: order is kept, distance only roughly.
 */

const stepPixels = 5;
/** Pixels for each doubling of a pause. */
const doublingPixels = 2;

export class TimeAxis {
  readonly #moments: readonly number[];
  readonly #places: readonly number[];

  /** Takes moments in µs, in any order. */
  constructor(moments: readonly number[]) {
    this.#moments = [...new Set(moments)].sort((a, b) => a - b);
    const places: number[] = [];
    for (const [at, moment] of this.#moments.entries()) {
      const pauseUs = moment - (this.#moments[at - 1] ?? moment);
      // The number of binary digits grows with the logarithm.
      const doublings = Math.floor(pauseUs / 100).toString(2).length;
      places.push((places.at(-1) ?? 0) + (at === 0 ? 0 : stepPixels + doublings * doublingPixels));
    }
    this.#places = places;
  }

  get width(): number {
    return this.#places.at(-1) ?? 0;
  }

  /** The position of a moment on the axis, in pixels; for an unknown moment, that of the next known one. */
  place(moment: number): number {
    let low = 0;
    let high = this.#moments.length - 1;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.#moments[middle] ?? 0) < moment) low = middle + 1;
      else high = middle;
    }
    return this.#places[low] ?? 0;
  }

  /** Moments to write on the axis, at least so many pixels apart. */
  ticks(apartPixels: number): readonly { readonly moment: number; readonly place: number }[] {
    let last = -Infinity;
    return this.#moments.flatMap((moment, at) => {
      const place = this.#places[at] ?? 0;
      if (place - last < apartPixels) return [];
      last = place;
      return [{ moment, place }];
    });
  }
}
