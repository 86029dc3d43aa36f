/**
 * Times how soon bolts mark one that they can no longer reach, in a simulated run or on real processes. Each pair of a
 * watching bolt and a silent one gives one time for each mark. A silence that ends before its mark gives none.
 */
import type { BoltReport } from "../../src/core/protocol/status.ts";
import type { Sample } from "./figures.ts";

export type SilenceMark = "link down" | "stale";

/** What the status of a bolt says about another one. */
export type PeerSeen = Pick<BoltReport, "marks" | "ageMs" | "staleAfterMs"> & { readonly id: string };

interface Silence {
  readonly sinceUs: number;
  readonly awaited: Set<SilenceMark>;
  /** The last moment at which the mark `stale` was seen to be missing. */
  freshUs: number;
}

/** A heartbeat may be on its way for so long. One that comes later shows that the bolt is still heard by multicast. */
const onItsWayUs = 1_000_000;

export class Silences<Bolt extends { readonly name: string; readonly id: string }> {
  readonly #ended: Record<SilenceMark, Sample[]> = { "link down": [], stale: [] };
  /** By the watching bolt, and then by the silent one. */
  readonly #open = new Map<Bolt, Map<Bolt, Silence>>();

  /** Begins to wait for the marks that the watcher does not show yet. `seen` is its status from before the silence. */
  onSilent(watcher: Bolt, silent: readonly Bolt[], seen: readonly PeerSeen[], nowUs: number): void {
    const open = this.#open.get(watcher) ?? new Map<Bolt, Silence>();
    for (const bolt of silent) {
      const marks = seen.find(({ id }) => id === bolt.id)?.marks;
      if (marks === undefined || marks.includes("never heard") || bolt.id === watcher.id) continue;
      const awaited = new Set((["link down", "stale"] as const).filter((mark) => !marks.includes(mark)));
      if (awaited.size > 0) open.set(bolt, { sinceUs: nowUs, awaited, freshUs: nowUs });
    }
    if (open.size > 0) this.#open.set(watcher, open);
  }

  /** Forgets the silences that are over. */
  keep(goesOn: (watcher: Bolt, silent: Bolt) => boolean): void {
    for (const [watcher, open] of this.#open) {
      for (const silent of open.keys()) if (!goesOn(watcher, silent)) open.delete(silent);
      if (open.size === 0) this.#open.delete(watcher);
    }
  }

  awaitsMarkOf(watcher: Bolt): boolean {
    return this.#open.has(watcher);
  }

  /** The bolts of which a mark is awaited; with `mark`, of which that one is. */
  watchers(mark?: SilenceMark): Bolt[] {
    return [...this.#open].flatMap(([watcher, open]) =>
      mark === undefined || [...open.values()].some(({ awaited }) => awaited.has(mark)) ? [watcher] : [],
    );
  }

  /** Reads the marks in a status. Returns the first moment at which a silent bolt may become stale there. */
  look(watcher: Bolt, seen: readonly PeerSeen[], nowUs: number): number {
    const open = this.#open.get(watcher);
    let dueUs = Infinity;
    for (const [silent, silence] of open ?? []) {
      const { sinceUs, awaited } = silence;
      const peer = seen.find(({ id }) => id === silent.id);
      const end = (mark: SilenceMark, atUs: number): void => {
        if (awaited.delete(mark)) this.#ended[mark].push(sampleOf(watcher, silent, sinceUs, atUs - sinceUs));
      };
      if (peer === undefined) awaited.clear();
      else {
        const heardUs = nowUs - 1_000 * (peer.ageMs ?? Infinity);
        const staleUs = heardUs + 1_000 * peer.staleAfterMs;
        if (peer.marks.includes("link down")) end("link down", nowUs);
        // No event sets this mark. The age of the heartbeat tells when it appeared between two looks.
        if (peer.marks.includes("stale")) end("stale", Math.min(nowUs, Math.max(silence.freshUs, staleUs)));
        else if (heardUs > sinceUs + onItsWayUs) awaited.delete("stale");
        silence.freshUs = nowUs;
        if (awaited.has("stale")) dueUs = Math.min(dueUs, staleUs);
      }
      if (awaited.size === 0) open?.delete(silent);
    }
    if (open?.size === 0) this.#open.delete(watcher);
    return dueUs;
  }

  samples(mark: SilenceMark): Sample[] {
    const open = [...this.#open].flatMap(([watcher, silences]) =>
      [...silences].flatMap(([silent, { sinceUs, awaited }]) =>
        awaited.has(mark) ? sampleOf(watcher, silent, sinceUs, Infinity) : [],
      ),
    );
    return [...this.#ended[mark], ...open];
  }
}

function sampleOf(watcher: { name: string }, silent: { name: string }, atUs: number, afterUs: number): Sample {
  return { what: `${silent.name} as seen by ${watcher.name}`, atUs, afterUs };
}
