/**
 * Generates a random scenario from a seed: a spanner is founded, events follow, and at the end all faults are over.
 * The scenario is fair, which means that any violation in it is a bug in the bolts.
 */
import { Document, visit } from "yaml";
import { scenarioSchema, type Scenario } from "../scenario/grammar.ts";
import { loadScenario } from "../scenario/load.ts";
import { Actors } from "./actors.ts";
import { withDryRuns } from "./dry-run-events.ts";
import { ScenarioRandom } from "./scenario-random.ts";
import { fleetTheme } from "./fleet-events.ts";
import { invitesTheme } from "./invite-events.ts";
import { inviteOf, membershipTheme } from "./membership-events.ts";
import { policyTheme } from "./policy-events.ts";
import { momentText, type EventGroup, type TimedEvent } from "./event-group.ts";
import { standbyWorld, type Setup } from "./standby-world.ts";
import { temporaryFaults } from "./temporary-faults.ts";
import type { Theme, ThemePlan } from "./theme.ts";
import { authorsTheme } from "./themes/authors.ts";
import { claimsTheme } from "./themes/claims.ts";
import { enrollmentTheme } from "./themes/enrollment.ts";
import { readsTheme } from "./themes/reads.ts";
import { upgradesTheme } from "./themes/upgrades.ts";

/** The themes of each topic; temporary faults belong to all of them. */
const themesByTopic = {
  membership: [membershipTheme],
  fleet: [fleetTheme],
  policy: [policyTheme],
  invites: [invitesTheme],
  all: [membershipTheme, fleetTheme, fleetTheme, policyTheme],
  authors: [authorsTheme],
  enrollment: [enrollmentTheme, fleetTheme],
  claims: [claimsTheme, membershipTheme],
  reads: [readsTheme, fleetTheme, policyTheme],
  upgrades: [upgradesTheme, fleetTheme],
} as const satisfies Readonly<Record<string, readonly Theme[]>>;

export type Topic = keyof typeof themesByTopic | "standby";
export const topics = [...Object.keys(themesByTopic), "standby"] as Topic[];

export interface GeneratedScenario {
  readonly about: Topic;
  readonly seed: number;
  /** The number of servers; the first `members` of them join before the events. */
  readonly servers: number;
  readonly members: number;
  /** Settings and first steps that replace the usual admissions. The topic `standby` has them. */
  readonly setup?: Setup;
  /** The settings that the themes ask for; later ones replace earlier ones. */
  readonly settings?: readonly NonNullable<ThemePlan["bolts"]>[];
  /** Each group is the steps and faults that belong together, such as a crash and its repair. */
  readonly eventGroups: readonly EventGroup[];
  /** The time for faults: after the admissions, and before the repairs. */
  readonly faultsMs: readonly [begin: number, end: number];
  /** Set when a campaign has added a fault. */
  readonly isAimed?: true;
}

const beginMs = 60_000;

/** The same topic and seed always give the same scenario. */
export function generateScenario(about: Topic, seed: number): GeneratedScenario {
  const random = new ScenarioRandom(seed);
  const generated = generateWorld(about, seed, random);
  return { ...generated, eventGroups: withDryRuns(generated.eventGroups, random) };
}

function generateWorld(about: Topic, seed: number, random: ScenarioRandom): GeneratedScenario {
  if (about === "standby") return { about, seed, ...standbyWorld(random) };
  const members = random.between(3, 5);
  const spares = ["membership", "all", "claims"].includes(about) ? random.between(0, 2) : about === "invites" ? 4 : 0;
  const actors = new Actors(members, spares, random.between(0, members - 1));
  const faultsEndMs = beginMs + 1_000 * random.between(30, 400);
  const groups = about === "membership" || about === "invites" ? [] : enrollments(actors, random);
  const plans = themesByTopic[about].map((theme) => theme({ random, actors, nowMs: beginMs, faultsEndMs }));
  const kinds = [temporaryFaults, ...plans.map(({ events }) => events).filter(({ length }) => length > 0)];
  groups.push(...plans.flatMap((plan) => plan.groups ?? []));
  for (let nowMs = beginMs; nowMs < faultsEndMs; nowMs += pauseMs(random)) {
    const events = random.pick(random.pick(kinds))({ random, actors, nowMs, faultsEndMs });
    if (events !== null) groups.push(events);
  }
  return {
    about,
    seed,
    servers: actors.servers.length,
    members,
    settings: plans.map((plan) => plan.bolts ?? {}),
    eventGroups: groups,
    faultsMs: [beginMs, faultsEndMs],
  };
}

