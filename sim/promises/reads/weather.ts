/** Says from the steps and faults of a run when servers were left in peace, so that more may be asked of answers. */
import type { BoltId } from "../../../src/core/kernel/id.ts";
import { micros } from "../../../src/core/kernel/time.ts";
import type { AdminRequest } from "../../../src/core/protocol/admin.ts";
import type { Fault } from "../../scenario/fault-forms.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Scene } from "../judge.ts";

/** A stretch of simulated time. */
export interface Span {
  readonly fromUs: number;
  readonly toUs: number;
}

export function overlaps(a: Span, b: Span): boolean {
  return a.fromUs <= b.toUs && b.fromUs <= a.toUs;
}

/** Faults that are over at once. Any other lasts until its `until`, or for ever. */
const momentary = /^(?:restart|clock-jump|wipe|lose-disk|move|replay|noise|heal|agent-re.*|.*old-image)$/u;
/** Of a fault that contains a simpler one, the model is told that one too (scenario/damage-faults.ts). */
const harmless = /keep-image|capture|lose-tail|address|tls-key|certificate|agent-damage|copy-rot/u;
const ofMembers: ReadonlySet<AdminRequest["type"]> = new Set([
  "join",
  "leave",
  "remove",
  "takeover",
  "promote",
  "return",
  "reconfigure",
]);
/** After two failures of its disk a server waits a minute before it restarts. */
const restartUs = 70_000_000;

function hits(fault: Fault, server: string): boolean {
  return "bolt" in fault ? fault.bolt === server : /move|heal/u.test(fault.fault);
}

/** When servers were really down. Not only faults end a process: so do an upgrade, a new name and a drain. */
export class Outages {
  readonly all: { readonly server: SimProcess; readonly fromUs: number; readonly toUs: number }[] = [];
  readonly #last = new Map<SimProcess, { readonly epoch: number; seenUs: number; downUs?: number }>();

  /** Since when a server has surely been down; undefined if that is not known. */
  downSinceUs(server: SimProcess): number | undefined {
    const last = this.#last.get(server);
    return last?.epoch === server.epoch() - 1 ? last.downUs : undefined;
  }

  /** Looks which servers have come back since the last call. */
  look({ processes, loop }: Scene["world"]): void {
    for (const server of processes) {
      const last = this.#last.get(server);
      if (!server.isUp()) {
        if (last !== undefined) last.downUs ??= loop.nowUs;
      } else if (last?.epoch === server.epoch()) last.seenUs = loop.nowUs;
      else {
        if (last !== undefined) this.all.push({ server, fromUs: last.seenUs, toUs: loop.nowUs });
        this.#last.set(server, { epoch: server.epoch(), seenUs: loop.nowUs });
      }
    }
  }
}

export class Weather {
  /** The longest interval between the heartbeats of any server. */
  readonly heartbeatUs: number;
  /** The longest way of a message between two servers, without a fault. */
  readonly latencyUs: number;
  readonly #scene: Scene;
  readonly #faults: (Span & { readonly fault: Fault })[];

  constructor(scene: Scene, outages: Outages) {
    this.#scene = scene;
    this.heartbeatUs = Math.max(...scene.world.processes.map(({ config }) => config.tier1Us));
    const { between, latency } = scene.scenario.network;
    this.latencyUs = (between ?? latency).max;
    this.#faults = scene.history.events.flatMap((fault) => {
      if (!("fault" in fault) || harmless.test(fault.fault)) return [];
      const untilUs = "until" in fault ? fault.until : undefined;
      return { fault, fromUs: fault.at, toUs: untilUs ?? (momentary.test(fault.fault) ? fault.at : Infinity) };
    });
    for (const { server, fromUs, toUs } of outages.all)
      this.#faults.push({ fault: { fault: "restart", bolt: server.name, at: micros(fromUs) }, fromUs, toUs });
  }

  /** Whether a fault whose name fits was in effect at some moment of the span. */
  had(kind: RegExp, span: Span = { fromUs: 0, toUs: Infinity }): boolean {
    return this.#faults.some((one) => overlaps(one, span) && kind.test(one.fault.fault));
  }

  /** Whether no server and no link had a fault, but for the server named `except`. */
  isClear(span: Span, except?: string): boolean {
    const counts = (fault: Fault): boolean =>
      !("envoys" in fault) && !(except !== undefined && "bolt" in fault && fault.bolt === except);
    return !this.#faults.some((one) => overlaps(one, span) && counts(one.fault));
  }

  /** Whether the bolts have had time to get over all faults and all changes of members. */
  isCalm({ fromUs, toUs }: Span): boolean {
    const span = { fromUs: fromUs - restartUs - 8 * this.heartbeatUs, toUs };
    return this.latencyUs < 500_000 && this.isClear(span) && this.hasSameMembers(span);
  }

  /** Whether no server was added, and nobody has ordered a change of members. */
  hasSameMembers({ fromUs, toUs }: Span): boolean {
    const { history } = this.#scene;
    const isChanging = (atUs: number): boolean => fromUs <= atUs && atUs <= toUs;
    return (
      !history.events.some((event) => "do" in event && /start|grow/u.test(event.do) && isChanging(event.at)) &&
      !history.requests.some(({ request, sentUs }) => ofMembers.has(request.type) && isChanging(sentUs))
    );
  }

  /** Whether the process of this server ran without a fault of its own. */
  wasLeftAlone(name: string, span: Span): boolean {
    const longer = { fromUs: span.fromUs - restartUs, toUs: span.toUs };
    return !this.#faults.some((one) => overlaps(one, longer) && hits(one.fault, name));
  }

  /** Whether two servers have this key. Nobody can tell which of them an answer is from. */
  hasTwin(bolt: BoltId): boolean {
    return this.had(/^(?:clone|thief)$/u) && this.#scene.world.processes.filter(({ id }) => id === bolt).length > 1;
  }
}
