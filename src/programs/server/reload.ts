/**
 * A reload (SIGHUP) reads server.yaml, TLS and licenses again. Settings that need a restart are only logged; a file
 * with a problem changes nothing (SV-5).
 */
import { isClaimEdited } from "../../adapters/config/claim-record.ts";
import { keysNeedingRestart } from "../../adapters/config/reload.ts";
import type { ServerConfig } from "../../adapters/config/server-config.ts";
import type { SignatureScheme } from "../../core/driver/keys.ts";
import type { Refusal } from "../../core/kernel/refusal.ts";
import type { JournalOrder } from "../../core/protocol/journal.ts";
import type { LicenseInForce } from "../../core/rooms/fleet/license/license-checks.ts";
import { claimTexts, claimedNamesOf, type ConfiguredClaim } from "../../core/roster/rest.ts";
import type { InstalledLicenses } from "../../adapters/license/license-files.ts";
import type { Log, Loggers } from "../../adapters/os/log.ts";
import { Refused } from "../../adapters/os/refused.ts";
import { inspectTls, timeFault, type TlsMaterial } from "../../adapters/crypto/tls.ts";
import { liveSettingsOf } from "./bolt-config.ts";
import { judgeInstalledLicenses, openConfiguredTls, type ServerContext } from "./server-context.ts";
import type { RunningServer } from "./running.ts";
import type { Monitor } from "./monitor.ts";
import { X509Certificate } from "node:crypto";
import { recordEvent, recordRefusedReload, reloadOrder } from "./server-entries.ts";
import { mayTryRenewal } from "../../adapters/checks/certificate-dates.ts";

export interface ReloadOptions {
  readonly running: Pick<RunningServer, "ask" | "setTls" | "wallMs" | "applyClockTrust">;
  readonly monitor: Pick<Monitor, "onReloaded" | "standingPatterns" | "whileChanging">;
  readonly ctx: Pick<ServerContext, "config" | "machine">;
  readonly logs: Loggers;
  readonly signatures: SignatureScheme;
}

/** The settings that the bolt accepted last. */
export interface ActiveSettings {
  readonly config: ServerConfig;
  readonly tls: TlsMaterial;
  readonly license: ActiveLicense;
  /** When a renewal of the certificate was last tried. */
  readonly renewedMs?: number;
}

/** The license in force, with the conditions under which `followLicense` looks for another one. */
export interface ActiveLicense {
  /** Null on the free tier. */
  readonly id: string | null;
  /** Null when the license never expires, or when only a reload is to check again. */
  readonly expiresMs: number | null;
  /** When this license replaced an expired one. If the clock later shows an earlier time, it was wrong then. */
  readonly switchedMs: number | null;
  /** Whether a better license would apply once a missing part of this machine, such as an interface, appears. */
  readonly isAwaited: boolean;
}

export function activeLicenseOf({ license, expiresMs }: LicenseInForce, isAwaited: boolean): ActiveLicense {
  return { id: license?.id ?? null, expiresMs, switchedMs: null, isAwaited };
}

/** Returns the settings in use afterwards. `readConfig` returns null after printing problems. */
export async function reload(
  options: ReloadOptions,
  active: ActiveSettings,
  readConfig: () => ServerConfig | null,
): Promise<ActiveSettings> {
  const { running, monitor, ctx, logs } = options;
  const log = logs.of("reload");
  running.applyClockTrust();
  const config = readConfig();
  if (config === null) {
    log.error("server.yaml has problems; nothing was changed");
    const refusal: Refusal = {
      code: "CONFIG_INVALID",
      message: "server.yaml has problems.",
      next: "vigocli config validate",
    };
    recordRefusedReload(running, refusal);
    monitor.onReloaded(null, refusal);
    return active;
  }
  const waiting = keysNeedingRestart(ctx.config, config);
  if (waiting.length > 0) log.warn("some changes wait for a restart", { keys: waiting });
  logs.setLevel(config.logLevel);
  // Every reload gets one journal entry. The bolt writes it if the request gets that far; otherwise this code does.
  let hasReachedBolt = false;
  const change = async (): Promise<ActiveSettings> => {
    const tls = await openConfiguredTls({ ...ctx.config, tlsSans: config.tlsSans });
    for (const text of tls.notes) log.info(text);
    const { inForce, isAwaited } = installed(options, tls);
    if (!inForce.ok) throw new Refused(inForce.refusal);
    hasReachedBolt = true;
    const edited = { ...config, isClaimEdited: isClaimEdited(ctx.config.dataDir, config) };
    await reconfigure(options, edited, tls, inForce.value, reloadOrder);
    // The certificate changes last, because peers and agents learn its pin from the accepted settings.
    running.setTls(tls);
    log.info("reloaded");
    monitor.onReloaded(config, null);
    return { config, tls, license: activeLicenseOf(inForce.value, isAwaited) };
  };
  return orUnchanged(
    log,
    active,
    () => monitor.whileChanging(change),
    (refusal) => {
      if (!hasReachedBolt) recordRefusedReload(running, refusal);
      monitor.onReloaded(config, refusal);
    },
  );
}

