/**
 * Starts the faults that damage what a server or an agent has stored, that end its certificate, or that give its address
 * to another. Some contain a simpler fault, as a lost tail contains a disk that goes back. The model of promises is told
 * of that one too, so its judges admit no more than they do for that.
 */
import { assertNever, required } from "../../src/core/kernel/assert.ts";
import { micros } from "../../src/core/kernel/time.ts";
import { installCertificate, SimCertificate } from "../world/certificate.ts";
import type { SimEnvoy } from "../world/envoy.ts";
import type { SimProcess } from "../world/process.ts";
import { randomStreams } from "../world/sim-random.ts";
import { pinOf } from "../world/world.ts";
import type { DamageFault, Fault } from "../scenario/fault-forms.ts";
import type { Scenario } from "../scenario/grammar.ts";
import { recordsOn, tamperWithJournal } from "../scenario/journal-tampering.ts";
import type { ScenarioRun } from "./scenario-run.ts";
import type { Strike } from "./strikes.ts";

type Of<Kind extends Fault["fault"]> = Extract<Fault, { fault: Kind }>;

/** The moment after which a disk loses what it stored. */
export function tailOf({ at, last }: Of<"disk-lose-tail" | "copy-lose-tail">): number {
  return Math.max(0, at - last);
}

/** Whether bits flip before a decoder, so that the run has to encode its messages. */
export function hasBadMemory({ steps }: Scenario): boolean {
  return steps.some((step) => "fault" in step && step.fault === "stream-corrupt" && step.where === "memory");
}

/** Has each disk that will lose its tail remember what it held before. Call it before the run begins. */
export function prepareDamage(run: ScenarioRun): void {
  for (const step of run.scenario.steps) {
    if (!("fault" in step) || (step.fault !== "disk-lose-tail" && step.fault !== "copy-lose-tail")) continue;
    const sinceUs = tailOf(step);
    run.world.at(sinceUs, () => {
      // A clone may not exist yet.
      const process = run.find(step.bolt);
      if (step.fault === "copy-lose-tail") process?.copies.markTail(sinceUs);
      else process?.disk.markTail(sinceUs);
    });
  }
}

export function applyDamage(run: ScenarioRun, fault: DamageFault, strike: Strike): void {
  switch (fault.fault) {
    case "disk-rot":
      return rot(run, run.bolt(fault.bolt), fault, strike);
    case "copy-rot":
      strike(run.bolt(fault.bolt).copies.stored.whole.size);
      run.model.onEvent({ at: fault.at, fault: "copy-old-image", bolt: fault.bolt, image: "" });
      return run.bolt(fault.bolt).copies.rot();
    case "disk-lose-tail":
    case "copy-lose-tail":
      return loseTail(run, run.bolt(fault.bolt), fault, strike);
    case "certificate-ends":
      strike(fault.bolts.length);
      return run.bolts(fault.bolts).forEach((process) => endCertificate(run, process, fault));
    case "new-tls-key":
      strike();
      return replaceTlsKey(run, run.bolt(fault.bolt), fault);
    case "take-address":
      strike(2);
      return takeAddress(run, run.bolt(fault.bolt), run.bolt(fault.from));
    case "swap-addresses":
      strike(fault.bolts.length);
      return swapAddresses(run, run.bolts(fault.bolts));
    default:
      return assertNever(fault);
  }
}

function rot(
  run: ScenarioRun,
  process: SimProcess,
  { at, bolt, in: part, records }: Of<"disk-rot">,
  strike: Strike,
): void {
  const { disk, diskWatch, index } = process;
  const draw = (bound: number): number => run.world.random.below(randomStreams.corrupt, index, bound);
  const some = <Item>(items: Item[]): Item[] => {
    strike(Math.min(records, items.length));
    return Array.from({ length: records }, () => items.splice(draw(items.length), 1)).flat();
  };
  disk.hasRottenRecords ||= part === "runs" || part === "journal";
  switch (part) {
    case "database":
      strike();
      diskWatch.onRefused = ({ code }) => run.log("note", bolt, `does not start: ${code}`);
      return disk.rot();
    case "runs":
      return some(disk.runs.all()).forEach((stored) => disk.rotRun(stored));
    case "journal":
      for (const entry of some([...recordsOn(process).keys()])) {
        run.model.onEvent({ at, do: "tamper-journal", bolt, how: "edit", entry });
        tamperWithJournal(process, "edit", entry);
      }
      return;
    case "files":
      run.model.onEvent({ at, do: "lose-files", bolt });
      return some([...disk.files.held.keys()]).forEach((digest) => disk.rotFile(digest));
    default:
      return assertNever(part);
  }
}

