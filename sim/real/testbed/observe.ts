/**
 * Gives expectations their view of a real run: what its servers answered when they were last polled (a "look"), and
 * what its agents' disks hold.
 */
import { join } from "node:path";
import { loadText } from "../../../src/adapters/os/files.ts";
import type { EnvoyJson } from "../../../src/adapters/status/envoy-json.ts";
import type { InviteJson } from "../../../src/programs/admin-api/verbs/members.ts";
import type { StatusJson } from "../../../src/adapters/status/status-json.ts";
import { Bug } from "../../../src/core/kernel/assert.ts";
import { Malformed } from "../../../src/core/kernel/bytes.ts";
import { fromHex } from "../../../src/core/kernel/hex.ts";
import { decodePolicy } from "../../../src/core/policy/codec.ts";
import { runPageMax } from "../../../src/core/protocol/durable.ts";
import type { State } from "../../scenario/expectation-forms.ts";
import { stateOf, statesIn } from "../../scenario/expectations.ts";
import type { Scenario } from "../../scenario/grammar.ts";
import type { MachineState } from "../../scenario/machine-state-forms.ts";
import { lookAtMachines } from "../../play/machine-states.ts";
import type { MachinesSeen, ObservedBolt, ObservedRun, Serving } from "../../scenario/observed.ts";
import { policyText, type Folders } from "../../scenario/publish.ts";
import { differenceOn } from "./own-policy.ts";
import type { RealRun } from "./real-run.ts";
import type { RealServer } from "./server.ts";

/** The answers of one server at one look. Besides its status, it is asked only for what the run needs. */
interface View {
  readonly status: StatusJson;
  /** The envoys that it serves. */
  readonly envoys: readonly EnvoyJson[];
  readonly invites: readonly InviteJson[];
  readonly hasEvidence: boolean;
  readonly rollout: ReturnType<ObservedBolt["rollout"]>;
  /** The owner of each hostname that an expectation names. */
  readonly owners: Map<string, string | null>;
  /** The number of stored runs, by hostname. */
  readonly runs: Map<string, number>;
  /** How many of another bolt's envoys it knows of, by the key of that bolt. */
  readonly holds: Map<string, number>;
  /** Queries that a member has to answer, and did not. */
  readonly unanswered: string[];
}

/**
 * Whether the scenario depends on short-lived states, which a later look would miss. If not, the servers are not polled
 * while steps are played, because answering costs them more than their own work does.
 */
export function needsEveryLook({ expect, steps }: Scenario): boolean {
  const passing = ["always", "never", "sometimes", "noted", "copy_of"];
  const isPassing = expect.some((one) => passing.some((field) => field in one || field in stateOf(one)));
  return isPassing || steps.some((step) => "fault" in step && step.fault === "pause");
}

export class RealObserver implements ObservedRun {
  readonly folders: Folders;
  readonly #run: RealRun;
  readonly #states: readonly State[];
  readonly #views = new Map<RealServer, View | null>();
  readonly #notes = new Set<string>();
  /** The texts of policies by their digests. */
  readonly #policyTexts = new Map<string, string>();
  /** The number of each primary's newest commit at the look before the last. A current copy has reached it. */
  readonly #positions = new Map<RealServer, number>();

  constructor(run: RealRun) {
    this.#run = run;
    this.folders = run.scenario.folders;
    this.#states = statesIn(run.scenario.expect);
  }

