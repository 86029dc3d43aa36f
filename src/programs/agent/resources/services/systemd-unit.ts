/** Reads the state of a unit from systemd and from the unit's file. */
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import type { ServiceResource } from "../../../../core/policy/resource.ts";
import { Refused, systemCode } from "../../../../adapters/os/refused.ts";
import { requireSuccess } from "../commands/program-result.ts";
import { isOwnGroup } from "./own-unit.ts";
import { askSystemctl, queryTimeoutS, type Runner } from "./systemctl.ts";

/**
 * Records the one-shot units that a run has started and that succeeded. Systemd forgets that when it unloads a unit
 * that nothing refers to. This folder is emptied at boot, as systemd's own memory is.
 */
const doneFolder = "/run/vigo/done-units";

const needs = ["Requires", "BindsTo", "Wants"];
const properties = [
  "Id",
  "LoadState",
  "ActiveState",
  "SubState",
  "Result",
  "ControlGroup",
  "Type",
  "RemainAfterExit",
  "ExecMainCode",
  "NRestarts",
  "Restart",
  "ActiveEnterTimestampMonotonic",
  "CanReload",
  "StatusText",
  "Names",
  "FragmentPath",
  "NeedDaemonReload",
  "Triggers",
  ...needs,
];

export interface Unit {
  /** The unit's real name, unless `isMaskedByName`; the resource may use an alias. */
  readonly id: string;
  /** Its real name and its aliases. */
  readonly names: readonly string[];
  /** The path of its unit file. */
  readonly file: string;
  /** It has no unit file, though it may still run by one that was removed. */
  readonly isMissing: boolean;
  /** Systemd has noticed that its files are not the ones that it has loaded. */
  readonly isStale: boolean;
  /** The units that this timer, socket or path starts. */
  readonly triggers: readonly string[];
  /** The units that are started with it. */
  readonly needs: readonly string[];
  /** Whether it is the unit of this agent. */
  readonly isOwn: boolean;
  /** Running, or on its way to that. */
  readonly isActive: boolean;
  /** Its program failed, whether or not systemd will restart it. */
  readonly hasFailed: boolean;
  /** It is a unit whose work ends, and it has ended without an error since the machine started. */
  readonly isDone: boolean;
  readonly isOneShot: boolean;
  readonly canReload: boolean;
  /** HAProxy tells this only by its status line, while systemd counts the reload as done. */
  readonly saysReloadFailed: boolean;
  /** Its program has ended, and systemd is about to start it again. */
  readonly awaitsRestart: boolean;
  /** A one-shot unit in the middle of its work. */
  readonly isAtWork: boolean;
  /** Whether systemd counts it as started before its program has done anything. */
  readonly isStartedUnseen: boolean;
  /** How often systemd restarted it by itself since it was last started by someone. */
  readonly restarts: number;
  /** Whether each such restart followed a failure; others follow any end of the program. */
  readonly restartsFailed: boolean;
  /** The time since it became active. */
  readonly ageMs: number;
}

/** A template, such as getty@.service. */
const template = /^([^@]+@)(\.(?:service|socket|timer|path|target))?$/u;

/**
 * Throws `Refused` for a unit that is missing, or masked and wanted. One that is to be off or masked may be missing: its
 * package may come later, or never.
 */
export async function loadUnit(resource: ServiceResource, ctx: Runner): Promise<Unit> {
  const { name, running, enabled, masked } = resource;
  const isWanted = running === true || enabled === true;
  if (template.test(name)) {
    // Systemd loads only the instances of a template, so it shows nothing of that.
    if (running !== true) return unitOf(() => "", name);
    const message = `A template cannot run; name one of its instances, as in ${name.replace("@", "@main")}.`;
    throw new Refused({ code: "SERVICE_NAME", message, value: name });
  }
  let value = await show(name, name, ctx);
  if (value("LoadState") === "not-found") {
    const id = await unitWithAlias(name, ctx);
    if (id === null && (isWanted || (running ?? enabled ?? masked) === undefined)) {
      const message = "This machine has no such service; install it by a package or unit file first.";
      throw new Refused({ code: "SERVICE_UNKNOWN", message, value: name });
    }
    if (id !== null) value = await show(id, name, ctx);
  }
  if (value("LoadState") === "masked" && isWanted && masked !== false) {
    const message =
      "The service is masked: someone decided that it must not run; unmask it by hand, or say `masked: false`.";
    throw new Refused({ code: "SERVICE_MASKED", message, value: name, next: `systemctl unmask ${name}` });
  }
  const unit = unitOf(value, name);
  return isMaskedByName(resource) ? { ...unit, id: name } : unit;
}

