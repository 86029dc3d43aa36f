/** Evaluates the Liquid logic in one field or variable (logic.ts), with the values of one line of envoys.vgo. */
import { envoyVariables, fillAll, unescapeBraces } from "../../core/policy/fill.ts";
import { jinjaAdvice } from "../template/jinja-advice.ts";
import { restOfTag, TemplateFault, tooSlow } from "../template/template.ts";
import type { Complaint } from "../yaml/problem.ts";
import { NoKey, type FactCases } from "./fact-cases.ts";
import { logicOf, omitted, ownValues, withPercents } from "./logic.ts";
import { PublishStandIns, standIn, withPlaceholders, type Secrets } from "./logic-stand-ins.ts";

export interface ComputeContext extends Secrets {
  readonly cases: FactCases;
  /** The variable that a name with keys begins with. */
  readonly variableOf: (name: string) => string | undefined;
  /** The value of a variable as Liquid takes it. It is asked only for the branches that are taken. */
  readonly read: (variable: string) => unknown;
  /**
   * If the variable is a map whose entries may be evaluated one by one, gives a function for each; otherwise undefined.
   */
  readonly entriesOf: (variable: string) => readonly (readonly [string, () => unknown])[] | undefined;
  readonly unknown: (name: string) => Complaint;
  readonly spend: (steps: number) => void;
  readonly stop: (message: string) => never;
}

/**
 * Evaluates a text with logic. The result is a text, number, boolean, list or map. Throws `NoKey`, and whatever
 * `context.read` throws.
 */
export function compute(text: string, context: ComputeContext): { readonly result: unknown } | Complaint {
  const logic = logicOf(text);
  if (logic instanceof TemplateFault) return logicComplaint(text, logic);
  const scope = { ...ownValues, ...Object.fromEntries(envoyVariables.map((name) => [name, standIn(name)])) };
  // Liquid wraps an error that a getter throws, so the original is kept here and thrown again afterwards.
  let failure: Error | undefined;
  const define = (owner: object, name: string, work: () => unknown): void => {
    let value: unknown;
    const get = (): unknown => {
      try {
        return (value ??= work());
      } catch (caught) {
        throw (failure = caught as Error);
      }
    };
    Object.defineProperty(owner, name, { get, configurable: true, enumerable: owner !== scope });
  };
  const read = (variable: string): unknown => {
    const entries = isOnlyPickedFrom(variable, text) ? context.entriesOf(variable) : undefined;
    if (entries === undefined) return context.read(variable);
    const map = {};
    for (const [key, work] of entries) define(map, key, work);
    return map;
  };
  for (const name of logic.names) {
    const variable = context.variableOf(name);
    if (variable !== undefined) define(scope, variable, () => read(variable));
    else if (logic.needed.has(name) && !Object.hasOwn(scope, name.split(".", 2).join(".")))
      return context.unknown(name);
  }
  const standIns = new PublishStandIns(context.cases, context);
  const { template } = logic;
  const before = template.steps;
  try {
    const result = template.evaluate(scope, standIns);
    if (typeof result === "string" && result !== omitted && result.includes(omitted))
      return { message: "Only a whole field can be omitted; write '' here.", value: text };
    return { result: fillAll(result, (one) => withPlaceholders(withPercents(one))) };
  } catch (caught) {
    if (failure !== undefined) throw failure;
    if (!(caught instanceof TemplateFault)) throw caught;
    // Each further item, case and line would take as long again.
    if (caught.message === tooSlow) context.stop(logicComplaint(text, caught).message);
    const fact = standIns.missed.find((one) => caught.message.endsWith(`.${standIn(one)} has no value`));
    if (fact === undefined) return logicComplaint(text, caught);
    const [map = ""] = caught.message.split(`.${standIn(fact)}`);
    throw new NoKey(
      `${withPlaceholders(map)} has no key {{ ${fact} }}, this machine's ${fact}. Add the key, or a default.`,
    );
  } finally {
    context.spend(template.steps - before);
  }
}

/**
 * Whether the text only picks entries from this variable, as in `ports.web` or `ports[name]`, and never uses all of it.
 */
function isOnlyPickedFrom(variable: string, text: string): boolean {
  return !text.split(/[^\w.[]+/u).includes(variable);
}

export function logicComplaint(text: string, fault: TemplateFault): Complaint {
  const advice = jinjaAdvice(fault, restOfTag(text, fault.place)) ?? "";
  const message = `This cannot be worked out: ${unescapeBraces(withPlaceholders(fault.message))}. ${advice}`.trimEnd();
  return { message, value: text.split("\n")[fault.place.line - 1] ?? text };
}