/**
 * Renews the certificate of a running server, and a CA that it made. Keys stay, so peers and agents need not be
 * told. Files that an operator has changed wait for a reload.
 */
export async function renewTls(options: ReloadOptions, active: ActiveSettings, nowMs: number): Promise<ActiveSettings> {
  const { running, monitor, ctx, logs } = options;
  const { certPem, caPem } = active.tls;
  if (!mayTryRenewal(active.renewedMs, nowMs)) return active;
  if ([certPem, caPem].every((pem) => timeFault(new X509Certificate(pem), nowMs) === undefined)) return active;
  const log = logs.of("reload");
  const tried = { ...active, renewedMs: nowMs };
  const renew = async (): Promise<ActiveSettings> => {
    const onDisk = inspectTls(ctx.config.tls);
    if (onDisk?.certPem !== certPem || onDisk.caPem !== caPem) return tried;
    const tls = await openConfiguredTls({ ...ctx.config, tlsSans: active.config.tlsSans }, nowMs);
    if (tls.certPem === certPem && tls.caPem === caPem) return tried;
    for (const text of tls.notes) log.info(text);
    running.setTls(tls);
    return { ...tried, tls };
  };
  return orUnchanged(log, tried, () => monitor.whileChanging(renew));
}

/**
 * Switches to another license without an operator: when the one in force expires, when a wrong clock had made it
 * expire, and when the network interface that a better one is bound to has come up.
 */
export async function followLicense(options: ReloadOptions, active: ActiveSettings): Promise<ActiveSettings> {
  const { config, tls, license } = active;
  const nowMs = options.running.wallMs();
  const hasExpired = license.expiresMs !== null && nowMs >= license.expiresMs;
  const wasClockWrong = license.switchedMs !== null && nowMs < license.switchedMs;
  if (!hasExpired && !wasClockWrong && !license.isAwaited) return active;
  const log = options.logs.of("reload");
  // After a refusal there is no further attempt, so the refusal is logged once.
  const withoutRetry = { ...license, expiresMs: null, switchedMs: null, isAwaited: false };
  return orUnchanged(log, { ...active, license: withoutRetry }, async () => {
    const { inForce, isAwaited } = installed(options, tls);
    const unchanged = { ...active, license: { ...license, isAwaited } };
    if (!inForce.ok || !inForce.value.isCurrent) return unchanged;
    const id = inForce.value.license?.id ?? null;
    // A renewal by `spanner prepare` has the id of the license before it.
    if (id === license.id && inForce.value.expiresMs === license.expiresMs) return unchanged;
    const names = claimedNamesOf(options.monitor.standingPatterns() ?? claimTexts(config));
    await reconfigure(options, { ...config, ...names, isClaimEdited: false }, tls, inForce.value);
    log.info(hasExpired ? "the license has ended, and another one is in force" : "another license is in force", { id });
    recordEvent(options.running, "license-switched", id ?? "the free tier");
    const switchedMs = hasExpired ? nowMs : null;
    return { ...active, license: { ...activeLicenseOf(inForce.value, isAwaited), switchedMs } };
  });
}

/** Throws the bolt's refusal. */
async function reconfigure(
  { running }: ReloadOptions,
  config: ServerConfig & ConfiguredClaim,
  tls: TlsMaterial,
  { license }: LicenseInForce,
  order?: JournalOrder,
): Promise<void> {
  const live = liveSettingsOf(config, tls, license?.file ?? new Uint8Array(0));
  const settings = { ...live, isClaimEdited: config.isClaimEdited };
  const answer = await running.ask("SIGHUP", { type: "reconfigure", settings, dryRun: false }, order);
  if (answer.type === "refused") throw new Refused(answer.refusal);
}

function installed({ ctx, signatures, running }: ReloadOptions, { caPem }: TlsMaterial): InstalledLicenses {
  return judgeInstalledLicenses({
    config: ctx.config,
    signatures,
    machine: ctx.machine,
    caPem,
    nowMs: running.wallMs(),
  });
}

/** Logs a failed change and returns the settings as they were. */
async function orUnchanged(
  log: Log,
  active: ActiveSettings,
  change: () => Promise<ActiveSettings>,
  onRefused?: (refusal: Refusal) => void,
): Promise<ActiveSettings> {
  try {
    return await change();
  } catch (caught) {
    if (caught instanceof Refused) sayRefused(log, caught.refusal);
    else log.error("the reload failed; settings without a message above are unchanged", { err: caught });
    onRefused?.(caught instanceof Refused ? caught.refusal : { code: "RELOAD_REFUSED", message: "The reload failed." });
    return active;
  }
}

function sayRefused(log: Log, { code, message, value, next }: Refusal): void {
  const shown = value === undefined ? {} : { value };
  log.error(message, { code, ...shown, ...(next === undefined ? {} : { next }) });
}
