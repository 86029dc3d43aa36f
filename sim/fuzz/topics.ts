/**
 * Decides which features meet in a random scenario. A topic has a few themes in every seed, and each seed draws further
 * ones independently, so that any feature can meet any other (swarm testing).
 */
import { required } from "../../src/core/kernel/assert.ts";
import { fleetTheme } from "./fleet-events.ts";
import { invitesTheme } from "./invite-events.ts";
import { pileUpTheme } from "./lasting-faults.ts";
import { membershipTheme } from "./membership-events.ts";
import { policyTheme } from "./policy-events.ts";
import { ScenarioRandom } from "./scenario-random.ts";
import { standbyTheme } from "./standby-events.ts";
import type { Theme } from "./theme.ts";
import { failedOverTheme, sickTheme } from "./themes/aftermath.ts";
import { authorsTheme } from "./themes/authors.ts";
import { claimsTheme } from "./themes/claims.ts";
import { cloudTheme } from "./themes/cloud.ts";
import { conditionsTheme } from "./themes/conditions.ts";
import { damageTheme } from "./themes/damage.ts";
import { enrollmentTheme } from "./themes/enrollment.ts";
import { ephemeralTheme } from "./themes/ephemeral.ts";
import { expansionTheme } from "./themes/expansion.ts";
import { freezesTheme } from "./themes/freezes.ts";
import { guardTheme } from "./themes/guard.ts";
import { harmTheme } from "./themes/harm.ts";
import { licensesTheme } from "./themes/licenses.ts";
import { loadTheme } from "./themes/load.ts";
import { noiseTheme } from "./themes/noise.ts";
import { readsTheme } from "./themes/reads.ts";
import { regionsTheme } from "./themes/regions.ts";
import { releasesTheme } from "./themes/releases.ts";
import { restTheme } from "./themes/rest.ts";
import { restoresTheme } from "./themes/restores.ts";
import { rolloutsTheme } from "./themes/rollouts.ts";
import { setBackTheme } from "./themes/set-back.ts";
import { troubleTheme } from "./themes/trouble.ts";
import { upgradesTheme } from "./themes/upgrades.ts";
import type { Shape } from "./world-plan.ts";

/**
 * The percentage of the seeds that draw each theme: in most topics, and in the topic `all`. Only a pair draws the theme
 * `standby`. `basic` draws the first rows.
 */
const weights: readonly (readonly [theme: Theme, usually: number, inAll: number])[] = [
  [membershipTheme, 12, 45],
  [fleetTheme, 12, 45],
  [policyTheme, 12, 45],
  [invitesTheme, 12, 45],
  [authorsTheme, 12, 45],
  [enrollmentTheme, 12, 45],
  [claimsTheme, 12, 45],
  [readsTheme, 12, 45],
  [upgradesTheme, 12, 45],
  [standbyTheme, 75, 75],
  [troubleTheme, 12, 45],
  [ephemeralTheme, 25, 45],
  [noiseTheme, 20, 30],
  [rolloutsTheme, 10, 30],
  [freezesTheme, 8, 30],
  [restoresTheme, 10, 20],
  [licensesTheme, 5, 20],
  [guardTheme, 4, 15],
  [harmTheme, 6, 20],
  [loadTheme, 5, 15],
  [damageTheme, 6, 20],
  [conditionsTheme, 6, 20],
  [expansionTheme, 6, 20],
];

/** Add a new theme here. These have random numbers of their own, so the seeds that lack them stay as they are. */
const laterWeights: typeof weights = [
  [cloudTheme, 10, 25],
  [regionsTheme, 6, 20],
  [restTheme, 10, 30],
  [sickTheme, 30, 40],
  [failedOverTheme, 12, 20],
  [setBackTheme, 20, 30],
];

/** The later themes that mixed releases meet. */
const mixedWeights: typeof weights = [[restTheme, 20, 20]];

