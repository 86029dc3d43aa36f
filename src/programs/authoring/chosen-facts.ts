/** The facts that an author chooses with --fact, and those that follow from them. */
import { Refused } from "../../adapters/os/refused.ts";
import { closestWord } from "../../core/kernel/text.ts";
import {
  factNames,
  facts,
  isFactName,
  isFactText,
  sampleFacts,
  unknownFact,
  type FactName,
  type Facts,
} from "../../core/policy/facts.ts";
import { familyAmong } from "../../core/policy/families.ts";
import { assignmentsOf } from "./folder-policy.ts";

/** The first release of a system is the one that it gets by default. */
const releases: readonly Pick<Facts, "system" | "release" | "codename">[] = [
  sampleFacts,
  { system: "debian", release: "11", codename: "bullseye" },
  { system: "debian", release: "13", codename: "trixie" },
  { system: "ubuntu", release: "24.04", codename: "noble" },
  { system: "ubuntu", release: "22.04", codename: "jammy" },
  { system: "ubuntu", release: "20.04", codename: "focal" },
  ...["rocky", "almalinux", "rhel"].map((system) => ({ system, release: "9.4", codename: unknownFact })),
  { system: "amzn", release: "2023", codename: unknownFact },
];

/** `usual` with the typed facts. Facts that belong together change together, so that no Rocky is called bookworm. */
export function chosenFacts(typed: readonly string[], usual: Facts): Facts {
  const given: Partial<Record<FactName, string>> = {};
  for (const [word, text] of assignmentsOf(typed, "--fact release=13")) {
    const name = word.replace(/^envoy\./u, "");
    if (!isFactName(name)) {
      const next = `use ${closestWord(name, factNames) ?? `one of ${factNames.join(", ")}`}`;
      throw new Refused({ code: "BAD_USAGE", message: "A machine has no fact of this name.", value: word, next });
    }
    const value = facts[name].type === "list" ? text.trim().replaceAll(/[\s,]+/gu, " ") : text.trim();
    const isMiscased = ["system", "family", "codename"].includes(name) && value !== value.toLowerCase();
    if (!isFactText(name, value) || isMiscased) {
      const message = `No machine has this value for ${name}. ${facts[name].about}`;
      throw new Refused({ code: "BAD_USAGE", message, value, next: `--fact ${name}=${sampleFacts[name]}` });
    }
    given[name] = value;
  }
  const address = given.addresses === undefined ? usual.address : (/\S+/u.exec(given.addresses)?.[0] ?? unknownFact);
  const addresses = given.address === unknownFact ? "" : (given.address ?? usual.addresses);
  return { ...usual, ...systemFacts(given, usual), address, addresses, ...given };
}

function systemFacts(given: Partial<Facts>, usual: Facts): Partial<Facts> {
  const known = [usual, ...releases.map(completed)];
  const first = (...names: readonly (keyof (typeof known)[number])[]): (typeof known)[number] | undefined =>
    known.find((one) => names.every((name) => (given[name] ?? one[name]) === one[name]));
  return (
    first("system", "family", "release", "major", "codename") ??
    completed({
      system: given.system ?? first("family")?.system ?? unknownFact,
      release: given.release ?? given.major ?? unknownFact,
      codename: unknownFact,
    })
  );
}

function completed({
  system,
  release,
  codename,
}: (typeof releases)[number]): Pick<Facts, "system" | "family" | "release" | "major" | "codename"> {
  return {
    system,
    release,
    codename,
    family: familyAmong([system]) ?? system,
    major: /^\d+/u.exec(release)?.[0] ?? unknownFact,
  };
}