  /** Polls all servers. A paused one cannot answer, so its last view is kept. */
  async look(): Promise<void> {
    const looks = [...this.#run.servers.values()].map(async (server) => {
      const position = this.#views.get(server)?.status.pair?.sending?.position;
      if (position !== undefined) this.#positions.set(server, position);
      if (!server.isPaused) this.#views.set(server, server.isUp ? await this.#viewOf(server) : null);
    });
    await Promise.all(looks);
  }

  bolts(): readonly ObservedBolt[] {
    return [...this.#run.servers.keys()].map((name) => this.bolt(name));
  }

  bolt(name: string): ObservedBolt {
    const server = this.#run.server(name);
    const view = this.#views.get(server) ?? null;
    const counters = view?.status.bolts.find(({ id }) => id === server.id)?.counters ?? null;
    const invite = (mint: string): InviteJson | undefined => view?.invites.find(({ id }) => id === mint);
    return {
      name,
      id: server.id,
      isUp: () => server.isUp,
      status: () => view?.status ?? null,
      findings: () => view?.status.findings ?? [],
      admittedBy: (mint) => [invite(mint)?.admitted ?? []].flat(),
      members: () => view?.status.bolts ?? [],
      counters: () => counters,
      serves: () => view?.envoys.length ?? null,
      holdsOf: (other) => view?.holds.get(other) ?? 0,
      ownerOf: (hostname) => view?.owners.get(hostname) ?? undefined,
      policyText: () => this.#policyTexts.get(view?.status.policy?.tree ?? "") ?? policyText(null),
      inviteState: (mint) => invite(mint)?.state,
      lastJoinAnswer: () => this.#run.joinAnswers.get(name),
      rollout: () => view?.rollout ?? null,
      hasEvidence: () => view?.hasEvidence === true,
      copyState: () => this.#copyState(server),
      rowsOf: unobservable,
      busiestSecond: unobservable,
    };
  }

  machines(state: MachineState): MachinesSeen {
    return lookAtMachines(this.#run, state, (agent) => differenceOn(agent, state));
  }

  hostnames(): readonly string[] {
    return [...this.#run.envoys.keys()];
  }

  servings(hostname: string): readonly Serving[] {
    const held = this.#run.envoys.get(hostname)?.saved?.assignment.message;
    if (held === undefined) return [];
    const { owner, fence, generation } = held.placement;
    return [...this.#views].flatMap(([server, view]) => {
      const row = view?.envoys.find(({ envoy }) => envoy === held.envoy);
      if (row?.bolt !== owner || row.fence !== fence || row.generation !== generation) return [];
      const health = { status: row.status, drift: row.drift, isOffline: row.reachability === "offline" };
      return { bolt: server.name, health: () => health, runsOnDisk: () => view?.runs.get(hostname) ?? 0 };
    });
  }

  refusalOf(hostname: string): string | null {
    return this.#run.envoys.get(hostname)?.refusal ?? null;
  }

  appliedText(hostname: string): string {
    const root = this.#run.envoys.get(hostname)?.root;
    return (root === undefined ? undefined : loadText(join(root, "etc", "scenario"), 4_096)) ?? "none";
  }

  answer(step: string): string | undefined {
    return this.#run.answers.get(step);
  }

  isUnconfirmed(step: string): boolean {
    return this.#run.unconfirmed.has(step);
  }

  mintOf(invite: string): ReturnType<ObservedRun["mintOf"]> {
    return this.#run.invites.get(invite)?.mint;
  }

  wasNoted(text: string): boolean {
    return this.#notes.has(text);
  }

  pending(): readonly string[] {
    return [...this.#run.pending]
      .filter(({ server }) => !server.isPaused)
      .map(({ name, server }) => `${name} on ${server.name}`);
  }

  /**
   * The queries that members left unanswered at the last look. They are reported because a missing answer reads like an
   * empty one, which satisfies many expectations.
   */
  unanswered(): (readonly [bolt: string, query: string])[] {
    return [...this.#views].flatMap(([{ name, isPaused }, view]) =>
      view?.status.phase === "member" && !isPaused ? view.unanswered.map((query) => [name, query] as const) : [],
    );
  }

  async #viewOf(server: RealServer): Promise<View | null> {
    const status = (await server.ask("status", {}))?.status;
    if (status === undefined) return null;
    const isAsked = (field: string): boolean => this.#states.some((state) => field in state);
    const unanswered: string[] = [];
    const ask: RealServer["ask"] = async (verb, input) => {
      const answer = await server.ask(verb, input);
      if (answer === null) unanswered.push(verb);
      return answer;
    };
    const own = this.#run.envoys.size > 0 ? await ask("envoys", { bolt: server.id, source: "local" }) : null;
    const invites = isAsked("token") || isAsked("invite") ? await ask("invite-list", {}) : null;
    const staged = isAsked("rollout") ? await ask("rollout-status", {}) : null;
    const evidence = isAsked("evidence") ? await ask("evidence", {}) : null;
    const view = {
      status,
      envoys: own?.envoys.filter(({ moving }) => moving === undefined) ?? [],
      invites: invites?.invites ?? [],
      rollout: staged?.rollout ?? null,
      hasEvidence: (evidence?.evidence.length ?? 0) > 0,
      owners: new Map(),
      runs: new Map(),
      holds: new Map(),
      unanswered,
    };
    for (const state of this.#states) await this.#askFor(state, server, ask, view);
    if (isAsked("noted")) await this.#readNotes(server);
    await this.#readPolicy(server, status);
    return view;
  }

  /** Asks a server the extra queries that one expected state needs, and adds the answers to `view`. */
  async #askFor(state: State, server: RealServer, ask: RealServer["ask"], view: View): Promise<void> {
    if ("runs" in state && view.envoys.some(({ hostname }) => hostname === state.envoy)) {
      const page = await ask("runs", { bolt: server.id, envoy: state.envoy, limit: runPageMax });
      view.runs.set(state.envoy, page?.runs.length ?? 0);
    }
    if ("owner_of" in state && state.on === server.name) {
      const explained = await server.ask("route-explain", { hostname: state.owner_of });
      view.owners.set(state.owner_of, explained?.route.ownerName ?? null);
    }
    if ("holds_of" in state && state.on === server.name) {
      const bolt = this.#run.servers.get(state.holds_of)?.id;
      if (bolt === undefined) return;
      // The query may rightly be refused for a bolt that is no member, so it does not count as unanswered then.
      const asked = view.status.bolts.some(({ id }) => id === bolt) ? { ask } : server;
      view.holds.set(bolt, (await asked.ask("envoy-counts", { bolt }))?.total ?? 0);
    }
  }

  /** Reads the notes from the metrics, because the log leaves repeated notes out and rewords some. */
  async #readNotes(server: RealServer): Promise<void> {
    const metrics = (await server.get("/metrics")) ?? "";
    for (const [, what = ""] of metrics.matchAll(/^vigo_notes_total\{what="(.*)"\}/gmu)) this.#notes.add(what);
  }

  /** Fetches the policy that a server serves and keeps its text, unless that text is known already. */
  async #readPolicy(server: RealServer, { policy }: StatusJson): Promise<void> {
    if (policy === null || this.#policyTexts.has(policy.tree)) return;
    const version = policy.row ?? String(policy.version);
    const bytes = (await server.ask("config-export", { version }))?.bytes ?? null;
    const decoded = bytes === null ? null : decodePolicy(fromHex(bytes));
    if (decoded !== null && !(decoded instanceof Malformed))
      this.#policyTexts.set(policy.tree, policyText(decoded, this.folders));
  }

  #copyState(primary: RealServer): ReturnType<ObservedBolt["copyState"]> {
    const standby = this.#run.servers.get(primary.settings.peers?.standby ?? "");
    const kept = standby && this.#views.get(standby)?.status.pair?.primaries.find(({ name }) => name === primary.name);
    const whole = kept?.copy?.whole ?? null;
    if (whole === null) return "none";
    if (this.#views.get(primary)?.status.pair?.sending?.problem?.code === "COPY_DIVERGED") return "diverged";
    return whole.position >= (this.#positions.get(primary) ?? 0) ? "current" : "behind";
  }
}

function unobservable(): never {
  throw new Bug("no real server tells this");
}
