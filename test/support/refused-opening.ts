/** Refusals of vigosrv before it opens a port, without a process: for tests of invalid files. */
import type { Refusal } from "../../src/core/kernel/refusal.ts";
import { createEd25519 } from "../../src/adapters/crypto/ed25519.ts";
import { openServer } from "../../src/programs/server/server-context.ts";
import { readConfig, type TrialServer } from "../../src/programs/trial/trial.ts";
import { KnownMachine } from "../../src/adapters/license/fingerprint.ts";
import { createLoggers } from "../../src/adapters/os/log.ts";
import { Refused } from "../../src/adapters/os/refused.ts";

/** The refusal when a server opens these files; throws when it opens them. */
export async function refusedOpening(server: TrialServer): Promise<Refusal> {
  const log = createLoggers({ level: "error", format: "json" }).of("server");
  const config = readConfig(server.configFile);
  try {
    const order = { config, signatures: createEd25519(), log, machine: new KnownMachine() };
    const opened = await openServer({ ...order, onCommitted: () => undefined });
    await opened.close();
  } catch (caught) {
    if (caught instanceof Refused) return caught.refusal;
    throw caught;
  }
  throw new Error(`${server.name} opened its files`);
}
