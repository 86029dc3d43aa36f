/**
 * A model of placement: an agent and three bolts, lost answers, incomplete offers, takeovers, bolts that change their
 * spanner, removals by operators, and restored backups on either side. A bolt serves only an agent with its own
 * placement, and after the faults the agent is served in the spanner of its owner, or is out of the fleet.
 */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { comparePlacements, isSamePlacement, type Placement } from "../../src/core/fleet-model/placement.ts";
import { placementOf, type EnvoyRecord, type TakeOutKind } from "../../src/core/fleet-model/record.ts";
import type {
  Assignment,
  AdoptionRequest,
  Receipt,
  SignedAdoptionRequest,
  SignedReceipt,
} from "../../src/core/fleet-model/statement.ts";
import { acceptsAssignment } from "../../src/core/agent/assignments.ts";
import {
  enrolledRecord,
  handedOverRecord,
  decidePlacement,
  onOffer,
  removedRecord,
} from "../../src/core/rooms/fleet/envoys/records/placement-transitions.ts";
import type { BoltId, EnvoyId, RowId } from "../../src/core/kernel/id.ts";
import type { Hostname } from "../../src/core/pattern/hostname.ts";
import { unsigned } from "../support/verified.ts";
import { sampled } from "../support/sampling.ts";

const spanners = ["0", "1", "2"].map((digit) => digit.repeat(64) as RowId);
const first = spanners[0] as RowId;
const envoy = "e".repeat(64) as EnvoyId;
const hostname = "web1.example.com" as Hostname;
const bolts = ["a", "b", "c"].map((digit) => digit.repeat(64) as BoltId);
const none = new Uint8Array(0);

type Step =
  | { readonly type: "enroll"; readonly at: number; readonly isLost: boolean }
  /** `at` 3: at its owner. */
  | { readonly type: "check-in"; readonly at: number; readonly isLost: boolean }
  /** `from` 3: whoever the agent holds. */
  | { readonly type: "offer"; readonly from: number; readonly to: number; readonly stage: 0 | 1 | 2 }
  /** A bolt goes to another spanner: more freely than a real one, which has to be alone for that. */
  | { readonly type: "go"; readonly at: number; readonly to: number }
  /** At the bolt that it belongs to, and at the others too unless that gets lost. */
  | { readonly type: "take-out"; readonly kind: TakeOutKind; readonly isLost: boolean }
  | { readonly type: "fence"; readonly at: number }
  | { readonly type: "lift"; readonly at: number }
  | { readonly type: "restore-bolt"; readonly at: number; readonly back: number }
  | { readonly type: "restore-agent"; readonly back: number };

/** A bolt's disk: the spanner it is in, its record, and the assignment it signed last. */
interface Disk {
  readonly genesis: RowId;
  readonly record: EnvoyRecord | undefined;
  readonly said: Assignment | null;
}
/** An agent's disk. */
interface Taken {
  readonly genesis: RowId;
  readonly placement: Placement;
}

class Model {
  readonly disks: Disk[] = bolts.map(() => ({ genesis: first, record: undefined, said: null }));
  readonly pasts: Disk[][] = this.disks.map((disk) => [disk]);
  readonly fenced = new Set<BoltId>();
  taken: Taken | null = null;
  readonly takenBefore: Taken[] = [];
  followed = 0;
  /** Whether its owner has served the agent by the triple it holds: until then it shows its receipt. */
  isKnown = false;
  /** Every policy that was given: to which triple of the agent, by whom, and what that bolt had on record. */
  readonly served: { readonly held: Placement; readonly by: BoltId; readonly record: Placement }[] = [];

  play(step: Step): void {
    switch (step.type) {
      case "enroll":
        return this.enroll(step.at, step.isLost);
      case "check-in":
        return void this.checkIn(this.place(step.at), step.isLost);
      case "offer":
        return this.offer(this.place(step.from), step.to, step.stage);
      case "go":
        return this.write(this.disk(step.at), step.at, { genesis: spanners[step.to] as RowId });
      case "take-out":
        return this.takeOut(step.kind, step.isLost);
      case "fence":
        return void this.fenced.add(idOf(this.place(step.at)));
      case "lift":
        return void this.fenced.delete(idOf(step.at));
      case "restore-bolt": {
        const past = this.pasts[step.at] ?? [];
        this.disks[step.at] = past[Math.max(0, past.length - 1 - step.back)] as Disk;
        return;
      }
      case "restore-agent":
        this.isKnown = false;
        if (this.taken !== null) this.taken = this.takenBefore.at(-1 - step.back) ?? this.taken;
    }
  }

  get held(): Placement | null {
    return this.taken?.placement ?? null;
  }

  disk(at: number): Disk {
    return this.disks[at] as Disk;
  }

