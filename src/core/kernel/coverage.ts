/**
 * Coverage points name the rare branches of the core, so that a campaign can say which ones its runs never reached.
 * They change nothing that the core can read, and outside the simulator nobody listens.
 */
let listener: ((name: string) => void) | null = null;

/** The name has to be a literal: `npm run generate` lists all coverage points from the source text. */
export function cover(name: string): void {
  listener?.(name);
}

export function listenToCoverage(onCover: ((name: string) => void) | null): void {
  listener = onCover;
}
