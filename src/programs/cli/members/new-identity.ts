/**
 * `spanner identity --new` gives a server new keys. A bolt that left, was removed or is orphaned needs them to join
 * again, and with --stolen any server gets them. The command works on the files of a stopped server, and holds the lock
 * of its data directory. The old key and roster are set aside, never deleted, and the server comes up unadmitted.
 */
import { existsSync, statSync } from "node:fs";
import { resolve } from "node:path";
import type { ServerConfig } from "../../../adapters/config/server-config.ts";
import { toHex } from "../../../core/kernel/hex.ts";
import { quoted } from "../../../core/kernel/text.ts";
import { asUser } from "../../../adapters/os/as-user.ts";
import { createEd25519 } from "../../../adapters/crypto/ed25519.ts";
import { openIdentity } from "../../../adapters/crypto/identity.ts";
import { lockStopped } from "../../../adapters/os/lockfile.ts";
import { Refused } from "../../../adapters/os/refused.ts";
import { isRetiring, markFresh, nextRetired, retireState } from "../../../adapters/os/retire.ts";
import { requireSecretModes, openMasterKey } from "../../../adapters/os/secrets.ts";
import { showOutcome, type MutationOptions } from "../actions.ts";
import { whatNewKeyTakes } from "../journal/what-goes.ts";
import { localConfig } from "../server/local-server.ts";
import { readKeyStatus, type KeyStatus } from "./key-status.ts";
import { badUsage, type Session } from "../session.ts";
import { openTls } from "../../../adapters/crypto/tls.ts";
import { openAdminToken } from "../../../adapters/os/admin-token.ts";
import { planKeys, type Keepable, type KeyPlan } from "./server-keys.ts";

export interface NewIdentityOptions extends MutationOptions {
  readonly lost: boolean;
  readonly stolen: boolean;
  readonly keep?: readonly Keepable[];
  readonly yes: boolean;
}

export interface NewIdentityJson {
  readonly key: string | null;
  readonly oldKey: string | null;
  readonly phase: string;
  readonly keptIn: string;
  /** What is replaced beside the key; null when an interrupted run was finished. */
  readonly replaced: readonly Keepable[] | null;
  readonly pin: string | null;
}

/** The command with all options that were typed, for advice: without one of them it would do something else. */
function typedLine({ options, host }: Session, { lost, stolen, keep = [], dryRun }: NewIdentityOptions): string {
  // The advice may be to run it as another user, who has neither this environment nor this working folder. So the paths
  // are spelled out.
  const places = { "--config": options.config ?? host.environment["VIGO_CONFIG_FILE"], "--data-dir": options.dataDir };
  const flags = { "--lost": lost, "--stolen": stolen, "--dry-run": dryRun, "--yes": options.yes };
  return [
    "vigocli spanner identity --new",
    ...Object.entries(flags).flatMap(([flag, isGiven]) => (isGiven === true ? [flag] : [])),
    ...(keep.length > 0 ? ["--keep", ...keep] : []),
    ...Object.entries(places).flatMap(([flag, path = ""]) =>
      path === "" ? [] : [flag, quoted(resolve(host.workingFolder, path))],
    ),
    ...(options.output === "table" ? [] : ["-o", options.output]),
  ].join(" ");
}

/** If this throws `Refused`, key and roster are unchanged. */
export async function newIdentity(session: Session, typed: NewIdentityOptions): Promise<void> {
  const { dryRun, lost, stolen, keep = [] } = typed;
  const { options, host } = session;
  const again = typedLine(session, typed);
  if (options.server !== undefined) {
    throw badUsage(
      "--new works on a server's own files, so it must be run on that server's host.",
      options.server,
      again,
    );
  }
  const config = localConfig(options, host);
  requireOwnDataDir(config, stolen, again);
  const lock = lockStopped(config.dataDir, again);
  try {
    requireSecretModes(config.dataDir);
    const status = isRetiring(config.dataDir) ? unfinished : await readKeyStatus(config.dataDir);
    if (!stolen) requireRetiredKey(status, lost, typedLine(session, { ...typed, lost: true }));
    const question = `Give this server a new key? Its old one is ${status.phase}: ${status.why}`;
    await session.confirm(question, dryRun);
    // An interrupted run has already chosen which secrets go; the server makes new ones at its next start.
    const plan = status === unfinished ? null : planKeys(config, keep, stolen);
    await replace(session, config, status, plan, dryRun);
  } finally {
    lock.release();
  }
}

/** The status after an earlier run was confirmed and then interrupted. */
const unfinished: KeyStatus = {
  key: null,
  phase: "set aside",
  why: "An earlier run of this command did not finish.",
};

