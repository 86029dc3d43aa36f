/**
 * The speed of merging, viewing and comparing a roster of 10,000 verified rows: 16 bolts that claim in turn, as a fleet
 * does over years. Rows have stand-in signatures, and those of Ed25519 to measure signature checks.
 */
import type { Figure } from "./figure.ts";
import { required } from "../../src/core/kernel/assert.ts";
import { Malformed } from "../../src/core/kernel/bytes.ts";
import type { BoltId } from "../../src/core/kernel/id.ts";
import { Random } from "../../src/core/kernel/random.ts";
import { signerOf, type SignatureScheme } from "../../src/core/driver/keys.ts";
import { answerReconcile, exchangeLimits } from "../../src/core/roster/exchange.ts";
import { Roster } from "../../src/core/roster/roster.ts";
import type { RowDraft, SignedRow } from "../../src/core/roster/row.ts";
import { vectorOf } from "../../src/core/roster/vector.ts";
import { createEd25519 } from "../../src/adapters/crypto/ed25519.ts";
import { createStandInSignatures } from "../../src/adapters/crypto/stand-in.ts";
import { joinClaimBytes, joinDomain } from "../../src/core/roster/row-codec.ts";
import { inDomain } from "../../src/core/kernel/digest.ts";
import type { Signer } from "../../src/core/wire/signatures.ts";
import { checkRow, signRow } from "../../src/core/wire/rows.ts";

const rowCount = 10_000;
const boltCount = 16;
const repeats = 7;

/** Measures with the caller's clock; each figure is the median of several runs. */
export function benchRoster(nowMs: () => number): readonly Figure[] {
  const rows = manyRows(createStandInSignatures(1));
  const shuffled = shuffle(rows);
  const full = rosterOf(rows);
  const behind = rosterOf(rows.slice(0, rowCount - 100));
  const request = { vector: vectorOf(behind), digest: behind.digest() };
  full.digest();
  const ed25519 = createEd25519(null);
  const strange = manyRows(ed25519).map(({ bytes, signature }) => ({ payload: bytes, signature }));
  const check = (): void => {
    for (const signed of strange) if (checkRow(signed, ed25519) instanceof Malformed) throw new Error("a bad row");
  };
  return [
    { name: "check_10k_signatures_ms", value: median(nowMs, check), unit: "ms" },
    { name: "merge_10k_ms", value: median(nowMs, () => rosterOf(rows)), unit: "ms" },
    { name: "merge_10k_shuffled_ms", value: median(nowMs, () => rosterOf(shuffled)), unit: "ms" },
    {
      name: "view_10k_ms",
      value: median(
        nowMs,
        (roster) => roster.view(),
        () => rosterOf(rows),
      ),
      unit: "ms",
    },
    {
      name: "reconcile_10k_ms",
      value: median(nowMs, () => answerReconcile(full, request, exchangeLimits.pageBytes)),
      unit: "ms",
    },
  ];
}

function rosterOf(rows: readonly SignedRow[]): Roster {
  const roster = Roster.create();
  roster.merge(rows);
  return roster;
}

function median(
  nowMs: () => number,
  run: (roster: Roster) => unknown,
  prepare: () => Roster = () => Roster.create(),
): number {
  const taken: number[] = [];
  for (let at = 0; at < repeats; at++) {
    const roster = prepare();
    const begin = nowMs();
    run(roster);
    taken.push(nowMs() - begin);
  }
  taken.sort((a, b) => a - b);
  return required(taken[Math.floor(repeats / 2)], "no runs were timed");
}

function shuffle(rows: readonly SignedRow[]): readonly SignedRow[] {
  const random = new Random({ seed: 11, counter: 0 });
  return rows
    .map((row) => ({ row, place: random.word() }))
    .sort((a, b) => a.place - b.place)
    .map(({ row }) => row);
}

/** Heads are made by hand: each row names its author's last and the last of all. */
function manyRows(signatures: SignatureScheme): readonly SignedRow[] {
  const signers = Array.from({ length: boltCount + 1 }, (_, at) =>
    signerOf(signatures, signatures.generate(new Uint8Array(32).fill(at + 1))),
  );
  const token = required(signers[boltCount], "there is no signer for the token");
  const rows: SignedRow[] = [];
  const last = new Map<BoltId, SignedRow>();
  const write = (signer: Signer, body: RowDraft["body"]): SignedRow => {
    const prev = last.get(signer.id)?.message;
    const seen = rows[rows.length - 1]?.message;
    const genesis = rows[0]?.message.id ?? null;
    const seq = prev === undefined ? 0 : prev.origin === signer.id ? prev.seq + 1 : 1;
    const rank = seen === undefined ? 0 : seen.rank + 1;
    const place = { genesis, prev: prev?.id ?? null, seen: seen?.id ?? null, seq, rank };
    const row = signRow(
      { header: { origin: signer.id, incarnation: 1, wallMs: 0, ...place }, body },
      signer,
      signatures,
    );
    rows.push(row);
    last.set(signer.id, row);
    return row;
  };
  const founder = required(signers[0], "there is no founder");
  const addresses = { grpc: ["bolt.example:7443"], api: ["https://bolt.example"] };
  const claimed = { patterns: ["web-*"], addresses };
  write(founder, { kind: "genesis", spannerId: "bench", name: "bolt-0", ...claimed, recoveryKey: token.id });
  for (const [at, joiner] of signers.slice(1, boltCount).entries()) {
    const mint = write(founder, { kind: "mint", tokenKey: token.id, expiresMs: 1, bound: null }).message.id;
    const claim = { mint, tokenKey: token.id, key: joiner.id, name: `bolt-${at + 1}`, ...claimed };
    const signed = inDomain(
      joinDomain,
      joinClaimBytes({ ...claim, genesis: required(rows[0], "there is no GENESIS").message.id }),
    );
    const proofs = { keyProof: joiner.sign(signed), tokenProof: token.sign(signed) };
    last.set(joiner.id, write(founder, { kind: "admit", ...claim, ...proofs }));
  }
  while (rows.length < rowCount) {
    write(required(signers[rows.length % boltCount], "there is no bolt to write for"), {
      kind: "claim",
      patterns: [`host-${rows.length}-*`],
    });
  }
  return rows;
}
