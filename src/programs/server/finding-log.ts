/**
 * Logs the findings of the health checks: one line when a problem begins, changes or is there at a start, and one when
 * it ends.
 */
import type { Log } from "../../adapters/os/log.ts";
import { ageText } from "../../adapters/wording/amount-text.ts";
import { checkName } from "../../adapters/status/check-names.ts";
import { problemsOf, quotesPolicy, type Finding } from "../../adapters/status/finding.ts";
import type { StatusJson } from "../../adapters/status/status-json.ts";
import { FleetEvents, fleetChecks } from "./fleet-events.ts";
import { multicastUnknown } from "../../adapters/checks/spanner-checks.ts";

interface Problem {
  readonly finding: Finding;
  readonly sinceMs: number;
  readonly loggedMs: number;
}

/** A growing count is logged at most this often, so machines that vanish one after the other share a line. */
const growthEveryMs = 10_000;
const dayMs = 86_400_000;

/** Receives the events for the journal: one for each log line, but fewer for the checks that count envoys. */
export type OnEvent = (verb: string, detail: string) => void;

export class FindingLog {
  readonly #log: Log;
  readonly #onEvent: OnEvent | undefined;
  readonly #open = new Map<string, Problem>();
  readonly fleet: FleetEvents;

  /** `unended` is passed on to `FleetEvents`. */
  constructor(log: Log, onEvent?: OnEvent, unended: readonly string[] = []) {
    this.fleet = new FleetEvents(onEvent, unended);
    this.#onEvent = onEvent;
    this.#log = log;
  }

  /** Logs how these findings differ from the previous ones. `nowMs` must be monotonic. */
  follow(findings: readonly Finding[], nowMs: number, isAllHeard = true, status?: StatusJson): void {
    this.fleet.follow(findings, nowMs, isAllHeard);
    const problems = new Map(problemsOf(findings).map((one) => [`${one.check} ${one.bolt ?? ""}`, one]));
    for (const [key, { finding, sinceMs }] of this.#open) {
      if (problems.has(key) || (status !== undefined && isOutOfSight(finding, status, findings))) continue;
      this.#open.delete(key);
      const { check, bolt } = finding;
      const isGone = bolt !== undefined && status?.bolts.some(({ id }) => id === bolt) === false;
      const end = isGone ? "is no longer checked, because that bolt is out of the spanner" : "is ok again";
      this.#journal(check, "check-ok", `${check} ${end}`);
      this.#log.info(`${checkName(check)} ${end}`, { check, after: ageText(nowMs - sinceMs) });
    }
    for (const [key, finding] of problems) {
      const before = this.#open.get(key);
      if (before === undefined || isNews(before, finding, nowMs)) {
        this.#open.set(key, { finding, sinceMs: before?.sinceMs ?? nowMs, loggedMs: nowMs });
        this.#write(finding);
      } else if ((finding.count ?? 0) < (before.finding.count ?? 0)) this.#open.set(key, { ...before, finding });
    }
  }

  /** The checks that count envoys are left out, because `FleetEvents` writes their events. */
  #journal(check: string, verb: string, detail: string): void {
    if (!fleetChecks.includes(check)) this.#onEvent?.(verb, detail);
  }

  /** Refused patterns are an error, because the server does not run as its server.yaml says. The rest are warnings. */
  #write({ check, result, title = check, says, next }: Finding): void {
    // The journal gets only the title of a finding whose text quotes the policy.
    this.#journal(check, `check-${result}`, quotesPolicy({ check, result }) ? title : `${title}: ${says}`);
    this.#log[check === "patterns" ? "error" : "warn"](`${title}: ${says}`, { check, result, next });
  }
}

/** Whether a problem may be missing from the findings only because the bolts that would show it are not heard. */
function isOutOfSight({ check, bolt }: Finding, { bolts }: StatusJson, findings: readonly Finding[]): boolean {
  if (check === "multicast") return !findings.some((one) => one.check === check && one.says !== multicastUnknown);
  const { marks, isVacant } = bolts.find(({ id }) => id === bolt) ?? {};
  if (marks === undefined || (isVacant && check.startsWith("peer "))) return false;
  return /^(?:peer|disk of|clock of) /u.test(check) && (marks.includes("stale") || marks.includes("link down"));
}

/**
 * Whether a problem that is already logged gets another line: it has changed, its count has grown, or it is about a
 * certificate, of which there is a daily reminder.
 */
function isNews(
  { finding: before, loggedMs }: Problem,
  { check, result, title, count = 0 }: Finding,
  nowMs: number,
): boolean {
  if (result !== before.result || title !== before.title) return true;
  if (count > (before.count ?? 0)) return nowMs - loggedMs >= growthEveryMs;
  return check.endsWith("certificate") && nowMs - loggedMs >= dayMs;
}
