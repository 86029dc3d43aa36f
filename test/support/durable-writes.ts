/** Writes for tests of stores: real rows and profiles, with stand-in signatures. */
import { createStandInSignatures } from "../../src/adapters/crypto/stand-in.ts";
import { signerOf, type SignatureScheme } from "../../src/core/driver/keys.ts";
import { required } from "../../src/core/kernel/assert.ts";
import { toHex } from "../../src/core/kernel/hex.ts";
import { rowIdOf, type BoltId, type EnvoyId, type RowId } from "../../src/core/kernel/id.ts";
import type { EnvoyState } from "../../src/core/fleet-model/record.ts";
import type { Hostname } from "../../src/core/pattern/hostname.ts";
import { healthAfter, noHealth, type Run } from "../../src/core/fleet-model/run.ts";
import type { LoadPage, Write } from "../../src/core/protocol/durable.ts";
import type { Profile, SignedProfile } from "../../src/core/roster/profile.ts";
import type { RowDraft, SignedRow } from "../../src/core/roster/row.ts";
import type { Signer } from "../../src/core/wire/signatures.ts";
import { signProfile, signRow } from "../../src/core/wire/rows.ts";
import { signAssignment, signReceipt } from "../../src/core/wire/statements.ts";

/** The scheme of everything here. */
export const signatures: SignatureScheme = createStandInSignatures(1);

/** The bolt called so. */
export function boltOf(name: string): Signer {
  const seed = new Uint8Array(32);
  new TextEncoder().encodeInto(name, seed);
  return signerOf(signatures, signatures.generate(seed));
}

export function idOf(name: string): BoltId {
  return boltOf(name).id;
}

/** As many claims of one bolt after a GENESIS, each naming the one before. */
export function someRows(count: number, name = "founder"): readonly SignedRow[] {
  const signer = boltOf(name);
  const rows: SignedRow[] = [];
  const write = (draft: RowDraft): void => void rows.push(signRow(draft, signer, signatures));
  const first = { genesis: null, prev: null, seen: null, seq: 0, rank: 0 };
  const fixed = { origin: signer.id, incarnation: 1, wallMs: 1_700_000_000_000 };
  const addresses = { grpc: [`${name}.example:7443`], api: [`https://${name}.example`] };
  const founding = {
    kind: "genesis",
    spannerId: "test",
    name,
    patterns: ["*"],
    addresses,
    recoveryKey: signer.id,
  } as const;
  write({ header: { ...fixed, ...first }, body: founding });
  while (rows.length < count) {
    const last = required(rows[rows.length - 1], "there is no row yet").message;
    const genesis = required(rows[0], "there is no GENESIS").message.id;
    const place = { genesis, prev: last.id, seen: last.id, seq: last.seq + 1, rank: last.rank + 1 };
    write({ header: { ...fixed, ...place }, body: { kind: "claim", patterns: [`host-${rows.length}-*`] } });
  }
  return rows.slice(0, count);
}

/** An ADMIT by the founder of `someRows(1)` whose proofs do not hold: it counts as nothing. */
export function unprovenAdmit(): SignedRow {
  const signer = boltOf("founder");
  const [founding] = someRows(1);
  const genesis = required(founding, "there is no GENESIS").message.id;
  const proof = new Uint8Array(64).fill(7);
  const place = { genesis, prev: genesis, seen: genesis, seq: 1, rank: 1, incarnation: 1, wallMs: 0 };
  const claimed = { name: "joiner", patterns: ["j-*"], addresses: { grpc: [], api: [] } };
  const keys = { mint: genesis, tokenKey: idOf("token"), key: idOf("joiner"), keyProof: proof, tokenProof: proof };
  return signRow(
    { header: { ...place, origin: signer.id }, body: { kind: "admit", ...keys, ...claimed } },
    signer,
    signatures,
  );
}

/** A profile of the bolt called so; differing stamps and versions give differing bytes. */
export function profileOf(name: string, stamp: Partial<Profile> = {}): SignedProfile {
  const signer = boltOf(name);
  const profile: Profile = {
    genesis: genesisOf("spanner"),
    origin: signer.id,
    term: 0,
    incarnation: 1,
    seq: 1,
    addresses: { grpc: [`${name}.example:7443`], api: [] },
    tlsPin: toHex(new Uint8Array(32).fill(1)),
    caCertificate: new Uint8Array([1, 2, 3]),
    softwareVersion: "test",
    state: "active",
    license: new Uint8Array(0),
    revoked: [],
    ...stamp,
  };
  return signProfile(profile, signer);
}

/** The genesis of the spanner called so. */
export function genesisOf(name: string): RowId {
  const hash = new Uint8Array(32);
  new TextEncoder().encodeInto(name, hash);
  return rowIdOf(hash);
}

