/**
 * Generates a random scenario from a seed: a world comes about, events follow, and at the end all faults are over and
 * an operator repairs what needs him and takes the spanner through an exercise.
 */
import type { z } from "zod";
import { parseDuration } from "../../src/adapters/yaml/units.ts";
import { contentText } from "../scenario/content-text.ts";
import { scenarioSchema, type Scenario } from "../scenario/grammar.ts";
import { loadScenario } from "../scenario/load.ts";
import { Actors } from "./actors.ts";
import { carelessOrders } from "./careless-operator.ts";
import { cloudDay } from "./cloud-day.ts";
import { convergenceScenario } from "./convergence/scenario.ts";
import { withDryRuns } from "./dry-run-events.ts";
import { ScenarioRandom } from "./scenario-random.ts";
import { admissions, enrollments, growth, pastOfGrowth } from "./first-steps.ts";
import { lastingFaults } from "./lasting-faults.ts";
import { processEvents } from "./process-events.ts";
import { momentText, type EventGenerator, type EventGroup, type GeneratorContext } from "./event-group.ts";
import { ifItFits, nextGroup, someOf } from "./swarm.ts";
import { agentFaults, networkFaults, serverFaults } from "./temporary-faults.ts";
import type { ThemePlan } from "./theme.ts";
import { drawMix, type Topic } from "./topics.ts";
import { drawWorld, usualIntervals, type BoltSettings, type RunSettings } from "./world-plan.ts";
import { disastersIn, remainsOf, surplusDisasters, type Tier } from "./tiers.ts";
import { ordinaryDay } from "./ordinary-day.ts";
import { lastingFaultUs } from "../play/ending.ts";
import { staleIntervals } from "../world/calm.ts";

export interface GeneratedScenario {
  readonly about: Topic;
  readonly seed: number;
  /** The number of servers; the first `members` of them join before the events. A single server founds nothing. */
  readonly servers: number;
  readonly members: number;
  /** The settings that make a pair or a standalone server. */
  readonly shaping: BoltSettings;
  /** The settings that the seed has drawn, and those of the themes; later ones replace earlier ones. */
  readonly settings: readonly BoltSettings[];
  readonly runSettings: readonly RunSettings[];
  /** Each group is the steps and faults that belong together, such as a crash and its repair. */
  readonly eventGroups: readonly EventGroup[];
  /** A fault that never ends, and what happens beside it. Its times count from the last repair. */
  readonly lastingFault?: EventGroup;
  /** The time for faults: after the admissions, and before the repairs. */
  readonly faultsMs: readonly [begin: number, end: number];
  /** Whether the last repairs end every drain. */
  readonly activates: boolean;
  /** Set when a campaign has added a fault. */
  readonly isAimed?: true;
}

const beginMs = 60_000;

/** The same topic and seed always give the same scenario. */
export function generateScenario(about: Topic, seed: number): GeneratedScenario {
  if (about === "convergence") return convergenceScenario(seed, beginMs);
  if (about === "days") return ordinaryDay(seed, beginMs);
  if (about === "cloud" || about === "scaling") return cloudDay(about, seed, beginMs);
  const random = new ScenarioRandom(seed);
  const { own, others, shape, spares } = drawMix(about, seed, random);
  const { plan: world, shaping, settings, runSettings } = drawWorld(shape, spares, random);
  const actors = new Actors(world.members, world.spares, shape === "pair" ? 1 : random.between(0, world.members - 1));
  const faultsEndMs = beginMs + 1_000 * random.between(30, world.isLarge ? 60 : random.pick([90, 180, 300]));
  const context = { random, actors, world, nowMs: beginMs, faultsEndMs };
  const first = enrollments(context);
  const plans = [...own, ...others].map((theme): ThemePlan => ifItFits(() => theme(context)) ?? { events: [] });
  const lists = plans.flatMap(({ events }, at) => {
    const isOwn = at < own.length;
    const some = someOf(events, random.pick(isOwn ? [100, 100, 60] : [100, 50]), random);
    return isOwn ? [some, some] : [some];
  });
  const drawn = drawEvents(lists, context).map((group) =>
    plans.reduce((varied, { vary }) => vary?.(varied) ?? varied, group),
  );
  const planned = [...plans.flatMap((plan) => plan.groups ?? []), ...drawn];
  const teller = plans.slice(0, own.length).find(({ epilogues }) => epilogues !== undefined);
  const epilogues = teller === undefined ? [] : drawEpilogues(teller, planned, context);
  const ending = own.length > 0 ? plans[0]?.ending : undefined;
  const late = [...epilogues, ...(ending === undefined ? [] : drawEnding(ending, [...planned, ...epilogues], context))];
  const surplus = surplusDisasters(about === "pile-ups" ? [] : [...planned, ...late], disasterPercent(about), random);
  const kept = planned
    .map((group) => (surplus.has(group) ? remainsOf(group) : group))
    .filter(({ length }) => length > 0);
  const careless = carelessOrders(kept, random.pick([0, 0, 15, 50]), context);
  const activates = random.percent(60);
  const groups = [
    ...withDryRuns([...first, ...kept, ...careless], random),
    ...late.filter((group) => !surplus.has(group)),
  ];
  for (const event of plans.flatMap(({ lastStep }) => lastStep ?? []))
    groups.push([{ atMs: contextAfter(groups, context).nowMs, event }]);
  const checkin = [...settings, ...plans.map(({ bolts }) => bolts)].findLast((one) => one?.checkin !== undefined);
  const checkinMs = longestMs(checkin ?? usualIntervals, "checkin");
  const drawnSettings = [
    ...settings,
    ...plans.flatMap((plan) => [plan.bolts ?? [], plan.boltsFor?.(groups, checkinMs) ?? []].flat()),
    ...drawKeep(groups, context),
  ];
  // This is drawn last, so it shifts no other draw.
  const past = about === "basic" ? [] : pastOfGrowth(groups, context);
  return {
    about,
    seed,
    servers: actors.servers.length,
    members: world.members,
    shaping,
    settings: [...drawnSettings, ...drawKeep(past, context)],
    runSettings: [...runSettings, ...plans.flatMap((plan) => plan.run ?? [])],
    faultsMs: [beginMs, faultsEndMs],
    activates,
    eventGroups: about === "basic" ? groups : [...groups, ...past, ...signOutsIn(groups)],
  };
}

