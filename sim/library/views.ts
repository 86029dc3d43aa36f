/** What users of the library see of a run: copies of its state as plain data, which hold nothing of the simulator. */
import { z } from "zod";
import { findingSchema, statusSchema } from "../../src/adapters/status/status-json.ts";
import { durationText } from "../../src/adapters/yaml/units.ts";
import { statusOfRun, type Run as AgentRun } from "../../src/core/fleet-model/run.ts";
import { required } from "../../src/core/kernel/assert.ts";
import { memoizedByText } from "../../src/core/kernel/collections.ts";
import { closestWord, sanitizeForTerminal } from "../../src/core/kernel/text.ts";
import { micros } from "../../src/core/kernel/time.ts";
import { matches, parsePattern } from "../../src/core/pattern/glob.ts";
import { parseHostname } from "../../src/core/pattern/hostname.ts";
import { isAbsent } from "../../src/core/policy/merge.ts";
import { kinds } from "../../src/core/policy/resource.ts";
import { servingBolts } from "../invariants/placements.ts";
import { statesIn } from "../scenario/expectations.ts";
import type { Scenario } from "../scenario/grammar.ts";
import { Hostnames } from "../scenario/hostnames.ts";
import { isLoadState, type LoadState } from "../scenario/load-forms.ts";
import { needsLoadWatch } from "../scenario/load-watch.ts";
import { textsOn } from "../scenario/machine-texts.ts";
import { observe } from "../play/observe.ts";
import type { Folders } from "../scenario/publish.ts";
import { holds } from "../scenario/state-check.ts";
import { checksOf } from "../world/doctor.ts";
import type { SimEnvoy } from "../world/envoy.ts";
import type { SimProcess } from "../world/process.ts";
import type { SimWorld } from "../world/world.ts";
import { libraryAnswer } from "../scenario/spellings.ts";
import type { Course } from "./course.ts";
import { argument, simError, wrongCall } from "./misuse.ts";
import { jsonLine } from "../../src/adapters/terminal/output-formats.ts";
import { playUntil } from "../play/play.ts";
import { answersOf, questionOf } from "../report/questions.ts";
import { endOf } from "../scenario/bounds.ts";
import { scriptOf } from "./script.ts";
import type { Bolt, Machine, Order, Resource, Run, SimError, World } from "./surface.ts";

const text = z.string();
const resourceId = text.refine((id) => kinds.some(({ name }) => id.startsWith(`${name} `)), {
  error: "The id of a resource begins with its kind, as in file /etc/motd.",
});
/** An oracle asks for the same few states again and again, and checking one checks the whole scenario. */
const statesKept = 1_000;

export function worldOf(course: Course): World {
  const world = (): SimWorld => course.playing.run.world;
  const loadedState = memoizedByText(statesKept, (json) => {
    const { content } = course.script;
    const { expect = [] } = content;
    // A run may be played beyond its end.
    const beyondUs = Math.max(0, course.nowUs - endOf(course.script.scenario));
    const settle = durationText(micros(course.script.scenario.settle + beyondUs));
    const asked = { at: durationText(micros(course.nowUs)), expect: JSON.parse(json) as unknown };
    const { scenario } = scriptOf(
      { ...content, settle, expect: [...expect, asked] },
      `expect[${expect.length}].expect`,
    );
    const state = required(statesIn(scenario.expect).at(-1), "an expectation was added, and there is none");
    if (isLoadState(state)) requireMeasured(state, course.script.scenario);
    return state;
  });
  return {
    get nowMs() {
      return course.nowUs / 1_000;
    },
    bolt: (name) => boltOf(processNamed(course, name)),
    bolts: () => world().processes.map(boltOf),
    doctor: (name) => checksOf(processNamed(course, name)).map((finding) => findingSchema.parse(finding)),
    ask(name, words) {
      const bolt = processNamed(course, name).name;
      const { run } = course.playing;
      const question = questionOf(argument("question", text, words), run);
      if ("code" in question) throw simError(question);
      const asked = question.sendsRequests ? playUntil(course.script.scenario, course.options, course.nowUs) : run;
      const [answer] = answersOf(asked, [{ bolt, question }]);
      return answer === undefined || answer.json === null ? null : (JSON.parse(jsonLine(answer.json)) as unknown);
    },
    machine(hostname) {
      const envoy = envoyNamed(course, hostname);
      return envoy === undefined ? unstarted(hostname) : machineOf(envoy, world());
    },
    machines: (pattern) => matching(world().envoys, pattern).map((envoy) => machineOf(envoy, world())),
    resource: (hostname, id) =>
      resourceOf(envoyNamed(course, hostname), argument("id", resourceId, id), course.script.scenario.folders),
    orders: () => ordersOf(course),
    holds: (state) =>
      holds(observe(course.playing.run), loadedState(JSON.stringify(argument("state", z.looseObject({}), state)))),
  };
}

/** Load is measured only where the scenario asks for it. */
function requireMeasured(state: LoadState, scenario: Scenario): void {
  if (!needsLoadWatch(scenario)) throw wrongCall("This run does not measure load.", "set bolts.speed to 100%");
  if (!("since" in state) || state.since === 0) return;
  if (!statesIn(scenario.expect).some((one) => "load_of" in one && one.since === state.since))
    throw wrongCall("This run does not measure load since that moment.", "give the same since to a state in expect");
}

