/**
 * A model of the join ceremony: three members and three joiners with bearer and key-bound invites, under schedules that
 * perform, lose, repeat and delay every message and store in any order, crash any bolt between any two effects (also
 * between disk and acknowledgement), restore old disks and cut links. One token admits one key, an acknowledged
 * admission is on a disk, and at the end every joiner gets a final answer.
 *
 * JOIN_SCHEDULES sets how many schedules are tried.
 */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { emptyDisk, type DiskImage } from "../../sim/world/disk.ts";
import { Bug, invariant, required } from "../../src/core/kernel/assert.ts";
import type { RowId } from "../../src/core/kernel/id.ts";
import { Roster } from "../../src/core/roster/roster.ts";
import type { SignedRow } from "../../src/core/roster/row.ts";
import type { AdminAnswer } from "../../src/core/protocol/admin.ts";
import { HarnessBolt, type HarnessCall, type PendingEvent } from "../support/harness-bolt.ts";
import { Harness } from "../support/harness.ts";
import {
  codeOf,
  invite,
  inviteFor,
  joinRequest,
  keysAdmittedBy,
  spanner,
  type Invite,
} from "../support/harness-membership.ts";
import { sampled } from "../support/sampling.ts";

declare const process: { readonly env: Readonly<Record<string, string | undefined>> };
const schedules = Number(process.env["JOIN_SCHEDULES"] ?? sampled(500));

/** Answers that settle an attempt for good, as far as this server's key and this invite go. */
const settled: ReadonlySet<string> = new Set([
  "joined",
  "TOKEN_SPENT",
  "TOKEN_VOID",
  "TOKEN_EXPIRED",
  "KEY_REJECTED",
  "ALREADY_MEMBER",
]);
/** Answers of a minter that knows of no invite. */
const unheard: ReadonlySet<string> = new Set(["TOKEN_UNVERIFIABLE", "TOKEN_UNCERTAIN"]);
/** Refusals that promise this key was not admitted by this invite. */
const promises: ReadonlySet<string> = new Set(["TOKEN_SPENT", "TOKEN_VOID", "TOKEN_EXPIRED", "KEY_REJECTED"]);

/** The disks that every schedule begins with: three members, and three servers that want in. */
const disks: ReadonlyMap<string, DiskImage> = new Map([
  ...spanner(new Harness(), "east", "west", "north").map(({ name, disk }) => [name, disk.image()] as const),
  ...["one", "two", "three"].map((name) => [name, emptyDisk] as const),
]);

const late = { ok: false, why: "late", perhapsDone: true } as const;

interface Attempt {
  readonly joiner: HarnessBolt;
  readonly ticket: Invite;
  readonly box: { answer: AdminAnswer | null };
  isChecked: boolean;
}

class Model {
  readonly harness: Harness = new Harness();
  readonly bolts: readonly HarnessBolt[];
  readonly members: readonly HarnessBolt[];
  readonly joiners: readonly HarnessBolt[];
  readonly tickets: readonly Invite[];
  readonly attempts: Attempt[] = [];
  /** Calls that arrived somewhere, with where. */
  readonly delivered: { readonly call: HarnessCall; readonly at: HarnessBolt }[] = [];
  readonly backups: Map<HarnessBolt, DiskImage[]> = new Map();
  readonly ever: Map<RowId, SignedRow> = new Map();
  /** All rows that any disk ever held. */
  readonly union: Roster = Roster.create();
  /** A bolt that lost rows to an old backup may say in good faith what those rows would deny. */
  wasRestored: boolean = false;

