/** All parts of `vigosim bench`, in the order in which they run. The code of a part is loaded only when it runs. */
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { badKinds } from "../../bench/cloud-kinds.ts";
import type { Report } from "../../bench/figure.ts";
import { topFolder } from "../../host/files.ts";

export type Sizes = Readonly<Record<string, number>>;
type Run<Given> = (report: Report, sizes: Given) => void | Promise<void>;

export interface Part {
  readonly name: string;
  readonly measures: string;
  /** The defaults, which `--size` replaces. */
  readonly sizes: Sizes;
  /**
   * Decides how the process of the part is started:
   * - `simulator`: with V8 tuned as for `vigosim run`
   * - `playing`: also with the larger young generation of the threads that play scenarios
   * - `real`: as Node comes
   * - `checkout`: through tsx, because the part builds on test/support, which is not compiled or shipped
   */
  readonly kind: "simulator" | "playing" | "real" | "checkout";
  /** Why a bare `vigosim bench` leaves the part out. */
  readonly onlyNamed?: string;
  readonly run: Run<Sizes>;
}

export const parts: readonly Part[] = [
  part({
    name: "loop",
    measures: "events a second in the simulator's loop",
    sizes: { runs: 5 },
    kind: "simulator",
    load: async () => (await import("../../bench/loop.ts")).benchLoop,
  }),
  part({
    name: "roster",
    measures: "verifying, merging and comparing 10,000 roster rows",
    sizes: { runs: 7 },
    kind: "simulator",
    load: async () => (await import("../../bench/roster.ts")).benchRoster,
  }),
  part({
    name: "worlds",
    measures: "the speed of eight simulated bolts",
    sizes: { hours: 24, runs: 3 },
    kind: "playing",
    load: async () => (await import("../../bench/worlds.ts")).benchWorlds,
  }),
  part({
    name: "answers",
    measures: "memory, listings and traffic for the copies of 500,000 envoys",
    sizes: { pages: 200, runs: 7 },
    kind: "simulator",
    load: async () => (await import("../../bench/answers.ts")).benchAnswers,
  }),
  part({
    name: "admission",
    measures: "the time until a row has reached all real bolts, in a spanner of 16 and in a larger one",
    sizes: { bolts: 64, rows: 100 },
    kind: "real",
    load: async () => (await import("./admission.ts")).benchAdmission,
  }),
  part({
    name: "agents",
    measures: "a real server's processor time for a check-in, and its memory for an agent",
    sizes: { agents: 1_000 },
    kind: "real",
    load: async () => (await import("./agents.ts")).benchAgents,
  }),
  part({
    name: "soak",
    measures: "a real server under a steady rate of check-ins a second, and under overload",
    sizes: { minutes: 1, rate: 1_000 },
    kind: "real",
    load: async () => (await import("./soak.ts")).benchSoak,
  }),
  part({
    name: "power-cut",
    measures: "the return of all agents of a real server after a power cut, and after its restart",
    sizes: { agents: 30_000 },
    kind: "real",
    onlyNamed: "it takes more than ten minutes",
    load: async () => (await import("./power-cut.ts")).benchPowerCut,
  }),
  part({
    name: "herd",
    measures: "the return of all agents of a real server in one moment, with the spread switched off",
    sizes: { agents: 10_000 },
    kind: "real",
    onlyNamed: "it takes minutes",
    load: async () => (await import("./power-cut.ts")).benchHerd,
  }),
  part({
    name: "herd-simulated",
    measures: "the same in the simulator, on a bolt with this speed in percent",
    sizes: { agents: 10_000, speed: 100 },
    kind: "playing",
    onlyNamed: "it is the counterpart of herd",
    load: async () => (await import("../../bench/worlds.ts")).benchSimulatedHerd,
  }),
  part({
    name: "costs",
    measures: "a real server's processor time for each kind of work that takes time in the simulator",
    sizes: { agents: 1_000 },
    kind: "real",
    onlyNamed: "it is for the setting bolts.costs of scenarios",
    load: async () => (await import("./costs.ts")).benchCosts,
  }),
  part({
    name: "policy-size",
    measures: "the real programs with a policy of 1,000 resources, and with a multiple of it",
    sizes: { times: 10 },
    kind: "real",
    onlyNamed: "it takes minutes",
    load: async () => (await import("./policy-size.ts")).benchPolicySize,
  }),
  part({
    name: "aged",
    measures: "a start, a join, and a publish before and after a failover, on real servers with so many versions",
    sizes: { versions: 10_000, canaries: 3, failover: 200, runs: 5 },
    kind: "real",
    onlyNamed: "it takes minutes",
    load: async () => (await import("./aged.ts")).benchAged,
  }),
  part({
    name: "rollouts",
    measures: "how many good versions everyday noise stops, and how many machines bad ones harm, in two fleets",
    sizes: { small: 30, large: 300, good: 30, bad: 5, seed: 1 },
    kind: "playing",
    onlyNamed: "it takes minutes",
    load: async () => (await import("../../bench/rollouts.ts")).benchRollouts,
  }),
  part({
    name: "cloud-days",
    measures: "how many good versions finish unaided in an autoscaled fleet; spot=1 for more churn, day=N for one day",
    sizes: { good: 30, seed: 1, bolts: 1, spot: 0, day: 0 },
    kind: "playing",
    onlyNamed: "it belongs with rollouts",
    load: async () => (await import("../../bench/cloud-days.ts")).benchCloudDays,
  }),
  part({
    name: "cloud-harms",
    measures: "how many machines bad versions harm in that fleet; KIND=N tries only that kind, N times",
    sizes: {
      tries: 3,
      seed: 1,
      bolts: 1,
      spot: 0,
      ...Object.fromEntries(Object.keys(badKinds).map((kind) => [kind, 0])),
    },
    kind: "playing",
    onlyNamed: "it belongs with rollouts",
    load: async () => (await import("../../bench/cloud-harms.ts")).benchCloudHarms,
  }),
  part({
    name: "halt",
    measures: "the time until all real servers know of the halt of a rollout",
    sizes: { bolts: 16, halts: 32 },
    kind: "real",
    onlyNamed: "it starts a process for each bolt",
    load: async () => (await import("./halt.ts")).benchHalt,
  }),
  part({
    name: "rollback",
    measures: "the time until a rollback has reached all connected agents of a real server",
    sizes: { agents: 15_000 },
    kind: "real",
    onlyNamed: "it takes minutes",
    load: async () => (await import("./rollback.ts")).benchRollback,
  }),
  part({
    name: "serf",
    measures: "five real bolts beside Serf: what they cost when idle, and how soon they notice and heal a split",
    sizes: { rounds: 5, split: 60, idle: 60 },
    kind: "real",
    onlyNamed: "it takes eight minutes, and needs root, serf and nft",
    load: async () => (await import("./serf.ts")).benchSerf,
  }),
  part({
    name: "two-worlds",
    measures: "five simulated bolts beside five real ones: noticing a split, its heal, and writes under loss",
    sizes: { rounds: 1 },
    kind: "real",
    onlyNamed: "it takes six minutes, and needs root",
    load: async () => (await import("./two-worlds.ts")).benchTwoWorlds,
  }),
  part({
    name: "wan",
    measures: "real bolts and agents on slow, distant and lossy lines, beside curl; trial=N for one of the seven",
    sizes: { trial: 0, runs: 3 },
    kind: "real",
    onlyNamed: "it takes six minutes, and needs root and curl",
    load: async () => (await import("./wan.ts")).benchWan,
  }),
  checkoutPart("store", "commits and starts of the SQLite store", { commits: 4_000 }),
  checkoutPart(
    "pages",
    "the web pages of a large spanner",
    { envoys: 100_000, others: 200_000, agents: 1_000, seconds: 60 },
    "Chromium",
  ),
  checkoutPart(
    "playground",
    "the size of the playground, its first picture, and its frames with 200 machines",
    { runs: 5 },
    "Chromium",
  ),
  checkoutPart("agent", "the agent beside CFEngine and Puppet", { turns: 7, runs: 60 }, "root and cf-agent"),
];

/** The source of a part of the kind `checkout`. */
export function checkoutFile(name: string): string {
  return join(topFolder(), "test", "bench", `${name}.bench.ts`);
}

/** Lets the compiler check that the part declares every size that its code reads. */
function part<Given extends Sizes>(
  declared: Omit<Part, "run"> & { readonly sizes: Given; readonly load: () => Promise<Run<NoInfer<Given>>> },
): Part {
  const sizes: Given = declared.sizes;
  return { ...declared, run: async (report, given) => (await declared.load())(report, { ...sizes, ...given }) };
}

function checkoutPart(name: string, measures: string, sizes: Sizes, alsoNeeds?: string): Part {
  const onlyNamed = `it needs a checkout${alsoNeeds === undefined ? "" : `, ${alsoNeeds}`}`;
  const load = async (): Promise<Run<Sizes>> =>
    ((await import(pathToFileURL(checkoutFile(name)).href)) as { readonly bench: Run<Sizes> }).bench;
  return part({ name, measures, sizes, kind: "checkout", onlyNamed, load });
}
