/** The part of a page's address after the `#`. It names what the reader is looking at, and is sent to no server. */

/** Browsers refuse to change the address more than about three times a second. */
const restMs = 350;
let waiting: URLSearchParams | null = null;

export function readAddress(): URLSearchParams {
  return new URLSearchParams(location.hash.slice(1));
}

/** The moment in the address, µs; null if it has none. */
export function momentIn(address: URLSearchParams): number | null {
  const seconds = Number.parseFloat(address.get("at") ?? "");
  return Number.isFinite(seconds) ? Math.round(seconds * 1e6) : null;
}

/** Replaces the address soon, without an entry in the browser's history. Returns the whole new address. */
export function writeAddress(atUs: number, fields: Readonly<Record<string, string>>): string {
  if (waiting === null) setTimeout(flush, restMs, location.hash);
  waiting = new URLSearchParams({ at: String(atUs / 1e6), ...fields });
  return new URL(`#${waiting.toString()}`, location.href).href;
}

/** An address that the reader has entered meanwhile stays. */
function flush(hashBefore: string): void {
  if (location.hash === hashBefore) history.replaceState(null, "", `#${waiting?.toString() ?? ""}`);
  waiting = null;
}
