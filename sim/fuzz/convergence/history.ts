/**
 * A history is what five bolts write into the roster, without networks, disks or time. They hold different rows, write
 * what they can, honestly or not (forked logs, backdated rows, removals of elders, stolen invites), and sometimes tell
 * each other. Every list of steps is a history, since a step that cannot be taken does nothing. Every row is of right
 * form, so every ancestor-closed part of the outcome is a roster that some bolt could hold.
 */
import { z } from "zod";
import { required } from "../../../src/core/kernel/assert.ts";
import { Malformed } from "../../../src/core/kernel/bytes.ts";
import { memoizedByText } from "../../../src/core/kernel/collections.ts";
import { sha256 } from "../../../src/core/kernel/digest.ts";
import { boltIdOf, type BoltId, type RowId } from "../../../src/core/kernel/id.ts";
import { encodeUtf8 } from "../../../src/core/kernel/utf8.ts";
import type { Hostname } from "../../../src/core/pattern/hostname.ts";
import type { Profile, SignedProfile } from "../../../src/core/roster/profile.ts";
import { genesisHeader } from "../../../src/core/roster/roster.ts";
import { encodeRow } from "../../../src/core/roster/row-codec.ts";
import { RowIndex } from "../../../src/core/roster/row-index.ts";
import type { Body, Inert, RowHeader, SignedRow } from "../../../src/core/roster/row.ts";
import { checkRow, signProfile } from "../../../src/core/wire/rows.ts";

export const historyBolts = ["a", "b", "c", "d", "e"] as const;
export const pickMax = 0xffff;

/** What a step can do, each as often as it is drawn. `recover` is a removal by the recovery key. */
export const deeds = [
  ...(["tell", "tell", "tell", "invite", "invite", "invite-key", "admit", "admit", "admit", "revoke"] as const),
  ...(["remove", "recover", "leave", "claim", "claim", "takeover", "return", "pin", "publish", "unknown"] as const),
  ...(["profile", "profile"] as const),
];
export type Deed = (typeof deeds)[number];

/** The deeds that a history may have more of: none, removals, admissions, or what decides the owners of hostnames. */
export const emphases: readonly (readonly Deed[])[] = [
  deeds,
  ["tell", "tell", "remove", "remove", "recover", "leave", "claim", "claim"],
  ["tell", "tell", "invite", "invite-key", "admit", "admit", "revoke"],
  ["tell", "tell", "remove", "leave", "takeover", "takeover", "return", "return", "pin", "pin", "pin", "profile"],
];

export const historyStepSchema = z.strictObject({
  by: z.enum(historyBolts),
  do: z.enum(deeds),
  /** The bolt that is told, admitted, removed and so on. */
  bolt: z.enum(historyBolts),
  /** Decides all further choices, such as the invite, the cut, and how late the row arrives. */
  pick: z.int().min(0).max(pickMax),
  /** The row follows an earlier row of its author, or pretends not to have seen the latest rows. */
  lie: z.enum(["fork", "backdate"]).optional(),
});
export type HistoryStep = z.infer<typeof historyStepSchema>;

/** How rows are placed, each as often as it is drawn. */
export const lies: readonly HistoryStep["lie"][] = [...Array.from({ length: 10 }, () => undefined), "fork", "backdate"];

/** The founder admits three bolts, and tells them. */
export const peacefulStart: readonly HistoryStep[] = [
  ...(["b", "c", "d"] as const).flatMap((bolt, pick): HistoryStep[] => [
    { by: "a", do: "invite", bolt, pick },
    { by: "a", do: "admit", bolt, pick },
  ]),
  ...(["b", "c", "d"] as const).map((bolt): HistoryStep => ({ by: "a", do: "tell", bolt, pick: 0 })),
];

/** A hostname for each pattern that a history can claim. */
export const historyHostnames = ["p0", "p1", "p2", "p3", ...historyBolts].map((name) => `${name}-1` as Hostname);

export interface GrownRoster {
  readonly genesis: RowId;
  /** All in the order in which they were written. */
  readonly rows: readonly SignedRow[];
  readonly profiles: readonly SignedProfile[];
  /** The same once more, each with the `pick` of its step. */
  readonly written: readonly ({ readonly pick: number } & ({ row: SignedRow } | { profile: SignedProfile }))[];
  /** The rows that each bolt holds at the end. */
  readonly holdings: readonly RowIndex[];
}

/** The key of whatever is called so. */
export const keyOfName: (name: string) => BoltId = memoizedByText(256, (name) =>
  boltIdOf(sha256(encodeUtf8(`key of ${name}`))),
);

/** The roster checks no signatures, so all are this filler. */
const filler = new Uint8Array(64);
const addresses = { grpc: [], api: [] };

/** The rows and profiles that these steps write, after `a` has founded the spanner. */
export function grow(steps: readonly HistoryStep[]): GrownRoster {
  const founding = { spannerId: "test.spanner", ...detailsOf("a"), addresses, recoveryKey: keyOfName("recovery") };
  const first = rowOf(encodeRow(genesisHeader(keyOfName("a"), 1, 0), { kind: "genesis", ...founding }));
  const genesis = first.message.id;
  const holdings = historyBolts.map(() => new RowIndex());
  const holdingOf = (bolt: HistoryStep["by"]): RowIndex =>
    required(holdings[historyBolts.indexOf(bolt)], "a step names an unknown bolt");
  for (const holding of holdings) holding.add(first);
  const written: GrownRoster["written"][number][] = [{ pick: 0, row: first }];
  for (const step of steps) {
    const holding = holdingOf(step.by);
    if (step.do === "tell") for (const row of holding.all()) holdingOf(step.bolt).add(row);
    else if (step.do === "profile") written.push({ pick: step.pick, profile: profileOf(step, genesis) });
    else {
      const row = nextRow(step, holding, genesis);
      if (row === null) continue;
      holding.add(row);
      written.push({ pick: step.pick, row });
    }
  }
  // Two steps may write the very same row.
  const rows = new Map(written.flatMap((one) => ("row" in one ? [[one.row.message.id, one.row] as const] : [])));
  const profiles = written.flatMap((one) => ("profile" in one ? one.profile : []));
  return { genesis, rows: [...rows.values()], profiles, written, holdings };
}

