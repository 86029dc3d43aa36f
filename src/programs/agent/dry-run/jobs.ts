/**
 * An operator can have a bolt try an unpublished policy on an envoy. The bolt pushes a job number to the running agent,
 * which fetches the catalog, makes a dry run and sends back the report. These jobs bypass the agent's core, so their
 * catalog cannot be kept or applied. Runs and dry runs take turns, so that none sees the machine half changed.
 *
 *   pushed --its turn--> takes the catalog --> looks, until its time is up --> reports
 *      '--no turn in time, or the agent stops--> says that it is busy
 */
import type { Log } from "../../../adapters/os/log.ts";
import { dryRunLimits, type DryRunReport } from "../../../core/fleet-model/dry-run.ts";
import type { BoltEndpoint } from "../../../core/fleet-model/statement.ts";
import type { RunTarget } from "../catalog-run.ts";
import type { ConnectionOptions, Connections } from "../running-agent.ts";
import { askBolt, type Send } from "./ask-bolt.ts";
import { fitReport, lookAt } from "./report.ts";
import type { AuthorsGate } from "../authors/gate.ts";
import type { Hostname } from "../../../core/pattern/hostname.ts";
import { refusalLine } from "../resources/resource-refusal.ts";

export interface DryRunJobsOptions {
  readonly machine: RunTarget;
  readonly log: Log;
  readonly gate: AuthorsGate;
  readonly shutdown: AbortSignal;
  /** The time limits from the push on: `machineMs` for the whole job, `turnMs` for getting its turn. */
  readonly times?: Readonly<Record<"machineMs" | "turnMs", number>>;
}

export class DryRunJobs {
  readonly #options: DryRunJobsOptions;
  readonly #open = new Set<Promise<void>>();
  #lastTurn: Promise<unknown> = Promise.resolve();

  constructor(options: DryRunJobsOptions) {
    this.#options = options;
  }

  /** Does the work once all that came before it has ended. */
  inTurn<T>(work: () => Promise<T>): Promise<T> {
    const result = this.#lastTurn.then(work);
    const forget = (): void => undefined;
    this.#lastTurn = result.then(forget, forget);
    return result;
  }

  /** Opens the connections of an agent, and takes the jobs that come over them. */
  connect(open: (options: ConnectionOptions) => Connections, options: ConnectionOptions): Connections {
    const send: Send = (request) => connections.send(request);
    const connections = open({ ...options, onDryRun: (endpoint, job) => this.take(send, endpoint, job) });
    return connections;
  }

  /** The bolt at this endpoint has pushed a job. */
  take(send: Send, endpoint: BoltEndpoint, job: number): void {
    if (this.#open.size >= dryRunLimits.jobs) return;
    const { log } = this.#options;
    const open: Promise<void> = this.#carryOut(send, endpoint, job)
      .catch((caught: unknown) => log.error("a dry run broke off", { why: String(caught) }))
      .finally(() => this.#open.delete(open));
    this.#open.add(open);
  }

  /** Resolves when all jobs so far are answered. */
  async ended(): Promise<void> {
    await Promise.all(this.#open);
  }

  /** Waits for the job's turn, makes the dry run, and reports it. A null report tells the bolt that none was made. */
  async #carryOut(send: Send, endpoint: BoltEndpoint, job: number): Promise<void> {
    const { machine, log, gate, shutdown, times = dryRunLimits } = this.#options;
    const cancel = new AbortController();
    const abort = (): void => cancel.abort();
    let hasTurn = false;
    const timers = [setTimeout(abort, times.machineMs), setTimeout(() => hasTurn || abort(), times.turnMs)];
    shutdown.addEventListener("abort", abort);
    const noTurn = new Promise<null>((resolve) =>
      cancel.signal.addEventListener("abort", () => hasTurn || resolve(null)),
    );
    const look = async (): Promise<DryRunReport | null> => {
      if (cancel.signal.aborted || shutdown.aborted) return null;
      hasTurn = true;
      const given = await askBolt(send, endpoint, { type: "job", job });
      if (given.type !== "dry-run") return null;
      const refusal = gate.whyNotJob(given, machine.hostname as Hostname);
      if (refusal !== null) {
        const error = refusalLine(refusal);
        log.error("a dry run is refused", { why: error });
        return { counts: { ok: 0, changed: 0, unknown: 0, failed: 0, skipped: 0 }, outcomes: [], error };
      }
      log.info("dry run of a policy that is not published, for an operator");
      const named = { ...machine, hostname: gate.isOn() ? machine.hostname : given.hostname };
      return fitReport(await lookAt(named, given.catalog, { isRemote: true, cancel: cancel.signal }));
    };
    const report = await Promise.race([this.inTurn(look), noTurn]).finally(() => {
      for (const timer of timers) clearTimeout(timer);
      shutdown.removeEventListener("abort", abort);
    });
    const reply = await askBolt(send, endpoint, { type: "result", job, report: shutdown.aborted ? null : report });
    if ("refusal" in reply) log.warn("a dry run could not be reported", { why: reply.refusal.message });
  }
}
