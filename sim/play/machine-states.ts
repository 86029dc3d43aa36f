/** Decides whether the machines of a run are as a scenario expects, and says what they have instead. */
import { memoized } from "../../src/core/kernel/collections.ts";
import type { Facts } from "../../src/core/policy/facts.ts";
import { parseHostname } from "../../src/core/pattern/hostname.ts";
import { LivePolicy, policyDigest } from "../../src/core/policy/live.ts";
import { isAbsent } from "../../src/core/policy/merge.ts";
import { hidePrivateKeys } from "../../src/core/policy/private-keys.ts";
import { keyOf, fieldOf, kindOf, type Resource } from "../../src/core/policy/resource.ts";
import { secretsOf } from "../../src/core/policy/secrets.ts";
import { Malformed } from "../../src/core/kernel/bytes.ts";
import { decodePolicy } from "../../src/core/policy/codec.ts";
import { valueText } from "../../src/adapters/yaml/problem.ts";
import type { SentRequest } from "../invariants/oracle.ts";
import { bytesOf } from "../promises/policy/publications.ts";
import type { SimEnvoy } from "../world/envoy.ts";
import { renderedFor } from "../world/rendering.ts";
import { agentsOf } from "../scenario/hostnames.ts";
import type { MachineState } from "../scenario/machine-state-forms.ts";
import { textsOn } from "../scenario/machine-texts.ts";
import type { MachinesSeen } from "../scenario/observed.ts";
import { policyText, sharedName, type Folders } from "../scenario/publish.ts";
import type { ScenarioRun } from "./scenario-run.ts";

type Has = Extract<MachineState, { has: string }>;

/** What a machine has in place of what is expected, as the end of a sentence; null if it is as expected. */
type Difference<Agent = SimEnvoy> = (agent: Agent) => string | null;

/** A state without a number needs a machine, and holds for all that it names. */
export function lookAtMachines<Agent extends { readonly hostname: string }>(
  run: { readonly envoys: ReadonlyMap<string, Agent> },
  state: MachineState,
  differenceOf: Difference<Agent>,
): MachinesSeen {
  const { envoy, envoys, exactly, at_least: least, at_most: most } = state;
  const pattern = envoy ?? envoys;
  const named = pattern === undefined ? [...run.envoys.values()] : agentsOf(run, pattern);
  const others = named.filter((one) => differenceOf(one) !== null);
  const count = named.length - others.length;
  const isCounted = (exactly ?? least ?? most) !== undefined;
  const fits = count === (exactly ?? count) && count >= (least ?? 0) && count <= (most ?? Infinity);
  const [first] = others;
  const extra = count > (exactly ?? most ?? Infinity) ? named.find((one) => differenceOf(one) === null) : undefined;
  const example =
    extra !== undefined
      ? [`${extra.hostname} is one of them`]
      : first === undefined
        ? []
        : [`${first.hostname} ${differenceOf(first) ?? ""}`];
  const share = envoy !== undefined && first !== undefined ? [] : [`it held for ${count} of ${named.length} machines`];
  return { holds: isCounted ? fits : count > 0 && first === undefined, actual: [...share, ...example].join("; ") };
}

/** For the machines of a simulated run. */
export function differenceFrom(state: MachineState, run: ScenarioRun): Difference {
  const { folders } = run.scenario;
  if ("has" in state) {
    return ({ machine, hostname }) => {
      const resource = machine.resource(state.has);
      if (resource === null) return "has it edited by hand";
      if (resource === undefined || isAbsent(resource)) return "lacks it";
      const known = differences(state)(resource);
      const { facts } = machine;
      const key = resource.usesFacts === true ? JSON.stringify([hostname, facts]) : hostname;
      if (!known.has(key)) known.set(key, differenceIn(resource, state, hostname, folders, facts));
      return known.get(key) ?? null;
    };
  }
  if ("lacks" in state) {
    return ({ machine }) => {
      const resource = machine.resource(state.lacks);
      return resource === undefined || (resource !== null && isAbsent(resource)) ? null : "has it";
    };
  }
  if ("version" in state) return differenceFromVersion(state.version, run);
  if ("forgotten" in state) {
    return ({ id }) => {
      const keeper = run.world.processes.find((one) => one.bolt()?.ledger.get(id) !== undefined);
      if ((keeper === undefined) === state.forgotten) return null;
      return keeper === undefined ? "is on no record" : `is on record at ${keeper.name}`;
    };
  }
  const { harmed } = state;
  return ({ machine }) => {
    const kinds = machine.harms().map(({ kind }) => kind);
    if (typeof harmed === "string" ? kinds.includes(harmed) : kinds.length > 0 === harmed) return null;
    return kinds.length === 0 ? "suffers no harm" : `suffers the harm ${[...new Set(kinds)].join(", ")}`;
  };
}

