/**
 * Marks name the rare branches of the core, so that a campaign can say which ones its runs never reached. A mark
 * changes nothing that the core can read, and outside the simulator nobody listens.
 */
let listener: ((name: string) => void) | null = null;

/** The name has to be a literal: `npm run generate` lists all marks from the source text. */
export function mark(name: string): void {
  listener?.(name);
}

export function listenToMarks(onMark: ((name: string) => void) | null): void {
  listener = onMark;
}
