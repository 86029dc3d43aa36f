/** The check `release of NAME`: another bolt, or the other server of a pair, runs a release that is too old. */
import { boltTooOld, lastRelease } from "../../core/kernel/oldest-peer.ts";
import { codedLine } from "../../core/kernel/refusal.ts";
import { isOlderVersion } from "../../core/kernel/software-version.ts";
import type { Finding } from "../status/finding.ts";
import type { StatusJson } from "../status/status-json.ts";
import type { SpannerInputs } from "./spanner-checks.ts";

export function releaseFindings({ bolts, self }: StatusJson, { troubles }: Pick<SpannerInputs, "troubles">): Finding[] {
  const hasLastRelease = bolts.some(
    ({ version, marks }) => releaseOf(version) === lastRelease && !marks.includes("fenced"),
  );
  return bolts.flatMap(({ id, name, version, isOutOfService, linkUp }): Finding[] => {
    const about = { check: `release of ${name}`, bolt: id } as const;
    const isRefused = troubles?.get(id)?.isTooOld === true;
    // A version without numbers, as of a simulated bolt, says nothing.
    const wasTooOld = version !== null && /^\d/u.test(version) && isOlderVersion(version, lastRelease);
    if (id === self || !(isRefused || wasTooOld)) return [];
    if (isRefused || (linkUp === false && !isOutOfService)) {
      const seen = wasTooOld
        ? `it was last seen with ${releaseOf(version)}, which gets no link`
        : "it is refused a link";
      const says = `${seen} (${codedLine(boltTooOld.code, boltTooOld.message)})`;
      return [{ ...about, result: "failed", title: `${name} is too old`, says, next: boltTooOld.next }];
    }
    // For 0.7.0, which multicasts its profile in place of a hint while such a member is on its roster.
    if (!hasLastRelease || linkUp === true || !/^0\.[56]\./u.test(version ?? "")) return [];
    const says =
      `it is out of service, and was last seen with ${releaseOf(version)}. For its sake, bolts of ${lastRelease} announce new ` +
      "addresses in a form that this release does not read";
    const next = `upgrade the bolts of ${lastRelease}, or run vigocli spanner bolt remove ${name}`;
    return [{ ...about, result: "warning", title: `${name} is too old to return`, says, next }];
  });
}

function releaseOf(version: string | null): string | undefined {
  return version?.split("+")[0];
}
