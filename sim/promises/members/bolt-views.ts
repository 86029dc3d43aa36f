/**
 * What a server can know at some moment: its status, and the member list that the rows on its disk amount to. Judging
 * each server by its own rows needs no guess about what a split has let through, so it holds under every fault.
 */
import type { BoltId } from "../../../src/core/kernel/id.ts";
import type { BoltReport, StatusReport } from "../../../src/core/protocol/status.ts";
import type { SimProcess } from "../../world/process.ts";
import type { SimWorld } from "../../world/world.ts";
import type { Stage } from "../../invariants/oracle.ts";
import { MemberList } from "./member-list.ts";

export interface BoltView {
  readonly server: SimProcess;
  readonly status: StatusReport;
  readonly list: MemberList;
  /** Since when this process is known to have had the same rows and profiles. */
  readonly sinceUs: number;
}

/** Beyond these sizes the twins would take too long. */
const largest = { servers: 40, envoys: 5_000, rows: 600 };

export class BoltViews {
  readonly #stage: Stage;
  /** By what a status shows of the rows. */
  readonly #lists = new Map<string, MemberList | null>();
  readonly #last = new Map<SimProcess, BoltView & { readonly epoch: number }>();

  constructor(stage: Stage) {
    this.#stage = stage;
  }

  isSmallWorld(): boolean {
    const { processes, envoys } = this.#stage.world;
    const isSmall = processes.length <= largest.servers && envoys.length <= largest.envoys;
    return this.#stage.judges("any: the judges of membership follow a run", isSmall);
  }

  /** Null for a server that is down or in no spanner, or has rows on their way to its disk. */
  of(server: SimProcess | undefined): BoltView | null {
    const status = server !== undefined && this.isSmallWorld() ? server.status() : null;
    if (server === undefined || status === null || status.digest === null || status.rows > largest.rows) return null;
    // A digest leaves out the rows that do not count, and servers may hold different ones.
    const key = `${status.digest} ${status.rows} ${status.undone.map(({ row }) => row).join()}`;
    if (!this.#lists.has(key)) {
      const { rows } = server.disk.saved();
      if (rows.length !== status.rows) return null;
      this.#lists.set(key, MemberList.of(rows));
    }
    const list = this.#lists.get(key) ?? null;
    if (list === null) return null;
    const last = this.#last.get(server);
    const epoch = server.epoch();
    const sinceUs = last?.list === list && last.epoch === epoch ? last.sinceUs : this.#stage.world.loop.nowUs;
    const view = { server, status, list, sinceUs, epoch };
    this.#last.set(server, view);
    return view;
  }

  ofAll(): BoltView[] {
    return this.isSmallWorld() ? this.#stage.world.processes.flatMap((server) => this.of(server) ?? []) : [];
  }

  /** All member lists that were seen in this run. */
  lists(): MemberList[] {
    return [...this.#lists.values()].filter((list) => list !== null);
  }
}

export function reportOf(
  { status }: { readonly status: Pick<StatusReport, "bolts"> },
  bolt: BoltId,
): BoltReport | undefined {
  return status.bolts.find(({ id }) => id === bolt);
}

export function stateOf(view: BoltView, bolt: BoltId): "active" | "draining" | "fenced" | "out" {
  if (!view.list.isMember(bolt)) return "out";
  if (view.list.isFenced(bolt)) return "fenced";
  return reportOf(view, bolt)?.marks.includes("draining") === true ? "draining" : "active";
}

/** Whether two servers are members that can write, have keys of their own, and have a stream to each other. */
export function areInTouch({ processes }: SimWorld, a: SimProcess, b: SimProcess): boolean {
  const reaches = (from: SimProcess, to: SimProcess): boolean => {
    const outline = from.outline();
    if (outline?.phase !== "member" || !outline.links.has(to.id) || !canWrite(from) || from.isSlow()) return false;
    return processes.every((other) => other === from || other.id !== from.id || !other.isUp());
  };
  return reaches(a, b) && reaches(b, a);
}

/** Whether the server runs, and neither its disk nor its standby keeps it from writing. */
export function canWrite(server: SimProcess): boolean {
  const outline = server.outline();
  return outline?.storeFailed === null && !outline.isStalled;
}

/** Whether the server has a `policy.accept` that names this bolt neither by its key nor by its name. */
export function rejects({ server, list }: BoltView, bolt: BoltId): boolean {
  const { policyAccept } = server.config;
  const isNamed = (text: string): boolean => [bolt, list.seats.get(bolt)?.name].includes(text.toLowerCase());
  return policyAccept !== null && bolt !== server.id && list.seats.has(bolt) && !policyAccept.some(isNamed);
}

/** Compares what is shown with what is true, field by field. Returns a sentence for each field that differs. */
export function differences<Shown extends object>(
  what: string,
  shown: Shown,
  truth: Partial<Record<keyof Shown, unknown>>,
): string[] {
  const given = new Map<string, unknown>(Object.entries(shown));
  return Object.entries(truth).flatMap(([field, value]) => {
    const said = JSON.stringify(given.get(field));
    return said === JSON.stringify(value)
      ? []
      : `${what} has the wrong ${field}: ${said}, not ${JSON.stringify(value)}`;
  });
}
