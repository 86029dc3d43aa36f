/** The check `release of NAME`: another bolt, or the other server of a pair, runs a release that is too old. */
import { boltTooOld, lastRelease, oldestLinked } from "../../core/kernel/oldest-peer.ts";
import { codedLine } from "../../core/kernel/refusal.ts";
import { isOlderVersion } from "../../core/kernel/software-version.ts";
import type { Finding } from "../status/finding.ts";
import type { StatusJson } from "../status/status-json.ts";
import type { SpannerInputs } from "./spanner-checks.ts";

export function releaseFindings({ bolts, self }: StatusJson, { troubles }: Pick<SpannerInputs, "troubles">): Finding[] {
  return bolts.flatMap((bolt): Finding[] => {
    const { id, name, version, marks } = bolt;
    const about = { check: `release of ${name}`, bolt: id } as const;
    const release = version?.split("+")[0];
    const isRefused = troubles?.get(id)?.isTooOld === true;
    if (id === self || (marks.includes("fenced") && !isRefused)) return [];
    const wasTooOld = isBefore(version, oldestLinked);
    if (isRefused || (wasTooOld && bolt.linkUp === false)) {
      const seen = wasTooOld ? `it was last seen with ${release}, which gets no link` : "it is refused a link";
      const says = `${seen} (${codedLine(boltTooOld.code, boltTooOld.message)})`;
      return [{ ...about, result: "failed", title: `${name} is too old`, says, next: boltTooOld.next }];
    }
    if (!isBefore(version, lastRelease)) return [];
    const says = `it runs ${release}, and this release is made to run only beside ${lastRelease}`;
    return [
      { ...about, result: "warning", title: `${name} needs an upgrade`, says, next: `upgrade vigosrv on ${name}` },
    ];
  });
}

/** A version without numbers, as of a simulated bolt, says nothing. */
function isBefore(version: string | null, release: string): boolean {
  return version !== null && /^\d/u.test(version) && isOlderVersion(version, release);
}
