/**
 * Decides the conditions that ask whether a path exists. An earlier resource may make the path, so each is decided at the
 * turn of its resource. Resources also look at each other; until its turn, they see one as the machine was at the start.
 */
import { Refused, unlessRefused } from "../../adapters/os/refused.ts";
import { append } from "../../core/kernel/collections.ts";
import {
  hasConditions,
  isWanted,
  withoutCondition,
  type Exists,
  type Known,
} from "../../core/policy/conditions/selection.ts";
import { isAbsent, mergeResources } from "../../core/policy/merge.ts";
import { resourceId, type Resource } from "../../core/policy/resource.ts";
import { leftOutOf } from "../../core/policy/conditions/left-out.ts";

/** All declarations of the resources that have one with a condition, by their ids. */
export function openDeclarations(declared: readonly Resource[]): ReadonlyMap<string, readonly Resource[]> {
  const ids = new Set(declared.filter(({ when }) => when !== undefined).map(resourceId));
  const open = new Map<string, Resource[]>();
  for (const one of ids.size === 0 ? [] : declared) if (ids.has(resourceId(one))) append(open, resourceId(one), one);
  return open;
}

/** The declarations of such a resource share one turn. What stands for them has the relations of all. */
export function turnsOf(declared: readonly Resource[]): readonly Resource[] {
  if (!hasConditions(declared)) return declared;
  const open = openDeclarations(declared);
  return declared.flatMap((one) => {
    const all = open.get(resourceId(one));
    if (all === undefined) return one;
    if (all[0] !== one) return [];
    const dependsOn = all.flatMap((other) => other.dependsOn);
    const notify = all.flatMap((other) => other.notify);
    return { ...withoutCondition(all.find((other) => !isAbsent(other)) ?? one), dependsOn, notify };
  });
}

export class PathConditions {
  readonly turns: readonly Resource[];
  /** The resources that apply, in the order of the run. `decide` changes this very list. */
  readonly catalog: Resource[] = [];
  readonly #open: ReadonlyMap<string, readonly Resource[]>;
  readonly #known: Known;
  readonly #chosen = new Map<Resource, Resource | null>();

  constructor(declared: readonly Resource[], known: Known, exists: Exists) {
    this.turns = turnsOf(declared);
    this.#open = openDeclarations(declared);
    this.#known = known;
    for (const turn of this.turns.filter((one) => this.has(one))) {
      const chosen = unlessRefused(() => this.#choose(turn, exists));
      this.#chosen.set(turn, chosen);
    }
    this.#list();
  }

  has(resource: Resource): boolean {
    return this.#open.size > 0 && this.#open.has(resourceId(resource));
  }

  /** Whether `exists` answers enough to decide. */
  isCertain(turn: Resource, exists: Exists): boolean {
    return this.#declarations(turn).every((one) => isWanted(one, this.#known, exists) !== undefined);
  }

  /** The resource to apply; null if it is left out. Calls `onChange` if that changes `catalog`. */
  decide(turn: Resource, exists: Exists, onChange: () => void): Resource | null {
    const expected = this.#chosen.get(turn) ?? null;
    const chosen = this.#choose(turn, exists);
    if (JSON.stringify(chosen) === JSON.stringify(expected)) return expected;
    this.#chosen.set(turn, chosen);
    this.#list();
    onChange();
    return chosen;
  }

  whyLeftOut(turn: Resource, exists: Exists): string {
    return leftOutOf(this.#declarations(turn), this.#known, exists)
      .map(({ why }) => why)
      .join("\n");
  }

  #declarations(turn: Resource): readonly Resource[] {
    return this.#open.get(resourceId(turn)) ?? [];
  }

  #choose(turn: Resource, exists: Exists): Resource | null {
    const wanted = this.#declarations(turn).filter((one) => isWanted(one, this.#known, exists) === true);
    const [merged = null, other] = mergeResources(wanted.map(withoutCondition));
    if (other === undefined) return merged;
    const message = "Two declarations of this resource differ, and the conditions of both hold; correct the policy.";
    throw new Refused({ code: "CATALOG_BAD", message, value: resourceId(turn), next: "vigocli config validate" });
  }

  #list(): void {
    this.catalog.length = 0;
    for (const turn of this.turns) {
      const chosen = this.#chosen.get(turn);
      if (chosen !== null) this.catalog.push(chosen ?? turn);
    }
  }
}