  constructor() {
    const { harness } = this;
    harness.carries = () => false;
    this.bolts = [...disks].map(([name, disk]) => {
      const bolt = new HarnessBolt(harness, name, {});
      harness.bolts.set(bolt.id, bolt);
      this.backups.set(bolt, [disk]);
      bolt.disk.restore(disk);
      bolt.boot();
      return bolt;
    });
    this.members = this.bolts.slice(0, 3);
    this.joiners = this.bolts.slice(3);
    harness.link(...this.members);
    const [east, west] = this.members as [HarnessBolt, HarnessBolt];
    // A start voids open bearer invites, so these are of this schedule.
    this.tickets = [invite(east), invite(west), inviteFor(east, at(this.joiners, 0))];
  }

  step(word: number): void {
    const kind = word % 32;
    const a = (word >>> 5) & 0xff;
    const b = (word >>> 13) & 0xff;
    const c = (word >>> 21) & 0xff;
    if (kind < 18) this.#perform(a);
    else if (kind < 22) this.#join(a, b, c);
    else if (kind < 24) this.#lose(a);
    else if (kind < 26) this.#repeat(a);
    else if (kind < 28) this.#crash(a, b);
    else if (kind < 30) this.#gossip(a, b);
    else if (kind < 31) this.#cut(a, b);
    else this.#moveClock(a, b);
    this.check();
  }