/** Sets the old key and the secrets in `plan` aside, makes new ones, and prints the outcome. A dry run only prints. */
async function replace(
  session: Session,
  config: ServerConfig,
  { key: oldKey, phase, why }: KeyStatus,
  plan: KeyPlan | null,
  isDryRun: boolean,
): Promise<void> {
  const { dataDir, tls, hostname, tlsSans: sans, mode } = config;
  const keptIn = isDryRun ? nextRetired(dataDir) : retireState(dataDir, plan?.files);
  const isNewTls = !isDryRun && plan?.replaced.includes("tls") === true;
  const pin = isNewTls ? (await openTls(tls, { hostname, sans, nowMs: session.host.nowMs() })).pin : null;
  const key = isDryRun ? null : freshKey(dataDir);
  showOutcome(session, {
    would: `give this server a new key, and keep the old one with its member list in ${keptIn}`,
    done: "This server has a new key and belongs to no spanner.",
    facts: [
      ["new key", key ?? "-"],
      ["old key", oldKey ?? "-"],
      ["phase", `${phase}: ${why}`],
      ["kept in", keptIn],
      ["also", plan?.replaced.join(", ") ?? "-"],
      ["new pin", pin ?? "-"],
    ],
    json: { key, oldKey, phase, keptIn, replaced: plan?.replaced ?? null, pin } satisfies NewIdentityJson,
    name: key ?? "",
  });
  session.note(whatNewKeyTakes(keptIn));
  for (const note of plan?.notes ?? []) session.note(note);
  if (key === null) return;
  if (mode === "standalone")
    return session.note(
      "Next: start vigosrv and run `vigocli config publish`. Then run `vigo enroll --again` on each machine.",
    );
  if (phase === "member")
    session.note(
      `The old key stays valid until you remove it. On another bolt, run vigocli spanner bolt remove ${oldKey}`,
    );
  session.note(
    "Next: start vigosrv, then run `vigocli spanner bolt join --code-file FILE` with a new invite. " +
      "To create an invite for the new key only, run this on a member:",
  );
  session.note(`  vigocli spanner bolt invite --for ${key} --name NAME --patterns PATTERNS`);
}

function freshKey(dataDir: string): string {
  // Otherwise the next start would warn about a missing database.
  markFresh(dataDir);
  openAdminToken(dataDir);
  const { key } = openIdentity(dataDir, openMasterKey(dataDir).bytes, createEd25519());
  return toHex(key.publicKey);
}

/**
 * Refuses a standalone server unless it was stolen, and a data directory that is missing or not the caller's: new files
 * of another user would keep the server from starting.
 */
function requireOwnDataDir({ mode, dataDir }: ServerConfig, isStolen: boolean, again: string): void {
  if (mode === "standalone" && !isStolen) {
    const message = "This server is standalone and keeps its key, because its envoys identify it by that key.";
    throw new Refused({
      code: "NOT_IN_SPANNER_MODE",
      message,
      next: "if the key was stolen, add --stolen. If this server is a bolt, set spanner.mode: spanner in server.yaml",
    });
  }
  if (!existsSync(dataDir)) {
    const message = "No server has run here yet: there is no data directory.";
    throw new Refused({
      code: "NO_LOCAL_SERVER",
      message,
      value: dataDir,
      next: "specify the server with --config or --data-dir",
    });
  }
  const owner = statSync(dataDir);
  const self = process.getuid?.();
  if (self === undefined || owner.uid === self) return;
  const message = `The data directory belongs to user ${owner.uid}, but you are user ${self}.`;
  const line = owner.uid === 0 ? again : `${asUser(owner)} ${again}`;
  throw new Refused({ code: "STORAGE_DENIED", message, value: dataDir, next: self === 0 ? line : `as root: ${line}` });
}

/**
 * Throws `Refused` while the old key may still count in its spanner. With --lost (`isLost`) the operator vouches that
 * it does not, where the files cannot tell. `withLost` is the command line with that option, for the advice.
 */
function requireRetiredKey({ phase, why, key, hasLostDatabase }: KeyStatus, isLost: boolean, withLost: string): void {
  if (phase === "left" || phase === "removed" || phase === "orphaned" || phase === "set aside") return;
  const isMember = phase === "member";
  // --lost also covers a member that once lost its database, because it may have missed its own removal.
  if (isLost && (!isMember || hasLostDatabase === true)) return;
  const code = "KEY_STILL_GOOD";
  const message = `This server's key still counts in its spanner: it is ${phase}. ${why}`;
  const value = key === null ? {} : { value: key };
  const out =
    "first run `vigocli spanner leave`, or remove this server at a bolt that was admitted earlier. " +
    "If it is removed already, start vigosrv and wait until `vigocli spanner status` says so";
  const join =
    "run `vigocli spanner bolt join`. " +
    "If the join says that this key was removed or left, repeat this command with --lost";
  const mend = `remove this bolt from the spanner, then run ${withLost}`;
  throw new Refused({
    code,
    message,
    ...value,
    next: isMember ? out : phase === "unreadable" || hasLostDatabase === true ? mend : join,
  });
}
