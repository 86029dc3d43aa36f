/**
 * Applies resources in a throw-away root, which lacks all that a system, its packages and its accounts would bring. Each
 * resource is first tried as it is. If it fails for such a lack, the gap is bridged or the resource is left out, and its
 * line says so.
 */
import { lstatSync } from "node:fs";
import { unlessRefused } from "../../adapters/os/refused.ts";
import type { Refusal, RefusalCode } from "../../core/kernel/refusal.ts";
import { kindOf, resourceId, type CommandResource, type Resource } from "../../core/policy/resource.ts";
import type { Verdict } from "../agent/apply-report.ts";
import type { LocalStep } from "../agent/apply.ts";
import { hasEntry } from "../agent/resources/context.ts";

const ofWholeMachine: ReadonlySet<Resource["kind"]> = new Set(["package", "service", "user", "users", "group"]);
const ofAccounts: ReadonlySet<RefusalCode> = new Set([
  "USER_UNKNOWN",
  "GROUP_UNKNOWN",
  "OWNER_NEEDS_ROOT",
  "NEEDS_ROOT",
]);
const ofMissingFiles: ReadonlySet<RefusalCode> = new Set(["FILE_NOT_THERE", "LINE_NO_PLACE", "LOCALE_UNKNOWN"]);
const wholeMachineText = "it would change the whole machine";

/** The verdict for a resource that is not tried. Those that depend on it are still applied. */
export function leftOut(why: string): Verdict {
  return { result: "skipped", detail: why, isHeld: true };
}

/** The resource without the program that has to accept its file. */
export function withoutCheck(resource: Resource): Resource {
  return Object.fromEntries(
    Object.entries(resource).filter(([name]) => name !== "check" && name !== "wholeCheck"),
  ) as Resource;
}

export async function applyInRoot(resource: Resource, step: LocalStep): Promise<Verdict> {
  const { catalog } = step.ctx;
  const why = whyNotTried(resource, catalog);
  const creates = resource.kind === "command" ? resource.creates : null;
  const isDone = creates !== null && unlessRefused(() => hasEntry(creates, step.ctx)) === true;
  if (why !== null && !isDone) return leftOut(`under --root, ${why}`);
  const remarks = new Map<"folder" | "owner" | "check", string>();
  const made = new Set<string>();
  for (let tried = resource; ;) {
    const verdict = await step.attempt(tried);
    const { refusal } = verdict;
    if (refusal === undefined)
      return verdict.result === "ok"
        ? verdict
        : { ...verdict, detail: [verdict.detail, ...remarks.values()].join("\n") };
    const { code, value = "" } = refusal;
    if (code === "NO_FOLDER" && !made.has(value) && !isDeclared(value, catalog)) {
      made.add(value);
      step.makeFolder(value);
      remarks.set("folder", `assumed that a machine has the folder ${value}`);
    } else if (ofAccounts.has(code) && ("owner" in tried || "group" in tried) && !remarks.has("owner")) {
      tried = withoutOwner(tried);
      remarks.set("owner", `without its owner and group (${code}: ${value})`);
    } else if (code === "CHECK_FAILED" && lacksProgram(refusal) && !remarks.has("check")) {
      tried = withoutCheck(tried);
      remarks.set("check", "without its check, whose program is not installed here");
    } else return excused(resource, refusal, catalog) ?? verdict;
  }
}

export function whyNotTried(resource: Resource, catalog: readonly Resource[]): string | null {
  const { kind, dependsOn } = resource;
  if (kind === "command" && isDoneOnMachine(resource))
    return `it would run on this machine, which already has ${resource.creates ?? ""}`;
  if (ofWholeMachine.has(kind)) return wholeMachineText;
  if (kind !== "command" && kind !== "health") return null;
  const needed = catalog.find(
    (one) =>
      ofWholeMachine.has(one.kind) &&
      (dependsOn.includes(resourceId(one)) || (kind === "health" && one.kind === "service")),
  );
  return needed === undefined ? null : `it needs ${resourceId(needed)}`;
}

/** A command that does not use the root acts on the machine, so `creates` has to protect what is there. */
function isDoneOnMachine({ creates, run }: CommandResource): boolean {
  if (creates === null || usesRoot(run)) return false;
  return unlessRefused(() => lstatSync(creates)) !== null;
}

/** A comment does not count. Quoted text does, since another shell may read it. */
function usesRoot(run: string): boolean {
  const code = run.replace(/(\\.|'[^']*'|"(?:\\.|[^"\\])*")|(?<![^\s;])#[^\n]*/gsu, "$1");
  return /\$\{?VIGO_ROOT\b/u.test(code);
}

/** Null for a failure that a real machine would have too, as far as a root can tell. */
function excused(resource: Resource, refusal: Refusal, catalog: readonly Resource[]): Verdict | null {
  const { code, value = "" } = refusal;
  if (code.endsWith("_IN_ROOT")) return leftOut(`under --root, ${wholeMachineText}`);
  if (ofAccounts.has(code)) return leftOut(`under --root, it needs another account (${code}: ${value})`);
  const isOwnFile =
    resource.kind === "line" &&
    catalog.some((one) => one.kind === "file" && one.rightsOnly !== true && one.path === resource.path);
  if (ofMissingFiles.has(code) && !isOwnFile)
    return leftOut(`under --root, it needs a file of the system or of a package (${code}: ${value})`);
  const mayBeBrought = lacksProgram(refusal) && catalog.some(({ kind }) => kind === "package");
  return mayBeBrought
    ? leftOut("under --root, it calls a program that is not installed here, which a package may bring")
    : null;
}

function isDeclared(folder: string, catalog: readonly Resource[]): boolean {
  return catalog.some((one) => "path" in one && one.path === folder);
}

/** A shell exits with 127 when it does not find a program. */
function lacksProgram({ message }: Refusal): boolean {
  return message.includes("exited with code 127");
}

function withoutOwner(resource: Resource): Resource {
  const { fields } = kindOf(resource);
  const kept = Object.entries(resource).flatMap(([name, value]): [string, unknown][] => {
    const field = fields.get(name);
    if (field?.account === undefined) return [[name, value]];
    return field.isAlwaysStored ? [[name, null]] : [];
  });
  return Object.fromEntries(kept) as Resource;
}
