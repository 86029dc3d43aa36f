/**
 * Compares numbers and versions in conditions. Both are compared by their digits as written, so even a very long number
 * loses no precision. Each comparison gives -1, 0 or 1, or null for a text that is not of its form.
 */
import { compareVersions } from "../facts.ts";

const numberForm = /^(-?)(\d+)(?:\.(\d+))?$/u;
/** A number and what follows it behind a dot or the like, as in `6.1.0-18-amd64`. A size such as `8G` is no version. */
const versionForm = /^(?!\d+\.\d+[KMGT]i?B?$)v?(\d+(?:[-+~_.].*)?)$/su;

export function numberOrder(left: string, right: string): number | null {
  const [a, b] = [left, right].map((text) => numberForm.exec(text));
  if (!a || !b) return null;
  const width = Math.max(a[3]?.length ?? 0, b[3]?.length ?? 0);
  const [x = 0n, y = 0n] = [a, b].map(([, sign = "", whole = "", fraction = ""]) =>
    BigInt(`${sign}${whole}${fraction.padEnd(width, "0")}`),
  );
  return Number(x > y) - Number(x < y);
}

/** The order in which envoys are filtered by their release and kernel, too. */
export function versionOrder(left: string, right: string): number | null {
  const [a, b] = [left, right].map((text) => versionForm.exec(text)?.[1]);
  return a === undefined || b === undefined ? null : Math.sign(compareVersions(a, b));
}

export function hasOrder(text: string): boolean {
  return (numberOrder(text, text) ?? versionOrder(text, text)) !== null;
}

/** As 3.10 and 3.9 have. 2 and 2.0 are equal numbers, and nobody means them as different versions. */
export function hasTwoOrders(left: string, right: string): boolean {
  const orders = [numberOrder(left, right), versionOrder(left, right)];
  return !orders.includes(null) && orders[0] !== orders[1] && left.includes(".") && right.includes(".");
}
