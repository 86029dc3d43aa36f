/** Checks what a scenario says about policies: the ids of resources, harms, and states of machines. */
import { unsavedId } from "../../src/core/fleet-model/run.ts";
import type { Complaint, Path } from "../../src/adapters/yaml/problem.ts";
import { parsePattern } from "../../src/core/pattern/glob.ts";
import { parseHostname } from "../../src/core/pattern/hostname.ts";
import { fillResource, lineResources } from "../../src/core/policy/live.ts";
import type { Policy } from "../../src/core/policy/policy.ts";
import { kinds, resourceId } from "../../src/core/policy/resource.ts";
import { placedStates } from "./expectations.ts";
import type { Scenario, ScenarioEvent } from "./grammar.ts";
import { needsService, type HarmForm } from "./harm.ts";
import type { Hostnames } from "./hostnames.ts";
import { isMachineState, type MachineState } from "./machine-state-forms.ts";
import { textsOn } from "./machine-texts.ts";
import { policySaying, resourceIds, type Folders } from "./publish.ts";
import { policyOf } from "./sample-crates.ts";
import { filesIn } from "./sized-files.ts";
import { unknown } from "./unknown-name.ts";

type Complain = (path: Path, complaint: Complaint) => void;

const searchedLinesMax = 200;

/** The names by which expectations know the policies of a scenario. */
export function policyNames({ steps }: Scenario): string[] {
  return steps.flatMap((step) => {
    if (!("do" in step)) return [];
    return (step.do === "publish" ? step.stacks : undefined) ?? ("says" in step ? step.says : undefined) ?? [];
  });
}

export function checkPolicies(scenario: Scenario, hostnames: Hostnames, complain: Complain, warn: Complain): void {
  const { steps, folders } = scenario;
  let ids: readonly string[] | undefined;
  const checkId = (id: string | undefined, path: Path): void => {
    if (id === undefined || resourceIds.includes(id)) return;
    ids ??= [...new Set(steps.flatMap((step) => idsIn(publishedBy(step, folders))))];
    if (!ids.includes(id)) complain(path, unknown("resource", id, ids.length > 0 ? ids : resourceIds));
  };
  for (const [at, step] of steps.entries()) {
    const isFullDisk = "fault" in step && step.fault === "resource-fails" && step.resource === unsavedId;
    if ("resource" in step && !isFullDisk) checkId(step.resource, ["steps", at, "resource"]);
    if ("do" in step && step.do === "publish" && (step.says ?? step.stacks) === undefined)
      complain(["steps", at], { message: "A publish needs stacks, a folder, or says, a text for the sample policy." });
    if ("do" in step && step.do === "publish" && step.stacks !== undefined && step.files !== undefined)
      complain(["steps", at, "files"], { message: "A folder has its own files; take out files or stacks." });
    const harms = "harm" in step ? (step.harm ?? []) : [];
    const policy = harms.length === 0 ? undefined : publishedBy(step, folders);
    if (policy === undefined) continue;
    for (const [place, harm] of harms.entries()) {
      const path = harms.length === 1 ? ["steps", at, "harm"] : ["steps", at, "harm", place];
      const own = idsIn(policy);
      for (const field of ["resource", "shows_in"] as const) {
        const id = harm[field];
        if (id !== undefined && !own.includes(id))
          complain([...path, field], {
            ...unknown("resource", id, own),
            message: "This version has no such resource.",
          });
      }
      if (harm.runs !== undefined && harm.does !== "fails")
        complain([...path, "runs"], { message: "Only a harm that fails can spare some runs; take runs out." });
      if (harm.signs_off !== undefined && harm.does !== "gets-replaced")
        complain([...path, "signs_off"], { message: "Only a machine that gets-replaced signs off; take this out." });
      const pattern = parsePattern(harm.envoys);
      if (!pattern.ok) complain([...path, "envoys"], { message: pattern.refusal.message, value: harm.envoys });
      else if (harm.envoys !== "*" && !hostnames.hasMatch(harm.envoys))
        complain([...path, "envoys"], unknown("envoy", harm.envoys, hostnames.examples()));
      if (!mayContain(policy, harm, folders))
        warn([...path, "contains"], { message: "No resource of this version has this text, so it may harm nobody." });
    }
  }
  for (const { state, path, of } of placedStates(scenario)) {
    if ("applied" in state && folders?.has(state.applied) === true)
      complain([...path, "applied"], { message: "For a folder, write version in place of applied." });
    if (!isMachineState(state)) continue;
    if ("has" in state) checkId(state.has, [...path, "has"]);
    if ("lacks" in state) checkId(state.lacks, [...path, "lacks"]);
    checkState(state, scenario, (field, complaint) => complain([...path, ...field], complaint));
    if ("never" in of && isAboutAll(state))
      warn(path, {
        message: "This forbids it only on all these machines at once; add at_least: 1 to forbid it on any.",
      });
  }
}

