/**
 * Stores which files each large policy names, so that a start need not decode them all. A digest names
 * one policy for good, so the index is never wrong; a policy that it lacks is decoded.
 */
import { required } from "../../../kernel/assert.ts";
import { isNumber, isText, listForm, parseAs, recordForm, tupleForm } from "../../../kernel/json-form.ts";
import { settingNames } from "../../../kernel/stored-settings.ts";
import type { FileSource } from "../../../policy/resource.ts";
import type { PolicyContext, PolicyRoom } from "./state.ts";

/** Size from which a policy is in the index. */
const largeBytes = 65_536;
/** The index is written whole, with each version. */
const charactersMax = 2_097_152;

/** These names are on disk. Versions share most files, so each policy only lists indexes into `files`. */
interface SavedIndex {
  readonly files: (readonly [path: string, digest: string, size: number])[];
  readonly trees: (readonly [tree: string, places: readonly number[]])[];
}

const fileForm = tupleForm<SavedIndex["files"][number]>([isText, isText, isNumber]);
const treeForm = tupleForm<SavedIndex["trees"][number]>([isText, listForm(isNumber)]);
const indexForm = recordForm<SavedIndex>({ files: listForm(fileForm), trees: listForm(treeForm) });

export function savedIndex(settings: ReadonlyMap<string, string>): ReadonlyMap<string, readonly FileSource[]> {
  const text = settings.get(settingNames.policyFiles);
  if (text === undefined) return new Map();
  const saved = parseAs(indexForm, text);
  // Without the index, the start only takes longer.
  if (saved?.trees.every(([, places]) => places.every((at) => at in saved.files)) !== true) return new Map();
  const files = saved.files.map(([path, digest, size]) => ({ path, digest, size }));
  const fileAt = (at: number): FileSource => required(files[at], "the index of files lacks one");
  return new Map(saved.trees.map(([tree, places]) => [tree, places.map(fileAt)]));
}

/** Writes the index anew when a large policy has come. A policy that this build cannot read is left out. */
export function saveIndex({ held, files }: PolicyRoom, ctx: PolicyContext): void {
  const trees = [...held]
    .filter(([tree, size]) => size >= largeBytes && files.named.get(tree) !== null)
    .map(([tree]) => tree);
  if (ctx.world.storeFailed !== null || trees.every((tree) => files.indexed.includes(tree))) return;
  files.indexed = trees;
  const index: SavedIndex = { files: [], trees: [] };
  const places = new Map<string, number>();
  const placeOf = ({ path, digest, size }: FileSource): number => {
    const key = `${digest} ${size} ${path}`;
    return places.getOrInsertComputed(key, () => index.files.push([path, digest, size]) - 1);
  };
  for (const tree of trees) index.trees.push([tree, (files.named.get(tree) ?? []).map(placeOf)]);
  const value = JSON.stringify(index);
  if (value.length <= charactersMax) ctx.store([{ type: "setting", name: settingNames.policyFiles, value }], [], null);
}
