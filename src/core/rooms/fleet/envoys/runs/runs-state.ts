/**
 * What a bolt knows of its envoys' runs beside the runs themselves, as plain state, and how that lies on disk. It is
 * kept in settings, which earlier releases store and copy without reading them:
 *
 *   failing/KEY      the series of failures in the newest run of an envoy (series.ts)
 *   runs-left/KEY    the former bolts of an envoy whose runs of it could not be fetched (fetching.ts)
 *   run-hours/N      the counts of one hour (hours.ts)
 *   failed-and-gone  the failing machines that were forgotten lately (failed-and-gone.ts)
 *   has-last-names   whether a name of a forgotten machine was ever stored (last-names.ts)
 */
import type { Placement } from "../../../../fleet-model/placement.ts";
import type { RunPosition } from "../../../../fleet-model/run.ts";
import { sharedId, shortened, type RunFailures, type Series } from "../../../../fleet-model/run-series.ts";
import { parseEnvoyId, type BoltId, type EnvoyId } from "../../../../kernel/id.ts";
import { micros, type Micros } from "../../../../kernel/time.ts";
import {
  isFlag,
  isNumber,
  isText,
  listForm,
  nullableForm,
  optionalForm,
  parseAs,
  recordForm,
  textForm,
  tupleForm,
  wordForm,
} from "../../../../kernel/json-form.ts";
import { settingNames, settingPrefixes } from "../../../../kernel/stored-settings.ts";
import { envoySettings, type SavedState, type StoredRun, type Write } from "../../../../protocol/durable.ts";
import { runHoursMax, type RunHour } from "../../../../protocol/runs.ts";
import type { FailedMachine } from "../../../../protocol/failed-groups.ts";

export interface RunsState {
  /** The failures in the newest run known here of each envoy that has any. */
  readonly failures: Map<EnvoyId, RunFailures>;
  /** The runs that are being stored. `change` is what each will add to the number of failing envoys. */
  readonly storing: Map<EnvoyId, { failures: RunFailures; readonly change: number }>;
  /** The sum of those changes. */
  failingSoon: number;
  /** The number of the run that an agent was asked to report again. */
  readonly askedAgain: Map<EnvoyId, number>;
  /** The envoys whose runs are to be fetched from these bolts, and traced; with no bolt, only traced. */
  readonly wanted: Map<EnvoyId, readonly BoltId[]>;
  readonly fetches: Map<EnvoyId, Fetch>;
  /** The bolts that were asked for an envoy's runs since it was offered, until its source is told of its arrival. */
  readonly asked: Map<EnvoyId, { readonly placement: Placement; readonly bolts: BoltId[] }>;
  /** By former bolt, the envoys whose runs are left there. */
  readonly left: Map<BoltId, LeftRuns>;
  /** The hours in which something changed, the oldest first. */
  readonly hours: NumberedHour[];
  /** Since when hours are counted, if this bolt served envoys before; 0 until its start, null if it did not. */
  countedSinceMs: number | null;
  /** When the newest hour is stored; null while the disk has it. */
  hourDueAt: Micros | null;
  /** Of each token the newest first. */
  failedAndGone: readonly FailedMachine[];
  /** From when on useless names may be looked for again; null if the disk never had a name. */
  pruneNamesAt: Micros | null;
}

export interface LeftRuns {
  /** Each with the moment at which it was found that its runs cannot be fetched. None of them is younger. */
  readonly envoys: Map<EnvoyId, number>;
  newestMs: number;
}

/** The work on the runs of one envoy. */
export interface Fetch {
  /** The bolts to ask, and how many of them are done. After the last one the runs on this disk are read. */
  readonly bolts: BoltId[];
  done: number;
  readonly failed: BoltId[];
  /** Of the bolt that is being asked: the requests without an answer, the pages that came, and where the last ended. */
  tries: number;
  pages: number;
  after: RunPosition | null;
  /** By number, the runs of the other bolts, and those on this disk. */
  readonly fetched: Map<number, StoredRun>;
  readonly own: Map<number, RunFailures>;
  /** What the other bolts know of the series. */
  readonly told: RunFailures[];
}

/** The hours are stored in a ring of settings, by `serial`. */
export interface NumberedHour extends RunHour {
  readonly serial: number;
  readonly countedSinceMs: number | null;
}

export interface RunContinuations {
  readonly store: { readonly type: "fetched-runs"; readonly envoy: EnvoyId };
  readonly call: { readonly type: "former-runs"; readonly envoy: EnvoyId };
  readonly load:
    | RunContinuations["call"]
    | { readonly type: "own-runs"; readonly envoy: EnvoyId }
    | { readonly type: "unused-names" };
}

