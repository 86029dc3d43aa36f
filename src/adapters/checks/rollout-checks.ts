/** The check `rollout`: it fails at a halt, and warns while a bolt or a canary holds the rollout. */
import { ok, type Finding } from "../status/finding.ts";
import { haltText, holdTexts, nextStepOf, progressText } from "../status/rollout-text.ts";
import type { StatusJson } from "../status/status-json.ts";

export function rolloutFindings({ rollout }: StatusJson): Finding[] {
  if (rollout === undefined) return [];
  const check = "rollout";
  const subject = `The rollout of version ${rollout.version}`;
  const progress = `version ${rollout.version} is ${progressText(rollout)}`;
  const next = `check vigocli rollout status. Then ${nextStepOf(rollout) ?? ""}`;
  if (rollout.state === "halted") {
    const says = `${progress}: ${rollout.halts.slice(0, 3).map(haltText).join("; ")}`;
    return [{ check, result: "failed", title: `${subject} is halted`, says, next }];
  }
  const holds = holdTexts(rollout);
  if (holds.length > 0)
    return [{ check, result: "warning", title: `${subject} is held`, says: `${progress}: ${holds.join("; ")}`, next }];
  return [{ ...ok(check, progress), title: `${subject} is under way`, next: "vigocli rollout status --watch" }];
}
