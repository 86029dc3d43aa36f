/**
 * Whether an answer keeps what a release gave: the same fields with the same values, and whatever else it likes. What
 * differs from one run of the release to the next is known by its kind alone, written as "~number" or "~string".
 */

/** Sentences for people may change, their place may not. */
const sentences = new Set("message next says why because wouldChange phaseWhy would detail".split(" "));
/** Depends on how long the servers have run. */
const ofTheMoment = new Set("reachability counters stand vector".split(" "));
/** A machine is told by another address than before; the form of the text stays. */
const machineText = /^vigo-machine-1(:[0-9a-f]{32}){3}$/u;

type Json = unknown;

/** What two runs of one release have in common. */
export function common(one: Json, other: Json): Json {
  if (isRecord(one) && isRecord(other)) {
    const keys = Object.keys(one).filter((key) => key in other);
    return Object.fromEntries(keys.map((key) => [key, (key === "series" ? both : common)(one[key], other[key])]));
  }
  if (Array.isArray(one) && Array.isArray(other) && one.length === other.length) {
    return one.map((item, at) => common(item, other[at]));
  }
  return JSON.stringify(one) === JSON.stringify(other) ? one : kindOf(one) === kindOf(other) ? kindOf(one) : "~any";
}

/** Series of metrics come and go with what they count. */
function both(one: Json, other: Json): Json {
  return Array.isArray(one) && Array.isArray(other) ? one.filter((item) => other.includes(item)) : one;
}

/** Each place where `now` lost or changed something of `then`. */
export function lost(then: Json, now: Json, place = ""): string[] {
  const key = place.slice(place.lastIndexOf(".") + 1);
  const isFree = sentences.has(key) || ofTheMoment.has(key) || key.endsWith("Ms") || then === "~any";
  // Of the program that answers, where it is text; of a policy it is a number.
  const isBuild = key === "version" && typeof then === "string";
  if (isFree || isBuild) return now === undefined ? [`${place} is missing`] : [];
  // Stored by 0.4.0: a machine without a main address, for which another of its addresses stands in.
  if (place.endsWith(".own.address") && then === "unknown") return [];
  // For 0.7.0: the stored bolt west is being drained to east, and writes a row that names its stand-in.
  if (/\.(?:json|status|sight)\.rows$/u.test(place) && typeof then === "number" && now === then + 1) return [];
  if (place.endsWith(".cut[0]") && typeof now === "string") return [];
  // What a build reads only rises.
  if (place.endsWith(".sight.level") && Number(now) >= Number(then)) return [];
  if (isRecord(then) && isRecord(now)) {
    // No agent runs, so how many envoys count as offline depends on how long their servers have waited.
    const kept = then["check"] === "fleet" && "count" in then ? { ...then, count: "~number" } : then;
    return Object.entries(kept).flatMap(([name, value]) => lost(value, now[name], `${place}.${name}`));
  }
  // For 0.7.0, whose drain warned of hostnames that a stand-in enrolls.
  if (key === "warnings" && Array.isArray(then) && then.some(isOfDrainedNames))
    return lost(
      then.filter((one) => !isOfDrainedNames(one)),
      now,
      place,
    );
  // Checks and warnings that came later stand behind those of the release.
  if (
    Array.isArray(then) &&
    Array.isArray(now) &&
    (then.length === now.length || key === "findings" || key === "warnings")
  ) {
    return then.flatMap((item, at) => lost(item, now[at], `${place}[${at}]`));
  }
  const isKept = typeof then === "string" && then.startsWith("~") ? kindOf(now) === then : same(then, now);
  const areMachines = [then, now].every((text) => typeof text === "string" && machineText.test(text));
  return isKept || areMachines ? [] : [`${place} was ${JSON.stringify(then)} and is ${JSON.stringify(now)}`];
}

function isOfDrainedNames(warning: Json): boolean {
  return isRecord(warning) && / is drained, no bolt owns /u.test(String(warning["says"]));
}

function same(one: Json, other: Json): boolean {
  return JSON.stringify(one) === JSON.stringify(other);
}

function kindOf(value: Json): string {
  if (typeof value === "string" && value.startsWith("~")) return value;
  if (Array.isArray(value)) return "~array";
  return value === null ? "~null" : `~${typeof value}`;
}

function isRecord(value: Json): value is Readonly<Record<string, Json>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
