/**
 * A watch as it is on disk, under the names that all releases read. Times are not stored, because no clock can be trusted
 * across a restart: a bake that had not ended begins anew. Nor is silence, since it shows anew.
 */
import { conditions, type Condition } from "../../../fleet-model/rollout.ts";
import type { EnvoyId, RowId } from "../../../kernel/id.ts";
import {
  idForm,
  isCount,
  isFlag,
  isText,
  listForm,
  optionalForm,
  parseAs,
  recordForm,
  wordForm,
} from "../../../kernel/json-form.ts";
import { isHostname, type Hostname } from "../../../pattern/hostname.ts";
import { troubles } from "../../../roster/rollout-rows.ts";
import { roleOf } from "../../../pattern/ephemeral.ts";
import {
  contradictionIn,
  failureOf,
  firstBoots,
  isHealthy,
  newAttempt,
  refusalOf,
  retries,
  type Baseline,
  type Failed,
  type Faults,
  type FirstBoot,
  type Past,
  type Retry,
  type Watch,
  type WatchPhase,
} from "./watch-state.ts";

interface StoredPast extends Partial<Omit<Past, "hasRefused">> {
  readonly isFailing?: boolean;
  readonly isRefusing?: boolean;
  /** Set from its first refusal on. */
  readonly retry?: Retry;
}

/** An optional field is left out while it is null, false or zero. */
export interface StoredWatch {
  readonly envoy: EnvoyId;
  readonly hostname: Hostname;
  readonly given: string;
  readonly shown: string;
  readonly before: Condition;
  readonly isHealthy: boolean;
  /** Stored by 0.2.0: none. */
  readonly past?: StoredPast;
  /** A held machine makes no run that would show its failure again. */
  readonly trouble?: Failed;
  readonly baseline?: Baseline;
  readonly harmedBy?: string;
  readonly hurtBy?: RowId;
  readonly resumesUsed?: number;
  readonly isNewcomer?: boolean;
  readonly isPassedOver?: boolean;
  readonly isLost?: boolean;
  readonly firstBoot?: FirstBoot;
  readonly standsFor?: Hostname;
}

const flag = optionalForm(isFlag);
const isName = (value: unknown): value is Hostname => isText(value) && isHostname(value);

const pastForm = recordForm<StoredPast>({
  hasReached: flag,
  hasRunWell: flag,
  hasBaked: flag,
  hasLeftWell: flag,
  spells: optionalForm(isCount),
  isInDoubt: flag,
  isFailing: flag,
  isRefusing: flag,
  retry: optionalForm(wordForm(retries)),
});

const watchForm = recordForm<StoredWatch>({
  envoy: idForm<EnvoyId>(),
  hostname: isName,
  given: isText,
  shown: isText,
  before: wordForm(conditions),
  isHealthy: isFlag,
  past: optionalForm(pastForm),
  trouble: optionalForm(wordForm(troubles.filter((one) => one !== "silent"))),
  baseline: optionalForm(recordForm<Baseline>({ failed: listForm(isText), isDrifting: isFlag })),
  harmedBy: optionalForm(isText),
  hurtBy: optionalForm(idForm<RowId>()),
  resumesUsed: optionalForm(isCount),
  isNewcomer: flag,
  isPassedOver: flag,
  isLost: flag,
  firstBoot: optionalForm(wordForm(firstBoots)),
  standsFor: optionalForm(isName),
});

/** The watches on a page, with null for each that cannot be read or contradicts itself. */
export function readPage(text: string, page: number): readonly (Watch | null)[] {
  const items = parseAs<unknown[]>(Array.isArray, text) ?? [null];
  return items.map((item) => {
    if (!watchForm(item)) return null;
    const watch = watchOf(item, page, true);
    const hasLostFault = !("failure" in watch.phase) && [item.past?.isFailing, item.past?.isRefusing].includes(true);
    return hasLostFault || contradictionIn(watch) !== null ? null : watch;
  });
}

export function watchOf(stored: StoredWatch, page: number, isSaved: boolean): Watch {
  const { envoy, hostname, given, shown, before, baseline = null, harmedBy = null, hurtBy = null } = stored;
  const { resumesUsed = 0, isNewcomer = false, isPassedOver = false } = stored;
  const { isFailing = false, isRefusing = false, retry, ...past } = stored.past ?? impliedPast(stored);
  const failure = isFailing ? { since: null, heardAt: null } : null;
  return {
    ...newAttempt,
    phase: phaseOf(stored, { failure, refusal: isRefusing ? { retry: retry ?? "spent", isPushed: false } : null }),
    past: { ...newAttempt.past, ...past, hasRefused: retry !== undefined },
    envoy,
    hostname,
    given,
    shown,
    before,
    baseline,
    harmedBy,
    hurtBy,
    resumesUsed,
    isNewcomer,
    isPassedOver,
    page,
    isSaved,
    role: roleOf(stored),
    firstBoot: stored.firstBoot ?? null,
    standsFor: stored.standsFor ?? null,
    wave: null,
    missedSince: null,
  };
}

function impliedPast({ isHealthy: hasBaked }: StoredWatch): StoredPast {
  return { hasReached: hasBaked, hasRunWell: hasBaked, hasBaked };
}

function phaseOf(stored: StoredWatch, faults: Faults): WatchPhase {
  if (stored.trouble !== undefined) return { is: "failed", how: stored.trouble, awaySince: null, ...faults };
  if (stored.isLost === true) return { is: "lost" };
  return stored.isHealthy ? { is: "healthy" } : { is: "baking", ...faults };
}

export function storedPart(watch: Watch): StoredWatch {
  const { envoy, hostname, given, shown, before, phase } = watch;
  const refusal = refusalOf(watch);
  const { baseline, harmedBy, hurtBy, resumesUsed, isNewcomer, isPassedOver, firstBoot, standsFor } = watch;
  const { hasRefused, ...rest } = watch.past;
  const retry = hasRefused ? (refusal?.retry ?? "spent") : null;
  const past = unusual({ ...rest, isFailing: failureOf(watch) !== null, isRefusing: refusal !== null, retry });
  const trouble = phase.is === "failed" ? phase.how : null;
  const more = unusual({ trouble, baseline, harmedBy, hurtBy, resumesUsed, isNewcomer, isPassedOver });
  const ofRole = unusual({ isLost: phase.is === "lost", firstBoot, standsFor });
  return { envoy, hostname, given, shown, before, isHealthy: isHealthy(watch), past, ...more, ...ofRole };
}

type Unusual<Fields> = { [Name in keyof Fields]?: NonNullable<Fields[Name]> };

function unusual<Fields extends object>(fields: Fields): Unusual<Fields> {
  const kept = Object.entries(fields).filter(([, value]) => value !== null && value !== false && value !== 0);
  return Object.fromEntries(kept) as Unusual<Fields>;
}
