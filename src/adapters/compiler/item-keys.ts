/**
 * Collects the keys of the items of an `each`. If the entry's condition tests a key that no item has on any line, that
 * is probably a typo, and this file warns of it.
 */
import { closestWord } from "../../core/kernel/text.ts";
import type { Complaint } from "../yaml/problem.ts";
import { namesOfCondition, type Written } from "./entries.ts";
import { isItemName, type Scope, type Value } from "./values.ts";

/** The most keys among which a suggestion is looked for. */
const keysMax = 200;
const message =
  "No item has this key, so it is empty for all of them. Correct it; if it is optional, write it out in one item.";

/** The keys of the items, each with the entries of the first item that has it. */
export type GivenKeys = Map<string, ReadonlyMap<string, Value>>;

export class ItemKeys {
  readonly given: GivenKeys = new Map();
  readonly #testedButUnseen: Set<string>;
  readonly #seen = new Set<string>();
  #hasItems = false;

  constructor(written: Written) {
    this.#testedButUnseen = new Set(namesOfCondition(written).filter(isItemName));
  }

  /** Notes the keys of one item. An item that was made from an entry of a map counts by that entry's value. */
  see(item: Value | undefined, scope: Scope): void {
    const own =
      item?.type === "map" && [...item.entries.keys()].join() === "key,value" ? item.entries.get("value") : item;
    if (own?.type === "map" && this.given.size < keysMax)
      for (const key of own.entries.keys()) if (!this.given.has(key)) this.given.set(key, own.entries);
    if (item === undefined || this.#testedButUnseen.size === 0) return;
    this.#hasItems = true;
    for (const name of this.#testedButUnseen)
      if (scope.find(scope.edition === 2 ? name.replace(/\.(?:size|first|last)\b.*/u, "") : name, item) !== undefined)
        this.#testedButUnseen.delete(name);
    if (item.type === "map" && this.#seen.size < keysMax)
      for (const key of item.entries.keys()) this.#seen.add(`item.${key}`);
  }

  /** These do not stop a publish, since a crate may test a key that only some of its users give. */
  warnings(): Complaint[] {
    return [...(this.#hasItems ? this.#testedButUnseen : [])].map((value) => {
      const suggestion = closestWord(value, [...this.#seen].slice(0, keysMax));
      return { message, value, ...(suggestion === undefined ? {} : { suggestion }) };
    });
  }
}
