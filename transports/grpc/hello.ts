/**
 * The hello of a peer stream: each side signs, with its bolt key, everything that both said and the TLS key of this
 * connection's server, so that no one in the middle can pass a signature on, and no old one can be replayed (TR-1).
 */
import { randomBytes } from "node:crypto";
import { create } from "@bufbuild/protobuf";
import { VerificationDeferred, Writer, equalBytes } from "../../src/core/kernel/bytes.ts";
import { inDomain } from "../../src/core/kernel/digest.ts";
import { fromHex } from "../../src/core/kernel/hex.ts";
import { boltIdOf, idBytes, rowIdOf, type BoltId, type RowId } from "../../src/core/kernel/id.ts";
import { protocolVersion } from "../../src/core/kernel/oldest-peer.ts";
import { rowLimits } from "../../src/core/roster/row.ts";
import type { Signer, Verifier } from "../../src/core/wire/signatures.ts";
import { HelloSchema, type Hello } from "../../src/core/wire/gen/spanner_pb.ts";

const domain = "vigo.hello.1";
const nonceBytes = 32;
const processBytes = 16;

export type Role = "dialler" | "acceptor";

/** A random id, drawn once for each process, by which peers tell a restarted bolt from its dead predecessor. */
export function drawProcess(): Uint8Array {
  return new Uint8Array(randomBytes(processBytes));
}

/** This bolt's hello, with a fresh nonce. */
export function makeHello(self: BoltId, genesis: string, spannerId: string, process: Uint8Array): Hello {
  return create(HelloSchema, {
    version: protocolVersion,
    genesis: fromHex(genesis),
    bolt: idBytes(self),
    nonce: new Uint8Array(randomBytes(nonceBytes)),
    spannerId,
    process,
  });
}

/** The facts of a connection that both sides sign. */
export interface HelloPair {
  readonly dialler: Hello;
  readonly acceptor: Hello;
  /** SHA-256 of the public key of the acceptor's TLS certificate, hex. */
  readonly tlsPin: string;
}

export function signHello(pair: HelloPair, role: Role, signer: Signer): Uint8Array {
  return signer.sign(signedBytes(pair, role));
}

/** Whether the other side has proven its key on this very connection. A deferred verification counts as no. */
export function isHelloProven(pair: HelloPair, role: Role, signature: Uint8Array, verifier: Verifier): boolean {
  const key = pair[role].bolt;
  if (signature.length !== 64 || !verifier.acceptsKey(key)) return false;
  try {
    return verifier.verify(key, signedBytes(pair, role), signature);
  } catch (error) {
    if (error instanceof VerificationDeferred) return false;
    throw error;
  }
}

/** The key a hello claims, or undefined when it cannot be read (T27). */
export function boltOf({ bolt, nonce, genesis, process, spannerId }: Hello): BoltId | undefined {
  const fits =
    bolt.length === 32 && nonce.length === nonceBytes && genesis.length === 32 && process.length === processBytes;
  const isShort = spannerId.length <= rowLimits.spannerIdBytes;
  return fits && isShort ? boltIdOf(bolt) : undefined;
}

/** How the spanners of two hellos relate; `foreign` means that they have the same name but were founded apart. */
export function spannersOf(a: Hello, b: Hello): "same" | "foreign" | "other" {
  if (equalBytes(a.genesis, b.genesis)) return "same";
  return a.spannerId === b.spannerId ? "foreign" : "other";
}

/** The hello must be one that `boltOf` accepts. */
export function genesisOf(hello: Hello): RowId {
  return rowIdOf(hello.genesis);
}

function signedBytes({ dialler, acceptor, tlsPin }: HelloPair, role: Role): Uint8Array {
  const writer = new Writer().text(role).fixed(fromHex(tlsPin));
  for (const { version, genesis, bolt, nonce, spannerId, process } of [dialler, acceptor]) {
    writer.varint(version).blob(genesis).blob(bolt).blob(nonce).text(spannerId).blob(process);
  }
  return inDomain(domain, writer.finish());
}
