/**
 * The `service` resource: masks, enables, starts, stops, reloads or restarts a unit with `systemctl`. After a start it
 * watches the unit for a few seconds, to catch a crash. A restart or stop of the agent's own unit is deferred until the
 * run is reported. systemd-unit.ts reads the state of units, and unit-files.ts follows changes of their files.
 */
import { setTimeout } from "node:timers/promises";
import type { ErrorCode } from "../../../../core/kernel/errors/catalog.ts";
import type { ServiceResource } from "../../../../core/policy/resource.ts";
import { Refused } from "../../../../adapters/os/refused.ts";
import { LongJob, StillRunning } from "../commands/program-result.ts";
import { askSystemctl, journalOf, requireDone, runSystemctl, systemctl } from "./systemctl.ts";
import { explainingFailure } from "./service-failure.ts";
import { isMaskedByName, loadUnit, rememberDone, runningInstances, type Unit } from "./systemd-unit.ts";
import { ok, type CheckResult, type ResourceContext } from "../context.ts";
import { serviceName } from "../../../../core/policy/kinds/system.ts";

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
  const endsAtBoot = resource.enabled === true && enablement === "enabled-runtime" && (await isInstallable(unit, ctx));
  // A mask hides whether the unit is enabled.
  const mayBeEnabled = resource.enabled === false && unmasking.length > 0;
  const linking = endsAtBoot ? ["enable"] : mayBeEnabled ? ["disable"] : enablementVerbs(resource, enablement);
  const enablementChanges = [...unmasking, ...linking];
  const mayReload = isRefreshed && resource.reload === true && !(await ctx.units.hasChanged(resource, unit));
  const runningChanges = runningVerbs(resource, unit, isRefreshed, mayReload);
  const verbs = [...enablementChanges, ...runningChanges, ...masking];
  const remark = resource.running === false || isRefreshed ? await instancesRemark(resource, ctx) : [];
  const needsLoad = await ctx.units.needsLoad(unit);
  if (verbs.length === 0 && !needsLoad) {
    if (unit.isMissing) return { type: "ok", lacksUnit: true };
    return remark.length === 0 ? ok : { type: "ok", remark: remark.join("; ") };
  }
  const summary = [...(verbs.length === 0 ? ["daemon-reload"] : verbs), ...remark].join("; ");
  const stateBefore = (on: string, off: string): boolean | null =>
    verbs.includes(on) ? false : verbs.includes(off) ? true : null;
  const serviceBefore = {
    running: stateBefore("start", "stop") ?? (runningChanges.length === 0 ? null : ranBeforeRestart(unit)),
    enabled: mayBeEnabled ? null : stateBefore("enable", "disable"),
    masked: stateBefore("mask", "unmask"),
  };
  const change = (): Promise<void> => runVerbs(resource, unit, verbs, ctx);
  const differs = { type: "differs", summary, serviceBefore, pretend: () => ctx.units.oweLoad() } as const;
  if (runningChanges.length === 0) return { ...differs, isQuiet: endsAtBoot || verbs.length === 0, apply: change };
  if (!unit.isOwn) return { ...differs, apply: () => explainingFailure(unit.id, ctx, change) };
  // An operator may stop the agent before the step is taken, which a plain restart would undo.
  const ownVerbs = runningChanges.map((verb) => (verb === "start" || verb === "restart" ? "try-restart" : verb));
  return {
    ...differs,
    summary: `${summary} after this run`,
    apply: async () => {
      await runVerbs(resource, unit, [...enablementChanges, ...masking], ctx);
      await resetStartLimits(unit, ctx);
    },
    deferred: () => systemctl([...ownVerbs, "--no-block", "--", unit.id], resource.name, ctx),
  };
}

async function instancesRemark({ name }: ServiceResource, ctx: ResourceContext): Promise<readonly string[]> {
  const instances = await runningInstances(name, ctx);
  if (instances.length === 0) return [];
  return [`its instances are neither stopped nor restarted unless the policy names them: ${instances.join(", ")}`];
}

/** A restart or reload may kill a service. Null for a finished job, and for a failure, which may be the version's doing. */
function ranBeforeRestart({ isActive, isDone, hasFailed }: Unit): boolean | null {
  return isDone || hasFailed ? null : isActive;
}

