/** What is encoded by position has the bytes that a release made of it, and is read from them as before. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { readStacks } from "../../../../src/adapters/compiler/stacks.ts";
import { decodeRows, encodeRows, fleetRow } from "../../../../src/core/fleet-model/fleet-row.ts";
import { decodeHealth, decodeRun, encodeHealth, encodeRun } from "../../../../src/core/fleet-model/run-codec.ts";
import { decodeCatalog, decodePolicy, encodeCatalog, encodePolicy } from "../../../../src/core/policy/codec.ts";
import { LivePolicy, policyDigest, type Catalog } from "../../../../src/core/policy/live.ts";
import { decodeEnrollment, decodeWork, encodeEnrollment, encodeWork } from "../../../../src/core/wire/agent-state.ts";
import * as statements from "../../../../src/core/wire/statements.ts";
import type { Hostname } from "../../../../src/core/pattern/hostname.ts";
import {
  recordedFile,
  releasedStacks,
  stacksHostnames,
  valuesWith,
  type EnrollmentValues,
  type ReleasedBytes,
  type Values,
} from "../../../released/encodings.ts";
import { keyOf, signerOf } from "../../../support/toy-signatures.ts";

const released = JSON.parse(readFileSync(recordedFile, "utf8")) as ReleasedBytes;
const signer = signerOf(keyOf("east"));

interface Signed<T> {
  readonly message: T;
  readonly bytes: Uint8Array;
  readonly signature: Uint8Array;
}

const hexOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString("hex");
const bytesOf = (hex: string): Uint8Array => new Uint8Array(Buffer.from(hex, "hex"));
const signedHex = ({ bytes, signature }: Signed<unknown>): string => hexOf(bytes) + hexOf(signature);

function signed<T>(
  sign: (value: T, by: typeof signer) => Signed<T>,
  trust: (signed: { payload: Uint8Array; signature: Uint8Array }) => Signed<T> | Error,
): { write: (value: T) => string; read: (hex: string) => unknown } {
  return {
    write: (value) => signedHex(sign(value, signer)),
    read: (hex) => {
      const bytes = bytesOf(hex);
      const read = trust({ payload: bytes.slice(0, -64), signature: bytes.slice(-64) });
      return read instanceof Error ? read : read.message;
    },
  };
}

const enrollment = {
  write: ({ assignment, receipt, fallback, isRemoved }: EnrollmentValues): string =>
    hexOf(
      encodeEnrollment({
        assignment: statements.signAssignment(assignment, signer),
        receipt: statements.signReceipt(receipt, signer),
        fallback: fallback === null ? null : statements.signFallback(fallback, signer),
        isRemoved,
      }),
    ),
  read: (hex: string): unknown => {
    const saved = decodeEnrollment(bytesOf(hex));
    if (saved instanceof Error) return saved;
    const { assignment, receipt, fallback, isRemoved } = saved;
    return {
      assignment: assignment.message,
      receipt: receipt.message,
      fallback: fallback?.message ?? null,
      isRemoved,
    };
  },
};

const codecs: {
  readonly [K in keyof Values]: {
    readonly write: (value: Values[K][number]) => string;
    readonly read: (hex: string) => unknown;
  };
} = {
  catalog: { write: (value) => hexOf(encodeCatalog(value)), read: (hex) => decodeCatalog(bytesOf(hex)) },
  policy: { write: (value) => hexOf(encodePolicy(value)), read: (hex) => decodePolicy(bytesOf(hex)) },
  run: { write: (value) => hexOf(encodeRun(value)), read: (hex) => decodeRun(bytesOf(hex)) },
  health: { write: (value) => hexOf(encodeHealth(value)), read: (hex) => decodeHealth(bytesOf(hex)) },
  fleetRow: {
    write: (value) => hexOf(encodeRows([fleetRow(value)])) + fleetRow(value).digest,
    read: (hex) => {
      const rows = decodeRows(bytesOf(hex.slice(0, -32)), 1);
      if (rows instanceof Error) return rows;
      const { digest: _digest, ...fields } = rows[0] ?? { digest: "" };
      return fields;
    },
  },
  assignment: signed(statements.signAssignment, statements.trustAssignment),
  receipt: signed(statements.signReceipt, statements.trustReceipt),
  adoptionRequest: signed(statements.signAdoptionRequest, statements.trustAdoptionRequest),
  enrollmentToken: signed(statements.signEnrollmentToken, statements.trustEnrollmentToken),
  fallback: signed(statements.signFallback, statements.trustFallback),
  enrollment,
  work: { write: (value) => hexOf(encodeWork(value)), read: (hex) => decodeWork(bytesOf(hex)) },
};

function liveStacks(): LivePolicy {
  const read = readStacks(releasedStacks(), "stacks");
  if (!read.ok) throw new Error(read.problems.map(({ message }) => message).join("\n"));
  const unmarked = { ...read.policy, crates: read.policy.crates.map(({ isStrict: _, ...crate }) => crate) };
  return new LivePolicy(unmarked, 1, policyDigest(encodePolicy(unmarked)));
}

function firstCatalog(): Catalog {
  const catalog = liveStacks().catalogFor(stacksHostnames[0] as Hostname);
  if (catalog === null) throw new Error("no line matches the first hostname");
  return catalog;
}

test.each(Object.keys(codecs) as readonly (keyof Values)[])("SK-1 the bytes of a release: %s", (name) => {
  const values = valuesWith(firstCatalog())[name] as readonly never[];
  const { write, read } = codecs[name];
  expect(values.map(write)).toEqual(released.encodings[name]);
  expect(released.encodings[name].map(read)).toEqual(values);
});

test("SK-101 the same stacks give the policy and the catalogs that they gave at a release", () => {
  const live = liveStacks();
  expect(live.digest).toBe(released.tree);
  const catalogs = stacksHostnames.map((hostname) => [
    hostname,
    live.catalogFor(hostname as Hostname)?.fingerprint ?? null,
  ]);
  expect(Object.fromEntries(catalogs)).toEqual(released.catalogs);
});