  #join(a: number, b: number, c: number): void {
    const joiner = at(this.joiners, a);
    const ticket = at(this.tickets, b);
    const first = at(this.members, c);
    const others = c % 2 === 0 ? [] : [at(this.members, c + 1)];
    this.backups.get(first)?.push(first.disk.image());
    this.attempts.push({ joiner, ticket, box: joiner.ask(joinRequest(ticket, first, ...others)), isChecked: false });
  }

  /** Any happening may come next; a disk works in order by itself. */
  #perform(pick: number): void {
    const next = this.harness.pending[pick % Math.max(1, this.harness.pending.length)];
    if (next !== undefined) this.#performEvent(next);
  }

  #performEvent(next: PendingEvent): void {
    if (next.type === "reply" && next.reply.type === "admitted") {
      this.#remember();
      invariant(this.ever.has(next.reply.admit), "an ADMIT was shown that is on no disk");
    }
    if (next.type === "request") {
      const { to } = next.call;
      const isThere = ({ id, config }: HarnessBolt): boolean =>
        "bolt" in to ? id === to.bolt : config.addresses.api.includes(to.url);
      this.delivered.push({ call: next.call, at: required(this.members.find(isThere), "a call went to no member") });
    }
    this.harness.perform(next);
  }

  #lose(pick: number): void {
    const messages = this.harness.pending.filter(({ type }) => type === "request" || type === "reply");
    const lost = messages[pick % Math.max(1, messages.length)];
    if (lost === undefined || !("call" in lost)) return;
    this.harness.pending.splice(this.harness.pending.indexOf(lost), 1);
    lost.call.end(late);
  }

  #repeat(pick: number): void {
    const requests = this.harness.pending.filter(({ type }) => type === "request");
    const chosen = requests[pick % Math.max(1, requests.length)];
    if (chosen !== undefined) this.harness.pending.push({ ...chosen });
  }

  #crash(a: number, b: number): void {
    const bolt = at(this.bolts, a);
    bolt.crash((b >>> 3) % 4);
    this.#remember();
    if (b % 8 === 0) {
      this.wasRestored = true;
      bolt.disk.restore(at(required(this.backups.get(bolt), "a disk has no backup"), b >>> 3));
    }
    for (const { call, at: where } of this.delivered) if (where === bolt) call.end(late);
    bolt.boot();
    if (this.members.includes(bolt)) this.harness.link(...this.members);
  }

  #gossip(a: number, b: number): void {
    this.harness.gossip(at(this.bolts, a), at(this.bolts, b));
  }

  #cut(a: number, b: number): void {
    if (this.harness.cuts.size > 3) this.harness.cuts.clear();
    else this.harness.cut(at(this.bolts, a), at(this.members, b));
  }

  #moveClock(a: number, b: number): void {
    const bolt = at(this.bolts, b);
    bolt.aheadMs += a * 20_000;
    bolt.trustClock();
  }

  /** Records the durable rows of all disks. */
  #remember(): void {
    for (const { disk } of this.bolts) for (const row of disk.image().saved().rows) this.ever.set(row.message.id, row);
  }

  /** Checks every answer the moment it is there. */
  check(): void {
    for (const attempt of this.attempts) {
      if (attempt.isChecked || attempt.box.answer === null) continue;
      attempt.isChecked = true;
      this.#remember();
      const keys = keysAdmittedBy(attempt.ticket.bundle.mint, [...this.ever.values()]);
      const code = codeOf(attempt.box.answer);
      const isAdmitted = keys.includes(attempt.joiner.id);
      invariant(code !== "joined" || isAdmitted, "joined, but no disk ever held an ADMIT");
      // Of a key-bound invite every member answers for itself: another may have admitted the key meanwhile.
      const isByMinter = attempt.ticket !== this.tickets[2];
      const isPromise = promises.has(code) && isByMinter && !this.wasRestored;
      invariant(!isPromise || !isAdmitted, `${code} although admitted`);
    }
  }

  /** Heals everything and asks once more for every attempt. */
  end(): void {
    const { harness } = this;
    harness.cuts.clear();
    this.#rest();
    harness.gossip();
    this.#remember();
    this.check();
    this.#tokensAdmitOne();
    for (const [number, { joiner, ticket }] of this.attempts.entries()) {
      const minter = required(harness.bolts.get(ticket.bundle.minter), "the minter is missing");
      joiner.source = `quiet ${number}`;
      const box = joiner.ask(joinRequest(ticket, minter));
      this.#rest();
      // A minter restored from before its MINT, the only one that held it, can only say that it knows of no invite.
      const isForgotten = minter.roster.get(ticket.bundle.mint) === undefined;
      const code = codeOf(box.answer);
      const isSettled = settled.has(code) || (isForgotten && unheard.has(code));
      if (!isSettled) throw new Bug(`not settled: ${JSON.stringify(box.answer)}`);
    }
    this.#remember();
    this.#tokensAdmitOne();
  }

  /** Performs in order what is pending until nothing is left. */
  #rest(): void {
    for (let steps = 0; this.harness.pending.length > 0; steps++) {
      invariant(steps < 2_000, "the bolts do not come to rest");
      this.#perform(0);
    }
  }

  #tokensAdmitOne(): void {
    const rows = [...this.ever.values()];
    this.union.merge(rows);
    const { invites: tokens, byId } = this.union.view();
    for (const { bundle } of this.tickets) {
      invariant(keysAdmittedBy(bundle.mint, rows).length <= 1, "one token admitted two keys");
      const admits = tokens.get(bundle.mint)?.admits ?? [];
      const counting = new Set(admits.filter(({ counts }) => counts).map(({ key }) => key));
      invariant(counting.size <= 1, "two admissions by one token count");
    }
    for (const joiner of this.joiners) {
      const isMember = byId.get(joiner.id)?.standing.status === "member";
      invariant(isMember || joiner.phase !== "member", `${joiner.name} believes it is a member`);
    }
  }
}

function at<T>(items: readonly T[], pick: number): T {
  return required(items[pick % items.length], "there is nothing to pick from");
}

test("AD-2 AD-3 AD-5 AD-7 AD-11 no schedule of the join ceremony admits two keys by one token", async () => {
  const words = fc.array(fc.nat(0x1fffffff), { minLength: 10, maxLength: 90, size: "max" });
  let joined = 0;
  await fc.assert(
    fc.property(words, (schedule) => {
      const model = new Model();
      for (const word of schedule) model.step(word);
      model.end();
      joined += model.joiners.filter((joiner) => joiner.phase === "member").length;
    }),
    { numRuns: schedules },
  );
  // A model in which nobody ever gets in would prove nothing.
  expect(joined).toBeGreaterThan(schedules / 4);
});