function processNamed({ playing: { run } }: Course, name: string): SimProcess {
  const process = run.find(argument("name", text, name));
  if (process !== undefined) return process;
  const known = run.world.processes.map((one) => one.name);
  throw unknownName("BOLT_UNKNOWN", `The run has no bolt ${shown(name)} at this moment.`, name, known);
}

/** Undefined for a hostname that the scenario has, and no machine at this moment. */
function envoyNamed({ playing: { run }, script }: Course, hostname: string): SimEnvoy | undefined {
  const envoy = run.envoys.get(argument("hostname", text, hostname));
  if (envoy !== undefined) return envoy;
  const hostnames = new Hostnames(script.scenario);
  if (hostnames.has(hostname)) return undefined;
  const message = `No step of the scenario starts a machine ${shown(hostname)}.`;
  throw unknownName("ENVOY_UNKNOWN", message, hostname, hostnames.examples());
}

function unknownName(
  code: "BOLT_UNKNOWN" | "ENVOY_UNKNOWN",
  message: string,
  name: string,
  known: readonly string[],
): SimError {
  const example = closestWord(name, known) ?? known[0];
  const next = example === undefined ? "start some with the step enroll" : `name one such as ${shown(example)}`;
  return simError({ code, message, next });
}

function shown(name: string): string {
  return `"${sanitizeForTerminal(name, 300)}"`;
}

function matching(envoys: readonly SimEnvoy[], pattern: string | undefined): readonly SimEnvoy[] {
  if (pattern === undefined) return envoys;
  const parsed = parsePattern(argument("pattern", text, pattern));
  if (!parsed.ok) throw wrongCall(`pattern: ${parsed.refusal.message}`, "write one such as *.b1.example.com");
  return envoys.filter((envoy) => {
    const hostname = parseHostname(envoy.hostname);
    return hostname.ok && matches(parsed.value, hostname.value);
  });
}

function boltOf(process: SimProcess): Bolt {
  const status = process.status();
  return {
    name: process.name,
    key: process.id,
    isUp: process.isUp(),
    isPaused: process.isPaused(),
    // The schema copies the status, and leaves out what the JSON does not have.
    status: status === null ? null : statusSchema.parse(status),
  };
}

function machineOf(envoy: SimEnvoy, world: SimWorld): Machine {
  const { hostname, work } = envoy;
  const held = envoy.placement();
  const lastRun = work?.queue.at(-1) ?? work?.last ?? null;
  return {
    hostname,
    key: envoy.id,
    isUp: envoy.isUp(),
    placement: held && {
      bolt: world.byId(held.owner)?.name ?? held.owner,
      fence: held.fence,
      generation: held.generation,
    },
    servedBy: servingBolts(envoy, world.processes).map(({ name }) => name),
    listedBy: world.processes.flatMap((process) => {
      const vital = process.bolt()?.served.get(envoy.id);
      if (vital === undefined) return [];
      return { bolt: process.name, status: vital.health.status, drift: vital.health.drift, isOffline: vital.isOffline };
    }),
    refusal: envoy.refusal,
    version: work?.policy?.version ?? null,
    lastRun: lastRun && runOf(lastRun),
    resources: envoy.machine.ids().filter((id) => has(envoy, id)),
  };
}

function unstarted(hostname: string): Machine {
  return {
    hostname,
    key: null,
    isUp: false,
    placement: null,
    servedBy: [],
    listedBy: [],
    refusal: null,
    version: null,
    lastRun: null,
    resources: [],
  };
}

function runOf(run: AgentRun): Run {
  const idsOf = (wanted: string): string[] => run.outcomes.flatMap(({ id, result }) => (result === wanted ? id : []));
  return { version: run.policyVersion, status: statusOfRun(run), changed: idsOf("changed"), failed: idsOf("failed") };
}

/** A resource with `ensure: absent` is applied, and is not on the machine. */
function has({ machine }: SimEnvoy, id: string): boolean {
  const resource = machine.resource(id);
  return resource === null || (resource !== undefined && !isAbsent(resource));
}

function resourceOf(envoy: SimEnvoy | undefined, id: string, folders: Folders): Resource | null {
  if (envoy === undefined || !has(envoy, id)) return null;
  const resource = envoy.machine.resource(id);
  const [content = null] =
    resource?.kind === "file" ? textsOn(resource, envoy.hostname, folders, envoy.machine.facts) : [];
  return { isEdited: resource === null, content };
}

function ordersOf({ script: { content, scenario }, playing: { run }, nowUs }: Course): Order[] {
  // Some steps of this very moment may have yet to begin.
  const begun = new Set(run.model.history.events.flatMap((event) => ("do" in event ? event.id : [])));
  const orders = scenario.steps.flatMap((played, at): Order[] => {
    const step = content.steps[at];
    if (step === undefined || !("do" in step && "do" in played) || played.at > nowUs || !begun.has(played.id))
      return [];
    return [{ atMs: played.at / 1_000, step, answer: libraryAnswer(run.answers.get(played.id ?? "")) }];
  });
  return orders.sort((a, b) => a.atMs - b.atMs);
}
