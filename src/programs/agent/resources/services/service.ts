/**
 * The `service` resource: masks, enables, starts, stops, reloads or restarts a unit with `systemctl`. After a start it
 * watches the unit for a few seconds, to catch a crash. A restart or stop of the agent's own unit is deferred until the
 * run is reported. systemd-unit.ts reads the state of units.
 */
import { setTimeout } from "node:timers/promises";
import type { ErrorCode } from "../../../../core/kernel/errors/catalog.ts";
import type { ServiceResource } from "../../../../core/policy/resource.ts";
import { Refused } from "../../../../adapters/os/refused.ts";
import { LongJob, requireSuccess, StillRunning } from "../commands/program-result.ts";
import type { ProgramResult } from "../commands/program.ts";
import { explainingFailure } from "./service-failure.ts";
import { isMaskedByName, loadUnit, rememberDone, type Unit } from "./systemd-unit.ts";
import { ok, type CheckResult, type ResourceContext } from "../context.ts";
import { serviceName } from "../../../../core/policy/kinds/system.ts";

const queryTimeoutS = 30;
/**
 * Bounds the wait for one-shot units and for a systemd that does not answer. Other units have timeouts of their own.
 */
const changeTimeoutS = 600;

/**
 * How long a service has to stay up before its start counts as a success. `told`: its type tells systemd when it is
 * ready. `unseen`: systemd takes it as started at once, so it is watched for longer.
 */
const steadyMs = { told: 1_000, unseen: 5_000 } as const;
const pollMs = 250;

const atWork = "its job is still running; a later run checks the result";

/** Finds the `systemctl` verbs that the unit needs. `isRefreshed` means that a changed resource has notified it. */
export async function checkService(
  resource: ServiceResource,
  ctx: ResourceContext,
  isRefreshed: boolean,
): Promise<CheckResult> {
  requireManager(resource, ctx);
  let unit = await loadUnit(resource, ctx);
  // A one-shot unit is still working. A restart would cut it off, and the resources that depend on it need its result.
  if (unit.isAtWork && (resource.running ?? isRefreshed)) throw new StillRunning(atWork);
  // A service that keeps crashing may be seen just while it runs.
  if (resource.running === true && !unit.awaitsRestart && unit.restarts > 0 && unit.ageMs < steadyMs.unseen)
    unit = await watch(resource, unit, ctx);
  const enablement = (resource.enabled ?? resource.masked) === undefined ? "" : await enablementOf(unit, ctx);
  const unmasking = resource.masked === false && enablement.startsWith("masked") ? ["unmask"] : [];
  // The mask comes last, since a masked unit has no `ExecStop` and no links to disable.
  const masking = resource.masked === true && enablement !== "masked" ? ["mask"] : [];
  const enablementChanges = [...unmasking, ...enablementVerbs(resource, enablement)];
  const runningChanges = runningVerbs(resource, unit, isRefreshed);
  const verbs = [...enablementChanges, ...runningChanges, ...masking];
  if (verbs.length === 0) return ok;
  const summary = verbs.join("; ");
  const stateBefore = (on: string, off: string): boolean | null =>
    verbs.includes(on) ? false : verbs.includes(off) ? true : null;
  const serviceBefore = {
    running: stateBefore("start", "stop") ?? (runningChanges.length === 0 ? null : ranBeforeRestart(unit)),
    enabled: stateBefore("enable", "disable"),
    masked: stateBefore("mask", "unmask"),
  };
  const change = (): Promise<void> => runVerbs(resource, unit, verbs, ctx);
  if (runningChanges.length === 0) return { type: "differs", summary, serviceBefore, apply: change };
  if (!unit.isOwn)
    return { type: "differs", summary, serviceBefore, apply: () => explainingFailure(unit.id, ctx, change) };
  return {
    type: "differs",
    summary: `${summary} after this run`,
    serviceBefore,
    apply: () => runVerbs(resource, unit, [...enablementChanges, ...masking], ctx),
    deferred: () => systemctl([...runningChanges, "--no-block", "--", unit.id], resource.name, ctx),
  };
}

