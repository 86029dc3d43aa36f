/** Hostnames for agents: a token for them, and a new machine for each, or one that is renamed. */
import { matches, parsePattern } from "../../src/core/pattern/glob.ts";
import { parseHostname } from "../../src/core/pattern/hostname.ts";
import type { SimEnvoy } from "../world/envoy.ts";
import { numbered } from "./hostnames.ts";
import type { ScenarioRun, OperatorAnswer } from "./scenario-run.ts";
import type { Step } from "./steps.ts";
import type { SignedEnrollmentToken } from "../../src/core/fleet-model/statement.ts";

const dayMs = 86_400_000;
/** How long `vigo rename` tries. */
const renameUs = 60_000_000;

type Enroll = Extract<Step, { do: "enrol" }>;
type OnAnswer = (answer: OperatorAnswer) => void;

export function enroll(run: ScenarioRun, step: Enroll, onAnswer: OnAnswer): void {
  const { world } = run;
  for (const [at, name] of step.on.entries()) {
    if (at === 0) enrollAt(run, name, step, onAnswer);
    else world.at(world.loop.nowUs + at * step.apart, () => enrollAt(run, name, step, onAnswer));
  }
}

function enrollAt(run: ScenarioRun, name: string, step: Enroll, onAnswer: OnAnswer): void {
  const process = run.bolt(name);
  const beside = step.beside === undefined ? process : run.bolt(step.beside);
  const own = step.hostname.replaceAll("{name}", name);
  const pattern = step.voucher ?? numbered(own, "*");
  run.ask(process, { type: "token-create", pattern, count: step.envoys, ttlMs: dayMs, dryRun: false }, (answer) => {
    onAnswer(answer);
    if (answer.type !== "token-created" || answer.token === null) return;
    const endpoint = { bolt: process.id, addresses: process.config.addresses.grpc, tlsPin: process.config.tlsPin };
    for (let number = 1; number <= step.envoys; number++) {
      const hostname = numbered(own, number);
      const envoy = run.world.addEnvoy({ hostname, token: answer.token, endpoints: [endpoint] }, beside);
      run.envoys.set(hostname, envoy);
    }
  });
}

/** Steps and expectations know a machine by its new name as soon as it has that. */
export function rename(run: ScenarioRun, step: Extract<Step, { do: "rename" }>, onAnswer: OnAnswer): void {
  const agents = agentsOf(run, step.envoys);
  const terms = { pattern: step.voucher ?? numbered(step.to, "*"), count: Math.max(1, agents.length), ttlMs: dayMs };
  run.ask(run.bolt(step.on), { type: "token-create", ...terms, dryRun: false }, (answer) => {
    onAnswer(answer);
    if (answer.type !== "token-created" || answer.token === null) return;
    for (const [at, envoy] of agents.entries()) renameOne(run, envoy, numbered(step.to, at + 1), answer.token);
  });
}

function renameOne(run: ScenarioRun, envoy: SimEnvoy, hostname: string, token: SignedEnrollmentToken): void {
  if (envoy.saved === null || !envoy.isUp()) return;
  const { placement, addresses, tlsPin } = envoy.saved.assignment.message;
  envoy.askedNames = [...envoy.askedNames, hostname];
  envoy.onRenamed = (name) => {
    run.envoys.delete(envoy.hostname);
    run.envoys.set(name, envoy);
    envoy.hostname = name;
  };
  envoy.crash();
  envoy.start({ hostname, token, endpoints: [{ bolt: placement.owner, addresses, tlsPin }], renames: placement });
  run.world.at(run.world.loop.nowUs + renameUs, () => {
    if (!envoy.isUp() || envoy.hostname === hostname) return;
    envoy.crash();
    envoy.start();
  });
}

/** The agents of the run whose current hostname matches. */
export function agentsOf<Agent>(run: { readonly envoys: ReadonlyMap<string, Agent> }, pattern: string): Agent[] {
  const parsed = parsePattern(pattern);
  if (!parsed.ok) return [];
  return [...run.envoys].flatMap(([name, envoy]) => {
    const hostname = parseHostname(name);
    return hostname.ok && matches(parsed.value, hostname.value) ? [envoy] : [];
  });
}
