/**
 * The older versions of a standalone server. It writes no rows, and its history is one setting that every publish writes
 * anew, so that holds only the kept versions. Each version before the last 20 therefore gets a setting of its own. These
 * are only listed and named, and decide nothing about what is served.
 */
import type { Write } from "../../protocol/durable.ts";
import type { World } from "../context.ts";
import { isDone } from "../rollout-acts.ts";
import { historyOf, type PolicyVersion } from "./history.ts";
import type { PolicyRoom } from "./state.ts";
import { versionForm } from "../../fleet-model/stored-versions.ts";
import { parseAs } from "../../kernel/json-form.ts";
import { settingPrefixes } from "../../kernel/stored-settings.ts";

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
export function newlyPast({ pastVersions }: PolicyRoom, old: readonly PolicyVersion[], world: World): PolicyVersion[] {
  return after(pastVersions, old).map((version) => {
    const { stage: _stage, ...finished } = version;
    return isDone(version, world) ? finished : version;
  });
}

export function pastWrite(version: PolicyVersion): Write {
  return { type: "setting", name: `${settingPrefixes.pastVersion}${version.version}`, value: JSON.stringify(version) };
}

/** Every version that an operator can list or name, oldest first. */
export function listedHistory({ standaloneHistory, pastVersions }: PolicyRoom, world: World): readonly PolicyVersion[] {
  const history = historyOf(world, standaloneHistory);
  const newer = history === standaloneHistory ? after(pastVersions, history) : [];
  return newer.length === 0 ? history : [...pastVersions, ...newer];
}

function after(past: readonly PolicyVersion[], versions: readonly PolicyVersion[]): readonly PolicyVersion[] {
  const last = past.at(-1)?.version ?? 0;
  return versions.filter(({ version }) => version > last);
}
