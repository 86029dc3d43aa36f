/** The time of day by the server's clock, so that a browser whose own clock is wrong still shows true ages. */

/** The header `Date` has whole seconds, and an answer takes time, so a smaller difference says nothing. */
const skewMinMs = 5_000;

let skewMs = 0;

/** Learns the server's time from the header `Date` of an answer. */
export function setClock(date: string | null): void {
  const differenceMs = Date.parse(date ?? "") - Date.now();
  if (!Number.isNaN(differenceMs)) skewMs = Math.abs(differenceMs) < skewMinMs ? 0 : differenceMs;
}

export function serverNowMs(): number {
  return Date.now() + skewMs;
}
