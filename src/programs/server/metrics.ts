/** Metrics for Prometheus (names begin with vigo_). Gauges are read on each scrape, counters grow with each event. */
import { Counter, Gauge, Histogram, Registry } from "@prometheus-io/client";
import type { DropReason } from "../../core/wire/datagram.ts";
import { ownWithoutPolicy } from "../../adapters/checks/fleet-checks.ts";
import type { SignatureCounts } from "../../adapters/crypto/ed25519.ts";
import { noEnvoys } from "../../core/protocol/fleet.ts";
import { replyTexts, type AgentReply } from "../../core/fleet-model/agent.ts";
import type { BoltJson, StatusJson } from "../../adapters/status/status-json.ts";
import { softwareVersion } from "../../core/kernel/software-version.ts";
import type { AgentsStats } from "../../../transports/grpc/agents.ts";
import { results, type Finding } from "../../adapters/status/finding.ts";
import { addDiskGauges, type DiskFigures } from "./disk-metrics.ts";
import { addLinkMetrics } from "./link-metrics.ts";
import type { Monitor } from "./monitor.ts";
import { addPairGauges } from "./pair-metrics.ts";
import { registerProcessMetrics } from "./process-metrics.ts";
import { addRolloutGauges } from "./rollout-metrics.ts";
import { addUpkeepGauges } from "./upkeep-metrics.ts";
import { listedTotal } from "../../adapters/status/unserved-json.ts";

// These words are labels, which dashboards select, so they are never renamed.
type AgentRefusals = ReadonlyMap<"no-key" | "bad-key" | "malformed" | "busy" | "attempts" | "replaced", number>;
export type DropLabel = DropReason | "spoiled" | "over-budget" | "overrun";

/** The values that gauges read from a running server. */
export interface MetricsSource {
  status(): StatusJson;
  /** Datagrams dropped, by reason. */
  drops(): ReadonlyMap<DropLabel, number>;
  /** Answers to agents, by type. */
  agentAnswers(): Readonly<Partial<Record<AgentReply["type"], number>>>;
  /** Agents at the gRPC port. */
  agents(): AgentsStats;
  /** Signatures judged, by the path that decided. */
  signatures(): SignatureCounts;
  /** The number of open browser pages that get live updates. */
  livePages(): number;
  /** Where browsers find the pages; null if they are off. */
  pagesUrl(): string | null;
  diskFigures(): DiskFigures | undefined;
  readonly monitor: Pick<Monitor, "certificateEnds" | "lastInputs">;
}

export class Metrics {
  readonly #registry = new Registry();
  readonly #committed: Histogram;
  readonly #commitFailures: Counter;
  readonly #notes: Counter<"what">;
  #source: MetricsSource | null = null;
  /** Read once for each scrape, so that all its series agree. */
  #status: StatusJson | undefined;