  place(at: number): number {
    return at < bolts.length || this.held === null ? at % bolts.length : bolts.indexOf(this.held.owner);
  }

  enroll(at: number, isLost: boolean): void {
    if (this.held !== null) return;
    const disk = this.disk(at);
    const record = disk.record ?? enrolledRecord(undefined, { envoy, hostname, last: null }, "0".repeat(64), idOf(at));
    const said = assignmentBy(idOf(at), disk.genesis, placementOf(record));
    this.write(disk, at, { record, said });
    if (!isLost) this.hold(said);
  }

  /** True when it was served. */
  checkIn(at: number, isLost: boolean): boolean {
    const { taken, held } = this;
    if (taken === null || held === null) return false;
    const self = idOf(at);
    const { genesis } = this.disk(at);
    const isOwner = held.owner === self;
    // What a bolt asks first of a plea: that it is of this spanner.
    if (!isOwner && taken.genesis !== genesis) return false;
    let receipt: SignedReceipt | null = isOwner && this.isKnown ? null : receiptOf(taken);
    for (let round = 0; round < 2; round++) {
      const shown = { envoy, hostname, held, receipt, adoptionRequest: isOwner ? null : pleaTo(taken, self) };
      const mayAdopt = (owner: BoltId): boolean => this.fenced.has(owner) && this.isBeside(owner, genesis);
      const disk = this.disk(at);
      const reaction = decidePlacement(disk.record, shown, { self, genesis, mayAdopt, higherPlacement: () => null });
      if (reaction.type === "show") {
        receipt = receiptOf(taken);
        continue;
      }
      if (reaction.type === "removed") {
        expect(disk.record?.state.type).toBe("removed");
        return false;
      }
      if (reaction.write !== null) this.write(disk, at, { record: reaction.write });
      const record = this.disk(at).record;
      if (reaction.type === "elsewhere" || record === undefined) return false;
      if (reaction.type === "serve") {
        this.served.push({ held, by: self, record: placementOf(record) });
        if (!isLost) this.isKnown = true;
        return !isLost;
      }
      const said = this.say(at, record, genesis);
      if (!isLost) this.hear(said, isOwner ? [] : bolts);
      return false;
    }
    throw new Error("asked for the receipt twice");
  }

  /** The assignment for its placement, signed now if it is new. */
  say(at: number, record: EnvoyRecord, genesis: RowId): Assignment {
    const disk = this.disk(at);
    const placement = placementOf(record);
    if (disk.said !== null && isSamePlacement(disk.said.placement, placement)) return disk.said;
    const said = assignmentBy(idOf(at), genesis, placement);
    this.write(disk, at, { said });
    return said;
  }

  isBeside(bolt: BoltId, genesis: RowId): boolean {
    return this.disk(bolts.indexOf(bolt)).genesis === genesis;
  }

  offer(from: number, to: number, stage: 0 | 1 | 2): void {
    const source = this.disk(from).record;
    if (from === to || source?.state.type !== "held" || stage === 0) return;
    if (!this.isBeside(idOf(to), this.disk(from).genesis)) return;
    const reaction = onOffer(this.disk(to).record, { receipt: source.state.receipt, by: "operator" }, idOf(to));
    if (reaction.type !== "took") return;
    if (reaction.write !== null) this.write(this.disk(to), to, { record: reaction.write });
    if (stage === 2) this.write(this.disk(from), from, { record: handedOverRecord(source, idOf(to), false) });
  }

  takeOut(kind: TakeOutKind, isLost: boolean): void {
    const known = this.disks.flatMap(({ record }, at) => (record === undefined ? [] : [{ record, at }]));
    if (known.length === 0) return;
    const placements = known.map(({ record }) => placementOf(record));
    const last = placements.reduce((a, b) => (comparePlacements(b, a) > 0 ? b : a));
    const owner = bolts.indexOf(last.owner);
    const rest = isLost ? [] : known.map(({ at }) => at).filter((at) => at !== owner);
    for (const at of [owner, ...rest]) {
      const order = { envoy, hostname, last, kind, dryRun: false };
      this.write(this.disk(at), at, { record: removedRecord(this.disk(at).record, order) });
    }
  }

  /** The bolt that its agent belongs to keeps a tombstone of what the agent holds. */
  isOut(): boolean {
    const { held } = this;
    const state = held === null ? undefined : this.disk(bolts.indexOf(held.owner)).record?.state;
    return held !== null && state?.type === "removed";
  }