/** The themes that each topic always has. */
const themesByTopic = {
  membership: [membershipTheme],
  fleet: [fleetTheme],
  policy: [policyTheme],
  invites: [invitesTheme],
  all: [],
  authors: [authorsTheme],
  enrollment: [enrollmentTheme, fleetTheme],
  claims: [claimsTheme, membershipTheme],
  reads: [readsTheme, fleetTheme, policyTheme],
  upgrades: [upgradesTheme],
  standby: [standbyTheme],
  trouble: [troubleTheme],
  rollouts: [rolloutsTheme, fleetTheme],
  guard: [guardTheme],
  harm: [harmTheme, policyTheme],
  load: [loadTheme, fleetTheme],
  releases: [releasesTheme, fleetTheme, policyTheme],
  damage: [damageTheme],
  freezes: [freezesTheme, rolloutsTheme, fleetTheme],
  conditions: [conditionsTheme, policyTheme],
  expansion: [expansionTheme, policyTheme],
  regions: [regionsTheme, policyTheme],
  "pile-ups": [pileUpTheme],
} as const satisfies Readonly<Record<string, readonly Theme[]>>;

/** These draw no themes, and nobody tends their rollouts, so that the oracles can demand most. */
const quietTopics = ["days", "cloud", "scaling"] as const;
export type QuietTopic = (typeof quietTopics)[number];

type ThemedTopic = keyof typeof themesByTopic;
export type Topic = ThemedTopic | QuietTopic | "convergence" | "basic";
const themedTopics = Object.keys(themesByTopic) as ThemedTopic[];
export const allTopics: Topic[] = [...themedTopics, ...quietTopics, "convergence", "basic"];
/** The topics to which a pile-up adds its disasters. */
const piledTopics = themedTopics.filter((topic) => topic !== "releases" && topic !== "pile-ups");
/** The topics that take turns unless some are named. They need no git history, and hold one disaster at most. */
export const topics: Topic[] = [...piledTopics, ...quietTopics];

/** The topic `basic` plays the first topics in turn, with the first themes only. */
const basic = { topics: themedTopics.slice(0, 12), weights: weights.slice(0, 11) };
/** The themes that need a spanner that other servers can join. */
const ofMembers: ReadonlySet<Theme> = new Set([membershipTheme, invitesTheme, claimsTheme]);

/** The themes of one scenario, and what they need of its world. */
interface Mix {
  /** Those of its topic. */
  readonly own: readonly Theme[];
  readonly others: readonly Theme[];
  readonly shape: Shape;
  /** The number of servers that may join later. */
  readonly spares: number;
}

export function drawMix(about: ThemedTopic | "basic", seed: number, random: ScenarioRandom): Mix {
  const topic = about === "basic" ? required(basic.topics[seed % basic.topics.length], "a seed is no index") : about;
  const own: readonly Theme[] = [
    ...(topic === "pile-ups" ? themesByTopic[random.pick(piledTopics)] : []),
    ...themesByTopic[topic],
  ];
  const shape = drawShape(own, random);
  const draw = (rows: typeof weights, lots: ScenarioRandom): Theme[] =>
    rows
      .filter(([theme]) => !own.includes(theme) && (theme !== standbyTheme || shape === "pair"))
      .flatMap(([theme, usually, inAll]) => (lots.percent(topic === "all" ? inAll : usually) ? [theme] : []));
  const [first, later] =
    about === "basic"
      ? [basic.weights, []]
      : about === "releases"
        ? [basic.weights, mixedWeights]
        : [weights, laterWeights];
  const others = [...draw(first, random), ...draw(later, new ScenarioRandom(~seed))];
  const themes = [...own, ...others];
  const spares = themes.includes(invitesTheme) ? 3 : themes.includes(membershipTheme) ? random.between(0, 2) : 0;
  return { own, others, shape, spares };
}

function drawShape(own: readonly Theme[], random: ScenarioRandom): Shape {
  if (own.includes(standbyTheme)) return "pair";
  if (random.percent(own.some((theme) => ofMembers.has(theme)) ? 4 : 12)) return "single";
  return random.percent(25) ? "pair" : "spanner";
}