/** Enrolls one to three envoys at each member. */
function enrollments({ servers, envoys: known }: Actors, random: ScenarioRandom): EventGroup[] {
  return servers
    .filter(({ phase }) => phase === "member")
    .map(({ name }, at) => {
      const envoys = random.between(1, 3);
      for (let number = 1; number <= envoys; number++) known.set(`web${number}.${name}.example.com`, name);
      const event = { do: "enrol", on: name, envoys, hostname: `web{n}.${name}.example.com` } as const;
      return [{ atMs: 30_000 + 1_000 * at, event }];
    });
}

/** The pause before the next events: often short, sometimes long enough to recover. */
function pauseMs(random: ScenarioRandom): number {
  const kind = random.between(1, 10);
  if (kind <= 4) return random.between(0, 1_500);
  return 1_000 * (kind <= 8 ? random.between(1, 15) : random.between(15, 90));
}

/** The founding and the admissions. A bolt that loses its disk later gets an invite of its own, to use again. */
function admissions({ members, eventGroups: groups }: GeneratedScenario): EventGroup {
  const joiners = Array.from({ length: members - 1 }, (_, at) => `b${at + 2}`);
  const emptied = new Set(
    groups.flat().flatMap(({ event }) => ("fault" in event && event.fault === "wipe" ? event.bolt : [])),
  );
  const others = joiners.filter((bolt) => !emptied.has(bolt));
  const founded: TimedEvent = { atMs: 0, event: { do: "found", on: "b1" } };
  const admitted: TimedEvent = { atMs: 2_000, event: { do: "admit", bolts: others, by: "b1" } };
  const invited = joiners.flatMap((bolt): TimedEvent[] => {
    if (!emptied.has(bolt)) return [];
    return [
      { atMs: 5_000, event: { do: "invite", on: "b1", as: inviteOf(bolt) } },
      { atMs: 6_000, event: { do: "join", bolt, with: inviteOf(bolt) } },
    ];
  });
  return [founded, ...(others.length > 0 ? [admitted] : []), ...invited];
}

function merged(settings: NonNullable<GeneratedScenario["settings"]>): object {
  const each: Record<string, object> = {};
  for (const [name, own] of settings.flatMap((one) => Object.entries(one.each ?? {})))
    each[name] = { ...each[name], ...own };
  return { ...settings.reduce((all, one) => ({ ...all, ...one }), {}), each };
}

function fileContent(generated: GeneratedScenario): object {
  const { about, seed, servers, setup, eventGroups: groups } = generated;
  const steps = [...(setup?.steps ?? admissions(generated)), ...groups.flat()].toSorted((a, b) => a.atMs - b.atMs);
  return {
    name: `fuzz ${about} ${seed}`,
    seed,
    bolts: {
      count: servers,
      tier1: "5s",
      tier2: "1m",
      checkin: "10s",
      ...merged(generated.settings ?? []),
      ...(setup && { each: setup.each }),
    },
    ...(setup && { settle: setup.settle }),
    steps: steps.map(({ atMs, event }) => ({ at: momentText(atMs), ...event })),
  };
}

/** The text of a scenario file that plays the same run. */
export function scenarioText(generated: GeneratedScenario): string {
  const { about, seed } = generated;
  const document = new Document(fileContent(generated));
  document.commentBefore = ` Made by: vigosim fuzz --about ${about} --seed ${seed}`;
  if (generated.isAimed === true) document.commentBefore += ", with one more fault by vigosim campaign";
  // Each step has a line of its own, as in files written by hand.
  visit(document, {
    Map: (_key, node, path) => {
      node.flow = path.length > 1;
    },
  });
  return document.toString({ lineWidth: 0, flowCollectionPadding: false });
}

/** Loads it with all checks of a file. Null when it is invalid: shrinking may remove a step that another refers to. */
export function loadShrunk(generated: GeneratedScenario): Scenario | null {
  const loaded = loadScenario(scenarioText(generated), "generated.yaml");
  return loaded.ok ? loaded.scenario : null;
}

/** Loads it without writing and parsing its text, which would cost a tenth of a run. */
export function loadGenerated(generated: GeneratedScenario): Scenario {
  return scenarioSchema.parse(fileContent(generated));
}