export function rowWrite(row: SignedRow): Write {
  return { type: "row", row };
}

export function settingWrite(name: string, value: string): Write {
  return { type: "setting", name, value };
}

export function evidenceWrite(about: string, number: number): Write {
  return { type: "evidence", about: idOf(about), wallMs: number, text: `seen ${number}` };
}

export function highWaterWrite(author: string, incarnation: number, number: number): Write {
  return { type: "high-water", author: idOf(author), incarnation, number };
}

/** A record of an envoy in each of its states, with and without an assignment. */
export function envoyWrites(): readonly Extract<Write, { type: "envoy" }>[] {
  const agent = boltOf("agent");
  const owner = boltOf("owner");
  const envoy = agent.id as string as EnvoyId;
  const genesis = genesisOf("test");
  const hostname = "web1.example.com" as Hostname;
  const placement = { fence: 1, generation: 2, owner: owner.id };
  const base = { fence: 0, generation: 7, owner: agent.id };
  const receipt = signReceipt({ genesis, envoy, hostname, placement }, agent);
  const addresses = ["owner.example:1530"];
  const said = signAssignment(
    { genesis, issuer: owner.id, envoy, hostname, placement, addresses, tlsPin: "ab".repeat(32) },
    owner,
  );
  const states: readonly EnvoyState[] = [
    { type: "granted", how: "enrolled", placement, base: null },
    { type: "granted", how: "adopted", placement, base },
    { type: "held", receipt },
    { type: "moved", to: placement, agent: "arrived" },
    { type: "moved", to: placement, agent: "underway" },
    { type: "moved", to: placement, agent: "pushed" },
    { type: "removed", kind: "remove", last: placement },
  ];
  return states.map((state, at) => ({
    type: "envoy",
    record: {
      envoy,
      hostname,
      placedBy: (["route", "operator", "drain"] as const)[at % 3] ?? "route",
      token: at % 2 === 0 ? null : "cd".repeat(32),
      state,
    },
    assignment: at % 2 === 0 ? said : null,
  }));
}

/** The evidence in a page. */
export function evidenceIn(page: LoadPage): Extract<LoadPage, { type: "evidence" }>["evidence"] {
  if (page.type !== "evidence") throw new Error("a page of something else");
  return page.evidence;
}

export function envoyIdOfName(name: string): EnvoyId {
  return idOf(name) as string as EnvoyId;
}

/** A run as an agent tells it; its start follows from its number unless told. */
export function runOf(number: number, over: Partial<Run> = {}): Run {
  const policy = { fingerprint: "ab".repeat(16), policyVersion: 1, trigger: "interval" } as const;
  const when = { startedMs: 1_000_000 + number * 1_000, tookMs: 5 };
  const counts = { ok: 3, changed: 0, failed: 0, skipped: 0 };
  return { number, ...policy, ...when, counts, outcomes: [], error: null, ...over };
}

export function runWrite(name: string, run: Run, heldMs = 0, forgetMs = 0): Extract<Write, { type: "run" }> {
  return { type: "run", envoy: envoyIdOfName(name), run, health: healthAfter(noHealth, run), heldMs, forgetMs };
}

export function presenceWrite(name: string, seenMs: number): Extract<Write, { type: "presence" }> {
  const presence = { seenMs, cadenceMs: 300_000, isOffline: seenMs % 2 === 0, isPushed: seenMs % 3 === 0 };
  return { type: "presence", envoy: envoyIdOfName(name), presence };
}

/** So many bytes under a name of its own; what they say is nobody's matter here. */
export function policyWrite(number: number, lengthBytes: number): Extract<Write, { type: "policy" }> {
  return {
    type: "policy",
    digest: toHex(new Uint8Array(32).fill(number)),
    bytes: new Uint8Array(lengthBytes).fill(number),
  };
}

/** Writes of every kind that reaches a standby, some records of each table. */
export function writesOfAllKinds(): readonly Write[] {
  const ofEach = ["a", "b", "c", "d", "e"].flatMap((name, at): Write[] => [
    highWaterWrite(name, 1, at),
    settingWrite(name, `ä\0${at}`),
    evidenceWrite(name, at),
    presenceWrite(name, at),
    runWrite(name, runOf(1), at),
    runWrite(name, runOf(2), at),
    policyWrite(at, 10),
    { type: "profile", profile: profileOf(name) },
    { type: "journal", record: { seq: at + 1, wallMs: at, text: name, hash: "ab".repeat(32) }, forgetUpTo: at - 3 },
  ]);
  const dropped = { ...policyWrite(0, 0), bytes: null };
  return [{ type: "reset" }, ...someRows(5).map(rowWrite), ...envoyWrites(), ...ofEach, dropped];
}
