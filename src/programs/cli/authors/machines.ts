/** Counts the machines of the fleet by whether they check signatures, and by which list of authors they follow. */
import type { EnvoyJson } from "../../../adapters/status/envoy-json.ts";
import { parsePin } from "../../../core/authors/release.ts";
import type { SignedPosition } from "../../../core/authors/position.ts";
import { signedLevel, signingLimits } from "../../../core/policy/signing.ts";
import type { Session } from "../session.ts";
import { Refused } from "../../../adapters/os/refused.ts";
import { askAllEnvoys } from "../envoys/envoy-filter.ts";

/** The first few hostnames, and how many there are. */
export interface MachineGroup {
  readonly count: number;
  readonly hostnames: readonly string[];
}

export interface MachineCounts {
  /** They follow the live list of authors. */
  readonly checking: MachineGroup;
  /** The live list has not reached them. */
  readonly behind: MachineGroup;
  /** They follow a list that is no predecessor of the live one. */
  readonly otherList: MachineGroup;
  /** Their agent is too old to check signatures. */
  readonly tooOld: MachineGroup;
  /** Their bolt has not heard from them since it started, or did not answer. */
  readonly unknown: MachineGroup;
}

const namedMax = 5;

/** `missing` names the bolts that did not answer. Their machines are counted only as far as a copy has them. */
export async function countMachines(
  session: Session,
  live: SignedPosition | null,
): Promise<MachineCounts & { readonly missing: readonly string[] }> {
  const { envoys, missing } = await askAllEnvoys(session, { source: "fanout" });
  const kindOf = ({ agent }: EnvoyJson): keyof MachineCounts | "off" => {
    if (agent === null || agent === undefined) return "unknown";
    if (agent.level < signedLevel) return "tooOld";
    const list = parsePin(agent.authors ?? "")?.list;
    if (list === undefined) return live?.isOn === true ? "behind" : "off";
    if (list === live?.list) return live.isOn ? "checking" : "off";
    return live?.lists.includes(list) === true ? "behind" : "otherList";
  };
  const group = (kind: keyof MachineCounts): MachineGroup => {
    const found = envoys.filter((one) => kindOf(one) === kind);
    return { count: found.length, hostnames: found.slice(0, namedMax).map(({ hostname }) => hostname) };
  };
  return {
    checking: group("checking"),
    behind: group("behind"),
    otherList: group("otherList"),
    tooOld: group("tooOld"),
    unknown: group("unknown"),
    missing,
  };
}

/**
 * A policy carries only the newest lists of authors, and a machine needs every list since its own to follow. Refuses a
 * change that would drop a list which some machine still follows, or may follow.
 */
export async function requireFollowers(session: Session, lists: readonly { readonly hash: string }[]): Promise<void> {
  const dropped = lists.slice(0, -signingLimits.lists).map(({ hash }) => hash);
  if (dropped.length === 0) return;
  const { envoys } = await askAllEnvoys(session, { source: "fanout" });
  const left = envoys.filter(({ agent }) => !agent || dropped.includes(parsePin(agent.authors ?? "")?.list ?? ""));
  if (left.length === 0) return;
  const hostnames = left.slice(0, namedMax).map(({ hostname }) => hostname);
  throw new Refused({
    code: "AUTHORS_INVALID",
    message: `A machine can miss ${signingLimits.lists - 1} changes of the list, and with this change some may miss more.`,
    value: groupText({ count: left.length, hostnames }, "far behind or not heard"),
    next: "wait for these machines to check in, or add --force and then run `vigo authors reset` on each",
  });
}

/** `2 behind (web-1, web-2)`. */
export function groupText({ count, hostnames }: MachineGroup, what: string): string {
  return `${count} ${what}${count === 0 ? "" : ` (${hostnames.join(", ")}${count > hostnames.length ? ", ..." : ""})`}`;
}
