/**
 * Keeps the versions that freezes name, however many others follow, so that a new machine gets what its frozen neighbors
 * have. A freeze names only a digest, and any member may order one. So the version counts only if this bolt's own history
 * shows it as accepted, finished and not withdrawn.
 *
 *   named by a freeze --served here--> in memory
 *                     --on disk, or fetched--> loading --> in memory
 */
import type { Version } from "../../../fleet-model/rollout.ts";
import { Malformed } from "../../../kernel/bytes.ts";
import { isNumber, isText, listForm, nullableForm, recordForm, textForm } from "../../../kernel/json-form.ts";
import { jsonSetting, settingNames } from "../../../kernel/stored-settings.ts";
import { LivePolicy } from "../../../policy/live.ts";
import { policyLimits, type Policy } from "../../../policy/policy.ts";
import type { FrozenLack } from "../../../protocol/pauses.ts";
import type { PolicyWorld } from "../world.ts";
import { isDone } from "../rollout-acts.ts";
import { missingFiles } from "./kept-files.ts";
import { recentVersions, targetOf, withdrawalsIn } from "./rollbacks.ts";
import type { FrozenState, FrozenVersion, PolicyContext, PolicyRoom } from "./state.ts";

/** Each is held whole in memory. */
const versionsMax = 8;

/** These names are on disk, for the versions without a row: a standalone server forgets all but its last ones. */
type Named = Pick<Version, "row" | "version" | "tree">;

const namedForm = recordForm<Named>({ row: nullableForm(textForm()), version: isNumber, tree: isText });

export function savedFrozen(settings: ReadonlyMap<string, string>): FrozenState {
  const saved = jsonSetting(settings, settingNames.frozenVersions, listForm(namedForm)) ?? [];
  return { versions: saved.map((one) => ({ ...one, bytes: null })), withdrawn: [], isLoading: false };
}

function savedText({ versions }: FrozenState): string {
  return JSON.stringify(versions.flatMap(({ row, version, tree }) => (row === null ? { row, version, tree } : [])));
}

/** Works out which versions to keep, and reads the next that is only on disk. */
export function followFreezes(room: PolicyRoom, ctx: PolicyContext): void {
  const { frozen } = room;
  const { world } = ctx;
  const saved = savedText(frozen);
  const found = world
    .pauses()
    .frozenTrees()
    .map((tree) => ({ tree, ...versionWith(room, tree, world) }));
  frozen.withdrawn = found.filter(({ isWithdrawn }) => isWithdrawn).map(({ tree }) => tree);
  frozen.versions = found
    .flatMap(({ named }) => named ?? [])
    .slice(0, versionsMax)
    .map((named) => entryFor(frozen, named, world));
  const value = savedText(frozen);
  if (value !== saved && world.storeFailed === null)
    ctx.store([{ type: "setting", name: settingNames.frozenVersions, value }], [], null);
  const unread = frozen.versions.find(
    ({ tree, bytes }) => bytes === null && room.held.has(tree) && !room.unservable.has(tree),
  );
  if (unread === undefined || frozen.isLoading) return;
  frozen.isLoading = true;
  const { tree } = unread;
  ctx.load({ type: "policy", digest: tree, from: 0, limit: policyLimits.bytes }, { type: "frozen", tree });
}

/** The newest finished or immediate version with this digest that no rollback has withdrawn. */
function versionWith(
  room: PolicyRoom,
  tree: string,
  world: PolicyWorld,
): { named: Named | undefined; isWithdrawn: boolean } {
  const history = recentVersions(room, world, Infinity);
  const done = history.filter((one) => one.tree === tree && isDone(one, world));
  const rowless = [...room.frozen.versions, world.rollout?.staged.base].find(
    (one) => one?.tree === tree && one.row === null,
  );
  const all = done.length === 0 && rowless ? [{ ...rowless, author: null, comment: "", wallMs: 0 }] : done;
  const named = all.findLast((one) => {
    const rollbacks = history.filter((later) => later.version > one.version && targetOf(later) !== undefined);
    return !withdrawalsIn([one, ...rollbacks], world).some(({ version }) => version === one);
  });
  return { named, isWithdrawn: named === undefined && all.length > 0 };
}

/** The policies of the entries that have bytes. They are no state: a bolt that is made from an image decodes them anew. */
const decoded = new WeakMap<FrozenVersion, LivePolicy>();

function fill(entry: FrozenVersion, policy: Policy, bytes: Uint8Array): void {
  entry.bytes = bytes;
  decoded.set(entry, new LivePolicy(policy, entry.version, entry.tree, entry.row, bytes));
}

function entryFor({ versions }: FrozenState, { row, version, tree }: Named, world: PolicyWorld): FrozenVersion {
  const known = versions.find((one) => one.tree === tree && one.row === row && one.version === version);
  const entry = known ?? { row, version, tree, bytes: null };
  const served = [world.policy, world.rollout?.base].find((one) => one?.digest === tree);
  if (entry.bytes === null && served) fill(entry, served.policy, served.bytes());
  return entry;
}

export function onFrozenLoaded(room: PolicyRoom, bytes: Uint8Array | null, tree: string): void {
  room.frozen.isLoading = false;
  if (bytes === null) return void room.held.delete(tree);
  const policy = room.cache.read(tree, bytes);
  const entry = room.frozen.versions.find((one) => one.tree === tree);
  if (policy instanceof Malformed) room.unservable.set(tree, policy.message);
  else if (entry !== undefined) fill(entry, policy, bytes);
}

/** The version that a freeze names by this digest, or why this bolt cannot give it to a new machine. */
export function frozenVersion(room: PolicyRoom, tree: string, world: PolicyWorld): LivePolicy | FrozenLack {
  if (world.rollout === null && world.policy?.digest === tree) return world.policy;
  if (room.frozen.withdrawn.includes(tree)) return "withdrawn";
  const base = world.rollout?.base;
  const policy = base?.digest === tree ? base : keptPolicy(room, tree);
  if (policy === null) return "missing";
  // A new machine must not begin with a list of authors that has been replaced, or with none while they are on.
  const { held, versions } = room.authors;
  const signed = versions.get(tree);
  return (held?.isOn === true || signed?.isOn === true) && signed?.list !== held?.list ? "authors" : policy;
}

function keptPolicy({ frozen, files }: PolicyRoom, tree: string): LivePolicy | null {
  const entry = frozen.versions.find((one) => one.tree === tree);
  if (entry === undefined || entry.bytes === null || missingFiles(files, tree).length > 0) return null;
  const policy = decoded.get(entry) ?? LivePolicy.restore({ ...entry, digest: tree, bytes: entry.bytes });
  decoded.set(entry, policy);
  return policy;
}