  hear(said: Assignment, instead: readonly BoltId[]): void {
    const { taken } = this;
    if (taken === null) return;
    const { genesis, placement: held } = taken;
    const { hostname } = said;
    if (!acceptsAssignment({ envoy, hostname, genesis, held, fallbackBolts: new Set(instead) }, said)) return;
    const isNew = !this.takenBefore.some(({ placement }) => isSamePlacement(placement, said.placement));
    const isAdoption = isNew && said.issuer !== held.owner && said.placement.generation === 0;
    if (isAdoption) expect(this.fenced.has(held.owner)).toBe(true);
    if (said.genesis !== genesis) {
      expect(said.issuer).toBe(held.owner);
      this.followed++;
    }
    this.hold(said);
  }

  hold({ genesis, placement }: Assignment): void {
    if (this.held !== null) expect(comparePlacements(placement, this.held)).toBeGreaterThan(0);
    this.taken = { genesis, placement };
    this.isKnown = false;
    this.takenBefore.push(this.taken);
  }

  write(before: Disk, at: number, news: Partial<Disk>): void {
    const disk = { ...before, ...news };
    this.disks[at] = disk;
    this.pasts[at]?.push(disk);
  }
}

function idOf(at: number): BoltId {
  return bolts[at] as BoltId;
}

function receiptOf(taken: Taken): SignedReceipt {
  return unsigned<Receipt, EnvoyId>({ ...taken, envoy, hostname }, envoy, none);
}

function pleaTo(taken: Taken, asked: BoltId): SignedAdoptionRequest {
  return unsigned<AdoptionRequest, EnvoyId>({ ...taken, envoy, hostname, adopter: asked }, envoy, none);
}

function assignmentBy(issuer: BoltId, genesis: RowId, placement: Placement): Assignment {
  return { genesis, issuer, envoy, hostname, placement, addresses: [], tlsPin: "" };
}

const at = fc.nat(2);
const anyOrOwner = fc.oneof(fc.nat(2), fc.constant(3));
const steps: fc.Arbitrary<Step> = fc.oneof(
  { weight: 2, arbitrary: fc.record({ type: fc.constant("enroll" as const), at, isLost: fc.boolean() }) },
  { weight: 8, arbitrary: fc.record({ type: fc.constant("check-in" as const), at: anyOrOwner, isLost: fc.boolean() }) },
  {
    weight: 5,
    arbitrary: fc.record({
      type: fc.constant("offer" as const),
      from: anyOrOwner,
      to: at,
      stage: fc.constantFrom(0 as const, 1 as const, 2 as const),
    }),
  },
  { weight: 2, arbitrary: fc.record({ type: fc.constant("go" as const), at, to: fc.nat(2) }) },
  { weight: 2, arbitrary: fc.record({ type: fc.constant("fence" as const), at: anyOrOwner }) },
  { weight: 1, arbitrary: fc.record({ type: fc.constant("lift" as const), at }) },
  {
    weight: 1,
    arbitrary: fc.record({
      type: fc.constant("take-out" as const),
      kind: fc.constantFrom("remove" as const, "replace" as const),
      isLost: fc.boolean(),
    }),
  },
  { weight: 1, arbitrary: fc.record({ type: fc.constant("restore-bolt" as const), at, back: fc.nat(3) }) },
  { weight: 1, arbitrary: fc.record({ type: fc.constant("restore-agent" as const), back: fc.nat(3) }) },
);

test("GR-5 PL-3 PL-6 PL-7 PL-8 PL-9 PL-10 PL-19 served by its owner alone, or out, once faults end", async () => {
  const seen = { adopted: 0, handed: 0, restored: 0, followed: 0, out: 0 };
  await fc.assert(
    fc.property(fc.array(steps, { minLength: 5, maxLength: 60 }), (schedule) => {
      const model = new Model();
      model.enroll(0, false);
      for (const step of schedule) model.play(step);
      for (const { held, by, record } of model.served) {
        expect(held.owner).toBe(by);
        expect(isSamePlacement(held, record)).toBe(true);
      }
      if ((model.held?.fence ?? 0) > 0) seen.adopted++;
      if ((model.held?.generation ?? 0) > 1) seen.handed++;
      if (schedule.some(({ type }) => type === "restore-bolt" || type === "restore-agent")) seen.restored++;
      if (model.followed > 0) seen.followed++;
      let isServed = false;
      // Its owner answers, and whoever that names, until one serves.
      for (let round = 0; round < 8 && !isServed; round++) {
        isServed = model.checkIn(bolts.indexOf(model.held?.owner as BoltId), false);
      }
      if (model.isOut()) seen.out++;
      expect(isServed).toBe(!model.isOut());
      if (!isServed) return;
      const owner = bolts.indexOf(model.held?.owner as BoltId);
      for (let round = 0; round < 2; round++) model.checkIn(owner, false);
      expect(model.taken?.genesis).toBe(model.disk(owner).genesis);
    }),
    { numRuns: sampled(20_000) },
  );
  expect(Math.min(seen.adopted, seen.handed, seen.restored, seen.followed, seen.out)).toBeGreaterThan(sampled(1_000));
});
