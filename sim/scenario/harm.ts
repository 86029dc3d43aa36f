/** The field `harm` of a publish: which states of resources harm the machines that have them, and how. */
import { z } from "zod";
import { durationText } from "../../src/adapters/yaml/units.ts";
import { memoized } from "../../src/core/kernel/collections.ts";
import { tokenPatternOf } from "../../src/core/pattern/ephemeral.ts";
import { matches, parsePattern } from "../../src/core/pattern/glob.ts";
import { parseHostname, type Hostname } from "../../src/core/pattern/hostname.ts";
import type { Facts } from "../../src/core/policy/facts.ts";
import { LineTable } from "../../src/core/policy/line-table.ts";
import { lineResources } from "../../src/core/policy/live.ts";
import type { Policy, PolicyLine } from "../../src/core/policy/policy.ts";
import { resourceId, type Resource } from "../../src/core/policy/resource.ts";
import { harmKinds } from "../world/harms.ts";
import { stateOf } from "../world/machine.ts";
import { perMillion, span } from "./fields.ts";
import { textsOn } from "./machine-texts.ts";
import type { Simulator } from "./steps/operator.ts";
import { hasConditions, withoutCondition } from "../../src/core/policy/conditions/selection.ts";
import { entityOf, randomStreams } from "../world/sim-random.ts";
import { micros } from "../../src/core/kernel/time.ts";

const resource = z.string().max(512);

/** To a machine and to the oracles, `gets-replaced` is a way of being powered off. */
const deeds = [...harmKinds, "gets-replaced"] as const;

const oneHarm = z.strictObject({
  does: z
    .enum(deeds)
    .describe(
      "The resource fails, cuts the machine off, has its service started in each run, or powers it off. " +
        "With gets-replaced, the cloud ends the machine if that is ephemeral.",
    ),
  resource: resource.optional().describe("The id of the harmful resource."),
  contains: z.string().min(1).max(2_000).optional().describe("Any state with this text is harmful, in any version."),
  after: span("0s", "30d").prefault("0s").describe("How long the state is on a machine before it does harm."),
  envoys: z.string().max(300).default("*").describe("The machines that it harms, as a pattern."),
  machines: perMillion.optional().describe("The share of those that it harms; the seed says which."),
  runs: perMillion.optional().describe("The share of the runs that it fails; only with does: fails."),
  first_boot: z.boolean().optional().describe("It harms only machines that have never run a version without it."),
  signs_off: z.boolean().optional().describe("Whether a machine that gets replaced signs off; true unless given."),
  shows_in: resource.optional().describe("The id of the resource that fails or is started, if that is another one."),
});
export type HarmForm = z.output<typeof oneHarm>;

export const harm = z
  .union([oneHarm, z.array(oneHarm).min(1).max(20)])
  .transform((given) => [given].flat())
  .optional()
  .describe(
    `What this version does to machines; one or a list. Each has does (${deeds.join(", ")}), and perhaps ` +
      "resource, contains, after, envoys, machines, runs, first_boot, signs_off and shows_in.",
  );

export function needsService(harms: readonly HarmForm[] = []): boolean {
  return harms.some(({ does }) => does === "restarts");
}

/** It leaves out `contains`, which may quote a secret. */
export function harmText(form: HarmForm): string {
  const { does, resource: id, after, envoys, machines, runs } = form;
  const how = `${form.signs_off === false ? " without a sign-off" : ""}${form.first_boot === true ? " at first boot" : ""}`;
  const delay = after > 0 ? ` after ${durationText(after)}` : "";
  const some = machines === undefined ? "" : ` on ${machines / 10_000}% of the machines`;
  const often = runs === undefined ? "" : ` in ${runs / 10_000}% of the runs`;
  return `${id === undefined ? "" : `${id} `}${does}${how}${delay}${envoys === "*" ? "" : ` on ${envoys}`}${some}${often}`;
}

/** The states that a policy gives a machine. */
type Given = (hostname: Hostname) => ReadonlySet<string>;

const publishedSoFar = (): Given[] => [];

/**
 * Makes states of this policy harmful from now on. Every step that publishes calls it, since a harm without `contains`
 * strikes only what no earlier step has given a machine. `usualId` is the resource of a harm that names none.
 */