/** The instances of a template that run; none for any other name. */
export async function runningInstances(name: string, ctx: Runner): Promise<readonly string[]> {
  const [, prefix, suffix = ".service"] = template.exec(name) ?? [];
  if (prefix === undefined) return [];
  const words = ["list-units", "--state=active", "--plain", "--no-legend", "--", `${prefix}*${suffix}`];
  return (await askSystemctl(words, ctx)).match(/^\S+@\S+/gmu) ?? [];
}

/**
 * Whether the mask is for the name as it is written. An alias of a target stands for an occasion: ctrl-alt-del.target
 * leads to reboot.target, and a mask of that would keep the machine from rebooting at all.
 */
export function isMaskedByName({ name, masked }: ServiceResource): boolean {
  return masked !== undefined && name.endsWith(".target");
}

/** Remembers that a one-shot unit has done its work; without that the next run would start it again. */
export function rememberDone({ id }: Unit): void {
  try {
    mkdirSync(doneFolder, { recursive: true, mode: 0o755 });
    writeFileSync(join(doneFolder, id), "");
  } catch (caught) {
    // Without the record the next run starts the unit again, and correctly reports a change.
    if (systemCode(caught) === undefined) throw caught;
  }
}

type Value = (property: string) => string;

async function show(unit: string, name: string, ctx: Runner): Promise<Value> {
  const words = ["systemctl", "show", ...properties.map((one) => `--property=${one}`), "--", unit] as const;
  const result = await ctx.run(words, { timeoutS: queryTimeoutS });
  const next = `systemctl status ${name}`;
  return valuesIn(requireSuccess(result, "SERVICE_FAILED", "systemctl did not answer", name, next));
}

/** Reads what `systemctl show` prints of one unit. */
export function valuesIn(output: string): Value {
  return (property) => new RegExp(`^${property}=(.*)$`, "mu").exec(output)?.[1] ?? "";
}

function unitOf(value: Value, name: string): Unit {
  const id = value("Id") || name;
  const state = value("ActiveState");
  const type = value("Type");
  const isOwn = isOwnGroup(value("ControlGroup"));
  const isWell = value("Result") === "success";
  const isOneShot = type === "oneshot" && value("RemainAfterExit") === "no";
  const hasEnded = value("ExecMainCode") === "1" || existsSync(join(doneFolder, id));
  const awaitsRestart = value("SubState").startsWith("auto-restart");
  const startedMs = Number(value("ActiveEnterTimestampMonotonic")) / 1_000;
  return {
    id,
    names: namesIn(value("Names")),
    file: value("FragmentPath"),
    isMissing: value("LoadState") === "not-found",
    isStale: value("NeedDaemonReload") === "yes",
    triggers: namesIn(value("Triggers")),
    needs: needs.map(value).flatMap(namesIn),
    isOwn,
    isOneShot,
    awaitsRestart,
    canReload: value("CanReload") === "yes",
    saysReloadFailed: value("StatusText").startsWith("Reload failed"),
    isActive: isOwn || ["active", "reloading", "activating", "refreshing"].includes(state),
    hasFailed: !isOwn && (state === "failed" || (awaitsRestart && !isWell)),
    isDone: isOneShot && state === "inactive" && isWell && hasEnded,
    isAtWork: !isOwn && type === "oneshot" && state === "activating" && !awaitsRestart,
    isStartedUnseen: ["simple", "exec", "idle"].includes(type),
    restarts: Number(value("NRestarts")),
    restartsFailed: !["always", "on-success"].includes(value("Restart")),
    ageMs: Number(process.hrtime.bigint() / 1_000_000n) - startedMs,
  };
}

/** Systemctl quotes a name with a backslash as a shell would need it. */
export function namesIn(list: string): readonly string[] {
  return list.replaceAll("\\\\", "\\").match(/[^\s"]+/gu) ?? [];
}

/**
 * Finds the unit that has this alias. The links of aliases go when a unit is disabled, but its file still names them:
 * `Alias=sshd.service`.
 */
async function unitWithAlias(name: string, ctx: Runner): Promise<string | null> {
  const options = { timeoutS: queryTimeoutS };
  const paths = await ctx.run(["systemctl", "show", "--property=UnitPath", "--value"], options);
  if (paths.type !== "exit" || paths.code !== 0) return null;
  const alias = (name.endsWith(".service") ? name : `${name}.service`).replaceAll(/[.\\]/gu, "\\$&");
  const line = `^Alias=(.*[[:space:]])?${alias}([[:space:]]|$)`;
  const folders = paths.output.trim().split(/\s+/u);
  const found = await ctx.run(["grep", "-rlsE", "--include=*.service", "-e", line, "--", ...folders], options);
  const [first = ""] = found.type === "exit" ? found.output.split("\n") : [];
  return first.startsWith("/") ? basename(first) : null;
}
