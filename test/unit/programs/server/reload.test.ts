/** Which license a running server is on, as clocks, interfaces and ends of licenses change. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { readServerConfig } from "../../../../src/adapters/config/server-config.ts";
import { createEd25519 } from "../../../../src/adapters/crypto/ed25519.ts";
import { authorityText } from "../../../../src/core/rooms/fleet/license/authority.ts";
import { parseLicense } from "../../../../src/core/rooms/fleet/license/terms.ts";
import type { MachineFingerprint } from "../../../../src/core/rooms/fleet/license/machine.ts";
import {
  followLicense,
  activeLicenseOf,
  type ReloadOptions,
  type ActiveSettings,
} from "../../../../src/programs/server/reload.ts";
import { judgeInstalledLicenses } from "../../../../src/programs/server/server-context.ts";
import { issueCa } from "../../../../src/adapters/crypto/certificate.ts";
import { installLicense } from "../../../../src/adapters/license/license-files.ts";
import { createLoggers } from "../../../../src/adapters/os/log.ts";
import { createTlsKey } from "../../../../src/adapters/crypto/tls-key.ts";
import type { AdminRequest } from "../../../../src/core/protocol/admin.ts";
import { authorityKey, dayMs, noonMs, signedLicense, thisMachine } from "../../../support/licenses.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

const caPem = await issueCa("test", createTlsKey(), noonMs);
const tls = { certPem: "", keyPem: "", caPem, pin: "0".repeat(64), caPin: "", notes: [] };

/** A standalone server whose clock and interfaces the test moves. */
class Bench {
  nowMs = noonMs + dayMs;
  machines: readonly MachineFingerprint[] = [thisMachine];
  readonly #dataDir = tempFolder();
  readonly #options: ReloadOptions;
  #taken: ActiveSettings | null = null;
  #tookIds: string[] = [];

  constructor(...licenses: readonly Parameters<typeof signedLicense>[0][]) {
    mkdirSync(join(this.#dataDir, "license"));
    writeFileSync(join(this.#dataDir, "license", "authority.pub"), authorityText(authorityKey.publicKey));
    for (const terms of licenses) installLicense(this.#dataDir, signedLicense(terms));
    const text = `server: {data_dir: ${this.#dataDir}}\n`;
    const read = readServerConfig(text, null, { hostname: "east.example.com", folder: "/" });
    if (!read.ok) throw new Error(read.problems[0]?.message);
    this.#options = {
      running: {
        wallMs: () => this.nowMs,
        setTls: () => undefined,
        applyClockTrust: () => undefined,
        ask: (_user, request) => this.#take(request),
      },
      monitor: { onReloaded: () => undefined, standingPatterns: () => null, whileChanging: (change) => change() },
      ctx: { config: read.config, machine: { fingerprints: () => this.machines } },
      logs: createLoggers({ level: "fatal", format: "json" }),
      signatures: createEd25519(),
    };
  }

  /** Looks as the server does every ten seconds; the license that it took over, if any. */
  async look(): Promise<string | undefined> {
    this.#tookIds = [];
    this.#taken = await followLicense(this.#options, this.#taken ?? this.#start());
    return this.#tookIds[0];
  }

  #start(): ActiveSettings {
    const { ctx, signatures } = this.#options;
    const { inForce, isAwaited } = judgeInstalledLicenses({ ...ctx, signatures, caPem, nowMs: this.nowMs });
    if (!inForce.ok) throw new Error(inForce.refusal.message);
    return { config: ctx.config, tls, license: activeLicenseOf(inForce.value, isAwaited) };
  }

  #take(request: AdminRequest): ReturnType<ReloadOptions["running"]["ask"]> {
    if (request.type === "journal-record") return Promise.resolve({ type: "journal-recorded" });
    if (request.type !== "reconfigure") throw new Error("only settings are changed");
    const license = parseLicense(request.settings.license);
    this.#tookIds.push(license.ok ? license.value.id : "free");
    return Promise.resolve({ type: "reconfigured", claimed: false, dryRun: false });
  }
}

test("a server that started before the interface of its license takes it once that is there", async () => {
  const harness = new Bench({ id: "large" });
  harness.machines = [];
  expect(await harness.look()).toBeUndefined();
  harness.machines = [thisMachine];
  expect(await harness.look()).toBe("large");
  harness.machines = [];
  expect(await harness.look()).toBeUndefined();
});

test("the license that followed one ended by a wrong clock gives way again once the clock is right", async () => {
  const harness = new Bench({ id: "large" }, { id: "small", nodes: 200, expiresMs: noonMs + 900 * dayMs });
  expect(await harness.look()).toBeUndefined();
  harness.nowMs += 730 * dayMs;
  expect(await harness.look()).toBe("small");
  expect(await harness.look()).toBeUndefined();
  harness.nowMs -= 730 * dayMs;
  expect(await harness.look()).toBe("large");
  expect(await harness.look()).toBeUndefined();
});
