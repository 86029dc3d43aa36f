/**
 * A history is what five bolts write into the roster, without networks, disks or time. They hold different rows, write
 * what they can, honestly or not (forked logs, backdated rows, removals of elders, stolen invites), and sometimes tell
 * each other. A step that cannot be taken does nothing. Every row is of right form, so every ancestor-closed part of
 * the outcome is a roster that some bolt could hold.
 */
import { required } from "../../../src/core/kernel/assert.ts";
import { readOrThrow } from "../../../src/core/kernel/bytes.ts";
import type { BoltId, RowId } from "../../../src/core/kernel/id.ts";
import { closureOf } from "../../../src/core/roster/ancestry.ts";
import type { SignedProfile } from "../../../src/core/roster/profile.ts";
import { genesisHeader } from "../../../src/core/roster/roster.ts";
import { encodeRow, rowIdOfPayload } from "../../../src/core/roster/row-codec.ts";
import { RowIndex } from "../../../src/core/roster/row-index.ts";
import type { Body, Row, RowHeader, SignedRow } from "../../../src/core/roster/row.ts";
import { checkRow, signProfile } from "../../../src/core/wire/rows.ts";
import { bodyOf, filler, foundingBody, keyOfName, profileOf } from "./bodies.ts";
import { namedIn } from "./mergeable.ts";
import {
  founding,
  keyNames,
  rowsNamedBy,
  tieCount,
  type BoltName,
  type RowStep,
  type Step,
  type WritingStep,
} from "./steps.ts";

/** A row or profile, and how it arrives. `meant` is the row before it was encoded. */
export type Written = {
  readonly name: string;
  readonly arrival: Pick<WritingStep, "late" | "twice" | "read"> | { readonly pick: number };
} & ({ readonly row: SignedRow; readonly meant: Row } | { readonly profile: SignedProfile });

/** A row before it is encoded. Unlike a bolt, a history also writes kinds that this release does not know. */
export interface Draft {
  readonly header: RowHeader;
  readonly body: Body;
}

/** A step `meet`, with the rows that its two bolts held then. */
export type Meeting = Readonly<Record<"asker" | "responder", readonly [BoltName, readonly SignedRow[]]>>;

export class History {
  readonly genesis: RowId;
  /** All three are in the order of writing. Two steps may write the very same row, which `rows` has once. */
  readonly written: Written[] = [];
  readonly rows: SignedRow[] = [];
  readonly profiles: SignedProfile[] = [];
  readonly meetings: Meeting[] = [];
  /** The rows that each bolt holds. */
  readonly holdings: Readonly<Record<BoltName, RowIndex>> = {
    a: new RowIndex(),
    b: new RowIndex(),
    c: new RowIndex(),
    d: new RowIndex(),
    e: new RowIndex(),
  };
  readonly #byName = new Map<string, Row>();
  readonly #names = new Map<string, string>(keyNames.map((name) => [keyOfName(name), name]));

  /** Bolt `a` founds the spanner. */
  constructor() {
    const first = this.#write(founding, { pick: 0 }, genesisHeader(keyOfName("a"), 1, 0), foundingBody());
    this.genesis = first.message.id;
    for (const holding of Object.values(this.holdings)) holding.add(first);
  }

