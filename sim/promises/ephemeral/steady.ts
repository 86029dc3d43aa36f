/** The condition under which the judges of ephemeral machines hold a bolt to its deadlines. */
import type { Scene } from "../judge.ts";

/** Whether no server was hindered and no machine was moved for so long. A server may have been off all that time. */
export function isSteadyFor({ world: { calm, loop } }: Scene, spanUs: number): boolean {
  const span = { fromUs: loop.nowUs - spanUs, toUs: loop.nowUs };
  return !(["server", "member", "move"] as const).some((scope) => calm.had(scope, span));
}
