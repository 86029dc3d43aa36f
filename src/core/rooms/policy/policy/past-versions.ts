/**
 * The older versions of a standalone server. It writes no rows, and its history is one setting that every publish writes
 * anew, so that holds only the kept versions. Each version before the last 20 therefore gets a setting of its own. These
 * are listed and kept for rollbacks, and decide nothing about what is served.
 *
 * When the server founds a spanner, its live version becomes the first POLICY row, with the same number. The versions
 * before it stay this server's past (PO-131). They all get their settings in the commit that replaces that history.
 */
import type { Write } from "../../../protocol/durable.ts";
import type { World } from "../../context.ts";
import type { PolicyWorld } from "../world.ts";
import { isDone } from "../rollout-acts.ts";
import { acceptedOf, historyOf, type PolicyVersion } from "./history.ts";
import type { PolicyRoom } from "./state.ts";
import { versionForm } from "../../../fleet-model/stored-versions.ts";
import { parseAs } from "../../../kernel/json-form.ts";
import { settingPrefixes } from "../../../kernel/stored-settings.ts";

/** Oldest first. One of a wrong form is left out. */
export function savedPast(settings: ReadonlyMap<string, string>): readonly PolicyVersion[] {
  const past: PolicyVersion[] = [];
  for (const [name, text] of settings) {
    const version = name.startsWith(settingPrefixes.pastVersion) ? parseAs(versionForm, text) : undefined;
    if (version !== undefined) past.push(version);
  }
  return past.sort((a, b) => a.version - b.version);
}

/** The entries that these old versions still need. The finish of a rollout is soon forgotten, so its stage goes too. */
export function newlyPast(
  { pastVersions }: PolicyRoom,
  old: readonly PolicyVersion[],
  world: PolicyWorld,
): PolicyVersion[] {
  return after(pastVersions, old).map((version) => {
    const { stage: _stage, ...finished } = version;
    return isDone(version, world) ? finished : version;
  });
}

export function pastWrite(version: PolicyVersion): Write {
  return { type: "setting", name: `${settingPrefixes.pastVersion}${version.version}`, value: JSON.stringify(version) };
}

/** Every version that an operator can list or name, oldest first. */
export function listedHistory(room: PolicyRoom, world: World): readonly PolicyVersion[] {
  const history = historyOf(world, room.standaloneHistory);
  if (history !== room.standaloneHistory) return withPast(room, history, world);
  return after(room.pastVersions, history).length === 0 ? history : allAlone(room);
}

/** The versions that count for `policy.keep`, oldest first. */
export function keptHistory(room: PolicyRoom, world: World): readonly PolicyVersion[] {
  return withPast(room, acceptedOf(world, historyOf(world, room.standaloneHistory)), world);
}

function withPast(room: PolicyRoom, versions: readonly PolicyVersion[], world: World): readonly PolicyVersion[] {
  const past = upToFounding(room, world).slice(0, -1);
  return past.length === 0 ? versions : [...past, ...versions];
}

/**
 * This server's versions from before it founded its spanner. The last of them is the one that became the first row.
 * Empty at any other bolt, and if there was none before that one.
 */
export function upToFounding(room: PolicyRoom, world: World): readonly PolicyVersion[] {
  const [first] = world.roster.view().policies;
  if (first?.author !== world.self || first.version === 1) return [];
  const alone = allAlone(room);
  const at = alone.findLastIndex(({ version, tree }) => version === first.version && tree === first.tree);
  return at > 0 ? alone.slice(0, at + 1) : [];
}

function allAlone({ standaloneHistory, pastVersions }: PolicyRoom): readonly PolicyVersion[] {
  return [...pastVersions, ...after(pastVersions, standaloneHistory)];
}

function after(past: readonly PolicyVersion[], versions: readonly PolicyVersion[]): readonly PolicyVersion[] {
  const last = past.at(-1)?.version ?? 0;
  return versions.filter(({ version }) => version > last);
}