/** Whoever signs in is signed out at all bolts. This draws nothing, so it shifts no other draw. */
function signOutsIn(groups: readonly EventGroup[]): EventGroup[] {
  return groups
    .flat()
    .flatMap(({ atMs, event }): EventGroup[] =>
      "do" in event && event.do === "sign-in" ? [[{ atMs, event: { do: "end-sign-ins", on: event.on } }]] : [],
    );
}

/** Where many versions are published, most bolts keep more than usual. This is drawn after the events, so it shifts none. */
function drawKeep(groups: readonly EventGroup[], { random, actors }: GeneratorContext): BoltSettings[] {
  const publishes = groups.flat().filter(({ event }) => "do" in event && event.do.startsWith("publish"));
  if (publishes.length < 15 || random.percent(25)) return [];
  return [
    { each: Object.fromEntries(actors.servers.map(({ name }) => [name, { keep: random.pick([20, 22, 25, 100]) }])) },
  ];
}

/** Of the scenarios that have drawn disasters, the share that keeps one. */
function disasterPercent(about: Topic): number {
  return about === "releases" ? 0 : about === "damage" ? 100 : 70;
}

export function tierOf({ about, eventGroups }: GeneratedScenario): Tier {
  if (about === "releases") return "mixed";
  if (about === "pile-ups") return "pile-up";
  return eventGroups.some((group) => disastersIn(group) > 0) ? "disaster" : "ordinary";
}

/** Some of the stories or none. The first begins when the bolts have had time to recover from the faults. */
function drawEpilogues(
  { epilogues = [], epilogueCount = 1 }: ThemePlan,
  before: readonly EventGroup[],
  context: GeneratorContext,
): EventGroup[] {
  const { random, world } = context;
  if (world.isLarge || random.percent(50)) return [];
  const told: EventGroup[] = [];
  for (let count = 0; count < epilogueCount; count++) {
    const group = ifItFits(() => random.pick(epilogues)(contextAfter([...before, ...told], context)));
    if (group !== null) told.push(group);
  }
  return told;
}

function drawEnding(ending: EventGenerator, before: readonly EventGroup[], context: GeneratorContext): EventGroup[] {
  if (context.world.isLarge || !context.random.percent(20)) return [];
  const group = ifItFits(() => ending(contextAfter(before, context)));
  return group === null ? [] : [group];
}

function contextAfter(groups: readonly EventGroup[], context: GeneratorContext): GeneratorContext {
  const nowMs = 5_000 + Math.max(context.faultsEndMs + 30_000, ...groups.flat().map(({ atMs }) => atMs));
  return { ...context, nowMs, faultsEndMs: nowMs + 120_000 };
}

/** The events between `nowMs` and the end of the faults: about a third are faults that belong to no theme. */
function drawEvents(ofThemes: readonly (readonly EventGenerator[])[], context: GeneratorContext): EventGroup[] {
  const { random, actors, world, faultsEndMs } = context;
  const some = (all: readonly EventGenerator[], runs: number): EventGenerator[][] =>
    random.percent(runs) ? [someOf(all, random.pick([20, 50, 100]), random)] : [];
  const faults = [
    ...some(networkFaults, 85),
    ...some(serverFaults, 85),
    ...some(agentFaults, 20),
    ...some(lastingFaults, 25),
    ...some(processEvents, 12),
  ];
  const themes = ofThemes.filter(({ length }) => length > 0);
  const faultPercent = themes.length === 0 ? 100 : random.pick([15, 35, 50]);
  const pace = random.pick(world.shape === "pair" ? [2, 4] : [1, 2, 4]);
  let growsMs = world.shape === "single" && random.percent(50) ? random.between(beginMs, faultsEndMs) : Infinity;
  const groups: EventGroup[] = [];
  for (let nowMs = beginMs; nowMs < faultsEndMs; nowMs += 1 + Math.floor(pauseMs(random) / pace)) {
    if (nowMs >= growsMs) {
      groups.push(growth(actors, nowMs));
      growsMs = Infinity;
    }
    const group = nextGroup(random.percent(faultPercent) ? faults : themes, { ...context, nowMs });
    if (group !== null) groups.push(group);
  }
  return groups;
}

