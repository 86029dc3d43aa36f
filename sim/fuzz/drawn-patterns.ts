/**
 * Draws hostnames from few words, and patterns by blurring such hostnames. So patterns often overlap or just fail to,
 * and there is always a hostname that fits.
 */
import type { ScenarioRandom } from "./scenario-random.ts";

/** Texts that are no patterns, or that no hostname matches. */
const wrongPatterns = [
  "",
  "db_1.org",
  "db[1.org",
  "db1].org",
  "db[].org",
  "db[!1].org",
  "db[^1].org",
  "db[9-1].org",
  "db[a-9].org",
  "db[1-_].org",
  "db[_].org",
  "db[a-c-e].org",
  "d\u00e4*.org",
  "db 1.org",
  "*..org",
  "-*.org",
  "*.org.",
  "db-.*",
  "db[.-].org",
  `${"a".repeat(64)}.*`,
  `*${"[ab]".repeat(62)}cc`,
];

const wrongHostnames = [
  "",
  "db..org",
  ".db.org",
  "db.org.",
  "-db.org",
  "db-.org",
  "db_1.org",
  "d\u00e4.org",
  "*.org",
  `${"a".repeat(64)}.org`,
  `${"abc.".repeat(63)}org`,
];

export function drawHostname(random: ScenarioRandom): string {
  // Labels and names at the limits of their length decide whether some patterns overlap.
  if (random.percent(3)) return `${"a".repeat(random.between(60, 63))}.org`;
  if (random.percent(1)) return `${`${"a".repeat(61)}.`.repeat(4)}${random.pick(["org", "b.org"])}`;
  const machine = `${random.pick(["db", "db", "web", "a", "aba", "z"])}${random.pick(["", "-"])}${random.pick([0, 1, 2, 9, 12])}`;
  return [machine, ...random.pick([[], ["east"], ["west"], ["a", "east"]]), random.pick(["org", "org", "net"])].join(
    ".",
  );
}

/** A hostname as an operator may type it: sometimes in capitals, sometimes wrong. */
export function typedHostname(hostname: string, random: ScenarioRandom): string {
  if (random.percent(10)) return random.pick(wrongHostnames);
  return random.percent(10) ? hostname.toUpperCase() : hostname;
}

export function wrongPattern(random: ScenarioRandom): string {
  return random.pick(wrongPatterns);
}

/** A pattern that matches the hostname. */
export function patternFor(hostname: string, random: ScenarioRandom): string {
  const parts = hostname.split("");
  for (let left = random.between(0, 3); left > 0; left--) {
    const at = random.between(0, parts.length - 1);
    parts[at] = random.pick(["?", ...setsWith(hostname.charAt(at))]);
  }
  for (let left = random.pick([0, 1, 1, 1, 2, 3]); left > 0; left--) {
    const length = random.between(0, Math.min(6, parts.length - 2));
    const at = random.pick([0, parts.length - length, random.between(0, parts.length - length)]);
    parts.splice(at, length, "*");
  }
  const pattern = parts.join("");
  if (pattern.length > 253) return hostname;
  return random.percent(5) ? pattern.toUpperCase() : pattern;
}

/** Brackets that match the character, often as the first or last of a range. */
function setsWith(character: string): string[] {
  if (character === "." || character === "-") return ["[.-]", "[-.a]", `[0${character}]`];
  const [first, last] = /\d/u.test(character) ? "09" : "az";
  return [`[${character}]`, `[${first}-${character}]`, `[${character}-${last}]`, `[x${character}-]`, "[a-z0-9]"];
}
