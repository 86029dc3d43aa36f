/**
 * `vigo run --dry-run`: what the live policy, or a kept version, would do to this machine (RS-4).
 * It takes no lock and writes nothing, in the state directory either.
 */
import { createEd25519 } from "../../../adapters/crypto/ed25519.ts";
import { envoyTlsOf } from "../../../adapters/crypto/envoy-certificate.ts";
import { Refused } from "../../../adapters/os/refused.ts";
import { countsText, outcomeText } from "../../../adapters/wording/dry-run-text.ts";
import { exitCodes, type ExitCode } from "../../../core/kernel/errors/exit-codes.ts";
import { withLeftOut, type DryRunCatalog } from "../../../core/fleet-model/dry-run.ts";
import type { RunTarget } from "../catalog-run.ts";
import { badUsage } from "../options.ts";
import { machineOf, placeIn, type RunOptions } from "../run.ts";
import { fetchPublished } from "./ask-bolt.ts";
import { lookAt } from "./report.ts";
import { AuthorsGate } from "../authors/gate.ts";

export interface DryRunOptions extends Pick<RunOptions, "state" | "root" | "write" | "openConnections"> {
  /** A number or the beginning of a row; null: the live one. */
  readonly version: string | null;
}

export async function dryRun(options: DryRunOptions): Promise<ExitCode> {
  const { state, write, version } = options;
  if (version !== null && !/^(?:v?\d{1,15}|[0-9a-f]{6,64})$/iu.test(version)) {
    throw badUsage("A version of the policy is a number, as vigocli config history shows it.", version);
  }
  const place = placeIn(state);
  const machine = machineOf(options, place);
  const tls = envoyTlsOf(state.openKey(createEd25519()));
  const connections = options.openConnections({ tls, onPush: () => undefined, onLost: () => undefined });
  const given = await fetchPublished((request) => connections.send(request), place, version);
  connections.close();
  const gate = new AuthorsGate(state.folder);
  const { hostname } = place.receipt.message;
  if (given.ok) {
    const refusal = given.value.version === 0 ? null : gate.whyNotPublished(given.value, hostname, version !== null);
    if (refusal !== null) throw new Refused(refusal);
    write(headingOf(given.value));
    if (given.value.version === 0) return exitCodes.done;
    return show({ ...machine, hostname: gate.isOn() ? hostname : given.value.hostname }, given.value, write);
  }
  // No bolt has given a catalog. Unless a version was named, the policy that this machine holds is used instead.
  const { message } = given.refusal;
  const held = version === null ? (gate.restore(state.loadWork())?.policy ?? null) : null;
  if (held === null) throw new Refused(given.refusal);
  const refusal = gate.whyNotHeld(held.catalog?.bytes ?? null, hostname);
  if (refusal !== null) throw new Refused(refusal);
  write(`${message}\nDry run of version ${held.version}, which this machine holds; another one may be live.\n`);
  return show(machine, { version: held.version, catalog: held.catalog?.bytes ?? null }, write);
}

function headingOf({ version, isLive }: DryRunCatalog): string {
  if (version === 0) return "The bolt of this machine serves no policy yet: nothing would change.\n";
  return `Dry run of version ${version}, ${isLive ? "the live policy" : "which is not the live policy"}.\n`;
}

async function show(
  machine: RunTarget,
  { version, catalog, leftOut }: Pick<DryRunCatalog, "version" | "catalog" | "leftOut">,
  write: DryRunOptions["write"],
): Promise<ExitCode> {
  if (catalog === null) write(`No line of the policy matches ${machine.hostname}.\n`);
  for (const outcome of leftOut?.outcomes ?? []) write(outcomeText(outcome));
  // A guard runs in a process group of its own, which Ctrl-C does not reach, so the signal is passed on as a cancel.
  const cancel = new AbortController();
  for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => cancel.abort());
  const report = await lookAt(machine, catalog, {
    isRemote: false,
    cancel: cancel.signal,
    onOutcome: (outcome) => write(outcomeText(outcome)),
  });
  write(countsText(`Policy ${version}`, withLeftOut(report, leftOut)));
  return report.error === null && report.counts.failed === 0 ? exitCodes.done : exitCodes.failed;
}
