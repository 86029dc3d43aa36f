/**
 * Writes down the bytes that the programs of a release make of the values in `encodings.ts` and of its stacks:
 * `npx tsx test/released/record-encodings.ts`. It runs the functions of the released programs themselves, in a copy in
 * which their files also export what only they used. Only needed when there are new values.
 */
import { writeFileSync } from "node:fs";
import { keyOf, signerOf } from "../support/toy-signatures.ts";
import {
  recordedFile,
  releasedStacks,
  stacksHostnames,
  valuesWith,
  type EnrollmentValues,
  type ReleasedBytes,
  type Values,
} from "./encodings.ts";
import { Workshop } from "./spanner.ts";

type Encode = (value: unknown) => Uint8Array;
interface Signed {
  readonly bytes: Uint8Array;
  readonly signature: Uint8Array;
}
type Sign = (value: unknown, signer: unknown) => Signed;
interface Live {
  readonly catalogFor: (hostname: string) => { readonly bytes: Uint8Array; readonly fingerprint: string } | null;
}
type LivePolicy = new (policy: unknown, version: number, digest: string) => Live;

/** What the release called the fields that have other names now. */
const names = new Map([
  ["endpoints", "doors"],
  ["adopter", "asked"],
  ["isRemoved", "isOut"],
]);

using workshop = new Workshop();
const programs = workshop.releasedPrograms();
const released = <T>(name: string): Promise<T> => workshop.releasedPart<T>(programs, name);

/** The value with the names of the release. */
function renamed(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(renamed);
  if (typeof value !== "object" || value === null || value instanceof Uint8Array) return value;
  return Object.fromEntries(Object.entries(value).map(([name, item]) => [names.get(name) ?? name, renamed(item)]));
}

function hexOf(...parts: readonly Uint8Array[]): string {
  return Buffer.concat(parts).toString("hex");
}

const signAssignment = await released<Sign>("signAssignment");
const signReceipt = await released<Sign>("signReceipt");
const signPlea = await released<Sign>("signPlea");
const signVoucher = await released<Sign>("signVoucher");
const signFallback = await released<Sign>("signFallback");
const signer = signerOf(keyOf("east"));
const signed = (sign: Sign, value: unknown): string => {
  const { bytes, signature } = sign(renamed(value), signer);
  return hexOf(bytes, signature);
};
const encodeCatalog = await released<Encode>("encodeCatalog");
const encodePolicy = await released<Encode>("encodePolicy");
const encodeRun = await released<Encode>("encodeRun");
const encodeHealth = await released<Encode>("encodeHealth");
const encodePlace = await released<Encode>("encodePlace");
const encodeWork = await released<Encode>("encodeWork");
const fleetRow = await released<(fields: unknown) => { readonly digest: string }>("fleetRow");
const encodeRows = await released<Encode>("encodeRows");
const readStacks =
  await released<(files: unknown, name: string) => { readonly policy: unknown; readonly bytes: Uint8Array }>(
    "readStacks",
  );
const policyDigest = await released<(bytes: Uint8Array) => string>("policyDigest");
const livePolicy = await released<LivePolicy>("LivePolicy");

const { policy, bytes } = readStacks(releasedStacks(), "stacks");
const tree = policyDigest(bytes);
const live = new livePolicy(policy, 1, tree);
const catalogs = stacksHostnames.map((hostname) => [hostname, live.catalogFor(hostname)] as const);
const [[, catalog] = []] = catalogs;
if (catalog === null || catalog === undefined) throw new Error("no line matches the first hostname");

function placeBytes({ assignment, receipt, fallback, isRemoved }: EnrollmentValues): Uint8Array {
  return encodePlace({
    assignment: signAssignment(renamed(assignment), signer),
    receipt: signReceipt(renamed(receipt), signer),
    fallback: fallback === null ? null : signFallback(renamed(fallback), signer),
    isOut: isRemoved,
  });
}

const makers: { readonly [K in keyof Values]: (value: Values[K][number]) => string } = {
  catalog: (value) => hexOf(encodeCatalog(value)),
  policy: (value) => hexOf(encodePolicy(value)),
  run: (value) => hexOf(encodeRun(value)),
  health: (value) => hexOf(encodeHealth(value)),
  fleetRow: (value) => hexOf(encodeRows([fleetRow(value)])) + fleetRow(value).digest,
  assignment: (value) => signed(signAssignment, value),
  receipt: (value) => signed(signReceipt, value),
  adoptionRequest: (value) => signed(signPlea, value),
  enrollmentToken: (value) => signed(signVoucher, value),
  fallback: (value) => signed(signFallback, value),
  enrollment: (value) => hexOf(placeBytes(value)),
  work: (value) => hexOf(encodeWork(value)),
};
const values = Object.entries(valuesWith(catalog)) as readonly (readonly [keyof Values, readonly never[]])[];
const encodings: object = Object.fromEntries(values.map(([name, all]) => [name, all.map((one) => makers[name](one))]));
const made = {
  encodings: encodings as Record<keyof Values, readonly string[]>,
  tree,
  catalogs: Object.fromEntries(catalogs.map(([hostname, one]) => [hostname, one?.fingerprint ?? null])),
} satisfies ReleasedBytes;
writeFileSync(recordedFile, `${JSON.stringify(made, null, 1)}\n`);
