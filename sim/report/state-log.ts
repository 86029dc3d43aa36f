/** The state of every bolt through a run, kept as the changes of each field. */
import type { Bolt } from "../../src/core/bolt/bolt.ts";
import type { BoltReport, StatusReport } from "../../src/core/protocol/status.ts";
import { policyText } from "../scenario/publish.ts";
import type { SimProcess } from "../world/process.ts";
import type { SimWorld } from "../world/world.ts";
import type { FaultLanes } from "./fault-lanes.ts";
import { acceptField, type BoltHistory, type Changes } from "./history.ts";
import type { Wording } from "./wording.ts";

/** Ages are whole milliseconds, so the moment of one beacon seems to move by this much. */
const roundingUs = 1_000;

export class StateLog {
  readonly states: BoltHistory[] = [];
  readonly #world: SimWorld;
  readonly #wording: Wording;
  readonly #faults: FaultLanes;
  /** The digest of each bolt's roster at its last sample. */
  readonly #digests: (string | null)[] = [];
  /** For each bolt, the next moment at which one of its peers turns stale without any event. */
  readonly #staleAtUs: number[] = [];
  readonly #epochs: number[] = [];
  #atUs = 0;
  #event = 0;

  constructor(world: SimWorld, wording: Wording, faults: FaultLanes) {
    this.#faults = faults;
    this.#world = world;
    this.#wording = wording;
  }

  /** Records what time alone has changed before a moment. */
  passTime(untilUs: number): void {
    for (const process of this.#world.processes) {
      const nextUs = (): number => this.#staleAtUs[process.index] ?? Infinity;
      while (nextUs() < untilUs) this.sample(process, nextUs(), 0);
    }
  }

  sample(process: SimProcess, atUs: number, event: number): void {
    this.#atUs = atUs;
    this.#event = event;
    const state = (this.states[process.index] ??= { fields: {}, peers: {}, heard: {}, links: {}, rows: {} });
    const bolt = process.bolt();
    const running = bolt === null ? "down" : process.isPaused() ? "paused" : "running";
    const hasRestarted = bolt !== null && (this.#epochs[process.index] ?? process.epoch()) !== process.epoch();
    if (bolt !== null) this.#epochs[process.index] = process.epoch();
    // A restart within one event does not change the text, so it needs an entry of its own.
    if (hasRestarted) state.fields["process"]?.push([atUs, event, this.#wording.intern(running)]);
    else this.#setText(state.fields, "process", running);
    this.#staleAtUs[process.index] = Infinity;
    if (bolt === null) return;
    const status = bolt.view(process.clock.monotonic(atUs));
    for (const [name, text] of Object.entries(fieldsOf(status, bolt, process))) this.#setText(state.fields, name, text);
    this.#samplePeers(process.index, state, status);
    if (this.#digests[process.index] === status.digest) return;
    this.#digests[process.index] = status.digest;
    const held = new Set(bolt.roster.image().rows.flatMap((row) => this.#wording.rowTopic(row) ?? []));
    for (const topic of [...held, ...Object.keys(state.rows).map(Number)])
      this.#set(state.rows, topic, Number(held.has(topic)));
  }

  #samplePeers(own: number, { peers, heard, links }: BoltHistory, status: StatusReport): void {
    const gone = new Set(Object.keys(peers).map(Number));
    for (const peer of status.bolts) {
      const index = this.#world.byId(peer.id)?.index;
      if (index === undefined || peer.id === status.self) continue;
      gone.delete(index);
      this.#setText(peers, index, peerText(peer));
      const obstacle = peer.linkUp === false ? (this.#faults.obstacle(own, index) ?? "none had been dialed yet") : "";
      this.#setText(links, index, obstacle);
      const heardUs = peer.ageMs === null ? -1 : Math.max(0, this.#atUs - peer.ageMs * 1_000);
      this.#set(heard, index, heardUs, roundingUs);
      if (peer.ageMs === null || peer.ageMs > peer.staleAfterMs) continue;
      const staleUs = this.#atUs + (peer.staleAfterMs - peer.ageMs) * 1_000 + roundingUs;
      this.#staleAtUs[own] = Math.min(this.#staleAtUs[own] ?? Infinity, staleUs);
    }
    for (const index of gone) for (const all of [peers, links]) this.#setText(all, index, "");
  }

  #setText(all: Changes, key: string | number, text: string): void {
    const last = all[key]?.at(-1);
    if (last === undefined || this.#wording.texts[last[2]] !== text) this.#set(all, key, this.#wording.intern(text));
  }

  #set(all: Changes, key: string | number, value: number, tolerance = 0): void {
    const changes = (all[key] ??= []);
    if (Math.abs((changes.at(-1)?.[2] ?? Infinity) - value) > tolerance) changes.push([this.#atUs, this.#event, value]);
  }
}

/** The texts of the panel "State", by the name of their field. Empty texts are not shown. */
function fieldsOf(status: StatusReport, bolt: Bolt, { config, name }: SimProcess): Record<string, string> {
  const { phase, phaseWhy, policy, licence, digest, multicastWorks } = status;
  const own = status.bolts.find(({ id }) => id === status.self);
  const { envoys, ...others } = bolt.counters();
  const counts = Object.entries(others).flatMap(([what, count]) => (count === 0 ? [] : `${count} ${what}`));
  return {
    phase: phaseWhy === "" || phaseWhy === phase ? phase : `${phase}: ${phaseWhy}`,
    marks: own?.marks.filter((mark) => mark !== "this bolt").join(", ") ?? "",
    disk: status.storeFailed === null ? "" : `failed: ${status.storeFailed}`,
    roster: digest === null ? "" : `${status.rows} rows, ${status.bolts.length} bolts, digest ${digest.slice(0, 8)}`,
    patterns: own?.patterns.join(", ") ?? "",
    policy: policy === null ? "none" : `version ${policy.version}: ${policyText(bolt.policy?.policy ?? null)}`,
    [acceptField]: config.policyAccept === null ? "" : [...new Set([name, ...config.policyAccept])].join(", "),
    envoys: [envoys, ...counts].join(", "),
    license: `${licence.stage}, ${licence.counted} of ${licence.nodes} envoys`,
    multicast: multicastWorks === null ? "" : multicastWorks ? "works" : "does not work",
    "open invites": String(status.openInvites || ""),
    "contested claims": String(status.contested.length || ""),
    alarms: status.alarms.map(({ kind }) => kind).join(", "),
    undone: status.undone.map(({ says }) => says).join("; "),
    standby: status.bolts.find(({ id }) => id === status.standbys?.[status.self ?? ""])?.name ?? "",
  };
}

function peerText({ marks, heardBy, counters }: BoltReport): string {
  return `${marks.join(", ") || "fresh"}${heardBy === "none" ? "" : `, by ${heardBy}`}, ${counters.envoys} envoys`;
}
