/**
 * Provides a template with the variables that a bolt could not fill in, such as those that use other variables. The
 * publish evaluates most of them. One that computes with a fact is left to the machine: its formula goes into a
 * "prelude", which is put before the template and rendered with it.
 *
 *   cache: "{{ envoy.memory_mb | divided_by: 4 }}"   -->   {% assign cache = envoy.memory_mb | divided_by: 4 %}
 *
 * Liquid can neither make a map nor assign to `db.cache`. Such a name becomes `db-cache`, also in the template.
 */
import { expansionLimits } from "../../core/policy/expansion.ts";
import { atMostBytes } from "../../core/policy/kinds/value.ts";
import { resourceLimits } from "../../core/policy/resource-limits.ts";
import { typedValue, type VariableValue } from "../../core/policy/variable-value.ts";
import { Template, TemplateFault } from "../template/template.ts";
import { logicComplaint } from "./compute.ts";
import { hiddenPercent, logicOf } from "./logic.ts";
import {
  beginningsOf,
  isItemName,
  isList,
  isOfMachine,
  packed,
  textValue,
  ValueFault,
  type Origin,
  type Packed,
  type Scope,
  type Value,
} from "./values.ts";

const fitting = atMostBytes(
  resourceLimits.valueBytes,
  `A template takes at most ${resourceLimits.valueBytes} bytes in one variable; split this into several.`,
);
const emptyList = '"" | split: ","';
/** What stands for the `ownValues` of logic.ts. */
const ownFormulas = { omit: '""', _list: emptyList, _map: emptyList };
/** The complaints of logic that has met the stand-in of a fact or secret, and needs its value. */
const needsMachine = /^This cannot be worked out: .*(?:`template: true`|only the machine|can pick only|a range)/su;

/** Collects the values (`bound`) and the prelude of one template. Its methods may throw `ValueFault`. */
export class TemplateValues {
  readonly bound: Map<string, Packed> = new Map();
  prelude = "";
  readonly #scope: Scope;
  /** The variables, and keys of maps, that the prelude works out. */
  readonly #deferred = new Set<string>();
  /** The variables that are being deferred, each of which uses the next. */
  readonly #pending: string[] = [];

  constructor(scope: Scope) {
    this.#scope = scope;
  }

  /**
   * Provides a name that the template uses, as a value in `bound` or a formula in the prelude, unless a bolt can fill
   * it in.
   */
  provide(name: string, item?: Value): void {
    const scope = this.#scope;
    const isItem = item !== undefined && isItemName(name);
    const variable = isItem ? "item" : scope.variableOf(name);
    if (variable === undefined || this.bound.has(variable) || !(isItem || scope.isComposed(variable))) return;
    const found = atPublish(() => scope.find(variable, item));
    this.#bind(variable, found === "later" ? this.#defer(variable) : found);
  }

  /**
   * Rewrites a Liquid text to use the names that the prelude assigns. Its length stays, and so do the places of
   * problems.
   */
  redirected(text: string): string {
    const lines = text.split("\n");
    for (const { line, column } of usesIn(text).filter(({ isOwn }) => !isOwn)) {
      const row = lines[line - 1] ?? "";
      const used = /^[\w.-]*\w/u.exec(row.slice(column - 1))?.[0] ?? "";
      const name = beginningsOf(used).find((one) => this.#deferred.has(one));
      if (name !== undefined)
        lines[line - 1] = row.slice(0, column - 1) + aliasOf(name) + row.slice(column - 1 + name.length);
      const variable = this.#scope.variableOf(used);
      const key = [...this.#deferred].find(
        (one) => one.startsWith(`${used}.`) && this.#scope.variableOf(one) === variable,
      );
      if (key !== undefined)
        throw this.#fault(
          key,
          `so ${used} cannot be used as a whole; write ${key}, or make that a variable of its own`,
        );
    }
    return lines.join("\n");
  }