/** A restart or reload may kill a service. Null for a finished job, and for a failure, which may be the version's doing. */
function ranBeforeRestart({ isActive, isDone, hasFailed }: Unit): boolean | null {
  return isDone || hasFailed ? null : isActive;
}

function runningVerbs(
  { running, reload, masked }: ServiceResource,
  unit: Unit,
  isRefreshed: boolean,
): readonly string[] {
  // For a failed unit, `start` would wait for systemd's own next try.
  if (running === true && unit.hasFailed) return ["restart"];
  const isAsWanted = unit.isActive || (running === true && unit.isDone);
  if (running === true && !isAsWanted) return ["start"];
  if (running === false && unit.isActive) return ["stop"];
  if (!isRefreshed || !isAsWanted || masked === true) return [];
  return [reload === true && unit.canReload && unit.isActive && !unit.awaitsRestart ? "reload" : "restart"];
}

async function runVerbs(
  resource: ServiceResource,
  before: Unit,
  verbs: readonly string[],
  ctx: ResourceContext,
): Promise<void> {
  const { id } = before;
  const { name, running } = resource;
  // This run may have just written unit files.
  await systemctl(["daemon-reload"], name, ctx);
  for (const verb of verbs) {
    // The link of an enabled alias stands where its mask belongs. Systemctl replaces only links, never a unit file.
    const force = verb === "mask" && isMaskedByName(resource) ? ["--force"] : [];
    const result = await runSystemctl([verb, ...force, "--", id], ctx);
    // A timeout ends only the wait. Systemd goes on, and keeps a failure for the next run to see.
    const late = result.type === "timed-out" ? await loadUnit(resource, ctx) : null;
    if (late?.isAtWork === true) {
      rememberDone(late);
      throw new LongJob(atWork);
    }
    requireDone(result, verb, name);
    if (verb === "unmask") await finishUnmasking(before, name, ctx);
  }
  if (verbs.includes("reload")) return requireAlive(resource, before, ctx);
  if (!verbs.includes("start") && !verbs.includes("restart")) return;
  const unit = await watch(resource, null, ctx);
  const refuse = (message: string): never => {
    throw new Refused({ code: "SERVICE_FAILED", message, value: name, next: journalOf(name) });
  };
  if (unit.hasFailed || (unit.restartsFailed && unit.restarts > 0))
    refuse("The service stopped unexpectedly right after it started.");
  if (running !== true || unit.isActive) return;
  if (unit.isOneShot) return rememberDone(unit);
  // Systemd forgets which of the two it was.
  refuse(
    "Systemd started the service, and it does not run: it ended without an error, or a condition in its unit does " +
      "not hold. A job that ends needs `Type=oneshot`.",
  );
}

/** A mask may also be one until the next start of the machine, or one that a package has brought. */
async function finishUnmasking(unit: Unit, name: string, ctx: ResourceContext): Promise<void> {
  if ((await enablementOf(unit, ctx)) === "masked-runtime")
    await systemctl(["unmask", "--runtime", "--", unit.id], name, ctx);
  if (!(await enablementOf(unit, ctx)).startsWith("masked")) return;
  const message = "The service is masked by its package, which systemctl cannot lift; leave it out of the policy.";
  throw new Refused({ code: "SERVICE_MASKED", message, value: name, next: `systemctl status ${name}` });
}

/** Most reloads only send a signal, so systemd does not see that the service dies of its new configuration. */
async function requireAlive(resource: ServiceResource, before: Unit, ctx: ResourceContext): Promise<void> {
  const ageMs = before.isStartedUnseen ? steadyMs.unseen - steadyMs.told : 0;
  const unit = await watch(resource, { ...before, ageMs }, ctx);
  const isAlive = unit.isActive && !unit.hasFailed && !unit.awaitsRestart;
  if (isAlive && !unit.saysReloadFailed) return;
  const message = isAlive
    ? "The service still runs, but says that its reload failed."
    : "The service stopped right after its reload.";
  throw new Refused({ code: "SERVICE_FAILED", message, value: resource.name, next: journalOf(resource.name) });
}

