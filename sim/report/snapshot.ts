/** What the picture of the spanner shows at a moment of a recorded run: rosters, bolts, links and machines. */
import { append } from "../../src/core/kernel/collections.ts";
import { changeAt, countUntil, textAt, type History, type LinkFault, type MachineState } from "./history.ts";

/** Members that hold the same roster. */
export interface RosterGroup {
  /** `A` for the largest group, then `B` and so on. Of two equal groups, that with the first bolt comes first. */
  readonly letter: string;
  readonly bolts: readonly number[];
}

/** A member that is down counts with the roster that it had last, until the others have removed it. */
export function rosterGroups(history: History, atUs: number): RosterGroup[] {
  const byDigest = new Map<string, number[]>();
  history.states.forEach(({ digests }, bolt) => {
    const digest = textAt(history, digests, atUs);
    if (digest !== "" && !isRemovedWhileDown(history, bolt, atUs)) append(byDigest, digest, bolt);
  });
  return [...byDigest.values()]
    .sort((a, b) => b.length - a.length)
    .map((bolts, at) => ({ letter: at < 26 ? String.fromCodePoint(65 + at) : "…", bolts }));
}

/** Such a bolt cannot learn of its removal, so only the running members that once knew it can tell. */
export function isRemovedWhileDown(history: History, bolt: number, atUs: number): boolean {
  if (fieldAt(history, bolt, "process", atUs) !== "down") return false;
  const observers = history.states.filter(
    ({ digests, peers }, other) =>
      fieldAt(history, other, "process", atUs) === "running" &&
      textAt(history, digests, atUs) !== "" &&
      changeAt(peers[bolt], atUs) !== undefined,
  );
  return observers.length > 0 && observers.every(({ peers }) => textAt(history, peers[bolt], atUs) === "");
}

/** Whether both bolts run, and each has the other as a peer that is not stale. */
export function areInTouch(history: History, a: number, b: number, atUs: number): boolean {
  const hears = (own: number, peer: number): boolean => {
    const seen = textAt(history, history.states[own]?.peers[peer], atUs);
    return fieldAt(history, own, "process", atUs) === "running" && seen !== "" && !isSilent(seen);
  };
  return hears(a, b) && hears(b, a);
}

function isSilent(peerText: string): boolean {
  return /stale|never heard/u.test(peerText);
}

/** The topics of the rows that a group lacks and another one holds, newest first. */
export function lackedRows(history: History, group: RosterGroup, all: readonly RosterGroup[], atUs: number): number[] {
  const holds = ({ bolts: [bolt = 0] }: RosterGroup, topic: number): boolean =>
    changeAt(history.states[bolt]?.rows[topic], atUs)?.[2] === 1;
  const topics = [...history.topics.keys()].reverse();
  return topics.filter((topic) => !holds(group, topic) && all.some((other) => holds(other, topic)));
}

export function fieldAt(history: History, bolt: number, field: string, atUs: number): string {
  return textAt(history, history.states[bolt]?.fields[field], atUs);
}

/** The peers that a bolt takes for stale, or has not heard since it started. */
export function stalePeers(history: History, bolt: number, atUs: number): number[] {
  const peers = Object.entries(history.states[bolt]?.peers ?? {});
  return peers.flatMap(([peer, changes]) => (isSilent(textAt(history, changes, atUs)) ? Number(peer) : []));
}

export function linkFaultsAt({ links }: History, atUs: number): LinkFault[] {
  return links.filter(({ fromUs, untilUs }) => fromUs <= atUs && atUs < (untilUs ?? Infinity));
}

/** Whether the fault strikes messages from one bolt to another. */
export function strikes(fault: LinkFault, from: number, to: number): boolean {
  return (fault.from?.includes(from) ?? true) && (fault.to?.includes(to) ?? true);
}

/** The faults of a link, in either direction. */
export function faultsBetween(faults: readonly LinkFault[], a: number, b: number): LinkFault[] {
  return faults.filter((fault) => strikes(fault, a, b) || strikes(fault, b, a));
}

export function machinesAt({ machines }: History, atUs: number): MachineState[] {
  return machines.flatMap((track) => track[countUntil(track, atUs, (state) => state.atUs) - 1] ?? []);
}

/** The moments at which anything in the picture changes, apart from messages, in order. */
export function changeMoments(history: History): number[] {
  const { states, links, machines, story, violations, texts } = history;
  const ofBolts = states.flatMap(({ digests, fields, peers }) => [
    ...digests,
    ...["process", "phase", "marks", "policy", "rollout", "other spanners"].flatMap((field) => fields[field] ?? []),
    ...Object.values(peers).flatMap((changes) => {
      const isStale = (at: number): boolean => isSilent(texts[changes[at]?.[2] ?? -1] ?? "");
      return changes.filter((_, at) => isStale(at) !== isStale(at - 1));
    }),
  ]);
  const moments = new Set([
    history.fromUs,
    ...ofBolts.map(([atUs]) => atUs),
    ...links.flatMap(({ fromUs, untilUs }) => [fromUs, untilUs ?? fromUs]),
    ...[...machines.flat(), ...story, ...violations].map(({ atUs }) => atUs),
  ]);
  return [...moments].filter((us) => us >= history.fromUs && us <= history.untilUs).sort((a, b) => a - b);
}
