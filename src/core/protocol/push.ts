/**
 * Pushes: an operator asks envoys to check in and apply their policy now. A push is stored first, so that an
 * unreachable envoy runs at its next check-in.
 */
import type { BoltId, EnvoyId } from "../kernel/id.ts";
import type { Hostname } from "../pattern/hostname.ts";

/** A selection of the envoys of a bolt. */
export type PushSelection =
  | { readonly type: "all" }
  | { readonly type: "pattern"; readonly pattern: string }
  /** Hostnames, keys or beginnings of keys. */
  | { readonly type: "names"; readonly names: readonly string[] };

/**
 * `delivered`: the agent has received the push. `queued`: it runs at its next check-in. `unreachable`: the agent is
 * offline and runs when it is back, or its bolt did not answer and may not know of the push.
 */
export type PushResult = "delivered" | "queued" | "unreachable";

export interface PushedEnvoy {
  readonly envoy: EnvoyId;
  readonly hostname: Hostname;
  readonly result: PushResult;
}

/** The results for the envoys of one bolt. */
export interface PushReport {
  readonly counts: Readonly<Record<PushResult, number>>;
  /** At most `pushLimits.listed`. */
  readonly envoys: readonly PushedEnvoy[];
  /** Names without an envoy at this bolt. */
  readonly unknown: readonly string[];
}

/** A push as one bolt orders it of another. */
export interface PushOrder {
  readonly choice: PushSelection;
  /** Only counts the chosen envoys. */
  readonly dryRun: boolean;
  /** The same in all requests for one order to all bolts; absent from an order to one bolt. */
  readonly id?: string | undefined;
  /** How often it has followed its envoys to another bolt. */
  readonly hops?: number | undefined;
  /** Only asks which of the named envoys the bolt has not counted for this id. It reports those as `unknown`. */
  readonly isQuestion?: true | undefined;
}

/** `unreached`: the bolts to which envoys were handed over, and which did not take the push for them. */
export type BoltPushReport = PushReport & { readonly unreached?: readonly BoltId[] | undefined };

export const pushLimits = {
  names: 100,
  nameBytes: 253,
  /** Listed envoys of one bolt. */
  listed: 100,
  /** Pushes that a bolt performs at once. */
  jobs: 16,
  /** Hand-overs in a row that a push follows. */
  hops: 3,
} as const;

export const emptyPushReport: PushReport = {
  counts: { delivered: 0, queued: 0, unreachable: 0 },
  envoys: [],
  unknown: [],
};

const bestFirst: readonly PushResult[] = ["delivered", "queued", "unreachable"];

/**
 * Merges the reports of two bolts. An envoy that both list counts once, with the better result. A name stays unknown
 * only if neither bolt knows it.
 */
export function mergePushReports(a: PushReport, b: PushReport): PushReport {
  const sum = (result: PushResult): number => a.counts[result] + b.counts[result];
  const counts = { delivered: sum("delivered"), queued: sum("queued"), unreachable: sum("unreachable") };
  const envoys = new Map(a.envoys.map((one) => [one.envoy, one]));
  for (const one of b.envoys) {
    const other = envoys.get(one.envoy);
    const isBetter = other === undefined || bestFirst.indexOf(one.result) < bestFirst.indexOf(other.result);
    if (other !== undefined) counts[(isBetter ? other : one).result]--;
    if (isBetter) envoys.set(one.envoy, one);
  }
  return { counts, envoys: [...envoys.values()], unknown: a.unknown.filter((name) => b.unknown.includes(name)) };
}

export type PushRequest =
  /** Asks the envoys of one bolt, or of all (null), to check in and apply now. */
  {
    readonly type: "push";
    readonly bolt: string | null;
    readonly choice: PushSelection;
    readonly dryRun: boolean;
  };

export type PushAnswer =
  /** `missing`: the bolts without an answer, with the reason. */
  {
    readonly type: "pushed";
    readonly report: PushReport;
    readonly missing: readonly { readonly bolt: BoltId; readonly name: string; readonly why: string }[];
    readonly dryRun: boolean;
  };
