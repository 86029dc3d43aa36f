/** P10 for disks that fail or hang, for lost databases, and for the copy at a standby. */
import type { Effect, Input } from "../../../src/core/bolt/machine.ts";
import type { SimProcess } from "../../world/process.ts";
import type { SimWorld } from "../../world/world.ts";
import { orderIn } from "../../world/orders.ts";
import { outcomeOf } from "../history.ts";
import { expectCheck, expectNoCheck, type Look } from "./look.ts";

/** The times of the manual, with some slack for clocks that drift. */
const hungUs = 12_000_000;
const lagUs = 70_000_000;

interface Disk {
  /** When a write of the running process failed; null if none did. */
  failedUs: number | null;
  /** Since when a commit has waited for a disk that is slower than `hungUs`, without any outcome. */
  waitingUs: number | null;
}

export class DisksShown {
  readonly #disks: Disk[] = [];

  onInput(server: SimProcess, input: Input, effects: readonly Effect[], nowUs: number): void {
    if (input.type === "start") this.#disks[server.index] = { failedUs: null, waitingUs: null };
    const disk = this.#disks[server.index];
    if (disk === undefined) return;
    if (input.type === "store-failed") disk.failedUs ??= nowUs;
    if (input.type === "stored" || input.type === "store-failed") disk.waitingUs = null;
    const isHanging = server.disk.slowUs > hungUs && disk.failedUs === null;
    if (isHanging && effects.some(({ type }) => type === "store")) disk.waitingUs ??= nowUs;
  }

  judge(look: Look, world: SimWorld): void {
    const { server, status, around, history } = look;
    const { failedUs = null, waitingUs = null } = this.#disks[server.index] ?? {};
    const isHanging = waitingUs !== null && around.nowUs - waitingUs > hungUs && server.disk.unsynced() > 0;
    if (failedUs !== null) expectCheck(look, "disk", "a write has failed", "failed");
    else if (isHanging) expectCheck(look, "disk", "a write has waited for more than 10 s", "failed");
    else if (!around.hasHad("disk-slow", "pause") || around.isAtRest()) expectNoCheck(look, "disk");
    for (const { id, name, marks, linkUp } of status.bolts) {
      const peer = id === server.id || around.withKey(id).length > 1 ? undefined : world.byId(id);
      const sinceUs = peer?.isUp() === true ? (this.#disks[peer.index]?.failedUs ?? null) : null;
      if (sinceUs === null || linkUp !== true || around.fellowOf(server, id) === null) continue;
      // A stream that is being lost, or has just come back, has not carried the news yet.
      const isKnown = Math.min(around.nowUs - sinceUs, around.steadyUs()) > 30_000_000 + around.heartbeatUs();
      if (isKnown)
        look.expect(marks.includes("disk failed"), () => `does not show that the disk of ${name} has failed`);
    }
    if (status.lostDatabase !== undefined) {
      expectCheck(look, "database", "its database is lost", "failed");
      look.expect(
        history.rewinds.length > 0 || around.mayHaveTwoHistories(),
        () => "calls a database lost that is not",
      );
    } else if (status.phase !== "member" && status.phase !== "standalone") expectCheck(look, "phase", status.phase);
    else judgePair(look, world);
  }
}

function judgePair(look: Look, world: SimWorld): void {
  const { server, status, around } = look;
  const { standby = null, primaries = [] } = status.pair ?? {};
  const named = server.config.peers?.standby ?? null;
  look.expect((standby === null) === (named === null), () => `shows the standby ${standby?.name}, and has ${named}`);
  const partners = [
    ...primaries.map((one) => ["primary", one] as const),
    ...(standby ? [["standby", standby] as const] : []),
  ];
  for (const [role, { name, bolt, state }] of partners) {
    const check = `${role} ${name}`;
    const isLinked = status.bolts.some(({ id, linkUp }) => id === bolt && linkUp === true);
    if (!isLinked) expectCheck(look, check, `${name} cannot be reached`);
    const fellow = bolt === null || !around.isAtRest() ? null : around.fellowOf(server, bolt);
    if (fellow === null || state !== "paired") continue;
    expectNoCheck(look, check);
    // After a restore the copy may have diverged, which lasts until an operator reseeds it.
    if (!around.mayHaveTwoHistories()) expectNoCheck(look, role === "standby" ? "copy" : `copy of ${name}`);
  }
  const keeper = standby?.state === "paired" && standby.bolt !== null ? world.byId(standby.bolt) : undefined;
  if (keeper !== undefined && around.withKey(keeper.id).length === 1) judgeLag(look, keeper);
}

/** A write that the standby has not got for a minute is a warning. */
function judgeLag(look: Look, standby: SimProcess): void {
  const { server, around, history } = look;
  const offUs = standby.isUp() && !standby.isPaused() ? 0 : around.unchangedUs(standby);
  const spanUs = Math.min(offUs, around.unchangedUs(server), around.clocksSteadyUs() - 31_000_000);
  if (spanUs < lagUs) return;
  const isBehind = history.requests.some((sent) => {
    const agoUs = around.nowUs - (sent.answeredUs ?? Infinity);
    const isWritten = sent.to === server && orderIn(sent.request)?.dryRun === false && outcomeOf(sent) === "confirmed";
    return isWritten && agoUs > lagUs && around.nowUs - sent.sentUs < spanUs;
  });
  if (isBehind) expectCheck(look, "copy", "the standby has lacked a write for more than a minute");
}