export function declareHarms(
  simulator: Simulator,
  { harm: harms, dry_run: dryRun }: { readonly harm?: readonly HarmForm[] | undefined; readonly dry_run?: unknown },
  policy: Policy,
  usualId?: string,
): void {
  const published = simulator.state(publishedSoFar);
  const own = statesIn(policy);
  const earlier = harms === undefined ? [] : [...published];
  if (dryRun !== true) published.push(own);
  const isNew = (one: Resource, hostname: Hostname): boolean => {
    const isIn = (given: Given): boolean => given(hostname).has(stateOf(one)) || given(hostname).has(openStateOf(one));
    return isIn(own) && !earlier.some(isIn);
  };
  for (const form of harms ?? []) {
    const { does, resource: id, contains, after, envoys, machines, runs, shows_in: showsIn } = form;
    const kind = does === "gets-replaced" ? "powers-off" : does;
    const isProne = machines === undefined ? undefined : someMachines(simulator, machines);
    const pattern = parsePattern(envoys);
    const meant = id ?? (contains === undefined ? usualId : undefined);
    const strikes = (one: Resource, name: string, facts?: Facts): boolean => {
      if (meant !== undefined && resourceId(one) !== meant) return false;
      if (does === "gets-replaced" && tokenPatternOf(name) === null) return false;
      if (isProne?.(name) === false) return false;
      const hostname = parseHostname(name);
      if (!pattern.ok || !hostname.ok || !matches(pattern.value, hostname.value)) return false;
      if (contains === undefined) return isNew(one, hostname.value);
      return textsOn(one, name, simulator.folders, facts).some((text) => text.includes(contains));
    };
    simulator.world.harms.all.push({
      kind,
      isOfFirstBoot: form.first_boot === true,
      signsOff: does === "gets-replaced" && form.signs_off !== false,
      afterUs: after,
      showsIn,
      strikes,
      ...(runs !== undefined && {
        drawRun: (name: string) => drawFailure(simulator, name, runs),
      }),
      ...(kind === "powers-off" && {
        onPlaced: (name: string) => simulator.after(after, () => powerOff(simulator, name)),
      }),
    });
  }
}

/** Chooses each machine with this chance in a million, once and for all. */
function someMachines({ world }: Simulator, share: number): (hostname: string) => boolean {
  const salt = world.random.word(randomStreams.harms, 0);
  return (hostname) => entityOf(hostname, salt) % 1_000_000 < share;
}

/** Like a flake, each such failure is news that has yet to spread. */
function drawFailure({ world }: Simulator, hostname: string, share: number): boolean {
  const fails = world.random.chance(randomStreams.harms, entityOf(hostname), share);
  if (fails) world.calm.disturb({ cause: "resource-fails", scope: "other" }, world.loop.nowUs);
  return fails;
}

function powerOff(simulator: Simulator, hostname: string): void {
  const suffered = simulator.machines(hostname).flatMap(({ machine }) => machine.harms());
  const ending = suffered.filter(({ kind }) => kind === "powers-off");
  const fault = ending.every(({ harm: { signsOff } }) => signsOff) ? "agent-leave" : "agent-crash";
  if (ending.length > 0) simulator.cause({ at: micros(simulator.world.loop.nowUs), fault, envoys: hostname });
}

/** While a machine has yet to decide conditions, the relations that a resource will have there are not known. */
function openStateOf(resource: Resource): string {
  return `open ${stateOf({ ...withoutCondition(resource), dependsOn: [], notify: [] })}`;
}

/** Works out nothing until it is asked, since most runs have no harm. */
function statesIn(policy: Policy): Given {
  let table: LineTable<PolicyLine> | undefined;
  const ofLine = memoized((line: PolicyLine) => {
    const sorted = lineResources(policy, line);
    const resources = sorted.ok ? sorted.resources : [];
    return new Set(resources.map(hasConditions(resources) ? openStateOf : stateOf));
  });
  return (hostname) => {
    const line = (table ??= new LineTable(policy.lines)).find(hostname);
    return line === undefined ? new Set() : ofLine(line);
  };
}
