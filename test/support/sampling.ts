/**
 * Properties get the same values in every run, so a fifth of them is enough for every day. All are tried with
 * VIGO_THOROUGH=1, which `npm run test:all` sets, and with a PROPERTY_SEED, as in `npm run fuzz`.
 */

export const isThorough = process.env["VIGO_THOROUGH"] === "1" || process.env["PROPERTY_SEED"] !== undefined;

/** How many of `count` random cases are tried. */
export function sampled(count: number): number {
  return isThorough ? count : Math.ceil(count / 5);
}