/** Whether the state may name several machines, and holds only if it is true of each. */
function isAboutAll({ envoy, envoys = "*", exactly, at_least: least, at_most: most }: MachineState): boolean {
  return (envoy ?? exactly ?? least ?? most) === undefined && !parseHostname(envoys).ok;
}

function checkState(state: MachineState, scenario: Scenario, complain: Complain): void {
  if (state.envoy !== undefined && state.envoys !== undefined)
    complain(["envoys"], { message: "A state has envoy or envoys, not both." });
  if ("version" in state && typeof state.version === "string" && !policyNames(scenario).includes(state.version))
    complain(["version"], unknown("policy", state.version, policyNames(scenario)));
  if (!("has" in state)) return;
  const kind = kinds.find(({ name }) => state.has.startsWith(`${name} `));
  if (kind === undefined) return;
  if (state.content !== undefined && kind.name !== "file")
    complain(["content"], { message: "Only a file has content; use contains or fields." });
  const keys = [...new Set([...kind.fields].map(([name, { key }]) => key ?? name))];
  for (const key of Object.keys(state.fields ?? {}).filter((one) => !keys.includes(one)))
    complain(["fields", key], { ...unknown("field", key, keys), message: `A ${kind.name} has no such field.` });
}

function publishedBy(step: ScenarioEvent, folders: Folders): Policy | undefined {
  if (!("do" in step)) return undefined;
  if (step.do === "publish-crates") return policyOf(step, needsService(step.harm));
  if (step.do !== "publish") return undefined;
  if (step.stacks !== undefined) return folders?.get(step.stacks)?.policy;
  return policySaying(step.says ?? "", needsService(step.harm), filesIn(step.files ?? []));
}

/** The ids that any line of a policy gives, with the variables of that line filled in. */
function idsIn(policy: Policy | undefined): string[] {
  return (policy?.crates ?? []).flatMap(({ name, variables, resources }) =>
    resources.flatMap((resource) => {
      const id = resourceId(resource);
      if (!id.includes("{{")) return id;
      const lines = policy?.lines.filter(({ crates }) => crates.includes(name)) ?? [];
      return lines.map((line) => resourceId(fillResource(resource, new Map([...variables, ...line.variables]))));
    }),
  );
}

/** Whether the text of a harm is in what some line gives a machine. Of a long policy that is taken for granted. */
function mayContain(policy: Policy, { contains, resource }: HarmForm, folders: Folders): boolean {
  if (contains === undefined || policy.lines.length > searchedLinesMax) return true;
  return policy.lines.some((line) => {
    const sorted = lineResources(policy, line);
    const meant = (sorted.ok ? sorted.resources : []).filter(
      (one) => resource === undefined || resourceId(one) === resource,
    );
    const hostname = line.match.replaceAll(/[*?]/gu, "1");
    return meant.some((one) => textsOn(one, hostname, folders).some((text) => text.includes(contains)));
  });
}