function runningVerbs(
  { running, masked }: ServiceResource,
  unit: Unit,
  isRefreshed: boolean,
  mayReload: boolean,
): readonly string[] {
  // For a failed unit, `start` would wait for systemd's own next try.
  if (running === true && unit.hasFailed) return ["restart"];
  const isAsWanted = unit.isActive || (running === true && unit.isDone);
  if (running === true && !isAsWanted) return ["start"];
  if (running === false && unit.isActive) return ["stop"];
  if (!isRefreshed || !isAsWanted || masked === true || unit.isMissing) return [];
  return [mayReload && unit.canReload && unit.isActive && !unit.awaitsRestart ? "reload" : "restart"];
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
  await ctx.units.load(name);
  for (const verb of verbs) {
    const wasHidden = verb === "disable" && verbs.includes("unmask");
    if (wasHidden && enablementVerbs(resource, await enablementOf(before, ctx)).length === 0) continue;
    // The link of an enabled alias stands where its mask belongs. Systemctl replaces only links, never a unit file.
    const force = verb === "mask" && isMaskedByName(resource) ? ["--force"] : [];
    if (verb === "start" || verb === "restart") await resetStartLimits(before, ctx);
    const paused = verb === "restart" ? await stopSocketService(resource, before, ctx) : null;
    const result = await runSystemctl([verb, ...force, "--", id], ctx);
    if (paused !== null) await systemctl(["start", "--", paused], paused, ctx);
    // A timeout ends only the wait. Systemd goes on, and keeps a failure for the next run to see.
    const late = result.type === "timed-out" ? await loadUnit(resource, ctx) : null;
    if (late?.isAtWork === true) {
      rememberDone(late);
      throw new LongJob(atWork);
    }
    requireDone(result, verb, name);
    if (verb === "unmask") await finishUnmasking(before, name, ctx);
    if (verb === "disable" && (await enablementOf(before, ctx)) === "enabled-runtime")
      await systemctl(["disable", "--runtime", "--", id], name, ctx);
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

/**
 * Systemd refuses a unit that was started too often, as after a loop of crashes, and with it those that need it. A
 * socket or path fails with its service. The result does not matter: a unit that is not loaded has no count.
 */
async function resetStartLimits({ id, needs, triggers }: Unit, ctx: ResourceContext): Promise<void> {
  // The failure of a timer's last job is for operators to see, and does not hinder the timer.
  await runSystemctl(["reset-failed", "--", id, ...needs, ...(id.endsWith(".timer") ? [] : triggers)], ctx);
}

/** Systemd does not open a socket again while its service runs. Returns the service that was stopped for that. */
async function stopSocketService(
  resource: ServiceResource,
  socket: Unit,
  ctx: ResourceContext,
): Promise<string | null> {
  const [name] = socket.triggers;
  if (name === undefined || !socket.id.endsWith(".socket") || !socket.isActive) return null;
  // With `Accept=yes`, each connection has an instance of its own, and those may go on.
  if ((await askSystemctl(["show", "--property=Accept", "--", socket.id], ctx)) !== "Accept=no") return null;
  const service = await loadUnit({ ...resource, name, running: false, enabled: null }, ctx);
  if (!service.isActive || service.isOwn) return null;
  await systemctl(["stop", "--", socket.id, name], resource.name, ctx);
  return name;
}

/** A mask may also be one until the next start of the machine, or one that a package has brought. */
async function finishUnmasking(unit: Unit, name: string, ctx: ResourceContext): Promise<void> {
  if ((await enablementOf(unit, ctx)) === "masked-runtime")
    await systemctl(["unmask", "--runtime", "--", unit.id], name, ctx);
  if (!(await enablementOf(unit, ctx)).startsWith("masked")) return;
  const message = /@[^.]/u.test(name)
    ? "The service is masked by its template; unmask that, or leave the service out of the policy."
    : "The service is masked by its package, which systemctl cannot lift; leave it out of the policy.";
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

/** The word of `systemctl is-enabled`, which reads the disk and not what systemd has loaded. */
async function enablementOf({ id }: Unit, ctx: ResourceContext): Promise<string> {
  return (await askSystemctl(["is-enabled", "--", id], ctx)).split("\n").at(-1) ?? "";
}

/** A unit without an [Install] section cannot be enabled. A generator may link it at each boot instead. */
async function isInstallable({ id }: Unit, ctx: ResourceContext): Promise<boolean> {
  return /^\s*(?:WantedBy|RequiredBy|UpheldBy|Alias)\s*=/mu.test(await askSystemctl(["cat", "--", id], ctx));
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
