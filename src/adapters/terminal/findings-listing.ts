/** The checks of `doctor` as a table. */
import { checkName } from "../status/check-names.ts";
import type { Finding } from "../status/finding.ts";
import type { Column, Listing } from "./listing.ts";

const columns: readonly Column<Finding>[] = [
  { name: "CHECK", of: ({ check }) => checkName(check) },
  {
    name: "RESULT",
    of: ({ result }) => result,
    tone: ({ result }) => (result === "ok" ? "good" : result === "warning" ? "warning" : "bad"),
  },
  { name: "SAYS", of: ({ says }) => says },
  { name: "NEXT", of: ({ next }) => next },
];

export function findingsListing(findings: readonly Finding[]): Listing<Finding> {
  return {
    rows: findings,
    columns,
    nameOf: ({ check }) => check,
    json: (rows) => ({ healthy: findings.every(({ result }) => result !== "failed"), findings: rows }),
    changeKey: findings.map(({ check, result }) => `${check} ${result}`).join(", "),
  };
}