function loseTail(
  run: ScenarioRun,
  process: SimProcess,
  fault: Of<"disk-lose-tail" | "copy-lose-tail">,
  strike: Strike,
): void {
  const { at, bolt, until } = fault;
  const isCopy = fault.fault === "copy-lose-tail";
  run.model.onEvent({ at, fault: "power-cut", bolt, until: until ?? at });
  run.model.onEvent({ at, fault: isCopy ? "copy-old-image" : "old-image", bolt, image: "" });
  process.crash(true);
  if (isCopy) process.copies.loseTail(tailOf(fault), strike);
  else {
    // What a primary may forget depends on its copy (I15).
    if (run.pairOf(process) === undefined) run.checker.facts.noteRestore(process);
    const { count } = process.disk;
    process.disk.loseTail(tailOf(fault));
    strike(count - process.disk.count);
  }
  if (until === undefined) process.start();
  else run.world.at(until, () => process.start());
}

function endCertificate(run: ScenarioRun, process: SimProcess, fault: Of<"certificate-ends">): void {
  const { at, after, of, renews, until } = fault;
  const ending = new SimCertificate(at, { of, renews, endsUs: at + after });
  installCertificate(process, ending);
  if (until === undefined) return;
  run.world.at(until, () => {
    if (process.certificate === ending) installCertificate(process, new SimCertificate(until));
  });
}

/** A bolt has proven its key to the agents that it serves, so these follow it to another TLS key (KE-2). */
function replaceTlsKey(run: ScenarioRun, process: SimProcess, { at, bolt }: Of<"new-tls-key">): void {
  run.model.onEvent({ at, fault: "move", bolts: [bolt] });
  process.config = { ...process.config, tlsPin: pinOf(process.config.tlsPin) };
  if (process.isUp()) process.restart();
}

/** Gives a machine an address that no other has. */
export function moveAway({ world }: ScenarioRun, process: SimProcess): void {
  let host = `${process.host}-moved`;
  while (world.processes.some((other) => other.host === host)) host += "-moved";
  world.move(process, host);
}

function takeAddress(run: ScenarioRun, taker: SimProcess, former: SimProcess): void {
  const { host } = former;
  moveAway(run, former);
  run.world.move(taker, host);
  restartMoved(run, [taker, former]);
}

function swapAddresses(run: ScenarioRun, processes: readonly SimProcess[]): void {
  const hosts = processes.map(({ host }) => host);
  for (const process of processes) moveAway(run, process);
  processes.forEach((process, at) => {
    run.world.move(process, required(hosts[(at + 1) % hosts.length], "every machine has an address"));
  });
  restartMoved(run, processes);
}

function restartMoved(run: ScenarioRun, processes: readonly SimProcess[]): void {
  const bolts = processes.map(({ name }) => name);
  run.model.onEvent({ at: micros(run.world.loop.nowUs), fault: "move", bolts });
  for (const process of processes) if (process.isUp()) process.restart();
}

/** One copy of `key` or `place` is as good as the other. The second copy of `work` is one write older. */
export function damageAgents(run: ScenarioRun, agents: readonly SimEnvoy[], fault: Of<"agent-damage">): void {
  const { at, envoys, file, copies, until } = fault;
  const staysDown = file !== "work" && copies === "both";
  run.model.onEvent({ at, fault: "agent-crash", envoys, ...(!staysDown && { until: until ?? at }) });
  // An agent that enrolls again knows no more of its placements than one whose disk went back.
  if (file === "work" || staysDown) run.model.onEvent({ at, fault: "agent-old-image", envoys, copy: "" });
  for (const envoy of agents) {
    envoy.crash();
    if (file === "work") envoy.restore({ ...envoy.image(), work: copies === "one" ? envoy.previousWork : null });
    else if (staysDown && envoy.saved !== null) {
      run.checker.onAgentRestored(envoy);
      envoy.unreadable = envoy.unreadable === "key" ? "key" : file;
      run.log("note", "", `${envoy.hostname} does not start: STATE_CORRUPT`);
    }
    if (until === undefined) envoy.start();
    else run.world.at(until, () => envoy.start());
  }
}