function nextRow(step: HistoryStep, holding: RowIndex, genesis: RowId): SignedRow | null {
  const header = headerOf(step, holding, genesis);
  const body = bodyOf(step, holding);
  if (header === null || body === null) return null;
  const payload = encodeRow(header, body);
  // The last three bytes of a LEAVE without a successor are its kind, its length and its body.
  return rowOf(step.do === "unknown" ? payload.with(-3, 90 + (step.pick % 3)) : payload);
}

function rowOf(payload: Uint8Array): SignedRow {
  const row = checkRow({ payload, signature: filler }, { verify: () => true, acceptsKey: () => true });
  if (row instanceof Malformed) throw row;
  return row;
}

/** Null while the author holds no row that lets it begin a log. */
function headerOf({ by, do: deed, pick, lie }: HistoryStep, holding: RowIndex, genesis: RowId): RowHeader | null {
  const origin = keyOfName(deed === "recover" ? "recovery" : by);
  const own = lie === "fork" ? picked(holding.ofAuthor(origin), pick) : holding.heads(origin).at(-1);
  const admission = holding.admitsOf(origin)[0] ?? holding.successionsOf(origin)[0];
  const prev = (own ?? (deed === "recover" ? holding.genesis() : admission))?.message;
  const seen = (lie === "backdate" ? picked(holding.all(), pick) : holding.last())?.message;
  if (prev === undefined || seen === undefined) return null;
  const seq = prev.origin === origin ? prev.seq + 1 : 1;
  const rank = 1 + Math.max(prev.rank, seen.rank);
  return { genesis, origin, incarnation: 1, seq, prev: prev.id, seen: seen.id, rank, wallMs: 0 };
}

function bodyOf({ do: deed, bolt, pick }: HistoryStep, holding: RowIndex): Exclude<Body, Inert> | null {
  const key = keyOfName(bolt);
  const mint = picked(holding.mints(), pick)?.message;
  switch (deed) {
    case "invite":
      return { kind: "mint", tokenKey: keyOfName(`token ${pick % 7}`), expiresMs: 1, bound: null };
    case "invite-key":
      return { kind: "mint", tokenKey: keyOfName("bound"), expiresMs: 1, bound: { key, ...detailsOf(bolt) } };
    case "admit": {
      if (mint?.body.kind !== "mint") return null;
      const proofs = { tokenKey: mint.body.tokenKey, keyProof: filler, tokenProof: filler };
      return { kind: "admit", mint: mint.id, key, ...detailsOf(bolt), addresses, ...proofs };
    }
    case "revoke":
      return mint === undefined ? null : { kind: "revoke", mint: mint.id };
    case "remove":
    case "recover":
      return { kind: "remove", target: key, cut: idsOf(cutOf(key, holding, pick)) };
    case "leave":
      return pick % 3 > 0 ? null : { kind: "leave", successor: pick % 2 === 0 ? { key, consent: filler } : null };
    case "unknown":
      return { kind: "leave", successor: null };
    case "claim":
      return { kind: "claim", patterns: [`p${pick % 4}-*`] };
    case "takeover":
      return { kind: "takeover", target: key };
    case "return":
      return { kind: "return", takeovers: idsOf(holding.takeovers().slice(0, pick % 3)) };
    case "pin":
      return { kind: "pin", hostname: `p${pick % 4}-1` as Hostname, bolt: pick % 5 === 0 ? null : key };
    case "publish":
      return { kind: "policy", version: 1 + (pick % 3), tree: key, comment: bolt };
    case "tell":
    case "profile":
      return null;
  }
}

/** The heads of the key's log, or an older row of it, or the row that admits a key that has written nothing. */
function cutOf(key: BoltId, holding: RowIndex, pick: number): readonly SignedRow[] {
  const older = picked(holding.ofAuthor(key), pick);
  if (older === undefined) return holding.admitsOf(key).slice(0, 1);
  return pick % 3 === 0 ? [older] : holding.heads(key);
}

/** There are few stamps, so that two different profiles often have the same. */
function profileOf({ by, pick }: HistoryStep, genesis: RowId): SignedProfile {
  const none = new Uint8Array(0);
  const stamp = { genesis, origin: keyOfName(by), term: pick & 1, incarnation: 1 + (pick & 2), seq: pick & 4 };
  const rest = { addresses, tlsPin: "", caCertificate: none, softwareVersion: "", license: none, revoked: [] };
  const profile: Profile = { ...stamp, ...rest, state: pick % 3 === 0 ? "draining" : "active" };
  return signProfile(profile, { id: profile.origin, sign: () => filler });
}

function detailsOf(name: string): { name: string; patterns: string[] } {
  return { name, patterns: [`${name}-*`] };
}

function picked(rows: readonly SignedRow[], pick: number): SignedRow | undefined {
  return rows[pick % Math.max(1, rows.length)];
}

export function idsOf(rows: readonly SignedRow[]): RowId[] {
  return rows.map(({ message }) => message.id);
}
