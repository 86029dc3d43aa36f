/**
 * Finds out whether a version without waves has made machines fail (PO-123). In a large fleet, something fails for another
 * reason during most publishes. So a failure counts only if it began soon after the machine first ran this version, and
 * concerns a resource that the version changed, one that such a resource notifies or is needed by, or a `health` resource
 * of a changed catalog.
 */
import { countText } from "../../../adapters/wording/amount-text.ts";
import { Malformed } from "../../../core/kernel/bytes.ts";
import type { Refusal } from "../../../core/kernel/refusal.ts";
import { isHostname } from "../../../core/pattern/hostname.ts";
import { decodeCatalog, encodeCatalog } from "../../../core/policy/codec.ts";
import { catalogFingerprint, LivePolicy, type Catalog } from "../../../core/policy/live.ts";
import { resourceId, type Resource } from "../../../core/policy/resource.ts";
import { failureRowsMax } from "../../../core/protocol/runs.ts";
import { fetchVersion } from "../authors/live.ts";
import { askVersions, isDone, type Version } from "../git/commit-history.ts";
import { refusalIn, type Answer, type Session } from "../session.ts";
import { pagesFrom } from "../../admin-api/paging.ts";
import { isStrictMark } from "../../../core/policy/strict-mark.ts";

type Failing = Answer<"run-failing">["envoys"][number];

const namedMax = 10;
/** How long after a machine's first run of a version a new failure is still blamed on that. */
const soonMs = 15 * 60_000;
/** For so long after a publish, a bolt can be expected to have the runs of that version. */
const runsKeptMs = 24 * 3_600_000;
/** The most failures for which earlier runs are read. */
const examinedMax = 100;

/** Null if the live version, which has this number, has made nothing fail. */
export async function whyFailing(session: Session, version: number): Promise<Refusal | null> {
  const newest = await failingSince(session, version, null);
  if (newest.length === 0) return null;
  // A row names only one resource of its machine, so the others are asked for by name.
  const several = newest.some(({ resources }) => resources > 1) ? (await session.ask("run-failures", {})).failures : [];
  const all = [...newest];
  for (const { resource } of several)
    if (resource !== null) all.push(...(await failingSince(session, version, resource)));
  const versions = (await askVersions(session)).filter(({ signatures }) => (signatures?.missing ?? 0) === 0);
  const isUntouched = await untouchedBy(session, versions, version);
  const touched = all.filter((one) => !isUntouched(one));
  const publishedMs = versions.findLast((one) => one.version === version)?.wallMs ?? Infinity;
  const blamed = touched.filter(({ sinceMs }) => sinceMs <= publishedMs + soonMs);
  for (const one of touched.filter(({ sinceMs }) => sinceMs > publishedMs + soonMs).slice(0, examinedMax))
    if (await hasCaughtUpLate(session, one, publishedMs)) blamed.push(one);
  const failing = [...new Map(blamed.map((one) => [one.envoy, one])).values()];
  if (failing.length === 0) return null;
  return {
    code: "VERSION_FAILING",
    message: `Version ${version} is published, and has begun to fail on ${countText(failing.length, "machine")}.`,
    details: failing
      .slice(0, namedMax)
      .map(({ hostname, resource, detail }) => `${hostname}: ${resource ?? "the whole run"}: ${detail.split("\n")[0]}`),
    next: "see `vigocli runs failures`. Then publish a fix, or go back with vigocli config rollback",
  };
}

async function failingSince(session: Session, version: number, resource: string | null): Promise<Failing[]> {
  const failing: Failing[] = [];
  const ask = (cursor: string | null) => session.ask("run-failing", { resource, cursor, limit: failureRowsMax });
  for await (const page of pagesFrom(null, ask, ({ envoys }) => envoys.length))
    failing.push(...page.envoys.filter(({ sinceVersion }) => sinceVersion === version));
  return failing;
}

/** Whether the machine did not have the version yet a while before its failure, as when it was off or frozen. */
async function hasCaughtUpLate(session: Session, failing: Failing, publishedMs: number): Promise<boolean> {
  const { envoy, sinceMs, sinceVersion } = failing;
  const [before] = (await session.ask("runs", { envoy, beforeMs: sinceMs - soonMs, limit: 1 })).runs;
  return before === undefined ? sinceMs < publishedMs + runsKeptMs : before.policyVersion !== sinceVersion;
}

/** A test of whether the version surely has no part in a failure. What cannot be compared may have one. */
async function untouchedBy(
  session: Session,
  versions: readonly Version[],
  version: number,
): Promise<(failing: Failing) => boolean> {
  const earlier = versions.filter((one) => one.version < version);
  const read = async (one: Version | undefined): Promise<LivePolicy | null> => {
    const found = one && (await fetchVersion(session, one.row ?? String(one.version)).catch(refusalIn));
    return found === undefined || "code" in found ? null : new LivePolicy(found.policy, 0, "");
  };
  const after = await read(versions.findLast((one) => one.version === version));
  // If the version has replaced a rollout, most machines had its base.
  const befores = await Promise.all([...new Set([earlier.at(-1), earlier.findLast(isDone)])].map(read));
  const byCatalogs = new Map<string, ReadonlySet<string>>();
  return ({ hostname, resource }) =>
    befores.every((before) => {
      if (!isHostname(hostname)) return false;
      const had = before?.catalogFor(hostname);
      const has = after?.catalogFor(hostname);
      if (had && had.fingerprint === has?.fingerprint) return true;
      if (resource === null) return false;
      const key = `${had?.fingerprint} ${has?.fingerprint}`;
      const untouched = byCatalogs.getOrInsertComputed(key, () => untouchedIn(resourcesOf(had), resourcesOf(has)));
      return untouched.has(resource);
    });
}

function resourcesOf(catalog: Catalog | null | undefined): readonly Resource[] {
  const resources = catalog ? decodeCatalog(catalog.bytes) : [];
  return resources instanceof Malformed ? [] : resources;
}

/** The ids of the resources that are as before, and that no change reaches through `notify`, `depends_on` or new rules. */
function untouchedIn(before: readonly Resource[], after: readonly Resource[]): ReadonlySet<string> {
  if (after.some(isStrictMark) && !before.some(isStrictMark)) return new Set();
  const textOf = (one: Resource): string => catalogFingerprint(encodeCatalog([one]));
  const old = new Set(before.map(textOf));
  const touched = new Set(after.filter((one) => !old.has(textOf(one))).map(resourceId));
  // Resources with conditions are not in the order of a run, so one pass may not be enough.
  for (let known = 0; known < touched.size;) {
    known = touched.size;
    for (const one of after) {
      if (one.dependsOn.some((id) => touched.has(id))) touched.add(resourceId(one));
      if (touched.has(resourceId(one))) for (const id of one.notify) touched.add(id);
    }
  }
  return new Set(
    after.flatMap((one) => (one.kind === "health" || touched.has(resourceId(one)) ? [] : resourceId(one))),
  );
}
