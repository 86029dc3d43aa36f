/**
 * Lists the declarations that conditions leave out on a machine, as their author wrote them.
 *
 * Where a field tests a fact, a publish makes one resource for each "case", under a condition of the form `(OWN) and
 * TEST and not TEST`. The author never wrote the cases of other machines, so they are not listed. A catalog does not
 * mark its cases, and its encoding cannot change (SK-2). So only the compiler knows them for certain, and bolts and
 * agents recognize them by the form of their conditions.
 */
import { assertionOf } from "../assertion.ts";
import { editionOfCondition } from "../edition.ts";
import { fillText, unescapeBraces } from "../fill.ts";
import { resourceId, type Resource } from "../resource.ts";
import { conditionText, isWanted, type Exists, type Known } from "./selection.ts";

/** A declaration that a condition has left out. */
export interface LeftOut {
  readonly id: string;
  /** The condition and the values that it met, for people. */
  readonly why: string;
}

const operand = String.raw`(?:envoy\.\w+|"[^"]*")`;
const caseTest = `(?:not )?${operand}(?: (?:==|[<>]=?|in) ${operand})?`;
const caseForm = new RegExp(String.raw`^(?:\((.*)\) and )?(${caseTest}(?: and ${caseTest})*)$`, "su");

/** The parts of a condition that is spelled like that of a case. */
function partsOf(resource: Resource): { own: string | undefined; tests: string } | undefined {
  const [, own, tests] = (editionOfCondition(resource) === 2 ? caseForm.exec(resource.when ?? "") : null) ?? [];
  return tests === undefined ? undefined : { own, tests };
}

/**
 * The resources that look like cases, beside one of their kind that this machine may take. People write such conditions
 * too, but hardly `not a == b`, as the last case of a fact has it.
 */
function likelyCases(resources: readonly Resource[], known: Known): ReadonlySet<Resource> {
  const spelled = resources.flatMap((one) => {
    const parts = partsOf(one);
    return parts === undefined ? [] : { one, ...parts, group: `${one.kind} ${parts.own ?? ""}` };
  });
  const split = new Set(spelled.flatMap(({ tests }) => tests.match(/(?<=not (?:"[^"]*" \S+ )?)envoy\.\w+/gu) ?? []));
  const cases = spelled.filter(
    ({ own, tests }) => own !== undefined || tests.match(/envoy\.\w+/gu)?.some((fact) => split.has(fact)),
  );
  const open = cases.filter(({ one, tests }) => isWanted({ ...one, when: tests }, known) !== false);
  const groups = new Set(open.map(({ group }) => group));
  return new Set(cases.flatMap(({ one, group }) => (groups.has(group) ? one : [])));
}

/** The declarations that `selectResources` leaves out, but for assertions that hold and the cases of other machines. */
export function leftOutOf(
  resources: readonly Resource[],
  known: Known = () => undefined,
  exists?: Exists,
  cases: ReadonlySet<Resource> = likelyCases(resources, known),
): readonly LeftOut[] {
  const named = new Set<string>();
  return resources.flatMap((one) => {
    if (isWanted(one, known, exists) !== false || assertionOf(one) !== undefined) return [];
    const id = unescapeBraces(fillText(resourceId(one), known));
    const { own, tests } = (cases.has(one) ? partsOf(one) : undefined) ?? {};
    if (tests !== undefined && isWanted({ ...one, when: tests }, known) === false) return [];
    // Without facts, every case of a declaration is left.
    if (own !== undefined && named.size === named.add(`${id} ${own}`).size) return [];
    const written = own === undefined ? one : { ...one, when: own };
    return { id, why: `left out, since this does not hold: ${conditionText(written, known)}` };
  });
}
