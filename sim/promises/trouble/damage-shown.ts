/**
 * Checks that damage shows (P10): what a disk has lost, and a certificate that ends, show in time, and nothing shows
 * without a cause.
 */
import type { Input } from "../../../src/core/bolt/machine.ts";
import type { ScenarioEvent } from "../../scenario/grammar.ts";
import { epochMs } from "../../world/clock.ts";
import type { SimProcess } from "../../world/process.ts";
import type { SentRequest } from "../../invariants/oracle.ts";
import type { Scene } from "../judge.ts";
import { expectCheck, expectNoCheck, type Look } from "./look.ts";

/** The time between two readings of a small database, as the manual gives it, with some slack. */
const readingUs = 700_000_000;
/** A server looks at its clock, and so at its certificate, every half minute. */
const lookUs = 31_000_000;
const dayMs = 86_400_000;

type Ending = Extract<ScenarioEvent, { fault: "certificate-ends" }>;

/** A disk just before it lost its tail. */
interface Tail {
  readonly commits: number;
  /** Its number of restores just afterwards. A later restore brings another database. */
  readonly restores: number;
  /** Whether a start has had fewer commits. */
  isShort: boolean;
}

export class DamageShown {
  readonly #scene: Scene;
  /** These are by the name of the server. */
  readonly #tails = new Map<string, Tail>();
  /** The process, by its epoch, that an operator has had read its disk after the last rot there. */
  readonly #checked = new Map<string, { readonly epoch: number; readonly atUs: number }>();
  readonly #endings = new Map<string, Ending>();

  constructor(scene: Scene) {
    this.#scene = scene;
  }

  onEvent(event: ScenarioEvent): void {
    if ("do" in event) return this.#onStep(event);
    if (event.fault === "disk-rot" || event.fault === "copy-rot") this.#checked.delete(event.bolt);
    if (event.fault === "certificate-ends") for (const bolt of event.bolts) this.#endings.set(bolt, event);
    if (event.fault !== "disk-lose-tail") return;
    const disk = this.#named(event.bolt)?.disk;
    if (disk !== undefined)
      this.#tails.set(event.bolt, { commits: disk.count, restores: disk.restores + 1, isShort: false });
  }

  onRequest({ to, request }: SentRequest): void {
    if (request.type === "journal-record" && request.draft.verb === "database-accept-loss") this.#tails.delete(to.name);
  }

  onInput(server: SimProcess, input: Input): void {
    if (input.type !== "start") return;
    if (server.disk.isDamaged) this.#scene.fail("P10", server, "has started on a damaged database");
    const tail = this.#tails.get(server.name);
    if (tail === undefined || tail.isShort) return;
    // An empty database has a check of its own, and the commits of the one that follows it are counted anew.
    if (input.boot.saved.rows.length === 0) this.#tails.delete(server.name);
    else tail.isShort = server.disk.count < tail.commits;
  }

  judge(look: Look): void {
    this.#judgeDatabase(look);
    this.#judgeCertificate(look);
  }

  #onStep(step: Extract<ScenarioEvent, { do: string }>): void {
    // A repair may install other certificates.
    if (step.do === "repair") this.#endings.clear();
    const server = step.do === "check-database" ? this.#named(step.on) : undefined;
    if (server !== undefined && server.outline() !== null && !server.isPaused())
      this.#checked.set(server.name, { epoch: server.epoch(), atUs: step.at });
  }

  #named(bolt: string): SimProcess | undefined {
    return this.#scene.world.processes.find(({ name }) => name === bolt);
  }

  /** Whether it must have read its disk since the last rot. An answer may wait for a slow disk or a standby. */
  #hasRead(server: SimProcess, { environment }: Look): boolean {
    const checked = this.#checked.get(server.name);
    const isChecked = checked?.epoch === server.epoch() && environment.nowUs - checked.atUs > lookUs;
    return isChecked || environment.calm.steadyForUs() > readingUs;
  }

  #judgeDatabase(look: Look): void {
    const { server, status, environment } = look;
    const { disk } = server;
    const tail = this.#tails.get(server.name);
    if (tail?.isShort === true && tail.restores === disk.restores)
      expectCheck(look, "acknowledged writes", "its disk has lost acknowledged writes", "failed");
    else if (!environment.struck.excuses("lost writes", [server])) expectNoCheck(look, "acknowledged writes");
    if (!environment.struck.excuses("rot", [server])) expectNoCheck(look, "run history");
    const isRead = this.#hasRead(server, look);
    if (disk.isDamaged && isRead) expectCheck(look, "database", "its database has rotted", "failed");
    else if (!disk.isDamaged && !disk.hasRottenRecords && status.lostDatabase === undefined)
      expectNoCheck(look, "database");
    for (const { bolt, name } of status.pair?.primaries ?? [])
      if (isRead && bolt !== null && server.copies.stored.whole.get(bolt)?.isDamaged === true)
        expectCheck(look, `copy of ${name}`, "that copy has rotted", "failed");
  }

  #judgeCertificate(look: Look): void {
    const { server, environment } = look;
    const ending = this.#endings.get(server.name);
    if (ending === undefined || (ending.until ?? Infinity) === environment.nowUs) return;
    const check = ending.of === "ca" ? "CA certificate" : "certificate";
    if (ending.renews || (ending.until ?? Infinity) < environment.nowUs) {
      const isLooked = Math.min(environment.clocksSteadyUs(), environment.unchangedUs(server)) > lookUs;
      if (isLooked && !environment.struck.excuses("set clock", [server])) expectNoCheck(look, check);
      return;
    }
    const leftMs = epochMs + (ending.at + ending.after) / 1_000 - server.wallMs();
    if (leftMs < -1) expectCheck(look, check, "it has ended", "failed");
    else if (leftMs < 29.9 * dayMs) expectCheck(look, check, "it ends soon");
  }
}
