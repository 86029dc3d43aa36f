/** Writes envoys into the database of a server that stands still, as if they had enrolled and checked in there. */
import { createHash, generateKeyPairSync, sign } from "node:crypto";
import { join } from "node:path";
import type { BoltId, EnvoyId, RowId } from "../../src/core/kernel/id.ts";
import type { Write } from "../../src/core/protocol/durable.ts";
import type { Health } from "../../src/core/fleet-model/run.ts";
import { firstPlacement } from "../../src/core/fleet-model/placement.ts";
import type { Hostname } from "../../src/core/pattern/hostname.ts";
import { signReceipt } from "../../src/core/wire/statements.ts";
import { openDatabaseAt } from "./store-disks.ts";

/** Who serves them, as its status tells. */
export interface Filled {
  readonly dataDir: string;
  readonly genesis: RowId;
  readonly bolt: BoltId;
  /** Names end in `.NAME.example.com`. */
  readonly name: string;
  /** Gives them real keys, without which no other bolt takes them. */
  readonly canMove?: boolean;
}

const kinds = ["api", "build", "cache", "db", "queue", "web", "worker"] as const;
const batch = 1_000;

/** Two in a hundred failed, eight degraded, one has no run; one is offline. */
export async function fillStore(
  { dataDir, genesis, bolt, name, canMove = false }: Filled,
  count: number,
  nowMs: number,
  isOff = (number: number): boolean => number % 100 === 99,
): Promise<void> {
  const { store, close } = await openDatabaseAt(join(dataDir, "db", "vigo.db"));
  for (let from = 0; from < count; from += batch) {
    const numbers = Array.from({ length: Math.min(batch, count - from) }, (_, at) => from + at);
    const writes = numbers.flatMap((number): Write[] => {
      const signer = canMove ? realSigner() : blankSigner(`${name} ${number}`);
      const envoy = signer.id as string as EnvoyId;
      const kind = kinds[number % kinds.length] ?? "web";
      const hostname = `${kind}-${number}.${name}.example.com` as Hostname;
      const receipt = signReceipt({ genesis, envoy, hostname, placement: firstPlacement(bolt) }, signer);
      const record = { envoy, hostname, placedBy: "route", token: null, state: { type: "held", receipt } } as const;
      const presence = { seenMs: nowMs, cadenceMs: 3_600_000, isOffline: isOff(number), isPushed: false };
      return [
        { type: "envoy", record, assignment: null },
        { type: "presence", envoy, presence },
        ...healthOf(number, envoy, nowMs),
      ];
    });
    await new Promise<void>((resolve, reject) => {
      store.commit(writes, (failure) => (failure === null ? resolve() : reject(new Error(failure))));
    });
  }
  await close();
}

function blankSigner(seed: string) {
  return { id: createHash("sha256").update(seed).digest("hex") as BoltId, sign: () => new Uint8Array(64) };
}

function realSigner() {
  const { publicKey, privateKey } = generateKeyPairSync("ed25519");
  const id = Buffer.from(publicKey.export({ format: "jwk" }).x ?? "", "base64url").toString("hex") as BoltId;
  return { id, sign: (bytes: Uint8Array) => new Uint8Array(sign(null, bytes, privateKey)) };
}

/** A run with its health; nothing for an envoy without any. */
function healthOf(number: number, envoy: EnvoyId, nowMs: number): Write[] {
  const part = number % 100;
  if (part === 10) return [];
  const status = part < 2 ? "failed" : part < 10 ? "degraded" : "converged";
  const startedMs = nowMs - (number % 10_080) * 60_000;
  const failed = status === "failed" ? 12 : status === "degraded" ? 1 : 0;
  const fingerprint = "ab".repeat(16);
  const health: Health = {
    status,
    drift: part === 50 ? "changed" : "none",
    changedInRow: part === 50 ? 1 : 0,
    lastNumber: 1,
    lastRunMs: startedMs,
    policyVersion: 1,
    fingerprint,
  };
  const outcomes = failed === 0 ? [] : [{ id: "package nginx", result: "failed", detail: "no such package" } as const];
  const counts = { ok: 12 - failed, changed: part === 50 ? 1 : 0, failed, skipped: 0 };
  const times = { startedMs, tookMs: 900 };
  const run = {
    number: 1,
    trigger: "interval",
    fingerprint,
    policyVersion: 1,
    ...times,
    counts,
    outcomes,
    error: null,
  };
  return [{ type: "run", envoy, run: { ...run, trigger: "interval" }, health, heldMs: startedMs, forgetMs: 0 }];
}
