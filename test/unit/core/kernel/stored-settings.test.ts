/** What a start makes of a setting whose form is wrong. */
import { expect, test } from "vitest";
import { JournalWriter } from "../../../../src/core/bolt/journal-writer.ts";
import { savedCopyHistory } from "../../../../src/core/copy/history.ts";
import { DamagedSetting, settingNames, settingPrefixes } from "../../../../src/core/kernel/stored-settings.ts";
import { savedFallback } from "../../../../src/core/rooms/fleet/envoys/check-in/fallback-list.ts";
import { savedTokenNotes } from "../../../../src/core/rooms/fleet/envoys/enrollment/kept-tokens.ts";
import { copiedTokens, savedEnrollmentTokens } from "../../../../src/core/rooms/fleet/envoys/enrollment/token-store.ts";
import { savedMoves } from "../../../../src/core/rooms/fleet/envoys/moves/rebalance.ts";
import { savedRuns } from "../../../../src/core/rooms/fleet/envoys/runs/runs-state.ts";
import { savedAlarms } from "../../../../src/core/rooms/spanner/journal/alarms.ts";
import { savedReplicas } from "../../../../src/core/rooms/spanner/journal/replicas.ts";
import { savedTestimonies } from "../../../../src/core/rooms/spanner/journal/witnesses.ts";
import { savedState as savedPauses } from "../../../../src/core/rooms/policy/pauses/state.ts";
import { savedArchive } from "../../../../src/core/rooms/policy/policy/archive.ts";
import { initialAuthors } from "../../../../src/core/rooms/policy/policy/authors.ts";
import { savedIndex } from "../../../../src/core/rooms/policy/policy/file-index.ts";
import { savedFrozen } from "../../../../src/core/rooms/policy/policy/frozen.ts";
import { savedPast } from "../../../../src/core/rooms/policy/policy/past-versions.ts";
import { savedHistory } from "../../../../src/core/rooms/policy/policy/publish.ts";
import { savedBase } from "../../../../src/core/rooms/policy/policy/stacks-base.ts";
import { savedRestore } from "../../../../src/core/rooms/restore/state.ts";
import { savedState as savedRollouts } from "../../../../src/core/rooms/policy/rollouts/disk.ts";

type Read = (settings: ReadonlyMap<string, string>) => unknown;

const key = "a".repeat(64);
const wrong = ["[{", "{}", "[{}]", '[["x"]]'];
const runs: Read = (settings) => savedRuns({ settings, health: [] });

test("no name of a setting can be taken for another", () => {
  const prefixes = Object.values(settingPrefixes);
  const all = [...Object.values(settingNames), ...prefixes];
  expect(new Set(all).size).toBe(all.length);
  for (const prefix of prefixes) expect(all.filter((name) => name.startsWith(prefix))).toEqual([prefix]);
});

test.each<[string, Read]>([
  ["authors", (settings) => initialAuthors({ settings, policies: [] })],
  ["copy-history", savedCopyHistory],
  ["drain", savedMoves],
  ["fallback", savedFallback],
  ["frozen-versions", savedFrozen],
  ["journal-head", (settings) => JournalWriter.initial(settings)],
  [`journal-of:${key}`, savedTestimonies],
  ["journals-broken", savedAlarms],
  ["kept-journal:0", savedReplicas],
  ["pauses:0", savedPauses],
  ["policy-archive", savedArchive],
  ["policy-history", savedHistory],
  ["rebalance", savedMoves],
  ["restore", savedRestore],
  ["rollout", savedRollouts],
  ["rollout-acts", savedRollouts],
  ["shown-holds:0", savedPauses],
  ["stacks-base", (settings) => savedBase({ settings, policies: [] })],
  ["vouchers", savedEnrollmentTokens],
  ["vouchers-of-others", savedTokenNotes],
])("a wrong %s is refused by its name", (name, read) => {
  for (const text of wrong) expect(() => read(new Map([[name, text]]))).toThrow(new DamagedSetting(name));
});

test.each<[string, Read]>([
  ["failed-and-gone", runs],
  [`failing/${key}`, runs],
  ["policy-files", savedIndex],
  ["policy-past-1", savedPast],
  ["run-hours/0", runs],
  [`runs-left/${key}`, runs],
])("a wrong %s counts as missing", (name, read) => {
  for (const text of [...wrong, '{"files":[],"trees":[["t",[0]]]}'])
    expect(read(new Map([[name, text]]))).toEqual(read(new Map()));
});

test("a standby outlives wrong tokens in its copy", () => {
  expect(wrong.flatMap(copiedTokens)).toEqual([]);
});

test("fractions of a millisecond pass, and so does what a later release may add", () => {
  const note = ["t", key, "web*", 1, 0.5, 2.5, 1.5, null, 0, [], true, "more"];
  expect(savedTokenNotes(new Map([["vouchers-of-others", JSON.stringify([note])]])).byId.size).toBe(1);
  expect(savedMoves(new Map([["rebalance", '{"perS":5,"more":1}']])).rebalance?.perS).toBe(5);
});