/** A state is checked every simulated second, and rendering a template is slow. */
const differences = memoized((_state: Has) => memoized((_resource: Resource) => new Map<string, string | null>()));

function differenceIn(
  resource: Resource,
  state: Has,
  hostname: string,
  folders: Folders,
  facts?: Facts,
): string | null {
  const { contains, content, fields = {} } = state;
  // A template may have changed a secret beyond recognition, so nothing of such a resource is quoted.
  const quoted = (value: unknown): string =>
    secretsOf(resource).length > 0
      ? "something else, which is not shown because it has secrets"
      : valueText(typeof value === "string" ? hidePrivateKeys(value) : value);
  const texts = (contains ?? content) === undefined ? [] : textsOn(resource, hostname, folders, facts);
  const lacksPart = contains !== undefined && !texts.some((text) => text.includes(contains));
  if (lacksPart || (content !== undefined && texts[0] !== content))
    return resource.kind === "file" ? `has ${quoted(texts[0])}` : "has it without this text";
  const rendered = renderedFor(resource, hostname, facts) ?? resource;
  for (const [key, wanted] of Object.entries(fields)) {
    const held = key === "content" ? textsOn(resource, hostname, folders, facts)[0] : valueOf(rendered, key);
    const written = key === "mode" ? String(wanted).padStart(4, "0") : wanted;
    if (JSON.stringify([held].flat().map(String)) !== JSON.stringify([written].flat().map(String)))
      return held === undefined ? `has it without ${key}` : `has as ${key} ${quoted(held)}`;
  }
  return null;
}

/** The value of a field by its key in a crate, as it is written there. */
function valueOf(resource: Resource, key: string): unknown {
  if ("source" in resource && key === keyOf(resource, "source")) return resource.source?.path;
  if (resource.kind === "file" && key === "template") return resource.template !== undefined;
  const names = [...kindOf(resource).fields].flatMap(([name, field]) => ((field.key ?? name) === key ? name : []));
  return names.map((name) => fieldOf(resource, name) ?? undefined).find((value) => value !== undefined);
}

/** A machine has a version also when an earlier one gave it the same, and nothing had to be applied. */
function differenceFromVersion(wanted: number | string, { model, scenario }: ScenarioRun): Difference {
  const { requests } = model.history;
  const sent = requests.flatMap((one) => policyIn(one) ?? []);
  const versions = requests.flatMap(({ answer }) => {
    if (answer?.type !== "published" || answer.dryRun) return [];
    const live = sent.find(({ digest }) => digest === answer.tree);
    return live === undefined ? [] : { number: answer.version, name: policyText(live.policy, scenario.folders), live };
  });
  const wantedName = typeof wanted === "string" ? sharedName(wanted, scenario.folders) : null;
  const meant = versions.filter(({ number, name }) => number === wanted || name === wantedName);
  return ({ machine, hostname }) => {
    const parsed = parseHostname(hostname);
    const isOn = ({ live }: { readonly live: LivePolicy }): boolean =>
      parsed.ok && live.fingerprintFor(parsed.value) === machine.fingerprint;
    if (meant.some(isOn)) return null;
    const held = versions.findLast(isOn);
    return held === undefined ? "has applied no version" : `has version ${held.number} (${held.name})`;
  };
}

const policyIn = memoized(({ request }: SentRequest): LivePolicy | null => {
  if (request.type !== "config-publish") return null;
  const bytes = bytesOf(request);
  const policy = decodePolicy(bytes);
  return policy instanceof Malformed ? null : new LivePolicy(policy, 0, policyDigest(bytes));
});
