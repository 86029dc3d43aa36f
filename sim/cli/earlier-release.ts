/** Builds the earlier release before the threads that play random scenarios need it. */
import type { Topic } from "../fuzz/topics.ts";
import { whyUnavailable } from "../releases/bundle.ts";
import { refuse } from "../host/failures.ts";

/** Refuses a topic that needs the git history where there is none. */
export function canPlayTopics(topics: readonly Topic[]): boolean {
  const refusal = topics.includes("releases") ? whyUnavailable() : null;
  if (refusal !== null) refuse(refusal);
  return refusal === null;
}
