/** Makes real servers old: writes the rows of years of staged versions into their databases, and plays a failover. */
import { join } from "node:path";
import { createEd25519 } from "../../../src/adapters/crypto/ed25519.ts";
import { openIdentity } from "../../../src/adapters/crypto/identity.ts";
import { openMasterKey } from "../../../src/adapters/os/secrets.ts";
import { openSqliteStore, type SqliteOptions } from "../../../src/adapters/sqlite/store.ts";
import { signerOf } from "../../../src/core/driver/keys.ts";
import { required } from "../../../src/core/kernel/assert.ts";
import { sha256Hex } from "../../../src/core/kernel/digest.ts";
import type { RowId } from "../../../src/core/kernel/id.ts";
import type { Hostname } from "../../../src/core/pattern/hostname.ts";
import type { SavedState, Write } from "../../../src/core/protocol/durable.ts";
import { draftPreface } from "../../../src/core/roster/preface.ts";
import { Roster } from "../../../src/core/roster/roster.ts";
import type { RowDraft } from "../../../src/core/roster/row.ts";
import { signRow } from "../../../src/core/wire/rows.ts";
import { eventually, expectAnswer, type TrialServer } from "../../../src/programs/trial/trial.ts";
import { repeated } from "../../bench/figure.ts";
import { restart } from "./setup.ts";

const signatures = createEd25519();
/** A bolt fetches the bytes of the last versions, so that many get bytes which the servers have. */
const fetchedVersions = 20;
const timeoutMs = 120_000;

export interface Years extends Pick<SqliteOptions, "startThread"> {
  readonly versions: number;
  /** The hostnames of its canaries are most of a version's size. */
  readonly canaries: number;
}

/**
 * Stops the servers, and stores finished rollouts of the first one in all their databases. They need a first version.
 * Returns the number of the last one.
 */
export async function addVersions(servers: readonly TrialServer[], years: Years): Promise<number> {
  await Promise.all(servers.map((server) => server.end()));
  let signed: ReturnType<typeof signVersions> | undefined;
  for (const { dataDir } of servers) {
    const { saved, store, close } = await openSqliteStore(join(dataDir, "db", "vigo.db"), {
      ...years,
      verifier: signatures,
    });
    const { writes } = (signed ??= signVersions(dataDir, saved, years));
    const failure = await new Promise<string | null>((resolve) => store.commit(writes, resolve));
    await close();
    if (failure !== null) throw new Error(`The database in ${dataDir} has failed: ${failure}`);
  }
  return required(signed, "there is no server").version;
}

function signVersions(dataDir: string, saved: SavedState, years: Years): { writes: Write[]; version: number } {
  const signer = signerOf(signatures, openIdentity(dataDir, openMasterKey(dataDir).bytes, signatures).key);
  const roster = Roster.restore({ ...saved, waiting: [] });
  const { incarnation } = required(roster.profile(signer.id), "the publisher has no profile").message;
  const live = required(roster.view().policies.at(-1), "nothing was published");
  const preface = draftPreface(roster, signer.id, live.tree, []);
  const canaries = repeated(years.canaries, (at) => `web${1_000 + at}.shop.east.example.com` as Hostname);
  const writes: Write[] = [];
  const write = (body: RowDraft["body"]): RowId => {
    const row = signRow({ header: roster.nextHeader(signer.id, incarnation, live.wallMs), body }, signer, signatures);
    roster.merge([row]);
    writes.push({ type: "row", row });
    return row.message.id;
  };
  const last = live.version + years.versions;
  const treeOf = (version: number): string =>
    version > last - fetchedVersions ? live.tree : sha256Hex(String(version));
  for (let version = live.version + 1; version <= last; version++) {
    const tree = treeOf(version);
    const base = { version: version - 1, tree: treeOf(version - 1) };
    write({ kind: "stage", tree, base, canaries, leftOut: [], sizes: [canaries.length, 500, 4_500], halt: null });
    if (preface.fenced.length > 0) write({ ...preface, tree });
    const of = write({ kind: "policy", version, tree, comment: `A change of the usual length, from commit ${tree}` });
    write({ kind: "rollout", of, act: { type: "finish" } });
  }
  return { writes, version: last };
}

/** Declares `dead` dead, gives `other` these versions meanwhile, and lets `dead` return. Returns the last version. */
export async function failOverAndBack(dead: TrialServer, other: TrialServer, years: Years): Promise<number> {
  await dead.end();
  const isDeclared = async (): Promise<boolean> =>
    (await other.ask("takeover", { bolt: dead.name })).answer !== "refused";
  await eventually(isDeclared, timeoutMs, () => `${dead.name} cannot be declared dead`, 1_000);
  const version = await addVersions([other], years);
  await Promise.all([dead, other].map(restart));
  await untilServed(dead, version);
  expectAnswer(await dead.ask("return", { bolt: dead.name }), "returned");
  return version;
}

export function untilServed(server: TrialServer, version: number): Promise<void> {
  const serves = async (): Promise<boolean> =>
    expectAnswer(await server.ask("status", {}), "status").status.policy?.version === version;
  return eventually(serves, timeoutMs, () => `${server.name} does not serve version ${version}`);
}
