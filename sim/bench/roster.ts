/**
 * Measures merging, viewing and comparing a roster of 10,000 verified rows, in which 16 bolts claim patterns in turn as
 * they would over years. The rows have stand-in signatures, except where the check of Ed25519 is measured.
 */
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
import { medianOf, medianTimer, repeated, timed, type Report } from "./figure.ts";

const rowCount = 10_000;
const boltCount = 16;

/** Each figure is the median of `runs` runs. */
export function benchRoster(report: Report, { runs }: { runs: number }): void {
  const rows = manyRows(createStandInSignatures(1));
  const shuffled = shuffle(rows);
  const full = rosterOf(rows);
  const behind = rosterOf(rows.slice(0, rowCount - 100));
  const request = { vector: vectorOf(behind), digest: behind.digest() };
  full.digest();
  const ed25519 = createEd25519(null);
  const unverified = manyRows(ed25519).map(({ bytes, signature }) => ({ payload: bytes, signature }));
  const check = (): void => {
    for (const signed of unverified) if (checkRow(signed, ed25519) instanceof Malformed) throw new Error("a bad row");
  };
  const reportTime = medianTimer(report, runs);
  reportTime("check_10k_signatures_ms", check);
  reportTime("merge_10k_ms", () => rosterOf(rows));
  reportTime("merge_10k_shuffled_ms", () => rosterOf(shuffled));
  // A roster keeps its view, so each run needs a new roster.
  const viewMs = repeated(runs, () => {
    const roster = rosterOf(rows);
    return timed(() => roster.view());
  });
  report("view_10k_ms", medianOf(viewMs), "ms");
  reportTime("reconcile_10k_ms", () => answerReconcile(full, request, exchangeLimits.pageBytes));
}

function rosterOf(rows: readonly SignedRow[]): Roster {
  const roster = Roster.create();
  roster.merge(rows);
  return roster;
}

function shuffle(rows: readonly SignedRow[]): readonly SignedRow[] {
  const random = new Random({ seed: 11, counter: 0 });
  return rows
    .map((row) => ({ row, place: random.word() }))
    .sort((a, b) => a.place - b.place)
    .map(({ row }) => row);
}

/** The headers are made by hand: each row names the last row of its author, and the last row of all. */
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
