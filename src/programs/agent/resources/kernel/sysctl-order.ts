/**
 * Has the stored settings loaded at boot in the order of the policy, since one may reset another: `ip_forward` sets the
 * `forwarding` of every interface. Systemd reads the files by their names, and applies a key at the place where it first
 * meets its final value. So numbered links to the files sort before them:
 *
 *   99-vigo-00000.conf        a line `-KEY` for each key that an earlier file has with the same value
 *   99-vigo-00001.conf   ->   99-vigo-net.ipv4.ip_forward.conf
 *   99-vigo-00002.conf   ->   99-vigo-net.ipv4.conf.eth0.forwarding.conf
 *
 * `-KEY` makes systemd forget the earlier place. No value is stored twice, so none goes stale under an agent of 0.2.0,
 * and a crash half way loses no setting.
 */
import { basename, dirname, join } from "node:path/posix";
import { compareText } from "../../../../core/kernel/collections.ts";
import { sysctlFolder, sysctlPath, sysctlPrefix } from "../../../../core/policy/kinds/system.ts";
import { ok, type CheckResult, type ResourceContext, type Tree } from "../context.ts";
import { linkTarget } from "../files/entry.ts";
import { checkAbsentFile, checkFile } from "../files/file.ts";
import { checkSymlink } from "../files/symlink.ts";
import { earlierValues, settingsIn } from "./sysctl-lines.ts";
import { unlessRefused } from "../../../../adapters/os/refused.ts";

/** The id under which runs report the order. No key is a single word. */
export const sysctlOrderId = "sysctl order";

const numbered = new RegExp(`^${sysctlPrefix}\\d{5}\\.conf$`, "u");
const keyed = new RegExp(`^${sysctlPrefix}[a-z].*\\..+\\.conf$`, "u");
const unrelated = { dependsOn: [], notify: [] } as const;

/** Whether the entry at this path is one of those that keep the order. */
export function keepsSysctlOrder(path: string): boolean {
  return dirname(path) === sysctlFolder && numbered.test(basename(path));
}

export async function checkSysctlOrder(ctx: ResourceContext): Promise<CheckResult> {
  const { tree, catalog } = ctx;
  // Only root can write there, and an agent of another user may share the machine with root's.
  if (tree.root === null && process.geteuid?.() !== 0) return ok;
  const entries = unlessRefused(() => tree.list(sysctlFolder, (name) => name.startsWith(sysctlPrefix)));
  const names = [...(entries?.keys() ?? [])].sort(compareText);
  const links = names
    .filter((name) => numbered.test(name) && entries?.get(name)?.isSymbolicLink() === true)
    .map((name) => join(sysctlFolder, name));
  const stored = new Set(names.filter((name) => keyed.test(name)));
  const storedOf = (files: readonly string[]): string[] => [...new Set(files)].filter((file) => stored.has(file));
  const listed = storedOf(catalog.flatMap((one) => (one.kind === "sysctl" ? [basename(sysctlPath(one))] : [])));
  if (listed.length + links.length === 0) return ok;
  const former = storedOf(links.map((path) => tree.within(path, linkTarget)));
  const order = stored.size < 2 ? [] : orderOf([...stored], listed, former);
  const targets = new Map(order.map((file, at) => [pathAt(at + 1), file]));
  const linkChecks = [...new Set([...targets.keys(), ...links])].map((path) => {
    const ensure = targets.has(path) ? "present" : "absent";
    return checkSymlink({ kind: "symlink", path, target: targets.get(path) ?? "", ensure, ...unrelated }, ctx);
  });
  const steps = [await checkRepeated(order, ctx), ...linkChecks].filter((step) => step.type === "differs");
  if (steps.length === 0) return ok;
  const apply = async (): Promise<void> => {
    for (const step of steps) await step.apply();
  };
  return { type: "differs", summary: `the order of the settings at boot is stored in ${sysctlFolder}`, apply };
}

/**
 * A setting that has left the policy keeps its file, and its place among its `former` neighbors. Without a former place
 * it comes first, where it resets none that is `listed`.
 */
function orderOf(stored: readonly string[], listed: readonly string[], former: readonly string[]): readonly string[] {
  const order = [...listed];
  for (const [at, file] of former.entries()) {
    if (order.includes(file)) continue;
    const afterEarlier = order.findLastIndex((other) => former.lastIndexOf(other, at) >= 0) + 1;
    const firstLater = order.findIndex((other) => former.includes(other, at));
    order.splice(firstLater < 0 ? afterEarlier : Math.min(afterEarlier, firstLater), 0, file);
  }
  return [...stored.filter((file) => !order.includes(file)), ...order];
}

async function checkRepeated(files: readonly string[], ctx: ResourceContext): Promise<CheckResult> {
  const path = pathAt(0);
  const lines = repeatedKeys(files, ctx.tree).map((key) => `-${key}\n`);
  if (lines.length === 0) return checkAbsentFile(path, ctx);
  const content = `# Kept by vigo: these keys are set in the order of the links that follow.\n${lines.join("")}`;
  const rights = { mode: null, owner: null, group: null };
  return checkFile({ kind: "file", path, content, ensure: "present", ...rights, ...unrelated }, ctx);
}

function repeatedKeys(files: readonly string[], tree: Tree): readonly string[] {
  const earlier = earlierValues(tree);
  const settings = files.flatMap((file) => settingsIn(join(sysctlFolder, file), tree));
  return settings.filter(({ key, value }) => earlier.get(key) === value).map(({ key }) => key);
}

function pathAt(place: number): string {
  return `${sysctlFolder}/${sysctlPrefix}${String(place).padStart(5, "0")}.conf`;
}