  constructor() {
    const registers = [this.#registry];
    registerProcessMetrics(this.#registry);
    this.#committed = new Histogram({
      name: "vigo_store_commit_seconds",
      help: "Time from asking for a commit to its being durable.",
      buckets: [0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.5, 2],
      registers,
    });
    this.#commitFailures = new Counter({ name: "vigo_store_failures_total", help: "Commits that failed.", registers });
    this.#notes = new Counter({
      name: "vigo_notes_total",
      help: "Things the bolt noted, by kind.",
      labelNames: ["what"],
      registers,
    });
    const build = { name: "vigo_build_info", help: "Always 1; the label is the version of this server." };
    new Gauge({ ...build, labelNames: ["version"], registers }).set({ version: softwareVersion }, 1);
    this.#addGauges(registers);
    this.#addPages(registers);
    this.#addFleet(registers);
    this.#addLicense(registers);
    this.#addChecks(registers);
    addUpkeepGauges(registers, () => this.#source?.monitor.lastInputs() ?? {});
    this.#addAgentGauges(registers);
    addDiskGauges(
      registers,
      () => this.#source?.diskFigures(),
      () => this.#status,
    );
    addLinkMetrics(registers, () => this.#status?.bolts ?? []);
    addPairGauges(registers, () => this.#status?.pair);
    addRolloutGauges(registers, () => this.#status?.rollout);
  }

  /** Makes the gauges read this server. */
  observe(source: MetricsSource): void {
    this.#source = source;
  }

  committed(tookMs: number, isFailed: boolean): void {
    if (isFailed) this.#commitFailures.inc();
    else this.#committed.observe(tookMs / 1_000);
  }

  noted(what: string): void {
    this.#notes.inc({ what });
  }

  /** The text for /metrics. */
  async text(): Promise<string> {
    this.#status = this.#source?.status();
    // `vigo_nodes_total` and three gauges of the library have the name of a counter. Without a type they keep their
    // names and mislead nobody.
    return (await this.#registry.metrics()).replace(/^(# TYPE \w+_total) gauge$/gmu, "$1 untyped");
  }

  #addChecks(registers: Registry[]): void {
    const add = (name: string, help: string, label: string, read: () => Iterable<readonly [string, number]>): void => {
      new Gauge({
        name,
        help,
        labelNames: [label],
        registers,
        collect() {
          this.reset();
          for (const [key, value] of read()) this.set({ [label]: key }, value);
        },
      });
    };
    const findings = (): readonly Finding[] => this.#status?.findings ?? [];
    add("vigo_check_result", "The result of each check of vigocli doctor: 0 ok, 1 warning, 2 failed.", "check", () =>
      // Two bolts with one name share a series, so the worst result is set last.
      findings()
        .map(({ check, result }) => [check, results.indexOf(result)] as const)
        .sort(([, a], [, b]) => a - b),
    );
    add("vigo_checks", "Checks by result: ok, warning, failed.", "result", () =>
      results.map((wanted) => [wanted, findings().filter(({ result }) => result === wanted).length]),
    );
    add(
      "vigo_certificate_expires_seconds",
      "When the certificate in use (server) and the first of its CAs (ca) end, in Unix time.",
      "certificate",
      () =>
        Object.entries(this.#source?.monitor.certificateEnds() ?? {}).map(([which, endMs]) => [which, endMs / 1_000]),
    );
  }

  #addLicense(registers: Registry[]): void {
    const read = (): StatusJson | undefined => this.#status;
    new Gauge({
      name: "vigo_license_nodes",
      help: "Nodes of the license, by what: limit (allowed), counted (the seats that are taken).",
      labelNames: ["what"],
      registers,
      collect() {
        const license = read()?.licence;
        this.set({ what: "limit" }, license?.nodes ?? 0);
        this.set({ what: "counted" }, (license?.counted ?? 0) + (license?.expected ?? 0));
      },
    });
    new Gauge({
      name: "vigo_license_expires_seconds",
      help: "When the license in force ends, in Unix time; +Inf for the free tier.",
      registers,
      collect() {
        this.set((read()?.licence.expiresMs ?? Infinity) / 1_000);
      },
    });
    new Gauge({
      name: "vigo_license_stage",
      help: "1 for the stage that the license is in: within, warning, grace, blocked.",
      labelNames: ["stage"],
      registers,
      collect() {
        this.reset();
        const stage = read()?.licence.stage;
        if (stage !== undefined) this.set({ stage }, 1);
      },
    });
  }

  #addGauges(registers: Registry[]): void {
    const read = (): StatusJson | undefined => this.#status;
    const drops = (): ReadonlyMap<string, number> => this.#source?.drops() ?? new Map<string, number>();
    new Gauge({
      name: "vigo_roster_rows",
      help: "Rows of the roster held.",
      registers,
      collect() {
        this.set(read()?.rows ?? 0);
      },
    });
    new Gauge({
      name: "vigo_roster_digest",
      help: "1, labeled with the digest of the roster: equal on bolts that agree.",
      labelNames: ["digest"],
      registers,
      collect() {
        this.reset();
        const digest = read()?.digest ?? null;
        if (digest !== null) this.set({ digest }, 1);
      },
    });
    new Gauge({
      name: "vigo_snapshot_age_seconds",
      help: "Age of the newest beacon held of each other bolt.",
      labelNames: ["bolt"],
      registers,
      collect() {
        this.reset();
        const status = read();
        for (const { id, name, ageMs } of status?.bolts ?? []) {
          if (id !== status?.self && ageMs !== null) this.set({ bolt: name }, ageMs / 1_000);
        }
      },
    });
    new Counter({
      name: "vigo_datagrams_rejected_total",
      help: "Datagrams dropped, by reason.",
      labelNames: ["reason"],
      registers,
      collect() {
        this.reset();
        for (const [reason, count] of drops()) this.inc({ reason }, count);
      },
    });
    const signatures = (): SignatureCounts => this.#source?.signatures() ?? { fast: 0, slow: 0, deferred: 0 };
    new Counter({
      name: "vigo_signatures_judged_total",
      help: "Signatures of others judged, by path: fast, slow (odd ones), deferred (too many odd ones).",
      labelNames: ["path"],
      registers,
      collect() {
        const { fast, slow, deferred } = signatures();
        this.reset();
        this.inc({ path: "fast" }, fast);
        this.inc({ path: "slow" }, slow);
        this.inc({ path: "deferred" }, deferred);
      },
    });
  }

  #addPages(registers: Registry[]): void {
    const livePages = (): number => this.#source?.livePages() ?? 0;
    new Gauge({
      name: "vigo_web_pages",
      help: "Pages in browsers that are told what changes.",
      registers,
      collect() {
        this.set(livePages());
      },
    });
    const pagesUrl = (): string | null => this.#source?.pagesUrl() ?? null;
    new Gauge({
      name: "vigo_pages_info",
      help: "Always 1; the label is where browsers find the pages. Absent when they are off.",
      labelNames: ["url"],
      registers,
      collect() {
        const url = pagesUrl();
        this.reset();
        if (url !== null) this.set({ url }, 1);
      },
    });
  }

  #addFleet(registers: Registry[]): void {
    const own = (): BoltJson["counters"] => {
      const status = this.#status;
      return status?.bolts.find(({ id }) => id === status.self)?.counters ?? noEnvoys;
    };
    const listed = (): BoltJson["counters"] => (this.#status === undefined ? noEnvoys : listedTotal(this.#status));
    const gauges = [
      ["vigo_nodes", "Envoys of this bolt", own],
      ["vigo_fleet_nodes", "Envoys of all bolts as lists have them, also unserved ones", listed],
    ] as const;
    for (const [name, which, counters] of gauges)
      new Gauge({
        name,
        help: `${which}, by state: all, or those in one state of status, drift or reachability.`,
        labelNames: ["state"],
        registers,
        collect() {
          const { envoys, noData, ...states } = counters();
          for (const [state, count] of Object.entries({ all: envoys, "no-data": noData, ...states })) {
            this.set({ state }, count);
          }
        },
      });
    const read = (): StatusJson | undefined => this.#status;
    new Gauge({
      name: "vigo_nodes_lacking_policy",
      help: "Envoys this bolt serves that lack the live policy, by state: pending, no-policy (it gives them none).",
      labelNames: ["state"],
      registers,
      collect() {
        const status = read();
        this.set({ state: "pending" }, status?.machines?.here.pending ?? 0);
        this.set({ state: "no-policy" }, status === undefined ? 0 : ownWithoutPolicy(status));
      },
    });
    const answers = (): ReturnType<MetricsSource["agentAnswers"]> => this.#source?.agentAnswers() ?? {};
    new Counter({
      name: "vigo_checkins_total",
      help: "Answers to agents, by kind: same, policy, placed (redirects), noted (runs), wait, refused, ...",
      labelNames: ["status"],
      registers,
      collect() {
        this.reset();
        for (const [says, count] of Object.entries(answers())) {
          this.inc({ status: replyTexts[says as AgentReply["type"]] }, count);
        }
      },
    });
  }

  #addAgentGauges(registers: Registry[]): void {
    const read = (): AgentsStats | null => this.#source?.agents() ?? null;
    new Gauge({
      name: "vigo_agent_streams",
      help: "Open streams of agents.",
      registers,
      collect() {
        this.set(read()?.streams ?? 0);
      },
    });
    new Gauge({
      name: "vigo_agent_requests_waiting",
      help: "Requests of agents that wait for their turn.",
      registers,
      collect() {
        this.set(read()?.waiting ?? 0);
      },
    });
    new Counter({
      name: "vigo_agent_refused_total",
      help: "What agents asked and was turned away undecoded, by reason.",
      labelNames: ["reason"],
      registers,
      collect() {
        this.reset();
        const refused: AgentRefusals = read()?.refused ?? new Map();
        for (const [reason, count] of refused) this.inc({ reason }, count);
      },
    });
  }
}
