/** Gives expectations their view of a simulated run, read directly from its bolts, disks and agents. */
import { memoized } from "../../src/core/kernel/collections.ts";
import type { EnvoyId } from "../../src/core/kernel/id.ts";
import { parseHostname } from "../../src/core/pattern/hostname.ts";
import { runPageMax } from "../../src/core/protocol/durable.ts";
import { servingBolts } from "../invariants/placements.ts";
import { checksOf } from "../world/doctor.ts";
import type { SimProcess } from "../world/process.ts";
import { differenceFrom, lookAtMachines } from "./machine-states.ts";
import { observeLoad } from "../scenario/load-watch.ts";
import type { ObservedBolt, ObservedRun, Serving } from "../scenario/observed.ts";
import { policyText, sayingId } from "../scenario/publish.ts";
import type { ScenarioRun } from "./scenario-run.ts";
import { rosterGaps } from "../world/names.ts";

export function observe(run: ScenarioRun): ObservedRun {
  const boltOf = memoized((process: SimProcess) => observeBolt(run, process));
  return {
    folders: run.scenario.folders,
    bolts: () => run.world.processes.map((process) => boltOf(process)),
    bolt: (name) => boltOf(run.bolt(name)),
    load: observeLoad(run.world, run.load),
    hasHadFault: () => run.strikes.hasBegun(),
    rosterGaps: (names) => rosterGaps(run.bolts(names)),
    hostnames: () => [...run.envoys.keys()],
    servings: (hostname) => {
      const envoy = run.envoys.get(hostname);
      return envoy === undefined ? [] : servingBolts(envoy, run.world.processes).map((by) => servingOf(by, envoy.id));
    },
    refusalOf: (hostname) => run.envoys.get(hostname)?.refusal ?? null,
    appliedText: (hostname) => {
      const resource = run.envoys.get(hostname)?.machine.resource(sayingId);
      return resource?.kind === "file" && resource.secrets === undefined ? resource.content : "none";
    },
    machines: (state) => lookAtMachines(run, state, differenceFrom(state, run)),
    answer: (step) => run.answers.get(step),
    isUnconfirmed: (step) => run.unconfirmed.has(step),
    mintOf: (invite) => run.invites.get(invite)?.mint,
    wasNoted: (text) => (run.noteCounts.get(text) ?? 0) > 0,
    pending: () => run.pending(),
  };
}

function observeBolt(run: ScenarioRun, process: SimProcess): ObservedBolt {
  return {
    name: process.name,
    id: process.id,
    isUp: () => process.isUp(),
    status: () => process.status(),
    findings: () => checksOf(process),
    rowsOf: (author) => process.bolt()?.roster.ofAuthor(author).length ?? 0,
    admittedBy: (mint) => {
      const admits = process.bolt()?.roster.view().invites.get(mint)?.admits ?? [];
      return admits.filter(({ counts }) => counts).map(({ key }) => key);
    },
    members: () => process.bolt()?.roster.view().members ?? [],
    counters: () => process.bolt()?.counters() ?? null,
    serves: () => process.bolt()?.ledger.held() ?? null,
    holdsOf: (other) => process.bolt()?.replicaOf(other)?.tree.size ?? 0,
    ownerOf: (hostname) => {
      const parsed = parseHostname(hostname);
      return parsed.ok ? process.bolt()?.roster.routing().route(parsed.value)?.owner.name : undefined;
    },
    policyText: () => policyText(process.bolt()?.policy?.policy ?? null, run.scenario.folders),
    rollout: () => process.bolt()?.rolloutStatus() ?? null,
    inviteState: (mint) => (process.bolt()?.invites() ?? []).find(({ id }) => id === mint)?.state,
    lastJoinAnswer: () => run.joinAnswers.get(process.name),
    hasEvidence: () => (run.evidenceCounts.get(process) ?? 0) > 0,
    busiestSecond: (sinceUs) => run.checkIns.busiestSecond(process, sinceUs),
    copyState: () => run.pairOf(process)?.state(),
  };
}

function servingOf(process: SimProcess, envoy: EnvoyId): Serving {
  return {
    bolt: process.name,
    health: () => {
      const vital = process.bolt()?.served.get(envoy);
      return vital && { ...vital.health, isOffline: vital.isOffline };
    },
    runsOnDisk: () => {
      const page = process.disk.load({
        type: "runs",
        envoy,
        number: null,
        status: null,
        sinceMs: null,
        beforeMs: null,
        after: null,
        outcomes: false,
        limit: runPageMax,
      });
      return page.type === "runs" ? page.runs.length : 0;
    },
  };
}
