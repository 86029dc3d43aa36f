/** Checks disks that fail or hang, and lost databases (P10). */
import type { Effect, Input } from "../../../src/core/bolt/machine.ts";
import type { BoltId } from "../../../src/core/kernel/id.ts";
import { soundDisk, type DiskReport } from "../../../src/core/protocol/disk.ts";
import type { BoltReport } from "../../../src/core/protocol/status.ts";
import type { SimProcess } from "../../world/process.ts";
import type { SimWorld } from "../../world/world.ts";
import { expectCheck, expectNoCheck, type Look } from "./look.ts";

/** The time of the manual, with some slack for clocks that drift. */
const hungUs = 12_000_000;

interface Disk {
  /** When a write of the running process failed; null if none did. */
  failedUs: number | null;
  /** Since when a commit has waited for a disk that is slower than `hungUs`, and what the disk had settled then. */
  waiting: { readonly sinceUs: number; readonly settled: number } | null;
  /** What its host has said of the disk last, and when. */
  report: DiskReport;
  reportedUs: number;
  /** When its stream to each peer opened; Infinity while it has none. A new stream has to carry the report again. */
  readonly linkedUs: Map<BoltId, number>;
}

export class DisksShown {
  readonly #disks: Disk[] = [];

  onInput(server: SimProcess, input: Input, effects: readonly Effect[], nowUs: number): void {
    if (input.type === "start")
      this.#disks[server.index] = {
        failedUs: null,
        waiting: null,
        report: soundDisk,
        reportedUs: nowUs,
        linkedUs: new Map(),
      };
    const disk = this.#disks[server.index];
    if (disk === undefined) return;
    if (input.type === "disk") [disk.report, disk.reportedUs] = [input.report, nowUs];
    if (input.type === "link") disk.linkedUs.set(input.peer, input.up ? nowUs : Infinity);
    if (input.type === "store-failed") disk.failedUs ??= nowUs;
    if (input.type === "stored" || input.type === "store-failed") disk.waiting = null;
    const isHanging = server.disk.slowUs > hungUs && disk.failedUs === null;
    if (isHanging && effects.some(({ type }) => type === "store"))
      disk.waiting ??= { sinceUs: nowUs, settled: server.disk.settled() };
  }

  judge(look: Look, world: SimWorld): void {
    const { server, status, environment } = look;
    const { failedUs = null, waiting = null } = this.#disks[server.index] ?? {};
    // With `sync: one` a commit may be on the disk, and wait only for the standby.
    const isUnsettled = waiting?.settled === server.disk.settled() && server.disk.unsynced() > 0;
    const isHanging = isUnsettled && environment.nowUs - waiting.sinceUs > hungUs;
    if (failedUs !== null) expectCheck(look, "disk", "a write has failed", "failed");
    else if (isHanging) expectCheck(look, "disk", "a write has waited for more than 10 s", "failed");
    else if (!environment.wasHeldUp(server.id) || environment.judgesAtRest("P10 a disk that has recovered is ok"))
      expectNoCheck(look, "disk");
    for (const { id, name, marks, linkUp } of status.bolts) {
      const peer = id === server.id || environment.withKey(id).length > 1 ? undefined : world.byId(id);
      const sinceUs = peer?.isUp() === true ? (this.#disks[peer.index]?.failedUs ?? null) : null;
      if (sinceUs === null || linkUp !== true || environment.fellowOf(server, id) === null) continue;
      // A stream that is being lost, or has just come back, has not carried the news yet.
      const isKnown =
        Math.min(environment.nowUs - sinceUs, environment.calm.steadyForUs()) > 30_000_000 + environment.heartbeatUs();
      if (isKnown)
        look.expect(marks.includes("disk failed"), () => `does not show that the disk of ${name} has failed`);
    }
    for (const bolt of status.bolts) if (bolt.id !== server.id) this.#judgePeer(look, world, bolt);
    if (status.lostDatabase !== undefined) {
      expectCheck(look, "database", "its database is lost", "failed");
      look.expect(environment.mayHaveTwoHistories(server.id), () => "calls a database lost that is not");
    } else if (status.phase !== "member" && status.phase !== "standalone") expectCheck(look, "phase", status.phase);
  }

  /** A linked bolt learns of a disk that hangs or is damaged, and of its recovery. */
  #judgePeer(look: Look, world: SimWorld, { id, name, linkUp }: BoltReport): void {
    const { server, environment } = look;
    const check = `disk of ${name}` as const;
    const isDamaged = environment.struck.excuses("damage", [{ id }]);
    const hasCause = isDamaged || environment.wasHeldUp(id);
    if (linkUp !== true || !hasCause) return expectNoCheck(look, check);
    const peer = environment.withKey(id).length > 1 ? undefined : world.byId(id);
    if (peer === undefined || environment.fellowOf(server, id) === null) return;
    const disk = this.#disks[peer.index];
    if (disk === undefined) return;
    const { streamLossPerMillion, streamCorruptPerMillion, badMemoryPerMillion } = world.conditions.link(
      peer.index,
      server.index,
    );
    const isSound = streamLossPerMillion + streamCorruptPerMillion + badMemoryPerMillion === 0;
    if (!look.judges("P10 a link carries a disk's report", isSound)) return;
    const sentUs = Math.max(disk.reportedUs, disk.linkedUs.get(server.id) ?? 0);
    const hadTime =
      Math.min(environment.nowUs - sentUs, environment.calm.steadyForUs()) > 2_000_000 + environment.delayUs;
    if (!look.judges("P10 a disk's report had time to arrive", hadTime)) return;
    const [trouble] = disk.report.damagedCopies.includes(server.id) ? ["copy-damaged"] : disk.report.states;
    if (trouble === undefined) expectNoCheck(look, check);
    else
      expectCheck(look, check, `the disk of ${name} ${trouble === "hung" ? "hangs" : `reports ${trouble}`}`, "failed");
  }
}
