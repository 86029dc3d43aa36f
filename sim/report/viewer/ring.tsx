/** Where the picture of the spanner puts things: bolts on a ring around the origin, and their machines outside it. */
import type { History } from "../history.ts";

export interface Point {
  readonly x: number;
  readonly y: number;
}

/** The box of a bolt. */
export const card = { width: 136, height: 48 };
/** The grid of a bolt's machines. */
export const grid = { columns: 7, rows: 4, width: 27, height: 21 };
const gap = 8;

/** How many columns a block of so many tiles has. */
export function columnsFor(tiles: number): number {
  return Math.min(tiles, Math.ceil(Math.sqrt(1.7 * tiles)));
}

export class Ring {
  readonly viewBox: string;
  readonly width: number;
  readonly height: number;
  readonly #places: readonly Point[];
  readonly #radius: Point;

  constructor({ bolts: { length: count }, machines }: History) {
    const scale = Math.max(1, count / 8);
    const radius = { x: (count > 4 ? 235 : 180) * scale, y: (count > 6 ? 165 : 125) * scale };
    // An even number of bolts stands in two columns, so that the first half faces the second.
    const turn = count % 2 === 0 ? 0.5 : 0;
    this.#radius = radius;
    this.#places = Array.from({ length: count }, (_, bolt) => {
      const angle = (2 * Math.PI * (bolt + turn)) / count;
      return { x: -radius.x * Math.sin(angle), y: -radius.y * Math.cos(angle) };
    });
    // Each bolt gets room for all machines that it ever has, so that the picture keeps its size through the run.
    const extents = this.#places.flatMap((place, bolt) => {
      const ever = machines.filter((track) => track.some((state) => state.bolt === bolt)).length;
      const tiles = Math.min(ever, grid.columns * grid.rows);
      const width = columnsFor(tiles) * grid.width;
      // Fewer tiles have fewer columns, and so may need a row more.
      const rows = Array.from({ length: tiles }, (_, at) => Math.ceil((at + 1) / columnsFor(at + 1)));
      const height = Math.max(0, ...rows) * grid.height;
      return [
        { x: place.x - card.width / 2, y: place.y - card.height / 2, ...card },
        { ...this.machinesCorner(bolt, width, height), width, height },
      ];
    });
    const top = Math.min(0, ...extents.map(({ y }) => y)) - 2 * gap;
    this.width = 2 * (Math.max(0, ...extents.flatMap(({ x, width }) => [-x, x + width])) + gap);
    this.height = Math.max(0, ...extents.map(({ y, height }) => y + height)) + 2 * gap - top;
    this.viewBox = `${-this.width / 2} ${top} ${this.width} ${this.height}`;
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
