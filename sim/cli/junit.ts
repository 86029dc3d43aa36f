/** Writes JUnit reports, the XML form of test results that CI systems read. */
import { linesOf, repeatCommand, warningLines, type RunReport } from "../report/verdict-text.ts";
import { violationText } from "../invariants/violation.ts";
import { caveatLines, limitationText } from "../report/caveats.ts";

/** GitLab shows only the text, so that has to say everything. */
export interface JunitFailure {
  readonly type?: string;
  readonly message: string;
  readonly text: string;
}

export interface JunitCase {
  readonly classname: string;
  readonly name: string;
  readonly seconds?: number;
  /** Null for a case that has passed. Jenkins would not read a second one. */
  readonly failure: JunitFailure | null;
  readonly properties?: readonly (readonly [name: string, value: string])[];
  /** Lines that CI systems show with the case, whether it has passed or not. */
  readonly output?: readonly string[];
}

export interface JunitSuite {
  readonly name: string;
  readonly seconds?: number;
  readonly cases: readonly JunitCase[];
}

export interface JunitSuites extends Omit<JunitSuite, "cases"> {
  readonly suites: readonly JunitSuite[];
}

type Attributes = Readonly<Record<string, string | number | undefined>>;

export function junitText({ suites, ...group }: JunitSuites): string {
  const cases = suites.flatMap((suite) => suite.cases);
  const lines = element("testsuites", totalsOf({ ...group, cases }), suites.flatMap(suiteLines));
  return `<?xml version="1.0" encoding="UTF-8"?>\n${lines.join("\n")}\n`;
}

export function junitOfRuns(runs: readonly RunReport[]): string {
  return junitText(suitesOfRuns(runs));
}

/** A suite for each scenario, and a case for each seed. `textOf` tells a failure, with the command that replays it. */
export function suitesOfRuns(runs: readonly RunReport[], textOf = plainText): JunitSuites {
  const casesByScenario = new Map<string, JunitCase[]>();
  for (const run of runs) {
    const { scenario, file, seed, on, wall_ms, violations } = run;
    const [first] = violations;
    const failure =
      first === undefined ? null : { type: first.oracle, message: violationText(first), text: textOf(run) };
    const name = `seed ${seed}${on === undefined ? "" : ` on ${on}`}`;
    const properties = (run.limitations ?? []).map((one) => ["known-limitation", limitationText(one)] as const);
    const output = [...caveatLines(run), ...warningLines(run)];
    const cases = casesByScenario.get(scenario) ?? [];
    cases.push({ classname: file, name, seconds: wall_ms / 1_000, failure, properties, output });
    casesByScenario.set(scenario, cases);
  }
  const suites = Array.from(casesByScenario, ([name, cases]) => ({ name, seconds: secondsOf(cases), cases }));
  return { name: "vigosim", suites };
}

function plainText(run: RunReport): string {
  return linesOf(run, repeatCommand(run, { bytes: false, realCrypto: false }));
}

export function secondsOf(timed: readonly { readonly seconds?: number }[]): number {
  return timed.reduce((sum, { seconds = 0 }) => sum + seconds, 0);
}

function suiteLines(suite: JunitSuite): string[] {
  const cases = suite.cases.flatMap(({ classname, name, seconds, failure, properties = [], output = [] }) =>
    element("testcase", { classname, name, time: seconds?.toFixed(3) }, [
      ...(properties.length === 0 ? [] : element("properties", {}, properties.map(propertyLine))),
      ...(failure === null ? [] : [failureLine(failure)]),
      ...(output.length === 0 ? [] : [`<system-out>${escaped(output.join("\n"))}</system-out>`]),
    ]),
  );
  return element("testsuite", totalsOf(suite), cases);
}

function totalsOf({ name, seconds, cases }: JunitSuite): Attributes {
  const failures = cases.filter((one) => one.failure !== null).length;
  return { name, tests: cases.length, failures, errors: 0, time: seconds?.toFixed(3) };
}

function propertyLine([name, value]: readonly [string, string]): string {
  return `<property${attributesText({ name, value })}/>`;
}

function failureLine({ type, message, text }: JunitFailure): string {
  return `<failure${attributesText({ type, message })}>${escaped(text)}</failure>`;
}

function element(tag: string, attributes: Attributes, children: readonly string[]): string[] {
  return [`<${tag}${attributesText(attributes)}>`, ...children.map((line) => `  ${line}`), `</${tag}>`];
}

function attributesText(attributes: Attributes): string {
  return Object.entries(attributes)
    .map(([name, value]) => (value === undefined ? "" : ` ${name}="${escaped(String(value))}"`))
    .join("");
}

/** Escapes text for an element or an attribute. Characters that XML does not allow become question marks. */
function escaped(text: string): string {
  const harmless = text.replace(/[^\t\n\u0020-\ud7ff\ue000-\ufffd]/gu, "?");
  return harmless.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;").replaceAll('"', "&quot;");
}
