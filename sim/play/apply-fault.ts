/**
 * Starts faults and schedules their end. Network faults are rules on links; machine faults act on a process, a disk or
 * a clock.
 */
import { keptPauses } from "../../src/adapters/backup/kept-pauses.ts";
import { filesNamedBy, keptRemovals } from "../../src/adapters/backup/kept-removals.ts";
import { keptNotice } from "../../src/core/protocol/restore.ts";
import { assertNever, required } from "../../src/core/kernel/assert.ts";
import { ofMs } from "../../src/core/kernel/time.ts";
import { randomStreams } from "../world/sim-random.ts";
import { firstImage, type DiskImage, type KeptImage } from "../world/disk.ts";
import type { SimProcess } from "../world/process.ts";
import { applyAgentFault } from "./apply-agent-fault.ts";
import { applyDamage, moveAway } from "./damage-faults.ts";
import { isDamageFault, type DamageFault, type Fault, type PlainFault } from "../scenario/fault-forms.ts";
import { floodDisk } from "./flood.ts";
import { applyLinkFault, isLinkFault, type Links } from "../scenario/link-faults.ts";
import type { ScenarioRun } from "./scenario-run.ts";
import { sitesOf } from "../scenario/sites.ts";
import type { Strike } from "./strikes.ts";

/** Time limit of an orderly stop. */
const stopTimeout = ofMs(5_000);

/** Starts one fault now, and schedules its end. */
export function applyFault(run: ScenarioRun, fault: PlainFault, strike: Strike = () => undefined): void {
  if (isLinkFault(fault)) return applyLinkFault({ ...linksOf(run), onStrike: strike }, fault);
  if (isDamageFault(fault)) return applyDamage(run, fault, strike);
  if ("envoys" in fault) return applyAgentFault(run, fault, strike);
  switch (fault.fault) {
    case "heal":
      return heal(run);
    case "replay":
    case "noise":
    case "capture":
      return applyDatagramFault(run, fault, strike);
    case "move":
      strike(fault.bolts.length);
      return move(run, run.bolts(fault.bolts));
    default:
      return applyMachineFault(run, fault, strike);
  }
}

export type MachineFault = Exclude<
  Extract<Fault, { bolt: string }>,
  DamageFault | { fault: "replay" | "capture" | "misdirect" }
>;

function linksOf(run: ScenarioRun): Links {
  const { world } = run;
  return {
    conditions: world.conditions,
    indexOf: (name) => sitesOf(run.scenario).get(name)?.index ?? run.bolt(name).index,
    at: (atUs, action) => world.at(atUs, action),
    onChange: () => world.conditionsChanged(),
    drawBelow: (bound) => world.random.below(randomStreams.crash, 0xffff, bound),
  };
}

function heal(run: ScenarioRun): void {
  run.world.conditions.clear();
  for (const process of run.world.processes) {
    process.resume();
    process.processor?.speedUp();
    process.disk.fault = "none";
    process.copies.isFull = false;
    process.start();
  }
  run.world.conditionsChanged();
}

function applyDatagramFault(
  run: ScenarioRun,
  fault: Extract<Fault, { fault: "replay" | "noise" | "capture" }>,
  strike: Strike,
): void {
  const { multicast, random } = run.world;
  switch (fault.fault) {
    case "capture":
      return multicast.watch(run.bolt(fault.bolt).index);
    case "replay":
      for (const { from, bytes } of multicast.captured(run.bolt(fault.bolt).index)) {
        for (const to of run.bolts(fault.to)) multicast.inject(to.index, from, bytes);
        strike(fault.to.length);
      }
      return;
    case "noise":
      strike(fault.count * fault.to.length);
      for (const to of run.bolts(fault.to)) {
        for (let sent = 0; sent < fault.count; sent++) {
          multicast.inject(to.index, to.index, random.bytes(randomStreams.corrupt, to.index, fault.bytes));
        }
      }
      return;
    default:
      return assertNever(fault);
  }
}

function move(run: ScenarioRun, bolts: readonly SimProcess[]): void {
  for (const process of bolts) moveAway(run, process);
  for (const process of bolts) {
    process.crash(false);
    process.start();
  }
}

