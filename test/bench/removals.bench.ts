/** Measures a large removal log with real servers: its size, a start with it, and a join that fetches it. */
import { randomBytes } from "node:crypto";
import { statSync } from "node:fs";
import { join } from "node:path";
import type { Report } from "../../sim/bench/figure.ts";
import { scratchFolder, usageOf } from "../../sim/real/bench/setup.ts";
import { createEd25519 } from "../../src/adapters/crypto/ed25519.ts";
import { openIdentity } from "../../src/adapters/crypto/identity.ts";
import { openMasterKey } from "../../src/adapters/os/secrets.ts";
import { signDraft, writeOf } from "../../src/core/driver/drafts.ts";
import { signerOf } from "../../src/core/driver/keys.ts";
import {
  encodeEntry,
  encodePageHeader,
  pageBytesMax,
  pageHeaderBytes,
  type Removal,
} from "../../src/core/fleet-model/removal-page.ts";
import { required } from "../../src/core/kernel/assert.ts";
import { concat } from "../../src/core/kernel/bytes.ts";
import { envoyIdOf, type BoltId } from "../../src/core/kernel/id.ts";
import type { Hostname } from "../../src/core/pattern/hostname.ts";
import { eventually, expectAnswer, type TrialServer } from "../../src/programs/trial/trial.ts";
import { programs } from "../support/run-program.ts";
import { openDatabaseAt } from "../support/store-disks.ts";
import { TrialFleet } from "../support/trial-fleet.ts";

const megabyte = 1_000_000;

export async function bench(report: Report, { removals }: { removals: number }): Promise<void> {
  const fleet = await TrialFleet.prepare({ names: ["east", "west"], folder: scratchFolder(), interval: "30s" });
  const east = fleet.server("east");
  const west = fleet.server("west");
  try {
    await fleet.start();
    report("start without a log, processor", usageOf(east).cpuMs / 1_000, "s");
    report("memory without a log", usageOf(east).rssKb / 1_000, "MB");
    await east.ask("init", {});
    await east.end();
    const bytes = await fill(east, removals);
    report("log", bytes / megabyte, "MB");
    const database = databaseBytes(east);
    report("database", database / megabyte, "MB");
    let since = performance.now();
    east.start([], programs.vigosrv);
    await east.ready();
    report("start", (performance.now() - since) / 1_000, "s");
    report("start, processor", usageOf(east).cpuMs / 1_000, "s");
    report("memory after the start", usageOf(east).rssKb / 1_000, "MB");
    const before = usageOf(west).cpuMs / 1_000;
    since = performance.now();
    await west.ask("join", { code: expectAnswer(await east.ask("invite", {}), "invited").code ?? "" });
    report("join", (performance.now() - since) / 1_000, "s");
    await eventually(
      () => Promise.resolve(databaseBytes(west) > 0.99 * database),
      600_000,
      () => west.log(),
    );
    report("fetch after the join", (performance.now() - since) / 1_000, "s");
    report("fetch, processor of the joiner", usageOf(west).cpuMs / 1_000 - before, "s");
    report("memory after the fetch", usageOf(west).rssKb / 1_000, "MB");
  } finally {
    await fleet.end();
  }
}

/** Writes full pages into the database of a stopped server, and returns their size. Half of the machines belonged to another bolt. */
async function fill({ dataDir }: TrialServer, removals: number): Promise<number> {
  const signatures = createEd25519();
  const signer = signerOf(signatures, openIdentity(dataDir, openMasterKey(dataDir).bytes, signatures).key);
  const opened = await openDatabaseAt(join(dataDir, "db", "vigo.db"));
  const genesis = required(opened.saved.rows[0], "the server has no spanner").message.id;
  let bytes = 0;
  for (let slot = 0, done = 0; done < removals; slot++) {
    const parts = [encodePageHeader({ genesis, writer: signer.id, nonce: randomBytes(8).toString("hex") })];
    for (let length = pageHeaderBytes; done < removals; done++) {
      const entry = encodeEntry(removalOf(done, signer.id), signer.id);
      length += entry.length;
      if (length > pageBytesMax) break;
      parts.push(entry);
    }
    const payload = concat(...parts);
    bytes += payload.length;
    const writes = writeOf(signDraft({ type: "removals", slot, payload }, signer, signatures));
    if (slot % 200 === 0) await new Promise((resolve) => opened.store.commit(writes, resolve));
    else opened.store.commit(writes, () => undefined);
  }
  await opened.close();
  return bytes;
}

function removalOf(number: number, self: BoltId): Removal {
  const envoy = envoyIdOf(randomBytes(32));
  const hostname = `web-${number}.east.example.com` as Hostname;
  const last = { fence: 1_800_000_000, generation: 1, owner: number % 2 === 0 ? self : ("1".repeat(64) as BoltId) };
  const order = { by: self, rank: 1_000, wallS: 1_800_000_000, isFinal: true, isFormer: false };
  return { type: "removal", envoy, hostname, kind: "remove", last, ...order };
}

function databaseBytes({ dataDir }: TrialServer): number {
  const sizes = ["vigo.db", "vigo.db-wal"].map((name) =>
    statSync(join(dataDir, "db", name), { throwIfNoEntry: false }),
  );
  return sizes.reduce((sum, file) => sum + (file?.size ?? 0), 0);
}
