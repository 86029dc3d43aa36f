/** Where the picture of the spanner puts things: bolts on a ring around the origin, and their machines outside it. */

export interface Point {
  readonly x: number;
  readonly y: number;
}

/** The box of a bolt. */
export const card = { width: 136, height: 48 };
/** The grid of a bolt's machines. */
export const grid = { columns: 7, rows: 4, width: 27, height: 21 };
const gap = 8;

export class Ring {
  readonly viewBox: string;
  readonly #places: readonly Point[];
  readonly #radius: Point;

  constructor(count: number) {
    const scale = Math.max(1, count / 8);
    const radius = { x: (count > 4 ? 235 : 200) * scale, y: (count > 6 ? 165 : 150) * scale };
    // An even number of bolts stands in two columns, so that the first half faces the second.
    const turn = count % 2 === 0 ? 0.5 : 0;
    this.#radius = radius;
    this.#places = Array.from({ length: count }, (_, bolt) => {
      const angle = (2 * Math.PI * (bolt + turn)) / count;
      return { x: -radius.x * Math.sin(angle), y: -radius.y * Math.cos(angle) };
    });
    const height = grid.rows * grid.height;
    const corners = this.#places.map((_, bolt) => this.machinesCorner(bolt, grid.columns * grid.width, height));
    const left = Math.min(-400, ...corners.map(({ x }) => x)) - gap;
    const top = Math.min(-150, ...corners.map(({ y }) => y)) - gap;
    const bottom = Math.max(150, ...corners.map(({ y }) => y + height)) + gap;
    this.viewBox = `${left} ${top} ${-2 * left} ${bottom - top}`;
  }

  place(bolt: number): Point {
    return this.#places[bolt] ?? { x: 0, y: 0 };
  }

  /** The point at a share of the way from one bolt to another. */
  between(from: number, to: number, share: number): Point {
    const a = this.place(from);
    const b = this.place(to);
    return { x: a.x + (b.x - a.x) * share, y: a.y + (b.y - a.y) * share };
  }

  /** The top left corner for a block of machines of this size. */
  machinesCorner(bolt: number, width: number, height: number): Point {
    const { x, y } = this.place(bolt);
    const isBeside = Math.abs(x) > (this.#places.length > 8 ? 0.6 : 0.3) * this.#radius.x;
    const dx = isBeside ? Math.sign(x) * ((card.width + width) / 2 + gap) : 0;
    const dy = isBeside ? 0 : Math.sign(y) * ((card.height + height) / 2 + gap);
    return { x: x + dx - width / 2, y: y + dy - height / 2 };
  }
}
