/**
 * Checks the ordinary list of machines once all is at rest (P4, P5; QU-13). It is the same at every member and from both
 * sources, and a machine that has not checked in has the state that it had, wherever it was moved since.
 */
import { isSamePlacement } from "../../../src/core/fleet-model/placement.ts";
import { firstPageRequest, type EnvoyReport } from "../../../src/core/protocol/envoys.ts";
import type { Audit } from "../../invariants/oracle.ts";
import type { SimProcess } from "../../world/process.ts";
import type { KeyHistory } from "../machines/key-history.ts";
import { statusBy, type Evidence } from "./fleet-truth.ts";
import { isShownAs, shownFacts } from "./machine-facts.ts";

/** Each list is a call to every bolt, so of a large spanner only so many members are asked. */
const askedMax = 8;

interface List {
  readonly name: string;
  readonly texts: ReadonlyMap<string, string>;
}

export function judgeListsAtRest(evidence: Evidence, audit: Audit, restUs: number): void {
  const { scene } = evidence;
  const { world } = scene;
  const sinceUs = world.loop.nowUs - restUs;
  const silent = [...scene.machines.known.values()].filter(({ seenUs, isShared }) => seenUs < sinceUs && !isShared);
  const firsts = new Map<string | null, List>();
  for (const server of audit.members.slice(0, askedMax)) {
    for (const source of ["local", "fanout"] as const) {
      const answer = audit.ask(server, firstPageRequest(source));
      if (answer?.type !== "envoys") continue;
      if (!scene.judges("P5 a list at rest is whole", answer.next === null && answer.complete)) continue;
      const rows = new Map(answer.envoys.map((row) => [row.envoy, row]));
      const texts = new Map<string, string>();
      for (const machine of silent) {
        const row = rows.get(machine.agent.id);
        // An ephemeral machine may be forgotten between two questions, and any machine may come back.
        const isAway = machine.seenUs < sinceUs && !machine.agent.mayBeForgotten();
        if (!scene.judges("P5 a machine at rest stays away", isAway)) continue;
        const agent = answer.agents?.get(machine.agent.id)?.version;
        texts.set(machine.agent.id, row === undefined ? "not listed" : textOf(row, agent));
        if (row !== undefined) judgeKept(evidence, server, machine, row);
      }
      const list = { name: `${server.name} (${source})`, texts };
      const first = firsts.get(server.genesis()) ?? list;
      firsts.set(server.genesis(), first);
      for (const [envoy, text] of texts) {
        const other = first.texts.get(envoy) ?? text;
        if (other !== text) scene.fail("P5", server, `${list.name} shows "${text}", and ${first.name} "${other}"`);
      }
    }
  }
}

/** What is no part of the signed row is compared while its bolt can tell it again. */
function textOf(row: EnvoyReport, agent: string | null | undefined): string {
  const { hostname, boltName, fence, generation, status, drift, reachability, lastRun, moving, unserved } = row;
  const text = `${hostname} at ${boltName} ${fence}.${generation}: ${status}, ${drift}, ${reachability}, run ${lastRun}`;
  if (unserved !== undefined) return text;
  return `${text}, from ${moving?.fromName ?? "nowhere"}, agent ${agent ?? "unknown"}, ${JSON.stringify(row.facts)}`;
}

function judgeKept({ scene, calm }: Evidence, server: SimProcess, machine: KeyHistory, row: EnvoyReport): void {
  const session = machine.sessions.at(-1);
  // The copy of a gone bolt's fleet may lack its last moments, and an adoption or an enrollment begins anew.
  const isHandedOn = row.generation > (session?.placement.generation ?? Infinity);
  if (session?.placement.fence !== row.fence || machine.enrolledUs > session.fromUs) return;
  if (row.unserved !== undefined && !isHandedOn) return;
  const isLossless =
    !scene.history.hasRewoundSince(machine.knownUs) &&
    !scene.struck.excuses("agent image", [machine.agent]) &&
    !scene.struck.excuses("damage", scene.world.processes);
  if (!scene.judges("P4 no disk has lost the last state of a machine", isLossless)) return;
  const { run, placement } = machine.acknowledged.at(-1) ?? {};
  if (run !== undefined && placement !== undefined && isSamePlacement(placement, session.placement)) {
    if (row.lastRun < run.number || (row.lastRun === run.number && row.status !== statusBy(run)))
      scene.fail("P4", server, `shows ${row.hostname} as ${row.status}, and it was ${statusBy(run)} when it went off`);
  }
  const told = machine.periods.at(-1);
  if (told?.session !== session || told.settledUs === Infinity || row.unserved !== undefined) return;
  const wasStored = calm.isClear({ fromUs: told.fromUs, toUs: told.settledUs + 6 * calm.heartbeatUs }, "servers");
  if (wasStored && !isShownAs(told.facts, shownFacts(row)))
    scene.fail("P4", server, `has lost the facts of ${row.hostname}, which is off`);
}