/** The pause before the next events: often short, sometimes long enough to recover. */
function pauseMs(random: ScenarioRandom): number {
  const kind = random.between(1, 10);
  if (kind <= 4) return random.between(0, random.pick([100, 1_500]));
  return kind <= 8 ? random.between(1_000, 15_000) : random.between(15_000, 90_000);
}

/** The settings of all servers. Those of single servers are merged too, as far as these exist. */
function merged({ servers, shaping, settings }: GeneratedScenario): BoltSettings {
  const each: NonNullable<BoltSettings["each"]> = {};
  for (const [name, own] of [...settings, shaping].flatMap((one) => Object.entries(one.each ?? {})))
    if (Number(name.slice(1)) <= servers) each[name] = { ...each[name], ...own };
  return { ...settings.reduce<BoltSettings>((all, one) => ({ ...all, ...one }), usualIntervals), each };
}

/** The longest interval of this name that any server has; 0 if none sets it. */
function longestMs(bolts: BoltSettings, name: "tier1" | "stale_after" | "checkin"): number {
  const all: Partial<Record<typeof name, string | undefined>>[] = [bolts, ...Object.values(bolts.each ?? {})];
  return Math.max(...all.map((one) => (parseDuration(one[name] ?? "0s") ?? 0) / 1_000));
}

/**
 * Three rounds of repairs, since one repair may need another first. They begin when the last planned step is over and
 * a bolt that is off has become stale.
 */
function repairs({ eventGroups, faultsMs, activates }: GeneratedScenario, bolts: BoltSettings): EventGroup {
  const staleMs = Math.max(longestMs(bolts, "stale_after"), staleIntervals * longestMs(bolts, "tier1"));
  const firstMs = Math.max(faultsMs[1] + Math.max(staleMs, 30_000), ...eventGroups.flat().map(({ atMs }) => atMs));
  return [5_000, 20_000, 35_000].map((ms) => ({ atMs: firstMs + ms, event: { do: "repair", activate: activates } }));
}

/**
 * After two failures of its disk a bolt waits a minute before it restarts (SV-33), and its agents are told to wait half
 * a minute. News then takes up to eight heartbeats, and an agent finds its bolt within four check-ins.
 */
export function settleMs(bolts: BoltSettings): number {
  return 90_000 + 8 * longestMs(bolts, "tier1") + 4 * longestMs(bolts, "checkin");
}

/** The scenario as plain data, in the form of a file. */
export function fileContent(generated: GeneratedScenario): z.input<typeof scenarioSchema> {
  const { about, seed, servers, members, eventGroups: groups } = generated;
  const bolts = merged(generated);
  const isSingle = members === 1 && bolts.each?.["b1"]?.standalone === true;
  const rounds = repairs(generated, bolts);
  const repairedMs = Math.max(...rounds.map(({ atMs }) => atMs));
  const lasting = (generated.lastingFault ?? []).map(({ atMs, event }) => ({ atMs: repairedMs + atMs, event }));
  const steps = [...(isSingle ? [] : admissions(members, groups)), ...groups.flat(), ...rounds, ...lasting];
  return {
    name: `fuzz ${about} ${seed}`,
    seed,
    ...generated.runSettings.reduce((all, one) => ({ ...all, ...one }), {}),
    bolts: { count: servers, ...bolts },
    allow_refusals: true,
    settle: momentText(Math.max(settleMs(bolts), lasting.length === 0 ? 0 : lastingFaultUs / 1_000)),
    steps: steps.toSorted((a, b) => a.atMs - b.atMs).map(({ atMs, event }) => ({ at: momentText(atMs), ...event })),
    // Without a spanner every order is rightly refused, and the run would pass without having tried anything.
    ...(!isSingle && { expect: [{ at: "19s", expect: { noted: members > 1 ? "joined" : "founded" } }] }),
    exercise:
      seed % 3 === 0
        ? ["repair", "list", "drain", "away", "enroll", "publish", "push", "remove", "list", "doctor", "back", "list"]
        : ["repair", "list", "enroll", "publish", "push", "drain", "remove", "list", "doctor"],
    ...(about === "pile-ups" && { pile_up: true }),
  };
}

/**
 * The text of a scenario file that plays the same run, or that has the smaller `content`. `remark` is a further line of
 * its comment.
 */
export function scenarioText(generated: GeneratedScenario, remark?: string, content = fileContent(generated)): string {
  const { about, seed } = generated;
  const aimed = generated.isAimed === true ? ", with one more fault by vigosim campaign" : "";
  const madeBy = `Made by: vigosim fuzz --about ${about} --seed ${seed}${aimed}`;
  return contentText(content, remark === undefined ? madeBy : `${madeBy}\n ${remark}`);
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