/**
 * Polls the unit until it has run for long enough or has ended, and returns its state. `before` is its state at an
 * earlier look; null if it was just started.
 */
async function watch(resource: ServiceResource, before: Unit | null, ctx: ResourceContext): Promise<Unit> {
  let restarts = before?.restarts;
  let waitedMs = before?.ageMs ?? 0;
  for (;;) {
    await setTimeout(pollMs);
    waitedMs += pollMs;
    const unit = await loadUnit(resource, ctx);
    const enoughMs = unit.isStartedUnseen ? steadyMs.unseen : steadyMs.told;
    if (!unit.isActive || unit.awaitsRestart) return unit;
    // Systemd may restart a crashed service between two looks, so the count of restarts is compared.
    if (unit.restarts > (restarts ??= unit.restarts)) return { ...unit, hasFailed: true };
    if (waitedMs >= enoughMs) return unit;
  }
}

async function systemctl(args: readonly string[], name: string, ctx: ResourceContext): Promise<void> {
  requireDone(await runSystemctl(args, ctx), args[0] ?? "", name);
}

function runSystemctl(args: readonly string[], ctx: ResourceContext): Promise<ProgramResult> {
  return ctx.run(["systemctl", "--no-ask-password", ...args], { timeoutS: changeTimeoutS, isChange: true });
}

function requireDone(result: ProgramResult, verb: string, name: string): void {
  // The change stops this very agent too; systemd finishes it alone.
  if (result.type === "awaits-agent") return;
  requireSuccess(result, "SERVICE_FAILED", `systemctl ${verb} failed`, name, journalOf(name));
}

function journalOf(name: string): string {
  return `journalctl -n 30 -u ${name}`;
}

/** The word of `systemctl is-enabled`, which reads the disk and not what systemd has loaded. */
async function enablementOf({ id }: Unit, ctx: ResourceContext): Promise<string> {
  const result = await ctx.run(["systemctl", "is-enabled", "--", id], { timeoutS: queryTimeoutS });
  return (result.type === "exit" ? result.output.trimEnd().split("\n").at(-1)?.trim() : undefined) ?? "";
}

/**
 * Throws `Refused` for a unit that cannot be enabled itself: SERVICE_STATIC is started by other units, SERVICE_INDIRECT
 * would enable other units instead, so that each run would try again.
 */
function enablementVerbs({ name, enabled }: ServiceResource, enablement: string): readonly string[] {
  if (enabled === null) return [];
  const isEnabled = enablement === "enabled" || enablement === "enabled-runtime" || enablement === "alias";
  if (enabled === isEnabled) return [];
  if (enablement === "indirect") {
    const message =
      "Enabling this service enables other units and not itself; name those, and leave `enabled` out here.";
    throw new Refused({ code: "SERVICE_INDIRECT", message, value: name, next: `systemctl cat ${name} | grep Also=` });
  }
  if (enablement === "static" || enablement === "transient") {
    const message = `The service is ${enablement}: other units start it, it cannot be enabled; leave \`enabled\` out.`;
    throw new Refused({ code: "SERVICE_STATIC", message, value: name });
  }
  return [enabled ? "enable" : "disable"];
}

function requireManager({ name }: ServiceResource, ctx: ResourceContext): void {
  const refusal = (code: ErrorCode, message: string): Refused => new Refused({ code, message, value: name });
  if (!serviceName.test(name)) {
    throw refusal("SERVICE_NAME", "The service name must be a valid systemd unit name.");
  }
  if (ctx.tree.root !== null) {
    throw refusal("SERVICE_IN_ROOT", "Services belong to the whole machine; they cannot be managed with --root.");
  }
  if (!ctx.hasSystemd) {
    throw refusal("NO_SYSTEMD", "This machine is not run by systemd; services can be managed under systemd only.");
  }
}
