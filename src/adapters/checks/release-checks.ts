/** The check `release of NAME`: another bolt, or the other server of a pair, runs a release that is too old. */
import { boltTooOld, lastRelease, oldestLinked } from "../../core/kernel/oldest-peer.ts";
import { codedLine } from "../../core/kernel/refusal.ts";
import { isOlderVersion } from "../../core/kernel/software-version.ts";
import type { Finding } from "../status/finding.ts";
import type { BoltJson, StatusJson } from "../status/status-json.ts";

/** Why links do not come up, by the key of the peer. */
interface Troubles {
  readonly troubles?: ReadonlyMap<string, { readonly why: string }>;
}

/** Whether that bolt is refused a link. One that has never had a link is known only by the refusal. */
export function isTooOldToLink({ id, linkUp, version }: BoltJson, { troubles }: Troubles): boolean {
  if (linkUp !== false) return false;
  return troubles?.get(id)?.why.includes(boltTooOld.message) === true || isBefore(version, oldestLinked);
}

export function releaseFindings({ bolts, self }: StatusJson, inputs: Troubles): Finding[] {
  const others = bolts.filter(({ id, marks }) => id !== self && !marks.includes("fenced"));
  return others.flatMap((bolt): Finding[] => {
    const { id, name, version } = bolt;
    const about = { check: `release of ${name}`, bolt: id } as const;
    const release = version?.split("+")[0];
    if (isTooOldToLink(bolt, inputs)) {
      const runs = isBefore(version, oldestLinked) ? `runs ${release}` : "is too old";
      const says = `it ${runs}, and gets no link (${codedLine(boltTooOld.code, boltTooOld.message)})`;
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
