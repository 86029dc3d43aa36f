/** The health checks that ask the preview of changes about the present: what would keep a machine out today. */
import type { ChangePreview } from "../../core/protocol/server-changes.ts";
import type { Finding } from "../status/finding.ts";
import { previewWarnings } from "../wording/preview-text.ts";

const checks = [
  { about: "owners", check: "owners", title: "Hostnames have no owner" },
  { about: "token-addresses", check: "token addresses", title: "An enrollment token names too few bolts" },
  { about: "machine-addresses", check: "machine addresses", title: "Machines know no bolt that is in service" },
] as const;

export const previewChecks: readonly string[] = checks.map(({ check }) => check);

const warningsNamed = 3;

/** The remedy is that of the first warning. */
export function previewFindings(preview: ChangePreview | undefined): Finding[] {
  const warnings = preview === undefined ? [] : previewWarnings(preview);
  return checks.flatMap(({ about, check, title }) => {
    const own = warnings.filter((one) => one.about === about);
    if (own[0] === undefined) return [];
    const more = own.length > warningsNamed ? [`and ${own.length - warningsNamed} more`] : [];
    const says = [...own.slice(0, warningsNamed).map((one) => one.says), ...more].join("; ");
    const count = own.reduce((sum, { names }) => sum + names.length, 0);
    return { check, result: "warning", title, says, next: own[0].next, count };
  });
}