  #bind(variable: string, value: Value | undefined): void {
    const given = packed(value ?? textValue("", () => ""));
    if (!fitting.accepts(given.value)) throw new ValueFault({ message: fitting.message, value: variable });
    this.bound.set(variable, given);
  }

  /** Adds the formulas of a variable to the prelude, and returns the rest of its value. */
  #defer(variable: string): Value | undefined {
    if (this.#pending.includes(variable) || this.#pending.length >= expansionLimits.chain)
      throw this.#fault(
        variable,
        "and is in a ring or too long a row of variables that use each other; write one of them out",
      );
    const { written, origin } = this.#scope.definitionOf(variable);
    this.#pending.push(variable);
    const rest = this.#withoutFormulas(variable, written, { ...origin, notation: () => 0 });
    this.#pending.pop();
    return this.#scope.evaluate(rest, origin);
  }

  #withoutFormulas(name: string, written: VariableValue, origin: Origin): VariableValue {
    if (atPublish(() => this.#scope.evaluate(written, origin)) !== "later") return written;
    if (typeof written !== "string" && !isList(written))
      return Object.fromEntries(
        Object.entries(written).map(([key, inner]) => [key, this.#withoutFormulas(`${name}.${key}`, inner, origin)]),
      );
    const alias = aliasOf(name);
    if (typeof written === "string") this.#assign(alias, written, name);
    else {
      this.prelude += `{% assign ${alias} = ${emptyList} %}`;
      for (const item of written) {
        if (typeof item !== "string")
          throw this.#fault(name, "so its items have to be single values; move the formula into the template");
        this.#assign("_item", item, name);
        this.prelude += `{% assign ${alias} = ${alias} | concat: _item %}`;
      }
    }
    this.#deferred.add(name);
    return "";
  }

  /** Adds one formula of the value `name` to the prelude, after those that it uses. */
  #assign(alias: string, formula: string, name: string): void {
    const logic = logicOf(formula);
    if (logic instanceof TemplateFault) throw new ValueFault(logicComplaint(formula, logic));
    for (const [, own = ""] of logic.liquid.matchAll(/\{%-?\s*(?:assign|capture)\s+([\w-]+)/gu))
      if (own === "item" || this.#scope.variableOf(own) !== undefined)
        throw this.#fault(name, `where it would change the variable ${own}; assign to another name`);
    for (const used of logic.names) {
      const isOptional = !logic.needed.has(used) && !isOfMachine(used) && this.#scope.variableOf(used) === undefined;
      if (isOptional) this.prelude += `{% assign ${used.split(".", 1).join()} = nil %}`;
      else this.provide(used);
    }
    const liquid = this.redirected(logic.liquid);
    for (const [own, value] of Object.entries(ownFormulas))
      if (liquid.includes(own)) this.prelude += `{% assign ${own} = ${value} %}`;
    this.prelude += assignment(alias, liquid);
  }

  #fault(name: string, rest: string): ValueFault {
    const place = this.#scope.definitionOf(this.#scope.variableOf(name) ?? name).origin.placeOf([]);
    return new ValueFault({ message: `${name}, at ${place}, is worked out on the machine, ${rest}.` });
  }
}

/** Tries to evaluate something now. Gives "later" if it needs a value that only the machine can put in. */
function atPublish<T>(work: () => T): T | "later" {
  try {
    return work();
  } catch (caught) {
    if (caught instanceof ValueFault && needsMachine.test(caught.message)) return "later";
    throw caught;
  }
}

/** The variables that a template uses. A faulty template has none here, since templates.ts reports it. */
function usesIn(text: string): ReturnType<Template["uses"]> {
  try {
    return new Template(text, "second").uses();
  } catch (caught) {
    if (caught instanceof TemplateFault) return [];
    throw caught;
  }
}

/** The name under which the prelude assigns a value. It cannot clash, because no variable has a hyphen in its name. */
function aliasOf(name: string): string {
  return name.replace(/\W/gu, "-");
}

/**
 * The Liquid that assigns the result of a formula. As at a publish, a single output keeps its type, and a text that
 * spells a boolean or a whole number becomes one.
 */
function assignment(alias: string, liquid: string): string {
  if (typeof typedValue(liquid) !== "string") return `{% assign ${alias} = ${liquid} %}`;
  const [, tags, single] = /^((?:\{%-?\s*assign\s[^%]*%\})*)\{\{-?((?:(?!\{\{|[%}]\}).)*?)-?\}\}$/su.exec(liquid) ?? [];
  if (single !== undefined && !liquid.includes(hiddenPercent))
    return `${tags ?? ""}{% assign ${alias} = ${single.trim()} %}`;
  const withoutDigits = Array.from("0123456789", (digit) => ` | remove: "${digit}"`).join("");
  return [
    `{% capture ${alias} %}${liquid.replace(/(?<!\{)\{$/u, '{{ "{" }}')}{% endcapture %}`,
    liquid.includes(hiddenPercent)
      ? `{% assign ${alias} = ${alias} | replace: "${hiddenPercent.slice(1)}", "%" %}`
      : "",
    `{% assign _word = ${alias} | strip %}{% assign _rest = ${alias}${withoutDigits} %}`,
    `{% if _word == "" or _word == true or _word == false %}{% assign ${alias} = _word %}`,
    `{% if _word.size > 3 %}{% assign ${alias} = _word | bool %}{% endif %}`,
    `{% elsif _rest == "" %}{% assign _rest = _word | plus: 0 | append: "" %}`,
    `{% if _rest.size == _word.size %}{% assign ${alias} = _word | plus: 0 %}{% endif %}{% endif %}`,
  ].join("");
}
