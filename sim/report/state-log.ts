/**
 * Records the state of every simulated bolt through a run, so that the HTML report can show it for any moment. A bolt
 * is sampled after each event that may have changed it, and only the differences are kept: each field has a list of
 * changes `[atUs, event, value]`. A value that is a text is stored as its index in `Wording.texts`.
 */
import { haltText } from "../../src/adapters/status/rollout-text.ts";
import type { Bolt } from "../../src/core/bolt/bolt.ts";
import type { BoltReport, StatusReport } from "../../src/core/protocol/status.ts";
import { claimTexts } from "../../src/core/roster/rest.ts";
import { policyText } from "../scenario/publish.ts";
import type { SimProcess } from "../world/process.ts";
import type { SimWorld } from "../world/world.ts";
import type { FaultLanes } from "./fault-lanes.ts";
import { acceptField, type BoltHistory, type Changes } from "./history.ts";
import type { Wording } from "./wording.ts";
import { isWaitField, waitFields } from "./waits.ts";

/** Ages are whole milliseconds, so the moment of one heartbeat seems to move by this much. */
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
  /** The epoch of each bolt's process when it was last seen running. Another epoch means that it has restarted. */
  readonly #epochs: number[] = [];
  /** The moment and the event of the sample that is being taken. */
  #atUs = 0;
  #event = 0;

  constructor(world: SimWorld, wording: Wording, faults: FaultLanes) {
    this.#faults = faults;
    this.#world = world;
    this.#wording = wording;
  }

  /** Samples each bolt at the moments before `untilUs` at which one of its peers turns stale without any event. */
  passTime(untilUs: number): void {
    for (const process of this.#world.processes) {
      const nextUs = (): number => this.#staleAtUs[process.index] ?? Infinity;
      while (nextUs() < untilUs) this.sample(process, nextUs(), 0);
    }
  }

  /**
   * Records what has changed in one bolt since its last sample: whether it runs, the fields of its status, how it sees
   * its peers, and which rows it holds. `event` is the event that caused the changes, or 0 for none.
   */
  sample(process: SimProcess, atUs: number, event: number): void {
    this.#atUs = atUs;
    this.#event = event;
    const state = (this.states[process.index] ??= {
      fields: {},
      digests: [],
      peers: {},
      heard: {},
      links: {},
      rows: {},
    });
    const bolt = process.bolt();
    const running = bolt === null ? "down" : process.isPaused() ? "paused" : "running";
    const hasRestarted = bolt !== null && (this.#epochs[process.index] ?? process.epoch()) !== process.epoch();
    if (bolt !== null) this.#epochs[process.index] = process.epoch();
    // After a restart within one event the text is "running" as before, so the entry has to be forced.
    if (hasRestarted) state.fields["process"]?.push([atUs, event, this.#wording.intern(running)]);
    else this.#setText(state.fields, "process", running);
    this.#staleAtUs[process.index] = Infinity;
    if (bolt === null) return;
    const status = bolt.view(process.clock.monotonic(atUs));
    const fields = { ...fieldsOf(status, bolt, process), ...waitFields(bolt, this.#world) };
    for (const name of Object.keys(state.fields).filter(isWaitField)) fields[name] ??= "";
    for (const [name, text] of Object.entries(fields)) this.#setText(state.fields, name, text);
    this.#samplePeers(process.index, state, status);
    this.#setText({ digests: state.digests }, "digests", status.phase === "member" ? (status.digest ?? "") : "");
    if (this.#digests[process.index] === status.digest) return;
    this.#digests[process.index] = status.digest;
    const held = new Set(bolt.roster.image().rows.flatMap((row) => this.#wording.rowTopic(row) ?? []));
    // A row has the value 1 while the bolt holds it. Rows of earlier samples are included, since they may be lost.
    for (const topic of [...held, ...Object.keys(state.rows).map(Number)])
      this.#set(state.rows, topic, Number(held.has(topic)));
  }

  /**
   * Records for each peer how the bolt with the index `own` sees it, why no stream to it is open, and the moment of its
   * newest heartbeat. Also notes when the next peer will turn stale. A peer that is no longer listed gets empty texts.
   */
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

  /** Appends a change, unless the value is within `tolerance` of the last one. */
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
    patterns: own === undefined ? "" : claimTexts(own).join(", "),
    policy: policy === null ? "none" : `version ${policy.version}: ${policyText(bolt.policy?.policy ?? null)}`,
    rollout: rolloutText(status),
    [acceptField]: config.policyAccept === null ? "" : [...new Set([name, ...config.policyAccept])].join(", "),
    envoys: [envoys, ...counts].join(", "),
    license: `${licence.stage}, ${licence.counted} of ${licence.nodes} envoys`,
    multicast: multicastWorks === null ? "" : multicastWorks ? "works" : "does not work",
    "other spanners": String(new Set(status.foreign.map(({ tag }) => tag)).size || ""),
    "open invites": String(status.openInvites || ""),
    "contested claims": String(status.contested.length || ""),
    alarms: status.alarms.map(({ kind }) => kind).join(", "),
    undone: status.undone.map(({ says }) => says).join("; "),
    standby: status.bolts.find(({ id }) => id === status.standbys?.[status.self ?? ""])?.name ?? "",
  };
}

function rolloutText({ rollout }: StatusReport): string {
  if (rollout === undefined) return "";
  const { version, state, wave, waveCount, halts } = rollout;
  const where = state === "running" || state === "halted" ? ` in wave ${wave} of ${waveCount}` : "";
  const why = state === "halted" ? halts.slice(0, 1).flatMap((halt) => [haltText(halt), halt.detail]) : [];
  return [`version ${version} ${state}${where}`, ...why].filter((part) => part !== "").join(": ");
}

function peerText({ marks, heardBy, counters }: BoltReport): string {
  return `${marks.join(", ") || "fresh"}${heardBy === "none" ? "" : `, by ${heardBy}`}, ${counters.envoys} envoys`;
}
