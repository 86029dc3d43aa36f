/**
 * The judges of what machines apply (P3), of publishes, rollbacks and pushes (P2), and of rollouts, freezes and holds.
 */
import type { Judge, Scene } from "../judge.ts";
import { pauseJudges } from "../pauses/judges.ts";
import { rolloutJudges } from "../rollouts/judges.ts";
import { agentStartsJudge } from "./agent-starts.ts";
import { Ahead } from "./ahead.ts";
import { Answers } from "./answers.ts";
import { Applied } from "./applied.ts";
import { Errands } from "./errands.ts";
import { Explanations } from "./explanations.ts";
import { FirstRuns } from "./first-runs.ts";
import { Folders } from "./folders.ts";
import { Interruptions } from "./interruptions.ts";
import { LastWord } from "./last-word.ts";
import type { Publications } from "./publications.ts";
import { Pushes } from "./pushes.ts";
import { Signatures } from "./signatures.ts";
import { Transfers } from "./transfers.ts";
import { KeptVersions } from "./kept-versions.ts";
import { Rivals } from "./rivals.ts";

export function policyJudges(scene: Scene, publications: Publications): Judge[] {
  const ahead = new Ahead(scene, publications);
  const kinds = [
    LastWord,
    Rivals,
    Applied,
    Pushes,
    Interruptions,
    Answers,
    Explanations,
    Folders,
    Signatures,
    Errands,
    KeptVersions,
    FirstRuns,
    Transfers,
  ];
  const own = [ahead, agentStartsJudge(scene), ...kinds.map((Kind) => new Kind(scene, publications, ahead))];
  return [...own, ...rolloutJudges(scene, publications), ...pauseJudges(scene, publications)];
}
