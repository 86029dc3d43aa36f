/** For questions that are much work for the bolts, such as a search of all journals. */
import { useEffect, useMemo } from "preact/hooks";
import { live, type Live } from "./live.ts";

/** As `useLive`, but it is asked again only after `pauseMs`, or after an order from this page. */
export function useRarely<Value>(question: () => Promise<Value>, key: string, pauseMs: number): Live<Value> {
  const answer = useMemo(() => live(question, pauseMs), [key]);
  useEffect(() => answer.leave, [answer]);
  return answer;
}
