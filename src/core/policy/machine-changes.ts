/**
 * Compares what one machine gets from two policies: its line, its resources with its own values filled in, and their
 * source files. Secrets are hidden. A template is shown with the values that it uses, since only agents render it.
 */
import { append } from "../kernel/collections.ts";
import type { Hostname } from "../pattern/hostname.ts";
import { field, resourceText, rulesText, templateValuesText, type ChangedText } from "./changed-texts.ts";
import { encodeCatalog } from "./codec.ts";
import type { PolicyChange } from "./difference.ts";
import { resourcesFor } from "./expansion.ts";
import { sourcesIn } from "./file-source.ts";
import { unescapeBraces } from "./fill.ts";
import { tableOf } from "./line-table.ts";
import { catalogFingerprint, cratesByName, fillResource } from "./live.ts";
import { mergeResources } from "./merge.ts";
import { sortResources } from "./order.ts";
import type { Policy, PolicyLine } from "./policy.ts";
import type { Resource } from "./resource.ts";
import type { Secrecy } from "./secrecy.ts";
import { hiddenText } from "./secrets.ts";
import { required } from "../kernel/assert.ts";
import { conditionOf, declarationId, selectResources } from "./conditions/selection.ts";
import { editionsOnLines } from "./edition-change.ts";
import { editionOfResource, withoutEdition } from "./edition.ts";
import { rulesFor } from "./strict-rules.ts";

/** One thing that a machine gets. It has changed exactly when `identity` has; `text` is without secrets. */
interface Part extends Pick<PolicyChange, "of" | "name"> {
  readonly identity: string;
  readonly text: string;
  /** Differs when something has changed that `text` hides. */
  readonly hidden?: string;
  readonly rules?: readonly string[];
}

export interface MachineChanges {
  /** The patterns of its line in the two policies; null where no line matches. */
  readonly lineBefore: string | null;
  readonly lineAfter: string | null;
  /** Not yet masked or bounded: see `shownTexts`. */
  readonly texts: readonly ChangedText[];
}

export function machineChanges(
  before: Policy | null,
  after: Policy,
  hostname: Hostname,
  secrecy: Secrecy,
): MachineChanges {
  const oldLine = tableOf(before?.lines ?? []).find(hostname);
  const newLine = tableOf(after.lines).find(hostname);
  const editions = editionsOnLines(before, oldLine, after, newLine);
  const sideOf = (policy: Policy | null, line: PolicyLine | undefined): Map<string, Part> =>
    policy === null || line === undefined
      ? new Map<string, Part>()
      : partsOf(policy, line, secrecy, editions.length > 0);
  const old = sideOf(before, oldLine);
  const next = sideOf(after, newLine);
  const texts: ChangedText[] = [
    ...editions.map(
      ([name, edition]) => ({ what: "changed", of: "crate", name, edition, before: "", after: "" }) as const,
    ),
    ...[...new Set([...next.keys(), ...old.keys()])].flatMap((key) => changeOf(old.get(key), next.get(key))),
  ];
  const kept = (one: typeof old, other: typeof old): string =>
    [...one].flatMap(([key, { of, name }]) => (of === "resource" && other.has(key) ? `${name}\n` : [])).join("");
  const order = { before: kept(old, next), after: kept(next, old) };
  if (order.before !== order.after) texts.push({ what: "changed", of: "resource", name: "order", ...order });
  return { lineBefore: oldLine?.match ?? null, lineAfter: newLine?.match ?? null, texts };
}

function changeOf(was: Part | undefined, is: Part | undefined): ChangedText[] {
  const part = is ?? was;
  if (part === undefined || was?.identity === is?.identity) return [];
  const what = was === undefined ? "added" : is === undefined ? "removed" : "changed";
  const remark = what === "changed" && was?.hidden !== is?.hidden ? "(a secret here has changed)\n" : "";
  const [had = [], has = []] = what === "changed" ? [was?.rules, is?.rules] : [];
  const before = (was?.text ?? "") + rulesText(had, has);
  return [{ what, of: part.of, name: part.name, before, after: (is?.text ?? "") + remark + rulesText(has, had) }];
}

/** The line, the resources in the order of a run, and the files. */
function partsOf(
  { crates }: Policy,
  line: PolicyLine,
  { isSecret, mask }: Secrecy,
  ignoresEdition: boolean,
): Map<string, Part> {
  const byName = cratesByName(crates);
  const declared = line.crates
    .flatMap((name) => byName.get(name) ?? [])
    .flatMap((crate) => {
      const values = new Map([...crate.variables, ...line.variables]);
      const open = new Map([...values].map(([name, value]) => [name, isSecret(name) ? hiddenText : value]));
      return resourcesFor(crate, line).map((one) => ({
        real: fillResource(one, values),
        shown: fillResource(one, open),
      }));
    });
  const byId = new Map<string, Resource[]>();
  // Both lists have the same conditions, so the same resources are selected from them.
  const shownOnes = selectResources(declared.map(({ real, shown }) => ({ ...shown, ...conditionOf(real) })));
  for (const [at, real] of selectResources(declared.map(({ real }) => real)).entries())
    append(byId, declarationId(real), required(shownOnes[at], "a selected resource is not shown"));
  const sorted = sortResources(declared.map(({ real }) => real));
  const resources = sorted.ok ? sorted.resources : [];
  const text = field("match", line.match) + field("crates", line.crates.join(", "));
  const parts = new Map<string, Part>([["line", { of: "line", name: line.match, identity: text, text }]]);
  const isStrict = line.crates.some((name) => byName.get(name)?.isStrict === true);
  for (const real of resources) {
    const id = declarationId(real);
    const [shown] = mergeResources(byId.get(id) ?? []);
    if (shown === undefined) continue;
    const isFirst = !ignoresEdition && editionOfResource(real) === 1;
    const rules = [...(isStrict ? rulesFor(real) : []), ...(isFirst ? ["in edition 1"] : [])];
    const identity = catalogFingerprint(encodeCatalog([ignoresEdition ? withoutEdition(real) : real])) + rules.join();
    const hidden = "secrets" in real ? JSON.stringify(real.secrets) : undefined;
    const part = {
      of: "resource",
      name: mask(declarationId(shown)),
      identity,
      rules,
      text: filledText(ignoresEdition ? withoutEdition(shown) : shown),
    } as const;
    parts.set(`resource ${id}`, hidden === undefined ? part : { ...part, hidden });
  }
  for (const { path, digest, size } of sourcesIn(resources))
    parts.set(`file ${path}`, { of: "file", name: path, identity: digest, text: `${digest} ${size}` });
  return parts;
}

function filledText(resource: Resource): string {
  if (resource.kind !== "file" || resource.template === undefined) return unescapeBraces(resourceText(resource));
  const used = templateValuesText(resource, (name) => !name.startsWith("envoy."));
  const isExact = resource.notations !== undefined && editionOfResource(resource) === 1;
  return resourceText(resource) + (isExact ? field("rendering", "exact") : "") + used;
}