  /** Takes the step with this number, and returns whether that was possible. A `pick` decides how it arrives. */
  take(step: Step, number: number, pick?: number): boolean {
    const holding = this.holdings[step.by];
    if (!rowsNamedBy(step).every((one) => this.#byName.has(one))) return false;
    if (step.do === "tell") {
      const told =
        step.rows &&
        closureOf(
          holding,
          step.rows.map((one) => this.rowOf(one).id),
        );
      for (const row of holding.all()) if (told?.has(row.message.id) ?? true) this.holdings[step.bolt].add(row);
      return true;
    }
    if (step.do === "meet") {
      this.meetings.push({ asker: [step.by, holding.all()], responder: [step.bolt, this.holdings[step.bolt].all()] });
      return true;
    }
    const name = step.as ?? `${step.do}-${number}`;
    const arrival = pick === undefined ? step : { pick };
    if (step.do === "profile") {
      const profile = signProfile(profileOf(step, this.genesis), { id: keyOfName(step.by), sign: () => filler });
      this.profiles.push(profile);
      this.written.push({ name, arrival, profile });
      return true;
    }
    const draft = draftOf(step, holding, (one) => this.rowOf(one));
    if (draft === null) return false;
    holding.add(this.#write(name, arrival, draft.header, draft.body));
    return true;
  }

  rowOf(name: string): Row {
    return required(this.#byName.get(name), "a step names an unknown row");
  }

  namesOf(rows: readonly SignedRow[]): string[] {
    return rows.map(({ message }) => this.#names.get(message.id) ?? message.id);
  }

  /** The text with the names of rows and keys in place of their ids. Other hashes are shortened. */
  withNames(text: string): string {
    return text.replaceAll(/\b[0-9a-f]{64}\b/gu, (id) => this.#names.get(id) ?? id.slice(0, 12));
  }

  #write(name: string, arrival: Written["arrival"], header: RowHeader, body: Body): SignedRow {
    const made = signedRow(header, body);
    const { id } = made.message;
    const row = this.rows.find(({ message }) => message.id === id) ?? made;
    if (row === made) {
      this.rows.push(row);
      this.#names.set(id, name);
    }
    this.#byName.set(name, row.message);
    this.written.push({ name, arrival, row, meant: { id, body, ...header } });
    return row;
  }
}

/** The row that a step writes at a bolt with these rows. Null if the bolt lacks a row that it would name. */
export function draftOf(step: RowStep, holding: RowIndex, rowOf: (name: string) => Row): Draft | null {
  const origin = keyOfName(("signer" in step ? step.signer : undefined) ?? step.by);
  const prev = step.after === undefined ? endOfLog(origin, holding) : rowOf(step.after);
  const seen = step.seen === undefined ? holding.last()?.message : rowOf(step.seen);
  const body = bodyOf(step, rowOf);
  if (prev === undefined || seen === undefined) return null;
  if (![prev.id, seen.id, ...namedIn(body)].every((id) => holding.has(id))) return null;
  if (step.after !== undefined && prev.origin !== origin) return null;
  const genesis = prev.genesis ?? prev.id;
  const seq = prev.origin === origin ? prev.seq + 1 : 1;
  const rank = 1 + Math.max(prev.rank, seen.rank);
  const { incarnation = 1, tie } = step;
  const header = { genesis, origin, incarnation, seq, prev: prev.id, seen: seen.id, rank, wallMs: 0 };
  return tie === undefined ? { header, body } : withTie({ header, body }, tie);
}

/** Gives the row the first time of writing at which its hash has that number. */
export function withTie({ header, body }: Draft, tie: number): Draft {
  for (let wallMs = 0; ; wallMs++) {
    const timed = { ...header, wallMs };
    if (tieOf(rowIdOfPayload(payloadOf(timed, body))) === tie) return { header: timed, body };
  }
}

/**
 * Higher hashes have higher numbers, and a few have none. The middle third of all hashes has the middle number, and the
 * other two thirds are divided in the same way. So the numbers that are asked for most take the fewest tries.
 */
function tieOf(id: RowId): number | null {
  let share = parseInt(id.slice(0, 8), 16) / 2 ** 32;
  for (let low = -1, high = tieCount; high - low > 1; share = (3 * share) % 1) {
    const middle = (low + high) / 2;
    if (share < 1 / 3) high = middle;
    else if (share >= 2 / 3) low = middle;
    else return middle;
  }
  return null;
}

/** The key's last row, or else the row that lets it begin a log. */
function endOfLog(key: BoltId, holding: RowIndex): Row | undefined {
  const namesKey = ({ message: { body } }: SignedRow): boolean =>
    body.kind === "genesis" ? body.recoveryKey === key : body.kind === "recovery" && body.key === key;
  const last = holding.heads(key).at(-1) ?? holding.all().find(namesKey);
  return (last ?? holding.admitsOf(key)[0] ?? holding.successionsOf(key)[0])?.message;
}

export function signedRow(header: RowHeader, body: Body): SignedRow {
  const signed = { payload: payloadOf(header, body), signature: filler };
  return readOrThrow(checkRow(signed, { verify: () => true, acceptsKey: () => true }));
}

function payloadOf(header: RowHeader, body: Body): Uint8Array {
  // The last three bytes of a LEAVE without a successor are its kind, its length and its body.
  return body.kind === "inert"
    ? encodeRow(header, { kind: "leave", successor: null }).with(-3, body.code)
    : encodeRow(header, body);
}