type Left = readonly (readonly [bolt: BoltId, atMs: number])[];

export function failuresWrite(envoy: EnvoyId, failures: RunFailures): Write {
  const value = failures.series.length === 0 ? "" : JSON.stringify(shortened(failures));
  return { type: "setting", name: envoySettings(envoy).failing, value };
}

export function leftWrite(envoy: EnvoyId, left: Left): Write {
  return { type: "setting", name: envoySettings(envoy).runsLeft, value: left.length === 0 ? "" : JSON.stringify(left) };
}

export function hourWrite(hour: NumberedHour): Write {
  return {
    type: "setting",
    name: `${settingPrefixes.runHours}${hour.serial % runHoursMax}`,
    value: JSON.stringify(hour),
  };
}

export function noteLeft({ left }: Pick<RunsState, "left">, envoy: EnvoyId, bolt: BoltId, atMs: number): void {
  const there = left.getOrInsertComputed(bolt, () => ({ envoys: new Map<EnvoyId, number>(), newestMs: 0 }));
  there.envoys.set(envoy, atMs);
  there.newestMs = Math.max(there.newestMs, atMs);
}

const hourForm = recordForm<NumberedHour>({
  serial: isNumber,
  countedSinceMs: nullableForm(isNumber),
  hour: isNumber,
  envoys: isNumber,
  failing: isNumber,
  runs: isNumber,
  failedRuns: isNumber,
  newFailures: isNumber,
});
const sinceForm = recordForm<Series["since"]>({
  number: isNumber,
  startedMs: isNumber,
  policyVersion: isNumber,
  isExact: isFlag,
});
const seriesForm = recordForm<Series>({ since: sinceForm, resources: listForm(isText) });
const failuresForm = recordForm<RunFailures>({
  number: isNumber,
  startedMs: isNumber,
  series: listForm(seriesForm),
  isCut: optionalForm(wordForm([true])),
});
const leftForm = tupleForm<Left[number]>([textForm(), isNumber]);
const goneForm = recordForm<FailedMachine>({
  envoy: textForm(),
  hostname: textForm(),
  number: isNumber,
  resource: nullableForm(isText),
  forgottenMs: isNumber,
});

/** The state at a start. These settings only sum up runs, so one of a wrong form is left out. */
export function savedRuns({ settings, health }: Pick<SavedState, "settings" | "health">): RunsState {
  const failures = new Map<EnvoyId, RunFailures>();
  const left = new Map<BoltId, LeftRuns>();
  const stored: NumberedHour[] = [];
  for (const [name, value] of settings) {
    if (value === "") continue;
    const prefix = name.slice(0, name.indexOf("/") + 1);
    const envoy = parseEnvoyId(name.slice(prefix.length));
    if (prefix === settingPrefixes.runHours) {
      const hour = parseAs(hourForm, value);
      if (hour !== undefined) stored.push(hour);
    } else if (prefix === settingPrefixes.failing && envoy !== undefined) {
      const saved = parseAs(failuresForm, value);
      if (saved !== undefined) failures.set(envoy, withSharedIds(saved));
    } else if (prefix === settingPrefixes.runsLeft && envoy !== undefined) {
      for (const [bolt, atMs] of parseAs(listForm(leftForm), value) ?? []) noteLeft({ left }, envoy, bolt, atMs);
    }
  }
  // An hour that was written after the clock was set back has taken in the later ones.
  const hours = stored
    .filter((one) => stored.every(({ serial, hour }) => serial <= one.serial || hour > one.hour))
    .sort((a, b) => a.serial - b.serial);
  return {
    failures,
    storing: new Map(),
    failingSoon: 0,
    askedAgain: new Map(),
    wanted: new Map(),
    fetches: new Map(),
    asked: new Map(),
    left,
    hours,
    countedSinceMs: hours.length === 0 && health.length > 0 ? 0 : (hours.at(-1)?.countedSinceMs ?? null),
    hourDueAt: null,
    failedAndGone: parseAs(listForm(goneForm), settings.get(settingNames.failedAndGone) ?? "[]") ?? [],
    pruneNamesAt: settings.has(settingNames.hasLastNames) ? micros(0) : null,
  };
}

function withSharedIds(failures: RunFailures): RunFailures {
  const series = failures.series.map(({ since, resources }) => ({ since, resources: resources.map(sharedId) }));
  return { ...failures, series };
}