/** Faults of one machine. */
function applyMachineFault(run: ScenarioRun, fault: MachineFault, strike: Strike): void {
  const process = run.bolt(fault.bolt);
  const { world } = run;
  const atItsEnd = (action: () => void): void => {
    if ("until" in fault && fault.until !== undefined) world.at(fault.until, action);
  };
  const takeDown = (): void => {
    process.isLeftDown = true;
    strike();
  };
  switch (fault.fault) {
    case "crash":
    case "power-cut":
      if (process.isUp()) takeDown();
      process.crash(fault.fault === "power-cut");
      return atItsEnd(() => process.start());
    case "crash-at-effect":
      process.crashTrigger.arm({ type: "effect", number: fault.number }, takeDown);
      return atItsEnd(() => {
        process.crashTrigger.disarm();
        process.start();
      });
    case "crash-at-write":
      process.crashTrigger.arm({ type: fault.moment, row: fault.row }, takeDown);
      return atItsEnd(() => {
        process.crashTrigger.disarm();
        process.start();
      });
    case "crash-loop":
      for (let at: number = fault.at; at < fault.until; at += fault.every)
        world.at(at, () => {
          if (process.isUp()) strike();
          process.restart();
        });
      return atItsEnd(() => process.start());
    case "restart":
      strike();
      return process.restart();
    case "stop": {
      if (process.isUp()) takeDown();
      const epoch = process.epoch();
      process.run((driver) => driver.stop(stopTimeout));
      // The process may not have ended yet, because a stop waits for writes and calls.
      return atItsEnd(() => (process.epoch() === epoch ? process.restart() : process.start()));
    }
    case "pause":
      if (process.isUp()) strike();
      process.pause();
      world.conditionsChanged();
      return atItsEnd(() => {
        process.resume();
        world.conditionsChanged();
      });
    case "slow":
      run.load?.slowDown(process, fault.speed, fault.until);
      if (process.processor !== null) process.processor.onStrike = strike;
      return;
    case "clock-jump":
      if (fault.by !== 0) strike();
      return process.clock.jump(fault.by / 1_000);
    case "clock-drift":
      strike();
      process.clock.drift(fault.ppm, world.loop.nowUs);
      return atItsEnd(() => process.clock.drift(0, world.loop.nowUs));
    case "clock-freeze":
      strike();
      process.clock.freeze(true, world.loop.nowUs);
      return atItsEnd(() => process.clock.freeze(false, world.loop.nowUs));
    default:
      return applyDiskFault(run, process, fault, atItsEnd, strike);
  }
}

export type DiskFault = Extract<
  MachineFault,
  {
    fault:
      | `${"disk" | "copy"}-${string}`
      | "lose-disk"
      | "keep-image"
      | "old-image"
      | "wipe"
      | "clone"
      | "thief"
      | "flood";
  }
>;

/** A backup as `vigocli backup restore` puts it in place of this server's data. */
function withRemovals(backup: KeptImage, { disk, id }: SimProcess): KeptImage {
  const image = backup.image.copy();
  const pauses = keptPauses(disk.saved(), image.saved(), true, 0);
  const writes = [...keptRemovals(disk.saved(), image.saved(), id), ...pauses.writes];
  image.apply(writes);
  const named = new Set(filesNamedBy(writes));
  for (const [digest, bytes] of disk.files.held) if (named.has(digest)) image.files.held.set(digest, bytes);
  return { ...backup, image };
}

function applyDiskFault(
  run: ScenarioRun,
  process: SimProcess,
  fault: DiskFault,
  atItsEnd: (action: () => void) => void,
  strike: Strike,
): void {
  const kept = (name: string): KeptImage =>
    required(run.images.get(name), `the image ${name} was not kept before its use`);
  switch (fault.fault) {
    case "disk-full":
    case "disk-read-only":
    case "disk-fsync":
      process.disk.onStrike.fault = strike;
      process.disk.fault = diskFaults[fault.fault];
      return atItsEnd(() => (process.disk.fault = "none"));
    case "disk-slow":
      process.disk.onStrike.slow = strike;
      process.disk.slowUs = fault.by;
      return atItsEnd(() => (process.disk.slowUs = 0));
    case "copy-full":
      process.disk.onStrike["copy-full"] = strike;
      process.copies.isFull = true;
      return atItsEnd(() => (process.copies.isFull = false));
    case "copy-old-image":
      strike();
      process.crash(false);
      process.copies.restore(run.copyImages.get(fault.image));
      return process.start();
    case "lose-disk":
      strike();
      // What a primary may forget depends on its copy (I15).
      if (run.pairOf(process) === undefined) run.checker.facts.noteRestore(process);
      process.crash(true);
      process.disk.rewind(firstImage);
      process.copies.restore();
      return fault.until === undefined ? process.start() : atItsEnd(() => process.start());
    case "keep-image":
      run.copyImages.set(fault.as, process.copies.stored.copy());
      return void run.images.set(fault.as, { image: process.disk.image(), takenUs: run.world.loop.nowUs });
    case "old-image":
    case "wipe": {
      const isKept = fault.fault === "old-image" && fault.keeps_removals === true && !process.disk.isDamaged;
      strike();
      run.checker.facts.noteRestore(process);
      process.crash(false);
      if (fault.fault === "wipe") process.disk.rewind(firstImage);
      else process.disk.rewind(isKept ? withRemovals(kept(fault.image), process) : kept(fault.image));
      if (fault.fault === "old-image" && fault.notice === true)
        process.disk.notice = `at ${fault.at} µs, from ${fault.image}${isKept ? keptNotice : ""}`;
      return process.start();
    }
    case "flood":
      process.crash(false);
      strike(floodDisk(process, fault.rows, run.world.signatures));
      return process.start();
    case "clone":
      strike();
      return startClone(run, process, fault.as, process.disk.image());
    case "thief":
      strike();
      return startClone(run, process, fault.as, kept(fault.image).image);
    default:
      return assertNever(fault);
  }
}

const diskFaults = { "disk-full": "full", "disk-read-only": "read-only", "disk-fsync": "fsync" } as const;

/** Starts another machine with the same key. Neither machine has to keep what the other acknowledged. */
function startClone(run: ScenarioRun, process: SimProcess, name: string, image: DiskImage): void {
  const { addresses: _, tlsPin: __, caCertificate: ___, softwareVersion: ____, ...config } = process.config;
  const other = run.world.addBolt(name, config, 0, process);
  run.add(name, other);
  run.checker.facts.noteRestore(process);
  run.checker.facts.noteRestore(other);
  run.pairOf(process)?.follow(other);
  other.disk.restore(image);
  other.start();
}
